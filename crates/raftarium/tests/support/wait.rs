//! Waits for what happens in other processes.

use std::time::{Duration, Instant};

/// Repeats a check until it succeeds. Returns `false` if that takes longer than `limit`.
#[must_use]
pub(crate) fn within(limit: Duration, mut is_met: impl FnMut() -> bool) -> bool {
    let started = Instant::now();
    while !is_met() {
        if started.elapsed() > limit {
            return false;
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    true
}
