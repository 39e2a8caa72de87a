//! Committed Is Durable (figure 2 and §5.3): when a leader commits an entry, the disks of a majority have its
//! log up to that entry, so it survives even if all nodes crash at the same time. A joint configuration needs
//! both majorities (§6). A follower commits only what a leader has committed before.

use super::{Violation, majority};
use crate::append_list::AppendList;
use raft::{Configuration, Index, NodeId};

/// Hashes of the log that leaders have committed. The hash at position i - 1 covers all entries up to index
/// i.
#[derive(Clone, Debug, Default)]
pub(crate) struct Committed(AppendList<u64>);

impl Committed {
    /// Starts the committed log after `index`, because the earlier entries are unknown.
    pub(crate) fn after(index: Index) -> Self {
        Self(AppendList::starting_at(index.0))
    }

    /// Adds the hash of the next entry without a check, because its commit by a leader was not observed.
    pub(crate) fn add(&mut self, hash: u64) {
        self.0.push(hash);
    }

    pub(crate) fn last(&self) -> Index {
        Index(self.0.end())
    }

    /// Hash of all committed entries up to `index`. `None` if this entry is not committed yet or its hash was
    /// dropped.
    pub(crate) fn hash_at(&self, index: Index) -> Option<u64> {
        self.0.get(index.0.checked_sub(1)?).copied()
    }

    /// Drops the hashes up to `index`, but keeps the latest `keep` of them.
    pub(crate) fn forget_upto(&mut self, index: Index, keep: u64) {
        self.0.forget_before(index.0, keep);
    }

    /// Records that a leader has committed up to `index`, and checks that a majority has these entries on
    /// disk. `hashes` returns the hashes of the leader's log, and `holds` returns `true` if a voter's disk
    /// has the same log.
    pub(crate) fn by_leader(
        &mut self,
        node: NodeId,
        index: Index,
        hashes: impl Fn(Index) -> Option<u64>,
        configuration: &Configuration,
        holds: impl Fn(NodeId) -> bool,
    ) -> Option<Violation> {
        let mut next = self.last().next();
        while next <= index {
            let Some(hash) = hashes(next) else { break };
            self.0.push(hash);
            next = next.next();
        }
        let (holders, needed) = majority::missing_majority(configuration, holds)?;
        Some(Violation::NotDurable {
            node,
            index,
            holders,
            needed,
        })
    }

    /// Checks the commit index of a follower. `hash` covers its log up to `index`.
    pub(crate) fn by_follower(&self, node: NodeId, index: Index, hash: u64) -> Option<Violation> {
        let is_forgotten = (1..=self.0.start()).contains(&index.0);
        (self.hash_at(index) != Some(hash) && !is_forgotten)
            .then_some(Violation::NeverCommitted { node, index })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::ConfigurationParts;

    /// Commits four entries as leader of a cluster with this number of voters. The first `holders` voters
    /// have the entries on disk.
    fn broken(voters: u32, holders: u32) -> Option<Violation> {
        let configuration = Configuration::of((1..=voters).map(NodeId)).unwrap();
        let hashes = |index: Index| Some(index.0 * 11);
        Committed::default().by_leader(NodeId(1), Index(4), hashes, &configuration, |voter| {
            voter.0 <= holders
        })
    }

    const fn not_durable(holders: u32, needed: u32) -> Option<Violation> {
        Some(Violation::NotDurable {
            node: NodeId(1),
            index: Index(4),
            holders,
            needed,
        })
    }

    #[test]
    fn entry_on_a_majority_of_disks_is_durable() {
        assert_eq!(broken(5, 3), None);
        assert_eq!(broken(4, 3), None);
        assert_eq!(broken(1, 1), None);
    }

    #[test]
    fn entry_on_half_of_the_disks_is_not_durable() {
        assert_eq!(broken(5, 2), not_durable(2, 3));
        assert_eq!(broken(4, 2), not_durable(2, 3));
        assert_eq!(broken(1, 0), not_durable(0, 1));
    }

    #[test]
    fn joint_configuration_needs_both_majorities() {
        let joint = Configuration::from_parts(ConfigurationParts {
            voters: [1, 2, 3].map(NodeId).to_vec(),
            outgoing: [3, 4, 5].map(NodeId).to_vec(),
            ..ConfigurationParts::default()
        })
        .unwrap();
        let by = |holders: &[u32]| {
            let hashes = |index: Index| Some(index.0);
            Committed::default().by_leader(NodeId(1), Index(4), hashes, &joint, |voter| {
                holders.contains(&voter.0)
            })
        };
        assert_eq!(by(&[1, 3, 4]), None);
        assert_eq!(by(&[1, 2, 3]), not_durable(1, 2));
        assert_eq!(by(&[3, 4, 5]), not_durable(1, 2));
    }

    #[test]
    fn entry_is_not_compared_after_its_hash_was_discarded() {
        let mut committed = Committed::default();
        let configuration = Configuration::of([NodeId(1)]).unwrap();
        committed.by_leader(
            NodeId(1),
            Index(1_000),
            |index| Some(index.0),
            &configuration,
            |_| true,
        );
        committed.forget_upto(Index(500), 100);
        let by_follower = |index| committed.by_follower(NodeId(2), Index(index), 7);
        assert_eq!(by_follower(1), None);
        assert_eq!(by_follower(384), None);
        assert!(by_follower(385).is_some());
        assert_eq!(committed.hash_at(Index(384)), None);
        assert_eq!(committed.hash_at(Index(385)), Some(385));
    }

    #[test]
    fn entry_committed_only_by_a_follower_is_reported() {
        let mut committed = Committed::default();
        let configuration = Configuration::of([NodeId(1)]).unwrap();
        let hashes = |index: Index| Some(index.0 * 11);
        committed.by_leader(NodeId(1), Index(2), hashes, &configuration, |_| true);
        let never = |index| {
            Some(Violation::NeverCommitted {
                node: NodeId(2),
                index,
            })
        };
        assert_eq!(committed.by_follower(NodeId(2), Index(2), 22), None);
        assert_eq!(committed.by_follower(NodeId(2), Index(2), 23), never(Index(2)));
        assert_eq!(committed.by_follower(NodeId(2), Index(3), 33), never(Index(3)));
    }
}
