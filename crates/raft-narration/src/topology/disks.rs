//! Disks that are slow or have stalled.

use raft_sim::{Action, Cluster, DiskSettings, Micros, NodeId, Observed};

/// What *Slow its disk* sets: three times an ordinary write, and too little to make a leader step down.
pub const SLOW: DiskSettings = DiskSettings {
    flush: Micros::from_millis(200),
    jitter: Micros::ZERO,
};
/// A quicker disk hides behind the round trip of the usual links.
const SLOW_MIN: Micros = Micros::from_millis(50);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DiskFault {
    /// Each write takes about this long.
    Slow(Micros),
    Stalled,
}

impl DiskFault {
    pub fn of(cluster: &Cluster, node: NodeId) -> Option<Self> {
        if cluster.is_stalled(node) {
            return Some(Self::Stalled);
        }
        let disk = cluster.disk_settings(node)?;
        is_slow(disk, cluster.settings().disk).then_some(Self::Slow(disk.flush))
    }
}

/// `usual` is the disk with which the run has begun.
pub(crate) fn is_slow(disk: DiskSettings, usual: DiskSettings) -> bool {
    disk.flush >= SLOW_MIN && disk.flush > usual.flush
}

/// Returns the actions that give a node its usual disk again.
pub fn disk_repair(cluster: &Cluster, node: NodeId) -> Vec<Action> {
    let settings = cluster.settings().disk;
    let is_stalled = cluster.is_stalled(node);
    let is_slow = (cluster.disk_settings(node)).is_some_and(|disk| is_slow(disk, settings));
    // A write that has begun would keep its slow pace. After a stall, it begins again.
    let restarts_writes =
        is_slow && !is_stalled && (cluster.node(node)).is_some_and(|view| view.status.writes_since.is_some());
    let actions = [
        restarts_writes.then_some(Action::StallDisk { node }),
        is_slow.then_some(Action::SetDisk { node, settings }),
        (restarts_writes || is_stalled).then_some(Action::UnstallDisk { node }),
    ];
    actions.into_iter().flatten().collect()
}
