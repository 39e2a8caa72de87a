//! Recent changes of the store, so that a reconnected client can continue where it stopped.

use crate::kv::{Bytes, Change, Difference, Gauges, Heard, KeyValue};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::Notify;

/// Maximum number of changes that are kept. The changes of the last entry are always kept.
const CHANGES_MAX: usize = 65_536;
/// Maximum size of these changes in bytes. Old values are kept here although the store has replaced them.
const BYTES_MAX: usize = 64 << 20;
/// A single change up to this size is copied into a ring buffer. Keeping its allocations until they have left the
/// CPU's caches would cost almost as much as the write itself.
const PACKED_BYTES_MAX: usize = 512;
/// A watch looks at this many changes at a time. The state machine waits meanwhile.
const SKIPPED_CHANGES_MAX: usize = 1_024;

/// The recent changes of a store.
#[derive(Debug, Default)]
pub struct Feed {
    recent: Mutex<RecentChanges>,
    updated: Notify,
    pub(super) gauges: Arc<Gauges>,
}

#[derive(Debug, Default)]
struct RecentChanges {
    /// Oldest first.
    entries: VecDeque<Slot>,
    /// The keys and values of the packed entries.
    ring: VecDeque<u8>,
    /// The number of bytes that have left the ring. It wraps around.
    ring_start: usize,
    /// The number of changes in `entries`.
    changes: usize,
    /// The size of the keys and values in `entries`.
    bytes: usize,
    /// The feed contains all changes after the entry with this index.
    complete_after: u64,
    difference: Option<Difference>,
    /// A watch has found nothing new since the last event.
    is_awaited: bool,
}

#[derive(Debug)]
enum Slot {
    Shared(Arc<Entry>),
    Packed {
        index: u64,
        /// The position of the key, counted like `ring_start`. The value follows it.
        start: usize,
        key_bytes: usize,
        /// The size of the key and the value.
        bytes: usize,
        has_value: bool,
        /// Set when the first watch asks for it.
        unpacked: Option<Arc<Entry>>,
    },
}

impl Slot {
    fn index(&self) -> u64 {
        match self {
            Self::Shared(entry) => entry.index,
            Self::Packed { index, .. } => *index,
        }
    }
}

/// The changes of one log entry.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) index: u64,
    pub(super) changes: Vec<Change>,
}

/// The result of [`Feed::after`].
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Update {
    /// The next entry that may have changes with the prefix.
    Entry(Arc<Entry>),
    /// No entry up to this index has any.
    Skipped(u64),
    /// Some changes after the requested entry are missing. The feed has all changes after this index.
    Missed(u64),
}

impl Feed {
    /// Creates a store whose changes go to this feed.
    #[must_use]
    pub fn store(self: &Arc<Self>) -> KeyValue {
        let mut store = KeyValue::default();
        store.gauges = self.gauges.clone();
        store.update_gauges();
        let feed = self.clone();
        store.listen(Box::new(move |event| {
            feed.handle(&event);
            true
        }));
        store
    }

    fn handle(&self, event: &Heard<'_>) {
        let mut recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        let is_awaited = std::mem::take(&mut recent.is_awaited);
        match event {
            Heard::Changes(changes) => recent.push(changes),
            Heard::Replaced(index) => {
                *recent = RecentChanges {
                    complete_after: *index,
                    difference: recent.difference,
                    ..RecentChanges::default()
                };
            }
            Heard::Differs(difference) => {
                match difference {
                    Some(Difference { node, index }) => log::error!(
                        "has other data than node {node}, although both have applied the same entries up to {index}. `raftarium members` shows \
                         which nodes agree"
                    ),
                    None => log::info!("has the same data as the leader"),
                }
                recent.difference = *difference;
            }
        }
        drop(recent);
        if is_awaited {
            self.updated.notify_waiters();
        }
    }

