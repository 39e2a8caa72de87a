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
    /// The text could mean any of these.
    Ambiguous(&'static [&'static str]),
    /// A value is compared with itself. The field has the names that may have been meant, if we know any.
    SameSides(&'static [&'static str]),
    /// A name without a receiver stands among names that have one.
    WhoseValue,
    /// The meaning depends on whether a program's log starts at 0, at 1, or with a dummy entry.
    LogStart,
    /// The meaning depends on whether a program counts the node itself, or on how it divides.
    OwnCount,
}

impl ParseError {
    pub(super) fn new(text: &str, (problem, span): (Problem, Range<usize>)) -> Self {
        let printable = |ch: char| {
            if ch.is_whitespace() {
                ' '
            } else if ch.is_control() {
                char::REPLACEMENT_CHARACTER
            } else {
                ch
            }
        };
        let found = text.get(span.clone()).unwrap_or_default();
        let found = found.chars().map(printable).collect();
        Self { span, found, problem }
    }
}

/// Writes the end of a question: “a”, “b” or “c”?
fn write_choices(f: &mut fmt::Formatter<'_>, mut choices: &[&str]) -> fmt::Result {
    while let [choice, rest @ ..] = choices {
        let after = match rest {
            [] => "?",
            [_] => " or ",
            _ => ", ",
        };
        write!(f, "“{choice}”{after}")?;
        choices = rest;
    }
    Ok(())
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
            Problem::Ambiguous(choices) => {
                write!(f, "does “{found}” mean ")?;
                write_choices(f, choices)
            }
            Problem::SameSides([]) => write!(f, "“{found}” compares a value with itself; change one side"),
            Problem::SameSides(choices) => {
                write!(f, "“{found}” compares a value with itself; should one side be ")?;
                write_choices(f, choices)
            }
            Problem::WhoseValue => write!(
                f,
                "is “{found}” the message’s value or the node’s? Say so as for the other names, for example with \
                 “args.” or “rf.”"
            ),
            Problem::LogStart => write!(
                f,
                "“{found}” depends on where your log starts; write it with this rule’s names, in which the log goes \
                 from “log[1]” to “log[myLastLogIndex]”"
            ),
            Problem::OwnCount => write!(
                f,
                "does “{found}” count the node itself? Write it with “nodes”, “votes” or “copies”, which do; “/” \
                 rounds down"
            ),
        }
    }
}

impl core::error::Error for ParseError {}
