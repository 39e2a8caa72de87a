//! Downloads files with the programs that Linux, macOS and Windows come with.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};

use super::find;
use crate::shell::{cmd, sh};

pub(super) fn save(address: &str, file: &str) -> Result<()> {
    let curl = cmd!("curl --fail --silent --show-error --location --connect-timeout 20 --speed-time 60");
    Ok(curl.args(["--output", file, address]).run()?)
}

/// Fails unless the file has the expected SHA-256.
pub(super) fn save_checked(address: &str, file: &str, expected: &str) -> Result<()> {
    save(address, file)?;
    let found = sha256(file)?;
    ensure!(
        found == expected,
        "the SHA-256 of {address} is {found}, but must be {expected}"
    );
    Ok(())
}

/// Copies a program into `directory`. An older one is replaced, not overwritten: macOS remembers the signature of a
/// file that has run, and kills it once its content differs.
pub(super) fn install(program: &Path, directory: &Path) -> Result<()> {
    let name = program.file_name().context("a program has a name")?;
    let installed = sh().create_dir(directory)?.join(name);
    let unfinished = installed.with_added_extension("unfinished");
    sh().copy_file(program, &unfinished)?;
    fs::rename(&unfinished, &installed).with_context(|| format!("cannot replace {}", installed.display()))
}

pub(super) fn sha256(file: &str) -> Result<String> {
    let command = if cfg!(windows) {
        cmd!("certutil -hashfile {file} SHA256")
    } else if find("sha256sum").is_some() {
        cmd!("sha256sum {file}")
    } else {
        cmd!("shasum -a 256 {file}")
    };
    // certutil writes in the system's code page.
    let output = String::from_utf8_lossy(&command.output()?.stdout).into_owned();
    let sum = output.split_whitespace().find(|word| word.len() == 64);
    sum.map(str::to_owned)
        .with_context(|| format!("`{command}` printed no checksum"))
}
