//! Followers: which leader a node follows (§5.2).

use crate::role::state::{Follower, RoleState};
use crate::{DropReason, Event, HaltReason, Index, MessageKind, Node, NodeId, Role, RoleReason, TimerReason};

impl Node {
    /// Becomes a follower, or stays one in a new term. The vote is kept: a node that votes again after
    /// stepping down could elect two leaders in one term.
    pub(crate) fn become_follower(&mut self, leader: Option<NodeId>, why: RoleReason) {
        let was = self.role();
        if was == Role::Leader {
            self.leader_seen = self.now;
        }
        self.fail_requests();
        let leader = leader.map(|leader| (leader, self.now));
        if_off!(self.vote_kept_at_step_down => self.vote = None);
        let mut verified = Index::ZERO;
        if_off!(self.verified_anew_for_each_leader => verified = self.verified());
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
        let is_only_later_term = was == Role::Candidate && leader.is_none();
        if is_only_later_term && !self.config.variant.restarts_timer_at_later_term() {
            return;
        }
        self.draw_election_timeout();
        self.reset_election_timer(TimerReason::BecameFollower);
    }

    /// Accepts `leader` as the leader of the current term. Returns `false` if this node is the leader itself,
    /// or if it follows another leader and `leader` is not a member.
    #[inline(always)]
    pub(crate) fn follow(&mut self, leader: NodeId, kind: MessageKind) -> bool {
        match &mut self.state {
            RoleState::Leader(_) => {
                self.on_conflicting_leader(leader, kind, DropReason::TwoLeaders);
                return false;
            }
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => {
                // §5.2: a candidate that hears from the leader of its term becomes a follower.
                self.become_follower(Some(leader), RoleReason::HeardLeader { leader });
            }
            RoleState::Follower(follower) => {
                let follows_another = follower.leader.is_some_and(|(known, _)| known != leader);
                if follows_another && !self.configuration.is_member(leader) {
                    self.on_conflicting_leader(leader, kind, DropReason::TwoLeaders);
                    return false;
                }
            }
        }
        let (now, term) = (self.now, self.term);
        self.leader_seen = now;
        self.counted_as_voter = false;
        if let RoleState::Follower(follower) = &mut self.state {
            let known = follower.leader.replace((leader, now)).map(|(leader, _)| leader);
            if known != Some(leader) {
                self.emit(|| Event::FollowsLeader { leader, term });
            }
        }
        if self.config.rules.leader_heard_resets_timer() {
            self.reset_election_timer(TimerReason::HeardLeader { leader });
        }
        true
    }

    /// The last entry that is known to match the leader's log.
    pub(crate) const fn verified(&self) -> Index {
        if let RoleState::Follower(follower) = &self.state {
            follower.verified
        } else {
            Index::ZERO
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

    /// Called when a message comes from a second leader in the same term, or conflicts with committed
    /// entries. If the sender is not in this node's configuration, the two nodes were started with different
    /// first members, and this node must halt.
    #[inline(never)]
    pub(crate) fn on_conflicting_leader(&mut self, leader: NodeId, kind: MessageKind, why: DropReason) {
        self.drop_message(kind, leader, why);
        if !self.configuration.is_member(leader) {
            self.halt(HaltReason::OtherFirstMembers { leader });
        }
    }
}
