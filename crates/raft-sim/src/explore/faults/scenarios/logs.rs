//! Scenarios about logs: old entries that seem committed (figure 8), and messages from old terms.

use super::{HeldMessages, Participants, ScenarioStep, elect, partition_into, submit, wait};
use crate::action::Action;
use crate::explore::faults::FaultRun;
use crate::explore::faults::triggers::Trigger;
use raft::Micros;

/// Figure 8: an entry from an old term is overwritten although a majority has stored it.
pub(super) fn figure_8(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    // Each append must carry only one entry. In a larger append, the old entry would arrive together with the
    // new leader's blank entry, and both would be committed.
    if run.cluster().settings().limits.append_bytes > 1 {
        return Vec::new();
    }
    let (one, other, rest) = (participants.all[0], participants.all[1], &participants.all[2..]);
    let with = |node| [&[node], rest].concat();
    let mut steps = vec![elect(one, &participants.all), wait(60)];
    // The first leader appends an entry that no other node receives.
    steps.extend(partition_into(&[&[one]]));
    steps.extend([submit(one, "set x 1"), wait(25)]);
    // The next leader, in a later term, also appends an entry that no other node receives.
    steps.extend(partition_into(&[&with(other)]));
    steps.push(elect(other, &with(other)));
    steps.extend(partition_into(&[&[other], &[one]]));
    steps.push(wait(5));
    // The first leader is elected again. It replicates its old entry to a majority, but no entry of its new
    // term.
    steps.extend(partition_into(&[&with(one)]));
    steps.extend([
        elect(one, &with(one)),
        ScenarioStep::Await(Trigger::OldTermEntry(one), Micros::from_millis(250)),
    ]);
    steps.extend(partition_into(&[&with(other)]));
    steps.extend([elect(other, &with(other)), wait(60)]);
    steps
}

/// A follower acknowledges a leader's entries, and then another leader overwrites them. The first leader
/// receives the acknowledgement only after it has been elected again. Needs at least five nodes.
pub(super) fn stale_append_reply(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    let &[one, follower, other, third, fourth, ..] = participants.all.as_slice() else {
        return Vec::new();
    };
    let by = Micros::from_millis(120 + run.rng.up_to(250));
    let mut steps = vec![elect(one, &participants.all), wait(60)];
    steps.extend(partition_into(&[&[one, follower]]));
    steps.push(ScenarioStep::Hold {
        kind: HeldMessages::Replies,
        from: follower,
        to: one,
        by,
    });
    steps.extend(["set x 1", "set x 2", "set x 3"].map(|command| submit(one, command)));
    steps.push(wait(25));
    let rest = &participants.all[2..];
    steps.extend([
        ScenarioStep::StopHolding,
        elect(other, rest),
        ScenarioStep::Do(Action::MendAll),
        ScenarioStep::AwaitSameLog(one, other, Micros::from_millis(200)),
        ScenarioStep::Do(Action::Cut {
            from: one,
            to: follower,
        }),
        elect(one, &participants.all[2..]),
        ScenarioStep::Do(Action::CutBoth { a: one, b: other }),
        ScenarioStep::Do(Action::CutBoth { a: one, b: third }),
    ]);
    for extra in participants.all.iter().skip(5) {
        steps.push(ScenarioStep::Do(Action::CutBoth { a: one, b: *extra }));
    }
    steps.extend(["set y 1", "set y 2", "set y 3"].map(|command| submit(one, command)));
    // In one of four cases, the fourth follower is cut off, too.
    if run.rng.one_in(4) {
        steps.push(ScenarioStep::Do(Action::CutBoth { a: one, b: fourth }));
    }
    steps.push(wait(300));
    steps
}

/// An append from an old leader arrives after another leader has committed an entry that the append would
/// overwrite.
pub(super) fn stale_append(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    let (one, follower, other) = (participants.all[0], participants.all[1], participants.all[2]);
    let by = Micros::from_millis(70 + run.rng.up_to(60));
    let (holders, lacking) = participants.all[1..].split_at(participants.majority);
    let mut steps = vec![elect(one, &participants.all), wait(60)];
    // Only `follower` receives the entry, after a delay.
    steps.extend(
        participants
            .all
            .iter()
            .skip(2)
            .map(|node| ScenarioStep::Do(Action::Cut { from: one, to: *node })),
    );
    steps.extend([
        ScenarioStep::Hold {
            kind: HeldMessages::Appends,
            from: one,
            to: follower,
            by,
        },
        submit(one, "set x 1"),
        wait(12),
        elect(other, &participants.all[1..]),
    ]);
    // The committed entry is stored on the smallest possible majority. `follower` is one of these nodes, but
    // does not learn of the commit.
    steps.extend(
        lacking
            .iter()
            .map(|node| ScenarioStep::Do(Action::CutBoth { a: other, b: *node })),
    );
    steps.push(ScenarioStep::Await(
        Trigger::Committed(other),
        Micros::from_millis(80),
    ));
    steps.extend(
        holders
            .iter()
            .filter(|node| **node != other)
            .map(|node| ScenarioStep::Do(Action::CutBoth { a: other, b: *node })),
    );
    steps.extend([
        ScenarioStep::Await(Trigger::Truncated(follower), Micros::from_millis(150)),
        ScenarioStep::Do(Action::Stop { node: other }),
    ]);
    let with: Vec<_> = [one, follower]
        .into_iter()
        .chain(lacking.iter().copied())
        .collect();
    steps.push(ScenarioStep::Do(Action::MendAll));
    steps.extend([elect(one, &with), wait(40)]);
    steps
}

/// A leader accepts an entry, and a second leader removes the entry from the first leader's log. Then a third
/// leader, which still has the entry, commits it. Needs exactly five nodes.
pub(super) fn truncated_then_committed(_: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    let &[one, follower, other, third, fourth, ..] = participants.all.as_slice() else {
        return Vec::new();
    };
    if participants.all.len() > 5 {
        return Vec::new();
    }
    let mut steps = vec![elect(one, &participants.all), wait(60)];
    steps.extend(partition_into(&[&[one, follower]]));
    steps.extend([
        submit(one, "add z 1"),
        wait(30),
        elect(other, &[other, third, fourth]),
    ]);
    steps.extend(partition_into(&[&[one, other], &[follower]]));
    steps.push(ScenarioStep::Await(
        Trigger::Truncated(one),
        Micros::from_millis(250),
    ));
    steps.push(wait(20));
    let others = [follower, third, fourth];
    steps.extend(partition_into(&[&others]));
    steps.extend([elect(follower, &others), wait(100)]);
    steps
}
