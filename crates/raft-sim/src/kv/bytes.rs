//! Binary encoding of the state machine and its answers, for snapshots and for the answers that sessions
//! store. Decoding returns `None` for invalid bytes and never panics.

use super::{Answer, Machine};
use crate::fingerprint::hash_bytes;
use raft::random::mix;

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn byte(&mut self) -> Option<u8> {
        let (first, rest) = self.0.split_first()?;
        self.0 = rest;
        Some(*first)
    }

    fn number(&mut self) -> Option<i64> {
        let (number, rest) = self.0.split_first_chunk::<8>()?;
        self.0 = rest;
        Some(i64::from_le_bytes(*number))
    }

    fn text(&mut self) -> Option<String> {
        let length = usize::from(self.byte()?);
        let (text, rest) = self.0.split_at_checked(length)?;
        self.0 = rest;
        String::from_utf8(text.to_vec()).ok()
    }

    fn end<T>(self, value: T) -> Option<T> {
        self.0.is_empty().then_some(value)
    }
}

/// Writes the length of a string, then the string. One byte is enough for the length, because a key has at
/// most [`super::KEY_BYTES_MAX`] bytes.
fn put_text(bytes: &mut Vec<u8>, text: &str) {
    let length = u8::try_from(text.len()).unwrap_or(u8::MAX);
    bytes.push(length);
    bytes.extend_from_slice(text.as_bytes().get(..usize::from(length)).unwrap_or_default());
}

const VALUE_TAG: u8 = 1;
const DELETED_TAG: u8 = 2;
const NOT_THERE_TAG: u8 = 3;
const OVERFLOW_TAG: u8 = 4;
const IGNORED_TAG: u8 = 5;
const MISSING_TAG: u8 = 6;
const UNEQUAL_TAG: u8 = 7;

impl Answer {
    /// Tag, key and optional number of the answer.
    fn parts(&self) -> (u8, &str, Option<i64>) {
        match self {
            Self::Value { key, value } => (VALUE_TAG, key, Some(*value)),
            Self::Deleted { key, existed: true } => (DELETED_TAG, key, None),
            Self::Deleted { key, existed: false } => (NOT_THERE_TAG, key, None),
            Self::Overflow { key, value } => (OVERFLOW_TAG, key, Some(*value)),
            Self::Missing { key } => (MISSING_TAG, key, None),
            Self::Unequal { key, value } => (UNEQUAL_TAG, key, Some(*value)),
            Self::Ignored => (IGNORED_TAG, "", None),
        }
    }

    /// Hash of the answer, for comparisons. Different answers have different hashes, except for rare
    /// collisions.
    pub(crate) fn hash(&self) -> u64 {
        let (tag, key, number) = self.parts();
        let number = number.unwrap_or_default().cast_unsigned();
        hash_bytes(mix(u64::from(tag), number), key.as_bytes())
    }

    /// Encodes the answer: a tag, the key, then the number if there is one (little-endian).
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let (tag, key, number) = self.parts();
        let mut bytes = vec![tag];
        put_text(&mut bytes, key);
        if let Some(number) = number {
            bytes.extend_from_slice(&number.to_le_bytes());
        }
        bytes
    }

    /// Decodes the output of [`Answer::encode`]. Returns `None` for other bytes.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let mut reader = Reader(bytes);
        let (tag, key) = (reader.byte()?, reader.text()?);
        let answer = match tag {
            VALUE_TAG => Self::Value {
                key,
                value: reader.number()?,
            },
            DELETED_TAG => Self::Deleted { key, existed: true },
            NOT_THERE_TAG => Self::Deleted { key, existed: false },
            OVERFLOW_TAG => Self::Overflow {
                key,
                value: reader.number()?,
            },
            MISSING_TAG => Self::Missing { key },
            UNEQUAL_TAG => Self::Unequal {
                key,
                value: reader.number()?,
            },
            IGNORED_TAG if key.is_empty() => Self::Ignored,
            _ => return None,
        };
        reader.end(answer)
    }
}

impl Machine {
    /// Encodes the whole state: the key of the latest command, then each key with its value.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        put_text(&mut bytes, self.latest.as_deref().unwrap_or_default());
        for (key, value) in self.values.iter() {
            put_text(&mut bytes, key);
            bytes.extend_from_slice(&value.to_le_bytes());
        }
        bytes
    }

    /// Decodes the output of [`Machine::to_bytes`]. Returns `None` for other bytes.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let mut reader = Reader(bytes);
        let latest = Some(reader.text()?).filter(|key| !key.is_empty());
        let mut machine = Self {
            latest,
            ..Self::default()
        };
        while !reader.0.is_empty() {
            let (key, value) = (reader.text()?, reader.number()?);
            machine.insert(key, value);
        }
        Some(machine)
    }
}
