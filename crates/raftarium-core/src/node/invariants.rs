//! Invariants of the state of a single node.

use crate::role::state::RoleState;
use crate::{Index, Node, NodeId, Role, Term};
use core::error::Error;
use core::fmt;

impl Node {
    /// Checks the invariants of a node. For tests and simulators.
    ///
    /// # Errors
    /// Returns the first violation.
    pub fn check_invariants(&self) -> Result<(), Violation> {
        let last = self.log.last();
        let holds = [
            ("applied <= handed out", self.applied <= self.handed_out),
            ("handed out <= committed", self.handed_out <= self.commit),
            ("handed out <= on disk", self.handed_out <= self.durable.last()),
            ("committed <= last entry", self.commit <= last.index),
            ("on disk <= last entry", self.durable.last() <= last.index),
            ("the last entry's term <= the node's term", last.term <= self.term),
            (
                "forgotten <= not in memory <= last entry",
                self.log.base().index <= self.log.dropped() && self.log.dropped() <= last.index,
            ),
            (
                "term 0 has no vote",
                self.term != Term::ZERO || self.vote.is_none(),
            ),
            (
                "writes complete only once asked for",
                self.durable.persisted() <= self.durable.issued(),
            ),
            (
                "a candidate votes for itself",
                self.role() != Role::Candidate || self.vote == Some(self.config.id),
            ),
            (
                "a follower's verified log is there",
                self.verified() <= last.index,
            ),
            (
                "a leader's peers match only what it holds",
                self.peers_are_within(last.index),
            ),
            (
                "a leader's term is on its disk",
                self.role() != Role::Leader || self.durable.knows_term(self.term),
            ),
        ];
        match holds.into_iter().find(|(_, holds)| !holds) {
            Some((invariant, _)) => Err(Violation {
                node: self.config.id,
                invariant,
            }),
            None => Ok(()),
        }
    }

    fn peers_are_within(&self, last: Index) -> bool {
        let RoleState::Leader(leader) = &self.state else {
            return true;
        };
        leader.peers.iter().all(|peer| {
            let progress = &peer.progress;
            // The figure lowers nextIndex at a late refusal too, even below an entry that is known to match.
            let has_hints = self.config.variant.has_hints_in_refusals();
            let floor = if has_hints { progress.matched } else { Index::ZERO };
            progress.matched <= last && floor < progress.next && progress.next <= last.next()
        })
    }
}

/// An invariant that a node violates. This is always a bug in this crate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The node whose state violates the invariant.
    pub node: NodeId,
    /// The invariant in words, such as "applied <= handed out".
    pub invariant: &'static str,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "inside node {} this does not hold: {}",
            self.node, self.invariant
        )
    }
}

impl Error for Violation {}
