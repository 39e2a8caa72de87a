//! `cargo xtask bench-nodes`: compares the speed of three real nodes with etcd and Redis on this machine.
//!
//! `tools/node-bench` contains the benchmark. It is a separate workspace, so that the main workspace does
//! not need its dependencies.

use anyhow::Result;

use crate::flags::BenchNodes;
use crate::shell::{cmd, sh, target};
use crate::tools::prerequisites::Prerequisite::{Program, Protoc};
use crate::tools::prerequisites::{REDIS, require};

pub(crate) fn run(flags: &BenchNodes) -> Result<()> {
    require(&[Protoc, REDIS, Program("etcd", "etcd-server", "etcd")])?;
    let ours = target().join("node-bench");
    let data = sh().create_dir(match flags.sync_ms {
        // In memory, because `slow_disk.c` imitates the disks.
        Some(_) => "/dev/shm/raftarium-bench".into(),
        // On a real disk, which the system's directory for temporary files may not be.
        None => ours.join("data"),
    })?;
    cmd!("cargo build --release --locked --manifest-path tools/node-bench/Cargo.toml --target-dir {ours}")
        .run()?;
    let (bench, raftarium) = (
        ours.join("release/node-bench"),
        target().join("release-lto/raftarium"),
    );
    if flags.log {
        return Ok(cmd!("{bench} log {data}").run()?);
    }
    cmd!("cargo build --profile release-lto --locked --package raftarium").run()?;
    let mut bench = match &flags.fill {
        Some(writes) => cmd!("{bench} fill {raftarium} {data} {writes}"),
        None if flags.memory => cmd!("{bench} memory {raftarium} {data}"),
        None => cmd!("{bench} compare {raftarium} {data}"),
    };
    if let Some(millis) = flags.sync_ms {
        let library = ours.join("slow_disk.so");
        cmd!("cc -O2 -shared -fPIC -o {library} tools/node-bench/slow_disk.c").run()?;
        bench = bench
            .env("LD_PRELOAD", library)
            .env("SYNC_US", millis.saturating_mul(1_000).to_string());
    }
    Ok(bench
        .args(flags.rounds.iter().flat_map(|rounds| ["--rounds", rounds]))
        .run()?)
}
