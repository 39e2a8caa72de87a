//! Random schedules: deliveries, losses, writes, crashes and timeouts in any order break no invariant, and
//! the cluster recovers when the faults end.
//!
//! The random numbers have a fixed seed, so every run tries the same schedules. The test also counts
//! elections, lost writes and other rare situations, and fails if the schedules do not reach enough of them.

use crate::support::*;
use proptest::prelude::*;
use proptest::test_runner::{RngAlgorithm, TestCaseError, TestRng, TestRunner};
use raftarium_core::{Config, Event, Input, LogId, NodeId, Outcome, Role, Ticket, Variant};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// A step of a schedule. The numbers in a step select nodes or messages, modulo the count of nodes or
/// messages.
#[derive(Clone, Copy, Debug)]
enum Step {
    DeliverOldest {
        count: u8,
    },
    /// Delivers one message, possibly before older ones.
    Deliver(u16),
    Lose(u16),
    Duplicate(u16),
    /// Disconnects one node from all others. Only one node is disconnected at a time.
    Isolate(u8),
    IsolateLeader,
    Reconnect,
    /// Completes up to `writes` pending writes of a node, oldest first.
    Flush {
        node: u8,
        writes: u8,
    },
    /// Delivers up to 40 messages, and completes all pending writes before each one. Without this step, few
    /// elections would ever finish.
    Settle,
    /// Crashes a node after its disk has completed some of the pending writes.
    Crash {
        node: u8,
        writes: u8,
    },
    CrashLeader {
        writes: u8,
    },
    /// Completes one of the pending reads of log entries from a disk.
    Load(u8),
    /// Advances the clock to a node's next deadline, so that its timer expires.
    Timeout(u8),
    Campaign(u8),
    /// Proposes a command to one of the leaders.
    Propose(u8),
    /// Proposes a command to a node that has to forward it.
    Forward(u8),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        20 => (1..6_u8).prop_map(|count| Step::DeliverOldest { count }),
        10 => any::<u16>().prop_map(Step::Deliver),
        3 => any::<u16>().prop_map(Step::Lose),
        3 => any::<u16>().prop_map(Step::Duplicate),
        1 => any::<u8>().prop_map(Step::Isolate),
        2 => Just(Step::IsolateLeader),
        2 => Just(Step::Reconnect),
        8 => (any::<u8>(), 1..4_u8).prop_map(|(node, writes)| Step::Flush { node, writes }),
        3 => Just(Step::Settle),
        3 => (any::<u8>(), any::<u8>()).prop_map(|(node, writes)| Step::Crash { node, writes }),
        2 => any::<u8>().prop_map(|writes| Step::CrashLeader { writes }),
        10 => any::<u8>().prop_map(Step::Load),
        6 => any::<u8>().prop_map(Step::Timeout),
        2 => any::<u8>().prop_map(Step::Campaign),
        8 => any::<u8>().prop_map(Step::Propose),
        4 => any::<u8>().prop_map(Step::Forward),
    ];
    proptest::collection::vec(step, 50..200)
}

/// Settings with and without pre-vote and check-quorum. Some limits are so small that the schedules reach
/// them.
const SETTINGS: [fn(&mut Config); 5] = [
    |_| {},
    |config| {
        (config.pre_vote, config.check_quorum) = (true, true);
    },
    |config| {
        config.pre_vote = true;
        config.inflight_messages_max = 2;
        config.append_bytes_max = 2;
        config.forward_proposals = true;
    },
    |config| {
        config.check_quorum = true;
        config.inflight_bytes_max = 3;
        config.apply_bytes_max = 4;
        config.forward_proposals = true;
        config.uncommitted_bytes_max = 9;
    },
    |config| {
        (config.pre_vote, config.check_quorum) = (true, true);
        (config.append_bytes_max, config.apply_bytes_max) = (2, 2);
        config.entry_cache_bytes_max = 1;
        config.forward_proposals = true;
    },
];

