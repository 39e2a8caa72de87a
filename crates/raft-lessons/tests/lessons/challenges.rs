//! Tests of all challenges: the stored solution solves the challenge, its recording is accepted as a
//! solution, and no challenge is solved without moves.

use raft_lessons::{Caption, Challenge, Foul, JudgeError, Kind, Referee, Verdict};
use raft_sim::story::Language;
use raft_sim::{Action, Micros, NodeId, Observed, generate};
use std::fs;
use std::path::Path;

fn challenges() -> Vec<Challenge> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("challenges");
    let mut files: Vec<_> = fs::read_dir(directory)
        .expect("the directory exists")
        .flatten()
        .map(|entry| entry.path())
        .collect();
    files.sort();
    let read = |path: &std::path::PathBuf| {
        let text = fs::read_to_string(path).expect("a challenge is text");
        Challenge::parse(&text).unwrap_or_else(|faults| panic!("{}:\n{faults}", path.display()))
    };
    files.iter().map(read).collect()
}

fn named(name: &str) -> Challenge {
    let found = challenges().into_iter().find(|challenge| challenge.name == name);
    found.expect("it exists")
}

#[test]
fn every_challenge_can_be_solved_in_its_stated_number_of_moves() {
    let mut wrong = Vec::new();
    for challenge in challenges() {
        let (mut referee, mut run) = Referee::open(challenge.clone()).expect("the challenge starts");
        // The par of `split-vote` needs luck, so its solution does not teach it. `minimum_moves.rs` reaches it.
        let expected = challenge.par + u32::from(challenge.name == "split-vote");
        match referee.solve(&mut run) {
            Ok(Verdict::Solved { moves, .. }) if moves == expected => {
                let judged = Referee::judge(&challenge, &run.recording()).expect("a run of this challenge");
                assert!(
                    matches!(judged, Verdict::Solved { moves, .. } if moves == expected),
                    "{}",
                    challenge.name
                );
                println!(
                    "{}: {moves} moves, {} at the end",
                    challenge.name,
                    run.cluster().now()
                );
            }
            other => wrong.push(format!("{}: {other:?}, par is {}", challenge.name, challenge.par)),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_challenge_says_what_it_teaches_in_both_languages() {
    for challenge in challenges() {
        let learned = challenge
            .learned
            .as_ref()
            .unwrap_or_else(|| panic!("{}", challenge.name));
        for language in [Language::English, Language::German] {
            assert!(
                learned.words(language) <= Caption::WORDS_MAX,
                "{}",
                challenge.name
            );
        }
    }
}

#[test]
fn no_challenge_is_solved_without_moves() {
    for challenge in challenges() {
        let (mut referee, mut run) = Referee::open(challenge.clone()).expect("the challenge starts");
        let minute = run.cluster().now().plus(Micros::from_millis(60_000));
        assert_eq!(
            referee.advance(&mut run, minute),
            Verdict::Open,
            "{}",
            challenge.name
        );
    }
}

/// Returns every action that cuts one link, in one direction or in both.
fn cuts(nodes: u32) -> Vec<Action> {
    let mut cuts = Vec::new();
    for from in 1..=nodes {
        for to in (1..=nodes).filter(|to| *to != from) {
            let (from, to) = (NodeId(from), NodeId(to));
            cuts.push(Action::Cut { from, to });
            if from < to {
                cuts.push(Action::CutBoth { a: from, b: to });
            }
        }
    }
    cuts
}

/// Tries every combination of `count` cuts, made at the start of the challenge. Returns the first combination
/// that solves it.
fn solved_by_cuts(name: &str, count: usize) -> Option<Vec<Action>> {
    let (referee, initial_run) = Referee::open(named(name)).expect("the challenge starts");
    let cuts = cuts(initial_run.cluster().nodes());
    let choices = cuts.len().pow(u32::try_from(count).expect("a few"));
    (0..choices).find_map(|choice| {
        let chosen: Vec<_> = (0..count)
            .map(|digit| choice / cuts.len().pow(u32::try_from(digit).expect("a few")) % cuts.len())
            .collect();
        // The order of the cuts makes no difference, so skip all combinations that are not in ascending
        // order.
        if chosen.windows(2).any(|pair| pair[0] >= pair[1]) {
            return None;
        }
        let (mut referee, mut run) = (referee.clone(), initial_run.clone());
        let actions: Vec<_> = chosen.iter().map(|position| cuts[*position].clone()).collect();
        for action in &actions {
            run.act(action.clone()).expect("a link can be cut");
        }
        let later = run.cluster().now().plus(Micros::from_millis(2_500));
        matches!(referee.advance(&mut run, later), Verdict::Solved { .. }).then_some(actions)
    })
}

#[test]
fn challenge_to_leave_a_client_unanswered_needs_at_least_three_cuts() {
    assert_eq!(solved_by_cuts("silence", 1), None);
    assert_eq!(solved_by_cuts("silence", 2), None);
    let found = solved_by_cuts("two-leaders", 1);
    assert!(found.is_some(), "the search itself works");
}

#[test]
fn challenges_have_unique_names_and_hints() {
    let challenges = challenges();
    assert!(challenges.len() >= 10);
    for challenge in &challenges {
        assert_eq!(
            challenges
                .iter()
                .filter(|other| other.name == challenge.name)
                .count(),
            1
        );
        assert!(!challenge.hints.is_empty(), "{}", challenge.name);
    }
}

#[test]
fn challenge_reports_a_forbidden_move_until_the_player_undoes_it() {
    let (mut referee, mut run) = Referee::open(named("two-leaders")).expect("the challenge starts");
    let begins = run.place();
    run.act(Action::Stop { node: NodeId(1) }).expect("it runs");
    assert!(matches!(referee.look(&run), Verdict::Foul(Foul::NotAllowed(_))));
    run.go_to(begins);
    assert_eq!(referee.look(&run), Verdict::Open);
}

#[test]
fn recording_of_another_seed_or_challenge_is_refused() {
    let (mut referee, mut run) = Referee::open(named("elect-c")).expect("the challenge starts");
    referee.solve(&mut run).expect("it is solved");
    let mut recording = run.recording();
    recording.seed += 1;
    let judged = Referee::judge(&named("elect-c"), &recording);
    assert!(matches!(judged, Err(JudgeError::OtherBeginning(_))), "{judged:?}");
    let other = Referee::judge(&named("split-vote"), &run.recording());
    assert!(matches!(other, Err(JudgeError::OtherBeginning(_))), "{other:?}");
}

#[test]
fn recording_without_moves_does_not_solve_a_challenge() {
    let (mut referee, mut run) = Referee::open(named("elect-c")).expect("the challenge starts");
    referee.solve(&mut run).expect("it is solved");
    let mut recording = run.recording();
    recording.actions.clear();
    let judged = Referee::judge(&named("elect-c"), &recording);
    assert!(!matches!(judged, Ok(Verdict::Solved { .. })), "{judged:?}");
}

#[test]
fn challenge_texts_fit_on_two_lines() {
    for challenge in challenges() {
        for text in std::iter::once(&challenge.task).chain(&challenge.hints) {
            for (language, chars_max) in [(Language::English, 110), (Language::German, 125)] {
                let text = text.plain(language);
                let count = text.chars().count();
                assert!(
                    count <= chars_max,
                    "{}: {count} characters, at most {chars_max}: {text}",
                    challenge.name
                );
            }
        }
    }
}

/// A challenge lists the kinds of actions that it allows, so an action without a kind would always be
/// forbidden.
#[test]
fn every_user_action_can_be_allowed_in_a_challenge() {
    let recordings = sweep::sample(0..400).map(generate::varied_recording);
    for stamped in recordings.flat_map(|recording| recording.actions) {
        let is_check = matches!(stamped.action, Action::AwaitLife { .. });
        assert_eq!(
            Kind::of(&stamped.action).is_none(),
            is_check,
            "{:?}",
            stamped.action
        );
    }
}
