//! A cluster of real nodes in one process.

use super::{LIMIT, eventually, retry, timeouts, wait_until};
use raft::{Change, ChangeError, Config, Role, Status, Step};
use raft_node::storage::{Memory, Segments};
use raft_node::transport::{Local, Tcp};
use raft_node::{Ended, Node, NodeId, Options, RequestError, StateMachine, Storage, Transport};
use std::collections::BTreeMap;
use tempfile::TempDir;

/// What a node keeps from one start to the next.
pub(crate) trait Disk: Default {
    fn open(&self, options: &Options) -> impl Storage;
}

/// Storage whose clones share their data, such as [`Memory`].
impl<S: Storage + Clone + Default> Disk for S {
    fn open(&self, _: &Options) -> impl Storage {
        self.clone()
    }
}

/// Real files, which are deleted on drop.
pub(crate) struct Directory(pub(crate) TempDir);

impl Default for Directory {
    fn default() -> Self {
        Self(TempDir::new().unwrap())
    }
}

impl Disk for Directory {
    fn open(&self, options: &Options) -> impl Storage {
        Segments::open(self.0.path(), options.config.id, options.config.cluster).unwrap()
    }
}

/// For example, `Cluster::<Counter, Directory>::new(3).over_tcp().started()`. `cluster[id]` is a running node.
pub(crate) struct Cluster<M: StateMachine, D = Memory> {
    /// The running nodes.
    pub(crate) nodes: BTreeMap<NodeId, Node<M>>,
    /// A node that has no disk here starts with an empty one.
    pub(crate) disks: BTreeMap<NodeId, D>,
    pub(crate) founders: Vec<NodeId>,
    /// Connects the nodes that have no address.
    pub(crate) network: Local,
    pub(crate) addresses: BTreeMap<NodeId, String>,
    /// The open ports of nodes that have not started yet.
    ports: BTreeMap<NodeId, Tcp>,
    change_options: Box<dyn Fn(&mut Options)>,
}

impl<M: StateMachine + Default, D: Disk> Cluster<M, D> {
    /// Returns a cluster of the nodes 1 to `count`, none of which runs yet.
    pub(crate) fn new(count: u32) -> Self {
        super::open_files::raise_limit();
        Self {
            nodes: BTreeMap::new(),
            disks: BTreeMap::new(),
            founders: (1..=count).map(NodeId).collect(),
            network: Local::new(),
            addresses: BTreeMap::new(),
            ports: BTreeMap::new(),
            change_options: Box::new(|_| {}),
        }
    }

    /// Adds a change to the options of all nodes that start from now on.
    pub(crate) fn with(mut self, change: impl Fn(&mut Options) + 'static) -> Self {
        let earlier = self.change_options;
        self.change_options = Box::new(move |options| {
            earlier(options);
            change(options);
        });
        self
    }

    /// Lets the others found the cluster without the last founder.
    pub(crate) fn with_late_founder(self) -> Self {
        self.with(|options| _ = options.nodes_to_meet.pop())
    }

    /// Gives each founder a new port.
    pub(crate) fn over_tcp(mut self) -> Self {
        for id in self.founders.clone() {
            self.listen(id, "127.0.0.1:0");
        }
        self
    }

    /// Starts all founders.
    pub(crate) fn started(mut self) -> Self {
        self.founders.clone().into_iter().for_each(|id| self.start(id));
        self
    }

    /// Opens the port for the next start of a node.
    pub(crate) fn listen(&mut self, id: NodeId, address: &str) {
        let port = Tcp::listen(address).unwrap();
        self.addresses.insert(id, port.address().to_string());
        self.ports.insert(id, port);
    }

    /// Takes the open port of a node, or opens its previous one again.
    pub(crate) fn port(&mut self, id: NodeId) -> Tcp {
        let open = self.ports.remove(&id);
        open.unwrap_or_else(|| Tcp::listen(&self.addresses[&id]).unwrap())
    }

    pub(crate) fn start(&mut self, id: NodeId) {
        if self.addresses.contains_key(&id) {
            let port = self.port(id);
            self.start_with(id, port, M::default());
        } else {
            self.start_with(id, self.network.join(id), M::default());
        }
    }

