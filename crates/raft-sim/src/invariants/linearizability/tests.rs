//! Tests of the linearizability check: histories with a known result, and small random histories whose result
//! is compared with that of a brute-force search.

use super::model::{Op, OpResult};
use super::search::{SearchResult, TimedOp, search};
use super::*;
use crate::cluster::journal::{AskReason, Causes, EventKind, Record};
use crate::id::EventId;
use proptest::prelude::*;
use raft::{Index, Instant, LogId, NodeId, Term};

/// Parses a history of client requests. `1 set 5` sends request 1, `1: x = 5` is its answer, and `1 never`
/// informs the client that the request will never take effect.
fn history(lines: &[&str]) -> History {
    let mut history = History::default();
    for line in lines {
        let (number, rest) = line.split_at(line.find([' ', ':']).unwrap());
        let request = SubmissionId(number.parse().unwrap());
        if rest == " never" {
            history.never(request);
        } else if let Some(answer) = rest.strip_prefix(": ") {
            history.returned(request, answer_of(answer));
        } else {
            history.called(request, ClientRequest::parse(rest).unwrap());
        }
    }
    history
}

fn answer_of(text: &str) -> Answer {
    let words: Vec<_> = text.split_whitespace().collect();
    let number = |text: &str| text.parse().unwrap();
    match words.as_slice() {
        [key, "=", value] => Answer::Value {
            key: (*key).into(),
            value: number(value),
        },
        [key, "missing"] => Answer::Missing { key: (*key).into() },
        [key, "deleted"] => Answer::Deleted {
            key: (*key).into(),
            existed: true,
        },
        [key, "stays", value] => Answer::Unequal {
            key: (*key).into(),
            value: number(value),
        },
        [key, "overflows", value] => Answer::Overflow {
            key: (*key).into(),
            value: number(value),
        },
        other => panic!("{other:?}"),
    }
}

fn verdict(lines: &[&str]) -> LinearizabilityOutcome {
    check(&history(lines), BUDGET)
}

#[track_caller]
fn assert_linearizable(lines: &[&str]) {
    assert_eq!(verdict(lines), LinearizabilityOutcome::Held);
}

#[track_caller]
fn assert_not_linearizable(lines: &[&str], key: &str, request: u64) {
    let expected = LinearizabilityOutcome::Broken {
        key: key.into(),
        request: SubmissionId(request),
    };
    assert_eq!(verdict(lines), expected);
}

#[test]
fn sequential_history_is_linearizable() {
    assert_linearizable(&[]);
    assert_linearizable(&[
        "1 set 5",
        "1: x = 5",
        "2 get",
        "2: x = 5",
        "3 delete",
        "3: x deleted",
        "4 get",
        "4: x missing",
    ]);
}

#[test]
fn overlapping_requests_may_take_effect_in_either_order() {
    for read in ["3: x = 1", "3: x = 2"] {
        assert_linearizable(&["1 set 1", "2 set 2", "1: x = 1", "2: x = 2", "3 get", read]);
    }
    assert_linearizable(&["1 get", "2 set 5", "2: x = 5", "1: x missing"]);
    assert_linearizable(&["1 get", "2 set 5", "2: x = 5", "1: x = 5"]);
}

#[test]
fn stale_read_is_reported() {
    assert_not_linearizable(
        &["1 set 1", "1: x = 1", "2 set 2", "2: x = 2", "3 get", "3: x = 1"],
        "x",
        3,
    );
    assert_not_linearizable(&["1 set 1", "1: x = 1", "2 get", "2: x missing"], "x", 2);
}

#[test]
fn read_older_than_a_previous_read_is_reported() {
    assert_not_linearizable(
        &[
            "1 set 1",
            "2 get",
            "2: x = 1",
            "3 get",
            "3: x missing",
            "1: x = 1",
        ],
        "x",
        3,
    );
}

#[test]
fn lost_update_is_reported() {
    assert_not_linearizable(&["1 add 1", "2 add 1", "1: x = 1", "2: x = 1"], "x", 2);
    assert_not_linearizable(
        &["1 add 1", "1: x = 1", "2 add 1", "2: x = 2", "3 get", "3: x = 1"],
        "x",
        3,
    );
}

#[test]
fn command_that_takes_effect_twice_is_reported() {
    assert_not_linearizable(&["1 add 1", "1: x = 1", "2 get", "2: x = 2"], "x", 2);
    assert_not_linearizable(&["1 set 5", "1: x = 5", "2 cas 5 7", "2: x stays 7"], "x", 2);
}

