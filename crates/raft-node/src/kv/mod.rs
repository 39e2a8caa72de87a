//! A key-value store that supports the string commands of Redis.
//!
//! ```
//! use raft_node::kv::{KeyValue, Reply};
//!
//! let mut store = KeyValue::default();
//! // In a cluster the log gives the index and the time.
//! assert_eq!(store.run(&[b"SET", b"x", b"5", b"EX", b"10"], 1, 1_000), Reply::OK);
//! assert_eq!(store.run(&[b"INCR", b"x"], 2, 2_000), Reply::Number(6));
//! assert_eq!(store.run(&[b"TTL", b"x"], 3, 2_000), Reply::Number(9));
//! assert_eq!(store.run(&[b"GET", b"x"], 4, 11_000), Reply::Nothing);
//! ```

mod apply;
#[doc(hidden)]
pub mod backup;
#[cfg(test)]
mod codec_tests;
mod commands;
mod gauges;
mod header;
mod lengths;
mod limits;
mod listeners;
mod once;
mod pattern;
mod quota;
mod removals;
mod reply;
#[cfg(feature = "server")]
mod reply_size;
mod request;
mod restore;
mod snapshot;
mod store;
#[cfg(feature = "server")]
mod view;
#[cfg_attr(
    not(feature = "server"),
    allow(dead_code, reason = "only the server reports and decides")
)]
mod votes;

pub(crate) use commands::properties;
pub use commands::{COMMANDS, Spec, find};
pub(crate) use gauges::Gauges;
pub use header::count_keys;
pub use limits::DEFAULT_QUOTA_BYTES;
#[cfg(feature = "server")]
pub(crate) use limits::{SET_QUOTA, is_one_of};
pub use listeners::{Change, Difference, Heard, Listener};
#[cfg(feature = "server")]
pub(crate) use pattern::matches;
#[cfg(feature = "server")]
pub(crate) use quota::quota_advice;
pub use reply::Reply;
#[cfg(feature = "server")]
pub(crate) use reply_size::ReplySize;
pub use request::{Checkpoint, Request, Watched};
pub use restore::restore;
pub use store::Bytes;
pub(crate) use store::Value;
#[cfg(feature = "server")]
pub(crate) use view::View;
pub(crate) use votes::Votes;

use crate::kv::commands::{CommandError, Run};
use crate::kv::limits::{EXPIRED_PER_ENTRY, REPLY_BYTES_MAX};
use crate::kv::once::Replies;
use crate::kv::removals::Removals;
use crate::kv::store::{Key, Store};
use crate::{Command, Frozen, StateMachine};
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};

/// The command version that this store understands, for [`Options::version`](crate::Options::version). Raise
/// it when you add a command, or change what a command does to the data.
///
/// Version 2 rejects a request id that is empty or was used for another request, tracks removals by key for
/// [`Watched`], spreads the deletion of expired keys over several entries, and limits the size of a value,
/// the work of a transaction and the size of the store.
///
/// Version 3 has more commands for strings and expiry, and lets a transaction depend on the result of a search.
///
/// Version 4 adds decimal numbers in `INCRBYFLOAT`, where version 3 adds doubles.
pub const VERSION: u32 = 4;
/// The start of the error for a [`Request::Once`] whose id was used for another request.
pub const ID_WAS_USED: &str = "ERR the id was used";

/// The version of what a script has written, until its commit. No entry has this index.
const UNCOMMITTED_INDEX: u64 = u64::MAX;

/// The index and the time of a command in the log.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Now {
    index: u64,
    time_ms: u64,
    /// The command version that all nodes understand.
    version: u32,
}

