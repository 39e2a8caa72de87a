//! Timers: the deadlines that a node requests, and hosts that call the node too early or too late.

use crate::support::*;
use raftarium_core::{
    Config, Configuration, Event, Input, InputError, Instant, MessageKind, Micros, Node, NodeId, Recovered,
    Role,
};

/// §5.2: "Leaders send periodic heartbeats to all followers in order to maintain their authority."
#[test]
fn leader_sends_heartbeats_to_all_followers_every_interval() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let elected = cluster.now;
    let mut sent = Vec::new();
    for _ in 0..4 {
        let deadline = cluster.nodes[&N1].deadline().unwrap();
        cluster.now = deadline;
        cluster.input(N1, Input::Timeout).unwrap();
        let heartbeats = cluster
            .messages
            .iter()
            .filter(|envelope| of_kind(MessageKind::Heartbeat)(envelope));
        let to: Vec<NodeId> = heartbeats.map(|envelope| envelope.to).collect();
        sent.push((deadline.since(elected), to));
        cluster.messages.clear();
    }
    let each = vec![N2, N3];
    let expected = [50, 100, 150, 200].map(|millis| (Micros::from_millis(millis), each.clone()));
    assert_eq!(sent, expected);
}

/// The host may call the node too early, twice, or much too late.
#[test]
fn late_or_early_wakeup_sends_at_most_one_heartbeat() {
    let mut cluster = Cluster::of(2);
    cluster.elect(N1);
    let mut heartbeats_after = |millis| {
        cluster.advance_clock(millis);
        cluster.messages.clear();
        cluster.input(N1, Input::Timeout).unwrap();
        cluster.messages_from(N1).len()
    };
    assert_eq!([49, 1, 0, 10, 500].map(&mut heartbeats_after), [0, 1, 0, 0, 1]);
    assert_eq!(
        cluster.nodes[&N1].deadline(),
        Some(cluster.now.plus(Micros::from_millis(50)))
    );
}

/// §5.2
#[test]
fn heartbeat_restarts_election_timer_of_followers() {
    let mut cluster = Cluster::with_config(3, |config| config.check_quorum = true);
    cluster.elect(N1);
    for _ in 0..40 {
        cluster.run_timers(N1, 50);
        cluster.deliver_all();
        for node in [N2, N3] {
            cluster.run_timers(node, 0);
            let timer = cluster.status(node).election_timer.unwrap();
            assert_eq!((cluster.role(node), timer.started), (Role::Follower, cluster.now));
        }
    }
    assert_eq!(cluster.term(N1), 1);
    assert_eq!(
        cluster.count_events(N2, |event| matches!(event, Event::TermRaised { .. })),
        1
    );
}

/// The host's clock may be adjusted. The node continues with the latest time that it has seen.
#[test]
fn node_ignores_clock_that_runs_backwards() {
    let mut cluster = Cluster::of(3);
    cluster.advance_clock(100);
    cluster.inject(N2, N1, 1, heartbeat(0));
    let deadline = cluster.nodes[&N1].deadline();
    cluster.now = Instant(5);
    cluster.inject(N2, N1, 1, heartbeat(0));
    assert_eq!(cluster.nodes[&N1].deadline(), deadline);
}

/// Only voters start elections.
#[test]
fn non_voter_has_no_election_timer() {
    let mut cluster = Cluster::of(3);
    let recovered = Recovered::fresh(Configuration::of([N2, N3]).unwrap());
    let node = Node::recover(Config::new(N1, 7), recovered, cluster.now).unwrap();
    assert_eq!(node.deadline(), None);
    cluster.nodes.insert(N1, node);
    cluster.advance_clock(1_000_000);
    cluster.input(N1, Input::Timeout).unwrap();
    assert_eq!(cluster.role(N1), Role::Follower);
    let error = cluster.input(N1, Input::Campaign).unwrap_err();
    assert_eq!(error, InputError::NotAVoter { node: N1 });
}
