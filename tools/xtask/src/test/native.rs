//! The stages that run Rust tests natively. All of them use `cargo test`, so the tests of a program share one process.
//! What a test may change, such as the language, therefore belongs in a `thread_local`.

use std::thread;

use anyhow::{Result, ensure};
use xshell::Cmd;

use super::NotRun;
use super::output::{output_of, run_checked};
use crate::shell::{cmd, root, sh};
use crate::tools::system;

/// With the core, these are the crates of the first tier. All cases of the lab's sweeps take too long for `.ci/run`.
const SAFETY_CRATES: &str =
    "--package=raft-tape --package=raft-sim --package=raft-lessons --package=raftarium-tests";
const LAB_CRATES: &str = "--package=raftarium-worker --package=raft-narration --package=raft-lab";

const PACKET_LOSS_TESTS: &str = "outages::packet_loss::";
const TRANSLATED_EVENTS_TEST: &str = "german_descriptions_are_translated";

/// The stage `ignored` runs every ignored test but these.
const NOT_IN_IGNORED_STAGE: [&str; 9] = [
    // The stage `translations` runs it.
    TRANSLATED_EVENTS_TEST,
    // The stage `packet-loss` gives them the rights that they need.
    PACKET_LOSS_TESTS,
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

/// Optimising the core's tests would take longer than they run.
fn core(features: &str) -> Cmd<'static> {
    cargo_test(&format!("--package=raftarium-core --tests {features}"))
        .arg("--config=profile.dev.package.raftarium-core.opt-level=0")
}

/// With `codec`, the simulator is that of the whole workspace.
fn first_tier(crates: &str, cases: &str) -> Result<()> {
    let run = |tests: Cmd| run_checked(tests.env("RAFTARIUM_CASES", cases).env("CARGO_INCREMENTAL", "0"));
    let core = run(core("--all-features"));
    run(cargo_test(&format!("{crates} --features=raft/codec --tests"))).and(core)
}

pub(super) fn first() -> Result<()> {
    first_tier(&format!("{SAFETY_CRATES} {LAB_CRATES}"), "few")
}

pub(super) fn safety() -> Result<()> {
    first_tier(SAFETY_CRATES, "all")
}

/// Uses the build of plain `cargo test`, and all cases of the sweeps. Options for the test programs may follow.
fn workspace(targets: &str) -> Result<Cmd<'static>> {
    // Many tests wait for processes or timers.
    let threads = 2 * thread::available_parallelism()?.get();
    let tests = cargo_test(&format!("--workspace {targets} -- --test-threads={threads}"));
    Ok(tests.env("RAFTARIUM_CASES", "all"))
}

fn without_first_tier() -> String {
    format!("--package=raftarium-core {SAFETY_CRATES} {LAB_CRATES}").replace("--package", "--exclude")
}

pub(super) fn other_crates() -> Result<()> {
    run_checked(workspace(&format!(
        "{} --exclude=xtask --tests",
        without_first_tier()
    ))?)
}

pub(super) fn sweeps() -> Result<()> {
    first_tier(&format!("{SAFETY_CRATES} {LAB_CRATES}"), "all")
}

/// Builds target/debug/raftarium for the browser tests. As a part of the tests' build, it is usually there already.
pub(super) fn build_binary() -> Result<()> {
    run_checked(cmd!("cargo build --workspace --test operations"))
}

/// For `cargo xtask check`.
pub(super) fn quick() -> Result<()> {
    let targets = "--lib --bins --test=core --test=codec --test=codec_memory --test=compatibility";
    run_checked(workspace(targets)?.env("RAFTARIUM_CASES", "few"))
}

pub(super) fn house() -> Result<()> {
    run_checked(cargo_test("--package xtask -- --include-ignored"))
}

/// The tests of `raftarium` that are ignored because they need other programs.
pub(super) fn clients() -> Result<()> {
    let tests = workspace("--test=commands --test=operations")?.args(["--ignored", "--skip=tapes::"]);
    let tests = tests.arg(format!("--skip={PACKET_LOSS_TESTS}"));
    run_checked(tests.env("RAFTARIUM_PYTHON", system::clients()?))
}

