//! The latest removals of keys, which tell whether a watched key was created and deleted again.

use crate::kv::store::position;
use imbl::{OrdMap, OrdSet};

/// The number of removals that are kept. Changing it needs a new [`VERSION`](super::VERSION).
const REMOVALS_MAX: usize = 65_536;

#[derive(Clone, Debug, Default)]
pub(super) struct Removals {
    /// The index of each removal, by the hash of its key. A collision can only abort a transaction.
    by_hash: OrdMap<u64, u64>,
    by_index: OrdSet<(u64, u64)>,
    /// Any key may have been removed up to this index.
    pub(super) forgotten_upto: u64,
}

impl Removals {
    pub(super) fn add(&mut self, key: &[u8], index: u64) {
        self.insert(position(key), index);
    }

    pub(super) fn insert(&mut self, hash: u64, mut index: u64) {
        if let Some(&earlier) = self.by_hash.get(&hash) {
            self.by_index.remove(&(earlier, hash));
            index = index.max(earlier);
        }
        self.by_hash.insert(hash, index);
        self.by_index.insert((index, hash));
        if self.by_index.len() > REMOVALS_MAX
            && let Some((index, hash)) = self.by_index.remove_min()
        {
            self.by_hash.remove(&hash);
            self.forgotten_upto = self.forgotten_upto.max(index);
        }
    }

    /// Returns the latest index at which the key may have been removed.
    pub(super) fn latest(&self, key: &[u8]) -> u64 {
        let known = self.by_hash.get(&position(key));
        known.map_or(self.forgotten_upto, |index| self.forgotten_upto.max(*index))
    }

    /// Returns the hash of each key, and the index of its removal.
    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = (&u64, &u64)> {
        self.by_hash.iter()
    }
}
