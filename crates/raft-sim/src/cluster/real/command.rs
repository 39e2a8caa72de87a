//! Commands of real nodes, translated for display. `raft-node` defines their encoding.

use crate::cluster::view::StoreEntry;
use crate::kv::Command;
use raft::sessions::Request;

/// The first byte of a log entry that contains a client's request. Also the first byte of a request that is a
/// single command.
const COMMAND_TAG: u8 = 1;
/// The first byte of a request that consists of several commands.
const TRANSACTION_TAG: u8 = 2;
/// The first byte of a request that runs at most once. After this byte come an id and the actual request.
const AT_MOST_ONCE_TAG: u8 = 3;
/// The first byte of a request that only adds the current time to the log.
const TICK_TAG: u8 = 4;
/// The first byte of a request that makes the nodes compare their data.
const COMPARE_TAG: u8 = 5;
/// The first bytes of log entries that contain a request of a session, announce a member, or allow commands
/// of a later version.
const SESSION_TAG: u8 = 2;
const ANNOUNCE_MEMBER_TAG: u8 = 3;
const RAISE_VERSION_TAG: u8 = 4;
/// The command with which a leader sets the quota. Clients cannot send it.
const SET_QUOTA: &[u8] = b"SET-QUOTA";
/// The first bytes of all kinds of log entries.
const ENTRY_TAGS: std::ops::RangeInclusive<u8> = COMMAND_TAG..=RAISE_VERSION_TAG;
/// September 2001, in milliseconds since 1970. The clock of a real cluster shows a later time.
const UNIX_MILLIS_MIN: u64 = 1_000_000_000_000;
/// Maximum length of a command's text, in characters. The rest is cut off.
const COMMAND_CHARS_MAX: usize = 60;

/// The command in a log entry, converted to a command of the simulated store. `None` if that store has no
/// such command.
pub(in crate::cluster) fn command(entry: &[u8]) -> Option<Command> {
    let words = words(entry)?;
    let words: Vec<_> = words
        .iter()
        .map(|word| std::str::from_utf8(word).ok())
        .collect::<Option<_>>()?;
    let (name, rest) = words.split_first()?;
    let key = (*rest.first()?).to_owned();
    let number = |position: usize| rest.get(position)?.parse::<i64>().ok();
    Some(match (name.to_ascii_uppercase().as_str(), rest.len()) {
        ("SET", 2) => Command::Set {
            key,
            value: number(1)?,
        },
        ("INCR", 1) => Command::Add { key, amount: 1 },
        ("DECR", 1) => Command::Add { key, amount: -1 },
        ("INCRBY", 2) => Command::Add {
            key,
            amount: number(1)?,
        },
        ("DECRBY", 2) => Command::Add {
            key,
            amount: number(1)?.checked_neg()?,
        },
        ("DEL" | "UNLINK", 1) => Command::Delete { key },
        _ => return None,
    })
}

/// Returns `true` if a real node has written this log entry, not a simulated one.
pub(in crate::cluster) fn is_real(mut entry: &[u8]) -> bool {
    // The first version of a cluster is written before its clock starts.
    let is_version = matches!(body(entry), Some((RAISE_VERSION_TAG, [_, _, _, _])));
    let is_known = byte(&mut entry).is_some_and(|kind| ENTRY_TAGS.contains(&kind));
    is_known && number(&mut entry).is_some_and(|time| time > UNIX_MILLIS_MIN || time == 0 && is_version)
}

/// The command in a log entry as text. `None` if the entry is not a single command.
pub(super) fn text(entry: &[u8]) -> Option<String> {
    if let Some(command) = command(entry) {
        return Some(command.to_string());
    }
    let text = match words(entry) {
        Some(words) => {
            let words: Vec<_> = words.iter().map(|word| word.escape_ascii().to_string()).collect();
            words.join(" ")
        }
        None => plain_text(entry)?.replace(char::is_whitespace, " "),
    };
    Some(match text.char_indices().nth(COMMAND_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    })
}

/// The command of another state machine than the store, if it is text up to its end or its first zero byte.
fn plain_text(entry: &[u8]) -> Option<&str> {
    let command = match body(entry)? {
        (COMMAND_TAG, command) => command,
        (SESSION_TAG, request) => match Request::decode(request).ok()? {
            Request::Command { command, .. } => command,
            _ => return None,
        },
        _ => return None,
    };
    let text = std::str::from_utf8(command.split(|byte| *byte == 0).next()?).ok()?;
    let is_readable = |c: char| !c.is_control() || c.is_ascii_whitespace();
    // Many binary numbers begin with one readable byte and a zero.
    let is_long_enough = text.len() == command.len() || text.len() > 2;
    (is_long_enough && !text.trim().is_empty() && text.chars().all(is_readable)).then_some(text)
}

/// Returns what a log entry of a real node contains. `None` if the entry is invalid or from a later version.
pub(in crate::cluster) fn store_entry(entry: &[u8]) -> Option<StoreEntry> {
    Some(match *entry.first()? {
        0 if entry.iter().all(|byte| *byte == 0) => StoreEntry::Hidden,
        _ if !is_real(entry) => return None,
        _ if plain_text(entry).is_some() => StoreEntry::Command(text(entry)?),
        COMMAND_TAG => {
            let mut request = request(entry)?;
            match skip_id(&mut request)? {
                COMMAND_TAG => match words(entry)?[..] {
                    [SET_QUOTA, bytes] => StoreEntry::Quota(std::str::from_utf8(bytes).ok()?.parse().ok()?),
                    _ => StoreEntry::Command(text(entry)?),
                },
                TRANSACTION_TAG => StoreEntry::Transaction,
                TICK_TAG => StoreEntry::Time,
                COMPARE_TAG => StoreEntry::Comparison,
                _ => return None,
            }
        }
        SESSION_TAG => StoreEntry::Session,
        ANNOUNCE_MEMBER_TAG => StoreEntry::Member,
        RAISE_VERSION_TAG => StoreEntry::CommandVersion,
        _ => return None,
    })
}

