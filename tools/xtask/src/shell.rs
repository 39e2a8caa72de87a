//! The shell in which all commands run: in the root of the checkout, with the project's tools first on PATH.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use xshell::{Cmd, Shell};

/// Makes a command of a line with `{variables}`, as `xshell::cmd!` does.
macro_rules! cmd {
    ($line:literal) => {
        $crate::shell::without_package_variables(xshell::cmd!($crate::shell::sh(), $line))
    };
}
pub(crate) use cmd;

/// Returns the root of the checkout.
pub(crate) fn root() -> PathBuf {
    // `cargo run` sets the variable, which stays right if the checkout has moved since the build.
    let manifest_directory = env::var_os("CARGO_MANIFEST_DIR")
        .map(PathBuf::from)
        .filter(|path| path.ends_with("tools/xtask"))
        .unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    manifest_directory
        .ancestors()
        .nth(2)
        .unwrap_or(Path::new("."))
        .to_path_buf()
}

/// Returns the directory for build output. Ignores Cargo's configuration files.
pub(crate) fn target() -> PathBuf {
    root().join(env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// Returns the directories of PATH, after those of the project's tools.
pub(crate) fn path() -> Vec<PathBuf> {
    let ours = [".tools/bin", ".tools/conda/bin", "node_modules/.bin"].map(|path| root().join(path));
    let path = env::var_os("PATH").unwrap_or_default();
    ours.into_iter().chain(env::split_paths(&path)).collect()
}

pub(crate) fn sh() -> &'static Shell {
    thread_local! {
        static SHELL: &'static Shell = {
            let shell = Shell::new().expect("the current directory exists");
            shell.change_dir(root());
            shell.set_var("PATH", env::join_paths(path()).expect("the path of the checkout fits into PATH"));
            Box::leak(Box::new(shell))
        };
    }
    SHELL.with(|shell| *shell)
}

/// Cargo has set these variables for xtask. Some build scripts watch them, and so `cargo xtask test` and
/// `cargo test` would make each other compile ring and everything that uses it again.
pub(crate) fn without_package_variables(command: Cmd<'_>) -> Cmd<'_> {
    let names = env::vars_os().filter_map(|(name, _)| name.into_string().ok());
    names
        .filter(|name| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_"))
        .fold(command, Cmd::env_remove)
}

/// Replaces this process with the command where the system can, so that a signal to us ends the command.
pub(crate) fn exec_command(command: Cmd) -> Result<()> {
    let line = command.to_string();
    let mut command = Command::from(command);
    #[cfg(unix)]
    let status: std::io::Result<std::process::ExitStatus> =
        Err(std::os::unix::process::CommandExt::exec(&mut command));
    #[cfg(not(unix))]
    let status = command.status();
    let status = status.with_context(|| format!("cannot start `{line}`"))?;
    anyhow::ensure!(status.success(), "`{line}` failed");
    Ok(())
}
