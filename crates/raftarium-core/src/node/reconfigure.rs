//! New settings on a running node ([`crate::Input::Reconfigure`]).

use crate::role::state::RoleState;
use crate::{Causes, Config, ConfigError, Node, TimerReason};
use core::mem;

impl Node {
    pub(super) fn check_config(&self, config: &Config) -> Result<(), ConfigError> {
        let fixed = [
            ("id", config.id == self.config.id),
            ("cluster", config.cluster == self.config.cluster),
            ("seed", config.seed == self.config.seed),
            (
                "variant",
                config.variant == self.config.variant || !matches!(self.state, RoleState::Leader(_)),
            ),
        ];
        if let Some((setting, _)) = fixed.into_iter().find(|(_, same)| !same) {
            return Err(ConfigError::Fixed { setting });
        }
        config.validate()
    }

    /// Most settings are read each time they are needed. This updates the state that was derived from the
    /// others.
    pub(super) fn reconfigure(&mut self, config: Config) {
        let old = mem::replace(&mut self.config, config);
        if self.config.rules.new_timeouts_apply_at_once() {
            self.update_election_timer();
            self.shorten_deadlines();
        }
        // A promise that was counted with a longer timeout needs the larger allowance for drift.
        if self.config.clock_drift_max < old.clock_drift_max
            && let RoleState::Leader(leader) = &mut self.state
        {
            for peer in &mut leader.peers {
                peer.promised = None;
            }
        }
        if self.config.entry_cache_bytes_max != old.entry_cache_bytes_max {
            self.trim_cache();
        }
        self.transitions.truncate(self.config.transitions_max);
        if !self.config.events {
            self.causes = Causes::default();
            self.commit_causes = Causes::default();
            self.flush_causes = Causes::default();
        }
    }

    /// Replaces an election timeout that is outside the new range. The timer restarts, because the leader may
    /// have been silent for longer than the new timeout while it still used the old heartbeat interval.
    fn update_election_timer(&mut self) {
        let range = self.config.election_timeout_min..=self.config.election_timeout_max;
        // A leader draws a timeout when it steps down.
        if range.contains(&self.election_timeout) || matches!(self.state, RoleState::Leader(_)) {
            return;
        }
        // Repeat the latest draw, so that later timeouts do not depend on whether this one was replaced.
        self.timeouts_drawn = self.timeouts_drawn.saturating_sub(1);
        self.draw_election_timeout();
        self.reset_election_timer(TimerReason::Reconfigured);
    }

    /// Brings forward each deadline that is further away than the new settings allow. Earlier ones stay: an
    /// early heartbeat or check of the quorum is harmless, and a request keeps the limit it was accepted with.
    fn shorten_deadlines(&mut self) {
        let (now, config) = (self.now, &self.config);
        let latest = now.plus(config.election_timeout_max);
        for proposal in &mut self.forwarded.waiting {
            proposal.deadline = proposal.deadline.min(latest);
        }
        for read in &mut self.reads.forwarded {
            read.deadline = read.deadline.min(latest);
        }
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        let heartbeat = leader.heartbeat_started.plus(config.heartbeat_interval).max(now);
        leader.heartbeat_deadline = leader.heartbeat_deadline.min(heartbeat);
        let latest = now.plus(config.election_timeout_min);
        leader.quorum_deadline = leader.quorum_deadline.min(latest);
        if let Some(transfer) = &mut leader.transfer {
            transfer.deadline = transfer.deadline.min(latest);
        }
    }
}
