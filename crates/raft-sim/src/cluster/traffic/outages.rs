//! The outages of `MeasureWrites`, derived from the times of the client's requests and confirmations.
//!
//! Timeline, story and comparison all read the two events that this module records.

use crate::cluster::Cluster;
use crate::cluster::journal::{Causes, EventKind};
use crate::id::{EventId, SubmissionId};
use crate::traffic::OUTAGE_MIN;
use raft::{Instant, Micros, NodeId};

#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    wait: Option<Wait>,
    /// The two latest waits.
    recent: [Micros; 2],
    /// The node that has sent the latest confirmation.
    leader: Option<NodeId>,
    /// The write of a second client, until it or a later one is confirmed.
    pub(super) second_write: Option<SubmissionId>,
}

/// The time since the client has had an open write, and no confirmation.
#[derive(Clone, Copy, Debug)]
struct Wait {
    since: Instant,
    cause: EventId,
    /// The `WritesStalled` event, once the wait is an outage.
    stalled: Option<EventId>,
}

impl Cluster {
    pub(crate) fn has_outage(&self) -> bool {
        (self.traffic.outages.wait).is_some_and(|wait| wait.stalled.is_some())
            || self.traffic.retry_outages.stalled.is_some()
    }

    pub(super) fn begin_wait(&mut self, cause: EventId) {
        if !self.traffic.is_measured {
            return;
        }
        self.traffic.outages.wait.get_or_insert(Wait {
            since: self.now,
            cause,
            stalled: None,
        });
    }

    /// Must be called after every event.
    pub(in crate::cluster) fn notice_outage(&mut self) {
        // Otherwise every write to a slow but healthy cluster would be an outage.
        let [earlier, later] = self.traffic.outages.recent;
        self.stall_after(OUTAGE_MIN.max(Micros(2 * earlier.min(later).0)));
    }

    fn stall_after(&mut self, limit: Micros) {
        if let Some(wait) = self.traffic.outages.wait
            && wait.stalled.is_none()
            && self.now.since(wait.since) >= limit
        {
            let what = EventKind::WritesStalled { since: wait.since };
            let stalled = Some(self.record(None, what, Causes::one(wait.cause)));
            self.traffic.outages.wait = Some(Wait { stalled, ..wait });
        }
    }

    /// Any confirmed write ends the wait. If another one is still open, the next wait begins at once.
    pub(super) fn end_wait(&mut self, confirmed: SubmissionId, leader: NodeId, event: EventId) {
        match self.traffic.outages.leader.replace(leader) {
            Some(former) if former != leader => self.stall_after(OUTAGE_MIN),
            _ => self.notice_outage(),
        }
        let outages = &mut self.traffic.outages;
        outages.second_write.take_if(|second| *second <= confirmed);
        let Some(wait) = outages.wait.take() else {
            return;
        };
        outages.recent = [outages.recent[1], self.now.since(wait.since)];
        if let Some(stalled) = wait.stalled {
            let what = EventKind::WritesResumed { since: wait.since };
            self.record(None, what, Causes::from_iter([stalled, event]));
        }
        if self.traffic.pending.is_some() || self.traffic.outages.second_write.is_some() {
            self.begin_wait(event);
        }
    }

    /// A client that has stopped writing waits only for its last write.
    pub(super) const fn abandon_wait_if_idle(&mut self) {
        if !self.is_writing() {
            self.traffic.outages.second_write = None;
            if self.traffic.pending.is_none() {
                self.traffic.outages.wait = None;
            }
        }
    }
}
