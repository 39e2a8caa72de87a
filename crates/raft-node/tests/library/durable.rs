//! Tests state machines that have a disk of their own.

use crate::{FOUNDERS, LIMIT, eventually, submit};
use raft_node::storage::Memory;
use raft_node::testing::Simulation;
use raft_node::transport::Local;
use raft_node::{Command, Ended, Frozen, Index, Node, NodeId, Options, StartError, StateMachine, begin_with};
use std::io::{self, Read};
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
        Ok(commands.iter().map(|command| self.apply(*command)).collect())
    }

    fn applied(&self) -> Option<Index> {
        Some(Index(self.content().state[1]))
    }

    fn sync(&mut self) -> io::Result<()> {
        let mut content = self.call("sync");
        content.synced = content.state;
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let state = self.call("freeze").state;
        Box::new(move |file| Ok(serde_json::to_writer(file, &state)?))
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
    submit(&node, b"");
    assert!(node.submit(b"fail").wait().is_err());
    assert_eq!(
        node.wait(),
        Ended::StateMachine("the database is full".to_owned())
    );
}

/// Node 1 needs node 3 to commit anything, so its database is ahead of all that it knows to be committed.
#[test]
fn restarted_leader_copies_its_database_for_a_follower_that_is_far_behind() {
    let network = Local::new();
    let parts: [(Memory, Database); 3] = Default::default();
    let start = |position: usize| {
        let (id, (disk, database)) = (FOUNDERS[position], parts[position].clone());
        Node::start(&options(id, &FOUNDERS), disk, network.join(id), database).unwrap()
    };
    let nodes = [start(0), start(1)];
    for _ in 0..20 {
        submit(&nodes[0], b"");
    }
    nodes[0].take_snapshot().wait_for(LIMIT).unwrap();
    submit(&nodes[0], b"");
    nodes.iter().for_each(|node| _ = node.kill());
    let (_first, third) = (start(0), start(2));
    assert_eq!(submit(&third, b""), b"22");
    assert!(parts[0].1.calls("freeze") > 0 && parts[2].1.calls("restore") > 0);
    third.kill();
    assert_eq!(submit(&start(2), b""), b"23");
}

/// The simulated clients repeat commands of sessions at restarted nodes, and check every answer.
#[test]
fn durable_machine_gives_no_wrong_answer_through_faults() {
    let simulation = Simulation::with_state(Database::default, |database| database.content().state);
    let simulation = simulation.commands(|random| random.below(1 << 40).to_string());
    simulation.seeds(0..10).run().unwrap();
}
