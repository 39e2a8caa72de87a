//! Converts etcd's ticks to times. A tick is one second. Heartbeats are sent every tick, and the shortest
//! election timeout is three ticks, as in etcd's scripts.
//!
//! The configured times are half a tick shorter, so that a timer that starts shortly after a tick does not
//! expire one tick late.

use super::facts::CommandOutput;
use super::peer::Peer;
use raft::{Config, Input, Instant, Micros, Role};

pub(crate) const TICK_MICROS: u64 = 1_000_000;
/// Minimum election timeout in ticks.
pub(crate) const ELECTION_TICKS: u64 = 3;

/// Returns the default settings of etcd's scripts: no limits, no pre-vote and no check-quorum.
pub(crate) fn config(id: raft::NodeId) -> Config {
    let max = u64::MAX;
    let mut config = Config::new(id, 1);
    config.heartbeat_interval = Micros(TICK_MICROS / 2);
    config.election_timeout_min = Micros(ELECTION_TICKS * TICK_MICROS - TICK_MICROS / 2);
    config.election_timeout_max = Micros(2 * ELECTION_TICKS * TICK_MICROS - TICK_MICROS / 2);
    config.append_patience = 0;
    config.answer_commit_notices = true;
    config.forward_proposals = true;
    config.pre_vote = false;
    config.check_quorum = false;
    config.inflight_messages_max = u32::MAX;
    config.inflight_bytes_max = max;
    config.append_bytes_max = max;
    config.apply_bytes_max = max;
    config.uncommitted_bytes_max = max;
    config.disk_stall_max = Micros(max);
    config.promotion_lag_max = max;
    config.clock_drift_max = Micros(0);
    config
}

/// The time and the settings of one node.
#[derive(Debug)]
pub(crate) struct Clock {
    config: Config,
    ticks: u64,
}

impl Clock {
    pub(crate) const fn new(config: Config) -> Self {
        Self { config, ticks: 0 }
    }

    /// Advances the clock by an election timeout without firing a timer.
    pub(crate) fn skip(&mut self, peer: &mut Peer, shown: &mut CommandOutput) {
        self.ticks += ELECTION_TICKS;
        peer.now = peer.now.max(Instant(self.ticks * TICK_MICROS));
        // A node restarts its election timer when it resumes after a pause, so the timer does not expire.
        for input in [Input::Pause, Input::Resume] {
            let _ = peer.handle(input, shown);
        }
    }

    pub(crate) fn tick(&mut self, peer: &mut Peer, shown: &mut CommandOutput) {
        self.ticks += 1;
        peer.now = peer.now.max(Instant(self.ticks * TICK_MICROS));
        if peer.node.role() == Role::Leader {
            self.tick_leader(peer, shown);
        } else if let Some(ticks) = peer.election_ticks {
            let started = peer.node.status().election_timer.map(|timer| timer.started);
            let waited = started.map_or(0, |started| self.ticks_since(started));
            if waited >= ticks {
                let _ = peer.handle(Input::Campaign, shown);
            }
        } else {
            let _ = peer.handle(Input::Timeout, shown);
        }
    }

    fn ticks_since(&self, moment: Instant) -> u64 {
        self.ticks.saturating_sub(moment.as_micros() / TICK_MICROS)
    }

    /// Advances a leader by one tick.
    ///
    /// Our leaders step down when they have not reached a majority for an election timeout. etcd's leaders
    /// check this only once per election timeout. So this function enables the check only at those times,
    /// with a timeout that covers the time since the previous check.
    fn tick_leader(&mut self, peer: &mut Peer, shown: &mut CommandOutput) {
        let since = peer.last_quorum_check.unwrap_or(peer.now);
        let checks_quorum = self.config.check_quorum && self.ticks_since(since) >= ELECTION_TICKS;
        let mut config = self.config.clone();
        config.check_quorum = checks_quorum;
        config.lease_reads &= checks_quorum;
        if checks_quorum {
            // Adds two microseconds, because the timeout is the second input after this line, and each input
            // advances the clock by one.
            let span = peer.now.since(since).as_micros() + 2;
            config.election_timeout_min = Micros(span);
            config.election_timeout_max = Micros(span + TICK_MICROS);
            peer.last_quorum_check = Some(peer.now);
        }
        let _ = peer.handle(Input::Reconfigure(Box::new(config)), shown);
        let _ = peer.handle(Input::Timeout, shown);
        let _ = peer.handle(Input::Reconfigure(Box::new(self.config.clone())), shown);
    }
}
