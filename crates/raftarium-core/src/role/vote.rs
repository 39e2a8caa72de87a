//! Vote requests: when this node grants its vote, and why it refuses (§5.2, §5.4.1; pre-vote: dissertation
//! §9.6).

use crate::role::state::RoleState;
use crate::{Event, Index, Instant, LogId, Message, Micros, Node, NodeId, Term, TimerReason, VoteRefusal};

/// The kind of a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VoteRequest {
    /// A pre-vote: the candidate asks if it could win (dissertation §9.6).
    Pre,
    /// A vote (§5.2).
    Vote,
    /// A vote for the node that the leader has chosen as its successor (dissertation §3.10).
    Handover,
}

impl Node {
    /// Answers a vote request in the current term, or a pre-vote request for a later one.
    pub(crate) fn on_vote_request(
        &mut self,
        candidate: NodeId,
        term: Term,
        theirs: LogId,
        request: VoteRequest,
    ) {
        let (ours, pre) = (self.log.last(), request == VoteRequest::Pre);
        if let Some(why) = self.why_no_vote(candidate, term, theirs, request) {
            self.note_missing_vote(theirs, why);
            self.emit(|| Event::VoteRefused {
                candidate,
                term,
                pre,
                why,
            });
            self.answer_vote(candidate, self.term, pre, false);
            return;
        }
        self.emit(|| Event::VoteGranted {
            candidate,
            term,
            pre,
            theirs,
            ours,
        });
        if pre {
            // Do not restart the election timer after a pre-vote: otherwise, repeated pre-vote requests could
            // prevent every election.
            self.answer_vote(candidate, term, pre, true);
            return;
        }
        self.vote = Some(candidate);
        self.reset_election_timer(TimerReason::GaveVote { candidate });
        // §5.2: save the vote before sending it. Otherwise this node could forget the vote in a crash, and
        // vote again in the same term.
        self.send_when_saved(candidate, Message::RequestVoteReply { granted: true });
    }

    /// Returns the reason to refuse the vote, or `None` to grant it.
    fn why_no_vote(
        &self,
        candidate: NodeId,
        term: Term,
        theirs: LogId,
        request: VoteRequest,
    ) -> Option<VoteRefusal> {
        // §5.2: one vote per term. In a later term, this node has not voted yet.
        if term <= self.term
            && let Some(why) = self.vote_is_taken(candidate)
        {
            return Some(why);
        }
        // §5.4.1: the candidate's log must be at least as up-to-date as this node's.
        let ours = self.log.last();
        if self.is_behind(theirs, ours) {
            return Some(VoteRefusal::LogBehind { theirs, ours });
        }
        // The leader gave up its lease before it chose a successor, so no promise forbids this vote.
        if request == VoteRequest::Handover {
            return None;
        }
        self.promise_after_restart(self.now)
            .or_else(|| self.promise_against(candidate, self.now))
    }

    /// Returns the reason to ignore a vote request, even from a later term: this node still hears from a
    /// leader, or has promised a leader not to vote for another node. The candidate would only disturb that
    /// leader (dissertation §4.2.3).
    pub(crate) fn loyal_to(&self, candidate: NodeId) -> Option<VoteRefusal> {
        self.loyal_at(candidate, self.now)
    }

    /// Like [`Node::loyal_to`], but at a given time.
    pub(crate) fn loyal_at(&self, candidate: NodeId, now: Instant) -> Option<VoteRefusal> {
        let now = self.now.max(now);
        self.promise_after_restart(now)
            .or_else(|| self.hears_leader(candidate, now))
            .or_else(|| self.promise_against(candidate, now))
    }

    /// Returns a refusal if this node has recently heard from a leader. This requires check-quorum: without
    /// it, a leader that cannot reach a majority would not step down, and its loyal followers would wait
    /// forever.
    fn hears_leader(&self, candidate: NodeId, now: Instant) -> Option<VoteRefusal> {
        if !self.config.check_quorum {
            return None;
        }
        let timeout = self.config.election_timeout_min;
        let (leader, heard) = match &self.state {
            // If the known leader itself asks for votes, it has stepped down, so it does not count as leader.
            RoleState::Follower(follower) => follower.leader.filter(|(leader, _)| *leader != candidate)?,
            RoleState::Leader(leader) => (self.config.id, self.quorum_heard(leader)),
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => return None,
        };
        let heard: Micros = now.since(heard);
        (heard < timeout).then_some(VoteRefusal::HearsLeader {
            leader,
            heard,
            timeout,
        })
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

    /// Refuses a request from an older term. The answer contains the current term, which the candidate then
    /// adopts.
    pub(crate) fn refuse_stale_vote_request(&mut self, candidate: NodeId, term: Term, pre: bool) {
        let why = VoteRefusal::TermOver { ours: self.term };
        self.emit(|| Event::VoteRefused {
            candidate,
            term,
            pre,
            why,
        });
        self.answer_vote(candidate, self.term, pre, false);
    }

    /// Answers a vote or pre-vote request. The answer contains the current term, but a granted pre-vote
    /// contains the requested term.
    fn answer_vote(&mut self, candidate: NodeId, term: Term, pre: bool, granted: bool) {
        if pre && granted {
            self.send(candidate, term, Message::PreVoteReply { granted });
        } else if pre {
            self.reply(candidate, Message::PreVoteReply { granted });
        } else {
            self.reply(candidate, Message::RequestVoteReply { granted });
        }
    }
}

/// The rules for votes. A simulator can switch each of them off ([`crate::Rules`]).
impl Node {
    /// Returns the reason why `candidate` cannot get a vote in the current term: an earlier vote, or a known
    /// leader.
    fn vote_is_taken(&self, candidate: NodeId) -> Option<VoteRefusal> {
        if self.vote == Some(candidate) {
            return None;
        }
        let vote = self.vote.filter(|_| self.config.rules.one_vote_per_term());
        let leader = || self.leader().map(|leader| VoteRefusal::LeaderKnown { leader });
        vote.map(|vote| VoteRefusal::AlreadyVoted { vote })
            .or_else(leader)
    }

    /// §5.4.1: the log whose last entry has the later term is more up-to-date. If the terms are equal, the
    /// longer log is more up-to-date.
    fn is_behind(&self, theirs: LogId, ours: LogId) -> bool {
        let rules = &self.config.rules;
        let compared = |last: LogId| LogId {
            term: if rules.log_compared_by_term() {
                last.term
            } else {
                Term::ZERO
            },
            index: if rules.log_compared_by_index() {
                last.index
            } else {
                Index::ZERO
            },
        };
        rules.vote_checks_log() && compared(theirs) < compared(ours)
    }
}
