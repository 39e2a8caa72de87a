//! The entry cache: a node may keep only recent entries in memory, and loads older ones from its disk when it
//! needs them.

use crate::support::*;
use raftarium_core::{
    Change, Config, Configuration, Entries, Event, Index, Input, InputError, LoadId, LogId, Message, NodeId,
    Role, Snapshot, Step, Term,
};

/// The size of a small cache in bytes: enough for three entries of ten bytes each.
const CACHE_BYTES: u64 = 3 * (10 + Config::ENTRY_BYTES);

fn with_small_cache(config: &mut Config) {
    config.entry_cache_bytes_max = CACHE_BYTES;
    // Two entries of ten bytes fit into each append, each load from disk and each batch of entries to apply.
    config.append_bytes_max = 20;
    config.apply_bytes_max = 20;
}

/// Proposes `count` commands of ten bytes. Each one is replicated before the next one is proposed.
fn propose_and_deliver(cluster: &mut Cluster, leader: NodeId, count: u32) {
    for number in 0..count {
        cluster.propose(leader, &format!("command {number:02}")).unwrap();
        cluster.deliver_all();
    }
}

/// Returns the index of the latest entry that is not in memory.
fn last_dropped(cluster: &Cluster, node: NodeId) -> u64 {
    cluster.nodes[&node].log().dropped().0
}

/// Returns a cluster of nodes with small caches. N1 is leader, and the last node lacks `count` commands.
fn leader_with_lagging_follower(nodes: u32, count: u32) -> Cluster {
    let mut cluster = Cluster::with_config(nodes, with_small_cache);
    cluster.elect(N1);
    for number in 0..count {
        cluster.propose(N1, &format!("command {number:02}")).unwrap();
        let last = NodeId(nodes);
        cluster.deliver(not(involving(last)));
        cluster.messages.clear();
    }
    cluster
}

#[test]
fn unlimited_cache_keeps_all_entries() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    propose_and_deliver(&mut cluster, N1, 40);
    assert_eq!((last_dropped(&cluster, N1), last_dropped(&cluster, N2)), (0, 0));
    assert!(cluster.nodes[&N1].log().get(Index(1)).is_some());
}

#[test]
fn full_cache_drops_applied_entries_but_keeps_their_terms() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.elect(N1);
    propose_and_deliver(&mut cluster, N1, 40);
    for node in [N1, N2, N3] {
        let log = cluster.nodes[&node].log();
        let held = log.last().index.since(log.dropped());
        assert!(
            (1..=3).contains(&held),
            "expected one to three entries in memory, got {held}"
        );
        assert_eq!(log.get(log.dropped()), None);
        assert_eq!(cluster.log_terms(node), [1; 41]);
        assert_eq!(cluster.status(node).dropped, log.dropped());
        assert_eq!(
            log.base(),
            LogId::ZERO,
            "dropped entries should still be part of the log"
        );
    }
}

#[test]
fn full_cache_keeps_entries_that_are_not_applied_yet() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.elect(N1);
    for number in 0..10 {
        cluster.propose(N1, &format!("command {number:02}")).unwrap();
    }
    // Only the first append is acknowledged, so only its entries are applied.
    cluster.deliver_one(sent_to(N2));
    cluster.deliver_one(sent_by(N2));
    let node = &cluster.nodes[&N1];
    let (dropped, applied) = (node.log().dropped(), node.applied_index());
    assert!(applied > Index(1) && applied < Index(9) && dropped <= applied);
    assert!(node.log().get(applied.next()).is_some());
    cluster.deliver_all();
    assert!(last_dropped(&cluster, N1) > 0);
}

#[test]
fn lagging_follower_receives_entries_loaded_from_leaders_disk() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.run_heartbeats(N1, 4);
    assert_eq!(cluster.log_terms(N3), cluster.log_terms(N1));
    assert_eq!(cluster.applied[&N3], cluster.applied[&N1]);
    assert_eq!(
        cluster.count_events(N1, |event| matches!(event, Event::SnapshotSent { .. })),
        0
    );
}

