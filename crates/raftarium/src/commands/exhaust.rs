//! `raftarium exhaust`: explores every possible order of events in a small cluster, until an invariant is
//! violated or no state is left.

use crate::arguments::by_name::CORE_RULES;
use crate::arguments::values::{count, number};
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::format::{group_digits, invariant_title, pluralize};
use crate::output::progress::Progress;
use crate::output::quote;
use crate::output::terminal::{self, BAD, DIM, GOOD, WARN, say};
use crate::{CommonOptions, Outcome};
use raft_sim::Rules;
use raft_sim::exhaustive::{Broken, Explorer, Report, Scope, Trace};
use raft_sim::mutants::Mutant;
use raft_sim::raft::RuleSet;
use serde::Serialize;
use std::path::PathBuf;

/// Number of states to explore between two checks for Ctrl-C. Exploring one state can take milliseconds.
const STATES_PER_SLICE: u64 = 100;

const EXAMPLES: &str = "\
Examples:
  Explore a small cluster completely, within a second:
    raftarium exhaust --terms 2 --commands 1 --instant-disks
  Explore one more term:
    raftarium exhaust --terms 3 --instant-disks --crashes 0
  Switch off a rule of Raft, and find the shortest path to a violation:
    raftarium exhaust --mutant stale_append_replies_ignored --shortest
  Save the path as a recording, for `raftarium replay` and the page:
    raftarium exhaust --mutant vote_checks_log --out run.json

Messages may be lost, delayed, reordered and duplicated without limit. A crash loses any number of the latest unfinished writes.

Exit status: 0 passed, 1 an invariant was violated, 2 error, 3 inconclusive (not all states were explored), 130 interrupted.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Number of nodes, at most 3.
    #[arg(long, default_value_t = 3, value_parser = number(1..=3_u32))]
    nodes: u32,
    /// Highest term in which a node starts an election.
    #[arg(long, default_value_t = 2, value_parser = number(1..=9_u64))]
    terms: u64,
    /// Total number of commands from clients.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(0..=9))]
    commands: u8,
    /// Total number of crashes. A crashed node restarts at once.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(0..=9))]
    crashes: u8,
    /// Total number of heartbeats from leaders.
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=9))]
    heartbeats: u8,
    /// Total number of read requests from clients.
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=9))]
    reads: u8,
    /// Complete disk writes at once. Otherwise a crash can lose them.
    #[arg(long)]
    instant_disks: bool,
    /// Hold a pre-vote before each election.
    #[arg(long)]
    pre_vote: bool,
    /// Send one entry per append.
    #[arg(long)]
    single_entries: bool,
    /// Explore short paths first, to find the shortest path to a violation.
    #[arg(long)]
    shortest: bool,
    /// Longest path to explore [default: unlimited].
    #[arg(long, value_name = "MOVES", value_parser = number(0..=u32::MAX))]
    depth: Option<u32>,
    /// Stop after this many states.
    #[arg(long, value_name = "COUNT", default_value = "20000000", value_parser = count)]
    states: u64,
    /// Switch off a rule of the Raft core. `raftarium mutants --list` lists them.
    #[arg(long, value_name = "RULE", value_parser = CORE_RULES, hide_possible_values = true)]
    mutant: Option<&'static Mutant>,
    /// Save the path to a violation as a recording; `-` is standard output.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

