//! Tests clusters whose nodes are updated one by one.

use crate::support::{LIMIT, retry, wait_until};
use crate::{Cluster, cluster, collect_warnings, is_reported, length, submit};
use raft::{NodeId, Step};

/// Starts a node and adds it as a learner.
fn add(cluster: &mut Cluster, id: NodeId) {
    cluster.listen(id, "127.0.0.1:0");
    cluster.start(id);
    let address = &cluster.addresses[&id];
    retry(|| {
        cluster[cluster.leader()]
            .introduce_node(id, address)
            .wait_for(LIMIT)
    });
    cluster.change_members(Step::AddLearner(id));
}

#[test]
fn cluster_uses_newer_commands_after_its_last_node_is_updated() {
    collect_warnings();
    let mut cluster = cluster(3).started();
    submit(&cluster[cluster.leader()], b"old");
    let newer = NodeId(4);
    cluster = cluster.with(|options| options.version = 2);
    add(&mut cluster, newer);
    assert_eq!(length(&cluster[newer]), 3);
    for id in (1..=3).map(NodeId) {
        for (known, node) in &cluster.nodes {
            assert_eq!(
                node.cluster_version(),
                1,
                "node {known}, before node {id} is updated"
            );
        }
        cluster.kill(id);
        cluster.start(id);
        wait_until(|| {
            let member = cluster[newer].members().get(id);
            member.is_some_and(|member| member.version == 2)
        });
    }
    wait_until(|| cluster.nodes.values().all(|node| node.cluster_version() == 2));
    // Node 5 has the old version, so the cluster refuses it. Node 4 restarts with the old version, and stops
    // before it misreads a command.
    cluster = cluster.with(|options| options.version = 1);
    add(&mut cluster, NodeId(5));
    wait_until(|| is_reported("the cluster uses version 2: update node 5"));
    cluster.kill(newer);
    cluster.start(newer);
    let old = &cluster[newer];
    wait_until(|| old.status().wait().is_err());
    let ended = old.wait().to_string();
    assert!(
        ended.contains("the cluster uses version 2: update this node"),
        "{ended}"
    );
}
