//! The RequestVote RPC at its receiver (figure 2). `role/candidate.rs` sends the requests.

use crate::mutants::deviations;
use crate::{Event, LogId, Message, Node, NodeId, Term, TimerReason, VoteRefusal};

/// The arguments of a RequestVote or a pre-vote.
#[derive(Clone, Copy)]
pub(crate) struct VoteRequest {
    /// `candidateId`.
    pub(crate) candidate: NodeId,
    /// Only a pre-vote can have a later term than the receiver, because it does not raise the receiver's term.
    pub(crate) term: Term,
    /// `lastLogTerm` and `lastLogIndex`.
    pub(crate) last: LogId,
    /// The candidate only asks if it could win (dissertation §9.6).
    pub(crate) is_pre_vote: bool,
    /// The leader has chosen the candidate as its successor (dissertation §3.10).
    is_transfer: bool,
}

impl VoteRequest {
    pub(super) const fn vote(candidate: NodeId, term: Term, last: LogId, is_transfer: bool) -> Self {
        Self {
            candidate,
            term,
            last,
            is_pre_vote: false,
            is_transfer,
        }
    }

    pub(super) const fn pre_vote(candidate: NodeId, term: Term, last: LogId) -> Self {
        Self {
            candidate,
            term,
            last,
            is_pre_vote: true,
            is_transfer: false,
        }
    }
}

impl Node {
    #[inline(never)]
    pub(super) fn on_request_vote(&mut self, request: VoteRequest) {
        let refusal = self.reason_to_refuse(request);
        // A rewritten rule is one expression for both steps.
        with_edits!(let refusal = self.edited_vote(request, refusal));
        // Leases are not in the figure.
        match refusal.or_else(|| self.lease_forbids_vote(request)) {
            Some(why) => self.refuse_vote(request, why),
            None => self.grant_vote(request),
        }
    }

    fn reason_to_refuse(&self, request: VoteRequest) -> Option<VoteRefusal> {
        // 1. Refuse if term < currentTerm (§5.1).
        if request.term < self.term {
            return Some(VoteRefusal::TermOver { ours: self.term });
        }

        // 2. Grant the vote only if votedFor is empty or this candidate (§5.2) ...
        if let Some(vote) = self.vote_for_another(request) {
            return Some(VoteRefusal::AlreadyVoted { vote });
        }
        // Not in the figure: the election is already over.
        if let Some(leader) = self.winner_of_election(request) {
            return Some(VoteRefusal::LeaderKnown { leader });
        }

        // ... and its log is at least as up-to-date (§5.4.1).
        let (theirs, ours) = (request.last, self.log.last());
        if self.is_behind(theirs, ours) {
            return Some(VoteRefusal::LogBehind { theirs, ours });
        }
        None
    }

    /// A pre-vote can ask about a later term, in which this node has not voted.
    fn vote_for_another(&self, request: VoteRequest) -> Option<NodeId> {
        if_off!(self.one_vote_per_term => return None);
        let voted_for = self.vote.filter(|_| request.term == self.term);
        voted_for.filter(|vote| *vote != request.candidate)
    }

    /// Compares the last entries of two logs: first their terms, then their indexes.
    fn is_behind(&self, theirs: LogId, ours: LogId) -> bool {
        if_off!(self.compares_logs => return deviations::is_behind(&self.config.rules, theirs, ours));
        (theirs.term, theirs.index) < (ours.term, ours.index)
    }

    /// Returns the known leader of the request's term. A candidate that already has this node's vote gets it
    /// again all the same.
    pub(crate) fn winner_of_election(&self, request: VoteRequest) -> Option<NodeId> {
        let is_new_vote = request.term == self.term && self.vote != Some(request.candidate);
        let matters = request.is_pre_vote || self.config.variant.refuses_votes_once_leader_is_known();
        self.leader().filter(|_| is_new_vote && matters)
    }

    fn lease_forbids_vote(&self, request: VoteRequest) -> Option<VoteRefusal> {
        // The leader gave up its lease before it chose a successor.
        if request.is_transfer {
            return None;
        }
        self.promise_after_restart(self.now)
            .or_else(|| self.promise_against(request.candidate, self.now))
    }
}

/// Answers.
impl Node {
    fn grant_vote(&mut self, request: VoteRequest) {
        self.report_grant(request);
        if request.is_pre_vote {
            return self.grant_pre_vote(request);
        }
        let candidate = request.candidate;
        self.vote = Some(candidate);
        self.reset_election_timer(TimerReason::GaveVote { candidate });
        self.send_when_saved(candidate, Message::RequestVoteReply { granted: true });
    }

    /// A pre-vote changes nothing. If it restarted the election timer, repeated requests could prevent every
    /// election.
    fn grant_pre_vote(&mut self, request: VoteRequest) {
        self.send(
            request.candidate,
            request.term,
            Message::PreVoteReply { granted: true },
        );
    }

    /// The answer contains the current term, which a candidate from an older term then adopts.
    fn refuse_vote(&mut self, request: VoteRequest, why: VoteRefusal) {
        let (candidate, term, pre) = (request.candidate, request.term, request.is_pre_vote);
        self.note_missing_vote(request.last, why);
        self.emit(|| Event::VoteRefused {
            candidate,
            term,
            pre,
            why,
        });
        if pre {
            self.reply(candidate, Message::PreVoteReply { granted: false });
        } else {
            self.reply(candidate, Message::RequestVoteReply { granted: false });
        }
    }

    /// Called when this node refuses its vote. A candidate with an older log may be unable to win without
    /// this vote. Then this node must campaign itself, even if it is not a voter in its own configuration,
    /// because it may have the only log that can win. This does not apply if the removal of this node is
    /// committed and the candidate just does not know it yet.
    fn note_missing_vote(&mut self, theirs: LogId, why: VoteRefusal) {
        let committed = self.membership.index() <= self.commit;
        let is_removed = committed && theirs.index <= self.membership.index();
        if matches!(why, VoteRefusal::LogBehind { .. }) && !is_removed && !self.may_campaign() {
            self.counted_as_voter = true;
        }
    }

    fn report_grant(&mut self, request: VoteRequest) {
        let ours = self.log.last();
        self.emit(|| Event::VoteGranted {
            candidate: request.candidate,
            term: request.term,
            pre: request.is_pre_vote,
            theirs: request.last,
            ours,
        });
    }
}
