//! Key-value store that the nodes replicate. Its values are integers, and its commands are set, add, delete
//! and compare-and-set.
//!
//! This module parses and encodes commands. `state_machine` runs them, `request` adds reads, and `replica`
//! adds client sessions. None of them depends on nodes or messages.

mod bytes;
mod replica;
mod request;
mod state_machine;
#[cfg(test)]
mod tests;

pub use crate::settings::COMMAND_BYTES_MAX;
pub use replica::{ApplyOutcome, DecodedEntry, Replica};
pub use request::ClientRequest;
pub use state_machine::{Answer, Machine};

use std::fmt;

/// Maximum length of a key in bytes.
pub const KEY_BYTES_MAX: usize = 64;
/// Key of commands that are typed without one.
pub(crate) const DEFAULT_KEY: &str = "x";

/// Command for the state machine: `set x 5`, `add x 2`, `delete x` or `cas x 5 7`. Without a key, it applies
/// to `x`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Command {
    /// Sets a key to a value.
    Set {
        /// The key to set, at most [`KEY_BYTES_MAX`] bytes long.
        key: String,
        /// The new value of the key.
        value: i64,
    },
    /// Adds a number to the value of a key. A missing key counts as 0.
    Add {
        /// The key whose value changes.
        key: String,
        /// The number to add, which may be negative.
        amount: i64,
    },
    /// Deletes a key. A missing key is not an error.
    Delete {
        /// The key to delete.
        key: String,
    },
    /// Compare-and-set: sets a key only if it has the expected value. Unlike a plain `set`, it gives a
    /// different answer when it is applied a second time.
    Cas {
        /// The key to compare and set.
        key: String,
        /// The value that the key must have.
        old: i64,
        /// The new value if the key has the value `old`.
        new: i64,
    },
}

/// An error in a typed command. The message explains how to correct it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CommandError {
    /// The text is empty, or has only spaces.
    #[error("the command is empty: write set x 5, add x 2, cas x 5 7, delete x or get x")]
    Empty,
    /// The text is longer than [`COMMAND_BYTES_MAX`].
    #[error("the command has {bytes} bytes; the limit is {most}")]
    TooLong {
        /// The length of the text in bytes.
        bytes: usize,
        /// Maximum length in bytes.
        most: u32,
    },
    /// The first word is not a command.
    #[error("there is no command {word:?}; use set, add, delete, cas or get")]
    UnknownWord {
        /// The first word, shortened.
        word: String,
    },
    /// A `set` or `add` has no number.
    #[error("{command} needs a number: write {command} 5 or {command} x 5")]
    NumberMissing {
        /// The first word of the command: `set` or `add`.
        command: &'static str,
    },
    /// `cas` has fewer than two numbers.
    #[error("cas needs the current number and the new one: write cas 5 7 or cas x 5 7")]
    NumbersMissing,
    /// A word is not a whole number that fits in 64 bits.
    #[error("values must be whole numbers (up to 18 digits), not {found:?}")]
    NotANumber {
        /// The word, shortened.
        found: String,
    },
    /// The key is longer than [`KEY_BYTES_MAX`].
    #[error("the key has {bytes} bytes; the limit is {most}")]
    KeyTooLong {
        /// The length of the key in bytes.
        bytes: usize,
        /// Maximum length in bytes.
        most: usize,
    },
    /// The key contains a control character.
    #[error("the key contains a control character: use letters, digits and symbols")]
    KeyUnprintable,
    /// The command has too many words.
    #[error("{rest:?} is one word too many for {command}")]
    TooMuch {
        /// The first word of the command, for example `get`.
        command: &'static str,
        /// The first extra word, shortened.
        rest: String,
    },
}

/// Shortens typed text for an error message.
fn shortened(text: &str) -> String {
    text.chars().take(24).collect()
}

/// Returns `true` if a word looks like a number, even an invalid one: it starts with a digit, or with a sign
/// and a digit.
fn is_number(text: &str) -> bool {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    digits.starts_with(|c: char| c.is_ascii_digit())
}

fn parse_number(text: &str) -> Result<i64, CommandError> {
    text.parse().map_err(|_| CommandError::NotANumber {
        found: shortened(text),
    })
}

fn parse_key(text: &str) -> Result<String, CommandError> {
    if text.len() > KEY_BYTES_MAX {
        return Err(CommandError::KeyTooLong {
            bytes: text.len(),
            most: KEY_BYTES_MAX,
        });
    }
    if text.chars().any(char::is_control) {
        return Err(CommandError::KeyUnprintable);
    }
    Ok(text.to_owned())
}

const SET_TAG: u8 = 1;
const ADD_TAG: u8 = 2;
const DELETE_TAG: u8 = 3;
const CAS_TAG: u8 = 4;

impl Command {
    /// The key that the command applies to.
    #[must_use]
    pub fn key(&self) -> &str {
        match self {
            Self::Set { key, .. } | Self::Add { key, .. } | Self::Delete { key } | Self::Cas { key, .. } => {
                key
            }
        }
    }

