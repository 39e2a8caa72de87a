//! Tests for operating a cluster: leadership transfers, shutdowns, timeouts, and faulty disks and clocks.

use raft_sim::raft::HaltReason;
use raft_sim::{Action, ClockSettings, Micros, NodeId, Role, SubmissionState, Timing};
use raftarium_tests::TestCluster;

/// Dissertation §3.10: the named node starts an election without waiting for its election timeout.
#[test]
fn leadership_is_transferred_to_the_named_node() {
    let mut sim = TestCluster::of(5, 3);
    let old = sim.elect();
    let new = sim.all_but(&[old])[1];
    sim.act(Action::Transfer { node: old, to: new });
    let refused = sim.cluster.act(Action::Transfer { node: old, to: new });
    assert!(refused.is_err(), "one at a time");
    assert!(sim.until(140, |cluster| cluster.role(new) == Some(Role::Leader)));
    sim.run_for(100);
    assert_eq!(sim.leaders(), [new]);
    sim.assert_no_violation();
}

/// The leader cancels a transfer that does not finish in time, and accepts commands again. This test catches
/// known mistake 29: a leadership transfer that never ends.
#[test]
fn leadership_transfer_to_a_stopped_node_is_cancelled() {
    let mut sim = TestCluster::of(5, 3);
    let leader = sim.elect();
    let away = sim.all_but(&[leader])[0];
    sim.stop(away);
    sim.act(Action::Transfer {
        node: leader,
        to: away,
    });
    let rejected = sim.submit(leader, "set 1");
    sim.run_for(100);
    assert!(matches!(
        sim.state(rejected),
        SubmissionState::Refused { .. } | SubmissionState::Travelling
    ));
    sim.run_for(1_000);
    assert_eq!(sim.leaders(), [leader]);
    assert_eq!(sim.view(leader).status.transfer, None);
    let write = sim.submit(leader, "set 2");
    sim.run_for(300);
    assert!(matches!(sim.state(write), SubmissionState::Done { .. }));
    sim.assert_no_violation();
}

/// Messages to a suspended node are lost, while those to a paused node are queued.
#[test]
fn suspended_leader_is_replaced_and_can_be_unsuspended() {
    let mut sim = TestCluster::of(3, 5);
    let old = sim.elect();
    sim.act(Action::Suspend { node: old });
    assert!(sim.until(2_000, |cluster| {
        cluster.leader().is_some_and(|leader| leader != old)
    }));
    assert!(sim.view(old).status.paused);
    sim.act(Action::Unsuspend { node: old }).run_for(1_000);
    assert_eq!(sim.leaders().len(), 1);
    assert!(!sim.view(old).status.paused);
    sim.assert_no_violation();
}

/// A shutdown finishes pending disk writes and answers waiting clients.
#[test]
fn shutdown_answers_waiting_clients_and_loses_no_write() {
    let mut sim = TestCluster::with(5, |settings| {
        settings.nodes = 3;
        settings.disk.flush = Micros::from_millis(30);
    });
    let leader = sim.elect();
    let write = sim.submit(leader, "set 1");
    sim.run_for(25);
    assert!(sim.view(leader).status.write_issued > sim.view(leader).status.write_persisted);
    sim.act(Action::ShutDown { node: leader }).run_for(25);
    assert_eq!(sim.view(leader).status.last.index.0, 2, "on its disk");
    assert!(matches!(sim.state(write), SubmissionState::Unknown { .. }));
    sim.assert_no_violation();
}

/// A follower that has recently heard from its leader votes for no other node (dissertation §4.2.3), unless
/// it was made to forget the leader.
#[test]
fn follower_grants_vote_at_once_after_forgetting_its_leader() {
    for forgets in [false, true] {
        let mut sim = TestCluster::with(5, |settings| {
            settings.nodes = 3;
            settings.pre_vote = false;
        });
        let leader = sim.elect();
        let [voter, other] = [0, 1].map(|position| sim.all_but(&[leader])[position]);
        sim.partition(&[&[leader]]);
        if forgets {
            sim.act(Action::ForgetLeader { node: voter });
            assert_eq!(sim.view(voter).status.leader, None);
        }
        sim.time_out(other);
        let elected = sim.until(60, |cluster| cluster.role(other) == Some(Role::Leader));
        assert_eq!(elected, forgets);
        sim.assert_no_violation();
    }
}

