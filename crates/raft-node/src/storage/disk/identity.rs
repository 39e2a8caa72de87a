//! The identity of a data directory: the node and the cluster that it belongs to. A small text file stores it.

use crate::storage::StorageError;
use crate::storage::disk::files::Directory;
use crate::storage::disk::log::{delete, inspect, missing, newer_format, read_whole, replace};
use crate::storage::disk::snapshots;
use raft::{ClusterId, Index, NodeId};
use std::ops::RangeInclusive;

pub(super) const NAME: &str = "identity";
/// This file holds the reason why the directory must not be used.
const REJECTION_FILE: &str = "rejected";
/// This file holds the result of [`Storage::highest_restored`](crate::Storage::highest_restored), if it is not zero.
const RESTORED: &str = "restored";
/// This file holds the result of [`Storage::salvaged`](crate::Storage::salvaged), if there is one.
const SALVAGED: &str = "salvaged";
const FORMAT: u64 = 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Identity {
    pub(super) node: NodeId,
    pub(super) cluster: ClusterId,
    /// A random id, chosen when the directory is first used.
    pub(super) disk: u128,
    /// The number of times that the node has started with this directory.
    pub(super) runs: u64,
}

impl Identity {
    /// Reads the identity of a directory, and checks that it belongs to this node and this cluster. Creates an
    /// identity if the directory has none.
    pub(super) fn read(
        directory: &dyn Directory,
        node: NodeId,
        cluster: ClusterId,
    ) -> Result<Self, StorageError> {
        let names = directory
            .names()
            .map_err(StorageError::io("list the files of the data directory"))?;
        if !names.iter().any(|name| name == NAME) {
            // The first start creates the log before the identity, but writes to it only afterwards.
            let mut has_writes = false;
            inspect(directory, &mut |_| has_writes = true)?;
            if has_writes || names.iter().any(|name| snapshots::is_snapshot(name)) {
                return Err(missing(directory, NAME));
            }
            return Ok(Self {
                node,
                cluster,
                disk: directory
                    .new_id()
                    .map_err(StorageError::io("draw a random number"))?,
                runs: 0,
            });
        }
        let text = String::from_utf8_lossy(&read_whole(directory, NAME)?).into_owned();
        let path = directory.path(NAME);
        let value = |key: &str| {
            text.lines()
                .find_map(|line| line.strip_prefix(key)?.strip_prefix(' '))
        };
        let number = |key| value(key).and_then(|value| value.parse::<u64>().ok());
        match number("format") {
            Some(FORMAT) => {}
            Some(format) => return Err(newer_format(&path, format)),
            None => return Err(damaged(path)),
        }
        let read = || {
            Some(Self {
                node: NodeId(u32::try_from(number("node")?).ok()?),
                cluster: ClusterId(u32::from_str_radix(value("cluster")?, 16).ok()?),
                disk: u128::from_str_radix(value("disk")?, 16).ok()?,
                runs: number("starts")?,
            })
        };
        let known = read().ok_or_else(|| damaged(path.clone()))?;
        if known.node != node {
            return Err(StorageError::Foreign(format!(
                "{path} belongs to node {}, and this is node {node}: start node {} with this directory, or choose an empty one",
                known.node, known.node
            )));
        }
        if known.cluster != cluster {
            return Err(StorageError::Foreign(format!(
                "{path} belongs to cluster {:08x}, and this node to cluster {:08x}: `name` and the first members must stay \
                 as they were. In the server's config file, keep the section of each first member, even of a removed one, \
                 and give a node that joins later `joins = true`. Choose an empty directory only for a new cluster, or for \
                 a node that has never held an entry of this cluster",
                known.cluster.0, cluster.0
            )));
        }
        Ok(known)
    }

    /// Counts this start, and saves the identity.
    pub(super) fn count_start(mut self, directory: &dyn Directory) -> Result<Self, StorageError> {
        self.runs = self
            .runs
            .checked_add(1)
            .ok_or_else(|| damaged(directory.path(NAME)))?;
        let Self {
            node,
            cluster,
            disk,
            runs,
        } = self;
        let text = format!(
            "The data of a Raft node. Do not copy it: a node and its copy could both vote.\nformat {FORMAT}\nnode {node}\ncluster \
             {:08x}\ndisk {disk:032x}\nstarts {runs}\n",
            cluster.0
        );
        replace(directory, NAME, text.as_bytes())?;
        Ok(self)
    }
}

pub(super) fn reject(directory: &dyn Directory, reason: &str) -> Result<(), StorageError> {
    replace(directory, REJECTION_FILE, reason.as_bytes()).map(drop)
}

pub(super) fn withdraw_rejection(directory: &dyn Directory) -> Result<(), StorageError> {
    delete(directory, REJECTION_FILE)
}

pub(super) fn check_not_rejected(directory: &dyn Directory) -> Result<(), StorageError> {
    if directory.open(REJECTION_FILE).is_err() {
        return Ok(());
    }
    let reason = String::from_utf8_lossy(&read_whole(directory, REJECTION_FILE)?).into_owned();
    Err(StorageError::Rejected {
        reason,
        file: directory.path(REJECTION_FILE),
    })
}

/// Returns whether a rejection says nothing about the data. Earlier versions wrote this one for a node of any other
/// cluster with the same first members.
pub(super) fn may_be_by_stranger(reason: &str) -> bool {
    reason.contains("with another disk, so this one lacks the cluster's data")
}

pub(super) fn set_highest_restored(directory: &dyn Directory, applied: Index) -> Result<(), StorageError> {
    replace(directory, RESTORED, applied.0.to_string().as_bytes()).map(drop)
}

/// A damaged file counts as zero, with which a start is at worst refused.
pub(super) fn highest_restored(directory: &dyn Directory) -> Result<Index, StorageError> {
    if directory.open(RESTORED).is_err() {
        return Ok(Index::ZERO);
    }
    let bytes = read_whole(directory, RESTORED)?;
    Ok(Index(String::from_utf8_lossy(&bytes).parse().unwrap_or_default()))
}

pub(super) fn set_salvaged(
    directory: &dyn Directory,
    entries: Option<RangeInclusive<Index>>,
) -> Result<(), StorageError> {
    match entries.map(RangeInclusive::into_inner) {
        Some((first, last)) => {
            replace(directory, SALVAGED, format!("{} {}", first.0, last.0).as_bytes()).map(drop)
        }
        None => delete(directory, SALVAGED),
    }
}

/// A damaged file counts as none: the node then notices uncommitted entries while it runs.
pub(super) fn salvaged(directory: &dyn Directory) -> Result<Option<RangeInclusive<Index>>, StorageError> {
    if directory.open(SALVAGED).is_err() {
        return Ok(None);
    }
    let bytes = read_whole(directory, SALVAGED)?;
    let index = |text: &str| text.parse().ok().map(Index);
    Ok(String::from_utf8_lossy(&bytes)
        .split_once(' ')
        .and_then(|(first, last)| Some(index(first)?..=index(last)?)))
}

fn damaged(path: String) -> StorageError {
    StorageError::Damaged {
        what: path,
        remedy: "restore it from the node's earlier identity, or start the node anew with an empty directory and a new number".to_owned(),
    }
}
