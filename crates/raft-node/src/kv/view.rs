//! A private copy of the store, on which scripts run without the log.
//!
//! Its changes become one transaction of `SET` and `DEL`, which runs only if everything that the commands have seen
//! is still true. So the log never contains a script, and a replica never runs one.

use crate::kv::limits::{EXPECT, is_one_of};
use crate::kv::store::{Bytes, Store};
use crate::kv::{KeyValue, Now, Reply, Request, Watched};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

type Words = Vec<Vec<u8>>;

pub(crate) struct View {
    /// The store as it was read, and with the changes so far.
    base: KeyValue,
    own: KeyValue,
    now: Now,
    /// The commands that have looked at all keys.
    searches: BTreeSet<Words>,
    /// The keys that the client has watched before its transaction, with their versions at that time.
    watched: BTreeMap<Bytes, u64>,
}

/// The data of a view at one moment.
pub(crate) struct Savepoint(Store);

impl KeyValue {
    /// Takes constant time. `time_ms` is the time that the view's commands see.
    pub(crate) fn view(&self, time_ms: u64) -> View {
        let copy = || Self {
            data: self.data.clone(),
            removals: self.removals.clone(),
            time_ms: self.time_ms,
            index: self.index,
            ..Self::default()
        };
        View {
            base: copy(),
            own: Self {
                touched: Some(RefCell::default()),
                ..copy()
            },
            now: Now {
                // No stored value has this version.
                index: u64::MAX,
                time_ms: time_ms.max(self.time_ms),
                // Any cluster understands the commands of the transaction.
                version: super::VERSION,
            },
            searches: BTreeSet::new(),
            watched: BTreeMap::new(),
        }
    }
}

impl View {
    /// Returns whether the command looks at all keys.
    pub(crate) fn is_search(words: &[&[u8]]) -> bool {
        is_one_of(words, &["KEYS", "SCAN", "DBSIZE"])
    }

    /// Returns the time since 1970 that all its commands see.
    pub(crate) const fn time(&self) -> Duration {
        Duration::from_millis(self.now.time_ms)
    }

    /// Makes the transaction depend on a key. Returns false if it has already changed.
    pub(crate) fn watch(&mut self, key: &[u8], version: u64) -> bool {
        self.watched.insert(key.into(), version);
        self.base.is_unchanged(&Watched { key, version })
    }

    pub(crate) fn run(&mut self, words: &[&[u8]]) -> Reply {
        if is_one_of(words, &["FLUSHDB", "FLUSHALL"]) {
            return Reply::Error("ERR This Redis command is not allowed from script".to_owned());
        }
        self.own.usage.reply_bytes.set(0);
        // A search depends on which keys exist, and not on their values.
        let touched = self.own.touched.take_if(|_| Self::is_search(words));
        let reply = self.own.run_now(words, self.now);
        if touched.is_some() {
            self.own.touched = touched;
            self.searches
                .insert(words.iter().map(|word| word.to_vec()).collect());
        }
        reply
    }

    /// Returns by how much the commands have enlarged the store.
    pub(crate) const fn growth_bytes(&self) -> u64 {
        self.own.data.bytes().saturating_sub(self.base.data.bytes())
    }

    pub(crate) fn save(&self) -> Savepoint {
        Savepoint(self.own.data.clone())
    }

    /// Undoes the later changes. The transaction still depends on what their commands have read.
    pub(crate) fn roll_back(&mut self, savepoint: Savepoint) {
        self.own.data = savepoint.0;
    }

    /// Returns whether the commands have seen a key whose time has passed, and that the log has not expired yet.
    pub(crate) fn has_seen_overdue_key(&self) -> bool {
        let first_ms = self.own.usage.first_expiry_ms.get();
        first_ms.is_some_and(|first_ms| first_ms <= self.now.time_ms)
    }

    pub(crate) fn has_searched(&self) -> bool {
        !self.searches.is_empty()
    }

    /// Returns the encoded transaction, or `None` if nothing has changed. Fails if it would exceed `bytes_max`.
    pub(crate) fn transaction(mut self, bytes_max: usize) -> Result<Option<Vec<u8>>, TooLarge> {
        let touched = self.own.touched.take().unwrap_or_default().into_inner();
        let mut room = bytes_max;
        let mut writes = Vec::new();
        for words in touched.iter().filter_map(|key| self.write(key)) {
            room = room
                .checked_sub(words.iter().map(Vec::len).sum())
                .ok_or(TooLarge)?;
            writes.push(words);
        }
        if writes.is_empty() {
            return Ok(None);
        }
        for key in touched {
            let version = self.base.version(&key);
            self.watched.entry(key).or_insert(version);
        }
        let expect = |search: &Words| {
            let hash = self.base.search_hash(&borrowed(search));
            [&[EXPECT.to_vec(), hash], &search[..]].concat()
        };
        let commands: Vec<_> = self.searches.iter().map(expect).chain(writes).collect();
        let request = Request::Transaction {
            watched: (self
                .watched
                .iter()
                .map(|(key, &version)| Watched { key, version }))
            .collect(),
            commands: commands.iter().map(borrowed).collect(),
        };
        Some(request.encode())
            .filter(|bytes| bytes.len() <= bytes_max)
            .map(Some)
            .ok_or(TooLarge)
    }

    /// Returns the command that gives a key its new state. An expiry time is absolute, so that the key ends exactly
    /// when the script was told.
    fn write(&self, key: &[u8]) -> Option<Words> {
        let Some(value) = self.own.get(key) else {
            return self.base.get(key).map(|_| vec![b"DEL".to_vec(), key.to_vec()]);
        };
        (value.version == self.now.index).then(|| {
            let mut words = vec![b"SET".to_vec(), key.to_vec(), value.bytes.to_vec()];
            if value.expires_ms > 0 {
                words.extend([b"PXAT".to_vec(), value.expires_ms.to_string().into_bytes()]);
            }
            words
        })
    }
}

pub(crate) struct TooLarge;

fn borrowed(words: &Words) -> Vec<&[u8]> {
    words.iter().map(Vec::as_slice).collect()
}
