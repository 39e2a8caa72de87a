//! Two nodes with disks and TCP connections start a cluster, a third one joins, and each is restarted.
//!
//! `run` is a complete host: copy this file, and replace `State` with your state machine. Each write has its
//! own file, which is simple and safe; one file with checksums is faster. On Windows, remove the calls that
//! flush a directory, because they fail there.
#![allow(clippy::style)] // clippy.toml forbids clocks, threads and output in the core, but a host needs them.

use raftarium_core::{
    Change, ClusterId, Config, Configuration, Envelope, HaltReason, Index, Input, Instant, Node, NodeId,
    Outcome, Output, Payload, Recovered, Step, Ticket, Write,
};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::time::{Duration, Instant as Clock, UNIX_EPOCH};
use std::{env, mem, process, slice, thread};

const SECOND: Duration = Duration::from_secs(1);
type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;
/// The state machine. A command is a key and its value, as JSON.
type State = BTreeMap<String, String>;
/// Sends the state to the client when its request is done. If the node drops this sender without an answer,
/// the request may be lost, and the client must repeat it.
type Client = Sender<State>;

enum Event {
    /// An input. If it is a message with a snapshot, the bytes are the snapshot's data.
    Input(Input, Vec<u8>),
    Command(Vec<u8>, Client),
    Change(Change, Client),
    Read(Client),
}

/// Joins a message or write with the data of its snapshot. The length of each part comes before it.
fn join(message: &[u8], data: &[u8]) -> Vec<u8> {
    let [one, other] = [message, data].map(|part| (part.len() as u64).to_le_bytes());
    [&one, message, &other, data].concat()
}

fn read_part(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let (mut length, mut bytes) = ([0; 8], Vec::new());
    from.read_exact(&mut length)?;
    let length = u64::from_le_bytes(length);
    // Allocate memory only for bytes that arrive, because the length may be wrong.
    from.take(length.min(1 << 30)).read_to_end(&mut bytes)?;
    let is_complete = bytes.len() as u64 == length;
    is_complete
        .then_some(bytes)
        .ok_or(io::ErrorKind::InvalidData.into())
}

/// Returns the number of the last file, the data of the latest snapshot, and all writes.
fn load(directory: &Path) -> Result<(u64, Vec<u8>, Vec<Write>)> {
    fs::create_dir_all(directory)?;
    let (mut number, mut data, mut writes) = (0, b"{}".to_vec(), Vec::new());
    let mut files = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    files.sort_by_key(fs::DirEntry::file_name);
    for entry in files {
        let mut file = File::open(entry.path())?;
        let (write, snapshot) = (Write::decode(&read_part(&mut file)?)?, read_part(&mut file)?);
        if write.snapshot.is_some() {
            data = snapshot;
        }
        writes.push(write);
        number = entry.file_name().to_string_lossy().parse()?;
    }
    // The last run may have crashed before it flushed the directory.
    File::open(directory)?.sync_all()?;
    Ok((number, data, writes))
}

/// Flushes a write to disk. After an error the host must exit, because the state of the disk is unknown.
fn save(directory: &Path, number: u64, write: &Write, data: &[u8]) -> Result<()> {
    let (new, name) = (directory.with_added_extension("new"), format!("{number:020}"));
    let mut file = File::create(&new)?;
    file.write_all(&join(&write.encode(), data))?;
    file.sync_all()?;
    // Renaming is atomic: after a crash, the directory contains either the whole write or nothing.
    fs::rename(&new, directory.join(&name))?;
    File::open(directory)?.sync_all()?;
    for old in fs::read_dir(directory)?.flatten() {
        // A write with a snapshot, a term and a vote replaces all earlier writes.
        if write.snapshot.is_some() && write.hard_state.is_some() && old.file_name() < *name {
            fs::remove_file(old.path())?;
        }
    }
    Ok(())
}

