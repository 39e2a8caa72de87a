//! Message faults: a single message is lost, duplicated, delayed, or delivered early.

use crate::action::Action;
use crate::cluster::view::Observed;
use crate::explore::faults::{CoverageMark, FaultRun};
use crate::id::MessageId;
use raft::Micros;

impl FaultRun {
    fn any_message(&mut self) -> Option<MessageId> {
        let count = self.cluster.messages().count() as u64;
        let index = self.rng.up_to(count.saturating_sub(1));
        let message = self.cluster.messages().nth(usize::try_from(index).unwrap_or(0));
        message.map(|message| message.name)
    }

    pub(in super::super) fn disturb_a_message(&mut self) {
        let Some(name) = self.any_message() else { return };
        let action = match self.rng.up_to(2) {
            0 => Action::DropMessage { name },
            1 => Action::DeliverMessage { name },
            _ => Action::DuplicateMessage { name },
        };
        self.act(action);
    }

    /// Delays a message by 0.3 to 4 s, long enough for one or two elections.
    pub(in super::super) fn delay_a_message(&mut self) {
        let Some(name) = self.any_message() else { return };
        let by = Micros(300_000 + self.rng.up_to(3_700_000));
        self.act_and_mark(Action::DelayMessage { name, by }, CoverageMark::MessageDelayed);
    }
}
