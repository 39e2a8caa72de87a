//! Tests the checker on generated Rafts in many styles.
//!
//! `CHECK_STYLES=0..150` chooses the seeds, and `--nocapture` shows the failures and the totals.

mod bug;
mod busy_machine;
mod learning;
mod message;
mod program;
mod raft;
mod spelling;
mod style;
mod verdicts;

use bug::{BUGS, Bug};
use program::Program;
use raft_check::{Mapping, Problem, Report, Settings, Verdict, check, exams};
use std::collections::BTreeMap;
use std::ops::Range;
use style::{AfterRestart, Entries, HeartbeatReply, Hint, Outcome, Style};

/// The worst verdict of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Grade {
    Passed,
    CannotTell,
    NotWrittenYet,
    Broken,
    /// The program could not be checked at all.
    Problem,
}

fn seeds(sample: Range<u64>) -> Range<u64> {
    std::env::var("CHECK_STYLES").map_or(sample, |range| {
        let (start, end) = range
            .split_once("..")
            .expect("CHECK_STYLES must be a range, such as 0..150");
        start.parse().unwrap()..end.parse().unwrap()
    })
}

/// Checks a program with the mapping that its style needs.
fn run(style: Style, seed: u64, only: &[String]) -> Result<Report, Problem> {
    let mapping = style
        .unknown_field_name
        .map(|(field, name)| format!("[fields]\n{field} = {name:?}"));
    run_with(&mapping.unwrap_or_default(), style, seed, only)
}

fn run_with(mapping: &str, style: Style, seed: u64, only: &[String]) -> Result<Report, Problem> {
    let mut settings = Settings::default();
    (settings.only, settings.seed, settings.jobs) = (only.to_vec(), seed, 1);
    settings.mapping = Mapping::parse(mapping).unwrap();
    let seed = (seed << 32).into();
    check(&Program { style, seed }, &settings, &|_, _| {})
}

fn grade(result: &Result<Report, Problem>) -> Grade {
    match result {
        Err(_) => Grade::Problem,
        Ok(report) if report.count(Verdict::Broken) > 0 => Grade::Broken,
        Ok(report) if report.count(Verdict::NotWrittenYet) > 0 => Grade::NotWrittenYet,
        Ok(report) if report.count(Verdict::Passed) < report.exams.len().max(1) => Grade::CannotTell,
        Ok(_) => Grade::Passed,
    }
}

/// Prints a style, and the exams that it did not pass.
fn print(label: &str, style: Style, result: &Result<Report, Problem>) {
    println!("{label}: {:?}: {style:?}", grade(result));
    let findings = match result {
        Ok(report) => &report.exams,
        Err(problem) => return println!("  {problem}"),
    };
    let mut failed: Vec<_> = findings
        .iter()
        .filter(|finding| finding.verdict != Verdict::Passed)
        .collect();
    failed.sort_by_key(|finding| (finding.verdict != Verdict::Broken, &finding.reason));
    for same_reason in failed.chunk_by(|first, second| first.reason == second.reason) {
        let (finding, more) = (same_reason[0], same_reason.len() - 1);
        println!(
            "  {} (+{more}): {:?}: {}",
            finding.rule.name, finding.verdict, finding.reason
        );
        for (message, answer) in &finding.messages {
            println!("      {message}   {answer}");
        }
    }
}

/// Returns whether a check without a mapping asks for one, and accuses nobody.
fn asks_for_mapping(style: Style, seed: u64) -> bool {
    let result = run_with("", style, seed, &[]);
    let has_draft = result.as_ref().is_ok_and(|report| report.draft_mapping.is_some());
    let asks = has_draft && grade(&result) == Grade::CannotTell;
    if !asks {
        print(
            &format!("seed {seed} without a mapping (draft: {has_draft})"),
            style,
            &result,
        );
    }
    asks
}

#[derive(Default)]
struct Totals(BTreeMap<Grade, Vec<u64>>);

impl Totals {
    fn add(&mut self, grade: Grade, seed: u64) {
        self.0.entry(grade).or_default().push(seed);
    }

    fn count(&self, grade: Grade) -> usize {
        self.0.get(&grade).map_or(0, Vec::len)
    }

    fn print(&self, title: &str) {
        for (grade, seeds) in &self.0 {
            println!("{title}: {} {grade:?}: {seeds:?}", seeds.len());
        }
    }
}