/// Receives messages from other nodes, and passes them to the main loop.
fn listen(listener: &TcpListener, inbox: &Sender<Event>) {
    for mut stream in listener.incoming().flatten() {
        let inbox = inbox.clone();
        thread::spawn(move || {
            while let (Ok(message), Ok(data)) = (read_part(&mut stream), read_part(&mut stream)) {
                // Drop messages that cannot be decoded, because Raft tolerates lost messages.
                let message = Envelope::decode(&message).map(Input::Message);
                let _ = message.map(|message| inbox.send(Event::Input(message, data)));
            }
        });
    }
}

/// Returns a queue for messages to `address`. A thread sends them, so that the node never waits for the
/// network. If the queue is full, messages are dropped.
fn connect(address: SocketAddr) -> SyncSender<Vec<u8>> {
    let (queue, messages) = sync_channel::<Vec<u8>>(256);
    thread::spawn(move || {
        let mut stream = None;
        for message in messages {
            stream = stream.or_else(|| TcpStream::connect_timeout(&address, SECOND).ok());
            let send = |mut to: &TcpStream| to.set_nodelay(true).and(to.write_all(&message));
            stream = stream.filter(|to| send(to).is_ok());
        }
    });
    queue
}

fn run(id: NodeId, directory: &Path, nodes: &[SocketAddr], inbox: &Receiver<Event>) -> Result<HaltReason> {
    // The first members of the cluster. They must be the same on every node, and at every start.
    let first = Configuration::of([1, 2].map(NodeId))?;
    // Use a new seed at every start, or the node repeats its election timeouts.
    let mut config = Config::new(id, UNIX_EPOCH.elapsed()?.subsec_nanos().into());
    config.cluster = ClusterId::founded_by(&first);
    let (mut number, mut data, writes) = load(directory)?;
    let mut node = Node::recover(config, Recovered::from_writes(first, writes)?, Instant::ZERO)?;
    // Start from the snapshot: the node returns all later entries again.
    let mut state: State = serde_json::from_slice(&data)?;
    let queues = BTreeMap::from_iter((1..).map(NodeId).zip(nodes.iter().map(|to| connect(*to))));
    let (mut clients, mut received) = (BTreeMap::<Ticket, Client>::new(), Vec::new());
    let started = Clock::now();
    let now = || Instant(u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX));
    for ticket in (1..).map(Ticket) {
        while let Some((output, _causes)) = node.poll_output() {
            match output {
                Output::Persist(write) => {
                    number += 1;
                    save(directory, number, &write, &received)?;
                    node.handle(now(), Input::Persisted { upto: write.id })?;
                }
                Output::Send(message) => drop(queues[&message.to].try_send(join(&message.encode(), &[]))),
                Output::SendSnapshot(message) => {
                    // A queued snapshot counts as arrived. If the connection fails, the node sends another
                    // one.
                    let (to, bytes) = (message.to, join(&message.encode(), &data));
                    let arrived = queues[&to].try_send(bytes).is_ok();
                    node.handle(now(), Input::SnapshotSent { to, arrived })?;
                }
                Output::InstallSnapshot(snapshot) => {
                    data = mem::take(&mut received);
                    state = serde_json::from_slice(&data)?;
                    let upto = snapshot.last.index;
                    node.handle(now(), Input::Applied { upto })?;
                }
                Output::Apply(entries) => {
                    for entry in entries.iter() {
                        if let Payload::Command(command) = entry.payload {
                            state.extend(serde_json::from_slice::<(String, String)>(command));
                        }
                    }
                    let upto = entries.last().map_or(Index::ZERO, |last| last.index);
                    node.handle(now(), Input::Applied { upto })?;
                }
                Output::Reply(ticket, outcome) => {
                    let client = clients.remove(&ticket);
                    if let (Some(client), Outcome::Applied(_) | Outcome::Readable(_)) = (client, outcome) {
                        let _ = client.send(state.clone());
                    }
                }
                Output::Event(_) => {} // A real host could log these.
                // `LoadEntries` is only used if `Config::entry_cache_bytes_max` is set.
                other => return Err(format!("this host does not know {other:?}").into()),
            }
        }
        let upto = node.applied_index();
        if upto.since(node.log().base().index) >= 20 {
            let write = node.checkpoint(upto).ok_or("entries are missing")?;
            (number, data) = (number + 1, serde_json::to_vec(&state)?);
            save(directory, number, &write, &data)?;
            node.handle(now(), Input::SnapshotTaken { upto })?;
            node.handle(now(), Input::Compact { upto })?;
        }
        if let Some(why) = node.halted() {
            return Ok(why);
        }
        let wait = node.deadline().unwrap_or(Instant(u64::MAX)).since(now());
        let event = inbox.recv_timeout(Duration::from_micros(wait.as_micros()));
        let (client, is_accepted) = match event.unwrap_or(Event::Input(Input::Timeout, Vec::new())) {
            Event::Command(command, client) => (client, node.propose(now(), ticket, &command).is_ok()),
            Event::Change(change, client) => (client, node.change_membership(now(), ticket, &change).is_ok()),
            Event::Read(client) => (client, node.read(now(), ticket).is_ok()),
            Event::Input(input, data) => {
                received = data;
                // An invalid message returns an error and does not change the node.
                node.handle(now(), input)
                    .unwrap_or_else(|error| eprintln!("node {id}: {error}"));
                continue;
            }
        };
        clients.extend(is_accepted.then_some((ticket, client)));
    }
    Err("there is no ticket left".into())
}

