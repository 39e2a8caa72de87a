//! Runs the rounds of a search for the harm of rewritten rules. The result does not depend on the number of threads.

use crate::interrupt::Stop;
use crate::output::format::pluralize;
use crate::output::progress::Progress;
use raft_sim::edits::{EditSearch, Expression, Finding};
use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

/// The rounds after the first. Each takes a second or two.
const LATER_ROUNDS: u32 = 4;

/// The sum of the rounds up to the first that has found an unsafe run.
#[derive(Default)]
pub(super) struct Totals {
    pub(super) runs: u64,
    pub(super) departing_runs: u64,
    pub(super) events: u64,
    pub(super) finding: Option<Finding>,
}

impl Totals {
    fn of(search: &EditSearch) -> Self {
        Self {
            runs: search.runs(),
            departing_runs: search.departing_runs(),
            events: search.events(),
            finding: search.finding().cloned(),
        }
    }

    fn is_unsafe(&self) -> bool {
        self.finding.as_ref().is_some_and(|found| found.harm.is_unsafe())
    }

    fn add(&mut self, later: Self) {
        if !self.is_unsafe() {
            self.runs += later.runs;
            self.departing_runs += later.departing_runs;
            self.events += later.events;
            self.finding = later.finding.or(self.finding.take());
        }
    }
}

/// With a `budget`, there is only one round, of that many events.
pub(super) fn search(
    edits: &[Expression],
    budget: Option<u64>,
    jobs: NonZero<usize>,
    progress: &mut Progress,
    stop: &Stop,
) -> Totals {
    let (mut first, share) = match budget {
        Some(budget) => (EditSearch::new(edits, 0, budget), 100),
        None => (EditSearch::round(edits, 0), percent(EditSearch::EVENTS)),
    };
    while !stop.is_set() && first.step() {
        progress.update(first.percent() * share / 100, |_| pluralize(first.runs(), "run"));
    }
    let mut totals = Totals::of(&first);
    if budget.is_none() && !totals.is_unsafe() {
        let later = later_rounds(edits, jobs, stop, |runs, events| {
            let runs = totals.runs + runs;
            progress.update(percent(totals.events + events), |_| pluralize(runs, "run"));
        });
        later.into_values().for_each(|round| totals.add(round));
    }
    totals
}

/// The share of all rounds that these events are.
fn percent(events: u64) -> u64 {
    let all = EditSearch::EVENTS + u64::from(LATER_ROUNDS) * EditSearch::LATER_ROUND_EVENTS;
    (100 * events / all).min(100)
}

/// Calls `report` from time to time, with the runs and events so far.
fn later_rounds(
    edits: &[Expression],
    jobs: NonZero<usize>,
    stop: &Stop,
    mut report: impl FnMut(u64, u64),
) -> BTreeMap<u32, Totals> {
    let (next, last) = (AtomicU32::new(1), AtomicU32::new(LATER_ROUNDS));
    let (runs, events) = (AtomicU64::new(0), AtomicU64::new(0));
    let results = Mutex::new(BTreeMap::new());
    let is_wanted = |round: &u32| *round <= last.load(Relaxed) && !stop.is_set();
    let work = || {
        while let Some(round) = Some(next.fetch_add(1, Relaxed)).filter(is_wanted) {
            let (mut search, mut counted) = (EditSearch::round(edits, round), (0, 0));
            while is_wanted(&round) && search.step() {
                runs.fetch_add(search.runs() - counted.0, Relaxed);
                events.fetch_add(search.events() - counted.1, Relaxed);
                counted = (search.runs(), search.events());
            }
            if search.finding().is_some() {
                last.fetch_min(round, Relaxed);
            }
            if let Ok(mut results) = results.lock() {
                results.insert(round, Totals::of(&search));
            }
        }
    };
    std::thread::scope(|scope| {
        let threads = (0..LATER_ROUNDS).take(jobs.get());
        let workers: Vec<_> = threads.map(|_| scope.spawn(work)).collect();
        while workers.iter().any(|worker| !worker.is_finished()) {
            std::thread::sleep(Duration::from_millis(50));
            report(runs.load(Relaxed), events.load(Relaxed));
        }
    });
    results.into_inner().unwrap_or_default()
}
