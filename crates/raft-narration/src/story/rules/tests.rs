//! Tests that the values of a rule never contradict what the node has done.

use super::prepared::PREPARED_EDITS;
use super::*;
use raft_sim::edits::Expression;
use raft_sim::raft::RoleReason;
use raft_sim::{Action, NodeId, Settings, generate};
use std::collections::BTreeSet;

/// What the event shows the rule to have decided. `None` if the event does not show it.
fn shown_result(record: &Record) -> Option<Value> {
    let EventKind::Node(event) = &record.what else {
        return None;
    };
    Some(match event {
        Event::Committed { upto, .. } if rule_behind(record) == Some(RuleName::Follow) => (*upto).into(),
        Event::VoteRefused { .. }
        | Event::AppendRefused { .. }
        | Event::MessageDropped { .. }
        | Event::CommitHeldBack { .. } => Value::Bool(false),
        Event::VoteCounted { .. } | Event::Matched { .. } => return None,
        _ => Value::Bool(true),
    })
}

#[test]
fn text_of_the_paper_gives_each_decision_unless_a_note_says_why_not() {
    let mut seen = BTreeSet::new();
    for number in 0..40 {
        let run = generate::varied(number);
        let records = run
            .cluster()
            .journal()
            .iter()
            .filter(|record| rule_behind(record).is_some());
        let mut kinds = Vec::new();
        for record in records {
            let Some(shown) = shown_result(record) else {
                continue;
            };
            let kind = (rule_behind(record), shown.is_true());
            if kinds.iter().filter(|other| **other == kind).count() >= 4 {
                continue;
            }
            kinds.push(kind);
            let reading = Reading::of(&run, record.id).unwrap();
            let Some(decision) = reading.decision.filter(|_| reading.note.is_empty()) else {
                assert_ne!(reading.note, "", "{number}: {record:?}");
                continue;
            };
            assert_eq!(
                Expression::of_paper(decision.rule).evaluate(&decision.inputs),
                shown,
                "{number}: {record:?}"
            );
            seen.insert(kind);
        }
    }
    // Yes and no of `vote` and `accept`, and at least one result of each other rule.
    assert!(seen.len() >= 9, "{seen:?}");
}

#[test]
fn sentence_about_a_candidate_opens_the_vote_for_it() {
    let mut run = Run::new(
        Settings {
            pre_vote: false,
            ..Settings::plain()
        },
        7,
    )
    .unwrap();
    let start = run.act(Action::TimeOut { node: NodeId(2) }).unwrap();
    let is_start = |record: &&Record| {
        matches!(
            record.what,
            EventKind::Node(Event::RoleChanged {
                why: RoleReason::Asked,
                ..
            })
        )
    };
    let event = run.cluster().journal().since(start).find(is_start).unwrap().id;
    assert_eq!(
        told_by(run.cluster().journal(), event),
        Some((RuleName::Vote, None))
    );
    run.advance_to(Instant(140_000));
    let (_, vote) = told_by(run.cluster().journal(), event).unwrap();
    let reading = Reading::of(&run, vote.unwrap()).unwrap();
    assert!(reading.title.ends_with(" votes for B in term 1"), "{reading:?}");
    let rows = clause_rows(
        run.cluster(),
        &Expression::of_paper(RuleName::Vote),
        reading.decision.as_ref(),
    );
    let values: Vec<_> = rows.into_iter().map(|row| row.evaluated.unwrap().0).collect();
    assert_eq!(
        values,
        [
            "1 >= 1",
            "none == none or none == B",
            "0 > 0 or 0 == 0 and 0 >= 0"
        ]
    );
}

#[test]
fn each_rule_has_two_or_three_prepared_edits_that_change_it() {
    for rule in RuleName::ALL {
        let edits = PREPARED_EDITS.iter().filter(|edit| edit.rule == rule);
        assert!((2..=3).contains(&edits.clone().count()));
        for edit in edits {
            assert!(
                !Expression::parse(rule, &edit.text())
                    .unwrap()
                    .is_same_as(&Expression::of_paper(rule))
            );
        }
    }
}