/// The output of `raftarium exhaust --json`.
#[derive(Debug, Serialize)]
struct Document<'a> {
    command: &'static str,
    complete: bool,
    states: u64,
    looked_at: u64,
    moves: u64,
    depth: u32,
    frontier: u64,
    seconds: f64,
    broken: Option<String>,
    trace: Vec<String>,
    /// The error if the recording could not be saved.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a String>,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let mut rules = Rules::ALL;
    if let Some(rule) = args.mutant {
        // This cannot fail, because the argument parser accepts only rules of the core.
        let _ = rules.set(rule.name, false);
    }
    let destination = Destination::of(args.out.as_ref(), common)?;
    let scope = Scope {
        nodes: args.nodes,
        terms: args.terms,
        commands: args.commands,
        crashes: args.crashes,
        heartbeats: args.heartbeats,
        reads: args.reads,
        writes_wait: !args.instant_disks,
        pre_vote: args.pre_vote,
        single_entries: args.single_entries,
        shortest_first: args.shortest,
        depth: args.depth,
    };
    let mut explorer = Explorer::new(scope, rules);
    let mut progress = Progress::of(None, "states");
    let report = loop {
        let finished = explorer.advance(STATES_PER_SLICE);
        let report = explorer.report();
        if finished || report.looked_at >= args.states || stop.is_set() {
            break report;
        }
        progress.update(report.states, |progress| {
            format!(
                "{}, {} left to explore, depth {}",
                progress.speed(report.looked_at, "states"),
                group_digits(report.frontier),
                report.depth
            )
        });
    };
    progress.clear();
    let seconds = progress.elapsed_seconds();
    let written = match (&report.violation, &destination) {
        (Some(trace), Some(destination)) => save(trace, destination, stop),
        (None, _) | (_, None) => Ok(()),
    };
    let error = written.err().map(|error| error.to_string());
    if common.json {
        terminal::json(&document(&report, seconds, error.as_ref()));
    } else {
        print(&report, seconds, stop);
        if let (Some(_), Some(Destination::File(file)), None) = (&report.violation, &destination, &error) {
            say!("Replay it with: raftarium replay {}", quote::path(file));
        }
    }
    let outcome = match (&report.violation, report.complete, stop.is_set()) {
        (Some(_), _, _) => Outcome::Failure,
        (None, true, _) => Outcome::Success,
        (None, false, true) => Outcome::Interrupted,
        (None, false, false) => Outcome::Inconclusive,
    };
    Ok(terminal::outcome(outcome, error.as_ref()))
}

fn document<'a>(report: &Report, seconds: f64, error: Option<&'a String>) -> Document<'a> {
    let trace = report.violation.as_ref();
    Document {
        command: "exhaust",
        complete: report.complete,
        states: report.states,
        looked_at: report.looked_at,
        moves: report.transitions,
        depth: report.depth,
        frontier: report.frontier,
        seconds,
        broken: trace.map(|trace| describe(&trace.broken)),
        trace: trace.map_or_else(Vec::new, |trace| {
            trace.moves.iter().map(ToString::to_string).collect()
        }),
        error,
    }
}

fn print(report: &Report, seconds: f64, stop: &Stop) {
    if let Some(trace) = &report.violation {
        for (number, next_move) in (1..).zip(&trace.moves) {
            say!("{number:3}. {next_move}");
        }
        say!("{BAD}violated{BAD:#}: {}", format_violation(&trace.broken));
    } else if report.complete {
        say!("{GOOD}passed{GOOD:#}: no invariant was violated in any reachable state");
    } else if stop.is_set() {
        say!(
            "{WARN}interrupted{WARN:#}: {} left to explore",
            pluralize(report.frontier, "state")
        );
    } else {
        say!(
            "{WARN}inconclusive{WARN:#}: {} left to explore. Raise --states, or lower --terms, --commands or --crashes",
            pluralize(report.frontier, "state")
        );
    }
    say!(
        "{DIM}{}, {} explored, {}, depth {}, {seconds:.1} s{DIM:#}",
        pluralize(report.states, "state"),
        group_digits(report.looked_at),
        pluralize(report.transitions, "move"),
        report.depth
    );
}

fn format_violation(broken: &Broken) -> String {
    if let Broken::Invariant(violation) = broken {
        let title = invariant_title(violation.invariant().name());
        return format!("{title}: {}", raft_sim::story::broken(violation));
    }
    describe(broken)
}

/// Describes a violation in one sentence. The JSON output contains this sentence.
fn describe(broken: &Broken) -> String {
    match broken {
        Broken::Invariant(violation) => format!(
            "{} is broken: {}",
            violation.invariant().name(),
            raft_sim::story::broken(violation)
        ),
        Broken::Halted(why) => format!("a node has halted: {why}"),
        Broken::Internal(_) | Broken::Unrecoverable(_) => broken.to_string(),
    }
}

/// Saves the moves that lead to a violation as a recording. Fails if the simulator does not reproduce the
/// violation.
fn save(trace: &Trace, destination: &Destination, stop: &Stop) -> Result<(), Error> {
    let Some(recording) = trace.play() else {
        return Err(Error::Usage(
            "this violation cannot be saved: the simulator does not reproduce it".to_owned(),
        ));
    };
    destination.write(raft_sim::export::text(&recording).into_bytes(), stop)
}
