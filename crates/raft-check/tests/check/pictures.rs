//! What a trace draws is proved by its messages, and agrees with the verdict.

use crate::virtual_time::Core;
use crate::{report, without};
use raft_tape::trace::{Row, Step, Trace};
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

fn trace(core: &Core, exam: &str) -> Option<Trace> {
    report(core, &[exam]).exams.pop()?.trace
}

/// The term of each entry, `?` if it is unknown, and `x` if it is lost.
fn terms(row: &Row) -> String {
    let cells = row.cells.iter().map(|cell| match cell.term {
        _ if cell.is_lost => "x".to_owned(),
        Some(term) => term.to_string(),
        None => "?".to_owned(),
    });
    cells.collect::<Vec<_>>().join(" ")
}

fn logs(step: &Step) -> Vec<String> {
    step.rows.iter().map(terms).collect()
}

fn intact_entries(row: &Row) -> impl Iterator<Item = (u32, u32)> {
    let cells = row.cells.iter().filter(|cell| !cell.is_lost);
    cells.filter_map(|cell| Some((cell.index, cell.term?)))
}

fn sender(step: &Step) -> Option<usize> {
    let name = step.route.split(' ').next()?.replace("you", "A");
    ["A", "B", "C", "D", "E"]
        .iter()
        .position(|letter| *letter == name)
}

/// Returns what is wrong with a node's row in a step.
fn inconsistency(trace: &Trace, step: &Step, node: usize) -> Option<&'static str> {
    let (row, is_sender) = (&step.rows[node], sender(step) == Some(node));
    let entries: Vec<_> = intact_entries(row).collect();
    let has_lost = row.cells.iter().any(|cell| cell.is_lost);
    let end = step.text.split_once("vote for me? My log ").filter(|_| is_sender);
    let end = end.filter(|_| trace.is_exam && !step.text.contains("would"));
    let drawn_end = entries.last().map_or("is empty".to_owned(), |(index, term)| {
        format!("ends at {index} (term {term})")
    });
    let after_snapshot = row
        .cells
        .iter()
        .filter(|cell| !cell.is_lost && cell.text != "snapshot");
    let inconsistencies = [
        (
            !after_snapshot.filter_map(|cell| cell.term).is_sorted(),
            "the terms of its log fall",
        ),
        (
            row.term > 0 && node > 0 && entries.iter().any(|(_, term)| *term > row.term),
            "it has an entry from a term that it has not reached",
        ),
        (
            has_lost && trace.is_exam && node > 0,
            "a peer of the checker loses an entry",
        ),
        (
            has_lost && is_sender && step.text.starts_with("success"),
            "a success is taken for the proof of a loss",
        ),
        (
            end.is_some_and(|(_, end)| !end.starts_with(&drawn_end)),
            "its log does not end where it says",
        ),
    ];
    inconsistencies
        .into_iter()
        .find_map(|(applies, inconsistency)| applies.then_some(inconsistency))
}

#[track_caller]
pub(crate) fn assert_consistent(trace: &Trace) {
    for step in &trace.steps {
        for node in 0..step.rows.len() {
            if let Some(inconsistency) = inconsistency(trace, step, node) {
                panic!(
                    "{}, {:?}: node {node}: {inconsistency}: {:?}",
                    trace.exam,
                    step.text,
                    logs(step)
                );
            }
        }
    }
}

#[test]
fn delayed_success_shows_the_entries_of_its_request() {
    let trace = trace(&without("stale_append_replies_ignored"), "late-confirmation").unwrap();
    let rows = &trace.steps.last().unwrap().rows;
    let has_new = |row: &Row| intact_entries(row).any(|(_, term)| term > 1);
    assert_eq!(
        rows.iter().map(has_new).collect::<Vec<_>>(),
        [true, false, false, true, false]
    );
    assert!(intact_entries(&rows[1]).count() >= 3);
    let names_its_request = |step: &Step| {
        step.text
            .starts_with("success (term 1, delayed), to \"term 1: append")
    };
    assert!(trace.steps.iter().any(names_its_request), "{trace:#?}");
}

