//! Copies of nodes: a node that was serialized and deserialized behaves exactly like the original.

use crate::serialization::{from_hex, to_hex};
use crate::status::cluster_with_busy_leader;
use crate::support::*;
use proptest::prelude::*;
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};
use raftarium_core::{
    Change, ClusterId, Config, Envelope, Index, Input, Instant, MessageKind, Micros, Node, NodeId,
    ProgressState, Role, Step as Member, Ticket, Transition,
};
use std::cell::RefCell;

/// A step of a schedule. The numbers in a step select nodes or messages, modulo the count of nodes or
/// messages.
#[derive(Clone, Copy, Debug)]
enum Step {
    /// Copies a node. After that, the node and its copies get the same inputs, and must return the same
    /// outputs.
    Copy(u8),
    Deliver(u16),
    DeliverOldest(u8),
    Lose(u16),
    Duplicate(u16),
    Flush(u8),
    /// Delivers up to 60 messages, and completes all pending writes before each one.
    Settle,
    Crash(u8),
    Load(u8),
    Timeout(u8),
    Campaign(u8),
    Propose(u8),
    /// Proposes 70 commands one by one. The log stores new entries in small chunks, and joins 64 small chunks
    /// into one.
    ProposeMany(u8),
    Read(u8),
    Compact(u8),
    /// Adds, demotes or removes a member. The first number selects the leader. The second number selects the
    /// member and the kind of change.
    ChangeMember(u8, u8),
    Transfer(u8, u8),
    SnapshotSent(u8, bool),
    Unreachable(u8, u8),
    /// Proposes commands while a node is paused. After its pause, this node needs a snapshot, or entries that
    /// the leader must load from its disk.
    LeaveBehind(u8, u8),
    Pause(u8),
    Resume(u8),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let node = any::<u8>;
    let step = prop_oneof![
        8 => node().prop_map(Step::Copy),
        10 => any::<u16>().prop_map(Step::Deliver),
        20 => (1..6_u8).prop_map(Step::DeliverOldest),
        3 => any::<u16>().prop_map(Step::Lose),
        3 => any::<u16>().prop_map(Step::Duplicate),
        8 => node().prop_map(Step::Flush),
        6 => Just(Step::Settle),
        1 => node().prop_map(Step::Crash),
        8 => node().prop_map(Step::Load),
        6 => node().prop_map(Step::Timeout),
        2 => node().prop_map(Step::Campaign),
        12 => node().prop_map(Step::Propose),
        1 => node().prop_map(Step::ProposeMany),
        6 => node().prop_map(Step::Read),
        3 => node().prop_map(Step::Compact),
        3 => (node(), node()).prop_map(|(leader, node)| Step::ChangeMember(leader, node)),
        1 => (node(), node()).prop_map(|(leader, node)| Step::Transfer(leader, node)),
        2 => (node(), any::<bool>()).prop_map(|(node, arrived)| Step::SnapshotSent(node, arrived)),
        3 => (node(), node()).prop_map(|(leader, node)| Step::Unreachable(leader, node)),
        4 => (node(), node()).prop_map(|(leader, node)| Step::LeaveBehind(leader, node)),
        1 => node().prop_map(Step::Pause),
        3 => node().prop_map(Step::Resume),
    ];
    proptest::collection::vec(step, 50..200)
}

const SETTINGS: [fn(&mut Config); 3] = [
    |config| {
        (config.pre_vote, config.check_quorum, config.lease_reads) = (true, true, true);
        config.forward_proposals = true;
    },
    |config| {
        (config.append_bytes_max, config.apply_bytes_max) = (40, 60);
        config.entry_cache_bytes_max = 200;
        config.forward_proposals = true;
    },
    |config| {
        (config.check_quorum, config.events) = (true, false);
        (config.inflight_messages_max, config.entry_cache_bytes_max) = (2, 1);
        config.forward_proposals = true;
    },
];

/// Counts how many nodes were copied in each situation, such as a leader with waiting reads.
#[derive(Debug, Default)]
struct CopyCoverage {
    leaders: usize,
    waiting_reads: usize,
    forwards: usize,
    loads: usize,
    withheld: usize,
    dropped_entries: usize,
    installing: usize,
    sending_snapshot: usize,
    joint: usize,
    commands: usize,
}

