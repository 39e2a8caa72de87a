//! Tests that play the cards as a user does, and compare each step with what it claims.

use super::script::Beat;
use super::*;
use crate::i18n::Language;
use crate::lab::clock::Speed;
use raft_lessons::{Guide, NodeNames, Progress};
use raft_sim::{Invariant, Observed, Settings, letter};

pub(crate) fn cards() -> Vec<Rc<Card>> {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/gallery/cards.txt");
    Card::read_all(&std::fs::read_to_string(file).unwrap()).unwrap_or_else(|error| panic!("{error}"))
}

fn opened(card: &Rc<Card>, step: usize) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.begin_card(Rc::clone(card), step);
    lab
}

fn guide(lab: &Lab) -> &Guide {
    match lab.followed() {
        Some(OpenLesson::Tour { guide, .. }) => guide,
        _ => panic!("no card is open"),
    }
}

/// The time, the nodes and the violations, for the message of a failed test.
fn state(lab: &Lab) -> String {
    let cluster = lab.cluster();
    let nodes = cluster
        .node_ids()
        .filter_map(|node| cluster.node(node))
        .map(|node| {
            let status = &node.status;
            let (term, last, commit) = (status.term.0, status.last.index.0, status.commit.0);
            format!("{} {:?} t{term} {commit}/{last}", letter(node.id), status.role)
        });
    let invariants: Vec<Invariant> = cluster
        .violations()
        .map(|(_, broken)| broken.invariant())
        .collect();
    format!(
        "{} {} {invariants:?}",
        lab.now(),
        nodes.collect::<Vec<_>>().join(", ")
    )
}

#[test]
fn every_step_ends_in_the_state_that_it_claims() {
    let mut wrong = Vec::new();
    for card in cards() {
        if let Err(error) = card.chapters() {
            wrong.push(error);
            continue;
        }
        let mut lab = opened(&card, 0);
        for (number, beats) in card.steps.iter().enumerate() {
            assert_eq!(guide(&lab).current(), number, "{}", card.name);
            let since = (lab.cluster().journal().end(), lab.now());
            if guide(&lab).progress() == Progress::Waits {
                lab.go_on();
            }
            let stop = guide(&lab).stop();
            let place = format!("{}/{} at {}", card.name, stop.name, state(&lab));
            println!("{place}");
            let claims = beats.iter().filter_map(|beat| match beat {
                Beat::Check(claim) => Some(claim),
                _ => None,
            });
            assert!(claims.clone().count() > 0, "{place} claims nothing");
            let fails = claims.filter(|claim| !claim.is_met(lab.cluster(), since, &NodeNames::default()));
            wrong.extend(fails.map(|claim| format!("{place}: not {claim}")));
            if stop.predict.is_some() && guide(&lab).answer(&lab.run).is_none() {
                wrong.push(format!("{place}: no answer is right"));
            }
            if guide(&lab).is_last() && lab.cluster().violations().next().is_some() {
                wrong.push(format!("{place}: the rule is on"));
            }
            assert_eq!(lab.go_on(), number + 1 == card.steps.len(), "{place}");
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn invariant_of_the_card_is_violated_when_the_bet_is_decided() {
    let mut wrong = Vec::new();
    for card in cards() {
        let mut lab = opened(&card, card.steps.len() - 2);
        if guide(&lab).progress() == Progress::Waits {
            lab.go_on();
        }
        let violated: Vec<Invariant> = lab
            .cluster()
            .violations()
            .map(|(_, broken)| broken.invariant())
            .collect();
        if !card
            .breaks
            .map_or(violated.is_empty(), |named| violated.contains(&named))
        {
            wrong.push(format!("{} at {}", card.name, state(&lab)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn stage_marks_no_violation_before_the_second_vote() {
    let cards = cards();
    let card = cards.iter().find(|card| card.name == "forgotten-vote").unwrap();
    let lab = opened(card, 3);
    assert!(lab.cluster().violations().next().is_some());
    assert_eq!(crate::lab::last_broken(&lab.run), None);
}

#[test]
fn every_card_has_four_or_five_steps_one_bet_and_short_texts_in_both_languages() {
    for card in cards() {
        let stops = &card.chapter.stops;
        assert!((4..=5).contains(&stops.len()), "{}", card.name);
        let bets = stops.iter().filter_map(|stop| stop.predict.as_ref());
        assert_eq!(bets.clone().count(), 1, "{}", card.name);
        let says = stops.iter().flat_map(|stop| [stop.says(false), stop.says(true)]);
        let asks = bets.flat_map(|bet| bet.answers.iter().map(|(text, _)| text).chain([&bet.question]));
        let notes = stops
            .iter()
            .flat_map(raft_lessons::Stop::notes)
            .map(|note| &note.text);
        for text in says
            .chain(notes)
            .chain(asks)
            .chain([&card.chapter.title, &card.chapter.summary])
        {
            for (language, most) in [(Language::English, 110), (Language::German, 125)] {
                let plain = text.plain(language);
                assert!(text.has(language) && plain.chars().count() <= most, "{plain}");
            }
        }
    }
}

#[test]
fn back_from_the_last_step_returns_to_the_run_without_the_rule() {
    let card = &cards()[0];
    let broken = card.recording().unwrap();
    let mut lab = opened(card, card.steps.len() - 1);
    assert_ne!(lab.cluster().settings(), &broken.settings);
    lab.go_back();
    assert_eq!(guide(&lab).current(), card.steps.len() - 2);
    assert_eq!(lab.cluster().settings(), &broken.settings);
    assert_eq!(lab.card(), Some(card));
}

#[test]
fn closing_a_card_returns_to_the_run_of_the_lab() {
    let mut lab = opened(&cards()[0], 0);
    while !lab.go_on() {}
    lab.go_home();
    assert_eq!((lab.card(), lab.cluster().settings()), (None, &Settings::plain()));
}

#[test]
fn comparing_closes_the_card_and_shows_both_runs() {
    let card = &cards()[0];
    let mut lab = opened(card, 2);
    lab.compare_card(card);
    assert!(!lab.visits() && lab.compare.is_some());
}

#[test]
fn file_that_is_not_a_list_of_cards_is_rejected() {
    for text in ["", "<html>", "\ncard: a\n", "\ncard: a\ndo: stop A\n"] {
        assert!(Card::read_all(text).is_err(), "{text}");
    }
}
