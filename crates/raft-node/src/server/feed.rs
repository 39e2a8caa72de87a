//! Recent changes of the store, so that a reconnected client can continue where it stopped.

use crate::kv::{Change, Difference, Gauges, Heard, KeyValue};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::Notify;

/// Maximum number of changes that are kept. The changes of the last entry are always kept.
const CHANGES_MAX: usize = 65_536;
/// Maximum size of these changes in bytes. Old values are kept here although the store has replaced them.
const BYTES_MAX: usize = 64 << 20;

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
    entries: VecDeque<Arc<Entry>>,
    /// The number of changes in `entries`.
    changes: usize,
    /// The size of the keys and values in `entries`.
    bytes: usize,
    /// The feed contains all changes after the entry with this index.
    complete_after: u64,
    difference: Option<Difference>,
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
    /// The next entry that has changes.
    Entry(Arc<Entry>),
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
        match event {
            Heard::Changes(changes) => {
                let Some(first) = changes.first() else { return };
                recent.changes += changes.len();
                recent.bytes += changes.iter().map(size).sum::<usize>();
                recent.entries.push_back(Arc::new(Entry {
                    index: first.index,
                    changes: changes.to_vec(),
                }));
            }
            Heard::Replaced(index) => {
                recent.entries.clear();
                (recent.changes, recent.bytes) = (0, 0);
                recent.complete_after = *index;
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
        recent.drop_oldest();
        drop(recent);
        self.updated.notify_waiters();
    }

    /// Waits for the next changes after the entry at `index`.
    pub(super) async fn after(&self, index: u64) -> Update {
        loop {
            let notified = self.updated.notified();
            tokio::pin!(notified);
            notified.as_mut().enable();
            if let Some(update) = self.next(index) {
                return update;
            }
            notified.await;
        }
    }

    fn next(&self, index: u64) -> Option<Update> {
        let recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        if index < recent.complete_after {
            return Some(Update::Missed(recent.complete_after));
        }
        let next = recent.entries.partition_point(|entry| entry.index <= index);
        recent.entries.get(next).cloned().map(Update::Entry)
    }

    /// Returns the difference between this node and the leader, if the last comparison found one.
    pub(super) fn difference(&self) -> Option<Difference> {
        let recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        recent.difference
    }
}

impl RecentChanges {
    /// Drops the oldest entries above [`CHANGES_MAX`] and [`BYTES_MAX`].
    fn drop_oldest(&mut self) {
        while self.entries.len() > 1
            && (self.changes > CHANGES_MAX || self.bytes > BYTES_MAX)
            && let Some(oldest) = self.entries.pop_front()
        {
            self.changes -= oldest.changes.len();
            self.bytes -= oldest.changes.iter().map(size).sum::<usize>();
            self.complete_after = oldest.index;
        }
    }
}

fn size(change: &Change) -> usize {
    change.key.len() + change.value.as_ref().map_or(0, |value| value.len())
}

#[cfg(test)]
mod tests {
    use super::{BYTES_MAX, Feed, Update};
    use crate::kv::{Change, Heard};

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
        assert!(matches!(feed.next(1), Some(Update::Missed(_))));
        assert!(matches!(feed.next(99), Some(Update::Entry(_))));
    }
}
