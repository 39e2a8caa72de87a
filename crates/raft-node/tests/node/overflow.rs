//! Tests the largest times and counters that settings, clocks and files can contain.

use crate::support::{Cluster, alone, wait_until};
use raft::{Index, Micros};
use raft_node::kv::{KeyValue, Reply, Request, VERSION};
use raft_node::metrics::Histogram;
use raft_node::storage::{Segments, StorageError};
use raft_node::transport::Local;
use raft_node::{Command, Node, NodeId, Options, Session, StartError, StateMachine};
use std::time::Duration;

const ID: NodeId = NodeId(1);

#[test]
fn time_limits_can_be_the_longest_duration() {
    let node = alone::<KeyValue>(|_| {});
    assert_eq!(node.wait_for_leader(Duration::MAX).unwrap(), ID);
    let increment = Request::Run(vec![b"INCR", b"x"]).encode();
    let mut session = Session::open(&node, Duration::MAX).unwrap();
    let first = session.submit(&increment, Duration::MAX).unwrap();
    let second = node.submit(&increment).wait_for(Duration::MAX).unwrap();
    assert_eq!([first, second], [1, 2].map(|sum| Reply::Number(sum).encode()));
}

/// Such a timeout keeps a node from ever starting an election by itself.
#[test]
fn nodes_with_the_longest_election_timeout_connect_and_elect_a_leader() {
    let cluster = Cluster::<KeyValue>::new(2).over_tcp().with(|options| {
        options.config.election_timeout_min = Micros(u64::MAX - 1);
        options.config.election_timeout_max = Micros(u64::MAX);
    });
    let cluster = cluster.started();
    wait_until(|| {
        cluster[ID].campaign().wait().unwrap();
        cluster[NodeId(2)]
            .wait_for_leader(Duration::from_millis(500))
            .is_ok()
    });
}

#[test]
fn ttl_of_the_latest_expiry_time_is_rounded_if_the_clock_shows_1970() {
    let mut store = KeyValue::default();
    let set = store.run(&[b"SET", b"x", b"1", b"PXAT", b"9223372036854775807"], 2, 0);
    assert_eq!(set, Reply::OK);
    assert_eq!(store.query(&[b"PTTL", b"x"], 0), Some(Reply::Number(i64::MAX)));
    // The time left ends in 807, 500 and 499 ms.
    for (time_ms, seconds) in [(0, 776), (307, 776), (308, 775)] {
        let expected = Reply::Number(9_223_372_036_854_000 + seconds);
        assert_eq!(store.query(&[b"TTL", b"x"], time_ms), Some(expected));
    }
}

#[test]
fn request_with_an_id_runs_once_if_the_clock_shows_the_latest_time() {
    let mut store = KeyValue::default();
    let request = Request::Once {
        id: b"order-42",
        request: Box::new(Request::Run(vec![b"INCR", b"x"])),
    };
    for index in [2, 3] {
        let answer = store.apply(Command {
            index: Index(index),
            time_ms: u64::MAX,
            version: VERSION,
            bytes: &request.encode(),
        });
        assert_eq!(Reply::decode(&answer), Reply::Number(1));
    }
}

/// If the count wrapped to 0, the node would take the answers to requests of an earlier start for its own.
#[test]
fn data_directory_with_the_highest_number_of_starts_is_reported_as_damaged() {
    let (directory, options) = (tempfile::tempdir().unwrap(), Options::new(ID, [ID]));
    let start = || {
        let disk = Segments::open(directory.path(), ID, options.config.cluster)?;
        Node::start(&options, disk, Local::new().join(ID), KeyValue::default())
    };
    start().unwrap().kill();
    let path = directory.path().join("identity");
    let text = std::fs::read_to_string(&path).unwrap();
    std::fs::write(&path, text.replace("starts 1", &format!("starts {}", u64::MAX))).unwrap();
    let error = start().unwrap_err();
    assert!(
        matches!(&error, StartError::Storage(StorageError::Damaged { what, .. }) if what.ends_with("identity")),
        "{error}"
    );
}

#[test]
fn sum_of_a_histogram_stops_at_its_maximum() {
    let histogram = Histogram::default();
    histogram.count(Duration::MAX);
    histogram.count(Duration::from_secs(1));
    assert_eq!(histogram.sum(), Duration::from_micros(u64::MAX));
}
