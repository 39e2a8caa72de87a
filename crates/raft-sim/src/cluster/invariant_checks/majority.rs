//! Connected majority: a group of running voters that can all reach each other, large enough to elect a
//! leader.

use crate::cluster::Cluster;
use raft::{Configuration, NodeId};

/// Maximum loss rate at which a link counts as connected, in messages per million.
const CONNECTED_LOSS_PER_MILLION_MAX: u32 = 500_000;

impl Cluster {
    /// Returns `true` if a majority of the committed configuration is running and connected. These nodes must
    /// also form a majority of the latest configuration in each of their logs, because a candidate counts
    /// votes by that configuration, committed or not (§6).
    #[must_use]
    pub fn has_connected_majority(&self) -> bool {
        let first = self.initial_members();
        let committed = self.checker.members().unwrap_or(&first);
        let nodes: Vec<NodeId> = self.ids().filter(|node| self.can_work(*node)).collect();
        let bit = |node: NodeId| {
            nodes
                .iter()
                .position(|other| *other == node)
                .map_or(0, |position| 1_u32 << position)
        };
        let connects = |a: NodeId, b: NodeId| a == b || self.is_open(a, b) && self.is_open(b, a);
        let reachable_masks: Vec<u32> = nodes
            .iter()
            .map(|node| {
                let reached = nodes.iter().filter(|other| connects(*node, **other));
                reached.fold(0, |reached, other| reached | bit(*other))
            })
            .collect();
        let is_majority_of = |configuration: &Configuration, group: u32| {
            [configuration.voters(), configuration.outgoing()]
                .into_iter()
                .filter(|voters| !voters.is_empty())
                .all(|voters| {
                    voters.iter().filter(|voter| group & bit(**voter) != 0).count() > voters.len() / 2
                })
        };
        let is_connected_majority = |group: u32| {
            let mut members = (0..nodes.len()).filter(|position| group >> position & 1 == 1);
            is_majority_of(committed, group)
                && members.all(|position| {
                    let core = nodes.get(position).and_then(|node| self.core(*node));
                    reachable_masks
                        .get(position)
                        .is_some_and(|reached| reached & group == group)
                        && core.is_some_and(|core| is_majority_of(core.configuration(), group))
                })
        };
        let all = (1_u32 << nodes.len()) - 1;
        is_connected_majority(all) || (1..all).any(is_connected_majority)
    }

    /// Returns `true` if a node is running, handles inputs and can write to its disk.
    fn can_work(&self, node: NodeId) -> bool {
        self.is_at_work(node) && !self.is_suspended(node) && !self.is_stalled(node)
    }

    fn is_open(&self, from: NodeId, to: NodeId) -> bool {
        !self.network.is_cut(from, to)
            && self.network.link_settings(from, to).loss_per_million <= CONNECTED_LOSS_PER_MILLION_MAX
    }
}
