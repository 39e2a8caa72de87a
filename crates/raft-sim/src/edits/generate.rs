//! Draws the steps of a run while it plays. It knows no edit: it strikes at random, mostly right after an event.

use super::script::{Disturbance, Script, Step, Trigger};
use super::trial::Trial;
use crate::explore::generate::Rng;
use crate::{Action, Micros, NodeId, Observed, Role, Running};

const NODE_COUNTS: [u32; 6] = [3, 3, 3, 3, 4, 5];
const TRIGGERS: [Trigger; 11] = [
    Trigger::Campaign,
    Trigger::Vote,
    Trigger::Win,
    Trigger::Win,
    Trigger::Propose,
    Trigger::Append,
    Trigger::Commit,
    Trigger::Commit,
    Trigger::Confirm,
    Trigger::Departure,
    Trigger::Departure,
];
/// What a new leader gets to see.
const PROGRESS: [Trigger; 4] = [
    Trigger::Append,
    Trigger::Append,
    Trigger::Commit,
    Trigger::Departure,
];
const FAULTS: [Fault; 13] = [
    Fault::Write,
    Fault::Write,
    Fault::Write,
    Fault::Isolate,
    Fault::Isolate,
    Fault::Isolate,
    Fault::Stop,
    Fault::Reboot,
    Fault::Repair,
    Fault::TimeOut,
    Fault::Cut,
    Fault::Disturb,
    Fault::Disturb,
];
/// The pause between two writes at the end of a run.
const WRITING_PAUSE: Micros = Micros::from_millis(40);

#[derive(Clone, Copy, Debug)]
enum Fault {
    Write,
    Isolate,
    Stop,
    Reboot,
    Repair,
    TimeOut,
    Cut,
    Disturb,
}

pub(super) fn node_count(rng: &mut Rng) -> u32 {
    pick(rng, &NODE_COUNTS).unwrap_or(3)
}

pub(super) fn empty_script(rng: &mut Rng, nodes: u32) -> Script {
    let has_leader = !rng.one_in(5);
    Script {
        nodes,
        sends_singly: rng.one_in(2),
        seed: rng.up_to(0xffff),
        steps: has_leader
            .then_some(Step::Await(Trigger::Commit))
            .into_iter()
            .collect(),
    }
}

/// Adds up to `faults_max` faults, or half as many changes of leader.
pub(super) fn continue_at_random(trial: &mut Trial, rng: &mut Rng, faults_max: u64) {
    if rng.one_in(2) {
        for _ in 0..=rng.up_to(faults_max / 2 - 1) {
            change_leader(trial, rng);
        }
        return;
    }
    // A run with few kinds of fault reaches states that one with all of them hardly does (Groce and others, 2012).
    let mut faults = FAULTS.to_vec();
    for _ in 0..rng.up_to(3) {
        faults.extend(
            pick(rng, &FAULTS)
                .into_iter()
                .flat_map(|favourite| [favourite; 4]),
        );
    }
    for _ in 0..rng.up_to(faults_max) {
        if let Some(fault) = pick(rng, &faults) {
            strike(trial, rng, fault);
        }
        wait(trial, rng);
    }
}

/// Leaves a connected majority with a client that keeps writing.
pub(super) fn end(trial: &mut Trial, rng: &mut Rng) {
    if rng.one_in(2) {
        restart_all(trial);
        let node = victim(trial, rng);
        trial.perform(Step::Act(Action::Stop { node }));
    }
    heal(trial);
    if rng.one_in(4) || !trial.cluster.has_connected_majority() {
        restart_all(trial);
    }
    trial.perform(Step::Act(Action::KeepWriting { pause: WRITING_PAUSE }));
}

/// Removes the leader, has another node campaign, and lets it get more or less far. Single faults rarely add up to
/// several short terms in a row, which is what most flaws of a consensus protocol need (Bano and others, 2021).
fn change_leader(trial: &mut Trial, rng: &mut Rng) {
    let old = trial.cluster.leader().filter(|_| !rng.one_in(8));
    let old = old.unwrap_or_else(|| victim(trial, rng));
    let away = if rng.one_in(4) {
        stop(trial, old);
        vec![old]
    } else {
        heal(trial);
        restart_all(trial);
        isolate(trial, rng, old)
    };
    let others: Vec<_> = trial.cluster.ids().filter(|node| !away.contains(node)).collect();
    let Some(node) = pick(rng, &others) else { return };
    if rng.one_in(5) {
        challenge(trial, rng, &others);
    } else {
        trial.perform(Step::Campaign(node));
    }
    if rng.one_in(8) {
        // Then a request for a vote, or its reply, is on its way.
        trial.perform(Step::Sleep(Micros::from_millis(5 + rng.up_to(30))));
        disturb(trial, rng);
    }
    trial.perform(Step::Await(Trigger::Win));
    if rng.one_in(4) {
        write(trial, rng);
    }
    for _ in 0..rng.up_to(2) {
        trial.perform(Step::Await(pick(rng, &PROGRESS).unwrap_or(Trigger::Commit)));
    }
}

