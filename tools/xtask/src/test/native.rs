//! The stages that run Rust tests natively. All of them use `cargo test`, so the tests of a program share one process.

use std::thread;

use anyhow::Result;
use xshell::Cmd;

use super::output::run_checked;
use crate::shell::{cmd, root, sh};
use crate::tools::system;

const FIRST_TIER_CRATES: [&str; 7] = [
    "raftarium-core",
    "raft-tape",
    "raft-sim",
    "raft-lessons",
    "raftarium-finder",
    "raft-lab",
    "raftarium-tests",
];

/// The stage `ignored` runs every ignored test but these.
const NOT_IN_IGNORED_STAGE: [&str; 7] = [
    // They write files of the repository.
    "write_example_inputs",
    "generate_missing_links_to_runs_for_current_core_version",
    // They print figures, and check nothing.
    "measure_cost_of_recording_a_tape",
    "survey_of_all_rules",
    // The stage `etcd` runs them, after it has cloned their data.
    "quorum_and_membership_tables_match_results_of_etcd",
    "scripts_match_etcds_results_except_for_intended_differences",
    "wrong_expectation_fails_even_in_scripts_with_intended_differences",
];

fn cargo_test(options: &str) -> Cmd<'static> {
    cmd!("cargo test --locked --no-fail-fast").args(options.split_whitespace())
}

/// Without optimisation, these crates compile in a quarter of the time, and run four times as long.
const UNOPTIMISED: [&str; 2] = [
    "--config=profile.dev.package.raftarium-core.opt-level=0",
    "--config=profile.dev.package.raft-sim.opt-level=0",
];

/// Uses the build of the first tier, which is made to be quick from nothing.
fn first_tier(targets: &str) -> Cmd<'static> {
    let packages = FIRST_TIER_CRATES.map(|name| format!("--package={name}"));
    let tests = cargo_test(targets).args(packages).args(UNOPTIMISED);
    tests
        .args(["--no-default-features", "--features=raftarium-core/codec"])
        .env("CARGO_INCREMENTAL", "0")
}

/// The exhaustive search has no small cases.
pub(super) fn first() -> Result<()> {
    run_checked(first_tier("--tests").args(["--", "--skip=explore::exhaustive::"]))
}

/// Uses the build of plain `cargo test`, and all cases of the sweeps. Options for the test programs may follow.
fn workspace(targets: &str) -> Result<Cmd<'static>> {
    // Many tests wait for processes or timers.
    let threads = 2 * thread::available_parallelism()?.get();
    let tests = cargo_test(&format!("--workspace {targets} -- --test-threads={threads}"));
    Ok(tests.env("RAFTARIUM_CASES", "all"))
}

/// Optimising the core's tests would take longer than they run.
pub(super) fn core_sweeps() -> Result<()> {
    run_checked(first_tier("--test=core --test=codec").env("RAFTARIUM_CASES", "all"))
}

/// The first tier runs the tests of these crates with a few cases. [`core_sweeps`] and [`sweeps`] run all cases.
const WITHOUT_CORE_SIM_AND_LAB: &str = "--exclude=raftarium-core --exclude=raft-sim --exclude=raft-lab";

pub(super) fn other_crates() -> Result<()> {
    run_checked(workspace(&format!("{WITHOUT_CORE_SIM_AND_LAB} --tests"))?)
}

pub(super) fn sweeps() -> Result<()> {
    run_checked(cargo_test("--package=raft-sim --package=raft-lab --tests").env("RAFTARIUM_CASES", "all"))
}

/// Builds target/debug/raftarium for the browser tests. As a part of the tests' build, it is usually there already.
pub(super) fn build_binary() -> Result<()> {
    run_checked(cmd!("cargo build --workspace --test operations"))
}

/// For `cargo xtask check`.
pub(super) fn quick() -> Result<()> {
    run_checked(workspace(
        "--lib --bins --test=core --test=codec --test=codec_memory --test=compatibility",
    )?)
}

pub(super) fn house() -> Result<()> {
    run_checked(cargo_test("--package xtask -- --include-ignored"))
}

