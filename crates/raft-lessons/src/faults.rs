//! Errors in a lesson file, each with its line and a suggested correction.

use std::fmt;

/// An error in a lesson file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {what}")]
pub struct Fault {
    /// The line number, from 1.
    pub line: usize,
    /// The problem, and how to fix it.
    pub what: String,
}

/// All errors in a lesson file, sorted by line. Never empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Faults(pub(crate) Vec<Fault>);

impl Faults {
    pub(crate) fn in_order(mut faults: Vec<Fault>) -> Self {
        faults.sort_by_cached_key(|fault| fault.line as u64);
        Self(faults)
    }

    /// Returns the errors, sorted by line.
    pub fn iter(&self) -> impl Iterator<Item = &Fault> {
        self.0.iter()
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, fault) in self.0.iter().enumerate() {
            if number > 0 {
                f.write_str("\n")?;
            }
            fault.fmt(f)?;
        }
        Ok(())
    }
}

impl std::error::Error for Faults {}