/// A key-value store with the string commands of Redis.
#[derive(Default)]
pub struct KeyValue {
    data: Store,
    time_ms: u64,
    /// Only in a backup: the true time was ahead of the log's by no more than this.
    pub(crate) clock_offset_ms: Option<i64>,
    /// Only in a backup: how far the date was ahead of the log's time.
    pub(crate) date_offset_ms: Option<i64>,
    /// The index of the last applied command.
    index: u64,
    /// The highest command version so far. A restored cluster starts with version 1 again, but its store does
    /// not.
    command_version: u32,
    removals: Removals,
    replies: Replies,
    /// The quota that the log has set.
    quota: Option<u64>,
    /// The index of the last [`Request::Compare`], and the hash of the data at that time. The next such
    /// request contains another node's hash for the same index.
    compared: Option<(u64, u64)>,
    /// The leader whose data differed from that of this node at the last comparison.
    differs_from: Option<u32>,
    /// Shared with the server, which cannot read the store without asking the leader.
    pub(crate) votes: Arc<Mutex<Votes>>,
    listeners: Vec<Listener>,
    pub(crate) gauges: Arc<Gauges>,
    /// The changes of the current entry so far.
    changes: Vec<Change>,
    usage: Usage,
    /// Sees each applied request with its reply.
    observer: RefCell<Option<Observer>>,
    /// Only a view for scripts has it.
    touched: Option<RefCell<TouchedKeys>>,
    /// In a view, it is set when a search has to stop.
    is_late: Arc<AtomicBool>,
}

type Observer = Box<dyn Fn(&Request<'_>, &Reply) + Send>;

/// What commands have done in a view.
#[derive(Default)]
struct TouchedKeys {
    /// The keys that they have looked up or changed.
    keys: BTreeSet<Bytes>,
    /// The values from before their changes.
    before: BTreeMap<Bytes, Option<Value>>,
}

/// What the current entry or read has used so far.
#[derive(Default)]
struct Usage {
    reply_bytes: Cell<usize>,
    /// The size of the values that the entry has written since its changes were last merged.
    changed_bytes: usize,
    /// The earliest expiry time of the keys that were read.
    first_expiry_ms: Cell<Option<u64>>,
    has_flushed: bool,
}

impl std::fmt::Debug for KeyValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("KeyValue")
            .field("keys", &self.data.len())
            .field("time_ms", &self.time_ms)
            .finish_non_exhaustive()
    }
}

impl KeyValue {
    /// Runs a command. `words` contains its name, then its arguments. `index` and `time_ms` (milliseconds
    /// since 1970) are those of its log entry.
    pub fn run(&mut self, words: &[&[u8]], index: u64, time_ms: u64) -> Reply {
        let now = self.begin(index, self.time_ms.max(time_ms), VERSION);
        let reply = self.apply_request(&Request::Run(words.to_vec()), now);
        self.report();
        reply
    }

    /// Moves on to the next entry, and deletes expired keys.
    fn begin(&mut self, index: u64, time_ms: u64, version: u32) -> Now {
        self.usage = Usage::default();
        self.command_version = self.command_version.max(version);
        let version = self.command_version;
        let now = Now {
            index,
            time_ms,
            version,
        };
        if time_ms < self.time_ms {
            // The time can go back after a restore. Keys that are only hidden would come back.
            self.expire(usize::MAX, now);
        }
        (self.index, self.time_ms) = (index, time_ms);
        self.expire(
            if version < 2 {
                usize::MAX
            } else {
                EXPIRED_PER_ENTRY
            },
            now,
        );
        now
    }

    fn run_now(&mut self, words: &[&[u8]], now: Now) -> Reply {
        let (spec, arguments) = match command(words) {
            Ok(command) => command,
            Err(reply) => return reply,
        };
        if spec.since > now.version {
            // Nodes with an older program do not know this command yet. If only the others ran it, the data
            // of the nodes would differ.
            return Reply::Error(format!(
                "ERR {} needs version {} of the commands, and the cluster uses version {}: update all nodes",
                spec.name, spec.since, now.version
            ));
        }
        let reply = match spec.run {
            Run::Read(run) => run(self, arguments, now.time_ms),
            Run::Write(run) => run(self, arguments, now),
        };
        reply.unwrap_or_else(Reply::from)
    }

    /// Answers a command that only reads. Returns `None` if the command could change data. `time_ms` is the
    /// time in milliseconds since 1970, for commands such as `TTL`. Whether a key has expired depends only on
    /// the time of the log: see [`KeyValue::next_expiry`].
    #[must_use]
    pub fn query(&self, words: &[&[u8]], time_ms: u64) -> Option<Reply> {
        let reply = self.query_with_limit(words, time_ms, REPLY_BYTES_MAX)?;
        Some(reply.unwrap_or_else(Reply::from))
    }

