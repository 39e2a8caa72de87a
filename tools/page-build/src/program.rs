//! The programs that Trunk has built. Each one consists of a WebAssembly file and wasm-bindgen's glue, which
//! connects it to the browser.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};

use crate::digest::{integrity, short_digest};
use crate::files::{list, name_of, read, write};

/// Name of the program that shows the page.
pub(crate) const PAGE_PROGRAM: &str = "raftarium-web";
/// Name of the worker's program, which searches for runs.
pub(crate) const FINDER_PROGRAM: &str = "raftarium-finder";

pub(crate) struct File {
    path: PathBuf,
    pub(crate) bytes: Vec<u8>,
}

impl File {
    pub(crate) fn write(directory: &Path, name: &str, bytes: impl Into<Vec<u8>>) -> Result<Self> {
        let (path, bytes) = (directory.join(name), bytes.into());
        write(&path, &bytes)?;
        Ok(Self { path, bytes })
    }

    fn read(path: PathBuf) -> Result<Self> {
        let bytes = read(&path)?;
        Ok(Self { path, bytes })
    }

    pub(crate) fn address(&self) -> String {
        format!("./{}", name_of(&self.path))
    }

    pub(crate) fn integrity(&self) -> String {
        integrity(&self.bytes)
    }

    fn rename(&mut self, name: &str) -> Result<()> {
        let path = self.path.with_file_name(name);
        fs::rename(&self.path, &path).with_context(|| format!("cannot rename {}", self.path.display()))?;
        self.path = path;
        Ok(())
    }
}

pub(crate) struct Program {
    name: &'static str,
    pub(crate) wasm: File,
    pub(crate) glue: File,
}

impl Program {
    pub(crate) fn find(directory: &Path, name: &'static str) -> Result<Self> {
        let suffix = "_bg.wasm";
        let mut found = list(directory)?;
        found.retain(|path| name_of(path).starts_with(name) && name_of(path).ends_with(suffix));
        let [wasm] = &found[..] else {
            bail!(
                "{} must contain one file {name}*{suffix}, but has {}. `<link data-trunk rel=\"rust\">` in index.html says what Trunk builds",
                directory.display(),
                found.len()
            );
        };
        let glue = wasm.with_file_name(name_of(wasm).replace(suffix, ".js"));
        Ok(Self {
            name,
            wasm: File::read(wasm.clone())?,
            glue: File::read(glue)?,
        })
    }

    /// Replaces the contents of the WebAssembly file, and puts the new digest into its name.
    pub(crate) fn replace(&mut self, bytes: Vec<u8>) -> Result<()> {
        self.wasm.bytes = bytes;
        write(&self.wasm.path, &self.wasm.bytes)?;
        self.wasm.rename(&format!(
            "{}-{}_bg.wasm",
            self.name,
            short_digest(&self.wasm.bytes)
        ))
    }

    /// Renames both files so that their names contain a digest. Trunk does this only for the page's main
    /// program.
    pub(crate) fn name_by_digest(&mut self) -> Result<()> {
        let name = format!("{}-{}", self.name, short_digest(&self.wasm.bytes));
        self.wasm.rename(&format!("{name}_bg.wasm"))?;
        self.glue.rename(&format!("{name}.js"))
    }
}
