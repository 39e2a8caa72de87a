//! The islands of a split network (groups of connected nodes), with their number of voters and whether they
//! can commit entries.

use crate::stage::scene::{Membership, hue};
use raft_sim::{NodeId, NodeView, Running};

/// A group of nodes that is cut off from all others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IslandMark {
    pub nodes: Vec<NodeId>,
    /// The number of running voters on the island.
    pub voters: usize,
    /// The number of voters in the whole cluster, as far as the island knows.
    pub of: usize,
    /// The colour of the latest term on the island.
    pub hue: u64,
    /// True if a rewritten rule may let a minority commit.
    pub has_other_quorum: bool,
}

impl IslandMark {
    /// `authority_node` is the node whose configuration the island uses.
    pub(crate) fn of(group: &[NodeId], nodes: &[NodeView], authority_node: Option<&NodeView>) -> Self {
        let here = || nodes.iter().filter(|node| group.contains(&node.id));
        let votes = |node: &&NodeView| Membership::of(authority_node, node.id) == Membership::Voter;
        let runs = |node: &&NodeView| node.running == Running::Running;
        Self {
            voters: here().filter(votes).filter(runs).count(),
            of: nodes.iter().filter(votes).count(),
            hue: hue(here().map(|node| node.status.term.0).max().unwrap_or(0)),
            nodes: group.to_vec(),
            has_other_quorum: false,
        }
    }

    /// Returns true if the island can elect a leader and commit entries.
    pub const fn has_majority(&self) -> bool {
        self.voters * 2 > self.of
    }
}
