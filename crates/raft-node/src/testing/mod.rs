//! Tests for your own state machine, storage and transport. Needs the feature `testing`, which belongs in
//! `[dev-dependencies]`.
//!
//! [`Simulation`] runs a state machine through faults. The `check_` functions test whether an implementation
//! keeps the rules of its trait. Call them from an ordinary `#[test]`.
//!
//! # What the tests cannot see
//!
//! All simulated nodes run in one process, and a state machine's database is not on the simulated disk. So these
//! bugs of a state machine pass:
//!
//! - It uses something that is the same in the whole test: today's date from `SystemTime`, the time zone, an
//!   environment variable, a file, or the version of a library. Take the time from
//!   [`Command::time_ms`](crate::Command::time_ms), and forbid the clock with clippy's `disallowed-methods`.
//! - `sync` does not reach the disk, or one call stores the change and the index in two transactions. Both show only
//!   if your [`reopen`](Simulation::reopen) loses transactions, as a power cut does.
//! - `restore` reads the whole snapshot first, and then stores it in several transactions.
//! - Without `reopen`: anything about what its database really stores.
//! - The bug is in a part of the state that is not compared, or needs a command that the test never sends.

#![allow(clippy::arithmetic_side_effects, reason = "the times are short, and fixed")]

pub(crate) mod replay;
pub(crate) mod state;
mod state_machine;
mod storage;
mod transport;

pub use crate::simulation::random::Random;
pub use crate::simulation::user::{Failure, Simulation};
pub use state_machine::{check_durable_state_machine, check_state_machine};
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
type CheckResult<T = ()> = Result<T, Box<dyn std::error::Error>>;

fn rule<T>(rule: &'static str, check: impl FnOnce() -> CheckResult<T>) -> Result<T, Violation> {
    check().map_err(|found| Violation {
        rule,
        found: found.to_string(),
    })
}

fn expect<T: fmt::Debug + PartialEq>(what: &str, found: &T, expected: &T) -> CheckResult {
    if found == expected {
        return Ok(());
    }
    let [found, expected] = [found, expected].map(|value| shortened(format_args!("{value:?}")));
    Err(format!("{what} is {found}, and should be {expected}").into())
}

/// Returns a command in words.
pub(crate) fn words<M: crate::StateMachine>(command: &[u8]) -> String {
    shortened(M::describe(command).unwrap_or_else(|| command.escape_ascii().to_string()))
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
