//! Tests clusters in one process: nodes with real threads, storage in memory, and a network whose connections
//! can be cut.

use crate::timeouts;
use raft::{Change, Step};
use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Command, Frozen, Node, NodeId, Options, RequestError, Session, StateMachine};
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

const LIMIT: Duration = Duration::from_secs(20);

/// A state machine that stores the submitted numbers in order, and answers with their count.
#[derive(Default)]
struct Ledger {
    commands: Vec<u64>,
    /// While a test holds this lock, no command is applied.
    gate: Arc<Mutex<()>>,
}

impl StateMachine for Ledger {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        drop(self.gate.lock());
        self.commands
            .push(u64::from_le_bytes(command.bytes.try_into().unwrap()));
        (self.commands.len() as u64).to_le_bytes().to_vec()
    }

    fn freeze(&self) -> Frozen {
        let commands = self.commands.clone();
        Box::new(move |file| {
            commands
                .iter()
                .try_for_each(|command| file.write_all(&command.to_le_bytes()))
        })
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let mut bytes = Vec::new();
        data.read_to_end(&mut bytes)?;
        self.commands = bytes
            .chunks(8)
            .map(|bytes| u64::from_le_bytes(bytes.try_into().unwrap()))
            .collect();
        Ok(())
    }
}

struct Cluster {
    network: Local,
    disks: BTreeMap<NodeId, Memory>,
    nodes: BTreeMap<NodeId, Node<Ledger>>,
    first: Vec<NodeId>,
    gates: BTreeMap<NodeId, Arc<Mutex<()>>>,
}

impl Cluster {
    fn of(count: u32) -> Self {
        let first: Vec<_> = (1..=count).map(NodeId).collect();
        let mut cluster = Self {
            network: Local::new(),
            disks: BTreeMap::new(),
            nodes: BTreeMap::new(),
            first: first.clone(),
            gates: BTreeMap::new(),
        };
        first.into_iter().for_each(|id| cluster.start(id));
        cluster
    }

    fn start(&mut self, id: NodeId) {
        let mut options = Options::new(id, self.first.iter().copied());
        options.snapshot_bytes = 2_000;
        options.kept_entries = 10;
        options.addresses = vec![(id, format!("node {id}"))];
        let disk = self.disks.entry(id).or_default().clone();
        let ledger = Ledger {
            gate: self.gates.entry(id).or_default().clone(),
            ..Ledger::default()
        };
        let node = Node::start(&options, disk, self.network.join(id), ledger).unwrap();
        self.nodes.insert(id, node);
    }

    fn kill(&mut self, id: NodeId) {
        self.nodes.remove(&id).unwrap().kill();
    }

    fn any(&self) -> &Node<Ledger> {
        self.nodes.values().next().unwrap()
    }

    fn leader(&self) -> NodeId {
        let until = Instant::now() + LIMIT;
        loop {
            let leader = self.any().wait_for_leader(LIMIT).unwrap();
            let leads = |node: &Node<Ledger>| {
                node.status()
                    .wait()
                    .is_ok_and(|status| status.role == raft::Role::Leader)
            };
            if self.nodes.get(&leader).is_some_and(leads) {
                return leader;
            }
            assert!(Instant::now() < until, "no leader within {LIMIT:?}");
            thread::sleep(Duration::from_millis(10));
        }
    }
}

/// Submits a command until it is accepted. Panics if the outcome is unknown.
fn submit(node: &Node<Ledger>, number: u64) -> u64 {
    let until = Instant::now() + LIMIT;
    loop {
        match node.submit(&number.to_le_bytes()).wait_for(LIMIT) {
            Ok(answer) => return u64::from_le_bytes(answer.try_into().unwrap()),
            Err(error) if error.is_safe_to_repeat() && Instant::now() < until => {
                thread::sleep(Duration::from_millis(10));
            }
            Err(error) => panic!("{error}"),
        }
    }
}

