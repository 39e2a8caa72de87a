//! The limits of the store. `docs/limits.md` lists them. Changing one that affects the data needs a new
//! [`VERSION`](super::VERSION).

use crate::kv::store::Store;
use crate::kv::{Reply, Request};
use std::collections::BTreeMap;

/// The quota until the log sets another one: see [`KeyValue::bytes`](super::KeyValue::bytes).
pub const DEFAULT_QUOTA_BYTES: u64 = 8 << 30;
/// What a key or a request id costs in addition to its bytes. Its index entries need less than half of that.
pub(super) const OVERHEAD_BYTES: u64 = 512;
/// The length up to which `APPEND` lets a value grow. For other commands, the size of an entry is the limit.
pub(super) const VALUE_BYTES_MAX: usize = 16 << 20;
/// The size of all keys and values in the replies of one entry or one read.
pub(super) const REPLY_BYTES_MAX: usize = 32 << 20;
/// The bytes that one transaction may rewrite or search. A short `APPEND` rewrites its whole value.
pub(super) const WORK_BYTES_MAX: u64 = 1 << 30;
/// The work for each key that a search looks at.
const SEARCH_WORK_BYTES_PER_KEY: u64 = 64;
/// The number of keys that `SCAN` looks at without `COUNT`.
pub(super) const SCAN_COUNT: usize = 10;
/// The number of expired keys, and of expired request ids, that a [`Request::Tick`] deletes.
pub(super) const EXPIRED_PER_TICK: usize = 1_000;
/// The same for other entries. A pipeline commits a thousand of them at once, and all clients wait for them.
pub(super) const EXPIRED_PER_ENTRY: usize = 10;

/// The name of the command that sets the quota. Only the server sends it, so it is not in the command table.
pub(crate) const SET_QUOTA: &[u8] = b"SET-QUOTA";

/// `EXPECT hash command…` at the start of a transaction lets it run only if the reply to that command has this hash.
/// Only scripts send it.
pub(super) const EXPECT_COMMAND: &[u8] = b"EXPECT";

pub(super) const fn size(key: &[u8], value: &[u8]) -> u64 {
    key.len() as u64 + value.len() as u64 + OVERHEAD_BYTES
}

/// Returns an upper bound for what a request adds to the store, without the reply that is kept for its id.
pub(super) fn growth(request: &Request<'_>) -> u64 {
    match request {
        Request::Run(words) => command_growth(words),
        Request::Transaction { commands, .. } => commands.iter().map(|words| command_growth(words)).sum(),
        // A full store must accept deletes from clients that send an id with every request.
        Request::Once { request, .. } if only_deletes(request) => 0,
        Request::Once { id, request } => size(id, &[]) + growth(request),
        Request::Tick | Request::Compare(_) => 0,
    }
}

fn command_growth(words: &[&[u8]]) -> u64 {
    written(words)
        .map(|(key, bytes)| size(key, &[]) + bytes as u64)
        .sum()
}

/// Returns the keys that a command can create, each with the number of bytes that it writes.
fn written<'a>(words: &[&'a [u8]]) -> impl Iterator<Item = (&'a [u8], usize)> {
    let adds = [
        "SET",
        "SETNX",
        "GETSET",
        "APPEND",
        "INCR",
        "INCRBY",
        "INCRBYFLOAT",
        "DECR",
        "DECRBY",
    ];
    let (pairs, other) = match *words {
        _ if is_one_of(words, &adds) => (&words[1..words.len().min(3)], None),
        _ if is_one_of(words, &["MSET", "MSETNX"]) => (&words[1..], None),
        [_, key, _, value] if is_one_of(words, &["SETEX", "PSETEX"]) => (&[][..], Some((key, value.len()))),
        [_, key, offset, value] if is_one_of(words, &["SETRANGE"]) => {
            let offset = str::from_utf8(offset).ok().and_then(|offset| offset.parse().ok());
            (
                &[][..],
                Some((key, VALUE_BYTES_MAX.min(offset.unwrap_or(0)) + value.len())),
            )
        }
        [_, _, key] if is_one_of(words, &RENAME_COMMANDS) => (&[][..], Some((key, 0))),
        _ => (&[][..], None),
    };
    let pairs = pairs.chunks(2);
    pairs
        .map(|pair| (pair[0], pair.get(1).map_or(0, |value| value.len())))
        .chain(other)
}

