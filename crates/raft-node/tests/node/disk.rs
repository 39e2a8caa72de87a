//! Tests how a node reacts to a disk that fails, hangs, or is replaced by an old copy, and what it deletes.

use raft::{Change, Envelope, Message, Micros, ProgressState, Step};
use raft_node::storage::{Memory, Origin, Segments, SnapshotReader, SnapshotWriter, StorageError, Stored};
use raft_node::transport::{Inbox, Local, Tcp, TransportError};
use raft_node::{Command, Ended, Frozen, Index, Node, NodeId, Options, StateMachine, Storage, Transport};
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

const LIMIT: Duration = Duration::from_secs(20);

/// A state machine that counts commands.
#[derive(Default)]
struct Counter(u64);

impl StateMachine for Counter {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        self.0 += 1;
        Vec::new()
    }

    fn freeze(&self) -> Frozen {
        let count = self.0.to_le_bytes();
        Box::new(move |file| file.write_all(&count))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let mut count = [0; 8];
        data.read_exact(&mut count)?;
        self.0 = u64::from_le_bytes(count);
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    None,
    /// The next write fails. Later ones succeed.
    FailsOnce,
    Panics,
    Hangs,
}

/// A disk whose writes can fail or hang.
#[derive(Clone)]
struct Disk {
    data: Memory,
    fault: Arc<(Mutex<Fault>, Condvar)>,
    /// The last log entry that the node has deleted.
    deleted: Arc<AtomicU64>,
}

impl Disk {
    fn new() -> Self {
        Self {
            data: Memory::new(),
            fault: Arc::new((Mutex::new(Fault::None), Condvar::new())),
            deleted: Arc::default(),
        }
    }

    fn deleted(&self) -> u64 {
        self.deleted.load(Ordering::SeqCst)
    }

    fn set(&self, fault: Fault) {
        *self.fault.0.lock().unwrap() = fault;
        self.fault.1.notify_all();
    }
}

impl Storage for Disk {
    fn recover(&self) -> Result<Stored, StorageError> {
        self.data.recover()
    }

    fn write(&self, writes: &[raft::Write]) -> Result<(), StorageError> {
        let fault = self.fault.0.lock().unwrap();
        let mut fault = self
            .fault
            .1
            .wait_while(fault, |fault| *fault == Fault::Hangs)
            .unwrap();
        let fails = std::mem::replace(&mut *fault, Fault::None);
        drop(fault);
        assert!(fails != Fault::Panics, "page 7 is missing");
        if fails == Fault::FailsOnce {
            return Err(StorageError::io("write the log")(io::Error::other(
                "it is broken",
            )));
        }
        self.data.write(writes)
    }

    fn load(&self, from: Index, upto: Index, bytes_max: u64) -> Result<raft::Entries, StorageError> {
        self.data.load(from, upto, bytes_max)
    }

    fn compact(&self, upto: Index) -> Result<(), StorageError> {
        self.data.compact(upto)?;
        self.deleted.fetch_max(upto.0, Ordering::SeqCst);
        Ok(())
    }

    fn create_snapshot(
        &self,
        snapshot: &raft::Snapshot,
        origin: Origin,
    ) -> Result<Box<dyn SnapshotWriter>, StorageError> {
        self.data.create_snapshot(snapshot, origin)
    }

    fn open_snapshot(&self) -> Result<Option<SnapshotReader>, StorageError> {
        self.data.open_snapshot()
    }
}

/// Starts nodes in this process, each with a disk of its own.
fn cluster(count: u32) -> BTreeMap<NodeId, (Node<Counter>, Disk)> {
    let (network, ids) = (Local::new(), (1..=count).map(NodeId));
    let nodes = ids
        .clone()
        .map(|id| (Options::new(id, ids.clone()), network.join(id)));
    start(nodes)
}

fn start(nodes: impl Iterator<Item = (Options, impl Transport)>) -> BTreeMap<NodeId, (Node<Counter>, Disk)> {
    let start = |(options, transport): (Options, _)| {
        let disk = Disk::new();
        let node = Node::start(&options, disk.clone(), transport, Counter::default()).unwrap();
        (options.config.id, (node, disk))
    };
    nodes.map(start).collect()
}

