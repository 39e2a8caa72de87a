//! The tables that `mutants` prints: the Raft rules that it can switch off, and the violations that it found
//! without each of them.

use super::{Document, Row};
use crate::CommonOptions;
use crate::output::format::{group_digits, invariant_title, pluralize};
use crate::output::terminal::{self, BAD, BOLD, DIM, GOOD, WARN, say};
use raft_sim::mutants::{Mutant, RuleOwner};
use serde::Serialize;

/// Returns the name of the part of the system that a rule belongs to. The JSON output contains this name.
pub(super) const fn part_name(part: RuleOwner) -> &'static str {
    match part {
        RuleOwner::Core => "core",
        RuleOwner::Disk => "disk",
        RuleOwner::Session => "session",
        RuleOwner::Client => "client",
    }
}

/// A rule in the JSON output of `--list`.
#[derive(Serialize)]
struct ListedRule {
    rule: &'static str,
    part: &'static str,
    section: &'static str,
    says: &'static str,
    #[serde(rename = "laws")]
    invariants: Vec<&'static str>,
    equivalent: Option<&'static str>,
}

pub(super) fn list(rules: &[&'static Mutant], common: &CommonOptions) {
    if common.json {
        let listed = |rule: &&'static Mutant| ListedRule {
            rule: rule.name,
            part: part_name(rule.part),
            section: rule.section,
            says: rule.says,
            invariants: rule.invariants.iter().map(|invariant| invariant.name()).collect(),
            equivalent: rule.equivalent,
        };
        let rules: Vec<_> = rules.iter().map(listed).collect();
        terminal::json(&serde_json::json!({ "command": "mutants", "rules": rules }));
        return;
    }
    for rule in rules {
        say!(
            "{BOLD}{:40}{BOLD:#} {} {DIM}{}{DIM:#}",
            rule.name,
            rule.says,
            rule.section
        );
        if let Some(why) = rule.equivalent {
            say!("{:40} {DIM}no invariant depends on it: {why}{DIM:#}", "");
        }
    }
}

impl Document<'_> {
    pub(super) fn print(&self) {
        say!(
            "{BOLD}{:40} {:>7} {:>8} {:>11} {:>13} {:>11}  violated invariants{BOLD:#}",
            "rule switched off",
            "catches",
            "runs",
            "runs/catch",
            "events/catch",
            "time/catch"
        );
        for row in self.rows {
            row.print();
        }
        say!("");
        let effort = format!(
            "{} and {}",
            pluralize(self.correct_runs, "run"),
            pluralize(self.correct_events, "event")
        );
        if self.correct_findings.is_empty() {
            say!("{GOOD}passed{GOOD:#}: correct Raft violated no invariant in {effort}");
        } else {
            let findings = pluralize(self.correct_findings.len() as u64, "violation");
            say!("{BAD}failed{BAD:#}: {findings} with all rules on, in {effort}");
        }
        let all = self.rows.len();
        if self.not_caught.is_empty() {
            let others = match self.equivalent {
                0 => String::new(),
                others => format!("; no invariant depends on the other {others}"),
            };
            say!(
                "{GOOD}caught{GOOD:#}: {} of {all} rules in {:.1} s{others}",
                self.caught,
                self.seconds
            );
        } else {
            say!(
                "{BAD}not caught{BAD:#}: {} of {all} rules: {}. Try a larger --budget-events",
                self.not_caught.len(),
                self.not_caught.join(", ")
            );
        }
        if self.interrupted {
            say!("{WARN}interrupted{WARN:#}: the results cover the finished runs");
        }
    }
}

impl Row {
    fn print(&self) {
        let (rule, catches, runs) = (self.rule, self.catches, group_digits(self.runs));
        let (Some(median_runs), Some(events), Some(millis)) =
            (self.median_runs, self.median_events, self.median_millis)
        else {
            let (style, result) = match self.equivalent {
                Some(why) => (DIM, format!("no invariant depends on it: {why}")),
                None => (BAD, format!("not caught in {} events", group_digits(self.events))),
            };
            say!("{rule:40} {catches:>7} {runs:>8}  {style}{result}{style:#}");
            return;
        };
        let invariants: Vec<_> = self
            .invariants
            .iter()
            .map(|(invariant, times)| format!("{} {DIM}×{times}{DIM:#}", invariant_title(invariant)))
            .collect();
        say!(
            "{rule:40} {catches:>7} {runs:>8} {median_runs:>11} {:>13} {millis:>8.0} ms  {}",
            group_digits(events),
            invariants.join(", ")
        );
    }
}
