//! Invariant checks: the cluster passes its messages, answers and disk states to the invariant checker.
//!
//! The checker, in `invariants/checker.rs`, detects the violations.

pub(super) mod liveness;
mod majority;
mod pending_requests;
#[cfg(test)]
mod tests;

use super::Cluster;
use super::journal::Causes;
use super::network::RequestOutcome;
use super::server::Server;
use crate::id::{EventId, SubmissionId};
use crate::invariants::Violation;
use crate::kv::{ApplyOutcome, ClientRequest};
use raft::{Envelope, Index, NodeId};

/// Returns a closure for the checker: `holds(node, index, hash)` is `true` if the log on the node's disk has
/// this hash up to this index.
pub(super) fn holds(servers: &[Server]) -> impl Fn(NodeId, Index, u64) -> bool {
    |node, index, hash| {
        servers
            .get(node.0 as usize - 1)
            .is_some_and(|server| server.disk.is_unknown || server.disk.holds(index, hash))
    }
}

impl Cluster {
    /// Runs the checks that are due when a node sends a message.
    pub(super) fn check_sent_message(&mut self, envelope: &Envelope, causes: &Causes) {
        if !self.is_checked {
            return;
        }
        let node = envelope.from;
        let Some(server) = self.servers.get(node.0 as usize - 1) else {
            return;
        };
        if let Some(violation) = self.checker.check_sent(envelope, server.disk.hard_state) {
            self.record_violation_with_causes(Some(node), violation, causes.clone());
        }
        if pending_requests::is_from_leader(&envelope.message) {
            self.checker.answers.record_leader_message(node, envelope.to);
        }
        self.check_requests(node, causes);
        self.check_majority();
    }

    /// Cancels the recovery checks ([`Action::AwaitLife`](crate::Action::AwaitLife)) if no majority is
    /// connected, because the cluster cannot recover then. Called whenever a node sends a message or stops.
    pub(super) fn check_majority(&mut self) {
        if !self.recovery_checks.is_empty() && !self.has_connected_majority() {
            self.recovery_checks
                .retain(|_, recovery_check| recovery_check.is_unconditional);
        }
    }

    /// Checks that a majority still stores the committed entries, after this node's disk may have lost some.
    pub(super) fn check_disk_loss(&mut self, node: NodeId, event: EventId) {
        if self.is_checked
            && let Some(violation) = self.checker.lost(node, holds(&self.servers))
        {
            self.record_violation(node, violation, event);
        }
    }

    /// Checks a state machine that was restored from a snapshot, which covers the entries up to `upto`.
    pub(super) fn check_state_machine(&mut self, node: NodeId, upto: Index) -> Option<Violation> {
        let server = self.servers.get(node.0 as usize - 1)?;
        let (hash, content_hash) = (server.applied_hash, server.machine.machine().hash());
        let state = server.machine.hash();
        let differs = self.checker.installed(node, upto, hash, content_hash);
        differs.or_else(|| self.checker.snapshot(node, upto, state))
    }

    /// Checks an answer that settles a client's request.
    pub(super) fn check_outcome(
        &mut self,
        submission: SubmissionId,
        outcome: &RequestOutcome,
    ) -> Option<Violation> {
        let tracked = self.client.get_mut(submission).filter(|_| self.is_checked)?;
        match (outcome, &tracked.ask) {
            (
                RequestOutcome::Applied {
                    entry,
                    output: ApplyOutcome::Answer(answer),
                },
                ClientRequest::Command(command),
            ) => self.checker.answered(
                submission,
                (tracked.session_serial, &command.encode()),
                (*entry, answer),
                tracked.after,
            ),
            (RequestOutcome::Read { upto, answer }, ClientRequest::Get { key }) => {
                self.checker.read(submission, (key, answer), *upto, tracked.after)
            }
            (RequestOutcome::Superseded { entry, .. }, _) => self.checker.superseded(submission, *entry),
            _ => None,
        }
    }

    /// Drops the checker's data about entries that no log contains.
    pub(super) fn prune_checker_history(&mut self) {
        let oldest = self.servers.iter().filter_map(|server| {
            let (base, last) = (server.disk.base().index, server.disk.last().index);
            // Ignore the empty log of a new node. It would prevent the checker from dropping any data.
            (last > Index::ZERO).then_some(base)
        });
        if let Some(oldest) = oldest.min() {
            self.checker.forget_upto(oldest);
        }
    }
}
