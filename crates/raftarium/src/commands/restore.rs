//! `raftarium restore`: prepares the data directories of a new cluster from a backup.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::error::Error;
use crate::nodes::backup_file::{Backup, counted};
use crate::nodes::config::Config;
use crate::nodes::data_directory::is_used;
use crate::output::terminal::{note, say};
use raft_node::storage::Segments;
use raft_node::{NodeId, kv};
use std::collections::BTreeSet;
use std::path::PathBuf;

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
    let backup = Backup::read(&args.file)?;
    match args.node {
        Some(node) => drop(config.node(node)?),
        None => check_one_machine(&config, args)?,
    }
    if let Some((number, _)) = config.numbered().into_iter().find(|(_, node)| node.joins) {
        note(&format!(
            "node {number} has `joins = true`, so it is no member of the restored cluster. To restore the present members, \
             delete the `joins` lines and the sections of removed nodes first"
        ));
    }
    let nodes = config.numbered().into_iter();
    let chosen: Vec<_> = nodes
        .filter(|(number, node)| args.node.map_or(!node.joins, |only| only == *number))
        .map(|(number, _)| number)
        .collect();
    // Check all directories first, so that an error does not leave only some of the nodes restored.
    let mut directories = chosen.iter().map(|node| config.data_of(*node));
    if let Some(used) = directories.find(|directory| is_used(directory)) {
        return Err(Error::Usage(format!(
            "{} has the data of a node, and a backup needs an empty directory. Write a config file with \
             another `data` directory for the new cluster, and name it with -c",
            used.display()
        )));
    }
    for node in chosen {
        let store = backup.load()?;
        let keys = counted(store.len() as u64);
        let (options, directory) = (config.options(node), config.data_of(node));
        let failed = |error: &dyn std::fmt::Display| Error::Node(format!("node {node}: {error}"));
        let disk = Segments::open(&directory, NodeId(node), options.config.cluster);
        kv::restore(&options, &disk.map_err(|error| failed(&error))?, store)
            .map_err(|error| failed(&error))?;
        say!("Restored {keys} for node {node} in {}.", directory.display());
    }
    Ok(Outcome::Success)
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