#[test]
fn no_correct_style_is_broken_and_nine_of_ten_pass() {
    let (seeds, mut totals, mut without_draft) = (seeds(0..10), Totals::default(), Vec::new());
    for seed in seeds.clone() {
        let style = Style::draw(seed);
        let result = run(style, seed, &[]);
        totals.add(grade(&result), seed);
        if grade(&result) != Grade::Passed {
            print(&format!("seed {seed}"), style, &result);
        }
        if style.unknown_field_name.is_some() && !asks_for_mapping(style, seed) {
            without_draft.push(seed);
        }
    }
    totals.print("correct styles");
    assert_eq!(
        [Grade::NotWrittenYet, Grade::Broken, Grade::Problem].map(|grade| totals.count(grade)),
        [0; 3]
    );
    assert!(
        without_draft.is_empty(),
        "no mapping was asked for: {without_draft:?}"
    );
    assert!(10 * totals.count(Grade::Passed) >= 9 * seeds.count());
}

/// These depend most on a style's timers and retries, so they get more seeds than a whole check can.
#[test]
fn exams_on_heartbeats_and_repeated_snapshots_accuse_no_style() {
    let only = [
        "heartbeat-interval",
        "older-snapshot",
        "lost-snapshot-reply",
        "lost-append-reply",
        "snapshot-of-new-term",
    ]
    .map(str::to_owned);
    assert_none_is_accused_and_most_pass(&only, Style::draw);
}

#[test]
fn slow_service_and_late_persist_of_a_candidacy_accuse_no_style() {
    let only = [
        "snapshot-in-order",
        "installed-snapshot-survives",
        "snapshot-data-survives",
    ];
    assert_none_is_accused_and_most_pass(&only.map(str::to_owned), |seed| Style {
        applies_slowly: true,
        persists_candidacy_late: true,
        lacks_restarts: false,
        lacks_snapshots: false,
        lacks_applied: false,
        ..Style::draw(seed)
    });
}

#[track_caller]
fn assert_none_is_accused_and_most_pass(only: &[String], draw: fn(u64) -> Style) {
    let seeds = seeds(10..30);
    let mut totals = Totals::default();
    for seed in seeds.clone() {
        let result = run(draw(seed), seed, only);
        totals.add(grade(&result), seed);
        if grade(&result) != Grade::Passed {
            print(&format!("seed {seed}"), draw(seed), &result);
        }
    }
    totals.print("correct styles");
    assert!(totals.0.keys().all(|grade| *grade <= Grade::CannotTell));
    assert!(10 * totals.count(Grade::Passed) >= 9 * seeds.count());
}

#[test]
fn entries_under_an_unknown_name_accuse_nobody() {
    // Its entries are lists in a field `batch`, so its appends look like heartbeats.
    assert!(asks_for_mapping(Style::draw(329), 329));
}

/// A small sample of seeds would miss these. Each is from a public program.
#[test]
fn rare_choices_pass_the_exams_that_they_affect() {
    type StyleChange = fn(&mut Style);
    let choices: [(StyleChange, &str); 14] = [
        (
            |style| style.entries = Entries::List(&["key", "value", "op", "term"]),
            "conflict",
        ),
        (|style| style.hint = Hint::AfterCommit, "lagging-follower"),
        (|style| style.restores_late = true, "install-snapshot"),
        (
            |style| style.heartbeat_reply = HeartbeatReply::AlwaysFalse,
            "candidate-yields",
        ),
        (|style| style.outcome = Outcome::Number, "one-vote"),
        (|style| style.first_node = Some(0), "one-vote"),
        (|style| style.first_node = Some(1), "one-vote"),
        (|style| style.needs_envelope_id = true, "one-vote"),
        (|style| style.hint = Hint::TermStart, "diverged-after-snapshot"),
        (
            |style| (style.wraps_fields, style.repeats_term) = (true, true),
            "on-refused-vote",
        ),
        (|style| style.ends_after_crash = true, "cluster-restarts"),
        (|style| style.chunks_snapshots = true, "install-snapshot"),
        (|style| style.waits_after_win = true, "majority-commits"),
        (
            |style| style.heartbeat_reply = HeartbeatReply::AlwaysTrue,
            "refused-commit",
        ),
    ];
    let mut failed = Vec::new();
    for (number, (choose, exam)) in choices.into_iter().enumerate() {
        let mut style = Style::default();
        choose(&mut style);
        let result = run(style, 0, &[exam.to_owned()]);
        if grade(&result) != Grade::Passed {
            print(&format!("choice {number}"), style, &result);
            failed.push(number);
        }
    }
    assert!(failed.is_empty(), "{failed:?}");
}

/// Leaves out the table, which takes as long as all other exams.
fn assert_passes(style: Style) {
    let names = exams()
        .into_iter()
        .map(|rule| rule.name)
        .filter(|name| !name.starts_with("on-"));
    let result = run(style, 0, &names.collect::<Vec<_>>());
    print("style", style, &result);
    assert_eq!(grade(&result), Grade::Passed);
}

