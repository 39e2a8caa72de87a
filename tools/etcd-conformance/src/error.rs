//! Errors while reading test data.

use std::error::Error;
use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

#[derive(Debug)]
#[non_exhaustive]
pub enum ConformanceError {
    Read {
        path: PathBuf,
        source: io::Error,
    },
    NotText {
        path: PathBuf,
        /// Line number of the first byte that is not valid UTF-8, counted from 1.
        line: usize,
    },
    /// The directory contains no test data.
    Empty {
        path: PathBuf,
    },
    Syntax {
        path: PathBuf,
        /// Line number, counted from 1.
        line: usize,
        why: SyntaxError,
    },
}

/// A syntax error in a line of test data.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SyntaxError {
    /// A command has no `----` after it.
    NoSeparator,
    /// The output begins with two lines `----`, but does not end with two.
    UnclosedOutput,
    UnbalancedParenthesis,
    /// An argument is not a name, `name=value` or `name=(value,...)`.
    Argument {
        found: String,
    },
    /// The last line ends with a backslash, but there is no next line that could continue it.
    TrailingBackslash,
}

impl ConformanceError {
    pub(crate) fn read(path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_path_buf();
        move |source| Self::Read { path, source }
    }
}

impl fmt::Display for ConformanceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read { path, source } => write!(f, "cannot read {}: {source}", path.display()),
            Self::NotText { path, line } => {
                write!(f, "{}:{line}: this is not valid UTF-8", path.display())
            }
            Self::Empty { path } => write!(
                f,
                "{} contains no test data: it needs files that end in .txt",
                path.display()
            ),
            Self::Syntax { path, line, why } => write!(f, "{}:{line}: {why}", path.display()),
        }
    }
}

impl Error for ConformanceError {}

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoSeparator => f.write_str("there is no `----` after this command"),
            Self::UnclosedOutput => {
                f.write_str("the output begins with two lines `----`, but does not end with two")
            }
            Self::UnbalancedParenthesis => f.write_str("there is no `)` for this `(`"),
            Self::Argument { found } => {
                write!(
                    f,
                    "`{found}` is not an argument; it must be NAME, NAME=VALUE or NAME=(VALUE,...)"
                )
            }
            Self::TrailingBackslash => f.write_str("the last line ends with `\\`, which continues it"),
        }
    }
}

impl Error for SyntaxError {}
