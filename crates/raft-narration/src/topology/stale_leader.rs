//! The node that others still follow while no leader runs.

pub mod texts;

use raft_sim::{Cluster, NodeId, Observed, Running};

/// A node that other nodes still follow, although no running node is the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StaleLeader {
    pub node: NodeId,
    pub running: Running,
    /// Number of running nodes that follow it.
    pub followers: usize,
}

/// If the cluster has no leader, returns the node that the largest number of running nodes still follow, for
/// example a leader that was stopped. Returns `None` if the cluster has a leader or if no running node
/// follows one.
pub fn followed(cluster: &Cluster) -> Option<StaleLeader> {
    if cluster.leader().is_some() {
        return None;
    }
    let runs = |node: &NodeId| cluster.running(*node) == Some(Running::Running);
    let leader_of = |node: NodeId| Observed::node(cluster, node)?.status.leader;
    let all = || cluster.node_ids().filter(runs).filter_map(leader_of);
    let count = |leader: NodeId| all().filter(|other| *other == leader).count();
    let node = all().max_by_key(|leader| count(*leader))?;
    Some(StaleLeader {
        node,
        running: cluster.running(node)?,
        followers: count(node),
    })
}
