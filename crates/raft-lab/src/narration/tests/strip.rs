//! Tests of the strip.

mod claims;
mod judge;
pub(crate) mod prepared;

use crate::actions::client;
use judge::false_claims;
use raft_narration::i18n::{Language, set_language};
use raft_narration::strip::*;
use raft_sim::edits::{EditSearch, Expression, RuleName};
use raft_sim::raft::{Change, Step};
use raft_sim::{Action, Instant, Micros, NodeId, Observed, Recording, Run, Settings};

const FIGURE_8: &str = "copies > nodes / 2";

pub(crate) fn found(rule: RuleName, text: &str, seed: u64, budget: u64) -> Option<Strip> {
    let mut search = EditSearch::new(&[Expression::parse(rule, text).ok()?], seed, budget);
    while search.step() {}
    let recording = &search.finding()?.recording;
    Some(Strip::of_harm(recording).unwrap_or_else(|| panic!("{text}: no strip")))
}

/// Judges the strip of a harm, and that of its replay with the paper's rules.
fn assert_true(strip: &Strip) {
    let recording = strip.recording().unwrap();
    assert_eq!(false_claims(strip, recording, None), [""; 0], "{:?}", strip.rules);
    let paper = strip
        .with_paper()
        .unwrap_or_else(|| panic!("{:?}: no replay", strip.rules));
    let replayed = paper.recording().unwrap();
    assert_eq!(
        false_claims(&paper, replayed, Some(recording)),
        [""; 0],
        "{:?}",
        strip.rules
    );
}

fn text(strip: &Strip) -> Vec<String> {
    (strip.panels.iter())
        .map(|panel| format!("{} {}", panel.says, panel.why))
        .collect()
}

#[test]
fn commit_of_an_older_term_is_told_like_figure_8() {
    let strip = found(RuleName::Commit, FIGURE_8, 0, EditSearch::EVENTS).unwrap();
    assert_true(&strip);
    let panels = text(&strip);
    assert_eq!(strip.title, "Your Raft loses a confirmed write: x=1.");
    assert!(panels.len() <= 5 && panels[0].contains("gets x=1"), "{panels:#?}");
    let framed = strip
        .panels
        .iter()
        .position(|panel| panel.frame.is_some())
        .unwrap();
    assert!(
        panels[framed].contains("commits it and confirms it"),
        "{panels:#?}"
    );
    assert!(panels[framed].contains("would wait: the entry is of an older term"));
    let leader = strip.panels[framed]
        .logs
        .rows
        .iter()
        .find(|row| row.leads && !row.is_stopped);
    assert!(
        leader.is_some(),
        "the fault in the same instant belongs to the next panel"
    );
    assert!(
        panels[0].contains("moved on to term 2, which has no leader yet"),
        "{panels:#?}"
    );
    assert!(panels.last().unwrap().contains("overwrites x=1"), "{panels:#?}");
    for panel in &strip.panels {
        let mut cells = panel.logs.rows.iter().flat_map(|row| &row.cells);
        assert!(cells.any(|cell| cell.is_followed && cell.text == "x=1"));
    }

    // The paper's rules overwrite it too, but have never committed it.
    let paper = text(&strip.with_paper().unwrap()).concat();
    assert!(
        paper.contains("does not commit entry") && paper.contains("was not told that x=1 is done"),
        "{paper}"
    );

    set_language(Language::German);
    let german = Strip::of_harm(strip.recording().unwrap()).unwrap();
    assert!(german.panels[framed].says.contains("committet es"));
}

#[test]
fn judge_notices_a_wrong_sentence_and_a_wrong_picture() {
    let strip = found(RuleName::Win, "2 * votes >= nodes", 0, 100_000).unwrap();
    let changes: [fn(&mut Panel); 5] = [
        |panel| panel.says = panel.says.replace("(2 of 4)", "(3 of 4)"),
        |panel| panel.says += " A stops.",
        |panel| panel.why += " All is well.",
        |panel| panel.logs.rows[0].leads ^= true,
        |panel| panel.logs.rows.iter_mut().for_each(|row| row.cells.clear()),
    ];
    for change in changes {
        let mut wrong = strip.clone();
        change(wrong.panels.last_mut().unwrap());
        assert_ne!(false_claims(&wrong, strip.recording().unwrap(), None), [""; 0]);
    }
}

