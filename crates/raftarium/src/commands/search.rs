//! `raftarium search`: runs clusters with random faults until a run meets a goal, such as a split vote.

use crate::arguments::by_name::GOALS;
use crate::arguments::values::{range, threads};
use crate::error::Error;
use crate::fault_runs::batch::{self, NumberQueue};
use crate::fault_runs::plan::{EVENTS_PER_SLICE, Plan, PlanArgs};
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::format::{pluralize, seconds};
use crate::output::progress::Progress;
use crate::output::quote;
use crate::output::terminal::{self, BOLD, GOOD, WARN, say};
use crate::recording::save::{RunDirectory, SavedRun};
use crate::{CommonOptions, Outcome};
use raft_sim::goal::Goal;
use raft_sim::search::{Found, SearchProgress};
use serde::Serialize;
use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

const EXAMPLES: &str = "\
Examples:
  Find an election in which the votes split and no candidate wins:
    raftarium search split-vote
  Find two leaders at once in a cluster of three, and save the run:
    raftarium search two-leaders --nodes 3 --out two-leaders.json
  Switch off a rule of Raft, and find a violation:
    raftarium search leader-completeness --mutant vote_checks_log

The result is the run with the smallest number, however many threads there are.

Exit status: 0 found, 1 not found, 2 error, 130 interrupted.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// What to search for: a situation, or the name of an invariant to find a violation of it.
    #[arg(value_name = "GOAL", value_parser = GOALS)]
    goal: Goal,
    /// Range of run numbers to search, excluding B.
    #[arg(long, value_name = "A..B", value_parser = range, default_value = "0..100000")]
    seeds: Range<u64>,
    /// Number of threads [default: one per CPU].
    #[arg(long, short, value_name = "N", value_parser = threads)]
    jobs: Option<NonZero<usize>>,
    /// Save the recording to this file [default: a temporary file]; `-` is standard output.
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    plan: PlanArgs,
}

/// The output of `raftarium search --json`.
#[derive(Serialize)]
struct Document {
    command: &'static str,
    goal: String,
    found: bool,
    interrupted: bool,
    tried: u64,
    events: u64,
    seconds: f64,
    number: Option<u64>,
    event: Option<u64>,
    at: Option<u64>,
    #[serde(flatten)]
    saved: Option<SavedRun>,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let destination = Destination::of(args.out.as_ref(), common)?;
    let runs = args.seeds.end - args.seeds.start;
    let mut progress = Progress::of(Some(runs), "runs").may_end_early();
    let (found, tried, events) = search(args, stop, |tried, events| {
        progress.update(tried, |progress| {
            format!(
                "{}, {}",
                progress.speed(events, "events"),
                progress.speed(tried, "runs")
            )
        });
    });
    progress.clear();
    let saved = found.as_ref().map(|found| {
        let run = (&found.recording, Some(found.event));
        if let Some(destination) = &destination {
            return SavedRun::at(run, destination, common, stop);
        }
        let name = format!("{}-{}", args.goal, found.number);
        SavedRun::in_directory(run, (&RunDirectory::Temporary, &name), common, stop)
    });
    // Without `--out`, a failure to save the run is not an error, because the user can reproduce the run from
    // its number or its link.
    let error = saved.as_ref().and_then(|saved| saved.error.clone());
    let error = error.filter(|_| destination.is_some());
    let document = Document {
        command: "search",
        goal: args.goal.to_string(),
        found: found.is_some(),
        interrupted: stop.is_set() && found.is_none(),
        tried,
        events,
        seconds: progress.elapsed_seconds(),
        number: found.as_ref().map(|found| found.number),
        event: found.as_ref().map(|found| found.event.0),
        at: found.as_ref().map(|found| found.at.0),
        saved,
    };
    if common.json {
        terminal::json(&document);
    } else {
        document.print(args.goal, found.as_ref());
    }
    let outcome = match (&found, stop.is_set()) {
        (Some(_), _) => Outcome::Success,
        (None, true) => Outcome::Interrupted,
        (None, false) => Outcome::Failure,
    };
    Ok(terminal::outcome(outcome, error.as_ref()))
}

impl Document {
    fn print(&self, goal: Goal, found: Option<&Found>) {
        let effort = format!("{} in {:.1} s", pluralize(self.tried, "run"), self.seconds);
        let (Some(found), Some(saved)) = (found, &self.saved) else {
            if self.interrupted {
                say!("{WARN}interrupted{WARN:#}: {goal} not found in {effort}");
            } else {
                say!("{WARN}not found{WARN:#}: {goal} in {effort}. Search other runs with --seeds");
            }
            return;
        };
        say!(
            "{GOOD}found{GOOD:#} {BOLD}{goal}{BOLD:#} in run {}: {}",
            found.number,
            goal.says()
        );
        say!("  where    event {}, {}", found.event.0, seconds(found.at));
        say!("  commit   {}", crate::COMMIT);
        saved.print();
        if let Some(file) = &saved.file {
            say!("  shrink   raftarium shrink {} --goal {goal}", quote::path(file));
        }
        say!("Searched {effort}.");
    }
}

/// Searches the runs on several threads. Returns the matching run with the smallest number, and how many runs
/// and events were simulated. Thread timing does not change which run is found: threads take the run numbers
/// in order, and start no more runs after a match.
fn search(args: &Args, stop: &Stop, mut report: impl FnMut(u64, u64)) -> (Option<Found>, u64, u64) {
    let plan: &Plan = &args.plan.plan();
    let numbers = NumberQueue::new(&args.seeds);
    let (tried, events, cancelled) = (AtomicU64::new(0), AtomicU64::new(0), AtomicBool::new(false));
    let mut best: Option<Found> = None;
    std::thread::scope(|scope| {
        let (sender, results) = mpsc::channel();
        for _ in 0..batch::jobs(args.jobs).get() {
            let sender = sender.clone();
            let (numbers, tried, events, cancelled) = (&numbers, &tried, &events, &cancelled);
            scope.spawn(move || {
                while let Some(number) = numbers.take() {
                    let mut search = plan.search(args.goal, number..number + 1);
                    loop {
                        let before = search.events();
                        let step = search.step(EVENTS_PER_SLICE);
                        events.fetch_add(search.events() - before, Ordering::Relaxed);
                        match step {
                            SearchProgress::Found(found) => {
                                numbers.end_at(number);
                                // Sending cannot fail, because the receiver outlives this thread.
                                let _ = sender.send(*found);
                                break;
                            }
                            // Check `cancelled` even if this step completed the run. Most runs take only one
                            // step, so a check between the steps of a run would rarely happen.
                            SearchProgress::Searching | SearchProgress::Over
                                if cancelled.load(Ordering::Relaxed) =>
                            {
                                return;
                            }
                            SearchProgress::Searching => {}
                            SearchProgress::Over => break,
                        }
                    }
                    tried.fetch_add(1, Ordering::Relaxed);
                }
            });
        }
        drop(sender);
        loop {
            match results.recv_timeout(Duration::from_millis(100)) {
                Ok(found) if best.as_ref().is_none_or(|best| found.number < best.number) => {
                    best = Some(found);
                }
                Ok(_) | Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            cancelled.store(stop.is_set(), Ordering::Relaxed);
            report(tried.load(Ordering::Relaxed), events.load(Ordering::Relaxed));
        }
    });
    (best, tried.into_inner(), events.into_inner())
}
