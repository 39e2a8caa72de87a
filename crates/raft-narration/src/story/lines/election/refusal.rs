//! The grounds for refusing a vote that the story tells apart.

use super::Refusal;
use raft_sim::raft::VoteRefusal;
use raft_sim::{NodeId, Term};

/// Voters with the same ground share a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Refusals {
    pub(super) voters: Vec<NodeId>,
    pub(super) ground: Ground,
}

impl Refusals {
    pub(super) fn like(one: &Refusal, voters: Vec<NodeId>) -> Self {
        let ground = Ground::of(one);
        Self { voters, ground }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ground {
    LogBehind { candidate: NodeId },
    EditedRule { candidate: NodeId },
    VotedFor(NodeId),
    HasLeader(NodeId),
    InTerm(Term),
    TooEarly,
    Other,
}

impl Ground {
    pub(super) fn of(refusal: &Refusal) -> Self {
        let candidate = refusal.candidate;
        match refusal.why {
            // With a switch off, a voter can refuse a log that is not behind.
            VoteRefusal::LogBehind { theirs, ours } if theirs < ours => Self::LogBehind { candidate },
            VoteRefusal::EditedRule => Self::EditedRule { candidate },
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
