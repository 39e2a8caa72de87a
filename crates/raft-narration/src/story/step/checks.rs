//! The rules that have decided a step, with their values.

use super::majority::{Count, JointCount};
use super::{Facts, texts};
use crate::i18n::{self, language};
use crate::story::rules::switches::is_clause_off;
use crate::story::rules::{ClauseRow, clause_rows};
use raft_sim::edits::{Decision, Expression, Name, RuleName, Value};
use raft_sim::raft::{DropReason, VoteRefusal};
use raft_sim::{Event, EventKind, story};

/// A rule that the node has asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    pub rule: RuleName,
    /// Such as "Commit as leader, for N = 3".
    pub title: String,
    pub clauses: Vec<ClauseRow>,
    /// `None` where the core decides without the text of the rule, so that rewriting it would change nothing. The
    /// values then come from the core's events and state.
    pub decision: Option<Decision>,
}

/// Returns at most one check of each rule, in the order in which the node has asked them.
pub(super) fn list(facts: &Facts<'_>) -> Vec<Check> {
    let mut checks = Vec::from_iter(
        decisions(facts)
            .into_iter()
            .filter_map(|decision| of_decision(facts, decision)),
    );
    let is_new = |check: &Check, checks: &[Check]| checks.iter().all(|other| other.rule != check.rule);
    if let Some(check) = of_terms(facts).filter(|check| is_new(check, &checks)) {
        checks.insert(0, check);
    }
    checks.extend(of_joint_count(facts));
    if raises_term(facts)
        && facts.cluster.settings().rules.vote_cleared_in_new_term
        && let Some(check) = checks.iter_mut().find(|check| check.rule == RuleName::NewTerm)
    {
        check.title = texts::NEW_TERM.into();
    }
    checks
}

fn decisions<'a>(facts: &Facts<'a>) -> Vec<&'a Decision> {
    let is_overruled = refusal_beyond_figure(facts).is_some();
    // A reply that commits nothing is about the entry that it confirms, unless an older one has just been held back.
    let confirmed = facts.kinds().fold(None, |index, what| match what {
        EventKind::Node(Event::Matched { matched, .. }) => Some(matched.0),
        EventKind::Node(Event::CommitHeldBack { entry, .. }) => Some(entry.index.0),
        _ => index,
    });
    let is_about =
        |decision: &Decision| confirmed.is_some() && decision.inputs.get(Name::N).number() == confirmed;
    let mut chosen: Vec<&Decision> = Vec::new();
    for decision in facts.handled.iter().flat_map(|handled| &handled.decisions) {
        let number = |name| decision.inputs.get(name).number();
        let is_edited = decision.text != decision.rule.paper_text();
        let has_decided = match decision.rule {
            // Every message meets this rule. A node that hears its leader ignores a candidate's term.
            RuleName::NewTerm if decision.result.is_true() => !is_overruled || raises_term(facts),
            RuleName::NewTerm => is_edited,
            RuleName::Vote => !(is_overruled && decision.result.is_true()),
            RuleName::Follow => is_edited || number(Name::LeaderCommit) > number(Name::CommitIndex),
            _ => true,
        };
        match chosen.iter_mut().find(|other| other.rule == decision.rule) {
            _ if !has_decided => {}
            // `commit` and `delete` are asked for one index after the other, until they say yes.
            Some(other)
                if decision.result.is_true()
                    || is_about(decision)
                    || !is_about(other) && number(Name::Copies) > other.inputs.get(Name::Copies).number() =>
            {
                *other = decision;
            }
            Some(_) => {}
            None => chosen.push(decision),
        }
    }
    chosen
}

fn of_decision(facts: &Facts<'_>, decision: &Decision) -> Option<Check> {
    let rule = decision.rule;
    let mut title = story::rule_title(language(), rule).to_owned();
    for name in [Name::N, Name::Index] {
        if let Some(number) = decision.inputs.get(name).number() {
            title = texts::for_value(&title, name.text(), number);
        }
    }
    Some(Check {
        rule,
        title,
        clauses: clause_rows(
            facts.cluster,
            &Expression::parse(rule, &decision.text).ok()?,
            Some(decision),
        ),
        decision: Some(decision.clone()),
    })
}