    /// Like [`KeyValue::query`], but also returns `None` if the reply would be larger than `bytes_max`.
    #[cfg(feature = "server")]
    pub(crate) fn query_small(&self, words: &[&[u8]], time_ms: u64, bytes_max: usize) -> Option<Reply> {
        let reply = self.query_with_limit(words, time_ms, bytes_max)?;
        (reply != Err(CommandError::ReplyTooLong)).then(|| reply.unwrap_or_else(Reply::from))
    }

    fn query_with_limit(
        &self,
        words: &[&[u8]],
        time_ms: u64,
        room: usize,
    ) -> Option<Result<Reply, CommandError>> {
        let (spec, arguments) = match command(words) {
            Ok(command) => command,
            Err(reply) => return Some(Ok(reply)),
        };
        self.usage.reply_bytes.set(REPLY_BYTES_MAX - room);
        match spec.run {
            Run::Read(run) => Some(run(self, arguments, time_ms.max(self.time_ms))),
            Run::Write(_) => None,
        }
    }

    /// Returns the value of a key, and the index of the entry that changed it last.
    #[must_use]
    pub fn value_and_version(&self, key: &[u8]) -> Option<(Vec<u8>, u64)> {
        self.get(key)
            .map(|value| (value.bytes().to_vec(), value.version()))
    }

    /// Returns the version of a key for [`Watched`]. A missing key also has a version, so that a transaction
    /// notices if the key was created and deleted in the meantime.
    #[must_use]
    pub fn version(&self, key: &[u8]) -> u64 {
        // The version of a missing key is at least 1, because version 0 has another meaning in [`Watched`].
        // No existing key has version 1, because the first entry of a log is never a command.
        self.get(key).map_or(self.index.max(1), Value::version)
    }

    /// Returns at most `count` keys that begin with `prefix`, in order. Starts after the key `after`, or with
    /// the first key if `after` is empty.
    #[must_use]
    pub fn keys(&self, prefix: &[u8], after: &[u8], count: usize) -> Vec<Vec<u8>> {
        let keys = self.shared_keys(prefix, after);
        keys.take(count).map(|key| key.to_vec()).collect()
    }