const COMMAND: &str = "secret";

fn contains_command(bytes: &[u8]) -> bool {
    bytes
        .windows(COMMAND.len())
        .any(|part| part == COMMAND.as_bytes())
}

struct Run {
    cluster: Cluster,
    copied: CopyCoverage,
}

impl Run {
    fn of(configure: fn(&mut Config)) -> Self {
        let mut cluster = Cluster::with_config(4, configure);
        (cluster.disks_are_instant, cluster.loads_are_instant) = (false, false);
        cluster.loaded_at_start = 3;
        let copied = CopyCoverage::default();
        Self { cluster, copied }
    }

    fn select(&self, number: u8) -> NodeId {
        NodeId(u32::from(number) % u32::try_from(self.cluster.nodes.len()).unwrap() + 1)
    }

    /// Selects a leader, or any node if there is none.
    fn select_leader(&self, number: u8) -> NodeId {
        let is_leader = |node: &&NodeId| self.cluster.role(**node) == Role::Leader;
        let leaders: Vec<_> = self.cluster.nodes.keys().filter(is_leader).collect();
        match usize::from(number).checked_rem(leaders.len()) {
            Some(position) => *leaders[position],
            None => self.select(number),
        }
    }

    fn copy(&mut self, id: NodeId) {
        self.compare_states(id);
        let node = &self.cluster.nodes[&id];
        let (status, bytes) = (node.status(), serialize_node(node));
        let copied = &mut self.copied;
        copied.leaders += usize::from(status.role == Role::Leader);
        copied.waiting_reads += usize::from(status.reads > 0);
        copied.forwards += usize::from(status.forwards > 0);
        copied.loads += usize::from(status.loads > 0);
        copied.withheld += usize::from(status.withheld > 0);
        copied.dropped_entries += usize::from(status.dropped > status.base.index);
        copied.installing += usize::from(status.installing);
        let is_snapshot = |pace| matches!(pace, ProgressState::Snapshot { .. });
        copied.sending_snapshot += usize::from(status.progress.iter().any(|peer| is_snapshot(peer.pace)));
        copied.joint += usize::from(status.configuration.is_joint());
        copied.commands += usize::from(contains_command(&bytes));
        let erased = node.clone().without_commands();
        assert!(!contains_command(&serialize_node(&erased)));
        self.cluster.twins.insert(id, Twin::all_of(node));
        self.compare_states(id);
    }

    /// Checks that all copies report the same status as the node. An exact copy must also have the same
    /// serialized state. The other copies differ in their event settings or have no commands.
    fn compare_states(&self, id: NodeId) {
        let node = &self.cluster.nodes[&id];
        for twin in self.cluster.twins.get(&id).into_iter().flatten() {
            assert_eq!(twin.node.status(), node.status());
            if twin.is_exact() {
                let is_same = serialize_node(&twin.node) == serialize_node(node);
                assert!(is_same, "the copy of {id} should have the same state");
            }
        }
    }

    fn compact(&mut self, id: NodeId) {
        let status = self.cluster.status(id);
        let is_loading = self.cluster.loads.iter().any(|load| load.node == id);
        let is_newer = status.applied > status.snapshot.map_or(Index(0), |last| last.index);
        if is_newer && !is_loading && !status.installing {
            self.cluster.compact(id, status.applied.0);
        }
    }

    fn fire_timer(&mut self, id: NodeId) {
        if let Some(deadline) = self.cluster.nodes[&id].deadline() {
            self.cluster.now = self.cluster.now.max(deadline);
            self.cluster.input(id, Input::Timeout).unwrap();
        }
    }

    fn leave_behind(&mut self, leader: NodeId, id: NodeId, needs_snapshot: bool) {
        if leader == id {
            return;
        }
        self.cluster.input(id, Input::Pause).unwrap();
        self.propose(leader, 2);
        self.settle();
        if needs_snapshot {
            self.compact(leader);
        }
        self.cluster.input(id, Input::Resume).unwrap();
        for _ in 0..6 {
            self.fire_timer(leader);
            self.cluster.deliver_one(sent_to(id));
            self.cluster.deliver_one(sent_by(id));
            if self.cluster.status(id).installing {
                break;
            }
        }
        self.copy(leader);
        self.copy(id);
    }

