//! Leadership transfer: the leader stops accepting proposals, brings a chosen voter up to date, and tells it
//! to campaign at once (dissertation §3.10).

use crate::role::state::{RoleState, Transfer};
use crate::{
    DropReason, Event, Instant, Message, MessageKind, Node, NodeId, Role, RoleReason, TransferError,
};

impl Node {
    /// Transfers leadership to `to`. The leader refuses proposals until the transfer succeeds, or fails after
    /// an election timeout.
    ///
    /// # Errors
    /// This node is not the leader, or `to` cannot become leader. See [`TransferError`].
    pub fn transfer_leadership(&mut self, now: Instant, to: NodeId) -> Result<(), TransferError> {
        self.check_alive().map_err(|why| TransferError::Halted { why })?;
        if self.paused {
            return Err(TransferError::Paused);
        }
        let RoleState::Leader(leader) = &self.state else {
            return Err(TransferError::NotLeader { hint: self.leader() });
        };
        if to == self.config.id {
            return Err(TransferError::LeadsAlready { node: to });
        }
        if !self.configuration.is_voter(to) {
            return Err(TransferError::NotAVoter { node: to });
        }
        if let Some(transfer) = leader.transfer {
            return Err(TransferError::UnderWay { to: transfer.to });
        }
        self.begin_input(now);
        let deadline = self.now.plus(self.config.election_timeout_min);
        if let RoleState::Leader(leader) = &mut self.state {
            leader.transfer = Some(Transfer {
                to,
                deadline,
                sent: false,
            });
        }
        self.emit(|| Event::TransferBegun { to, deadline });
        self.send_timeout_now();
        Ok(())
    }

    /// Tells the chosen voter to campaign, if it already has the whole log.
    pub(crate) fn send_timeout_now(&mut self) {
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        let Some(Transfer { to, sent: false, .. }) = leader.transfer else {
            return;
        };
        if leader.matched(to) < last && self.config.rules.transfer_waits_for_catch_up() {
            return;
        }
        if let Some(transfer) = &mut leader.transfer {
            transfer.sent = true;
        }
        leader.handed_over = true;
        self.send(to, self.term, Message::TimeoutNow);
    }

    /// Cancels the transfer if its deadline has passed. The leader then accepts proposals again.
    pub(crate) fn give_up_transfer(&mut self) {
        let now = self.now;
        if let RoleState::Leader(leader) = &mut self.state
            && let Some(transfer) = leader.transfer.filter(|transfer| now >= transfer.deadline)
        {
            leader.transfer = None;
            self.emit(|| Event::TransferGivenUp { to: transfer.to });
            self.leave_joint_if_committed();
        }
    }

    /// Called when the leader has chosen this node as its successor. The node campaigns without a pre-vote,
    /// because the other nodes still hear from the leader and would refuse it.
    #[inline(never)]
    pub(crate) fn on_timeout_now(&mut self, from: NodeId) {
        if self.role() != Role::Follower || self.leader() != Some(from) || !self.may_campaign() {
            self.drop_message(
                MessageKind::TimeoutNow,
                from,
                DropReason::NotAsked { role: self.role() },
            );
            return;
        }
        if self.is_term_the_last() {
            self.drop_message(MessageKind::TimeoutNow, from, DropReason::Absurd);
            return;
        }
        self.ask_for_votes(RoleReason::HandedOver { leader: from }, true);
    }
}
