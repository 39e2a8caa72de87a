//! Recognises a pasted condition on which a program says no, where a rule is the condition for yes.

use super::decision::Scope;
use super::{Expression, Name, Rpc, Type, Value};
use crate::random::mix;
use crate::{Index, NodeId, Term};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

const SAMPLES: u64 = 2_000;

/// The values of a node and a message, drawn from a seed. They are small, so that they are often equal.
struct Sample(u64);

impl Sample {
    fn below(&self, draw: u64, end: u64) -> u64 {
        mix(self.0, draw).checked_rem(end).unwrap_or_default()
    }
}

impl Scope for Sample {
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the other names are terms and indexes"
    )]
    fn value_of(&self, name: Name) -> Value {
        let below = |end| self.below(name as u64, end);
        match name {
            Name::Nodes => Value::Number(5),
            Name::Votes | Name::Copies => Value::count(below(5).saturating_add(1)),
            // A candidate seldom asks a node again that has voted for it.
            Name::VotedFor => match below(16) {
                0 => Value::Node(NodeId(1)),
                1..=5 => Value::Node(NodeId(2)),
                _ => Value::None,
            },
            Name::CandidateId | Name::LeaderId => Value::Node(NodeId(1)),
            Name::Message => Value::Rpc(if below(2) == 0 {
                Rpc::RequestVote
            } else {
                Rpc::AppendEntries
            }),
            _ => Value::count(below(3).saturating_add(1)),
        }
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        let last = self.value_of(Name::MyLastLogIndex).number()?;
        (index.0 <= last).then(|| Term(self.below(index.0.wrapping_add(100), 3).saturating_add(1)))
    }
}

impl Expression {
    /// If this is true much more often where the paper's rule says no than where it says yes, returns the text of a
    /// rule that refuses there. That keeps each of the paper's clauses that this one does not cover, because a program
    /// may refuse in several places.
    #[doc(hidden)]
    #[must_use]
    pub fn as_refusal(&self) -> Option<String> {
        (self.rule().result_type() == Type::Bool).then_some(())?;
        let paper = Self::of_paper(self.rule());
        let clauses = paper.clauses();
        let parsed: Vec<_> = clauses
            .iter()
            .filter_map(|clause| Self::parse(self.rule(), clause.text).ok())
            .collect();
        // How often this says yes, in percent of the samples in which just that clause is false, or none.
        let percent_true = |failed: Option<usize>| {
            let fits = |sample: &Sample| {
                (parsed.iter().enumerate())
                    .all(|(at, clause)| clause.evaluate_in(sample).is_true() == (Some(at) != failed))
            };
            let results: Vec<_> = (0..SAMPLES)
                .map(Sample)
                .filter(fits)
                .map(|sample| self.evaluate_in(&sample))
                .collect();
            let count = results.iter().filter(|result| result.is_true()).count();
            count
                .saturating_mul(100)
                .checked_div(results.len())
                .unwrap_or_default()
        };
        let covered: Vec<_> = (0..clauses.len()).map(|at| percent_true(Some(at))).collect();
        let kept = clauses
            .iter()
            .zip(&covered)
            .filter(|(_, percent)| **percent < 100);
        let kept: String = kept.flat_map(|(clause, _)| [" and ", clause.text]).collect();
        let least = percent_true(None).saturating_add(25);
        let is_opposite = covered.iter().any(|percent| *percent >= least);
        is_opposite.then(|| format!("not ({}){kept}", self.text()))
    }
}

#[cfg(test)]
mod tests {
    use super::super::RuleName;
    use super::*;

    #[test]
    fn pasted_refusal_takes_the_place_of_its_clause() {
        let log_check = " and log[prevLogIndex].term == prevLogTerm";
        for (rule, pasted, kept) in [
            (RuleName::Accept, "if args.Term < rf.currentTerm {", log_check),
            (RuleName::Accept, "term <= currentTerm", log_check),
            (
                RuleName::Accept,
                "prevLogIndex > myLastLogIndex",
                " and term >= currentTerm and log[prevLogIndex].term == prevLogTerm",
            ),
            (
                RuleName::Accept,
                "term < currentTerm or log[prevLogIndex].term != prevLogTerm",
                "",
            ),
            (
                RuleName::Commit,
                "log[N].term != currentTerm",
                " and copies > nodes / 2",
            ),
            (RuleName::Win, "votes <= nodes / 2", ""),
            (RuleName::NewTerm, "term <= currentTerm", ""),
            (RuleName::NewTerm, "term < currentTerm", " and term > currentTerm"),
            (RuleName::Delete, "log[index].term == entry.term", ""),
        ] {
            let edit = Expression::from_typed(rule, pasted).unwrap();
            assert_eq!(
                edit.as_refusal(),
                Some(format!("not ({}){kept}", edit.text())),
                "{pasted}"
            );
        }
        for (pasted, clauses) in [
            ("votedFor != none", 3),
            ("lastLogTerm < myLastLogTerm", 4),
            ("term < currentTerm", 3),
        ] {
            let rule = Expression::parse(RuleName::Vote, pasted)
                .unwrap()
                .as_refusal()
                .unwrap();
            assert_eq!(
                Expression::parse(RuleName::Vote, &rule).unwrap().clauses().len(),
                clauses,
                "{rule}"
            );
        }
    }

    #[test]
    fn wrong_rule_for_yes_is_no_refusal() {
        for (rule, text) in [
            (
                RuleName::Accept,
                "term > currentTerm and log[prevLogIndex].term == prevLogTerm",
            ),
            (RuleName::Accept, "term >= currentTerm"),
            (RuleName::Vote, "lastLogIndex >= myLastLogIndex"),
            (RuleName::Vote, "false"),
            (RuleName::Win, "true"),
            (RuleName::Win, "votes == nodes"),
            (RuleName::Follow, "leaderCommit"),
        ] {
            assert_eq!(
                Expression::parse(rule, text).unwrap().as_refusal(),
                None,
                "{text}"
            );
        }
    }
}
