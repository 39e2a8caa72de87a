//! Makes the WebAssembly modules of the page and of the element smaller.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::files::{list, name_of};

/// Chosen for the compressed size: -Oz gives a smaller file that is 14 KB larger compressed. wasm-opt uses the features
/// that a module names. Do not enable newer ones, because older browsers could not run the program.
const PASSES: [&str; 9] = [
    "-O1",
    // Runs of zeros compress better than the data segments that would replace them.
    "--skip-pass=memory-packing",
    "--dae-optimizing",
    "--rse",
    "--optimize-instructions",
    "--remove-unused-brs",
    "--merge-blocks",
    "--vacuum",
    // Similar functions become neighbours.
    "--reorder-functions-by-name",
];

/// Runs wasm-opt on each module in `directory`. Trunk could do this, but its build fails if wasm-opt is too old (as
/// Debian's is), or is missing and cannot be downloaded.
pub(crate) fn optimise(directory: &Path) -> Result<()> {
    // npm installs a batch file on Windows, which `Command` finds only by its full name.
    let has_batch_file = cfg!(windows) && Command::new("wasm-opt.cmd").arg("--version").output().is_ok();
    let wasm_opt = if has_batch_file {
        "wasm-opt.cmd"
    } else {
        "wasm-opt"
    };
    for module in list(directory)?
        .iter()
        .filter(|path| name_of(path).ends_with(".wasm"))
    {
        let output = Command::new(wasm_opt)
            .args(PASSES)
            .arg(module)
            .arg("--output")
            .arg(module)
            .output()
            .context("cannot run wasm-opt")?;
        let errors = String::from_utf8_lossy(&output.stderr);
        let first_error = errors.lines().next().unwrap_or_default();
        ensure!(output.status.success(), "wasm-opt failed: {first_error}");
    }
    Ok(())
}
