//! Tests of the steps in the runs of lessons and scenes.

use super::{Judge, judge_run, text};
use crate::Lab;
use crate::modes::card::tests::cards;
use crate::modes::chapter::tour;
use crate::playback::clock::Speed;
use crate::scenes::Scene;
use raft_narration::story::step::neighbour;
use raft_sim::{Direction, Micros, Run, Settings};

fn new_lab() -> Lab {
    Lab::new(Settings::plain(), 7, Speed::default()).unwrap()
}

/// Returns the run of a chapter, from its start until shortly after its last stop has begun.
fn run_of_chapter(name: &str) -> Run {
    let (number, _) = tour::find(name, None).unwrap();
    let chapter = tour::chapter(number).unwrap();
    let last = chapter.stops.len() - 1;
    let mut lab = new_lab();
    lab.begin_chapter(chapter, Some(number), last);
    let mut run = lab.run().clone();
    run.advance_to(run.end().plus(Micros::from_millis(300)));
    Run::open(&run.recording()).unwrap()
}

fn texts(mut run: Run) -> Vec<String> {
    let end = run.end();
    let mut texts = Vec::new();
    while let Some((turn, step)) = neighbour(&run, Direction::Forth).filter(|(_, step)| step.at <= end) {
        run.go_to(turn.to);
        texts.push(text(&step));
    }
    texts
}

/// Asserts that one step has all these parts.
fn assert_has(steps: &[String], parts: &[&str]) {
    let similar = Vec::from_iter(steps.iter().filter(|step| step.contains(parts[0])).cloned());
    let has_all = |step: &String| parts.iter().all(|part| step.contains(part));
    assert!(similar.iter().any(has_all), "{parts:?}\n{}", similar.join("\n\n"));
}

#[test]
fn steps_of_the_tour_satisfy_the_judge() {
    for chapter in (0..).map_while(tour::chapter) {
        judge_run(
            &mut run_of_chapter(&chapter.name),
            &mut Judge::default(),
            &chapter.name,
        );
    }
}

#[test]
fn partition_shows_both_rules_about_terms_and_the_lost_write() {
    let steps = texts(run_of_chapter("partition"));
    assert_has(
        &steps,
        &[
            "votes for C in term 2. The new term 2 has cleared its vote",
            "checks: New term: follow, clear the vote | 2 > 1",
            "votedFor A \u{2192} none \u{2192} C",
        ],
    );
    assert_has(
        &steps,
        &[
            "C refuses A as leader",
            "checks: Accept entries | 1 >= 2 | 0 == 0\nthen: replies to A: term 2, success false",
        ],
    );
    assert_has(&steps, &["then: tells the client that x=1 was overwritten"]);
}

#[test]
fn joint_commit_shows_two_counts() {
    assert_has(
        &texts(run_of_chapter("members")),
        &[
            "B commits ABC\u{2192}BCD",
            "2 of 3 old voters and 2 of 3 new voters: a majority of each.",
            "checks: Commit as leader, for N = 3 | 2 > 3 / 2 | 2 > 3 / 2 | 1 == 1",
            "a majority of the old voters (A, B and C) and a majority of the new (B, C and D)",
        ],
    );
}

#[test]
fn leader_that_lacks_the_entries_is_said_to_send_a_snapshot() {
    assert_has(
        &texts(run_of_chapter("snapshots")),
        &[
            "sends B a snapshot",
            "success false",
            "then: sends InstallSnapshot to B",
        ],
    );
}

#[test]
fn card_names_its_switch_only_where_that_rule_is_asked() {
    let card = cards().into_iter().find(|card| card.name == "figure-8").unwrap();
    let mut lab = new_lab();
    let [broken, _] = card.chapters().unwrap();
    lab.begin_card(card, broken.stops.len() - 2);
    let steps = texts(Run::open(&lab.recording()).unwrap());
    assert_has(&steps, &["Switched off"]);
    for step in steps {
        assert_eq!(
            step.contains("Switched off"),
            step.contains("checks: Commit as leader"),
            "{step}"
        );
    }
}

#[test]
fn split_vote_spends_no_press_on_pre_votes() {
    let mut lab = new_lab();
    lab.show_opened_run(Scene::SplitVote.stage().unwrap().run, false);
    let steps = super::press_until(&mut lab, "becomes leader");
    for step in &steps {
        assert!(!text(step).contains("pre-vote"), "{}", text(step));
    }
    assert!(steps.len() <= 26, "{}", steps.len());
}
