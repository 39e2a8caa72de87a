//! The data: keys with values, versions and expiry times. Cloning is cheap at any size.

use crate::kv::lengths::Lengths;
use crate::kv::limits::size;
use equivalent::{Comparable, Equivalent};
use imbl::{OrdMap, OrdSet};
use std::cmp::Ordering;
use std::sync::Arc;

/// A key or a value. Its copies share the same memory.
pub type Bytes = Arc<[u8]>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Value {
    pub(super) bytes: Bytes,
    /// The index of the log entry that last changed this key.
    pub(super) version: u64,
    /// When the key expires, in milliseconds since 1970. It is compared with the times in the log. 0 if the
    /// key never expires.
    pub(super) expires_ms: u64,
}

impl Value {
    pub(super) const fn has_expired(&self, time_ms: u64) -> bool {
        self.expires_ms > 0 && self.expires_ms <= time_ms
    }

    /// Returns the index that counts as the removal of this value when it expires. The entry that deletes it
    /// would be wrong, because clients may have seen the key as missing before that entry.
    pub(super) const fn expiry_index(&self) -> u64 {
        self.version.saturating_add(1)
    }
}

/// All keys, with indexes for scans and expiry.
#[derive(Clone, Debug, Default)]
pub(super) struct Store {
    /// Sorted by [`position`]. A scan returns them in this order, so that it can continue from its cursor alone,
    /// and a lookup compares numbers instead of keys.
    values: OrdMap<(u64, Bytes), Value>,
    by_name: OrdSet<Bytes>,
    expiring: OrdSet<(u64, Bytes)>,
    /// The sum of the hashes of all keys with their values.
    hash: u64,
    bytes: u64,
    pub(super) lengths: Lengths,
}

/// Finds a number with a key in a map, without copying the key.
struct Lookup<'a>(u64, &'a [u8]);

impl<'a> Lookup<'a> {
    fn of(key: &'a [u8]) -> Self {
        Self(position(key), key)
    }
}

impl Equivalent<(u64, Bytes)> for Lookup<'_> {
    fn equivalent(&self, other: &(u64, Bytes)) -> bool {
        self.compare(other).is_eq()
    }
}

impl Comparable<(u64, Bytes)> for Lookup<'_> {
    fn compare(&self, other: &(u64, Bytes)) -> Ordering {
        self.0.cmp(&other.0).then_with(|| self.1.cmp(&other.1))
    }
}

