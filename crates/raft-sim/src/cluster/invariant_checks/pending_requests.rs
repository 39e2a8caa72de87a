//! Pending requests of each node, for the invariant that every request is answered
//! (`invariants/requests_answered.rs`).

use crate::action::Running;
use crate::cluster::Cluster;
use crate::cluster::journal::Causes;
use crate::cluster::server::{PendingRequest, Server};
use crate::invariants::requests_answered::NodeRequests;
use raft::{Index, Message, NodeId, Role};

impl Cluster {
    /// Checks the pending requests of the nodes whose check is due. Leaves out the node `sender`: it is
    /// sending a message and has not finished its work.
    pub(super) fn check_requests(&mut self, sender: NodeId, causes: &Causes) {
        if !self.checker.answers.may_be_due(self.now) {
            return;
        }
        for node in self.ids().filter(|node| *node != sender) {
            if self.checker.answers.is_due(node, self.now) {
                self.check_requests_of(node, causes);
            }
        }
        self.checker.answers.plan(self.ids());
    }

    /// Checks the requests of a node that has no work left at this instant.
    pub(in super::super) fn check_requests_of(&mut self, node: NodeId, causes: &Causes) {
        let Some(node_requests) = self.node_requests(node) else {
            return;
        };
        let last = self.servers.iter().map(last_entry).max().unwrap_or_default();
        if let Some(violation) = self.checker.answers.check(&node_requests, last) {
            self.record_violation_with_causes(Some(node), violation, causes.clone());
        }
    }

    /// Counts the open requests of a node. Returns `None` if the node is stopped. Also returns `None` in a
    /// real cluster, because the requests of its clients are not simulated.
    fn node_requests(&self, node: NodeId) -> Option<NodeRequests> {
        if self.is_real() {
            return None;
        }
        let server = self.server(node)?;
        let core = server.node.as_ref()?;
        let count = |length: usize| u32::try_from(length).unwrap_or(u32::MAX);
        let reads = |pending: &&PendingRequest| matches!(pending, PendingRequest::Read { .. });
        let reads = count(server.tickets.values().filter(reads).count());
        let oldest = server.tickets.first_key_value().map(|(ticket, pending)| {
            let submission = match pending {
                PendingRequest::Command { submission, .. } | PendingRequest::Read { submission, .. } => {
                    Some(*submission)
                }
                PendingRequest::Change => None,
            };
            (*ticket, submission)
        });
        Some(NodeRequests {
            node,
            now: server.clock.local(self.now),
            timeout: self.timing_of(node).election_timeout_max,
            open: (count(server.tickets.len()) - reads, reads),
            known: core.open_requests(),
            oldest,
            leads: core.role() == Role::Leader,
            halted: core.halted().is_some(),
            is_paused: core.is_paused() || server.running != Running::Running,
            is_applying: core.commit_index() > core.applied_index(),
            leader_contact: !server.receiving.is_empty() || self.has_leader_message_in_flight(node),
            applied: core.applied_index(),
        })
    }

    /// Returns `true` if a message from a leader to this node is in flight.
    fn has_leader_message_in_flight(&self, node: NodeId) -> bool {
        self.ids().any(|from| {
            let mut in_flight = self.network.envelopes_on(from, node);
            in_flight.any(|envelope| is_from_leader(&envelope.message))
        })
    }
}

/// Returns `true` if only a leader sends this kind of message.
pub(super) const fn is_from_leader(message: &Message) -> bool {
    matches!(
        message,
        Message::AppendEntries { .. } | Message::Heartbeat { .. } | Message::InstallSnapshot(_)
    )
}

fn last_entry(server: &Server) -> Index {
    let in_memory = server.node.as_ref().map(|core| core.log().last().index);
    server.disk.last().index.max(in_memory.unwrap_or_default())
}
