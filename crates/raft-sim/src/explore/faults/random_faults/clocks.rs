//! Clock faults: clocks run fast or slow, or jump ahead.
//!
//! Leases are safe only while clocks drift less than the nodes assume. In runs with leases, clocks stay
//! within this limit.

use crate::action::Action;
use crate::explore::faults::{CoverageMark, FaultRun};
use crate::settings::ClockSettings;
use raft::Micros;

impl FaultRun {
    pub(in super::super) fn set_a_clock(&mut self) {
        let node = self.any_node();
        let per_million = if self.cluster.settings().reads.lease {
            975_000 + self.rng.up_to_u32(50_000)
        } else {
            500_000 + self.rng.up_to_u32(1_500_000)
        };
        let settings = ClockSettings { per_million };
        self.act_and_mark(Action::SetClock { node, settings }, CoverageMark::ClockSet);
    }

    /// Moves a clock ahead by up to half a second. Does nothing in runs with leases.
    pub(in super::super) fn jump_a_clock(&mut self) {
        if self.cluster.settings().reads.lease {
            return;
        }
        let node = self.any_node();
        let by = Micros(1_000 + self.rng.up_to(500_000));
        self.act_and_mark(Action::JumpClock { node, by }, CoverageMark::ClockJumped);
    }
}