#[test]
fn each_harmful_prepared_edit_needs_at_most_six_panels_and_frames_one() {
    for (question, recording) in prepared::REFUTED.iter() {
        let strip = Strip::of_harm(recording).expect(question);
        assert_true(&strip);
        assert!(strip.panels.len() <= 6, "{question}: {:#?}", text(&strip));
        assert_eq!(
            strip.panels.iter().filter(|panel| panel.frame.is_some()).count(),
            1
        );
    }
}

/// Every text that differs from a rule of the paper in one operator, name or summand.
fn scripted_edits() -> Vec<(RuleName, String)> {
    #[rustfmt::skip]
    const CHANGES: [(&str, &[&str]); 14] = [
        (" >= ", &[" > ", " == ", " <= ", " != ", " + 1 >= "]),
        (" > ", &[" >= ", " < ", " == ", " != ", " + 1 > ", " > 1 + "]),
        (" == ", &[" != ", " >= ", " <= ", " + 1 == "]),
        (" != ", &[" == ", " > ", " < ", " >= "]),
        (" and ", &[" or ", " and not "]),
        (" or ", &[" and "]),
        ("currentTerm", &["myLastLogTerm", "0"]),
        ("myLastLogIndex", &["commitIndex", "0"]),
        ("myLastLogTerm", &["currentTerm", "0"]),
        ("/ 2", &["/ 3", "/ 4", "- 1", "- 2"]),
        ("min", &["max"]),
        ("lastNewIndex", &["myLastLogIndex", "lastNewIndex + 1", "leaderCommit"]),
        ("leaderCommit", &["leaderCommit + 1", "myLastLogIndex"]),
        ("prevLogIndex", &["myLastLogIndex", "commitIndex", "prevLogIndex - 1", "prevLogIndex + 1"]),
    ];
    let mut edits = Vec::new();
    for rule in RuleName::ALL {
        let paper = rule.paper_text();
        for (old, replacements) in CHANGES {
            for (at, _) in paper.match_indices(old) {
                edits.extend(
                    replacements
                        .iter()
                        .map(|new| (rule, [&paper[..at], new, &paper[at + old.len()..]].concat())),
                );
            }
        }
    }
    edits.retain(|(rule, text)| Expression::parse(*rule, text).is_ok());
    edits
}

#[test]
fn strips_of_scripted_edits_are_true() {
    let edits = scripted_edits();
    assert!(edits.len() >= 100, "{}", edits.len());
    let mut strips = 0;
    for (seed, (rule, text)) in (0..).zip(edits) {
        if let Some(strip) = found(rule, &text, seed, 40_000) {
            assert_true(&strip);
            strips += 1;
        }
    }
    assert!(strips >= 50, "{strips}");
}

#[test]
fn summaries_of_runs_with_a_switch_off_are_true_and_name_their_violation() {
    let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../raft-sim/tests/runs");
    for file in std::fs::read_dir(directory).unwrap() {
        let recording =
            Recording::from_json(&std::fs::read_to_string(file.unwrap().path()).unwrap()).unwrap();
        let run = played(&recording);
        let strip = Strip::of(&run);
        assert_eq!(
            false_claims(&strip, &recording, None),
            [""; 0],
            "{:?}",
            strip.rules
        );
        assert_eq!(
            strip.title.contains("violates"),
            !run.timeline().broken.is_empty(),
            "{}",
            strip.title
        );
    }
}

fn played(recording: &Recording) -> Run {
    let mut run = Run::open(recording).unwrap();
    while !run.is_at_end() && run.step_event() {}
    run
}

#[test]
fn summaries_of_seeded_runs_are_true_wherever_the_visitor_is() {
    for seed in sweep::sample(0..200) {
        let mut run = played(&raft_sim::generate::recording(seed));
        run.seek(Instant(run.end().0 / 4 * (seed % 5)));
        let strip = Strip::of(&run);
        assert!((1..=PANELS_MAX).contains(&strip.panels.len()));
        assert_eq!(
            false_claims(&strip, &run.recording(), None),
            [""; 0],
            "seed {seed}"
        );
    }
}

