//! Committed Stays (§5.4: "committed entries ... will not be lost", §5.4.3): two different entries are never
//! committed at the same index. The last entry that a leader committed stays on a majority of the voters, in
//! the log or in a snapshot, through crashes and elections.
//!
//! The majority may consist of different nodes over time. A node that was not needed for the commit may store
//! the entry, too, and then lose it because a leader of an older term overwrites it.

use super::{Violation, majority};
use raft::{Configuration, Index, NodeId};

/// Compares the hash of a node's log with that of the committed log, both up to `index`.
pub(crate) fn check(node: NodeId, index: Index, hash: u64, before: u64) -> Option<Violation> {
    (hash != before).then_some(Violation::CommittedAgain { node, index })
}

/// Last entry that a leader has committed, and the cluster configuration at that time.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastCommit {
    last: Option<(Index, u64)>,
    configuration: Option<Configuration>,
}

impl LastCommit {
    /// Records that a leader has committed up to `index`.
    pub(crate) fn note(&mut self, index: Index, hash: u64, configuration: &Configuration) {
        if self.last.is_some_and(|(last, _)| index < last) {
            return;
        }
        self.last = Some((index, hash));
        if self.configuration.as_ref() != Some(configuration) {
            self.configuration = Some(configuration.clone());
        }
    }

    /// Checks that a majority still stores the entry after `node` has lost data. `holds(node, index, hash)`
    /// returns `true` if the log on the node's disk has this hash up to this index.
    pub(crate) fn check(
        &self,
        node: NodeId,
        holds: impl Fn(NodeId, Index, u64) -> bool,
    ) -> Option<Violation> {
        let (index, hash) = self.last?;
        let configuration = self.configuration.as_ref()?;
        let (holders, needed) = majority::missing_majority(configuration, |voter| holds(voter, index, hash))?;
        Some(Violation::CommittedLost {
            node,
            index,
            holders,
            needed,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(1);

    #[test]
    fn different_entry_at_committed_index_is_reported() {
        assert_eq!(check(A, Index(3), 33, 33), None);
        let broken = Violation::CommittedAgain {
            node: A,
            index: Index(3),
        };
        assert_eq!(check(A, Index(3), 34, 33), Some(broken));
    }

    fn three() -> Configuration {
        Configuration::of([1, 2, 3].map(NodeId)).unwrap()
    }

    const fn lost(index: u64, holders: u32, needed: u32) -> Option<Violation> {
        Some(Violation::CommittedLost {
            node: A,
            index: Index(index),
            holders,
            needed,
        })
    }

    #[test]
    fn committed_entry_must_stay_on_a_majority() {
        let mut holders = LastCommit::default();
        assert_eq!(holders.check(A, |_, _, _| false), None);
        holders.note(Index(4), 44, &three());
        let held_by = |count: u32| {
            holders.check(A, move |voter, index, hash| {
                assert_eq!((index, hash), (Index(4), 44));
                voter.0 <= count
            })
        };
        assert_eq!(held_by(2), None);
        assert_eq!(held_by(1), lost(4, 1, 2));
    }

    /// An outdated leader may commit fewer entries than a newer leader has already committed.
    #[test]
    fn majority_check_uses_latest_committed_entry_and_its_voters() {
        let mut holders = LastCommit::default();
        holders.note(Index(4), 44, &three());
        holders.note(Index(3), 33, &Configuration::of([A]).unwrap());
        assert_eq!(holders.check(A, |voter, _, _| voter == A), lost(4, 1, 2));
        holders.note(Index(4), 45, &Configuration::of([A]).unwrap());
        assert_eq!(holders.check(A, |voter, _, hash| voter == A && hash == 45), None);
        holders.note(Index(5), 55, &three());
        assert_eq!(holders.check(A, |_, index, _| index == Index(4)), lost(5, 0, 2));
    }
}
