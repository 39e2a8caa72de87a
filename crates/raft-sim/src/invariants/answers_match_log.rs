//! Checks linearizability (§8: "each operation appears to execute instantaneously, exactly once, at some
//! point between its invocation and its response") with the help of the log. A command takes effect at its
//! entry, and a read just after the last entry that the answering node had applied. An answer is correct if
//! the reference state machine gives the same answer at that position. In addition, a request must take
//! effect after all requests that were answered before it was sent.
//!
//! `linearizability` checks the same without the log, and is much slower.

use super::Violation;
use super::reference_machine::{ReferenceMachine, ValueLookup};
use crate::id::SubmissionId;
use crate::kv::Answer;
use raft::{Index, LogId};
use serde::Serialize;

/// The reason why an answer to a client is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum WrongAnswer {
    /// The entry named in the answer was never committed.
    NotCommitted,
    /// The entry named in the answer does not contain the client's command.
    NotAsked,
    /// A correct state machine gives a different answer to the command.
    Answer,
    /// The key had a different value at the log position that the read is based on.
    Value,
    /// The answer is based on an older state than an answer that the client had received before it sent this
    /// request.
    Order,
    /// The client was informed that the command would never be applied, but it was committed.
    Superseded,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct AnswerChecker {
    /// Latest log position on which any answer was based.
    latest: Index,
}

impl AnswerChecker {
    /// Latest log position on which any answer was based. New requests must take effect after it.
    pub(crate) const fn latest(&self) -> Index {
        self.latest
    }

    /// Checks the answer to a command. `command_hash` and `answer_hash` are the hashes of request and answer;
    /// `after` is the value of `latest` when the client sent the command.
    pub(crate) fn answered(
        &mut self,
        submission: SubmissionId,
        entry: LogId,
        (command_hash, answer_hash): (u64, u64),
        after: Index,
        reference: &ReferenceMachine,
    ) -> Option<Violation> {
        let before = self.latest;
        self.latest = before.max(entry.index);
        if reference.has_forgotten(entry.index) {
            return None;
        }
        let why = match reference.row(entry.index) {
            Some(row) if row.term == entry.term => {
                if row.command_hash != command_hash {
                    WrongAnswer::NotAsked
                } else if row.answer_hash != Some(answer_hash) {
                    WrongAnswer::Answer
                } else if entry.index <= after {
                    WrongAnswer::Order
                } else {
                    return None;
                }
            }
            _ => WrongAnswer::NotCommitted,
        };
        wrong_answer(submission, entry.index, why)
    }

    /// Checks the answer to a read. The state machine that answered had applied all entries up to `upto`.
    pub(crate) fn read(
        &mut self,
        submission: SubmissionId,
        (key, answer): (&str, &Answer),
        upto: Index,
        after: Index,
        reference: &ReferenceMachine,
    ) -> Option<Violation> {
        self.latest = self.latest.max(upto);
        if upto < after {
            return wrong_answer(submission, upto, WrongAnswer::Order);
        }
        let right = match (reference.value_at(key, upto), answer) {
            (ValueLookup::Forgotten, _) => true,
            (ValueLookup::Value(Some(expected)), Answer::Value { key: read, value }) => {
                read == key && *value == expected
            }
            (ValueLookup::Value(None), Answer::Missing { key: read }) => read == key,
            _ => false,
        };
        if right {
            None
        } else {
            wrong_answer(submission, upto, WrongAnswer::Value)
        }
    }

    /// Checks an answer which says that a command will never be applied. `committed` is true if its entry was
    /// committed.
    pub(crate) fn superseded(submission: SubmissionId, entry: LogId, committed: bool) -> Option<Violation> {
        if committed {
            wrong_answer(submission, entry.index, WrongAnswer::Superseded)
        } else {
            None
        }
    }
}