const RENAME_COMMANDS: [&str; 2] = ["RENAME", "RENAMENX"];
/// The commands that copy the whole value of their first key.
const REWRITE_COMMANDS: [&str; 11] = [
    "APPEND",
    "EXPIRE",
    "EXPIREAT",
    "GETEX",
    "INCRBYFLOAT",
    "PERSIST",
    "PEXPIRE",
    "PEXPIREAT",
    "RENAME",
    "RENAMENX",
    "SETRANGE",
];

/// Returns an upper bound for the bytes that a transaction rewrites or searches. It is computed in advance,
/// because a transaction that has begun cannot be undone.
pub(super) fn work(request: &Request<'_>, store: &Store) -> u64 {
    let commands = match request {
        Request::Transaction { commands, .. } => commands,
        Request::Once { request, .. } => return work(request, store),
        _ => return 0,
    };
    let stored = |key: &[u8]| store.get(key).map_or(0, |value| value.bytes().len());
    // The greatest length that each written key can have reached.
    let mut lengths = BTreeMap::new();
    let mut work = 0;
    for words in commands {
        let words = match words[..] {
            [EXPECT_COMMAND, _, ref search @ ..] => search,
            _ => words,
        };
        for (key, mut bytes) in written(words) {
            if is_one_of(words, &RENAME_COMMANDS) {
                bytes = lengths.get(words[1]).copied().unwrap_or_else(|| stored(words[1]));
            }
            let length = lengths.entry(key).or_insert_with(|| stored(key));
            *length = if is_one_of(words, &["APPEND"]) {
                *length + bytes
            } else {
                bytes.max(*length)
            };
        }
        let keys = (store.len() + lengths.len()) as u64;
        work += match words[..] {
            [_, key, ..] if is_one_of(words, &REWRITE_COMMANDS) => {
                lengths.get(key).copied().unwrap_or_else(|| stored(key)) as u64
            }
            [_, _, ref options @ ..] if is_one_of(words, &["SCAN"]) => {
                let counts = options.chunks_exact(2).filter(|pair| is_one_of(pair, &["COUNT"]));
                let counts = counts.filter_map(|pair| str::from_utf8(pair[1]).ok()?.parse().ok());
                keys.min(counts.max().unwrap_or(SCAN_COUNT as u64)) * SEARCH_WORK_BYTES_PER_KEY
            }
            _ if is_one_of(words, &["KEYS"]) => keys * SEARCH_WORK_BYTES_PER_KEY,
            _ => 0,
        };
    }
    work
}

fn only_deletes(request: &Request<'_>) -> bool {
    let deletes = |words: &Vec<&[u8]>| is_one_of(words, &["DEL", "UNLINK", "FLUSHDB", "FLUSHALL"]);
    match request {
        Request::Run(words) => deletes(words),
        Request::Transaction { commands, .. } => commands.iter().all(deletes),
        _ => false,
    }
}

pub(crate) fn is_one_of(words: &[&[u8]], names: &[&str]) -> bool {
    let is_name = |name: &&str| words[0].eq_ignore_ascii_case(name.as_bytes());
    !words.is_empty() && names.iter().any(is_name)
}

pub(super) fn work_error() -> Reply {
    Reply::Error(format!(
        "EXECABORT Transaction discarded because it could rewrite or search more than {} GiB: split it",
        WORK_BYTES_MAX >> 30
    ))
}
