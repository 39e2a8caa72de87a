//! Finds the tools that the commands need, and installs missing ones: Rust's targets with rustup, pinned programs
//! into `.tools`, the packages of package.json with npm, and the rest with apt-get.

mod chrome;
mod download;
pub(crate) mod pinned;
pub(crate) mod prerequisites;
pub(crate) mod system;

use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::shell::{self, cmd, root, sh};
use prerequisites::{Prerequisite, require};

/// The target for which the page is compiled.
pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// Waits until no other xtask uses this installer, and keeps them out until the file is dropped.
fn lock(installer: &str) -> Result<File> {
    let file = File::create(sh().create_dir(root().join(".tools/locks"))?.join(installer))?;
    file.lock()?;
    Ok(file)
}

/// Looks for `program` among the project's tools, then on PATH.
pub(crate) fn find(program: &str) -> Option<PathBuf> {
    find_all(program).next()
}

fn find_all(program: &str) -> impl Iterator<Item = PathBuf> {
    // On Windows, npm and the tools that it installs are batch files.
    let suffixes: &[&str] = if cfg!(windows) { &[".exe", ".cmd"] } else { &[""] };
    let candidates = move |directory: PathBuf| {
        suffixes
            .iter()
            .map(move |suffix| directory.join(format!("{program}{suffix}")))
    };
    shell::path()
        .into_iter()
        .flat_map(candidates)
        .filter(|file| file.is_file())
}

/// Returns the numbers of the first version, such as `1.2.3`, in the output of `--version`.
fn version_of(program: &str) -> Option<Vec<u32>> {
    version_at(&find(program)?)
}

fn version_at(program: &Path) -> Option<Vec<u32>> {
    let output = cmd!("{program} --version").output().ok()?;
    version_in(&String::from_utf8_lossy(&[output.stdout, output.stderr].concat()))
}

fn version_in(text: &str) -> Option<Vec<u32>> {
    text.split_whitespace().find_map(|word| {
        let numbers = word.trim_start_matches('v').split('.');
        numbers.map(|number| number.parse().ok()).collect()
    })
}

pub(crate) fn sysroot() -> Result<PathBuf> {
    Ok(cmd!("rustc --print sysroot").read()?.into())
}

fn has_target(target: &str) -> bool {
    sysroot().is_ok_and(|sysroot| sysroot.join("lib/rustlib").join(target).join("lib").is_dir())
}

/// Installs the standard library for `target`.
pub(crate) fn target(target: &'static str) -> Result<()> {
    let _lock = lock("rustup")?;
    if has_target(target) {
        return Ok(());
    }
    require(&[Prerequisite::Target(target)])?;
    let added = cmd!("rustup target add {target}").run();
    added.with_context(|| format!("rustc needs the standard library for {target}"))?;
    ensure!(
        has_target(target),
        "rustup has added {target}, but the rustc that is first on PATH does not have it"
    );
    Ok(())
}

/// Installs Playwright, TypeScript, two Redis clients and wasm-opt. Debian's wasm-opt is too old for the output of
/// rustc.
pub(crate) fn npm_packages() -> Result<()> {
    let modified = |file: &str| root().join(Path::new(file)).metadata().ok()?.modified().ok();
    require(&[Prerequisite::Node])?;
    let _lock = lock("npm")?;
    if modified("node_modules/.package-lock.json") >= modified("package-lock.json") {
        return Ok(());
    }
    let npm = find("npm").context("npm is not on PATH")?;
    // The script `prepare` would build the package.
    Ok(cmd!("{npm} ci --ignore-scripts --no-audit --no-fund").run()?)
}

#[cfg(test)]
mod tests {
    use super::version_in;

    #[test]
    fn tool_version_is_read_from_the_output_of_the_tool() {
        assert_eq!(version_in("trunk 0.21.14\n"), Some(vec![0, 21, 14]));
        assert_eq!(version_in("v20.20.2"), Some(vec![20, 20, 2]));
        assert_eq!(version_in("no number"), None);
    }

    #[test]
    fn nodejs_is_usable_from_version_20() {
        let is_usable = |text| version_in(text) >= Some(vec![20]);
        assert!(is_usable("v20.0.0") && is_usable("v100.1.0"));
        assert!(!is_usable("v18.20.4") && !is_usable("v9.0.0") && !is_usable("none"));
    }
}
