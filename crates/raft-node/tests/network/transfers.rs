//! Tests clusters in which a snapshot takes a long time to arrive.

use crate::support::{Gate, LIMIT, SlowTransport, timeouts, wait_until};
use crate::{Cluster, TextMachine, cluster, length, submit};
use raft_node::{Ended, Node, NodeId};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::channel;
use std::thread;

/// Starts two nodes, and later a third one that needs a snapshot. Returns the cluster, its leader, and the
/// number of submitted bytes.
fn cluster_with_late_node(gate: &Arc<Gate>) -> (Cluster, NodeId, usize) {
    let mut cluster = cluster(3)
        .with_late_founder()
        .with(|options| timeouts::set(&mut options.config, 500));
    for id in [1, 2].map(NodeId) {
        let slow = SlowTransport(cluster.port(id), gate.clone());
        cluster.start_with(id, slow, TextMachine::default());
    }
    let leader = cluster.steady_leader();
    write(&cluster[leader], 3);
    cluster.start(NodeId(3));
    wait_until(|| gate.snapshots() > 0);
    (cluster, leader, 3 * BYTES_PER_SNAPSHOT)
}

/// The number of bytes to submit for each snapshot. It is larger than `Options::snapshot_bytes`, so the nodes
/// take a snapshot and delete old entries.
const BYTES_PER_SNAPSHOT: usize = 250_000;

/// Submits commands until the node has taken `snapshots` more snapshots.
fn write(node: &Node<TextMachine>, snapshots: u64) {
    for _ in 0..snapshots {
        let before = node.metrics().snapshots.load(Ordering::Relaxed);
        for _ in 0..25 {
            submit(node, &[7; BYTES_PER_SNAPSHOT / 25]);
        }
        wait_until(|| node.metrics().snapshots.load(Ordering::Relaxed) > before);
    }
}

#[test]
fn leader_keeps_later_log_entries_during_a_snapshot_transfer() {
    let gate = Arc::new(Gate::default());
    let closed = gate.closed.lock().unwrap();
    let (cluster, leader, bytes) = cluster_with_late_node(&gate);
    write(&cluster[leader], 3);
    drop(closed);
    assert_eq!(length(&cluster[NodeId(3)]), bytes + 3 * BYTES_PER_SNAPSHOT);
    assert_eq!(gate.snapshots(), 1, "snapshots were sent");
}

#[test]
fn node_can_be_shut_down_while_a_snapshot_transfer_is_stalled() {
    let gate = Arc::new(Gate::default());
    let closed = gate.closed.lock().unwrap();
    let (mut cluster, leader, _) = cluster_with_late_node(&gate);
    let node = cluster.nodes.remove(&leader).unwrap();
    let (ended, ends) = channel();
    thread::spawn(move || ended.send(node.shut_down()));
    let ended = ends.recv_timeout(LIMIT);
    drop(closed);
    assert_eq!(ended, Ok(Ended::Stopped));
}