/// Lets the node with the oldest term campaign, often for a term that has a winner. The others may restart first.
fn challenge(trial: &mut Trial, rng: &mut Rng, nodes: &[NodeId]) {
    let term = |node: &NodeId| trial.cluster.core(*node).map(raft::Node::term);
    let Some(node) = nodes.iter().copied().min_by_key(term) else {
        return;
    };
    if rng.one_in(2) {
        for other in nodes.iter().filter(|other| **other != node) {
            reboot(trial, *other);
        }
    }
    trial.perform(Step::Act(Action::TimeOut { node }));
}

fn reboot(trial: &mut Trial, node: NodeId) {
    trial.perform(Step::Act(Action::Stop { node }));
    trial.perform(Step::Act(Action::Restart { node }));
}

fn stop(trial: &mut Trial, node: NodeId) {
    heal(trial);
    restart_all(trial);
    trial.perform(Step::Act(Action::Stop { node }));
}

/// Returns the nodes that it has cut off from the rest.
fn isolate(trial: &mut Trial, rng: &mut Rng, node: NodeId) -> Vec<NodeId> {
    let other = any_node(trial, rng);
    let has_company = trial.script.nodes > 3 && other != node && rng.one_in(2);
    let group: Vec<_> = [node].into_iter().chain(has_company.then_some(other)).collect();
    trial.perform(Step::Act(Action::Partition {
        groups: vec![group.clone()],
    }));
    if trial.cluster.role(node) == Some(Role::Leader) && rng.one_in(2) {
        write_to(trial, rng, node);
    }
    group
}

fn wait(trial: &mut Trial, rng: &mut Rng) {
    let step = match rng.up_to(9) {
        0 | 1 => return,
        2 => Step::Sleep(Micros::from_millis(1 + rng.up_to(60))),
        3 => Step::Sleep(Micros::from_millis(60 + rng.up_to(300))),
        _ => Step::Await(pick(rng, &TRIGGERS).unwrap_or(Trigger::Commit)),
    };
    trial.perform(step);
}

fn strike(trial: &mut Trial, rng: &mut Rng, fault: Fault) {
    let (node, other) = (victim(trial, rng), any_node(trial, rng));
    match fault {
        Fault::Write => write(trial, rng),
        Fault::Isolate => {
            if !rng.one_in(5) {
                heal(trial);
                restart_all(trial);
            }
            isolate(trial, rng, node);
        }
        Fault::Stop if rng.one_in(4) => trial.perform(Step::Act(Action::Stop { node })),
        Fault::Stop => stop(trial, node),
        Fault::Reboot => reboot(trial, node),
        Fault::Repair => {
            heal(trial);
            restart_all(trial);
        }
        Fault::TimeOut => trial.perform(Step::Act(Action::TimeOut { node: other })),
        Fault::Cut => trial.perform(Step::Act(Action::CutBoth { a: node, b: other })),
        Fault::Disturb => disturb(trial, rng),
    }
}

/// Writes to a node that believes that it leads.
fn write(trial: &mut Trial, rng: &mut Rng) {
    let cluster = &trial.cluster;
    let leaders: Vec<_> = cluster
        .ids()
        .filter(|node| cluster.role(*node) == Some(Role::Leader))
        .collect();
    if let Some(leader) = pick(rng, &leaders) {
        write_to(trial, rng, leader);
    }
}

fn write_to(trial: &mut Trial, rng: &mut Rng, leader: NodeId) {
    let count = if rng.one_in(2) { 1 } else { 1 + rng.up_to(2) };
    for _ in 0..count {
        trial.perform(Step::Write(leader));
    }
}

fn disturb(trial: &mut Trial, rng: &mut Rng) {
    if trial.messages().next().is_none() {
        write(trial, rng);
        trial.perform(Step::Await(Trigger::Propose));
    }
    let ends = |message: crate::MessageView| message.name.from.node().zip(message.name.to.node());
    let links: Vec<_> = trial.messages().filter_map(ends).collect();
    let delay = Disturbance::Delay(Micros::from_millis(20 + 10 * rng.up_to(30)));
    let disturbance = pick(
        rng,
        &[
            Disturbance::Drop,
            Disturbance::Drop,
            delay,
            delay,
            Disturbance::Duplicate,
        ],
    );
    if let Some(((from, to), disturbance)) = pick(rng, &links).zip(disturbance) {
        trial.perform(Step::Disturb(from, to, disturbance));
    }
}

fn heal(trial: &mut Trial) {
    if trial.cluster.links().any(|link| link.cut) {
        trial.perform(Step::Act(Action::MendAll));
    }
}

fn restart_all(trial: &mut Trial) {
    for node in trial.cluster.ids() {
        if trial.cluster.running(node) == Some(Running::Stopped) {
            trial.perform(Step::Act(Action::Restart { node }));
        }
    }
}

fn victim(trial: &Trial, rng: &mut Rng) -> NodeId {
    match (rng.up_to(4), trial.cluster.leader()) {
        (0, _) => any_node(trial, rng),
        (1, Some(leader)) => leader,
        _ => trial.subject,
    }
}

fn any_node(trial: &Trial, rng: &mut Rng) -> NodeId {
    NodeId(1 + rng.up_to_u32(trial.script.nodes - 1))
}

pub(super) fn pick<T: Copy>(rng: &mut Rng, items: &[T]) -> Option<T> {
    let position = rng.up_to((items.len() as u64).checked_sub(1)?);
    items.get(usize::try_from(position).ok()?).copied()
}