    /// Like [`KeyValue::keys`], but copies nothing.
    pub(crate) fn shared_keys<'a>(
        &'a self,
        prefix: &'a [u8],
        after: &'a [u8],
    ) -> impl Iterator<Item = &'a Key> {
        let all = self.data.keys_from(prefix.max(after));
        all.skip_while(move |key| ***key == *after && !after.is_empty())
            .take_while(move |key| key.starts_with(prefix))
            .filter(|key| self.is_live(key))
    }

    /// Like [`KeyValue::value_and_version`], but copies nothing.
    #[cfg(feature = "server")]
    pub(crate) fn shared_value(&self, key: &[u8]) -> Option<(Value, u64)> {
        self.get(key).map(|value| (value.clone(), value.version()))
    }

    /// Returns the time at which the next key expires, in milliseconds since 1970. The leader submits a
    /// [`Request::Tick`] at that time, because keys expire only when a log entry is applied. The time stays in
    /// the past until all expired keys are deleted, which can take several entries.
    #[must_use]
    pub fn next_expiry(&self) -> Option<u64> {
        self.data.next_expiry()
    }

    /// Returns the number of keys.
    #[must_use]
    pub fn len(&self) -> usize {
        self.note_expiry(self.data.expiry_after(self.time_ms));
        self.data.len() - self.data.expired(self.time_ms).count()
    }

    /// Returns the size of the store, to which its quota applies: all keys, values, request ids and their
    /// replies, plus 512 bytes for each key and id. They need less memory than that.
    #[must_use]
    pub const fn bytes(&self) -> u64 {
        self.data.bytes() + self.replies.bytes()
    }

    /// Returns the limit for [`KeyValue::bytes`]. Writes that could exceed it get an error that starts with
    /// `OOM`.
    #[must_use]
    pub fn quota(&self) -> u64 {
        self.quota.unwrap_or(DEFAULT_QUOTA_BYTES)
    }

    /// Runs a read. Also returns the time at which the first of the keys that it has seen expires.
    #[cfg(feature = "server")]
    pub(crate) fn read_with_expiry<T>(&self, read: impl FnOnce(&Self) -> T) -> (T, Option<u64>) {
        self.usage.first_expiry_ms.set(None);
        (read(self), self.usage.first_expiry_ms.get())
    }

    /// Returns the number of keys that will expire.
    #[cfg(feature = "server")]
    pub(crate) fn expiring_len(&self) -> usize {
        self.data.expiring_len() - self.data.expired(self.time_ms).count()
    }

    /// Returns whether expired keys wait to be deleted.
    #[cfg(feature = "server")]
    pub(crate) fn has_expired_keys(&self) -> bool {
        self.data.expired(self.time_ms).next().is_some()
    }

    fn note_expiry(&self, expires_ms: Option<u64>) {
        let first = &self.usage.first_expiry_ms;
        first.set(first.get().into_iter().chain(expires_ms).min());
    }

    /// Returns whether the store has no keys.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the index of the last applied command.
    #[must_use]
    pub const fn index(&self) -> u64 {
        self.index
    }

    /// Returns the checkpoint for the next [`Request::Compare`]. `None` if no command has been applied since
    /// the last one.
    #[must_use]
    pub fn checkpoint(&self, node: u32) -> Option<Checkpoint> {
        let (index, hash) = self.compared.unwrap_or_default();
        (index < self.index).then_some(Checkpoint { node, index, hash })
    }

    /// Compares the last checkpoint of this node with that of another node, and makes the next checkpoint.
    fn compare(&mut self, other: &Checkpoint, now: Now) -> Reply {
        if let Some((index, hash)) = self.compared
            && index == other.index
        {
            self.votes
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .begin(hash, *other);
            let differs_from = (hash != other.hash).then_some(other.node);
            if differs_from != self.differs_from {
                self.differs_from = differs_from;
                let difference = differs_from.map(|node| Difference { node, index });
                self.listeners
                    .retain_mut(|listener| listener(Heard::Differs(difference)));
            }
        }
        self.compared = Some((now.index, self.data.hash()));
        Reply::OK
    }

    /// Returns the value of a key, unless it has expired and only waits to be deleted.
    fn get(&self, key: &[u8]) -> Option<&Value> {
        self.touch(key);
        let value = self
            .data
            .get(key)
            .filter(|value| !value.has_expired(self.time_ms))?;
        self.note_expiry((value.expires_ms() > 0).then_some(value.expires_ms()));
        Some(value)
    }

    /// Returns whether a stored key has not expired. Needs no lookup if no key has an expiry time.
    fn is_live(&self, stored: &Key) -> bool {
        if self.data.expiring_len() > 0 {
            return self.get(stored).is_some();
        }
        self.touch(stored);
        true
    }

    fn touch(&self, key: &[u8]) {
        if let Some(touched) = &self.touched
            && !touched.borrow().keys.contains(key)
        {
            touched.borrow_mut().keys.insert(key.into());
        }
    }

    /// In a view, keeps the value of a key that is about to change.
    fn keep_old_value(&self, key: &[u8], is_removal: bool) {
        let Some(touched) = &self.touched else { return };
        let (TouchedKeys { keys, before }, value) = (&mut *touched.borrow_mut(), self.data.get(key));
        if let Some(key) = keys.get(key).filter(|_| value.is_some() || !is_removal) {
            before.entry(key.clone()).or_insert_with(|| value.cloned());
        }
    }

    #[cfg(feature = "server")]
    pub(crate) fn set_observer(&self, observer: Observer) {
        self.observer.replace(Some(observer));
    }

    fn value(&self, key: &[u8]) -> Result<Reply, CommandError> {
        self.get(key)
            .map_or(Ok(Reply::Nothing), |value| self.reply_with(value.bytes()))
    }

    /// Copies a key or a value into a reply, if there is room. This limit does not affect the data, so it also
    /// protects a node that replays entries of version 1.
    fn reply_with(&self, bytes: &[u8]) -> Result<Reply, CommandError> {
        let used = self.usage.reply_bytes.get();
        // Version 1 let a single value grow beyond the limit, and it must stay readable.
        if used > 0 && used + bytes.len() > REPLY_BYTES_MAX {
            return Err(CommandError::ReplyTooLong);
        }
        self.usage.reply_bytes.set(used + bytes.len());
        Ok(Reply::Bytes(bytes.to_vec()))
    }

    fn set(&mut self, key: &[u8], bytes: &[u8], expires_ms: u64, now: Now) {
        self.touch(key);
        if expires_ms > 0 && expires_ms <= now.time_ms {
            self.remove(key, now);
            return;
        }
        self.keep_old_value(key, false);
        self.record_change(key, Some(bytes), now);
        self.data.set(key, Value::new(bytes, now.index, expires_ms));
    }

    /// Deletes a key. Returns whether it existed and had not expired.
    fn remove(&mut self, key: &[u8], now: Now) -> bool {
        self.touch(key);
        self.keep_old_value(key, true);
        let Some(value) = self.data.remove(key) else {
            return false;
        };
        let has_expired = value.has_expired(self.time_ms);
        if now.version < 2 {
            self.removals.forgotten_upto = now.index;
        } else {
            self.removals.add(
                key,
                if has_expired {
                    value.expiry_index()
                } else {
                    now.index
                },
            );
        }
        self.record_change(key, None, now);
        !has_expired
    }

    /// Deletes all keys. Request ids stay, so that a repeated request still does not run twice.
    fn clear(&mut self, now: Now) {
        if self.data.len() > 0 {
            (self.data, self.removals) = Default::default();
            (self.removals.forgotten_upto, self.usage.has_flushed) = (now.index, true);
        }
    }

    /// Deletes up to `count` expired keys, and as many expired request ids.
    fn expire(&mut self, count: usize, now: Now) {
        let expired: Vec<_> = self.data.expired(self.time_ms).take(count).cloned().collect();
        for key in expired {
            self.remove(&key, now);
        }
        self.replies.expire(self.time_ms, count);
    }
}

