//! `cargo xtask simulate-nodes`: runs whole nodes through faults in simulation, for more seeds than the tests do.

use anyhow::{Result, ensure};

use crate::shell::cmd;

/// The crates in which a run spends its time. Overflow checks and assertions stay on.
const OPTIMIZED_CRATES: [&str; 7] = [
    "raft-node",
    "raftarium-core",
    "tokio",
    "imbl",
    "prost",
    "bytes",
    "crc32c",
];

pub(crate) fn run(seeds: Option<&str>) -> Result<()> {
    let seeds = seeds.unwrap_or("0..10000");
    let is_number = |text: &str| text.parse::<u64>().is_ok();
    ensure!(
        seeds
            .split_once("..")
            .is_some_and(|(first, end)| is_number(first) && is_number(end)),
        "`{seeds}` is not a range of seeds. It must look like 0..1000, which ends with seed 999"
    );
    let config =
        OPTIMIZED_CRATES.map(|package| format!("--config=profile.dev.package.{package}.opt-level=3"));
    let test = cmd!(
        "cargo test --quiet --package raft-node --features scripts --lib {config...} simulated_clusters -- --nocapture"
    );
    Ok(test.env("RAFTARIUM_SEEDS", seeds).run()?)
}
