//! Snapshots: log compaction, and followers that catch up from a snapshot (§7).

use crate::support::*;
use raftarium_core::{
    Change, Configuration, DropReason, Event, Index, Input, InputError, Message, MessageKind, Snapshot, Step,
};

/// Returns a cluster in which N3 lacks ten commands. The leader N1 has compacted the first eight of them.
fn n3_lacks_compacted_entries() -> Cluster {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 0..10 {
        cluster.propose(N1, "a").unwrap();
        cluster.deliver_only_among(&[N1, N2]);
    }
    cluster.compact(N1, 9);
    cluster
}

/// Runs heartbeats until the leader notices that N3 is behind. The snapshot stays in flight.
fn run_heartbeats_until_snapshot_is_sent(cluster: &mut Cluster) {
    cluster.run_timers(N1, 250);
    cluster.deliver(not(of_kind(MessageKind::InstallSnapshot)));
}

/// §7
#[test]
fn follower_that_lacks_compacted_entries_receives_snapshot() {
    let mut cluster = n3_lacks_compacted_entries();
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    assert!(matches!(
        cluster.messages_to(N3)[..],
        [Message::InstallSnapshot(_)]
    ));
    cluster.deliver_all();
    assert_eq!(
        (cluster.commit_index(N3), cluster.nodes[&N3].log().base()),
        (11, log_id(1, 9))
    );
    let applied: Vec<_> = cluster.applied[&N3].iter().map(|(id, _)| id.index.0).collect();
    assert_eq!(
        applied,
        [10, 11],
        "the snapshot should replace the entries before 10"
    );
    cluster.propose(N1, "b").unwrap();
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N3), 12);
}

/// A snapshot contains only committed entries, so its receiver needs no separate message with the commit
/// index. etcd: `snapshot_succeed_via_app_resp.txt`.
#[test]
fn leader_sends_no_commit_notification_after_snapshot_of_whole_log() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.deliver_only_among(&[N1, N2]);
    cluster.compact(N1, 1);
    cluster.messages.clear();
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    cluster.deliver(sent_to(N3));
    cluster.deliver_one(|envelope| {
        envelope.from == N3 && envelope.message.kind() == MessageKind::AppendEntriesReply
    });
    assert!(cluster.progress(N1, N3).is_streaming());
    assert_eq!(
        (cluster.commit_index(N3), cluster.messages_to(N3)),
        (1, Vec::new())
    );
}

/// The snapshot is lost, but an older one reaches the follower. That is sufficient if the leader still has
/// all entries after the older snapshot. etcd: `snapshot_succeed_via_app_resp_behind.txt`.
#[test]
fn leader_resumes_appends_if_an_older_snapshot_reaches_the_follower() {
    let mut cluster = n3_lacks_compacted_entries();
    cluster
        .input(N1, Input::SnapshotTaken { upto: Index(11) })
        .unwrap();
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    cluster.messages.clear();
    cluster.inject(N3, N1, 1, accepted(8));
    assert!(
        !cluster.progress(N1, N3).is_streaming(),
        "the leader should still need a snapshot, because it has compacted entry 9"
    );
    cluster.inject(N3, N1, 1, accepted(9));
    assert!(cluster.progress(N1, N3).is_streaming());
    assert!(
        matches!(cluster.messages_to(N3)[..], [Message::AppendEntries { previous, .. }] if *previous == log_id(1, 9))
    );
}

#[test]
fn node_restarts_from_snapshot_and_later_entries() {
    let mut cluster = n3_lacks_compacted_entries();
    cluster.restart(N1);
    let node = &cluster.nodes[&N1];
    assert_eq!(
        (node.commit_index(), node.applied_index(), node.log().last()),
        (Index(9), Index(9), log_id(1, 11))
    );
}

#[test]
fn snapshot_is_resent_after_host_reports_it_lost() {
    let mut cluster = n3_lacks_compacted_entries();
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    cluster.messages.clear();
    cluster.run_timers(N1, 200);
    cluster.deliver_all();
    assert_eq!(
        cluster.commit_index(N3),
        1,
        "the leader should wait for the host's report"
    );
    cluster
        .input(
            N1,
            Input::SnapshotSent {
                to: N3,
                arrived: false,
            },
        )
        .unwrap();
    cluster.run_timers(N1, 200);
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N3), 11);
}

