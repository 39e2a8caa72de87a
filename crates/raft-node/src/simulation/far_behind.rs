//! Leaves a follower so far behind that it needs a snapshot.

use crate::simulation::cluster::Cluster;
use crate::simulation::operator::eventually;
use crate::simulation::workload::Workload;
use raft::sessions::Request;
use raft::{Index, NodeId};

/// Cuts a follower off, and returns it. It keeps running, so it will restore over the state that it has.
pub(super) async fn isolate_follower(cluster: &Cluster<impl Workload>) -> Option<NodeId> {
    let leader = eventually("a leader is elected", async || Some(cluster.leader()?.id())).await?;
    let mut followers = cluster.ids();
    followers.retain(|node| *node != leader);
    let follower = cluster.random.pick(&followers);
    cluster.isolate(follower);
    Some(follower)
}

/// Makes all other nodes delete the entry that the isolated `follower` needs next.
pub(super) async fn compact_others(cluster: &Cluster<impl Workload>, follower: NodeId) -> Option<()> {
    let last = async || Some(cluster.node(follower)?.status().await.ok()?.last.index);
    let last: Index = eventually("the follower runs", last).await?;
    for id in cluster.ids().into_iter().filter(|id| *id != follower) {
        let compact = async || {
            let node = cluster.node(id)?;
            while node.status().await.ok()?.base.index <= last {
                // This adds an entry that the state machine does not see.
                node.session_request(&Request::Register).await.ok()?;
                node.take_snapshot().await.ok()?;
            }
            Some(())
        };
        eventually(&format!("node {id} compacts its log"), compact).await?;
    }
    Some(())
}
