//! Clusters of the compared Raft libraries. All except openraft run step by step: in each step, every node
//! with new input processes it, then all messages in flight are delivered. Only cut links lose messages.

use crate::machine::Machine;

/// The operations that workloads need from a cluster, regardless of its Raft library.
pub(crate) trait Cluster: Sized {
    /// False if the cluster cannot run one step at a time. Workloads that need this are then skipped.
    const CAN_STEP: bool = true;
    fn new(nodes: usize, seed: u64) -> Self;
    /// Advances the clocks of all nodes by one tick.
    fn tick(&mut self);
    /// Runs one step. Returns whether a message was delivered.
    fn step(&mut self) -> bool;
    /// Returns the leader, once all nodes follow it and know of a committed entry. Otherwise returns `None`.
    fn leader(&self) -> Option<usize>;
    fn propose(&mut self, leader: usize, command: &[u8]);
    /// Runs until every connected node has applied all proposed commands.
    fn settle(&mut self);
    /// Cuts or restores all links of a node.
    fn cut(&mut self, node: usize, cut: bool);
    /// The number of messages sent so far.
    fn messages(&self) -> u64;
    fn machine(&self, node: usize) -> Machine;
    fn nodes(&self) -> usize;
    /// Runs steps until no message is in flight.
    fn run_until_idle(&mut self) {
        while self.step() {}
    }
}

/// A node of a library that has no threads or timers of its own. [`SteppedCluster`] runs such nodes step by step.
pub(crate) trait Node: Sized {
    type Message;
    /// Creates node number `node` of `nodes`, counted from 0.
    fn new(node: usize, nodes: usize, seed: u64) -> Self;
    fn tick(&mut self);
    fn deliver(&mut self, from: usize, message: Self::Message);
    fn propose(&mut self, command: &[u8]);
    /// Processes all output of the library: persists entries, sends messages and applies commands.
    fn drain(&mut self, network: &mut Network<Self::Message>);
    /// Returns the leader that this node follows, or `None` if the node knows of no leader or no committed
    /// entry.
    fn follows(&self) -> Option<usize>;
    fn machine(&self) -> &Machine;
    /// Sends a heartbeat. Needed only for libraries whose leaders do not send a new commit index immediately.
    fn send_heartbeat(&mut self) {}
    /// Tells the node that its link to `peer` was restored.
    fn on_link_healed(&mut self, _peer: usize) {}
}

/// Messages, each with the node that sent it.
type Mailbox<M> = Vec<(usize, M)>;

pub(crate) struct Network<M> {
    sender: usize,
    cut: Vec<bool>,
    next: Vec<Mailbox<M>>,
    sent: u64,
}

impl<M> Network<M> {
    #[inline]
    pub(crate) fn send(&mut self, to: usize, message: M) {
        self.sent += 1;
        if !(self.cut[to] || self.cut[self.sender]) {
            self.next[to].push((self.sender, message));
        }
    }

    pub(crate) fn nodes(&self) -> usize {
        self.cut.len()
    }
}

pub(crate) struct SteppedCluster<N: Node> {
    nodes: Vec<N>,
    network: Network<N::Message>,
    arriving: Vec<Mailbox<N::Message>>,
    touched: Vec<bool>,
    proposed: u64,
    last_leader: usize,
}

fn mailboxes<M>(nodes: usize) -> Vec<Mailbox<M>> {
    (0..nodes).map(|_| Vec::new()).collect()
}

/// [`Cluster::settle`] panics if nodes still lack commands after this number of heartbeats and ticks.
const ATTEMPTS_MAX: u32 = 100_000;

impl<N: Node> Cluster for SteppedCluster<N> {
    fn new(nodes: usize, seed: u64) -> Self {
        Self {
            nodes: (0..nodes).map(|node| N::new(node, nodes, seed)).collect(),
            network: Network {
                sender: 0,
                cut: vec![false; nodes],
                next: mailboxes(nodes),
                sent: 0,
            },
            arriving: mailboxes(nodes),
            touched: vec![true; nodes],
            proposed: 0,
            last_leader: 0,
        }
    }

    fn tick(&mut self) {
        for (node, touched) in self.nodes.iter_mut().zip(&mut self.touched) {
            node.tick();
            *touched = true;
        }
    }

    fn step(&mut self) -> bool {
        for (position, node) in self.nodes.iter_mut().enumerate() {
            if std::mem::take(&mut self.touched[position]) {
                self.network.sender = position;
                node.drain(&mut self.network);
            }
        }
        std::mem::swap(&mut self.arriving, &mut self.network.next);
        let mut any = false;
        for (position, node) in self.nodes.iter_mut().enumerate() {
            for (from, message) in self.arriving[position].drain(..) {
                any = true;
                self.touched[position] = true;
                node.deliver(from, message);
            }
        }
        any
    }

    fn leader(&self) -> Option<usize> {
        let leader = self.nodes[0].follows()?;
        let agreed = self.nodes.iter().all(|node| node.follows() == Some(leader));
        agreed.then_some(leader)
    }

    fn propose(&mut self, leader: usize, command: &[u8]) {
        self.nodes[leader].propose(command);
        self.touched[leader] = true;
        self.proposed += 1;
        self.last_leader = leader;
    }

    fn settle(&mut self) {
        self.run_until_idle();
        for attempt in 0..ATTEMPTS_MAX {
            let is_behind = |(node, cut): (&N, &bool)| !cut && node.machine().count < self.proposed;
            if !self.nodes.iter().zip(&self.network.cut).any(is_behind) {
                return;
            }
            if attempt < 2 {
                self.nodes[self.last_leader].send_heartbeat();
                self.touched[self.last_leader] = true;
            } else {
                self.tick();
            }
            self.run_until_idle();
        }
        panic!("the cluster does not settle");
    }

    fn cut(&mut self, node: usize, cut: bool) {
        self.network.cut[node] = cut;
        if cut {
            return;
        }
        for peer in (0..self.nodes.len()).filter(|peer| *peer != node) {
            self.nodes[node].on_link_healed(peer);
            self.nodes[peer].on_link_healed(node);
        }
        self.touched.fill(true);
    }

    fn messages(&self) -> u64 {
        self.network.sent
    }

    fn machine(&self, node: usize) -> Machine {
        *self.nodes[node].machine()
    }

    fn nodes(&self) -> usize {
        self.nodes.len()
    }
}
