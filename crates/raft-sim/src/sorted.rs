//! Map and set that keep their keys in a sorted list, for a few hundred entries at most.
//!
//! Most maps of the simulator have a handful of entries: nodes, links, open requests. `BTreeMap` is compiled again for
//! each type of key and value, and would add 57 KB or 3.5 % to the page's compressed program.
//! Insertion in the middle moves all later entries, so a map that grows without limit must grow at its end.
//! The methods behave like those of `BTreeMap`.

use std::borrow::Borrow;
use std::fmt;
use std::ops::{Bound, Range, RangeBounds};

/// Map from keys to values, sorted by key.
#[derive(Clone, PartialEq, Eq)]
pub struct SortedMap<K, V>(Vec<(K, V)>);

impl<K, V> SortedMap<K, V> {
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    pub const fn len(&self) -> usize {
        self.0.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }

    /// Removes the entries that pass the test, as the iterator yields their values.
    pub fn extract_if(&mut self, test: impl Fn(&K, &V) -> bool) -> impl Iterator<Item = V> {
        let removed = self.0.extract_if(.., move |(key, value)| test(key, value));
        removed.map(|(_, value)| value)
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.0.iter_mut().map(|(key, value)| (&*key, value))
    }

    pub(crate) fn first_key_value(&self) -> Option<(&K, &V)> {
        self.0.first().map(|(key, value)| (key, value))
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (!self.0.is_empty()).then(|| self.0.remove(0))
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + ExactSizeIterator {
        self.0.iter().map(|(key, value)| (key, value))
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator {
        self.0.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator {
        self.0.iter().map(|(_, value)| value)
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    /// Position of a key, or the position at which to insert it.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        self.0.binary_search_by(|(other, _)| other.borrow().cmp(key))
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let index = self.find(key).ok()?;
        self.0.get(index).map(|(_, value)| value)
    }

    pub fn contains_key(&self, key: &K) -> bool {
        self.find(key).is_ok()
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let index = self.find(key).ok()?;
        self.0.get_mut(index).map(|(_, value)| value)
    }

    /// Sets the value of a key. Returns its previous value, or `None` if the key is new.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok(index) => Some(std::mem::replace(&mut self.0[index].1, value)),
            Err(index) => {
                self.0.insert(index, (key, value));
                None
            }
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let index = self.find(key).ok()?;
        Some(self.0.remove(index).1)
    }

    /// Returns the value of a key. If the map does not have the key, inserts it with the result of `value`.
    pub fn get_or_insert_with(&mut self, key: K, value: impl FnOnce() -> V) -> &mut V {
        let index = match self.find(&key) {
            Ok(index) => index,
            Err(index) => {
                self.0.insert(index, (key, value()));
                index
            }
        };
        &mut self.0[index].1
    }

    /// Positions of the entries whose keys are in this range.
    fn index_range(&self, keys: &impl RangeBounds<K>) -> Range<usize> {
        let start = match keys.start_bound() {
            Bound::Included(first) => self.find(first).unwrap_or_else(|index| index),
            Bound::Excluded(before) => self.find(before).map_or_else(|index| index, |index| index + 1),
            Bound::Unbounded => 0,
        };
        let end = match keys.end_bound() {
            Bound::Included(last) => self.find(last).map_or_else(|index| index, |index| index + 1),
            Bound::Excluded(end) => self.find(end).unwrap_or_else(|index| index),
            Bound::Unbounded => self.0.len(),
        };
        start..end.max(start)
    }

    /// Entries whose keys are in this range.
    pub(crate) fn range(&self, keys: impl RangeBounds<K>) -> impl DoubleEndedIterator<Item = (&K, &V)> {
        self.0[self.index_range(&keys)]
            .iter()
            .map(|(key, value)| (key, value))
    }

    /// Removes all entries whose keys are in this range.
    pub(crate) fn remove_range(&mut self, keys: impl RangeBounds<K>) {
        self.0.drain(self.index_range(&keys));
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        for (key, value) in entries {
            map.insert(key, value);
        }
        map
    }
}

/// Sorted set.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct SortedSet<K>(SortedMap<K, ()>);

impl<K> SortedSet<K> {
    pub(crate) const fn new() -> Self {
        Self(SortedMap::new())
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    pub(crate) fn first(&self) -> Option<&K> {
        self.0.first_key_value().map(|(key, ())| key)
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator {
        self.0.keys()
    }
}

impl<K: Ord> SortedSet<K> {
    pub(crate) fn contains(&self, key: &K) -> bool {
        self.0.get(key).is_some()
    }

    /// Returns `true` if the key is new.
    pub(crate) fn insert(&mut self, key: K) -> bool {
        self.0.insert(key, ()).is_none()
    }

    /// Returns `true` if the key was in the set.
    pub(crate) fn remove(&mut self, key: &K) -> bool {
        self.0.remove(key).is_some()
    }
}

impl<K> Default for SortedSet<K> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: fmt::Debug> fmt::Debug for SortedSet<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

impl<K: Ord> FromIterator<K> for SortedSet<K> {
    fn from_iter<I: IntoIterator<Item = K>>(keys: I) -> Self {
        Self(keys.into_iter().map(|key| (key, ())).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::{BTreeMap, BTreeSet};

    proptest! {
        #[test]
        fn sorted_map_behaves_like_a_btree_map(changes in proptest::collection::vec((0..9_u8, 0..20_u8, 0..20_u8), 0..80)) {
            let (mut map, mut model) = (SortedMap::new(), BTreeMap::new());
            for (what, key, value) in changes {
                match what {
                    0..4 => prop_assert_eq!(map.insert(key, value), model.insert(key, value)),
                    4 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    5 => prop_assert_eq!(map.pop_first(), model.pop_first()),
                    6 => prop_assert_eq!(map.get_or_insert_with(key, || value), model.entry(key).or_insert(value)),
                    7 => {
                        map.remove_range(key..value);
                        model.retain(|other, _| !(key..value).contains(other));
                    }
                    _ => prop_assert_eq!(map.get_mut(&key), model.get_mut(&key)),
                }
                prop_assert_eq!(map.get(&key), model.get(&key));
                prop_assert_eq!(map.first_key_value(), model.first_key_value());
                prop_assert_eq!((map.len(), map.is_empty()), (model.len(), model.is_empty()));
                prop_assert!(map.iter().eq(model.iter()));
                prop_assert!(map.range(key..).eq(model.range(key..)));
                prop_assert!(map.range(..key).rev().eq(model.range(..key).rev()));
                let (low, high) = (key.min(value), key.max(value));
                prop_assert!(map.range(low..=high).eq(model.range(low..=high)));
                prop_assert!(map.range((Bound::Excluded(low), Bound::Unbounded)).eq(model.range((Bound::Excluded(low), Bound::Unbounded))));
            }
            prop_assert_eq!(format!("{map:?}"), format!("{model:?}"));
            prop_assert_eq!(model.into_iter().rev().collect::<SortedMap<_, _>>(), map);
        }

        #[test]
        fn sorted_set_behaves_like_a_btree_set(changes in proptest::collection::vec((0..3_u8, 0..20_u8), 0..60)) {
            let (mut set, mut model) = (SortedSet::new(), BTreeSet::new());
            for (what, key) in changes {
                if what > 0 {
                    prop_assert_eq!(set.insert(key), model.insert(key));
                } else {
                    prop_assert_eq!(set.remove(&key), model.remove(&key));
                }
                prop_assert_eq!(set.contains(&key), model.contains(&key));
                prop_assert_eq!((set.first(), set.is_empty()), (model.first(), model.is_empty()));
                prop_assert!(set.iter().eq(model.iter()));
            }
            prop_assert_eq!(format!("{set:?}"), format!("{model:?}"));
        }
    }
}
