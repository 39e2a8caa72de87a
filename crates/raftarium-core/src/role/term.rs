//! Terms: ignoring old messages, and stepping down when another node has a later term (§5.1).

use crate::event::transition::Transitioned;
use crate::role::VoteRequest;
use crate::role::state::{Follower, RoleState};
use crate::{
    AppendReply, DropReason, Envelope, Event, Index, LogId, Message, MessageKind, Node, NodeId, Role,
    RoleReason, Round, Term, TimerReason, VoteRefusal,
};

impl Node {
    #[allow(clippy::wildcard_enum_match_arm, reason = "the next function names the rest")]
    pub(crate) fn on_message(&mut self, envelope: Envelope) {
        let (from, term, message) = (envelope.from, envelope.term, &envelope.message);
        let kind = message.kind();
        if self.paused {
            self.drop_message(kind, from, DropReason::Paused);
            return;
        }
        // Terms start at 1. The highest number is not a valid term, because no election could follow it.
        if term == Term::ZERO || term.next() == term {
            self.drop_message(kind, from, DropReason::Absurd);
            return;
        }
        // Answer requests from unknown nodes, because this node's configuration may be old (dissertation
        // §4.1). Ignore their replies, because this node never sent them a request.
        if kind.is_reply() && !self.asks(from) {
            self.drop_message(kind, from, DropReason::NotAMember);
            return;
        }
        if term > self.term && !self.enter_later_term(from, term, message) {
            return;
        }
        if term < self.term && self.ignores_stale(kind) {
            self.on_stale_message(from, term, message);
            return;
        }
        match envelope.message {
            Message::AppendEntries {
                previous,
                entries,
                commit,
            } => {
                self.on_append(from, previous, entries, commit);
            }
            Message::AppendEntriesReply(reply) => self.on_append_reply(from, reply),
            Message::Heartbeat { commit, round } => self.on_heartbeat(from, commit, round),
            Message::HeartbeatReply { round } => self.on_heartbeat_reply(from, round, None),
            Message::HeartbeatPromise { round, lasts } => self.on_heartbeat_reply(from, round, Some(lasts)),
            // The other messages are less frequent. Matching them in this function would slow down every
            // commit.
            uncommon => self.on_uncommon_message(from, term, uncommon),
        }
    }

    /// Handles the less frequent messages. They have a separate function, because a smaller
    /// [`Node::on_message`] makes commits faster.
    #[inline(never)]
    fn on_uncommon_message(&mut self, from: NodeId, term: Term, message: Message) {
        match message {
            Message::PreVote { last } => self.on_vote_request(from, term, last, VoteRequest::Pre),
            Message::RequestVote {
                last,
                transfer: false,
            } => {
                self.on_vote_request(from, term, last, VoteRequest::Vote);
            }
            Message::RequestVote { last, transfer: true } => {
                self.on_vote_request(from, term, last, VoteRequest::Handover);
            }
            Message::PreVoteReply { granted } => self.on_vote_reply(from, term, true, granted),
            Message::RequestVoteReply { granted } => self.on_vote_reply(from, term, false, granted),
            Message::InstallSnapshot(snapshot) => self.on_install_snapshot(from, *snapshot),
            Message::TimeoutNow => self.on_timeout_now(from),
            Message::ReadIndex { name } => self.on_read_index(from, name),
            Message::ReadIndexReply { name, index } => self.on_read_index_reply(from, name, index),
            Message::Propose {
                life,
                number,
                command,
            } => self.on_propose(from, life, number, &command),
            Message::ProposeReply { life, number, answer } => {
                self.on_propose_reply(from, life, number, answer);
            }
            Message::AppendEntries { .. }
            | Message::AppendEntriesReply(_)
            | Message::Heartbeat { .. }
            | Message::HeartbeatReply { .. }
            | Message::HeartbeatPromise { .. } => {}
        }
    }

    /// Returns `true` if this node may have sent a request to `node`.
    fn asks(&self, node: NodeId) -> bool {
        match &self.state {
            RoleState::Leader(leader) => leader.position_of(node).is_some(),
            RoleState::Follower(_) | RoleState::PreCandidate(_) | RoleState::Candidate(_) => {
                self.configuration.is_member(node)
            }
        }
    }

    /// §5.1: a node that sees a later term adopts it and becomes a follower. Returns `true` if the message
    /// must still be handled.
    #[inline(never)]
    pub(crate) fn enter_later_term(&mut self, from: NodeId, term: Term, message: &Message) -> bool {
        if let Some((pre, why)) = self.ignores_candidate(from, message) {
            self.emit(|| Event::VoteRefused {
                candidate: from,
                term,
                pre,
                why,
            });
            return false;
        }
        if self.is_in_later_term(message) {
            let is_reply = message.kind().is_reply();
            if !self.adopts_later_term(is_reply) {
                return false;
            }
            let why = RoleReason::HigherTerm {
                from,
                theirs: term,
                ours: self.term,
            };
            self.raise_term(term, from);
            self.become_follower(None, why);
            // A reply with a later term answers a request from this node's old term. Only its term matters,
            // and this node has just adopted that.
            return !is_reply;
        }
        true
    }

