//! Scenarios about reads: clients send reads to a deposed leader, which must not answer them with old values.

use super::{Participants, ScenarioStep, elect, fast_links_and_disks, partition_into, submit, wait};
use crate::action::Action;
use crate::explore::faults::FaultRun;
use crate::explore::faults::triggers::Trigger;
use crate::settings::{ClockSettings, LinkSettings};
use raft::{Micros, NodeId};

/// Returns steps that send `count` reads, one per millisecond.
fn reads(node: NodeId, count: u64) -> Vec<ScenarioStep> {
    (0..count)
        .flat_map(|_| [submit(node, "get x"), wait(1)])
        .collect()
}

/// A leader is cut off while its lease is valid. Either its clock is slow and the others' clocks are fast,
/// within the allowed drift, or the replies to its heartbeats are slow. In either case, the leader could
/// trust its lease for too long.
pub(super) fn lease_outlived(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    if !run.cluster().settings().reads.lease {
        return Vec::new();
    }
    let (one, other) = (participants.all[0], participants.all[1]);
    let mut steps = fast_links_and_disks(&participants.all);
    steps.extend([elect(one, &[]), wait(200)]);
    let rest = &participants.all[1..];
    if run.rng.one_in(2) {
        for node in participants.all.iter().copied() {
            let per_million = if node == one { 950_000 } else { 1_050_000 };
            let settings = ClockSettings { per_million };
            steps.push(ScenarioStep::Do(Action::SetClock { node, settings }));
        }
        steps.push(wait(200 + run.rng.up_to(50)));
        steps.extend(partition_into(&[&[one]]));
    } else {
        let slow = LinkSettings {
            latency: Micros::from_millis(60),
            jitter: Micros::ZERO,
            ..LinkSettings::default()
        };
        steps.extend(rest.iter().map(|from| {
            ScenarioStep::Do(Action::SetLink {
                from: *from,
                to: one,
                settings: slow,
            })
        }));
        steps.push(wait(200 + run.rng.up_to(50)));
        steps.extend(
            rest.iter()
                .map(|to| ScenarioStep::Do(Action::Cut { from: one, to: *to })),
        );
    }
    steps.push(wait(90));
    // Try repeatedly to start an election, because the others refuse to vote while the old leader may have a
    // lease.
    for _ in 0..25 {
        steps.push(ScenarioStep::Do(Action::TimeOut { node: other }));
        steps.extend(reads(one, 3));
    }
    steps
}

/// A leader is cut off right after it has asked another node to take over. Then it receives reads, which it
/// must not answer under its lease.
pub(super) fn lease_in_transfer(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    if !run.cluster().settings().reads.lease {
        return Vec::new();
    }
    let (one, to) = (participants.all[0], participants.all[1]);
    let mut steps = fast_links_and_disks(&participants.all);
    steps.extend([elect(one, &[]), wait(200)]);
    steps.extend(reads(one, 12));
    steps.push(ScenarioStep::Do(Action::Transfer { node: one, to }));
    steps.push(ScenarioStep::Wait(Micros(360 + run.rng.up_to(300))));
    steps.extend(partition_into(&[&[one]]));
    steps.extend(reads(one, 30));
    steps
}

/// A leader is cut off. Its followers crash and restart, and one of them asks for votes. The others must
/// refuse while the old leader may still have a lease.
pub(super) fn lease_after_restart(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    if !run.cluster().settings().reads.lease {
        return Vec::new();
    }
    let (one, other) = (participants.all[0], participants.all[1]);
    let mut steps = fast_links_and_disks(&participants.all);
    steps.extend([elect(one, &[]), wait(200)]);
    steps.extend(partition_into(&[&[one]]));
    for node in participants.all.iter().copied().skip(1) {
        steps.extend([Action::Stop { node }, Action::Restart { node }].map(ScenarioStep::Do));
    }
    for _ in 0..40 {
        steps.extend([
            ScenarioStep::Do(Action::TimeOut { node: other }),
            submit(one, "get x"),
            wait(1),
            submit(one, "get x"),
            wait(1),
        ]);
    }
    steps
}

/// A client reads from a leader that has already been replaced. Replies to its old heartbeats are still in
/// flight, and must not count as a confirmation for this read.
pub(super) fn stale_heartbeat_replies(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    // Nodes refuse to forget their leader if leases are on, but `elect` needs followers that forget it.
    if run.cluster().settings().reads.lease {
        return Vec::new();
    }
    let (one, other, rest) = (participants.all[0], participants.all[1], &participants.all[1..]);
    let slow = LinkSettings {
        latency: Micros::from_millis(90 + run.rng.up_to(50)),
        jitter: Micros::ZERO,
        ..LinkSettings::default()
    };
    let mut steps = fast_links_and_disks(&participants.all);
    steps.extend([elect(one, &participants.all), wait(60)]);
    steps.extend(rest.iter().map(|from| {
        ScenarioStep::Do(Action::SetLink {
            from: *from,
            to: one,
            settings: slow,
        })
    }));
    steps.push(wait(150 + run.rng.up_to(60)));
    steps.extend(
        rest.iter()
            .map(|to| ScenarioStep::Do(Action::Cut { from: one, to: *to })),
    );
    steps.extend([
        elect(other, rest),
        ScenarioStep::Await(Trigger::Committed(other), Micros::from_millis(20)),
        submit(one, "get x"),
        wait(150),
    ]);
    steps
}
