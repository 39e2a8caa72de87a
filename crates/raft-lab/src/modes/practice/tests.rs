//! Tests of rounds, and of their marks against a judge that knows only what the page shows.

mod judge;

use super::mistakes::Mistake;
use super::*;
use crate::Lab;
use judge::Picture;
use raft_narration::i18n::{Language, set_language};
use raft_sim::{Index, NodeId, Observed, Settings};

fn lab_with(address: &str, progress: &str) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.change(|parts, modes| modes.open(open(parts, address, 0)));
    lab.resume(progress);
    lab
}

fn round(lab: &Lab) -> &Round {
    lab.modes().practice().unwrap()
}

fn logs(cluster: &Cluster) -> Vec<Vec<u64>> {
    let log = |node| {
        (1..)
            .map_while(|index| Some(cluster.entry(node, Index(index))?.id.term.0))
            .collect()
    };
    cluster.node_ids().map(log).collect()
}

fn picture(lab: &Lab) -> Picture {
    let view = round(lab).view();
    Picture {
        logs: logs(lab.cluster()),
        text: format!("{} {}", view.asks, view.facts),
        options: view.options.into_iter().map(|option| option.label).collect(),
    }
}

/// Presses the buttons with these labels, and returns whether that was right.
fn answer(lab: &mut Lab, labels: &[String]) -> bool {
    let view = round(lab).view();
    for label in labels {
        let option = view.options.iter().find(|option| option.label == *label);
        lab.guess(option.unwrap_or_else(|| panic!("{label} in {view:?}")).value);
    }
    if view.kind.asks_for_set() {
        lab.go_on();
    }
    round(lab).view().feedback.unwrap().is_right
}

/// Answers as the judge does, and returns for each simple strategy how often it was right, and how often it answered.
fn check_rounds(rounds: u64) -> Vec<(usize, usize)> {
    let mut scores = judge::STRATEGIES.map(|_| (0, 0));
    for seed in 0..rounds {
        let (mut lab, mut traps) = (lab_with(&format!("practice/{seed:x}"), ""), 0);
        for _ in 0..Plan::QUESTIONS {
            let (picture, question) = (picture(&lab), round(&lab).question.clone());
            let right = judge::answer(&picture);
            assert!(
                answer(&mut lab, &right),
                "seed {seed:x}: {right:?} for {picture:?}"
            );
            let is_trap = |mistake: &Mistake| mistake.answer(&question) != question.right;
            traps += usize::from(Mistake::of(question.kind).iter().any(is_trap));
            for ((_, strategy), (hits, asked)) in judge::STRATEGIES.iter().zip(&mut scores) {
                if let Some(guess) = strategy(&picture) {
                    (*hits, *asked) = (*hits + usize::from(guess == right), *asked + 1);
                }
            }
            lab.go_on();
        }
        assert!(traps >= 5, "seed {seed:x} has {traps} traps");
    }
    scores.to_vec()
}

fn assert_no_strategy_passes(scores: Vec<(usize, usize)>) {
    for ((name, _), (hits, asked)) in judge::STRATEGIES.iter().zip(scores) {
        assert!(100 * hits / asked <= 70, "{name}: {hits} of {asked}");
    }
}

#[test]
fn marks_agree_with_the_judge_and_no_simple_strategy_passes() {
    // In fewer questions, a strategy can be lucky.
    assert_no_strategy_passes(check_rounds(25));
}

#[test]
#[ignore = "2,000 questions"]
fn marks_of_two_thousand_questions_agree_with_the_judge() {
    assert_no_strategy_passes(check_rounds(200));
}

