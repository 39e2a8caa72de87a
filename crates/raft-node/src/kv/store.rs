//! The data: keys with values, versions and expiry times. Cloning is cheap at any size.

mod key;
mod tree;
mod value;

pub(crate) use key::Key;
pub(crate) use value::Value;

use crate::kv::lengths::LengthHistogram;
use crate::kv::limits::size;
use equivalent::{Comparable, Equivalent};
use std::cmp::Ordering;
use std::sync::Arc;
use tree::Tree;

/// A key or a value. Its copies share the same memory.
pub type Bytes = Arc<[u8]>;

/// All keys, with indexes for scans and expiry.
#[derive(Clone, Debug, Default)]
pub(super) struct Store {
    /// Sorted by [`position`]. A scan returns them in this order, so that it can continue from its cursor alone,
    /// and a lookup compares numbers instead of keys.
    values: Tree<(u64, Key), Value>,
    by_name: Tree<Key, ()>,
    expiring: Tree<(u64, Key), ()>,
    /// The sum of the hashes of all keys with their values.
    hash: u64,
    bytes: u64,
    pub(super) lengths: LengthHistogram,
}

/// Finds a number with a key in a map, without copying the key.
struct Lookup<'a>(u64, &'a [u8]);

impl<'a> Lookup<'a> {
    fn of(key: &'a [u8]) -> Self {
        Self(position(key), key)
    }
}

impl Equivalent<(u64, Key)> for Lookup<'_> {
    fn equivalent(&self, other: &(u64, Key)) -> bool {
        self.compare(other).is_eq()
    }
}

impl Comparable<(u64, Key)> for Lookup<'_> {
    #[inline]
    fn compare(&self, other: &(u64, Key)) -> Ordering {
        self.0.cmp(&other.0).then_with(|| self.1.cmp(&other.1))
    }
}

/// Returns a hash of a key with its value, version and expiry time.
fn hash(key: &[u8], value: &Value) -> u64 {
    let bytes = u64::from(crc32c::crc32c(key)) << 32 | u64::from(crc32c::crc32c(value.bytes()));
    let known = raft::draw::mix(bytes, value.version());
    raft::draw::mix(known, value.expires_ms())
}

/// Returns the position of a key in a scan, which is the same on every node and in every version of this
/// program. It is never 0, because a scan starts and ends with the cursor 0.
pub(super) fn position(key: &[u8]) -> u64 {
    // JavaScript clients turn cursors into numbers with 53 bits. A rounded cursor would skip keys.
    (stable_hash(key) >> 11).max(1)
}

/// Returns a hash that is the same on every node and in every version of this program.
pub(super) fn stable_hash(bytes: &[u8]) -> u64 {
    // FNV-1a, followed by a mixing step, because the upper bits of FNV-1a hardly depend on the last bytes.
    let hash = bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    });
    raft::draw::mix(hash, 0)
}

/// Takes keys in the order of [`Store::iter`] all at once, and sets the remaining ones in turn.
impl FromIterator<(Key, Value)> for Store {
    fn from_iter<I: IntoIterator<Item = (Key, Value)>>(items: I) -> Self {
        let items = items
            .into_iter()
            .map(|(key, value)| ((position(&key), key), value));
        let mut items = items.peekable();
        let (mut store, mut names, mut expiring) = (Self::default(), Vec::new(), Vec::new());
        let mut next = items.next();
        let sorted = std::iter::from_fn(|| {
            let (tree_key, value) = next.take()?;
            next = items.next_if(|(later, _)| *later > tree_key);
            let key = &tree_key.1;
            store.count(key, &value);
            names.push(key.clone());
            if value.expires_ms() > 0 {
                expiring.push((value.expires_ms(), key.clone()));
            }
            Some((tree_key, value))
        });
        store.values = Tree::from_sorted(sorted);
        (store.by_name, store.expiring) = (into_set(names), into_set(expiring));
        items.for_each(|((_, key), value)| store.set(&key, value));
        store
    }
}

fn into_set<T: Ord + Clone>(mut items: Vec<T>) -> Tree<T, ()> {
    items.sort_unstable();
    Tree::from_sorted(items.into_iter().map(|item| (item, ())))
}

impl Store {
    pub(super) fn get(&self, key: &[u8]) -> Option<&Value> {
        self.values.get(&Lookup::of(key)).map(|(_, value)| value)
    }

    pub(super) fn set(&mut self, key: &[u8], value: Value) {
        let (lookup, expires_ms) = (Lookup::of(key), value.expires_ms());
        self.count(key, &value);
        let name = Key::from(key);
        let previous_ms = if let Some(replaced) = self.values.insert((lookup.0, name.clone()), value) {
            self.subtract_from_totals(key, &replaced);
            replaced.expires_ms()
        } else {
            self.by_name.insert(name, ());
            0
        };
        if expires_ms != previous_ms {
            self.forget_expiry(key, previous_ms);
            // The stored key, so that all trees share a long one.
            if expires_ms > 0
                && let Some(((_, name), _)) = self.values.get(&lookup)
            {
                self.expiring.insert((expires_ms, name.clone()), ());
            }
        }
    }

    pub(super) fn remove(&mut self, key: &[u8]) -> Option<Value> {
        let ((_, name), value) = self.values.remove(&Lookup::of(key))?;
        self.subtract_from_totals(key, &value);
        self.by_name.remove(&name);
        self.forget_expiry(key, value.expires_ms());
        Some(value)
    }

