//! Tests a node that can connect to other nodes, but cannot be reached by them.

use crate::{Cluster, LIMIT, collect_warnings, is_reported, submit};
use raft::NodeId;
use std::net::TcpListener;
use std::thread;
use std::time::{Duration, Instant};

#[test]
fn node_that_cannot_be_reached_is_reported_and_causes_no_elections() {
    collect_warnings();
    let (mut cluster, listening) = Cluster::prepare(3);
    cluster.election_timeout_ms = 500;
    // The address of node 3 leads to a program that closes every connection.
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    cluster
        .addresses
        .insert(NodeId(3), other.local_addr().unwrap().to_string());
    thread::spawn(move || other.incoming().for_each(drop));
    let mut third = None;
    for (id, tcp) in listening {
        if id == NodeId(3) {
            third = Some(tcp);
        } else {
            cluster.start_with(id, tcp).unwrap();
        }
    }
    let leader = cluster.steady_leader();
    let term = |cluster: &Cluster| cluster.nodes[&leader].status().wait().unwrap().term;
    let before = term(&cluster);
    cluster.start_with(NodeId(3), third.unwrap()).unwrap();
    let started = Instant::now();
    // In this time, node 3 tries at least twice to start an election.
    let campaigns = Duration::from_millis(4 * cluster.election_timeout_ms + 500);
    let is_reported = || is_reported("node 3 can call this node, but cannot be called");
    while started.elapsed() < campaigns || !is_reported() {
        assert!(started.elapsed() < LIMIT, "node 3 is not reported");
        submit(&cluster.nodes[&leader], b"x");
    }
    assert_eq!(term(&cluster), before, "there was an election");
}
