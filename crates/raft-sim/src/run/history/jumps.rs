//! Jumps to the place just after the next or previous event of a given kind.
//!
//! The timeline lists the places of some kinds of events. Other places are found by a replay from nearby
//! checkpoints.

use super::{EVENTS_PER_CHECKPOINT_MIN, Run};
use crate::id::EventId;
use crate::run::timeline::{Direction, JumpTo, Place};
use raft::Instant;

/// Maximum number of events to play beyond the end of the run to find the next message.
const EXTRA_EVENTS_MAX: u64 = 20_000;

impl Run {
    /// Goes to just after the next or previous event of this kind. If there is none, returns `false` and
    /// changes nothing.
    pub fn jump(&mut self, to: JumpTo, direction: Direction) -> bool {
        let here = self.place();
        let found = match direction {
            Direction::Forth => self.find_next(to, here),
            Direction::Back => self.find_previous(to, here),
        };
        let there = found.unwrap_or(here);
        if self.place() != there {
            self.go_to(there);
        }
        found.is_some()
    }

    /// Goes to just after the next or previous event of any of these kinds. If there is none, returns `false`
    /// and changes nothing.
    pub fn jump_to_any(&mut self, of: &[JumpTo], direction: Direction) -> bool {
        let here = self.place();
        let mut nearest: Option<Place> = None;
        for to in of {
            let found = match direction {
                Direction::Forth => self.find_next(*to, here),
                Direction::Back => self.find_previous(*to, here),
            };
            // The search may have moved the run, so go back.
            if self.place() != here {
                self.go_to(here);
            }
            nearest = match direction {
                Direction::Forth => nearest.into_iter().chain(found).min(),
                Direction::Back => nearest.max(found),
            };
        }
        if let Some(place) = nearest {
            self.go_to(place);
        }
        nearest.is_some()
    }

    /// Goes to this place in the run. Returns `false` if the run has no such place.
    pub fn go_to(&mut self, place: Place) -> bool {
        let here = self.place();
        let best = self.latest(|checkpoint| self.place_of(checkpoint) <= place);
        let ahead = self.checkpoints.get(best).is_some_and(|checkpoint| {
            checkpoint.events() > here.events.saturating_add(EVENTS_PER_CHECKPOINT_MIN)
        });
        if here > place || ahead {
            self.load_checkpoint_at(best);
        }
        while self.place() < place.max(self.start()) {
            if !self.step_event() {
                break;
            }
        }
        self.place() == place
    }

    /// Time of the next event or action.
    #[must_use]
    pub fn next_at(&self) -> Option<Instant> {
        let action = self
            .timeline
            .actions
            .get(self.next)
            .map(|stamped| stamped.stamp.at);
        let event = self.present.next_event_at();
        action.into_iter().chain(event).min()
    }

    /// Goes to just after the action with this index, counted from 0. Returns `false` if the run has not
    /// performed it yet.
    pub fn go_to_action(&mut self, number: usize) -> bool {
        match self.events_before_action.get(number) {
            Some(events) => self.go_to(Place {
                events: *events,
                actions: number + 1,
            }),
            None => false,
        }
    }

    fn find_next(&mut self, to: JumpTo, here: Place) -> Option<Place> {
        if to == JumpTo::Action {
            let next = here.actions;
            if let Some(events) = self.events_before_action.get(next) {
                return Some(Place {
                    events: *events,
                    actions: next + 1,
                });
            }
            while self.next <= next && self.has_future() && self.step_event() {}
            return (self.next > next).then(|| self.place());
        }
        let known = |run: &Self| {
            let marks = run.timeline.marks(to)?;
            let first = marks.partition_point(|mark| mark.place <= here);
            marks.get(first).map(|mark| mark.place)
        };
        if let Some(place) = known(self) {
            return Some(place);
        }
        if self.timeline.marks(to).is_some() {
            // The timeline covers the run only up to `seen`. Continue from there by playing the run.
            self.go_to(self.seen);
        }
        let mut waits = if to == JumpTo::Message {
            EXTRA_EVENTS_MAX
        } else {
            0
        };
        while self.has_future() || waits > 0 {
            if !self.has_future() {
                waits -= 1;
            }
            let since = self.present.journal().end();
            if !self.step_event() {
                break;
            }
            if self.has_event_since(to, since) {
                return Some(self.place());
            }
        }
        None
    }

    fn find_previous(&mut self, to: JumpTo, here: Place) -> Option<Place> {
        if to == JumpTo::Action {
            let place_of = |last: usize| {
                Some(Place {
                    events: *self.events_before_action.get(last)?,
                    actions: last + 1,
                })
            };
            let place = place_of(here.actions.checked_sub(1)?)?;
            return if place < here {
                Some(place)
            } else {
                place_of(here.actions.checked_sub(2)?)
            };
        }
        let timeline = &self.timeline;
        let stored = if to == JumpTo::Commit {
            Some(timeline.commits.as_slice())
        } else {
            timeline.marks(to)
        };
        let stored = stored.and_then(|marks| {
            let after = marks.partition_point(|mark| mark.place < here);
            marks.get(after.checked_sub(1)?).map(|mark| mark.place)
        });
        if timeline.marks(to).is_some() {
            return stored;
        }
        self.latest_between(to, stored, here)
    }

    /// Latest matching place before `here`, searched backwards from checkpoint to checkpoint. `floor` is a
    /// match that is already known, and is returned if the search finds no later one.
    fn latest_between(&mut self, to: JumpTo, floor: Option<Place>, here: Place) -> Option<Place> {
        let mut upto = here;
        loop {
            let start = self.latest(|checkpoint| self.place_of(checkpoint) < upto);
            self.load_checkpoint_at(start);
            let from = self.place();
            let mut found = None;
            while self.place() < upto {
                let since = self.present.journal().end();
                if !self.step_event() {
                    break;
                }
                if self.place() < here && self.has_event_since(to, since) {
                    found = Some(self.place());
                }
            }
            if found.is_some() {
                return found;
            }
            if start == 0 || floor.is_some_and(|floor| floor >= from) {
                return floor;
            }
            upto = from;
        }
    }

    /// Returns `true` if the journal has an event of this kind at or after `since`.
    fn has_event_since(&self, of: JumpTo, since: EventId) -> bool {
        let mut records = self.present.journal().since(since);
        records.any(|record| of.matches(record))
    }
}