/// The tests of `raftarium` that are ignored because they need other programs.
pub(super) fn clients() -> Result<()> {
    let tests = workspace("--test=commands --test=operations")?.args(["--ignored", "--skip=tapes::"]);
    run_checked(tests.env("RAFTARIUM_PYTHON", system::clients()?))
}

/// It selects no test by its name, so a new one cannot be forgotten.
pub(super) fn ignored() -> Result<()> {
    let exceptions = NOT_IN_IGNORED_STAGE.map(|name| format!("--skip={name}"));
    let tests = workspace("--tests")?.arg("--ignored").args(exceptions);
    super::output::run_long_tests(tests.env("RAFTARIUM_PYTHON", system::clients()?))
}

/// Uses the checkout of etcd's raft in RAFTARIUM_PEERS, or else clones one.
pub(super) fn etcd() -> Result<()> {
    const ETCD_RAFT_COMMIT: &str = "cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2";
    let given = sh().var_os("RAFTARIUM_PEERS");
    let data = root().join(given.clone().unwrap_or_else(|| ".tools/etcd-raft".into()));
    if given.is_none() {
        if !data.exists() {
            cmd!("git clone --quiet https://github.com/etcd-io/raft {data}").run()?;
        }
        cmd!("git -C {data} checkout --quiet {ETCD_RAFT_COMMIT}").run()?;
    }
    run_checked(cargo_test("--package etcd-conformance --tests -- --ignored").env("RAFTARIUM_PEERS", data))
}

/// The other stages test the core with all its features.
pub(super) fn core_without_features() -> Result<()> {
    let tests = cargo_test("--package raftarium-core --tests").args(UNOPTIMISED);
    run_checked(tests.env("RAFTARIUM_CASES", "all"))
}

/// `raftarium` without C++, gRPC and ZeroMQ.
pub(super) fn nodes_without_features() -> Result<()> {
    run_checked(cargo_test(
        "--workspace --no-default-features --test=operations without_features::",
    ))
}

/// A recording must give the same run in debug builds, which check for overflow, and in release builds, which
/// do not. In the second tier, `e2e` checks this with the published page.
pub(super) fn release() -> Result<()> {
    let options = "--profile release-tests --package raft-sim --package raftarium-tests --test replay --test cluster fingerprint";
    run_checked(cargo_test(options).env("RAFTARIUM_CASES", "all"))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Returns the crates that these options would build with other features than plain `cargo test` does.
    fn built_twice(options: &str) -> Result<Vec<String>> {
        let tree = |options: &str| {
            let options = options.split_whitespace();
            let text = cmd!("cargo tree --workspace --prefix none --format '{p} [{f}]' {options...}").read();
            text.map(|text| text.replace(" (*)", ""))
        };
        let (selected, all) = (tree(options)?, tree("")?);
        let differs = |line: &&str| !line.is_empty() && !all.contains(line);
        let names = selected.lines().filter(differs);
        let names = BTreeSet::from_iter(names.filter_map(|line| line.split(' ').next()));
        Ok(names.into_iter().map(str::to_owned).collect())
    }

    /// If this fails, name the features that differ in tools/torture/Cargo.toml.
    #[test]
    fn builds_share_their_dependencies_with_that_of_cargo_test() -> Result<()> {
        assert_eq!(built_twice(WITHOUT_CORE_SIM_AND_LAB)?, [""; 0]);
        assert_eq!(
            built_twice("--no-default-features")?,
            [
                "futures-util",
                "hyper",
                "idna",
                "num-traits",
                "raft",
                "raft-node",
                "raftarium",
                "raftarium-tests",
                "rand",
                "regex-automata"
            ]
        );
        Ok(())
    }

    #[test]
    fn raftarium_needs_cpp_only_for_its_default_features() -> Result<()> {
        let needs_cpp = |options: &[&str]| {
            let tree = cmd!("cargo tree --package raftarium {options...}").read()?;
            anyhow::Ok(tree.contains("luau0-src"))
        };
        assert!(needs_cpp(&[])? && !needs_cpp(&["--no-default-features"])?);
        Ok(())
    }
}