fn read(node: &Node<Ledger>) -> Vec<u64> {
    let until = Instant::now() + LIMIT;
    loop {
        match node.read(|ledger| ledger.commands.clone()).wait_for(LIMIT) {
            Ok(commands) => return commands,
            Err(_) if Instant::now() < until => thread::sleep(Duration::from_millis(10)),
            Err(error) => panic!("{error}"),
        }
    }
}

#[test]
fn every_node_accepts_commands_and_reads_the_latest_state() {
    let cluster = Cluster::of(3);
    cluster.leader();
    for node in cluster.nodes.values() {
        node.reconfigure(timeouts::steady).wait().unwrap();
    }
    for round in 0..10 {
        for (place, node) in cluster.nodes.values().enumerate() {
            let number = round * 3 + place as u64;
            assert_eq!(submit(node, number), number + 1);
            for reader in cluster.nodes.values() {
                assert_eq!(read(reader).last(), Some(&number));
            }
        }
    }
}

#[test]
fn answered_commands_survive_the_loss_of_two_leaders_and_restarts() {
    let mut cluster = Cluster::of(5);
    let mut expected = Vec::new();
    for round in 0..2 {
        let leader = cluster.leader();
        for number in round * 100..round * 100 + 50 {
            submit(&cluster.nodes[&leader], number);
            expected.push(number);
        }
        cluster.kill(leader);
        assert_eq!(read(cluster.any()), expected);
    }
    for id in cluster.first.clone() {
        if cluster.nodes.contains_key(&id) {
            cluster.kill(id);
        }
        cluster.start(id);
    }
    for node in cluster.nodes.values() {
        assert_eq!(read(node), expected);
    }
}

#[test]
fn restarted_node_catches_up_from_a_snapshot() {
    let mut cluster = Cluster::of(3);
    let leader = cluster.leader();
    let away = cluster.first.iter().copied().find(|id| *id != leader).unwrap();
    cluster.kill(away);
    for number in 0..1_000 {
        submit(&cluster.nodes[&leader], number);
    }
    let status = cluster.nodes[&leader].status().wait().unwrap();
    assert!(
        status.base.index.0 > 500,
        "the log was compacted: {:?}",
        status.base
    );
    cluster.start(away);
    assert_eq!(read(&cluster.nodes[&away]), (0..1_000).collect::<Vec<_>>());
    assert_eq!(submit(&cluster.nodes[&away], 1_000), 1_001);
}

#[test]
fn busy_node_can_receive_two_snapshots_before_it_installs_one() {
    let cluster = Cluster::of(3);
    let leader = cluster.leader();
    let busy = cluster.first.iter().copied().find(|id| *id != leader).unwrap();
    let gate = cluster.gates[&busy].lock().unwrap();
    let snapshot = |id| {
        let status = cluster.nodes[&id].status().wait().unwrap();
        status.snapshot.map_or(0, |last| last.index.0)
    };
    let until = Instant::now() + LIMIT;
    let mut submitted = 0;
    let mut write = || {
        submit(&cluster.nodes[&leader], submitted);
        submitted += 1;
    };
    let cut = |is_cut| {
        for other in &cluster.first {
            cluster.network.cut(*other, busy, is_cut);
            cluster.network.cut(busy, *other, is_cut);
        }
    };
    // The busy node starts to apply this command.
    write();
    for _ in 0..2 {
        cut(true);
        let last = cluster.nodes[&busy].status().wait().unwrap().last.index.0;
        while cluster.nodes[&leader].status().wait().unwrap().base.index.0 <= last {
            write();
        }
        cut(false);
        while snapshot(busy) <= last {
            assert!(Instant::now() < until, "the busy node receives no snapshot");
            thread::sleep(Duration::from_millis(10));
        }
    }
    drop(gate);
    assert_eq!(read(&cluster.nodes[&busy]), (0..submitted).collect::<Vec<_>>());
}

