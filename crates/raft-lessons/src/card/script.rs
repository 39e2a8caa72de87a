//! Plays the script of a card, which gives the card's two recordings.

use super::Card;
use crate::{Chapter, Condition, Fault, LessonAction, NodeNames};
use raft_sim::{Action, EventId, Instant, Micros, Observed, Run};

/// Minimum simulated time between two actions, so that they are seen one after the other.
const ACTION_INTERVAL_MIN: Micros = Micros::from_millis(25);
/// Simulated time after which a `wait` fails.
const WAIT_MAX: Micros = Micros::from_millis(3_000);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Script {
    /// The lines of each stop, with their numbers in the file.
    pub(crate) steps: Vec<Vec<(usize, ScriptLine)>>,
    /// The index of the stop from whose beginning the last one shows the run with the rule on.
    pub(crate) replay_from: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ScriptLine {
    Act {
        action: LessonAction,
        /// `true` if the action happens without the gap after the previous one.
        at_once: bool,
        /// `true` if a restart comes with an empty disk.
        wipes: bool,
    },
    Wait(Condition),
}

/// The next event and the current time of a run.
type Mark = (EventId, Instant);

fn mark(run: &Run) -> Mark {
    (run.cluster().journal().end(), run.cluster().now())
}

/// Returns the card as two chapters: without the rule, and with it.
pub(super) fn chapters(card: &Card) -> Result<[Chapter; 2], Fault> {
    let new_run = |on| {
        let settings = card.off.switched(card.chapter.settings.clone(), on);
        Run::new(settings, card.chapter.seed).map_err(|error| Fault {
            line: 1,
            what: error.to_string(),
        })
    };
    let (last, steps) = card
        .script
        .steps
        .split_last()
        .expect("the parser requires a stop");
    let mut broken = new_run(false)?;
    let mut marks = vec![mark(&broken)];
    for step in steps {
        play(&mut broken, step)?;
        marks.push(mark(&broken));
    }
    let mut correct = new_run(true)?;
    repeat(&mut correct, &broken, marks[card.script.replay_from].1);
    let mut correct_marks = vec![mark(&correct); steps.len()];
    repeat(&mut correct, &broken, broken.cluster().now());
    play(&mut correct, last)?;
    correct_marks.push(mark(&correct));
    Ok([
        chapter(card, &broken, &marks[1..]),
        chapter(card, &correct, &correct_marks),
    ])
}

/// Returns the card's chapter with this run, whose steps end at these marks.
fn chapter(card: &Card, run: &Run, ends: &[Mark]) -> Chapter {
    let mut chapter = card.chapter.clone();
    for (step, (stop, (next, _))) in chapter.stops.iter_mut().zip(ends).enumerate() {
        let is_static = card.script.steps[step].is_empty() && step + 1 < card.script.steps.len();
        stop.wait = (!is_static).then(|| Condition::event(next.0.saturating_sub(1)));
    }
    let recording = run.recording();
    chapter.settings = recording.settings.clone();
    chapter.recording = Some(recording);
    chapter
}

/// Plays one step. A `wait` counts the events since the line before it.
fn play(run: &mut Run, lines: &[(usize, ScriptLine)]) -> Result<(), Fault> {
    let names = NodeNames::default();
    let mut since = mark(run);
    for (number, line) in lines {
        let fault = |what| Fault { line: *number, what };
        match line {
            ScriptLine::Act {
                action,
                at_once,
                wipes,
            } => {
                if let Some(previous) = run.actions().last().filter(|_| !at_once) {
                    run.advance_to(previous.stamp.at.plus(ACTION_INTERVAL_MIN));
                }
                since = mark(run);
                let actions = action.actions(run.cluster(), &names);
                for action in actions.map_err(|error| fault(error.to_string()))? {
                    let action = match action {
                        Action::Restart { node } if *wipes => Action::WipeDisk { node },
                        other => other,
                    };
                    run.act(action).map_err(|error| fault(error.to_string()))?;
                }
            }
            ScriptLine::Wait(condition) => {
                while !condition.is_met(run.cluster(), since, &names) {
                    if run.cluster().now() > since.1.plus(WAIT_MAX) || !run.step_event() {
                        return Err(fault(format!("\"{condition}\" does not happen")));
                    }
                }
                since = mark(run);
            }
        }
    }
    Ok(())
}

/// Advances `run` to `until`, with the actions of `original` at the same times. Nodes keep their disks.
fn repeat(run: &mut Run, original: &Run, until: Instant) {
    let from = run.cluster().now();
    let is_due = |at: Instant| from <= at && at < until;
    for done in original.actions().iter().filter(|done| is_due(done.stamp.at)) {
        run.advance_to(done.stamp.at);
        // With the rule on, the cluster may refuse the action, which is then the rule at work.
        let _ = run.act(match &done.action {
            Action::WipeDisk { node } => Action::Restart { node: *node },
            other => other.clone(),
        });
    }
    run.advance_to(until);
}
