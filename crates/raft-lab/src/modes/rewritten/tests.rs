//! Tests of the run that shows the harm of a rewritten rule.

use super::*;
use crate::Lab;
use crate::actions::rules::{edits_to_test, rewrite, set_switch};
use crate::narration::tests::strip::prepared::REFUTED;
use crate::playback::clock::Speed;
use raft_narration::conditions::deviations::Deviations;
use raft_narration::story::rules::prepared::PREPARED_EDITS;
use raft_sim::edits::{EditSearch, Expression, RuleName};
use raft_sim::mutants::Mutant;
use raft_sim::{NodeId, Settings};

const FRAME_MICROS: u64 = 50_000;

fn found(edit: &Expression, budget: u64) -> Option<Strip> {
    crate::narration::tests::strip::found(edit.rule(), edit.text(), 0, budget)
}

fn longest_log() -> Expression {
    Expression::parse(RuleName::Vote, &PREPARED_EDITS[2].text()).unwrap()
}

fn lab_with(strip: &Strip) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.change(|parts, _| Rewritten::open(parts, strip));
    lab
}

/// Plays to the harm. Returns the captions at which the run has waited, and the seconds that it has played.
fn watch(lab: &mut Lab) -> (Vec<Caption>, u64) {
    let (mut stops, mut frames) = (Vec::<Caption>::new(), 0);
    let mut bound = sweep::Bound::new(100, "the last stop");
    while stops.last().is_none_or(|stop| stop.waits) {
        bound.count();
        lab.play(true);
        while lab.playing() {
            lab.frame(FRAME_MICROS);
            frames += 1;
            assert!(frames < 6_000, "the run does not end");
        }
        stops.push(lab.caption());
    }
    (stops, frames * FRAME_MICROS / 1_000_000)
}

#[test]
fn longest_log_waits_at_each_panel_and_ends_at_the_lost_write() {
    let strip = found(&longest_log(), EditSearch::EVENTS).unwrap();
    let mut lab = lab_with(&strip);
    let (stops, seconds) = watch(&mut lab);
    let (last, earlier) = stops.split_last().unwrap();
    assert_eq!(stops.len(), strip.panels.len());
    for (stop, panel) in earlier.iter().zip(&strip.panels) {
        assert!(
            stop.says == panel.says || stop.why.starts_with(&panel.says),
            "{stop:?}"
        );
    }
    assert!(
        (stops.iter()).any(|stop| stop.why.contains("ends in an older term") && stop.explained.is_some()),
        "{stops:?}"
    );
    assert!(last.says.starts_with("Your Raft loses a confirmed write: "));
    assert!(lab.changed_rules()[0].contains(", your rule: "));
    assert!(seconds <= 75, "{seconds}");
    assert!(lab.focus().notes[0].text.ends_with(" is lost"));
    let titles: Vec<_> = lab.feed().story.iter().map(|line| line.title()).collect();
    let tells = |words| titles.iter().any(|title| title.contains(words));
    assert!(
        tells("has overwritten a committed entry") && !tells("has repaired"),
        "{titles:?}"
    );

    let mut opened = Lab::new(Settings::plain(), 1, Speed::AUTO).unwrap();
    opened.open(&lab.recording()).unwrap();
    assert_eq!(watch(&mut opened).0, stops, "a link tells the same");

    lab.act(Action::Pause {
        node: lab.cluster().leader().unwrap(),
    });
    assert!(lab.modes().rewritten.strip(lab.history()).is_none());
}

#[test]
fn edit_in_a_harmed_run_or_beside_a_switch_starts_anew() {
    let half = Expression::parse(RuleName::Win, "2 * votes >= nodes").unwrap();
    let mut lab = lab_with(&found(&half, 100_000).unwrap());
    watch(&mut lab);
    rewrite(&mut lab, &longest_log());
    assert_eq!(
        (lab.cluster().edits().count(), lab.cluster().violations().count()),
        (2, 0)
    );

    let mut settings = Settings::plain();
    settings.rules.one_vote_per_term = false;
    let mut lab = Lab::new(settings, 7, Speed::AUTO).unwrap();
    rewrite(&mut lab, &half);
    assert!(lab.cluster().edits().eq([&half]));
    lab.act(Action::Stop { node: NodeId(1) });
    lab.begin(Settings::plain(), 8);
    assert!(lab.cluster().edits().eq([&half]), "another seed keeps the rule");
}

#[test]
fn run_of_each_harmful_prepared_edit_ends_with_its_verdict_within_two_minutes() {
    for (question, recording) in REFUTED.iter() {
        let strip = Strip::of_harm(recording).expect(question);
        let (stops, seconds) = watch(&mut lab_with(&strip));
        assert!(
            stops.last().unwrap().says.starts_with("Your Raft") && seconds <= 120,
            "{seconds} {stops:?}"
        );
    }
}

#[test]
fn edit_turns_every_switch_on_again() {
    for switch in Mutant::ALL {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
        set_switch(&mut lab, switch, false);
        assert_eq!(Deviations::of(lab.cluster()).switches, [switch]);
        rewrite(&mut lab, &longest_log());
        assert!(lab.notice().unwrap().text.contains("all switches on again"));
        let Deviations { switches, edits } = Deviations::of(lab.cluster());
        assert_eq!(
            (switches, edits),
            (vec![], vec![longest_log()]),
            "{}",
            switch.name
        );
    }
}

/// Links of earlier versions can have both.
#[test]
fn edit_is_not_blamed_or_tested_while_a_switch_of_the_host_is_off() {
    let mut recording = found(&longest_log(), EditSearch::EVENTS)
        .unwrap()
        .recording()
        .cloned()
        .unwrap();
    let switch = Mutant::named("snapshot_has_sessions").unwrap();
    switch.switch_off(&mut recording.settings);
    assert!(Harm::of(&recording).is_some());
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.open(&recording).unwrap();
    lab.advance_to(recording.end.at);
    assert_eq!(lab.modes().rewritten.strip(lab.history()), None);
    assert_eq!(edits_to_test(&mut lab), [longest_log()]);
    let Deviations { switches, edits } = Deviations::of(lab.cluster());
    assert_eq!((switches, edits), (vec![], vec![longest_log()]));
}

#[test]
fn only_the_strip_tells_the_run_and_it_names_no_voter_beside_another() {
    let strip = found(&longest_log(), EditSearch::EVENTS).unwrap();
    let mut lab = lab_with(&strip);
    for panel in &strip.panels {
        lab.play(true);
        let mut bound = sweep::Bound::new(6_000, "the next stop");
        while lab.playing() {
            bound.count();
            let Caption { says, why, waits, .. } = lab.caption();
            assert!(waits || says == panel.says || why == panel.says, "{says} {why}");
            lab.frame(FRAME_MICROS);
        }
    }
    let framed = strip.panels.iter().find(|panel| panel.frame.is_some());
    assert_eq!(framed.unwrap().says, "C votes for B. B wins term 3.");
}
