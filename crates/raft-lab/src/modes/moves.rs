//! The visitor's moves in a lesson as text, from which they can be played again.

use crate::parts::Parts;
use raft_narration::conditions::past_actions;
use raft_sim::{Fingerprint, Observed, Place, Recording, Run};

/// A lesson's run may have gone on for hours after the last move.
const EVENTS_MAX: usize = 200_000;

/// While time runs, the text ends at the last move, so that it does not change with every frame.
pub(super) fn write(
    Parts {
        history, playback, ..
    }: &Parts,
) -> String {
    let mut recording = history.run().recording();
    recording.actions = past_actions(history.run()).to_vec();
    recording.fingerprint = Fingerprint(0);
    recording.end = match playback.playing() {
        true => recording
            .actions
            .last()
            .map(|last| last.stamp)
            .unwrap_or_default(),
        false => history.run().position(),
    };
    recording.to_letters()
}

/// Continues `run` with the moves. After each event or move, `look` gets the run and its place before that. Does nothing
/// if the moves were made in another run, as in another version of the lesson.
pub(super) fn replay(text: &str, run: &mut Run, look: &mut dyn FnMut(&Run, Place)) -> Option<()> {
    let recording = Recording::from_letters(text).ok()?;
    let is_same_run = (&recording.settings, recording.seed)
        == (run.cluster().settings(), run.cluster().seed())
        && recording.actions.starts_with(past_actions(run));
    let mut moved = Run::open(&recording).ok().filter(|_| is_same_run)?;
    moved.go_to(run.place()).then_some(())?;
    let end = recording.end.at.max(run.cluster().now());
    for _ in 0..EVENTS_MAX {
        let before = moved.place();
        let has_more = moved.position() < recording.end || before.actions < recording.actions.len();
        if !(has_more && moved.next_at().is_some_and(|at| at <= end) && moved.step_event()) {
            if moved.cluster().now() < end {
                moved.advance_to(end);
            }
            break;
        }
        look(&moved, before);
    }
    moved.forget_ahead();
    *run = moved;
    Some(())
}
