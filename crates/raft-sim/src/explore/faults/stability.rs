//! Stability check at the end of a fault run: a repaired cluster must keep its leader. The check is repeated
//! several times, to detect clusters that are stable only some of the time.
//!
//! A stable leader needs check quorum and pre-vote. Without them, a node that does not hear from the leader
//! can depose it at any time.

use super::{FaultRun, Phase};
use crate::action::Action;
use crate::cluster::journal::PacketKind;
use crate::cluster::view::Observed;
use raft::{Instant, MessageKind, Micros};

/// Number of checks, and the time between them.
const STABILITY_CHECK_COUNT: u64 = 6;
const STABILITY_CHECK_INTERVAL: Micros = Micros::from_millis(110);

impl FaultRun {
    /// Starts to wait for a stable leader and for answers to all requests, after the last recovery.
    pub(super) fn settle(&mut self) {
        let settings = self.cluster.settings();
        if !(settings.check_quorum && settings.pre_vote) {
            self.finish();
            return;
        }
        self.phase = Phase::Settling(self.cluster.now().plus(self.recovery_time()));
        // Check quorum looks back over one election timeout. Wait until the faults are older than that.
        let timeout_millis = self.cluster.settings().election_timeout_max.0 / 1_000;
        self.schedule_step(timeout_millis, timeout_millis);
    }

    /// Starts the stability checks if all requests are answered and the leader is stable.
    pub(super) fn check_settled(&mut self, until: Instant) {
        if self.cluster.now() >= until {
            self.finish();
        } else if self.is_leader_stable() && self.cluster.submissions().all(|view| view.state.is_settled()) {
            for time in 1..=STABILITY_CHECK_COUNT {
                let within = Micros(STABILITY_CHECK_INTERVAL.0 * time);
                self.act(Action::AwaitLife { within });
            }
            let end = self
                .cluster
                .now()
                .plus(Micros(STABILITY_CHECK_INTERVAL.0 * STABILITY_CHECK_COUNT));
            self.phase = Phase::Steady;
            self.next = (end, u64::MAX);
        } else {
            self.schedule_step(5, 5);
        }
    }

    /// Returns `true` if the leader is stable: it has committed an entry of its own term, it is not being
    /// removed, it is not transferring leadership, and no node has seen a later term.
    fn is_leader_stable(&self) -> bool {
        let members = self.cluster.configuration();
        let leader = self.cluster.leader().filter(|leader| members.is_voter(*leader));
        let Some(core) = leader.and_then(|leader| self.cluster.core(leader)) else {
            return false;
        };
        let term = core.term();
        let committed = core.log().term_at(core.commit_index()) == Some(term);
        if !committed || members.is_joint() || self.lost.contains(&core.id()) {
            return false;
        }
        let is_transferring = core.status().transfer.is_some()
            || self
                .cluster
                .messages()
                .any(|message| message.kind == PacketKind::Raft(MessageKind::TimeoutNow));
        let has_later_term = self.cluster.messages().any(|message| message.term > term)
            || self
                .cluster
                .ids()
                .any(|node| self.cluster.core(node).is_some_and(|core| core.term() > term));
        !is_transferring && !has_later_term
    }

    pub(super) fn finish(&mut self) {
        self.check_machines();
        self.phase = Phase::Over;
    }
}
