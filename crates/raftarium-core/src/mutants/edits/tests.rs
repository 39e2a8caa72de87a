//! Tests of the language of rules. raft-sim tests what nodes do with them.

use super::decision::Scope;
use super::*;
use crate::{Index, Log, LogId, NodeId, Payload, Term};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

/// A node with the log 1 1 3, for which every number is 2.
struct Twos;

impl Scope for Twos {
    fn value_of(&self, name: Name) -> Value {
        match name {
            Name::VotedFor => Value::None,
            Name::CandidateId => Value::Node(NodeId(1)),
            _ => Value::Number(2),
        }
    }

    fn term_at(&self, _: Index) -> Option<Term> {
        None
    }
}

fn inputs(rule: RuleName) -> Inputs {
    let mut log = Log::after(LogId::ZERO);
    for term in [1, 1, 3] {
        log.push(Term(term), Payload::Blank);
    }
    Inputs::record(rule, &Twos, &log)
}

fn parsed(rule: RuleName, text: &str) -> Expression {
    Expression::parse(rule, text).unwrap_or_else(|error| panic!("{text}: {error}"))
}

#[test]
fn texts_of_the_paper_parse_and_are_no_edits() {
    let mut rules = EditedRules::default();
    for rule in RuleName::ALL {
        rules.set(parsed(rule, rule.paper_text()));
    }
    assert!(!rules.departs_from_paper());
    rules.set(parsed(RuleName::Win, "votes > 1"));
    rules.set(parsed(RuleName::Win, "(votes) > (nodes/2)"));
    assert_eq!((rules.edits().count(), rules.departs_from_paper()), (0, true));
}

#[test]
fn spellings_of_go_and_python_give_the_same_rule() {
    for text in [
        "args.Term >= rf.currentTerm && (rf.votedFor == -1 || rf.votedFor == args.CandidateId) &&\n\t(args.LastLogTerm > \
         myLastLogTerm || args.LastLogTerm == myLastLogTerm && args.LastLogIndex >= myLastLogIndex)",
        "term ≥ self.current_term and (self.voted_for is None or self.voted_for == candidate_id) and (last_log_term > \
         my_last_log_term or (last_log_term == my_last_log_term and last_log_index >= my_last_log_index))",
    ] {
        assert!(
            parsed(RuleName::Vote, text).is_same_as(&Expression::of_paper(RuleName::Vote)),
            "{text}"
        );
    }
    let commit = parsed(
        RuleName::Commit,
        "copies > nodes // 2 && rf.log[n].Term == rf.currentTerm",
    );
    assert!(commit.is_same_as(&Expression::of_paper(RuleName::Commit)));
}

#[test]
fn expressions_have_the_usual_precedence_and_no_value_fails() {
    for text in [
        "1 + 2 * 3 == 7 and 7 - 2 - 1 == 4 and 7 / 2 == 3 and -term + 5 == 3",
        "true or false and false",
        "not 1 == 2 and !(2 < 1) and votedFor is not candidateId",
        "min(term, 1) == 1 and max(term, 1) == 2",
        "log[0].term == 0 and log[2].term == 1 and log[term + 1].term == 3",
        "log[4].term == none and log[-1].term == none and log[log[9].term].term == none",
        "1 / 0 == none and log[4].term + 1 == none and not log[4].term < 1 and not log[4].term >= 1",
        "9223372036854775807 * 2 > 0 and (-9223372036854775807 - 9) / -1 == none",
    ] {
        assert_eq!(
            parsed(RuleName::Vote, text).evaluate(&inputs(RuleName::Vote)),
            Value::Bool(true),
            "{text}"
        );
    }
}

#[test]
fn mistake_is_marked_and_explained() {
    for (text, marked, says) in [
        ("", "", "a name or a number is missing at the end"),
        ("term >= currentTrm", "currentTrm", "did you mean “currentTerm”?"),
        ("term = 1", "=", "did you mean “==”?"),
        ("term => 1", "=>", "did you mean “>=”?"),
        ("len(log) > 1", "len", "did you mean “myLastLogIndex”?"),
        ("votes > 1", "votes", "this rule does not know “votes”"),
        ("term > 1 term > 2", "term", "cannot stand here"),
        ("1 < term < 3", "<", "cannot stand here"),
        ("(term > 1", "", "“)” is missing at the end"),
        ("log[1] == 1", "==", "“.term” is missing before “==”"),
        ("term + 1", "term + 1", "is a number, but true or false is needed"),
        ("term > 1 and 5", "5", "is a number, but true or false is needed"),
        ("votedFor == 1", "1", "is a number, but a node is needed"),
        (
            "term > 99999999999999999999",
            "99999999999999999999",
            "is too large",
        ),
        ("term > \u{1b}[2J", "\u{1b}", "does not know “\u{fffd}”"),
        ("ä🙂", "ä", "does not know “ä”"),
    ] {
        let error = Expression::parse(RuleName::Vote, text).unwrap_err();
        assert_eq!(&text[error.span.clone()], marked, "{text}");
        assert!(error.to_string().contains(says), "{text}: {error}");
    }
}

#[test]
fn length_and_depth_are_limited() {
    let problem = |text: &str| {
        Expression::parse(RuleName::Win, text)
            .err()
            .map(|error| error.problem)
    };
    let nested = |depth| format!("{}true{}", "(".repeat(depth), ")".repeat(depth));
    assert_eq!(problem(&nested(Expression::DEPTH_MAX)), None);
    assert_eq!(
        problem(&nested(Expression::DEPTH_MAX + 1)),
        Some(Problem::TooDeep)
    );
    assert_eq!(problem(&("!".repeat(300) + "true")), Some(Problem::TooDeep));
    assert_eq!(problem(&("1+".repeat(198) + "1>10")), None);
    assert_eq!(problem(&("1+".repeat(198) + "1>100")), Some(Problem::TooLong));
}

#[test]
fn clauses_are_the_outermost_conditions_with_their_values() {
    let shown = |text| -> Vec<String> {
        let (expression, inputs) = (parsed(RuleName::Vote, text), inputs(RuleName::Vote));
        let write = |_: &str, value: Value| value.number().map_or("none".into(), |number| number.to_string());
        let clauses = expression.clauses();
        let row = |clause: &Clause<'_>| format!("{} {}", clause.joiner, clause.with_values(&inputs, &write));
        clauses.iter().map(row).collect()
    };
    assert_eq!(
        shown("(term > 1 && term < 3) && log[term + 1].term == -nodes and (votedFor == nil || false)"),
        [" (2 > 1 && 2 < 3)", "&& 3 == -2", "and (none == nil || false)"]
    );
    assert_eq!(
        shown("term > 1 or term > 2 and true"),
        [" 2 > 1", "or 2 > 2 and true"]
    );
}