/// Returns the request in a log entry, without the header that the node writes before it. If the same request
/// is submitted again, only the header changes. `None` if the entry contains no request.
pub(super) fn request(entry: &[u8]) -> Option<&[u8]> {
    body(entry).and_then(|(kind, body)| (kind == COMMAND_TAG).then_some(body))
}

/// Returns the kind of a log entry, and what follows its header.
fn body(mut rest: &[u8]) -> Option<(u8, &[u8])> {
    let kind = byte(&mut rest)?;
    // Skip the time, the node, its number of starts, and the number of the request.
    for _ in 0..4 {
        number(&mut rest)?;
    }
    Some((kind, rest))
}

/// Removes the id and the first byte of a request. Returns that byte.
fn skip_id(rest: &mut &[u8]) -> Option<u8> {
    let kind = byte(rest)?;
    if kind != AT_MOST_ONCE_TAG {
        return Some(kind);
    }
    let id = usize::try_from(number(rest)?).ok()?;
    rest.split_off(..id)?;
    byte(rest)
}

/// The name and the arguments of the command in a log entry. `None` if the entry is not a single command.
fn words(entry: &[u8]) -> Option<Vec<&[u8]>> {
    let mut rest = request(entry)?;
    if skip_id(&mut rest)? != COMMAND_TAG {
        return None;
    }
    let count = number(&mut rest)?;
    let words = (0..count)
        .map(|_| {
            let length = usize::try_from(number(&mut rest)?).ok()?;
            rest.split_off(..length)
        })
        .collect::<Option<Vec<_>>>()?;
    rest.is_empty().then_some(words)
}

fn byte(rest: &mut &[u8]) -> Option<u8> {
    rest.split_off_first().copied()
}

/// Reads a LEB128 number: seven bits in each byte, the lowest ones first.
fn number(rest: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..64).step_by(7) {
        let next = byte(rest)?;
        number |= u64::from(next & 0x7f) << shift;
        if next < 0x80 {
            return Some(number);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::{is_real, store_entry, text};
    use crate::cluster::view::StoreEntry;

    /// Returns a log entry of a real node that received this request in January 2027.
    fn entry(request: &[u8]) -> Vec<u8> {
        [&[1, 0x80, 0xb8, 0xa7, 0x92, 0xb5, 0x34, 2, 1, 7], request].concat()
    }

    #[test]
    fn displayed_command_omits_request_id() {
        let set = b"\x01\x03\x03SET\x01x\x015";
        assert_eq!(text(&entry(set)).as_deref(), Some("set x 5"));
        let once = [b"\x03\x07shell-7", &set[..]].concat();
        assert_eq!(text(&entry(&once)).as_deref(), Some("set x 5"));
        assert_eq!(text(&entry(b"\x03\xff\x01")), None);
    }

    #[test]
    fn log_entries_of_real_nodes_are_classified_by_kind() {
        let text = |text: &str| Some(StoreEntry::Command(text.to_owned()));
        for (request, name) in [
            (&b"\x01\x03\x03SET\x04name\x04anna"[..], text("SET name anna")),
            (b"\x02\x00\x00", Some(StoreEntry::Transaction)),
            (b"\x03\x01a\x02\x00\x00", Some(StoreEntry::Transaction)),
            (b"\x01\x02\x09SET-QUOTA\x042100", Some(StoreEntry::Quota(2_100))),
            (b"\x04", Some(StoreEntry::Time)),
            (b"\x05\x01\x09", Some(StoreEntry::Comparison)),
            (b"\x09", None),
            (b"DELETE\nFROM seats", text("DELETE FROM seats")),
            (b"free a seat\0\xff\x01", text("free a seat")),
            (b"A\0\0\0", None),
        ] {
            assert_eq!(store_entry(&entry(request)), name, "{request:?}");
        }
        assert_eq!(store_entry(&[0; 22]), Some(StoreEntry::Hidden));
        assert_eq!(store_entry(b"\x01\x00\x01"), None);
        let in_session = raft::sessions::Request::Command {
            client: raft::ClientId(1),
            serial: raft::Serial(1),
            acknowledged: raft::Serial(1),
            command: b"book 7",
        };
        let mut other = entry(&in_session.encode());
        other[0] = 2;
        assert_eq!(store_entry(&other), text("book 7"));
        let mut other = entry(b"x");
        for (kind, name) in [
            (2, StoreEntry::Session),
            (3, StoreEntry::Member),
            (4, StoreEntry::CommandVersion),
        ] {
            other[0] = kind;
            assert_eq!(store_entry(&other), Some(name));
        }
    }

    #[test]
    fn first_version_of_a_cluster_is_recognised_without_a_time() {
        let entry = b"\x04\x00\x02\x01\x81\x80\x80\x80\x80\x80\x80\x80\x80\x01\x03\x00\x00\x00";
        assert_eq!(store_entry(entry), Some(StoreEntry::CommandVersion));
        assert!(!is_real(&super::Command::parse("cas x 0 5").unwrap().encode()));
    }

    #[test]
    fn entry_of_a_real_node_is_recognised_by_its_kind_and_time() {
        assert!(is_real(&entry(b"\x04")));
        for other in [&b""[..], b"\x01\x00\x01", b"\x09\x80\xb8\xa7\x92\xb5\x34"] {
            assert!(!is_real(other), "{other:?}");
        }
    }
}
