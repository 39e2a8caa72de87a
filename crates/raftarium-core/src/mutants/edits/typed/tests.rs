//! Tests of how typed rules are read.

use super::super::decision::Scope;
use super::super::{Expression, Name, ParseError, Problem, RuleName, Value};
use crate::{Index, NodeId, Term};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use proptest::prelude::*;
use std::hash::DefaultHasher;

/// Small values that depend only on a seed.
struct Seeded(u64);

impl Seeded {
    fn below(&self, limit: u64, key: impl Hash) -> u64 {
        let mut hasher = DefaultHasher::new();
        (self.0, key).hash(&mut hasher);
        hasher.finish() % limit
    }

    fn last(&self) -> Index {
        Index(self.below(5, "last"))
    }
}

impl Scope for Seeded {
    fn value_of(&self, name: Name) -> Value {
        let number = self.below(5, name.text());
        match name {
            Name::VotedFor if number > 2 => Value::None,
            Name::VotedFor | Name::CandidateId | Name::LeaderId => {
                Value::Node(NodeId(if number == 1 { 1 } else { 2 }))
            }
            Name::MyLastLogIndex => self.last().into(),
            Name::MyLastLogTerm => self.term_at(self.last()).unwrap().into(),
            Name::Nodes => Value::count(number + 2),
            _ => Value::count(number),
        }
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        let term = (1..=index.0).map(|index| self.below(2, index)).sum();
        (index <= self.last()).then_some(Term(term))
    }
}

type Reader = fn(RuleName, &str) -> Result<Expression, ParseError>;

#[derive(Debug, Default)]
struct Tally {
    understood: usize,
    refused: Vec<String>,
    misread: Vec<String>,
}

fn conditions() -> impl Iterator<Item = (RuleName, &'static str, Expression)> {
    let lines = include_str!("conditions.txt").lines();
    lines
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .map(|line| {
            let (rule, line) = line.split_once(": ").unwrap();
            let (rule, (typed, meant)) = (RuleName::named(rule).unwrap(), line.split_once(" ==> ").unwrap());
            let meant = meant.replace("paper", rule.paper_text());
            (rule, typed, Expression::parse(rule, &meant).unwrap())
        })
}

fn tally(read: Reader) -> Tally {
    let mut tally = Tally::default();
    for (rule, typed, meant) in conditions() {
        let agrees = |read: &Expression| {
            (0..2000).all(|seed| read.evaluate_in(&Seeded(seed)) == meant.evaluate_in(&Seeded(seed)))
        };
        match read(rule, typed) {
            Ok(read) if agrees(&read) => tally.understood += 1,
            Ok(read) => tally.misread.push(alloc::format!("{typed} as {}", read.text())),
            Err(error) => tally.refused.push(alloc::format!("{typed}: {error}")),
        }
    }
    tally
}

#[test]
fn correct_conditions_of_students_are_never_misread_and_mostly_understood() {
    let tally = tally(Expression::from_typed);
    assert!(tally.misread.is_empty(), "{tally:#?}");
    assert!(tally.understood >= 2 * tally.refused.len(), "{tally:#?}");
}

#[test]
fn tally_notices_conditions_that_are_misread() {
    let tally = tally(Expression::parse);
    assert!(
        tally
            .misread
            .iter()
            .any(|line| line.starts_with("term > self.term"))
    );
}

#[test]
fn translation_keeps_operators_spaces_and_parentheses() {
    use RuleName::{Commit, Follow, NewTerm, Vote, Win};
    for (rule, typed, ours) in [
        (
            NewTerm,
            "} else if (term  > self.term) {",
            "(term  > currentTerm)",
        ),
        (
            Vote,
            "args.LastLogTerm>rf.lastLogTerm",
            "lastLogTerm>myLastLogTerm",
        ),
        (
            Vote,
            "lastLogTerm ≥ self.log[-1].term",
            "lastLogTerm ≥ myLastLogTerm",
        ),
        (
            Vote,
            "rf.votedFor != -1 ||\n\tvotedFor is not None",
            "votedFor != none ||\n\tvotedFor is not none",
        ),
        (Win, "2*votes >= len(rf.peers)", "2*votes >= nodes"),
        (
            Commit,
            "n > 0 && rf.log[n].Term == rf.term // 1",
            "N > 0 && log[N].term == currentTerm // 1",
        ),
        (
            Follow,
            "rf.commitIndex = min(args.Commit, len(rf.log) - 1);",
            "min(leaderCommit, myLastLogIndex)",
        ),
    ] {
        assert_eq!(Expression::from_typed(rule, typed), Expression::parse(rule, ours));
    }
}

#[test]
fn text_in_our_names_comes_back_unchanged() {
    let papers = RuleName::ALL.map(|rule| (rule, rule.paper_text()));
    let others = [
        (RuleName::NewTerm, " message == Reply or not true "),
        (RuleName::Win, "votes + 1 >= nodes / 2 and votes >= nodes / 2"),
        (RuleName::Delete, "log[index - 1].term != log [ entries ] .term"),
        (
            RuleName::Commit,
            "log[myLastLogIndex].term == log[ myLastLogIndex ].term + N / 2",
        ),
    ];
    for (rule, text) in papers.into_iter().chain(others) {
        assert_eq!(Expression::from_typed(rule, text).unwrap().text(), text);
    }
}

