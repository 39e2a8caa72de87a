//! The clauses that only a run with Figure 2 only has, and when they are true.

use super::Kind::{Effect, Plain};
use super::{Case, Claim};
use raft_narration::conditions::rule::current_settings;
use raft_sim::raft::{AppendSource, ChangeError};
use raft_sim::{Event, EventKind, Index, NodeId, Observed};

#[rustfmt::skip]
pub(super) const CLAIMS: &[Claim] = &[
    // What waits for the next write.
    (Effect, "NS keeps? (a longer log|longer logs) than leader N", |c| {
        idle_leader(c) == Some(c.node(1)) && c.all(0, |node| c.facts.last(node).index > c.facts.last(c.node(1)).index)
    }),
    (Plain, "Heartbeats delete nothing: the rest stays until N sends its own entry #", |c| {
        idle_leader(c) == Some(c.node(0)) && c.facts.last(c.node(0)).index.0 + 1 == c.number(0)
    }),
    (Effect, "Entry # stays dashed until someone writes", |c| are_dashed(c, c.number(0), c.number(0))),
    (Effect, "Entries # to # stay dashed until someone writes", |c| are_dashed(c, c.number(0), c.number(1))),
    (Plain, "N counts copies only for entries of its own term #", |c| idle_leader(c) == Some(c.node(0)) && c.facts.term(c.node(0)) == c.number(0)),
    (Effect, "The states stay empty until someone writes", |c| {
        idle_leader(c).is_some() && c.facts.0.node_ids().all(|node| c.facts.0.machine(node).is_none_or(|state| state.iter().next().is_none()))
    }),
    (Plain, "Each commitIndex is 0, and only an entry of N's own term can raise it", |c| {
        idle_leader(c) == Some(c.node(0)) && c.facts.0.node_ids().all(|node| commit_index(c, node) == 0)
    }),
    (Effect, "N does not know that entry # was committed", |c| {
        commit_index(c, c.node(0)) < c.number(0) && c.facts.0.entry(c.node(0), Index(c.number(0))).is_some_and(|entry| entry.committed_by_leader)
    }),
    (Plain, "The next write commits it here too: only an entry of term # can raise N's commitIndex", |c| {
        idle_leader(c) == Some(c.node(0)) && c.facts.term(c.node(0)) == c.number(0) && c.facts.last(c.node(0)).index.0 >= c.title.numbers[0]
    }),
    (Plain, "Enough disks store it, but it is from term #: an entry of term #, such as the next write, .*", |c| c.number(0) < c.number(1) && c.facts.0.is_figure_2_only()),
    (Plain, "Without writes no log falls behind, so a node that cannot hear it wins even the pre-vote", |c| {
        let winners = c.facts.nodes(|node| c.facts.can_win(node));
        let are_rivals = winners.iter().any(|a| winners.iter().any(|b| c.facts.is_cut(*a, *b)));
        c.facts.0.is_figure_2_only() && !c.facts.0.is_writing() && current_settings(c.facts.0).pre_vote && are_rivals
    }),

    // What the leader does instead of an extension.
    (Effect, "N lowers nextIndex one entry at a time", |c| {
        let steps = Vec::from_iter(c.facts.events(c.node(0)).filter_map(|event| match event {
            Event::SteppedBack { from, to, .. } => Some(from.0 - to.0),
            _ => None,
        }));
        steps.len() > 1 && steps.iter().all(|step| *step == 1)
    }),
    (Plain, "Followers refuse once for each entry that is missing or different", |c| c.facts.0.is_figure_2_only()),
    (Effect, "N adds an empty entry", |c| c.facts.events(c.node(0)).any(|event| matches!(event, Event::Appended { source: AppendSource::TermStart, .. }))),
    (Plain, "Reads and changes of members need a committed entry of its own term", |c| c.facts.0.is_figure_2_only()),
    (Effect, "N gives up the change of members", |c| refused_change(c, c.node(0)).is_some()),
    (Plain, "It is transferring leadership to N", |c| {
        c.subject(|node| refused_change(c, node) == Some(&ChangeError::Transferring { to: c.node(0) }))
    }),
    (Plain, "It ceased to lead before it had committed an entry of its term", |c| {
        c.subject(|node| matches!(refused_change(c, node), Some(ChangeError::NotLeader { .. })))
    }),
];

fn refused_change<'a>(c: &Case<'a>, node: NodeId) -> Option<&'a ChangeError> {
    c.facts.records().find_map(|record| match &record.what {
        EventKind::ChangeRefused { why } if record.node == Some(node) => Some(why),
        _ => None,
    })
}

/// Returns the working leader, if it has no entry of its own term.
fn idle_leader(c: &Case) -> Option<NodeId> {
    let leader = c.facts.working_leader()?;
    (c.facts.0.is_figure_2_only() && c.facts.last(leader).term.0 < c.facts.term(leader)).then_some(leader)
}

fn commit_index(c: &Case, node: NodeId) -> u64 {
    c.facts.0.node(node).unwrap().status.commit.0
}

fn are_dashed(c: &Case, first: u64, last: u64) -> bool {
    idle_leader(c).is_some_and(|leader| {
        let mut entries = (first..=last).map(|index| c.facts.0.entry(leader, Index(index)));
        entries.all(|entry| entry.is_some_and(|entry| !entry.committed_by_leader))
    })
}
