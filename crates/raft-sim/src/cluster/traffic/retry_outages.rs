//! The events of an outage after `StartWriting` and `KeepWriting`, which begin with a timeout or a refusal.
//!
//! They miss a slow write. But stored links and lessons name events by their numbers, so these records must stay where they are.

use crate::cluster::Cluster;
use crate::cluster::journal::{Causes, EventKind};
use crate::id::EventId;
use raft::Instant;

#[derive(Clone, Debug, Default)]
pub(super) struct RetryOutages {
    /// The `WritesStalled` event of the current outage, and the start of its wait.
    stalled: Option<(EventId, Instant)>,
}

impl Cluster {
    pub(super) fn begin_retry_outage(&mut self, causes: Causes) {
        if self.traffic.retry_outages.stalled.is_none() && !self.traffic.is_measured {
            let since = self.waiting_since().unwrap_or(self.now);
            let event = self.record(None, EventKind::WritesStalled { since }, causes);
            self.traffic.retry_outages.stalled = Some((event, since));
        }
    }

    pub(super) fn end_retry_outage(&mut self, event: EventId) {
        if let Some((stalled, since)) = self.traffic.retry_outages.stalled.take() {
            let what = EventKind::WritesResumed { since };
            self.record(None, what, Causes::from_iter([stalled, event]));
        }
    }
}
