//! Pinned requests, which the client does not send elsewhere after a timeout.

use crate::action::{Action, Running};
use crate::cluster::journal::{AskReason, Causes};
use crate::cluster::server::PendingRequest;
use crate::cluster::{Cluster, ScheduledEvent};
use crate::id::{EventId, SubmissionId};
use crate::kv::ClientRequest;
use raft::{Micros, NodeId};

/// After a heal or a restart, the client waits this many of the longest election timeouts for an answer.
const TIMEOUTS_UNTIL_UNKNOWN: u64 = 2;

impl Cluster {
    /// Returns `true` for a request of [`Action::SubmitTo`] that the client still lists.
    #[must_use]
    pub fn is_pinned(&self, submission: SubmissionId) -> bool {
        (self.client.submissions.get(&submission)).is_some_and(|tracked| tracked.is_pinned)
    }

    pub(crate) fn submit_pinned(&mut self, ask: ClientRequest, node: NodeId, causes: Causes) {
        let submission = self.add_submission(ask, node);
        if let Some(tracked) = self.client.get_mut(submission) {
            tracked.is_pinned = true;
        }
        self.send_request_in_session(submission, node, AskReason::Told, causes);
    }

    /// Limits the wait of each pinned request, if the action ends a fault.
    pub(crate) fn set_deadlines_after(&mut self, action: &Action, event: EventId) {
        let ends_fault = matches!(
            action,
            Action::Mend { .. }
                | Action::MendBoth { .. }
                | Action::MendAll
                | Action::Restart { .. }
                | Action::WipeDisk { .. }
                | Action::Resume { .. }
                | Action::Unsuspend { .. }
        );
        if !ends_fault {
            return;
        }
        for submission in self.client.sent_without_timeout() {
            let Some(node) = self.pinned_node(submission) else {
                continue;
            };
            self.cancel_deadline(submission);
            let wait = Micros(
                self.timing_of(node)
                    .election_timeout_max
                    .0
                    .saturating_mul(TIMEOUTS_UNTIL_UNKNOWN),
            );
            let key = self.schedule(self.now.plus(wait), ScheduledEvent::AnswerDue(submission, event));
            if let Some(tracked) = self.client.get_mut(submission) {
                tracked.deadline = Some(key);
            }
        }
    }

    pub(super) fn cancel_deadline(&mut self, submission: SubmissionId) {
        if let Some(key) = (self.client.get_mut(submission)).and_then(|tracked| tracked.deadline.take()) {
            self.queue.remove(key);
        }
    }

    /// Gives a request up, unless the action has ended another fault than the one that holds it up.
    pub(crate) fn answer_due(&mut self, submission: SubmissionId, event: EventId) {
        if let Some(tracked) = self.client.get_mut(submission) {
            tracked.deadline = None;
        }
        if (self.pinned_node(submission)).is_some_and(|node| !self.is_held_up(submission, node)) {
            self.give_up(submission, event);
        }
    }

    fn pinned_node(&self, submission: SubmissionId) -> Option<NodeId> {
        let tracked = self.client.submissions.get(&submission)?;
        tracked.is_pinned.then_some(tracked.node)
    }

    /// Returns `true` if the node is down, or still has the request and reaches no majority.
    fn is_held_up(&self, submission: SubmissionId, node: NodeId) -> bool {
        let is_down = |node| self.running(node) != Some(Running::Running);
        let is_away =
            |other| is_down(other) || self.network.is_cut(node, other) || self.network.is_cut(other, node);
        let mut requests = self
            .server(node)
            .into_iter()
            .flat_map(|server| server.tickets.values());
        let has_request = requests.any(|request| match request {
            PendingRequest::Command { submission: own, .. }
            | PendingRequest::Read { submission: own, .. } => *own == submission,
            PendingRequest::Change => false,
        });
        let members = self.configuration();
        let reached = members.voters().iter().filter(|voter| !is_away(**voter));
        is_down(node) || has_request && reached.count() < members.majority()
    }
}
