//! Replays the run with other settings.

use crate::Lab;
use crate::narration::notices::Offer;
use crate::texts::moments_stay_in;
use raft_narration::conditions::rule::{Rule, current_settings};
use raft_narration::conditions::texts;
use raft_narration::conditions::variant::Variant;
use raft_narration::i18n::Text;
use raft_sim::{Action, Recording, Replay, Run, Settings};

/// Maximum number of events in a run that is replayed under other rules.
const EVENTS_MAX: u64 = 1_000_000;

/// Replays the run with one rule toggled, and pauses at the current instant.
pub(crate) fn what_if(lab: &mut Lab, rule: Rule) {
    toggle(lab, rule);
    lab.play(false);
}

/// Replays the run with the opposite of the rule's current state, from its start.
pub fn toggle(lab: &mut Lab, rule: Rule) {
    lab.keep_looked_at_run();
    let before = current_settings(lab.cluster());
    let (mut wanted, mut settings) = (before.clone(), lab.cluster().settings().clone());
    rule.flip(&mut wanted);
    let mut switched = Vec::new();
    for rule in Rule::ALL {
        let on = rule.is_on(&wanted);
        if on != rule.is_on(&before) {
            switched.push((rule, on));
            if on != rule.is_on(&settings) {
                rule.flip(&mut settings);
            }
        }
    }
    let is_chosen = (switched.iter()).any(|(rule, _)| matches!(rule, Rule::PreVote | Rule::CheckQuorum));
    lab.change(|parts, _| parts.history.keeps_rules |= is_chosen);
    let mut recording = lab.recording();
    let is_switched = |(rule, _): (Rule, bool)| switched.iter().any(|(other, _)| *other == rule);
    (recording.actions).retain(|done| !Rule::switched_by(&done.action).is_some_and(is_switched));
    replay_with_switched(
        lab,
        Recording {
            settings,
            ..recording
        },
        &switched,
    );
}

/// Replays the run with other settings, up to the current instant.
pub fn replay_with(lab: &mut Lab, settings: Settings) {
    lab.keep_looked_at_run();
    replay_with_switched(
        lab,
        Recording {
            settings,
            ..lab.recording()
        },
        &[],
    );
}

/// Keeps the variant if the new settings allow that. `switched` are the rules that change, with `true` for on.
fn replay_with_switched(lab: &mut Lab, mut recording: Recording, switched: &[(Rule, bool)]) {
    let variant = Variant::of(lab.cluster());
    let mut reason = None;
    if variant.or_needed_by(&recording.settings) != variant {
        recording
            .actions
            .retain(|done| done.action != Action::Figure2Only);
        reason = Some(texts::NEEDS_EXTENSIONS);
    }
    replay(lab, &recording, switched, reason);
}

/// Replays a recording up to the current instant, and keeps the old run as a branch. The notice begins with `remark`.
pub(super) fn replay(lab: &mut Lab, recording: &Recording, switched: &[(Rule, bool)], remark: Option<Text>) {
    let (here, playing, old_variant) = (lab.now(), lab.playing(), Variant::of(lab.cluster()));
    let with_moments = Some(lab.branches().current()).filter(|_| !lab.history().moments().is_empty());
    let played = match play_again(recording) {
        Ok(played) => played,
        Err(error) => return lab.show_error(&error),
    };
    let is_same_run = |run: &Run| {
        let cluster = (run.cluster().settings(), run.cluster().seed());
        cluster == (&played.settings, played.seed) && run.actions() == played.actions && run.end() >= here
    };
    // A branch already contains this run if the user toggles a rule back.
    let existing = lab
        .branches()
        .others()
        .find(|branch| branch.run().is_some_and(is_same_run));
    if let Some(id) = existing.map(|branch| branch.id) {
        lab.switch(id);
    } else {
        match Run::open(&played) {
            Ok(mut run) => {
                run.seek(here.min(run.end()));
                lab.show_opened_run(run, false);
            }
            Err(error) => return lab.show_error(raft_narration::i18n::error_text(&error)),
        }
    }
    lab.play(playing);
    let new_variant = Some(Variant::of(lab.cluster())).filter(|new| *new != old_variant);
    let mut summary = texts::played_again(
        new_variant,
        switched,
        recording.actions.len() - played.actions.len(),
    );
    if let Some(remark) = remark {
        summary = format!("{remark} {summary}");
    }
    if let Some(left) = with_moments.filter(|_| lab.history().moments().is_empty()) {
        summary = format!("{summary} {}", moments_stay_in(&lab.branches().name(left)));
    }
    // A run in which nothing has happened is not kept.
    let way_back: &[Offer] = match lab.branches().previous() {
        Some(_) => &[Offer::PreviousBranch, Offer::Compare],
        None => &[],
    };
    lab.offer(summary, way_back);
}

/// Replays a recording whose settings have changed. Actions that are impossible with them are omitted.
fn play_again(recording: &Recording) -> Result<Recording, String> {
    let mut player =
        Replay::of(recording, |_| {}).map_err(|error| raft_narration::i18n::error_text(&error))?;
    if player.finish(EVENTS_MAX) {
        Ok(player.recording())
    } else {
        Err(texts::TOO_LONG_TO_REPEAT.now().to_owned())
    }
}
