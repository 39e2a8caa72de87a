//! Writes the fake programs of tests.

use std::path::Path;
use std::process::Command;

/// Writes an executable shell script. A shell does that: a file that this process has written may be "busy", because the
/// child of another test can inherit it while it is open.
///
/// # Panics
/// If the file cannot be written.
pub fn write_script(path: &Path, script: &str) {
    let write = r#"printf '#!/bin/sh\n%s\n' "$1" > "$0" && chmod +x "$0""#;
    let status = Command::new("sh")
        .args(["-c", write])
        .arg(path)
        .arg(script)
        .status();
    assert!(status.is_ok_and(|status| status.success()), "{}", path.display());
}
