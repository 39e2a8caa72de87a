//! Decides whether the checker was too late to judge a program's progress.
//!
//! On a busy machine, messages wait for the checker while the program's timers run. A correct Raft then holds one election
//! after another, and confirms nothing.

use std::time::Duration;

/// Follows a sentence about what the program has failed to do. It has no number, so that a report can group its exams.
pub(crate) const EXCUSE: &str =
    "But the checker itself was late, which can be the cause. Check again when the machine is less busy.";

/// The measured election timeout may itself be too long because the checker was late.
const TOLERANCE_MAX: Duration = Duration::from_millis(100);

/// `timeout` is the measured election timeout, which can be twice the shortest one. A request and its reply must fit
/// into that.
pub(crate) fn matters(lateness: Duration, timeout: Duration) -> bool {
    lateness > (timeout / 4).min(TOLERANCE_MAX)
}
