//! Passes each incoming message to its handler.

use crate::role::state::RoleState;
use crate::rpc::append_entries::AppendRequest;
use crate::rpc::request_vote::VoteRequest;
use crate::{DropReason, Envelope, Message, MessageKind, Node, NodeId, Term};

impl Node {
    pub(crate) fn on_message(&mut self, envelope: Envelope) {
        let (from, term, kind) = (envelope.from, envelope.term, envelope.message.kind());
        if let Some(why) = self.reason_to_drop(from, term, kind) {
            return self.drop_message(kind, from, why);
        }
        // Figure 2, all servers: adopt a later term, and become a follower (§5.1).
        let is_later = term > self.term;
        with_edits!(let is_later = self.edited_new_term(from, term, kind).unwrap_or(is_later));
        if is_later && !self.enter_later_term(from, term, &envelope.message) {
            return;
        }
        if term < self.term && self.ignores_stale(kind) {
            return self.drop_stale(kind, from, term);
        }
        match envelope.message {
            // The RPCs of the paper.
            Message::RequestVote { last, transfer } => {
                self.on_request_vote(VoteRequest::vote(from, term, last, transfer));
            }
            Message::RequestVoteReply { granted } => self.on_vote_reply(from, term, false, granted),
            Message::AppendEntries {
                previous,
                entries,
                commit,
            } => {
                let request = AppendRequest {
                    leader: from,
                    term,
                    previous,
                    count: entries.len(),
                    commit,
                };
                self.on_append_entries(request, entries);
            }
            Message::AppendEntriesReply(reply) => self.on_append_reply(from, reply),
            Message::InstallSnapshot(snapshot) => self.on_install_snapshot(from, term, *snapshot),

            // The paper sends an AppendEntries without entries instead.
            Message::Heartbeat { commit, round } => self.on_heartbeat(from, term, commit, round),
            Message::HeartbeatReply { round } => self.on_heartbeat_reply(from, round, None),
            Message::HeartbeatPromise { round, lasts } => self.on_heartbeat_reply(from, round, Some(lasts)),

            // The extensions of the dissertation.
            Message::PreVote { last } => self.on_request_vote(VoteRequest::pre_vote(from, term, last)),
            Message::PreVoteReply { granted } => self.on_vote_reply(from, term, true, granted),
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
        }
    }

    #[inline(always)]
    fn reason_to_drop(&self, from: NodeId, term: Term, kind: MessageKind) -> Option<DropReason> {
        if self.paused {
            return Some(DropReason::Paused);
        }
        // Terms start at 1. The highest number is not a valid term, because no election could follow it.
        if term == Term::ZERO || term.next() == term {
            return Some(DropReason::Absurd);
        }
        // Answer requests from unknown nodes, because this node's configuration may be old (dissertation
        // §4.1). Ignore their replies, because this node never sent them a request.
        (kind.is_reply() && !self.asks(from)).then_some(DropReason::NotAMember)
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

    /// Returns `true` if a message of this kind from an older term gets no answer (§5.1). The handlers of the
    /// other kinds answer with the current term, so that the sender steps down.
    const fn ignores_stale(&self, kind: MessageKind) -> bool {
        match kind {
            MessageKind::RequestVote
            | MessageKind::AppendEntries
            | MessageKind::InstallSnapshot
            | MessageKind::Heartbeat
            | MessageKind::PreVote => false,
            MessageKind::RequestVoteReply => self.config.rules.votes_are_of_own_term(),
            MessageKind::AppendEntriesReply => self.config.rules.stale_append_replies_ignored(),
            MessageKind::HeartbeatReply
            | MessageKind::PreVoteReply
            | MessageKind::TimeoutNow
            | MessageKind::ReadIndex
            | MessageKind::ReadIndexReply
            | MessageKind::Propose
            | MessageKind::ProposeReply => true,
        }
    }

    #[cold]
    pub(super) fn drop_stale(&mut self, kind: MessageKind, from: NodeId, theirs: Term) {
        self.drop_message(
            kind,
            from,
            DropReason::TermOver {
                theirs,
                ours: self.term,
            },
        );
    }
}
