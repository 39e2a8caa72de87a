//! Extreme profiles: six random parameters get an extreme value, the others are drawn as usual. Some failures
//! occur only if several faults are very frequent at the same time, which is rare in other profiles.
//!
//! Runs with numbers from [`FaultProfile::FIRST_EXTREME_RUN`] on have an extreme profile. They also use the last
//! parameters of the profile, which are 0 in all other runs.

use super::FaultProfile;
use crate::explore::generate::Rng;
use raft::random::mix;

/// Salt for the random seed of the extreme parameters, so that they are drawn independently of the other
/// parameters.
const EXTREME_SALT: u64 = 0x636f_726e_6572;
/// Number of parameters that are chosen at random and get an extreme value.
const EXTREME_PARAMETER_COUNT: usize = 6;

impl FaultProfile {
    /// Number of the first run with an extreme profile.
    pub const FIRST_EXTREME_RUN: u64 = 1_000_000_000_000;
    /// Consecutive runs use different sets of extreme parameters. After this many runs, the sets repeat in
    /// the same order, but the remaining parameters get other values.
    pub const CORNERS: u64 = 1_000;
    /// After this many runs, all [`FaultProfile::CORNERS`] sets of extreme parameters are replaced by new
    /// ones.
    const RUNS_PER_GENERATION: u64 = 1_000_000;

    /// Sets the extreme parameters of the run with this number.
    pub(super) fn set_extremes(&mut self, number: u64) {
        let offset = number - Self::FIRST_EXTREME_RUN;
        let extreme_set = offset / Self::RUNS_PER_GENERATION * Self::CORNERS + offset % Self::CORNERS;
        let mut rng = Rng::new(mix(extreme_set, EXTREME_SALT));
        // Leases are on in most of these runs, because many of the parameters below are for faults that test
        // leases.
        if !rng.one_in(6) {
            self.lease = Self::MAX;
        }
        // Constant transfers leave a leader no time to build up a lease. A third of the profiles have a busy
        // operator instead.
        if extreme_set % 3 == 2 {
            self.make_operator_busy(&mut Rng::new(mix(number, EXTREME_SALT)));
        } else {
            self.transfer = Self::MAX;
            self.late_order = 700;
            self.operator_activity = 30;
        }
        self.snapshot_crash = self.snapshot_crash.max(250);
        self.slow_target = 500;
        self.unaware_leader = 1_000;
        self.deposed_read = 1_000;
        self.broken_promise = 40;
        self.one_link = 60;
        self.last_request = 500;
        let mut names: Vec<_> = Self::NAMES.iter().filter(|name| **name != "nodes").collect();
        for _ in 0..EXTREME_PARAMETER_COUNT {
            let index = usize::try_from(rng.up_to(names.len() as u64 - 1)).unwrap_or(0);
            let extreme = if rng.one_in(2) { Self::MAX } else { Self::MAX / 2 };
            let _ = self.set(names.swap_remove(index), extreme);
        }
    }

    /// Also turns off most kinds of faults: in a cluster that is broken all the time, an operator's changes make
    /// no difference.
    fn make_operator_busy(&mut self, rng: &mut Rng) {
        let parameters = Self::NAMES.iter().zip(self.all_mut());
        // The parameters of faults come before those of clients.
        for (name, value) in parameters.take_while(|(name, _)| **name != "load") {
            if *name != "recover" && !rng.one_in(4) {
                *value = 0;
            }
        }
        self.operator_activity = 800;
        // Retirements soon leave only two voters, so most runs have none.
        self.members = if rng.one_in(3) { Self::default().members } else { 0 };
        self.nodes = self.nodes.max(3);
        // With long timeouts, most promises outlast a round of faults.
        self.by_hand = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn profiles_with_equal_extreme_parameters_differ_in_other_parameters() {
        let of =
            |round| FaultProfile::swarm(FaultProfile::FIRST_EXTREME_RUN + 7 + round * FaultProfile::CORNERS);
        let extreme = |(_, value): &(&str, u16)| [FaultProfile::MAX / 2, FaultProfile::MAX].contains(value);
        let (one, other) = (of(0), of(1));
        let shared = one
            .iter()
            .zip(other.iter())
            .filter(|(one, other)| extreme(one) && one == other);
        assert!(shared.count() >= EXTREME_PARAMETER_COUNT);
        assert_ne!(one, other);
        assert_eq!(one.validate(), Ok(()));
    }

    #[test]
    fn parameters_for_extreme_profiles_are_zero_in_other_profiles() {
        for number in (0..100).chain([FaultProfile::FIRST_EXTREME_RUN - 1]) {
            let profile = FaultProfile::swarm(number);
            assert_eq!(
                (profile.late_order, profile.unaware_leader, profile.last_request),
                (0, 0, 0)
            );
        }
    }
}
