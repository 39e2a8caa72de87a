//! Tests that play the cards as a user does, and compare each step with what it claims.

use super::*;
use crate::Lab;
use crate::playback::clock::Speed;
use raft_lessons::{Guide, NodeNames, Piece, Sign};
use raft_narration::i18n::Language;
use raft_narration::story::rules::switches::card_of;
use raft_sim::mutants::Mutant;
use raft_sim::raft::RoleReason;
use raft_sim::{Event, EventId, EventKind, Invariant, Observed, Settings, letter};
use std::collections::BTreeSet;

fn file() -> String {
    std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/cards.txt")).unwrap()
}

pub(crate) fn cards() -> Vec<Rc<Card>> {
    let cards = Card::parse_all(&file()).unwrap_or_else(|error| panic!("{error}"));
    cards.into_iter().map(Rc::new).collect()
}

fn opened(card: &Rc<Card>, step: usize) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.begin_card(Rc::clone(card), step);
    lab
}

fn guide(lab: &Lab) -> &Guide {
    lab.modes().chapter().expect("a card is open").guide()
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

/// The steps of the first release, whose addresses must keep working.
const RELEASED_STEPS: [(&str, &str); 6] = [
    (
        "double-vote half-is-enough lease-and-drift no-previous no-start-entry",
        "fault loss",
    ),
    (
        "commit-unverified cut-too-much lying-disk no-joint reply-too-early",
        "commit fault loss",
    ),
    (
        "retry-twice stale-candidate stale-read wiped-disk",
        "commit fault loss",
    ),
    ("figure-8 single-server-bug", "apart fault loss"),
    ("forgotten-vote", "vote fault loss"),
    ("no-pre-vote", "fault return catch-up"),
];

fn named(name: &str) -> Rc<Card> {
    let found = cards().into_iter().find(|card| card.name == name);
    found.unwrap_or_else(|| panic!("there is no card {name}"))
}

/// Plays the current step event by event, and calls `visit` at its first moment and after each event.
fn watch(lab: &mut Lab, mut visit: impl FnMut(&Lab)) {
    lab.change(|parts, modes| modes.current_mut(&parts.history).after_jump(parts));
    visit(lab);
    let mut bound = sweep::Bound::new(100_000, format!("the end of {}", guide(lab).stop().name));
    while guide(lab).progress() != Progress::Done {
        bound.count();
        let before = lab.run().place();
        lab.step();
        assert_ne!(lab.run().place(), before);
        visit(lab);
    }
}

#[test]
fn every_sentence_is_true_for_as_long_as_it_is_shown() {
    let mut wrong = Vec::new();
    for card in cards() {
        if let Err(error) = card.chapters() {
            wrong.push(error.to_string());
            continue;
        }
        let mut lab = opened(&card, 0);
        for (number, stop) in card.chapter.stops.iter().enumerate() {
            let case = format!("{}/{}", card.name, stop.name);
            assert_eq!(guide(&lab).current(), number, "{case}");
            assert!(stop.done.is_none(), "{case} replaces its sentence");
            assert!(!stop.claims.is_empty(), "{case} claims nothing");
            let has_always = stop.claims.iter().any(|claim| claim.is_always);
            assert!(number < card.bet || has_always, "{case} has no `always`");
            let mut first = None;
            watch(&mut lab, |lab| {
                if let Some(claim) = guide(lab).false_claim(lab.run()) {
                    first.get_or_insert_with(|| format!("{case} at {}: not {}", state(lab), claim.condition));
                }
            });
            wrong.extend(first);
            if guide(&lab).is_last() && lab.cluster().violations().next().is_some() {
                wrong.push(format!("{case}: the rule is on"));
            }
            assert_eq!(lab.go_on(), number + 1 == card.chapter.stops.len(), "{case}");
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The indices of the steps that ask.
fn bets(card: &Card) -> Vec<usize> {
    let stops = &card.chapter.stops;
    (0..stops.len())
        .filter(|step| stops[*step].predict.is_some())
        .collect()
}

#[test]
fn every_bet_has_one_right_answer_and_no_button_is_right_in_half_of_them() {
    let mut right = [0; 3];
    for card in cards() {
        for bet in bets(&card) {
            let mut lab = opened(&card, bet);
            let since = (lab.cluster().journal().end(), lab.now());
            lab.go_on();
            let answers = guide(&lab).stop().predict.iter().flat_map(|bet| &bet.answers);
            let true_answers =
                answers.filter(|(_, answer)| answer.is_met(lab.cluster(), since, &NodeNames::default()));
            assert_eq!(true_answers.count(), 1, "{} at {}", card.name, state(&lab));
            right[guide(&lab).answer(lab.run()).unwrap()] += 1;
        }
    }
    let all: usize = right.iter().sum();
    assert!(right.iter().all(|count| 2 * count < all), "{right:?}");
}

#[test]
fn a_third_of_the_cards_have_a_bet_that_ends_without_damage() {
    let ends_well = |card: &&Rc<Card>| {
        let mut lab = opened(card, bets(card)[0]);
        lab.go_on();
        lab.modes().card().unwrap().loss().is_none() && lab.cluster().violations().next().is_none()
    };
    let cards = cards();
    let names: Vec<_> = cards.iter().filter(ends_well).map(|card| &card.name).collect();
    assert!(3 * names.len() >= cards.len(), "{names:?}");
}

#[test]
fn copies_are_counted_only_in_steps_about_a_write_or_a_commit() {
    let counts = |card: &Rc<Card>, step| !opened(card, step).focus().hides(Sign::Counts);
    for card in cards() {
        for (step, stop) in card.chapter.stops.iter().enumerate() {
            let notes = stop.notes.iter().map(|note| &note.text);
            let texts: String = notes
                .chain([&stop.caption])
                .map(|text| text.plain(Language::English))
                .collect();
            let is_about = ["commit", "writes", "sends"]
                .iter()
                .any(|word| texts.contains(word));
            assert!(is_about || !counts(&card, step), "{}/{}", card.name, stop.name);
        }
    }
    assert!(counts(&named("stale-candidate"), 1));
}

#[test]
fn stage_shows_no_damage_until_the_bet_is_decided_and_then_for_one_more_step() {
    for card in cards() {
        let mut lab = opened(&card, 0);
        for step in 0..card.chapter.stops.len() {
            watch(&mut lab, |lab| {
                let is_over = guide(lab).progress() == Progress::Done;
                let is_climax = step == card.bet && is_over || step == card.bet + 1;
                let has_loss = lab.focus().notes.iter().any(|note| note.is_loss);
                assert_eq!(has_loss, is_climax, "{} {step}", card.name);
                let is_open = step <= card.bet && !is_climax;
                assert_eq!(
                    lab.modes().card().is_some_and(OpenCard::has_open_bet),
                    is_open,
                    "{} {step}",
                    card.name
                );
            });
            lab.go_on();
        }
    }
}

#[test]
fn released_addresses_of_steps_still_open_them() {
    for (names, steps) in RELEASED_STEPS {
        for card in names.split(' ').map(named) {
            for step in steps.split(' ').chain(["rule", "rule-on"]) {
                let lab = opened(&card, card.step(step).unwrap_or(0));
                assert_eq!(guide(&lab).stop().name, step, "{}", card.name);
            }
        }
    }
}

#[test]
fn invariant_of_the_card_is_violated_when_the_bet_is_decided() {
    let mut wrong = Vec::new();
    for card in cards() {
        let mut lab = opened(&card, card.bet);
        lab.go_on();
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
    let lab = opened(&named("forgotten-vote"), 3);
    assert!(lab.cluster().violations().next().is_some());
    assert_eq!(crate::narration::violation::last_broken(lab.run()), None);
}

#[test]
fn every_card_has_five_to_eight_steps_one_or_two_bets_and_short_texts_in_both_languages() {
    for card in cards() {
        let stops = &card.chapter.stops;
        assert!((5..=8).contains(&stops.len()), "{}", card.name);
        assert!(
            card.chapter.summary.plain(Language::English).ends_with('?'),
            "{} asks nothing",
            card.name
        );
        assert!(
            [Language::English, Language::German]
                .into_iter()
                .all(|language| card.loss.text.written(language).chars().count() <= 24),
            "{}",
            card.name
        );
        let bets = stops.iter().filter_map(|stop| stop.predict.as_ref());
        assert!((1..=2).contains(&bets.clone().count()), "{}", card.name);
        let says = stops.iter().map(|stop| &stop.caption);
        let asks = bets.flat_map(|bet| bet.answers.iter().map(|(text, _)| text).chain([&bet.question]));
        let notes = stops.iter().flat_map(|stop| &stop.notes).map(|note| &note.text);
        for text in says
            .chain(notes)
            .chain(asks)
            .chain([&card.chapter.title, &card.chapter.summary])
        {
            for (language, max) in [(Language::English, 110), (Language::German, 125)] {
                let plain = text.plain(language);
                assert!(plain.chars().count() <= max, "{plain}");
            }
        }
    }
}

#[test]
fn first_sentence_says_the_rule_and_then_what_happens_instead() {
    for card in cards().iter().filter(|card| card.off != DisabledRule::PreVote) {
        for (language, rule, now) in [
            (Language::English, "The rule: ", ". Now "),
            (Language::German, "Die Regel: ", ". Jetzt "),
        ] {
            let caption = &card.chapter.stops[0].caption;
            let first = caption.plain(language);
            let has_both = first.starts_with(rule) && first.contains(now);
            assert!(has_both || !caption.has(language), "{first}");
        }
    }
}

/// German has no word "A", so its text also says how many names the English one has.
#[test]
fn every_name_of_a_node_is_marked_in_cards_and_chapters() {
    let is_name = |word: &&str| word.len() == 1 && ("A"..="K").contains(word);
    let chapters = (0..).map_while(crate::modes::chapter::tour::chapter);
    for chapter in chapters.chain(cards().iter().map(|card| card.chapter.clone())) {
        for stop in &chapter.stops {
            let tasks =
                (stop.exercise.iter()).flat_map(|exercise| exercise.hint.iter().chain([&exercise.task]));
            let questions = stop.predict.iter().map(|bet| &bet.question);
            for text in tasks.chain(questions).chain([&stop.caption]) {
                let names = |language, is_marked| {
                    let pieces = text.pieces_and_nouns(language).into_iter();
                    let words = pieces.flat_map(|piece| match piece {
                        (Piece::Plain(text), is_noun) if is_noun == is_marked => {
                            text.split(|char: char| !char.is_alphanumeric()).collect()
                        }
                        _ => Vec::new(),
                    });
                    BTreeSet::from_iter(words.filter(is_name))
                };
                let english = text.written(Language::English);
                let is_translated = text.has(Language::German);
                assert!(
                    !is_translated || names(Language::German, false).is_empty(),
                    "{english}"
                );
                assert_eq!(
                    names(Language::English, true),
                    names(Language::German, true),
                    "{english}"
                );
                let without_articles =
                    (ARTICLES.iter()).fold(english.to_owned(), |rest, article| rest.replace(article, ""));
                let mut words = without_articles.split(|char: char| !char.is_alphanumeric() && char != '@');
                assert!(
                    !words.any(|word| is_name(&word)),
                    "write a node as [@A], or add the article to ARTICLES: {english}"
                );
            }
        }
    }
}

/// Where "A" is no name.
#[rustfmt::skip]
const ARTICLES: [&str; 9] = [
    "A [", "A node", "A leader", "A follower", "A candidate", "A majority", "A new ", "A restart ", "A committed write",
];

/// Students meet these cards through `raftarium check`, with the Raft of figure 2.
#[test]
fn card_that_goes_beyond_figure_2_says_what_happens_in_the_paper() {
    let mut silent = Vec::new();
    for card in cards() {
        let mut lab = opened(&card, card.chapter.stops.len() - 2);
        watch(&mut lab, |_| {});
        let cluster = lab.cluster();
        let is_beyond = cluster.journal().since(EventId(0)).any(|record| {
            matches!(
                record.what,
                EventKind::Node(Event::RoleChanged {
                    why: RoleReason::LostElection { .. },
                    ..
                })
            )
        });
        let mut texts = (card.chapter.stops.iter().map(|stop| &stop.caption)).chain([&card.why]);
        let is_said = texts.any(|text| text.plain(Language::English).contains("the paper"));
        if (is_beyond || cluster.settings().pre_vote) && !is_said {
            silent.push(card.name.clone());
        }
    }
    assert!(silent.is_empty(), "{silent:?}");
}

#[test]
fn late_confirmation_needs_no_leader_that_sends_before_it_saves() {
    let actions = named("late-confirmation").recording().unwrap().actions;
    assert!(!format!("{actions:?}").contains("Disk"));
}

#[test]
fn late_message_is_among_the_late_messages_and_pre_vote_is_no_cure_for_a_removed_node() {
    let cards = cards();
    let mut topics = cards.chunk_by(|_, next| next.topic.is_none());
    let late = topics.find(|topic| topic.iter().any(|card| card.name == "cut-too-much"));
    let topic = late.unwrap()[0].topic.as_ref().unwrap();
    assert_eq!(topic.plain(Language::English), "Late messages");
    let why = named("removed-node").why.plain(Language::English);
    assert!(why.contains("Pre-vote alone does not"), "{why}");
}

#[test]
fn picture_names_the_rule_of_every_card_until_it_is_on_again() {
    // Raft without pre-vote is the paper's.
    for card in cards().iter().filter(|card| card.off != DisabledRule::PreVote) {
        let last = card.chapter.stops.len() - 1;
        let named = format!("Switched off: {}", card.off.says(Language::English));
        assert_eq!(opened(card, last - 1).changed_rules(), [named]);
        assert!(opened(card, last).changed_rules().is_empty(), "{}", card.name);
    }
}

#[test]
fn back_from_the_last_step_returns_to_the_run_without_the_rule() {
    let card = &cards()[0];
    let broken = card.recording().unwrap();
    let mut lab = opened(card, card.chapter.stops.len() - 1);
    assert_ne!(lab.cluster().settings(), &broken.settings);
    lab.go_back();
    assert_eq!(guide(&lab).current(), card.chapter.stops.len() - 2);
    assert_eq!(lab.cluster().settings(), &broken.settings);
    assert_eq!(lab.modes().card().unwrap().card(), card);
}

#[test]
fn closing_a_card_returns_to_the_run_of_the_lab() {
    let mut lab = opened(&cards()[0], 0);
    let mut bound = sweep::Bound::new(100, "the end of the card");
    while !lab.go_on() {
        bound.count();
    }
    lab.go_home();
    assert_eq!(
        (lab.modes().card().map(OpenCard::card), lab.cluster().settings()),
        (None, &Settings::plain())
    );
}

#[test]
fn comparing_closes_the_card_and_shows_both_runs() {
    let card = &cards()[0];
    let mut lab = opened(card, 2);
    lab.compare_card(card);
    assert!(!lab.is_in_lesson() && lab.history().compared().is_some());
}

#[test]
fn file_that_is_not_a_list_of_cards_is_rejected() {
    for text in ["", "<html>", "\ncard: a\n", "\ncard: a\ndo: stop A\n"] {
        assert!(Card::parse_all(text).is_err(), "{text}");
    }
}

#[test]
fn mistake_in_a_card_is_reported_with_its_line_in_the_file() {
    let file = file();
    for (right, wrong, says) in [
        (
            "off: vote_checks_log",
            "off: vote_check_log",
            "Did you mean `vote_checks_log`?",
        ),
        (
            "breaks: log-matching",
            "breaks: log-matchinq",
            "Did you mean `log-matching`?",
        ),
        (
            "loss: x=5 is lost | 2 | A",
            "loss: lost | 2 | E",
            "there is no node E",
        ),
        ("do: stop B", "do: stoq B", "Did you mean `stop B`?"),
        ("draw: sessions", "draq: sessions", "Did you mean `draw`?"),
        ("from: count", "from: rule-on", "must name an earlier stop"),
        ("wait: C votes", "wait: C halts", "does not happen"),
    ] {
        let line = file.lines().position(|line| line == right).unwrap() + 1;
        let report = match Card::parse_all(&file.replacen(right, wrong, 1)) {
            Ok(cards) => cards[0].chapters().unwrap_err().to_string(),
            Err(faults) => faults.to_string(),
        };
        assert!(
            report.starts_with(&format!("line {line}: ")) && report.contains(says),
            "{report}"
        );
    }
}

#[test]
fn switch_is_offered_if_it_has_a_card() {
    let cards = cards();
    for switch in Mutant::ALL {
        let card = cards.iter().find(|card| card.off == DisabledRule::Rule(switch));
        assert_eq!(
            card_of(switch),
            card.map(|card| &card.name[..]),
            "{}",
            switch.name
        );
    }
}
