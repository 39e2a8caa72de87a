//! The wrong rules that learners commonly follow. They choose questions and explain answers, but mark none.

use super::plan::Kind;
use super::question::{Question, indexes, on_nodes};
use super::situation::Delivery;
use raft_narration::story::safe::rank;
use raft_sim::edits::{Name, Value};
use raft_sim::given::Row;
use raft_sim::{Index, Observed};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mistake {
    LongestLog,
    SecondVote,
    OnlyBetterLog,
    OnlyBestLog,
    IndexSuffices,
    OnlyAtEnd,
    AnyLeader,
    DeletesAll,
    KeepsRest,
    AnyMajority,
    NeedsAll,
    ForgetsOwnCopy,
}

impl Mistake {
    /// The more often a mistake is listed, the more questions it gets.
    pub(super) const fn of(kind: Kind) -> &'static [Self] {
        match kind {
            Kind::Vote => &[
                Self::LongestLog,
                Self::LongestLog,
                Self::LongestLog,
                Self::SecondVote,
                Self::OnlyBetterLog,
            ],
            Kind::Accept => &[
                Self::IndexSuffices,
                Self::IndexSuffices,
                Self::OnlyAtEnd,
                Self::OnlyAtEnd,
                Self::AnyLeader,
            ],
            Kind::Delete => &[Self::DeletesAll, Self::KeepsRest],
            Kind::Commit => &[
                Self::AnyMajority,
                Self::AnyMajority,
                Self::ForgetsOwnCopy,
                Self::NeedsAll,
            ],
            Kind::Winners => &[Self::LongestLog, Self::LongestLog, Self::OnlyBestLog],
            Kind::Safe => &[Self::AnyMajority, Self::AnyMajority, Self::NeedsAll],
        }
    }

    /// Returns the answer of somebody who follows this rule.
    pub(super) fn answer(self, question: &Question) -> u64 {
        match (&question.delivery, question.kind) {
            (None, _) => self.examine(question),
            (Some(delivery), Kind::Vote) => self.vote(delivery).into(),
            (Some(delivery), Kind::Commit) => self.commit(question, delivery),
            (Some(delivery), _) => self.append(question, delivery),
        }
    }

    fn vote(self, delivery: &Delivery) -> bool {
        let number = |name| delivery.number(name);
        let theirs = (number(Name::LastLogTerm), number(Name::LastLogIndex));
        let ours = (number(Name::MyLastLogTerm), number(Name::MyLastLogIndex));
        let may_vote =
            self == Self::SecondVote || delivery.decisions[0].inputs.get(Name::VotedFor) == Value::None;
        let is_good_enough = match self {
            Self::LongestLog => theirs.1 >= ours.1,
            Self::OnlyBetterLog => theirs > ours,
            _ => theirs >= ours,
        };
        number(Name::Term) >= number(Name::CurrentTerm) && may_vote && is_good_enough
    }

    fn append(self, question: &Question, delivery: &Delivery) -> u64 {
        let number = |name| delivery.number(name);
        let (previous, last, right) = (
            number(Name::PrevLogIndex),
            number(Name::MyLastLogIndex),
            question.right,
        );
        let own = question.run.cluster().entry(delivery.to, Index(previous));
        match self {
            Self::IndexSuffices => {
                (number(Name::Term) >= number(Name::CurrentTerm) && previous <= last).into()
            }
            Self::OnlyAtEnd => (right == 1 && previous == last).into(),
            Self::AnyLeader => own
                .is_some_and(|own| own.id.term.0 == number(Name::PrevLogTerm))
                .into(),
            Self::DeletesAll => indexes(previous + 1, last),
            _ => right & indexes(1, previous + number(Name::Entries)),
        }
    }

    fn commit(self, question: &Question, delivery: &Delivery) -> u64 {
        let (nodes, commit) = (question.table.rows().len(), delivery.number(Name::CommitIndex));
        let followers = match self {
            Self::AnyMajority => nodes / 2,
            Self::ForgetsOwnCopy => nodes / 2 + 1,
            _ => nodes - 1,
        };
        let is_enough = |index: &u64| {
            let entry = question.run.cluster().entry(delivery.to, Index(*index));
            let is_own = entry.is_some_and(|entry| entry.id.term == delivery.message.term);
            let copies = question
                .match_indexes
                .iter()
                .filter(|(_, matched)| matched >= index)
                .count();
            copies >= followers && (is_own || self == Self::AnyMajority)
        };
        question
            .options
            .iter()
            .copied()
            .rfind(is_enough)
            .unwrap_or(commit)
    }

    fn examine(self, question: &Question) -> u64 {
        let (table, rows) = (&question.table, question.table.rows());
        let winners = |wins: &dyn Fn(&Row) -> bool| {
            table
                .nodes()
                .filter(|(_, row)| wins(row))
                .map(|(node, _)| 1 << node.0)
                .sum()
        };
        let log = &rows[question.node.0 as usize - 1].terms;
        match self {
            Self::LongestLog => winners(&|row| {
                rows.iter()
                    .filter(|other| other.terms.len() <= row.terms.len())
                    .count()
                    > rows.len() / 2
            }),
            Self::OnlyBestLog => winners(&|row| rows.iter().all(|other| rank(other) <= rank(row))),
            Self::AnyMajority => on_nodes(table, log, rows.len() / 2 + 1),
            _ => on_nodes(table, log, rows.len()),
        }
    }
}
