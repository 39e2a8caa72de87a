//! Tests what a user of the library builds on: events, durable state machines, the simulation and the checks.

mod conformance;
mod durable;
mod events;
#[cfg(feature = "zeromq")]
mod fan_out;
#[cfg(feature = "server")]
mod monitor;
mod simulation;

use raft_node::{Command, Frozen, Node, NodeId, Options, Session, StateMachine, Storage, Transport};
use std::io::{self, Read};
use std::time::{Duration, Instant};

const LIMIT: Duration = Duration::from_secs(30);
const FOUNDERS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

/// Counts its commands, and records the members that it is told.
#[derive(Clone, Debug, Default, PartialEq)]
struct Counter {
    count: u64,
    voters: Vec<Vec<u32>>,
}

impl StateMachine for Counter {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        self.count += 1;
        self.count.to_string().into_bytes()
    }

    fn members_changed(&mut self, _: raft_node::Index, members: &raft_node::Configuration) -> io::Result<()> {
        self.voters
            .push(members.voters().iter().map(|node| node.0).collect());
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let state = (self.count, self.voters.clone());
        Box::new(move |file| Ok(serde_json::to_writer(file, &state)?))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        (self.count, self.voters) = serde_json::from_reader(data)?;
        Ok(())
    }
}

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

#[track_caller]
fn eventually<T>(mut attempt: impl FnMut() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(result) = attempt() {
            return result;
        }
        assert!(started.elapsed() < LIMIT, "not within {LIMIT:?}");
        std::thread::sleep(Duration::from_millis(10));
    }
}
