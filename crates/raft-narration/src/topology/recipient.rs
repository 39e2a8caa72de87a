//! Chooses the node to which the client sends a new command.

use raft_sim::{Cluster, NodeId, Observed, Role, Running};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recipient {
    Leader,
    /// The first running node that is not the leader.
    Follower,
    Node(NodeId),
}

impl Recipient {
    /// Returns the node that this describes. If there is none, returns [`Cluster::node_to_ask`].
    pub fn node(self, cluster: &Cluster) -> NodeId {
        let runs = |node: &NodeId| cluster.running(*node) == Some(Running::Running);
        let follows = |node: &NodeId| runs(node) && cluster.role(*node) != Some(Role::Leader);
        let named = match self {
            Self::Leader => cluster.leader(),
            Self::Follower => cluster.node_ids().find(follows),
            Self::Node(node) => Some(node),
        };
        named.unwrap_or_else(|| cluster.node_to_ask())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Instant, Settings};

    #[test]
    fn client_asks_the_node_that_the_user_chose() {
        let mut cluster = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
        assert_eq!(Recipient::Leader.node(&cluster), NodeId(1), "nobody leads yet");
        cluster.run_until(Instant(1_000_000));
        let leader = cluster.leader().unwrap();
        assert_eq!(Recipient::Leader.node(&cluster), leader);
        assert_ne!(Recipient::Follower.node(&cluster), leader);
        assert_eq!(Recipient::Node(NodeId(4)).node(&cluster), NodeId(4));
    }
}
