//! Random faults: each step causes at most one. There is one file per kind of fault. `triggers.rs` has the
//! faults that react to events.

mod clocks;
mod disks;
mod links;
mod messages;
mod nodes;

use super::FaultRun;

pub(super) type WeightedAction = (u16, fn(&mut FaultRun));

impl FaultRun {
    /// Causes a random fault, starts a scenario, repairs something, or does nothing.
    pub(super) fn inject_random_fault(&mut self) {
        let profile = &self.profile;
        let faults: [WeightedAction; 24] = [
            (profile.crash, Self::crash),
            (profile.crash_in_write, Self::crash_in_write),
            (profile.torn_write, Self::tear_a_write),
            (profile.pause, Self::pause),
            (profile.flap_node, Self::flap_node),
            (profile.campaign, Self::campaign),
            (profile.fail_disk, Self::fail_disk),
            (profile.slow_disk, Self::slow_disk),
            (profile.stall_disk, Self::stall_disk),
            (profile.rough_links, Self::rough_links),
            (profile.cut, Self::cut_one_way),
            (profile.part, Self::part),
            (profile.bridge, Self::bridge),
            (profile.laggard, Self::make_node_lag),
            (profile.flap_link, Self::flap_link),
            (profile.clock_rate, Self::set_a_clock),
            (profile.clock_jump, Self::jump_a_clock),
            (profile.meddle, Self::disturb_a_message),
            (profile.delay, Self::delay_a_message),
            (profile.piece, Self::begin_scenario),
            (profile.recover / 2, Self::recover_a_node),
            (
                profile.recover - profile.recover / 2,
                Self::recover_links_or_disks,
            ),
            (profile.broken_promise, Self::attack_lease_promises),
            (profile.one_link, Self::degrade_one_link),
        ];
        self.perform_one_of(&faults);
    }

    /// Performs at most one of these actions. The weight of an action is its probability in thousandths. If
    /// the sum of the weights exceeds 1000, they are relative, and one of the actions is always chosen.
    pub(super) fn perform_one_of(&mut self, faults: &[WeightedAction]) {
        let total: u64 = faults.iter().map(|(weight, _)| u64::from(*weight)).sum();
        let mut drawn = self.rng.up_to(total.max(1_000) - 1);
        for (weight, fault) in faults {
            match drawn.checked_sub(u64::from(*weight)) {
                Some(rest) => drawn = rest,
                None => return fault(self),
            }
        }
    }
}
