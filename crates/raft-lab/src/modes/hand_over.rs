//! *Open in lab*: a lesson's staging stays behind, and what it teaches comes along.

use crate::conditions::{is_staged, lab_timing};
use crate::modes::Modes;
use crate::modes::chapter::OpenChapter;
use crate::parts::Parts;
use raft_sim::given::abandon_proof;
use raft_sim::{Action, Cluster, Observed};

/// Closes the lesson, and lets its cluster run at the lab's speed.
pub(crate) fn open_in_lab(parts: &mut Parts, modes: &Modes) {
    if !parts.history.is_in_lesson() {
        return;
    }
    let run = parts.history.run_mut();
    if modes.chapter().is_some() {
        // The actions of later steps would happen without a sentence.
        run.forget_ahead();
    }
    if modes.logs().is_some() {
        run.forget_ahead();
        abandon_proof(run);
    }
    for action in undo_staging(
        run.cluster(),
        modes.chapter().is_some_and(OpenChapter::is_built_in),
    ) {
        // A lesson's leases may not allow the lab's timeouts.
        drop(run.act(action));
    }
    parts.history.leave_lesson();
    parts.playback.set_speed(parts.playback.before_lesson().0);
    parts.playback.play(true);
}

/// Our chapters and cards set timeouts and latencies only to order events. Those of a teacher or a player may be
/// the point, so they stay unless they prevent elections.
fn undo_staging(cluster: &Cluster, is_built_in: bool) -> Vec<Action> {
    let settings = cluster.settings();
    let (timing, dials) = (lab_timing(settings), settings.link);
    let nodes = cluster.node_ids().filter(|node| {
        let own = cluster.timing_of(*node);
        own != timing && (is_built_in || is_staged(own, settings))
    });
    let mut actions: Vec<_> = nodes.map(|node| Action::SetTiming { node, timing }).collect();
    if is_built_in && cluster.links().any(|link| link.dials != dials) {
        actions.push(Action::SetAllLinks { dials });
    }
    if is_built_in {
        let dials = settings.disk;
        let slowed = cluster
            .node_ids()
            .filter(|node| cluster.disk_settings(*node) != Some(dials));
        actions.extend(slowed.map(|node| Action::SetDisk { node, dials }));
    }
    actions
}

#[cfg(test)]
mod tests;
