//! Leader stickiness: a node that hears from a leader ignores candidates (dissertation §4.2.3).

use crate::role::state::RoleState;
use crate::{Instant, Message, Micros, Node, NodeId, VoteRefusal};

impl Node {
    /// Returns the reason to ignore this message, if it is a vote or pre-vote request. A request from the
    /// leader's chosen successor is never ignored (dissertation §4.2.3, last paragraph).
    pub(super) fn ignores_candidate(&self, from: NodeId, message: &Message) -> Option<VoteRefusal> {
        let rules = &self.config.rules;
        let is_sticky = matches!(message, Message::PreVote { .. }) && rules.pre_votes_are_loyal()
            || matches!(message, Message::RequestVote { transfer: false, .. }) && rules.votes_are_loyal();
        is_sticky.then(|| self.sticks_to_leader(from, self.now)).flatten()
    }

    /// Returns a refusal if this node still hears from a leader, or has promised a leader not to vote for another
    /// node. The candidate would only disturb that leader.
    pub(crate) fn sticks_to_leader(&self, candidate: NodeId, now: Instant) -> Option<VoteRefusal> {
        let now = self.now.max(now);
        self.promise_after_restart(now)
            .or_else(|| self.hears_leader(candidate, now))
            .or_else(|| self.promise_against(candidate, now))
    }

    /// Returns a refusal if this node has recently heard from a leader. This requires check-quorum: without
    /// it, a leader that cannot reach a majority would not step down, and its followers would wait
    /// forever.
    fn hears_leader(&self, candidate: NodeId, now: Instant) -> Option<VoteRefusal> {
        if !self.config.check_quorum {
            return None;
        }
        let timeout = self.config.election_timeout_min;
        let (leader, heard) = match &self.state {
            // If the known leader itself asks for votes, it has stepped down, so it does not count as leader.
            RoleState::Follower(follower) => follower.leader.filter(|(leader, _)| *leader != candidate)?,
            RoleState::Leader(leader) => (self.config.id, self.last_quorum_contact(leader)),
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => return None,
        };
        let heard: Micros = now.since(heard);
        (heard < timeout).then_some(VoteRefusal::HearsLeader {
            leader,
            heard,
            timeout,
        })
    }
}
