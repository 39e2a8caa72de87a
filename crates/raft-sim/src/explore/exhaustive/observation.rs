//! Observation of one machine (a node with its disk) during a move: everything that the invariant checks
//! need, except for the disks of other nodes.

use super::Broken;
use super::machine::{Machine, hash_at};
use crate::invariants::nothing_goes_back;
use crate::invariants::nothing_goes_back::{NodeProgress, PromisedState};
use crate::invariants::{Violation, leader_append_only};
use raft::{Envelope, HardState, Index, Node, NodeId, RecoverError, Role, Term};

/// An increase of a node's commit index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Commit {
    pub(super) index: Index,
    /// Hash of the log up to this index.
    pub(super) hash: u64,
    /// `true` if the node was leader before or after the move.
    pub(super) by_leader: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub(super) struct Observation {
    pub(super) node: NodeId,
    pub(super) term: Term,
    /// `true` if the node became leader in this move.
    pub(super) elected: bool,
    /// For each entry, the hash of the log up to and including it. Empty unless the node became leader or
    /// its commit index rose.
    pub(super) log: Vec<u64>,
    /// New or replaced log entries: index, term, and hash of the log up to this entry.
    pub(super) entries: Vec<(Index, Term, u64)>,
    pub(super) commit: Option<Commit>,
    /// Entries that the state machine applied: index, and hash of all applied entries up to this one.
    pub(super) applied: Vec<(Index, u64)>,
    /// Number of the read that the node received in this move, if any.
    pub(super) read_requested: Option<u8>,
    /// Reads that the node answered: number, and applied index at that time.
    pub(super) read: Vec<(u8, Index)>,
    /// `true` if the disk lost an entry.
    pub(super) lost_entries: bool,
    /// Violation that is evident from this observation alone.
    pub(super) broken: Option<Broken>,
}

impl Observation {
    /// Returns `true` if the observation contains nothing to check.
    pub(super) fn is_empty(&self) -> bool {
        !self.elected
            && self.entries.is_empty()
            && self.commit.is_none()
            && self.applied.is_empty()
            && self.read_requested.is_none()
            && self.read.is_empty()
            && !self.lost_entries
            && self.broken.is_none()
    }

    pub(super) fn unrecoverable(&mut self, error: RecoverError) {
        self.broken = Some(Broken::Unrecoverable(error));
    }

    fn keep_first_violation(&mut self, violation: Option<Violation>) {
        self.broken = self.broken.take().or(violation.map(Broken::Invariant));
    }

    /// Checks a sent message against the term and the vote on the sender's disk.
    pub(super) fn check_sent(&mut self, envelope: &Envelope, disk: HardState) {
        self.keep_first_violation(PromisedState::default().check_sent(envelope, disk));
    }

    /// Compares a machine before and after a move, and records the differences and violations. After a crash,
    /// state that was only in memory may be missing.
    pub(super) fn compare(&mut self, before: &Machine, after: &Machine, crashed: bool) {
        let (node, log) = (&after.node, after.hashes());
        (self.node, self.term) = (node.id(), node.term());
        let last = |hashes: &[u64]| Index(hashes.len() as u64);
        if crashed {
            let mut promised = PromisedState::default();
            promised.applied = before.node.applied_index();
            let now = (node.term(), node.vote());
            self.keep_first_violation(promised.check(node.id(), now, last(&log), Index::ZERO));
        } else {
            self.keep_first_violation(nothing_goes_back::check(
                node.id(),
                &progress(&before.node),
                &progress(node),
            ));
            self.compare_logs(before, after, &log);
        }
        self.lost_entries = before.disk().loses_entries_in(after.disk());
    }

    /// Checks the internal invariants of the core. Only for correct Raft: if a rule is off, the search looks
    /// for a violated invariant of the cluster instead.
    pub(super) fn check_internal_invariants(&mut self, node: &Node) {
        let invariant = node.check_invariants().err().map(Broken::Internal);
        let halted = node.halted().map(Broken::Halted);
        self.broken = self.broken.take().or(invariant).or(halted);
    }

    /// Records new log entries and an increase of the commit index.
    fn compare_logs(&mut self, before: &Machine, after: &Machine, log: &[u64]) {
        let node = &after.node;
        let was_leader = before.node.role() == Role::Leader && before.node.term() == node.term();
        let is_leader = node.role() == Role::Leader;
        self.elected = is_leader && !was_leader;
        let old = before.hashes();
        let common = old.iter().zip(log).take_while(|(old, new)| old == new).count();
        if is_leader && was_leader {
            let (last, common) = (Index(old.len() as u64), Index(common as u64));
            self.keep_first_violation(leader_append_only::check(node.id(), node.term(), last, common));
        }
        let new = (1..).map(Index).zip(log).skip(common);
        self.entries = new
            .map(|(index, hash)| (index, node.log().term_at(index).unwrap_or_default(), *hash))
            .collect();
        let commit = node.commit_index();
        if commit > before.node.commit_index()
            && let Some(hash) = hash_at(log, commit)
        {
            self.commit = Some(Commit {
                index: commit,
                hash,
                by_leader: is_leader || was_leader,
            });
        }
        if self.elected || self.commit.is_some() {
            self.log = log.to_vec();
        }
    }
}

fn progress(node: &Node) -> NodeProgress {
    NodeProgress {
        term: node.term(),
        vote: node.vote(),
        committed: node.commit_index(),
        applied: node.applied_index(),
    }
}
