//! *Open in lab*: a lesson's staging stays behind, and what it teaches comes along.

use crate::conditions::is_staged;
use crate::conditions::usual::UsualConditions;
use crate::modes::Modes;
use crate::modes::chapter::OpenChapter;
use crate::modes::chapter::decision::Decision;
use crate::parts::Parts;
use raft_sim::given::abandon_proof;
use raft_sim::{Action, Cluster, Instant, Observed, Run};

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

/// Closes the chapter. Its run goes to the decision of the current sentence. Returns `false` if that has none.
pub(crate) fn open_at_decision(parts: &mut Parts, modes: &Modes) -> bool {
    let Some((chapter, decision)) = modes.chapter().and_then(|open| Some((open, open.decision()?))) else {
        open_in_lab(parts, modes);
        return false;
    };
    let run = parts.history.run_mut();
    // The stop may not have played that far yet.
    drop(chapter.guide().clone().skip(run));
    run.seek_event(decision.event);
    run.forget_ahead();
    if let Some(unstaged) = without_staging(run, decision, chapter.is_built_in()) {
        *run = unstaged;
    } else {
        let place = run.place();
        end_staging(run, chapter.is_built_in());
        run.go_to(place);
    }
    parts.history.leave_lesson_for_step();
    pause_at_lab_speed(parts);
    true
}

/// Returns a run that ends with the same decision, and whose staging has ended just before it. So whatever the user does
/// at that step happens under the lab's conditions. `None` if the decision depends on the staging.
fn without_staging(staged: &Run, decision: Decision, is_built_in: bool) -> Option<Run> {
    let at = staged.cluster().now();
    let mut run = staged.clone();
    run.step_back();
    run.forget_ahead();
    run.advance_to(Instant(at.0.saturating_sub(1)));
    end_staging(&mut run, is_built_in);
    while run.next_at().is_some_and(|next| next <= at) {
        let first = run.cluster().journal().end();
        run.step_event().then_some(())?;
        let taken = Decision::since(first, &run);
        if taken.is_some_and(|taken| (taken.node, taken.kind) == (decision.node, decision.kind)) {
            return Some(run);
        }
    }
    None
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
