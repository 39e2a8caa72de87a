//! Scenarios: sequences of faults that show why a rule is needed. Random faults rarely happen in the right
//! order (figure 8 takes five steps).
//!
//! A scenario is a list of steps. The nodes in it are the voters in random order, except that the current
//! leader always comes first. No other faults happen during a scenario. If a step takes too long, the
//! scenario ends. The scenarios are in four files, by subject: elections, logs, reads and members.

mod elections;
mod logs;
mod members;
mod reads;

use super::triggers::Trigger;
use super::{CoverageMark, FaultRun};
use crate::action::Action;
use crate::cluster::view::Observed;
use crate::id::{Endpoint, MessageId};
use crate::settings::{DiskSettings, LinkSettings};
use raft::{Change, Instant, Micros, NodeId, Role, Step as ChangeStep, Transition};
use std::collections::VecDeque;

#[derive(Clone, Debug)]
pub(super) enum ScenarioStep {
    /// Performs an action. If the action is impossible, the scenario continues without it.
    Do(Action),
    /// Makes a node leader: starts elections until it wins, at most `tries` times. Before each election, the
    /// `forget_leader_on` nodes forget their leader, so that they may vote for this node.
    Elect {
        node: NodeId,
        forget_leader_on: Vec<NodeId>,
        tries: u32,
    },
    /// Waits for an event. If it does not occur within this time, the scenario ends.
    Await(Trigger, Micros),
    /// Waits until two logs end with the same entry. If this takes longer than the given time, the scenario
    /// ends.
    AwaitSameLog(NodeId, NodeId, Micros),
    Wait(Micros),
    /// Delays each later message of this kind from one node to another, until `StopHolding`.
    Hold {
        kind: HeldMessages,
        from: NodeId,
        to: NodeId,
        by: Micros,
    },
    /// Ends the last `Hold`: later messages are not delayed. Messages that are already delayed still arrive
    /// late.
    StopHolding,
}

/// Kind of messages that `ScenarioStep::Hold` delays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HeldMessages {
    /// Replies to accepted appends.
    Replies,
    Votes,
    /// Appends with entries.
    Appends,
}

#[derive(Clone, Debug, Default)]
pub(super) struct RunningScenario {
    steps: VecDeque<ScenarioStep>,
    /// Time until which the current step waits. Then the step ends or is retried, or the whole scenario ends.
    until: Option<Instant>,
    hold: Option<(HeldMessages, NodeId, NodeId, Micros)>,
}

impl RunningScenario {
    pub(super) fn is_running(&self) -> bool {
        !self.steps.is_empty()
    }
}

/// Voters that take part in a scenario. The current leader comes first.
pub(super) struct Participants {
    pub(super) all: Vec<NodeId>,
    /// Number of nodes that form a majority.
    pub(super) majority: usize,
}

type Scenario = fn(&mut FaultRun, &Participants) -> Vec<ScenarioStep>;

impl FaultRun {
    /// Starts a random scenario, if there are at least three voters and no joint configuration.
    pub(super) fn begin_scenario(&mut self) {
        let configuration = self.cluster.configuration();
        let mut all = configuration.voters().to_vec();
        if configuration.is_joint() || all.len() < 3 {
            return;
        }
        for last in (1..all.len()).rev() {
            let position = usize::try_from(self.rng.up_to(last as u64)).unwrap_or(0);
            all.swap(position, last);
        }
        // The leader comes first: many scenarios begin with an election that the first node must win, and it
        // could not win if it lacked entries.
        if let Some(position) = self
            .cluster
            .leader()
            .and_then(|leader| all.iter().position(|node| *node == leader))
        {
            all.swap(0, position);
        }
        let majority = all.len() / 2 + 1;
        let participants = Participants { all, majority };
        const SCENARIOS: &[Scenario] = &[
            elections::forgotten_vote,
            elections::stale_vote,
            elections::vote_request_before_flush,
            logs::figure_8,
            logs::stale_append_reply,
            logs::stale_append,
            logs::truncated_then_committed,
            members::two_changes,
            members::change_before_first_commit,
            members::reverted_change,
            reads::lease_outlived,
            reads::lease_in_transfer,
            reads::lease_after_restart,
            reads::stale_heartbeat_replies,
        ];
        let position = usize::try_from(self.rng.up_to(SCENARIOS.len() as u64 - 1)).unwrap_or(0);
        let Some(scenario) = SCENARIOS.get(position) else {
            return;
        };
        let steps = scenario(self, &participants);
        if steps.is_empty() {
            return;
        }
        self.planned_actions.clear();
        self.repair_all();
        self.scenario = RunningScenario {
            steps: steps.into(),
            until: None,
            hold: None,
        };
        self.mark(CoverageMark::Piece);
        self.advance_scenario();
    }

