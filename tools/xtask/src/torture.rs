//! `cargo xtask torture`: causes faults in real nodes while clients use them, and checks the answers that the
//! clients received.
//!
//! Runs the crate `torture`. The nodes and `torture` are debug builds, which check assertions.

use crate::args::Args;
use crate::failure::Failure;
use crate::{root, shell, tools};

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let mut given = Vec::new();
    for flag in ["--seconds", "--seed", "--only", "--transport"] {
        let values = args.values(flag)?;
        given.extend(values.into_iter().map(|value| format!("{flag}={value}")));
    }
    args.finish()?;
    // The other faults are still worth a run, and `torture` names those that it leaves out.
    if let Err(failure) = tools::fault_tools() {
        eprintln!("warning: {failure}");
    }
    let mut cargo = shell::command("cargo");
    cargo.args([
        "build",
        "--quiet",
        "--package",
        "raftarium",
        "--package",
        "torture",
    ]);
    shell::run(cargo)?;
    let built = root::target().join("debug");
    let mut torture = shell::command(&built.join("torture").to_string_lossy());
    torture.arg("--program").arg(built.join("raftarium"));
    torture.arg("--data").arg(root::target().join("torture"));
    torture.args(given);
    shell::run(torture)
}
