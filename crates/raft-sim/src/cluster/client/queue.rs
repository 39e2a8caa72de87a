//! Requests that wait for the answers to earlier ones, so that they take effect in order.

use crate::action::{Action, Running};
use crate::cluster::Cluster;
use crate::cluster::journal::{AskReason, Causes};
use crate::cluster::view::SubmissionState;
use crate::id::{EventId, SubmissionId};
use crate::kv::ClientRequest;
use raft::NodeId;

impl Cluster {
    /// Returns the oldest open request that an [`Enqueue`](crate::Action::Enqueue) would wait for.
    #[must_use]
    pub fn head_of_queue(&self) -> Option<SubmissionId> {
        let open = self.client.views().filter(|one| !one.state.is_settled());
        open.map(|one| one.id).find(|id| {
            !self.can_be_overtaken(*id) && !self.is_pinned(*id) && Some(*id) != self.second_client()
        })
    }

    /// Returns the leader. Without one, returns the running node that was asked last, or else the first running node.
    #[must_use]
    pub fn node_to_ask(&self) -> NodeId {
        let runs = |node: &NodeId| self.running(*node) == Some(Running::Running);
        let last = || self.client.views().last().map(|last| last.node).filter(runs);
        let first = || self.ids().find(runs);
        self.leader().or_else(last).or_else(first).unwrap_or(NodeId(1))
    }

    /// A request that need not wait is an ordinary one, also in the journal.
    pub(crate) fn skip_empty_queue(&self, action: Action) -> Action {
        if let Action::Enqueue { command } = &action
            && self.head_of_queue().is_none()
        {
            return Action::Submit {
                node: self.node_to_ask(),
                command: command.clone(),
            };
        }
        action
    }

    pub(crate) fn enqueue(&mut self, ask: ClientRequest, event: EventId) {
        let submission = self.add_submission(ask, self.node_to_ask());
        if let Some(tracked) = self.client.get_mut(submission) {
            tracked.state = SubmissionState::Queued;
            tracked.retry_causes = Causes::one(event);
        }
    }

    /// Sends the oldest open request, if it is queued.
    pub(super) fn send_head_of_queue(&mut self, event: EventId) {
        let Some(submission) = self.head_of_queue() else {
            return;
        };
        let leader = self.leader();
        let head = self.client.get_mut(submission);
        let Some(tracked) = head.filter(|head| matches!(head.state, SubmissionState::Queued)) else {
            return;
        };
        let node = leader.unwrap_or(tracked.node);
        tracked.round_robin_node = node;
        tracked.since = self.now;
        tracked.after = self.checker.latest();
        let mut causes = std::mem::take(&mut tracked.retry_causes);
        causes.add(event);
        self.send_request_in_session(submission, node, AskReason::Queue, causes);
    }
}
