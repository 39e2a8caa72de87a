//! The boundary between the checks and the program under test.

use std::time::Duration;
use thiserror::Error;

/// Creates independent groups of nodes. Several are used at the same time.
pub trait Launch: Sync {
    fn nodes(&self) -> Box<dyn Nodes + '_>;
}

/// Copies of the program under test, numbered from 0. Dropping the value ends them.
pub trait Nodes {
    /// The time since this value was created.
    fn now(&self) -> Duration;

    /// Starts a node, after ending an earlier one with the same number.
    ///
    /// # Errors
    /// The program cannot be started.
    fn start(&mut self, node: usize) -> Result<(), Problem>;

    /// Writes a line to a node's standard input, without blocking.
    fn send(&mut self, node: usize, line: &str);

    /// Waits for the next output of any node. Returns `None` at the time `until`.
    ///
    /// # Errors
    /// The check must end.
    fn next(&mut self, until: Duration) -> Result<Option<(usize, Output)>, Problem>;

    /// Returns the last lines of a node's standard error, and how many it has written in all.
    fn stderr(&self, node: usize) -> (Vec<String>, u64);

    /// Returns the longest time since the previous call for which a line or a deadline had to wait for the checker.
    /// In virtual time, nothing has to.
    fn take_lateness(&mut self) -> Duration {
        Duration::ZERO
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    Line(String),
    /// A line that is too long to keep.
    LongLine,
    /// The node has ended, for example with "exit status: 1".
    Exit(String),
}

/// The reason why a program cannot be checked. A text ends with the program's last lines on standard error.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
#[non_exhaustive]
pub enum Problem {
    #[error("{0}")]
    Start(String),
    #[error("{0}")]
    Exit(String),
    #[error("{0}")]
    Output(String),
    #[error("{0}")]
    Flood(String),
    #[error("{0}")]
    Usage(String),
    #[error("the time limit has passed: raise it with --time-limit")]
    TimeLimit,
    #[error("interrupted")]
    Interrupted,
}
