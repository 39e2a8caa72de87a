//! Tests a node that can connect to other nodes, but cannot be reached by them.

use crate::support::{timeouts, wait_until};
use crate::{cluster, collect_warnings, is_reported, submit};
use raft::NodeId;
use std::net::TcpListener;
use std::thread;
use std::time::{Duration, Instant};

#[test]
fn node_that_cannot_be_reached_is_reported_and_causes_no_elections() {
    collect_warnings();
    let mut cluster = cluster(3)
        .with_late_founder()
        .with(|options| timeouts::set(&mut options.config, 500));
    // The address of node 3 leads to a program that closes every connection.
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    cluster
        .addresses
        .insert(NodeId(3), other.local_addr().unwrap().to_string());
    thread::spawn(move || other.incoming().for_each(drop));
    cluster.start(NodeId(1));
    cluster.start(NodeId(2));
    let leader = cluster.steady_leader();
    let before = cluster.status(leader).term;
    cluster.start(NodeId(3));
    // In this time, node 3 tries at least twice to start an election.
    let (started, campaign_time) = (Instant::now(), Duration::from_millis(2_500));
    wait_until(|| {
        submit(&cluster[leader], b"x");
        started.elapsed() >= campaign_time && is_reported("node 3 can call this node, but cannot be called")
    });
    assert_eq!(cluster.status(leader).term, before, "there was an election");
}