#[test]
fn program_may_rely_on_a_no_op_as_its_first_entry() {
    let mut style = Style {
        no_op: true,
        skips_first_entry: true,
        ..Style::default()
    };
    assert_passes(style);
    style.no_op = false;
    assert_eq!(
        grade(&run(style, 0, &["follower-applies".to_owned()])),
        Grade::Broken
    );
}

#[test]
fn leader_gets_the_refusal_of_its_own_followers_whatever_its_term() {
    assert_passes(Style {
        hint: Hint::Conflict,
        marks_short_log: true,
        ..Style::default()
    });
}

#[test]
fn follower_that_ignores_heartbeats_is_told_to_answer_them() {
    let report = run(Style::draw(422), 422, &["deposed-by-reply".to_owned()]).unwrap();
    let reason = &report.exams[0].reason;
    assert!(reason.contains("even a heartbeat"), "{reason}");
}

#[test]
fn unknown_name_for_the_previous_index_asks_for_a_mapping() {
    let unknown_field_name = Some(("prev_log_index", "prevLog"));
    assert!(asks_for_mapping(
        Style {
            unknown_field_name,
            ..Style::default()
        },
        0
    ));
}

#[test]
fn no_style_passes_with_a_bug() {
    let (exams, mut totals) = (exams(), Totals::default());
    for seed in seeds(0..u64::try_from(BUGS.len()).unwrap()) {
        let (bug, exam) = BUGS[usize::try_from(seed).unwrap() % BUGS.len()];
        let topic = exams
            .iter()
            .find(|rule| rule.name == exam)
            .map(|rule| rule.topic.to_string());
        let style = Style::draw(seed).with(bug);
        let mut result = run(style, seed, &[exam.to_owned()]);
        if grade(&result) != Grade::Broken {
            result = run(style, seed, topic.as_slice());
        }
        totals.add(grade(&result), seed);
        if grade(&result) != Grade::Broken {
            print(&format!("seed {seed} with {bug:?}"), style, &result);
        }
    }
    totals.print("styles with a bug");
    assert_eq!(
        (totals.count(Grade::Passed), totals.count(Grade::Problem)),
        (0, 0)
    );
}

#[test]
fn each_bug_breaks_its_exam_in_the_plain_style() {
    let mut missed = Vec::new();
    for (bug, exam) in BUGS {
        let style = Style::default().with(bug);
        let result = run(style, 0, &[exam.to_owned()]);
        if grade(&result) != Grade::Broken {
            print(&format!("{bug:?} in {exam}"), style, &result);
            missed.push(bug);
        }
    }
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn node_that_does_not_restart_as_a_follower_is_not_accused() {
    for after_restart in [AfterRestart::Campaigns, AfterRestart::Resumes] {
        let style = Style {
            after_restart,
            ..Style::default()
        };
        let result = run(style, 0, &["restarts".to_owned(), "snapshots".to_owned()]);
        print("restarts", style, &result);
        assert_eq!(grade(&result), Grade::CannotTell);
        let has_advice =
            (result.unwrap().exams.iter()).any(|exam| exam.reason.contains("After a restart, wait"));
        assert_eq!(has_advice, after_restart == AfterRestart::Campaigns);
    }
}

#[test]
fn forgotten_term_is_found_although_heartbeats_get_no_reply() {
    let style = Style {
        heartbeat_reply: HeartbeatReply::None,
        ..Style::default().with(Bug::HeartbeatTermNotPersisted)
    };
    let result = run(style, 0, &["heartbeat-term-survives".to_owned()]);
    assert_eq!(grade(&result), Grade::Broken);
}

#[test]
fn cluster_runs_find_bugs_in_restarts_and_snapshots() {
    for (bug, name) in [
        (Bug::LogNotPersisted, "cluster-restarts"),
        (Bug::RestoresOldSnapshot, "cluster-snapshots"),
    ] {
        let grade_of = |seed| grade(&run(Style::default().with(bug), seed, &[name.to_owned()]));
        // Only about one run in twenty shows the second bug.
        assert!((80..160).any(|seed| grade_of(seed) == Grade::Broken), "{name}");
    }
}

#[test]
fn cluster_runs_accuse_no_rare_style() {
    for (seed, peculiarity) in [
        (7_142, "a backlog of writes"),
        (9_066, "an append with a client's request, and without its zeros"),
        (9_070, "a new leader without a no-op, after the last write"),
    ] {
        let only = ["cluster-restarts", "cluster-snapshots"].map(str::to_owned);
        assert_eq!(
            grade(&run(Style::draw(seed), seed, &only)),
            Grade::Passed,
            "{peculiarity}"
        );
    }
}
