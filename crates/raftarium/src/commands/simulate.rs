//! `raftarium simulate`: runs clusters with random faults, and reports the violations. The printed report is
//! in `report.rs`.

mod report;
mod situations;

use crate::arguments::values::{count, number, range, threads};
use crate::error::Error;
use crate::fault_runs::batch::{Batch, jobs};
use crate::fault_runs::finding::Reproduction;
use crate::fault_runs::plan::{PlanArgs, Profile};
use crate::fault_runs::results::{Results, json_verdict};
use crate::fault_runs::shard::{Shard, ShardedRange, gaps};
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::format::pluralize;
use crate::output::progress::Progress;
use crate::output::terminal::{self, WARN, say};
use crate::recording::save::RunDirectory;
use crate::{CommonOptions, Outcome};
use raft_sim::faults::{CoverageMark, FaultProfile, FaultRunOutcome};
pub(crate) use report::print as print_report;
use serde::Serialize;
use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;

const EXAMPLES: &str = "\
Examples:
  Run 5000 clusters:
    raftarium simulate --seeds 0..5000
  Switch off a rule of Raft, and see which invariant is violated:
    raftarium simulate --mutant vote_checks_log --seeds 0..50
  Split the work: run the fourth of 64 shards, and merge all results later:
    raftarium simulate --seeds 0..1000000 --shard 3/64 --out part-3.json
  Run each of the 1000 corner cases 150 times:
    raftarium simulate --corners --count 150000

The table shows how often each situation occurred. If one occurred in fewer than 5 % of the runs, it was hardly tested. Then the result is inconclusive, even if no invariant was violated.

Exit status: 0 passed (with --shard also if inconclusive), 1 an invariant was violated, 2 error, 3 inconclusive, 130 interrupted.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Range of run numbers, excluding B. A number always gives the same run.
    #[arg(long, value_name = "A..B", value_parser = range, conflicts_with_all = ["from", "count"])]
    seeds: Option<Range<u64>>,
    /// Number of the first run. With --count, an alternative to --seeds.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = number(0..=u64::MAX))]
    from: u64,
    /// Number of runs.
    #[arg(long, value_name = "N", value_parser = count, default_value = "200")]
    count: u64,
    /// Run only corner cases: runs in which six random settings have an extreme value. There are 1000 of
    /// them, and then they repeat. Without this option, 50 corner cases are added for every 100 usual runs.
    #[arg(long)]
    corners: bool,
    /// Run only shard I of N, counted from 0.
    #[arg(long, value_name = "I/N", value_parser = Shard::parse)]
    shard: Option<Shard>,
    /// Number of threads [default: one per CPU].
    #[arg(long, short, value_name = "N", value_parser = threads)]
    jobs: Option<NonZero<usize>>,
    /// Start no more runs after this many events, for example 20M or 1G.
    #[arg(long, value_name = "N", value_parser = count)]
    budget_events: Option<u64>,
    /// Write the results to a file for `raftarium merge`; `-` is standard output.
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Save recordings of the first violations in this directory [default: a temporary one].
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    #[command(flatten)]
    plan: PlanArgs,
}

