//! Replays the run with figure 2 only, or with extensions.

#[cfg(test)]
mod tests;

use crate::Lab;
use crate::actions::replay::replay;
use raft_narration::conditions::rule::{Rule, current_settings};
use raft_narration::conditions::texts;
use raft_narration::conditions::variant::{Variant, without_choice};
use raft_sim::mutants::off_in;
use raft_sim::{Action, Instant, Recording, Run, Stamp, Stamped};

pub(crate) fn choose(lab: &mut Lab, variant: Variant) {
    lab.keep_looked_at_run();
    let is_stepping = lab.shown_step().is_some();
    let recording = match variant {
        Variant::Figure2Only => with_figure_2_only(lab.run()),
        Variant::WithExtensions => with_extensions(lab),
    };
    let before = current_settings(lab.cluster());
    let mut switched = Rule::ALL
        .map(|rule| (rule, rule.is_on(&recording.settings)))
        .to_vec();
    switched.retain(|(rule, on)| *on != rule.is_on(&before) && !is_switched_in(&recording, *rule));
    let loses_switch = off_in(&recording.settings).count() < off_in(&before).count();
    replay(
        lab,
        &recording,
        &switched,
        loses_switch.then_some(texts::SWITCHES_OF_EXTENSIONS_ON),
    );
    if Variant::of(lab.cluster()) == variant {
        lab.change(|parts, _| parts.history.preferred_variant = Some(variant));
        if is_stepping {
            lab.show_step();
        }
    }
}

fn is_switched_in(recording: &Recording, rule: Rule) -> bool {
    let mut switches = recording
        .actions
        .iter()
        .filter_map(|done| Rule::switched_by(&done.action));
    switches.any(|(switched, _)| switched == rule)
}

fn with_figure_2_only(run: &Run) -> Recording {
    let mut recording = run.recording();
    recording.settings = recording.settings.for_figure_2();
    for switch in off_in(run.cluster().settings()).filter(|switch| switch.needs_extensions()) {
        switch.switch_on(&mut recording.settings);
    }
    recording
        .actions
        .retain(|done| Rule::switched_by(&done.action).is_none());
    let choice = Stamped {
        stamp: Stamp::default(),
        action: Action::Figure2Only,
    };
    recording.actions.insert(run.start().actions, choice);
    recording
}

/// Returns to the run that figure 2 has replaced, if the user has not acted since. Otherwise turns pre-vote and
/// check-quorum on, unless they would defeat the user's elections.
fn with_extensions(lab: &Lab) -> Recording {
    let mut recording = lab.recording();
    let others = lab.branches().others().filter_map(|branch| branch.run());
    if let Some(origin) = others.filter(|other| is_origin(other, lab.run())).last() {
        let mut original = origin.recording();
        original.end = original.end.max(recording.end);
        return original;
    }
    recording
        .actions
        .retain(|done| done.action != Action::Figure2Only);
    let forces_election =
        (recording.actions.iter()).any(|done| matches!(done.action, Action::TimeOut { .. }));
    if !forces_election && lab.cluster().given().is_none() {
        recording.settings.pre_vote = true;
        recording.settings.check_quorum = true;
    }
    recording
}

/// Returns `true` if `other` has extensions, and would become `run` with figure 2 only.
fn is_origin(other: &Run, run: &Run) -> bool {
    fn actions(run: &Run) -> Vec<(Instant, &Action)> {
        let own = without_choice(run.actions()).filter(|done| Rule::switched_by(&done.action).is_none());
        own.map(|done| (done.stamp.at, &done.action)).collect()
    }
    let cluster = other.cluster();
    !cluster.is_figure_2_only()
        && !cluster.is_real()
        && cluster.seed() == run.cluster().seed()
        && cluster.settings().clone().for_figure_2() == *run.cluster().settings()
        && actions(other) == actions(run)
}
