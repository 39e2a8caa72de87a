//! A node's data directory, as the commands see it from outside.

use crate::error::Error;
use raft_node::storage::Segments;
use std::fs::{self, DirEntry, File, TryLockError};
use std::io::ErrorKind;
use std::path::Path;

const LOCK_FILE: &str = "lock";
/// A log without entries reserves 1 MiB. A larger directory is not read, because that would delay each start.
const EMPTY_LOG_BYTES_MAX: u64 = 2 << 20;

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

/// Returns whether a directory certainly has neither an entry nor a snapshot. A damaged one may have lost them.
pub(crate) fn has_no_entries(directory: &Path) -> bool {
    let lengths = files(directory).filter_map(|file| Some(fs::metadata(file.path()).ok()?.len()));
    has_no_data(directory)
        || lengths.sum::<u64>() <= EMPTY_LOG_BYTES_MAX && Segments::has_empty_log(directory)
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

#[cfg(test)]
mod tests {
    use super::*;
    use raft_node::kv::{self, KeyValue};
    use raft_node::transport::Local;
    use raft_node::{Node, NodeId, Options, Storage};
    use std::time::Duration;

    const ID: NodeId = NodeId(1);
    const LOG: &str = "log-00000000000000000001";

    fn open(directory: &Path) -> Segments {
        Segments::open(directory, ID, Options::new(ID, [ID]).config.cluster).unwrap()
    }

    fn write_entries(directory: &Path) {
        let transport = Local::new().join(ID);
        let node = Node::start(
            &Options::new(ID, [ID]),
            open(directory),
            transport,
            KeyValue::default(),
        )
        .unwrap();
        node.wait_for_leader(Duration::from_secs(30)).unwrap();
        node.submit(b"").wait().unwrap();
        node.kill();
    }

    fn edit_log(directory: &Path, edit: fn(&mut Vec<u8>)) {
        let mut bytes = fs::read(directory.join(LOG)).unwrap();
        edit(&mut bytes);
        fs::write(directory.join(LOG), bytes).unwrap();
    }

    #[test]
    fn directory_of_a_node_that_has_only_started_has_no_entries_unless_it_is_damaged() {
        let has_none_after = |change: fn(&Path)| {
            let directory = std::env::temp_dir().join(format!("raftarium-entries-{}", std::process::id()));
            open(&directory).recover().unwrap();
            change(&directory);
            assert!(!has_no_data(&directory));
            let has_none = has_no_entries(&directory);
            fs::remove_dir_all(directory).unwrap();
            has_none
        };
        assert!(has_none_after(|_| {}));
        assert!(!has_none_after(write_entries));
        assert!(!has_none_after(|path| {
            kv::restore(&Options::new(ID, [ID]), &open(path), KeyValue::default()).unwrap();
        }));
        assert!(!has_none_after(|path| fs::remove_file(path.join(LOG)).unwrap()));
        assert!(!has_none_after(|path| edit_log(path, Vec::clear)));
        assert!(!has_none_after(|path| edit_log(path, |log| log.fill(0))));
        assert!(!has_none_after(|path| edit_log(path, |log| log[500] = 1)));
    }
}
