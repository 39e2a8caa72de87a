//! Scenarios about membership changes that overlap, start too early, or are undone.

use super::{Participants, ScenarioStep, elect, partition_into, remove, submit, wait};
use crate::explore::faults::FaultRun;
use raft::{Micros, Transition};

/// A leader that can reach only a minority tries to remove all other nodes from the cluster, one by one or in
/// a single change.
pub(super) fn two_changes(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    let (minority, majority) = participants
        .all
        .split_at(participants.all.len() - participants.majority);
    let Some(one) = minority.first().copied() else {
        return Vec::new();
    };
    let mut steps = vec![elect(one, &participants.all), wait(60)];
    steps.extend(partition_into(&[minority]));
    if run.rng.one_in(2) {
        steps.extend(
            majority
                .iter()
                .map(|node| remove(one, &[*node], Transition::Auto)),
        );
    } else {
        steps.push(remove(one, majority, Transition::Auto));
    }
    steps.extend([submit(one, "set x 1"), wait(60)]);
    steps.extend([elect(majority[0], majority), wait(60)]);
    steps
}

/// The bug in Raft's membership changes that was found in 2015: two leaders in a row change the members
/// before they have committed an entry of their own term.
pub(super) fn change_before_first_commit(
    run: &mut FaultRun,
    participants: &Participants,
) -> Vec<ScenarioStep> {
    changes_by_two_leaders(run, participants, false)
}

/// A membership change is removed from a node's log, and the node must return to its previous configuration.
pub(super) fn reverted_change(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    changes_by_two_leaders(run, participants, true)
}

/// Needs exactly four nodes, here called A to D. A removes B from the cluster, but no other node receives
/// this change. B is elected and removes A, and only C receives that change. Then A asks D for its vote. If
/// `rejoins` is true, B removes A only after A's change has been overwritten in A's log.
fn changes_by_two_leaders(
    run: &mut FaultRun,
    participants: &Participants,
    rejoins: bool,
) -> Vec<ScenarioStep> {
    let &[one, other, third, fourth] = participants.all.as_slice() else {
        return Vec::new();
    };
    let rest = [other, third, fourth];
    let mut steps = vec![elect(one, &participants.all), wait(60)];
    steps.extend(partition_into(&[&[one]]));
    steps.extend([remove(one, &[other], Transition::Auto), wait(10)]);
    steps.push(elect(other, &rest));
    if rejoins {
        steps.extend(partition_into(&[]));
        steps.extend([
            ScenarioStep::AwaitSameLog(one, other, Micros::from_millis(300)),
            wait(40),
        ]);
    }
    steps.extend(partition_into(&[&[other, third], &[one], &[fourth]]));
    steps.extend([
        remove(other, &[one], Transition::Auto),
        wait(40 + run.rng.up_to(20)),
    ]);
    steps.extend(partition_into(&[&[one, fourth]]));
    steps.extend([elect(one, &[one, fourth]), wait(60)]);
    steps
}
