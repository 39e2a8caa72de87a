//! Reads a built page from a directory. The build script includes this file, too.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

/// The environment variable with the directory that replaces `page.bin`.
pub(crate) const VARIABLE: &str = "RAFTARIUM_PAGE_FILES";

/// Files of the published site that the page itself does not use.
const PUBLISHED_ONLY_FILES: [&str; 3] = [".raftarium-site", "SHA256SUMS", "changes.html"];

/// Returns the directory in [`VARIABLE`], unless that is unset or empty.
pub(crate) fn from_environment() -> Option<PathBuf> {
    env::var_os(VARIABLE)
        .filter(|directory| !directory.is_empty())
        .map(PathBuf::from)
}

/// Returns the names and contents of the page's files, and of the element's if the directory has it.
pub(crate) fn read(directory: &Path) -> io::Result<Vec<(String, Vec<u8>)>> {
    files_below(directory, "").map_err(|error| {
        io::Error::other(format!(
            "cannot read the page in {}: {error}. Set {VARIABLE} to the absolute path of a built page",
            directory.display()
        ))
    })
}

fn files_below(directory: &Path, prefix: &str) -> io::Result<Vec<(String, Vec<u8>)>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let name = format!(
            "{prefix}{}",
            path.file_name().unwrap_or_default().to_string_lossy()
        );
        if path.is_dir() {
            // The files of other directories belong to other pages.
            if Path::new(&name).starts_with("element") {
                files.extend(files_below(&path, &format!("{name}/"))?);
            }
        } else if !PUBLISHED_ONLY_FILES.contains(&&name[..]) {
            files.push((name, fs::read(&path)?));
        }
    }
    files.sort();
    Ok(files)
}