    fn settle(&mut self) {
        for _ in 0..60 {
            self.cluster.flush_all();
            if !self.cluster.deliver_one(|_| true) {
                break;
            }
        }
    }

    fn propose(&mut self, id: NodeId, count: u64) {
        for _ in 0..count {
            let command = format!("{COMMAND} {}", self.cluster.outputs.len());
            // Ignores the error, because the node may know no leader.
            let _ = self.cluster.propose_or_forward(id, &command);
        }
    }

    /// Executes a step. Ignores the errors of its requests, because many are invalid in the current state.
    fn run(&mut self, step: Step) {
        match step {
            Step::Copy(number) => self.copy(self.select(number)),
            Step::Deliver(number) | Step::Lose(number) => {
                let position = usize::from(number).checked_rem(self.cluster.messages.len());
                if let Some(envelope) = position.and_then(|position| self.cluster.messages.remove(position))
                    && let Step::Deliver(_) = step
                {
                    self.cluster.receive(envelope);
                }
            }
            Step::Duplicate(number) => {
                if let Some(position) = usize::from(number).checked_rem(self.cluster.messages.len()) {
                    let copy = self.cluster.messages[position].clone();
                    self.cluster.messages.push_back(copy);
                }
            }
            Step::DeliverOldest(count) => {
                for _ in 0..count {
                    self.cluster.deliver_one(|_| true);
                }
            }
            Step::Flush(number) => self.cluster.flush_writes(self.select(number), 1),
            Step::Settle => self.settle(),
            Step::Crash(number) => self.cluster.restart(self.select(number)),
            Step::Load(number) => {
                if let Some(position) = usize::from(number).checked_rem(self.cluster.loads.len()) {
                    self.cluster.loads.swap(0, position);
                    self.cluster.complete_load().unwrap();
                }
            }
            Step::Timeout(number) => self.fire_timer(self.select(number)),
            Step::Campaign(number) => drop(self.cluster.input(self.select(number), Input::Campaign)),
            Step::Propose(number) => self.propose(self.select(number), 1),
            Step::ProposeMany(number) => {
                self.propose(self.select_leader(number), 70);
                self.settle();
            }
            Step::Read(number) => drop(self.cluster.read(self.select(number))),
            Step::Compact(number) => self.compact(self.select(number)),
            Step::ChangeMember(leader, number) => {
                let node = self.select(number);
                let member = match number / 4 % 4 {
                    0 => Member::AddLearner(node),
                    1 => Member::Remove(node),
                    _ => Member::AddVoter(node),
                };
                let change = Change::Steps {
                    steps: vec![member],
                    transition: Transition::Joint {
                        auto_leave: number >= 128,
                    },
                };
                let _ = self
                    .cluster
                    .change_members(self.select_leader(leader), &Change::LeaveJoint);
                let _ = self.cluster.change_members(self.select_leader(leader), &change);
            }
            Step::Transfer(leader, node) => {
                let (leader, node) = (self.select_leader(leader), self.select(node));
                let _ = self.cluster.transfer_leadership(leader, node);
            }
            Step::SnapshotSent(number, arrived) => {
                let to = self.select(number);
                let leader = self.select_leader(number);
                self.cluster
                    .input(leader, Input::SnapshotSent { to, arrived })
                    .unwrap();
            }
            Step::Unreachable(leader, number) => {
                let peer = self.select(number);
                self.cluster
                    .input(self.select_leader(leader), Input::Unreachable { peer })
                    .unwrap();
            }
            Step::LeaveBehind(leader, number) => {
                self.leave_behind(self.select_leader(leader), self.select(number), number >= 128);
            }
            Step::Pause(number) => self.cluster.input(self.select(number), Input::Pause).unwrap(),
            Step::Resume(number) => self.cluster.input(self.select(number), Input::Resume).unwrap(),
        }
    }
}

