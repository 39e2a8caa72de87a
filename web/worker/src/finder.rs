//! Finds a run that meets a goal, then shrinks it, in small steps. The caller decides when to stop.

use crate::messages::{EditRequest, Report, SearchRequest, Stage};
use raft_sim::edits::EditSearch;
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::goal::Goal;
use raft_sim::search::{Found, Search, SearchProgress};
use raft_sim::shrink::{Shrink, ShrinkProgress};
use raft_sim::{EventId, Recording};

/// Maximum number of events to simulate while shrinking. More events would take long and hardly make the run
/// smaller.
const SHRINK_EVENTS_MAX: u64 = 3_000_000;

pub struct Finder {
    goal: Goal,
    phase: Phase,
    tried: u64,
    events: u64,
    number: u64,
    actions_before: usize,
    /// The smallest run so far, and the event that meets the goal.
    best: Option<(Recording, EventId)>,
    /// True once a report has contained `best`.
    reported: bool,
}

enum Phase {
    Search(Box<Search>),
    Shrink(Box<Shrink>),
    /// This search shrinks its finds itself.
    Edits(Box<EditSearch>),
    Over(Stage),
}

impl Finder {
    /// Starts a search.
    ///
    /// # Errors
    /// The request has an unknown goal, or an invalid number.
    pub fn new(request: &SearchRequest) -> Result<Self, String> {
        let goal = Goal::parse(&request.goal).map_err(|error| error.to_string())?;
        let first = u64::from_str_radix(&request.first, 16).map_err(|error| error.to_string())?;
        let search = Search::new(goal, first..u64::MAX, FaultRun::LENGTH).with_profiles(FaultProfile::swarm);
        Ok(Self {
            number: first,
            ..Self::starting_with(goal, Phase::Search(Box::new(search)))
        })
    }

    /// Starts one round of the search for the harm of rewritten rules. It reports a run only when it is over.
    #[must_use]
    pub fn for_edits(request: &EditRequest) -> Self {
        let search = EditSearch::round(&request.edits, request.round);
        Self::starting_with(Goal::AnyInvariant, Phase::Edits(Box::new(search)))
    }

    const fn starting_with(goal: Goal, phase: Phase) -> Self {
        Self {
            goal,
            phase,
            tried: 0,
            events: 0,
            number: 0,
            actions_before: 0,
            best: None,
            reported: false,
        }
    }

    /// Simulates about `events_max` events. Returns whether there is more to do.
    pub fn step(&mut self, events_max: u64) -> bool {
        match &mut self.phase {
            Phase::Search(search) => {
                let step = search.step(events_max);
                self.tried = search.tried();
                self.events = search.events();
                match step {
                    SearchProgress::Searching => {}
                    SearchProgress::Found(found) => self.start_shrinking(*found),
                    SearchProgress::Over => self.phase = Phase::Over(Stage::NotFound),
                }
            }
            Phase::Shrink(shrink) => {
                let step = shrink.step(events_max);
                if let Some(event) = shrink.event() {
                    let smallest = shrink.recording();
                    if self.best.as_ref().is_none_or(|(best, _)| best != smallest) {
                        self.best = Some((smallest.clone(), event));
                        self.reported = false;
                    }
                }
                if step != ShrinkProgress::Shrinking {
                    self.phase = Phase::Over(Stage::Done);
                }
            }
            Phase::Edits(search) => {
                let (until, mut goes_on) = (search.events() + events_max, true);
                while goes_on && search.events() < until {
                    goes_on = search.step();
                }
                (self.tried, self.events) = (search.runs(), search.events());
                if !goes_on {
                    self.best = search
                        .finding()
                        .map(|found| (found.recording.clone(), found.event));
                    self.phase = Phase::Over(if self.best.is_some() {
                        Stage::Done
                    } else {
                        Stage::NotFound
                    });
                }
            }
            Phase::Over(_) => {}
        }
        !matches!(self.phase, Phase::Over(_))
    }

    fn start_shrinking(&mut self, found: Found) {
        self.number = found.number;
        self.actions_before = found.recording.actions.len();
        self.phase = Shrink::new(found.recording.clone(), self.goal)
            .map_or(Phase::Over(Stage::Done), |shrink| {
                Phase::Shrink(Box::new(shrink.within(SHRINK_EVENTS_MAX)))
            });
        self.best = Some((found.recording, found.event));
    }

    /// Returns the progress so far. `millis` is the time since the start of the search.
    pub fn report(&mut self, millis: u32) -> Report {
        let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        let to_u32 = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
        let mut report = Report {
            stage: match &self.phase {
                Phase::Search(_) | Phase::Edits(_) => Stage::Searching,
                Phase::Shrink(_) => Stage::Shrinking,
                Phase::Over(stage) => *stage,
            },
            tried: to_u32(self.tried),
            kilo_events: to_u32(self.events / 1_000),
            millis,
            ..Report::default()
        };
        if let Some((recording, event)) = &self.best {
            report.number = format!("{:x}", self.number);
            report.actions_before = count(self.actions_before);
            report.actions = count(recording.actions.len());
            report.event = event.0.to_string();
            report.recording = (!std::mem::replace(&mut self.reported, true)).then(|| recording.to_json());
        }
        report
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::messages::next_run_number;
    use raft_sim::{Event, EventKind};

    fn request(goal: &str, first: &str) -> SearchRequest {
        SearchRequest {
            goal: goal.to_owned(),
            first: first.to_owned(),
        }
    }

    /// Runs a search to the end. Returns the last report, with the last recording.
    fn run(request: &SearchRequest) -> Report {
        let mut finder = Finder::new(request).unwrap();
        let mut recording = None;
        while finder.step(20_000) {
            recording = finder.report(1).recording.or(recording);
        }
        let report = finder.report(1_000);
        Report {
            recording: report.recording.clone().or(recording),
            ..report
        }
    }

    #[test]
    fn search_returns_a_short_run_that_meets_its_goal() {
        let report = run(&request("rollback", "0"));
        assert_eq!(report.stage, Stage::Done);
        assert!(
            report.actions <= report.actions_before && report.actions < 20,
            "{report:?}"
        );
        assert!(report.tried > 0 && report.events_per_second() > 0);
        let recording = Recording::from_json(&report.recording.unwrap()).unwrap();
        let cluster = recording.replay().unwrap();
        let event = cluster.journal().get(EventId(report.event.parse().unwrap()));
        assert!(
            matches!(event.unwrap().what, EventKind::Node(Event::Truncated { .. })),
            "{event:?}"
        );
    }

    #[test]
    fn next_search_finds_a_different_run() {
        let first = run(&request("rollback", "0"));
        let second = run(&request("rollback", &next_run_number(&first.number)));
        assert_ne!(first.number, second.number);
        assert_ne!(first.recording, second.recording);
    }

    #[test]
    fn search_request_with_invalid_goal_or_number_is_refused() {
        for request in [request("luck", "0"), request("rollback", "x")] {
            assert!(Finder::new(&request).is_err());
        }
    }
}
