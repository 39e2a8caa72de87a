//! Tests for operating a cluster: leadership transfers, shutdowns, timeouts, and faulty disks and clocks.

use raft_sim::raft::HaltReason;
use raft_sim::{Action, ClockSettings, Micros, NodeId, Role, SubmissionState, Timing};
use raftarium_tests::Play;

/// Dissertation §3.10: the named node starts an election without waiting for its election timeout.
#[test]
fn leadership_is_transferred_to_the_named_node() {
    let mut play = Play::of(5, 3);
    let old = play.elect();
    let new = play.all_but(&[old])[1];
    play.act(Action::Transfer { node: old, to: new });
    let refused = play.cluster.act(Action::Transfer { node: old, to: new });
    assert!(refused.is_err(), "one at a time");
    assert!(play.until(140, |cluster| cluster.role(new) == Some(Role::Leader)));
    play.run_for(100);
    assert_eq!(play.leaders(), [new]);
    play.assert_no_violation();
}

/// The leader cancels a transfer that does not finish in time, and accepts commands again. This test catches
/// known mistake 29: a leadership transfer that never ends.
#[test]
fn leadership_transfer_to_a_stopped_node_is_cancelled() {
    let mut play = Play::of(5, 3);
    let leader = play.elect();
    let away = play.all_but(&[leader])[0];
    play.stop(away);
    play.act(Action::Transfer {
        node: leader,
        to: away,
    });
    let turned_away = play.submit(leader, "set 1");
    play.run_for(100);
    assert!(matches!(
        play.state(turned_away),
        SubmissionState::Refused { .. } | SubmissionState::Travelling
    ));
    play.run_for(1_000);
    assert_eq!(play.leaders(), [leader]);
    assert_eq!(play.view(leader).status.transfer, None);
    let write = play.submit(leader, "set 2");
    play.run_for(300);
    assert!(matches!(play.state(write), SubmissionState::Done { .. }));
    play.assert_no_violation();
}

/// Messages to a suspended node are lost, while those to a paused node are queued.
#[test]
fn suspended_leader_is_replaced_and_can_be_unsuspended() {
    let mut play = Play::of(3, 5);
    let old = play.elect();
    play.act(Action::Suspend { node: old });
    assert!(play.until(2_000, |cluster| {
        cluster.leader().is_some_and(|leader| leader != old)
    }));
    assert!(play.view(old).status.paused);
    play.act(Action::Unsuspend { node: old }).run_for(1_000);
    assert_eq!(play.leaders().len(), 1);
    assert!(!play.view(old).status.paused);
    play.assert_no_violation();
}

/// A shutdown finishes pending disk writes and answers waiting clients.
#[test]
fn shutdown_answers_waiting_clients_and_loses_no_write() {
    let mut play = Play::with(5, |settings| {
        settings.nodes = 3;
        settings.disk.flush = Micros::from_millis(30);
    });
    let leader = play.elect();
    let write = play.submit(leader, "set 1");
    play.run_for(25);
    assert!(play.view(leader).status.write_issued > play.view(leader).status.write_persisted);
    play.act(Action::ShutDown { node: leader }).run_for(25);
    assert_eq!(play.view(leader).status.last.index.0, 2, "on its disk");
    assert!(matches!(play.state(write), SubmissionState::Unknown { .. }));
    play.assert_no_violation();
}

/// A follower that has recently heard from its leader votes for no other node (dissertation §4.2.3), unless
/// it was made to forget the leader.
#[test]
fn follower_grants_vote_at_once_after_forgetting_its_leader() {
    for forgets in [false, true] {
        let mut play = Play::with(5, |settings| {
            settings.nodes = 3;
            settings.pre_vote = false;
        });
        let leader = play.elect();
        let [voter, other] = [0, 1].map(|position| play.all_but(&[leader])[position]);
        play.partition(&[&[leader]]);
        if forgets {
            play.act(Action::ForgetLeader { node: voter });
            assert_eq!(play.view(voter).status.leader, None);
        }
        play.time_out(other);
        let elected = play.until(60, |cluster| cluster.role(other) == Some(Role::Leader));
        assert_eq!(elected, forgets);
        play.assert_no_violation();
    }
}

