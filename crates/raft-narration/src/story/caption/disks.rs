//! The captions about what a slow or stalled disk costs.
//!
//! Both variants of Raft behave alike. A leader's heartbeats do not wait for its disk, but its answers do. It steps
//! down only when one write has taken `disk_stall_max`.

mod texts;

use super::steady::{WRITES_UNTIL_LAG, left_behind};
use super::{Caption, Remedy, leaders, runs};
use crate::story::deviates;
use crate::story::lines::{Fact, Line};
use crate::topology::disks::DiskFault;
use crate::topology::reach::Reach;
use raft_sim::{Action, Cluster, Instant, Micros, NodeId, NodeSetting, Observed};

/// The time without news after which the caption turns to the disks that hold up a write.
const QUIET_MIN: Micros = Micros::from_millis(300);

/// The running voters that the leader reaches, with itself.
struct Disks {
    leader: NodeId,
    quick: Vec<NodeId>,
    faulty: Vec<NodeId>,
    majority: usize,
}

/// `writes` routine writes have been confirmed since the `news`. `now` is the time of the latest event.
pub(super) fn caption(cluster: &Cluster, news: Option<&Line>, writes: u32, now: Instant) -> Option<Caption> {
    let disks = Disks::of(cluster)?;
    // The line about a long wait does not know its cause, so it gives way sooner.
    let has_slowed = news.is_some_and(|line| line.content.fact == Some(Fact::Slowed));
    let has_written = cluster.is_writing() && (writes >= WRITES_UNTIL_LAG || has_slowed);
    let is_stuck = news.is_none_or(|line| now.since(line.at) >= QUIET_MIN)
        && cluster.submissions().any(|write| !write.state.is_settled());
    let has_spare = disks.quick.len() >= disks.majority;
    let limit = Micros(cluster.setting_of(disks.leader, NodeSetting::DiskStallMax));
    let jitter = cluster.disk_settings(disks.leader)?.jitter;
    match DiskFault::of(cluster, disks.leader) {
        Some(DiskFault::Slow(flush)) if flush.0 + jitter.0 < limit.0 => {
            has_written.then(|| slow_leader(cluster, &disks))
        }
        // Only some of its writes take too long.
        Some(DiskFault::Slow(flush)) if flush.0.saturating_sub(jitter.0) < limit.0 => None,
        Some(_) => {
            let since = cluster.node(disks.leader)?.status.writes_since;
            let why = texts::steps_down_after(disks.leader, limit);
            (is_stuck && since.is_some()).then(|| state(texts::writes_wait(&[disks.leader]), why))
        }
        None if has_spare => (has_written && left_behind(cluster, disks.leader).is_empty()).then(|| {
            let why = texts::commits_with_quickest(disks.leader, disks.majority);
            state(texts::costs_nothing(&disks.faulty), why)
        }),
        None => (has_written || is_stuck && cluster.is_writing()).then(|| {
            let why = texts::too_few_are_quick(disks.majority, disks.quick.len());
            state(texts::writes_wait(&disks.faulty), why)
        }),
    }
}

fn slow_leader(cluster: &Cluster, disks: &Disks) -> Caption {
    let leader = disks.leader;
    let disk = cluster.disk_settings(leader).unwrap_or_default();
    let least = Micros(disk.flush.0 - disk.jitter.0 + 2 * cluster.settings().client.latency.0);
    let successor = disks
        .quick
        .first()
        .filter(|_| disks.quick.len() >= disks.majority);
    Caption {
        remedy: successor.map(|&to| Remedy {
            label: texts::make_leader(to),
            actions: vec![Action::Transfer { node: leader, to }],
        }),
        ..state(
            texts::each_write_takes(leader, least),
            texts::stays_leader(leader),
        )
    }
}

fn state(says: String, why: String) -> Caption {
    Caption {
        says,
        why,
        ..Caption::default()
    }
}

impl Disks {
    /// Returns `None` unless one leader works, and one of its voters has a faulty disk.
    fn of(cluster: &Cluster) -> Option<Self> {
        let is_faulty = |node: &NodeId| DiskFault::of(cluster, *node).is_some();
        if !cluster.node_ids().any(|node| is_faulty(&node)) || cluster.is_real() || deviates(cluster) {
            return None;
        }
        let [leader] = leaders(cluster)[..] else {
            return None;
        };
        let members = cluster.configuration();
        let reach = Reach::of(cluster);
        let voters = members.voters().iter().copied();
        let reached = voters.filter(|node| runs(cluster, *node) && reach.are_connected(leader, *node));
        let (faulty, quick): (Vec<_>, Vec<_>) = reached.partition(is_faulty);
        let works = reach.has_majority(cluster, leader) && members.is_voter(leader) && !members.is_joint();
        (works && !faulty.is_empty() && cluster.violations().next().is_none()).then(|| Self {
            leader,
            quick,
            faulty,
            majority: members.majority(),
        })
    }
}