    /// §5.1: a message from an older term has no effect. Vote requests, appends, snapshots and heartbeats are
    /// answered with the current term, so that an old leader or candidate steps down.
    #[inline(never)]
    pub(crate) fn on_stale_message(&mut self, from: NodeId, term: Term, message: &Message) {
        let refuse_append = |previous| {
            Message::AppendEntriesReply(AppendReply::Refused {
                previous,
                hint: LogId::ZERO,
            })
        };
        let answer = match message {
            Message::PreVote { .. } => return self.refuse_stale_vote_request(from, term, true),
            Message::RequestVote { .. } => return self.refuse_stale_vote_request(from, term, false),
            Message::AppendEntries { previous, .. } => Some(refuse_append(previous.index)),
            Message::InstallSnapshot(snapshot) => Some(refuse_append(snapshot.last.index)),
            // Rounds restart in each term, so the old number could confirm a round of the current term.
            Message::Heartbeat { .. } => Some(Message::HeartbeatReply { round: Round::ZERO }),
            Message::PreVoteReply { .. }
            | Message::RequestVoteReply { .. }
            | Message::AppendEntriesReply(_)
            | Message::HeartbeatReply { .. }
            | Message::HeartbeatPromise { .. }
            | Message::TimeoutNow
            | Message::ReadIndex { .. }
            | Message::ReadIndexReply { .. }
            | Message::Propose { .. }
            | Message::ProposeReply { .. } => None,
        };
        let why = DropReason::TermOver {
            theirs: term,
            ours: self.term,
        };
        self.drop_message(message.kind(), from, why);
        if let Some(answer) = answer {
            self.reply(from, answer);
        }
    }

    pub(crate) fn raise_term(&mut self, term: Term, by: NodeId) {
        let from = core::mem::replace(&mut self.term, term);
        if self.config.rules.vote_cleared_in_new_term() {
            self.vote = None;
        }
        self.emit(|| Event::TermRaised { from, to: term, by });
        while let Some(envelope) = self.durable.discard_before(term) {
            let (kind, to, term) = (envelope.message.kind(), envelope.to, envelope.term);
            self.emit(|| Event::Discarded { kind, to, term });
        }
    }

    /// Forgets the leader, so that this node may vote for another node at once.
    pub(crate) fn forget_leader(&mut self) {
        if let RoleState::Follower(follower) = &mut self.state
            && let Some((leader, _)) = follower.leader.take()
        {
            self.fail_requests();
            self.emit(|| Event::ForgotLeader { leader });
        }
    }

    pub(crate) fn change_role(&mut self, state: RoleState, why: RoleReason) {
        let (from, to, term) = (self.state.role(), state.role(), self.term);
        self.state = state;
        self.record(Transitioned::Role { from, to, why });
        self.emit(|| Event::RoleChanged { from, to, term, why });
    }

    /// Becomes a follower, or stays one in a new term. The vote is kept: a node that votes again after
    /// stepping down could elect two leaders in one term.
    pub(crate) fn become_follower(&mut self, leader: Option<NodeId>, why: RoleReason) {
        let was = self.role();
        if was == Role::Leader {
            self.leader_seen = self.now;
        }
        self.fail_requests();
        let leader = leader.map(|leader| (leader, self.now));
        if !self.config.rules.vote_kept_at_step_down() {
            self.vote = None;
        }
        let verified = if self.config.rules.verified_anew_for_each_leader() {
            Index::ZERO
        } else {
            self.verified()
        };
        let state = RoleState::Follower(Follower { leader, verified });
        if was == Role::Follower {
            self.state = state;
            return;
        }
        self.change_role(state, why);
        if let Some((leader, _)) = leader {
            let term = self.term;
            self.emit(|| Event::FollowsLeader { leader, term });
        }
        self.draw_election_timeout();
        self.reset_election_timer(TimerReason::BecameFollower);
    }
}

/// The rules for terms. A simulator can switch each of them off ([`crate::Rules`]).
impl Node {
    /// §5.1: messages from older terms are ignored.
    const fn ignores_stale(&self, kind: MessageKind) -> bool {
        let rules = &self.config.rules;
        match kind {
            MessageKind::RequestVoteReply => rules.votes_are_of_own_term(),
            MessageKind::AppendEntries => rules.stale_appends_refused(),
            MessageKind::AppendEntriesReply => rules.stale_append_replies_ignored(),
            MessageKind::PreVote
            | MessageKind::PreVoteReply
            | MessageKind::RequestVote
            | MessageKind::InstallSnapshot
            | MessageKind::TimeoutNow
            | MessageKind::ReadIndex
            | MessageKind::ReadIndexReply
            | MessageKind::Heartbeat
            | MessageKind::HeartbeatReply
            | MessageKind::Propose
            | MessageKind::ProposeReply => true,
        }
    }

    /// Returns `Some((is_pre_vote, reason))` if the message is a vote or pre-vote request that this node must
    /// ignore because of a leader (see [`Node::loyal_to`]). A request from the leader's chosen successor is
    /// never ignored (dissertation §4.2.3, last paragraph).
    fn ignores_candidate(&self, from: NodeId, message: &Message) -> Option<(bool, VoteRefusal)> {
        let rules = &self.config.rules;
        let pre = matches!(message, Message::PreVote { .. });
        let is_loyal = pre && rules.pre_votes_are_loyal()
            || matches!(message, Message::RequestVote { transfer: false, .. }) && rules.votes_are_loyal();
        let why = is_loyal.then(|| self.loyal_to(from)).flatten()?;
        Some((pre, why))
    }

    /// Returns `true` if the sender has entered the term of this message. Pre-vote requests and granted
    /// pre-votes contain a future term (dissertation §9.6).
    fn is_in_later_term(&self, message: &Message) -> bool {
        let is_pre_vote =
            matches!(message, Message::PreVote { .. }) && self.config.rules.pre_vote_keeps_term();
        !is_pre_vote && !matches!(message, Message::PreVoteReply { granted: true })
    }

    /// §5.1: every node adopts a later term, in every role and from every message.
    fn adopts_later_term(&self, is_reply: bool) -> bool {
        let rules = &self.config.rules;
        (self.role() != Role::Leader || rules.leader_yields_to_later_term())
            && (!is_reply || rules.later_term_in_replies_is_taken_over())
    }
}
