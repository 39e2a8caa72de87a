//! The stages that run Rust tests natively, in two builds: one without C++, and that of plain `cargo test`.

use anyhow::Result;
use xshell::Cmd;

use super::run_checked;
use crate::shell::{cmd, root, sh};
use crate::tools::{self, pinned, system};

/// The first tier runs all tests of these crates ...
const FIRST_TIER_CRATES: [&str; 6] = [
    "raftarium-core",
    "raft-tape",
    "raft-sim",
    "raft-lessons",
    "raft-check",
    "raftarium-tests",
];
/// ... and these of the nodes. The second tier runs the simulation again, with scripts.
const FIRST_TIER_NODE_TESTS: &str =
    "(binary_id(raft-node) & test(/^simulation::/)) | test(/^without_features::/)";

fn nextest() -> Result<Cmd<'static>> {
    pinned::install(&[&pinned::NEXTEST])?;
    Ok(cmd!("cargo nextest run --locked"))
}

/// Selects the crates of the first tier, without the features that need C++.
pub(super) fn first_tier_build_args() -> Vec<String> {
    let crates = FIRST_TIER_CRATES.iter().chain(&["raft-node", "raftarium"]);
    let options = crates.map(|name| format!("--package={name}"));
    options.chain(["--no-default-features".to_owned()]).collect()
}

/// Returns a filter for the tests of [`FIRST_TIER_CRATES`].
fn first_tier_filter() -> String {
    FIRST_TIER_CRATES
        .map(|name| format!("package({name})"))
        .join(" | ")
}

pub(super) fn first() -> Result<()> {
    // Naming the test programs spares the build of the nodes' other ones. A test checks that none is missing.
    let programs = FIRST_TIER_TARGET_ARGS.split(' ');
    let filter = format!("{} | {FIRST_TIER_NODE_TESTS}", first_tier_filter());
    run_checked(
        nextest()?
            .args(first_tier_build_args())
            .args(programs)
            .args(["-E", &filter]),
    )
}

const FIRST_TIER_TARGET_ARGS: &str = "--lib --test=core --test=codec --test=codec_memory --example=three_nodes --test=tape --test=memory \
    --test=replay --test=simulation --test=lessons --test=check --test=cluster --test=compatibility --test=exported \
    --test=operations --test=styles --test=traffic_memory";

/// Runs some tests of the build that plain `cargo test` makes.
fn workspace(filter: &str) -> Result<Cmd<'static>> {
    system::programs(&[("c++", "g++")])?;
    Ok(nextest()?.args(["--workspace", "-E", filter]))
}

pub(super) fn second() -> Result<()> {
    run_checked(workspace(&format!(
        "not ({} | package(xtask))",
        first_tier_filter()
    ))?)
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
    system::programs(&[
        ("go", "golang-go"),
        ("python3", "python3"),
        ("curl", "curl"),
        ("ps", "procps"),
        ("redis-server", "redis-server"),
        ("redis-cli", "redis-tools"),
    ])?;
    pinned::install(&[&pinned::GRPCURL])?;
    tools::npm_packages()?;
    let tests = workspace("package(raftarium) - test(/^tapes::/)")?.args(["--run-ignored", "only"]);
    run_checked(tests.env("RAFTARIUM_PYTHON", system::python_with_clients()?))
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

/// The first tier tests the core with all its features.
pub(super) fn core_without_features() -> Result<()> {
    // Without optimisation, these tests compile in a fifth of the time, which outweighs their slower run.
    let quick = "--config=profile.dev.package.raftarium-core.opt-level=0";
    run_checked(nextest()?.args(["--package", "raftarium-core", quick]))
}

/// A recording must give the same run in debug builds, which check for overflow, and in release builds, which
/// do not. In the second tier, `e2e` checks this with the published page.
pub(super) fn release() -> Result<()> {
    let options = "--cargo-profile release-tests --package raft-sim --package raftarium-tests --test replay --test cluster fingerprint";
    run_checked(nextest()?.args(options.split(' ')))
}

#[cfg(test)]
mod tests {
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
            assert!(!programs.is_empty(), "{listed}");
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

    /// If this fails, name the features that differ in tests/Cargo.toml.
    #[test]
    fn first_tier_needs_no_cpp_and_shares_its_build_with_the_second() -> Result<()> {
        let tree = |options: &[String]| {
            cmd!("cargo tree --prefix none --no-dedupe --format '{p} [{f}]' {options...}").read()
        };
        let (first, second) = (
            tree(&first_tier_build_args())?,
            tree(&["--workspace".to_owned()])?,
        );
        assert!(second.contains("luau0-src") && !first.contains("luau0-src"));
        let differs = |line: &&str| !line.is_empty() && !second.contains(line);
        let names = first
            .lines()
            .filter(differs)
            .filter_map(|line| line.split(' ').next());
        let names = std::collections::BTreeSet::from_iter(names);
        assert_eq!(
            Vec::from_iter(names),
            [
                "futures-task",
                "futures-util",
                "hyper",
                "raft-node",
                "raftarium",
                "slab"
            ]
        );
        Ok(())
    }
}
