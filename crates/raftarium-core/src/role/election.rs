//! Elections: when this node campaigns, and how it counts the votes (§5.2; pre-vote: dissertation §9.6).

use crate::membership::quorum::VoteResult;
use crate::random::{mix, within};
use crate::role::state::{Campaign, RoleState};
use crate::{
    DropReason, Event, Instant, LogId, Message, MessageKind, Micros, Node, NodeId, Role, RoleReason, Term,
    TimerReason,
};
use alloc::vec::Vec;

/// Mixed into the seed, so that election timeouts are independent of other random numbers.
const ELECTION_TIMEOUT: u64 = 0x656c_6563_7469_6f6e;

impl Node {
    /// Called when a timer has expired. A follower that has not heard from a leader for an election timeout
    /// starts an election (§5.2).
    pub(crate) fn on_timeout(&mut self) {
        if self.paused {
            return;
        }
        self.give_up_forwarded();
        self.give_up_reads();
        self.give_up_answers();
        if self.role() == Role::Leader {
            self.on_leader_timeout();
        } else if self.now >= self.election_deadline() && self.may_campaign() {
            if self.disk_stall().is_some() {
                // Do not campaign: as leader, this node could not save new entries, because its disk has
                // stalled.
                self.reset_election_timer(TimerReason::DiskStalled);
                return;
            }
            if self.lacks_only_own_vote() {
                // Another campaign would need another write. On a slow disk, none would ever finish.
                self.reset_election_timer(TimerReason::Campaigns);
                return;
            }
            self.campaign(RoleReason::ElectionTimeout {
                timeout: self.election_timeout,
            });
        }
    }

    /// Returns `true` if this node is the only voter, and becomes leader as soon as its vote is on disk.
    fn lacks_only_own_vote(&self) -> bool {
        matches!(&self.state, RoleState::Candidate(campaign) if campaign.own_vote.is_some())
            && self.other_voters().is_empty()
    }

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
        self.raise_term(self.next_term(), id);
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
    fn count_vote(&mut self, from: NodeId, granted: bool) {
        let pre = self.role() == Role::PreCandidate;
        let Some(from) = self.uncounted(from) else {
            self.drop_message(reply_kind(pre), from, DropReason::Overtaken);
            return;
        };
        let (RoleState::PreCandidate(campaign) | RoleState::Candidate(campaign)) = &mut self.state else {
            return;
        };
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
        match result {
            VoteResult::Won if pre => self.ask_for_votes(RoleReason::WonPreVote { yes, needed }, false),
            VoteResult::Won if is_vote_saved || !self.config.rules.leader_waits_for_own_vote() => {
                self.become_leader(RoleReason::WonElection { yes, needed });
            }
            VoteResult::Lost => self.become_follower(None, RoleReason::LostElection { no, needed }),
            VoteResult::Won | VoteResult::Pending => {}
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

/// The election timer.
impl Node {
    /// Returns how long the oldest pending disk write has taken, if that is at least `disk_stall_max`.
    pub(crate) fn disk_stall(&self) -> Option<Micros> {
        let stalled = self.now.since(self.durable.waits_since()?);
        (stalled >= self.config.disk_stall_max).then_some(stalled)
    }

    /// Returns when this node starts an election if it does not hear from a leader: after its election
    /// timeout, but not while it has promised a leader not to vote for another node. A candidate votes for
    /// itself, which would break that promise.
    pub(crate) fn election_deadline(&self) -> Instant {
        let (mut deadline, rules) = (
            self.election_started.plus(self.election_timeout),
            &self.config.rules,
        );
        if rules.promise_outlasts_everything() {
            deadline = deadline.max(self.promises.end_for(self.config.id));
        }
        if rules.lease_promise_kept_after_restart() {
            deadline = deadline.max(self.promises.end_of_forgotten());
        }
        deadline
    }

    /// §5.2: timeouts are random, so that split votes are rare and soon resolved.
    pub(crate) fn draw_election_timeout(&mut self) {
        let (min, max) = (self.config.election_timeout_min, self.config.election_timeout_max);
        let max = if self.config.rules.timeouts_are_random() {
            max
        } else {
            min
        };
        let family = mix(
            mix(self.config.seed, ELECTION_TIMEOUT),
            u64::from(self.config.id.0),
        );
        self.election_timeout = Micros(within(mix(family, self.timeouts_drawn), min.0, max.0));
        self.timeouts_drawn += 1;
    }

    #[inline(always)]
    pub(crate) fn reset_election_timer(&mut self, why: TimerReason) {
        self.election_started = self.now;
        if self.config.events {
            let deadline = self.election_deadline();
            self.emit(|| Event::ElectionTimerReset { deadline, why });
        }
    }
}

/// The rules for elections. A simulator can switch each of them off ([`crate::Rules`]).
impl Node {
    /// §5.2: every election starts a new term.
    fn next_term(&self) -> Term {
        if self.config.rules.campaign_begins_a_term() {
            self.term.next()
        } else {
            self.term.max(Term(1))
        }
    }

    /// Sends a vote request after the candidate's term and last entry are on disk. Otherwise the candidate
    /// could crash, forget them, and campaign in the same term again. The earlier votes would then count for
    /// a different log.
    fn request_vote(&mut self, voter: NodeId, last: LogId, transfer: bool) {
        let request = Message::RequestVote { last, transfer };
        if self.config.rules.vote_requests_wait_for_disk() {
            self.send_when_saved(voter, request);
        } else {
            self.send(voter, self.term, request);
        }
    }

    /// Returns the voter whose answer must be recorded when a reply from `from` arrives. This is `from`
    /// itself, or `None` if its answer is already recorded.
    fn uncounted(&self, from: NodeId) -> Option<NodeId> {
        let (RoleState::PreCandidate(campaign) | RoleState::Candidate(campaign)) = &self.state else {
            return Some(from);
        };
        if campaign.answer_of(from).is_none() {
            return Some(from);
        }
        if self.config.rules.votes_counted_once() {
            return None;
        }
        // A simulator has switched off the rule `votes_counted_once`: count the duplicate as the answer of a
        // voter that has not answered yet.
        let voters = self.configuration.all_voters();
        let other = voters
            .into_iter()
            .find(|voter| campaign.answer_of(*voter).is_none());
        Some(other.unwrap_or(from))
    }
}
