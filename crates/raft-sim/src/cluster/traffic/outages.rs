//! Outages, derived from the times of the client's requests and confirmations.
//!
//! They are no events, so their rule holds for every run. The story needs events, and after `MeasureWrites` this module
//! records them for each wait that is news. Stored links name events by their numbers, so that rule must stay as it is.

use crate::cluster::Cluster;
use crate::cluster::journal::{Causes, EventKind};
use crate::id::{EventId, SubmissionId};
use crate::traffic::{OUTAGE_MIN, Outage};
use raft::{Instant, Micros, NodeId};

#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    wait: Option<Wait>,
    latest: Option<Outage>,
    /// The two latest waits after `MeasureWrites`.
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
    /// The length from which it is an outage.
    limit: Micros,
    /// The `WritesStalled` event, once the wait is news.
    stalled: Option<EventId>,
}

impl Cluster {
    pub(crate) const fn latest_outage(&self) -> Option<Outage> {
        self.traffic.outages.latest
    }

    pub(super) fn waiting_since(&self) -> Option<Instant> {
        self.traffic.outages.wait.map(|wait| wait.since)
    }

    pub(super) fn begin_wait(&mut self, cause: EventId) {
        let limit = self.outage_limit();
        self.traffic.outages.wait.get_or_insert(Wait {
            since: self.now,
            cause,
            limit,
            stalled: None,
        });
    }

    /// Slow links raise the limit to twice the time of a write, or a healthy WAN would be one long outage.
    fn outage_limit(&self) -> Micros {
        let links =
            (self.ids()).flat_map(|from| self.ids().filter(move |to| *to != from).map(move |to| (from, to)));
        let quickest = links
            .map(|(from, to)| self.network.link_settings(from, to).latency)
            .min();
        let write_micros = 2 * (self.settings.client.latency.0 + quickest.unwrap_or_default().0);
        OUTAGE_MIN.max(Micros(2 * write_micros))
    }

    /// Must be called after every event.
    pub(in crate::cluster) fn notice_outage(&mut self) {
        self.mark_long_wait();
        // Otherwise every write to a slow but healthy cluster would be news.
        let [earlier, later] = self.traffic.outages.recent;
        self.stall_after(OUTAGE_MIN.max(Micros(2 * earlier.min(later).0)));
    }

    fn mark_long_wait(&mut self) {
        if let Some(wait) = self.traffic.outages.wait
            && self.now.since(wait.since) >= wait.limit
            && self.traffic.outages.latest.is_none_or(|latest| latest.to.is_some())
            // The links may have become slower during the wait.
            && self.now.since(wait.since) >= self.outage_limit()
        {
            self.traffic.outages.latest = Some(Outage {
                from: wait.since,
                to: None,
            });
        }
    }

    fn take_wait(&mut self) -> Option<Wait> {
        self.mark_long_wait();
        if let Some(outage) = &mut self.traffic.outages.latest {
            outage.to.get_or_insert(self.now);
        }
        self.traffic.outages.wait.take()
    }

    fn stall_after(&mut self, limit: Micros) {
        if let Some(wait) = self.traffic.outages.wait
            && self.traffic.is_measured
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
        self.traffic
            .outages
            .second_write
            .take_if(|second| *second <= confirmed);
        let Some(wait) = self.take_wait() else {
            return;
        };
        if self.traffic.is_measured {
            let outages = &mut self.traffic.outages;
            outages.recent = [outages.recent[1], self.now.since(wait.since)];
        }
        if let Some(stalled) = wait.stalled {
            let what = EventKind::WritesResumed { since: wait.since };
            self.record(None, what, Causes::from_iter([stalled, event]));
        }
        if self.traffic.pending.is_some() || self.traffic.outages.second_write.is_some() {
            self.begin_wait(event);
        }
    }

    /// A client that has stopped writing waits only for its last write.
    pub(super) fn abandon_wait_if_idle(&mut self) {
        if !self.is_writing() {
            self.traffic.outages.second_write = None;
            if self.traffic.pending.is_none() {
                self.take_wait();
            }
        }
    }
}