/// The output of `raftarium simulate --json`.
#[derive(Serialize)]
struct Document<'a> {
    command: &'static str,
    verdict: &'static str,
    interrupted: bool,
    seconds: f64,
    events_a_second: f64,
    #[serde(rename = "storms_a_second")]
    runs_a_second: f64,
    #[serde(rename = "seen")]
    reproductions: &'a [Reproduction],
    /// The error if the results could not be written to their file.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a String>,
    #[serde(flatten)]
    results: &'a Results,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let (full_range, batch) = args.batch()?;
    let destination = Destination::of(args.out.as_ref(), common)?;
    let directory = RunDirectory::of(args.keep.as_ref())?;
    let corners = corner_cases(&full_range, &batch);
    let runs = batch.numbers.end - batch.numbers.start + corners.end - corners.start;
    let mut progress = Progress::of(Some(runs), "runs");
    let mut results = Results::new(batch.plan.clone());
    for numbers in [batch.numbers.clone(), corners.clone()] {
        let done_before = results.totals.runs;
        let events_before = results.totals.events;
        let part = Batch {
            numbers,
            events_max: batch
                .events_max
                .map(|budget| budget.saturating_sub(events_before)),
            ..batch.clone()
        };
        let part = part.run(stop, |part, events| {
            let done = done_before + part.totals.runs;
            let share_of_runs = done as f64 / runs.max(1) as f64;
            let share_of_budget = batch
                .events_max
                .map(|budget| (events_before + events) as f64 / budget.max(1) as f64);
            let share = share_of_runs.max(share_of_budget.unwrap_or_default().min(1.0));
            progress.update_share(done, Some(share), |progress| {
                progress_message(progress, part, events_before + events)
            });
        });
        results.merge(part).map_err(Error::Usage)?;
    }
    progress.clear();
    let interrupted = stop.is_set();
    let skipped = if args.budget_events.is_some() && !interrupted {
        [&batch.numbers, &corners]
            .into_iter()
            .flat_map(|range| gaps((range.start, range.end), &results.seeds))
            .collect()
    } else {
        Vec::new()
    };
    results.set_ranges(ShardedRange::new(&full_range, args.shard), &corners, skipped);
    let written = destination.map_or(Ok(()), |destination| destination.write(results.to_json(), stop));
    let error = written.err().map(|error| error.to_string());
    let reproductions = results.reproduce_first(&directory, (common, stop));
    let seconds = progress.elapsed_seconds();
    if common.json {
        terminal::json(&Document {
            command: "simulate",
            verdict: json_verdict(results.totals.outcome()),
            interrupted,
            seconds,
            events_a_second: results.totals.events as f64 / seconds,
            runs_a_second: results.totals.runs as f64 / seconds,
            reproductions: &reproductions,
            error: error.as_ref(),
            results: &results,
        });
    } else {
        report::print(&results, &reproductions, &[]);
        say!(
            "{seconds:.1} s on {}: {}, {}",
            pluralize(batch.jobs.get() as u64, "thread"),
            progress.speed(results.totals.events, "events"),
            progress.speed(results.totals.runs, "runs")
        );
        if interrupted {
            say!("{WARN}interrupted{WARN:#}: the results cover the finished runs");
        }
    }
    let mut outcome = outcome_of(results.totals.outcome());
    // A single shard often has too few runs for a verdict, so this is not a failure. `raftarium merge` gives
    // the verdict for all shards.
    if outcome == Outcome::Inconclusive && args.shard.is_some() {
        outcome = Outcome::Success;
    }
    // The interrupt may have arrived while the results were written.
    if stop.is_set() {
        outcome = Outcome::Interrupted;
    }
    Ok(terminal::outcome(outcome, error.as_ref()))
}

/// Returns the corner cases to add to a batch: one for every two runs. There are none if the whole range has
/// fewer than 100 runs or already contains corner cases, or if the profile is not `Swarm`.
fn corner_cases(full_range: &Range<u64>, batch: &Batch) -> Range<u64> {
    let skips_corner_cases =
        full_range.end - full_range.start < 100 || full_range.end > FaultProfile::FIRST_EXTREME_RUN;
    if skips_corner_cases || batch.plan.profile != Profile::Swarm {
        return 0..0;
    }
    let corner = |number: u64| FaultProfile::FIRST_EXTREME_RUN + number / 2;
    corner(batch.numbers.start)..corner(batch.numbers.end)
}

pub(crate) const fn outcome_of(verdict: FaultRunOutcome) -> Outcome {
    match verdict {
        FaultRunOutcome::Held => Outcome::Success,
        FaultRunOutcome::Broken => Outcome::Failure,
        FaultRunOutcome::Void => Outcome::Inconclusive,
    }
}

impl Args {
    /// Returns the whole requested range of runs, and the batch that this process runs: one shard, or
    /// everything.
    fn batch(&self) -> Result<(Range<u64>, Batch), Error> {
        let full_range = match &self.seeds {
            Some(seeds) => seeds.clone(),
            None => match self.from.checked_add(self.count) {
                Some(end) => self.from..end,
                None => {
                    return Err(Error::Usage(format!(
                        "the greatest run number is {}: choose a smaller --from or --count",
                        u64::MAX - 1
                    )));
                }
            },
        };
        let full_range = if self.corners {
            let corner = |number: u64| FaultProfile::FIRST_EXTREME_RUN.saturating_add(number);
            corner(full_range.start)..corner(full_range.end)
        } else {
            full_range
        };
        let plan = self.plan.plan();
        if self.corners && plan.profile != Profile::Swarm {
            return Err(Error::Usage(
                "only the profile swarm has corner cases: leave out --corners or --profile".to_owned(),
            ));
        }
        let batch = Batch {
            plan,
            numbers: self
                .shard
                .map_or(full_range.clone(), |shard| shard.slice_of(&full_range)),
            jobs: jobs(self.jobs),
            events_max: self.budget_events,
        };
        Ok((full_range, batch))
    }
}

fn progress_message(progress: &Progress, results: &Results, events: u64) -> String {
    let occurred = results
        .totals
        .times
        .iter()
        .filter(|(_, times)| *times > 0)
        .count();
    format!(
        "{}, {}, {}, {occurred} of {} situations",
        pluralize(results.totals.broken, "violation"),
        progress.speed(events, "events"),
        progress.speed(results.totals.runs, "runs"),
        CoverageMark::ALL.len()
    )
}
