//! The machines of a simulated cluster, with their disks and their running nodes.

use crate::host::Host;
use crate::simulation::host::{Machine, START};
use crate::simulation::network::{Network, Port};
use crate::simulation::plan::Plan;
use crate::simulation::random::Random;
use crate::simulation::report;
use crate::simulation::workload::Workload;
use crate::storage::{Segments, SimulatedDirectory};
use crate::{Node, NodeId, Options, StartError, Transport};
use std::cell::{Cell, RefCell, RefMut};
use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

pub(super) struct Cluster<W: Workload> {
    pub(super) workload: W,
    pub(super) random: Random,
    pub(super) network: Network,
    /// The members have stored each other's announcements. Before that, nobody could recognize a wiped disk.
    pub(super) all_announced: Cell<bool>,
    pub(super) had_wrong_clock: Cell<bool>,
    /// A node that starts sees which of the others have never run.
    pub(super) is_one_machine: Cell<bool>,
    /// The command version of the program with which nodes start.
    pub(super) version: Cell<u32>,
    servers: RefCell<BTreeMap<NodeId, Server<W>>>,
    started: Instant,
    /// After this many bytes, a node takes a snapshot and begins a new segment.
    snapshot_bytes: u64,
    records: bool,
}

/// What a durable state machine has on its own disk, as a snapshot.
pub(super) type Database = Arc<Mutex<Option<Vec<u8>>>>;

#[derive(Clone)]
pub(super) struct Disk {
    pub(super) files: SimulatedDirectory,
    pub(super) database: Database,
    pub(super) founders: Vec<NodeId>,
    /// The same for all disks that began with the same data.
    pub(super) lineage: u64,
}

pub(super) struct Server<W: Workload> {
    pub(super) machine: Arc<Machine>,
    pub(super) disk: Disk,
    pub(super) running: Option<RunningNode<W>>,
    /// The supervisor restarts the node when it has ended.
    pub(super) is_enabled: bool,
    /// The disk has been told to fail.
    pub(super) may_fail: bool,
    pub(super) damage: Option<Damage>,
    /// A copy of the disk from which the node has visibly moved on, and a newer copy.
    pub(super) copies: (Option<Disk>, Option<Disk>),
    pub(super) before_restore: Option<Disk>,
}

pub(super) enum Damage {
    /// The node runs with another disk, and must not serve. This is its own, which may be found again.
    WrongDisk(Disk),
    LostFile,
    /// The database may have commands that were never committed.
    #[cfg(test)]
    Salvaged,
}

pub(super) struct RunningNode<W: Workload> {
    pub(super) node: Node<W::Machine>,
    pub(super) server: W::Server,
    port: Arc<Port>,
    /// The true time of the start, in microseconds since 1970.
    epoch: u64,
}

impl<W: Workload> Cluster<W> {
    pub(super) fn new(plan: &Plan, workload: W, records: bool) -> Self {
        let random = Random::new(plan.seed).fork();
        let cluster = Self {
            network: Network::new(random.fork()),
            version: Cell::new(workload.version()),
            workload,
            all_announced: Cell::new(false),
            had_wrong_clock: Cell::new(false),
            is_one_machine: Cell::new(false),
            servers: RefCell::default(),
            started: Instant::now(),
            snapshot_bytes: 512 << random.below(7),
            records,
            random,
        };
        let founders: Vec<_> = (1..=plan.nodes).map(NodeId).collect();
        for node in &founders {
            cluster.add(*node, cluster.empty_disk(founders.clone(), 0));
        }
        cluster
    }

    pub(super) fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    pub(super) fn set_clock(&self, node: NodeId, ahead_ms: i64) {
        self.had_wrong_clock.update(|had| had || ahead_ms != 0);
        (self.server(node).machine.clock_error_ms).store(ahead_ms, Ordering::Relaxed);
    }

    /// Suspends machines, and returns when they wake.
    #[cfg(test)]
    pub(super) async fn suspend(&self, nodes: &[NodeId], duration: Duration) {
        self.had_wrong_clock.set(true);
        let until = Instant::now() + duration;
        for node in nodes {
            self.server(*node).machine.suspend(until);
            self.network.state().asleep.insert(*node, until);
        }
        tokio::time::sleep_until(until).await;
        self.network.state().asleep.clear();
    }

    pub(super) fn empty_disk(&self, founders: Vec<NodeId>, lineage: u64) -> Disk {
        let files = SimulatedDirectory::healthy();
        files.disk().id = u128::from(self.random.next());
        Disk {
            files,
            database: Database::default(),
            founders,
            lineage,
        }
    }

    /// Returns what a disk would hold after a power cut.
    pub(super) fn copy(&self, disk: &Disk) -> Disk {
        let files = disk.files.after_crash(|count| self.random.below(count));
        files.disk().steps_left = u64::MAX;
        Disk {
            files,
            database: Arc::new(Mutex::new(disk.database.lock().unwrap().clone())),
            ..disk.clone()
        }
    }

