//! Tests state machines that have a disk of their own.

use crate::{FOUNDERS, LIMIT, eventually, submit};
use raft_node::storage::{Memory, Segments};
use raft_node::testing::Simulation;
use raft_node::transport::Local;
use raft_node::{Command, Ended, Frozen, Index, Node, NodeId, Options, StartError, StateMachine};
use raft_node::{Storage, begin_with, salvage};
use std::fs;
use std::io::{self, Read};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};

const ONE: NodeId = NodeId(1);

/// Counts its commands. Clones share their data, as two connections to a database do.
#[derive(Clone, Default)]
struct Database(Arc<Mutex<Content>>);

#[derive(Default)]
struct Content {
    /// The number of commands, and the index of the last one.
    state: [u64; 2],
    synced: [u64; 2],
    calls: Vec<&'static str>,
    longest_batch: usize,
    /// Does not say what it has applied, like an earlier version of the same program.
    is_in_memory: bool,
    /// The number of copies that will fail.
    failing_copies: u32,
    /// The process is killed when the database has this many commands.
    killed_at: Option<u64>,
    /// Copies wait for this lock.
    gate: Arc<Mutex<()>>,
}

impl Database {
    fn content(&self) -> MutexGuard<'_, Content> {
        self.0.lock().unwrap()
    }

    fn call(&self, name: &'static str) -> MutexGuard<'_, Content> {
        let mut content = self.content();
        content.calls.push(name);
        content
    }

    fn calls(&self, name: &str) -> usize {
        self.content().calls.iter().filter(|call| **call == name).count()
    }
}

impl StateMachine for Database {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        let mut content = self.call("apply");
        content.state = [content.state[0] + 1, command.index.0];
        content.state[0].to_string().into_bytes()
    }

    fn apply_all(&mut self, commands: &[Command<'_>]) -> io::Result<Vec<Vec<u8>>> {
        if commands.iter().any(|command| command.bytes == b"fail") {
            return Err(io::Error::other("the database is full"));
        }
        let longest = self.content().longest_batch.max(commands.len());
        self.content().longest_batch = longest;
        let apply = |command: &Command<'_>| {
            let count = self.content().state[0];
            if self.content().killed_at == Some(count) {
                return Err(io::Error::other("killed"));
            }
            Ok(self.apply(*command))
        };
        commands.iter().map(apply).collect()
    }

    fn applied(&self) -> Option<Index> {
        let content = self.content();
        (!content.is_in_memory).then_some(Index(content.state[1]))
    }

    fn sync(&mut self) -> io::Result<()> {
        let mut content = self.call("sync");
        content.synced = content.state;
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let mut content = self.call("freeze");
        let (state, gate, fails) = (content.state, content.gate.clone(), content.failing_copies > 0);
        content.failing_copies -= u32::from(fails);
        Box::new(move |file| {
            drop(gate.lock());
            if fails {
                return Err(io::ErrorKind::StorageFull.into());
            }
            Ok(serde_json::to_writer(file, &state)?)
        })
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        self.call("restore").state = serde_json::from_reader(data)?;
        Ok(())
    }
}

fn options(id: NodeId, founders: &[NodeId]) -> Options {
    let mut options = Options::new(id, founders.iter().copied());
    (options.snapshot_bytes, options.kept_entries) = (1_000, 0);
    options
}

fn alone(disk: &Memory, database: &Database) -> Result<Node<Database>, StartError> {
    Node::start(
        &options(ONE, &[ONE]),
        disk.clone(),
        Local::new().join(ONE),
        database.clone(),
    )
}

/// Applies ten commands, syncs, and applies three more.
fn used() -> (Memory, Database) {
    let (disk, database) = Default::default();
    let node = alone(&disk, &database).unwrap();
    for count in 1..=13 {
        submit(&node, b"");
        if count == 10 {
            node.take_snapshot().wait().unwrap();
        }
    }
    node.kill();
    (disk, database)
}

#[test]
fn restart_neither_restores_nor_applies_again() {
    let (disk, database) = used();
    assert_eq!(submit(&alone(&disk, &database).unwrap(), b""), b"14");
    assert_eq!(
        ["apply", "freeze", "restore"].map(|name| database.calls(name)),
        [14, 0, 0]
    );
}

#[test]
fn transactions_lost_in_a_power_cut_are_applied_again() {
    let (disk, database) = used();
    let synced = database.content().synced;
    assert!((10..13).contains(&synced[0]), "{synced:?}");
    database.content().state = synced;
    assert_eq!(submit(&alone(&disk, &database).unwrap(), b""), b"14");
}