fn clause(text: &str, values: String, holds: bool) -> ClauseRow {
    ClauseRow {
        text: text.to_owned(),
        evaluated: Some((values, Value::Bool(holds))),
        is_edited: false,
        is_off: false,
    }
}

/// The two rules about terms (§5.1) hold for every message, also for those that figure 2 does not have.
fn of_terms(facts: &Facts<'_>) -> Option<Check> {
    let check = |rule, title: &str, clause| Check {
        rule,
        title: title.to_owned(),
        clauses: vec![clause],
        decision: None,
    };
    let refusal = |rule, theirs, ours| {
        let clause = clause("term >= currentTerm", format!("{theirs} >= {ours}"), false);
        check(rule, &texts::ACCEPT_MESSAGE, clause)
    };
    facts.kinds().find_map(|what| match *what {
        EventKind::Node(Event::TermRaised { from, to, by }) if Some(by) != facts.node => {
            let rule = RuleName::NewTerm;
            let clause = clause(rule.paper_text(), format!("{to} > {from}"), to > from);
            Some(check(rule, story::rule_title(language(), rule), clause))
        }
        EventKind::Node(Event::MessageDropped {
            why: DropReason::TermOver { theirs, ours },
            ..
        }) => Some(refusal(RuleName::Accept, theirs, ours)),
        EventKind::Node(Event::VoteRefused {
            term,
            why: VoteRefusal::TermOver { ours },
            ..
        }) => Some(refusal(RuleName::Vote, term, ours)),
        _ => None,
    })
}

fn of_joint_count(facts: &Facts<'_>) -> Option<Check> {
    let counted = JointCount::of(facts)?;
    let rule = counted.entry.map_or(RuleName::Win, |_| RuleName::Commit);
    let counts_each = facts.cluster.settings().rules.joint_needs_both_majorities;
    let majority = |text, count: Count| ClauseRow {
        is_off: !counts_each || is_clause_off(facts.cluster, rule, 0),
        ..clause(
            text,
            format!("{} > {} / 2", count.yes, count.voters),
            count.is_majority(),
        )
    };
    let Some(entry) = counted.entry else {
        return Some(Check {
            rule: RuleName::Win,
            title: story::rule_title(language(), RuleName::Win).to_owned(),
            clauses: vec![
                majority("oldVotes > oldNodes / 2", counted.old),
                majority("and newVotes > newNodes / 2", counted.new),
            ],
            decision: None,
        });
    };
    let core = facts.earlier.core(facts.node?)?;
    let term = core.log().term_at(entry)?;
    let title = story::rule_title(language(), RuleName::Commit);
    Some(Check {
        rule: RuleName::Commit,
        title: texts::for_value(title, Name::N.text(), entry.0),
        clauses: vec![
            majority("oldCopies > oldNodes / 2", counted.old),
            majority("and newCopies > newNodes / 2", counted.new),
            ClauseRow {
                is_off: is_clause_off(facts.cluster, rule, 1),
                ..clause(
                    "and log[N].term == currentTerm",
                    format!("{term} == {}", core.term()),
                    term == core.term(),
                )
            },
        ],
        decision: None,
    })
}

fn raises_term(facts: &Facts<'_>) -> bool {
    facts.has(|event| matches!(event, Event::TermRaised { .. }))
}

/// Returns the reason for a refused vote, if figure 2 does not have it.
pub(super) fn refusal_beyond_figure(facts: &Facts<'_>) -> Option<String> {
    use VoteRefusal::{HearsLeader, JustStarted, LeaderKnown, Promised};
    let refusal = facts.records.iter().find(|record| {
        matches!(
            record.what,
            EventKind::Node(Event::VoteRefused {
                pre: false,
                why: HearsLeader { .. } | JustStarted { .. } | LeaderKnown { .. } | Promised { .. },
                ..
            })
        )
    })?;
    i18n::describe(refusal).why
}
