//! Determinism: the same inputs lead to the same outputs.

use crate::support::*;
use raftarium_core::{Envelope, Input, Output, Ticket};

#[test]
fn node_behaves_the_same_with_events_switched_off() {
    let run = |configure| {
        let mut cluster = Cluster::with_config(3, configure);
        cluster.elect(N1);
        cluster.propose(N1, "a").unwrap();
        cluster.deliver_all();
        cluster.campaign(N2);
        cluster.deliver_all();
        let events = cluster
            .outputs
            .iter()
            .filter(|emitted| matches!(emitted.output, Output::Event(_)))
            .count();
        ([N1, N2, N3].map(|node| cluster.status(node)), events)
    };
    let (with_events, events) = run(|_| {});
    let (without_events, none) = run(|config| config.events = false);
    assert_eq!(with_events, without_events);
    assert!(events > 50 && none == 0, "{events} events, then {none}");
}

/// The clone also produces the outputs that were pending when it was created.
#[test]
fn clone_of_node_produces_the_same_outputs() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    let (now, mut node) = (cluster.now, cluster.nodes[&N1].clone());
    let request = cluster.messages[0].clone();
    let answer = Envelope {
        from: request.to,
        to: request.from,
        message: VOTE_GRANTED,
        ..request
    };
    node.handle(now, Input::Message(answer)).unwrap();
    node.propose(now, Ticket(1), b"a").unwrap();
    let mut clone = node.clone();
    loop {
        let (output, cloned) = (node.poll_output(), clone.poll_output());
        assert_eq!(format!("{output:?}"), format!("{cloned:?}"));
        if output.is_none() {
            break;
        }
    }
    assert_eq!(node.status(), clone.status());
}