#[test]
fn database_and_log_that_do_not_belong_together_are_refused() {
    let (disk, database) = used();
    let error = alone(&disk, &Database::default())
        .map(drop)
        .unwrap_err()
        .to_string();
    assert!(error.contains("its database is lost or an old copy"), "{error}");
    let error = alone(&Memory::new(), &database)
        .map(drop)
        .unwrap_err()
        .to_string();
    assert!(error.contains("the log ends at entry 0"), "{error}");
}

#[test]
fn new_cluster_can_begin_with_a_used_database() {
    let ((_, database), disk) = (used(), Memory::new());
    begin_with(&options(ONE, &[ONE]), &disk, database.clone()).unwrap();
    assert_eq!(submit(&alone(&disk, &database).unwrap(), b""), b"14");
}

#[test]
fn waiting_commands_share_a_transaction() {
    let database = Database::default();
    let node = alone(&Memory::new(), &database).unwrap();
    submit(&node, b"");
    let lock = database.content();
    let answers: Vec<_> = (0..100).map(|_| node.submit(b"")).collect();
    eventually(|| node.status().wait().ok().filter(|status| status.commit.0 > 100));
    drop(lock);
    for (count, answer) in (2..).zip(answers) {
        assert_eq!(answer.wait().unwrap(), format!("{count}").as_bytes());
    }
    assert!(database.content().longest_batch > 10);
}

#[test]
fn error_of_the_database_stops_the_node() {
    let node = alone(&Memory::new(), &Database::default()).unwrap();
    let events = node.events();
    submit(&node, b"");
    assert!(node.submit(b"fail").wait().is_err());
    assert_eq!(events.last(), Some(raft_node::ClusterEvent::Failed));
    assert_eq!(
        node.wait(),
        Ended::StateMachine("the database is full".to_owned())
    );
}

/// The disks and databases of three nodes, which take snapshots only when they are asked to.
#[derive(Default)]
struct ThreeNodes {
    network: Local,
    parts: [(Memory, Database); 3],
}

impl ThreeNodes {
    fn start(&self, position: usize) -> Node<Database> {
        self.try_start(position).unwrap()
    }

    fn try_start(&self, position: usize) -> Result<Node<Database>, StartError> {
        let (id, (disk, database)) = (FOUNDERS[position], self.parts[position].clone());
        let mut options = Options::new(id, FOUNDERS);
        (options.kept_entries, options.config.check_quorum) = (0, false);
        // Some tests start the third node late.
        options.nodes_to_meet.truncate(2);
        Node::start(&options, disk, self.network.join(id), database)
    }

    /// Applies one command, and stops. Also returns the position of the leader, which has further commands, and those of
    /// the others.
    fn with_uncommitted_entries() -> (Self, usize, [usize; 2]) {
        let three = Self::default();
        let nodes = [0, 1, 2].map(|position| three.start(position));
        submit(&nodes[0], b"");
        let old = eventually(|| {
            let leader = nodes[0].wait_for_leader(LIMIT).unwrap().0 as usize - 1;
            nodes[leader].barrier().wait().ok().map(|_| leader)
        });
        let others = [(old + 1) % 3, (old + 2) % 3];
        others.iter().for_each(|position| _ = nodes[*position].kill());
        (0..30).for_each(|_| drop(nodes[old].submit(b"never committed")));
        eventually(|| {
            let status = nodes[old].status().wait().unwrap();
            // A leader holds some commands back while many are uncommitted.
            (status.durable == status.last.index && status.durable.0 > status.commit.0 + 12).then_some(())
        });
        nodes[old].kill();
        (three, old, others)
    }

    /// Applies 21 commands without node 3, and stops. Node 1 then needs node 3 to commit anything, so its database
    /// is ahead of all that it knows to be committed.
    fn with_third_far_behind() -> Self {
        let three = Self::default();
        let nodes = [three.start(0), three.start(1)];
        for _ in 0..20 {
            submit(&nodes[0], b"");
        }
        nodes[0].take_snapshot().wait_for(LIMIT).unwrap();
        submit(&nodes[0], b"");
        nodes.iter().for_each(|node| _ = node.kill());
        three
    }
}

#[test]
fn restarted_leader_copies_its_database_for_a_follower_that_is_far_behind() {
    let three = ThreeNodes::with_third_far_behind();
    let (_first, third) = (three.start(0), three.start(2));
    assert_eq!(submit(&third, b""), b"22");
    assert!(three.parts[0].1.calls("freeze") > 0 && three.parts[2].1.calls("restore") > 0);
    third.kill();
    assert_eq!(submit(&three.start(2), b""), b"23");
}

