//! Tests that the cluster is always in the same state when a tour stop starts, regardless of the playback
//! speed and of jumps between tour stops.

use raft_lessons::{Chapter, Guide, Progress};
use raft_sim::{Action, Instant, Micros, Observed, Run};

fn started_lesson() -> (Guide, Run) {
    let chapter = Chapter::parse(include_str!("../stored/leader.txt")).expect("it is right");
    let (mut guide, mut run) = Guide::new(chapter, None).expect("its settings are valid");
    guide.begin(&mut run).expect("it begins");
    (guide, run)
}

/// Advances the run in steps of this length until the tour stop has ended.
fn wait(guide: &mut Guide, run: &mut Run, step: Micros) {
    for _ in 0..20_000 {
        if guide.advance(run, run.cluster().now().plus(step)) {
            return;
        }
    }
    panic!("\"{}\" is never done", guide.stop().name);
}

/// Plays the chapter up to the start of a tour stop.
fn walk_to(name: &str, step: Micros) -> (Guide, Run) {
    let (mut guide, mut run) = started_lesson();
    while guide.stop().name != name {
        wait(&mut guide, &mut run, step);
        assert!(guide.next(&mut run).expect("it goes on"));
    }
    (guide, run)
}

#[test]
fn lesson_reaches_the_same_cluster_state_at_any_playback_speed() {
    let slow = walk_to("stop-leader", Micros(137));
    let fast = walk_to("stop-leader", Micros(900_000));
    assert_eq!(slow.1.cluster().fingerprint(), fast.1.cluster().fingerprint());
    assert_eq!(slow.1.place(), fast.1.place());
}

#[test]
fn tour_stop_ends_exactly_at_the_event_that_it_waits_for() {
    let (mut guide, mut run) = walk_to("votes", Micros(1_000));
    assert_eq!(guide.progress(), Progress::Waits);
    assert!(guide.advance(&mut run, Instant(60_000_000)));
    let ended = run.place();
    assert!(run.cluster().leader().is_some());
    assert!(guide.advance(&mut run, Instant(90_000_000)), "it stays done");
    assert_eq!(run.place(), ended);
}

#[test]
fn going_back_and_forth_in_a_lesson_restores_the_same_cluster() {
    let (mut guide, mut run) = walk_to("heartbeats", Micros(1_000));
    let begins = run.place();
    wait(&mut guide, &mut run, Micros(1_000));
    let done = run.cluster().fingerprint();
    assert!(guide.back(&mut run, Micros::ZERO));
    assert_eq!((guide.stop().name.as_str(), run.place()), ("heartbeats", begins));
    assert!(guide.back(&mut run, Micros::ZERO));
    assert_eq!(guide.stop().name, "votes");
    assert!(guide.next(&mut run).expect("it was done"));
    assert_eq!((guide.stop().name.as_str(), run.place()), ("heartbeats", begins));
    guide.skip(&mut run).expect("it was done");
    assert_eq!(run.cluster().fingerprint(), done);
}

#[test]
fn going_back_restarts_a_tour_stop_unless_it_has_just_begun() {
    let (mut guide, mut run) = walk_to("heartbeats", Micros(1_000));
    let begins = run.cluster().now();
    guide.advance(&mut run, begins.plus(Micros(10_000)));
    assert_eq!(guide.progress(), Progress::Waits);
    assert!(guide.back(&mut run, Micros(9_000)));
    assert_eq!(
        (guide.stop().name.as_str(), run.cluster().now()),
        ("heartbeats", begins)
    );
    guide.advance(&mut run, begins.plus(Micros(10_000)));
    assert!(guide.back(&mut run, Micros(11_000)));
    assert_eq!(guide.stop().name, "votes");
}

#[test]
fn going_back_at_the_start_of_a_lesson_does_nothing() {
    let (mut guide, mut run) = started_lesson();
    assert!(!guide.back(&mut run, Micros::ZERO));
    assert_eq!(guide.current(), 0);
}

#[test]
fn exercise_waits_for_the_user_and_can_be_restarted() {
    let (mut guide, mut run) = walk_to("stop-leader", Micros(1_000));
    assert_eq!(guide.progress(), Progress::Tries);
    assert!(
        !guide.next(&mut run).expect("nothing is done"),
        "it cannot be left yet"
    );
    let leader = run.cluster().leader().expect("there is a leader");
    run.act(Action::Pause { node: leader }).expect("it runs");
    guide.look(&run);
    assert_eq!(guide.progress(), Progress::Tries, "pausing is not stopping");
    guide.again(&mut run);
    run.act(Action::Stop { node: leader }).expect("it runs again");
    guide.look(&run);
    assert_eq!(guide.progress(), Progress::Done);
    assert!(guide.next(&mut run).expect("it goes on"));
}

#[test]
fn shown_solution_solves_the_exercise() {
    let (mut guide, mut run) = walk_to("stop-leader", Micros(1_000));
    guide.show(&mut run).expect("it can be shown");
    guide.skip(&mut run).expect("it is done");
    assert_eq!(guide.progress(), Progress::Done);
}

#[test]
fn correct_answer_is_unknown_until_the_tour_stop_ends() {
    let (mut guide, mut run) = walk_to("candidate", Micros(1_000));
    assert_eq!(guide.answer(&run), None);
    wait(&mut guide, &mut run, Micros(1_000));
    assert_eq!(guide.answer(&run), Some(1));
}

#[test]
fn every_tour_stop_ends_in_the_same_state_when_played_skipped_or_played_again() {
    for (name, chapter) in crate::chapters::chapters() {
        let state = |run: &Run| (run.cluster().fingerprint(), run.cluster().now());
        let (mut guide, mut run) = Guide::new(chapter, None).expect("its settings are valid");
        guide.begin(&mut run).expect("it begins");
        while guide.progress() != Progress::Tries {
            let (stop, begins) = (guide.stop().name.clone(), state(&run));
            let (mut skipping, mut skipped) = (guide.clone(), run.clone());
            skipping.skip(&mut skipped).expect("it ends");
            wait(&mut guide, &mut run, Micros(3_333));
            assert_eq!(state(&run), state(&skipped), "{name}: {stop}");
            if !guide.next(&mut run).expect("it goes on") {
                break;
            }
            guide.advance(&mut run, Instant(skipped.cluster().now().0 + 4_000));
            guide.previous(&mut run);
            assert_eq!((&guide.stop().name, state(&run)), (&stop, begins), "{name}");
            wait(&mut guide, &mut run, Micros(777));
            assert_eq!(state(&run), state(&skipped), "{name}: {stop} again");
            guide.next(&mut run).expect("it goes on");
        }
    }
}