/// After every input, the harness compares the outputs of the node and its copies.
#[test]
fn copied_nodes_produce_the_same_outputs_in_random_schedules() {
    // In fewer runs, no node is copied while it sends a snapshot.
    let cases = sweep::cases(200).max(50);
    let config = ProptestConfig {
        cases,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let total = RefCell::new(CopyCoverage::default());
    let result = runner.run(&(0..SETTINGS.len(), steps()), |(settings, steps)| {
        let mut run = Run::of(SETTINGS[settings]);
        for step in steps {
            run.run(step);
        }
        for node in [N1, N2, N3, N4] {
            run.compare_states(node);
        }
        let (mut total, copied) = (total.borrow_mut(), run.copied);
        total.leaders += copied.leaders;
        total.waiting_reads += copied.waiting_reads;
        total.forwards += copied.forwards;
        total.loads += copied.loads;
        total.withheld += copied.withheld;
        total.dropped_entries += copied.dropped_entries;
        total.installing += copied.installing;
        total.sending_snapshot += copied.sending_snapshot;
        total.joint += copied.joint;
        total.commands += copied.commands;
        Ok(())
    });
    result.unwrap();
    let total = total.into_inner();
    let situations = [
        total.leaders,
        total.waiting_reads,
        total.forwards,
        total.loads,
        total.withheld,
        total.dropped_entries,
        total.installing,
        total.sending_snapshot,
        total.joint,
        total.commands,
    ];
    assert!(
        situations.iter().all(|copies| *copies * 20 > cases as usize),
        "{total:?}"
    );
}

/// Returns a cluster whose leader N1 has loaded entries for N3, but not sent them yet. Also returns a
/// proposal that N2 has forwarded and that N1 has already received.
fn leader_with_loaded_entries() -> (Cluster, Envelope) {
    let mut cluster = Cluster::with_config(3, |config| {
        (config.entry_cache_bytes_max, config.forward_proposals) = (1, true);
    });
    cluster.elect(N1);
    for number in 0..3 {
        cluster.propose(N1, &format!("{COMMAND} {number}")).unwrap();
        cluster.deliver(not(involving(N3)));
        cluster.messages.clear();
    }
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 5);
    cluster.input(N1, Input::Unreachable { peer: N3 }).unwrap();
    cluster.complete_load().unwrap();
    cluster.propose_or_forward(N2, "forwarded").unwrap();
    let proposal = cluster.intercept(of_kind(MessageKind::Propose));
    cluster.receive(proposal.clone());
    (cluster, proposal)
}

#[test]
fn copied_leader_can_send_entries_that_were_loaded_before_copying() {
    let (mut cluster, _) = leader_with_loaded_entries();
    cluster.twins.insert(N1, Twin::all_of(&cluster.nodes[&N1]));
    cluster.messages.clear();
    cluster.run_heartbeats(N1, 5);
    assert_eq!(cluster.log_terms(N3).len(), 5);
}

#[test]
fn copied_leader_ignores_duplicate_of_forwarded_proposal() {
    let (mut cluster, proposal) = leader_with_loaded_entries();
    cluster.twins.insert(N1, Twin::all_of(&cluster.nodes[&N1]));
    let last = cluster.status(N1).last;
    cluster.receive(proposal);
    assert_eq!(cluster.status(N1).last, last);
}

#[test]
fn removing_commands_from_node_also_removes_them_from_loaded_entries() {
    let (cluster, _) = leader_with_loaded_entries();
    let node = cluster.nodes[&N1].clone();
    assert!(contains_command(&serialize_node(&node)));
    assert!(!contains_command(&serialize_node(&node.without_commands())));
}

/// Passes many kinds of inputs to a node whose state may be damaged. The node must not panic or loop forever.
fn use_node(mut node: Node) {
    let status = node.status();
    let poll_all = |node: &mut Node| {
        let outputs = std::iter::from_fn(|| node.poll_output());
        assert!(outputs.take(1_000).count() < 1_000, "the outputs never end");
    };
    let now = status.now.plus(Micros::from_millis(10_000));
    let upto = status.write_issued;
    // Ignores errors, because some inputs may be invalid in the damaged state.
    let _ = node.propose_or_forward(now, Ticket(90), b"later");
    let _ = node.read(now, Ticket(91));
    poll_all(&mut node);
    for input in [
        Input::Persisted { upto },
        Input::Applied {
            upto: status.handed_out,
        },
        Input::Timeout,
        Input::Campaign,
        Input::Compact {
            upto: status.snapshot.unwrap_or_default().index,
        },
    ] {
        let _ = node.handle(now, input);
        poll_all(&mut node);
    }
    for message in [
        accepted(status.last.index.0),
        heartbeat_reply(1),
        append(status.last, &[status.term.0], status.last.index.0),
        append(log_id(1, 2), &[status.term.0.saturating_add(1)], 3),
    ] {
        for term in [status.term, status.term.next()] {
            let envelope = Envelope {
                from: N2,
                to: node.id(),
                cluster: ClusterId(1),
                term,
                message: message.clone(),
            };
            let _ = node.handle(now, Input::Message(envelope));
            poll_all(&mut node);
        }
    }
    node.check_invariants().unwrap();
}

