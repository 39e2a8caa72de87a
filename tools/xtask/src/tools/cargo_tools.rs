//! The tools that cargo compiles and installs.

use std::process::Command;

use super::{Job, WASM_BINDGEN_VERSION, find, version_of};
use crate::root;
use crate::shell;

/// A program from crates.io.
pub(crate) struct CargoTool {
    pub(crate) package: &'static str,
    pub(crate) program: &'static str,
    pub(crate) version: &'static str,
    pub(super) features: &'static [&'static str],
    /// Dependencies that are compiled with `opt-level=1`. All others are not optimised, because that would
    /// take minutes and save only milliseconds.
    pub(super) optimised: &'static [&'static str],
    /// Measured processor time for compiling the tool, to estimate how long an installation takes.
    pub(super) cpu_seconds: u64,
}

pub(crate) const WASM_BINDGEN: CargoTool = CargoTool {
    package: "wasm-bindgen-cli",
    program: "wasm-bindgen",
    version: WASM_BINDGEN_VERSION,
    features: &[],
    optimised: &["walrus", "wasmparser", "wasm-encoder", "wasm-bindgen-cli-support"],
    cpu_seconds: 330,
};

/// Trunk 0.22 needs a later rustc. The default features add downloads and updates, which this project does
/// not use. conda.rs installs this version from conda-forge, so it must be available there.
pub(crate) const TRUNK: CargoTool = CargoTool {
    package: "trunk",
    program: "trunk",
    version: "0.21.14",
    features: &["--no-default-features"],
    optimised: &[],
    cpu_seconds: 165,
};

/// Only the tests need it. conda.rs installs this version from conda-forge, so it must be available there.
pub(crate) const WASM_PACK: CargoTool = CargoTool {
    package: "wasm-pack",
    program: "wasm-pack",
    version: "0.14.0",
    features: &[],
    optimised: &[],
    cpu_seconds: 120,
};

/// Only `cargo xtask fuzz` needs it.
pub(crate) const CARGO_FUZZ: CargoTool = CargoTool {
    package: "cargo-fuzz",
    program: "cargo-fuzz",
    version: "0.13.2",
    features: &[],
    optimised: &[],
    cpu_seconds: 25,
};

/// The tools that build and test the page.
pub(crate) const CARGO_TOOLS: &[&CargoTool] = &[&WASM_BINDGEN, &TRUNK];

/// Cargo's error message if a lock file contains a yanked version.
const YANKED: &str = "failed to select a version";

impl CargoTool {
    pub(crate) fn is_installed(&self) -> bool {
        version_of(self.program).is_some_and(|found| found == self.version)
    }

    /// Returns the job that installs the tool, or `None` if it is installed.
    pub(crate) fn job(&self) -> Option<Job> {
        if self.is_installed() {
            return None;
        }
        Some(Job::new(self.package, self.cpu_seconds, self.install(true)).or(YANKED, self.install(false)))
    }

    /// Returns the command that installs the tool into `.tools`. If `locked` is true, it uses the versions in
    /// the tool's lock file. Newer dependencies may need a later rustc.
    fn install(&self, locked: bool) -> Command {
        let tools = root::tools();
        if find("cargo-binstall").is_some() {
            let mut cargo = shell::command("cargo");
            cargo.args(["binstall", "--no-confirm", "--root"]).arg(&tools);
            cargo.arg(format!("{}@{}", self.package, self.version));
            return cargo;
        }
        let mut cargo = shell::command("cargo");
        cargo
            .args(["install", self.package, "--version", self.version, "--root"])
            .arg(&tools);
        // Uses a fixed directory, so that an interrupted installation can continue.
        cargo
            .arg("--target-dir")
            .arg(tools.join("build").join(self.package));
        if locked {
            cargo.arg("--locked");
        }
        cargo.args(self.features);
        // These settings compile fastest, as measured. On machines with few processor cores, more code
        // generation units would take longer.
        let quick = [
            ("LTO", "off"),
            ("OPT_LEVEL", "0"),
            ("CODEGEN_UNITS", "8"),
            ("PANIC", "abort"),
        ];
        for (setting, value) in quick.into_iter().chain([("BUILD_OVERRIDE_CODEGEN_UNITS", "8")]) {
            cargo.env(format!("CARGO_PROFILE_RELEASE_{setting}"), value);
        }
        for package in self.optimised {
            cargo.args([
                "--config",
                &format!("profile.release.package.{package}.opt-level=1"),
            ]);
        }
        cargo.env_remove("CARGO_BUILD_TARGET").env_remove("RUSTFLAGS");
        cargo
    }
}

#[cfg(test)]
mod tests {
    use super::CARGO_TOOLS;

    /// The lock file prevents errors with new versions of dependencies, which may need a later rustc. But it
    /// cannot be used if it contains a yanked version.
    #[test]
    fn cargo_tools_can_be_installed_with_or_without_their_lock_file() {
        for tool in CARGO_TOOLS {
            let is_locked = |locked| tool.install(locked).get_args().any(|word| word == "--locked");
            assert!(is_locked(true) && !is_locked(false), "{}", tool.package);
        }
    }
}
