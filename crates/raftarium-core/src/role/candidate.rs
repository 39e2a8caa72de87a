//! Candidates: from the start of an election to its result (§5.2; pre-vote: dissertation §9.6).

use crate::membership::quorum::VoteResult;
use crate::role::state::{Campaign, RoleState};
use crate::{
    DropReason, Event, LogId, Message, MessageKind, Node, NodeId, Role, RoleReason, Term, TimerReason,
};
use alloc::vec::Vec;

impl Node {
    /// Starts an election, with a pre-vote if that is enabled.
    pub(crate) fn campaign(&mut self, why: RoleReason) {
        if self.is_term_the_last() {
            self.reset_election_timer(TimerReason::Campaigns);
        } else if self.config.pre_vote {
            self.ask_for_pre_votes(why);
        } else {
            self.ask_for_votes(why, false);
        }
    }

    /// Returns `true` if the current term is the highest one that a node may enter. After it, no election is
    /// possible. At a billion elections per second, a cluster reaches it in five centuries.
    pub(crate) const fn is_term_the_last(&self) -> bool {
        self.term.0 >= u64::MAX - 1
    }

    /// Asks for pre-votes, to find out if this node could win an election. Pre-votes change neither terms nor
    /// votes, so a node that was cut off does not force the leader to step down when it returns (dissertation
    /// §9.6).
    fn ask_for_pre_votes(&mut self, why: RoleReason) {
        self.fail_requests();
        self.change_role(RoleState::PreCandidate(Campaign::default()), why);
        self.draw_election_timeout();
        self.reset_election_timer(TimerReason::Campaigns);
        self.count_vote(self.config.id, true);
        if let RoleState::PreCandidate(_) = self.state {
            let last = self.log.last();
            self.send_to_voters(self.term.next(), &Message::PreVote { last });
        }
    }

    /// §5.2: starts a new term, votes for this node, restarts the election timer, and asks all other voters.
    pub(crate) fn ask_for_votes(&mut self, why: RoleReason, transfer: bool) {
        let id = self.config.id;
        self.fail_requests();
        let mut term = self.term.next();
        if_off!(self.campaign_begins_a_term => term = self.term.max(Term(1)));
        self.raise_term(term, id);
        self.vote = Some(id);
        let own_vote = Some(self.durable.barrier(self.hard_state(), &self.log));
        self.change_role(
            RoleState::Candidate(Campaign {
                answers: Vec::new(),
                own_vote,
            }),
            why,
        );
        self.draw_election_timeout();
        self.reset_election_timer(TimerReason::Campaigns);
        let last = self.log.last();
        for voter in self.other_voters() {
            self.request_vote(voter, last, transfer);
        }
    }

    /// Sends a vote request after the candidate's term and last entry are on disk. Otherwise the candidate
    /// could crash, forget them, and campaign in the same term again. The earlier votes would then count for
    /// a different log.
    fn request_vote(&mut self, voter: NodeId, last: LogId, transfer: bool) {
        let request = Message::RequestVote { last, transfer };
        if_off!(self.vote_requests_wait_for_disk => return self.send(voter, self.term, request));
        self.send_when_saved(voter, request);
    }

    /// Called when a write has completed. The candidate's own vote counts once it is on disk.
    pub(crate) fn on_own_vote_saved(&mut self) {
        let persisted = self.durable.persisted();
        if let RoleState::Candidate(campaign) = &mut self.state
            && campaign.own_vote.is_some_and(|write| write <= persisted)
        {
            campaign.own_vote = None;
            if self.config.rules.candidate_counts_itself() {
                self.count_vote(self.config.id, true);
            }
        }
    }

    /// Handles the answer to a vote request, or to a pre-vote request if `pre` is `true`.
    #[inline(never)]
    pub(crate) fn on_vote_reply(&mut self, from: NodeId, term: Term, pre: bool, granted: bool) {
        let asked = match &self.state {
            // A granted pre-vote contains the requested term. If that is not the next term, it answers an
            // older request.
            RoleState::PreCandidate(_) => pre && (!granted || term == self.term.next()),
            RoleState::Candidate(_) => !pre,
            RoleState::Follower(_) | RoleState::Leader(_) => false,
        };
        if asked {
            self.count_vote(from, granted);
        } else {
            let why = DropReason::NotAsked { role: self.role() };
            self.drop_message(reply_kind(pre), from, why);
        }
    }

    /// Counts the vote of `from`, then wins, loses or waits for more votes.
    fn count_vote(&mut self, mut from: NodeId, granted: bool) {
        let pre = self.role() == Role::PreCandidate;
        let (RoleState::PreCandidate(campaign) | RoleState::Candidate(campaign)) = &mut self.state else {
            return;
        };
        if_off!(self.votes_counted_once => from = campaign.next_to_answer(from, &self.configuration));
        let counts_refusals = pre || self.config.variant.counts_refused_votes();
        // A refusal with this term may have answered the request of an earlier election.
        if granted && !counts_refusals {
            campaign.answers.retain(|answer| *answer != (from, false));
        }
        if campaign.answer_of(from).is_some() && self.config.rules.votes_counted_once() {
            return self.drop_message(reply_kind(pre), from, DropReason::Overtaken);
        }
        // A candidate that is not a voter itself does not count its own vote (§6).
        if self.configuration.is_voter(from) {
            campaign.answers.push((from, granted));
        }
        let (yes, no) = (campaign.count(true), campaign.count(false));
        let is_vote_saved = campaign.own_vote.is_none();
        let result = self.configuration.vote_result(
            |voter| campaign.answer_of(voter),
            self.config.rules.votes_to_win(),
            &self.config.rules,
        );
        let needed = u32::try_from(self.configuration.majority()).unwrap_or(u32::MAX);
        self.emit(|| Event::VoteCounted {
            from,
            granted,
            pre,
            yes,
            no,
            needed,
        });
        with_edits!(let result = self.edited_win(yes, no, result).unwrap_or(result));
        match result {
            VoteResult::Won if pre => self.ask_for_votes(RoleReason::WonPreVote { yes, needed }, false),
            VoteResult::Won if is_vote_saved || !self.config.rules.leader_waits_for_own_vote() => {
                self.become_leader(RoleReason::WonElection { yes, needed });
            }
            VoteResult::Lost if counts_refusals => {
                self.become_follower(None, RoleReason::LostElection { no, needed });
            }
            VoteResult::Won | VoteResult::Lost | VoteResult::Pending => {}
        }
    }
}

const fn reply_kind(pre: bool) -> MessageKind {
    if pre {
        MessageKind::PreVoteReply
    } else {
        MessageKind::RequestVoteReply
    }
}
