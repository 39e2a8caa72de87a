//! Tests the checker on our own core, in virtual time.

mod panels;
mod pictures;
mod planted;
mod spellings;
mod virtual_time;

use raft::{RuleSet, Rules};
use raft_check::{Report, Settings, Verdict, check, exams};
use virtual_time::Core;

fn report(core: &Core, only: &[&str]) -> Report {
    let mut settings = Settings::default();
    (settings.only, settings.seed, settings.jobs) =
        (only.iter().map(|name| (*name).to_owned()).collect(), core.seed, 1);
    check(core, &settings, &|_, _| {}).unwrap()
}

/// Returns the exams that were not passed, each with its verdict and its evidence.
fn failures(report: &Report) -> Vec<String> {
    let failed = report.exams.iter().filter(|exam| exam.verdict != Verdict::Passed);
    let lines = |lines: &[(String, String)]| {
        lines
            .iter()
            .map(|(line, answer)| format!("\n    {line}   {answer}"))
            .collect::<String>()
    };
    failed
        .map(|exam| {
            format!(
                "{}: {:?}: {}{}",
                exam.rule.name,
                exam.verdict,
                exam.reason,
                lines(&exam.messages)
            )
        })
        .collect()
}

#[track_caller]
fn assert_passed(report: &Report, count_min: usize) {
    assert!(failures(report).is_empty(), "{}", failures(report).join("\n"));
    assert!(
        report.exams.len() >= count_min,
        "only {} exams apply",
        report.exams.len()
    );
}

fn without(rule: &str) -> Core {
    let mut rules = Rules::ALL;
    rules
        .set(rule, false)
        .unwrap_or_else(|| panic!("there is no rule {rule}"));
    Core {
        rules,
        ..Core::default()
    }
}

#[test]
fn our_core_passes_every_exam() {
    let seeds = std::env::var("CHECK_SEEDS").map_or(2, |seeds| seeds.parse().unwrap());
    for (seed, extensions) in (0..seeds).flat_map(|seed| [(seed, false), (seed, true)]) {
        println!("seed {seed}, extensions: {extensions}");
        assert_passed(
            &report(
                &Core {
                    extensions,
                    seed,
                    ..Core::default()
                },
                &[],
            ),
            // Five need the lab, and two a leader that sends a commit index beyond its append.
            exams().len() - 7,
        );
    }
}

#[test]
fn each_rule_that_is_switched_off_fails_the_exam_that_names_it() {
    let mut missed = Vec::new();
    for exam in exams() {
        for rule in &exam.mutants {
            let core = panels::watched(without(rule));
            let report = report(&core, &[&exam.name]);
            missed.extend(panels::false_panels(&core, &report.exams, true));
            match report.exams.first() {
                Some(finding) if finding.verdict == Verdict::Broken => {
                    let trace = finding.trace.as_ref().unwrap();
                    assert!(trace.is_valid());
                    pictures::assert_consistent(trace);
                }
                _ => missed.push(format!("{rule} in {}: {:?}", exam.name, failures(&report))),
            }
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn late_append_is_proved_by_three_messages() {
    let report = report(&without("truncates_only_on_conflict"), &["late-append"]);
    let finding = &report.exams[0];
    let lines: Vec<_> = finding
        .messages
        .iter()
        .map(|(line, answer)| format!("{line} | {answer}"))
        .collect();
    assert_eq!(
        lines,
        [
            "B -> you      term 2: append after 0: entries 1 to 2 | you: success",
            "B -> you      term 2: append after 0: entry 1 (delayed) | you: success",
            "B -> you      term 2: append after 2 (term 2): entry 3 | you: refused",
        ]
    );
    let rows = &finding.trace.as_ref().unwrap().steps.last().unwrap().rows;
    let lost: Vec<_> = rows[0].cells.iter().map(|cell| cell.is_lost).collect();
    assert_eq!((lost, rows[1].cells.len()), (vec![false, true], 3));
}

#[test]
fn commit_of_an_old_term_is_not_blamed_on_the_answers_to_clients() {
    let exam = exams().into_iter().find(|exam| exam.name == "old-term-commit");
    assert_passed(&report(&without(&exam.unwrap().mutants[0]), &["lost-write"]), 1);
}

#[test]
fn cluster_run_names_the_property_that_is_violated() {
    for (rule, title) in [
        ("one_vote_per_term", "once in each term"),
        ("vote_checks_log", "Leader Completeness"),
        ("apply_waits_for_commit", "State Machine Safety"),
        ("reads_ask_a_majority", "one copy of the data"),
    ] {
        let mut findings = (0..40).flat_map(|seed| {
            report(
                &Core {
                    seed,
                    ..without(rule)
                },
                &["cluster-run"],
            )
            .exams
        });
        assert!(
            findings.any(|finding| finding.verdict == Verdict::Broken && finding.rule.title.contains(title)),
            "{rule}"
        );
    }
}

/// Prints which exams notice each rule of the core.
#[test]
#[ignore = "takes minutes"]
fn survey_of_all_rules() {
    for rule in Rules::RULES {
        let report = report(&without(rule.name), &[]);
        let broken = report.exams.iter().filter(|exam| exam.verdict == Verdict::Broken);
        println!(
            "{}: {:?}",
            rule.name,
            broken.map(|exam| &exam.rule.name).collect::<Vec<_>>()
        );
    }
}
