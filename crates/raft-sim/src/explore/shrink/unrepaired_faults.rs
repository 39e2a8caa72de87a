//! Finds faults that a run leaves unrepaired although the cluster is expected to recover.
//!
//! A cluster with unrepaired faults need not recover. If the given run shows a cluster that does not recover
//! after repairs, the smaller run must not leave out these repairs. So at the time when recovery is expected,
//! the smaller run may have only faults that the given run also had at that time.

use crate::action::Running;
use crate::cluster::Cluster;
use crate::cluster::view::Observed;
use crate::settings::ClockSettings;
use crate::sorted::SortedSet;
use raft::{Micros, NodeId};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fault {
    /// The running nodes do not form a connected majority.
    NoMajority,
    /// A link is cut in this direction.
    Cut(NodeId, NodeId),
    /// A link loses messages or is slow in this direction.
    Degraded(NodeId, NodeId),
    /// A node is stopped, paused or suspended, or it has halted.
    Unavailable(NodeId),
    /// The disk of a node is stalled or slow.
    Disk(NodeId),
    /// The clock of a node runs too fast or too slowly.
    Clock(NodeId),
    /// The timeouts or other settings of a node differ from those of the run.
    Settings(NodeId),
}

/// Messages and writes that take longer than this count as slow.
const SLOW_THRESHOLD: Micros = Micros::from_millis(30);

pub(super) fn faults(cluster: &Cluster) -> SortedSet<Fault> {
    let mut faults = SortedSet::new();
    if !cluster.has_connected_majority() {
        faults.insert(Fault::NoMajority);
    }
    for link in cluster.links() {
        if link.cut {
            faults.insert(Fault::Cut(link.from, link.to));
        }
        if link.settings.loss_per_million > 0 || link.settings.latency > SLOW_THRESHOLD {
            faults.insert(Fault::Degraded(link.from, link.to));
        }
    }
    for node in cluster.ids() {
        let Some(view) = cluster.node(node) else { continue };
        if view.running != Running::Running || view.status.paused || view.status.halted.is_some() {
            faults.insert(Fault::Unavailable(node));
        }
        if view.disk_stalled || cluster.flush_time(node) > SLOW_THRESHOLD {
            faults.insert(Fault::Disk(node));
        }
        if view.clock != ClockSettings::TRUE {
            faults.insert(Fault::Clock(node));
        }
        if cluster.has_other_timeouts(node) || cluster.has_overrides(node) {
            faults.insert(Fault::Settings(node));
        }
    }
    faults
}