#[test]
fn machine_in_memory_skips_the_commands_that_a_durable_one_has_put_into_its_snapshot() {
    let three = ThreeNodes::with_third_far_behind();
    three.parts[2].1.content().is_in_memory = true;
    let (_first, third) = (three.start(0), three.start(2));
    assert_eq!(submit(&third, b""), b"22");
    third.kill();
    assert_eq!(submit(&three.start(2), b""), b"23");
}

#[test]
fn failed_copy_only_delays_the_follower() {
    let three = ThreeNodes::with_third_far_behind();
    three.parts[0].1.content().failing_copies = 1;
    let (_first, third) = (three.start(0), three.start(2));
    assert_eq!(submit(&third, b""), b"22");
    assert_eq!(three.parts[0].1.content().failing_copies, 0);
}

#[test]
fn database_that_is_ahead_of_the_log_is_refused_unless_a_snapshot_has_brought_it_there() {
    let three = ThreeNodes::with_third_far_behind();
    let ahead = three.parts[0].1.applied().unwrap();
    let (_first, third) = (three.start(0), three.start(2));
    submit(&third, b"");
    third.kill();
    let (disk, database) = &three.parts[2];
    assert_eq!(disk.highest_restored().unwrap(), ahead);
    let start = || {
        let options = options(FOUNDERS[2], &FOUNDERS);
        Node::start(
            &options,
            disk.clone(),
            Local::new().join(FOUNDERS[2]),
            database.clone(),
        )
        .map(|node| node.kill())
    };
    // As with an old copy of the storage. The database may be the last one.
    database.content().state = [500, 1_000];
    assert!(matches!(start(), Err(StartError::StateMachine(_))));
    assert_eq!(database.content().state, [500, 1_000]);

    // As after an earlier snapshot, from another leader.
    disk.set_highest_restored(Index(1_000)).unwrap();
    start().unwrap();
    assert_eq!(database.content().state, [500, 1_000]);
}

#[test]
fn node_never_serves_the_uncommitted_entries_that_salvage_has_applied() {
    for gets_snapshot in [false, true] {
        let (three, old, others) = ThreeNodes::with_uncommitted_entries();
        let (disk, database) = &three.parts[old];
        salvage(disk, database.clone()).unwrap();
        // As if it had read a copy of the storage, or its `IntactPart`.
        disk.set_salvaged(None).unwrap();
        let mut running = others.map(|position| three.start(position));
        assert_eq!(submit(&running[0], b""), b"2");
        if gets_snapshot {
            for node in &running {
                eventually(|| node.barrier().wait().ok());
                node.take_snapshot().wait_for(LIMIT).unwrap();
            }
            // The leader still holds its first messages for the old one.
            running.iter().for_each(|node| _ = node.kill());
            running = others.map(|position| three.start(position));
        }
        assert_eq!(
            eventually(|| running[0]
                .read(|database| database.content().state[0])
                .wait()
                .ok()),
            2
        );
        for _ in 0..2 {
            let node = three.start(old);
            let count =
                eventually(
                    || match node.read(|database| database.content().state[0]).wait_for(LIMIT) {
                        Err(raft_node::RequestError::Stopped) => Some(None),
                        read => read.ok().map(Some),
                    },
                );
            assert_eq!(count, gets_snapshot.then_some(2));
            assert_eq!(
                node.kill().to_string().contains("never committed"),
                !gets_snapshot
            );
        }
    }
}

#[test]
fn node_does_not_start_with_a_database_that_salvage_has_changed_even_in_part() {
    let (three, old, _) = ThreeNodes::with_uncommitted_entries();
    let (disk, database) = &three.parts[old];
    let before = database.content().state;
    for killed_at in (2..10).map(Some).chain([None]) {
        database.content().killed_at = killed_at;
        // The second time, the database has those entries already.
        for _ in 0..2 {
            assert_eq!(salvage(disk, database.clone()).is_ok(), killed_at.is_none());
            let error = three.try_start(old).map(drop).unwrap_err().to_string();
            assert!(error.contains("`salvage` has written"), "{error}");
        }
        database.content().state = before;
        three.start(old).kill();
    }
}

#[test]
fn node_goes_on_after_salvage_with_a_copy_of_its_database() {
    let (three, old, others) = ThreeNodes::with_uncommitted_entries();
    let ((disk, database), copy) = (&three.parts[old], Database::default());
    copy.content().state = database.content().state;
    salvage(disk, copy).unwrap();
    let running = others.map(|position| three.start(position));
    assert_eq!(submit(&running[0], b""), b"2");
    for count in [b"3", b"4"] {
        let node = three.start(old);
        assert_eq!(submit(&node, b""), count);
        node.kill();
    }
}

