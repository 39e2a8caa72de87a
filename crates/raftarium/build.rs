//! Adds the commit of the source code and the files of the page to the binary.
//!
//! The commit comes from the environment variable `RAFTARIUM_COMMIT`, or else from git. The page comes from
//! the directory in `RAFTARIUM_PAGE_FILES`, or else from `page.bin`, which `cargo xtask page-archive` writes.

#[path = "src/page/directory.rs"]
mod page_directory;

use miniz_oxide::deflate::compress_to_vec_zlib;
use std::env;
use std::fmt::Write;
use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Compression level of zlib, from 0 (no compression) to 10 (smallest files).
const COMPRESSION_LEVEL: u8 = 6;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    store_commit();
    store_page()
}

fn store_commit() {
    println!("cargo::rerun-if-env-changed=RAFTARIUM_COMMIT");
    // Run this script again after every commit and checkout: git then writes to this file.
    if let Some(log) = git(&["rev-parse", "--path-format=absolute", "--git-path", "logs/HEAD"])
        && Path::new(&log).exists()
    {
        println!("cargo::rerun-if-changed={log}");
    }
    let version = env::var("CARGO_PKG_VERSION").unwrap_or_default();
    let given = env::var("RAFTARIUM_COMMIT").ok();
    let given = given.filter(|commit| !commit.trim().is_empty());
    let commit = given.or_else(|| git(&["rev-parse", "--short=12", "HEAD"]));
    let long = match &commit {
        Some(commit) => format!("{version} (commit {commit})"),
        None => version.clone(),
    };
    println!("cargo::rustc-env=RAFTARIUM_VERSION={long}");
    println!("cargo::rustc-env=RAFTARIUM_COMMIT={}", commit.unwrap_or(version));
}

fn git(arguments: &[&str]) -> Option<String> {
    // An unpacked package or ZIP file may lie inside somebody else's repository.
    if Path::new("Cargo.toml.orig").exists() || !Path::new("../../.git").exists() {
        return None;
    }
    let output = Command::new("git").args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    (output.status.success() && !text.trim().is_empty()).then(|| text.trim().to_owned())
}

/// Compresses the files of the page, and writes a list of them as Rust code for `page/files.rs`.
fn store_page() -> io::Result<()> {
    println!("cargo::rerun-if-env-changed={}", page_directory::VARIABLE);
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    let compressed = out.join("page");
    fs::create_dir_all(&compressed)?;
    let mut list = "&[\n".to_owned();
    for (name, content) in page_files()? {
        // Compression takes seconds in a build without optimisation, so later builds reuse the compressed
        // files.
        let mut hash = DefaultHasher::new();
        hash.write(&content);
        let path = compressed.join(format!("{:016x}", hash.finish()));
        if !path.exists() {
            let unfinished = path.with_extension("unfinished");
            fs::write(&unfinished, compress_to_vec_zlib(&content, COMPRESSION_LEVEL))?;
            fs::rename(&unfinished, &path)?;
        }
        let _ = writeln!(
            list,
            "PageFile {{ name: {name:?}, compressed: include_bytes!({path:?}) }},"
        );
    }
    list += "]\n";
    fs::write(out.join("page_files.rs"), list)
}

/// Returns the names and contents of the page's files.
fn page_files() -> io::Result<Vec<(String, Vec<u8>)>> {
    if let Some(directory) = page_directory::from_environment() {
        println!("cargo::rerun-if-changed={}", directory.display());
        return page_directory::read(&directory);
    }
    println!("cargo::rerun-if-changed=page.bin");
    let files = fs::read("page.bin")
        .ok()
        .and_then(|archive| files_in_archive(&archive));
    let mut files = files.ok_or_else(|| {
        io::Error::other("page.bin is missing or damaged: delete it and run `cargo xtask page-archive`")
    })?;
    files.retain(|(name, _)| name != ".sources");
    Ok(files)
}

/// Reads the output of `cargo xtask page-archive`: for each file a line with its name and its length in
/// bytes, then its content. Returns `None` if the archive is damaged.
fn files_in_archive(mut rest: &[u8]) -> Option<Vec<(String, Vec<u8>)>> {
    let mut files = Vec::new();
    while !rest.is_empty() {
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        let (name, length) = std::str::from_utf8(&rest[..end]).ok()?.split_once(' ')?;
        let (content, after) = rest[end + 1..].split_at_checked(length.parse().ok()?)?;
        files.push((name.to_owned(), content.to_vec()));
        rest = after;
    }
    Some(files)
}
