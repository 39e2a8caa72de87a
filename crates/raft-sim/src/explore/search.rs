//! Search for a run that meets a goal. It tries a range of fault runs in order. The number of a fault run
//! determines all its random choices.
//!
//! The caller, for example a thread or a web worker, calls [`Search::step`] until it has enough results. Each
//! call simulates a limited number of events; the limit does not change the results.
//!
//! ```
//! use raft_sim::{Micros, goal::Goal, search::{Search, SearchProgress}};
//!
//! let mut search = Search::new(Goal::Rollback, 0..10, Micros::from_millis(20_000));
//! let found = loop {
//!     match search.step(50_000) {
//!         SearchProgress::Searching => {}
//!         SearchProgress::Found(found) => break found,
//!         SearchProgress::Over => panic!("nothing was ever cut off"),
//!     }
//! };
//! assert!(found.recording.replay().is_ok());
//! ```

use super::faults::{FaultProfile, FaultRun};
use super::goal::Goal;
use crate::id::EventId;
use crate::run::recording::Recording;
use crate::run::replay::Replay;
use crate::settings::Settings;
use raft::{Instant, Micros};
use std::ops::Range;

/// Searches a range of fault runs for those that meet a goal.
pub struct Search {
    goal: Goal,
    numbers: Range<u64>,
    length: Micros,
    change: Change,
    profile: ProfileFactory,
    stage: Stage,
    tried: u64,
    events: u64,
}

/// Number of events of a fault run between two checks of the goal.
const EVENTS_BETWEEN_CHECKS: u64 = 500;

type ProfileFactory = Box<dyn Fn(u64) -> FaultProfile + Send + Sync>;
type Change = Box<dyn Fn(&mut Settings) + Send + Sync>;

enum Stage {
    /// No fault run is in progress.
    Idle,
    /// A fault run is in progress. `may_be_met` is `true` if one of its events may have met the goal.
    Running {
        number: u64,
        run: Box<FaultRun>,
        may_be_met: bool,
    },
    /// A fault run is over and may have met the goal. The replay finds the event that meets the goal.
    Locating { number: u64, replay: Box<Replay> },
}

/// Result of one call of [`Search::step`].
#[derive(Clone, Debug)]
pub enum SearchProgress {
    /// No new result yet. The next call continues the search.
    Searching,
    /// A run meets the goal. The next call continues with the next run.
    Found(Box<Found>),
    /// All runs were tried.
    Over,
}

/// A run that meets a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// Number of the fault run, from the range that was searched.
    pub number: u64,
    /// Recording of the run, up to and including `event`.
    pub recording: Recording,
    /// The event that meets the goal.
    pub event: EventId,
    /// Time of the event.
    pub at: Instant,
    /// Number of events in the run, up to and including `event`.
    pub events: u64,
}

impl Search {
    /// Prepares a search of the fault runs with these `numbers`. Each run lasts for at least `length` of
    /// simulated time.
    #[must_use]
    pub fn new(goal: Goal, numbers: Range<u64>, length: Micros) -> Self {
        Self {
            goal,
            numbers,
            length,
            change: Box::new(|_| {}),
            profile: Box::new(|_| FaultProfile::default()),
            stage: Stage::Idle,
            tried: 0,
            events: 0,
        }
    }

    /// Changes the settings of every run, for example to switch a rule off.
    #[must_use]
    pub fn with(mut self, change: impl Fn(&mut Settings) + Send + Sync + 'static) -> Self {
        self.change = Box::new(change);
        self
    }

    /// Replaces the default profile: each run uses the profile that `profile` returns for the run's number,
    /// for example [`FaultProfile::swarm`]. Runs with an invalid profile are skipped.
    #[must_use]
    pub fn with_profiles(mut self, profile: impl Fn(u64) -> FaultProfile + Send + Sync + 'static) -> Self {
        self.profile = Box::new(profile);
        self
    }

    /// Number of fault runs tried so far.
    #[must_use]
    pub const fn tried(&self) -> u64 {
        self.tried
    }

    /// Total number of events simulated so far, including replays.
    #[must_use]
    pub const fn events(&self) -> u64 {
        self.events
    }

    /// Numbers of the fault runs that have not started yet.
    #[must_use]
    pub fn left(&self) -> Range<u64> {
        self.numbers.clone()
    }

