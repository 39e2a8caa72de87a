//! `raftarium shrink`: reduces a recording to the actions that are needed to meet a goal, such as a
//! violation.

use crate::arguments::by_name::GOALS;
use crate::arguments::values::count;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::format::{group_digits, pluralize};
use crate::output::progress::Progress;
use crate::output::terminal::{self, BOLD, GOOD, WARN, say};
use crate::recording::load::{RECORDING_PLACEHOLDER, load};
use crate::recording::save::{RunDirectory, SavedRun};
use crate::{CommonOptions, Outcome};
use raft_sim::ReplayError;
use raft_sim::goal::Goal;
use raft_sim::shrink::{Shrink, ShrinkProgress, Sizes};
use serde::Serialize;
use std::path::{Path, PathBuf};

/// Number of events between two checks for an interrupt.
const EVENTS_PER_SLICE: u64 = 50_000;

const EXAMPLES: &str = "\
Examples:
  Keep only what violates an invariant:
    raftarium shrink run.json --out small.json
  Keep only what splits the votes:
    raftarium shrink run.json --goal split-vote --out small.json";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Recording: a file, a link, or `-` for standard input.
    #[arg(value_name = RECORDING_PLACEHOLDER)]
    recording: String,
    /// What the small run must still show: a situation, or a violation of the named invariant.
    #[arg(long, value_name = "GOAL", value_parser = GOALS, default_value = "any-law")]
    goal: Goal,
    /// Save the small run to this file [default: a temporary file]; `-` is standard output.
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Stop after this many simulated events [default: 30M].
    #[arg(long, value_name = "N", value_parser = count)]
    budget_events: Option<u64>,
}

/// The output of `raftarium shrink --json`.
#[derive(Serialize)]
struct Document {
    command: &'static str,
    goal: String,
    interrupted: bool,
    before: Sizes,
    after: Sizes,
    tried: u64,
    events: u64,
    seconds: f64,
    event: Option<u64>,
    #[serde(flatten)]
    saved: SavedRun,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let destination = Destination::of(args.out.as_ref(), common)?;
    let loaded = load(&args.recording, stop)?;
    let invalid = |error: ReplayError| Error::Recording {
        from: args.recording.clone(),
        error: error.into(),
    };
    let budget = args.budget_events.unwrap_or(Shrink::EVENTS_MAX);
    let mut shrink = Shrink::new(loaded.recording, args.goal)
        .map_err(invalid)?
        .within(budget);
    let mut progress = Progress::of(None, "attempts").may_end_early();
    let step = loop {
        let step = if shrink.event().is_some() {
            shrink.step(EVENTS_PER_SLICE)
        } else {
            // The first step replays the whole run, which can take a long time. An interrupt abandons this
            // step, because there is no partial result to keep yet.
            let stepped = stop.wait_for(move || {
                let step = shrink.step(EVENTS_PER_SLICE);
                (shrink, step)
            });
            let (stepped, step) = stepped.ok_or(Error::Interrupted)?;
            shrink = stepped;
            step
        };
        if step != ShrinkProgress::Shrinking || stop.is_set() {
            break step;
        }
        let share = shrink.events() as f64 / budget.max(1) as f64;
        progress.update_share(shrink.tried(), Some(share), |progress| {
            format!(
                "{} reduced to {}, {}",
                pluralize(shrink.before().actions, "action"),
                group_digits(shrink.after().actions),
                progress.speed(shrink.events(), "events")
            )
        });
    };
    progress.clear();
    if step == ShrinkProgress::Shrinking && shrink.event().is_none() {
        return Err(Error::Interrupted);
    }
    if step == ShrinkProgress::NotMet {
        return Err(Error::Usage(if args.goal == Goal::AnyInvariant {
            "this run violates no invariant: choose what the small run must show, for example --goal split-vote"
                .to_owned()
        } else {
            format!(
                "this run does not show {} ({}): choose another --goal",
                args.goal,
                args.goal.says()
            )
        }));
    }
    let run = (shrink.recording(), shrink.event());
    let saved = if let Some(destination) = &destination {
        SavedRun::at(run, destination, common, stop)
    } else {
        let name = format!("{}-small", stem(&args.recording));
        SavedRun::in_directory(run, (&RunDirectory::Temporary, &name), common, stop)
    };
    let error = saved.error.clone();
    let document = Document {
        command: "shrink",
        goal: shrink.goal().to_string(),
        interrupted: stop.is_set(),
        before: shrink.before(),
        after: shrink.after(),
        tried: shrink.tried(),
        events: shrink.events(),
        seconds: progress.elapsed_seconds(),
        event: shrink.event().map(|event| event.0),
        saved,
    };
    if common.json {
        terminal::json(&document);
    } else {
        document.print();
    }
    let outcome = if stop.is_set() {
        Outcome::Interrupted
    } else {
        Outcome::Success
    };
    Ok(terminal::outcome(outcome, error.as_ref()))
}

/// Returns the name of the source file without its extension, or "run" for links and unusual names.
fn stem(source: &str) -> String {
    let stem = Path::new(source).file_stem().and_then(|stem| stem.to_str());
    let plain = |stem: &&str| {
        (1..=64).contains(&stem.len())
            && stem
                .chars()
                .all(|character| character.is_ascii_alphanumeric() || "._-".contains(character))
    };
    stem.filter(plain).unwrap_or("run").to_owned()
}

impl Document {
    fn print(&self) {
        let (before, after) = (self.before, self.after);
        say!(
            "{GOOD}shrunk{GOOD:#}: the run still meets the goal {BOLD}{}{BOLD:#} ({} in {:.1} s)",
            self.goal,
            pluralize(self.tried, "attempt"),
            self.seconds
        );
        let row = |what: &str, before: u64, after: u64| {
            say!(
                "  {what:8} {:>10} to {:>8}",
                group_digits(before),
                group_digits(after)
            );
        };
        row("actions", before.actions, after.actions);
        row("events", before.events, after.events);
        row("bytes", before.bytes, after.bytes);
        if self.interrupted {
            say!("{WARN}interrupted{WARN:#}: it may be possible to shrink the run further");
        }
        self.saved.print();
    }
}