    pub(super) fn add(&self, node: NodeId, disk: Disk) {
        let server = Server {
            machine: Arc::new(Machine::new(self.started, self.random.fork())),
            disk,
            running: None,
            is_enabled: false,
            may_fail: false,
            damage: None,
            copies: (None, None),
            before_restore: None,
        };
        self.servers.borrow_mut().insert(node, server);
    }

    pub(super) fn remove(&self, node: NodeId) {
        self.crash(node);
        self.servers.borrow_mut().remove(&node);
    }

    pub(super) fn ids(&self) -> Vec<NodeId> {
        self.ids_where(|_| true)
    }

    pub(super) fn ids_where(&self, predicate: impl Fn(&Server<W>) -> bool) -> Vec<NodeId> {
        let servers = self.servers.borrow();
        servers
            .iter()
            .filter(|(_, server)| predicate(server))
            .map(|(id, _)| *id)
            .collect()
    }

    pub(super) fn server(&self, node: NodeId) -> RefMut<'_, Server<W>> {
        RefMut::map(self.servers.borrow_mut(), |servers| {
            servers.get_mut(&node).unwrap()
        })
    }

    pub(super) fn node(&self, node: NodeId) -> Option<Node<W::Machine>> {
        Some(self.servers.borrow().get(&node)?.running.as_ref()?.node.clone())
    }

    /// Returns a node that regards itself as the leader.
    pub(super) fn leader(&self) -> Option<Node<W::Machine>> {
        let mut nodes = self.ids().into_iter().filter_map(|id| self.node(id));
        nodes.find(|node| node.members().leader() == Some(node.id()))
    }

    /// Cuts all links of a node.
    pub(super) fn isolate(&self, node: NodeId) {
        let others = self.ids().into_iter().filter(|other| *other != node);
        let links = others.flat_map(|other| [(node, other), (other, node)]);
        self.network.state().cut.extend(links);
    }

    /// Returns the settings and the storage of a node.
    pub(super) fn open(&self, node: NodeId, disk: &Disk) -> (Options, Segments) {
        let mut options = Options::new(node, disk.founders.iter().copied());
        options.version = self.version.get();
        (options.snapshot_bytes, options.kept_entries) = (self.snapshot_bytes, 8);
        options.tape_bytes = if self.records { 16 << 20 } else { 0 };
        let segment = self.snapshot_bytes / 2;
        let storage = Segments::simulated(disk.files.clone(), node, options.config.cluster, segment);
        (options, storage)
    }

    /// Starts a node, unless it runs, and lets the supervisor restart it.
    pub(super) fn start(&self, id: NodeId) -> Result<(), StartError> {
        let may_have_data =
            |server: &Server<W>| !self.is_one_machine.get() || !server.disk.files.files().is_empty();
        let nodes_to_meet = self.ids_where(may_have_data);
        let mut server = self.server(id);
        server.is_enabled = true;
        if server.running.is_some() {
            return Ok(());
        }
        let (mut options, storage) = self.open(id, &server.disk);
        options.nodes_to_meet = nodes_to_meet;
        let (port, machine) = (
            Arc::new(self.network.port(id)),
            self.workload.machine(id, &server.disk),
        );
        let host: Arc<dyn Host> = server.machine.clone();
        let node = Node::start_on(&host, &options, Arc::new(storage), port.clone(), machine)?;
        server.running = Some(RunningNode {
            server: W::serve(&node),
            node,
            port,
            epoch: u64::try_from((START + self.elapsed()).as_micros()).unwrap(),
        });
        Ok(())
    }

    /// Ends the process of a node, until the next [`Cluster::start`]. The disk keeps all that was written.
    pub(super) fn stop(&self, id: NodeId) {
        let mut server = self.server(id);
        server.is_enabled = false;
        let Some(RunningNode {
            node,
            server,
            port,
            epoch,
        }) = server.running.take()
        else {
            return;
        };
        port.stop();
        drop(server);
        node.kill();
        if let Some(tape) = node.tape() {
            let (mut pieces, _) = tape.read_on(tape.read_since(raft::Instant::ZERO), usize::MAX);
            // The page orders the tapes by their clocks, which may be wrong here.
            pieces.iter_mut().for_each(|piece| piece.life.epoch = epoch);
            report(|report| report.tapes.extend(pieces));
        }
    }

    /// Cuts the power of a machine: the disk loses a random part of what was not synced.
    pub(super) fn crash(&self, id: NodeId) {
        let disk = self.server(id).disk.clone();
        let left = self.copy(&disk);
        left.files.disk().is_full = disk.files.disk().is_full;
        self.stop(id);
        self.server(id).disk = left;
    }

    pub(super) fn crash_all(&self) {
        self.ids().into_iter().for_each(|id| self.crash(id));
    }
}
