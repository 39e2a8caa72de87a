//! State Machine Safety (§5.4.3, figure 3): if a server has applied a log entry at a given index to its state
//! machine, no other server will ever apply a different log entry for the same index.

use super::Violation;
use crate::append_list::AppendList;
use raft::{Index, NodeId};

/// For each index, the hash of all entries applied up to and including it, taken from the first node that
/// applied an entry at this index. The hashes of the logs are not enough, because a faulty node may apply
/// entries that are not in its log.
#[derive(Clone, Debug, Default)]
pub(crate) struct Applied(AppendList<u64>);

impl Applied {
    /// Creates a checker that ignores the entries up to `index`, because they are unknown.
    pub(crate) fn after(index: Index) -> Self {
        Self(AppendList::starting_at(index.0))
    }

    /// Adds the hash of the next entry, which was applied before the checks began.
    pub(crate) fn add(&mut self, hash: u64) {
        self.0.push(hash);
    }

    /// Drops the oldest hashes, but keeps all hashes after `index` and at least `keep` hashes before them.
    pub(crate) fn forget_upto(&mut self, index: Index, keep: u64) {
        self.0.forget_before(index.0, keep);
    }

    /// Checks an applied entry. `hash` covers all entries that the node has applied up to it.
    pub(crate) fn check(&mut self, node: NodeId, index: Index, hash: u64) -> Option<Violation> {
        let position = index.0.checked_sub(1);
        match position.and_then(|position| self.0.get(position)) {
            Some(first) if *first == hash => None,
            None if position == Some(self.0.end()) => {
                self.0.push(hash);
                None
            }
            // The hash of this entry was dropped.
            None if (1..=self.0.start()).contains(&index.0) => None,
            // The node has applied a different entry, or has skipped one.
            _ => Some(Violation::AppliedDiffers { node, index }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn state_machines_that_apply_the_same_entries_are_accepted() {
        let mut applied = Applied::default();
        for node in [NodeId(1), NodeId(2)] {
            assert_eq!(applied.check(node, Index(1), 11), None);
            assert_eq!(applied.check(node, Index(2), 12), None);
        }
    }

    #[test]
    fn different_entries_applied_at_the_same_index_are_reported() {
        let mut applied = Applied::default();
        assert_eq!(applied.check(NodeId(1), Index(1), 11), None);
        let broken = Violation::AppliedDiffers {
            node: NodeId(2),
            index: Index(1),
        };
        assert_eq!(applied.check(NodeId(2), Index(1), 13), Some(broken));
    }

    #[test]
    fn entry_is_not_compared_after_its_hash_was_discarded() {
        let mut applied = Applied::default();
        for index in 1..=1_000 {
            assert_eq!(applied.check(NodeId(1), Index(index), index), None);
        }
        applied.forget_upto(Index(500), 100);
        assert_eq!(applied.check(NodeId(2), Index(1), 7), None);
        assert_eq!(applied.check(NodeId(2), Index(384), 7), None);
        assert!(applied.check(NodeId(2), Index(385), 7).is_some());
        assert!(applied.check(NodeId(2), Index::ZERO, 7).is_some());
    }

    #[test]
    fn state_machine_that_skips_an_entry_is_reported() {
        let mut applied = Applied::default();
        let broken = Violation::AppliedDiffers {
            node: NodeId(1),
            index: Index(2),
        };
        assert_eq!(applied.check(NodeId(1), Index(2), 12), Some(broken));
    }
}
