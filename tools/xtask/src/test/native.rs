//! The stages that run Rust tests natively. Up to the second tier, they share the build of plain `cargo test`.

use std::thread;

use anyhow::Result;
use xshell::Cmd;

use super::run_checked;
use crate::shell::{cmd, root, sh};
use crate::tools::{pinned, system};

/// The first tier runs all tests of these crates, and the second those of the others.
const FIRST_TIER_CRATES: [&str; 10] = [
    "raftarium-core",
    "raft-tape",
    "raft-sim",
    "raft-lessons",
    "raft-check",
    "raftarium-tests",
    "raftarium-finder",
    "raft-lab",
    "raftarium-web",
    "raftarium-element",
];

fn nextest() -> Result<Cmd<'static>> {
    pinned::install(&[&pinned::NEXTEST])?;
    Ok(cmd!("cargo nextest run --locked"))
}

/// Selects the crates of the first tier. `raftarium` is not built: it only turns on the features of the whole workspace.
fn first_tier_packages() -> Vec<String> {
    let crates = FIRST_TIER_CRATES.iter().chain(&["raftarium"]);
    crates.map(|name| format!("--package={name}")).collect()
}

/// Returns a filter for the tests of [`FIRST_TIER_CRATES`].
fn first_tier_filter() -> String {
    FIRST_TIER_CRATES
        .map(|name| format!("package({name})"))
        .join(" | ")
}

pub(super) fn first() -> Result<()> {
    let programs = FIRST_TIER_TARGET_ARGS.split(' ');
    run_checked(nextest()?.args(first_tier_packages()).args(programs))
}

/// A test checks that none is missing.
const FIRST_TIER_TARGET_ARGS: &str = "--lib --test=core --test=codec --test=codec_memory --example=three_nodes --test=tape --test=memory \
    --test=replay --test=simulation --test=lessons --test=check --test=cluster --test=compatibility --test=exported \
    --test=styles --test=traffic_memory --test=contrast --test=page";

/// Runs some tests of the build that plain `cargo test` makes.
fn workspace(filter: &str) -> Result<Cmd<'static>> {
    system::programs(&[("c++", "g++")])?;
    Ok(nextest()?.args(["--workspace", "-E", filter]))
}

pub(super) fn second() -> Result<()> {
    let tests = workspace(&format!("not ({} | package(xtask))", first_tier_filter()))?;
    // Many of these tests wait for processes or timers.
    let threads = 2 * thread::available_parallelism()?.get();
    run_checked(tests.arg(format!("--test-threads={threads}")))
}

/// Builds target/debug/raftarium for the browser tests. As a part of the tests' build, it is usually there already.
pub(super) fn build_binary() -> Result<()> {
    system::programs(&[("c++", "g++")])?;
    run_checked(cmd!("cargo build --workspace --test operations"))
}

/// For `cargo xtask check`.
pub(super) fn quick() -> Result<()> {
    let programs = "--lib --bins --test=core --test=codec --test=codec_memory --test=compatibility";
    run_checked(workspace("not package(xtask)")?.args(programs.split(' ')))
}

pub(super) fn house() -> Result<()> {
    system::programs(&[("curl", "curl"), ("zip", "zip"), ("unzip", "unzip")])?;
    run_checked(nextest()?.args(["--package", "xtask", "--run-ignored", "all"]))
}

/// The tests of `raftarium` that are ignored because they need other programs.
pub(super) fn clients() -> Result<()> {
    let python = system::clients()?;
    let tests = workspace("package(raftarium) - test(/^tapes::/)")?.args(["--run-ignored", "only"]);
    run_checked(tests.env("RAFTARIUM_PYTHON", python))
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
    let tests = nextest()?.args(["--package", "etcd-conformance", "--run-ignored", "only"]);
    run_checked(tests.env("RAFTARIUM_PEERS", data))
}

/// The first tier runs a sample of these tables.
pub(super) fn tables() -> Result<()> {
    run_checked(workspace("package(raft-sim) & test(/^given::/)")?.args(["--run-ignored", "only"]))
}

/// The first tier replays a stored run for each rule that can be switched off.
pub(super) fn mutants() -> Result<()> {
    run_checked(workspace("package(raft-sim) & test(/^mutants::/)")?.args(["--run-ignored", "only"]))
}

pub(super) fn planted() -> Result<()> {
    system::programs(&[("python3", "python3")])?;
    let tests = workspace("package(raft-check) & test(/^planted::/)")?;
    run_checked(tests.args(["--run-ignored", "only", "--no-capture"]))
}

/// The first tier tests the core with all its features.
pub(super) fn core_without_features() -> Result<()> {
    // Without optimisation, these tests compile in a fifth of the time, which outweighs their slower run.
    let quick = "--config=profile.dev.package.raftarium-core.opt-level=0";
    run_checked(nextest()?.args(["--package", "raftarium-core", quick]))
}

/// `raftarium` without C++, gRPC and ZeroMQ.
pub(super) fn nodes_without_features() -> Result<()> {
    let build = "--workspace --no-default-features --test=operations";
    run_checked(nextest()?.args(build.split(' ')).arg("without_features::"))
}

/// A recording must give the same run in debug builds, which check for overflow, and in release builds, which
/// do not. In the second tier, `e2e` checks this with the published page.
pub(super) fn release() -> Result<()> {
    let options = "--cargo-profile release-tests --package raft-sim --package raftarium-tests --test replay --test cluster fingerprint";
    run_checked(nextest()?.args(options.split(' ')))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn first_tier_builds_every_test_program_of_its_crates() -> Result<()> {
        for name in FIRST_TIER_CRATES {
            // Without a name, `--test` lists the names.
            let listed = cmd!("cargo test --package {name} --test")
                .ignore_status()
                .read_stderr()?;
            let programs: Vec<_> = listed
                .lines()
                .filter_map(|line| line.strip_prefix("    "))
                .collect();
            assert!(
                !programs.is_empty() || listed.contains("No test targets"),
                "{listed}"
            );
            for program in programs {
                assert!(
                    FIRST_TIER_TARGET_ARGS
                        .split(' ')
                        .any(|option| option == format!("--test={program}")),
                    "{program}"
                );
            }
        }
        Ok(())
    }

    /// Returns the crates that this selection would build with other features than plain `cargo test` does.
    fn built_twice(selection: &[String]) -> Result<Vec<String>> {
        let tree = |options: &[String]| {
            let text = cmd!("cargo tree --prefix none --format '{p} [{f}]' {options...}").read();
            text.map(|text| text.replace(" (*)", ""))
        };
        let (selected, all) = (tree(selection)?, tree(&["--workspace".to_owned()])?);
        let differs = |line: &&str| !line.is_empty() && !all.contains(line);
        let names = selected.lines().filter(differs);
        let names = names.filter_map(|line| line.split(' ').next());
        Ok(BTreeSet::from_iter(names)
            .into_iter()
            .map(str::to_owned)
            .collect())
    }

    /// If this fails, name the features that differ in tests/Cargo.toml.
    #[test]
    fn builds_share_their_dependencies_with_that_of_cargo_test() -> Result<()> {
        // The first tier does not build it.
        assert_eq!(built_twice(&first_tier_packages())?, ["raft-node"]);
        assert_eq!(
            built_twice(&["--workspace", "--no-default-features"].map(str::to_owned))?,
            ["futures-util", "hyper", "raft", "raft-node", "raftarium"]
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
