//! Tests clusters whose nodes are updated one by one.

use crate::{Cluster, LIMIT, collect_warnings, is_reported, length, submit};
use raft::{Change, ChangeError, NodeId, Step};
use raft_node::RequestError;
use raft_node::transport::Tcp;
use std::thread;
use std::time::{Duration, Instant};

fn wait_until(what: &str, is_true: impl Fn() -> bool) {
    let until = Instant::now() + LIMIT;
    while !is_true() {
        assert!(Instant::now() < until, "{what}");
        thread::sleep(Duration::from_millis(10));
    }
}

/// Starts a node and adds it as a learner.
fn add(cluster: &mut Cluster, id: NodeId, version: u32) {
    cluster.version = version;
    let tcp = Tcp::listen("127.0.0.1:0").unwrap();
    let address = tcp.address().to_string();
    cluster.addresses.insert(id, address.clone());
    cluster.start_with(id, tcp).unwrap();
    let leader = || &cluster.nodes[&cluster.leader()];
    wait_until("the node is not introduced", || {
        leader().introduce_node(id, &address).wait_for(LIMIT).is_ok()
    });
    wait_until("the node is not added", || {
        let added = leader()
            .change_members(Change::one(Step::AddLearner(id)))
            .wait_for(LIMIT);
        matches!(
            added,
            Ok(()) | Err(RequestError::Members(ChangeError::NothingChanges))
        )
    });
}

#[test]
fn cluster_uses_newer_commands_after_its_last_node_is_updated() {
    collect_warnings();
    let mut cluster = Cluster::of(3);
    submit(&cluster.nodes[&cluster.leader()], b"old");
    let newer = NodeId(4);
    add(&mut cluster, newer, 2);
    assert_eq!(length(&cluster.nodes[&newer]), 3);
    for id in (1..=3).map(NodeId) {
        for (known, node) in &cluster.nodes {
            assert_eq!(
                node.cluster_version(),
                1,
                "node {known}, before node {id} is updated"
            );
        }
        cluster.kill(id);
        cluster.restart(id);
        wait_until("the node does not announce its version", || {
            let member = cluster.nodes[&newer].members().get(id);
            member.is_some_and(|member| member.version == 2)
        });
    }
    wait_until("the version does not rise", || {
        cluster.nodes.values().all(|node| node.cluster_version() == 2)
    });
    // Node 5 has the old version, so the cluster refuses it. Node 4 restarts with the old version, and stops
    // before it misreads a command.
    add(&mut cluster, NodeId(5), 1);
    wait_until("an old node joins", || {
        is_reported("the cluster uses version 2: update node 5")
    });
    cluster.kill(newer);
    cluster.restart(newer);
    let old = &cluster.nodes[&newer];
    wait_until("the old program runs on", || old.status().wait().is_err());
    let ended = old.wait().to_string();
    assert!(
        ended.contains("the cluster uses version 2: update this node"),
        "{ended}"
    );
}
