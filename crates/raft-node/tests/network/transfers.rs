//! Tests clusters in which a snapshot takes a long time to arrive.

use crate::{Cluster, LIMIT, Text, length, submit};
use raft::{Envelope, NodeId};
use raft_node::transport::{Inbox, Tcp, TransportError};
use raft_node::{Ended, Node, Transport};
use std::io::{self, Read};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

/// A transport that sends no snapshot while the test holds the lock `closed`.
struct Slow {
    tcp: Tcp,
    gate: Arc<Gate>,
}

#[derive(Default)]
struct Gate {
    closed: Mutex<()>,
    snapshots: AtomicUsize,
}

impl Transport for Slow {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.tcp.start(inbox)
    }

    fn send(&self, envelope: Envelope) {
        self.tcp.send(envelope);
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.gate.snapshots.fetch_add(1, Ordering::SeqCst);
        drop(self.gate.closed.lock());
        self.tcp.send_snapshot(envelope, length, data)
    }

    fn stop(&self) {
        self.tcp.stop();
    }
}

fn wait_until(what: &str, is_true: impl Fn() -> bool) {
    let until = Instant::now() + LIMIT;
    while !is_true() {
        assert!(Instant::now() < until, "{what}");
        thread::sleep(Duration::from_millis(5));
    }
}

/// Starts two nodes, and later a third one that needs a snapshot. Returns the cluster, its leader, and the
/// number of submitted bytes.
fn cluster_with_late_node(gate: &Arc<Gate>) -> (Cluster, NodeId, usize) {
    let (mut cluster, listening) = Cluster::prepare(3);
    cluster.election_timeout_ms = 500;
    let mut late = None;
    for (id, tcp) in listening {
        if id == NodeId(3) {
            late = Some(tcp);
        } else {
            let gate = gate.clone();
            cluster.start_with(id, Slow { tcp, gate }).unwrap();
        }
    }
    let leader = cluster.steady_leader();
    write(&cluster.nodes[&leader], 3);
    cluster.start_with(NodeId(3), late.unwrap()).unwrap();
    wait_until("no snapshot is sent", || {
        gate.snapshots.load(Ordering::SeqCst) > 0
    });
    (cluster, leader, 3 * ROUND)
}

/// The number of bytes to submit for each snapshot. It is larger than `Options::snapshot_bytes`, so the nodes
/// take a snapshot and delete old entries.
const ROUND: usize = 250_000;

/// Submits commands until the node has taken `snapshots` more snapshots.
fn write(node: &Node<Text>, snapshots: u64) {
    for _ in 0..snapshots {
        let before = node.metrics().snapshots.load(Ordering::Relaxed);
        for _ in 0..25 {
            submit(node, &[7; ROUND / 25]);
        }
        wait_until("no snapshot is taken", || {
            node.metrics().snapshots.load(Ordering::Relaxed) > before
        });
    }
}

#[test]
fn leader_keeps_later_log_entries_during_a_snapshot_transfer() {
    let gate = Arc::new(Gate::default());
    let closed = gate.closed.lock().unwrap();
    let (cluster, leader, bytes) = cluster_with_late_node(&gate);
    write(&cluster.nodes[&leader], 3);
    drop(closed);
    assert_eq!(length(&cluster.nodes[&NodeId(3)]), bytes + 3 * ROUND);
    assert_eq!(gate.snapshots.load(Ordering::SeqCst), 1, "snapshots were sent");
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