/// Returns nodes with requests, messages, writes and loads in progress, each with its name in
/// `node_copies.txt`.
fn busy_nodes() -> Vec<(&'static str, Node)> {
    let mut cluster = cluster_with_busy_leader();
    let leader = cluster.nodes[&N1].clone();
    cluster.campaign(N3);
    let (mut loading, _) = leader_with_loaded_entries();
    loading.read(N2).unwrap();
    vec![
        ("leader", leader),
        ("candidate", cluster.nodes[&N3].clone()),
        ("leader-with-cache", loading.nodes[&N1].clone()),
        ("follower", loading.nodes[&N2].clone()),
    ]
}

#[test]
fn truncated_node_state_is_refused() {
    for (name, node) in busy_nodes() {
        let bytes = serialize_node(&node);
        for length in sweep::sample(0..bytes.len()) {
            assert!(
                deserialize_node(&bytes[..length]).is_err(),
                "{name} with {length} bytes"
            );
        }
    }
}

/// Some damage, such as a changed ticket, cannot be detected. A node with such damage must still run without
/// panic.
#[test]
fn decoding_damaged_node_state_never_panics() {
    /// The MessagePack markers for a 64-bit integer, a list with a 32-bit length, and a byte string with a
    /// 32-bit length.
    const MSGPACK_MARKERS: [u8; 3] = [0xcf, 0xdd, 0xc6];
    let (mut refused, mut used) = (0, 0);
    for (_, node) in busy_nodes() {
        let bytes = serialize_node(&node);
        for position in sweep::sample(0..bytes.len()) {
            let flipped = bytes[position] ^ (1 << (position % 8));
            for byte in MSGPACK_MARKERS.into_iter().chain([flipped]) {
                let mut damaged = bytes.clone();
                damaged[position] = byte;
                match deserialize_node(&damaged) {
                    Ok(node) => {
                        used += 1;
                        use_node(node);
                    }
                    Err(_) => refused += 1,
                }
            }
        }
    }
    assert!(
        refused > 40 && used > 40 && refused * 10 > used && used * 10 > refused,
        "{refused} refused, {used} used"
    );
}

#[test]
fn node_cannot_be_serialized_while_it_has_unread_outputs() {
    let mut node = Cluster::of(1).nodes[&N1].clone();
    assert!(rmp_serde::to_vec_named(&node).is_ok());
    node.handle(Instant(0), Input::Campaign).unwrap();
    assert!(rmp_serde::to_vec_named(&node).is_err());
    while node.poll_output().is_some() {}
    assert!(rmp_serde::to_vec_named(&node).is_ok());
}

/// Never change a line of `node_copies.txt`: it contains nodes that earlier versions have saved. If you add a
/// field to `Node`, extend `busy_nodes` with a node that uses this field.
#[test]
fn saved_nodes_from_earlier_versions_can_be_read() {
    let stored = include_str!("node_copies.txt");
    let mut missing = String::new();
    for (name, node) in busy_nodes() {
        let mut lines = stored.lines().filter_map(|line| line.split_once(' '));
        let Some((_, hex)) = lines.find(|(stored_name, _)| *stored_name == name) else {
            missing += &format!("\n{name} {}", to_hex(&serialize_node(&node)));
            continue;
        };
        let read = deserialize_node(&from_hex(hex)).unwrap();
        let summary = |node: &Node| (node.role(), node.term(), node.log().last(), node.commit_index());
        assert_eq!(summary(&read), summary(&node), "{name}");
        use_node(read);
    }
    assert!(missing.is_empty(), "add these lines to node_copies.txt:{missing}");
}
