//! Fingerprint of a run: runs with equal fingerprints had the same events.
//!
//! It covers deliveries, completed writes, applied entries, snapshots, stops and starts, and each node's
//! role, term, vote, commit index and applied index, all encoded as rows of 64-bit words. Descriptions of
//! events are not included, so rewording them does not change a fingerprint. Each word `w` replaces the
//! fingerprint `f` by `raft::random::mix(f, w)`: the SplitMix64 finalizer of `f + G * (w + 1)`, where `G` is
//! the increment of SplitMix64.

use raft::random::mix;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// Hash of everything that has happened in a run so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fingerprint(pub u64);

impl Fingerprint {
    /// Fingerprint before the first event: the ASCII letters `RAFTARIA`.
    pub const START: Self = Self(0x5241_4654_4152_4941);

    pub(crate) fn word(&mut self, word: u64) {
        self.0 = mix(self.0, word);
    }

    /// Adds a row of words, preceded by its tag.
    pub(crate) fn row<const N: usize>(&mut self, tag: Tag, words: [u64; N]) {
        self.word(tag as u64);
        for word in words {
            self.word(word);
        }
    }
}

/// The kind of a row. The comment on each variant lists the numbers in its row. The numbers of the variants
/// are part of the encoding: never change or reuse one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub(crate) enum Tag {
    /// A message was delivered: instant, from, to, count, kind.
    Delivery = 1,
    /// Writes were completed: instant, node, last write, term and index of the last entry on disk.
    Flush = 2,
    /// A node's state changed: node, role, term, vote, commit index, applied index.
    Node = 3,
    /// A node applied entries: node, last index, chained hash of everything it has applied.
    Apply = 4,
    /// A node stopped: instant, node, number of lost writes.
    Stop = 5,
    /// A node started: instant, node, incarnation, term.
    Start = 6,
    /// A node saved a snapshot: instant, node, index, chained hash of the entries that it covers.
    Snapshot = 7,
}

/// Extends the chained hash of all earlier entries by one entry. Logs with equal hashes are equal.
#[must_use]
pub(crate) fn chain(before: u64, term: raft::Term, payload: raft::Payload<'_>) -> u64 {
    let hash = mix(before, term.0);
    let (kind, bytes) = match payload {
        raft::Payload::Blank => return mix(hash, 0),
        raft::Payload::Command(bytes) => (1, bytes),
        raft::Payload::Configuration(bytes) => (2, bytes),
        // For an unknown kind of payload, only the entry's term and its position in the log affect the hash,
        // not the content.
        _ => return mix(hash, 3),
    };
    hash_bytes(mix(hash, kind), bytes)
}

/// Hashes bytes together with their length.
#[must_use]
pub(crate) fn hash_bytes(before: u64, bytes: &[u8]) -> u64 {
    let mut hash = mix(before, bytes.len() as u64);
    let mut words = bytes.chunks_exact(8);
    for word in &mut words {
        hash = mix(
            hash,
            word.iter()
                .rev()
                .fold(0, |value, byte| value << 8 | u64::from(*byte)),
        );
    }
    mix(
        hash,
        words
            .remainder()
            .iter()
            .rev()
            .fold(0, |value, byte| value << 8 | u64::from(*byte)),
    )
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// Serializes 64 bits as 16 hexadecimal digits, because JavaScript numbers hold only 53 bits.
pub(crate) mod hex {
    use super::{Deserialize, Deserializer, Serializer};

    pub(crate) fn serialize<S: Serializer>(number: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{number:016x}"))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        let text = std::borrow::Cow::<'de, str>::deserialize(deserializer)?;
        parse(&text).ok_or_else(|| {
            serde::de::Error::custom(format_args!("{:?} is not 1 to 16 hexadecimal digits", &*text))
        })
    }

    pub(crate) fn parse(text: &str) -> Option<u64> {
        let right = (1..=16).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        right.then(|| u64::from_str_radix(text, 16).ok()).flatten()
    }
}

impl Serialize for Fingerprint {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Fingerprint {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        hex::deserialize(deserializer).map(Self).map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{Payload, Term};

    #[test]
    fn fingerprint_encoding_is_stable() {
        let mut fingerprint = Fingerprint::START;
        fingerprint.row(Tag::Delivery, [1, 2, 3]);
        assert_eq!(fingerprint.to_string(), "99e6bf9cc3831b97");
        assert_eq!(
            chain(7, Term(3), Payload::Command(b"set x 5!!")),
            3_565_721_277_257_407_297
        );
    }

    #[test]
    fn entry_hash_depends_on_every_part_of_the_entry() {
        let of = |before, term, payload| chain(before, Term(term), payload);
        let all = [
            of(0, 1, Payload::Command(b"a")),
            of(1, 1, Payload::Command(b"a")),
            of(0, 2, Payload::Command(b"a")),
            of(0, 1, Payload::Command(b"b")),
            of(0, 1, Payload::Command(b"a\0")),
            of(0, 1, Payload::Command(b"")),
            of(0, 1, Payload::Blank),
            of(0, 1, Payload::Command(b"12345678")),
            of(0, 1, Payload::Command(b"123456789")),
            of(0, 1, Payload::Configuration(b"a")),
            of(0, 1, Payload::Configuration(b"b")),
        ];
        for (position, one) in all.iter().enumerate() {
            assert!(all[position + 1..].iter().all(|other| other != one), "{position}");
        }
    }

    #[test]
    fn fingerprint_is_serialized_as_sixteen_hex_digits() {
        let json = serde_json::to_string(&Fingerprint(0xab)).unwrap();
        assert_eq!(json, "\"00000000000000ab\"");
        assert_eq!(
            serde_json::from_str::<Fingerprint>(&json).unwrap(),
            Fingerprint(0xab)
        );
        for wrong in ["\"\"", "\"+1\"", "\"00000000000000000\"", "\"g\"", "7"] {
            assert!(serde_json::from_str::<Fingerprint>(wrong).is_err(), "{wrong}");
        }
    }
}
