//! Halting, pausing and resuming a node.

use crate::{Event, HaltReason, Index, Node, RoleReason, TimerReason};

impl Node {
    pub(crate) fn check_alive(&self) -> Result<(), HaltReason> {
        match &self.halted {
            None => Ok(()),
            Some(why) => Err(*why),
        }
    }

    /// Halts this node. Reports an unknown outcome for each open proposal, and an error for each open read.
    pub(crate) fn halt(&mut self, why: HaltReason) {
        self.fail_requests();
        self.answer_unknown_from(Index::ZERO);
        self.fail_confirmed_reads(Index::ZERO);
        if self.role() != crate::Role::Follower {
            self.become_follower(None, RoleReason::Halted);
        }
        self.halted = Some(why);
        self.emit(|| Event::Halted { why });
    }

    /// Sends each message that waited for a disk write, if that write has completed.
    #[inline(always)]
    pub(crate) fn release_saved(&mut self) {
        while !self.paused
            && let Some((send, causes)) = self.durable.release()
        {
            let causes = self.and_current_input(causes);
            self.output(send, causes);
        }
    }

    /// Pauses this node: it sends nothing and ignores messages, timers and requests. The host can still
    /// report completed writes and applied entries.
    pub(crate) fn pause(&mut self) {
        self.paused = true;
        self.emit(|| Event::Paused);
    }

    /// Ends the pause. A paused leader is still leader in its term. If there is a newer leader, its next
    /// message makes this node a follower.
    pub(crate) fn resume(&mut self) {
        if core::mem::take(&mut self.paused) {
            self.emit(|| Event::Resumed);
            self.release_saved();
            self.reset_election_timer(TimerReason::Resumed);
        }
    }
}
