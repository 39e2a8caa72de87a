//! The islands of a split network (groups of connected nodes), with their number of voters and whether they
//! can commit entries.

use crate::stage::scene::Membership;
use raft_sim::{NodeId, NodeView, Running};

/// A group of nodes that is cut off from all others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IslandMark {
    pub nodes: Vec<NodeId>,
    /// The number of running voters on the island.
    pub voters: usize,
    /// The number of voters in the whole cluster, as far as the island knows.
    pub of: usize,
    /// During a change of members, both numbers for the old voters. The fields above are then about the new ones.
    pub outgoing: Option<(usize, usize)>,
    /// True if a rewritten rule or a switch may let a minority commit.
    pub has_other_quorum: bool,
}

impl IslandMark {
    /// `authority_node` is the node whose configuration the island uses.
    pub(crate) fn of(group: &[NodeId], nodes: &[NodeView], authority_node: Option<&NodeView>) -> Self {
        let here = || nodes.iter().filter(|node| group.contains(&node.id));
        let votes = |node: &&NodeView| Membership::of(authority_node, node.id) == Membership::Voter;
        let runs = |node: &&NodeView| node.running == Running::Running;
        let count = |is_voter: &dyn Fn(&&NodeView) -> bool| {
            (
                here().filter(is_voter).filter(runs).count(),
                nodes.iter().filter(is_voter).count(),
            )
        };
        // During a change of members, the old and the new ones each need a majority.
        let joint =
            (authority_node.map(|node| &node.status.configuration)).filter(|members| members.is_joint());
        let half = |members: &[NodeId]| count(&|node| members.contains(&node.id));
        let (voters, of) = joint.map_or_else(|| count(&votes), |members| half(members.voters()));
        Self {
            voters,
            of,
            outgoing: joint.map(|members| half(members.outgoing())),
            nodes: group.to_vec(),
            has_other_quorum: false,
        }
    }

    /// Returns true if the island can elect a leader and commit entries.
    pub fn has_majority(&self) -> bool {
        self.voters * 2 > self.of && self.outgoing.is_none_or(|(voters, of)| voters * 2 > of)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::raft::{Configuration, ConfigurationParts};
    use raft_sim::{Cluster, Observed, Settings};

    #[test]
    fn island_needs_a_majority_of_the_old_and_of_the_new_members() {
        let cluster = Cluster::new(Settings::plain(), 1).unwrap();
        let mut nodes = Vec::from_iter(cluster.node_ids().filter_map(|node| cluster.node(node)));
        let ids = |numbers: &[u32]| Vec::from_iter(numbers.iter().copied().map(NodeId));
        let parts = ConfigurationParts {
            voters: ids(&[1, 2, 3]),
            outgoing: ids(&[1, 2, 3, 4, 5]),
            ..ConfigurationParts::default()
        };
        nodes[0].status.configuration = Configuration::from_parts(parts).unwrap();
        for (group, old, new, has_majority) in [
            (&[3, 4, 5][..], 3, 1, false),
            (&[1, 2], 2, 2, false),
            (&[1, 2, 4], 3, 2, true),
        ] {
            let island = IslandMark::of(&ids(group), &nodes, nodes.first());
            assert_eq!(
                (island.outgoing, island.voters, island.of),
                (Some((old, 5)), new, 3)
            );
            assert_eq!(island.has_majority(), has_majority);
        }
    }
}
