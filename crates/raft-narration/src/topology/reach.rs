//! Which nodes can send messages to which.

use crate::topology::running::runs;
use raft_sim::{Cluster, NodeId, Observed};

pub struct Reach {
    /// The directions that are cut: from the first node to the second.
    cuts: Vec<(NodeId, NodeId)>,
}

impl Reach {
    pub fn of(cluster: &Cluster) -> Self {
        let cuts = cluster.links().filter(|link| link.cut);
        Self {
            cuts: cuts.map(|link| (link.from, link.to)).collect(),
        }
    }

    pub const fn has_cuts(&self) -> bool {
        !self.cuts.is_empty()
    }

    pub(crate) fn hears(&self, node: NodeId, from: NodeId) -> bool {
        !self.cuts.contains(&(from, node))
    }

    /// Returns `true` if messages arrive in both directions. A node is connected to itself.
    pub fn are_connected(&self, a: NodeId, b: NodeId) -> bool {
        self.hears(a, b) && self.hears(b, a)
    }

    /// Returns `true` if a node is connected to a majority of running voters.
    pub fn has_majority(&self, cluster: &Cluster, node: NodeId) -> bool {
        let members = cluster.configuration();
        let reached = (members.voters().iter())
            .filter(|voter| runs(cluster, **voter) && self.are_connected(node, **voter));
        reached.count() >= members.majority()
    }
}