/// The tests create networks. Without root, they do that in a user namespace.
pub(super) fn packet_loss() -> Result<()> {
    const USER_NAMESPACE: &str = "unshare --user --map-root-user";
    let can_create_network = |prefix: &str| {
        let words = prefix.split_whitespace();
        cmd!("env {words...} unshare --net ip link set lo up")
            .output()
            .is_ok()
    };
    let prefix = ["", USER_NAMESPACE]
        .into_iter()
        .find(|prefix| can_create_network(prefix));
    let Some(prefix) = prefix else {
        return Err(NotRun(
            "it needs Linux, and root or the right to run `unshare --user --map-root-user --net`",
        )
        .into());
    };
    let tests = workspace("--test=commands --test=operations")?.args(["--ignored", PACKET_LOSS_TESTS]);
    let runner = format!("CARGO_TARGET_{}_RUNNER", cmd!("rustc --print host-tuple").read()?);
    let tests = tests.env(runner.to_uppercase().replace('-', "_"), format!("env {prefix}"));
    let output = output_of(tests.env("RAFTARIUM_PYTHON", system::clients()?))?;
    ensure!(
        output.iter().any(|line| line.ends_with(" ... ok")),
        "no test has `{PACKET_LOSS_TESTS}` in its name"
    );
    Ok(())
}

/// Finds English in the German descriptions of events, such as a text that `Language::choose` got twice.
pub(super) fn translated_events() -> Result<()> {
    let tests = cargo_test(&format!("{SAFETY_CRATES} --features=raft/codec --lib"));
    let output = output_of(tests.args(["--", "--ignored", TRANSLATED_EVENTS_TEST]))?;
    ensure!(
        output.iter().any(|line| line.ends_with(" ... ok")),
        "no test is named `{TRANSLATED_EVENTS_TEST}`"
    );
    Ok(())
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
    run_checked(core("").env("RAFTARIUM_CASES", "all"))
}

/// `raftarium` without C++, gRPC and ZeroMQ.
pub(super) fn nodes_without_features() -> Result<()> {
    run_checked(cargo_test(
        "--workspace --no-default-features --test=operations without_features::",
    ))
}

/// A recording must give the same run in debug builds, which check for overflow, and in release builds, which
/// do not. In the second tier, `e2e` checks this with the published page. Name each program with such tests here.
pub(super) fn release() -> Result<()> {
    let options = "--profile release-tests --package raft-sim --package raftarium-tests --test replay --test cluster fingerprint";
    run_checked(cargo_test(options).env("RAFTARIUM_CASES", "all"))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Returns the crates that these options select, each with its features.
    fn crates(options: &str) -> Result<BTreeSet<String>> {
        let options = options.split_whitespace();
        let tree = cmd!("cargo tree --prefix none --format '{p} [{f}]' {options...}").read()?;
        Ok(tree.replace(" (*)", "").lines().map(str::to_owned).collect())
    }

    /// If this fails, name the features that differ in tools/sweep/Cargo.toml.
    #[test]
    fn tiers_share_the_simulator_and_its_dependencies_with_cargo_test() -> Result<()> {
        let (all, rest) = (
            crates("--workspace")?,
            format!("--workspace {}", without_first_tier()),
        );
        let simulator = crates("--package=raft-sim --features=raft/codec --edges=no-dev")?;
        let name = |line: &String| line.split(" [").next().map(str::to_owned);
        let needed = Vec::from_iter(simulator.iter().map(name));
        let safety = format!("{SAFETY_CRATES} --features=raft/codec");
        for options in [&safety, &format!("{safety} {LAB_CRATES}"), &rest] {
            let differing = &crates(options)? - &all;
            let built_twice = Vec::from_iter(differing.iter().filter(|line| needed.contains(&name(line))));
            assert!(built_twice.is_empty(), "{options}: {built_twice:?}");
        }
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
