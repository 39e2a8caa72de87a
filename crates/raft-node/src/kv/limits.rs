//! The limits of the store. `docs/limits.md` lists them. Changing one that affects the data needs a new
//! [`VERSION`](super::VERSION).

use crate::kv::properties::{Growth, Work};
use crate::kv::store::Store;
use crate::kv::{Reply, Request, Spec};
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

/// `SET key "" PXAT` with this time, followed by `DEL key`, stands for a key that a script has created and deleted.
/// Listeners do not hear the `SET`. For the data, both are ordinary commands.
pub(super) const PLACEHOLDER_EXPIRY: &[u8] = b"9223372036854775807";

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
    let Some(spec) = Spec::of(words) else { return 0 };
    spec.written(words)
        .map(|(key, bytes)| size(key, &[]) + bytes as u64)
        .sum()
}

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
        let Some(spec) = Spec::of(words) else { continue };
        for (key, mut bytes) in spec.written(words) {
            if spec.growth == Growth::Moves {
                bytes = lengths.get(words[1]).copied().unwrap_or_else(|| stored(words[1]));
            }
            let length = lengths.entry(key).or_insert_with(|| stored(key));
            *length = if spec.growth == Growth::Suffix {
                *length + bytes
            } else {
                bytes.max(*length)
            };
        }
        let keys = (store.len() + lengths.len()) as u64;
        work += match words[..] {
            [_, key, ..] if spec.work == Work::Rewrite => {
                lengths.get(key).copied().unwrap_or_else(|| stored(key)) as u64
            }
            [_, _, ref options @ ..] if spec.work == Work::Count => {
                let counts = options.chunks_exact(2).filter(|pair| is_one_of(pair, &["COUNT"]));
                let counts = counts.filter_map(|pair| str::from_utf8(pair[1]).ok()?.parse().ok());
                keys.min(counts.max().unwrap_or(SCAN_COUNT as u64)) * SEARCH_WORK_BYTES_PER_KEY
            }
            _ if spec.work == Work::AllKeys => keys * SEARCH_WORK_BYTES_PER_KEY,
            _ => 0,
        };
    }
    work
}

fn only_deletes(request: &Request<'_>) -> bool {
    let deletes = |words: &Vec<&[u8]>| Spec::of(words).is_some_and(Spec::only_deletes);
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

/// Nodes that disagreed about one of these numbers would disagree about whether a write has run.
#[test]
fn growth_and_work_are_those_of_released_nodes() {
    use crate::kv::{COMMANDS, Value};
    use raft::random::mix;

    let released = COMMANDS
        .iter()
        .filter(|spec| spec.since <= 3)
        .map(|spec| spec.name);
    let names: Vec<_> = released
        .chain(["EXPECT", "append", "Del", "SET\0", "OTHER", ""])
        .collect();
    let arguments = [
        "a", "bb", "new", "", "2", "+70", "-1", "99999999", "count", "KEYS", "SCAN",
    ];
    let mut store = Store::default();
    store.set(b"a", Value::new(&[0; 1_000], 1, 0));
    store.set(b"bb", Value::new(&[0; 30], 1, 0));
    let (mut draws, mut hash) = (0.., 0);
    let mut below = |end: usize| usize::try_from(mix(1, draws.next().unwrap()) % end as u64).unwrap();
    for _ in 0..30_000 {
        let mut commands = vec![Vec::new(); 1 + below(5)];
        for words in &mut commands {
            for position in 0..below(7) {
                let choices = if position == 0 { &names[..] } else { &arguments };
                words.push(choices[below(choices.len())].as_bytes());
            }
        }
        let watched = Vec::new();
        for request in [
            Request::Run(commands[0].clone()),
            Request::Transaction { watched, commands },
        ] {
            let once = Request::Once {
                id: b"id",
                request: Box::new(request.clone()),
            };
            hash = [growth(&request), growth(&once), work(&once, &store)]
                .into_iter()
                .fold(hash, mix);
        }
    }
    assert_eq!(hash, 16_013_259_856_321_390_215);
}