    pub(crate) fn start_with(&mut self, id: NodeId, transport: impl Transport, machine: M) {
        let mut options = Options::new(id, self.founders.clone());
        options.addresses = self.addresses.clone().into_iter().collect();
        (self.change_options)(&mut options);
        let storage = self.disks.entry(id).or_default().open(&options);
        let node = Node::start(&options, storage, transport, machine).unwrap();
        self.nodes.insert(id, node);
    }

    #[track_caller]
    pub(crate) fn kill(&mut self, id: NodeId) {
        assert_eq!(self.nodes.remove(&id).unwrap().kill(), Ended::Stopped);
    }

    pub(crate) fn kill_all(&mut self) {
        while let Some(&id) = self.nodes.keys().next() {
            self.kill(id);
        }
    }

    #[track_caller]
    pub(crate) fn status(&self, id: NodeId) -> Status {
        self[id].status().wait().unwrap()
    }

    /// Waits for a leader that is not paused.
    #[track_caller]
    pub(crate) fn leader(&self) -> NodeId {
        eventually(|| {
            let status = |node: &Node<M>| Some((node.id(), node.status().wait().ok()?));
            let statuses = self.nodes.values().filter_map(status);
            let leaders = statuses.filter(|(_, status)| status.role == Role::Leader && !status.paused);
            leaders.max_by_key(|(_, status)| status.term).map(|(id, _)| id)
        })
    }

    /// Waits for a leader that outlasts a stall of the machine. Nodes that start later keep their timeouts.
    #[track_caller]
    pub(crate) fn steady_leader(&self) -> NodeId {
        self.leader();
        self.reconfigure(timeouts::steady);
        self.leader()
    }

    /// Returns the first running node other than `id`.
    pub(crate) fn other_than(&self, id: NodeId) -> NodeId {
        *self.nodes.keys().find(|other| **other != id).unwrap()
    }

    pub(crate) fn reconfigure(&self, change: fn(&mut Config)) {
        for node in self.nodes.values() {
            node.reconfigure(change).wait().unwrap();
        }
    }

    /// Repeats a change at whichever node leads, until it has been made.
    #[track_caller]
    pub(crate) fn change_members(&self, step: Step) {
        retry(|| {
            let changed = self[self.leader()].change_members(Change::one(step));
            match changed.wait_for(LIMIT) {
                Err(RequestError::Members(ChangeError::NothingChanges)) => Ok(()),
                result => result,
            }
        });
    }

    /// Waits until every running node knows the disk and the address that each founder announces in the log.
    #[track_caller]
    pub(crate) fn wait_for_announcements(&self) {
        for node in self.nodes.values() {
            let is_known = |id: &NodeId| node.members().get(*id).is_some_and(|member| member.disk != 0);
            wait_until(|| self.founders.iter().all(is_known));
        }
    }

    /// Cuts all connections of a node in [`Self::network`], or restores them if `cut` is false.
    pub(crate) fn cut_off(&self, id: NodeId, cut: bool) {
        for other in self.nodes.keys() {
            self.network.cut(*other, id, cut);
            self.network.cut(id, *other, cut);
        }
    }
}

impl<M: StateMachine, D> std::ops::Index<NodeId> for Cluster<M, D> {
    type Output = Node<M>;

    fn index(&self, id: NodeId) -> &Node<M> {
        &self.nodes[&id]
    }
}

/// Starts node 1 as the only member of a cluster, in memory.
pub(crate) fn alone<M: StateMachine + Default>(change: impl Fn(&mut Options) + 'static) -> Node<M> {
    Cluster::<M>::new(1).with(change).started()[NodeId(1)].clone()
}

/// Submits a command until it is accepted. Panics if the outcome is unknown.
#[track_caller]
pub(crate) fn submit(node: &Node<impl StateMachine>, command: &[u8]) -> Vec<u8> {
    let outcome = retry(|| match node.submit(command).wait_for(LIMIT) {
        Err(error) if error.is_safe_to_repeat() => Err(error),
        outcome => Ok(outcome),
    });
    outcome.unwrap()
}

/// Repeats a read until it is answered.
#[track_caller]
pub(crate) fn read<M: StateMachine, T: Send + 'static>(node: &Node<M>, query: fn(&M) -> T) -> T {
    retry(|| node.read(query).wait_for(LIMIT))
}
