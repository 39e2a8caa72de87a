//! Tests what a user of the library builds on: events, durable state machines, the simulation and the checks.

mod conformance;
#[cfg(feature = "server")]
mod differs;
mod durable;
mod events;
#[cfg(feature = "zeromq")]
mod fan_out;
mod first_version;
#[cfg(feature = "server")]
mod monitor;
mod planted_database;
mod simulation;
#[path = "../support/mod.rs"]
mod support;

use raft_node::{Node, NodeId, Options, Session, StateMachine, Storage, Transport};
use support::{Counter, LIMIT, eventually};

const FOUNDERS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

fn start(id: NodeId, storage: impl Storage, transport: impl Transport) -> Node<Counter> {
    Node::start(
        &Options::joining(id, FOUNDERS),
        storage,
        transport,
        Counter::default(),
    )
    .unwrap()
}

fn submit(node: &Node<impl StateMachine>, command: &[u8]) -> Vec<u8> {
    Session::open(node, LIMIT)
        .unwrap()
        .submit(command, LIMIT)
        .unwrap()
}