#[test]
fn value_that_was_never_written_is_reported() {
    assert_not_linearizable(&["1 get", "1: x = 9"], "x", 1);
    assert_not_linearizable(&["1 set 5", "1: x = 5", "2 get", "2: y = 5"], "x", 2);
}

#[test]
fn reads_that_return_values_in_reverse_order_are_reported() {
    assert_not_linearizable(
        &[
            "1 set 1", "1: x = 1", "2 set 2", "2: x = 2", "3 get", "3: x = 2", "4 get", "4: x = 1",
        ],
        "x",
        4,
    );
}

#[test]
fn two_successful_cas_with_same_old_value_are_reported() {
    assert_not_linearizable(
        &[
            "1 set 5",
            "1: x = 5",
            "2 cas 5 6",
            "3 cas 5 7",
            "2: x = 6",
            "3: x = 7",
        ],
        "x",
        3,
    );
    assert_linearizable(&[
        "1 set 5",
        "1: x = 5",
        "2 cas 5 6",
        "3 cas 5 7",
        "2: x = 6",
        "3: x stays 6",
    ]);
    assert_linearizable(&["1 cas 5 6", "1: x missing"]);
}

#[test]
fn overflowing_add_leaves_value_unchanged() {
    let most = i64::MAX;
    let set = format!("1 set {most}");
    let (first_answer, stays) = (format!("1: x = {most}"), format!("2: x overflows {most}"));
    assert_linearizable(&[
        &set,
        &first_answer,
        "2 add 1",
        &stays,
        "3 get",
        &format!("3: x = {most}"),
    ]);
}

#[test]
fn unanswered_command_may_take_effect_late_or_never() {
    assert_linearizable(&["1 set 5", "2 get", "2: x missing"]);
    assert_linearizable(&["1 set 5", "2 get", "2: x = 5"]);
    assert_linearizable(&["1 set 5", "2 get", "2: x missing", "3 get", "3: x = 5"]);
    assert_not_linearizable(&["1 set 5", "2 get", "2: x = 5", "3 get", "3: x missing"], "x", 3);
    // The command must take effect at most once.
    assert_not_linearizable(&["1 add 5", "2 get", "2: x = 5", "3 get", "3: x = 10"], "x", 3);
    // The command must not take effect before the client sends it.
    assert_not_linearizable(&["2 get", "2: x = 5", "1 set 5"], "x", 2);
}

#[test]
fn command_reported_as_never_applied_must_not_take_effect() {
    assert_not_linearizable(&["1 set 5", "1 never", "2 get", "2: x = 5"], "x", 2);
    assert_linearizable(&["1 set 5", "1 never", "2 get", "2: x missing"]);
}

#[test]
fn linearizability_of_each_key_is_checked_separately() {
    assert_linearizable(&[
        "1 set 5",
        "2 set y 7",
        "2: y = 7",
        "3 get y",
        "3: y = 7",
        "1: x = 5",
    ]);
    assert_not_linearizable(
        &[
            "1 set 5",
            "1: x = 5",
            "2 set y 7",
            "2: y = 7",
            "3 get y",
            "3: y = 8",
        ],
        "y",
        3,
    );
}

#[test]
fn linearizability_is_unknown_when_the_search_budget_is_used_up() {
    let lines = history(&["1 set 1", "1: x = 1", "2 get", "2: x = 2"]);
    assert_eq!(check(&lines, 0), LinearizabilityOutcome::Unknown);
    assert_eq!(check(&lines, 1), LinearizabilityOutcome::Unknown);
    assert_eq!(
        check(&lines, 2),
        verdict(&["1 set 1", "1: x = 1", "2 get", "2: x = 2"])
    );
    assert_eq!(check(&history(&[]), 0), LinearizabilityOutcome::Held);
    let two = history(&["1 set 1", "1: x = 1", "2 set y 1", "2: y = 1"]);
    assert_eq!(check(&two, 1), LinearizabilityOutcome::Unknown);
    assert_eq!(check(&two, 2), LinearizabilityOutcome::Held);
}

/// Twenty concurrent requests have 20! possible orders, but their answers exclude almost all of them. The
/// last answer is wrong.
#[test]
fn wrong_answer_to_concurrent_requests_is_found_in_few_steps() {
    let mut history = History::default();
    for request in 1..=20 {
        history.called(SubmissionId(request), ClientRequest::parse("add 1").unwrap());
    }
    for request in 1..=20 {
        let value = i64::try_from(request.min(19)).unwrap();
        history.returned(
            SubmissionId(request),
            Answer::Value {
                key: "x".into(),
                value,
            },
        );
    }
    let LinearizabilityOutcome::Broken { key, .. } = check(&history, 10_000) else {
        panic!("it is broken, and soon seen to be");
    };
    assert_eq!(key, "x");
}

