//! Finds out from the logs of a stopped cluster which of its nodes were removed.

use crate::nodes::config::Config;
use raft_node::raft::{LogId, Payload, Write};
use raft_node::storage::Segments;
use raft_node::{Configuration, Index, NodeId};
use std::collections::BTreeMap;

/// The changes of the members in one node's log.
#[derive(Default)]
struct History {
    /// The term and the index of the log's last entry.
    last: (u64, u64),
    configurations: BTreeMap<Index, Configuration>,
}

impl History {
    fn read(&mut self, write: &Write) {
        let position = |id: LogId| (id.term.0, id.index.0);
        if let Some(snapshot) = &write.snapshot {
            self.last = position(snapshot.last);
            self.configurations
                .retain(|index, _| *index < snapshot.last.index);
            self.configurations
                .insert(snapshot.last.index, snapshot.configuration.clone());
        }
        if let Some(first) = write.truncate_from {
            self.configurations.retain(|index, _| *index < first);
        }
        for entry in write.entries.iter() {
            self.last = position(entry.id);
            if let Payload::Configuration(bytes) = entry.payload
                && let Ok(configuration) = Configuration::decode(bytes)
            {
                self.configurations.insert(entry.id.index, configuration);
            }
        }
    }
}

/// Returns the nodes of the config file that were members, and no longer are by the most recent log. Misses a
/// removal that a snapshot has replaced: the other nodes then refuse that node.
pub(crate) fn removed_nodes(config: &Config) -> Vec<u32> {
    let nodes = config.nodes_by_number();
    let histories = nodes.iter().filter_map(|(node, _)| {
        let mut history = History::default();
        Segments::inspect(&config.data_directory_of(*node), &mut |write| history.read(write)).ok()?;
        Some(history)
    });
    let history = histories.max_by_key(|history| history.last).unwrap_or_default();
    let Some(latest) = history.configurations.values().next_back() else {
        return Vec::new();
    };
    let has_joined = |node| {
        history
            .configurations
            .values()
            .any(|members| members.is_member(node))
    };
    nodes
        .iter()
        .filter(|(node, settings)| !settings.joins || has_joined(NodeId(*node)))
        .map(|(node, _)| *node)
        .filter(|node| !latest.is_member(NodeId(*node)))
        .collect()
}
