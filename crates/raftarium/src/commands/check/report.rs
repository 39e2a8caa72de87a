//! Prints the result of `raftarium check`.

use super::course::Course;
use super::names::Names;
use crate::output::quote;
use crate::output::terminal::{BAD, BOLD, DIM, GOOD, WARN, say};
use raft_check::{Finding, Report, Verdict};
use raft_tape::Trace;
use std::collections::{BTreeMap, BTreeSet};

/// One bug often fails several exams, so only the first ones are shown in full.
const DETAILED_FAILURES_MAX: usize = 3;

const SHORT_EXAMS: &str =
    "`short-append` and `short-heartbeat` need a leader that sends a commit index beyond its append.";

/// The file of each exam's trace.
pub(super) type Traces = BTreeMap<String, String>;

/// A control character would act on the terminal.
pub(super) fn quoted(word: &str) -> String {
    quote::word(word).replace(char::is_control, "?")
}

/// With a `course`, the report uses its parts.
pub(super) fn print(report: &Report, subject: &str, traces: &Traces, names: &Names, course: Option<Course>) {
    if report.exams.is_empty() && course.is_some() {
        return say!(
            "That exam does not apply to this lab. Snapshots need a method `Snapshot`, and the lab has no reads. {SHORT_EXAMS}"
        );
    }
    if report.exams.is_empty() {
        return say!(
            "That exam does not apply to this program. Restarts and snapshots need \"supports\": [\"restart\", \"snapshot\"] in `init_ok`. {SHORT_EXAMS}"
        );
    }
    print_summary(report, course);
    print_guessed_fields(report, subject);
    let exams: Vec<_> = report.exams.iter().map(|exam| names.in_finding(exam)).collect();
    let with = |verdict| exams.iter().filter(move |exam| exam.verdict == verdict);
    if with(Verdict::Broken).chain(with(Verdict::CannotTell)).count() > 0 {
        say!("{DIM}In an exam, you are {}.{DIM:#}", names.in_route("you"));
    }
    let mut stderr = ShownStderrLines::default();
    for (number, exam) in with(Verdict::Broken).enumerate() {
        if number < DETAILED_FAILURES_MAX {
            let part = course.and_then(|course| course.part(exam.rule.topic));
            print_broken(exam, part, &mut stderr);
            print_commands(exam, subject, traces);
        } else {
            let gap = if number == DETAILED_FAILURES_MAX { "\n" } else { "" };
            say!(
                "{gap}{BAD}BROKEN{BAD:#}  {} {DIM}(--only {}){DIM:#}",
                exam.rule.title,
                exam.rule.name
            );
        }
    }
    print_groups("CANNOT TELL", with(Verdict::CannotTell), &mut stderr);
    print_groups("NOT WRITTEN YET", with(Verdict::NotWrittenYet), &mut stderr);
    if let Some(draft) = &report.draft_mapping {
        say!("\nSave this as map.toml, complete it, and add --map map.toml:\n\n{draft}");
    }
    if report.count(Verdict::Passed) == report.exams.len() {
        say!(
            "\n{GOOD}No rule was seen to break.{GOOD:#} Exams see the logic in your messages, not races between threads or a missing fsync."
        );
    }
}

/// One field can make most exams "cannot tell", so its remedy comes before them.
fn print_guessed_fields(report: &Report, subject: &str) {
    let fields = BTreeSet::from_iter(report.exams.iter().flat_map(|exam| &exam.guessed_fields));
    if fields.is_empty() {
        return;
    }
    let (advice, option) = match subject.starts_with("--map ") {
        true => ("add them to `ignore` in your mapping", ""),
        false => ("save this line as map.toml", "--map map.toml "),
    };
    say!(
        "\n{WARN}The checker had to guess some fields.{WARN:#} If the receiver does not use them, {advice}:"
    );
    say!("  ignore = {:?}", Vec::from_iter(fields));
    say!("  {DIM}Then:{DIM:#} raftarium check {option}{subject}\n");
}

fn print_summary(report: &Report, course: Option<Course>) {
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
    let mut exams: Vec<_> = report.exams.iter().collect();
    exams.sort_by_key(|exam| (course.and(exam.rule.topic.part()), exam.rule.topic));
    let heading = |exam: &Finding| {
        let part = course.and_then(|course| course.heading(exam.rule.topic));
        part.unwrap_or_else(|| exam.rule.topic.to_string())
    };
    let counts = exams.chunk_by(|a, b| heading(a) == heading(b)).map(|exams| {
        let count = |verdict| exams.iter().filter(|exam| exam.verdict == verdict).count();
        let passed = count(Verdict::Passed);
        let style = if count(Verdict::Broken) > 0 {
            BAD
        } else if passed == exams.len() {
            GOOD
        } else {
            WARN
        };
        format!(
            "{} {style}{passed} of {}{style:#}",
            heading(exams[0]),
            exams.len()
        )
    });
    say!("{}", counts.collect::<Vec<_>>().join("   "));
}

