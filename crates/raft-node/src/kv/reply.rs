//! Replies of the key-value store, and their encoding.

use crate::entry::{read_number, write_number};

/// A reply. The variants are the types of the Redis protocol.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// `OK`, or another short word.
    Word(&'static str),
    Number(i64),
    /// Bytes, such as a value.
    Bytes(Vec<u8>),
    /// A missing value, such as that of a key that does not exist.
    Nothing,
    /// Several replies, such as those of a transaction.
    List(Vec<Reply>),
    /// An error message. It begins with a word in capitals, as Redis clients expect.
    Error(String),
}

const STATUS_WORDS: [&str; 5] = ["OK", "string", "none", "PONG", "QUEUED"];

impl Reply {
    pub const OK: Self = Self::Word("OK");

    /// Encodes the reply. [`submit`](crate::Node::submit) returns these bytes as the answer to a command.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.encode_to(&mut bytes);
        bytes
    }

    fn encode_to(&self, bytes: &mut Vec<u8>) {
        let mut write_with_length = |kind: u8, part: &[u8]| {
            bytes.push(kind);
            write_number(part.len() as u64, bytes);
            bytes.extend_from_slice(part);
        };
        match self {
            Self::Word(word) => write_with_length(b'+', word.as_bytes()),
            Self::Bytes(value) => write_with_length(b'$', value),
            Self::Error(text) => write_with_length(b'-', text.as_bytes()),
            Self::Number(number) => {
                bytes.push(b':');
                bytes.extend(number.to_le_bytes());
            }
            Self::Nothing => bytes.push(b'_'),
            Self::List(replies) => {
                bytes.push(b'*');
                write_number(replies.len() as u64, bytes);
                replies.iter().for_each(|reply| reply.encode_to(bytes));
            }
        }
    }

    /// Decodes the output of [`Reply::encode`]. Returns an error reply if the bytes are invalid.
    #[must_use]
    pub fn decode(mut bytes: &[u8]) -> Self {
        Self::read(&mut bytes).unwrap_or_else(|| Self::Error("ERR the answer is damaged".to_owned()))
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let kind = *bytes.split_off_first()?;
        let mut part = || {
            let length = usize::try_from(read_number(bytes)?).ok()?;
            bytes.split_off(..length)
        };
        Some(match kind {
            b'+' => {
                let word = part()?;
                Self::Word(STATUS_WORDS.into_iter().find(|known| known.as_bytes() == word)?)
            }
            b'$' => Self::Bytes(part()?.to_vec()),
            b'-' => Self::Error(String::from_utf8_lossy(part()?).into_owned()),
            b':' => Self::Number(i64::from_le_bytes(bytes.split_off(..8)?.try_into().ok()?)),
            b'_' => Self::Nothing,
            b'*' => {
                let count = read_number(bytes)?;
                Self::List((0..count).map(|_| Self::read(bytes)).collect::<Option<_>>()?)
            }
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_value_reply_is_the_same_after_encoding_and_decoding() {
        let reply = Reply::List(vec![
            Reply::OK,
            Reply::Number(-5),
            Reply::Bytes(vec![0, 255, 10]),
            Reply::Nothing,
            Reply::List(Vec::new()),
            Reply::Error("ERR no".to_owned()),
        ]);
        let bytes = reply.encode();
        assert_eq!(Reply::decode(&bytes), reply);
        for end in 0..bytes.len() {
            assert!(
                matches!(Reply::decode(&bytes[..end]), Reply::Error(_)),
                "{end} bytes"
            );
        }
    }
}
