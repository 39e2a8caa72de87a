//! Prints the result of `raftarium check`.

use crate::output::terminal::{BAD, BOLD, DIM, GOOD, WARN, say};
use raft_check::{Finding, Report, Verdict};
use std::collections::BTreeMap;

/// One bug often fails several exams, so only the first ones are shown in full.
const DETAILED_MAX: usize = 3;

/// The file of each exam's trace.
pub(super) type Traces = BTreeMap<String, String>;

pub(super) fn quoted(word: &str) -> String {
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_./=:,+@".contains(letter);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', "'\\''").replace(char::is_control, "?"))
}

pub(super) fn print(report: &Report, subject: &str, traces: &Traces) {
    if report.exams.is_empty() {
        return say!(
            "That exam does not apply to this program. Restarts and snapshots need \"supports\": [\"restart\", \"snapshot\"] in `init_ok`."
        );
    }
    print_summary(report);
    let with = |verdict| report.exams.iter().filter(move |exam| exam.verdict == verdict);
    for (number, exam) in with(Verdict::Broken).enumerate() {
        if number < DETAILED_MAX {
            print_broken(exam, subject, traces);
        } else {
            let gap = if number == DETAILED_MAX { "\n" } else { "" };
            say!(
                "{gap}{BAD}BROKEN{BAD:#}  {} {DIM}(--only {}){DIM:#}",
                exam.rule.title,
                exam.rule.name
            );
        }
    }
    for (verdict, label) in [
        (Verdict::CannotTell, "CANNOT TELL"),
        (Verdict::NotWrittenYet, "NOT WRITTEN YET"),
    ] {
        let mut by_reason: Vec<(&str, Vec<&str>)> = Vec::new();
        for exam in with(verdict) {
            match by_reason.iter_mut().find(|(reason, _)| *reason == exam.reason) {
                Some((_, names)) => names.push(&exam.rule.name),
                None => by_reason.push((&exam.reason, vec![&exam.rule.name])),
            }
        }
        for (reason, names) in by_reason {
            let names = if names.len() > 4 {
                format!("{} exams", names.len())
            } else {
                names.join(", ")
            };
            say!("\n{WARN}{label}{WARN:#}  {names}\n  {reason}");
        }
    }
    if let Some(draft) = &report.draft_mapping {
        say!("\nSave this as map.toml, complete it, and add --map map.toml:\n\n{draft}");
    }
    if report.count(Verdict::Passed) == report.exams.len() {
        say!(
            "\n{GOOD}No rule was seen to break.{GOOD:#} Exams see the logic in your messages, not races between threads or a missing fsync."
        );
    }
}

fn print_summary(report: &Report) {
    if !report.understood.is_empty() {
        let log = report
            .first_index
            .map(|index| format!(" Your first entry has index {index}."));
        let (types, timeout) = (report.understood.join(", "), report.election_timeout_ms);
        say!(
            "Understood: {types}.{} An election starts after about {timeout} ms.",
            log.unwrap_or_default()
        );
    }
    let counts = report
        .exams
        .chunk_by(|a, b| a.rule.topic == b.rule.topic)
        .map(|exams| {
            let passed = exams
                .iter()
                .filter(|exam| exam.verdict == Verdict::Passed)
                .count();
            let is_broken = exams.iter().any(|exam| exam.verdict == Verdict::Broken);
            let style = if is_broken {
                BAD
            } else if passed == exams.len() {
                GOOD
            } else {
                WARN
            };
            format!(
                "{} {style}{passed} of {}{style:#}",
                exams[0].rule.topic,
                exams.len()
            )
        });
    say!("{}", counts.collect::<Vec<_>>().join("   "));
}

fn print_broken(exam: &Finding, subject: &str, traces: &Traces) {
    let rule = &exam.rule;
    say!(
        "\n{BAD}BROKEN{BAD:#}  {BOLD}{}{BOLD:#} ({})",
        rule.title,
        rule.section
    );
    let answered = exam.messages.iter().filter(|(_, answer)| !answer.is_empty());
    let width = answered.map(|(line, _)| line.chars().count()).max().unwrap_or(0);
    for (number, (line, answer)) in (1..).zip(&exam.messages) {
        say!(
            "{}",
            format!("  {number:>2}  {line:<width$}   {answer}").trim_end()
        );
    }
    say!("  {}", exam.reason);
    if let Some(hint) = &exam.hint {
        say!("  Likely cause: {hint}");
    }
    say!(
        "  {DIM}Again:{DIM:#}  raftarium check --only {} {subject}",
        rule.name
    );
    if let Some(file) = traces.get(&rule.name) {
        say!("  {DIM}See it:{DIM:#} raftarium open {}", quoted(file));
    }
}
