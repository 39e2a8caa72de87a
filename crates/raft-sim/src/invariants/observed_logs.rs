//! The latest observed log of each node, and the hashes of all logs ever seen. The logs are read from the
//! state of the core, not from its messages.

use super::nothing_goes_back::NodeProgress;
use super::{Violation, log_matching};
use crate::append_list::AppendList;
use crate::fingerprint::chain;
use crate::sorted::SortedMap;
use raft::random::mix;
use raft::{Index, Log, LogId, NodeId, Role, Term};

/// Initial value for the hashes of a log whose first entries are unknown: the ASCII letters `anchor`.
const ANCHOR_SEED: u64 = 0x616e_6368_6f72_0000;

/// State of a node at the last observation.
#[derive(Clone, Debug, Default)]
pub(crate) struct ObservedNode {
    pub(super) role: Option<Role>,
    pub(super) progress: NodeProgress,
    pub(super) last: LogId,
    pub(super) revision: u64,
    /// The entry just before the first one in `hashes`. `base_hash` covers everything up to and including it.
    pub(super) base: LogId,
    pub(super) base_hash: u64,
    /// Hash of the log up to each entry. The one for index i is at position i - 1.
    hashes: AppendList<u64>,
    /// `true` if the log cannot be checked, because the hash of the entries before it is unknown.
    pub(super) is_uncheckable: bool,
    /// `true` if the node has not been observed since it started.
    pub(super) is_new: bool,
    /// `true` if `base` may be an entry in the middle of the log instead of the last entry in the snapshot.
    /// This can happen for a node of a real cluster, because the hashes of its earlier entries may be
    /// unknown.
    pub(super) is_anchored: bool,
    /// `true` if the replay of a real node has fallen behind the node, so this state is out of date.
    pub(super) is_behind: bool,
}

impl ObservedNode {
    pub(super) fn new() -> Self {
        Self {
            is_new: true,
            ..Self::default()
        }
    }

    /// Hash of the log up to and including an entry. `None` if the entry is neither in the log nor just
    /// before it. The hash of an empty log is 0.
    pub(super) fn hash_at(&self, index: Index) -> Option<u64> {
        if index == self.base.index {
            return Some(self.base_hash);
        }
        if index < self.base.index {
            return None;
        }
        self.hashes.get(index.0 - 1).copied()
    }

    /// Starts to observe a node of a real cluster, whose log may already have entries. The hashes begin at
    /// the first entry that another node's log also has, so that both logs can be compared.
    pub(super) fn anchor(&mut self, log: &Log, log_hashes: &mut LogHashes) {
        let first = log.dropped().max(Index(log_hashes.first.start()));
        let is_first = log_hashes.first.len() == 0;
        let known = (first.0..=log.last().index.0).map(Index).find_map(|index| {
            let term = log.term_at(index)?;
            let hash = if is_first && index > Index::ZERO {
                Some(mix(mix(ANCHOR_SEED, index.0), term.0))
            } else {
                log_hashes.get(index, term)
            };
            Some((LogId::new(term, index), hash?))
        });
        let Some((base, hash)) = known else {
            self.is_uncheckable = true;
            (self.base, self.last) = (log.last(), log.last());
            self.is_anchored = true;
            return;
        };
        if is_first && base.index > Index::ZERO {
            log_hashes.first = AppendList::starting_at(base.index.0 - 1);
            log_hashes.insert(base.index, base.term, hash);
        }
        (self.base, self.base_hash, self.last) = (base, hash, base);
        self.hashes = AppendList::starting_at(base.index.0);
        self.is_anchored = true;
    }

    /// Returns `true` if a snapshot has replaced the beginning of the log since the last observation.
    pub(super) fn must_rebase(&self, log: &Log) -> bool {
        self.base != log.base() && (!self.is_anchored || log.base().index > self.base.index)
    }

    /// Returns `true` if an entry is unchanged, assuming that all entries before it are.
    fn still_has(&self, log: &Log, index: Index) -> bool {
        let seen = self.hash_at(index);
        let now = log.get(index).and_then(|entry| {
            Some(chain(
                self.hash_at(index.previous())?,
                entry.id.term,
                entry.payload,
            ))
        });
        seen.is_some() && now == seen
    }

    /// Updates the hashes after a snapshot has replaced the beginning of the log. The hash up to the
    /// snapshot's last entry is taken from the log in which that entry was first seen.
    pub(super) fn rebase(&mut self, log: &Log, log_hashes: &LogHashes) {
        let base = log.base();
        self.is_uncheckable = log_hashes.has_forgotten(base.index);
        self.is_anchored = false;
        let continues = base.index <= self.last.index
            && log_hashes.get(base.index, base.term) == self.hash_at(base.index);
        self.base_hash = log_hashes.get(base.index, base.term).unwrap_or_default();
        self.base = base;
        if continues {
            let behind = self.hashes.end().saturating_sub(base.index.0);
            self.hashes.drop_oldest(behind);
        } else {
            self.hashes = AppendList::starting_at(base.index.0);
            self.last = base;
        }
    }

