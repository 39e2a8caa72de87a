//! Splits the page's program with `tools/splitter` into parts that load one after the other.
//!
//! `cargo xtask dist` opens the page in Chromium to record which functions are needed when. A list in the
//! repository would soon be outdated, because compilers generate new names.

use std::path::Path;

use anyhow::{Context, Result};
use splitter::LinkMap;

use crate::files::{read, read_text, write};
use crate::program::{PAGE_PROGRAM, Program};

/// The names of the parts that load after the first one. `watch` contains the other functions that the page
/// needs while the visitor only watches. `rest` loads when the visitor uses the page. `tests/e2e/split.mjs`
/// decides which function belongs to which part.
pub(crate) const LATER_PARTS: [&str; 2] = ["watch", "rest"];

/// Writes a version of the page's program that records which functions are called. `from` is the directory with
/// Trunk's output.
pub(crate) fn mark(from: &Path, program: &Path) -> Result<()> {
    let page = Program::find(from, PAGE_PROGRAM)?;
    write(program, splitter::mark(&page.wasm.bytes)?)
}

/// Splits a program. `parts` is a file that assigns each function to a part. `map` is the linker's map of the
/// program.
pub(crate) fn split(program: &[u8], parts: &Path, map: &Path) -> Result<Vec<Vec<u8>>> {
    let map = LinkMap::read(&read_text(map)?).with_context(|| format!("cannot use {}", map.display()))?;
    Ok(splitter::split(program, &read(parts)?, &map)?)
}
