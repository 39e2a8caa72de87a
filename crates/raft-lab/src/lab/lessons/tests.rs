//! Tests of the open chapter or challenge: its steps, questions, exercises, solutions and branches.

use super::*;
use crate::actions::control::spread_timers;
use crate::modes::challenge::{self, CHALLENGES};
use crate::modes::chapter::tour::{self, TOUR};
use crate::playback::clock::Speed;
use raft_narration::i18n;
use raft_sim::{Action, Instant, NodeId, Observed, Settings};

fn lab() -> Lab {
    Lab::new(Settings::plain(), 7, Speed::default()).expect("the settings are valid")
}

fn at(lab: &Lab) -> LessonPosition {
    lab.lesson_position().expect("a course is followed")
}

#[test]
fn every_chapter_and_challenge_can_be_parsed() {
    for number in 0..TOUR.len() {
        assert!(tour::chapter(number).is_some(), "{number}");
    }
    for number in 0..CHALLENGES.len() {
        assert!(challenge::built_in(number).is_some(), "{number}");
    }
}

/// Its name may be that of a built-in challenge, whose address would open the wrong one.
#[test]
fn own_challenge_has_no_address_of_a_built_in_one() {
    let mut lab = lab();
    let built_in = challenge::built_in(0).unwrap();
    lab.begin_challenge(built_in.clone(), Some(0));
    let address = |lab: &Lab| lab.place().map(|place| place.fragment());
    assert_eq!(address(&lab), Some(format!("challenge/{}", built_in.name)));
    lab.begin_challenge(built_in, None);
    assert_eq!(address(&lab), None);
}

#[test]
fn time_pauses_when_a_step_of_a_chapter_is_complete() {
    let mut lab = lab();
    lab.begin_chapter(tour::chapter(1).unwrap(), Some(1), 0);
    assert_eq!(at(&lab).progress, Progress::Done, "the first stop is only read");
    assert!(!lab.playing());
    assert!(!lab.go_on());
    assert_eq!((at(&lab).stop, at(&lab).progress), (1, Progress::Waits));
    for _ in 0..3_000 {
        lab.frame(100_000);
    }
    assert_eq!(at(&lab).progress, Progress::Done);
    assert!(!lab.playing());
}

#[test]
fn tour_allows_actions_only_in_exercises_and_after_it_is_opened_in_the_lab() {
    let cut = || Action::CutBoth {
        a: NodeId(1),
        b: NodeId(2),
    };
    for number in 1..TOUR.len() {
        let chapter = tour::chapter(number).unwrap();
        for (index, stop) in chapter.stops.iter().enumerate() {
            let mut lab = lab();
            lab.begin_chapter(chapter.clone(), Some(number), index);
            assert_eq!(lab.act(cut()), stop.exercise.is_some(), "{}", stop.name);
            lab.change(|parts, _| parts.history.leave_lesson());
            assert!(lab.act(cut()));
        }
    }
}

#[test]
fn chapter_or_challenge_hides_other_branches_until_it_is_closed() {
    let mut lab = lab();
    lab.frame(1_000_000);
    lab.act(Action::MendAll);
    let own_recording = lab.recording();
    let names = |lab: &Lab| -> Vec<String> {
        lab.branches()
            .all()
            .iter()
            .map(crate::history::branches::Branch::name)
            .collect()
    };
    lab.begin_challenge(challenge::built_in(3).unwrap(), Some(3));
    let title = names(&lab);
    assert_eq!(title.len(), 1, "{title:?}");
    assert!(!lab.facts().branched);
    lab.begin_chapter(tour::chapter(1).unwrap(), Some(1), 0);
    assert_eq!(lab.branches().all().len(), 1);
    assert_eq!(
        lab.branches().stored().count(),
        2,
        "a course that was left for another one is not kept"
    );
    assert_eq!(lab.to_saved(1, ""), None, "it would overwrite the lab's own run");
    lab.change(|parts, _| parts.history.leave_lesson());
    assert_eq!(names(&lab).len(), 2);
    lab.switch_back();
    assert_eq!(lab.recording(), own_recording);
    assert_eq!(
        names(&lab)[1],
        tour::chapter(1).unwrap().title.plain(i18n::language())
    );
}

#[test]
fn next_button_skips_to_the_awaited_event_then_to_the_next_step() {
    let mut lab = lab();
    lab.begin_chapter(tour::chapter(1).unwrap(), Some(1), 1);
    lab.go_on();
    assert_eq!((at(&lab).stop, at(&lab).progress), (1, Progress::Done));
    lab.go_on();
    assert_eq!(at(&lab).stop, 2);
}

#[test]
fn back_button_plays_the_previous_step_again() {
    let mut lab = lab();
    lab.begin_chapter(tour::chapter(1).unwrap(), Some(1), 5);
    lab.go_on();
    lab.go_back();
    assert_eq!((at(&lab).stop, at(&lab).progress), (4, Progress::Waits));
    assert!(lab.playing() && lab.cluster().leader().is_none());
    (0..300).for_each(|_| lab.frame(100_000));
    assert_eq!(
        (at(&lab).progress, lab.cluster().leader()),
        (Progress::Done, Some(NodeId(2)))
    );
}