/// Sends a request to one node after another until one of them answers.
fn ask(nodes: &[Sender<Event>], event: impl Fn(Client) -> Event) -> State {
    let ask = |node: &Sender<Event>| {
        let (client, answer) = channel();
        node.send(event(client)).ok()?;
        thread::sleep(Duration::from_millis(5));
        answer.recv_timeout(SECOND).ok()
    };
    let mut nodes = nodes.iter().cycle().take(5_000);
    nodes.find_map(ask).expect("one of them should lead")
}

fn run_demo() -> Result<String> {
    let directory = env::temp_dir().join(format!("three_nodes-{}", process::id()));
    let ports = [1, 2, 3].map(|_| TcpListener::bind("127.0.0.1:0").unwrap());
    let nodes = ports.each_ref().map(|port| port.local_addr().unwrap());
    let mut inboxes = Vec::new();
    for (id, port) in (1..).map(NodeId).zip(ports) {
        let (directory, (sender, inbox)) = (directory.join(id.to_string()), channel());
        inboxes.push(sender.clone());
        thread::spawn(move || listen(&port, &sender));
        thread::spawn(move || while run(id, &directory, &nodes, &inbox).unwrap() == HaltReason::Stopped {});
    }
    for key in 0..50 {
        let command = serde_json::to_vec(&(key.to_string(), "value"))?;
        ask(&inboxes, |client| Event::Command(command.clone(), client));
    }
    for step in [Step::AddLearner(NodeId(3)), Step::AddVoter(NodeId(3))] {
        ask(&inboxes, |client| Event::Change(Change::one(step), client));
    }
    let mut report = "Node 3 has joined.\n".to_owned();
    for (id, inbox) in (1..).zip(&inboxes) {
        inbox.send(Event::Input(Input::Stop, Vec::new()))?;
        let keys = ask(slice::from_ref(inbox), Event::Read).len();
        report += &format!("Node {id} has restarted, and has {keys} keys.\n");
    }
    // A node may still write a file meanwhile.
    fs::remove_dir_all(&directory).or_else(|_| fs::remove_dir_all(&directory))?;
    Ok(report)
}

fn main() {
    print!("{}", run_demo().unwrap());
}

#[test]
fn readme_shows_the_output_of_this_example() {
    assert!(include_str!("../../README.md").contains(&run_demo().unwrap()));
}