#[test]
fn summary_keeps_faults_and_members_and_sums_up_writes() {
    let mut lab = crate::Lab::new(Settings::plain(), 7, crate::playback::clock::Speed::AUTO).unwrap();
    let act = |lab: &mut crate::Lab, action| {
        assert!(lab.act(action));
        for _ in 0..3 {
            lab.advance_to(lab.now().plus(Micros::from_millis(300)));
            assert!(client::submit(
                lab,
                "add x 1",
                raft_narration::topology::recipient::Recipient::Leader
            ));
        }
    };
    let change = |lab: &crate::Lab, step| Action::ChangeMembers {
        node: lab.cluster().leader().unwrap(),
        change: Change::one(step),
    };
    for node in [6, 7].map(NodeId) {
        act(&mut lab, Action::AddNode);
        let admission = change(&lab, Step::AddVoter(node));
        act(&mut lab, admission);
    }
    let leader = lab.cluster().leader().unwrap();
    act(&mut lab, Action::Stop { node: leader });
    let removal = change(&lab, Step::Remove(leader));
    act(&mut lab, removal);
    let strip = Strip::of(lab.run());
    let (told, name) = (text(&strip).concat(), raft_sim::letter(leader));
    for words in [
        "F is added",
        "G is added",
        &format!("{name} stops"),
        &format!("remove {name}"),
        "sent 11 commands",
    ] {
        assert!(
            told.contains(words) && !told.contains("left out"),
            "{words}: {told}"
        );
    }
    let rows = &strip.panels.last().unwrap().logs.rows;
    let outside = Vec::from_iter(
        rows.iter()
            .filter(|row| !row.is_member)
            .map(|row| (row.node, &row.labels[0][..])),
    );
    assert_eq!(outside, [(leader, "removed")]);
    assert_eq!(false_claims(&strip, &lab.recording(), None), [""; 0]);
}

#[test]
fn framed_panel_speaks_of_the_clause_that_was_changed() {
    for (rule, old, new, words, other) in [
        (RuleName::Accept, ">=", ">", "> currentTerm", "logs match"),
        (
            RuleName::Accept,
            ">= currentTerm and log[prevLogIndex].term == prevLogTerm",
            "> currentTerm",
            "is not older than",
            "logs match",
        ),
        (RuleName::Vote, "term >=", "term >", "is not older than", "log"),
        (
            RuleName::Accept,
            "term >=",
            "entries == 0 and term >=",
            "entries 2 == 0 is false",
            "logs match",
        ),
    ] {
        let strip = found(rule, &rule.paper_text().replacen(old, new, 1), 0, 200_000).unwrap();
        let why = &strip
            .panels
            .iter()
            .find(|panel| panel.frame.is_some())
            .unwrap()
            .why;
        assert!(
            why.contains(words) && why.contains("In your rule") && !why.contains(other),
            "{why}"
        );
    }
}

#[test]
fn summary_of_a_long_run_folds_the_logs_and_shows_the_latest_leaders() {
    let mut run = Run::new(Settings::plain().for_traffic(), 7).unwrap();
    run.act(Action::KeepWriting {
        pause: Micros::from_millis(1),
    })
    .unwrap();
    let mut stopped: Option<NodeId> = None;
    for second in 1..=12 {
        run.advance_to(Instant(second * 1_000_000));
        let restart = stopped.take().map(|node| Action::Restart { node });
        stopped = run.cluster().leader();
        for action in restart
            .into_iter()
            .chain(stopped.map(|node| Action::Stop { node }))
        {
            run.act(action).unwrap();
        }
    }
    let strip = Strip::of(&run);
    assert_eq!(
        (strip.panels.len(), strip.omitted),
        (8, run.timeline().reigns.len() - 8)
    );
    let longest = run.cluster().node(stopped.unwrap()).unwrap().status.last.index.0;
    let columns = &strip.panels[7].logs.columns;
    assert!(
        longest > 100 && columns.len() <= 6 && columns.last() == Some(&(longest, longest)),
        "{columns:?}"
    );
    assert_eq!(false_claims(&strip, &run.recording(), None), [""; 0]);
}
