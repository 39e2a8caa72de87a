//! Installs the tools that only the tests need.

use super::cargo_tools::{CargoTool, WASM_PACK};
use super::{install_compiled, run_in_parallel};
use crate::failure::Failure;

/// conda.rs installs this version from conda-forge, so it must be available there.
pub(crate) const TYPOS: CargoTool = CargoTool {
    package: "typos-cli",
    program: "typos",
    version: "1.45.0",
    features: &[],
    optimised: &[],
    cpu_seconds: 150,
};

/// conda.rs installs this version from conda-forge, so it must be available there.
pub(crate) const CARGO_DENY: CargoTool = CargoTool {
    package: "cargo-deny",
    program: "cargo-deny",
    version: "0.19.0",
    features: &[],
    optimised: &[],
    cpu_seconds: 210,
};

/// Installs `typos` and `cargo-deny`.
pub(crate) fn checkers() -> Result<(), Failure> {
    install(&[TYPOS, CARGO_DENY])
}

pub(crate) fn wasm_pack() -> Result<(), Failure> {
    install(&[WASM_PACK])
}

fn install(tools: &[CargoTool]) -> Result<(), Failure> {
    install_compiled(tools)?;
    run_in_parallel(vec![tools.iter().filter_map(CargoTool::job).collect()])
}