/// A probe needs only the terms of entries, which are in memory.
#[test]
fn leader_probes_follower_without_loading_entries_from_disk() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.propose(N1, "one more..").unwrap();
    cluster.deliver_all();
    for _ in 0..4 {
        cluster.run_timers(N1, 50);
        let load = cluster.loads.front().copied();
        assert_eq!(
            load.map(|load| load.from),
            cluster.progress(N1, N3).is_streaming().then_some(Index(2))
        );
        cluster.deliver_all();
    }
    assert_eq!(cluster.loads.len(), 1);
}

#[test]
fn loading_entries_for_one_follower_does_not_delay_the_others() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    assert_eq!((cluster.loads.len(), cluster.status(N1).loads), (1, 1));
    let load = cluster.loads[0];
    assert_eq!((load.node, load.from, load.bytes_max), (N1, Index(2), 20));
    propose_and_deliver(&mut cluster, N1, 5);
    assert_eq!((cluster.commit_index(N1), cluster.commit_index(N2)), (36, 36));
    assert_eq!(
        (cluster.commit_index(N3), cluster.loads.len()),
        (1, 1),
        "the leader should request the load only once"
    );
    while !cluster.loads.is_empty() {
        cluster.complete_load().unwrap();
        cluster.deliver_all();
    }
    assert_eq!((cluster.commit_index(N3), cluster.status(N1).loads), (36, 0));
}

#[test]
fn followers_that_need_the_same_entries_share_one_disk_read() {
    let mut cluster = Cluster::with_config(5, with_small_cache);
    cluster.elect(N1);
    for number in 0..30 {
        cluster.propose(N1, &format!("command {number:02}")).unwrap();
        cluster.deliver(|envelope| envelope.to < N4 && envelope.from < N4);
        cluster.messages.clear();
    }
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    assert_eq!(cluster.loads.len(), 1);
    cluster.complete_load().unwrap();
    let sent = |cluster: &Cluster, to| {
        let mut messages = cluster.messages_to(to).into_iter();
        messages
            .any(|message| matches!(message, Message::AppendEntries { entries, .. } if entries.len() == 2))
    };
    assert!(sent(&cluster, N4) && sent(&cluster, N5));
}

#[test]
fn leader_has_at_most_four_disk_reads_in_progress() {
    let mut cluster = Cluster::with_config(11, with_small_cache);
    cluster.elect(N1);
    // Each of the nodes 7 to 11 lacks a different number of entries.
    for number in 0..30_u32 {
        cluster.propose(N1, &format!("command {number:02}")).unwrap();
        let reached = |node: NodeId| node.0 <= 6 || node.0 - 7 > number;
        cluster.deliver(|envelope| reached(envelope.to) && reached(envelope.from));
        cluster.messages.clear();
    }
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    assert_eq!(cluster.loads.len(), 4);
    while !cluster.loads.is_empty() {
        cluster.complete_load().unwrap();
        cluster.deliver_all();
    }
    cluster.run_heartbeats(N1, 4);
    while !cluster.loads.is_empty() {
        cluster.complete_load().unwrap();
        cluster.deliver_all();
    }
    assert!(cluster.nodes.keys().all(|node| cluster.commit_index(*node) == 31));
}

#[test]
fn loaded_entries_that_do_not_match_request_or_log_are_refused() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    let load = cluster.loads[0];
    let id = load.id;
    let right = cluster.disks[&N1].load(load);
    let refused = |cluster: &mut Cluster, load: Load, entries: Entries| {
        let before = cluster.status(N1);
        let error = cluster.complete_load_with(load, entries).unwrap_err();
        assert_eq!(cluster.status(N1), before);
        error
    };
    let other = LoadId(99);
    let unknown = refused(&mut cluster, Load { id: other, ..load }, right.clone());
    assert_eq!(unknown, InputError::UnknownLoad { id: other });
    let (from, upto) = (load.from, load.upto);
    let misplaced = InputError::LoadMisplaced { id, from, upto };
    for entries in [
        Entries::EMPTY,
        entries_of_terms(3, &[1]),
        entries_of_terms(2, &[1; 60]),
    ] {
        assert_eq!(refused(&mut cluster, load, entries), misplaced);
    }
    let (entry, expected) = (LogId::new(Term(2), Index(3)), Term(1));
    let mismatch = refused(&mut cluster, load, entries_of_terms(2, &[1, 2]));
    assert_eq!(mismatch, InputError::LoadMismatch { entry, expected });
    assert_eq!(
        mismatch.to_string(),
        "entry 3 of term 2 was loaded, where the log has one of term 1"
    );
    cluster.complete_load_with(load, right.clone()).unwrap();
    assert_eq!(refused(&mut cluster, load, right), InputError::UnknownLoad { id });
}

