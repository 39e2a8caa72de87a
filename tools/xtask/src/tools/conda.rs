//! Installs tools from conda-forge, which has them in compiled form. This takes seconds instead of minutes.

use super::cargo_tools::{CargoTool, TRUNK, WASM_PACK};
use super::checkers::{CARGO_DENY, TYPOS};
use super::{Job, find, run_in_parallel};
use crate::failure::Failure;
use crate::root;
use crate::shell;

/// The tools that are installed from conda-forge. They share a directory, so all of them are installed together.
const TOOLS: [&CargoTool; 4] = [&TYPOS, &CARGO_DENY, &TRUNK, &WASM_PACK];

/// Installs compiled tools if one of `wanted` is missing and micromamba is on PATH. Tools that are still
/// missing afterwards have to be compiled.
pub(crate) fn install_compiled(wanted: &[CargoTool]) -> Result<(), Failure> {
    if wanted.iter().all(CargoTool::is_installed) || find("micromamba").is_none() {
        return Ok(());
    }
    let mut micromamba = shell::command("micromamba");
    micromamba.args([
        "create",
        "--yes",
        "--quiet",
        "--override-channels",
        "--channel",
        "conda-forge",
        "--prefix",
    ]);
    micromamba.arg(root::tools().join("conda"));
    micromamba.args(
        TOOLS
            .iter()
            .map(|tool| format!("{}={}", tool.program, tool.version)),
    );
    if let Err(failure) = run_in_parallel(vec![vec![Job::new("compiled-tools", 10, micromamba)]]) {
        println!("{failure}\nCompiling the tools instead.");
    }
    Ok(())
}