/// The leader's host reports when a snapshot has arrived, but not when it is on the receiver's disk.
#[test]
fn snapshot_is_resent_if_receiver_crashes_before_saving_it() {
    let mut cluster = n3_lacks_compacted_entries();
    cluster.disks_are_instant = false;
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    cluster.flush_all();
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    cluster.deliver_all();
    assert_eq!(
        cluster.messages_from(N3).len(),
        0,
        "N3 should not acknowledge a snapshot that is not on its disk"
    );
    cluster.restart(N3);
    cluster
        .input(
            N1,
            Input::SnapshotSent {
                to: N3,
                arrived: true,
            },
        )
        .unwrap();
    cluster.disks_are_instant = true;
    cluster.flush_all();
    cluster.deliver_all();
    cluster
        .input(
            N1,
            Input::SnapshotSent {
                to: N3,
                arrived: false,
            },
        )
        .unwrap();
    cluster.run_timers(N1, 300);
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N3), 11);
}

/// Figure 13: "Discard the entire log".
#[test]
fn snapshot_replaces_conflicting_log() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N3, 1, None, &[1, 1, 1, 1, 1, 1]);
    let snapshot = Snapshot {
        last: log_id(2, 4),
        configuration: Configuration::of([N1, N2, N3]).unwrap(),
    };
    cluster.inject(N1, N3, 2, Message::InstallSnapshot(Box::new(snapshot)));
    assert_eq!(cluster.nodes[&N3].log().last(), log_id(2, 4));
    cluster.inject(N1, N3, 2, append(log_id(2, 4), &[2], 5));
    assert_eq!(cluster.commit_index(N3), 5);
    cluster.restart(N3);
    assert_eq!(cluster.nodes[&N3].log().last(), log_id(2, 5));
}

/// Figure 13: "If existing log entry has same index and term as snapshot's last included entry, retain log
/// entries following it and reply".
#[test]
fn entries_after_snapshot_are_kept_if_snapshot_matches_log() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N3, 2, None, &[1, 2, 2, 2, 2]);
    let snapshot = Snapshot {
        last: log_id(2, 3),
        configuration: Configuration::of([N1, N2, N3]).unwrap(),
    };
    cluster.inject(N1, N3, 2, Message::InstallSnapshot(Box::new(snapshot.clone())));
    assert_eq!(
        (cluster.nodes[&N3].log().last(), cluster.commit_index(N3)),
        (log_id(2, 5), 3)
    );
    let older = Snapshot {
        last: log_id(1, 1),
        ..snapshot
    };
    cluster.inject(N1, N3, 2, Message::InstallSnapshot(Box::new(older)));
    assert_eq!(cluster.commit_index(N3), 3);
    assert_eq!(cluster.messages_from(N3), [&accepted(3), &accepted(3)]);
}

/// The follower has compacted the entry that the append follows, so it cannot compare terms. But compacted
/// entries are committed, so they match.
#[test]
fn follower_accepts_append_that_overlaps_its_snapshot() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 0..5 {
        cluster.propose(N1, "a").unwrap();
    }
    cluster.deliver_all();
    cluster.compact(N2, 5);
    cluster.inject(N1, N2, 1, append(log_id(1, 2), &[1, 1, 1, 1, 1], 7));
    assert_eq!(
        (cluster.commit_index(N2), cluster.nodes[&N2].log().last()),
        (7, log_id(1, 7))
    );
}

/// §7
#[test]
fn snapshot_includes_configuration() {
    let mut cluster = n3_lacks_compacted_entries();
    cluster.join(N4);
    cluster
        .change_members(N1, &Change::one(Step::AddVoter(N4)))
        .unwrap();
    cluster.deliver_only_among(&[N1, N2, N4]);
    cluster.compact(N1, 12);
    cluster.restart(N3);
    run_heartbeats_until_snapshot_is_sent(&mut cluster);
    cluster.deliver_all();
    assert_eq!(cluster.members(N3).voters().len(), 4);
    assert_eq!(cluster.members(N4).voters().len(), 4);
}

