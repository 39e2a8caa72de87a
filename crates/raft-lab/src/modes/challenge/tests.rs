//! Plays the challenges at a person's pace.

use super::*;
use crate::Lab;
use crate::playback::clock::Speed;
use raft_lessons::NodeNames;
use raft_sim::{NodeId, Role, Settings};

const FRAME_MICROS: u64 = 50_000;

fn all() -> impl Iterator<Item = Challenge> {
    (0..CHALLENGES.len()).map(|number| built_in(number).unwrap())
}

fn open(name: &str) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.begin_challenge(all().find(|challenge| challenge.name == name).unwrap(), None);
    lab
}

fn wait(lab: &mut Lab, seconds: u64) {
    (0..seconds * 1_000_000 / FRAME_MICROS).for_each(|_| lab.frame(FRAME_MICROS));
}

/// Presses Run until `is_done`. No press may take more than five seconds, nor may the ending after a win.
fn run_until(lab: &mut Lab, is_done: impl Fn(&Lab) -> bool) {
    for _ in 0..12 {
        if is_done(lab) {
            return;
        }
        lab.play(true);
        wait(lab, 5);
        if is_solved(lab) {
            wait(lab, 5);
        }
        assert!(!lab.playing());
    }
    panic!(
        "seed {} is stuck at {:?}",
        lab.cluster().seed(),
        lab.lesson_position()
    );
}

fn is_solved(lab: &Lab) -> bool {
    matches!(
        lab.lesson_position().unwrap().verdict,
        Some((Verdict::Solved { .. }, _))
    )
}

#[test]
fn every_challenge_is_won_with_seconds_between_the_moves() {
    for challenge in all() {
        let (mut lab, names) = (open(&challenge.name), NodeNames::default());
        for (condition, step) in &challenge.solution {
            if let Some(condition) = condition {
                let since = (lab.cluster().journal().end(), lab.now());
                run_until(&mut lab, |lab| condition.is_met(lab.cluster(), since, &names));
            }
            lab.act_all(step.actions(lab.cluster(), &names).unwrap());
            wait(&mut lab, 3);
        }
        run_until(&mut lab, is_solved);
        // The par of `split-vote` needs luck.
        let expected = challenge.par + u32::from(challenge.name == "split-vote");
        let proof = judge_recording(&lab.recording(), None);
        assert!(
            matches!(proof, Some((_, Verdict::Solved { moves, .. })) if moves == expected),
            "{}: {proof:?}",
            challenge.name
        );
    }
}

#[test]
fn solution_names_each_move_for_two_seconds_and_leaves_no_branch() {
    for challenge in all() {
        let mut lab = open(&challenge.name);
        lab.show_solution();
        assert!(!is_solved(&lab) && !lab.act(Action::MendAll));
        let mut frames = vec![0; lab.run().actions().len()];
        let first = lab.run().place().actions;
        for _ in 0..2_000 {
            lab.frame(FRAME_MICROS);
            if let Some(last) = lab.run().place().actions.checked_sub(1) {
                let name = name_of(&lab.run().actions()[last]);
                frames[last] += u64::from(lab.lesson_position().unwrap().news == Some(name));
            }
        }
        assert!(is_solved(&lab), "{}", challenge.name);
        assert!(
            frames[first..]
                .iter()
                .all(|count| count * FRAME_MICROS >= 2_000_000),
            "{frames:?}"
        );
        lab.try_again();
        assert_eq!(
            (lab.run().actions().len(), lab.branches().all().len()),
            (first, 1)
        );
    }
}

#[test]
fn move_pauses_time_and_undo_takes_back_one_thing_at_a_time() {
    let mut lab = open("two-leaders");
    let mut before = Vec::new();
    for other in [2, 3] {
        before.push(lab.recording());
        lab.play(true);
        (0..3).for_each(|_| lab.frame(FRAME_MICROS));
        before.push(lab.recording());
        lab.toggle_link(NodeId(1), NodeId(other));
        assert!(!lab.playing());
    }
    while let Some(recording) = before.pop() {
        lab.undo();
        assert_eq!(lab.recording(), recording);
    }
}

#[test]
fn challenge_that_needs_a_waiting_client_is_lost_by_the_answer_until_undo() {
    for name in ["silence", "waiting-read"] {
        let mut lab = open(name);
        run_until(&mut lab, |lab| lab.facts().lost);
        lab.undo();
        assert!(!lab.facts().lost);
        lab.seek(Instant::ZERO);
        assert!(!lab.facts().lost, "the client has not asked yet");
    }
}

#[test]
fn winning_move_plays_on_until_the_higher_term_has_deposed_the_leader() {
    let mut lab = open("term-nine");
    let term = |lab: &Lab, node| lab.cluster().node(NodeId(node)).unwrap().status.term.0;
    (2..=5).for_each(|other| lab.toggle_link(NodeId(1), NodeId(other)));
    run_until(&mut lab, |lab| term(lab, 1) >= 9);
    lab.act(Action::MendAll);
    assert!(is_solved(&lab) && term(&lab, 3) == 1);
    wait(&mut lab, 5);
    assert!(is_solved(&lab) && !lab.playing());
    assert!(term(&lab, lab.cluster().leader().unwrap().0) >= 9);
}

#[test]
fn swap_plays_on_until_a_new_member_leads() {
    let mut lab = open("swap-all");
    lab.show_solution();
    wait(&mut lab, 30);
    assert!(is_solved(&lab) && !lab.playing());
    assert!(lab.cluster().leader() > Some(NodeId(3)));
    assert_ne!(lab.cluster().node(NodeId(3)).unwrap().status.role, Role::Leader);
}
