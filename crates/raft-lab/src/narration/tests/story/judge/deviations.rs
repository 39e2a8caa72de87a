//! The clauses that a caption can have, and those that it must not have, if the rules are not the paper's.

use super::Kind::{Effect, Plain};
use super::{Case, Claim, compile};
use raft_narration::format::with_capital;
use raft_sim::edits::RuleName::{self, Accept, Commit, Delete, Follow, NewTerm, Vote, Win};
use raft_sim::edits::{Decision, Name, Value};
use raft_sim::raft::CommitReason;
use raft_sim::story::{Language, broken, invariant_name};
use raft_sim::{Action, Cluster, Event, EventKind, LogId, NodeId, Observed, Role};
use regex_lite::Regex;
use std::sync::LazyLock;

/// Predictions, and reasons that the paper's rules imply. The state at one moment cannot confirm them.
const BY_THE_PAPER: &[&str] = &[
    r".*\b(will (be|not|send)|would have|once (N knows|a majority|it is on)|(is|are) needed|it takes|needed:|can commit) ?.*",
    "CMD is (stuck|applied only once)|Enough disks store it.*|Entry # of term # commits everything before it",
    "A majority stores it.*|The cop(y|ies) on NS (was|were) enough|Leader N reported it|Another leader has committed .*",
    ".*stays (leader|dashed)|.*so it cannot count a majority|No candidate can reach enough voters|Without a majority.*",
    "N could win an election.*|No node can win an election|The leader keeps changing|.*the newest term wins",
    "Its log is up to date.*|.*raises no term.*|.*without raising its term|.*the others ignore it|All adopt that term.*|Their timers ran out too close together",
    "(It|They) did not hear from a leader.*|It hears nothing from N|.*no leader can last|Nothing changes( for N and N)?: .*",
    "(The split|The cut link|Stopping N) (has|led|kept) .*|A leader without a majority .*|Nodes vote even .*",
    "N has repaired N's log|They agreed up to .*|NS (is|are) catching up|NS (has|have) caught up",
];

pub(super) fn assumes_the_paper(clause: &str) -> bool {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compile(&BY_THE_PAPER.join("|")));
    PATTERN.is_match(clause)
}

/// Returns a true claim if the clause quotes the simulator about a violation. `raft-sim` tests those words.
pub(super) fn violation(clause: &str, cluster: &Cluster) -> Option<Claim> {
    let mut violations = cluster.violations().map(|(_, violation)| violation);
    let name = clause.strip_suffix(" is broken");
    let is_quoted = violations.any(|violation| {
        name == Some(invariant_name(violation.invariant(), Language::English))
            || clause == with_capital(&broken(violation))
    });
    is_quoted.then_some((Effect, "", |_| true))
}

