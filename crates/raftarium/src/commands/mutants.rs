//! `raftarium mutants`: switches off each rule of Raft, and measures how soon an invariant is violated. Then
//! it checks that correct Raft violates none in the same number of events. The runs are in `hunt.rs`, the
//! printed tables in `report.rs`. `edits.rs` tries the rewritten rules of `--rule`, in the rounds of `rounds.rs`.

mod edits;
mod hunt;
mod report;
mod rounds;

use crate::arguments::by_name::RULES;
use crate::arguments::values::{count, number, threads};
use crate::error::Error;
use crate::fault_runs::finding::Finding;
use crate::fault_runs::plan::PlanArgs;
use crate::interrupt::Stop;
use crate::output::progress::Progress;
use crate::output::terminal;
use crate::recording::save::{RunDirectory, SavedRun};
use crate::{CommonOptions, Outcome};
use hunt::MutantSearch;
use raft_sim::mutants::Mutant;
use serde::Serialize;
use std::collections::BTreeMap;
use std::num::NonZero;
use std::path::PathBuf;

const EXAMPLES: &str = "\
Examples:
  List all rules:
    raftarium mutants --list
  Spend four times as many events on each rule:
    raftarium mutants --budget-events 20M
  Test two rules, and save the smallest run that catches each:
    raftarium mutants vote_checks_log vote_is_persisted --keep counterexamples/
  Rewrite a rule of figure 2, and search for a short run in which that does harm:
    raftarium mutants --rule \"win=2 * votes >= nodes\"

A rule is caught if a run without it violates an invariant. Each rule is caught several times, and the table shows the medians.

Exit status: 0 every rule was caught and correct Raft violated nothing, 1 otherwise, 2 error, 130 interrupted. With --rule: 0 no failure was found, 1 the rules are unsafe or get stuck.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Rules to switch off, one at a time [default: all].
    #[arg(value_name = "RULE", value_parser = RULES, hide_possible_values = true)]
    rules: Vec<&'static Mutant>,
    /// Replace a rule of figure 2 with an expression: new-term, vote, win, accept, delete, commit or follow. Can be
    /// repeated. `--list` shows the paper's expressions.
    #[arg(long = "rule", value_name = "NAME=TEXT", conflicts_with_all = ["rules", "list", "catches", "PlanArgs"])]
    edits: Vec<String>,
    /// Only list the rules.
    #[arg(long)]
    list: bool,
    /// Maximum number of events to simulate for each rule [default: 5M, or with --rule 1M and then 8M more if nothing unsafe is found].
    #[arg(long, value_name = "N", value_parser = count)]
    budget_events: Option<u64>,
    /// Number of times to catch each rule, if the budget allows.
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = number(1..=u64::MAX))]
    catches: u64,
    /// Save the smallest run that catches each rule in this directory.
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// Number of threads [default: one per CPU].
    #[arg(long, short, value_name = "N", value_parser = threads)]
    jobs: Option<NonZero<usize>>,
    #[command(flatten)]
    plan: PlanArgs,
}

/// The result for one rule. Part of the JSON output.
#[derive(Clone, Debug, Serialize)]
struct Row {
    rule: &'static str,
    part: &'static str,
    section: &'static str,
    /// The reason why no invariant is violated without this rule. `None` if one can be violated.
    equivalent: Option<&'static str>,
    caught: bool,
    catches: u64,
    #[serde(rename = "storms")]
    runs: u64,
    events: u64,
    /// The median numbers of runs, events and milliseconds per violation. `None` if there was no violation.
    #[serde(rename = "median_storms")]
    median_runs: Option<u64>,
    median_events: Option<u64>,
    median_millis: Option<f64>,
    /// How often each invariant was violated.
    #[serde(rename = "laws")]
    invariants: BTreeMap<String, u64>,
    /// The number of the first run that violated an invariant.
    first: Option<u64>,
    #[serde(flatten)]
    saved: Option<SavedRun>,
}

/// The output of `raftarium mutants --json`.
#[derive(Serialize)]
struct Document<'a> {
    command: &'static str,
    commit: &'static str,
    interrupted: bool,
    caught: usize,
    equivalent: usize,
    not_caught: Vec<&'static str>,
    rows: &'a [Row],
    #[serde(rename = "sound_events")]
    correct_events: u64,
    #[serde(rename = "sound_storms")]
    correct_runs: u64,
    #[serde(rename = "sound_findings")]
    correct_findings: &'a [Finding],
    seconds: f64,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    if !args.edits.is_empty() {
        return edits::run(args, common, stop);
    }
    let rules = args.rules();
    if args.list {
        report::list(&rules, common);
        if args.rules.is_empty() && !common.json {
            edits::list();
        }
        return Ok(Outcome::Success);
    }
    let plan = args.plan.plan();
    let directory = match &args.keep {
        Some(_) => Some(RunDirectory::of(args.keep.as_ref())?),
        None => None,
    };
    let mut progress = Progress::of(Some(rules.len() as u64), "rules");
    let search = MutantSearch::new(args, &plan, directory.as_ref(), common, stop);
    let rows = search.search_all(&rules, &mut progress);
    let events: u64 = rows.iter().map(|row| row.events).sum();
    let correct = search.run_unmutated(events, rows.len() as u64, &mut progress)?;
    progress.clear();
    let not_caught: Vec<_> = rows
        .iter()
        .filter(|row| !row.caught && row.equivalent.is_none())
        .map(|row| row.rule)
        .collect();
    let document = Document {
        command: "mutants",
        commit: crate::COMMIT,
        interrupted: stop.is_set(),
        caught: rows.iter().filter(|row| row.caught).count(),
        equivalent: rows.iter().filter(|row| row.equivalent.is_some()).count(),
        not_caught,
        rows: &rows,
        correct_events: correct.totals.events,
        correct_runs: correct.totals.runs,
        correct_findings: &correct.findings,
        seconds: progress.elapsed_seconds(),
    };
    if common.json {
        terminal::json(&document);
    } else {
        document.print();
    }
    let outcome = if stop.is_set() {
        Outcome::Interrupted
    } else if document.not_caught.is_empty() && correct.findings.is_empty() {
        Outcome::Success
    } else {
        Outcome::Failure
    };
    let mut errors = rows.iter().filter_map(|row| row.saved.as_ref()?.error.as_ref());
    Ok(terminal::outcome(outcome, errors.next()))
}

impl Args {
    fn budget_per_switch(&self) -> u64 {
        self.budget_events.unwrap_or(5_000_000)
    }

    fn rules(&self) -> Vec<&'static Mutant> {
        let is_wanted = |rule: &&Mutant| self.rules.is_empty() || self.rules.contains(rule);
        Mutant::ALL.iter().filter(is_wanted).collect()
    }
}
