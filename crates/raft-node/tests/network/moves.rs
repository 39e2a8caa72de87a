//! Tests clusters whose nodes restart with other addresses.

use crate::{Cluster, cluster, length, submit};
use raft::NodeId;

/// Starts three nodes, and waits until each has announced its address in the log.
fn announced_cluster() -> Cluster {
    let cluster = cluster(3).started();
    submit(&cluster[cluster.leader()], b"old");
    cluster.wait_for_announcements();
    cluster
}

fn assert_serves(cluster: &Cluster) {
    submit(&cluster[cluster.leader()], b"new");
    assert_eq!(length(&cluster[NodeId(1)]), 6);
}

#[test]
fn cluster_elects_a_leader_after_all_addresses_have_changed() {
    let mut cluster = announced_cluster();
    cluster.kill_all();
    assert_serves(&cluster.over_tcp().started());
}

#[test]
fn cluster_elects_a_leader_after_its_nodes_have_swapped_addresses() {
    let mut cluster = announced_cluster();
    cluster.kill_all();
    for (id, address) in cluster.addresses.clone() {
        cluster.listen(NodeId(id.0 % 3 + 1), &address);
    }
    assert_serves(&cluster.started());
}

#[test]
fn running_nodes_find_a_node_that_has_moved() {
    let (mut cluster, moved) = (announced_cluster(), NodeId(3));
    cluster.kill(moved);
    cluster.listen(moved, "127.0.0.1:0");
    cluster.start(moved);
    submit(&cluster[moved], b"new");
    assert_eq!(length(&cluster[moved]), 6);
}