fn record(id: u64, what: EventKind) -> Record {
    Record {
        id: EventId(id),
        at: Instant(id),
        node: None,
        what,
        causes: Causes::NONE,
    }
}

fn asked(submission: u64, attempt: u32, command: &str) -> EventKind {
    EventKind::Asked {
        submission: SubmissionId(submission),
        attempt,
        node: NodeId(1),
        command: command.into(),
        why: AskReason::Told,
    }
}

#[test]
fn request_history_is_read_from_the_journal() {
    let (entry, submission) = (LogId::new(Term(1), Index(2)), SubmissionId);
    let value = |value| Answer::Value {
        key: "x".into(),
        value,
    };
    let history_of = |records: &[EventKind]| {
        let mut history = History::default();
        for (id, what) in (0..).zip(records) {
            history.look(&record(id, what.clone()));
        }
        history
    };
    let set = [
        asked(1, 1, "register"),
        asked(2, 1, "set 5"),
        asked(2, 2, "set 5"),
        EventKind::TimerFired,
        EventKind::Answered {
            submission: submission(2),
            entry,
            answer: value(5),
        },
        asked(3, 1, "get"),
    ];
    let with = |last: EventKind| {
        let history = history_of(&[&set[..], &[last]].concat());
        assert_eq!(history.len(), 2);
        assert!(!history.is_empty());
        check(&history, BUDGET)
    };
    let read = |answer| EventKind::ReadAnswered {
        submission: submission(3),
        upto: Index(2),
        answer,
    };
    assert_eq!(with(read(value(5))), LinearizabilityOutcome::Held);
    let not_linearizable = LinearizabilityOutcome::Broken {
        key: "x".into(),
        request: submission(3),
    };
    assert_eq!(with(read(value(6))), not_linearizable);
    assert_eq!(
        with(EventKind::Unknown {
            submission: submission(3)
        }),
        LinearizabilityOutcome::Held
    );
    // A second answer is ignored. An answer to an unknown request makes the result unknown.
    let again = EventKind::Answered {
        submission: submission(2),
        entry,
        answer: value(6),
    };
    assert_eq!(with(again), LinearizabilityOutcome::Held);
    assert_eq!(
        with(EventKind::Answered {
            submission: submission(9),
            entry,
            answer: value(6)
        }),
        LinearizabilityOutcome::Unknown
    );
    let superseded = EventKind::Superseded {
        submission: submission(1),
        entry,
        by: Term(2),
    };
    let never = history_of(&[
        asked(1, 1, "set 5"),
        superseded,
        asked(2, 1, "get"),
        EventKind::ReadAnswered {
            submission: submission(2),
            upto: Index(2),
            answer: value(5),
        },
    ]);
    assert!(matches!(
        check(&never, BUDGET),
        LinearizabilityOutcome::Broken { .. }
    ));
    assert!(History::default().is_empty());
}

#[test]
fn linearizability_is_unknown_if_journal_records_are_missing() {
    let mut late = History::default();
    late.look(&record(1, asked(1, 1, "get")));
    assert_eq!(check(&late, BUDGET), LinearizabilityOutcome::Unknown);
    let mut torn = History::default();
    torn.look(&record(0, EventKind::TimerFired));
    torn.look(&record(2, EventKind::TimerFired));
    assert_eq!(check(&torn, BUDGET), LinearizabilityOutcome::Unknown);
}

#[test]
fn linearizability_model_behaves_like_the_state_machine() {
    use crate::kv::Machine;
    let asks = [
        "set 5",
        "add 2",
        "add 9223372036854775807",
        "delete",
        "cas 5 7",
        "cas 7 1",
        "get",
    ];
    for first in [None, Some("set 5"), Some("set 7")] {
        for ask in asks {
            let mut machine = Machine::default();
            if let Some(first) = first {
                machine.run(crate::kv::Command::parse(first).unwrap());
            }
            let (key, op) = ClientRequest::parse(ask)
                .map(|ask| Op::of(&ask).map(|(key, op)| (key.to_owned(), op)))
                .unwrap()
                .unwrap();
            let expected = op.apply(machine.get("x"));
            let answer = match ClientRequest::parse(ask).unwrap() {
                ClientRequest::Command(command) => machine.run(command),
                _ => machine.read(&key),
            };
            assert_eq!(
                (machine.get("x"), OpResult::of(&answer, "x")),
                expected,
                "{ask} after {first:?}"
            );
            assert_eq!(OpResult::of(&answer, "y"), OpResult::Invalid);
        }
    }
    assert_eq!(OpResult::of(&Answer::Ignored, "x"), OpResult::Invalid);
    assert_eq!(Op::of(&ClientRequest::Register), None);
}