#[test]
fn snapshot_of_unapplied_entries_is_refused() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let (upto, applied) = (Index(5), Index(1));
    assert_eq!(
        cluster.input(N1, Input::SnapshotTaken { upto }),
        Err(InputError::NotApplied { upto, applied })
    );
}

/// Compaction would lose entries that no snapshot contains.
#[test]
fn compaction_of_entries_outside_snapshot_is_refused() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let (upto, snapshot) = (Index(1), Index(0));
    assert_eq!(
        cluster.input(N1, Input::Compact { upto }),
        Err(InputError::NotInSnapshot { upto, snapshot })
    );
}

#[test]
fn compaction_is_reported_as_event() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.compact(N1, 1);
    let compactions = cluster.count_events(N1, |event| matches!(event, Event::Compacted { .. }));
    assert_eq!(compactions, 1);
}

#[test]
fn snapshot_with_impossible_last_entry_is_dropped() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N2, 4, None, &[2, 2]);
    cluster.inject(N1, N2, 5, append(log_id(2, 2), &[], 2));
    assert_eq!(cluster.commit_index(N2), 2);
    let beyond = u64::MAX / 2 + 1;
    let lasts = [
        log_id(0, 9),
        log_id(5, 0),
        log_id(6, 9),
        log_id(5, u64::MAX),
        log_id(5, beyond),
        log_id(1, 9),
        log_id(3, 1),
    ];
    for last in lasts {
        let configuration = cluster.members(N2).clone();
        let snapshot = Snapshot { last, configuration };
        cluster.inject(N1, N2, 5, Message::InstallSnapshot(Box::new(snapshot)));
        assert_eq!(cluster.log_terms(N2), [2, 2], "{last:?}");
        assert_eq!(cluster.drop_reason(N2), Some(DropReason::Absurd), "{last:?}");
    }
}

/// A snapshot holds only committed entries, so no correct leader sends such an append.
#[test]
fn append_that_conflicts_with_snapshot_is_dropped() {
    let mut cluster = Cluster::of(3);
    let (last, configuration) = (log_id(4, 6), cluster.members(N2).clone());
    let snapshot = Snapshot { last, configuration };
    cluster.inject(N1, N2, 7, Message::InstallSnapshot(Box::new(snapshot)));
    cluster.inject(N3, N2, 8, append(log_id(1, 5), &[1, 1], 0));
    let against = DropReason::AgainstCommitted { commit: Index(6) };
    assert_eq!(cluster.drop_reason(N2), Some(against));
    assert_eq!(cluster.nodes[&N2].log().last(), last);
}

/// Returns three nodes that have committed `count` commands.
fn cluster_with_commands(count: usize) -> Cluster {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 0..count {
        cluster.propose(N1, "x").unwrap();
    }
    cluster.deliver_all();
    cluster
}

#[test]
fn snapshot_metadata_is_available_before_the_snapshot_is_saved() {
    let mut cluster = cluster_with_commands(3);
    let before = cluster.nodes[&N1].snapshot_at(Index(3)).unwrap();
    assert_eq!(before.last, log_id(1, 3));
    assert_eq!(&before.configuration, cluster.members(N1));
    cluster
        .input(N1, Input::SnapshotTaken { upto: Index(3) })
        .unwrap();
    assert_eq!(cluster.nodes[&N1].snapshot(), Some(&before));
}

#[test]
fn no_snapshot_metadata_exists_for_unapplied_entries() {
    let mut cluster = cluster_with_commands(3);
    cluster.propose(N1, "uncommitted").unwrap();
    assert_eq!(cluster.nodes[&N1].applied_index(), Index(4));
    assert_eq!(cluster.nodes[&N1].snapshot_at(Index(5)), None);
    assert_eq!(cluster.nodes[&N1].snapshot_at(Index(0)), None);
}

/// Figure 2: lastApplied is volatile.
#[test]
fn restarted_node_reapplies_entries_that_follow_its_snapshot() {
    let mut cluster = cluster_with_commands(5);
    cluster.compact(N2, 3);
    assert_eq!(cluster.applied[&N2].len(), 6);
    cluster.restart(N2);
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    let again: Vec<_> = cluster.applied[&N2].iter().map(|(id, _)| id.index).collect();
    assert_eq!(again, [Index(4), Index(5), Index(6)]);
}
