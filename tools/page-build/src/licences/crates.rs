//! Asks Cargo which crates of other people a package is built from.

use std::collections::BTreeSet;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use crate::files::{list, read_text, source};

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Crate {
    pub(super) name: String,
    pub(super) version: String,
    /// An SPDX expression. Empty if the manifest has none, as is `repository`.
    pub(super) licence: String,
    pub(super) repository: String,
    pub(super) directory: PathBuf,
}

/// Includes build dependencies, because they can put code into the program, as `luau0-src` does.
pub(super) fn used_by(package: &str, target: Option<&str>) -> Result<BTreeSet<Crate>> {
    let mut arguments = vec!["tree", "--package", package, "--edges", "normal,build"];
    arguments.extend(["--prefix", "none", "--format", "{p}\t{l}\t{r}\t"]);
    arguments.extend(target.iter().flat_map(|&target| ["--target", target]));
    let (mut crates, mut sources) = (BTreeSet::new(), Sources::new());
    for line in cargo(&arguments)?.lines() {
        let unexpected = || format!("`cargo tree` printed an unexpected line: {line}");
        let [package, licence, repository, _] = Vec::from_iter(line.split('\t'))[..] else {
            bail!(unexpected());
        };
        // `name v1.2.3`, followed by `(directory)` if it is not from a registry.
        let package = package.replace(" (proc-macro)", "");
        let (name, rest) = package.split_once(" v").with_context(unexpected)?;
        let (version, origin) = rest.split_once(" (").unwrap_or((rest, ""));
        if origin
            .strip_suffix(')')
            .is_some_and(|path| is_ours(Path::new(path)))
        {
            continue;
        }
        crates.insert(Crate {
            name: name.to_owned(),
            version: version.to_owned(),
            licence: licence.to_owned(),
            repository: repository.to_owned(),
            directory: sources.find(name, version)?,
        });
    }
    Ok(crates)
}

fn is_ours(directory: &Path) -> bool {
    read_text(&directory.join("Cargo.toml"))
        .is_ok_and(|manifest| manifest.contains("license.workspace = true"))
}

/// Finds the directories of crates.
struct Sources {
    /// Where Cargo unpacks the crates of each registry.
    registries: Vec<PathBuf>,
    /// The output of `cargo metadata`. It knows vendored and patched crates, too, but it downloads the
    /// dependencies of the whole workspace, so we ask only for what is in no registry.
    metadata: Option<String>,
}

impl Sources {
    fn new() -> Self {
        let home = env::var_os("CARGO_HOME").map(PathBuf::from);
        let home = home.or_else(|| Some(env::home_dir()?.join(".cargo")));
        Self {
            registries: list(&home.unwrap_or_default().join("registry/src")).unwrap_or_default(),
            metadata: None,
        }
    }

    fn find(&mut self, name: &str, version: &str) -> Result<PathBuf> {
        let unpacked = |registry: &PathBuf| registry.join(format!("{name}-{version}"));
        if let Some(directory) = self.registries.iter().map(unpacked).find(|path| path.is_dir()) {
            return Ok(directory);
        }
        let metadata = match &mut self.metadata {
            Some(metadata) => metadata,
            none => none.insert(cargo(&["metadata", "--format-version", "1"])?),
        };
        directory_in(metadata, name, version)
            .with_context(|| format!("`cargo metadata` does not say where {name} {version} is"))
    }
}

/// A JSON parser would add seconds to the first `trunk build`.
fn directory_in(metadata: &str, name: &str, version: &str) -> Option<PathBuf> {
    let (_, package) = metadata.split_once(&format!(r#"{{"name":"{name}","version":"{version}","#))?;
    let (_, path) = package.split_once(r#""manifest_path":""#)?;
    let manifest = path.split_once('"')?.0.replace(r"\\", r"\");
    Some(Path::new(&manifest).parent()?.to_owned())
}

fn cargo(arguments: &[&str]) -> Result<String> {
    let output = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
        .args(arguments)
        .args(["--locked", "--color", "never"])
        .current_dir(source(""))
        .output()
        .context("cannot start cargo, which lists the crates for the licence notices")?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "`cargo {}` failed: {errors}",
        arguments[0]
    );
    Ok(String::from_utf8(output.stdout)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crate_outside_the_registries_is_found_in_the_metadata() {
        let metadata = r#"{"packages":[
            {"name":"a","version":"1.0.0","id":"","manifest_path":"/vendor/a-1.0.0/Cargo.toml"},
            {"name":"a","version":"2.0.0","id":"","manifest_path":"/vendor/a/Cargo.toml"}]}"#;
        let mut sources = Sources {
            registries: Vec::new(),
            metadata: Some(metadata.to_owned()),
        };
        assert_eq!(sources.find("a", "2.0.0").unwrap(), Path::new("/vendor/a"));
        assert!(sources.find("b", "2.0.0").is_err());
    }
}
