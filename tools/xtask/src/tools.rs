//! Finds the tools that the commands need, and installs missing ones.
//!
//! A tool on PATH is used if it has the right version. Otherwise, the right version is installed into
//! `.tools`, which git ignores. `run` needs only tools that cargo and rustup can install. `dist` and `test`
//! also use npm and apt-get.

mod cargo_tools;
mod checkers;
mod conda;
mod jobs;
mod packages;
mod system;

use std::path::{Path, PathBuf};

pub(crate) use cargo_tools::{CARGO_FUZZ, CARGO_TOOLS, TRUNK, WASM_BINDGEN, WASM_PACK};
pub(crate) use checkers::{CARGO_DENY, TYPOS, checkers, wasm_pack};
pub(crate) use conda::install_compiled;
pub(crate) use jobs::{Job, run_in_parallel};
pub(crate) use packages::{Need, remedy};
pub(crate) use system::{
    browser, checked_languages, compared_servers, cpp_compiler, driver, e2e_packages, fault_tools, ffmpeg,
    find_browser, firefox, headless_browser, is_node_usable, is_npm_usable, lighthouse, protoc, shellcheck,
    typescript, valgrind, wasm_opt, webkit,
};

use crate::failure::Failure;
use crate::root;
use crate::shell;

/// The target for which the page is compiled.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";
/// The target for ARM boards without an operating system. Building the core for it proves that the core needs
/// no operating system.
pub(crate) const BARE_ARM: &str = "thumbv7em-none-eabi";
/// The version of the wasm-bindgen program. It must match the version of the library in the page's
/// Cargo.toml.
pub(crate) const WASM_BINDGEN_VERSION: &str = "0.2.130";
pub(crate) const WASM_OPT_VERSION: &str = "132";
pub(crate) const TYPESCRIPT_VERSION: &str = "7.1.2";
/// Only `measure-page` needs Lighthouse.
pub(crate) const LIGHTHOUSE_VERSION: &str = "12.8.2";

/// Looks for `program` in this project's own directories, then on PATH.
pub(crate) fn find(program: &str) -> Option<PathBuf> {
    // On Windows, npm and the tools that it installs are batch files.
    let suffixes: &[&str] = if cfg!(windows) { &[".exe", ".cmd"] } else { &[""] };
    let names: Vec<_> = suffixes
        .iter()
        .map(|suffix| format!("{program}{suffix}"))
        .collect();
    std::env::split_paths(&shell::path_with_tools())
        .flat_map(|directory| names.iter().map(move |name| directory.join(name)))
        .find(|file| file.is_file())
}

pub(crate) fn version_of(program: &str) -> Option<String> {
    version_of_file(&find(program)?)
}

/// Returns the program's version: the first number such as `1.2.3` or `132` in the output of `--version`.
pub(crate) fn version_of_file(program: &Path) -> Option<String> {
    let mut command = shell::command(program.to_str()?);
    command.arg("--version");
    first_number(&shell::answer(command)?)
}

fn first_number(text: &str) -> Option<String> {
    let word = text.split_whitespace().find_map(|word| {
        let word = word.trim_start_matches('v');
        word.starts_with(|letter: char| letter.is_ascii_digit())
            .then_some(word)
    })?;
    Some(
        word.trim_end_matches(|letter: char| !letter.is_ascii_digit())
            .to_owned(),
    )
}

/// Returns true if the standard library for `target` is installed.
pub(crate) fn has_target(target: &str) -> bool {
    let mut rustc = shell::command("rustc");
    rustc.args(["--print", "sysroot"]);
    let Some(sysroot) = shell::answer(rustc) else {
        return false;
    };
    PathBuf::from(sysroot.trim())
        .join("lib/rustlib")
        .join(target)
        .join("lib")
        .is_dir()
}

/// Returns the job that installs `target`, or `None` if it is installed.
pub(crate) fn target_job(target: &'static str) -> Result<Option<Job>, Failure> {
    if has_target(target) {
        return Ok(None);
    }
    if find("rustup").is_none() {
        return Err(Failure::missing(
            format!("rustc has no standard library for {target}, and there is no rustup to add it"),
            format!(
                "Install it with the package manager that brought rustc, or use rustup: rustup target add {target}"
            ),
        ));
    }
    let mut rustup = shell::command("rustup");
    rustup.args(["target", "add", target]);
    Ok(Some(Job::new(target, 5, rustup)))
}

/// Returns the path of the log file for a long command, such as an installation. `name` has no file
/// extension.
pub(crate) fn log_of(name: &str) -> PathBuf {
    root::tools().join("logs").join(format!("{name}.log"))
}

#[cfg(test)]
mod tests {
    use super::first_number;

    #[test]
    fn tool_version_is_read_from_the_output_of_the_tool() {
        let printed = [
            ("trunk 0.21.14\n", "0.21.14"),
            ("wasm-opt version 132 (version_132)", "132"),
            ("v20.20.2", "20.20.2"),
            (
                "Chromium 156.0.8078.79 built on Debian GNU/Linux 12",
                "156.0.8078.79",
            ),
        ];
        for (text, version) in printed {
            assert_eq!(first_number(text).as_deref(), Some(version));
        }
        assert_eq!(first_number("no number"), None);
    }
}
