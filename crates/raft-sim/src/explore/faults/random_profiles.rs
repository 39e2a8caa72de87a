//! Random fault profiles: each seed gives a different mix of faults.

use super::FaultProfile;
use crate::explore::generate::Draws;
use raft::random::mix;

/// Salt for the random seed of a profile, so that it draws other random numbers than the fault run with the
/// same number.
const SWARM: u64 = 0x0073_7761_726d;

impl FaultProfile {
    /// Returns the random profile with this number. It sets how often each fault occurs, the number of nodes,
    /// and the client requests. A run with only a few kinds of fault reaches states that a run with all of
    /// them never reaches (Groce and others, "Swarm Testing", 2012).
    ///
    /// If the number is at least [`FaultProfile::FIRST_EXTREME_RUN`], some of the values are extreme.
    #[must_use]
    pub fn swarm(number: u64) -> Self {
        let mut draws = Draws::new(mix(number, SWARM));
        let mut profile = Self::default();
        let names = Self::NAMES;
        for (name, parameter) in names.iter().zip(profile.all_mut()) {
            let usual = u64::from(*parameter);
            let drawn = match *name {
                "nodes" => {
                    [1, 2, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5][usize::try_from(draws.up_to(11)).unwrap_or(2)]
                }
                // Without repairs, all nodes would soon be broken.
                "recover" => 150 + draws.up_to(450),
                "load" => 200 + draws.up_to(800),
                "for_good" | "read_only" | "idle" => usual,
                "by_hand" => 1000 * u64::from(draws.one_in(6)),
                "one_by_one" | "no_pre_vote" | "many_snapshots" => 1000 * u64::from(draws.one_in(2)),
                "no_check_quorum" | "lease" | "forward" | "no_sessions" => 1000 * u64::from(draws.one_in(3)),
                // Off, the default value, or two to six times the default value.
                _ => match draws.up_to(5) {
                    0 | 1 => 0,
                    2 | 3 => usual,
                    _ => usual * (2 + draws.up_to(4)),
                },
            };
            *parameter = u16::try_from(drawn.min(Self::MAX.into())).unwrap_or(Self::MAX);
        }
        if number >= Self::FIRST_EXTREME_RUN {
            profile.set_extremes(number);
        }
        profile
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fault_is_off_in_some_random_profiles_and_frequent_in_others() {
        let usual = FaultProfile::default();
        let drawn: Vec<_> = (0..400).map(FaultProfile::swarm).collect();
        for name in [
            "crash",
            "torn_write",
            "bridge",
            "delay",
            "members",
            "leader_cut",
            "piece",
        ] {
            let values: Vec<_> = drawn.iter().filter_map(|profile| profile.get(name)).collect();
            assert!(values.contains(&0), "{name}");
            assert!(
                values.iter().any(|value| Some(*value) > usual.get(name)),
                "{name}"
            );
        }
        assert!((1..=5).all(|nodes| drawn.iter().any(|profile| profile.nodes == nodes)));
    }
}