#[test]
fn follower_receives_snapshot_if_entries_are_compacted_while_loading() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    let load = cluster.loads.pop_front().unwrap();
    let loaded = cluster.disks[&N1].load(load);
    cluster.compact(N1, 20);
    assert!(last_dropped(&cluster, N1) >= 20);
    cluster.complete_load_with(load, loaded).unwrap();
    assert_eq!(
        cluster.count_events(N1, |event| matches!(event, Event::SnapshotSent { .. })),
        1
    );
    cluster.loads_are_instant = true;
    cluster.deliver_all();
    cluster.run_heartbeats(N1, 4);
    assert_eq!(
        (cluster.commit_index(N3), cluster.nodes[&N3].log().base()),
        (31, log_id(1, 20))
    );
}

/// The host may have deleted the entries from its disk before it could load them.
#[test]
fn load_of_compacted_entries_may_return_no_entries() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    let load = cluster.loads.pop_front().unwrap();
    cluster.compact(N1, 20);
    cluster.complete_load_with(load, Entries::EMPTY).unwrap();
    assert_eq!(cluster.status(N1).loads, 0);
    cluster.deliver_all();
    assert_eq!(cluster.nodes[&N3].log().base(), log_id(1, 20));
}

#[test]
fn entries_loaded_after_leader_stepped_down_are_ignored() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    cluster.messages.clear();
    cluster.campaign(N2);
    cluster.deliver(not(involving(N3)));
    assert_eq!(
        (cluster.role(N1), cluster.role(N2)),
        (Role::Follower, Role::Leader)
    );
    cluster.messages.clear();
    let load = cluster.loads.pop_front().unwrap();
    assert_eq!(load.node, N1);
    let loaded = cluster.disks[&N1].load(load);
    cluster.complete_load_with(load, loaded).unwrap();
    assert!(cluster.messages.is_empty());
    assert_eq!(cluster.status(N1).loads, 0);
    cluster.loads_are_instant = true;
    cluster.run_heartbeats(N2, 6);
    assert_eq!(cluster.log_terms(N3), cluster.log_terms(N2));
}

#[test]
fn node_started_with_part_of_log_in_memory_applies_all_entries() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.elect(N1);
    propose_and_deliver(&mut cluster, N1, 20);
    let applied = cluster.applied[&N2].clone();
    cluster.loaded_at_start = 3;
    cluster.restart(N2);
    assert_eq!(
        (last_dropped(&cluster, N2), cluster.log_terms(N2).len()),
        (18, 21)
    );
    cluster.run_heartbeats(N1, 4);
    assert_eq!(cluster.applied[&N2], applied);
    // A node may even start without entries in memory. It can still become leader, load entries and replicate
    // them.
    cluster.loaded_at_start = 0;
    for node in [N1, N2, N3] {
        cluster.restart(node);
        assert_eq!(last_dropped(&cluster, node), 21);
    }
    cluster.elect(N1);
    cluster.run_heartbeats(N1, 4);
    assert!(cluster.nodes.keys().all(|node| cluster.applied[node].len() == 22));
}

#[test]
fn configuration_is_known_even_if_its_entry_is_not_in_memory() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.elect(N1);
    let step = Step::AddLearner(N4);
    cluster.join(N4);
    cluster.change_members(N1, &Change::one(step)).unwrap();
    cluster.deliver_all();
    propose_and_deliver(&mut cluster, N1, 5);
    cluster.loaded_at_start = 2;
    cluster.restart(N2);
    assert!(cluster.members(N2).is_learner(N4));
    assert_eq!(cluster.status(N2).configuration_index, Index(2));
}

