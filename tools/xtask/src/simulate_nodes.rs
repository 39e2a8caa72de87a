//! `cargo xtask simulate-nodes`: runs whole nodes through faults in simulation, for more seeds than the daily
//! tests do.

use crate::args::Args;
use crate::failure::Failure;
use crate::shell;

/// The crates in which a run spends its time. Overflow checks and assertions stay on.
const OPTIMIZED: [&str; 7] = [
    "raft-node",
    "raftarium-core",
    "tokio",
    "imbl",
    "prost",
    "bytes",
    "crc32c",
];

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let seeds = args.value("--seeds")?.unwrap_or_else(|| "0..10000".to_owned());
    args.finish()?;
    let is_number = |text: &str| text.parse::<u64>().is_ok();
    if !seeds
        .split_once("..")
        .is_some_and(|(first, end)| is_number(first) && is_number(end))
    {
        return Err(Failure::usage(
            format!("`{seeds}` is not a range of seeds"),
            "It must look like 0..1000, which ends with seed 999.",
        ));
    }
    let mut cargo = shell::command("cargo");
    cargo.args([
        "test",
        "--quiet",
        "--package",
        "raft-node",
        "--features",
        "server",
        "--lib",
    ]);
    for package in OPTIMIZED {
        cargo.arg(format!("--config=profile.dev.package.{package}.opt-level=3"));
    }
    cargo.args(["simulated_clusters", "--", "--nocapture"]);
    cargo.env("RAFTARIUM_SEEDS", seeds);
    shell::run(cargo)
}
