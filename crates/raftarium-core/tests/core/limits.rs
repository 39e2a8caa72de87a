//! Limits on what a node keeps in memory. Each limit in bytes also limits the number of entries, so that
//! empty commands cannot bypass it.

use crate::support::*;
use raftarium_core::{
    Config, DropReason, EntriesBuilder, Index, Input, Message, Output, ProposeError, ReadError, Ticket,
};

/// Proposes `count` commands to the leader N1 before it can send the first one.
fn propose_together(cluster: &mut Cluster, count: u64, command: &[u8]) {
    let (now, node) = (cluster.now, cluster.nodes.get_mut(&N1).unwrap());
    for ticket in 0..count {
        node.propose(now, Ticket(ticket), command).unwrap();
    }
    cluster.input(N1, Input::Timeout).unwrap();
}

/// Returns the number of entries in the longest append that the leader has sent.
fn longest_append(cluster: &Cluster) -> u64 {
    let lengths = cluster
        .messages_from(N1)
        .into_iter()
        .map(|message| match message {
            Message::AppendEntries { entries, .. } => entries.len(),
            _ => 0,
        });
    lengths.max().unwrap()
}

#[test]
fn append_of_one_byte_commands_has_limited_number_of_entries() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    propose_together(&mut cluster, 100_000, b"x");
    let most = Config::entries_within(Config::new(N1, 0).append_bytes_max);
    assert_eq!((longest_append(&cluster), most), (65_536, 65_536));
}

#[test]
fn empty_commands_reach_follower_in_limited_batches() {
    let mut cluster = Cluster::with_config(3, |config| {
        (
            config.append_bytes_max,
            config.apply_bytes_max,
            config.inflight_bytes_max,
        ) = (1, 1, 1);
    });
    cluster.elect(N1);
    propose_together(&mut cluster, 5_000, b"");
    assert_eq!(longest_append(&cluster), 1_024);
    let sent = cluster.messages_to(N2).len();
    assert_eq!(sent, 1, "one append should fill the window");
    cluster.deliver_all();
    assert_eq!([N1, N2, N3].map(|node| cluster.applied[&node].len()), [5_001; 3]);
    let pages = cluster
        .outputs
        .iter()
        .filter_map(|emitted| match &emitted.output {
            Output::Apply(entries) => Some(entries.len()),
            _ => None,
        });
    assert_eq!(pages.max(), Some(1_024));
}

#[test]
fn leader_limits_number_of_uncommitted_empty_commands() {
    let mut cluster = Cluster::with_config(3, |config| config.uncommitted_bytes_max = 1);
    cluster.elect(N1);
    propose_together(&mut cluster, 1_024, b"");
    let refused = ProposeError::Throttled {
        uncommitted: 1_024 * Config::ENTRY_BYTES,
        most: 1,
    };
    assert_eq!(cluster.propose(N1, ""), Err(refused));
    cluster.deliver_all();
    assert!(cluster.propose(N1, "").is_ok());
}

/// The host has to keep all entries of a load in memory, so even empty entries must be limited in number.
#[test]
fn each_load_from_disk_requests_limited_number_of_entries() {
    let mut cluster = Cluster::with_config(3, |config| {
        (config.append_bytes_max, config.entry_cache_bytes_max) = (1, 1);
    });
    cluster.elect(N1);
    for _ in 0..4 {
        propose_together(&mut cluster, 1_000, b"");
        cluster.deliver_only_among(&[N1, N2]);
    }
    assert!(cluster.nodes[&N1].log().dropped() > Index(3_000));
    cluster.loads_are_instant = false;
    cluster.run_heartbeats(N1, 6);
    let load = cluster
        .loads
        .front()
        .expect("the leader should load entries for N3");
    assert_eq!((load.from, load.upto), (Index(2), Index(1_025)));
}

#[test]
fn entries_builder_has_room_for_one_gigabyte() {
    assert!(EntriesBuilder::starting_at(Index(1)).has_room_for(1 << 30));
}

#[test]
fn follower_refuses_reads_while_too_many_are_unanswered() {
    let mut cluster = Cluster::with_config(3, |config| config.events = false);
    cluster.elect(N1);
    let most = Config::FORWARDED_READS_MAX;
    for _ in 0..most {
        cluster.read(N2).unwrap();
    }
    assert_eq!(cluster.read(N2), Err(ReadError::TooManyForwarded { most }));
    cluster.messages.truncate(1);
    cluster.deliver_all();
    assert!(cluster.read(N2).is_ok());
}

/// Without check-quorum, this leader never steps down, and its follower can give up and ask again forever.
#[test]
fn leader_ignores_forwarded_reads_while_too_many_are_unconfirmed() {
    let mut cluster = Cluster::of(2);
    cluster.elect(N1);
    let most = Config::FORWARDED_READS_MAX;
    for name in 0..=u64::from(most) {
        cluster.inject(N2, N1, 1, Message::ReadIndex { name });
    }
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::TooManyReads));
    assert_eq!(cluster.status(N1).reads, most);
    cluster.read(N1).unwrap();
    assert_eq!(
        cluster.status(N1).reads,
        most + 1,
        "own clients should not be affected"
    );
}
