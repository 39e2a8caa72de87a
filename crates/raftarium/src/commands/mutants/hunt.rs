//! Runs clusters with one rule off until an invariant is violated, for several rules in parallel.

use super::report::part_name;
use super::{Args, Row};
use crate::CommonOptions;
use crate::error::Error;
use crate::fault_runs::batch::{Batch, jobs};
use crate::fault_runs::finding::Finding;
use crate::fault_runs::plan::{EVENTS_PER_SLICE, Plan, Profile};
use crate::fault_runs::results::Results;
use crate::interrupt::Stop;
use crate::output::format::group_digits;
use crate::output::progress::Progress;
use crate::recording::save::{RunDirectory, SavedRun};
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::goal::Goal;
use raft_sim::mutants::Mutant;
use raft_sim::shrink::{Shrink, ShrinkProgress};
use raft_sim::{EventId, Invariant};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// Maximum number of events to simulate while shrinking one run.
const SHRINK_EVENTS_MAX: u64 = 5_000_000;

/// The effort of finding one violation: the runs, events and time since the previous violation.
struct Detection {
    runs: u64,
    events: u64,
    elapsed: Duration,
}

pub(super) struct MutantSearch<'a> {
    args: &'a Args,
    plan: &'a Plan,
    /// Directory for the saved runs. For each rule, it gets the smallest run that violates an invariant while
    /// this rule is off. `None` if no runs are saved.
    directory: Option<&'a RunDirectory>,
    common: &'a CommonOptions,
    stop: &'a Stop,
    /// Number of events simulated so far, for all rules together.
    events: AtomicU64,
}

impl<'a> MutantSearch<'a> {
    pub(super) const fn new(
        args: &'a Args,
        plan: &'a Plan,
        directory: Option<&'a RunDirectory>,
        common: &'a CommonOptions,
        stop: &'a Stop,
    ) -> Self {
        Self {
            args,
            plan,
            directory,
            common,
            stop,
            events: AtomicU64::new(0),
        }
    }

