//! Tests with five nodes that start, crash, pause and resume (§5.2).

use raft_sim::{OPENING_SEED, SubmissionState};
use raftarium_tests::{A, B, C, D, E, TestCluster};

/// A majority is always three of the five configured nodes, even if some are stopped. While only three nodes
/// run, a candidate needs all three votes, including its own (known mistake 19).
#[test]
fn cluster_has_a_leader_if_and_only_if_a_majority_runs() {
    for seed in 0..20 {
        let mut sim = TestCluster::with(seed, |settings| settings.all_stopped_at_start = true);
        sim.restart(A).run_for(2_000);
        assert_eq!(sim.leaders(), [], "one of five elects nobody");
        sim.restart(B).run_for(2_000);
        assert_eq!(sim.leaders(), [], "nor do two");
        sim.restart(C);
        let first = sim.elect();
        sim.restart(D).restart(E).run_for(3_000);
        assert_eq!(
            sim.leaders(),
            [first],
            "two more do not unseat the leader of three"
        );
        sim.stop(first);
        let second = sim.elect();
        assert_ne!(second, first);
        sim.stop(second);
        let third = sim.elect();
        assert!(third != first && third != second);
        sim.stop(third).run_for(5_000);
        assert_eq!(sim.leaders(), [], "the two that remain elect nobody");
        sim.restart(first);
        sim.elect();
        sim.assert_no_violation();
    }
}

/// First-time visitors see this run at 1/50 of real time: 300 ms of simulated time take 15 seconds.
#[test]
fn first_run_on_the_page_elects_a_leader_within_300_milliseconds() {
    let mut sim = TestCluster::with(OPENING_SEED, |settings| *settings = raft_sim::Settings::plain());
    assert!(sim.until(300, |cluster| cluster.leader().is_some()));
}

/// §5.2, §8: after a leader crashes, another node takes over, and no confirmed write is lost.
#[test]
fn confirmed_write_survives_a_crash_of_the_leader() {
    for seed in 0..20 {
        let mut sim = TestCluster::of(5, seed);
        let first = sim.elect();
        let write = sim.submit(first, "set 5");
        sim.run_for(300);
        assert!(matches!(sim.state(write), SubmissionState::Done { .. }));
        sim.stop(first);
        let second = sim.elect();
        sim.run_for(300);
        assert_eq!(sim.view(second).value, Some(("x".into(), Some(5))));
        sim.restart(first).run_for(500);
        assert_eq!(
            sim.view(first).value,
            Some(("x".into(), Some(5))),
            "it has caught up"
        );
        sim.assert_no_violation();
    }
}

#[test]
fn client_is_redirected_from_a_follower_to_the_leader() {
    let mut sim = TestCluster::of(5, 3);
    let leader = sim.elect();
    let follower = sim.all_but(&[leader])[0];
    let write = sim.submit(follower, "add 2");
    sim.run_for(400);
    assert!(matches!(sim.state(write), SubmissionState::Done { .. }));
    sim.assert_no_violation();
}

/// §5.3: with two of five nodes stopped, the others continue to commit. Restarted nodes catch up.
#[test]
fn stopped_minority_does_not_block_commits_and_catches_up() {
    let mut sim = TestCluster::of(5, 11);
    let leader = sim.elect();
    let away = &sim.all_but(&[leader])[..2];
    sim.stop(away[0]).stop(away[1]);
    for value in 1..=20 {
        sim.submit(leader, &format!("set {value}"));
        sim.run_for(60);
    }
    sim.run_for(300);
    assert_eq!(sim.view(leader).status.commit.0, 21);
    sim.restart(away[0]).restart(away[1]).run_for(1_000);
    for node in [A, B, C, D, E] {
        assert_eq!(sim.view(node).status.applied.0, 21, "{node:?}");
    }
    sim.assert_no_violation();
}

/// Unlike a stopped node, a paused node keeps its memory, and messages to it are queued.
#[test]
fn paused_leader_is_replaced_and_becomes_follower_on_resume() {
    let mut sim = TestCluster::of(3, 5);
    let first = sim.elect();
    sim.act(raft_sim::Action::Pause { node: first });
    let replaced = sim.until(2_000, |cluster| {
        [A, B, C]
            .into_iter()
            .any(|node| node != first && cluster.role(node) == Some(raft_sim::Role::Leader))
    });
    assert!(replaced);
    sim.run_for(300)
        .act(raft_sim::Action::Resume { node: first })
        .run_for(500);
    assert_eq!(sim.leaders().len(), 1);
    assert_ne!(sim.leaders(), [first]);
    sim.assert_no_violation();
}
