//! Keeps the files of one group of nodes away from all others.
//!
//! A program runs in the user's directory, where build tools have their caches, until a file there is named after a
//! node, such as `state-n1.json`. From then on, each group gets a temporary directory with links to everything else.
//! Nothing in the user's directory is deleted: a name does not prove who has written a file.

use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::{env, fs, io};

/// The limits of a search for state files. The first also limits the links in a directory.
const DIRECTORY_ENTRIES_MAX: usize = 5_000;
const SEARCH_DEPTH_MAX: usize = 3;
const SCRIPT_BYTES_MAX: u64 = 1 << 20;
/// Programs and their settings are no state, whatever their names.
const NON_STATE_EXTENSIONS: [&str; 14] = [
    "conf", "config", "toml", "yaml", "yml", "ini", "trace", "py", "js", "ts", "rb", "sh", "go", "rs",
];

static TEMP_DIRECTORIES: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Removes the temporary directories whose owners will not be dropped.
pub(crate) fn remove_all() {
    for path in TEMP_DIRECTORIES
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .iter()
    {
        let _ = fs::remove_dir_all(path);
    }
}

/// A directory that is removed when the value is dropped.
pub(crate) struct TempDirectory(tempfile::TempDir);

impl TempDirectory {
    /// Takes the first free number: `go run` compiles again for each path that it has not seen.
    pub(crate) fn new() -> io::Result<Self> {
        let mut builder = tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let numbered = (0..100).find_map(|number| {
            let name = format!("raftarium-check-{number}");
            builder.clone().prefix(&name).rand_bytes(0).tempdir().ok()
        });
        let directory = numbered.map_or_else(|| builder.prefix("raftarium-check-").tempdir(), Ok)?;
        let mut all = TEMP_DIRECTORIES.lock().unwrap_or_else(PoisonError::into_inner);
        all.insert(directory.path().to_owned());
        Ok(Self(directory))
    }

    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }
}

impl Drop for TempDirectory {
    fn drop(&mut self) {
        (TEMP_DIRECTORIES.lock().unwrap_or_else(PoisonError::into_inner)).remove(self.path());
    }
}

/// The working directory of a group of nodes. Drop it after their processes have ended.
pub(crate) struct Directory {
    own: Option<(TempDirectory, PathBuf)>,
}

impl Directory {
    pub(crate) fn empty() -> io::Result<Self> {
        let temporary = TempDirectory::new()?;
        let path = temporary.path().to_owned();
        Ok(Self {
            own: Some((temporary, path)),
        })
    }

    pub(crate) fn mirror_current() -> io::Result<Self> {
        let root = env::current_dir()?;
        let state = find_state_files(&root);
        if state.is_empty() || cfg!(not(unix)) {
            return Ok(Self { own: None });
        }
        let temporary = TempDirectory::new()?;
        let mirrored_path = |path: &Path| temporary.path().join(path.strip_prefix("/").unwrap_or(path));
        // Parents are there too, for `../bin/node` or a `go.mod` further up.
        let mirrored_directories: BTreeSet<_> =
            state.iter().flat_map(|path| path.ancestors().skip(1)).collect();
        for directory in mirrored_directories.iter().filter(|directory| directory.is_dir()) {
            fs::create_dir_all(mirrored_path(directory))?;
            let entries = fs::read_dir(directory).into_iter().flatten().flatten();
            for path in entries.take(DIRECTORY_ENTRIES_MAX).map(|entry| entry.path()) {
                let is_within = directory.starts_with(&root);
                if mirrored_directories.contains(path.as_path()) || (is_within && is_state_file(&path)) {
                    continue;
                }
                // A script may save next to itself, and would follow a link to find that place.
                if !(is_within && is_script(&path) && fs::copy(&path, mirrored_path(&path)).is_ok()) {
                    #[cfg(unix)]
                    std::os::unix::fs::symlink(&path, mirrored_path(&path))?;
                }
            }
        }
        let path = mirrored_path(&root);
        Ok(Self {
            own: Some((temporary, path)),
        })
    }

    /// Returns `None` for the user's directory.
    pub(crate) fn path(&self) -> Option<&Path> {
        self.own.as_ref().map(|(_, path)| path.as_path())
    }
}

fn find_state_files(root: &Path) -> Vec<PathBuf> {
    let (mut waiting, mut left, mut state) = (
        VecDeque::from([(root.to_owned(), 1)]),
        DIRECTORY_ENTRIES_MAX,
        Vec::new(),
    );
    while let Some((directory, depth)) = waiting.pop_front() {
        for entry in fs::read_dir(&directory)
            .into_iter()
            .flatten()
            .flatten()
            .take(left)
        {
            left -= 1;
            let is_tool_directory = [".git", "target", "node_modules"]
                .iter()
                .any(|name| entry.file_name() == *name);
            if is_state_file(&entry.path()) {
                state.push(entry.path());
            } else if depth < SEARCH_DEPTH_MAX
                && !is_tool_directory
                && entry.file_type().is_ok_and(|kind| kind.is_dir())
            {
                waiting.push_back((entry.path(), depth + 1));
            }
        }
    }
    state
}

fn is_script(path: &Path) -> bool {
    let is_small = |file: fs::Metadata| file.is_file() && file.len() <= SCRIPT_BYTES_MAX;
    let end = path.extension().unwrap_or_default();
    ["py", "js", "mjs", "ts", "rb", "sh"]
        .iter()
        .any(|script| end == *script)
        && path.symlink_metadata().is_ok_and(is_small)
}

/// Whether a file or directory is named after a node, as in `state-n1.json` or `n2`.
fn is_state_file(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let mut words = name.split(|character: char| !character.is_ascii_alphanumeric());
    let is_node = |word: &str| matches!(word.as_bytes(), [b'n', b'0'..=b'5']);
    words.clone().any(is_node)
        && !words.any(|word| NON_STATE_EXTENSIONS.contains(&word))
        && !is_executable(path)
}

#[cfg(unix)]
fn is_executable(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt;
    // On a disk of Windows, every file looks executable.
    path.extension().is_none()
        && (path.metadata()).is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o100 != 0)
}

#[cfg(not(unix))]
fn is_executable(_: &Path) -> bool {
    false
}
