//! Scenarios about votes: a node that votes twice in a term, a vote that arrives in a later term, and a vote
//! request sent before the candidate's log is on disk.

use super::{HeldMessages, Participants, ScenarioStep, elect, partition_into, submit, wait};
use crate::action::Action;
use crate::explore::faults::FaultRun;
use crate::explore::faults::triggers::Trigger;
use raft::{Micros, NodeId};

/// Tries to make a node vote twice in a term. First, a candidate is elected by a majority. Then some of its
/// voters restart, start an election, or are suspended. Finally, a second candidate asks for votes in the
/// same term. It can win only if these voters forget their vote.
pub(super) fn forgotten_vote(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    let (all, majority) = (&participants.all, participants.majority);
    let first = &all[..majority];
    let second = &all[all.len() - majority..];
    let both: Vec<NodeId> = first
        .iter()
        .copied()
        .filter(|node| second.contains(node))
        .collect();
    let (one, other) = (all[0], all[all.len() - 1]);
    let mut steps: Vec<ScenarioStep> = partition_into(&[first]).into();
    steps.push(elect(one, first));
    // Without pre-vote, an election started by these voters would begin a new term, but the other candidate
    // needs their votes in the same term.
    let campaigns = run.cluster().settings().pre_vote && run.rng.one_in(3);
    let suspends = run.rng.one_in(4);
    for node in both {
        if campaigns {
            steps.extend([ScenarioStep::Do(Action::TimeOut { node }), wait(55)]);
        } else if suspends {
            steps.extend([Action::Suspend { node }, Action::Unsuspend { node }].map(ScenarioStep::Do));
        } else {
            steps.extend([Action::Stop { node }, Action::Restart { node }].map(ScenarioStep::Do));
        }
    }
    steps.extend(partition_into(&[second]));
    steps.push(ScenarioStep::Elect {
        node: other,
        forget_leader_on: second[..majority - 1].to_vec(),
        tries: 1,
    });
    steps.push(wait(20));
    steps
}

/// A vote for a candidate is delayed until the next term. In that term, the candidate asks for votes again,
/// but another node wins.
pub(super) fn stale_vote(run: &mut FaultRun, participants: &Participants) -> Vec<ScenarioStep> {
    let (leader, one) = (participants.all[0], participants.all[1]);
    let (voters, needed) = (&participants.all[2..], participants.majority - 1);
    // The vote that would complete the majority is delayed.
    let Some(late) = voters.get(needed - 1).copied() else {
        return Vec::new();
    };
    let by = Micros::from_millis(90 + run.rng.up_to(60));
    let (asked, others) = voters.split_at(needed);
    let side: Vec<NodeId> = [one].into_iter().chain(asked.iter().copied()).collect();
    let mut steps: Vec<ScenarioStep> = partition_into(&[&side, &[leader]]).into();
    steps.extend(
        asked
            .iter()
            .map(|node| ScenarioStep::Do(Action::ForgetLeader { node: *node })),
    );
    steps.extend([
        ScenarioStep::Hold {
            kind: HeldMessages::Votes,
            from: late,
            to: one,
            by,
        },
        ScenarioStep::Do(Action::TimeOut { node: one }),
        ScenarioStep::Await(Trigger::VoteSentBy(late), Micros::from_millis(120)),
    ]);
    // Cut the candidate's links to its voters, and reconnect the previous leader. The previous leader then
    // learns from the voters that its term is over. The delayed vote stays in flight.
    steps.extend(
        asked
            .iter()
            .map(|to| ScenarioStep::Do(Action::Cut { from: one, to: *to })),
    );
    for other in asked.iter().chain(others) {
        steps.push(ScenarioStep::Do(Action::MendBoth { a: leader, b: *other }));
    }
    let voters = [voters, &[leader]].concat();
    steps.extend([
        wait(55),
        ScenarioStep::Do(Action::TimeOut { node: one }),
        elect(leader, &voters),
        wait(100),
    ]);
    steps
}

/// A candidate asks for votes although its last entries are not on its disk yet, and then crashes. A vote
/// arrives after the restart, when the candidate lacks these entries.
pub(super) fn vote_request_before_flush(
    run: &mut FaultRun,
    participants: &Participants,
) -> Vec<ScenarioStep> {
    let (one, leader) = (participants.all[0], participants.all[1]);
    let Some(voter) = participants.all.get(2).copied() else {
        return Vec::new();
    };
    let by = Micros::from_millis(5 + run.rng.up_to(15));
    let mut steps = vec![elect(leader, &participants.all), wait(60)];
    steps.extend([
        ScenarioStep::Do(Action::StallDisk { node: one }),
        submit(leader, "set x 3"),
        ScenarioStep::Await(Trigger::Committed(leader), Micros::from_millis(150)),
        wait(20),
        ScenarioStep::Do(Action::Stop { node: leader }),
        ScenarioStep::Hold {
            kind: HeldMessages::Votes,
            from: voter,
            to: one,
            by,
        },
    ]);
    for node in participants.all.iter().copied() {
        steps.push(ScenarioStep::Do(Action::ForgetLeader { node }));
    }
    steps.extend([
        ScenarioStep::Do(Action::TimeOut { node: one }),
        ScenarioStep::Await(Trigger::VoteSentBy(voter), Micros::from_millis(60)),
        ScenarioStep::Do(Action::Stop { node: one }),
        ScenarioStep::Do(Action::UnstallDisk { node: one }),
        ScenarioStep::Do(Action::Restart { node: one }),
        ScenarioStep::Do(Action::TimeOut { node: one }),
        wait(60),
    ]);
    steps
}
