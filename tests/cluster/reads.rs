//! Tests for reads that are not written to the log (§8; dissertation §6.4), and for the risk of leases, which
//! depend on clocks.

use raft_sim::{Action, ClockSettings, Micros, NodeId, SubmissionState};
use raftarium_tests::TestCluster;

fn read(state: &SubmissionState) -> Option<String> {
    match state {
        SubmissionState::Read { answer, .. } => Some(answer.to_string()),
        _ => None,
    }
}

#[test]
fn read_at_any_node_returns_the_last_committed_value() {
    let mut sim = TestCluster::of(5, 3);
    let leader = sim.elect();
    sim.submit(leader, "set 7");
    sim.run_for(200);
    let last = sim.view(leader).status.last;
    for node in sim.all_but(&[]) {
        let submission = sim.submit(node, "get x");
        sim.run_for(300);
        assert_eq!(read(&sim.state(submission)).as_deref(), Some("x = 7"), "{node:?}");
    }
    assert_eq!(sim.view(leader).status.last, last, "nothing was written for it");
    let missing = sim.submit(leader, "get y");
    sim.run_for(300);
    assert_eq!(read(&sim.state(missing)).as_deref(), Some("there is no y"));
    sim.assert_no_violation();
}

/// A leader that cannot reach a majority may have been replaced, so it must not answer.
#[test]
fn isolated_leader_does_not_answer_reads() {
    let mut sim = TestCluster::with(3, |settings| settings.check_quorum = false);
    let old = sim.elect();
    sim.partition(&[&[old]]);
    let asked = sim.submit(old, "get x");
    sim.run_for(1_000);
    assert_eq!(sim.state(asked), SubmissionState::Reading);
    sim.heal().run_for(1_000);
    sim.assert_no_violation();
}

/// Isolates a leader whose clock runs at half speed, while the other clocks run at double speed. The others
/// elect a new leader and commit a write before the old leader's lease ends. Then a client reads from the old
/// leader.
fn read_from_a_slow_leader(lease: bool) -> TestCluster {
    let mut sim = TestCluster::with(11, |settings| {
        settings.reads.lease = lease;
        settings.link.latency = Micros::from_millis(2);
        settings.link.jitter = Micros::from_millis(1);
        settings.client.latency = Micros::from_millis(1);
    });
    let old = sim.elect();
    let clock = |sim: &mut TestCluster, node, per_million| {
        sim.act(Action::SetClock {
            node,
            settings: ClockSettings { per_million },
        });
    };
    for node in sim.all_but(&[]) {
        let rate = if node == old { 500_000 } else { 2_000_000 };
        clock(&mut sim, node, rate);
    }
    sim.run_for(30).partition(&[&[old]]);
    let elected = sim.until(400, |cluster| {
        cluster
            .leader()
            .is_some_and(|leader| leader != old && cluster.role(old) == Some(raft_sim::Role::Leader))
    });
    assert!(
        elected,
        "the others have elected somebody while the old one leads"
    );
    let new: NodeId = sim.cluster.leader().expect("a leader");
    let write = sim.submit(new, "set 2");
    assert!(sim.until(100, |cluster| {
        use raft_sim::Observed;
        let mut all = cluster.submissions();
        all.any(|one| one.id == write && matches!(one.state, SubmissionState::Done { .. }))
    }));
    sim.submit(old, "get x");
    sim.run_for(20);
    sim
}

/// Dissertation §6.4.1: a lease is safe only while clocks drift less than it allows for.
#[test]
fn lease_allows_a_stale_read_if_clocks_drift_too_much() {
    read_from_a_slow_leader(false).assert_no_violation();
    let broken = read_from_a_slow_leader(true).broken();
    assert_eq!(broken, ["Read Is Current", "Linearizable"]);
}

/// A lease saves the heartbeat round that a read would otherwise need.
#[test]
fn leader_with_a_lease_answers_a_read_at_once() {
    let mut sim = TestCluster::with(3, |settings| settings.reads.lease = true);
    let leader = sim.elect();
    sim.submit(leader, "set 7");
    sim.run_for(300);
    let asked = sim.submit(leader, "get x");
    sim.run_for(41);
    assert_eq!(
        read(&sim.state(asked)).as_deref(),
        Some("x = 7"),
        "the way there and back, and no more"
    );
    sim.assert_no_violation();
}