#[test]
fn doubtful_text_is_marked_and_gets_a_question() {
    use RuleName::{Accept, Commit, Follow, NewTerm, Vote, Win};
    for (rule, typed, marked, says) in [
        (
            Commit,
            "n > nodes / 2",
            "n",
            "does “n” mean “copies”, “N” or “nodes”?",
        ),
        (Commit, "count > N/2", "count > N/2", "“copies > nodes / 2” or"),
        (NewTerm, "x.term > 1", "x.term", "“term” or “currentTerm”?"),
        (
            NewTerm,
            "if term > term:",
            "term > term",
            "“term” or “currentTerm”?",
        ),
        (
            NewTerm,
            "r.Term > r.currentTerm",
            "r.Term > r.currentTerm",
            "with itself",
        ),
        (
            NewTerm,
            "args.Term == rf.term && reply.Term > rf.term",
            "reply.Term",
            "“term” or",
        ),
        (
            Vote,
            "args.LastLogTerm > rf.log[lastLogIndex].Term",
            "lastLogIndex",
            "the message’s value or",
        ),
        (
            Vote,
            "lastLogIndex >= len(log)",
            "len(log)",
            "where your log starts",
        ),
        (
            Vote,
            "lastLogIndex > 2 * len(log) - 1",
            "len(log)",
            "where your log starts",
        ),
        (
            Vote,
            "1 > self.lastLogTrm",
            "self.lastLogTrm",
            "did you mean “myLastLogTerm”?",
        ),
        (
            Vote,
            "rf.votedFor == rf.candidateId",
            "rf.candidateId",
            "does not know",
        ),
        (
            Win,
            "votes > len(self.peers) / 2",
            "len(self.peers)",
            "count the node itself?",
        ),
        (
            Win,
            "votes >= len(rf.peers)/2",
            "votes >= len(rf.peers)/2",
            "count the node itself?",
        ),
        (Win, "vots>1", "vots", "did you mean “votes”?"),
        (
            Accept,
            "self.log[prevLogIndex-1].term > 0",
            "self.log[prevLogIndex-1].term",
            "log starts",
        ),
        (Accept, "args.Entries == nil", "args.Entries", "does not know"),
        (
            Follow,
            "min(commit_index, self.last_index)",
            "commit_index",
            "the message’s value or",
        ),
        (
            Vote,
            "if rf.term > 1 && rf.term {",
            "rf.term",
            "is a number, but true or false",
        ),
        (Vote, "if (rf.term > 1 {", "", "“)” is missing at the end"),
    ] {
        let error = Expression::from_typed(rule, typed).unwrap_err();
        assert_eq!(&typed[error.span.clone()], marked, "{typed}");
        assert!(error.to_string().contains(says), "{typed}: {error}");
    }
}

#[test]
fn translation_that_a_link_could_not_hold_is_too_long() {
    let typed = "r.term+".repeat(50) + "1>0";
    let error = Expression::from_typed(RuleName::Win, &typed).unwrap_err();
    assert_eq!(error.problem, Problem::TooLong);
}

#[test]
fn stored_text_keeps_its_meaning_and_tells_how_it_is_read() {
    use RuleName::{Commit, NewTerm, Vote};
    for (rule, stored, meaning) in [
        (NewTerm, "term > self.term", "term > term"),
        (
            Vote,
            "args.LastLogTerm > rf.lastLogTerm",
            "lastLogTerm > lastLogTerm",
        ),
        (
            Vote,
            "self.log[-1].Term == nil && True",
            "log[-1].term == none && true",
        ),
        (Commit, "n > nodes // 2", "N > nodes // 2"),
    ] {
        let [stored, ours] = [stored, meaning].map(|text| Expression::parse(rule, text).unwrap());
        assert!(stored.is_same_as(&ours), "{meaning}");
        assert_eq!(
            (stored.read_as().as_deref(), ours.read_as()),
            (Some(meaning), None)
        );
    }
}

fn check_any_text(rule: RuleName, typed: &str) {
    match Expression::from_typed(rule, typed) {
        Ok(read) => {
            assert_eq!(
                Expression::parse(rule, read.text()).as_ref(),
                Ok(&read),
                "{typed}"
            );
            assert_eq!(
                Expression::from_typed(rule, read.text()).as_ref(),
                Ok(&read),
                "{typed}"
            );
            assert_eq!(read.read_as(), None, "{typed}");
        }
        Err(error) => assert!(typed.get(error.span).is_some(), "{typed}"),
    }
}

#[test]
fn condition_that_is_cut_anywhere_is_stored_as_read_or_marked() {
    for (rule, typed, _) in conditions() {
        for cut in 0..=typed.len() {
            check_any_text(rule, &typed[..cut]);
            check_any_text(rule, &typed[cut..]);
        }
    }
}

proptest! {
    #[test]
    fn any_text_is_stored_as_read_or_marked(
        typed in r#"(rf\.|args\.|log|len\(|[tT]erm|votedFor|-1|if |n|[\[\]().,"'=!>{ _1ä≥🙂²]){0,16}"#,
    ) {
        for rule in RuleName::ALL {
            check_any_text(rule, &typed);
        }
    }
}
