//! Random fault profiles: each seed gives a different mix of faults.

use super::FaultProfile;
use crate::explore::generate::Rng;
use raft::random::mix;

/// Salt for the random seed of a profile, so that it draws other random numbers than the fault run with the
/// same number.
const SWARM_SALT: u64 = 0x0073_7761_726d;

impl FaultProfile {
    /// Returns the random profile with this number. It sets how often each fault occurs, the number of nodes,
    /// and the client requests. A run with only a few kinds of fault reaches states that a run with all of
    /// them never reaches (Groce and others, "Swarm Testing", 2012).
    ///
    /// If the number is at least [`FaultProfile::FIRST_EXTREME_RUN`], some of the values are extreme.
    #[must_use]
    pub fn swarm(number: u64) -> Self {
        let mut rng = Rng::new(mix(number, SWARM_SALT));
        let mut profile = Self::default();
        let names = Self::NAMES;
        for (name, parameter) in names.iter().zip(profile.all_mut()) {
            let default_value = u64::from(*parameter);
            let drawn = match *name {
                "nodes" => [1, 2, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5][usize::try_from(rng.up_to(11)).unwrap_or(2)],
                // Without repairs, all nodes would soon be broken.
                "recover" => 150 + rng.up_to(450),
                "load" => 200 + rng.up_to(800),
                "for_good" | "read_only" | "idle" => default_value,
                "by_hand" => 1000 * u64::from(rng.one_in(6)),
                "one_by_one" | "no_pre_vote" | "many_snapshots" => 1000 * u64::from(rng.one_in(2)),
                "no_check_quorum" | "lease" | "forward" | "no_sessions" => 1000 * u64::from(rng.one_in(3)),
                // Off, the default value, or two to six times the default value.
                _ => match rng.up_to(5) {
                    0 | 1 => 0,
                    2 | 3 => default_value,
                    _ => default_value * (2 + rng.up_to(4)),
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
        let default_value = FaultProfile::default();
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
                values.iter().any(|value| Some(*value) > default_value.get(name)),
                "{name}"
            );
        }
        assert!((1..=5).all(|nodes| drawn.iter().any(|profile| profile.nodes == nodes)));
    }
}
