//! Leases: a leader may answer reads without asking other nodes, while a majority has promised not to vote
//! for another node (dissertation §6.4.1).
//!
//! A follower renews its promise for one election timeout each time it answers a heartbeat. A promise ends
//! only when that time has passed: a later term, a vote, a crash, new settings or a request to campaign does
//! not end it. A leader that transfers leadership gives up its lease for the rest of its term, so a vote for
//! its chosen successor breaks no promise.

use crate::role::state::{Leader, RoleState};
use crate::{Config, Instant, Micros, Node, NodeId, Round, VoteRefusal};

/// The maximum number of heartbeat rounds whose send times a leader keeps.
const ROUNDS_REMEMBERED: usize = 64;

/// The promises of this node. They are not saved, so a node assumes at its start that it has just made one.
#[derive(Clone, Copy, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Promises {
    /// The leader that received the latest promise, and when that promise ends.
    latest: Option<(NodeId, Instant)>,
    /// When the last of the promises to earlier leaders ends.
    earlier: Instant,
    /// The end of all promises that this node may have made before it last started.
    before_start: Instant,
}

impl Promises {
    pub(crate) fn after_restart(config: &Config, now: Instant) -> Self {
        let with_these_settings = if config.lease_reads {
            config.election_timeout_min
        } else {
            Micros::ZERO
        };
        Self {
            before_start: now.plus(with_these_settings.max(config.earlier_promise_max)),
            ..Self::default()
        }
    }

    pub(crate) const fn end_before_restart(&self) -> Instant {
        self.before_start
    }

    /// Promises `leader` to vote for no other node before `until`.
    pub(crate) fn give(&mut self, leader: NodeId, until: Instant) {
        match &mut self.latest {
            Some((to, end)) if *to == leader => *end = until.max(*end),
            latest => {
                let before = latest.replace((leader, until));
                self.earlier = before.map_or(self.earlier, |(_, end)| self.earlier.max(end));
            }
        }
    }

    /// Returns the time from which the promises allow a vote for `candidate`.
    pub(crate) fn end_for(&self, candidate: NodeId) -> Instant {
        let latest = self.latest.filter(|(leader, _)| *leader != candidate);
        latest.map_or(self.earlier, |(_, end)| self.earlier.max(end))
    }
}

impl Leader {
    /// Records when the latest round of heartbeats was sent.
    ///
    /// Reads can start hundreds of rounds before the first one is answered. So a full list leaves out rounds
    /// that closely follow another one. It then covers about one election timeout, which is `timeout`.
    pub(crate) fn record_round(&mut self, now: Instant, timeout: Micros) {
        if self.rounds_sent.len() >= ROUNDS_REMEMBERED {
            let last = self.rounds_sent.back().map_or(Instant::ZERO, |(_, at)| *at);
            if now.since(last).0 < timeout.0 / ROUNDS_REMEMBERED as u64 {
                return;
            }
            self.rounds_sent.pop_front();
        }
        self.rounds_sent.push_back((self.round, now));
    }

    /// Returns when the round was sent. If that is not recorded, returns the time of the latest recorded
    /// round before it, which only shortens the promise.
    pub(crate) fn round_sent(&self, round: Round) -> Option<Instant> {
        let mut latest_first = self.rounds_sent.iter().rev();
        latest_first.find(|(sent, _)| *sent <= round).map(|(_, at)| *at)
    }
}

impl Node {
    /// Returns `true` if a majority is still bound by its promise. A promise counts from the time when the
    /// leader *sent* the heartbeat.
    ///
    /// This is safe only if the cluster's clocks drift apart by at most [`Config::clock_drift_max`] within an
    /// election timeout.
    pub(crate) fn lease_holds(&self) -> bool {
        let RoleState::Leader(leader) = &self.state else {
            return false;
        };
        let rules = &self.config.rules;
        // A transfer ends the lease: voters elect the chosen successor despite their promises, even if its
        // vote request arrives late.
        let hands_over = leader.transfer.is_some() || leader.handed_over && rules.lease_ends_with_handover();
        if !self.config.lease_reads || hands_over && rules.lease_void_in_transfer() {
            return false;
        }
        let own = self.config.id;
        let promised = |voter| {
            if voter == own {
                Some(Instant(u64::MAX))
            } else {
                leader.promised(voter)
            }
        };
        let mut drift = self.config.clock_drift_max;
        if_off!(self.lease_minds_drift => drift = Micros::ZERO);
        let until = self.configuration.promised_until(promised, rules);
        until.is_some_and(|until| self.now.plus(drift) < until)
    }

    /// Returns `true` if a leader's lease may depend on this node, so that it must not vote for itself.
    pub(crate) fn lease_forbids_campaign(&self, now: Instant) -> bool {
        let (own, now) = (self.config.id, self.now.max(now));
        if self.config.lease_reads {
            return self.sticks_to_leader(own, now).is_some();
        }
        self.config.rules.promise_outlasts_lease_setting()
            && (self.promise_after_restart(now).is_some() || self.promise_against(own, now).is_some())
    }

    /// Returns a refusal while this node may still be bound by a promise from before its start. Promises are
    /// not saved, but a leader may rely on them.
    pub(crate) fn promise_after_restart(&self, now: Instant) -> Option<VoteRefusal> {
        let end = self.promises.end_before_restart();
        let binds = now < end && self.config.rules.lease_promise_kept_after_restart();
        binds.then(|| VoteRefusal::JustStarted {
            ago: now.since(self.started),
            timeout: end.since(self.started),
        })
    }

    /// Returns a refusal if a promise forbids a vote for `candidate`.
    pub(crate) fn promise_against(&self, candidate: NodeId, now: Instant) -> Option<VoteRefusal> {
        let left = self.promises.end_for(candidate).since(now);
        let binds = left > Micros::ZERO && self.config.rules.promise_outlasts_everything();
        binds.then_some(VoteRefusal::Promised { left })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(1);
    const B: NodeId = NodeId(2);

    #[test]
    fn lease_promise_forbids_votes_for_all_nodes_except_the_leader() {
        let mut promises = Promises::default();
        promises.give(A, Instant(100));
        assert_eq!(promises.end_for(A), Instant::ZERO);
        assert_eq!(promises.end_for(B), Instant(100));
    }

    #[test]
    fn shorter_lease_promise_does_not_end_a_longer_one_early() {
        let mut promises = Promises::default();
        promises.give(A, Instant(100));
        promises.give(A, Instant(70));
        assert_eq!(promises.end_for(B), Instant(100));
    }

    #[test]
    fn lease_promise_to_a_new_leader_keeps_the_earlier_promise() {
        let mut promises = Promises::default();
        promises.give(A, Instant(100));
        promises.give(B, Instant(80));
        assert_eq!(
            (promises.end_for(A), promises.end_for(B)),
            (Instant(100), Instant(100))
        );
    }
}
