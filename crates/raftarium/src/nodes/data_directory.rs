//! A node's data directory, as the commands see it from outside.

use crate::error::Error;
use std::fs::{self, DirEntry, File, TryLockError};
use std::io::ErrorKind;
use std::path::Path;

const LOCK_FILE: &str = "lock";

/// Returns the content of a directory, except for what a new volume has.
fn files(directory: &Path) -> impl Iterator<Item = DirEntry> {
    let files = fs::read_dir(directory).into_iter().flatten().flatten();
    files.filter(|file| file.file_name() != "lost+found")
}

/// Returns whether a directory contains anything but a lock file, which a failed start may have left.
pub(crate) fn is_used(directory: &Path) -> bool {
    files(directory).any(|file| file.file_name() != LOCK_FILE)
}

/// Returns whether a restore into this directory has begun and not finished.
pub(crate) fn is_restoring(directory: &Path) -> bool {
    directory.join("unfinished-restore").exists()
}

/// Returns whether a directory certainly has nothing of a node. One that cannot be read may have.
pub(crate) fn has_no_data(directory: &Path) -> bool {
    match fs::read_dir(directory) {
        Ok(_) => {
            !is_restoring(directory)
                && !files(directory).any(|file| is_data(&file.file_name().to_string_lossy()))
        }
        Err(error) => error.kind() == ErrorKind::NotFound,
    }
}

/// Deletes the lock file, which the caller holds, unless the directory has other files.
pub(crate) fn delete_unused_lock(directory: &Path) {
    if !is_used(directory) {
        let _ = fs::remove_file(directory.join(LOCK_FILE));
    }
}

fn is_data(name: &str) -> bool {
    name == "identity"
        || ["log-0", "snapshot-", "received-"]
            .iter()
            .any(|start| name.starts_with(start))
}

/// Returns whether a node keeps its data in this file, or would read it as such.
pub(crate) fn is_file_of_node(path: &Path) -> bool {
    const MARKERS: [&str; 2] = ["identity", "latest-log"];
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    path.extension().is_none()
        && (is_data(&name) || MARKERS.contains(&&*name))
        && MARKERS.iter().any(|marker| path.with_file_name(marker).exists())
}

/// Checks that a directory has the data of a node.
pub(crate) fn check(directory: &Path) -> Result<(), Error> {
    // A damaged directory may have lost any of its files.
    let is_node =
        |directory: &Path| files(directory).any(|file| is_data(&file.file_name().to_string_lossy()));
    if is_node(directory) || is_restoring(directory) {
        return Ok(());
    }
    let inner = fs::read_dir(directory).map_err(Error::read(directory))?;
    let nodes = inner
        .flatten()
        .map(|file| file.path())
        .filter(|path| is_node(path));
    let display_path = directory.display();
    Err(Error::Usage(match nodes.min() {
        Some(node) => format!(
            "{display_path} has the directories of several nodes: name a node's own, such as {}. For `salvage`, name \
             them all",
            node.display()
        ),
        None => format!(
            "{display_path} is not the data directory of a node: each node has one in the `data` directory of its \
             cluster, such as raftarium-cluster/node-1"
        ),
    }))
}

/// Fails if a node runs with this directory. Otherwise, none can start until the result is dropped.
pub(crate) fn lock(directory: &Path) -> Result<Option<File>, Error> {
    let lock = File::open(directory.join(LOCK_FILE)).ok();
    match lock.as_ref().map(File::try_lock_shared) {
        Some(Err(TryLockError::WouldBlock)) => Err(Error::Usage(format!(
            "a node is running with {}: stop it first. If the cluster has a leader, use `raftarium backup`",
            directory.display()
        ))),
        _ => Ok(lock),
    }
}