#[rustfmt::skip]
pub(super) const CLAIMS: &[Claim] = &[
    // What a rewritten rule decides.
    (Plain, "You changed a rule|The rule “.*” is (rewritten|the paper’s)", |c| c.facts.has_acted(|action| matches!(action, Action::EditRule { .. }))),
    (Effect, "N forgets its vote and follows in term #, by your rule", |c| decides(c, NewTerm, true, Some(Name::Term))),
    (Effect, "N stays in term #, by your rule", |c| decides(c, NewTerm, false, Some(Name::CurrentTerm))),
    (Effect, "N votes for N, by your rule", |c| decides(c, Vote, true, None)),
    (Effect, "N does not vote for N, by your rule", |c| decides(c, Vote, false, None)),
    (Effect, "N wins with # of # votes, by your rule", |c| decides(c, Win, true, Some(Name::Votes))),
    (Effect, "N has not won with # of # votes, by your rule", |c| decides(c, Win, false, Some(Name::Votes)) && !c.facts.leads(c.node(0))),
    (Effect, "N accepts an append from N, by your rule", |c| decides(c, Accept, true, None)),
    (Effect, "N refuses an append from N, by your rule", |c| decides(c, Accept, false, None)),
    (Effect, "N deletes its log from entry # on, by your rule", |c| decides(c, Delete, true, Some(Name::Index))),
    (Effect, "N keeps its entry #, by your rule", |c| decides(c, Delete, false, Some(Name::Index))),
    (Effect, "N commits up to entry #, by your rule", |c| decides(c, Commit, true, Some(Name::N)) && commit(c, c.node(0)) >= c.number(0)),
    (Effect, "N does not commit entry #, by your rule", |c| decides(c, Commit, false, Some(Name::N))),
    (Effect, "N (keeps its commit index at|raises its commit index to) #, by your rule", |c| departs(c, |one| one.rule == Follow && is(one.result, c.number(0)))),
    (Plain, "In your rule, .* is (true|false|[0-9]+)", |c| departs(c, |_| true)),
    (Plain, "NS refused N, by your rule", |c| c.all(0, |voter| c.facts.has_refused(voter, c.node(1))) && c.facts.0.is_edited()),

    // What the paper's rule decides with the same values.
    (Plain, "[Tt]he paper’s rule gives #", |c| departs(c, |one| one.rule == Follow && is(one.by_paper, c.number(0)))),
    (Plain, "[Tt]he paper’s rule would take the term: the message has the later term #", |c| paper(c, NewTerm, true, |of| of(Name::Term) > of(Name::CurrentTerm))),
    (Plain, "[Tt]he paper’s rule would change nothing: term # is not later than its own", |c| paper(c, NewTerm, false, |of| of(Name::Term) <= of(Name::CurrentTerm))),
    (Plain, "[Tt]he paper’s rule would refuse: N’s term # is older than term #", |c| [Vote, Accept].into_iter().any(|rule| paper(c, rule, false, |of| of(Name::Term) < of(Name::CurrentTerm)))),
    (Plain, "[Tt]he paper’s rule would refuse: its vote in term # went to N", |c| departs(c, |one| !one.by_paper.is_true() && one.inputs.get(Name::VotedFor) == Value::Node(c.node(0)))),
    (Plain, "[Tt]he paper’s rule would refuse: N’s log ends in an older term", |c| paper(c, Vote, false, |of| of(Name::LastLogTerm) < of(Name::MyLastLogTerm))),
    (Plain, "[Tt]he paper’s rule would refuse: N’s log is shorter", |c| paper(c, Vote, false, |of| of(Name::LastLogIndex) < of(Name::MyLastLogIndex))),
    (Plain, "[Tt]he paper’s rule would grant the vote: N’s log is at least as up to date", |c| {
        paper(c, Vote, true, |of| (of(Name::LastLogTerm), of(Name::LastLogIndex)) >= (of(Name::MyLastLogTerm), of(Name::MyLastLogIndex)))
    }),
    (Plain, "[Tt]he paper’s rule would (grant the vote|accept it): N’s term # is not older than term #", |c| {
        [Vote, Accept].into_iter().any(|rule| paper(c, rule, true, |of| [Name::Term, Name::CurrentTerm].map(of) == [0, 1].map(|at| Some(c.number(at)))))
    }),
    (Plain, "[Tt]he paper’s rule would grant the vote: it has voted for no other node in term #", |c| departs(c, |one| {
        one.by_paper.is_true() && [Value::None, one.inputs.get(Name::CandidateId)].contains(&one.inputs.get(Name::VotedFor))
    })),
    (Plain, "[Tt]he paper’s rule would (grant the vote|accept it): all its conditions hold", |c| departs(c, |one| one.by_paper.is_true())),
    (Plain, "[Tt]he paper’s rule would make it leader: that is a majority", |c| paper(c, Win, true, |of| of(Name::Votes) >= Some(c.facts.majority()))),
    (Plain, "[Tt]he paper’s rule would wait: that is no majority", |c| paper(c, Win, false, |of| of(Name::Votes) < Some(c.facts.majority()))),
    (Plain, "[Tt]he paper’s rule would accept it: the logs match before the sent entries", |c| paper(c, Accept, true, |_| true)),
    (Plain, "[Tt]he paper’s rule would refuse: it lacks N’s entry #", |c| paper(c, Accept, false, |of| of(Name::PrevLogIndex) == Some(c.number(0)))),
    (Plain, "[Tt]he paper’s rule would delete the entry: N has another entry there", |c| paper(c, Delete, true, |_| true)),
    (Plain, "[Tt]he paper’s rule would keep the entry: N has the same entry there", |c| paper(c, Delete, false, |_| true)),
    (Plain, "[Tt]he paper’s rule would commit it: a majority stores it, and it is of this term", |c| paper(c, Commit, true, |of| of(Name::Copies) >= Some(c.facts.majority()))),
    (Plain, "[Tt]he paper’s rule would wait: no majority is known to store it", |c| paper(c, Commit, false, |of| of(Name::Copies) < Some(c.facts.majority()))),
    (Plain, "[Tt]he paper’s rule would wait: the entry is of an older term", |c| paper(c, Commit, false, |of| of(Name::Copies) >= Some(c.facts.majority()))),

    // What stands in for a prediction.
    (Plain, "Its election timer ran out|Their election timers ran out", |c| c.subjects().iter().all(|node| super::claims::timed_out(c, *node))),
    (Effect, "There is no leader", |c| c.facts.leaders().is_empty()),
    (Effect, "The leaders NS hear each other again", |c| c.words.nodes[0] == c.facts.leaders() && !c.facts.has_cuts()),
    (Plain, "NS refused", |c| c.all(0, |voter| c.facts.events(voter).any(|event| matches!(event, Event::VoteRefused { .. })))),
    (Plain, "Its own vote was enough", |c| c.subject(|node| c.facts.leads(node))),
    (Effect, "CMD is not committed", |c| !c.facts.is_committed(c.command())),
    (Plain, "The leader counts it as stored on NS", |c| c.all(0, |node| is_counted(c, node))),
    (Effect, "N removes (entry #|entries # (and|to) #)", |c| removed(c, c.node(0)).any(|(first, ..)| first.index.0 == c.number(0))),
    (Plain, "Entry # has term # on N, but term # here", |c| c.subject(|node| {
        removed(c, node).any(|(first, theirs, _)| c.words.numbers == [first.index.0, theirs, first.term.0] && theirs != first.term.0)
    })),
    (Plain, "The append from N ends before entry #: correct Raft would keep the rest", |c| c.subject(|node| {
        removed(c, node).any(|(first, theirs, _)| first.index.0 == c.number(0) && theirs == first.term.0)
    })),

    // Harm.
    (Effect, "N has overwritten a committed entry of N", |c| removed(c, c.node(1)).any(|(first, _, by)| by == c.node(0) && was_committed(c, first))),
    (Plain, "A leader had committed entry #", |c| removed(c, c.title.nodes[1][0]).any(|(first, ..)| first.index.0 == c.number(0) && was_committed(c, first))),
    (Plain, "It was never committed, but the client was told that it had succeeded", |c| !c.facts.is_committed(c.command()) && !super::claims::is_open(c, c.command())),
    (Plain, "An invariant is broken, so confirmed writes may be lost", |c| c.facts.0.violations().next().is_some()),
];