/// Splits `words` into the command and its arguments, and checks the number of arguments.
fn command<'a, 'b>(words: &'a [&'b [u8]]) -> Result<(&'static Spec, &'a [&'b [u8]]), Reply> {
    let unknown = || {
        let name = words
            .first()
            .map_or_else(String::new, |name| String::from_utf8_lossy(name).into_owned());
        let known: Vec<_> = COMMANDS.iter().map(|spec| spec.name).collect();
        Reply::Error(format!(
            "ERR unknown command '{name}'. The store knows {}",
            known.join(" ")
        ))
    };
    let (name, arguments) = words.split_first().ok_or_else(unknown)?;
    let spec = find(name).ok_or_else(unknown)?;
    spec.check(arguments.len()).map_err(Reply::from)?;
    Ok((spec, arguments))
}

impl StateMachine for KeyValue {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        let now = self.begin(command.index.0, command.time_ms, command.version);
        let reply = match Request::decode(command.bytes) {
            Some(request) => {
                let reply = self.apply_request(&request, now);
                if let Some(observer) = self.observer.get_mut() {
                    observer(&request, &reply);
                }
                reply
            }
            None => Reply::Error("ERR this version does not know the request: update all nodes".to_owned()),
        };
        self.report();
        reply.encode()
    }

    fn freeze(&self) -> Frozen {
        snapshot::freeze(self)
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        *self = Self {
            listeners: std::mem::take(&mut self.listeners),
            gauges: self.gauges.clone(),
            differs_from: self.differs_from,
            votes: self.votes.clone(),
            observer: std::mem::take(&mut self.observer),
            ..Self::default()
        };
        let read = snapshot::read(self, data);
        self.update_gauges();
        let index = self.index;
        self.listeners
            .retain_mut(|listener| listener(Heard::Replaced(index)));
        read
    }
}
