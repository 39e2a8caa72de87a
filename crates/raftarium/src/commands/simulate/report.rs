//! The report that `simulate` and `merge` print: the situations that the runs reached, violations, missing
//! runs and the verdict.

use super::situations;
use crate::fault_runs::finding::Reproduction;
use crate::fault_runs::results::Results;
use crate::fault_runs::shard::MissingRuns;
use crate::output::format::{exact_duration, group_digits, invariant_title, pluralize};
use crate::output::terminal::{BAD, BOLD, DIM, GOOD, WARN, say};
use raft_sim::faults::{self, CoverageMark, FaultRunOutcome};
use raft_sim::{Invariant, Micros};
use std::collections::BTreeSet;

/// With fewer runs than this, some situations usually do not occur, so the report advises more runs.
const RECOMMENDED_RUNS_MIN: u64 = 200;
/// Maximum number of missing ranges to list.
const LISTED_MISSING_RANGES_MAX: usize = 20;

pub(crate) fn print(results: &Results, reproductions: &[Reproduction], missing: &[MissingRuns]) {
    print_situations(results);
    for reproduction in reproductions {
        say!("");
        reproduction.print();
    }
    let more = results.findings.len().saturating_sub(reproductions.len());
    if more > 0 {
        say!("");
        say!(
            "{DIM}{}: `--out FILE` saves them all{DIM:#}",
            pluralize(more as u64, "more violation")
        );
    }
    say!("");
    print_summary(results);
    for missing in missing.iter().take(LISTED_MISSING_RANGES_MAX) {
        say!("{WARN}missing{WARN:#}: {missing}");
    }
    let more = missing.len().saturating_sub(LISTED_MISSING_RANGES_MAX);
    if more > 0 {
        say!("{WARN}missing{WARN:#}: {}", pluralize(more as u64, "more range"));
    }
    print_verdict(results, !missing.is_empty());
}

fn print_situations(results: &Results) {
    let runs = &results.totals;
    let rare: BTreeSet<_> = runs.missed().map(CoverageMark::name).collect();
    say!(
        "{BOLD}{:46} {:>14} {:>12} {:>8}{BOLD:#}",
        "situation",
        "times",
        "runs",
        "share"
    );
    let corners = runs.runs_with.of(CoverageMark::OrderLate) > 0;
    let is_expected = |mark: &CoverageMark| corners || !CoverageMark::OF_CORNERS.contains(mark);
    for mark in CoverageMark::ALL.into_iter().filter(is_expected) {
        let times = runs.times.of(mark);
        let runs_with = runs.runs_with.of(mark);
        let (style, note) = if rare.contains(mark.name()) {
            (WARN, "  too rare")
        } else {
            (DIM, "")
        };
        say!(
            "{style}{:46} {:>14} {:>12} {:>8}{note}{style:#}",
            situations::title(mark),
            group_digits(times),
            group_digits(runs_with),
            percent(runs_with, runs.runs)
        );
    }
}

fn percent(part: u64, whole: u64) -> String {
    let tenths = (part * 1_000).checked_div(whole).unwrap_or_default();
    format!("{}.{} %", tenths / 10, tenths % 10)
}

fn print_summary(results: &Results) {
    say!(
        "{}: {} events in {} of simulated time, {} invariants checked after each",
        pluralize(results.totals.runs, "run"),
        group_digits(results.totals.events),
        exact_duration(Micros(results.totals.simulated)),
        Invariant::ALL.len()
    );
    let at = |part| results.recoveries.per_thousand(part).unwrap_or_default();
    let timeouts = |part| format!("{}.{:03}", at(part) / 1_000, at(part) % 1_000);
    if !results.recoveries.is_empty() {
        say!(
            "recovery after {}, in election timeouts: median {}, 99 % within {}, longest {}",
            pluralize(results.recoveries.len(), "repair"),
            timeouts(500),
            timeouts(990),
            timeouts(1_000)
        );
    }
}

fn print_verdict(results: &Results, incomplete: bool) {
    let runs = &results.totals;
    match runs.outcome() {
        FaultRunOutcome::Held if incomplete => {
            say!("{WARN}inconclusive{WARN:#}: no invariant was violated, but some runs are missing");
        }
        FaultRunOutcome::Held => {
            say!(
                "{GOOD}passed{GOOD:#}: no invariant was violated, and every situation occurred often enough"
            );
        }
        FaultRunOutcome::Broken => {
            let invariants: Vec<_> = results
                .broken
                .iter()
                .map(|(invariant, runs)| {
                    format!("{} in {}", invariant_title(invariant), pluralize(*runs, "run"))
                })
                .collect();
            say!("{BAD}violated{BAD:#}: {}", invariants.join(", "));
        }
        FaultRunOutcome::Void if runs.runs == 0 => say!("{WARN}inconclusive{WARN:#}: no run was finished"),
        FaultRunOutcome::Void => {
            let rare = runs.missed().count();
            if rare == 0 {
                let idle = percent(runs.void, runs.runs);
                say!(
                    "{WARN}inconclusive{WARN:#}: no invariant was violated, but in {idle} of the runs too little happened"
                );
                return;
            }
            let advice = if runs.runs < RECOMMENDED_RUNS_MIN && !incomplete {
                format!(". Run at least {RECOMMENDED_RUNS_MIN} clusters")
            } else {
                String::new()
            };
            say!(
                "{WARN}inconclusive{WARN:#}: no invariant was violated, but {} marked \"too rare\" occurred in fewer than {} % of the \
                 runs{advice}",
                pluralize(rare as u64, "situation"),
                faults::FaultRunSummary::REACHED_PER_MILLE / 10,
            );
        }
    }
}