/// Returns a hash of a key with its value, version and expiry time.
fn hash(key: &[u8], value: &Value) -> u64 {
    let bytes = u64::from(crc32c::crc32c(key)) << 32 | u64::from(crc32c::crc32c(&value.bytes));
    let known = raft::draw::mix(bytes, value.version);
    raft::draw::mix(known, value.expires_ms)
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

/// Passes the items at even places to `insert`, then the others. A B-tree that gets sorted items one after the
/// other leaves its nodes half empty. This way, the second pass fills them.
fn insert_in_two_passes<T>(items: impl Iterator<Item = T>, mut insert: impl FnMut(T)) {
    let mut items = items.fuse().peekable();
    let mut skipped = Vec::new();
    while items.peek().is_some() {
        // Few enough that the second pass finds the nodes in the CPU's cache.
        for _ in 0..1_024 {
            items.next().into_iter().for_each(&mut insert);
            skipped.extend(items.next());
        }
        skipped.drain(..).for_each(&mut insert);
    }
}

/// Fastest if the keys come in the order of [`Store::iter`].
impl FromIterator<(Bytes, Value)> for Store {
    fn from_iter<I: IntoIterator<Item = (Bytes, Value)>>(items: I) -> Self {
        let (mut store, mut names) = (Self::default(), Vec::new());
        insert_in_two_passes(items.into_iter(), |(key, value)| {
            store.count(&key, &value);
            let expires_ms = value.expires_ms;
            if let Some(replaced) = store.values.insert((position(&key), key.clone()), value) {
                store.discount(&key, &replaced);
                store.expiring.remove(&Lookup(replaced.expires_ms, &key));
            }
            if expires_ms > 0 {
                store.expiring.insert((expires_ms, key.clone()));
            }
            names.push(key);
        });
        names.sort_unstable();
        insert_in_two_passes(names.into_iter(), |key| _ = store.by_name.insert(key));
        store
    }
}

impl Store {
    pub(super) fn get(&self, key: &[u8]) -> Option<&Value> {
        self.values.get(&Lookup::of(key))
    }

    pub(super) fn set(&mut self, key: &[u8], value: Value) {
        let (lookup, expires_ms) = (Lookup::of(key), value.expires_ms);
        self.count(key, &value);
        let Some(known) = self.values.get_mut(&lookup) else {
            return self.insert(&lookup, value);
        };
        let replaced = std::mem::replace(known, value);
        self.discount(key, &replaced);
        if replaced.expires_ms != expires_ms {
            let shared = self.expiring.remove(&Lookup(replaced.expires_ms, key));
            if expires_ms > 0 {
                let key = shared.map_or_else(|| key.into(), |(_, key)| key);
                self.expiring.insert((expires_ms, key));
            }
        }
    }

    fn insert(&mut self, &Lookup(position, key): &Lookup<'_>, value: Value) {
        let key = Bytes::from(key);
        self.by_name.insert(key.clone());
        if value.expires_ms > 0 {
            self.expiring.insert((value.expires_ms, key.clone()));
        }
        self.values.insert((position, key), value);
    }

    pub(super) fn remove(&mut self, key: &[u8]) -> Option<Value> {
        let value = self.values.remove(&Lookup::of(key))?;
        self.discount(key, &value);
        self.by_name.remove(key);
        self.expiring.remove(&Lookup(value.expires_ms, key));
        Some(value)
    }

    fn count(&mut self, key: &[u8], value: &Value) {
        self.hash = self.hash.wrapping_add(hash(key, value));
        self.bytes += size(key, &value.bytes);
        self.lengths.add(&value.bytes);
    }

    fn discount(&mut self, key: &[u8], value: &Value) {
        self.hash = self.hash.wrapping_sub(hash(key, value));
        self.bytes -= size(key, &value.bytes);
        self.lengths.remove(&value.bytes);
    }

    /// Returns a hash of all data. It is the same on every node that has applied the same entries.
    pub(super) const fn hash(&self) -> u64 {
        self.hash
    }

    pub(super) fn len(&self) -> usize {
        self.values.len()
    }

    #[cfg(feature = "server")]
    pub(super) fn expiring_len(&self) -> usize {
        self.expiring.len()
    }

    pub(super) const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the keys that have expired by `time_ms`, oldest first.
    pub(super) fn expired(&self, time_ms: u64) -> impl Iterator<Item = &Bytes> {
        let due = self.expiring.iter();
        due.take_while(move |(expires, _)| *expires <= time_ms)
            .map(|(_, key)| key)
    }

    /// Returns the first expiry time after `time_ms`.
    pub(super) fn expiry_after(&self, time_ms: u64) -> Option<u64> {
        let first = (time_ms.checked_add(1)?, Bytes::from(&[][..]));
        self.expiring.range(first..).next().map(|(expires, _)| *expires)
    }

    pub(super) fn next_expiry(&self) -> Option<u64> {
        self.expiring.get_min().map(|(expires, _)| *expires)
    }

    /// Returns all keys from `first` onwards, sorted.
    pub(super) fn keys_from(&self, first: &[u8]) -> impl Iterator<Item = &Bytes> {
        self.by_name.range(Bytes::from(first)..)
    }

    /// Returns all keys with their values, in the order of a scan.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&Bytes, &Value)> {
        self.values.iter().map(|((_, key), value)| (key, value))
    }

    /// Returns the next keys of a scan from `cursor`, and the next cursor. There are at least `count` keys,
    /// unless the scan ends.
    pub(super) fn scan(&self, cursor: u64, count: usize) -> (Vec<Bytes>, u64) {
        let mut keys = Vec::new();
        let mut last = 0;
        for ((position, key), _) in self.values.range(Lookup(cursor, &[])..) {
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

#[test]
fn collected_store_equals_one_whose_keys_were_set_in_turn() {
    // More than one round of two passes, with an odd rest.
    let items = (0..5_001_u64).map(|number| {
        let value = Value {
            bytes: number.to_string().as_bytes().into(),
            version: number,
            expires_ms: number % 3,
        };
        (Bytes::from(format!("key {number}").as_bytes()), value)
    });
    let collected: Store = items.clone().collect();
    let mut expected = Store::default();
    items.for_each(|(key, value)| expected.set(&key, value));
    assert_eq!(format!("{collected:?}"), format!("{expected:?}"));
}
