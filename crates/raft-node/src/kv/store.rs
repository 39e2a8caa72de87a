//! The data: keys with values, versions and expiry times. Cloning is cheap at any size.

mod hints;
mod interpolation;
mod key;
mod sort;
mod tree;
mod value;

pub(crate) use key::Key;
pub(crate) use value::Value;

use crate::kv::lengths::LengthHistogram;
use crate::kv::limits::size;
use equivalent::{Comparable, Equivalent};
use hints::{BranchHints, SortBytes};
use interpolation::Interpolation;
use std::cmp::Ordering;
use std::sync::Arc;
use tree::{Tree, TreeKey};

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
    totals: Totals,
}

#[derive(Clone, Debug, Default)]
struct Totals {
    /// The sum of the hashes of all keys with their values.
    hash: u64,
    bytes: u64,
    lengths: LengthHistogram,
}

impl Totals {
    fn add(&mut self, key: &[u8], value: &Value) {
        let (bytes, version, expires_ms) = value.parts();
        self.hash = self.hash.wrapping_add(hash(key, bytes, version, expires_ms));
        self.bytes += size(key, bytes);
        self.lengths.add(bytes);
    }

    fn subtract(&mut self, key: &[u8], value: &Value) {
        let (bytes, version, expires_ms) = value.parts();
        self.hash = self.hash.wrapping_sub(hash(key, bytes, version, expires_ms));
        self.bytes -= size(key, bytes);
        self.lengths.remove(bytes);
    }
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

impl SortBytes for Lookup<'_> {
    fn sort_bytes(&self) -> impl AsRef<[u8]> {
        self.0.to_be_bytes()
    }
}

impl SortBytes for (u64, Key) {
    fn sort_bytes(&self) -> impl AsRef<[u8]> {
        self.0.to_be_bytes()
    }
}

impl SortBytes for Key {
    fn sort_bytes(&self) -> impl AsRef<[u8]> {
        &**self
    }
}

impl TreeKey for (u64, Key) {
    type Index = Interpolation;
}

impl TreeKey for Key {
    type Index = BranchHints;
}

/// Returns a hash of a key with its value, version and expiry time.
fn hash(key: &[u8], value: &[u8], version: u64, expires_ms: u64) -> u64 {
    let bytes = u64::from(crc32c::crc32c(key)) << 32 | u64::from(crc32c::crc32c(value));
    let known = raft::random::mix(bytes, version);
    raft::random::mix(known, expires_ms)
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
    raft::random::mix(hash, 0)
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
            store.totals.add(key, &value);
            names.push((0, key.clone()));
            if value.expires_ms() > 0 {
                expiring.push((value.expires_ms(), key.clone()));
            }
            Some((tree_key, value))
        });
        store.values = Tree::from_sorted(sorted);
        sort::sort_keys(&mut names);
        store.by_name = Tree::from_sorted(names.into_iter().map(|(_, key)| (key, ())));
        expiring.sort_unstable();
        store.expiring = Tree::from_sorted(expiring.into_iter().map(|item| (item, ())));
        items.for_each(|((_, key), value)| store.set(&key, value));
        store
    }
}

impl Store {
    pub(super) fn get(&self, key: &[u8]) -> Option<&Value> {
        self.values.get(&Lookup::of(key)).map(|(_, value)| value)
    }

    pub(super) fn set(&mut self, key: &[u8], value: Value) {
        let (lookup, expires_ms) = (Lookup::of(key), value.expires_ms());
        self.totals.add(key, &value);
        let add_name = || {
            let name = Key::from(key);
            self.by_name.insert(&name, ());
            (lookup.0, name)
        };
        let update = |stored: &mut Value, value| {
            let previous_ms = stored.expires_ms();
            self.totals.subtract(key, stored);
            stored.overwrite(value);
            previous_ms
        };
        let previous_ms = self
            .values
            .insert_or_update(&lookup, add_name, value, update)
            .unwrap_or(0);
        if expires_ms != previous_ms {
            self.forget_expiry(key, previous_ms);
            // The stored key, so that all trees share a long one.
            if expires_ms > 0
                && let Some(((_, name), _)) = self.values.get(&lookup)
            {
                self.expiring.insert(&(expires_ms, name.clone()), ());
            }
        }
    }

    pub(super) fn remove(&mut self, key: &[u8]) -> Option<Value> {
        let ((_, name), value) = self.values.remove(&Lookup::of(key))?;
        self.totals.subtract(key, &value);
        self.by_name.remove(&name);
        self.forget_expiry(key, value.expires_ms());
        Some(value)
    }

    fn forget_expiry(&mut self, key: &[u8], expires_ms: u64) {
        if expires_ms > 0 {
            self.expiring.remove(&Lookup(expires_ms, key));
        }
    }

    /// Returns a hash of all data. It is the same on every node that has applied the same entries.
    pub(super) const fn hash(&self) -> u64 {
        self.totals.hash
    }

    pub(super) fn len(&self) -> usize {
        self.values.len()
    }

    pub(super) fn expiring_len(&self) -> usize {
        self.expiring.len()
    }

    pub(super) const fn bytes(&self) -> u64 {
        self.totals.bytes
    }

    /// Returns a length that no value exceeds.
    pub(super) fn value_bytes_bound(&self) -> u64 {
        self.totals.lengths.bound()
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
    use raft::random::mix;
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

    /// Returns a key of up to five runs of equal bytes. Such keys share prefixes of any length, are prefixes of each
    /// other, and look like padding or like unused hints.
    fn awkward_key(seed: u64) -> Vec<u8> {
        let run = |part| {
            let [byte, length, ..] = mix(seed, part).to_le_bytes().map(usize::from);
            vec![[0, 1, 255][byte % 3]; [0, 1, 3, 8, 70][length % 5]]
        };
        (0..5).flat_map(run).collect()
    }

    #[test]
    fn names_match_a_model_for_keys_with_any_shared_prefix() {
        let (mut store, mut model) = (Store::default(), BTreeMap::new());
        for step in 0..40_000 {
            let [key, other] = [4, 5].map(|seed| awkward_key(mix(seed, step) % 10_000));
            if mix(6, step) % 10 < if step < 15_000 { 9 } else { 1 } {
                store.set(&key, Value::new(&[], step, 0));
                model.insert(key, step);
            } else {
                assert_eq!(
                    store.remove(&key).map(|value| value.version()),
                    model.remove(&key)
                );
            }
            let found = store.keys_from(&other).next().map(|key| &**key);
            assert_eq!(
                found,
                model.range(other.clone()..).next().map(|(key, _)| &key[..])
            );
            if step % 10_000 == 9_999 {
                let loaded: Store = store
                    .iter()
                    .map(|(key, value)| (key.clone(), value.clone()))
                    .collect();
                for store in [&store, &loaded] {
                    assert!(store.keys_from(&[]).map(|key| &**key).eq(model.keys()));
                }
                store = loaded;
            }
        }
    }

    #[test]
    fn overwriting_changes_no_clone_of_the_store_or_of_the_value() {
        let set = |store: &mut Store, bytes| store.set(b"x", Value::new(bytes, 1, 0));
        let mut store = Store::default();
        set(&mut store, b"a");
        let frozen = store.clone();
        set(&mut store, b"b");
        let held = store.get(b"x").cloned();
        set(&mut store, b"c");
        set(&mut store, b"d");
        let values = [frozen.get(b"x"), held.as_ref(), store.get(b"x")];
        assert_eq!(values.map(|value| value.unwrap().bytes()), [b"a", b"b", b"d"]);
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
