//! Texts for the panel that lists the Raft invariants.

use raft_sim::say;

pub fn invariants(count: usize) -> String {
    say!("{count} invariants", "{count} Invarianten")
}
