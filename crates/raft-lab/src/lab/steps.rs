//! Goes through the run step by step, and keeps the step that is in sight.

use crate::lab::Lab;
use crate::parts::Parts;
use raft_narration::i18n::language;
use raft_narration::story::step::{self, Step, Turn, texts};
use raft_sim::{Direction, EventId, Instant};
use std::rc::Rc;

const EVENTS_AHEAD_MAX: u32 = 100_000;

impl Lab {
    /// Returns the step at which the run is paused, if the user has asked for it.
    pub fn shown_step(&self) -> Option<&Rc<Step>> {
        self.selected().step()
    }

    /// Goes to the next or the previous step, and pauses.
    pub fn take_step(&mut self, direction: Direction) {
        self.play(false);
        while let Some((turn, step)) = step::neighbour(self.run(), direction) {
            if self.go_to_step(turn, step) {
                return;
            }
        }
        match direction {
            Direction::Forth => self.notify(texts::NO_NEXT_STEP),
            Direction::Back => self.travel(|run| {
                run.seek(Instant::ZERO);
                run.go_to(run.start());
            }),
        }
    }

    /// Pauses, and shows the latest event as a step. A step of a lesson keeps its own sentence.
    pub fn show_step(&mut self) {
        if !self.is_narrated()
            && let Some((turn, step)) = step::containing(self.run())
        {
            self.play(false);
            self.go_to_step(turn, step);
        }
    }

    /// Shows the step of an event, which may lie some way beyond the end of the run.
    pub(crate) fn step_to(&mut self, event: EventId) {
        self.travel(|run| {
            for _ in 0..EVENTS_AHEAD_MAX {
                if run.cluster().journal().end() > event || !run.step_event() {
                    break;
                }
            }
            run.seek_event(event);
        });
        self.show_step();
    }

    /// Returns `false` if a script has acted on the way, so that another step comes first.
    fn go_to_step(&mut self, turn: Turn, step: Step) -> bool {
        let is_narrated = self.is_narrated();
        self.change(|parts, modes| {
            let run = parts.history.run_mut();
            // Only a replay takes back the time that has passed since a step.
            if run.place() > turn.to || run.position().at > step.at && run.place() == turn.to {
                run.go_to(turn.from);
            }
            // The mode sees each event, so that its script acts when it would while playing.
            while parts.history.run().place() < turn.to && parts.history.run_mut().step_event() {
                let (here, actions) = (parts.history.run().place(), parts.history.run().actions().len());
                modes.current_mut(&parts.history).while_stepping(parts);
                let run = parts.history.run_mut();
                if run.actions().len() > actions {
                    run.go_to(here);
                    if here < turn.to {
                        return false;
                    }
                } else if run.place() != here {
                    return true;
                }
            }
            if !is_narrated {
                parts.selected.show_step(step, parts.history.run());
            }
            true
        })
    }
}

/// Must be called after every change.
pub(super) fn follow(parts: &mut Parts, is_new_run: bool) {
    let (selected, run) = (&mut parts.selected, parts.history.run());
    selected.follow_step(run, is_new_run || parts.playback.playing());
    if selected.step().is_some_and(|step| step.language != language())
        && let Some((_, step)) = step::containing(run)
    {
        selected.show_step(step, run);
    }
}
