//! Tests for pausing a node: what happens to the messages that it receives, and to its disk writes.

use raft_sim::{Action, Cluster, DiskSettings, EventKind, Instant, Micros, NodeId, Observed, Settings};

const A: NodeId = NodeId(1);

/// A cluster of three nodes during its first elections, with a slow disk at node A.
fn with_a_slow_disk(seed: u64) -> Cluster {
    let settings = Settings {
        nodes: 3,
        ..Settings::default()
    };
    let mut cluster = Cluster::new(settings, seed).unwrap();
    let settings = DiskSettings {
        flush: Micros::from_millis(30),
        jitter: Micros::ZERO,
    };
    cluster.act(Action::SetDisk { node: A, settings }).unwrap();
    cluster.run_until(Instant(250_000));
    cluster
}

/// The crash discards the writes that waited during the pause. So after the restart, no write can finish in
/// less than the 30 ms that a new one takes.
#[test]
fn crash_after_a_pause_discards_waiting_writes() {
    for seed in sweep::sample(0..200) {
        let start = with_a_slow_disk(seed);
        for step in 0..40 {
            let mut cluster = start.clone();
            cluster.run_until(Instant(250_000 + step * 10_000));
            cluster.act(Action::Pause { node: A }).unwrap();
            cluster.run_until(Instant(cluster.now().0 + 60_000));
            cluster.act(Action::Resume { node: A }).unwrap();
            cluster.act(Action::Stop { node: A }).unwrap();
            cluster.act(Action::Restart { node: A }).unwrap();
            cluster.act(Action::TimeOut { node: A }).unwrap();
            let (from, begin) = (cluster.now(), cluster.journal().end());
            cluster.run_until(Instant(from.0 + 29_000));
            let early = cluster
                .journal()
                .since(begin)
                .find(|record| record.node == Some(A) && matches!(record.what, EventKind::Flushed { .. }));
            assert_eq!(early, None, "seed {seed}, step {step}");
        }
    }
}

/// Messages that wait for a paused node have already arrived. Cutting the link later loses only messages that
/// are still in transit.
#[test]
fn messages_held_for_a_paused_node_survive_a_later_link_cut() {
    let mut cluster = with_a_slow_disk(3);
    cluster.run_until(Instant(1_000_000));
    let leader = cluster.leader().unwrap();
    let other = NodeId(leader.0 % 3 + 1);
    cluster.act(Action::Pause { node: other }).unwrap();
    cluster.run_until(Instant(1_200_000));
    let waiting = cluster.node(other).unwrap().waiting;
    assert!(waiting > 0);
    cluster.act(Action::Resume { node: other }).unwrap();
    let begin = cluster.journal().end();
    let groups = vec![vec![other]];
    cluster.act(Action::Partition { groups }).unwrap();
    let lost_while_held = cluster
        .journal()
        .since(begin)
        .filter(|record| matches!(&record.what, EventKind::Lost(packet, _) if packet.name.to == other.into()))
        .count();
    cluster.run_until(cluster.now());
    let delivered = cluster
        .journal()
        .since(begin)
        .filter(
            |record| matches!(&record.what, EventKind::Delivered(packet) if packet.name.to == other.into()),
        )
        .count();
    assert!(delivered > 0, "{lost_while_held} lost");
}
