//! `cargo xtask prebuild`: does the work of later stages that needs no lock on the debug build. `.ci/run` runs it at low
//! priority, in the time that its stages leave idle. A stage does the same again: it waits for the lock, and reports errors.

use anyhow::Result;

use crate::shell::cmd;
use crate::tools::{WASM_TARGET, system};
use crate::{page, test};

/// In the order in which the stages need it.
pub(crate) fn run() -> Result<()> {
    test::install_tools()?;
    system::clients()?;
    for (package, kind, profile) in [
        ("raftarium-web", "--bins", "page"),
        ("raftarium-worker", "--bins", "worker"),
        ("raftarium-element", "--lib", "page"),
    ] {
        let build = cmd!("cargo build --package {package} {kind} --target {WASM_TARGET} --profile {profile}");
        build.envs(page::without_local_paths()?).run()?;
    }
    Ok(())
}
