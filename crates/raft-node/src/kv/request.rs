//! Requests to the store, and their encoding as commands.

use crate::entry::{read_number, write_number};
use std::fmt;

/// A key and its expected version: see [`KeyValue::version`](super::KeyValue::version). Version 0 requires
/// only that the key does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Watched<'a> {
    pub key: &'a [u8],
    /// The version that the key must still have.
    pub version: u64,
}

/// A request to the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request<'a> {
    /// Run the command with this name and these arguments.
    Run(Vec<&'a [u8]>),
    /// Run several commands atomically, if no watched key has changed.
    Transaction {
        /// The keys that must not have changed, with their expected versions.
        watched: Vec<Watched<'a>>,
        commands: Vec<Vec<&'a [u8]>>,
    },
    /// Run a request at most once, even if it is submitted again within a day. Repetitions get the first
    /// answer.
    Once {
        /// The id of the request, chosen by the client.
        id: &'a [u8],
        request: Box<Request<'a>>,
    },
    /// Delete expired keys. Every request deletes a few, and this one up to 1,000.
    Tick,
    /// Let every node compare its data with this checkpoint.
    Compare(Checkpoint),
}

/// A hash of a node's data after a certain log entry. The other nodes compare it with theirs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Checkpoint {
    /// The node that has this data.
    pub node: u32,
    /// The last entry that the data includes.
    pub index: u64,
    pub hash: u64,
}

/// The first byte of an encoded request is its kind. The number of a kind is never reused. The store must
/// refuse a new kind until all nodes know it, like a new command: see [`VERSION`](super::VERSION).
const KIND_RUN: u8 = 1;
const KIND_TRANSACTION: u8 = 2;
const KIND_ONCE: u8 = 3;
const KIND_TICK: u8 = 4;
const KIND_COMPARE: u8 = 5;

impl<'a> Request<'a> {
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.encode_to(&mut bytes);
        bytes
    }

    fn encode_to(&self, bytes: &mut Vec<u8>) {
        match self {
            Self::Run(words) => {
                bytes.push(KIND_RUN);
                write_words(words, bytes);
            }
            Self::Transaction { watched, commands } => {
                bytes.push(KIND_TRANSACTION);
                write_number(watched.len() as u64, bytes);
                for Watched { key, version } in watched {
                    write_number(*version, bytes);
                    write_word(key, bytes);
                }
                write_number(commands.len() as u64, bytes);
                commands.iter().for_each(|words| write_words(words, bytes));
            }
            Self::Once { id, request } => {
                bytes.push(KIND_ONCE);
                write_word(id, bytes);
                request.encode_to(bytes);
            }
            Self::Tick => bytes.push(KIND_TICK),
            Self::Compare(Checkpoint { node, index, hash }) => {
                bytes.push(KIND_COMPARE);
                write_number(u64::from(*node), bytes);
                write_number(*index, bytes);
                bytes.extend(hash.to_le_bytes());
            }
        }
    }

    /// Decodes a request. `None` if it is invalid or from a later version.
    #[must_use]
    pub fn decode(mut bytes: &'a [u8]) -> Option<Self> {
        let bytes = &mut bytes;
        let request = match *bytes.split_off_first()? {
            KIND_RUN => Self::Run(read_words(bytes)?),
            KIND_TRANSACTION => {
                let watched = read_number(bytes)?;
                let watched = (0..watched).map(|_| {
                    let version = read_number(bytes)?;
                    Some(Watched {
                        version,
                        key: read_word(bytes)?,
                    })
                });
                let watched = watched.collect::<Option<_>>()?;
                let count = read_number(bytes)?;
                let commands = (0..count).map(|_| read_words(bytes)).collect::<Option<_>>()?;
                Self::Transaction { watched, commands }
            }
            KIND_ONCE => {
                let id = read_word(bytes)?;
                // Refuse a nested `Once` before decoding it, because deep nesting would overflow the stack.
                if bytes.first() == Some(&KIND_ONCE) {
                    return None;
                }
                let inner = Self::decode(bytes)?;
                return Some(Self::Once {
                    id,
                    request: Box::new(inner),
                });
            }
            KIND_TICK => Self::Tick,
            KIND_COMPARE => Self::Compare(Checkpoint {
                node: u32::try_from(read_number(bytes)?).ok()?,
                index: read_number(bytes)?,
                hash: u64::from_le_bytes(bytes.split_off(..8)?.try_into().ok()?),
            }),
            _ => return None,
        };
        bytes.is_empty().then_some(request)
    }
}

impl fmt::Display for Request<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = |words: &[&[u8]]| {
            let words = words.iter().map(|word| word.escape_ascii().to_string());
            words.collect::<Vec<_>>().join(" ")
        };
        match self {
            Self::Run(words) => f.write_str(&line(words)),
            Self::Transaction { watched, commands } => {
                for Watched { key, version } in watched {
                    write!(f, "if {} has version {version}: ", key.escape_ascii())?;
                }
                let commands: Vec<_> = commands.iter().map(|words| line(words)).collect();
                f.write_str(&commands.join("; "))
            }
            Self::Once { id, request } => write!(f, "once as {}: {request}", id.escape_ascii()),
            Self::Tick => f.write_str("time passes"),
            Self::Compare(_) => f.write_str("all nodes compare their data"),
        }
    }
}

fn write_word(word: &[u8], bytes: &mut Vec<u8>) {
    write_number(word.len() as u64, bytes);
    bytes.extend_from_slice(word);
}

fn write_words(words: &[&[u8]], bytes: &mut Vec<u8>) {
    write_number(words.len() as u64, bytes);
    words.iter().for_each(|word| write_word(word, bytes));
}

fn read_word<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = usize::try_from(read_number(bytes)?).ok()?;
    bytes.split_off(..length)
}

fn read_words<'a>(bytes: &mut &'a [u8]) -> Option<Vec<&'a [u8]>> {
    let count = read_number(bytes)?;
    (0..count).map(|_| read_word(bytes)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_value_request_is_the_same_after_encoding_and_decoding() {
        let words = vec![&b"SET"[..], b"x", b"\0\xff"];
        let transaction = Request::Transaction {
            watched: vec![Watched {
                key: b"x",
                version: 300,
            }],
            commands: vec![words.clone(), vec![b"GET", b"x"]],
        };
        let once = Request::Once {
            id: b"42",
            request: Box::new(transaction.clone()),
        };
        let compare = Request::Compare(Checkpoint {
            node: 3,
            index: 300,
            hash: u64::MAX / 3,
        });
        for request in [Request::Run(words), transaction, once, Request::Tick, compare] {
            let bytes = request.encode();
            assert_eq!(Request::decode(&bytes).as_ref(), Some(&request));
            for end in 0..bytes.len() {
                assert_eq!(
                    Request::decode(&bytes[..end]),
                    None,
                    "{request:?} cut after {end} bytes"
                );
            }
        }
    }
    #[test]
    fn deeply_nested_request_is_refused_without_stack_overflow() {
        let mut bytes = [KIND_ONCE, 1, b'a'].repeat(1_000_000);
        bytes.push(KIND_TICK);
        assert_eq!(Request::decode(&bytes), None);
    }
}
