//! Exhaustive search: explores every order of events in a small cluster.
//!
//! A [`Scope`] limits the number of nodes, terms, commands and crashes. Within these limits, events may
//! happen in any order. A message may arrive at any time after it was sent, any number of times, or never. A
//! write may take any length of time, and a crash loses any suffix of the pending writes. After every event,
//! called a move, the search checks the invariants with the same code as the simulator.
//!
//! The search has no clock. A timer may expire at any moment, so a timeout is a move like any other. Check
//! quorum and leases are off, because they measure time.
//!
//! Two things keep the search fast. First, the reaction of a machine (a node with its disk) depends on no
//! other machine. So each reaction is computed only once (`transitions`), and a cluster is stored as a few
//! numbers. Second, equivalent states are merged: those that differ only in the names of nodes, and those
//! that will always behave identically ([`raft::Node::digest`]).

mod digests;
mod explorer;
mod facts;
mod frontier;
mod machine;
mod observation;
mod scope;
mod simulation;
#[cfg(test)]
mod tests;
mod trace;
mod transitions;

pub use explorer::Explorer;
pub use scope::Scope;
pub use trace::{Move, Moved, Trace};

use crate::invariants::{Invariant, Violation};
use raft::{HaltReason, RecoverError, Rules};

/// A violation that the search found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Broken {
    /// An invariant of the cluster is violated.
    Invariant(Violation),
    /// An internal invariant of a node is violated.
    Internal(raft::Violation),
    /// A node cannot restart from the data on its disk.
    Unrecoverable(RecoverError),
    /// A node halted although its disk did not fail.
    Halted(HaltReason),
}

impl Broken {
    /// The violated invariant, or `None` for other kinds of violations.
    #[must_use]
    pub const fn invariant(&self) -> Option<Invariant> {
        match self {
            Self::Invariant(violation) => Some(violation.invariant()),
            Self::Internal(_) | Self::Unrecoverable(_) | Self::Halted(_) => None,
        }
    }

    /// Returns `true` if both violations are of the same kind. For cluster invariants, the violated invariant
    /// must also be the same.
    fn is_same_kind(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Invariant(ours), Self::Invariant(theirs)) => ours.invariant() == theirs.invariant(),
            (ours, theirs) => std::mem::discriminant(ours) == std::mem::discriminant(theirs),
        }
    }
}

/// Progress of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// Number of states reached. A state consists of the nodes, the disks, and the facts that the invariant
    /// checks need. States that differ only in the names of nodes or in the messages sent count as one.
    pub states: u64,
    /// Number of expanded states: those from which the search has tried all moves. A state counts again if
    /// the search reaches it again with more messages.
    pub looked_at: u64,
    /// Number of moves tried. Moves that change nothing are not counted.
    pub transitions: u64,
    /// Largest number of moves from the initial state to an expanded state.
    pub depth: u32,
    /// Number of states that were reached but not expanded yet.
    pub frontier: u64,
    /// `true` if the search has reached every state in the scope without a violation. Always `false` if the
    /// scope limits the number of moves.
    pub complete: bool,
    /// Number of distinct states of a single machine, which is a node with its disk.
    pub machines: u64,
    /// Number of distinct messages.
    pub messages: u64,
    /// The violation that ended the search, if any, and the moves that lead to it.
    pub violation: Option<Trace>,
}

/// Searches this scope for violations. The nodes follow `rules`. Stops when the whole scope is searched, a
/// violation is found, or `states_max` states are reached. Calls `progress` periodically.
pub fn explore(scope: &Scope, rules: Rules, states_max: u64, mut progress: impl FnMut(&Report)) -> Report {
    let mut explorer = Explorer::new(*scope, rules);
    loop {
        let is_done = explorer.advance(10_000);
        let report = explorer.report();
        if is_done || report.states >= states_max {
            return report;
        }
        progress(&report);
    }
}
