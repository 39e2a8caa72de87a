//! The grounds for refusing a vote that the story tells apart.

use raft_sim::raft::VoteRefusal;
use raft_sim::{NodeId, Term};

/// Voters with the same ground share a sentence.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ground {
    LogBehind,
    EditedRule,
    VotedFor(NodeId),
    HasLeader(NodeId),
    InTerm(Term),
    TooEarly,
    Other,
}

impl Ground {
    pub(super) fn of(why: VoteRefusal) -> Self {
        match why {
            // With a switch off, a voter can refuse a log that is not behind.
            VoteRefusal::LogBehind { theirs, ours } if theirs < ours => Self::LogBehind,
            VoteRefusal::EditedRule => Self::EditedRule,
            VoteRefusal::AlreadyVoted { vote } => Self::VotedFor(vote),
            VoteRefusal::LeaderKnown { leader } | VoteRefusal::HearsLeader { leader, .. } => {
                Self::HasLeader(leader)
            }
            VoteRefusal::TermOver { ours } => Self::InTerm(ours),
            VoteRefusal::JustStarted { .. } | VoteRefusal::Promised { .. } => Self::TooEarly,
            _ => Self::Other,
        }
    }
}