    fn forget_expiry(&mut self, key: &[u8], expires_ms: u64) {
        if expires_ms > 0 {
            self.expiring.remove(&Lookup(expires_ms, key));
        }
    }

    fn count(&mut self, key: &[u8], value: &Value) {
        self.hash = self.hash.wrapping_add(hash(key, value));
        self.bytes += size(key, value.bytes());
        self.lengths.add(value.bytes());
    }

    fn subtract_from_totals(&mut self, key: &[u8], value: &Value) {
        self.hash = self.hash.wrapping_sub(hash(key, value));
        self.bytes -= size(key, value.bytes());
        self.lengths.remove(value.bytes());
    }

    /// Returns a hash of all data. It is the same on every node that has applied the same entries.
    pub(super) const fn hash(&self) -> u64 {
        self.hash
    }

    pub(super) fn len(&self) -> usize {
        self.values.len()
    }

    pub(super) fn expiring_len(&self) -> usize {
        self.expiring.len()
    }

    pub(super) const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the keys that have expired by `time_ms`, oldest first.
    pub(super) fn expired(&self, time_ms: u64) -> impl Iterator<Item = &Key> {
        let due = self.expiring.iter().map(|(item, ())| item);
        due.take_while(move |(expires, _)| *expires <= time_ms)
            .map(|(_, key)| key)
    }

    /// Returns the first expiry time after `time_ms`.
    pub(super) fn expiry_after(&self, time_ms: u64) -> Option<u64> {
        let mut later = self.expiring.iter_from(&Lookup(time_ms.checked_add(1)?, &[]));
        later.next().map(|((expires, _), ())| *expires)
    }

    pub(super) fn next_expiry(&self) -> Option<u64> {
        self.expiry_after(0)
    }

    /// Returns all keys from `first` onwards, sorted.
    pub(super) fn keys_from(&self, first: &[u8]) -> impl Iterator<Item = &Key> {
        self.by_name.iter_from(&Key::from(first)).map(|(key, ())| key)
    }

    /// Returns all keys with their values, in the order of a scan.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&Key, &Value)> {
        self.values.iter().map(|((_, key), value)| (key, value))
    }

    /// Returns the next keys of a scan from `cursor`, and the next cursor. There are at least `count` keys,
    /// unless the scan ends.
    pub(super) fn scan(&self, cursor: u64, count: usize) -> (Vec<Key>, u64) {
        let mut keys = Vec::new();
        let mut last = 0;
        for ((position, key), _) in self.values.iter_from(&Lookup(cursor, &[])) {
            // Keys with the same position must be returned together, or the scan would skip some.
            if keys.len() >= count && *position != last {
                return (keys, *position);
            }
            last = *position;
            keys.push(key.clone());
        }
        (keys, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::draw::mix;
    use std::collections::BTreeMap;

    /// Returns a key that may be inline or not, and its value.
    fn item(step: u64) -> (Vec<u8>, Value) {
        let number = mix(1, step) % 3_000;
        let width = usize::try_from(number % 30).unwrap();
        let value = Value::new(step.to_string().as_bytes(), step, mix(2, step) % 4);
        (format!("{number:0width$}").into_bytes(), value)
    }

    #[test]
    fn collected_store_equals_one_whose_keys_were_set_in_turn() {
        let items = (0..5_000).map(item);
        let mut expected = Store::default();
        items.clone().for_each(|(key, value)| expected.set(&key, value));
        let unsorted: Store = items.map(|(key, value)| (key[..].into(), value)).collect();
        let sorted: Store = expected
            .iter()
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect();
        assert_eq!(format!("{unsorted:?}"), format!("{expected:?}"));
        assert_eq!(format!("{sorted:?}"), format!("{expected:?}"));
    }

    #[test]
    fn indexes_match_a_model_after_sets_and_removals() {
        let (mut store, mut model) = (Store::default(), BTreeMap::new());
        for step in 0..20_000 {
            let (key, value) = item(step);
            if mix(3, step).is_multiple_of(3) {
                let removed = store
                    .remove(&key)
                    .map(|value| (value.expires_ms(), value.version()));
                assert_eq!(removed, model.remove(&key));
            } else {
                model.insert(key.clone(), (value.expires_ms(), step));
                store.set(&key, value);
            }
        }
        let names = store.keys_from(b"01").map(|key| key.to_vec());
        assert!(names.eq(model.range(b"01".to_vec()..).map(|(key, _)| key.clone())));

        let mut expected: Vec<_> = model.keys().map(Vec::as_slice).collect();
        expected.sort_by_key(|key| position(key));
        assert!(store.scan(0, usize::MAX).0.iter().map(|key| &**key).eq(expected));

        let mut expected: Vec<_> = model
            .iter()
            .map(|(key, (expires_ms, _))| (*expires_ms, &key[..]))
            .collect();
        expected.retain(|(expires_ms, _)| (1..=2).contains(expires_ms));
        expected.sort_unstable();
        assert!(
            store
                .expired(2)
                .map(|key| &**key)
                .eq(expected.iter().map(|(_, key)| *key))
        );
        assert_eq!(
            [0, 2, 3].map(|time_ms| store.expiry_after(time_ms)),
            [Some(1), Some(3), None]
        );
    }
}
