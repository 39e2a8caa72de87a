//! A private copy of the store, on which scripts run without the log.
//!
//! Jobs run on it one after another, and each is kept or dropped. The changes of those that are kept become one
//! transaction of `SET` and `DEL`, which runs only if everything that they have seen is still true. So the log never
//! contains a script, and a replica never runs one.

use crate::kv::limits::{EXPECT_COMMAND, is_one_of};
use crate::kv::store::{Bytes, Value};
use crate::kv::{KeyValue, Now, Reply, Request, TouchedKeys, Watched};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

type Words = Vec<Vec<u8>>;

pub(crate) struct View {
    /// The store as it was read, and with the changes so far.
    base: KeyValue,
    own: KeyValue,
    now: Now,
    /// The values from before the current job, of the keys that its earlier steps have changed.
    before_job: BTreeMap<Bytes, Option<Value>>,
    /// The keys of the jobs that were kept, and whether they have changed each.
    keys: BTreeMap<Bytes, bool>,
    /// Their changes in order, and the size of these.
    writes: Vec<(Bytes, Option<Value>)>,
    written_bytes: usize,
    /// The commands that have looked at all keys.
    searches: BTreeSet<Words>,
    has_flushed: bool,
}

impl KeyValue {
    /// Takes constant time. The view's commands see `time_ms`, or the time of the log if that is later. Once
    /// `is_late` is set, searches end early with a wrong result.
    pub(crate) fn view(&self, time_ms: u64, is_late: &Arc<AtomicBool>) -> View {
        let copy = || Self {
            data: self.data.clone(),
            removals: self.removals.clone(),
            time_ms: self.time_ms,
            index: self.index,
            is_late: is_late.clone(),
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
            before_job: BTreeMap::new(),
            keys: BTreeMap::new(),
            writes: Vec::new(),
            written_bytes: 0,
            searches: BTreeSet::new(),
            has_flushed: false,
        }
    }
}

impl View {
    /// Returns whether a job with this command needs a view of its own: the command concerns all keys, or a version
    /// that an earlier job's change does not have yet.
    pub(crate) fn needs_own_view(words: &[&[u8]]) -> bool {
        is_search(words) || Self::is_flush(words) || is_one_of(words, &["VERSION"])
    }

    pub(crate) fn is_flush(words: &[&[u8]]) -> bool {
        is_one_of(words, &["FLUSHDB", "FLUSHALL"])
    }

    /// Returns the time in milliseconds since 1970 that all its commands see.
    pub(crate) const fn time_ms(&self) -> u64 {
        self.now.time_ms
    }

    fn touched(&mut self) -> &mut TouchedKeys {
        self.own.touched.get_or_insert_default().get_mut()
    }

    /// Makes the job depend on a key. Returns false if it has already changed.
    pub(crate) fn watch(&self, key: &[u8], version: u64) -> bool {
        self.own.touch(key);
        self.keys.get(key) != Some(&true) && self.base.is_unchanged(&Watched { key, version })
    }

    /// Runs a command. A flush cannot be undone.
    pub(crate) fn run(&mut self, words: &[&[u8]]) -> Reply {
        self.own.usage.reply_bytes.set(0);
        // A search depends on which keys exist, and not on their values.
        let touched = self.own.touched.take_if(|_| is_search(words));
        let reply = self.own.run_now(words, self.now);
        if touched.is_some() {
            self.own.touched = touched;
            self.searches
                .insert(words.iter().map(|word| word.to_vec()).collect());
        }
        if Self::is_flush(words) && reply == Reply::OK {
            self.has_flushed = true;
            self.before_job.clear();
        }
        reply
    }

    /// Returns the size of the store with the changes so far.
    pub(crate) const fn store_bytes(&self) -> u64 {
        self.own.data.bytes()
    }

    /// Adds the changes since the last step to those of the job.
    pub(crate) fn keep_step(&mut self) {
        for (key, value) in take(&mut self.touched().before) {
            self.before_job.entry(key).or_insert(value);
        }
    }

    /// Undoes the changes since the last step. The job still depends on what their commands have read.
    pub(crate) fn undo_step(&mut self) {
        let before = take(&mut self.touched().before);
        self.restore_values(before);
    }

    fn restore_values(&mut self, values: BTreeMap<Bytes, Option<Value>>) {
        for (key, value) in values {
            match value {
                Some(value) => self.own.data.set(&key, value),
                None => drop(self.own.data.remove(&key)),
            }
        }
    }

