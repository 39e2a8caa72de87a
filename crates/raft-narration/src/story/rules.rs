//! The rule of figure 2 that is behind an event of the story, with its values.

pub mod switches;
#[cfg(test)]
mod tests;
pub(super) mod texts;

pub use texts::prepared;

use crate::conditions::deviations::Deviations;
use crate::format::with_capital;
use crate::i18n::{self, language};
use raft_sim::edits::{Decision, Name, RuleName, Value, decision_behind, rule_behind};
use raft_sim::raft::RoleReason;
use raft_sim::raft::{AppendSource, VoteRefusal};
use raft_sim::{
    Cluster, Event, EventId, EventKind, Instant, Journal, MessageKind, PacketKind, Record, Role, Run, story,
};

/// How far the journal is searched for the event of a rule.
const RECORDS_SEARCHED_MAX: usize = 4_000;

/// What a rule has decided about one event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    pub event: EventId,
    pub at: Instant,
    /// What has happened: "B votes for A in term 2".
    pub title: String,
    /// `None` if the node has not asked the rule.
    pub decision: Option<Decision>,
    /// Why the text of the rule does not tell everything. Empty if it does.
    pub note: String,
}

impl Reading {
    /// Replays the run from its last checkpoint, so call it only when the event changes.
    pub fn of(run: &Run, event: EventId) -> Option<Self> {
        let journal = run.cluster().journal();
        let record = journal.get(event)?;
        let decision = decision_behind(run, record);
        Some(Self {
            event,
            at: record.at,
            title: with_capital(&i18n::describe(record).title()),
            note: note(run, record, decision.as_ref()),
            decision,
        })
    }
}

fn note(run: &Run, record: &Record, decision: Option<&Decision>) -> String {
    let cluster = run.cluster();
    let reason = || i18n::describe(record).why.unwrap_or_default();
    let is_granted = decision.is_none_or(|decision| decision.result.is_true());
    let input = record
        .causes
        .as_slice()
        .last()
        .and_then(|input| cluster.journal().get(*input));
    let is_heartbeat = matches!(input.map(|input| &input.what),
        Some(EventKind::Delivered(packet)) if packet.kind == PacketKind::Raft(MessageKind::Heartbeat));
    match &record.what {
        _ if is_pre_vote(record) => texts::PRE_VOTE.into(),
        EventKind::Node(Event::VoteRefused { why, .. }) if is_granted && *why != VoteRefusal::EditedRule => {
            texts::refuses_otherwise(&reason())
        }
        _ if Deviations::of(cluster).has_switch_of_core() => texts::SWITCH_IS_OFF.into(),
        _ if decision.is_none() => texts::NOT_ASKED.into(),
        _ if is_heartbeat && !cluster.is_figure_2_only() && rule_behind(record) == Some(RuleName::Follow) => {
            texts::HEARTBEAT.into()
        }
        _ => decision
            .filter(|decision| decision.result != decision.by_paper)
            .map_or_else(String::new, |decision| {
                with_capital(&story::paper_says(language(), decision)) + "."
            }),
    }
}

const fn is_pre_vote(record: &Record) -> bool {
    matches!(
        record.what,
        EventKind::Node(
            Event::VoteGranted { pre: true, .. }
                | Event::VoteRefused { pre: true, .. }
                | Event::VoteCounted { pre: true, .. }
        )
    )
}

/// Returns the rule that a sentence about this event tells of, and the event in which that rule has decided, if it
/// has yet. A sentence about a candidate tells of the votes for it, and one about a new entry of its copies.
pub fn told_by(journal: &Journal, event: EventId) -> Option<(RuleName, Option<EventId>)> {
    let record = journal.get(event)?;
    let later = || journal.since(event).take(RECORDS_SEARCHED_MAX);
    let is_vote_for_it = |other: &&Record| {
        matches!(other.what, EventKind::Node(Event::VoteGranted { candidate, .. } | Event::VoteRefused { candidate, .. })
            if Some(candidate) == record.node)
    };
    let (rule, decided) = match &record.what {
        EventKind::Node(Event::RoleChanged {
            to: Role::PreCandidate | Role::Candidate,
            ..
        }) => {
            let votes = || later().filter(is_vote_for_it);
            (
                RuleName::Vote,
                votes().find(|vote| !is_pre_vote(vote)).or_else(|| votes().next()),
            )
        }
        EventKind::Accepted { entry, .. } => {
            let is_copy = |other: &&Record| {
                matches!(other.what, EventKind::Node(Event::Appended { first, last, source: AppendSource::Leader(leader) })
                    if Some(leader) == record.node && (first.index..=last.index).contains(&entry.index))
            };
            (RuleName::Accept, later().find(is_copy))
        }
        _ => (rule_behind(record)?, Some(record)),
    };
    Some((rule, decided.map(|record| record.id)))
}

/// Returns the latest event in which this rule has decided something worth telling.
pub fn latest(journal: &Journal, rule: RuleName) -> Option<EventId> {
    let is_minor = |record: &Record| {
        is_pre_vote(record)
            || matches!(
                record.what,
                EventKind::Node(
                    Event::Matched { .. }
                        | Event::VoteCounted { granted: false, .. }
                        | Event::RoleChanged {
                            why: RoleReason::HigherTerm { .. },
                            ..
                        }
                )
            )
    };
    let mut records = journal.iter().rev().take(RECORDS_SEARCHED_MAX);
    Some(
        records
            .find(|record| rule_behind(record) == Some(rule) && !is_minor(record))?
            .id,
    )
}

/// A clause of a rule, as the page shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClauseRow {
    /// The clause with the `and` or `or` before it.
    pub text: String,
    /// The clause with values in place of its names, and its result. `None` without a decision.
    pub evaluated: Option<(String, Value)>,
    /// `true` unless the paper's rule has this clause, too.
    pub is_edited: bool,
    /// `true` if a switch is off, so that the node does not follow this clause.
    pub is_off: bool,
}

/// Returns the clauses of an expression, evaluated on the values of a decision.
pub fn clause_rows(
    cluster: &Cluster,
    expression: &raft_sim::edits::Expression,
    decision: Option<&Decision>,
) -> Vec<ClauseRow> {
    let paper = raft_sim::edits::Expression::of_paper(expression.rule());
    let (old, clauses) = (paper.clauses(), expression.clauses());
    let rows = clauses.iter().enumerate().map(|(position, clause)| ClauseRow {
        text: format!("{} {}", clause.joiner, clause.text).trim().to_owned(),
        evaluated: decision.map(|decision| {
            let values = clause.with_values(&decision.inputs, &|_, value| story::rule_value(value));
            let is_enclosed = values.starts_with('(') && values.find(')') == Some(values.len() - 1);
            let values = if is_enclosed {
                &values[1..values.len() - 1]
            } else {
                &values
            };
            (values.to_owned(), clause.evaluate(&decision.inputs))
        }),
        is_edited: !old.iter().any(|old| old.is_same_as(clause)),
        is_off: switches::is_clause_off(cluster, expression.rule(), position),
    });
    rows.collect()
}

/// Lists the names that a rule may use.
pub fn names(rule: RuleName) -> String {
    let names: Vec<_> = rule.names().map(Name::text).chain(["log[…].term"]).collect();
    names.join(", ")
}