/// Brute-force search: tries every order that the times allow, and returns `true` if one of them leads to the
/// recorded answers.
fn naive(requests: &[TimedOp], taken: &mut Vec<usize>, value: Option<i64>) -> bool {
    let missing = |position: &usize| !taken.contains(position);
    let left: Vec<_> = (0..requests.len()).filter(missing).collect();
    if left.iter().all(|position| requests[*position].returned.is_none()) {
        return true;
    }
    left.iter().any(|position| {
        let one = requests[*position];
        let overdue = left.iter().any(|other| {
            requests[*other]
                .returned
                .is_some_and(|(moment, _)| moment < one.called)
        });
        let (after, expected) = one.op.apply(value);
        let fits = one.returned.is_none_or(|(_, answer)| answer == expected);
        if overdue || !fits {
            return false;
        }
        taken.push(*position);
        let found = naive(requests, taken, after);
        taken.pop();
        found
    })
}

fn any_op() -> impl Strategy<Value = Op> {
    prop_oneof![
        (0..3_i64).prop_map(Op::Set),
        (1..3_i64).prop_map(Op::Add),
        Just(Op::Delete),
        (0..3_i64, 0..3_i64).prop_map(|(old, new)| Op::Cas { old, new }),
        Just(Op::Get),
        Just(Op::Get),
    ]
}

fn any_result() -> impl Strategy<Value = OpResult> {
    prop_oneof![
        (0..4_i64).prop_map(OpResult::Value),
        Just(OpResult::Missing),
        any::<bool>().prop_map(OpResult::Deleted),
        (0..4_i64).prop_map(OpResult::Unequal),
    ]
}

/// Up to six requests, with the answers of a state machine that ran them at random times. Some have no
/// answer, and one answer may be wrong.
fn small() -> impl Strategy<Value = Vec<TimedOp>> {
    let request = (any_op(), 0..24_u64, 0..8_u64, 0..8_u64, prop::bool::weighted(0.8));
    let wrong = prop::option::of((0..6_usize, any_result()));
    (prop::collection::vec(request, 1..7), wrong).prop_map(|(requests, wrong)| {
        // Spread the times so that no two are equal: calls have even times, returns have odd ones.
        let count = requests.len() as u64;
        let mut timed: Vec<(u64, TimedOp)> = (0..)
            .zip(requests)
            .map(|(position, (op, called, until, on, answered))| {
                let stretch = |moment: u64| (moment * count + position) * 2;
                let (happens, returns) = (stretch(called + until), stretch(called + until + on) + 1);
                let returned = answered.then_some((returns, OpResult::Invalid));
                (
                    happens,
                    TimedOp {
                        op,
                        called: stretch(called),
                        returned,
                    },
                )
            })
            .collect();
        timed.sort_by_key(|(happens, _)| *happens);
        let mut value = None;
        for (_, one) in &mut timed {
            let (after, answer) = one.op.apply(value);
            // About half of the unanswered requests take effect, too.
            if let Some((_, result)) = &mut one.returned {
                (value, *result) = (after, answer);
            } else if one.called % 4 == 0 {
                value = after;
            }
        }
        let mut timed: Vec<_> = timed.into_iter().map(|(_, one)| one).collect();
        if let Some((position, result)) = wrong
            && let Some((_, answer)) = timed.get_mut(position).and_then(|one| one.returned.as_mut())
        {
            *answer = result;
        }
        timed
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(4_000), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn linearizability_search_agrees_with_brute_force(requests in small()) {
        let expected = naive(&requests, &mut Vec::new(), None);
        let mut budget = 1_000_000;
        let found = search(&requests, &mut budget);
        prop_assert_ne!(found, SearchResult::OutOfBudget);
        prop_assert_eq!(found == SearchResult::Linearizable, expected, "{:?} {:?}", found, requests);
        if let SearchResult::NotLinearizable(position) = found {
            prop_assert!(requests[position].returned.is_some());
        }
    }
}