/// Counts how often the schedules reached each situation.
#[derive(Debug, Default)]
struct Coverage {
    elections: usize,
    committed: usize,
    superseded: usize,
    truncations: usize,
    crashes_with_lost_writes: usize,
    steps_with_two_leaders: usize,
    forwarded: usize,
    not_taken: usize,
    loads: usize,
}

/// The state of one schedule while it runs.
struct Run {
    cluster: Cluster,
    invariants: Invariants,
    coverage: Coverage,
    isolated: Option<NodeId>,
    /// The commands that were proposed to a node other than the leader.
    forwarded: BTreeMap<Ticket, String>,
}

impl Run {
    fn of(nodes: u32, configure: fn(&mut Config), variant: Variant) -> Self {
        let mut cluster = Cluster::with_variant(nodes, configure, variant);
        cluster.disks_are_instant = false;
        cluster.loads_are_instant = false;
        let mut config = Config::new(NodeId(1), 0);
        configure(&mut config);
        if config.entry_cache_bytes_max > 0 {
            cluster.loaded_at_start = 2;
        }
        Self {
            cluster,
            invariants: Invariants::default(),
            coverage: Coverage::default(),
            isolated: None,
            forwarded: BTreeMap::new(),
        }
    }

    fn select_node(&self, number: u8) -> NodeId {
        NodeId(u32::from(number) % u32::try_from(self.cluster.nodes.len()).unwrap() + 1)
    }

    /// Selects a message in flight, and returns its position in the queue. Returns `None` if the queue is
    /// empty.
    fn select_message(&self, number: u16) -> Option<usize> {
        usize::from(number).checked_rem(self.cluster.messages.len())
    }

    fn leaders(&self) -> Vec<NodeId> {
        let nodes = self.cluster.nodes.iter();
        nodes
            .filter(|(_, node)| node.role() == Role::Leader)
            .map(|(id, _)| *id)
            .collect()
    }

    fn leader_of_latest_term(&self) -> Option<NodeId> {
        self.leaders()
            .into_iter()
            .max_by_key(|leader| self.cluster.term(*leader))
    }

    fn drop_messages_of_isolated_node(&mut self) {
        if let Some(node) = self.isolated {
            self.cluster.drop_messages(involving(node));
        }
    }

    fn settle(&mut self) -> Result<(), String> {
        for _ in 0..40 {
            self.cluster.flush_all();
            self.drop_messages_of_isolated_node();
            if !self.cluster.deliver_one(|_| true) {
                break;
            }
            self.invariants.check(&self.cluster)?;
        }
        Ok(())
    }

    fn crash(&mut self, node: NodeId, writes: u8) {
        let pending = self.cluster.disks[&node].queue.len();
        let completed = usize::from(writes) % (pending + 1);
        self.coverage.crashes_with_lost_writes += usize::from(completed < pending);
        self.cluster.crash_after_writes(node, completed);
        self.invariants.restarted(node);
    }

