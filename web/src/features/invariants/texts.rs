//! Texts for the panel that lists the Raft invariants.

use raft_narration::say;

pub fn invariants(count: usize) -> String {
    say!("{count} invariants", "{count} Invarianten")
}
