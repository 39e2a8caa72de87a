//! `raftarium mutants --rule`: searches for the harm of rewritten rules, as the page does.

use super::{Args, rounds};
use crate::error::Error;
use crate::fault_runs::batch::jobs;
use crate::interrupt::Stop;
use crate::output::format::{group_digits, pluralize};
use crate::output::progress::Progress;
use crate::output::terminal::{self, say};
use crate::recording::save::{RunDirectory, SavedRun};
use crate::{CommonOptions, Outcome};
use raft_sim::edits::{Expression, Finding, Harm, RuleName};
use raft_sim::story::{self, Language};
use serde::Serialize;
use std::collections::BTreeMap;

/// The output of `raftarium mutants --rule --json`.
#[derive(Serialize)]
struct Document<'a> {
    command: &'static str,
    commit: &'static str,
    interrupted: bool,
    rules: BTreeMap<&'static str, &'a str>,
    /// `unsafe`, `stuck` or `none`.
    verdict: &'static str,
    runs: u64,
    /// The runs in which a rewritten rule has decided differently from the paper's.
    departing_runs: u64,
    events: u64,
    seconds: f64,
    #[serde(flatten)]
    found: Option<Found>,
}

#[derive(Serialize)]
struct Found {
    harm: &'static str,
    says: String,
    nodes: u32,
    actions: usize,
    #[serde(flatten)]
    saved: SavedRun,
}

pub(super) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let edits = parse_all(&args.edits).map_err(Error::Usage)?;
    let directory = RunDirectory::of(args.keep.as_ref())?;
    let mut progress = Progress::of(Some(100), "%");
    let search = rounds::search(&edits, args.budget_events, jobs(args.jobs), &mut progress, stop);
    progress.clear();
    let found = search.finding.as_ref().map(|finding| Found {
        harm: harm_name(&finding.harm),
        says: story::harm_says(Language::English, &finding.harm),
        nodes: finding.recording.settings.nodes,
        actions: finding.actions(),
        saved: SavedRun::in_directory(
            (&finding.recording, Some(finding.departures[0].0)),
            (&directory, "rewritten"),
            common,
            stop,
        ),
    });
    let document = Document {
        command: "mutants",
        commit: crate::COMMIT,
        interrupted: stop.is_set(),
        rules: edits
            .iter()
            .map(|edit| (edit.rule().name(), edit.text()))
            .collect(),
        verdict: match search.finding.as_ref() {
            Some(finding) if finding.harm.is_unsafe() => "unsafe",
            Some(_) => "stuck",
            None => "none",
        },
        runs: search.runs,
        departing_runs: search.departing_runs,
        events: search.events,
        seconds: progress.elapsed_seconds(),
        found,
    };
    if common.json {
        terminal::json(&document);
    } else {
        print(&document, search.finding.as_ref());
    }
    let outcome = match &document.found {
        _ if stop.is_set() => Outcome::Interrupted,
        Some(_) => Outcome::Failure,
        None => Outcome::Success,
    };
    Ok(terminal::outcome(
        outcome,
        document
            .found
            .as_ref()
            .and_then(|found| found.saved.error.as_ref()),
    ))
}

fn parse_all(given: &[String]) -> Result<Vec<Expression>, String> {
    let mut edits: Vec<Expression> = Vec::new();
    for text in given {
        let edit = parse(text)?;
        if edits.iter().any(|earlier| earlier.rule() == edit.rule()) {
            return Err(format!(
                "--rule {} is given twice; give each rule once",
                edit.rule().name()
            ));
        }
        edits.push(edit);
    }
    Ok(edits)
}

fn parse(given: &str) -> Result<Expression, String> {
    let named = given
        .split_once('=')
        .and_then(|(name, text)| Some((RuleName::named(name.trim())?, text.trim())));
    let Some((rule, text)) = named else {
        let names = RuleName::ALL.map(RuleName::name).join(", ");
        return Err(format!(
            "--rule needs NAME=TEXT, as in 'win=2 * votes >= nodes'; the names are {names}"
        ));
    };
    Expression::from_typed(rule, text).map_err(|error| {
        let (name, before) = (rule.name(), text.get(..error.span.start).unwrap_or_default());
        match error.found.is_empty() {
            true => format!("--rule {name}: {error}"),
            false => format!(
                "--rule {name}, at character {}: {error}",
                before.chars().count() + 1
            ),
        }
    })
}

const fn harm_name(harm: &Harm) -> &'static str {
    match harm {
        Harm::LostWrite { .. } => "lost-write",
        Harm::TwoLeaders { .. } => "two-leaders",
        Harm::DifferentEntries { .. } => "different-entries",
        _ => "stuck",
    }
}

fn print(document: &Document<'_>, finding: Option<&Finding>) {
    let Some((found, finding)) = document.found.as_ref().zip(finding) else {
        let (runs, departing) = (
            pluralize(document.runs, "run"),
            group_digits(document.departing_runs),
        );
        say!(
            "No failure in {runs}. In {departing} of them, your rules decided differently from the paper's."
        );
        return say!("That is no proof: --budget-events searches longer.");
    };
    say!("{}.", story::verdict(Language::English, &finding.harm));
    say!("{}.", found.says);
    say!(
        "  run      {} nodes, {}",
        found.nodes,
        pluralize(found.actions as u64, "action")
    );
    found.saved.print();
}

/// Prints the paper's expressions, and the names that each rule knows.
pub(super) fn list() {
    say!("\nFor --rule:");
    for rule in RuleName::ALL {
        let names: Vec<_> = rule.names().map(raft_sim::edits::Name::text).collect();
        say!("  {}={}", rule.name(), rule.paper_text());
        say!("    knows {} and log[…].term", names.join(", "));
    }
}