#[test]
fn question_pauses_time_until_it_is_answered_or_skipped() {
    let mut lab = lab();
    lab.begin_chapter(tour::chapter(1).unwrap(), Some(1), 2);
    assert!(!lab.playing());
    assert_eq!(at(&lab).answer, None);
    lab.guess(0);
    assert!(lab.playing());
    lab.go_on();
    assert_eq!((at(&lab).guessed, at(&lab).answer), (Some(0), Some(1)));
}

#[test]
fn exercise_can_be_completed_by_the_user_or_by_showing_the_solution() {
    let mut lab = lab();
    let chapter = tour::chapter(3).unwrap();
    let stop = chapter.stop("stop-leader").unwrap();
    lab.begin_chapter(chapter, Some(3), stop);
    assert_eq!(at(&lab).progress, Progress::Tries);
    lab.go_on();
    assert_eq!(at(&lab).stop, stop, "it cannot be passed by");
    let leader = lab.cluster().leader().expect("somebody leads");
    lab.act_all([Action::Stop { node: leader }]);
    (0..300).for_each(|_| lab.frame(100_000));
    assert_eq!(at(&lab).progress, Progress::Done);
    lab.try_again();
    assert_eq!(at(&lab).progress, Progress::Tries);
    lab.show_solution();
    (0..300).for_each(|_| lab.frame(100_000));
    assert_eq!(at(&lab).progress, Progress::Done);
}

#[test]
fn solution_that_is_playing_is_marked_and_can_be_skipped() {
    let mut lab = lab();
    let chapter = tour::chapter(3).unwrap();
    let stop = chapter.stop("stop-leader").unwrap();
    lab.begin_chapter(chapter, Some(3), stop);
    lab.show_solution();
    lab.frame(16_000);
    assert!(at(&lab).showing);
    lab.try_again();
    assert!(!at(&lab).showing);
    lab.show_solution();
    lab.go_on();
    assert_eq!((at(&lab).stop, at(&lab).progress), (stop, Progress::Done));
}

#[test]
fn run_of_a_closed_chapter_keeps_its_state_and_can_continue() {
    let mut lab = lab();
    lab.begin_chapter(tour::chapter(4).unwrap(), Some(4), 3);
    let fingerprint = lab.cluster().fingerprint();
    lab.change(|parts, _| parts.history.leave_lesson());
    assert!(!lab.is_in_lesson());
    assert_eq!(lab.cluster().fingerprint(), fingerprint);
    lab.play(true);
    (0..200).for_each(|_| lab.frame(100_000));
    assert_ne!(lab.cluster().fingerprint(), fingerprint, "it goes on by itself");
}

#[test]
fn recording_of_a_solved_challenge_is_accepted_as_a_solution() {
    let mut lab = lab();
    lab.begin_challenge(challenge::built_in(0).unwrap(), Some(0));
    assert!(matches!(at(&lab).verdict, Some((Verdict::Open, 0))));
    lab.act_all([Action::TimeOut { node: NodeId(3) }]);
    lab.play(true);
    for _ in 0..3_000 {
        lab.frame(100_000);
    }
    assert!(matches!(
        at(&lab).verdict,
        Some((Verdict::Solved { moves: 1, .. }, 1))
    ));
    assert!(!lab.playing());
    assert!(matches!(
        challenge::judge_recording(&lab.recording(), None),
        Some((solved, Verdict::Solved { .. })) if Some(&solved) == challenge::built_in(0).as_ref()
    ));
}

#[test]
fn challenge_refuses_forbidden_actions_and_names_allowed_ones() {
    let mut lab = lab();
    lab.begin_challenge(challenge::built_in(1).unwrap(), Some(1));
    let before = lab.recording();
    assert!(!lab.act(Action::Stop { node: NodeId(1) }));
    spread_timers(&mut lab);
    assert_eq!(lab.recording(), before);
    assert!(matches!(at(&lab).verdict, Some((Verdict::Open, 0))));
    let text = &lab.notice().expect("it says why").text;
    assert!(text.contains("cut and heal links"), "{text}");
    lab.toggle_link(NodeId(1), NodeId(2));
    assert_eq!(lab.notice(), None);
    assert!(matches!(at(&lab).verdict, Some((Verdict::Open, 1))));
}

/// A recording with actions before the start of the challenge would not count as a solution.
#[test]
fn action_before_the_start_of_a_challenge_is_refused() {
    let mut lab = lab();
    lab.begin_challenge(challenge::built_in(1).unwrap(), Some(1));
    lab.seek(Instant::ZERO);
    lab.toggle_link(NodeId(1), NodeId(2));
    assert!(lab.recording().actions.is_empty() && lab.notice().is_some());
}

