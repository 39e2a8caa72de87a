//! Decides whether a node without data may found its cluster.

use crate::error::Error;
use crate::nodes::config::{Config, NodeConfig, host_of, is_loopback};
use crate::nodes::data_directory::{has_no_data, has_no_entries};
use raft_node::NodeId;

/// Returns the nodes that may have the cluster's data. For a node on this machine, its directory shows that.
pub(super) fn nodes_to_meet(config: &Config) -> Vec<NodeId> {
    let mut nodes = config.nodes_by_number();
    nodes.retain(|(node, addresses)| {
        !is_loopback(host_of(&addresses.raft)) || !has_no_entries(&config.data_directory_of(*node))
    });
    nodes.into_iter().map(|(node, _)| NodeId(node)).collect()
}

/// With `bootstrap = false`, a first member starts only with its data.
pub(super) fn check_bootstrap(config: &Config, node: u32, addresses: &NodeConfig) -> Result<(), Error> {
    let directory = config.data_directory_of(node);
    if config.bootstrap == Some(false) && !addresses.joins && has_no_data(&directory) {
        return Err(Error::Unrecoverable(format!(
            "{} has no data, and `bootstrap = false` forbids founding the cluster again. If node {node} is new to a \
             running cluster, give it `joins = true`. Otherwise check that the disk is mounted. If it is lost, replace \
             node {node} with a node under another number, or restore a backup if the majority is lost. If the other \
             nodes were just restored, restore this one from the same backup. If the cluster has never run, start node \
             {node} once without `bootstrap = false`",
            directory.display()
        )));
    }
    Ok(())
}
