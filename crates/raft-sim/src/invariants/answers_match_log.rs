//! Checks linearizability (§8: "each operation appears to execute instantaneously, exactly once, at some
//! point between its invocation and its response") with the help of the log. A command takes effect at its
//! entry, and a read just after the last entry that the answering node had applied. An answer is correct if
//! the reference state machine gives the same answer at that position. In addition, a request must take
//! effect after all requests that were answered before it was sent.
//!
//! `linearizability` checks the same without the log, and is much slower.

use super::Violation;
use super::reference_machine::{Known, Reference};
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
pub(crate) struct Witness {
    /// Latest log position on which any answer was based.
    latest: Index,
}

impl Witness {
    /// Latest log position on which any answer was based. New requests must take effect after it.
    pub(crate) const fn latest(&self) -> Index {
        self.latest
    }

    /// Checks the answer to a command. `asked` and `said` are the hashes of request and answer; `after` is
    /// the value of `latest` when the client sent the command.
    pub(crate) fn answered(
        &mut self,
        submission: SubmissionId,
        entry: LogId,
        (asked, said): (u64, u64),
        after: Index,
        reference: &Reference,
    ) -> Option<Violation> {
        let before = self.latest;
        self.latest = before.max(entry.index);
        if reference.has_forgotten(entry.index) {
            return None;
        }
        let why = match reference.row(entry.index) {
            Some(row) if row.term == entry.term => {
                if row.asked != asked {
                    WrongAnswer::NotAsked
                } else if row.said != Some(said) {
                    WrongAnswer::Answer
                } else if entry.index <= after {
                    WrongAnswer::Order
                } else {
                    return None;
                }
            }
            _ => WrongAnswer::NotCommitted,
        };
        misled(submission, entry.index, why)
    }

    /// Checks the answer to a read. The state machine that answered had applied all entries up to `upto`.
    pub(crate) fn read(
        &mut self,
        submission: SubmissionId,
        (key, answer): (&str, &Answer),
        upto: Index,
        after: Index,
        reference: &Reference,
    ) -> Option<Violation> {
        self.latest = self.latest.max(upto);
        if upto < after {
            return misled(submission, upto, WrongAnswer::Order);
        }
        let right = match (reference.value_at(key, upto), answer) {
            (Known::Forgotten, _) => true,
            (Known::Value(Some(expected)), Answer::Value { key: read, value }) => {
                read == key && *value == expected
            }
            (Known::Value(None), Answer::Missing { key: read }) => read == key,
            _ => false,
        };
        if right {
            None
        } else {
            misled(submission, upto, WrongAnswer::Value)
        }
    }

    /// Checks an answer which says that a command will never be applied. `committed` is true if its entry was
    /// committed.
    pub(crate) fn superseded(submission: SubmissionId, entry: LogId, committed: bool) -> Option<Violation> {
        if committed {
            misled(submission, entry.index, WrongAnswer::Superseded)
        } else {
            None
        }
    }
}

const fn misled(submission: SubmissionId, index: Index, why: WrongAnswer) -> Option<Violation> {
    Some(Violation::Misled {
        submission,
        index,
        why,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::reference_machine::asked_hash;
    use crate::kv::Command;
    use raft::{Entry, Payload, Term};

    const ONE: SubmissionId = SubmissionId(1);

    fn command(text: &str) -> Vec<u8> {
        Command::parse(text).unwrap().encode()
    }

    /// Reference machine with entries 1 to 3, all of term 2.
    fn reference() -> Reference {
        let mut reference = Reference::new(false);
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
    fn heard(term: u64, index: u64, asked: &str, answer: &Answer, after: u64) -> Option<WrongAnswer> {
        let entry = LogId::new(Term(term), Index(index));
        let hashes = (asked_hash(None, &command(asked)), answer.hash());
        let mut witness = Witness::default();
        match witness.answered(ONE, entry, hashes, Index(after), &reference()) {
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
        assert_eq!(heard(2, 1, "set 5", &value("x", 5), 0), None);
        assert_eq!(heard(2, 2, "add 2", &value("x", 7), 1), None);
        assert_eq!(heard(2, 3, "set y 1", &value("y", 1), 2), None);
    }

    #[test]
    fn wrong_answers_to_commands_are_reported() {
        let seven = value("x", 7);
        assert_eq!(heard(2, 2, "add 2", &value("x", 9), 1), Some(WrongAnswer::Answer));
        assert_eq!(heard(2, 2, "add 3", &seven, 1), Some(WrongAnswer::NotAsked));
        assert_eq!(heard(3, 2, "add 2", &seven, 1), Some(WrongAnswer::NotCommitted));
        assert_eq!(heard(2, 4, "add 2", &seven, 1), Some(WrongAnswer::NotCommitted));
        assert_eq!(heard(2, 2, "add 2", &seven, 2), Some(WrongAnswer::Order));
        assert_eq!(heard(2, 2, "add 2", &seven, 3), Some(WrongAnswer::Order));
    }

    fn read(upto: u64, key: &str, answer: &Answer, after: u64) -> Option<WrongAnswer> {
        let mut witness = Witness::default();
        match witness.read(ONE, (key, answer), Index(upto), Index(after), &reference()) {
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
        let (reference, mut witness) = (reference(), Witness::default());
        let hashes = (asked_hash(None, &command("add 2")), value("x", 7).hash());
        witness.answered(ONE, LogId::new(Term(2), Index(2)), hashes, Index(0), &reference);
        assert_eq!(witness.latest(), Index(2));
        let answer = value("x", 5);
        witness.read(ONE, ("x", &answer), Index(1), Index(0), &reference);
        assert_eq!(witness.latest(), Index(2));
        witness.read(ONE, ("y", &value("y", 1)), Index(3), Index(0), &reference);
        assert_eq!(witness.latest(), Index(3));
        witness.answered(ONE, LogId::new(Term(2), Index(2)), hashes, Index(0), &reference);
        assert_eq!(witness.latest(), Index(3));
    }

    #[test]
    fn command_reported_as_superseded_must_not_be_committed() {
        let entry = LogId::new(Term(2), Index(3));
        assert_eq!(Witness::superseded(ONE, entry, false), None);
        let broken = misled(ONE, Index(3), WrongAnswer::Superseded);
        assert_eq!(Witness::superseded(ONE, entry, true), broken);
    }
}
