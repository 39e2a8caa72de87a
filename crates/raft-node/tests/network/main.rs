//! Tests clusters that use real files, and real sockets on this machine.

mod datagrams;
mod moves;
#[path = "../support/timeouts.rs"]
mod timeouts;
mod transfers;
mod unreachable;
mod versions;

use log::{LevelFilter, Log, Metadata, Record};
use raft::{ClusterId, Micros, NodeId};
use raft_node::storage::Segments;
use raft_node::transport::Tcp;
use raft_node::{Command, Ended, Frozen, Node, Options, StateMachine, Transport};
use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};
use tempfile::TempDir;

const LIMIT: Duration = Duration::from_secs(20);

/// A state machine that collects bytes. Its snapshot contains everything that was submitted.
#[derive(Debug, Default)]
struct Text(Vec<u8>);

impl StateMachine for Text {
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

struct Cluster {
    directory: TempDir,
    addresses: BTreeMap<NodeId, String>,
    nodes: BTreeMap<NodeId, Node<Text>>,
    /// With a short timeout, a busy machine would cause elections during the tests.
    election_timeout_ms: u64,
    first_members: Vec<NodeId>,
    /// The command version that newly started nodes understand.
    version: u32,
}

impl Cluster {
    fn of(count: u32) -> Self {
        let (mut cluster, listening) = Self::prepare(count);
        listening
            .into_iter()
            .for_each(|(id, tcp)| cluster.start_with(id, tcp).unwrap());
        cluster
    }

    /// Returns a cluster whose nodes have not started yet, and the transport for each node.
    fn prepare(count: u32) -> (Self, Vec<(NodeId, Tcp)>) {
        let listening: Vec<_> = (1..=count)
            .map(|id| (NodeId(id), Tcp::listen("127.0.0.1:0").unwrap()))
            .collect();
        let cluster = Self {
            directory: TempDir::new().unwrap(),
            addresses: listening
                .iter()
                .map(|(id, tcp)| (*id, tcp.address().to_string()))
                .collect(),
            nodes: BTreeMap::new(),
            election_timeout_ms: 150,
            first_members: (1..=count).map(NodeId).collect(),
            version: 1,
        };
        (cluster, listening)
    }

    /// Waits for a leader that outlasts a stall of the machine. Nodes that start later keep their timeouts.
    fn steady_leader(&self) -> NodeId {
        self.leader();
        for node in self.nodes.values() {
            node.reconfigure(timeouts::steady).wait().unwrap();
        }
        self.leader()
    }

    fn data(&self, id: NodeId) -> PathBuf {
        self.directory.path().join(format!("n{id}"))
    }

    fn options(&self, id: NodeId) -> Options {
        let mut options = Options::new(id, self.first_members.iter().copied());
        options.version = self.version;
        options.addresses = self
            .addresses
            .iter()
            .map(|(id, address)| (*id, address.clone()))
            .collect();
        options.config.election_timeout_min = Micros::from_millis(self.election_timeout_ms);
        options.config.election_timeout_max = Micros::from_millis(2 * self.election_timeout_ms);
        options.snapshot_bytes = 200_000;
        options.kept_entries = 10;
        options
    }

    fn start_with(&mut self, id: NodeId, transport: impl Transport) -> Result<(), raft_node::StartError> {
        let options = self.options(id);
        let disk = Segments::open(&self.data(id), id, options.config.cluster)?;
        self.nodes
            .insert(id, Node::start(&options, disk, transport, Text::default())?);
        Ok(())
    }

    /// Restarts a node with its previous address.
    fn restart(&mut self, id: NodeId) {
        let tcp = Tcp::listen(&self.addresses[&id]).unwrap();
        self.start_with(id, tcp).unwrap();
    }

    fn kill(&mut self, id: NodeId) {
        assert_eq!(self.nodes.remove(&id).unwrap().kill(), Ended::Stopped);
    }

    /// Waits until every node knows the disks and the addresses that all nodes have announced in the log.
    fn wait_for_announcements(&self) {
        let until = Instant::now() + LIMIT;
        let all_known = |node: &Node<Text>| node.members().all().iter().all(|(_, member)| member.disk != 0);
        while !self.nodes.values().all(all_known) {
            assert!(Instant::now() < until, "a node has not announced itself");
            thread::sleep(Duration::from_millis(10));
        }
    }