    /// Returns the last entry up to which the log is unchanged since the last observation.
    ///
    /// All uncommitted entries are compared. Committed entries are compared backwards, and only until one is
    /// unchanged, because comparing all of them each time would make long runs slow.
    pub(super) fn common(&self, log: &Log) -> Index {
        let end = self.last.index.min(log.last().index);
        // Entries that the log has dropped from memory are applied and cannot change, so they are not
        // compared.
        let floor = self.base.index.max(log.dropped()).min(end);
        let mut index = self.progress.committed.min(end).max(floor);
        while index > floor && !self.still_has(log, index) {
            index = index.previous();
        }
        while index < end && self.still_has(log, index.next()) {
            index = index.next();
        }
        index
    }

    /// Records the hashes of the entries after `common`, and compares them with the logs of other nodes.
    pub(super) fn note(
        &mut self,
        node: NodeId,
        log: &Log,
        common: Index,
        log_hashes: &mut LogHashes,
        violations: &mut Vec<Violation>,
    ) {
        self.hashes.truncate(common.0);
        let mut hash = self.hash_at(common).unwrap_or(0);
        let mut index = common.next();
        while let Some(entry) = log.get(index) {
            let term = entry.id.term;
            hash = chain(hash, term, entry.payload);
            self.hashes.push(hash);
            if !log_hashes.has_forgotten(index) {
                violations.extend(log_matching::check(node, index, term, hash, log_hashes));
            }
            index = index.next();
        }
        self.last = log.last();
        self.revision = log.revision();
    }
}

/// Hashes of all logs ever seen, by the index and term of their last entry.
#[derive(Clone, Debug, Default)]
pub(crate) struct LogHashes {
    /// Term of the first entry seen at each index, and hash of the log up to it. The item for index i is at
    /// position i - 1.
    first: AppendList<(Term, u64)>,
    /// Hash of the log up to each entry that is not in `first`, by the entry's index and term.
    others: SortedMap<(Index, Term), u64>,
}

impl LogHashes {
    /// Hash of the log up to and including an entry; 0 for index 0. `None` if the entry was never seen, or if
    /// its hash was dropped.
    pub(crate) fn get(&self, index: Index, term: Term) -> Option<u64> {
        if index == Index::ZERO {
            return Some(0);
        }
        match self.first.get(index.0 - 1) {
            Some((first, hash)) if *first == term => Some(*hash),
            _ => self.others.get(&(index, term)).copied(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.first.end() == 0
    }

    pub(super) fn has_forgotten(&self, index: Index) -> bool {
        (1..=self.first.start()).contains(&index.0)
    }

    /// Drops the oldest hashes, but keeps all hashes after `index` and those of at least `keep` indexes
    /// before them.
    pub(super) fn forget_upto(&mut self, index: Index, keep: u64) {
        self.first.forget_before(index.0, keep);
        let first = (Index(self.first.start()), Term::ZERO);
        self.others.remove_range(..first);
    }

    pub(crate) fn insert(&mut self, index: Index, term: Term, hash: u64) {
        if self.first.end().checked_add(1) == Some(index.0) {
            self.first.push((term, hash));
        } else {
            self.others.insert((index, term), hash);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_hash_is_found_by_index_and_term() {
        let mut log_hashes = LogHashes::default();
        assert_eq!(log_hashes.get(Index::ZERO, Term(7)), Some(0));
        log_hashes.insert(Index(1), Term(1), 11);
        log_hashes.insert(Index(1), Term(2), 12);
        log_hashes.insert(Index(2), Term(2), 22);
        assert_eq!(log_hashes.get(Index(1), Term(1)), Some(11));
        assert_eq!(log_hashes.get(Index(1), Term(2)), Some(12));
        assert_eq!(log_hashes.get(Index(2), Term(2)), Some(22));
        assert_eq!(log_hashes.get(Index(2), Term(1)), None);
        assert_eq!(log_hashes.get(Index(3), Term(2)), None);
    }

    #[test]
    fn old_log_hashes_are_dropped_for_all_terms() {
        let mut log_hashes = LogHashes::default();
        for index in 1..=1_000 {
            log_hashes.insert(Index(index), Term(1), index);
            log_hashes.insert(Index(index), Term(2), index);
        }
        assert!(!log_hashes.has_forgotten(Index::ZERO));
        assert!(!log_hashes.has_forgotten(Index(1)));
        log_hashes.forget_upto(Index(500), 600);
        assert!(!log_hashes.has_forgotten(Index(1)));
        log_hashes.forget_upto(Index(500), 100);
        assert!(!log_hashes.has_forgotten(Index::ZERO));
        assert!(log_hashes.has_forgotten(Index(384)));
        assert!(!log_hashes.has_forgotten(Index(385)));
        assert_eq!(log_hashes.get(Index(385), Term(1)), Some(385));
        assert_eq!(log_hashes.get(Index(383), Term(2)), None);
        assert_eq!(log_hashes.get(Index(385), Term(2)), Some(385));
        assert_eq!(log_hashes.others.len(), 617);
    }
}
