//! Tells listeners about the changes of the store.

use crate::kv::limits::REPLY_BYTES_MAX;
use crate::kv::{Bytes, KeyValue, Now};
use std::collections::BTreeMap;

/// A change of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The index of the log entry that made this change. One entry can make several changes.
    pub index: u64,
    pub key: Bytes,
    /// The new value, or `None` if the key was deleted or has expired.
    pub value: Option<Bytes>,
}

/// A difference between the data of two nodes that had applied the same entries. It means that the data of
/// one of them is damaged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The node whose data differs from that of this node.
    pub node: u32,
    /// The data differed after both nodes had applied the log up to this entry.
    pub index: u64,
}

/// A notification for a [`Listener`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Heard<'a> {
    /// The changes of one entry.
    Changes(&'a [Change]),
    /// All data was replaced: by `FLUSHDB`, or by a snapshot, because the node started with it or had missed too
    /// many entries. Contains the index of the last command that the data includes.
    Replaced(u64),
    /// The data of this node differs from that of the leader, or is the same again (`None`). Reported only if
    /// the previous comparison had another result.
    Differs(Option<Difference>),
}

/// A function that is called with every notification, in order. It returns `false` to unsubscribe.
pub type Listener = Box<dyn FnMut(Heard<'_>) -> bool + Send>;

impl KeyValue {
    /// Adds a listener for all later changes.
    pub fn listen(&mut self, listener: Listener) {
        self.listeners.push(listener);
    }

    pub(super) fn record_change(&mut self, key: &[u8], value: Option<&[u8]>, now: Now) {
        if self.listeners.is_empty() {
            return;
        }
        self.changes.push(Change {
            index: now.index,
            key: key.into(),
            value: value.map(Bytes::from),
        });
    }

    /// Keeps only the last change of each key, once the others hold much memory. Otherwise a transaction
    /// that appends to a large value many times would keep every copy.
    pub(super) fn merge_changes(&mut self, first_new: usize) {
        let values = self.changes[first_new..]
            .iter()
            .filter_map(|change| change.value.as_ref());
        self.usage.changed_bytes += values.map(|value| value.len()).sum::<usize>();
        if self.usage.changed_bytes > REPLY_BYTES_MAX {
            self.usage.changed_bytes = 0;
            let changes = self.changes.drain(..).map(|change| (change.key.clone(), change));
            self.changes = changes.collect::<BTreeMap<_, _>>().into_values().collect();
        }
    }

    /// Passes the changes of the entry to the listeners.
    pub(super) fn report(&mut self) {
        self.update_gauges();
        if self.usage.has_flushed {
            self.changes.clear();
            let index = self.index;
            self.listeners
                .retain_mut(|listener| listener(Heard::Replaced(index)));
        }
        if !self.changes.is_empty() {
            let changes = &self.changes;
            self.listeners
                .retain_mut(|listener| listener(Heard::Changes(changes)));
            self.changes.clear();
        }
    }
}
