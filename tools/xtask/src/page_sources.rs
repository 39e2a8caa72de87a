//! Hashes the sources of the page, so that a built page can be recognised as stale.

use std::path::Path;
use std::string::FromUtf8Error;

use anyhow::{Context, Result};

use crate::shell::sh;

/// Returns the hash of the paths that Trunk watches in the checkout at `root`.
pub(crate) fn hash(root: &Path) -> Result<String> {
    let mut listing = String::new();
    for name in watched(&sh().read_file(root.join("Trunk.toml"))?)? {
        add(root, name, &mut listing)?;
    }
    Ok(fnv(listing.as_bytes()))
}

/// Returns the list `watch` of Trunk.toml.
fn watched(config: &str) -> Result<Vec<&str>> {
    let list = config
        .split_once("\nwatch = [")
        .and_then(|(_, rest)| rest.split_once(']'));
    let (list, _) = list.context("Trunk.toml has no list `watch`")?;
    Ok(list.split('"').skip(1).step_by(2).collect())
}

/// Adds a line with hash and name for each source file at or below `name`.
fn add(root: &Path, name: &str, listing: &mut String) -> Result<()> {
    let path = root.join(name);
    if !path.is_dir() {
        // Git may check text out with either line ending.
        let content = String::from_utf8(sh().read_binary_file(&path)?)
            .map_or_else(FromUtf8Error::into_bytes, |text| {
                text.replace("\r\n", "\n").into_bytes()
            });
        listing.push_str(&format!("{}  {name}\n", fnv(&content)));
        return Ok(());
    }
    // `read_dir` sorts.
    for path in sh().read_dir(&path)? {
        let entry = path.file_name().unwrap_or_default().to_string_lossy();
        if is_source(&entry) {
            add(root, &format!("{name}/{entry}"), listing)?;
        }
    }
    Ok(())
}

/// Returns false for tests, documents, build output, and what editors and file managers leave behind.
fn is_source(name: &str) -> bool {
    let others = "tests tests.rs examples node_modules target dist pkg Thumbs.db desktop.ini";
    !others.split(' ').any(|other| other == name)
        && !name.starts_with(['.', '#'])
        && ![".md", "~", ".bak", ".orig"]
            .iter()
            .any(|suffix| name.ends_with(suffix))
}

/// FNV-1a. The standard library's hash may differ between versions of Rust, and a crate would delay `run`.
fn fnv(bytes: &[u8]) -> String {
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    format!("{:016x}", bytes.iter().fold(0xcbf2_9ce4_8422_2325, step))
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::process::Command;

    use super::*;
    use crate::shell::root;

    #[test]
    fn hash_changes_with_sources_but_not_with_tests_or_line_endings() {
        let root = std::env::temp_dir().join(format!("page-sources-{}", std::process::id()));
        fs::create_dir_all(root.join("web/tests")).unwrap();
        let hash_after = |name: &str, text: &str| {
            fs::write(root.join(name), text).unwrap();
            hash(&root).unwrap()
        };
        let empty = hash_after("Trunk.toml", "[watch]\nwatch = [\"web\"]\n");
        let first = hash_after("web/a.css", "a\n");
        assert_ne!(first, empty);
        assert_eq!(hash_after("web/a.css", "a\r\n"), first);
        assert_eq!(hash_after("web/tests/a.rs", "a"), first);
        for other in ["unwatched.rs", "web/a.css~", "web/Thumbs.db", "web/.DS_Store"] {
            assert_eq!(hash_after(other, "a"), first, "{other}");
        }
        assert_ne!(hash_after("web/a.css", "b\n"), first);
        fs::remove_dir_all(&root).unwrap();
    }

    #[test]
    fn trunk_watches_every_crate_that_the_page_is_built_from() {
        let root = root().canonicalize().unwrap();
        let arguments =
            "tree --package raftarium-web --package page-build --edges normal,build --prefix none";
        let tree = Command::new(env!("CARGO"))
            .args(arguments.split(' '))
            .current_dir(&root)
            .output()
            .unwrap();
        let tree = String::from_utf8(tree.stdout).unwrap();
        // A crate of the workspace is listed as `name version (directory)`. The directory may have parentheses, too.
        let directories = tree
            .lines()
            .filter_map(|line| line.split_once('(')?.1.strip_suffix(')'));
        let ours = directories.filter_map(|directory| Path::new(directory).canonicalize().ok());
        let mut ours: Vec<_> = ours.collect();
        ours.sort();
        // Watching a directory covers the crates inside it.
        ours.dedup_by(|inner, outer| inner.starts_with(outer));
        let config = sh().read_file(root.join("Trunk.toml")).unwrap();
        let mut watched: Vec<_> = watched(&config)
            .unwrap()
            .iter()
            .map(|name| root.join(name))
            .collect();
        watched.retain(|path| path.is_dir());
        watched.sort();
        assert_eq!(ours, watched);
    }
}
