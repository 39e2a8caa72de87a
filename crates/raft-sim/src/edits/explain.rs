//! Finds the rule that is behind an event, and the values on which it has decided.

use crate::{Event, EventKind, MessageKind, Record, Run};
use raft::edits::{Decision, Name, RuleName};
use raft::{AppendSource, CommitReason, DropReason, Index, RoleReason};

/// Returns the rule of figure 2 that decides about this kind of event.
#[must_use]
pub fn rule_behind(record: &Record) -> Option<RuleName> {
    let EventKind::Node(event) = &record.what else {
        return None;
    };
    Some(match event {
        Event::RuleDecided(decision) => decision.rule,
        Event::TermRaised { by, .. } if Some(*by) != record.node => RuleName::NewTerm,
        Event::RoleChanged { why, .. } => match why {
            RoleReason::HigherTerm { .. } => RuleName::NewTerm,
            RoleReason::WonElection { .. } => RuleName::Win,
            _ => return None,
        },
        Event::VoteGranted { .. } | Event::VoteRefused { .. } => RuleName::Vote,
        Event::VoteCounted { .. } => RuleName::Win,
        Event::Appended {
            source: AppendSource::Leader(_),
            ..
        }
        | Event::AppendRefused { .. }
        | Event::MessageDropped {
            kind: MessageKind::AppendEntries,
            why: DropReason::TermOver { .. },
            ..
        } => RuleName::Accept,
        Event::Truncated { .. } => RuleName::Delete,
        Event::Committed {
            why: CommitReason::LeaderSaid { .. },
            ..
        } => RuleName::Follow,
        Event::Committed { .. } | Event::CommitHeldBack { .. } | Event::Matched { .. } => RuleName::Commit,
        _ => return None,
    })
}

/// Returns the decision of [`rule_behind`] about an event of the run. `None` if the node has not asked that rule, as
/// for a pre-vote. If a switch is off, this is what the rule would have decided.
#[must_use]
pub fn decision_behind(run: &Run, record: &Record) -> Option<Decision> {
    let rule = rule_behind(record)?;
    let index = match &record.what {
        EventKind::Node(Event::RuleDecided(decision)) => return Some(Decision::clone(decision)),
        EventKind::Node(Event::Committed { upto, .. }) if rule == RuleName::Commit => Some((Name::N, *upto)),
        EventKind::Node(Event::CommitHeldBack { entry, .. }) => Some((Name::N, entry.index)),
        EventKind::Node(Event::Matched { matched, .. }) => Some((Name::N, *matched)),
        EventKind::Node(Event::Truncated { first, .. }) => Some((Name::Index, first.index)),
        _ => None,
    };
    let is_about =
        |decision: &Decision, (name, index): (Name, Index)| decision.inputs.get(name) == index.into();
    // The latest cause is the input that the node was handling.
    let mut decisions = run.decisions(*record.causes.as_slice().last()?).into_iter();
    decisions.find(|decision| decision.rule == rule && index.is_none_or(|index| is_about(decision, index)))
}