const fn wrong_answer(submission: SubmissionId, index: Index, why: WrongAnswer) -> Option<Violation> {
    Some(Violation::Misled {
        submission,
        index,
        why,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::reference_machine::hash_command;
    use crate::kv::Command;
    use raft::{Entry, Payload, Term};

    const ONE: SubmissionId = SubmissionId(1);

    fn command(text: &str) -> Vec<u8> {
        Command::parse(text).unwrap().encode()
    }

    /// Reference machine with entries 1 to 3, all of term 2.
    fn reference() -> ReferenceMachine {
        let mut reference = ReferenceMachine::new(false);
        for (index, text) in (1..).zip(["set 5", "add 2", "set y 1"]) {
            reference.take(
                Entry {
                    id: LogId::new(Term(2), Index(index)),
                    payload: Payload::Command(&command(text)),
                },
                true,
            );
        }
        reference
    }

    fn value(key: &str, value: i64) -> Answer {
        let key = key.into();
        Answer::Value { key, value }
    }

    /// Reason why the answer to a command is wrong; `None` if it is correct.
    fn check_answer(term: u64, index: u64, text: &str, answer: &Answer, after: u64) -> Option<WrongAnswer> {
        let entry = LogId::new(Term(term), Index(index));
        let hashes = (hash_command(None, &command(text)), answer.hash());
        let mut answer_checker = AnswerChecker::default();
        match answer_checker.answered(ONE, entry, hashes, Index(after), &reference()) {
            None => None,
            Some(Violation::Misled {
                submission: ONE,
                index: reported,
                why,
            }) if reported.0 == index => Some(why),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn answer_that_matches_the_reference_machine_is_accepted() {
        assert_eq!(check_answer(2, 1, "set 5", &value("x", 5), 0), None);
        assert_eq!(check_answer(2, 2, "add 2", &value("x", 7), 1), None);
        assert_eq!(check_answer(2, 3, "set y 1", &value("y", 1), 2), None);
    }

    #[test]
    fn wrong_answers_to_commands_are_reported() {
        let seven = value("x", 7);
        assert_eq!(
            check_answer(2, 2, "add 2", &value("x", 9), 1),
            Some(WrongAnswer::Answer)
        );
        assert_eq!(
            check_answer(2, 2, "add 3", &seven, 1),
            Some(WrongAnswer::NotAsked)
        );
        assert_eq!(
            check_answer(3, 2, "add 2", &seven, 1),
            Some(WrongAnswer::NotCommitted)
        );
        assert_eq!(
            check_answer(2, 4, "add 2", &seven, 1),
            Some(WrongAnswer::NotCommitted)
        );
        assert_eq!(check_answer(2, 2, "add 2", &seven, 2), Some(WrongAnswer::Order));
        assert_eq!(check_answer(2, 2, "add 2", &seven, 3), Some(WrongAnswer::Order));
    }

    fn read(upto: u64, key: &str, answer: &Answer, after: u64) -> Option<WrongAnswer> {
        let mut answer_checker = AnswerChecker::default();
        match answer_checker.read(ONE, (key, answer), Index(upto), Index(after), &reference()) {
            None => None,
            Some(Violation::Misled {
                submission: ONE,
                index,
                why,
            }) if index.0 == upto => Some(why),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn wrong_and_stale_reads_are_reported() {
        let missing = |key: &str| Answer::Missing { key: key.into() };
        assert_eq!(read(1, "x", &value("x", 5), 1), None);
        assert_eq!(read(2, "x", &value("x", 7), 0), None);
        assert_eq!(read(2, "y", &missing("y"), 0), None);
        assert_eq!(read(0, "x", &missing("x"), 0), None);
        assert_eq!(read(1, "x", &value("x", 5), 2), Some(WrongAnswer::Order));
        assert_eq!(read(2, "x", &value("x", 5), 0), Some(WrongAnswer::Value));
        assert_eq!(read(2, "x", &missing("x"), 0), Some(WrongAnswer::Value));
        assert_eq!(read(2, "y", &value("y", 1), 0), Some(WrongAnswer::Value));
        assert_eq!(read(2, "x", &value("y", 7), 0), Some(WrongAnswer::Value));
        assert_eq!(read(2, "y", &missing("x"), 0), Some(WrongAnswer::Value));
        assert_eq!(read(4, "y", &value("y", 1), 0), Some(WrongAnswer::Value));
    }

    /// A new request must take effect after every entry on which an earlier answer was based.
    #[test]
    fn checker_remembers_highest_log_index_of_all_answers() {
        let (reference, mut answer_checker) = (reference(), AnswerChecker::default());
        let hashes = (hash_command(None, &command("add 2")), value("x", 7).hash());
        answer_checker.answered(ONE, LogId::new(Term(2), Index(2)), hashes, Index(0), &reference);
        assert_eq!(answer_checker.latest(), Index(2));
        let answer = value("x", 5);
        answer_checker.read(ONE, ("x", &answer), Index(1), Index(0), &reference);
        assert_eq!(answer_checker.latest(), Index(2));
        answer_checker.read(ONE, ("y", &value("y", 1)), Index(3), Index(0), &reference);
        assert_eq!(answer_checker.latest(), Index(3));
        answer_checker.answered(ONE, LogId::new(Term(2), Index(2)), hashes, Index(0), &reference);
        assert_eq!(answer_checker.latest(), Index(3));
    }

    #[test]
    fn command_reported_as_superseded_must_not_be_committed() {
        let entry = LogId::new(Term(2), Index(3));
        assert_eq!(AnswerChecker::superseded(ONE, entry, false), None);
        let broken = wrong_answer(ONE, Index(3), WrongAnswer::Superseded);
        assert_eq!(AnswerChecker::superseded(ONE, entry, true), broken);
    }
}
