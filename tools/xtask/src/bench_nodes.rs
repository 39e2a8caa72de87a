//! `cargo xtask bench-nodes`: compares the speed of three real nodes with etcd and Redis on this machine.
//!
//! `tools/node-bench` contains the benchmark. It is a separate workspace, so that the main workspace does
//! not need its dependencies.

use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::failure::Failure;
use crate::{root, shell, tools};

/// Release builds without link-time optimisation, which takes ten minutes and changes the results little.
const PROFILE: &str = "release-tests";
/// The profile `release-tests` does not optimise dependencies, but the benchmark needs them optimised.
const OPTIMISED: &str = "profile.release-tests.package.\"*\".opt-level=3";

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let (rounds, fill) = (args.value("--rounds")?, args.value("--fill")?);
    let (log, memory) = (args.flag("--log"), args.flag("--memory"));
    let sync_ms = args.value("--sync-ms")?;
    let sync_ms = sync_ms.map(|millis| millis.parse::<u64>()).transpose();
    let sync_ms = sync_ms.map_err(|_| {
        Failure::usage(
            "--sync-ms needs a whole number of milliseconds",
            "For example: --sync-ms 1",
        )
    })?;
    args.finish()?;
    tools::compared_servers()?;
    // The data must be on a real disk. The system's directory for temporary files can be in memory.
    let directory = match sync_ms {
        // The data is in memory, because `slow_disk.c` imitates the disks.
        Some(_) => PathBuf::from("/dev/shm/raftarium-bench"),
        None => target().join("data"),
    };
    std::fs::create_dir_all(&directory).map_err(Failure::file("creating", &directory))?;
    let mut bench = shell::command(&build_bench()?.to_string_lossy());
    if log {
        bench.arg("log").arg(directory);
        return shell::run(bench);
    }
    let raftarium = build_raftarium()?;
    match fill {
        Some(writes) => bench.arg("fill").arg(raftarium).arg(directory).arg(writes),
        None if memory => bench.arg("memory").arg(raftarium).arg(directory),
        None => bench.arg("compare").arg(raftarium).arg(directory),
    };
    if let Some(rounds) = rounds {
        bench.args(["--rounds", &rounds]);
    }
    if let Some(millis) = sync_ms {
        bench.env("LD_PRELOAD", build_slow_disk()?);
        bench.env("SYNC_US", millis.saturating_mul(1_000).to_string());
    }
    shell::run(bench)
}

/// Builds the library that gives each measured program a disk of its own.
fn build_slow_disk() -> Result<PathBuf, Failure> {
    let library = target().join("slow_disk.so");
    let mut cc = shell::command("cc");
    cc.args(["-O2", "-shared", "-fPIC", "-o"]).arg(&library);
    cc.arg(root::root().join("tools/node-bench/slow_disk.c"));
    shell::run(cc)?;
    Ok(library)
}

fn target() -> PathBuf {
    root::target().join("node-bench")
}

fn build_raftarium() -> Result<PathBuf, Failure> {
    let mut cargo = cargo(&root::root().join("Cargo.toml"));
    cargo.args([
        "--package",
        "raftarium",
        "--profile",
        PROFILE,
        "--config",
        OPTIMISED,
    ]);
    shell::run(cargo)?;
    Ok(target().join(PROFILE).join("raftarium"))
}

fn build_bench() -> Result<PathBuf, Failure> {
    let mut cargo = cargo(&root::root().join("tools/node-bench/Cargo.toml"));
    cargo.arg("--release");
    shell::run(cargo)?;
    Ok(target().join("release/node-bench"))
}

fn cargo(manifest: &Path) -> std::process::Command {
    let mut cargo = shell::command("cargo");
    cargo.args(["build", "--locked", "--manifest-path"]).arg(manifest);
    cargo.arg("--target-dir").arg(target());
    cargo
}
