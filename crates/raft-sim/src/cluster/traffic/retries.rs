//! Retries of a routine write, which go on until it is answered, whatever the settings.

use super::PendingWrite;
use crate::cluster::Cluster;
use crate::cluster::client::NO_LEADER_BACKOFF;
use crate::cluster::journal::{AskReason, Causes};
use crate::cluster::server::PendingRequest;
use crate::cluster::view::SubmissionState;
use crate::id::{EventId, SubmissionId};
use raft::{LogId, Micros, NodeId, Role, Ticket};

/// Delay after a refusal of one of the first `QUICK_ATTEMPTS`, which last about as long as two elections.
const QUICK_BACKOFF: Micros = Micros::from_millis(20);
const QUICK_ATTEMPTS: u32 = 10;

impl Cluster {
    /// The pending routine write, if it depends on this submission. While it waits for a session, or for room in
    /// one, it depends on all of them.
    fn write_depending_on(&mut self, submission: SubmissionId) -> Option<&mut PendingWrite> {
        let is_own = self.second_client() != Some(submission) && !self.is_pinned(submission);
        let write = self.traffic.pending.as_mut().filter(|_| is_own)?;
        (write.submission == submission || self.client.must_wait(write.submission)).then_some(write)
    }

    /// The timeout of a submission that is retried as a routine write; `None` for any other.
    pub(in crate::cluster) fn routine_timeout(&mut self, submission: SubmissionId) -> Option<Micros> {
        Some(self.write_depending_on(submission)?.search.timeout)
    }

    /// Gives a timeout to the requests that a routine write waits for. A lost one would block it forever.
    pub(super) fn retry_blocking_requests(&mut self, event: EventId) {
        for submission in self.client.sent_without_timeout() {
            if let Some(timeout) = self.routine_timeout(submission) {
                self.schedule_retry(submission, self.now.plus(timeout), AskReason::NoAnswer, event);
            }
        }
    }

    /// Handles a refusal by the node `asked`. Returns `false` if no routine write depends on the submission.
    pub(in crate::cluster) fn routine_refused(
        &mut self,
        submission: SubmissionId,
        asked: NodeId,
        hint: Option<NodeId>,
        event: EventId,
    ) -> bool {
        let (now, hint) = (
            self.now,
            hint.filter(|leader| self.traffic.split.reaches(*leader)),
        );
        let Some(write) = self.write_depending_on(submission) else {
            return false;
        };
        write.search.heard_from(asked);
        if let Some(leader) = hint.filter(|leader| write.search.believes_hint(*leader, now)) {
            self.ask(submission, leader, AskReason::Hint, Causes::one(event));
        } else {
            self.begin_retry_outage(Causes::one(event));
            let attempts = self
                .client
                .get_mut(submission)
                .map_or(0, |tracked| tracked.attempts);
            let backoff = if attempts <= QUICK_ATTEMPTS {
                QUICK_BACKOFF
            } else {
                NO_LEADER_BACKOFF
            };
            self.schedule_retry(submission, now.plus(backoff), AskReason::NoLeader, event);
        }
        true
    }

    /// Handles the client's timer, and returns the node to try after `asked`. Returns `None` if no routine write
    /// depends on the submission.
    pub(in crate::cluster) fn routine_timer(
        &mut self,
        submission: SubmissionId,
        asked: NodeId,
        why: AskReason,
        causes: &Causes,
    ) -> Option<NodeId> {
        let (now, nodes) = (self.now, self.nodes());
        let search = &mut self.write_depending_on(submission)?.search;
        let next = if why == AskReason::NoAnswer {
            search.next_after_timeout(asked, nodes, now)
        } else {
            search.next_after_refusal(nodes, now)
        };
        self.begin_retry_outage(causes.clone());
        Some(next)
    }

    pub(in crate::cluster) fn note_accepted(
        &mut self,
        node: NodeId,
        submission: SubmissionId,
        ticket: Ticket,
        entry: LogId,
    ) {
        if let Some(write) = self.write_depending_on(submission) {
            write.accepted.insert((node, submission), (ticket, entry));
        }
    }

    /// Lets a retry wait for the entry that this leader has already appended for it, so that a leader without a
    /// majority does not collect copies. Returns `None` if there is no such entry.
    pub(in crate::cluster) fn join_earlier_attempt(
        &mut self,
        node: NodeId,
        submission: SubmissionId,
        attempt: u32,
    ) -> Option<LogId> {
        let (ticket, entry) = *self
            .write_depending_on(submission)?
            .accepted
            .get(&(node, submission))?;
        self.core(node)
            .filter(|core| core.role() == Role::Leader && core.term() == entry.term)?;
        *self.server_mut(node)?.tickets.get_mut(&ticket)? = PendingRequest::Command { submission, attempt };
        if let Some(tracked) = self.client.get_mut(submission)
            && tracked.is_current_attempt(attempt)
        {
            tracked.state = SubmissionState::Waiting { entry };
        }
        Some(entry)
    }
}