    /// Waits for the next changes after the entry at `index`.
    pub(super) async fn after(&self, index: u64, prefix: &[u8]) -> Update {
        loop {
            let notified = self.updated.notified();
            tokio::pin!(notified);
            notified.as_mut().enable();
            if let Some(update) = self.next(index, prefix) {
                return update;
            }
            notified.await;
        }
    }

    fn next(&self, index: u64, prefix: &[u8]) -> Option<Update> {
        let mut recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        if index < recent.complete_after {
            return Some(Update::Missed(recent.complete_after));
        }
        let next = recent.entries.partition_point(|slot| slot.index() <= index);
        recent.is_awaited |= next == recent.entries.len();
        // A quiet watch must get ahead faster than the busy ones with which it shares a thread.
        let skipped = recent.skip(next, prefix).map(Update::Skipped);
        skipped.or_else(|| recent.entry(next).map(Update::Entry))
    }

    /// Returns the difference between this node and the leader, if the last comparison found one.
    pub(super) fn difference(&self) -> Option<Difference> {
        let recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        recent.difference
    }
}

impl RecentChanges {
    fn push(&mut self, changes: &[Change]) {
        let Some(Change { index, key, value }) = changes.first() else {
            return;
        };
        let (index, bytes) = (*index, changes.iter().map(size).sum::<usize>());
        self.changes += changes.len();
        self.bytes += bytes;
        self.drop_oldest();
        if changes.len() > 1 || bytes > PACKED_BYTES_MAX {
            let changes = changes.to_vec();
            return self
                .entries
                .push_back(Slot::Shared(Arc::new(Entry { index, changes })));
        }
        self.entries.push_back(Slot::Packed {
            index,
            start: self.ring_start.wrapping_add(self.ring.len()),
            key_bytes: key.len(),
            bytes,
            has_value: value.is_some(),
            unpacked: None,
        });
        if self.ring.len() + bytes > self.ring.capacity() {
            // A ring uses all of its capacity in turn, so doubling would waste memory.
            self.ring.reserve_exact(bytes + self.ring.len() / 4);
        }
        self.ring.extend(&key[..]);
        self.ring.extend(value.as_deref().unwrap_or_default());
    }

    /// Returns the index of the last of the entries from `position` on that have no key with the prefix.
    fn skip(&self, position: usize, prefix: &[u8]) -> Option<u64> {
        let mut looked_at = 0;
        let is_skipped = |slot: &&Slot| match slot {
            Slot::Shared(entry) => {
                looked_at += entry.changes.len();
                looked_at <= SKIPPED_CHANGES_MAX
                    && !entry.changes.iter().any(|change| change.key.starts_with(prefix))
            }
            Slot::Packed { start, key_bytes, .. } => {
                looked_at += 1;
                let start = start.wrapping_sub(self.ring_start);
                let begin = self.ring.range(start..start + prefix.len().min(*key_bytes));
                looked_at <= SKIPPED_CHANGES_MAX && !begin.eq(prefix)
            }
        };
        self.entries
            .range(position..)
            .take_while(is_skipped)
            .last()
            .map(Slot::index)
    }

    fn entry(&mut self, position: usize) -> Option<Arc<Entry>> {
        match *self.entries.get_mut(position)? {
            Slot::Shared(ref entry) => Some(entry.clone()),
            Slot::Packed {
                index,
                start,
                key_bytes,
                bytes,
                has_value,
                ref mut unpacked,
            } => {
                let start = start.wrapping_sub(self.ring_start);
                let part = |from, to| {
                    self.ring
                        .range(start + from..start + to)
                        .copied()
                        .collect::<Bytes>()
                };
                let unpack = || {
                    let (key, value) = (part(0, key_bytes), has_value.then(|| part(key_bytes, bytes)));
                    let changes = vec![Change { index, key, value }];
                    Arc::new(Entry { index, changes })
                };
                Some(unpacked.get_or_insert_with(unpack).clone())
            }
        }
    }