    /// Returns the keys that the current job has read or changed.
    pub(crate) fn job_keys(&mut self) -> &BTreeSet<Bytes> {
        &self.touched().keys
    }

    pub(crate) fn job_has_changes(&self) -> bool {
        self.has_flushed || !self.before_job.is_empty()
    }

    /// Returns whether the current job would add keys to those of the earlier jobs, so that they exceed `count_max`.
    pub(crate) fn job_adds_keys_beyond(&self, count_max: usize) -> bool {
        let (Some(touched), false) = (&self.own.touched, self.keys.is_empty()) else {
            return false;
        };
        let keys = &touched.borrow().keys;
        self.keys.len() + keys.len() > count_max && keys.iter().any(|key| !self.keys.contains_key(key))
    }

    pub(crate) fn keep_job(&mut self) {
        for key in take(&mut self.touched().keys) {
            self.keys.entry(key).or_default();
        }
        for (key, before) in take(&mut self.before_job) {
            let value = self.own.data.get(&key).cloned();
            if value.is_none() && before.is_none() {
                // The key was created and deleted, which a `WATCH` must notice.
                self.writes.push((key.clone(), Some(Value::new(&[], 0, 0))));
            }
            self.written_bytes += key.len() + value.as_ref().map_or(0, |value| value.bytes().len());
            self.keys.insert(key.clone(), true);
            self.writes.push((key, value));
        }
    }

    pub(crate) fn drop_job(&mut self) {
        self.undo_step();
        let before = take(&mut self.before_job);
        self.restore_values(before);
        self.touched().keys.clear();
        self.has_flushed = false;
    }

    /// Returns whether the jobs that were kept have changed anything.
    pub(crate) const fn has_changes(&self) -> bool {
        self.has_flushed || !self.writes.is_empty()
    }

    pub(crate) const fn written_bytes(&self) -> usize {
        self.written_bytes
    }

    pub(crate) fn key_count(&self) -> usize {
        self.keys.len()
    }

    /// Returns the earliest expiry time of the keys that the commands have seen.
    pub(crate) const fn first_expiry_ms(&self) -> Option<u64> {
        self.own.usage.first_expiry_ms.get()
    }

    pub(crate) fn has_searched(&self) -> bool {
        !self.searches.is_empty()
    }

    /// Returns whether the transaction has commands that older nodes lack.
    pub(crate) fn needs_version_3(&self) -> bool {
        self.has_searched() || self.has_flushed
    }

    /// Returns the encoded transaction, with `last` as its last command. `None` if it would exceed `bytes_max`.
    pub(crate) fn transaction(&self, last: Option<&Words>, bytes_max: usize) -> Option<Vec<u8>> {
        if self.written_bytes > bytes_max {
            return None;
        }
        let expect = |search: &Words| {
            let hash = self.base.search_hash(&as_slices(search));
            [&[EXPECT_COMMAND.to_vec(), hash], &search[..]].concat()
        };
        let searches: Vec<_> = self.searches.iter().map(expect).collect();
        // An expiry time is absolute, so that the key ends exactly when the script was told.
        let expiry = |value: &Value| (value.expires_ms() > 0).then(|| value.expires_ms().to_string());
        let expiries: Vec<_> = (self.writes.iter())
            .map(|(_, value)| value.as_ref().and_then(expiry))
            .collect();
        let writes = self.writes.iter().zip(&expiries).map(|write| match write {
            ((key, None), _) => vec![&b"DEL"[..], key],
            ((key, Some(value)), None) => vec![&b"SET"[..], key, value.bytes()],
            ((key, Some(value)), Some(time)) => {
                vec![&b"SET"[..], key, value.bytes(), b"PXAT", time.as_bytes()]
            }
        });
        let flush = self.has_flushed.then(|| vec![&b"FLUSHDB"[..]]);
        let watched = self.keys.keys().map(|key| Watched {
            key,
            version: self.base.version(key),
        });
        let request = Request::Transaction {
            watched: watched.collect(),
            commands: (searches.iter().map(as_slices).chain(flush).chain(writes))
                .chain(last.map(as_slices))
                .collect(),
        };
        Some(request.encode()).filter(|bytes| bytes.len() <= bytes_max)
    }
}

fn is_search(words: &[&[u8]]) -> bool {
    is_one_of(words, &["KEYS", "SCAN", "DBSIZE"])
}

fn as_slices(words: &Words) -> Vec<&[u8]> {
    words.iter().map(Vec::as_slice).collect()
}
