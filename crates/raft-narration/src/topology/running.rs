//! Which nodes take part in the protocol.

use crate::topology::disks::disk_repair;
use raft_sim::{Action, Cluster, NodeId, Observed, Running};

/// Returns `true` if a node handles messages: it is not stopped, paused, suspended or halted.
pub fn runs(cluster: &Cluster, node: NodeId) -> bool {
    let view = cluster.node(node).filter(|view| view.running == Running::Running);
    view.is_some_and(|view| !view.status.paused && view.status.halted.is_none())
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Voters {
    pub running: u32,
    pub(crate) all: u32,
    pub majority: u32,
}

impl Voters {
    /// During a change of members, counts the set that is worse off.
    pub fn of(cluster: &Cluster) -> Self {
        let count = |voters: &[NodeId]| {
            let mut counted = Self::default();
            for voter in voters {
                counted.running += u32::from(runs(cluster, *voter));
                counted.all += 1;
                counted.majority = counted.all / 2 + 1;
            }
            counted
        };
        let members = cluster.configuration();
        let (new, old) = (count(members.voters()), count(members.outgoing()));
        let is_old_worse = members.is_joint() && old.running + new.majority < new.running + old.majority;
        if is_old_worse { old } else { new }
    }

    pub const fn are_too_few(self) -> bool {
        self.running < self.majority
    }
}

/// Returns the actions that repair all disks, bring every member back, and heal all links.
pub fn repairs(cluster: &Cluster) -> Vec<Action> {
    let mut actions = Vec::from_iter(cluster.node_ids().flat_map(|node| disk_repair(cluster, node)));
    actions.extend(revivals(cluster));
    // The caption tells the last action, and the heal is the greater change.
    if cluster.links().any(|link| link.cut) {
        actions.push(Action::MendAll);
    }
    actions
}

/// Returns the actions that bring back the members that are stopped, paused or suspended.
pub fn revivals(cluster: &Cluster) -> Vec<Action> {
    let mut actions = Vec::new();
    let mut restarts = Vec::new();
    for node in cluster.configuration().members() {
        let Some(view) = cluster.node(node) else { continue };
        match view.running {
            Running::Stopped => restarts.push(Action::Restart { node }),
            Running::Paused => actions.push(Action::Resume { node }),
            Running::Running => {}
        }
        if view.running != Running::Stopped && view.status.paused {
            actions.push(Action::Unsuspend { node });
        }
    }
    // Restarts that follow each other share one caption.
    actions.extend(restarts);
    actions
}
