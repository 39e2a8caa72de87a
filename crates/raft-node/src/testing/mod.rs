//! Tests for your own state machine, storage and transport. Needs the feature `testing`, which belongs in
//! `[dev-dependencies]`.
//!
//! [`Simulation`] runs a state machine through faults. The three `check_` functions test whether an implementation
//! keeps the rules of its trait. Call them from an ordinary `#[test]`.

#![allow(clippy::arithmetic_side_effects, reason = "the times are short, and fixed")]

mod state_machine;
mod storage;
mod transport;

pub use crate::simulation::random::Random;
pub use crate::simulation::user::{Failure, Simulation};
pub use state_machine::check_state_machine;
pub use storage::check_storage;
pub use transport::check_transport;

use std::fmt;

/// A rule of a trait that an implementation has broken. `Debug` and `Display` both print a sentence.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[error("{rule}: {found}")]
#[non_exhaustive]
pub struct Violation {
    pub rule: &'static str,
    /// What happened instead.
    pub found: String,
}

impl fmt::Debug for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The result of a check of one rule.
type Checked<T = ()> = Result<T, Box<dyn std::error::Error>>;

fn rule<T>(rule: &'static str, check: impl FnOnce() -> Checked<T>) -> Result<T, Violation> {
    check().map_err(|found| Violation {
        rule,
        found: found.to_string(),
    })
}

fn expect<T: fmt::Debug + PartialEq>(what: &str, found: &T, expected: &T) -> Checked {
    if found == expected {
        return Ok(());
    }
    let [found, expected] = [found, expected].map(|value| shortened(format_args!("{value:?}")));
    Err(format!("{what} is {found}, and should be {expected}").into())
}

/// Cuts a long command, answer or state off.
pub(crate) fn shortened(text: impl fmt::Display) -> String {
    const CHARACTERS_MAX: usize = 600;
    let text = text.to_string();
    match text.char_indices().nth(CHARACTERS_MAX) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}
