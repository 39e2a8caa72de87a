//! Controls for the conditions of the whole cluster: presets, disks and timers.

use crate::Lab;
use raft_narration::conditions::presets::{PRESETS, Preset};
use raft_narration::conditions::{texts, usual_timing};
use raft_sim::{Action, Cluster, DiskSettings, Micros, NodeId, Observed, Role, Running, Timing};

/// Applies a preset to all links, disks and timeouts. Settings that already match the preset stay as they
/// are.
pub(crate) fn choose_preset(lab: &mut Lab, preset: &Preset) {
    let before = timeouts(lab.cluster());
    if lab.act_together(preset.actions(lab.cluster())) {
        let after = timeouts(lab.cluster());
        let changed = (before != after).then_some([before, after]);
        confirm(lab, texts::preset_chosen(preset, changed));
    }
}

/// Returns the shortest and the longest election timeout that any node can choose.
fn timeouts(cluster: &Cluster) -> [Micros; 2] {
    let all = || cluster.node_ids().map(|node| cluster.timing_of(node));
    let shortest = all().map(|timing| timing.election_timeout_min).min();
    let longest = all().map(|timing| timing.election_timeout_max).max();
    [shortest, longest].map(Option::unwrap_or_default)
}

pub fn set_disks(lab: &mut Lab, disk_settings: DiskSettings) {
    let nodes: Vec<NodeId> = lab.cluster().node_ids().collect();
    lab.act_all(nodes.into_iter().map(|node| Action::SetDisk {
        node,
        settings: disk_settings,
    }));
}

/// Stalls all disks, or lets them all continue.
pub fn stall_disks(lab: &mut Lab, stall: bool) {
    let views = lab
        .cluster()
        .node_ids()
        .filter_map(|node| lab.cluster().node(node));
    let others = views
        .filter(|view| view.disk_stalled != stall)
        .map(|view| view.id);
    let action = |node| match stall {
        true => Action::StallDisk { node },
        false => Action::UnstallDisk { node },
    };
    let actions: Vec<_> = others.map(action).collect();
    lab.act_all(actions);
}

pub fn set_timings(lab: &mut Lab, timing: Timing) {
    let nodes: Vec<NodeId> = lab.cluster().node_ids().collect();
    lab.act_all(nodes.into_iter().map(|node| Action::SetTiming { node, timing }));
}

/// Returns the timing from which `spread_timers` and `align_timers` calculate fixed election timeouts.
/// The nodes may already have fixed timeouts, so their own timing cannot be used. Instead, this returns
/// the timing of the run's settings or of a preset, whichever has the heartbeat interval of node 1.
fn base_timing(cluster: &Cluster) -> Timing {
    let current = cluster.timing_of(NodeId(1));
    let presets = PRESETS
        .iter()
        .filter_map(|preset| preset.conditions(cluster.settings()).timing);
    let usual = usual_timing(cluster);
    let mut known = [usual].into_iter().chain(presets);
    known
        .find(|timing| timing.heartbeat_interval == current.heartbeat_interval)
        .unwrap_or(usual)
}

/// Gives each node a fixed election timeout, evenly spread, so that the same node always times out first.
pub(crate) fn spread_timers(lab: &mut Lab) {
    let base = base_timing(lab.cluster());
    let nodes: Vec<NodeId> = lab.cluster().node_ids().collect();
    let (min, max) = (base.election_timeout_min.0, base.election_timeout_max.0);
    let steps = (nodes.len() as u64).saturating_sub(1).max(1);
    let actions = nodes.iter().zip(0..).map(|(node, step)| Action::SetTiming {
        node: *node,
        timing: only(base, Micros(min + (max - min) * step / steps)),
    });
    if lab.act_together(actions.collect::<Vec<_>>()) {
        confirm(lab, texts::timers_spread());
    }
}

/// Gives all nodes the same election timeout. If there is no leader, the election timers of all followers
/// expire immediately.
pub(crate) fn align_timers(lab: &mut Lab) {
    let base = base_timing(lab.cluster());
    let cluster = lab.cluster();
    let timing = only(base, base.election_timeout_min);
    let nodes: Vec<NodeId> = cluster.node_ids().collect();
    let mut actions: Vec<_> = nodes
        .iter()
        .map(|node| Action::SetTiming { node: *node, timing })
        .collect();
    let leader = cluster.leader();
    if leader.is_none() {
        let waits = |node: &&NodeId| {
            cluster.running(**node) == Some(Running::Running) && cluster.role(**node) == Some(Role::Follower)
        };
        actions.extend(
            nodes
                .iter()
                .filter(waits)
                .map(|node| Action::TimeOut { node: *node }),
        );
    }
    if lab.act_together(actions) {
        confirm(lab, texts::timers_aligned(leader));
    }
}

/// Restores the timeouts from the settings of the run.
pub(crate) fn restore_default_timers(lab: &mut Lab) {
    let timing = usual_timing(lab.cluster());
    let nodes = lab.cluster().node_ids();
    let customised = nodes.filter(|node| lab.cluster().timing_of(*node) != timing);
    let actions: Vec<_> = customised
        .map(|node| Action::SetTiming { node, timing })
        .collect();
    if lab.act_together(actions) {
        confirm(lab, texts::timers_restored());
    }
}

/// Shows a notice, unless the actions have left one, such as that about a new branch.
fn confirm(lab: &mut Lab, text: String) {
    if lab.notice().is_none() {
        lab.notify(text);
    }
}

/// Returns the same timing with a fixed election timeout.
fn only(base: Timing, timeout: Micros) -> Timing {
    Timing {
        election_timeout_min: timeout,
        // A Raft node requires the maximum to be above the minimum.
        election_timeout_max: Micros(timeout.0 + 1),
        ..base
    }
}

#[cfg(test)]
mod tests;
