//! `raftarium restore`: prepares the data directories of a new cluster from a backup.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::error::Error;
use crate::nodes::backup_file::{self, format_key_count};
use crate::nodes::config::Config;
use crate::nodes::data_directory::{clear, is_used};
use crate::output::terminal::{note, say};
use raft_node::kv::backup::Backup;
use raft_node::storage::Segments;
use raft_node::{NodeId, kv};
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
    let config = args.cluster.read()?;
    config.warnings.iter().for_each(|warning| note(warning));
    let backup = backup_file::read(&args.file)?;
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
    directories
        .iter()
        .try_for_each(|directory| check_empty(directory))?;
    let ancestors = directories.iter().flat_map(|directory| directory.ancestors());
    let new: BTreeSet<_> = ancestors.filter(|directory| !directory.exists()).collect();
    let mut locked = Vec::new();
    let restore = |node: &u32| restore_node(&config, *node, &backup, &args.file, &mut locked);
    let restored: Result<Vec<_>, _> = chosen.iter().map(restore).collect();
    if restored.is_err() {
        // What is left would block the next attempt, or let only some of the nodes start with the data.
        locked
            .into_iter()
            .for_each(|(directory, _lock)| clear(&directory));
        new.iter()
            .rev()
            .for_each(|directory| drop(fs::remove_dir(directory)));
    }
    for ((node, directory), keys) in chosen.iter().zip(&directories).zip(restored?) {
        say!(
            "Restored {} for node {node} in {}.",
            format_key_count(keys),
            directory.display()
        );
    }
    Ok(Outcome::Success)
}

/// Returns the number of keys. Adds the directory to `locked` once all that it holds is this command's.
fn restore_node(
    config: &Config,
    node: u32,
    backup: &Backup,
    file: &Path,
    locked: &mut Vec<(PathBuf, Segments)>,
) -> Result<u64, Error> {
    let store = backup.load().map_err(backup_file::invalid(file))?;
    let (options, directory, keys) = (
        config.options(node),
        config.data_directory_of(node),
        store.len() as u64,
    );
    let failed = |error: &dyn std::fmt::Display| Error::Node(format!("node {node}: {error}"));
    let disk =
        Segments::open(&directory, NodeId(node), options.config.cluster).map_err(|error| failed(&error))?;
    // A node may have run here since the first check.
    check_empty(&directory)?;
    let restored = kv::restore(&options, &disk, store);
    locked.push((directory, disk));
    restored.map(|()| keys).map_err(|error| failed(&error))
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
    let (path, file) = (args.cluster.path.display(), args.file.display());
    Err(Error::Usage(format!(
        "the nodes in {path} are on several machines. Copy the backup to each machine, and run `raftarium restore {file} -c {path} --node N` \
         there with the number of its node, before you start any node"
    )))
}
