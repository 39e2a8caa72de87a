//! Checks that the code in the README compiles and can run a node.

use raftarium_core::codec::DecodeError;
use raftarium_core::{
    ClusterId, Config, Configuration, Envelope, Index, Input, Instant, Node, NodeId, Outcome, Output,
    Payload, Recovered, Ticket, Write,
};
use std::error::Error;
use std::io;

const README: &str = include_str!("../../README.md");
const CODE: &str = include_str!("readme.rs");

/// A state machine that stores all commands one after another.
#[derive(Default)]
struct Machine(Vec<u8>);

impl Machine {
    fn apply(&mut self, command: &[u8]) {
        self.0.extend(command);
    }

    fn restore(&mut self, data: &[u8]) {
        self.0 = data.to_vec();
    }
}

/// All writes since the latest snapshot, and the snapshot's data.
#[derive(Default)]
struct Disk {
    writes: Vec<Vec<u8>>,
    data: Vec<u8>,
}

impl Disk {
    fn writes(&self) -> Result<Vec<Write>, DecodeError> {
        self.writes.iter().map(|write| Write::decode(write)).collect()
    }

    #[allow(clippy::unnecessary_wraps, reason = "a real disk can fail")]
    fn save(&mut self, write: &Write) -> io::Result<()> {
        self.writes.push(write.encode());
        Ok(())
    }

    #[allow(clippy::unnecessary_wraps, reason = "a real disk can fail")]
    fn replace(&mut self, write: &Write, data: &[u8]) -> io::Result<()> {
        (self.writes, self.data) = (vec![write.encode()], data.to_vec());
        Ok(())
    }
}

struct Network;

impl Network {
    #[allow(clippy::unused_self, reason = "a real network has connections")]
    fn send(&self, message: &Envelope, _data: &[u8]) -> bool {
        message.encode().is_empty()
    }
}

#[derive(Default)]
struct Clients(Vec<(Ticket, Outcome)>);

impl Clients {
    fn answer(&mut self, ticket: Ticket, outcome: Outcome) {
        self.0.push((ticket, outcome));
    }
}

#[derive(Default)]
struct Host {
    disk: Disk,
    machine: Machine,
    clients: Clients,
}

fn start(
    id: NodeId,
    members: &[NodeId],
    disk: &Disk,
    now: Instant,
    seed: u64,
) -> Result<Node, Box<dyn Error>> {
    let members = members.iter().copied();
    // The README begins here.
    let first = Configuration::of(members)?; // The first members: the same on every node and at every start.
    let mut config = Config::new(id, seed); // Another seed at every start.
    config.cluster = ClusterId::founded_by(&first);
    let writes = disk.writes()?; // None at the first start.
    let mut node = Node::recover(config, Recovered::from_writes(first, writes)?, now)?;
    // The README ends here.
    node.handle(now, Input::Campaign)?;
    Ok(node)
}

impl Host {
    fn drive(&mut self, node: &mut Node, now: Instant) -> Result<(), Box<dyn Error>> {
        let Self {
            disk,
            machine,
            clients,
        } = self;
        let network = Network;
        // The README begins here.
        while let Some((output, _causes)) = node.poll_output() {
            match output {
                Output::Persist(write) => {
                    disk.save(&write)?; // Flushed. With `write.snapshot`, save the data that came with its message.
                    node.handle(now, Input::Persisted { upto: write.id })?;
                }
                Output::Send(message) => {
                    network.send(&message, &[]); // It may be lost, delayed or duplicated.
                }
                Output::SendSnapshot(message) => {
                    let arrived = network.send(&message, &disk.data);
                    let to = message.to;
                    node.handle(now, Input::SnapshotSent { to, arrived })?;
                }
                Output::InstallSnapshot(snapshot) => {
                    machine.restore(&disk.data); // What came with the message, and was saved with the write.
                    let upto = snapshot.last.index;
                    node.handle(now, Input::Applied { upto })?;
                }
                Output::Apply(entries) => {
                    for entry in entries.iter() {
                        if let Payload::Command(command) = entry.payload {
                            machine.apply(command);
                        }
                    }
                    let upto = entries.last().map_or(Index::ZERO, |last| last.index);
                    node.handle(now, Input::Applied { upto })?;
                }
                Output::Reply(ticket, outcome) => clients.answer(ticket, outcome),
                Output::Event(_) => {} // What happened and why, for a log.
                // `LoadEntries` comes only if `Config::entry_cache_bytes_max` is set.
                other => return Err(format!("this host does not know {other:?}").into()),
            }
        }
        // Replace the log by a snapshot from time to time.
        let upto = node.applied_index();
        if upto.since(node.log().base().index) >= 10_000
            && let Some(write) = node.checkpoint(upto)
        {
            disk.replace(&write, &machine.0)?; // Both at once, and flushed.
            node.handle(now, Input::SnapshotTaken { upto })?;
            node.handle(now, Input::Compact { upto })?;
        }
        // The README ends here.
        Ok(())
    }
}

#[test]
fn readme_examples_match_the_tested_code() {
    let shown = CODE.split("// The README begins here.\n").skip(1);
    let shown: Vec<_> = shown
        .filter_map(|code| Some(code.split_once("// The README ends here.\n")?.0))
        .collect();
    assert_eq!(shown.len(), 2);
    for code in shown {
        let indent = code.len() - code.trim_start().len();
        let lines = code
            .trim_end()
            .lines()
            .map(|line| line.get(indent..).unwrap_or(""));
        let code = lines.collect::<Vec<_>>().join("\n");
        assert!(README.contains(&code), "the README should show:\n{code}");
    }
}

#[test]
fn readme_code_answers_clients_and_saves_snapshots() {
    let mut host = Host::default();
    let (id, now) = (NodeId(1), Instant::ZERO);
    let mut node = start(id, &[id], &host.disk, now, 7).unwrap();
    host.drive(&mut node, now).unwrap();
    for ticket in 1..=10_000 {
        node.propose(now, Ticket(ticket), b"x").unwrap();
        host.drive(&mut node, now).unwrap();
    }
    assert_eq!(host.clients.0.len(), 10_000);
    assert_eq!((host.disk.writes.len(), host.disk.data.len()), (2, 9_999));
    let restarted = start(id, &[id], &host.disk, now, 8).unwrap();
    assert_eq!(
        (restarted.log().base().index, restarted.log().last().index),
        (Index(10_000), Index(10_001))
    );
}