#[test]
fn every_answer_is_explained_and_the_watched_run_bears_the_mark_out() {
    // The numbers of refused and of accepted ones.
    let mut appends = [0, 0];
    for (seed, language) in (0..4).zip([Language::English, Language::German].into_iter().cycle()) {
        set_language(language);
        let mut lab = lab_with(&format!("practice/{seed}"), "");
        for number in 0..Plan::QUESTIONS {
            let (question, before) = (round(&lab).question.clone(), logs(lab.cluster()));
            for &option in &question.options {
                let feedback = texts::feedback(&question, option);
                assert!(
                    !feedback.says.is_empty() && (question.kind == Kind::Safe || !feedback.detail.is_empty()),
                    "{feedback:?}"
                );
            }
            lab.guess(question.options[number % 2].try_into().unwrap());
            if question.kind.asks_for_set() {
                lab.go_on();
            }
            lab.show_solution();
            assert_eq!(lab.playing(), round(&lab).view().can_watch);
            let mut seen = false;
            for _ in 0..1_500 {
                lab.frame(20_000);
                let own = lab.cluster().node(question.node).unwrap().status;
                let Some(delivery) = question
                    .delivery
                    .as_ref()
                    .filter(|one| !seen && lab.now() >= one.message.arrives)
                else {
                    continue;
                };
                let (old, new) = (
                    &before[question.node.0 as usize - 1],
                    &logs(lab.cluster())[question.node.0 as usize - 1],
                );
                let has_agreed = match question.kind {
                    Kind::Vote => own.vote == Some(delivery.from) && own.term == delivery.message.term,
                    Kind::Delete => !new.starts_with(old),
                    Kind::Commit => own.commit.0 >= question.right,
                    _ => {
                        let previous = usize::try_from(delivery.number(Name::PrevLogIndex)).unwrap();
                        let has_entries = new
                            .get(previous..)
                            .is_some_and(|rest| rest.starts_with(&delivery.terms()));
                        has_entries && own.leader == Some(delivery.from) && own.term == delivery.message.term
                    }
                };
                assert_eq!(
                    has_agreed,
                    question.right != 0 || question.kind == Kind::Commit,
                    "{seed}/{number}"
                );
                if question.kind == Kind::Accept {
                    appends[usize::from(has_agreed)] += 1;
                }
                seen = true;
            }
            assert!(
                !lab.playing() && seen == question.delivery.is_some(),
                "{seed}/{number}"
            );
            lab.go_on();
        }
    }
    assert!(!appends.contains(&0), "{appends:?}");
}

#[test]
fn reload_keeps_the_round_at_every_step() {
    let mut lab = lab_with("practice/2a", "");
    let mut bound = sweep::Bound::new(100, "the last question");
    while round(&lab).view().number < Plan::QUESTIONS {
        bound.count();
        let view = round(&lab).view();
        if view.feedback.is_none() {
            let right = round(&lab).question.right;
            lab.guess(if view.kind == Kind::Vote {
                right.try_into().unwrap()
            } else {
                view.options[0].value
            });
        }
        if view.feedback.is_some() || view.kind.asks_for_set() {
            lab.go_on();
        }
        let reloaded = lab_with(&lab.place().unwrap().fragment(), &lab.progress());
        assert_eq!(round(&reloaded).view(), round(&lab).view());
        assert_eq!(reloaded.cluster().fingerprint(), lab.cluster().fingerprint());
    }
    let kinds = round(&lab).view().missed;
    let lab = lab_with(&Plan::new(kinds, 1).address(), "no/progress/at all");
    let plan = Plan::from_address(&lab.place().unwrap().fragment()).unwrap();
    assert!(![Kinds::NONE, Kinds::ALL].contains(&kinds) && plan.kinds == kinds);
    assert!((0..Plan::QUESTIONS).all(|number| kinds.with(plan.kind(number)) == kinds));
}

#[test]
fn question_stays_as_it_is_until_it_is_answered() {
    let mut lab = lab_with("practice/7", "");
    let (view, fingerprint) = (round(&lab).view(), lab.cluster().fingerprint());
    assert!(!lab.act(Action::Stop { node: NodeId(1) }));
    lab.play(true);
    lab.frame(100_000);
    lab.show_solution();
    lab.go_on();
    lab.guess(9);
    assert_eq!(
        (round(&lab).view(), lab.cluster().fingerprint(), lab.playing()),
        (view, fingerprint, false)
    );
    for address in [
        "practice/",
        "practice/xyz",
        "practice/1/votes",
        "practice/1&question=0",
        "practice/1&question=11",
        "practice/1/vote,,safe",
    ] {
        assert_eq!(Plan::from_address(address), None, "{address}");
    }
}
