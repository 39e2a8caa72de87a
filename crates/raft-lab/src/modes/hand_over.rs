//! *Open in lab*: a lesson's staging stays behind, and what it teaches comes along.

use crate::history::set_aside::Look;
use crate::modes::Modes;
use crate::modes::chapter::OpenChapter;
use crate::parts::Parts;
use raft_lessons::Progress;
use raft_narration::conditions::is_staged;
use raft_narration::conditions::usual::UsualConditions;
use raft_sim::given::abandon_proof;
use raft_sim::{Action, Cluster, Observed, Run};

/// Closes the lesson. Its run stays at the moment in sight.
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
    end_staging(run, modes.chapter().is_some_and(OpenChapter::is_built_in));
    parts.history.leave_lesson();
    pause_at_lab_speed(parts);
}

/// Shows the chapter's run as the lab does: at the decision of the current sentence, or else at the moment in sight.
/// Up to the end of the stop, it goes on as in the lesson. Returns `true` if there is a decision.
pub(crate) fn look_at_step(parts: &mut Parts, modes: &Modes) -> bool {
    let Some(chapter) = modes.chapter() else {
        open_in_lab(parts, modes);
        return false;
    };
    let run = parts.history.run_mut();
    let place = run.place();
    let now = run.cluster().now();
    if chapter.guide().progress() != Progress::Tries {
        drop(chapter.guide().clone().skip(run));
    }
    // The actions of later stops would happen without a sentence.
    run.forget_ahead();
    if let Some(decision) = chapter.decision() {
        run.seek_event(decision.event);
    } else {
        run.go_to(place);
        if run.next_at().is_none_or(|next| next > now) {
            run.seek(now);
        }
    }
    let is_built_in = chapter.is_built_in();
    parts.history.begin_look(Look { is_built_in });
    pause_at_lab_speed(parts);
    chapter.decision().is_some()
}

/// Takes the run that the user has only looked at into the lab, up to the moment in sight.
pub(crate) fn keep_looked_at_run(parts: &mut Parts) {
    if let Some(Look { is_built_in }) = parts.history.look() {
        let run = parts.history.run_mut();
        run.forget_ahead();
        end_staging(run, is_built_in);
        parts.history.leave_lesson();
        parts.history.mark_new_run();
    }
}

fn pause_at_lab_speed(parts: &mut Parts) {
    parts.playback.set_speed(parts.playback.before_lesson().0);
    parts.playback.play(false);
}

fn end_staging(run: &mut Run, is_built_in: bool) {
    for action in undo_staging(run.cluster(), is_built_in) {
        // A lesson's leases may not allow the lab's timeouts.
        drop(run.act(action));
    }
}

/// Our chapters and cards set timeouts and latencies only to order events. Those of a teacher or a player may be
/// the point, so they stay unless they prevent elections.
fn undo_staging(cluster: &Cluster, is_built_in: bool) -> Vec<Action> {
    let settings = cluster.settings();
    let UsualConditions { timing, link, disk } = UsualConditions::of(settings);
    let nodes = cluster.node_ids().filter(|node| {
        let own = cluster.timing_of(*node);
        own != timing && (is_built_in || is_staged(own, settings))
    });
    let mut actions: Vec<_> = nodes.map(|node| Action::SetTiming { node, timing }).collect();
    if is_built_in && cluster.links().any(|other| other.settings != link) {
        actions.push(Action::SetAllLinks { settings: link });
    }
    if is_built_in {
        let settings = disk;
        let slowed = cluster
            .node_ids()
            .filter(|node| cluster.disk_settings(*node) != Some(settings));
        actions.extend(slowed.map(|node| Action::SetDisk { node, settings }));
    }
    actions
}

#[cfg(test)]
mod tests;