    /// Continues until there is a result, or about `events_max` more events have been simulated.
    pub fn step(&mut self, events_max: u64) -> SearchProgress {
        let until = self.events.saturating_add(events_max.max(1));
        while self.events < until {
            let step = match std::mem::replace(&mut self.stage, Stage::Idle) {
                Stage::Idle => self.next_run(),
                Stage::Running {
                    number,
                    run,
                    may_be_met,
                } => self.run(number, run, may_be_met, until),
                Stage::Locating { number, replay } => self.locate_event(number, replay, until),
            };
            match step {
                SearchProgress::Searching => {}
                done @ (SearchProgress::Found(_) | SearchProgress::Over) => return done,
            }
        }
        SearchProgress::Searching
    }

    fn next_run(&mut self) -> SearchProgress {
        let Some(number) = self.numbers.next() else {
            return SearchProgress::Over;
        };
        let begun = FaultRun::begin(number, self.length, (self.profile)(number), &self.change);
        // A run with an invalid profile or invalid settings counts as tried.
        match begun {
            Ok(run) => {
                let run = Box::new(run);
                self.stage = Stage::Running {
                    number,
                    run,
                    may_be_met: false,
                };
            }
            Err(_) => self.tried += 1,
        }
        SearchProgress::Searching
    }

    /// Continues a fault run. Prepares a replay of the run as soon as an event has certainly met the goal. If
    /// this is uncertain, waits until the run is over.
    fn run(
        &mut self,
        number: u64,
        mut run: Box<FaultRun>,
        mut may_be_met: bool,
        until: u64,
    ) -> SearchProgress {
        let (before, since) = (run.events(), run.cluster().journal().end());
        let over = run.advance(until.saturating_sub(self.events).min(EVENTS_BETWEEN_CHECKS));
        self.events += run.events() - before;
        // If the journal has dropped some of the new records, only the replay can check them.
        let has_all = run.cluster().journal().start() <= since;
        let is_new = has_all && self.goal.may_be_met(run.cluster(), since);
        let is_met = is_new && self.goal.can_be_checked_later();
        may_be_met |= is_new || !has_all;
        if !over && !is_met {
            self.stage = Stage::Running {
                number,
                run,
                may_be_met,
            };
            return SearchProgress::Searching;
        }
        self.tried += 1;
        if may_be_met && let Ok(replay) = Replay::of(&run.recording(), |_| {}) {
            self.stage = Stage::Locating {
                number,
                replay: Box::new(replay),
            };
        }
        SearchProgress::Searching
    }

    /// Replays a fault run up to the event that meets the goal.
    fn locate_event(&mut self, number: u64, mut replay: Box<Replay>, until: u64) -> SearchProgress {
        loop {
            let (before, since) = (replay.cluster().events(), replay.cluster().journal().end());
            let more = replay.step();
            self.events += replay.cluster().events() - before;
            if let Some(event) = self.goal.met(replay.cluster(), since) {
                let recording = replay.recording();
                return SearchProgress::Found(Box::new(Found {
                    number,
                    event,
                    at: recording.end.at,
                    events: replay.cluster().events(),
                    recording,
                }));
            }
            if !more {
                return SearchProgress::Searching;
            }
            if self.events >= until {
                self.stage = Stage::Locating { number, replay };
                return SearchProgress::Searching;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the events that meet the goal, found by a complete replay of each run.
    fn replayed(goal: Goal, numbers: Range<u64>, length: Micros) -> Vec<(u64, EventId)> {
        let first = |number| {
            let recording = FaultRun::run(number, length).recording();
            let mut replay = Replay::of(&recording, |_| {}).ok()?;
            loop {
                let since = replay.cluster().journal().end();
                let more = replay.step();
                if let Some(event) = goal.met(replay.cluster(), since) {
                    return Some((number, event));
                }
                if !more {
                    return None;
                }
            }
        };
        numbers.filter_map(first).collect()
    }

    #[test]
    fn search_finds_the_same_events_as_a_replay_of_every_run() {
        let (numbers, length) = (0..sweep::cases(5), Micros::from_millis(4_000));
        let mut found = 0;
        for goal in Goal::SITUATIONS {
            let mut search = Search::new(goal, numbers.clone(), length);
            let mut events = Vec::new();
            loop {
                match search.step(10_000) {
                    SearchProgress::Searching => {}
                    SearchProgress::Found(run) => events.push((run.number, run.event)),
                    SearchProgress::Over => break,
                }
            }
            assert_eq!(events, replayed(goal, numbers.clone(), length), "{goal}");
            found += events.len();
        }
        assert!(found as u64 > 2 * numbers.end, "{found} events say little");
    }
}