/// §5.3
#[test]
fn conflicting_entries_are_removed_even_if_they_are_not_in_memory() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.restart_with_disk(N2, 1, None, &[1; 9]);
    cluster.loaded_at_start = 0;
    cluster.loads_are_instant = false;
    cluster.restart(N2);
    cluster.inject(N1, N2, 2, append(log_id(1, 4), &[], 4));
    let load = cluster.loads[0];
    assert_eq!((load.from, load.upto), (Index(1), Index(4)));
    cluster.inject(N1, N2, 2, append(log_id(1, 5), &[2, 2], 4));
    assert_eq!(
        (cluster.log_terms(N2), last_dropped(&cluster, N2)),
        (vec![1, 1, 1, 1, 1, 2, 2], 5)
    );
    cluster.loads_are_instant = true;
    cluster.complete_load().unwrap();
    cluster.inject(N1, N2, 2, append(log_id(2, 7), &[], 7));
    assert_eq!(cluster.applied[&N2].len(), 7);
}

/// The host has loaded the entries that the node requested, so the node returns no error.
#[test]
fn loaded_entries_are_ignored_if_log_has_removed_them() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.loaded_at_start = 0;
    cluster.loads_are_instant = false;
    cluster.restart_with_disk(N1, 1, None, &[1; 9]);
    cluster.elect(N1);
    cluster.run_heartbeats(N1, 4);
    let load = cluster.loads.pop_front().unwrap();
    assert_eq!((load.node, load.from, load.upto), (N1, Index(1), Index(9)));
    cluster.inject(N3, N1, 3, append(log_id(1, 3), &[3], 0));
    assert_eq!(cluster.log_terms(N1), [1, 1, 1, 3]);
    cluster
        .complete_load_with(load, entries_of_terms(1, &[1; 5]))
        .unwrap();
    assert_eq!(cluster.status(N1).loads, 0);
}

/// §7
#[test]
fn entries_loaded_after_snapshot_replaced_log_are_ignored() {
    let mut cluster = Cluster::with_config(3, with_small_cache);
    cluster.restart_with_disk(N2, 1, None, &[1; 9]);
    cluster.loaded_at_start = 0;
    cluster.loads_are_instant = false;
    cluster.restart(N2);
    cluster.inject(N1, N2, 2, append(log_id(1, 4), &[], 4));
    let load = cluster.loads.pop_front().unwrap();
    let configuration = Configuration::of([N1, N2, N3]).unwrap();
    let last = log_id(2, 20);
    let snapshot = Snapshot { last, configuration };
    cluster.inject(N1, N2, 2, Message::InstallSnapshot(Box::new(snapshot)));
    cluster
        .complete_load_with(load, entries_of_terms(1, &[1, 1]))
        .unwrap();
    assert!(cluster.applied[&N2].is_empty() && cluster.loads.is_empty());
    cluster.inject(N1, N2, 2, append(last, &[2], 21));
    assert_eq!(cluster.applied[&N2].len(), 1);
}

#[test]
fn follower_that_waits_for_loaded_entries_still_learns_commit_index() {
    let mut cluster = leader_with_lagging_follower(3, 30);
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 4);
    cluster.complete_load().unwrap();
    cluster.messages.clear();
    assert!(cluster.progress(N1, N3).is_streaming());
    cluster.propose(N1, "one more..").unwrap();
    cluster.deliver(involving(N2));
    let is_notification = |message: &&Message| matches!(message, Message::AppendEntries { entries, commit, .. } if entries.is_empty() && *commit == Index(32));
    assert_eq!(
        cluster
            .messages_to(N3)
            .into_iter()
            .filter(is_notification)
            .count(),
        1
    );
}

#[test]
fn cache_can_be_limited_while_node_is_running() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    propose_and_deliver(&mut cluster, N1, 20);
    assert_eq!(last_dropped(&cluster, N1), 0);
    let mut config = Config::new(N1, 7);
    (config.pre_vote, config.check_quorum) = (false, false);
    with_small_cache(&mut config);
    cluster.input(N1, Input::Reconfigure(Box::new(config))).unwrap();
    propose_and_deliver(&mut cluster, N1, 1);
    assert!(last_dropped(&cluster, N1) > 0);
}
