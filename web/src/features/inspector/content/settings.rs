//! Settings of a node's disk, clock and timeouts.

use raft_sim::{Cluster, DiskSettings, Micros, NodeId, NodeView, Running, Timing};

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NodeSettings {
    pub node: NodeId,
    pub running: Running,
    pub disk: DiskSettings,
    pub stalled: bool,
    /// Clock speed in percent of the correct speed.
    pub clock_percent: u32,
    pub timing: Timing,
}

impl NodeSettings {
    pub fn of(cluster: &Cluster, node: &NodeView) -> Self {
        Self {
            node: node.id,
            running: node.running,
            disk: cluster.disk_settings(node.id).unwrap_or(cluster.settings().disk),
            stalled: node.disk_stalled,
            clock_percent: node.clock.per_million / 10_000,
            timing: cluster.timing_of(node.id),
        }
    }
}

/// Sets the shortest election timeout and adjusts the longest timeout and the heartbeat to fit.
pub fn with_min_election_timeout(timing: Timing, shortest: Micros) -> Timing {
    let width = timing
        .election_timeout_max
        .0
        .saturating_sub(timing.election_timeout_min.0);
    Timing {
        election_timeout_min: shortest,
        election_timeout_max: Micros(shortest.0 + width.max(1_000)),
        heartbeat_interval: timing.heartbeat_interval.min(Micros(shortest.0 / 2)),
    }
}

/// Sets the longest election timeout, to at least 1 ms more than the shortest one.
pub fn with_max_election_timeout(timing: Timing, longest: Micros) -> Timing {
    Timing {
        election_timeout_max: longest.max(Micros(timing.election_timeout_min.0 + 1_000)),
        ..timing
    }
}

/// Sets the heartbeat interval and raises the election timeouts if they are too short for it.
pub fn with_heartbeat(timing: Timing, interval: Micros) -> Timing {
    let timing = Timing {
        heartbeat_interval: interval,
        ..timing
    };
    if timing.election_timeout_min.0 < interval.0 * 2 {
        with_min_election_timeout(timing, Micros(interval.0 * 2))
    } else {
        timing
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Settings};

    #[test]
    fn timing_settings_stay_valid_after_any_change_of_one_value() {
        let mut cluster = Cluster::new(Settings::plain(), 1).unwrap();
        let default_timing = Settings::plain().timing();
        for millis in [2, 10, 49, 50, 150, 299, 300, 1_000, 4_000] {
            let span = Micros::from_millis(millis);
            for timing in [
                with_min_election_timeout(default_timing, span),
                with_max_election_timeout(default_timing, span),
                with_heartbeat(default_timing, span),
                with_max_election_timeout(with_heartbeat(default_timing, span), Micros::from_millis(20)),
            ] {
                let node = NodeId(1);
                assert_eq!(
                    cluster.act(Action::SetTiming { node, timing }).err(),
                    None,
                    "{timing:?}"
                );
            }
        }
    }
}