fn challenge(lines: &str) -> Challenge {
    let text = format!(
        "challenge: mine\ntitle: Mine\ntask: Mine.\nnodes: 3\nseed: 21\nafter: one leader\npar: 1\nhint: None.\n{lines}"
    );
    Challenge::parse(&text).unwrap_or_else(|faults| panic!("{faults}"))
}

#[test]
fn lost_challenge_reopens_after_a_restart_or_a_step_back() {
    let mut lab = lab();
    lab.begin_challenge(
        challenge("allowed: stop\ngoal: two leaders\nnever: A is stopped\nsolve: stop B\n"),
        None,
    );
    lab.act(Action::Stop { node: NodeId(1) });
    assert!(matches!(at(&lab).verdict, Some((Verdict::Foul(_), 1))) && lab.facts().lost);
    lab.step_back();
    assert!(!lab.facts().lost);
    lab.step();
    lab.act(Action::Stop { node: NodeId(1) });
    assert!(lab.facts().lost);
    lab.try_again();
    assert!(matches!(at(&lab).verdict, Some((Verdict::Open, 0))) && !lab.facts().lost);
}

/// If the old actions stayed in the run, continuing it would repeat the failed attempt.
#[test]
fn restarted_challenge_moves_old_actions_to_a_branch() {
    let mut lab = lab();
    lab.begin_challenge(
        challenge("allowed: stop\ngoal: two leaders\nsolve: stop B\n"),
        None,
    );
    lab.try_again();
    assert_eq!(lab.branches().all().len(), 1, "nothing was done");
    lab.play(true);
    (0..100).for_each(|_| lab.frame(100_000));
    lab.act(Action::Stop { node: NodeId(2) });
    let attempt = lab.recording();
    lab.try_again();
    lab.play(true);
    (0..200).for_each(|_| lab.frame(100_000));
    assert_eq!(at(&lab).verdict, Some((Verdict::Open, 0)));
    assert_eq!(lab.cluster().running(NodeId(2)), Some(raft_sim::Running::Running));
    let replayed = lab.recording().replay().unwrap().fingerprint();
    assert_eq!(lab.cluster().fingerprint(), replayed);
    let previous = lab.branches().previous().unwrap();
    assert_eq!(lab.history().run_of(previous).unwrap().recording(), attempt);
}

#[test]
fn run_can_continue_after_a_challenge_is_solved() {
    let mut lab = lab();
    lab.begin_challenge(challenge::built_in(0).unwrap(), Some(0));
    lab.show_solution();
    (0..100).for_each(|_| lab.frame(100_000));
    let solved = lab.now();
    assert!(!lab.playing());
    lab.play(true);
    (0..100).for_each(|_| lab.frame(100_000));
    assert!(lab.now() > solved);
    assert!(matches!(at(&lab).verdict, Some((Verdict::Solved { .. }, _))));
}

#[test]
fn step_has_the_same_run_and_story_from_either_side_of_a_new_start() {
    assert_eq!(tour::find("figure-7", None), Some((tour::FIGURE_7, 0)));
    let chapter = tour::chapter(tour::FIGURE_7).unwrap();
    let linked = |stop| {
        let mut lab = lab();
        lab.begin_chapter(chapter.clone(), Some(tour::FIGURE_7), stop);
        lab
    };
    let finish = |lab: &mut Lab| {
        if at(lab).progress == Progress::Waits {
            lab.go_on();
        }
        (lab.recording(), lab.narration().story().to_vec())
    };
    let (mut lab, stops) = (linked(0), 0..chapter.stops.len());
    for stop in stops.clone() {
        assert_eq!(finish(&mut lab), finish(&mut linked(stop)), "on to {stop}");
        lab.go_on();
    }
    for stop in stops.rev() {
        assert_eq!(finish(&mut lab), finish(&mut linked(stop)), "back to {stop}");
        lab.go_back();
    }
}

#[test]
fn leader_lasts_whenever_the_learner_switches_pre_vote_on() {
    let (number, _) = tour::find("partial", None).unwrap();
    let chapter = tour::chapter(number).unwrap();
    let stop = chapter
        .stops
        .iter()
        .position(|stop| stop.name == "pre-vote")
        .unwrap();
    for hesitation in sweep::sample((0..600).step_by(15)) {
        let mut lab = lab();
        lab.begin_chapter(chapter.clone(), Some(number), stop);
        for _ in 0..hesitation {
            lab.frame(100_000);
        }
        for action in raft_narration::conditions::rule::Rule::PreVote.switch(true, lab.cluster()) {
            assert!(lab.act(action));
        }
        let is_done = (0..3_000).any(|_| {
            lab.frame(100_000);
            at(&lab).progress == Progress::Done
        });
        assert!(is_done, "{hesitation}");
        let mut cluster = lab.cluster().clone();
        let led = |cluster: &raft_sim::Cluster| Some(cluster.node(cluster.leader()?)?.status.term);
        let before = led(&cluster);
        cluster.run_until(Instant(cluster.now().0 + 2_000_000));
        assert!(before.is_some() && led(&cluster) == before, "{hesitation}");
    }
}
