//! Tests clusters that use real files, and real sockets on this machine.

mod datagrams;
mod moves;
#[path = "../support/mod.rs"]
mod support;
mod transfers;
mod unreachable;
mod versions;

use log::{LevelFilter, Log, Metadata, Record};
use raft::{ClusterId, NodeId};
use raft_node::storage::Segments;
use raft_node::transport::Tcp;
use raft_node::{Command, Frozen, Node, Options, StateMachine};
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use support::{Directory, read, submit, timeouts};
use tempfile::TempDir;

/// A state machine that collects bytes. Its snapshot contains everything that was submitted.
#[derive(Debug, Default)]
struct TextMachine(Vec<u8>);

impl StateMachine for TextMachine {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        self.0.extend(command.bytes);
        Vec::new()
    }

    fn freeze(&self) -> Frozen {
        let text = self.0.clone();
        Box::new(move |file| file.write_all(&text))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        self.0.clear();
        data.read_to_end(&mut self.0).map(drop)
    }
}

type Cluster = support::Cluster<TextMachine, Directory>;

/// Returns a cluster that takes snapshots early. Its nodes have not started yet.
fn cluster(count: u32) -> Cluster {
    Cluster::new(count).over_tcp().with(|options| {
        timeouts::set(&mut options.config, 150);
        (options.snapshot_bytes, options.kept_entries) = (200_000, 10);
    })
}

#[track_caller]
fn length(node: &Node<TextMachine>) -> usize {
    read(node, |text| text.0.len())
}

static WARNINGS: Mutex<Vec<String>> = Mutex::new(Vec::new());

struct Warnings;

impl Log for Warnings {
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &Record<'_>) {
        let mut warnings = WARNINGS.lock().unwrap_or_else(PoisonError::into_inner);
        warnings.push(record.args().to_string());
    }

    fn flush(&self) {}
}

/// Collects the warnings of all nodes in this process.
fn collect_warnings() {
    // This fails only if another test has already set the same logger.
    let _ = log::set_logger(&Warnings);
    log::set_max_level(LevelFilter::Warn);
}

fn is_reported(sentence: &str) -> bool {
    let warnings = WARNINGS.lock().unwrap_or_else(PoisonError::into_inner);
    warnings.iter().any(|warning| warning.contains(sentence))
}

#[test]
fn cluster_survives_leader_crash_and_full_restart() {
    let mut cluster = cluster(3).started();
    let leader = cluster.leader();
    submit(&cluster[leader], b"one");
    cluster.kill(leader);
    let next = cluster.leader();
    submit(&cluster[next], b"two");
    cluster.start(leader);
    assert_eq!(length(&cluster[leader]), 6);
    cluster.kill_all();
    cluster = cluster.started();
    assert_eq!(length(&cluster[NodeId(3)]), 6);
}

#[test]
fn node_restarted_after_log_compaction_receives_snapshot() {
    let mut cluster = cluster(3).started();
    let leader = cluster.leader();
    let lagging = cluster.other_than(leader);
    cluster.kill(lagging);
    for _ in 0..100 {
        submit(&cluster[leader], &[7; 10_000]);
    }
    let status = cluster.status(leader);
    assert!(
        status.base.index.0 > 10,
        "the log was compacted: {:?}",
        status.base
    );
    cluster.start(lagging);
    assert_eq!(length(&cluster[lagging]), 1_000_000);
    cluster.kill(lagging);
    cluster.start(lagging);
    assert_eq!(length(&cluster[lagging]), 1_000_000);
}

#[test]
fn wiped_node_cannot_rejoin_with_its_old_id() {
    let mut cluster = cluster(3).started();
    cluster.wait_for_announcements();
    let wiped = NodeId(2);
    cluster.kill(wiped);
    cluster.disks.remove(&wiped);
    cluster.start(wiped);
    // Either the leader notices that the wiped node has lost entries, and the wiped node halts, or the other
    // nodes refuse its messages. In both cases, the wiped node cannot commit a command.
    let alone = cluster.nodes.remove(&wiped).unwrap();
    let submitted = alone.submit(b"lost").wait_for(Duration::from_secs(2));
    assert!(
        submitted.is_err(),
        "the others listen to a node that could vote twice"
    );
    alone.kill();
    assert_eq!(length(&cluster[cluster.leader()]), 0);
}

#[test]
fn node_refuses_data_of_another_node_and_leaves_it_unchanged() {
    let mut cluster = cluster(1).started();
    cluster.leader();
    cluster.kill(NodeId(1));
    let data = cluster.disks[&NodeId(1)].0.path();
    let before = std::fs::read(data.join("identity")).unwrap();
    let refused = |id: u32, cluster_id: ClusterId| {
        let options = Options::new(NodeId(id), [NodeId(id)]);
        let disk = Segments::open(data, NodeId(id), cluster_id).unwrap();
        let tcp = Tcp::listen("127.0.0.1:0").unwrap();
        let started = Node::start(&options, disk, tcp, TextMachine::default());
        started.unwrap_err().to_string()
    };
    let own = Options::new(NodeId(1), [NodeId(1)]).config.cluster;
    let error = refused(2, own);
    assert!(error.contains("belongs to node 1, and this is node 2"), "{error}");
    let error = refused(1, ClusterId(9));
    assert!(error.contains("this node to cluster 00000009"), "{error}");
    assert_eq!(std::fs::read(data.join("identity")).unwrap(), before);
}

#[test]
fn data_directory_cannot_be_opened_twice() {
    let directory = TempDir::new().unwrap();
    let first = Segments::open(directory.path(), NodeId(1), ClusterId(1)).unwrap();
    let error = Segments::open(directory.path(), NodeId(1), ClusterId(1))
        .unwrap_err()
        .to_string();
    assert!(
        error.starts_with("another process uses the data directory"),
        "{error}"
    );
    drop(first);
    Segments::open(directory.path(), NodeId(1), ClusterId(1)).unwrap();
}

#[test]
fn connections_from_other_programs_are_refused() {
    let cluster = cluster(1).started();
    cluster.leader();
    let address = &cluster.addresses[&NodeId(1)];
    let mut browser = TcpStream::connect(address).unwrap();
    browser
        .write_all(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        .unwrap();
    let mut answer = String::new();
    let _ = browser.read_to_string(&mut answer);
    assert!(answer.contains("for the nodes of a Raft cluster"), "{answer:?}");
    let mut hostile = TcpStream::connect(address).unwrap();
    hostile.write_all(b"raftnode\xff\xff\xff\xff").unwrap();
    assert_eq!(hostile.read(&mut [0]).unwrap(), 0, "the connection is closed");
    submit(&cluster[NodeId(1)], b"still here");
}

#[test]
fn node_with_a_rule_switched_off_runs_and_warns() {
    collect_warnings();
    let cluster = cluster(1)
        .with(|options| options.allow_broken_rules = true)
        .with(|options| options.config.rules.vote_checks_log = false)
        .started();
    let node = &cluster[cluster.leader()];
    submit(node, b"one");
    assert!(is_reported("runs with a rule of Raft switched off"));
    let changed = node.reconfigure(|config| config.rules.one_vote_per_term = false);
    assert_eq!(changed.wait(), Ok(()));
}
