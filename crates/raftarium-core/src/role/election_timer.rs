//! The election timer: when a node starts an election (§5.2).

use crate::random::{mix, within};
use crate::role::state::RoleState;
use crate::{Event, Instant, Micros, Node, RoleReason, TimerReason};

/// Mixed into the seed, so that election timeouts are independent of other random numbers.
const ELECTION_TIMEOUT_SALT: u64 = 0x656c_6563_7469_6f6e;

impl Node {
    /// Figure 2, followers and candidates: a node that has not heard from a leader for an election timeout starts
    /// an election.
    pub(crate) fn check_election_timer(&mut self) {
        if self.now < self.election_deadline() || !self.may_campaign() {
            return;
        }
        if self.disk_stall().is_some() {
            // As leader, this node could not save new entries.
            return self.reset_election_timer(TimerReason::DiskStalled);
        }
        if self.lacks_only_own_vote() {
            // Another campaign would need another write. On a slow disk, none would ever finish.
            return self.reset_election_timer(TimerReason::Campaigns);
        }
        self.campaign(RoleReason::ElectionTimeout {
            timeout: self.election_timeout,
        });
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
            deadline = deadline.max(self.promises.end_before_restart());
        }
        deadline
    }

    /// §5.2: timeouts are random, so that split votes are rare and soon resolved.
    pub(crate) fn draw_election_timeout(&mut self) {
        let (min, mut max) = (self.config.election_timeout_min, self.config.election_timeout_max);
        if_off!(self.timeouts_are_random => max = min);
        let node_seed = mix(
            mix(self.config.seed, ELECTION_TIMEOUT_SALT),
            u64::from(self.config.id.0),
        );
        self.election_timeout = Micros(within(mix(node_seed, self.timeouts_drawn), min.0, max.0));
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

    /// Returns `true` if this node is the only voter, and becomes leader as soon as its vote is on disk.
    fn lacks_only_own_vote(&self) -> bool {
        matches!(&self.state, RoleState::Candidate(campaign) if campaign.own_vote.is_some())
            && self.other_voters().is_empty()
    }

    /// Returns how long the oldest pending disk write has taken, if that is at least `disk_stall_max`.
    pub(crate) fn disk_stall(&self) -> Option<Micros> {
        let stalled = self.now.since(self.durable.waits_since()?);
        (stalled >= self.config.disk_stall_max).then_some(stalled)
    }
}
