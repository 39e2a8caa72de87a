//! Moves through the run: frames, steps and jumps.

use crate::history::compare::Side;
use crate::history::walk::Difference;
use crate::lab::Lab;
use crate::playback::clock::Speed;
use crate::texts;
use raft_narration::story::why::{Question, Why};
use raft_sim::{Direction, EventId, Instant, JumpTo, Run};

/// In presentation mode, the keys for the next and the previous slide jump between events of these kinds.
const SLIDE_JUMP_TARGETS: [JumpTo; 4] = [JumpTo::Action, JumpTo::Election, JumpTo::Commit, JumpTo::Broken];

impl Lab {
    /// Advances the run by the wall time since the last frame. Does nothing while the run is paused.
    pub fn frame(&mut self, wall_micros: u64) {
        self.change(|parts, modes| {
            if let Some(frame) = parts.playback.tick(wall_micros) {
                parts.narration.age_notice(frame.wall_micros);
                modes.current_mut(&parts.history).play(parts, frame);
            }
        });
    }

    pub fn play(&mut self, playing: bool) {
        self.change(|parts, _| parts.playback.play(playing));
    }

    pub fn set_speed(&mut self, speed: Speed) {
        self.change(|parts, _| parts.playback.set_speed(speed));
    }

    pub(super) fn travel<T>(&mut self, go: impl FnOnce(&mut Run) -> T) -> T {
        self.change(|parts, modes| {
            let result = go(parts.history.run_mut());
            modes.current_mut(&parts.history).after_jump(parts);
            result
        })
    }

    fn pause_and_travel<T>(&mut self, go: impl FnOnce(&mut Run) -> T) -> T {
        self.play(false);
        self.travel(go)
    }

    /// Jumps to an instant, but not beyond the end of the run.
    pub fn seek(&mut self, to: Instant) {
        let to = to.min(self.end());
        self.travel(|run| run.seek(to));
    }

    /// Advances the run to this simulated time, even while playback is paused.
    pub fn advance_to(&mut self, to: Instant) {
        self.travel(|run| run.advance_to(to));
    }

    /// Jumps to just after an event and pauses. If the run has no such event, returns `false` and only pauses.
    pub fn go_to_event(&mut self, event: EventId) -> bool {
        self.pause_and_travel(|run| run.seek_event(event))
    }

    /// Like [`Self::go_to_event`], but shows an error if the run has no such event.
    pub fn seek_event(&mut self, event: EventId) {
        if !self.go_to_event(event) {
            self.show_error(texts::NO_SUCH_EVENT);
        }
    }

    /// Advances by one event and pauses.
    pub fn step(&mut self) {
        self.pause_and_travel(Run::step_event);
    }

    /// Goes back by one event and pauses.
    pub fn step_back(&mut self) {
        self.pause_and_travel(Run::step_back);
    }

    /// Jumps to the next or the previous event of this kind, and pauses.
    pub fn jump(&mut self, to: JumpTo, direction: Direction) {
        if !self.pause_and_travel(|run| run.jump(to, direction)) {
            self.notify(texts::no_jump_target(to, direction));
        } else if to == JumpTo::Message {
            self.show_step();
        }
    }

    /// Jumps to the next or the previous event of a kind in `SLIDE_JUMP_TARGETS`, and pauses.
    pub(crate) fn go_to_stop(&mut self, direction: Direction) {
        match self.pause_and_travel(|run| run.jump_to_any(&SLIDE_JUMP_TARGETS, direction)) {
            true => self.dismiss(),
            false => self.notify(texts::no_stop(direction)),
        }
    }

    /// Jumps to the moment just after the action with this index, counted from 0, and pauses.
    pub fn go_to_action(&mut self, number: usize) {
        self.pause_and_travel(|run| run.go_to_action(number));
    }

    /// Jumps to the end of the run and continues it. For a real cluster, returns to the present.
    pub(crate) fn go_live(&mut self) {
        if self.modes.real.is_live() {
            return self.change(|parts, modes| modes.real.return_to_present(parts));
        }
        self.seek(self.end());
        self.play(true);
    }

    /// Jumps to the first difference of the compared runs, and pauses.
    pub(crate) fn seek_first_difference(&mut self) {
        let found = self
            .history()
            .compared()
            .and_then(|compare| compare.first.found());
        match found.and_then(Difference::first_side) {
            Some((side, record)) => self.go_to_record(side == 0, record.id, record.at),
            None => self.notify(texts::NO_DIFFERENCE),
        }
    }

    /// Goes to the event of a row of the story. One of the current branch is shown as a step.
    pub fn go_to_row(&mut self, event: EventId) {
        if self.history().side() == Side::Current {
            self.seek_event(event);
            self.show_step();
        } else if let Some(record) = self.history().viewed().journal().get(event) {
            self.go_to_record(false, event, record.at);
        }
    }

    /// Pauses at an event of the current branch, or at the time of an event of the compared one.
    fn go_to_record(&mut self, is_current: bool, event: EventId, at: Instant) {
        if is_current {
            return self.seek_event(event);
        }
        self.play(false);
        self.seek(at);
    }

    /// Explains why something happened, and highlights its causes. If the journal does not contain the event,
    /// because it is in the future or too far back, jumps to the event first.
    pub fn ask(&mut self, question: Question) {
        // The explanation is about the current moment, so pause if the page follows a running cluster or a proof.
        if self.modes.real.follows_present(&self.parts) || self.modes.logs().is_some() {
            self.play(false);
        }
        if let Question::Event(event) = question
            && self.history().viewed().journal().get(event).is_none()
        {
            self.pause_and_travel(|run| {
                run.seek_event(event);
                run.recollect();
            });
        }
        let why = Why::of(self.history().viewed(), question);
        self.explain(why.steps.last().map(|step| step.event), why);
    }

    /// Goes to the explanation's step with the index `to`, and to the time of its event.
    pub fn go_to_why_step(&mut self, to: usize) {
        let Some(why) = self.selected().cause().why.clone() else {
            return;
        };
        if let Some(step) = why.steps.get(to) {
            self.go_to_record(self.history().side() == Side::Current, step.event, step.at);
            self.explain(
                Some(step.event),
                Why {
                    at: Some(to),
                    ..Why::clone(&why)
                },
            );
        }
    }

    fn explain(&mut self, picked: Option<EventId>, why: Why) {
        // The diagram shows only the current branch.
        self.pick(picked.filter(|_| self.history().side() == Side::Current), false);
        self.change(|parts, _| parts.selected.explain(why));
    }
}