#[test]
fn added_node_votes_and_removed_node_does_not() {
    let mut cluster = Cluster::of(1);
    let first = NodeId(1);
    submit(&cluster.nodes[&first], 7);
    cluster.nodes[&first]
        .reconfigure(timeouts::steady)
        .wait()
        .unwrap();
    for id in [NodeId(2), NodeId(3)] {
        cluster.start(id);
        cluster.nodes[&id].reconfigure(timeouts::steady).wait().unwrap();
        let leader = &cluster.nodes[&first];
        leader
            .change_members(Change::one(Step::AddLearner(id)))
            .wait_for(LIMIT)
            .unwrap();
        let until = Instant::now() + LIMIT;
        while let Err(error) = leader
            .change_members(Change::one(Step::AddVoter(id)))
            .wait_for(LIMIT)
        {
            assert!(Instant::now() < until, "{error}");
            thread::sleep(Duration::from_millis(20));
        }
    }
    cluster.nodes[&first]
        .transfer_leadership(NodeId(2))
        .wait_for(LIMIT)
        .unwrap();
    let until = Instant::now() + LIMIT;
    while cluster.leader() != NodeId(2) {
        assert!(Instant::now() < until);
    }
    let second = &cluster.nodes[&NodeId(2)];
    submit(second, 8);
    // The new leader refuses until node 3 has answered it.
    while let Err(error) = second
        .change_members(Change::one(Step::Remove(first)))
        .wait_for(LIMIT)
    {
        assert!(Instant::now() < until, "{error}");
        thread::sleep(Duration::from_millis(20));
    }
    cluster.kill(first);
    assert_eq!(read(&cluster.nodes[&NodeId(3)]), [7, 8]);
    let members = cluster.nodes[&NodeId(3)].status().wait().unwrap().configuration;
    assert_eq!(members.voters(), [NodeId(2), NodeId(3)]);
}

#[test]
fn commands_and_reads_fail_on_a_leader_without_a_majority() {
    let cluster = Cluster::of(3);
    let leader = cluster.leader();
    for id in &cluster.first {
        cluster.network.cut(leader, *id, true);
        cluster.network.cut(*id, leader, true);
    }
    let old = &cluster.nodes[&leader];
    let lost = old.submit(&1_u64.to_le_bytes()).wait_for(Duration::from_secs(2));
    assert!(
        matches!(
            lost,
            Err(RequestError::Unknown | RequestError::NotApplied | RequestError::NoLeader)
        ),
        "{lost:?}"
    );
    let stale = old
        .read(|ledger| ledger.commands.len())
        .wait_for(Duration::from_secs(2));
    assert!(stale.is_err(), "a deposed leader answered a read: {stale:?}");
    let other = cluster.nodes.iter().find(|(id, _)| **id != leader).unwrap().1;
    submit(other, 2);
    for id in &cluster.first {
        cluster.network.cut(leader, *id, false);
        cluster.network.cut(*id, leader, false);
    }
    assert_eq!(read(old), [2]);
}

#[test]
fn session_applies_each_command_once_even_if_the_leader_changes() {
    let mut cluster = Cluster::of(3);
    let leader = cluster.leader();
    let client = cluster.first.iter().copied().find(|id| *id != leader).unwrap();
    let node = cluster.nodes[&client].clone();
    let writer = thread::spawn(move || {
        let mut session = Session::open(&node, LIMIT).unwrap();
        (0..300_u64).for_each(|number| drop(session.submit(&number.to_le_bytes(), LIMIT).unwrap()));
    });
    thread::sleep(Duration::from_millis(50));
    cluster.kill(leader);
    writer.join().unwrap();
    assert_eq!(read(&cluster.nodes[&client]), (0..300).collect::<Vec<_>>());
}

#[test]
fn paused_node_refuses_requests_until_it_is_resumed() {
    let cluster = Cluster::of(3);
    let leader = cluster.leader();
    let node = &cluster.nodes[&leader];
    node.pause().wait().unwrap();
    assert_eq!(node.submit(&[0; 8]).wait(), Err(RequestError::Paused));
    node.resume().wait().unwrap();
    submit(node, 1);
}

