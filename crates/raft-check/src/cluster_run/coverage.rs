//! Makes sure that a cluster run has met the situations that it is about. Random faults may miss them.

use crate::cluster_run::{Fault, Faults, NODES, Run};
use crate::message::{Answer, Kind, Meaning};

/// Something that has not happened in a run.
#[derive(Clone, Copy)]
pub(super) enum Gap {
    Write,
    NewLeader,
    WriteAtNewLeader,
    Restart,
    Snapshot,
}

impl Gap {
    pub(super) const fn reason(self) -> &'static str {
        match self {
            Self::Write => "No write was confirmed. Settle `majority-commits` first.",
            Self::NewLeader => {
                "No other node took over from a leader that had confirmed a write. Settle the exams on elections first."
            }
            Self::WriteAtNewLeader => {
                "No write was confirmed after the leader had changed. Settle the exams on replication first."
            }
            Self::Restart => {
                "No node restarted after a write was confirmed. Check that your nodes answer `crash`."
            }
            Self::Snapshot => "No follower got a snapshot. Settle `send-snapshot` first.",
        }
    }
}

impl Run<'_> {
    pub(super) fn gap(&self) -> Option<Gap> {
        let events = &self.wire.transcript.events;
        let confirmed_write = |after: usize| {
            (after..events.len()).find(|number| matches!(events[*number].meaning, Meaning::Answer(asked, Answer::Written) if asked >= after))
        };
        let Some(written) = confirmed_write(0) else {
            return Some(Gap::Write);
        };
        let Some(changed) = self.rules.change_of_leader(written) else {
            return Some(Gap::NewLeader);
        };
        if confirmed_write(changed).is_none() {
            return Some(Gap::WriteAtNewLeader);
        }
        match self.faults {
            Faults::Network => None,
            Faults::Restarts => (self
                .incarnations
                .iter()
                .all(|process| process.first_event < written))
            .then_some(Gap::Restart),
            Faults::Snapshots => {
                let mut delivered = events
                    .iter()
                    .filter(|event| event.is_delivered)
                    .filter_map(|event| event.request());
                delivered
                    .all(|request| request.kind != Kind::Snapshot)
                    .then_some(Gap::Snapshot)
            }
        }
    }

    /// Causes the fault that leads to the missing situation.
    pub(super) fn close(&mut self, gap: Gap) {
        let leader = self.rules.leader.unwrap_or(0);
        self.fault = match (gap, self.fault) {
            (Gap::NewLeader, _) => Fault::Isolated(leader),
            (Gap::Snapshot, Fault::None) => Fault::Isolated((leader + 1) % NODES),
            _ => Fault::None,
        };
        if matches!(gap, Gap::Restart) {
            self.crash(leader);
        }
    }
}