    fn run(&mut self, step: Step) -> Result<(), String> {
        match step {
            Step::DeliverOldest { count } => {
                for _ in 0..count {
                    self.cluster.deliver_one(|_| true);
                    self.invariants.check(&self.cluster)?;
                }
            }
            Step::Deliver(number) => {
                if let Some(envelope) = self
                    .select_message(number)
                    .and_then(|position| self.cluster.messages.remove(position))
                {
                    self.cluster.receive(envelope);
                }
            }
            Step::Lose(number) => {
                if let Some(position) = self.select_message(number) {
                    self.cluster.messages.remove(position);
                }
            }
            Step::Duplicate(number) => {
                if let Some(position) = self.select_message(number) {
                    let copy = self.cluster.messages[position].clone();
                    self.cluster.messages.push_back(copy);
                }
            }
            Step::Isolate(number) => self.isolated = Some(self.select_node(number)),
            Step::IsolateLeader => self.isolated = self.leader_of_latest_term(),
            Step::Reconnect => self.isolated = None,
            Step::Flush { node, writes } => self
                .cluster
                .flush_writes(self.select_node(node), usize::from(writes)),
            Step::Settle => self.settle()?,
            Step::Crash { node, writes } => self.crash(self.select_node(node), writes),
            Step::CrashLeader { writes } => {
                if let Some(leader) = self.leader_of_latest_term() {
                    self.crash(leader, writes);
                }
            }
            Step::Load(number) => {
                if let Some(position) = usize::from(number).checked_rem(self.cluster.loads.len()) {
                    self.cluster.loads.swap(0, position);
                    self.cluster.complete_load().unwrap();
                    self.coverage.loads += 1;
                }
            }
            Step::Timeout(number) => self.fire_timer(self.select_node(number)),
            Step::Campaign(number) => {
                // Ignores the error, because a leader refuses to campaign.
                let _ = self.cluster.input(self.select_node(number), Input::Campaign);
            }
            Step::Propose(number) => {
                let leaders = self.leaders();
                if let Some(position) = usize::from(number).checked_rem(leaders.len()) {
                    let command = self.cluster.outputs.len().to_string();
                    // Ignores the error, because one of the settings limits uncommitted bytes.
                    let _ = self.cluster.propose(leaders[position], &command);
                }
            }
            Step::Forward(number) => {
                let node = self.select_node(number);
                let command = format!("forwarded {}", self.cluster.outputs.len());
                if self.cluster.role(node) != Role::Leader
                    && let Ok(ticket) = self.cluster.propose_or_forward(node, &command)
                {
                    self.forwarded.insert(ticket, command);
                }
            }
        }
        self.drop_messages_of_isolated_node();
        self.coverage.steps_with_two_leaders += usize::from(self.leaders().len() > 1);
        self.invariants.check(&self.cluster)
    }

    fn fire_timer(&mut self, node: NodeId) {
        let deadline = self.cluster.nodes[&node].deadline().unwrap();
        self.cluster.now = self.cluster.now.max(deadline);
        self.cluster.input(node, Input::Timeout).unwrap();
    }

    /// Ends all faults, then checks that the cluster elects a leader and that every node applies a new
    /// command.
    fn recover(&mut self) -> Result<(), String> {
        (self.cluster.disks_are_instant, self.cluster.loads_are_instant) = (true, true);
        self.cluster.flush_all();
        while !self.cluster.loads.is_empty() {
            self.cluster.complete_load().unwrap();
        }
        let mut new_entry: Option<LogId> = None;
        for _ in 0..200 {
            self.cluster.deliver_all();
            self.invariants.check(&self.cluster)?;
            // The leader may still step down and lose the command. In that case, the command is proposed
            // again to the next leader.
            if let [leader] = self.leaders()[..]
                && self
                    .cluster
                    .nodes
                    .values()
                    .all(|node| node.leader() == Some(leader))
                && new_entry.is_none_or(|entry| entry.term != self.cluster.nodes[&leader].term())
                && let Ok(entry) = self.cluster.propose(leader, "new")
            {
                new_entry = Some(entry);
                continue;
            }
            let is_applied_everywhere = |id: LogId| {
                let mut applied = self.cluster.applied.values();
                applied.all(|applied| applied.last().is_some_and(|(last, _)| *last == id))
            };
            if new_entry.is_some_and(is_applied_everywhere) {
                return Ok(());
            }
            let nodes = self.cluster.nodes.iter();
            let next = nodes.min_by_key(|(_, node)| node.deadline()).map(|(id, _)| *id);
            self.fire_timer(next.unwrap());
        }
        Err(String::from(
            "liveness: the cluster should commit a new command soon after the faults end",
        ))
    }

    /// Checks that each forwarded command was applied at most once, and not at all if the leader refused it.
    fn check_forwarded(&mut self) {
        let applied = self
            .cluster
            .applied
            .values()
            .max_by_key(|applied| applied.len())
            .unwrap();
        for (ticket, command) in &self.forwarded {
            let is_command = |applied: &&(LogId, Command)| applied.1.as_deref() == Some(command.as_bytes());
            let times = applied.iter().filter(is_command).count();
            let answer = self.cluster.answer(*ticket);
            let not_taken = matches!(answer, Some(Outcome::NotTaken { .. }));
            assert!(
                times <= usize::from(!not_taken),
                "{command} was applied {times} times and answered {answer:?}"
            );
            self.coverage.forwarded += times;
            self.coverage.not_taken += usize::from(not_taken);
        }
    }

