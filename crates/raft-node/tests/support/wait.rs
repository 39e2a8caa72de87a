//! Waits for what happens on other threads.

use std::fmt::Display;
use std::time::{Duration, Instant};

/// How long a test waits for something that must happen.
pub(crate) const LIMIT: Duration = Duration::from_secs(30);

/// Repeats an attempt until it succeeds. Panics with its last error after [`LIMIT`].
#[track_caller]
pub(crate) fn retry<T, E: Display>(mut attempt: impl FnMut() -> Result<T, E>) -> T {
    let started = Instant::now();
    loop {
        match attempt() {
            Ok(result) => return result,
            Err(error) => assert!(started.elapsed() < LIMIT, "after {LIMIT:?}: {error}"),
        }
        std::thread::sleep(Duration::from_millis(5));
    }
}

#[track_caller]
pub(crate) fn eventually<T>(mut attempt: impl FnMut() -> Option<T>) -> T {
    retry(|| attempt().ok_or("the condition is not met"))
}

#[track_caller]
pub(crate) fn wait_until(mut is_met: impl FnMut() -> bool) {
    eventually(|| is_met().then_some(()));
}
