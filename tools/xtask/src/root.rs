//! Paths in the checkout that several commands use.

use std::path::{Path, PathBuf};

/// Returns the top directory of the checkout.
pub(crate) fn root() -> PathBuf {
    // `cargo run` sets this variable. Without it, the path from compile time is used.
    let here = std::env::var_os("CARGO_MANIFEST_DIR")
        .map(PathBuf::from)
        .filter(|path| path.ends_with("tools/xtask"))
        .unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    here.parent()
        .and_then(Path::parent)
        .map_or_else(|| here.clone(), Path::to_path_buf)
}

/// Returns the directory for the tools that `cargo xtask` installs. Git ignores it.
pub(crate) fn tools() -> PathBuf {
    root().join(".tools")
}

/// Returns the directory of the published page.
pub(crate) fn dist() -> PathBuf {
    root().join("dist")
}

/// Returns the directory for build output: `CARGO_TARGET_DIR`, or `target` if this variable is not set. Ignores
/// Cargo's configuration files.
pub(crate) fn target() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), |dir| root().join(dir))
}

/// Returns the directory of the browser tests.
pub(crate) fn e2e() -> PathBuf {
    root().join("tests/e2e")
}

/// Returns the path relative to the checkout, for messages.
pub(crate) fn shown(path: &Path) -> String {
    path.strip_prefix(root()).unwrap_or(path).display().to_string()
}