/// A restart clears a node's memory, but not its settings, which include the timeouts.
#[test]
fn timeout_settings_survive_a_restart() {
    let mut play = Play::of(3, 5);
    let leader = play.elect();
    let node = play.all_but(&[leader])[0];
    let timing = Timing {
        heartbeat_interval: Micros::from_millis(50),
        election_timeout_min: Micros::from_millis(2_000),
        election_timeout_max: Micros::from_millis(2_001),
    };
    play.act(Action::SetTiming { node, timing });
    play.stop(node).restart(node);
    let timer = play.view(node).status.election_timer.expect("it waits");
    assert_eq!(timer.deadline.since(timer.started).0 / 1_000, 2_000);
    let wrong = Timing {
        election_timeout_min: Micros::from_millis(60),
        ..timing
    };
    let error = play
        .cluster
        .act(Action::SetTiming { node, timing: wrong })
        .expect_err("refused");
    assert!(error.to_string().contains("at least 100 ms"), "{error}");
}

/// Heartbeats continue although the disk is stalled, so no follower starts an election. The leader itself
/// must step down (known mistake 44).
#[test]
fn leader_with_a_stalled_disk_steps_down() {
    let mut play = Play::of(3, 5);
    let old = play.elect();
    play.act(Action::StallDisk { node: old });
    play.submit(old, "set 1");
    let replaced = |cluster: &raft_sim::Cluster| cluster.leader().is_some_and(|leader| leader != old);
    assert!(play.until(3_000, replaced));
    play.act(Action::UnstallDisk { node: old }).run_for(1_000);
    assert_eq!(play.leaders().len(), 1);
    assert_eq!(
        play.view(old).status.write_issued,
        play.view(old).status.write_persisted
    );
    play.assert_no_violation();
}

/// After a failed write, the content of the disk is unknown. The node must restart and read it again.
#[test]
fn node_halts_after_a_disk_failure_until_it_restarts() {
    let mut play = Play::of(3, 5);
    let leader = play.elect();
    play.act(Action::FailDisk { node: leader });
    assert_eq!(play.view(leader).status.halted, Some(HaltReason::DiskFailed));
    let new = |cluster: &raft_sim::Cluster| {
        let leads = |node: &NodeId| *node != leader && cluster.role(*node) == Some(Role::Leader);
        cluster.settings().node_ids().any(|node| leads(&node))
    };
    assert!(play.until(2_000, new));
    play.stop(leader).restart(leader).run_for(1_000);
    assert_eq!(play.view(leader).status.halted, None);
    assert_eq!(play.leaders().len(), 1);
    play.assert_no_violation();
}

/// The clock speed changes a node's timeouts, but must not affect safety.
#[test]
fn different_clock_speeds_violate_no_invariant() {
    for seed in 0..10 {
        let mut play = Play::of(5, seed);
        for (node, per_million) in (1..)
            .map(NodeId)
            .zip([500_000, 800_000, 1_000_000, 1_300_000, 2_000_000])
        {
            play.act(Action::SetClock {
                node,
                dial: ClockSettings { per_million },
            });
        }
        play.run_for(1_000);
        let leader = play.cluster.leader().expect("a leader");
        let write = play.submit(leader, "set 1");
        play.run_for(2_000);
        assert!(
            !matches!(play.state(write), SubmissionState::Travelling),
            "seed {seed}"
        );
        play.assert_no_violation();
    }
}

/// The follower forwards the command to the leader instead of redirecting the client.
#[test]
fn follower_forwards_a_command_if_forwarding_is_enabled() {
    let mut play = Play::with(3, |settings| settings.forward_proposals = true);
    let leader = play.elect();
    let follower = play.all_but(&[leader])[0];
    let write = play.submit(follower, "set 5");
    play.run_for(25);
    assert_eq!(play.state(write), SubmissionState::PassedOn { to: leader });
    play.run_for(300);
    let state = play.state(write);
    assert!(
        matches!(&state, SubmissionState::Done { answer, .. } if answer.to_string() == "x = 5"),
        "{state:?}"
    );
    play.assert_no_violation();
}

/// Back-pressure: a leader that cannot commit accepts new commands only up to a total size.
#[test]
fn leader_without_a_majority_limits_uncommitted_bytes() {
    let mut play = Play::with(3, |settings| {
        settings.check_quorum = false;
        settings.limits.uncommitted_bytes = 40;
    });
    let leader = play.elect();
    play.partition(&[&[leader]]);
    for value in 0..20 {
        play.submit(leader, &format!("set {value}"));
    }
    play.run_for(50);
    let taken = play.view(leader).status;
    assert!(
        (2..=6).contains(&(taken.last.index.0 - taken.commit.0)),
        "{taken:?}"
    );
    play.heal().run_for(1_500);
    play.assert_no_violation();
}
