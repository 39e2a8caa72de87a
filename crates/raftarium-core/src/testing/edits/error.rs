//! Why a text is no expression for a rule.

use super::{Expression, Type};
use alloc::string::String;
use core::fmt;
use core::ops::Range;

/// The first mistake in the text of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ParseError {
    /// The place of the mistake, in bytes. It is empty if something is missing at the end.
    pub span: Range<usize>,
    /// The text at that place, on one line and without control characters.
    pub found: String,
    /// What is wrong.
    pub problem: Problem,
}

/// The kind of a [`ParseError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Problem {
    /// The text has more than [`Expression::BYTES_MAX`] bytes.
    TooLong,
    /// It is nested more than [`Expression::DEPTH_MAX`] times.
    TooDeep,
    /// A number does not fit 63 bits.
    NumberTooLarge,
    /// The rule does not know this word or sign. The field is what was probably meant.
    Unknown(Option<&'static str>),
    /// A name or a number is missing.
    ValueExpected,
    /// A complete expression is followed by something that cannot continue it.
    OperatorExpected,
    /// This text is missing.
    Expected(&'static str),
    /// A part has the wrong type.
    WrongType {
        /// The type of the part.
        found: Type,
        /// The type that its place needs.
        needed: Type,
    },
}

impl Type {
    const fn words(self) -> &'static str {
        match self {
            Self::Number => "a number",
            Self::Bool => "true or false",
            Self::Node => "a node",
            Self::Rpc => "a kind of message",
            Self::None => "no value",
        }
    }
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let found = &self.found;
        match self.problem {
            Problem::TooLong => write!(f, "a rule can have at most {} characters", Expression::BYTES_MAX),
            Problem::TooDeep => write!(f, "a rule can be nested at most {} times", Expression::DEPTH_MAX),
            Problem::NumberTooLarge => write!(f, "the number “{found}” is too large"),
            Problem::Unknown(Some(meant)) => {
                write!(f, "this rule does not know “{found}”; did you mean “{meant}”?")
            }
            Problem::Unknown(None) => write!(f, "this rule does not know “{found}”"),
            Problem::ValueExpected if found.is_empty() => {
                f.write_str("a name or a number is missing at the end")
            }
            Problem::ValueExpected => write!(f, "a name or a number is missing before “{found}”"),
            Problem::OperatorExpected => {
                write!(
                    f,
                    "“{found}” cannot stand here; join conditions with “and” or “or”"
                )
            }
            Problem::Expected(text) if found.is_empty() => write!(f, "“{text}” is missing at the end"),
            Problem::Expected(text) => write!(f, "“{text}” is missing before “{found}”"),
            Problem::WrongType { found: is, needed } => {
                write!(
                    f,
                    "“{found}” is {}, but {} is needed here",
                    is.words(),
                    needed.words()
                )
            }
        }
    }
}

impl core::error::Error for ParseError {}