/// Submits a command until it is answered.
fn submit(node: &Node<Counter>) {
    let until = Instant::now() + LIMIT;
    while let Err(error) = node.submit(b"").wait_for(LIMIT) {
        assert!(Instant::now() < until, "{error}");
        thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn command_is_answered_only_after_it_is_on_the_disk() {
    let nodes = cluster(1);
    let (node, disk) = &nodes[&NodeId(1)];
    submit(node);
    disk.set(Fault::Hangs);
    let (pause, repaired, submitted) = (Duration::from_millis(200), disk.clone(), Instant::now());
    thread::spawn(move || {
        thread::sleep(pause);
        repaired.set(Fault::None);
    });
    node.submit(b"").wait_for(LIMIT).unwrap();
    assert!(submitted.elapsed() >= pause);
}

#[test]
fn node_stops_after_a_failed_write_even_if_the_next_would_succeed() {
    let nodes = cluster(1);
    let (node, disk) = &nodes[&NodeId(1)];
    submit(node);
    disk.set(Fault::FailsOnce);
    assert!(node.submit(b"").wait_for(LIMIT).is_err());
    let ended = node.wait();
    assert_eq!(
        ended,
        Ended::Disk("cannot write the log: it is broken".to_owned())
    );
}

#[test]
fn node_stops_if_its_storage_panics() {
    let nodes = cluster(1);
    let (node, disk) = &nodes[&NodeId(1)];
    submit(node);
    disk.set(Fault::Panics);
    assert!(node.submit(b"").wait_for(LIMIT).is_err());
    wait_until("the node does not stop", || node.status().wait().is_err());
    let Ended::Disk(reason) = node.wait() else {
        panic!("the node does not blame its disk")
    };
    assert!(reason.ends_with("it panicked: page 7 is missing"), "{reason}");
}

#[test]
fn another_node_becomes_leader_if_the_disk_of_the_leader_hangs() {
    let nodes = cluster(3);
    submit(&nodes[&NodeId(1)].0);
    let leader = nodes[&NodeId(1)].0.wait_for_leader(LIMIT).unwrap();
    let (_, other) = nodes.iter().find(|(id, _)| **id != leader).unwrap();
    nodes[&leader].1.set(Fault::Hangs);
    let until = Instant::now() + LIMIT;
    while other.0.wait_for_leader(LIMIT).unwrap() == leader {
        assert!(Instant::now() < until, "node {leader} still leads");
        submit(&other.0);
    }
    submit(&other.0);
    nodes[&leader].1.set(Fault::None);
}

#[test]
fn leader_accepts_forwarded_commands_while_its_disk_hangs() {
    let ids = (1..=3).map(NodeId);
    let ports: Vec<_> = ids.clone().map(|_| Tcp::listen("127.0.0.1:0").unwrap()).collect();
    let addresses = ports.iter().map(|port| port.address().to_string());
    let addresses: Vec<_> = ids.clone().zip(addresses).collect();
    let options = |id| {
        let mut options = Options::new(id, ids.clone());
        options.addresses.clone_from(&addresses);
        // A follower gives up a forwarded command after the longest election timeout.
        options.config.election_timeout_min = Micros::from_millis(1_000);
        options.config.election_timeout_max = Micros::from_millis(2_000);
        options.config.disk_stall_max = Micros::from_millis(60_000);
        options
    };
    let nodes = start(ids.clone().map(options).zip(ports));
    submit(&nodes[&NodeId(1)].0);
    let leader = nodes[&NodeId(1)].0.wait_for_leader(LIMIT).unwrap();
    let (_, (follower, _)) = nodes.iter().find(|(id, _)| **id != leader).unwrap();
    submit(follower);
    nodes[&leader].1.set(Fault::Hangs);
    let answers = [(); 3].map(|()| follower.submit(b"").wait_for(LIMIT));
    nodes[&leader].1.set(Fault::None);
    assert_eq!(answers, [(); 3].map(|()| Ok(Vec::new())));
}

#[test]
fn old_entries_are_deleted_even_if_the_node_takes_one_snapshot_per_run() {
    let (id, disk) = (NodeId(1), Disk::new());
    let mut before = 0;
    for run in 1..=4 {
        let (options, network) = (Options::new(id, [id]), Local::new());
        let node = Node::start(&options, disk.clone(), network.join(id), Counter::default()).unwrap();
        (0..5).for_each(|_| submit(&node));
        node.take_snapshot().wait_for(LIMIT).unwrap();
        let until = Instant::now() + LIMIT;
        while disk.deleted() < before {
            assert!(
                Instant::now() < until,
                "run {run} keeps the entries up to {before}"
            );
            thread::sleep(Duration::from_millis(1));
        }
        // A follower that is slightly behind gets the later entries from the log.
        assert_eq!(disk.deleted(), before);
        before = node.status().wait().unwrap().snapshot.unwrap().index.0;
        node.kill();
    }
}

#[test]
fn log_with_large_commands_stays_small() {
    let (id, disk) = (NodeId(1), Disk::new());
    let mut options = Options::new(id, [id]);
    options.snapshot_bytes = 100_000;
    let node = Node::start(&options, disk.clone(), Local::new().join(id), Counter::default()).unwrap();
    submit(&node);
    let (until, mut submitted) = (Instant::now() + LIMIT, 0);
    let kept = || node.status().wait().unwrap().last.index.0 - disk.deleted();
    // Each snapshot replaces about 10 commands.
    while submitted < 100 || kept() > 50 {
        assert!(Instant::now() < until, "the log keeps {} entries", kept());
        node.submit(&[0; 10_000]).wait_for(LIMIT).unwrap();
        submitted += 1;
    }
}

#[test]
fn received_snapshot_replaces_the_entries_on_the_disk() {
    let (network, ids, late) = (Local::new(), (1..=3).map(NodeId), Disk::new());
    let start = |id, disk| {
        let mut options = Options::new(id, ids.clone());
        options.kept_entries = 0;
        Node::start(&options, disk, network.join(id), Counter::default()).unwrap()
    };
    let nodes = [1, 2].map(|id| start(NodeId(id), Disk::new()));
    for node in &nodes {
        submit(node);
        node.take_snapshot().wait_for(LIMIT).unwrap();
    }
    let _node = start(NodeId(3), late.clone());
    let until = Instant::now() + LIMIT;
    while late.deleted() == 0 {
        assert!(Instant::now() < until, "nothing is deleted");
        thread::sleep(Duration::from_millis(10));
    }
}

/// A transport that can hold back snapshots and lose entries.
#[derive(Clone)]
struct Slow {
    network: Arc<dyn Transport>,
    /// No snapshot arrives while this is locked.
    snapshots: Arc<Mutex<()>>,
    /// The number of snapshots that the node has begun to send.
    sent: Arc<AtomicU64>,
    loses_entries: Arc<AtomicBool>,
}

impl Transport for Slow {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.network.start(inbox)
    }

    fn send(&self, envelope: Envelope) {
        let has_entries =
            matches!(&envelope.message, Message::AppendEntries { entries, .. } if !entries.is_empty());
        if !(has_entries && self.loses_entries.load(Ordering::SeqCst)) {
            self.network.send(envelope);
        }
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.sent.fetch_add(1, Ordering::SeqCst);
        drop(self.snapshots.lock());
        self.network.send_snapshot(envelope, length, data)
    }

    fn stop(&self) {
        self.network.stop();
    }
}

fn save_snapshot(node: &Node<Counter>) {
    submit(node);
    node.take_snapshot().wait_for(LIMIT).unwrap();
}

fn wait_until(what: &str, is_true: impl Fn() -> bool) {
    let until = Instant::now() + LIMIT;
    while !is_true() {
        assert!(Instant::now() < until, "{what}");
        thread::sleep(Duration::from_millis(1));
    }
}

/// Lets a leader send a snapshot to a new follower, and calls `test` with the leader, its disk, its transport
/// and the follower. The snapshot does not arrive while the lock in the last argument is held.
fn while_a_snapshot_is_sent(
    test: impl FnOnce(&Node<Counter>, &Disk, &Slow, &Node<Counter>, MutexGuard<'_, ()>),
) {
    let (network, disk, [id, new]) = (Local::new(), Disk::new(), [1, 2].map(NodeId));
    let slow = Slow {
        network: Arc::new(network.join(id)),
        snapshots: Arc::default(),
        sent: Arc::default(),
        loses_entries: Arc::default(),
    };
    let held = slow.snapshots.lock().unwrap();
    let mut options = Options::new(id, [id]);
    options.kept_entries = 0;
    let leader = Node::start(&options, disk.clone(), slow.clone(), Counter::default()).unwrap();
    save_snapshot(&leader);
    let options = Options::new(new, [id]);
    let follower = Node::start(&options, Disk::new(), network.join(new), Counter::default()).unwrap();
    let change = Change::one(Step::AddLearner(new));
    leader.change_members(change).wait_for(LIMIT).unwrap();
    wait_until("no snapshot is sent", || slow.sent.load(Ordering::SeqCst) > 0);
    test(&leader, &disk, &slow, &follower, held);
}

#[test]
fn follower_needs_one_snapshot_even_if_the_leader_saves_more_meanwhile() {
    while_a_snapshot_is_sent(|leader, _, slow, follower, held| {
        (0..3).for_each(|_| save_snapshot(leader));
        slow.loses_entries.store(true, Ordering::SeqCst);
        drop(held);
        wait_until("the snapshot does not arrive", || {
            let progress = leader.status().wait().unwrap().progress;
            progress
                .iter()
                .any(|peer| peer.peer == NodeId(2) && !matches!(peer.pace, ProgressState::Snapshot { .. }))
        });
        save_snapshot(leader);
        slow.loses_entries.store(false, Ordering::SeqCst);
        let last = leader.status().wait().unwrap().applied;
        wait_until("the follower does not catch up", || {
            follower.status().wait().unwrap().applied >= last
        });
        assert_eq!(slow.sent.load(Ordering::SeqCst), 1);
    });
}

#[test]
fn leader_deletes_old_entries_although_the_receiver_of_a_snapshot_hangs() {
    while_a_snapshot_is_sent(|leader, disk, _, _, _held| {
        let last = leader.status().wait().unwrap().last.index.0;
        for _ in 0..100 {
            save_snapshot(leader);
        }
        assert!(
            disk.deleted() > last,
            "only {} of {last} are deleted",
            disk.deleted()
        );
    });
}

fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for file in std::fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        std::fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}

/// Starts node 2 `runs` times, and then once more with an old copy of its disk, made after the first run. Of
/// the other nodes, only node 1 is running then, so no leader can be elected without the vote of node 2.
fn start_with_an_old_copy(runs: u64) {
    let directory = tempfile::tempdir().unwrap();
    let ids: Vec<_> = (1..=3).map(NodeId).collect();
    let ports: Vec<_> = ids.iter().map(|_| Tcp::listen("127.0.0.1:0").unwrap()).collect();
    let addresses = ports.iter().map(|port| port.address().to_string());
    let addresses: Vec<_> = ids.iter().copied().zip(addresses).collect();
    let start = |id: NodeId, port: Tcp| {
        let mut options = Options::new(id, ids.iter().copied());
        options.addresses.clone_from(&addresses);
        let disk =
            Segments::open(&directory.path().join(id.to_string()), id, options.config.cluster).unwrap();
        Node::start(&options, disk, port, Counter::default()).unwrap()
    };
    let nodes = ids.iter().zip(ports).map(|(id, port)| (*id, start(*id, port)));
    let mut nodes: BTreeMap<_, _> = nodes.collect();
    let others_know = |nodes: &BTreeMap<NodeId, Node<Counter>>, run, after| {
        let until = Instant::now() + LIMIT;
        let knows = |id| {
            nodes[&NodeId(id)]
                .members()
                .get(NodeId(2))
                .is_some_and(|member| member.run == run && member.applied > after)
        };
        while !(knows(1) && knows(3)) {
            assert!(Instant::now() < until, "node 2 did not announce its start {run}");
            thread::sleep(Duration::from_millis(10));
        }
        nodes[&NodeId(1)].members().get(NodeId(2)).unwrap().applied
    };
    let mut applied = Index::ZERO;
    let (disk, old) = (directory.path().join("2"), directory.path().join("old"));
    for run in 1..=runs {
        submit(&nodes[&NodeId(2)]);
        applied = others_know(&nodes, run, applied);
        nodes.remove(&NodeId(2)).unwrap().kill();
        if run == 1 {
            copy(&disk, &old);
        }
        if run == runs {
            std::fs::remove_dir_all(&disk).unwrap();
            copy(&old, &disk);
            nodes.remove(&NodeId(1)).unwrap().kill();
            nodes.remove(&NodeId(3)).unwrap().kill();
            nodes.insert(NodeId(1), start(NodeId(1), Tcp::listen(&addresses[0].1).unwrap()));
        }
        nodes.insert(NodeId(2), start(NodeId(2), Tcp::listen(&addresses[1].1).unwrap()));
    }
    let leader = nodes[&NodeId(1)].wait_for_leader(Duration::from_secs(2));
    assert!(leader.is_err(), "a node that could vote twice has voted");
}

#[test]
fn node_with_an_old_copy_of_its_disk_is_refused() {
    start_with_an_old_copy(3);
}

#[test]
fn old_disk_copy_is_refused_even_if_number_of_starts_matches() {
    start_with_an_old_copy(2);
}

#[cfg(unix)]
#[test]
fn data_directory_is_private() {
    use std::os::unix::fs::PermissionsExt;
    let parent = tempfile::tempdir().unwrap();
    let (path, id) = (parent.path().join("data/node-1"), NodeId(1));
    let storage = Segments::open(&path, id, Options::new(id, [id]).config.cluster).unwrap();
    storage.recover().unwrap();
    let mode = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!(
        [mode(&path), mode(&path.join("log-00000000000000000001"))],
        [0o700, 0o600]
    );
}
