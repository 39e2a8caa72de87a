//! Sweeps of the judge over runs in which a rule is rewritten, or a switch is off.
//!
//! `RAFTARIUM_VISITS` sets the number of visits of the ignored test. With `--no-capture`, `RAFTARIUM_VISIT=SEED` prints the
//! captions of one.

use super::judge::{self, tally::Tally};
use crate::Lab;
use crate::actions::client;
use crate::modes::opening::tests::visit::{Visit, number_in};
use crate::narration::tests::strip::prepared::REFUTED;
use crate::playback::clock::Speed;
use raft_narration::conditions::variant::Variant;
use raft_narration::conditions::{default_run, edit_action};
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::Feed;
use raft_narration::story::rules::prepared::{PREPARED_EDITS, PreparedEdit};
use raft_narration::story::why::{Question, Why};
use raft_sim::edits::{Expression, RuleName};
use raft_sim::mutants::Mutant;
use raft_sim::{Index, Observed, Recording, Run, Settings};

/// Enough for every edit and every switch.
const VISITS: u64 = 300;

/// Visits in which a second entry is committed at an index, or nodes campaign in a term that has a leader.
const RARE_FIGURE_2_VISITS: [u64; 2] = [118, 388];

/// Returns the prepared edits, and every text that differs from the paper's in one operator or by one in a value.
fn scripted_edits() -> Vec<Expression> {
    const ALIKE: [&[&str]; 3] = [
        &[">", ">=", "==", "!=", "<", "<="],
        &["and", "or"],
        &["min", "max"],
    ];
    let mut edits: Vec<_> = PREPARED_EDITS.iter().map(expression).collect();
    let token = regex_lite::Regex::new(r"log\[\w+\]\.term|[\w.]+|[<>=!]+").unwrap();
    for rule in RuleName::ALL {
        let paper = rule.paper_text();
        let mut texts = vec!["true".to_owned(), "false".to_owned()];
        for found in token.find_iter(paper) {
            let old = found.as_str();
            let others = match ALIKE.iter().find(|alike| alike.contains(&old)) {
                Some(alike) => alike.iter().map(|&new| new.to_owned()).collect(),
                None => vec![format!("({old} + 1)"), format!("({old} - 1)")],
            };
            let (before, after) = (&paper[..found.start()], &paper[found.end()..]);
            texts.extend(others.iter().map(|new| format!("{before}{new}{after}")));
        }
        texts.retain(|text| text != paper);
        edits.extend(texts.iter().filter_map(|text| Expression::parse(rule, text).ok()));
    }
    edits
}

fn expression(edit: &PreparedEdit) -> Expression {
    Expression::parse(edit.rule, &edit.text()).unwrap()
}

/// Consecutive seeds take the edits and then the switches in turn. Returns the name of the visit, and its findings.
fn visit(seed: u64, edits: &[Expression], variant: Variant, prints: bool) -> (String, Vec<String>) {
    let mut visit = Visit::new(seed, prints);
    let mut settings = match visit.below(3) {
        0 => Settings::plain().for_traffic(),
        _ => default_run::settings(),
    };
    settings.nodes = 3 + u32::try_from(visit.below(3)).unwrap();
    let turn = usize::try_from(seed).unwrap() % (edits.len() + Mutant::ALL.len());
    let name = if let Some(edit) = edits.get(turn) {
        edit.rule().name()
    } else {
        let switch = &Mutant::ALL[turn - edits.len()];
        switch.switch_off(&mut settings);
        switch.name
    };
    let run = variant.start(settings, visit.below(1 << 32), None);
    visit.lab = Lab::with(run.unwrap(), Speed::AUTO);
    visit.lab.act_all(edits.get(turn).map(edit_action));
    client::set_writing(&mut visit.lab, true);
    let mut findings = visit.play(true);
    // A broken Raft can have more news than anybody can read.
    findings.retain(|finding| finding.contains(" claim: "));
    (format!("{seed} {name}"), findings)
}

/// Judges the story's caption after every event.
fn replay(recording: &Recording) -> Vec<String> {
    let (mut run, mut feed) = (Run::open(recording).unwrap(), Feed::default());
    let mut findings = Vec::new();
    while run.step_event() && run.cluster().now() <= recording.end.at {
        feed.follow(run.cluster());
        findings.extend(judge::findings(&Caption::of(run.cluster(), &feed), run.cluster()));
    }
    findings
}

fn judge_visits(seeds: impl Iterator<Item = u64>, variant: Variant) {
    let (edits, only) = (scripted_edits(), number_in("RAFTARIUM_VISIT"));
    println!("{} edits, {} switches", edits.len(), Mutant::ALL.len());
    assert!(edits.len() >= 100 && (edits.len() + Mutant::ALL.len()) as u64 <= VISITS);
    let seeds = only.map_or_else(|| seeds.collect(), |seed| vec![seed]);
    let mut tally = Tally::default();
    for seed in seeds {
        let (name, findings) = visit(seed, &edits, variant, only.is_some());
        tally.add(&name, findings);
    }
    tally.assert_empty();
}

#[test]
fn captions_are_true_in_visits_with_each_prepared_edit() {
    judge_visits(0..PREPARED_EDITS.len() as u64, Variant::WithExtensions);
}

#[test]
fn captions_are_true_in_visits_with_each_prepared_edit_and_figure_2_only() {
    let count = number_in("RAFTARIUM_VISITS").unwrap_or(PREPARED_EDITS.len() as u64);
    judge_visits((0..count).chain(RARE_FIGURE_2_VISITS), Variant::Figure2Only);
}

#[test]
#[ignore = "needs over a minute"]
fn captions_are_true_in_visits_with_each_edit_and_each_switch() {
    judge_visits(
        0..number_in("RAFTARIUM_VISITS").unwrap_or(VISITS),
        Variant::WithExtensions,
    );
}

#[test]
fn captions_are_true_in_the_runs_that_refute_the_prepared_edits() {
    let mut tally = Tally::default();
    for (question, recording) in REFUTED.iter() {
        tally.add(question, replay(recording));
    }
    tally.assert_empty();
}

#[test]
fn captions_are_true_in_the_stored_runs() {
    let mut tally = Tally::default();
    for file in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../raft-sim/tests/runs")).unwrap() {
        let file = file.unwrap();
        let recording = Recording::from_json(&std::fs::read_to_string(file.path()).unwrap()).unwrap();
        tally.add(&file.file_name().to_string_lossy(), replay(&recording));
    }
    tally.assert_empty();
}

#[test]
fn why_marks_the_papers_rule_and_names_no_quorum_if_a_switch_is_off() {
    let mut settings = Settings::plain();
    settings.rules.commit_needs_majority = false;
    let mut run = Run::new(settings, 7).unwrap();
    let mut bound = sweep::Bound::new(10_000, "a leader");
    while run.cluster().leader().is_none() {
        bound.count();
        run.step_event();
    }
    let leader = run.cluster().leader().unwrap();
    let why = Why::of(run.cluster(), Question::Entry(leader, Index(1)));
    assert!(why.rule.starts_with("By the paper’s rules: "), "{why:?}");
    assert!(why.numbers[0].starts_with("Disks that store it"), "{why:?}");
    assert!(!why.numbers[0].contains("Needed"), "{why:?}");
}
