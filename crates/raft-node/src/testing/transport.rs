//! Checks the rules of [`Transport`], with real nodes.

use crate::storage::Memory;
use crate::testing::{CheckResult, Violation, expect, rule};
use crate::{Command, Ended, Frozen, Node, NodeId, Options, Session, StateMachine, Transport};
use raft::Micros;
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::time::{Duration, Instant};

const NODES: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];
const LIMIT: Duration = Duration::from_secs(60);
/// What the node adds to a command in a session, at most.
const ENTRY_OVERHEAD_BYTES: usize = 128;

/// Checks a transport with a cluster of three real nodes, which takes some seconds.
///
/// `make(node, address)` returns a transport for that node, and the address at which the others reach it. For a
/// restart, `address` is the one that it returned before. Otherwise it is `None`: choose a free one. The transport
/// must look addresses up with [`Members::addresses`](crate::Members::addresses), because a node moves.
///
/// # Errors
/// The first rule that is broken.
pub fn check_transport<T: Transport>(
    mut make: impl FnMut(NodeId, Option<&str>) -> (T, String),
) -> Result<(), Violation> {
    let mut cluster = Cluster::default();
    let transports = NODES.map(|id| {
        let (transport, address) = make(id, None);
        cluster.addresses.insert(id, address);
        (id, transport)
    });
    let last = NODES[2];
    rule("messages arrive", || {
        for (id, transport) in transports {
            cluster.start(id, transport)?;
        }
        NODES.into_iter().try_for_each(|id| cluster.write(id, 10))
    })?;
    rule("the longest command arrives", || {
        let longest = Options::new(last, NODES).config.command_bytes_max as usize;
        cluster.write(last, longest - ENTRY_OVERHEAD_BYTES)
    })?;
    rule("a stopped node does not hold the others up", || {
        cluster.stop(last);
        for _ in 0..3 {
            (0..20).try_for_each(|_| cluster.write(NODES[0], 10_000))?;
            for node in cluster.nodes.values() {
                node.take_snapshot().wait_for(LIMIT)?;
            }
        }
        Ok(())
    })?;
    rule("a restarted node is reached, and gets a snapshot", || {
        cluster.start(last, make(last, Some(&cluster.addresses[&last])).0)?;
        cluster.write(last, 10)
    })?;
    rule("a node is found after it has moved", || {
        cluster.stop(last);
        let (transport, address) = make(last, None);
        cluster.addresses.insert(last, address);
        cluster.start(last, transport)?;
        cluster.write(last, 10)
    })?;
    rule("a node with a wiped disk learns of it", || {
        let knows_disk =
            |node: &Node<BytesMachine>| node.members().get(last).is_some_and(|member| member.disk != 0);
        wait_for("the announcement", || cluster.nodes.values().all(knows_disk))?;
        cluster.stop(last);
        cluster.disks.remove(&last);
        cluster.start(last, make(last, Some(&cluster.addresses[&last])).0)?;
        wait_for("the node to halt", || {
            matches!(cluster.nodes[&last].ended(), Some(Ended::Halted(_)))
        })?;
        cluster.stop(last);
        cluster.write(NODES[1], 10)
    })
}

#[derive(Default)]
struct Cluster {
    addresses: BTreeMap<NodeId, String>,
    disks: BTreeMap<NodeId, Memory>,
    nodes: BTreeMap<NodeId, Node<BytesMachine>>,
    /// The checksum of all commands.
    checksum: u32,
}

impl Cluster {
    fn start(&mut self, id: NodeId, transport: impl Transport) -> CheckResult {
        let mut options = Options::new(id, NODES);
        options.addresses = self.addresses.clone().into_iter().collect();
        options.kept_entries = 0;
        // In a debug build on a busy machine, the longest command takes longer than the usual timeout.
        options.config.election_timeout_min = Micros::from_millis(1_000);
        options.config.election_timeout_max = Micros::from_millis(2_000);
        let disk = self.disks.entry(id).or_default().clone();
        self.nodes.insert(
            id,
            Node::start(&options, disk, transport, BytesMachine::default())?,
        );
        Ok(())
    }

    fn stop(&mut self, id: NodeId) {
        if let Some(node) = self.nodes.remove(&id) {
            node.kill();
        }
    }

    /// Writes at one node, and checks that all nodes have everything.
    fn write(&mut self, id: NodeId, length: usize) -> CheckResult {
        let mut command = format!("{:08x}.", self.checksum)
            .repeat(length.div_ceil(9))
            .into_bytes();
        command.truncate(length);
        Session::open(&self.nodes[&id], LIMIT)?.submit(&command, LIMIT)?;
        self.checksum = crc32c::crc32c_append(self.checksum, &command);
        for (id, node) in &self.nodes {
            let mut found = None;
            wait_for(&format!("a read at node {id}"), || {
                let read = node.read(|bytes| bytes.checksum);
                found = read.wait_for(Duration::from_secs(5)).ok();
                found.is_some()
            })?;
            expect(
                &format!("the checksum at node {id}"),
                &found,
                &Some(self.checksum),
            )?;
        }
        Ok(())
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        NODES.into_iter().for_each(|id| self.stop(id));
    }
}

fn wait_for(what: &str, mut is_done: impl FnMut() -> bool) -> CheckResult {
    let started = Instant::now();
    while !is_done() {
        if started.elapsed() > LIMIT {
            return Err(format!("waited {LIMIT:?} for {what}").into());
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(())
}

/// A state machine that appends all commands.
#[derive(Default)]
struct BytesMachine {
    all: Vec<u8>,
    checksum: u32,
}

impl StateMachine for BytesMachine {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        self.all.extend_from_slice(command.bytes);
        self.checksum = crc32c::crc32c_append(self.checksum, command.bytes);
        Vec::new()
    }

    fn freeze(&self) -> Frozen {
        let bytes = self.all.clone();
        Box::new(move |file| file.write_all(&bytes))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        self.all.clear();
        data.read_to_end(&mut self.all)?;
        self.checksum = crc32c::crc32c(&self.all);
        Ok(())
    }
}
