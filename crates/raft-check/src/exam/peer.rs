//! A peer that the checker plays: a follower as Figure 2 describes it.

use crate::exam::script::Manner;
use crate::message::{Entry, Kind, Request, prefix, term_at};
use crate::spelling::{Case, Sample};

#[derive(Default)]
pub(super) struct Peer {
    pub(super) term: i64,
    pub(super) log: Vec<Entry>,
    pub(super) commit: i64,
    /// How it treats vote requests, and how it treats a leader's. `None` loses them.
    pub(super) votes: Option<Manner>,
    pub(super) follows: Option<Manner>,
    /// Appends that would make its log longer are lost.
    limit: Option<i64>,
    /// Replies that are delayed, with the events that they answer.
    pub(super) held: Vec<(usize, Sample)>,
}

impl Peer {
    pub(super) fn behave(&mut self, manner: Manner) {
        match manner {
            Manner::Silent => (self.votes, self.follows) = (None, None),
            Manner::Votes | Manner::VotesTwice | Manner::RefusesVotes | Manner::HoldsVotes => {
                self.votes = Some(manner);
            }
            Manner::Follows | Manner::HoldsConfirmations | Manner::HoldsReplies => {
                (self.votes, self.follows, self.limit) = (Some(Manner::Votes), Some(manner), None);
            }
            Manner::LosesBeyond(index) => self.limit = Some(index),
        }
    }

    /// Returns `None` if the request is lost.
    pub(super) fn handle(&mut self, request: &Request) -> Option<Case> {
        if request.kind == Kind::PreVote {
            return self.votes.map(|_| {
                if request.term < self.term {
                    Case::Refused
                } else {
                    Case::Accepted
                }
            });
        }
        let manner = if request.kind == Kind::Vote {
            self.votes
        } else {
            self.follows
        }?;
        if request.term < self.term {
            return Some(Case::Refused);
        }
        self.term = request.term;
        Some(match (request.kind, term_at(&self.log, request.index)) {
            (Kind::Vote, _) if manner == Manner::RefusesVotes => Case::Refused,
            (Kind::Append, None) if self.log.is_empty() => Case::EmptyLog,
            (Kind::Append, None) => Case::TooShort,
            (Kind::Append, Some(term)) if request.index > 0 && term != request.log_term => Case::Conflict,
            (Kind::Append, _) if self.limit.is_some_and(|limit| request.end() > limit) => return None,
            (Kind::Append, _) => {
                self.append(request);
                Case::Accepted
            }
            (Kind::Snapshot, term) => {
                if term != Some(request.log_term) {
                    let unknown = Entry {
                        term: request.log_term,
                        value: None,
                    };
                    self.log = vec![unknown; usize::try_from(request.index.min(1_000)).unwrap_or(0)];
                }
                Case::Accepted
            }
            _ => Case::Accepted,
        })
    }

    fn append(&mut self, request: &Request) {
        for (index, entry) in request.numbered().filter(|(index, _)| *index > 0) {
            if term_at(&self.log, index) != Some(entry.term) {
                self.log.truncate(prefix(&self.log, index - 1).len());
                self.log.push(entry);
            }
        }
        self.commit = self.commit.max(request.commit.unwrap_or(0).min(request.end()));
    }

    pub(super) fn holds(&self, kind: Kind, case: Case) -> bool {
        match kind {
            Kind::PreVote => false,
            Kind::Vote => self.votes == Some(Manner::HoldsVotes),
            _ => {
                self.follows == Some(Manner::HoldsReplies)
                    || (self.follows == Some(Manner::HoldsConfirmations) && case == Case::Accepted)
            }
        }
    }
}