    /// Parses a typed command.
    ///
    /// # Errors
    /// Returns an error that explains how to correct the command.
    pub fn parse(text: &str) -> Result<Self, CommandError> {
        if text.len() > COMMAND_BYTES_MAX as usize {
            return Err(CommandError::TooLong {
                bytes: text.len(),
                most: COMMAND_BYTES_MAX,
            });
        }
        let mut words = text.split_whitespace();
        let word = words.next().ok_or(CommandError::Empty)?;
        // Phones capitalize the first word of a line.
        let command = match word.to_ascii_lowercase().as_str() {
            "set" => "set",
            "add" => "add",
            "delete" => "delete",
            "cas" => return Self::parse_cas(words),
            _ => {
                return Err(CommandError::UnknownWord {
                    word: shortened(word),
                });
            }
        };
        let (first, second) = (words.next(), words.next());
        let too_much = |rest: &str| CommandError::TooMuch {
            command,
            rest: shortened(rest),
        };
        if let Some(rest) = words.next() {
            return Err(too_much(rest));
        }
        if command == "delete" {
            return match second {
                Some(rest) => Err(too_much(rest)),
                None => Ok(Self::Delete {
                    key: parse_key(first.unwrap_or(DEFAULT_KEY))?,
                }),
            };
        }
        let (key, number) = match (first, second) {
            (None, _) => return Err(CommandError::NumberMissing { command }),
            (Some(key), None) if !is_number(key) => return Err(CommandError::NumberMissing { command }),
            (Some(number), None) => (DEFAULT_KEY, number),
            (Some(key), Some(number)) => (key, number),
        };
        let (key, number) = (parse_key(key)?, parse_number(number)?);
        Ok(if command == "set" {
            Self::Set { key, value: number }
        } else {
            Self::Add { key, amount: number }
        })
    }

    /// Parses the words after `cas`: an optional key and two numbers.
    fn parse_cas<'a>(words: impl Iterator<Item = &'a str>) -> Result<Self, CommandError> {
        let words: Vec<_> = words.take(4).collect();
        let (key, old, new) = match words.as_slice() {
            [] | [_] => return Err(CommandError::NumbersMissing),
            // One of the two numbers is missing after the key.
            [key, _] if key.parse::<i64>().is_err() => return Err(CommandError::NumbersMissing),
            [old, new] => (DEFAULT_KEY, *old, *new),
            [key, old, new] => (*key, *old, *new),
            [_, _, _, rest, ..] => {
                return Err(CommandError::TooMuch {
                    command: "cas",
                    rest: shortened(rest),
                });
            }
        };
        Ok(Self::Cas {
            key: parse_key(key)?,
            old: parse_number(old)?,
            new: parse_number(new)?,
        })
    }

    /// Encodes the command for the log: a tag, its numbers (little-endian), then the key.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let (tag, key, numbers) = match self {
            Self::Set { key, value } => (SET_TAG, key, [Some(value), None]),
            Self::Add { key, amount } => (ADD_TAG, key, [Some(amount), None]),
            Self::Delete { key } => (DELETE_TAG, key, [None, None]),
            Self::Cas { key, old, new } => (CAS_TAG, key, [Some(old), Some(new)]),
        };
        let mut bytes = vec![tag];
        for number in numbers.into_iter().flatten() {
            bytes.extend_from_slice(&number.to_le_bytes());
        }
        bytes.extend_from_slice(key.as_bytes());
        bytes
    }

    /// Decodes the output of [`Command::encode`]. Returns `None` for other bytes.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (tag, rest) = bytes.split_first()?;
        let number = |rest: &'_ [u8]| rest.first_chunk::<8>().map(|number| i64::from_le_bytes(*number));
        let (old, number, key) = match *tag {
            SET_TAG | ADD_TAG => (0, number(rest)?, rest.get(8..)?),
            DELETE_TAG => (0, 0, rest),
            CAS_TAG => (number(rest)?, number(rest.get(8..)?)?, rest.get(16..)?),
            _ => return None,
        };
        let key = std::str::from_utf8(key)
            .ok()
            .filter(|key| !key.is_empty() && key.len() <= KEY_BYTES_MAX)?;
        let key = key.to_owned();
        Some(match *tag {
            SET_TAG => Self::Set { key, value: number },
            ADD_TAG => Self::Add { key, amount: number },
            CAS_TAG => Self::Cas {
                key,
                old,
                new: number,
            },
            _ => Self::Delete { key },
        })
    }
}

/// The text always includes the key: `set x 5`, even if the user typed `set 5`.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (word, key, numbers) = match self {
            Self::Set { key, value } => ("set", key, [Some(value), None]),
            Self::Add { key, amount } => ("add", key, [Some(amount), None]),
            Self::Delete { key } => ("delete", key, [None, None]),
            Self::Cas { key, old, new } => ("cas", key, [Some(old), Some(new)]),
        };
        write!(f, "{word} {key}")?;
        numbers
            .into_iter()
            .flatten()
            .try_for_each(|number| write!(f, " {number}"))
    }
}