#[test]
fn settings_can_be_changed_while_the_node_is_running() {
    let cluster = Cluster::of(1);
    let node = cluster.any();
    cluster.leader();
    node.reconfigure(|config| config.command_bytes_max = 40)
        .wait()
        .unwrap();
    assert!(matches!(
        node.submit(&[0; 64]).wait(),
        Err(RequestError::TooLong { most: 40, .. })
    ));
    let error = node
        .reconfigure(|config| config.append_bytes_max = 0)
        .wait()
        .unwrap_err();
    assert!(error.to_string().contains("append_bytes_max"), "{error}");
    submit(node, 1);
}

#[test]
fn members_learn_each_others_addresses_from_the_log() {
    let cluster = Cluster::of(3);
    let until = Instant::now() + LIMIT;
    for node in cluster.nodes.values() {
        while node
            .members()
            .all()
            .iter()
            .filter(|(_, member)| member.disk != 0)
            .count()
            < 3
        {
            assert!(Instant::now() < until, "{:?}", node.members().all());
            thread::sleep(Duration::from_millis(20));
        }
        assert_eq!(node.members().get(NodeId(2)).unwrap().address, "node 2");
    }
}

/// A state machine that needs 50 ms for each command, and counts them.
struct Slow(Arc<AtomicU64>);

impl StateMachine for Slow {
    fn apply(&mut self, _command: Command<'_>) -> Vec<u8> {
        thread::sleep(Duration::from_millis(50));
        self.0.fetch_add(1, Ordering::SeqCst);
        Vec::new()
    }

    fn freeze(&self) -> Frozen {
        Box::new(|_| Ok(()))
    }

    fn restore(&mut self, _data: &mut dyn Read) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn node_shuts_down_without_applying_all_entries_if_no_client_waits() {
    let (id, disk, commands) = (NodeId(1), Memory::new(), 100);
    let options = Options::new(id, [id]);
    let node = Node::start(&options, disk.clone(), Local::new().join(id), Ledger::default()).unwrap();
    for number in 0..commands {
        submit(&node, number);
    }
    node.kill();
    let applied = Arc::<AtomicU64>::default();
    let node = Node::start(&options, disk, Local::new().join(id), Slow(applied.clone())).unwrap();
    let until = Instant::now() + LIMIT;
    while applied.load(Ordering::SeqCst) == 0 {
        assert!(Instant::now() < until, "nothing was applied within {LIMIT:?}");
        thread::sleep(Duration::from_millis(1));
    }
    // The node then also waits for the announcement of its address.
    thread::sleep(Duration::from_millis(700));
    node.shut_down();
    assert!(applied.load(Ordering::SeqCst) < commands);
}

/// `Local` checks nothing itself, like a transport that a user has written.
#[test]
fn node_with_a_wiped_disk_halts_on_any_transport() {
    let mut cluster = Cluster::of(3);
    let [first, wiped, third] = [1, 2, 3].map(NodeId);
    submit(cluster.any(), 1);
    let until = Instant::now() + LIMIT;
    while cluster.nodes[&third]
        .members()
        .get(wiped)
        .is_none_or(|member| member.disk == 0)
    {
        assert!(Instant::now() < until, "node 2 has not announced its disk");
        thread::sleep(Duration::from_millis(10));
    }
    // Only nodes 1 and 2 get the second command, so node 3 and an empty node 2 would be a majority without it.
    cluster.kill(third);
    Session::open(cluster.any(), LIMIT)
        .unwrap()
        .submit(&2_u64.to_le_bytes(), LIMIT)
        .unwrap();
    cluster.kill(first);
    cluster.kill(wiped);
    cluster.disks.remove(&wiped);
    cluster.start(third);
    cluster.start(wiped);
    assert!(cluster.nodes[&wiped].wait_for_leader(LIMIT).is_err());
    let ended = cluster.nodes[&wiped].kill().to_string();
    assert!(ended.contains("node 3 knows node 2 with another disk"), "{ended}");
    cluster.start(first);
    assert_eq!(read(&cluster.nodes[&third]), [1, 2]);
}