    fn finish(mut self, total: &mut Coverage) {
        self.check_forwarded();
        for node in self.cluster.nodes.keys() {
            self.coverage.truncations += self
                .cluster
                .count_events(*node, |event| matches!(event, Event::Truncated { .. }));
        }
        total.elections += self.invariants.terms_with_leader();
        total.committed += self.invariants.committed_entries();
        total.superseded += self.invariants.superseded();
        total.truncations += self.coverage.truncations;
        total.crashes_with_lost_writes += self.coverage.crashes_with_lost_writes;
        total.steps_with_two_leaders += self.coverage.steps_with_two_leaders;
        total.forwarded += self.coverage.forwarded;
        total.not_taken += self.coverage.not_taken;
        total.loads += self.coverage.loads;
    }
}

fn runner(cases: u32) -> TestRunner {
    let config = ProptestConfig {
        cases,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha))
}

#[test]
fn random_schedules_break_no_invariant_and_every_cluster_recovers() {
    run_random_schedules(Variant::WithExtensions, 100);
}

/// Without no-ops, there are fewer entries to commit, to truncate and to load.
#[cfg(feature = "mutants")]
#[test]
fn random_schedules_break_no_invariant_and_every_cluster_recovers_with_figure_2_only() {
    run_random_schedules(Variant::Figure2Only, 50);
}

/// Checks the properties of figure 3 and the other invariants in `Invariants`. Each situation must occur at least
/// `percent` as often as is usual with extensions.
fn run_random_schedules(variant: Variant, percent: usize) {
    let total = RefCell::new(Coverage::default());
    let strategy = (3..=5_u32, 0..SETTINGS.len(), steps());
    let cases = sweep::cases(500);
    let result = runner(cases).run(&strategy, |(nodes, settings, steps)| {
        let mut run = Run::of(nodes, SETTINGS[settings], variant);
        for step in steps {
            run.run(step).map_err(TestCaseError::fail)?;
        }
        run.recover().map_err(TestCaseError::fail)?;
        run.finish(&mut total.borrow_mut());
        Ok(())
    });
    result.unwrap();
    let total = total.into_inner();
    // How often each situation has occurred, and how often it must occur in 100 schedules.
    for (count, per_100) in [
        (total.elections, 160),
        (total.committed, 400),
        (total.superseded, 4),
        (total.truncations, 10),
        (total.crashes_with_lost_writes, 80),
        (total.steps_with_two_leaders, 20),
        (total.forwarded, 8),
        (total.not_taken, 2),
        (total.loads, 10),
    ] {
        assert!(
            100 * count > per_100 * cases as usize * percent / 100,
            "{total:?}"
        );
    }
}

/// Runs up to 2,000 random schedules with a rule switched off, until one violates an invariant. Returns this
/// violation.
///
/// Random schedules find a violation for only some of the rules. The tests in `commitment` and
/// `crash_recovery` use fixed schedules to show the error of figure 8 and a node that votes twice in one
/// term.
#[cfg(feature = "mutants")]
fn first_broken_invariant(configure: fn(&mut Config)) -> Option<String> {
    use proptest::strategy::ValueTree;
    let mut runner = runner(1);
    (0..2_000).find_map(|_| {
        let mut run = Run::of(3, configure, Variant::WithExtensions);
        let steps = steps().new_tree(&mut runner).unwrap().current();
        steps.into_iter().find_map(|step| run.run(step).err())
    })
}

/// Figure 2
#[cfg(feature = "mutants")]
#[test]
fn random_schedules_find_error_if_replies_do_not_wait_for_disk() {
    let broken = first_broken_invariant(|config| config.rules.replies_wait_for_disk = false);
    assert!(broken.is_some());
}

/// §5.4.1
#[cfg(feature = "mutants")]
#[test]
fn random_schedules_find_error_if_voters_do_not_compare_logs() {
    let broken = first_broken_invariant(|config| config.rules.vote_checks_log = false);
    assert!(broken.is_some());
}
