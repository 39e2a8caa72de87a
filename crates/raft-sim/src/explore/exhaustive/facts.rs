//! Facts about earlier moves that the invariant checks need. The checks themselves are those of the
//! simulator.

use super::Broken;
use super::digests::{Digests, Hasher128};
use super::machine::hash_at;
use super::observation::Observation;
use crate::invariants::observed_logs::LogHashes;
use crate::invariants::{
    committed_is_durable, committed_stays, election_safety, leader_completeness, log_matching,
    read_is_current, state_machine_safety,
};
use crate::sorted::SortedSet;
use raft::{Configuration, Index, NodeId, Term};
use std::hash::Hash;

/// The `kind` that `Digests::of` gets for a fact. Values of different kinds have different hashes.
const FACT_TAG: u64 = 2;

/// A fact that was observed in an earlier move. It stays true after all later moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Fact {
    Leader(Term, NodeId),
    Entry(Index, Term, u64),
    CommittedInTerm(Term, Index, u64),
    Committed(Index, u64),
    Applied(Index, u64),
    ReadRequested(u8, Index),
}

impl Fact {
    fn renamed(self, rename: &dyn Fn(NodeId) -> NodeId) -> Self {
        match self {
            Self::Leader(term, node) => Self::Leader(term, rename(node)),
            other @ (Self::Entry(..)
            | Self::CommittedInTerm(..)
            | Self::Committed(..)
            | Self::Applied(..)
            | Self::ReadRequested(..)) => other,
        }
    }
}

/// All facts observed so far, and the data that the invariant checks derive from them.
#[derive(Clone, Default)]
pub(super) struct Facts {
    known: SortedSet<Fact>,
    leaders: election_safety::Leaders,
    log_hashes: LogHashes,
    leader_commits: leader_completeness::Committed,
    committed: committed_is_durable::Committed,
    holders: committed_stays::LastCommit,
    applied: state_machine_safety::Applied,
}

impl Facts {
    pub(super) fn digests(&self) -> Digests {
        let mut digests = Digests::default();
        for fact in self.known.iter() {
            digests.add(&Digests::of(FACT_TAG, |rename, hasher: &mut Hasher128| {
                fact.renamed(rename).hash(hasher);
            }));
        }
        digests
    }

    /// Adds an observation. Returns the violation, if any.
    pub(super) fn observe(&mut self, observation: &Observation, members: &Configuration) -> Option<Broken> {
        let (node, term) = (observation.node, observation.term);
        let mut broken = None;
        let mut note = |violation: Option<crate::Violation>| broken = broken.or(violation);
        if observation.elected {
            self.known.insert(Fact::Leader(term, node));
            note(self.leaders.check(node, term));
        }
        for (index, term, hash) in &observation.entries {
            self.known.insert(Fact::Entry(*index, *term, *hash));
            note(log_matching::check(
                node,
                *index,
                *term,
                *hash,
                &mut self.log_hashes,
            ));
        }
        let log_hash_at = |index| hash_at(&observation.log, index);
        if observation.elected {
            note(self.leader_commits.check(node, term, log_hash_at));
        }
        if let Some(commit) = observation.commit {
            let known = commit.index.min(self.committed.last());
            if let (Some(hash), Some(before)) = (log_hash_at(known), self.committed.hash_at(known)) {
                note(committed_stays::check(node, known, hash, before));
            }
            if commit.by_leader {
                self.known
                    .insert(Fact::CommittedInTerm(term, commit.index, commit.hash));
                self.leader_commits.note(term, commit.index, commit.hash);
                self.holders.note(commit.index, commit.hash, members);
                // Assume that every disk stores the entries: `check_durability` checks this separately.
                note(
                    self.committed
                        .by_leader(node, commit.index, log_hash_at, members, |_| true),
                );
                for (index, hash) in (1..=commit.index.0).map(Index).zip(&observation.log) {
                    self.known.insert(Fact::Committed(index, *hash));
                }
            } else {
                note(self.committed.by_follower(node, commit.index, commit.hash));
            }
        }
        for (index, hash) in &observation.applied {
            self.known.insert(Fact::Applied(*index, *hash));
            note(self.applied.check(node, *index, *hash));
        }
        if let Some(number) = observation.read_requested {
            self.known
                .insert(Fact::ReadRequested(number, self.committed.last()));
        }
        for (number, applied) in &observation.read {
            let read_requested = self.known.iter().find_map(|fact| match fact {
                Fact::ReadRequested(read_requested, committed) if read_requested == number => {
                    Some(*committed)
                }
                Fact::Leader(..)
                | Fact::Entry(..)
                | Fact::CommittedInTerm(..)
                | Fact::Committed(..)
                | Fact::Applied(..)
                | Fact::ReadRequested(..) => None,
            });
            note(read_is_current::check(
                node,
                *applied,
                read_requested.unwrap_or_default(),
            ));
        }
        observation.broken.clone().or(broken.map(Broken::Invariant))
    }
}

impl Facts {
    /// Checks that a majority still stores the committed entries after a disk has lost entries. `holds`
    /// returns `true` if a node's disk stores the log up to this index with this hash.
    pub(super) fn check_lost_entries(
        &self,
        observation: &Observation,
        holds: impl Fn(NodeId, Index, u64) -> bool,
    ) -> Option<Broken> {
        let violation = observation
            .lost_entries
            .then(|| self.holders.check(observation.node, holds))
            .flatten();
        violation.map(Broken::Invariant)
    }
}

/// Checks that the entries that a leader has just committed are on the disks of a majority.
pub(super) fn check_durability(
    observation: &Observation,
    members: &Configuration,
    holds: impl Fn(NodeId, Index, u64) -> bool,
) -> Option<Broken> {
    let commit = observation.commit.filter(|commit| commit.by_leader)?;
    let mut committed = committed_is_durable::Committed::default();
    let holds = |voter| holds(voter, commit.index, commit.hash);
    committed
        .by_leader(observation.node, commit.index, |_| None, members, holds)
        .map(Broken::Invariant)
}
