//! Disk faults: disks become slow, stall, or fail.

use crate::action::Action;
use crate::explore::faults::{CoverageMark, FaultRun};
use crate::settings::DiskSettings;
use raft::Micros;

impl FaultRun {
    pub(in super::super) fn slow_disk(&mut self) {
        let node = self.leader_or_any();
        let flush = self.rng.up_to(80_000);
        let settings = DiskSettings {
            flush: Micros(flush),
            jitter: Micros(self.rng.up_to(flush)),
        };
        self.act_and_mark(Action::SetDisk { node, settings }, CoverageMark::DiskSlow);
    }

    pub(in super::super) fn stall_disk(&mut self) {
        let node = self.leader_or_any();
        self.act_and_mark(Action::StallDisk { node }, CoverageMark::DiskStalled);
    }

    /// Makes a disk fail. The failure halts the Raft core. Only a stopped node can restart, so the node is
    /// stopped as well.
    pub(in super::super) fn fail_disk(&mut self) {
        let node = self.leader_or_any();
        if let Some(by) = self.send_last_requests(node) {
            self.after(by, Action::FailDisk { node });
            self.after(by, Action::Stop { node });
        } else if self.act(Action::FailDisk { node }) {
            self.act(Action::Stop { node });
        }
    }
}
