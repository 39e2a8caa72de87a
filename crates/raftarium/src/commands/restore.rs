//! `raftarium restore`: prepares the data directories of a new cluster from a backup.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::error::Error;
use crate::nodes::backup_file::{self, format_key_count};
use crate::nodes::config::Config;
use crate::nodes::data_directory::{delete_unused_lock, is_restoring, is_used};
use crate::output::quote;
use crate::output::terminal::{note, say};
use raft_node::kv::backup::{Restore, RestoreError};
use raft_node::storage::Segments;
use raft_node::{NodeId, Options};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    /// File written by `raftarium backup` or `raftarium salvage`.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Restore only this node. If the nodes are on several machines, run the command on each one.
    #[arg(long, value_name = "N")]
    node: Option<u32>,
}

pub(crate) fn run(args: &Args) -> Result<Outcome, Error> {
    if !args.cluster.path.exists() {
        return Err(Error::Usage(format!(
            "there is no file {}. Write a config file for the new cluster, or name it with -c, and start no node before \
             the restore: see \"Everything is lost but a backup\" in docs/recovery.md",
            args.cluster.path.display()
        )));
    }
    let config = args.cluster.read()?;
    config.warnings.iter().for_each(|warning| note(warning));
    fs::metadata(&args.file).map_err(Error::read(&args.file))?;
    match args.node {
        Some(node) => drop(config.node(node)?),
        None => check_one_machine(&config, args)?,
    }
    if let Some((number, _)) = config.nodes_by_number().into_iter().find(|(_, node)| node.joins) {
        note(&format!(
            "node {number} has `joins = true`, so it is no member of the restored cluster. To restore the present members, \
             delete the `joins` lines and the sections of removed nodes first"
        ));
    }
    let nodes = config.nodes_by_number().into_iter();
    let chosen: Vec<_> = nodes
        .filter(|(number, node)| args.node.map_or(!node.joins, |only| only == *number))
        .map(|(number, _)| number)
        .collect();
    // Check all directories first, so that an error does not leave only some of the nodes restored.
    let directories: Vec<_> = chosen
        .iter()
        .map(|node| config.data_directory_of(*node))
        .collect();
    // An earlier attempt may have finished some of them.
    if !directories.iter().any(|directory| is_restoring(directory)) {
        directories
            .iter()
            .try_for_each(|directory| check_empty(directory))?;
    }
    let ancestors = directories.iter().flat_map(|directory| directory.ancestors());
    let new: BTreeSet<_> = ancestors.filter(|directory| !directory.exists()).collect();
    let mut locked = Vec::new();
    let opened = chosen
        .iter()
        .try_for_each(|node| open(&config, *node).map(|node| locked.push(node)));
    let restored = opened.and_then(|()| restore(&locked, &args.file));
    if restored.is_err() {
        directories
            .iter()
            .zip(locked)
            .for_each(|(directory, _lock)| delete_unused_lock(directory));
        new.iter()
            .rev()
            .for_each(|directory| drop(fs::remove_dir(directory)));
    }
    let keys = restored? as u64;
    for (node, directory) in chosen.iter().zip(&directories) {
        say!(
            "Restored {} for node {node} in {}.",
            format_key_count(keys),
            directory.display()
        );
    }
    Ok(Outcome::Success)
}

fn open(config: &Config, node: u32) -> Result<(Options, Segments), Error> {
    let options = config.options(node);
    match Segments::open(
        &config.data_directory_of(node),
        NodeId(node),
        options.config.cluster,
    ) {
        Ok(disk) => Ok((options, disk)),
        Err(error) => Err(Error::Node(format!("node {node}: {error}"))),
    }
}

/// Returns the number of keys.
fn restore(nodes: &[(Options, Segments)], file: &Path) -> Result<usize, Error> {
    let restore = Restore::plan(nodes)?;
    let restored = restore.run(|| backup_file::read(file).map(|backup| backup.store));
    // If this fails too, the directories stay marked as unfinished.
    restored.inspect_err(|_| drop(restore.undo()))
}

impl From<RestoreError> for Error {
    fn from(error: RestoreError) -> Self {
        Self::Node(error.to_string())
    }
}

fn check_empty(directory: &Path) -> Result<(), Error> {
    if is_used(directory) {
        return Err(Error::Usage(format!(
            "{} has the data of a node, and a backup needs an empty directory. Write a config file with \
             another `data` directory for the new cluster, and name it with -c",
            directory.display()
        )));
    }
    Ok(())
}

/// Returns an error if the nodes are on several machines. If this command prepared all of them on this machine,
/// the other machines would start with empty nodes, which could be a majority and lose the data.
fn check_one_machine(config: &Config, args: &Args) -> Result<(), Error> {
    let nodes = config.nodes.values().filter(|node| !node.joins);
    let hosts = nodes.map(|node| node.raft.rsplit_once(':').map(|(host, _)| host));
    if hosts.collect::<BTreeSet<_>>().len() < 2 {
        return Ok(());
    }
    let (path, file) = (quote::path(&args.cluster.path), quote::path(&args.file));
    Err(Error::Usage(format!(
        "the nodes in {path} are on several machines. Copy the backup to each machine, and run `raftarium restore {file} -c {path} --node N` \
         there with the number of its node, before you start any node"
    )))
}