/// A restart clears a node's memory, but not its settings, which include the timeouts.
#[test]
fn timeout_settings_survive_a_restart() {
    let mut sim = TestCluster::of(3, 5);
    let leader = sim.elect();
    let node = sim.all_but(&[leader])[0];
    let timing = Timing {
        heartbeat_interval: Micros::from_millis(50),
        election_timeout_min: Micros::from_millis(2_000),
        election_timeout_max: Micros::from_millis(2_001),
    };
    sim.act(Action::SetTiming { node, timing });
    sim.stop(node).restart(node);
    let timer = sim.view(node).status.election_timer.expect("it waits");
    assert_eq!(timer.deadline.since(timer.started).0 / 1_000, 2_000);
    let wrong = Timing {
        election_timeout_min: Micros::from_millis(60),
        ..timing
    };
    let error = sim
        .cluster
        .act(Action::SetTiming { node, timing: wrong })
        .expect_err("refused");
    assert!(error.to_string().contains("at least 100 ms"), "{error}");
}

/// Heartbeats continue although the disk is stalled, so no follower starts an election. The leader itself
/// must step down (known mistake 44).
#[test]
fn leader_with_a_stalled_disk_steps_down() {
    let mut sim = TestCluster::of(3, 5);
    let old = sim.elect();
    sim.act(Action::StallDisk { node: old });
    sim.submit(old, "set 1");
    let replaced = |cluster: &raft_sim::Cluster| cluster.leader().is_some_and(|leader| leader != old);
    assert!(sim.until(3_000, replaced));
    sim.act(Action::UnstallDisk { node: old }).run_for(1_000);
    assert_eq!(sim.leaders().len(), 1);
    assert_eq!(
        sim.view(old).status.write_issued,
        sim.view(old).status.write_persisted
    );
    sim.assert_no_violation();
}

/// After a failed write, the content of the disk is unknown. The node must restart and read it again.
#[test]
fn node_halts_after_a_disk_failure_until_it_restarts() {
    let mut sim = TestCluster::of(3, 5);
    let leader = sim.elect();
    sim.act(Action::FailDisk { node: leader });
    assert_eq!(sim.view(leader).status.halted, Some(HaltReason::DiskFailed));
    let new = |cluster: &raft_sim::Cluster| {
        let leads = |node: &NodeId| *node != leader && cluster.role(*node) == Some(Role::Leader);
        cluster.settings().node_ids().any(|node| leads(&node))
    };
    assert!(sim.until(2_000, new));
    sim.stop(leader).restart(leader).run_for(1_000);
    assert_eq!(sim.view(leader).status.halted, None);
    assert_eq!(sim.leaders().len(), 1);
    sim.assert_no_violation();
}

/// The clock speed changes a node's timeouts, but must not affect safety.
#[test]
fn different_clock_speeds_violate_no_invariant() {
    for seed in 0..10 {
        let mut sim = TestCluster::of(5, seed);
        for (node, per_million) in (1..)
            .map(NodeId)
            .zip([500_000, 800_000, 1_000_000, 1_300_000, 2_000_000])
        {
            sim.act(Action::SetClock {
                node,
                settings: ClockSettings { per_million },
            });
        }
        sim.run_for(1_000);
        let leader = sim.cluster.leader().expect("a leader");
        let write = sim.submit(leader, "set 1");
        sim.run_for(2_000);
        assert!(
            !matches!(sim.state(write), SubmissionState::Travelling),
            "seed {seed}"
        );
        sim.assert_no_violation();
    }
}

/// The follower forwards the command to the leader instead of redirecting the client.
#[test]
fn follower_forwards_a_command_if_forwarding_is_enabled() {
    let mut sim = TestCluster::with(3, |settings| settings.forward_proposals = true);
    let leader = sim.elect();
    let follower = sim.all_but(&[leader])[0];
    let write = sim.submit(follower, "set 5");
    sim.run_for(25);
    assert_eq!(sim.state(write), SubmissionState::PassedOn { to: leader });
    sim.run_for(300);
    let state = sim.state(write);
    assert!(
        matches!(&state, SubmissionState::Done { answer, .. } if answer.to_string() == "x = 5"),
        "{state:?}"
    );
    sim.assert_no_violation();
}

/// Back-pressure: a leader that cannot commit accepts new commands only up to a total size.
#[test]
fn leader_without_a_majority_limits_uncommitted_bytes() {
    let mut sim = TestCluster::with(3, |settings| {
        settings.check_quorum = false;
        settings.limits.uncommitted_bytes = 40;
    });
    let leader = sim.elect();
    sim.partition(&[&[leader]]);
    for value in 0..20 {
        sim.submit(leader, &format!("set {value}"));
    }
    sim.run_for(50);
    let status = sim.view(leader).status;
    assert!(
        (2..=6).contains(&(status.last.index.0 - status.commit.0)),
        "{status:?}"
    );
    sim.heal().run_for(1_500);
    sim.assert_no_violation();
}
