//! Election timeouts for `Node::reconfigure`, shared by the test programs.

use raft::{Config, Micros};

const STEADY: Micros = Micros::from_millis(3_000);

/// For a test that an unplanned election would break: the leader outlasts a stall of the machine.
pub(crate) fn steady(config: &mut Config) {
    config.election_timeout_min = STEADY;
    config.election_timeout_max = Micros::from_millis(6_000);
}

/// Undoes [`steady`], for a test that waits for an election. Other timeouts stay as they are.
#[allow(dead_code, reason = "not every test program needs it")]
pub(crate) fn quick(config: &mut Config) {
    if config.election_timeout_min == STEADY {
        config.election_timeout_min = Micros::from_millis(150);
        config.election_timeout_max = Micros::from_millis(300);
    }
}
