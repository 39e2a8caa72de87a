//! Tests that what the checker learns from a calm run is true, whichever way that run goes.

use crate::bug::Bug;
use crate::style::{Commands, Names, NodeIdFormat, Style};
use crate::{print, run};
use raft_check::Verdict;

#[track_caller]
fn assert_verdicts(style: Style, seed: u64, exams: &[&str], expected: Verdict) {
    let only: Vec<_> = exams.iter().map(|name| (*name).to_owned()).collect();
    let result = run(style, seed, &only);
    print(&format!("seed {seed}"), style, &result);
    assert_eq!(result.unwrap().count(expected), exams.len());
}

#[test]
fn commands_are_understood_if_encoded_batched_or_carried() {
    let choices: [fn(&mut Style); 4] = [
        |style| style.commands = Commands::Base64,
        |style| style.commands = Commands::Hex,
        |style| style.batches_writes = true,
        |style| style.carries_request = true,
    ];
    for choose in choices {
        let mut style = Style::default();
        choose(&mut style);
        assert_verdicts(
            style,
            0,
            &["conflict", "majority-commits", "send-snapshot"],
            Verdict::Passed,
        );
        assert_verdicts(
            style.with(Bug::TruncatesWithoutConflict),
            0,
            &["late-append"],
            Verdict::Broken,
        );
    }
}

#[test]
fn unreadable_commands_are_neither_missing_nor_passed() {
    let style = Style {
        commands: Commands::Scrambled,
        ..Style::default()
    };
    let exams = [
        "append",
        "majority-commits",
        "send-snapshot",
        "cluster-run",
        "cluster-snapshots",
    ];
    assert_verdicts(style, 0, &exams, Verdict::CannotTell);
}

#[test]
fn id_is_told_from_the_term_whoever_wins() {
    let style = Style {
        ids: NodeIdFormat::Position,
        has_odd_sender_field: true,
        ..Style::default().with(Bug::TruncatesWithoutConflict)
    };
    (0..6).for_each(|seed| assert_verdicts(style, seed, &["late-append"], Verdict::Broken));
}

#[test]
fn exam_on_short_appends_applies_whenever_the_leader_limits_them() {
    let style = Style {
        batch_max: Some(5),
        ..Style::default()
    };
    (0..3).for_each(|seed| assert_verdicts(style, seed, &["short-append"], Verdict::Passed));
}

#[test]
fn append_with_a_request_and_without_its_zeros_is_no_forwarded_request() {
    for names in [Names::Short, Names::Kleppmann] {
        let style = Style {
            names,
            carries_request: true,
            omits_zeros: true,
            match_index: true,
            ..Style::default()
        };
        assert_verdicts(style, 0, &["append", "majority-commits"], Verdict::Passed);
    }
}

#[test]
fn end_of_the_log_is_found_if_each_vote_request_leaves_out_another_zero() {
    // Node 0 campaigns with entries, and another node without.
    assert_verdicts(Style::draw(13_072), 13_072, &["append"], Verdict::Passed);
}
