//! The outages of `StartWriting` and `KeepWriting`, which begin with a timeout or a refusal.
//!
//! They miss a slow write. But stored links and lessons name events by their numbers, so these records must stay as they are.

use crate::cluster::Cluster;
use crate::cluster::journal::{Causes, EventKind};
use crate::id::EventId;
use raft::Instant;

#[derive(Clone, Debug, Default)]
pub(super) struct RetryOutages {
    /// Time of the latest confirmation, or of the start of the writing.
    served_at: Instant,
    /// The `WritesStalled` event of the current outage.
    pub(super) stalled: Option<EventId>,
}

impl Cluster {
    /// A time without any write is no outage.
    pub(super) const fn restart_retry_outage_clock(&mut self) {
        if self.traffic.retry_outages.stalled.is_none() {
            self.traffic.retry_outages.served_at = self.now;
        }
    }

    pub(super) fn begin_retry_outage(&mut self, causes: Causes) {
        let RetryOutages { served_at, stalled } = self.traffic.retry_outages;
        if stalled.is_none() && !self.traffic.is_measured {
            let what = EventKind::WritesStalled { since: served_at };
            self.traffic.retry_outages.stalled = Some(self.record(None, what, causes));
        }
    }

    pub(super) fn end_retry_outage(&mut self, event: EventId) {
        let outages = &mut self.traffic.retry_outages;
        let since = std::mem::replace(&mut outages.served_at, self.now);
        if let Some(stalled) = outages.stalled.take() {
            let what = EventKind::WritesResumed { since };
            self.record(None, what, Causes::from_iter([stalled, event]));
        }
    }
}
