//! Examines a node's data directory without changing it.

use crate::error::Error;
use raft_node::NodeId;
use raft_node::raft::ClusterId;
use std::fs::{self, File, TryLockError};
use std::path::Path;

const IDENTITY: &str = "identity";
pub(crate) const LOCK: &str = "lock";

/// Returns whether a directory contains anything but a lock file, which a failed start may have left.
pub(crate) fn is_used(directory: &Path) -> bool {
    let mut files = fs::read_dir(directory).into_iter().flatten().flatten();
    files.any(|file| file.file_name() != LOCK)
}

/// Checks that a directory has the data of a node.
pub(crate) fn check(directory: &Path) -> Result<(), Error> {
    let is_node = |directory: &Path| directory.join(IDENTITY).exists();
    if is_node(directory) {
        return Ok(());
    }
    let inner = fs::read_dir(directory).map_err(Error::read(directory))?;
    let nodes = inner
        .flatten()
        .map(|file| file.path())
        .filter(|path| is_node(path));
    let shown = directory.display();
    Err(Error::Usage(match nodes.min() {
        Some(node) => format!(
            "{shown} has the directories of several nodes: choose one, such as {}",
            node.display()
        ),
        None => format!(
            "{shown} is not the data directory of a node: each node has one in the `data` directory of its \
             cluster, such as raftarium-cluster/node-1"
        ),
    }))
}

/// Returns the node and the cluster that a directory belongs to.
pub(crate) fn owner(directory: &Path) -> Result<(NodeId, ClusterId), Error> {
    let path = directory.join(IDENTITY);
    let text = fs::read_to_string(&path).map_err(Error::read(&path))?;
    let number = |key: &str, radix: u32| {
        let value = text.lines().find_map(|line| line.strip_prefix(key))?;
        u32::from_str_radix(value, radix).ok()
    };
    match (number("node ", 10), number("cluster ", 16)) {
        (Some(node), Some(cluster)) => Ok((NodeId(node), ClusterId(cluster))),
        _ => Err(Error::Results {
            path,
            problem: "it is damaged: it names no node or no cluster".to_owned(),
        }),
    }
}

/// Fails if a node runs with this directory. Otherwise, none can start until the result is dropped.
pub(crate) fn lock(directory: &Path) -> Result<Option<File>, Error> {
    let lock = File::open(directory.join(LOCK)).ok();
    match lock.as_ref().map(File::try_lock_shared) {
        Some(Err(TryLockError::WouldBlock)) => Err(Error::Usage(format!(
            "a node is running with {}: stop it first. If the cluster has a leader, use `raftarium backup`",
            directory.display()
        ))),
        _ => Ok(lock),
    }
}
