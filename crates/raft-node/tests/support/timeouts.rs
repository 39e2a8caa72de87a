//! Election timeouts for tests.

use raft::{Config, Micros};

const STEADY_TIMEOUT_MS: u64 = 3_000;

/// For a test that an unplanned election would break: the leader outlasts a stall of the machine.
pub(crate) fn steady(config: &mut Config) {
    set(config, STEADY_TIMEOUT_MS);
}

/// Undoes [`steady`], for a test that waits for an election. Other timeouts stay as they are.
pub(crate) fn quick(config: &mut Config) {
    if config.election_timeout_min == Micros::from_millis(STEADY_TIMEOUT_MS) {
        set(config, 150);
    }
}

/// Sets the shortest election timeout, and twice that as the longest.
pub(crate) fn set(config: &mut Config, timeout_ms: u64) {
    config.election_timeout_min = Micros::from_millis(timeout_ms);
    config.election_timeout_max = Micros::from_millis(2 * timeout_ms);
}