    /// Tests all rules on several threads. Returns one row per rule, in the given order. After an interrupt,
    /// the rows of untested rules are missing.
    pub(super) fn search_all(&self, rules: &[&'static Mutant], progress: &mut Progress) -> Vec<Row> {
        let (next, rows) = (AtomicUsize::new(0), Mutex::new(BTreeMap::new()));
        std::thread::scope(|scope| {
            let work = || {
                while let Some((position, rule)) = take(&next, rules).filter(|_| !self.stop.is_set()) {
                    let row = self.search_one(rule);
                    if let Ok(mut rows) = rows.lock() {
                        rows.insert(position, row);
                    }
                }
            };
            let jobs = jobs(self.args.jobs);
            let workers: Vec<_> = (0..jobs.get()).map(|_| scope.spawn(work)).collect();
            while workers.iter().any(|worker| !worker.is_finished()) {
                std::thread::sleep(Duration::from_millis(50));
                let done = rows.lock().map(|rows| rows.len()).unwrap_or_default();
                // This is only half of the work: `run_unmutated` simulates as many events again.
                let share = done as f64 / rules.len().max(1) as f64 / 2.0;
                progress.update_share(done as u64, Some(share), |progress| {
                    progress.speed(self.events.load(Ordering::Relaxed), "events")
                });
            }
        });
        rows.into_inner().unwrap_or_default().into_values().collect()
    }

    /// Runs clusters without one rule, until enough violations are found or the budget is spent.
    fn search_one(&self, rule: &'static Mutant) -> Row {
        let mut plan = self.plan.clone();
        plan.mutants.push(rule.name.to_owned());
        let (mut catches, mut invariants, mut first) = (Vec::new(), BTreeMap::new(), None);
        let mut smallest: Option<(FaultRun, Finding)> = None;
        let (mut runs, mut events) = (0, 0);
        let (mut runs_before, mut events_before, mut started) = (0, 0, Instant::now());
        while events < self.args.budget_per_switch() && (catches.len() as u64) < self.args.catches {
            let number = plan.nth(runs);
            let Some(run) = plan.run(number, self.stop) else {
                break;
            };
            let finding = Finding::first(number, &run);
            self.events.fetch_add(run.events(), Ordering::Relaxed);
            runs += 1;
            events += run.events();
            let Some(finding) = finding else { continue };
            catches.push(Detection {
                runs: runs - runs_before,
                events: events - events_before,
                elapsed: started.elapsed(),
            });
            (runs_before, events_before, started) = (runs, events, Instant::now());
            *invariants.entry(finding.invariant.clone()).or_default() += 1;
            first.get_or_insert(finding.number);
            if smallest
                .as_ref()
                .is_none_or(|(least, _)| run.events() < least.events())
            {
                smallest = Some((run, finding));
            }
        }
        let saved = self.directory.zip(smallest.as_ref());
        let saved = saved.map(|(directory, (run, finding))| self.save(run, finding, (directory, rule.name)));
        Row {
            rule: rule.name,
            part: part_name(rule.part),
            section: rule.section,
            equivalent: rule.equivalent,
            caught: !catches.is_empty(),
            catches: catches.len() as u64,
            runs,
            events,
            median_runs: median(catches.iter().map(|caught| caught.runs)),
            median_events: median(catches.iter().map(|caught| caught.events)),
            median_millis: median(catches.iter().map(|caught| caught.elapsed))
                .map(|elapsed| elapsed.as_secs_f64() * 1e3),
            invariants,
            first,
            saved,
        }
    }

    /// Runs clusters with all rules on, for `budget` events. With the default profile, a third of the events
    /// are in corner cases: runs with extreme fault settings.
    pub(super) fn run_unmutated(
        &self,
        budget: u64,
        rules: u64,
        progress: &mut Progress,
    ) -> Result<Results, Error> {
        let third = budget / 3;
        let corners = FaultProfile::FIRST_EXTREME_RUN;
        let parts = match self.plan.profile {
            Profile::Swarm => vec![(0..corners, budget - third), (corners..u64::MAX, third)],
            Profile::Usual | Profile::Calm => vec![(0..corners, budget)],
        };
        let mut results = Results::new(self.plan.clone());
        for (numbers, events_max) in parts {
            let before = results.totals.events;
            let batch = Batch {
                plan: self.plan.clone(),
                numbers,
                jobs: jobs(self.args.jobs),
                events_max: Some(events_max),
            };
            let part = batch.run(self.stop, |_, events| {
                let events = (before + events).min(budget);
                let share = events as f64 / budget.max(1) as f64;
                progress.update_share(rules, Some(0.5 + share / 2.0), |_| {
                    format!(
                        "correct Raft: {} of {} events",
                        group_digits(events),
                        group_digits(budget)
                    )
                });
            });
            results.merge(part).map_err(Error::Usage)?;
        }
        Ok(results)
    }

    /// Shrinks a run and saves it. A run that failed without violating an invariant is saved without
    /// shrinking.
    fn save(&self, run: &FaultRun, finding: &Finding, destination: (&RunDirectory, &str)) -> SavedRun {
        let recording = run.recording();
        let event = finding.event.map(EventId);
        let invariant = Invariant::ALL
            .into_iter()
            .find(|invariant| invariant.name() == finding.invariant);
        let shrink = invariant
            .filter(|_| event.is_some())
            .and_then(|invariant| Shrink::new(recording.clone(), Goal::Invariant(invariant)).ok());
        if let Some(shrink) = shrink {
            let mut shrink = shrink.within(SHRINK_EVENTS_MAX);
            while shrink.step(EVENTS_PER_SLICE) == ShrinkProgress::Shrinking && !self.stop.is_set() {}
            if shrink.event().is_some() {
                let small = (shrink.recording(), shrink.event());
                return SavedRun::in_directory(small, destination, self.common, self.stop);
            }
        }
        SavedRun::in_directory((&recording, event), destination, self.common, self.stop)
    }
}

fn take(next: &AtomicUsize, rules: &[&'static Mutant]) -> Option<(usize, &'static Mutant)> {
    let position = next.fetch_add(1, Ordering::Relaxed);
    rules.get(position).map(|rule| (position, *rule))
}

fn median<T: Ord>(numbers: impl Iterator<Item = T>) -> Option<T> {
    let mut numbers: Vec<_> = numbers.collect();
    numbers.sort_unstable();
    let middle = numbers.len().checked_sub(1)? / 2;
    numbers.into_iter().nth(middle)
}
