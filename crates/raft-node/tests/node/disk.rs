//! Tests how a node reacts to a disk that fails, hangs, or is replaced by an old copy, and what it deletes.

use crate::support::{self, Counter, Directory, Gate, LIMIT, SlowTransport, retry, timeouts, wait_until};
use raft::{Change, Micros, ProgressState, Step};
use raft_node::storage::{Memory, Origin, Segments, SnapshotReader, SnapshotWriter, StorageError, Stored};
use raft_node::{Ended, Index, Node, NodeId, Options, Storage};
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

const ONE: NodeId = NodeId(1);
const TWO: NodeId = NodeId(2);
const THREE: NodeId = NodeId(3);

type Cluster<D = Disk> = support::Cluster<Counter, D>;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Fault {
    #[default]
    None,
    /// The next write fails. Later ones succeed.
    FailsOnce,
    Panics,
    Hangs,
}

/// A disk whose writes can fail or hang.
#[derive(Clone, Default)]
struct Disk {
    data: Memory,
    fault: Arc<(Mutex<Fault>, Condvar)>,
    /// The last log entry that the node has deleted.
    deleted: Arc<AtomicU64>,
}

impl Disk {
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

/// Submits a command until it is answered, also after an unknown outcome.
#[track_caller]
fn submit(node: &Node<Counter>) {
    retry(|| node.submit(b"").wait_for(LIMIT));
}

/// Starts the only node of a cluster, and waits until it has applied a command.
fn alone(change: fn(&mut Options)) -> (Node<Counter>, Disk) {
    let cluster: Cluster = Cluster::new(1).with(change).started();
    submit(&cluster[ONE]);
    (cluster[ONE].clone(), cluster.disks[&ONE].clone())
}

#[test]
fn command_is_answered_only_after_it_is_on_the_disk() {
    let (node, disk) = alone(|_| {});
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
    let (node, disk) = alone(|_| {});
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
    let (node, disk) = alone(|_| {});
    disk.set(Fault::Panics);
    assert!(node.submit(b"").wait_for(LIMIT).is_err());
    wait_until(|| node.status().wait().is_err());
    let Ended::Disk(reason) = node.wait() else {
        panic!("the node does not blame its disk")
    };
    assert!(reason.ends_with("it panicked: page 7 is missing"), "{reason}");
}

#[test]
fn another_node_becomes_leader_if_the_disk_of_the_leader_hangs() {
    let cluster: Cluster = Cluster::new(3).started();
    submit(&cluster[ONE]);
    let leader = cluster.leader();
    let other = &cluster[cluster.other_than(leader)];
    cluster.disks[&leader].set(Fault::Hangs);
    wait_until(|| {
        submit(other);
        other.wait_for_leader(LIMIT).unwrap() != leader
    });
    submit(other);
    cluster.disks[&leader].set(Fault::None);
}

#[test]
fn leader_accepts_forwarded_commands_while_its_disk_hangs() {
    let cluster: Cluster = Cluster::new(3).over_tcp().with(|options| {
        // A follower gives up a forwarded command after the longest election timeout.
        timeouts::set(&mut options.config, 1_000);
        options.config.disk_stall_max = Micros::from_millis(60_000);
    });
    let cluster = cluster.started();
    submit(&cluster[ONE]);
    let leader = cluster.leader();
    let follower = &cluster[cluster.other_than(leader)];
    submit(follower);
    cluster.disks[&leader].set(Fault::Hangs);
    let answers = [(); 3].map(|()| follower.submit(b"").wait_for(LIMIT));
    cluster.disks[&leader].set(Fault::None);
    assert!(answers.iter().all(Result::is_ok), "{answers:?}");
}

#[test]
fn old_entries_are_deleted_even_if_the_node_takes_one_snapshot_per_run() {
    let (mut cluster, mut before) = (Cluster::<Disk>::new(1), 0);
    for run in 1..=4 {
        cluster.start(ONE);
        (0..5).for_each(|_| submit(&cluster[ONE]));
        cluster[ONE].take_snapshot().wait_for(LIMIT).unwrap();
        wait_until(|| cluster.disks[&ONE].deleted() >= before);
        // A follower that is slightly behind gets the later entries from the log.
        assert_eq!(cluster.disks[&ONE].deleted(), before, "run {run}");
        before = cluster.status(ONE).snapshot.unwrap().index.0;
        cluster.kill(ONE);
    }
}

#[test]
fn log_with_large_commands_stays_small() {
    let (node, disk) = alone(|options| options.snapshot_bytes = 100_000);
    // Each snapshot replaces about 10 commands.
    let write = || node.submit(&[0; 10_000]).wait_for(LIMIT).unwrap();
    (0..100).for_each(|_| drop(write()));
    wait_until(|| {
        write();
        node.status().wait().unwrap().last.index.0 - disk.deleted() <= 50
    });
}

#[test]
fn received_snapshot_replaces_the_entries_on_the_disk() {
    let mut cluster: Cluster = Cluster::new(3)
        .with_late_founder()
        .with(|options| options.kept_entries = 0);
    cluster.start(ONE);
    cluster.start(TWO);
    cluster.nodes.values().for_each(save_snapshot);
    cluster.start(THREE);
    wait_until(|| cluster.disks[&THREE].deleted() > 0);
}

fn save_snapshot(node: &Node<Counter>) {
    submit(node);
    node.take_snapshot().wait_for(LIMIT).unwrap();
}

/// Lets node 1 send a snapshot to node 2, a new follower, and calls `test`. The snapshot does not arrive while
/// the lock in the last argument is held.
fn while_a_snapshot_is_sent(test: impl FnOnce(&Cluster, &Gate, MutexGuard<'_, ()>)) {
    let gate = Arc::new(Gate::default());
    let mut cluster: Cluster = Cluster::new(1).with(|options| options.kept_entries = 0);
    let held = gate.closed.lock().unwrap();
    cluster.start_with(
        ONE,
        SlowTransport(cluster.network.join(ONE), gate.clone()),
        Counter::default(),
    );
    save_snapshot(&cluster[ONE]);
    cluster.start(TWO);
    let change = Change::one(Step::AddLearner(TWO));
    cluster[ONE].change_members(change).wait_for(LIMIT).unwrap();
    wait_until(|| gate.snapshots() > 0);
    test(&cluster, &gate, held);
}

#[test]
fn follower_needs_one_snapshot_even_if_the_leader_saves_more_meanwhile() {
    while_a_snapshot_is_sent(|cluster, gate, held| {
        (0..3).for_each(|_| save_snapshot(&cluster[ONE]));
        gate.loses_entries.store(true, Ordering::SeqCst);
        drop(held);
        wait_until(|| {
            let progress = cluster.status(ONE).progress;
            progress
                .iter()
                .any(|peer| peer.peer == TWO && !matches!(peer.pace, ProgressState::Snapshot { .. }))
        });
        save_snapshot(&cluster[ONE]);
        gate.loses_entries.store(false, Ordering::SeqCst);
        let last = cluster.status(ONE).applied;
        wait_until(|| cluster.status(TWO).applied >= last);
        assert_eq!(gate.snapshots(), 1);
    });
}

#[test]
fn leader_deletes_old_entries_although_the_receiver_of_a_snapshot_hangs() {
    while_a_snapshot_is_sent(|cluster, _, _held| {
        let last = cluster.status(ONE).last.index.0;
        for _ in 0..100 {
            save_snapshot(&cluster[ONE]);
        }
        let deleted = cluster.disks[&ONE].deleted();
        assert!(deleted > last, "only {deleted} of {last} are deleted");
    });
}

fn copy(from: &Directory) -> Directory {
    let to = Directory::default();
    for file in std::fs::read_dir(&from.0).unwrap() {
        let file = file.unwrap();
        std::fs::copy(file.path(), to.0.path().join(file.file_name())).unwrap();
    }
    to
}

/// Starts node 2 `runs` times, and then once more with an old copy of its disk, made after the first run. Of
/// the other nodes, only node 1 is running then, so no leader can be elected without the vote of node 2.
fn start_with_an_old_copy(runs: u64) {
    let mut cluster = Cluster::<Directory>::new(3).over_tcp().started();
    let (mut applied, mut old) = (Index::ZERO, None);
    for run in 1..=runs {
        submit(&cluster[TWO]);
        let announced = |at| cluster[at].members().get(TWO);
        let has_announcement =
            |at| announced(at).is_some_and(|member| member.run == run && member.applied > applied);
        wait_until(|| has_announcement(ONE) && has_announcement(THREE));
        applied = announced(ONE).unwrap().applied;
        cluster.kill(TWO);
        old.get_or_insert_with(|| copy(&cluster.disks[&TWO]));
        if run < runs {
            cluster.start(TWO);
        }
    }
    cluster.kill_all();
    cluster.disks.insert(TWO, old.unwrap());
    cluster.start(ONE);
    cluster.start(TWO);
    let leader = cluster[ONE].wait_for_leader(Duration::from_secs(2));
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
    let mode = |path: &std::path::Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!(
        [mode(&path), mode(&path.join("log-00000000000000000001"))],
        [0o700, 0o600]
    );
}