#[test]
fn snapshot_is_drawn_with_the_entries_that_were_wrongly_kept() {
    static HAS_TWO_ENTRIES: AtomicBool = AtomicBool::new(false);
    let keeps_old_entries = Core {
        translator: |body, is_outgoing| {
            if let (false, Some(entries)) = (is_outgoing, body["entries"].as_array()) {
                HAS_TWO_ENTRIES.store(entries.len() == 2, Relaxed);
            }
            let has_snapshot = body["last_log_index"] == 1 && body["last_log_term"] == 3;
            if is_outgoing && has_snapshot && HAS_TWO_ENTRIES.load(Relaxed) {
                (body["last_log_index"], body["last_log_term"]) = (2.into(), 2.into());
            }
            true
        },
        ..Core::default()
    };
    let report = report(&keeps_old_entries, &["conflicting-snapshot"]);
    let finding = &report.exams[0];
    let rows = &finding.trace.as_ref().unwrap().steps.last().unwrap().rows;
    let texts = |row: &Row| row.cells.iter().map(|cell| cell.text.clone()).collect::<Vec<_>>();
    assert_eq!(texts(&rows[2]), ["snapshot"]);
    assert_eq!(
        texts(&rows[0]),
        [&texts(&rows[2])[..], &texts(&rows[1])[1..]].concat()
    );
    assert_eq!(terms(&rows[0]), "3 2");
    assert_eq!(
        finding.trace.as_ref().unwrap().named_entry,
        Some((0, 2)),
        "{}",
        finding.reason
    );
}

#[test]
fn named_entry_of_a_cluster_run_is_in_the_log_of_the_accused_node() {
    let core = |seed| Core {
        seed,
        ..without("vote_checks_log")
    };
    let mut findings = (0..12).flat_map(|seed| report(&core(seed), &["cluster-run"]).exams);
    let finding = findings
        .find(|finding| finding.rule.title.starts_with("Leader Completeness"))
        .unwrap();
    let (node, index) = finding.trace.as_ref().unwrap().named_entry.unwrap();
    let last = finding.trace.as_ref().unwrap().steps.last().unwrap();
    let (_, term) = intact_entries(&last.rows[node])
        .find(|(at, _)| *at == index)
        .unwrap();
    assert_eq!(sender(last), Some(node));
    assert!(finding.reason.starts_with(&format!("Entry {index} ")));
    assert!(finding.reason.contains(&format!("an entry of term {term} there")));
}

#[test]
fn entries_that_may_be_gone_are_unknown_after_their_last_proof() {
    let trace = trace(&without("truncates_only_on_conflict"), "late-append").unwrap();
    let own: Vec<_> = trace.steps.iter().map(|step| terms(&step.rows[0])).collect();
    assert_eq!(own, ["", "2 2", "2 2", "2 ?", "2 ?", "2 x"]);
}

#[test]
fn wrongly_accepted_append_does_not_repair_the_entry_before_it() {
    let trace = trace(&without("append_checks_previous_term"), "previous-term").unwrap();
    assert_eq!(logs(trace.steps.last().unwrap())[..3], ["2 3", "2", "3 3"]);
}

#[test]
fn two_leaders_are_shown_with_the_votes_of_their_term() {
    let core = |seed| Core {
        seed,
        ..without("election_needs_majority")
    };
    let mut traces = (0..12).filter_map(|seed| trace(&core(seed), "cluster-run"));
    let trace = traces
        .find(|trace| trace.title.starts_with("Election Safety"))
        .unwrap();
    let last = trace.steps.last().unwrap();
    let (term, _) = last.text.split_once(':').unwrap();
    let count = |text: &str| {
        trace
            .steps
            .iter()
            .filter(|step| step.text.starts_with(text))
            .count()
    };
    assert!(count(&format!("{term}: vote for me?")) >= 2, "{trace:#?}");
    let leads = |row: &&Row| row.leads && format!("term {}", row.term) == term;
    assert_eq!(last.rows.iter().filter(leads).count(), 2);
    assert_consistent(&trace);
}