    /// Performs the next steps until one of them has to wait.
    pub(super) fn advance_scenario(&mut self) {
        let now = self.cluster.now();
        while let Some(step) = self.scenario.steps.front() {
            let over = self.scenario.until.is_some_and(|until| now >= until);
            match step {
                ScenarioStep::Do(action) => {
                    let action = action.clone();
                    self.act(action);
                }
                ScenarioStep::Hold { kind, from, to, by } => {
                    self.scenario.hold = Some((*kind, *from, *to, *by));
                }
                ScenarioStep::StopHolding => self.scenario.hold = None,
                ScenarioStep::Elect { node, .. } if self.leads_latest_term(*node) => {}
                ScenarioStep::Elect {
                    node,
                    forget_leader_on,
                    tries,
                } => {
                    if self.scenario.until.is_some() && !over {
                        return;
                    }
                    let (node, forget_leader_on, tries) = (*node, forget_leader_on.clone(), *tries);
                    if tries == 0 {
                        return self.end_scenario();
                    }
                    for node in forget_leader_on.iter().copied() {
                        self.act(Action::ForgetLeader { node });
                    }
                    self.act(Action::TimeOut { node });
                    if let Some(step) = self.scenario.steps.front_mut() {
                        *step = ScenarioStep::Elect {
                            node,
                            forget_leader_on,
                            tries: tries - 1,
                        };
                    }
                    return self.wait_until(Micros::from_millis(60));
                }
                ScenarioStep::AwaitSameLog(one, other, _) if self.have_same_last_entry(*one, *other) => {}
                ScenarioStep::Wait(_) if over => {}
                ScenarioStep::Await(..) | ScenarioStep::AwaitSameLog(..) if over => {
                    return self.end_scenario();
                }
                ScenarioStep::Wait(time)
                | ScenarioStep::Await(_, time)
                | ScenarioStep::AwaitSameLog(_, _, time) => {
                    if self.scenario.until.is_none() {
                        let time = *time;
                        self.wait_until(time);
                    }
                    return;
                }
            }
            self.scenario.steps.pop_front();
            self.scenario.until = None;
        }
        self.end_scenario();
    }

    fn wait_until(&mut self, time: Micros) {
        let until = self.cluster.now().plus(time);
        self.scenario.until = Some(until);
        self.next = (until, u64::MAX);
    }

    /// Returns `true` if a node is leader and no node has a later term.
    fn leads_latest_term(&self, node: NodeId) -> bool {
        let terms = self.cluster.ids().filter_map(|node| self.cluster.core(node));
        let latest = terms.map(raft::Node::term).max();
        let core = self.cluster.core(node).filter(|core| core.role() == Role::Leader);
        core.is_some_and(|core| Some(core.term()) == latest)
    }

    fn have_same_last_entry(&self, one: NodeId, other: NodeId) -> bool {
        let last = |node| self.cluster.core(node).map(|core| core.log().last());
        last(one).is_some() && last(one) == last(other)
    }

    /// Ends the scenario. Its faults remain until the next repair.
    fn end_scenario(&mut self) {
        self.scenario = RunningScenario::default();
        self.schedule_step(1, 60);
    }

    /// Handles an event during a scenario. If the event is a sent message to which a `Hold` step applies,
    /// delays the message. If the current step is an `Await` for this event, ends that step.
    pub(super) fn continue_scenario(&mut self, trigger: Trigger) {
        let (name, kind) = match trigger {
            Trigger::AcceptReplySent(name) => (name, HeldMessages::Replies),
            Trigger::VoteReplySent(name) => (name, HeldMessages::Votes),
            Trigger::AppendSent(name) => (name, HeldMessages::Appends),
            Trigger::Elected(_)
            | Trigger::OldTermEntry(_)
            | Trigger::Voted { .. }
            | Trigger::Truncated(_)
            | Trigger::MembershipChanged(_)
            | Trigger::SnapshotSent { .. }
            | Trigger::VoteSentBy(_)
            | Trigger::Committed(_)
            | Trigger::TransferBegun(_)
            | Trigger::TimeoutNowSent(_)
            | Trigger::VoteRequested(_) => {
                if let Some(ScenarioStep::Await(awaited, _)) = self.scenario.steps.front()
                    && *awaited == trigger
                {
                    self.scenario.steps.pop_front();
                    self.scenario.until = None;
                }
                return;
            }
        };
        self.hold_message(name, kind);
    }

    fn hold_message(&mut self, name: MessageId, kind: HeldMessages) {
        if let Some((held, from, to, by)) = self.scenario.hold
            && held == kind
            && (name.from, name.to) == (Endpoint::Node(from), Endpoint::Node(to))
        {
            self.act_and_mark(Action::DelayMessage { name, by }, CoverageMark::MessageDelayed);
        }
    }
}

/// Cuts these groups off from each other and from the remaining nodes, and restores all other links.
fn partition_into(groups: &[&[NodeId]]) -> [ScenarioStep; 2] {
    let groups = groups.iter().map(|group| group.to_vec()).collect();
    [
        ScenarioStep::Do(Action::MendAll),
        ScenarioStep::Do(Action::Partition { groups }),
    ]
}

/// Makes a node leader with the votes of these nodes, even if they have another leader.
fn elect(node: NodeId, with: &[NodeId]) -> ScenarioStep {
    let forget_leader_on = with.iter().copied().filter(|other| *other != node).collect();
    ScenarioStep::Elect {
        node,
        forget_leader_on,
        tries: 4,
    }
}

fn wait(millis: u64) -> ScenarioStep {
    ScenarioStep::Wait(Micros::from_millis(millis))
}

fn submit(node: NodeId, command: &str) -> ScenarioStep {
    ScenarioStep::Do(Action::Submit {
        node,
        command: command.into(),
    })
}

fn remove(leader: NodeId, nodes: &[NodeId], transition: Transition) -> ScenarioStep {
    let steps = nodes.iter().copied().map(ChangeStep::Remove).collect();
    ScenarioStep::Do(Action::ChangeMembers {
        node: leader,
        change: Change::Steps { steps, transition },
    })
}

/// Makes links and disks very fast, so that even small differences between clocks have an effect.
fn fast_links_and_disks(nodes: &[NodeId]) -> Vec<ScenarioStep> {
    let links = LinkSettings {
        latency: Micros(300),
        jitter: Micros(50),
        ..LinkSettings::default()
    };
    let settings = DiskSettings {
        flush: Micros(100),
        jitter: Micros(10),
    };
    let disks = nodes.iter().map(|node| {
        ScenarioStep::Do(Action::SetDisk {
            node: *node,
            settings,
        })
    });
    [ScenarioStep::Do(Action::SetAllLinks { settings: links })]
        .into_iter()
        .chain(disks)
        .collect()
}
