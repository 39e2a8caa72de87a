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

    pub(crate) fn name(&self) -> String {
        name_of(&self.path)
    }

    pub(crate) fn address(&self) -> String {
        format!("./{}", self.name())
    }

    /// Deletes the file, and returns its text.
    pub(crate) fn remove(self) -> Result<String> {
        fs::remove_file(&self.path).with_context(|| format!("cannot remove {}", self.path.display()))?;
        Ok(String::from_utf8(self.bytes)?)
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
    pub(crate) wasm: File,
    pub(crate) glue: File,
}

impl Program {
    /// Finds a program, and names its module by its digest. Trunk has named it before wasm-opt changed it.
    pub(crate) fn find(directory: &Path, name: &str) -> Result<Self> {
        let mut wasm = File::read(only_file(directory, name, ".wasm")?)?;
        let glue = File::read(only_file(directory, name, ".js")?)?;
        wasm.rename(&format!("{name}-{}_bg.wasm", short_digest(&wasm.bytes)))?;
        Ok(Self { wasm, glue })
    }
}

/// What Trunk puts between a program's name and the extension differs from version to version.
fn only_file(directory: &Path, name: &str, extension: &str) -> Result<PathBuf> {
    let mut found = list(directory)?;
    found.retain(|path| name_of(path).starts_with(name) && name_of(path).ends_with(extension));
    let [path] = &found[..] else {
        bail!(
            "{} must contain one file {name}*{extension}, but has {}. `<link data-trunk rel=\"rust\">` in index.html says what Trunk builds",
            directory.display(),
            found.len()
        );
    };
    Ok(path.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn program_is_found_however_trunk_hashes_its_files() -> Result<()> {
        let directory = std::env::temp_dir().join(format!("raftarium-program-{}", std::process::id()));
        // Without hashes, as Trunk 0.21 names them, and as 0.22 does.
        for (module, glue) in [
            ("_bg.wasm", ".js"),
            ("-1a_bg.wasm", "-1a.js"),
            ("-1a_bg.wasm", "-2b.js"),
        ] {
            fs::create_dir_all(&directory)?;
            write(&directory.join(format!("{PAGE_PROGRAM}{module}")), "module")?;
            write(&directory.join(format!("{PAGE_PROGRAM}{glue}")), "glue")?;
            write(&directory.join(format!("{FINDER_PROGRAM}.js")), "other")?;
            let program = Program::find(&directory, PAGE_PROGRAM);
            fs::remove_dir_all(&directory)?;
            let Program { wasm, glue } = program?;
            assert_eq!((wasm.bytes, glue.bytes), (b"module".to_vec(), b"glue".to_vec()));
        }
        Ok(())
    }
}
