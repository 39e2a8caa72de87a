//! Tests for searching and shrinking runs. The results must not depend on how the work is divided into steps.

use raft_sim::Replay;
use raft_sim::goal::Goal;
use raft_sim::search::{self, Found, Search};
use raft_sim::shrink::{self, Shrink};
use raft_sim::{Action, Instant, Invariant, Micros, NodeId, Rules, Run, Settings};

const HALF_A_MINUTE: Micros = Micros::from_millis(30_000);

fn find(mut search: Search, slice: u64) -> Option<Found> {
    loop {
        match search.step(slice) {
            search::SearchProgress::Searching => {}
            search::SearchProgress::Found(found) => return Some(*found),
            search::SearchProgress::Over => return None,
        }
    }
}

fn without_checking_logs(goal: Goal) -> Search {
    Search::new(goal, 0..40, HALF_A_MINUTE).with(|settings| settings.rules.vote_checks_log = false)
}

#[test]
fn run_found_by_search_ends_at_the_violation_and_replays_exactly() {
    let found = find(without_checking_logs(Goal::AnyInvariant), 10_000).expect("an invariant is violated");
    let replayed = found.recording.replay().unwrap();
    let broken: Vec<_> = replayed.violations().map(|(event, _)| event).collect();
    assert_eq!(broken.first(), Some(&found.event));
    assert_eq!(replayed.events(), found.events);
    assert_eq!(replayed.stamp().at, found.at);
    assert!(
        find(without_checking_logs(Goal::AnyInvariant), 777) == Some(found),
        "however it is sliced"
    );
}

#[test]
fn search_finds_every_common_situation() {
    // Rare situations are skipped: figure 8 needs a crash at the right moment, and a session expires only
    // when too many others are opened.
    let rare = |goal: &Goal| goal.is_invariant() || matches!(goal, Goal::Overwritten | Goal::SessionExpired);
    for goal in Goal::SITUATIONS.into_iter().filter(|goal| !rare(goal)) {
        let Some(found) = find(Search::new(goal, 0..60, HALF_A_MINUTE), u64::MAX) else {
            panic!("no {goal} in 60 fault runs");
        };
        let replayed = found.recording.replay().unwrap();
        assert_eq!(goal.met(&replayed, found.event), Some(found.event), "{goal}");
    }
}

/// The shrunk run must also have less than a quarter of the original run's actions, and less than a quarter
/// of its events.
#[test]
fn shrunk_run_violates_invariant_only_with_raft_rule_switched_off() {
    let found = find(without_checking_logs(Goal::AnyInvariant), u64::MAX).expect("an invariant is violated");
    let mut shrink = Shrink::new(found.recording.clone(), Goal::AnyInvariant).unwrap();
    assert_eq!(shrink.run(), shrink::ShrinkProgress::Done);
    let (before, after) = (shrink.before(), shrink.after());
    println!(
        "{before:?} {after:?} {} tried {} events",
        shrink.tried(),
        shrink.events()
    );
    println!("{}", serde_json::to_string(&shrink.recording()).unwrap());
    assert!(after.actions < before.actions / 4, "{before:?} {after:?}");
    assert!(after.events < before.events / 4, "{before:?} {after:?}");
    assert!(after.bytes < before.bytes);
    let replayed = shrink.recording().replay().unwrap();
    let (event, violation) = replayed.violations().next().expect("broken");
    assert_eq!(
        (Some(event), Goal::Invariant(violation.invariant())),
        (shrink.event(), shrink.goal())
    );
    let mut sound = Replay::of(shrink.recording(), |settings| settings.rules = Rules::ALL).unwrap();
    assert!(sound.finish(u64::MAX));
    assert_eq!(sound.cluster().violations().count(), 0);
}