fn print_broken(exam: &Finding, part: Option<String>, stderr: &mut ShownStderrLines) {
    let part = part.map(|part| part + ", ").unwrap_or_default();
    say!(
        "\n{BAD}BROKEN{BAD:#}  {BOLD}{}{BOLD:#} ({part}{})",
        exam.rule.title,
        exam.rule.section
    );
    print_messages(exam);
    say!("  {}", stderr.without_repetition(&exam.reason));
    if let Some(hint) = &exam.hint {
        say!("  Likely cause: {hint}");
    }
    if let Some(consequence) = &exam.consequence {
        say!("  Why it matters: {consequence}");
    }
}

fn print_commands(exam: &Finding, subject: &str, traces: &Traces) {
    let name = &exam.rule.name;
    say!("  {DIM}Again:{DIM:#}  raftarium check --only {name} {subject}");
    if let Some(file) = traces.get(name) {
        say!("  {DIM}See it:{DIM:#} raftarium open {}", quoted(file));
    }
}

fn print_messages(exam: &Finding) {
    let answered = exam.messages.iter().filter(|(_, answer)| !answer.is_empty());
    let width = answered.map(|(line, _)| line.chars().count()).max().unwrap_or(0);
    for (number, (line, answer)) in (1..).zip(&exam.messages) {
        say!(
            "{}",
            format!("  {number:>2}  {line:<width$}   {answer}").trim_end()
        );
    }
}

/// Prints each reason once, with the names of its exams. The first ones come with messages and standard error.
fn print_groups<'a>(label: &str, exams: impl Iterator<Item = &'a Finding>, stderr: &mut ShownStderrLines) {
    let mut groups: Vec<(String, Vec<&Finding>)> = Vec::new();
    for exam in exams {
        let reason = without_stderr(&exam.reason);
        match groups.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, group)) => group.push(exam),
            None => groups.push((reason, vec![exam])),
        }
    }
    let (mut with_messages, mut with_stderr) = (0, 0);
    for (reason, group) in groups {
        let names: Vec<_> = group.iter().map(|exam| exam.rule.name.as_str()).collect();
        let names = if names.len() > 4 {
            format!("{} exams", names.len())
        } else {
            names.join(", ")
        };
        say!("\n{WARN}{label}{WARN:#}  {names}");
        let example = group.iter().find(|exam| !exam.messages.is_empty());
        if let Some(exam) = example.filter(|_| with_messages < DETAILED_FAILURES_MAX) {
            with_messages += 1;
            if group.len() > 1 {
                say!("  For example, in {}:", exam.rule.name);
            }
            print_messages(exam);
        }
        let example = group.iter().find(|exam| exam.reason != reason);
        if let Some(exam) = example.filter(|_| with_stderr < DETAILED_FAILURES_MAX) {
            with_stderr += 1;
            say!("  {}", stderr.without_repetition(&exam.reason));
        } else {
            say!("  {reason}");
        }
    }
}

fn is_stderr(line: &str) -> bool {
    line.starts_with(Trace::STDERR_INDENT)
}

fn without_stderr(reason: &str) -> String {
    let lines: Vec<_> = reason.lines().filter(|line| !is_stderr(line)).collect();
    lines.join("\n").replace(Trace::STDERR_HEADING, "")
}

/// The lines of the program's standard error that the report has shown.
#[derive(Default)]
struct ShownStderrLines(BTreeSet<String>);

impl ShownStderrLines {
    /// Returns a reason without the lines that an earlier one had.
    fn without_repetition(&mut self, reason: &str) -> String {
        const REPEAT_MARKER: &str = "    (as above)";
        let mut lines: Vec<_> = (reason.lines())
            .map(|line| {
                if self.0.contains(line) {
                    REPEAT_MARKER
                } else {
                    line
                }
            })
            .collect();
        lines.dedup_by(|a, b| (*a, *b) == (REPEAT_MARKER, REPEAT_MARKER));
        (self.0).extend(reason.lines().filter(|line| is_stderr(line)).map(str::to_owned));
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::{ShownStderrLines, without_stderr};

    const STDERR_HEADING: &str = raft_tape::Trace::STDERR_HEADING;

    #[test]
    fn lines_of_standard_error_are_shown_once() {
        let reason = |lines: &str| format!("No answer.{STDERR_HEADING}{}", lines.replace(' ', "\n    "));
        let mut stderr = ShownStderrLines::default();
        assert_eq!(stderr.without_repetition(&reason(" a a b")), reason(" a a b"));
        assert_eq!(
            stderr.without_repetition(&reason(" a b c")),
            format!("No answer.{STDERR_HEADING}\n    (as above)\n    c")
        );
        assert_eq!(without_stderr(&reason(" a b")), "No answer.");
    }
}