fn is(value: Value, number: u64) -> bool {
    value.number() == Some(number)
}

/// Returns `true` if the caption's subject runs, and has made such a decision against the paper's rule.
fn departs(c: &Case, is_it: impl Fn(&Decision) -> bool) -> bool {
    c.subject(|node| {
        let mut events = c.facts.events(node);
        c.facts.runs(node)
            && events.any(
                |event| matches!(event, Event::RuleDecided(one) if one.result != one.by_paper && is_it(one)),
            )
    })
}

/// The clause's first number is the value of `name`, and its second node is the sender.
fn decides(c: &Case, rule: RuleName, result: bool, name: Option<Name>) -> bool {
    departs(c, |one| {
        (one.rule, one.result.is_true()) == (rule, result)
            && name.is_none_or(|name| is(one.inputs.get(name), c.number(0)))
            && c.words.nodes.get(1).is_none_or(|from| one.from == Some(from[0]))
    })
}

fn paper(
    c: &Case,
    rule: RuleName,
    result: bool,
    is_reason: impl Fn(&dyn Fn(Name) -> Option<u64>) -> bool,
) -> bool {
    departs(c, |one| {
        let value = |name| one.inputs.get(name).number();
        (one.rule, one.by_paper.is_true()) == (rule, result) && is_reason(&value)
    })
}

fn commit(c: &Case, node: NodeId) -> u64 {
    c.facts.0.node(node).unwrap().status.commit.0
}

fn is_counted(c: &Case, node: NodeId) -> bool {
    c.facts.records().any(|record| match &record.what {
        EventKind::Node(Event::Matched { peer, .. }) => *peer == node,
        EventKind::Node(Event::RoleChanged { to: Role::Leader, .. }) => record.node == Some(node),
        _ => false,
    })
}

/// The first entry of each truncation, the sender's term at its index, and the sender.
fn removed<'a>(c: &Case<'a>, node: NodeId) -> impl Iterator<Item = (LogId, u64, NodeId)> + use<'a> {
    c.facts.events(node).filter_map(|event| match event {
        Event::Truncated {
            first,
            theirs,
            leader,
            ..
        } => Some((*first, theirs.0, *leader)),
        _ => None,
    })
}

fn was_committed(c: &Case, id: LogId) -> bool {
    c.facts.records().any(|record| {
        matches!(&record.what, EventKind::Node(Event::Committed { upto, why: CommitReason::Majority { entry, .. }, .. })
            if *upto >= id.index && *entry >= id.term)
    })
}