    fn leader(&self) -> NodeId {
        let until = Instant::now() + LIMIT;
        loop {
            let leads = |node: &&Node<Text>| {
                node.status()
                    .wait()
                    .is_ok_and(|status| status.role == raft::Role::Leader)
            };
            if let Some(leader) = self.nodes.values().find(leads) {
                return leader.id();
            }
            assert!(Instant::now() < until, "no leader");
            thread::sleep(Duration::from_millis(10));
        }
    }
}

fn submit(node: &Node<Text>, text: &[u8]) {
    let until = Instant::now() + LIMIT;
    while let Err(error) = node.submit(text).wait_for(LIMIT) {
        assert!(error.is_safe_to_repeat() && Instant::now() < until, "{error}");
        thread::sleep(Duration::from_millis(10));
    }
}

fn length(node: &Node<Text>) -> usize {
    let until = Instant::now() + LIMIT;
    loop {
        match node.read(|text| text.0.len()).wait_for(LIMIT) {
            Ok(length) => return length,
            Err(error) => assert!(Instant::now() < until, "{error}"),
        }
        thread::sleep(Duration::from_millis(10));
    }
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
    let mut cluster = Cluster::of(3);
    let leader = cluster.leader();
    submit(&cluster.nodes[&leader], b"one");
    cluster.kill(leader);
    let next = cluster.leader();
    submit(&cluster.nodes[&next], b"two");
    cluster.restart(leader);
    assert_eq!(length(&cluster.nodes[&leader]), 6);
    for id in (1..=3).map(NodeId) {
        cluster.kill(id);
    }
    for id in (1..=3).map(NodeId) {
        cluster.restart(id);
    }
    assert_eq!(length(&cluster.nodes[&NodeId(3)]), 6);
}

#[test]
fn node_restarted_after_log_compaction_receives_snapshot() {
    let mut cluster = Cluster::of(3);
    let leader = cluster.leader();
    let away = cluster
        .addresses
        .keys()
        .copied()
        .find(|id| *id != leader)
        .unwrap();
    cluster.kill(away);
    for _ in 0..100 {
        submit(&cluster.nodes[&leader], &[7; 10_000]);
    }
    let status = cluster.nodes[&leader].status().wait().unwrap();
    assert!(
        status.base.index.0 > 10,
        "the log was compacted: {:?}",
        status.base
    );
    cluster.restart(away);
    assert_eq!(length(&cluster.nodes[&away]), 1_000_000);
    cluster.kill(away);
    cluster.restart(away);
    assert_eq!(length(&cluster.nodes[&away]), 1_000_000);
}

#[test]
fn wiped_node_cannot_rejoin_with_its_old_id() {
    let mut cluster = Cluster::of(3);
    cluster.wait_for_announcements();
    let wiped = NodeId(2);
    cluster.kill(wiped);
    std::fs::remove_dir_all(cluster.data(wiped)).unwrap();
    cluster.restart(wiped);
    // Either the leader notices that the wiped node has lost entries, and the wiped node halts, or the other
    // nodes refuse its messages. In both cases, the wiped node cannot commit a command.
    let alone = cluster.nodes.remove(&wiped).unwrap();
    let submitted = alone.submit(b"lost").wait_for(Duration::from_secs(2));
    assert!(
        submitted.is_err(),
        "the others listen to a node that could vote twice"
    );
    alone.kill();
    assert_eq!(length(&cluster.nodes[&cluster.leader()]), 0);
}

#[test]
fn node_refuses_data_of_another_node_and_leaves_it_unchanged() {
    let mut cluster = Cluster::of(1);
    cluster.leader();
    cluster.kill(NodeId(1));
    let before: Vec<_> = std::fs::read(cluster.data(NodeId(1)).join("identity")).unwrap();
    let refused = |id: u32, cluster_id: ClusterId| {
        let options = Options::new(NodeId(id), [NodeId(id)]);
        let disk = Segments::open(&cluster.data(NodeId(1)), NodeId(id), cluster_id).unwrap();
        let started = Node::start(
            &options,
            disk,
            Tcp::listen("127.0.0.1:0").unwrap(),
            Text::default(),
        );
        started.unwrap_err().to_string()
    };
    let own = cluster.options(NodeId(1)).config.cluster;
    let error = refused(2, own);
    assert!(error.contains("belongs to node 1, and this is node 2"), "{error}");
    let error = refused(1, ClusterId(9));
    assert!(error.contains("this node to cluster 00000009"), "{error}");
    assert_eq!(
        std::fs::read(cluster.data(NodeId(1)).join("identity")).unwrap(),
        before
    );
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
    let cluster = Cluster::of(1);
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
    submit(&cluster.nodes[&NodeId(1)], b"still here");
}