#[test]
fn shrinking_in_steps_gives_the_same_recording() {
    let found = find(without_checking_logs(Goal::AnyInvariant), u64::MAX).expect("an invariant is violated");
    let shrink = || {
        Shrink::new(found.recording.clone(), Goal::AnyInvariant)
            .unwrap()
            .within(2_000_000)
    };
    let mut whole = shrink();
    whole.run();
    let mut sliced = shrink();
    let mut slices = 0;
    while sliced.step(20_011) == shrink::ShrinkProgress::Shrinking {
        if slices % 16 == 0 {
            sliced.recording().replay().expect("exact at any time");
        }
        slices += 1;
    }
    assert_eq!(sliced.recording(), whole.recording());
}

#[test]
fn run_that_does_not_meet_the_goal_is_not_shrunk() {
    let recording = raft_sim::generate::recording(3);
    let mut shrink = Shrink::new(recording.clone(), Goal::Invariant(Invariant::ElectionSafety)).unwrap();
    assert_eq!(shrink.run(), shrink::ShrinkProgress::NotMet);
    assert_eq!(shrink.recording(), &recording);
}

/// Shrinking works for situations as well as for violations.
#[test]
fn run_with_split_vote_is_shrunk_to_a_few_actions() {
    let found = find(Search::new(Goal::SplitVote, 0..40, HALF_A_MINUTE), u64::MAX).expect("split");
    // The smallest run is found after 200,000 events. With the default budget, shrinking would continue for
    // 150 times as many events.
    let mut shrink = Shrink::new(found.recording, Goal::SplitVote)
        .unwrap()
        .within(1_000_000);
    assert_eq!(shrink.run(), shrink::ShrinkProgress::Done);
    assert!(shrink.after().actions <= 6, "{:?}", shrink.after());
    let replayed = shrink.recording().replay().unwrap();
    assert_eq!(
        Goal::SplitVote.met(&replayed, shrink.event().unwrap()),
        shrink.event()
    );
}

/// A cluster can only be expected to recover if its faults are repaired, so shrinking must keep the repairs.
#[test]
fn shrinking_a_run_with_liveness_violation_keeps_all_nodes_running() {
    let settings = Settings {
        all_stopped_at_start: true,
        ..Settings::default()
    };
    let mut run = Run::new(settings, 7).unwrap();
    for node in (1..=5).map(NodeId) {
        run.act(Action::Restart { node }).unwrap();
    }
    // This is too short for an election, so the run violates liveness.
    let within = Micros::from_millis(100);
    run.act(Action::AwaitLife { within }).unwrap();
    run.advance_to(Instant(200_000));
    let mut shrink = Shrink::new(run.recording(), Goal::AnyInvariant).unwrap();
    let mut actions = Vec::new();
    while shrink.step(1) == shrink::ShrinkProgress::Shrinking {
        if shrink.recording().actions == actions {
            continue;
        }
        actions.clone_from(&shrink.recording().actions);
        let cluster = shrink.recording().replay().unwrap();
        let (running, _) = cluster.running_and_majority();
        assert_eq!(running, cluster.settings().nodes, "{actions:?}");
    }
    assert_eq!(shrink.goal(), Goal::Invariant(Invariant::Liveness));
    assert!(actions.len() < 5, "{actions:?}");
}

/// After a change of the settings, shrinking must replay the run from its start. A checkpoint from before the
/// first action still has the old settings, so the run would not change, and shrinking would try the same
/// change again and again.
#[test]
fn shrinking_finishes_within_budget_if_run_begins_without_actions() {
    let mut run = Run::new(Settings::default(), 7).unwrap();
    run.advance_to(Instant(3_000_000));
    let node = run.cluster().leader().unwrap();
    let to = NodeId(node.0 % 5 + 1);
    run.act(Action::Transfer { node, to }).unwrap();
    run.advance_to(Instant(3_500_000));
    let mut shrink = Shrink::new(run.recording(), Goal::HandOver)
        .unwrap()
        .within(2_000_000);
    assert_eq!(shrink.run(), shrink::ShrinkProgress::Done);
    assert!(shrink.events() < 1_000_000, "{} events", shrink.events());
    // Shrinking removes the nodes with the highest numbers, but must keep both nodes of the leadership
    // transfer.
    assert_eq!(shrink.recording().settings.nodes, node.0.max(to.0));
}
