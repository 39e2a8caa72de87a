//! Tests with five nodes that start, crash, pause and resume (§5.2).

use raft_sim::{OPENING_SEED, SubmissionState};
use raftarium_tests::{A, B, C, D, E, Play};

/// A majority is always three of the five configured nodes, even if some are stopped. While only three nodes
/// run, a candidate needs all three votes, including its own (known mistake 19).
#[test]
fn cluster_has_a_leader_if_and_only_if_a_majority_runs() {
    for seed in 0..20 {
        let mut play = Play::with(seed, |settings| settings.all_stopped_at_start = true);
        play.restart(A).run_for(2_000);
        assert_eq!(play.leaders(), [], "one of five elects nobody");
        play.restart(B).run_for(2_000);
        assert_eq!(play.leaders(), [], "nor do two");
        play.restart(C);
        let first = play.elect();
        play.restart(D).restart(E).run_for(3_000);
        assert_eq!(
            play.leaders(),
            [first],
            "two more do not unseat the leader of three"
        );
        play.stop(first);
        let second = play.elect();
        assert_ne!(second, first);
        play.stop(second);
        let third = play.elect();
        assert!(third != first && third != second);
        play.stop(third).run_for(5_000);
        assert_eq!(play.leaders(), [], "the two that remain elect nobody");
        play.restart(first);
        play.elect();
        play.assert_no_violation();
    }
}

/// First-time visitors see this run at 1/50 of real time: 300 ms of simulated time take 15 seconds.
#[test]
fn first_run_on_the_page_elects_a_leader_within_300_milliseconds() {
    let mut play = Play::with(OPENING_SEED, |settings| *settings = raft_sim::Settings::plain());
    assert!(play.until(300, |cluster| cluster.leader().is_some()));
}

/// §5.2, §8: after a leader crashes, another node takes over, and no confirmed write is lost.
#[test]
fn confirmed_write_survives_a_crash_of_the_leader() {
    for seed in 0..20 {
        let mut play = Play::of(5, seed);
        let first = play.elect();
        let write = play.submit(first, "set 5");
        play.run_for(300);
        assert!(matches!(play.state(write), SubmissionState::Done { .. }));
        play.stop(first);
        let second = play.elect();
        play.run_for(300);
        assert_eq!(play.view(second).value, Some(("x".into(), Some(5))));
        play.restart(first).run_for(500);
        assert_eq!(
            play.view(first).value,
            Some(("x".into(), Some(5))),
            "it has caught up"
        );
        play.assert_no_violation();
    }
}

#[test]
fn client_is_redirected_from_a_follower_to_the_leader() {
    let mut play = Play::of(5, 3);
    let leader = play.elect();
    let follower = play.all_but(&[leader])[0];
    let write = play.submit(follower, "add 2");
    play.run_for(400);
    assert!(matches!(play.state(write), SubmissionState::Done { .. }));
    play.assert_no_violation();
}

/// §5.3: with two of five nodes stopped, the others continue to commit. Restarted nodes catch up.
#[test]
fn stopped_minority_does_not_block_commits_and_catches_up() {
    let mut play = Play::of(5, 11);
    let leader = play.elect();
    let away = &play.all_but(&[leader])[..2];
    play.stop(away[0]).stop(away[1]);
    for value in 1..=20 {
        play.submit(leader, &format!("set {value}"));
        play.run_for(60);
    }
    play.run_for(300);
    assert_eq!(play.view(leader).status.commit.0, 21);
    play.restart(away[0]).restart(away[1]).run_for(1_000);
    for node in [A, B, C, D, E] {
        assert_eq!(play.view(node).status.applied.0, 21, "{node:?}");
    }
    play.assert_no_violation();
}

/// Unlike a stopped node, a paused node keeps its memory, and messages to it are queued.
#[test]
fn paused_leader_is_replaced_and_becomes_follower_on_resume() {
    let mut play = Play::of(3, 5);
    let first = play.elect();
    play.act(raft_sim::Action::Pause { node: first });
    let replaced = play.until(2_000, |cluster| {
        [A, B, C]
            .into_iter()
            .any(|node| node != first && cluster.role(node) == Some(raft_sim::Role::Leader))
    });
    assert!(replaced);
    play.run_for(300)
        .act(raft_sim::Action::Resume { node: first })
        .run_for(500);
    assert_eq!(play.leaders().len(), 1);
    assert_ne!(play.leaders(), [first]);
    play.assert_no_violation();
}
