//! `cargo xtask torture`: runs the crate `torture`. It and the nodes are debug builds, which check assertions.

use anyhow::Result;

use crate::flags::Torture;
use crate::shell::{cmd, target};
use crate::tools::system;

pub(crate) fn run(flags: Torture) -> Result<()> {
    // The other faults are still worth a run, and `torture` names those that it leaves out.
    if let Err(error) = system::fault_tools() {
        eprintln!("warning: some faults need more tools: {error:#}");
    }
    cmd!("cargo build --quiet --package raftarium --package torture").run()?;
    let (built, data) = (target().join("debug"), target().join("torture"));
    let torture = cmd!("{built}/torture --program {built}/raftarium --data {data}")
        .args(flags.seconds.map(|seconds| format!("--seconds={seconds}")))
        .args(flags.seed.map(|seed| format!("--seed={seed}")))
        .args(flags.only.iter().map(|fault| format!("--only={fault}")))
        .args(flags.transport.map(|name| format!("--transport={name}")));
    Ok(torture.run()?)
}
