//! Estimates the reply to a write before it is submitted. A write cannot be run on trial, as a read can.

use crate::kv::limits::is_one_of;
use crate::kv::{Gauges, KeyValue, Request};
use std::sync::atomic::Ordering;

/// What the size of a reply depends on.
#[derive(Default)]
pub(crate) struct ReplySize {
    /// The keys whose values are returned, with repetitions.
    keys: Vec<Vec<u8>>,
    /// The number of commands that return lists of keys.
    searches: usize,
    /// How much a transaction can add to a value before it returns it.
    written_bytes: usize,
    /// The id under which an earlier reply may be stored.
    id: Option<Vec<u8>>,
}

impl ReplySize {
    /// Returns `None` if the reply contains no keys or values.
    pub(crate) fn of(request: &Request<'_>) -> Option<Self> {
        let mut size = Self::default();
        match request {
            Request::Run(words) => size.add(words),
            Request::Transaction { commands, .. } => {
                commands.iter().for_each(|words| size.add(words));
                let longest = commands.iter().flatten().map(|word| word.len()).max();
                let appends = commands.iter().filter(|words| is_one_of(words, &["APPEND"]));
                let appended: usize = appends
                    .flat_map(|words| words.last())
                    .map(|word| word.len())
                    .sum();
                size.written_bytes = longest.unwrap_or(0) + appended;
            }
            Request::Once { id, request } => {
                size = Self::of(request)?;
                size.id = Some(id.to_vec());
            }
            Request::Tick | Request::Compare(_) => {}
        }
        (size.searches > 0 || !size.keys.is_empty()).then_some(size)
    }

    fn add(&mut self, words: &[&[u8]]) {
        let has_get = || words.iter().skip(3).any(|word| word.eq_ignore_ascii_case(b"GET"));
        let count = if is_one_of(words, &["MGET"]) {
            usize::MAX
        } else {
            let returns_one = is_one_of(words, &["GET", "GETDEL", "GETEX", "GETRANGE", "GETSET", "SUBSTR"]);
            usize::from(returns_one || is_one_of(words, &["SET"]) && has_get())
        };
        let keys = words.iter().skip(1).take(count);
        self.keys.extend(keys.map(|key| key.to_vec()));
        self.searches += usize::from(is_one_of(words, &["KEYS", "SCAN"]));
    }

    /// Returns an upper bound that needs no read. `pending_bytes` is the size of writes that will run first.
    pub(crate) fn upper_bound(&self, gauges: &Gauges, pending_bytes: usize) -> u64 {
        let largest = gauges.largest_bytes.load(Ordering::Relaxed);
        let value = largest + (self.written_bytes + pending_bytes) as u64;
        let values = value.saturating_mul(self.keys.len() as u64);
        values.saturating_add(self.listed_keys_bytes(gauges.bytes.load(Ordering::Relaxed)))
    }

    /// Returns a closer upper bound, which holds until the store changes.
    pub(crate) fn upper_bound_in(&self, store: &KeyValue) -> u64 {
        let length = |key: &Vec<u8>| store.data.get(key).map_or(0, |value| value.bytes().len());
        let values = self
            .keys
            .iter()
            .map(|key| (length(key) + self.written_bytes) as u64);
        let earlier = self
            .id
            .as_ref()
            .and_then(|id| store.replies.get(id, store.time_ms));
        let earlier = earlier.map_or(0, |answered| answered.reply.len() as u64);
        earlier.max(self.listed_keys_bytes(store.bytes()).saturating_add(values.sum()))
    }

    const fn listed_keys_bytes(&self, store_bytes: u64) -> u64 {
        (store_bytes + self.written_bytes as u64).saturating_mul(self.searches as u64)
    }
}
