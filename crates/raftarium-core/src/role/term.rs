//! Terms: a node that sees a later term adopts it (§5.1).

use crate::{Event, Message, Node, NodeId, Role, RoleReason, Term};

impl Node {
    /// Adopts the later term of a message, and becomes a follower. Returns `true` if the message must still be
    /// handled.
    #[inline(never)]
    pub(crate) fn enter_later_term(&mut self, from: NodeId, term: Term, message: &Message) -> bool {
        let (pre, is_reply) = (
            matches!(message, Message::PreVote { .. }),
            message.kind().is_reply(),
        );
        if let Some(why) = self.ignores_candidate(from, message) {
            self.emit(|| Event::VoteRefused {
                candidate: from,
                term,
                pre,
                why,
            });
            return false;
        }
        // Pre-vote requests and granted pre-votes contain a term that nobody has entered (dissertation §9.6).
        if pre && self.config.rules.pre_vote_keeps_term()
            || matches!(message, Message::PreVoteReply { granted: true })
        {
            return true;
        }
        if_off!(self.leader_yields_to_later_term => if self.role() == Role::Leader { return false });
        if_off!(self.later_term_in_replies_is_taken_over => if is_reply { return false });
        let why = RoleReason::HigherTerm {
            from,
            theirs: term,
            ours: self.term,
        };
        self.raise_term(term, from);
        self.become_follower(None, why);
        // A reply with a later term answers a request from this node's old term. Only its term matters.
        !is_reply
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
}