#[test]
fn only_member_goes_on_after_salvage_with_its_own_database() {
    let (disk, database) = used();
    let synced = database.content().synced;
    database.content().state = synced;
    salvage(&disk, database.clone()).unwrap();
    assert_eq!(submit(&alone(&disk, &database).unwrap(), b""), b"14");
}

#[test]
fn salvage_without_the_database_asks_for_a_copy() {
    let error = salvage(&used().0, Database::default()).map(drop).unwrap_err();
    assert!(
        error.to_string().contains("a copy of this node's database"),
        "{error}"
    );
}

#[test]
fn node_that_begins_with_a_later_database_than_the_majority_halts() {
    let three = ThreeNodes::default();
    for (position, (disk, database)) in three.parts.iter().enumerate() {
        database.content().state = if position == 2 { [13, 13] } else { [10, 10] };
        begin_with(&options(FOUNDERS[position], &FOUNDERS), disk, database.clone()).unwrap();
    }
    let nodes = [0, 1, 2].map(|position| three.start(position));
    assert_eq!(submit(&nodes[0], b""), b"11");
    eventually(|| nodes[2].status().wait().err());
    let ended = nodes[2].wait().to_string();
    assert!(ended.contains("another backup than a majority"), "{ended}");
}

#[test]
fn snapshot_that_is_asked_for_during_another_one_has_the_later_commands() {
    let (disk, database) = <(Memory, Database)>::default();
    database.content().is_in_memory = true;
    let gate = database.content().gate.clone();
    let node = alone(&disk, &database).unwrap();
    submit(&node, b"");
    let closed = gate.lock();
    let first = node.take_snapshot();
    eventually(|| (database.calls("freeze") > 0).then_some(()));
    submit(&node, b"");
    let second = node.take_snapshot();
    let wanted = node
        .read_local(|database| database.content().state[1])
        .wait()
        .unwrap()
        .value;
    node.status().wait().unwrap();
    drop(closed);
    first.wait_for(LIMIT).and(second.wait_for(LIMIT)).unwrap();
    assert!(disk.open_snapshot().unwrap().unwrap().snapshot.last.index.0 >= wanted);
}

/// Returns a function that opens a copy of a directory in `ebba7329/`, which the library of that commit wrote. Never write
/// them again. Node 3 got a snapshot up to entry 8 with a database up to entry 10. Entry 12 has the seventh command.
fn released_disk(test: &str, id: NodeId) -> impl Fn() -> Segments + use<> {
    let from = format!("{}/tests/library/ebba7329/node-{id}", env!("CARGO_MANIFEST_DIR"));
    let to = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("durable-{test}-{id}"));
    let _ = fs::remove_dir_all(&to);
    fs::create_dir_all(&to).unwrap();
    for file in fs::read_dir(from).unwrap().flatten() {
        fs::write(to.join(file.file_name()), fs::read(file.path()).unwrap()).unwrap();
    }
    move || Segments::open(&to, id, options(id, &FOUNDERS).config.cluster).unwrap()
}

#[test]
fn released_data_directories_of_durable_machines_open() {
    let network = Local::new();
    // The database of node 3 has lost all since its last sync, so it needs the snapshot again.
    let nodes = [(ONE, [7, 12], 0), (FOUNDERS[2], [0, 0], 10)].map(|(id, state, restored)| {
        let (disk, database) = (released_disk("open", id)(), Database::default());
        assert_eq!(disk.highest_restored().unwrap(), Index(restored));
        database.content().state = state;
        Node::start(&options(id, &FOUNDERS), disk, network.join(id), database).unwrap()
    });
    assert_eq!(submit(&nodes[0], b""), b"8");
    assert_eq!(submit(&nodes[1], b""), b"9");
}

#[test]
fn data_directory_remembers_a_salvage_until_the_node_starts() {
    let (open, database) = (released_disk("salvage", ONE), Database::default());
    let start = || {
        Node::start(
            &options(ONE, &FOUNDERS),
            open(),
            Local::new().join(ONE),
            database.clone(),
        )
        .map(|node| node.kill())
    };
    database.content().state = [6, 10];
    salvage(&open(), database.clone()).unwrap();
    assert_eq!(database.content().state, [7, 12]);
    assert!(start().unwrap_err().to_string().contains("`salvage` has written"));
    for state in [[6, 10], [7, 12]] {
        database.content().state = state;
        start().unwrap();
    }
}

/// The simulated clients repeat commands of sessions at restarted nodes, and check every answer.
#[test]
fn durable_machine_gives_no_wrong_answer_through_faults() {
    let simulation = Simulation::with_state(Database::default, |database| database.content().state);
    let simulation = simulation.commands(|random| random.below(1 << 40).to_string());
    simulation.seeds(0..10).run().unwrap();
}