    /// Drops the oldest entries above [`CHANGES_MAX`] and [`BYTES_MAX`].
    fn drop_oldest(&mut self) {
        while (self.changes > CHANGES_MAX || self.bytes > BYTES_MAX)
            && let Some(oldest) = self.entries.pop_front()
        {
            self.complete_after = oldest.index();
            match oldest {
                Slot::Shared(entry) => {
                    self.changes -= entry.changes.len();
                    self.bytes -= entry.changes.iter().map(size).sum::<usize>();
                }
                Slot::Packed { bytes, .. } => {
                    self.changes -= 1;
                    self.bytes -= bytes;
                    self.ring.drain(..bytes);
                    self.ring_start = self.ring_start.wrapping_add(bytes);
                }
            }
        }
        if self.ring.len() < self.ring.capacity() / 4 {
            self.ring.shrink_to_fit();
        }
    }
}

fn size(change: &Change) -> usize {
    change.key.len() + change.value.as_ref().map_or(0, |value| value.len())
}

#[cfg(test)]
mod tests {
    use super::{BYTES_MAX, CHANGES_MAX, Feed, Update};
    use crate::kv::{Change, Heard};

    /// Returns one or two changes, some of which are removals, empty, or too large to be packed.
    fn changes(index: u64) -> Vec<Change> {
        let [key, value, count, ..] = raft::random::mix(0, index).to_le_bytes().map(usize::from);
        let bytes = |count| index.to_le_bytes().repeat(count);
        let change = Change {
            index,
            key: bytes(key % 4).into(),
            value: (value < 210).then(|| bytes(value % 70).into()),
        };
        vec![change; 1 + usize::from(count < 20)]
    }

    #[test]
    fn feed_returns_the_latest_changes_after_its_ring_has_wrapped() {
        let (feed, last) = (Feed::default(), 100_000);
        (1..=last).for_each(|index| feed.handle(&Heard::Changes(&changes(index))));
        let Some(Update::Missed(complete_after)) = feed.next(0, b"") else {
            panic!("nothing was dropped")
        };
        let mut count = 0;
        for index in complete_after..last {
            let Some(Update::Entry(entry)) = feed.next(index, b"") else {
                panic!("nothing follows {index}")
            };
            assert_eq!((entry.index, &entry.changes), (index + 1, &changes(index + 1)));
            assert_eq!(
                std::sync::Arc::strong_count(&entry),
                2,
                "a watch has only a weak reference"
            );
            count += entry.changes.len();
        }
        assert!(
            (CHANGES_MAX - 1..=CHANGES_MAX).contains(&count),
            "{count} are kept"
        );
        assert_eq!(feed.next(last, b""), None);
    }

    #[test]
    fn quiet_watch_passes_many_entries_in_one_step_and_misses_none() {
        let wanted = (7_000..10_000)
            .find(|index| !changes(*index)[0].key.is_empty())
            .unwrap();
        let (feed, prefix) = (Feed::default(), wanted.to_le_bytes());
        (1..=10_000).for_each(|index| feed.handle(&Heard::Changes(&changes(index))));
        let (mut index, mut found, mut steps) = (0, Vec::new(), 0);
        while let Some(update) = feed.next(index, &prefix) {
            steps += 1;
            index = match update {
                Update::Entry(entry) => *found.push_mut(entry.index),
                Update::Skipped(upto) => upto,
                Update::Missed(_) => panic!("nothing was dropped"),
            };
        }
        assert_eq!((index, found), (10_000, vec![wanted]));
        assert!(steps < 20, "{steps} steps");
    }

    #[test]
    fn feed_keeps_few_changes_if_their_values_are_large() {
        let feed = Feed::default();
        for index in 1..=100 {
            let value = Some(vec![0; 1 << 20].into());
            let key = (&b"x"[..]).into();
            feed.handle(&Heard::Changes(&[Change { index, key, value }]));
        }
        let count = feed.recent.lock().unwrap().changes;
        assert!((50..=BYTES_MAX >> 20).contains(&count), "{count} are kept");
        assert!(matches!(feed.next(1, b""), Some(Update::Missed(_))));
        assert!(matches!(feed.next(99, b""), Some(Update::Entry(_))));
    }
}
