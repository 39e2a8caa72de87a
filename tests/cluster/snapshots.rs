//! Tests for snapshots (§7): taking, sending in chunks, installing, and restarting from them.

use raft_sim::{Action, EventKind, Invariant, Micros, Observed, PacketKind, SubmissionState};
use raftarium_tests::{A, B, C, TestCluster};

/// Creates a cluster that takes a snapshot after every ten entries, keeps the last two of these entries in
/// the log, and sends small chunks.
fn snapshotting_cluster(seed: u64) -> TestCluster {
    TestCluster::with(seed, |settings| {
        settings.nodes = 3;
        settings.snapshots.every = Some(10);
        settings.snapshots.keep = 2;
        settings.snapshots.chunk_bytes = 16;
    })
}

fn fill(sim: &mut TestCluster, commands: u64) {
    let leader = sim.cluster.leader().expect("a leader");
    for value in 0..commands {
        sim.submit(leader, &format!("set key{} {value}", value % 7));
        sim.run_for(30);
    }
    sim.run_for(300);
}

fn happened(sim: &TestCluster, predicate: impl Fn(&EventKind) -> bool) -> bool {
    sim.cluster.journal().iter().any(|record| predicate(&record.what))
}

#[test]
fn follower_far_behind_receives_a_snapshot_in_chunks() {
    let mut sim = snapshotting_cluster(3);
    let leader = sim.elect();
    let behind = sim.all_but(&[leader])[0];
    sim.stop(behind);
    fill(&mut sim, 40);
    assert!(
        sim.view(leader).status.base.index.0 >= 30,
        "the log before is forgotten"
    );
    sim.restart(behind);
    assert!(sim.until(3_000, |cluster| cluster.machine(behind)
        == cluster.machine(leader)));
    assert!(happened(&sim, |what| matches!(what, EventKind::Installed { .. })));
    let chunks = sim.cluster.journal().iter().filter(
        |record| matches!(&record.what, EventKind::Delivered(packet) if packet.kind == PacketKind::Chunk),
    );
    assert!(chunks.count() > 3, "it came in several pieces");
    sim.assert_no_violation();
}

/// A lost chunk is sent again. If no chunk arrives, the leader gives up and tries again later (known mistake
/// 39).
#[test]
fn snapshot_is_sent_again_after_a_cut_link_is_restored() {
    let mut sim = snapshotting_cluster(5);
    let leader = sim.elect();
    let behind = sim.all_but(&[leader])[0];
    sim.stop(behind);
    fill(&mut sim, 40);
    sim.restart(behind);
    let is_sending_chunks = |cluster: &raft_sim::Cluster| {
        cluster
            .messages()
            .any(|message| message.kind == PacketKind::Chunk)
    };
    assert!(sim.until(2_000, is_sending_chunks));
    sim.act(Action::Cut {
        from: leader,
        to: behind,
    });
    let given_up = |cluster: &raft_sim::Cluster| {
        let last = cluster.journal().last();
        last.is_some_and(|record| matches!(record.what, EventKind::SnapshotGivenUp { .. }))
            || cluster
                .journal()
                .iter()
                .rev()
                .take(20)
                .any(|record| matches!(record.what, EventKind::SnapshotGivenUp { .. }))
    };
    assert!(sim.until(3_000, given_up));
    sim.heal();
    assert!(sim.until(5_000, |cluster| cluster.machine(behind)
        == cluster.machine(leader)));
    sim.assert_no_violation();
}

#[test]
fn restarted_node_loads_its_snapshot() {
    let mut sim = snapshotting_cluster(7);
    sim.elect();
    fill(&mut sim, 25);
    for node in [A, B, C] {
        sim.stop(node);
        let view = sim.view(node).status;
        assert!(view.snapshot.is_some_and(|last| last.index.0 >= 20), "{view:?}");
        // The log still contains the last entries that the snapshot covers, for followers that are slightly
        // behind.
        assert!(
            view.base.index.0 >= 10 && view.base <= view.snapshot.unwrap(),
            "{view:?}"
        );
    }
    for node in [A, B, C] {
        sim.restart(node);
    }
    let leader = sim.elect();
    let read = sim.submit(leader, "get key3");
    sim.run_for(300);
    let state = sim.state(read);
    assert!(
        matches!(&state, SubmissionState::Read { answer, .. } if answer.to_string() == "key3 = 24"),
        "{state:?}"
    );
    sim.assert_no_violation();
}

/// A log can be compacted only after a snapshot was taken.
#[test]
fn log_is_compacted_up_to_a_manual_snapshot() {
    let mut sim = TestCluster::of(3, 3);
    let node = sim.elect();
    let error = sim.cluster.act(Action::Compact { node }).expect_err("refused");
    assert_eq!(
        error.to_string(),
        format!(
            "{} has no log entry that its snapshot covers",
            raft_sim::letter(node)
        )
    );
    fill(&mut sim, 5);
    sim.act(Action::TakeSnapshot { node }).run_for(50);
    assert_eq!(sim.view(node).status.base.index.0, 0);
    assert!(
        sim.cluster.act(Action::TakeSnapshot { node }).is_err(),
        "there is nothing new"
    );
    sim.act(Action::Compact { node });
    let status = sim.view(node).status;
    assert_eq!(status.base, status.snapshot.unwrap());
    assert_eq!(sim.cluster.entry(node, status.base.index), None);
    fill(&mut sim, 3);
    sim.assert_no_violation();
}

/// A node ignores a snapshot that is not completely on disk.
#[test]
fn crash_while_writing_a_snapshot_loses_only_the_snapshot() {
    let mut sim = TestCluster::with(8, |settings| {
        settings.disk.flush = Micros::from_millis(20);
        settings.disk.jitter = Micros::ZERO;
    });
    let node = sim.elect();
    fill(&mut sim, 5);
    sim.act(Action::TakeSnapshot { node }).run_for(40);
    sim.stop(node);
    assert_eq!(sim.view(node).status.snapshot, None);
    sim.restart(node).run_for(1_000);
    assert_eq!(
        sim.cluster.machine(node).map(|machine| machine.iter().count()),
        Some(5)
    );
    assert!(!sim.broken().contains(&Invariant::StateMachineSafety.name()));
    sim.assert_no_violation();
}
