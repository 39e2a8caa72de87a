//! A cluster of real nodes with a simulated network, disks and clock.
//!
//! A message arrives only when the test delivers it, and time passes only when the test advances the clock.
//! Writes and loads complete immediately, unless the test sets `disks_are_instant` or `loads_are_instant` to
//! `false`.

#[cfg(feature = "serde")]
use super::Twin;
use super::{Command, Disk, Load, command};
use raftarium_core::{
    Causes, Change, ChangeError, ClusterId, Config, Configuration, DropReason, Entries, Envelope, Event,
    HardState, Index, Input, InputError, Instant, LogId, Message, Micros, Node, NodeId, Outcome, Output,
    PeerStatus, ProposeError, ReadError, Role, RoleReason, Status, Term, Ticket, TransferError, Variant,
    VoteRefusal, WriteId,
};
use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;

/// An output, the node that produced it, and the inputs that caused it.
#[derive(Clone, Debug)]
pub struct EmittedOutput {
    pub node: NodeId,
    pub output: Output,
    pub causes: Causes,
}

/// A cluster under the control of a test. Nodes are numbered from 1, and `N1` to `N5` are the first five.
pub struct Cluster {
    pub nodes: BTreeMap<NodeId, Node>,
    pub disks: BTreeMap<NodeId, Disk>,
    /// Messages in flight, oldest first.
    pub messages: VecDeque<Envelope>,
    /// All outputs of all nodes, in order.
    pub outputs: Vec<EmittedOutput>,
    /// The entries that each node's state machine has applied since the node last started.
    pub applied: BTreeMap<NodeId, Vec<(LogId, Command)>>,
    /// The answers to clients, oldest first.
    pub replies: Vec<(Ticket, Outcome)>,
    pub now: Instant,
    /// If true, writes complete immediately; if false, the test has to flush them.
    pub disks_are_instant: bool,
    /// Reads of log entries that nodes have requested from their disks, oldest first.
    pub loads: VecDeque<Load>,
    /// If true, loads complete immediately; if false, the test has to complete them.
    pub loads_are_instant: bool,
    /// When a node starts, it has this many entries from the end of its log in memory. It loads earlier ones
    /// from its disk when it needs them.
    pub loaded_at_start: usize,
    /// Copies of the nodes. They get the same inputs as their node, and must produce the same outputs. Only a
    /// few tests add copies.
    #[cfg(feature = "serde")]
    pub twins: BTreeMap<NodeId, Vec<Twin>>,
    /// Nodes that were added by `join`, so they are not in the initial configuration.
    joined: Vec<NodeId>,
    configure: fn(&mut Config),
    variant: Variant,
    /// Number of requests so far. Ticket n belongs to the nth request.
    tickets: u64,
}

impl Cluster {
    /// Creates a cluster whose writes complete immediately. Pre-vote and check-quorum are off, which keeps
    /// most tests short.
    pub fn of(nodes: u32) -> Self {
        Self::with_config(nodes, |_| {})
    }

    /// Creates three nodes whose writes complete only when the test flushes them.
    pub fn with_slow_disks() -> Self {
        let mut cluster = Self::of(3);
        cluster.disks_are_instant = false;
        cluster
    }

    /// Like `of`, with settings changed by `configure` on every node.
    pub fn with_config(nodes: u32, configure: fn(&mut Config)) -> Self {
        Self::with_variant(nodes, configure, Variant::WithExtensions)
    }

    /// Like `with_config`, for either Raft.
    pub fn with_variant(nodes: u32, configure: fn(&mut Config), variant: Variant) -> Self {
        let mut cluster = Self {
            nodes: BTreeMap::new(),
            disks: BTreeMap::new(),
            messages: VecDeque::new(),
            outputs: Vec::new(),
            applied: BTreeMap::new(),
            replies: Vec::new(),
            now: Instant(0),
            disks_are_instant: true,
            loads: VecDeque::new(),
            loads_are_instant: true,
            loaded_at_start: usize::MAX,
            #[cfg(feature = "serde")]
            twins: BTreeMap::new(),
            joined: Vec::new(),
            configure,
            variant,
            tickets: 0,
        };
        for node in (1..=nodes).map(NodeId) {
            cluster.disks.insert(node, Disk::default());
        }
        for node in (1..=nodes).map(NodeId) {
            cluster.restart(node);
        }
        cluster
    }

    /// Creates one node for each log. A log is given as the terms of its entries, and each node starts in the
    /// term of its last entry.
    pub fn with_logs(logs: &[&[u64]]) -> Self {
        let mut cluster = Self::of(u32::try_from(logs.len()).unwrap());
        for (node, log) in (1..).map(NodeId).zip(logs) {
            cluster.restart_with_disk(node, log.last().copied().unwrap_or(0), None, log);
        }
        cluster
    }

    /// Replaces the contents of a node's disk, then restarts the node. `log` contains the terms of its
    /// entries.
    pub fn restart_with_disk(&mut self, node: NodeId, term: u64, vote: Option<NodeId>, log: &[u64]) {
        let disk = self.disks.get_mut(&node).unwrap();
        disk.hard_state = HardState {
            term: Term(term),
            vote,
        };
        disk.entries = log
            .iter()
            .map(|term| (Term(*term), Some(b"x".to_vec())))
            .collect();
        self.restart(node);
    }

    fn configuration(&self) -> Configuration {
        let nodes = self.disks.keys().copied();
        Configuration::of(nodes.filter(|node| !self.joined.contains(node))).unwrap()
    }

    /// Crashes and restarts a node after its disk has completed only the first `writes` pending writes. The
    /// node crashes before it learns that they are complete.
    pub fn crash_after_writes(&mut self, node: NodeId, writes: usize) {
        let disk = self.disks.get_mut(&node).unwrap();
        for write in disk.queue.drain(..writes).collect::<Vec<_>>() {
            disk.apply(&write);
        }
        self.restart(node);
    }

    /// Crashes and restarts a node, which loses all pending writes.
    pub fn restart(&mut self, node: NodeId) {
        let mut config = Config::new(node, 7);
        config.pre_vote = false;
        config.check_quorum = false;
        config.variant = self.variant;
        (self.configure)(&mut config);
        let configuration = self.configuration();
        let disk = self.disks.get_mut(&node).unwrap();
        disk.queue.clear();
        let (recovered, unloaded) = disk.recovered_partly(configuration, self.loaded_at_start);
        self.loads.retain(|load| load.node != node);
        let recovered = Node::recover_partly(config, recovered, unloaded, self.now).unwrap();
        self.nodes.insert(node, recovered);
        #[cfg(feature = "serde")]
        self.twins.remove(&node);
        self.applied.insert(node, Vec::new());
        self.process_outputs(node);
    }

    /// Passes an input or a request to a node and its twins, which must all return the same result.
    fn call<T: Debug>(&mut self, node: NodeId, call: impl Fn(&mut Node) -> T) -> T {
        let result = call(self.nodes.get_mut(&node).unwrap());
        #[cfg(feature = "serde")]
        for twin in self.twins.get_mut(&node).into_iter().flatten() {
            assert_eq!(format!("{:?}", call(&mut twin.node)), format!("{result:?}"));
        }
        result
    }

    fn process_outputs(&mut self, node: NodeId) {
        let mut applied = None;
        let polled = self.nodes.get_mut(&node).unwrap();
        let outputs: Vec<_> = std::iter::from_fn(|| polled.poll_output()).collect();
        #[cfg(feature = "serde")]
        for twin in self.twins.get_mut(&node).into_iter().flatten() {
            twin.compare_outputs(&outputs);
        }
        for (output, causes) in outputs {
            self.outputs.push(EmittedOutput {
                node,
                output: output.clone(),
                causes,
            });
            match output {
                Output::Persist(write) => self.disks.get_mut(&node).unwrap().queue.push_back(write),
                Output::Send(envelope) | Output::SendSnapshot(envelope) => self.messages.push_back(envelope),
                Output::Apply(entries) => {
                    applied = entries.last().or(applied);
                    let log = self.applied.get_mut(&node).unwrap();
                    log.extend(entries.iter().map(|entry| (entry.id, command(entry))));
                }
                Output::InstallSnapshot(snapshot) => {
                    applied = Some(snapshot.last);
                    self.applied.insert(node, Vec::new());
                }
                Output::Reply(ticket, outcome) => self.replies.push((ticket, outcome)),
                Output::LoadEntries {
                    id,
                    from,
                    upto,
                    bytes_max,
                } => self.loads.push_back(Load {
                    node,
                    id,
                    from,
                    upto,
                    bytes_max,
                }),
                Output::Event(_) => {}
                _ => unreachable!("the test harness does not handle this output"),
            }
        }
        self.nodes[&node].check_invariants().unwrap();
        if let Some(last) = applied {
            self.input(node, Input::Applied { upto: last.index }).unwrap();
        }
        if self.disks_are_instant {
            self.flush(node);
        }
        while self.loads_are_instant && !self.loads.is_empty() {
            self.complete_load().unwrap();
        }
    }

    /// Completes the oldest load with the entries that the disk holds.
    pub fn complete_load(&mut self) -> Result<(), InputError> {
        let load = self.loads.pop_front().expect("no load is pending");
        let entries = self.disks[&load.node].load(load);
        self.complete_load_with(load, entries)
    }

    /// Completes a load with entries chosen by the test.
    pub fn complete_load_with(&mut self, load: Load, entries: Entries) -> Result<(), InputError> {
        self.input(load.node, Input::EntriesLoaded { id: load.id, entries })
    }

    /// Passes an input to a node, then processes the node's outputs.
    pub fn input(&mut self, node: NodeId, input: Input) -> Result<(), InputError> {
        let now = self.now;
        self.call(node, move |node| node.handle(now, input.clone()))?;
        self.process_outputs(node);
        Ok(())
    }

    /// Completes all pending writes of a node.
    pub fn flush(&mut self, node: NodeId) {
        self.flush_writes(node, usize::MAX);
    }

    /// Completes pending writes of a node, oldest first. `writes` is the number of writes to complete.
    pub fn flush_writes(&mut self, node: NodeId, writes: usize) {
        let disk = self.disks.get_mut(&node).unwrap();
        let writes = writes.min(disk.queue.len());
        let done: Vec<_> = disk.queue.drain(..writes).collect();
        for write in &done {
            disk.apply(write);
        }
        if let Some(upto) = done.last().map(|write| write.id) {
            self.input(node, Input::Persisted { upto }).unwrap();
        }
    }

    /// Completes all writes of all nodes, including new writes that result from completed ones.
    pub fn flush_all(&mut self) {
        let nodes: Vec<_> = self.nodes.keys().copied().collect();
        while self.disks.values().any(|disk| !disk.queue.is_empty()) {
            for node in &nodes {
                self.flush(*node);
            }
        }
    }

    /// Reports to a node that its writes up to `upto` are complete, without changing its disk.
    pub fn report_persisted(&mut self, node: NodeId, upto: u64) {
        let upto = WriteId(upto);
        self.input(node, Input::Persisted { upto }).unwrap();
    }

    /// Advances the clock. No timer fires.
    pub fn advance_clock(&mut self, millis: u64) {
        self.now = self.now.plus(Micros::from_millis(millis));
    }

    /// Advances the clock by `millis` and fires the timers of one node on time. Delivers no messages.
    pub fn run_timers(&mut self, node: NodeId, millis: u64) {
        let until = self.now.plus(Micros::from_millis(millis));
        for _ in 0..10_000 {
            let deadline = self.nodes[&node].deadline().filter(|deadline| *deadline <= until);
            let Some(deadline) = deadline else {
                self.now = until;
                return;
            };
            self.now = self.now.max(deadline);
            self.input(node, Input::Timeout).unwrap();
        }
        panic!("a timer of {node} fires again and again at {:?}", self.now);
    }

    /// Makes a leader send heartbeats for `rounds` intervals of 50 ms, and delivers all messages, including
    /// the replies.
    pub fn run_heartbeats(&mut self, leader: NodeId, rounds: usize) {
        for _ in 0..rounds {
            self.run_timers(leader, 50);
            self.deliver_all();
        }
    }

    /// Makes a node start an election now.
    pub fn campaign(&mut self, node: NodeId) {
        self.input(node, Input::Campaign).unwrap();
    }

    /// Makes a node start an election and win it, by delivering all messages.
    pub fn elect(&mut self, node: NodeId) {
        self.campaign(node);
        self.deliver_all();
        assert_eq!(self.role(node), Role::Leader, "{node:?} should have won");
    }

    pub fn propose(&mut self, node: NodeId, command: &str) -> Result<LogId, ProposeError> {
        let (now, ticket) = (self.now, self.next_ticket());
        let id = self.call(node, |node| node.propose(now, ticket, command.as_bytes()))?;
        self.process_outputs(node);
        Ok(id)
    }

    /// Proposes a command that a follower may forward to its leader.
    pub fn propose_or_forward(&mut self, node: NodeId, command: &str) -> Result<Ticket, ProposeError> {
        let (now, ticket) = (self.now, self.next_ticket());
        self.call(node, |node| {
            node.propose_or_forward(now, ticket, command.as_bytes())
        })?;
        self.process_outputs(node);
        Ok(ticket)
    }

    /// Changes the members without checking that enough of the new voters respond.
    pub fn change_members(&mut self, node: NodeId, change: &Change) -> Result<LogId, ChangeError> {
        let (now, ticket) = (self.now, self.next_ticket());
        let id = self.call(node, |node| node.force_membership(now, ticket, change))?;
        self.process_outputs(node);
        Ok(id)
    }

    /// Starts a linearizable read at a node.
    pub fn read(&mut self, node: NodeId) -> Result<Ticket, ReadError> {
        let (now, ticket) = (self.now, self.next_ticket());
        self.call(node, |node| node.read(now, ticket))?;
        self.process_outputs(node);
        Ok(ticket)
    }

    fn next_ticket(&mut self) -> Ticket {
        self.tickets += 1;
        Ticket(self.tickets)
    }

    pub fn transfer_leadership(&mut self, node: NodeId, to: NodeId) -> Result<(), TransferError> {
        let now = self.now;
        self.call(node, |node| node.transfer_leadership(now, to))?;
        self.process_outputs(node);
        Ok(())
    }

    /// Saves a snapshot up to entry `upto`, and removes the entries that it covers.
    pub fn compact(&mut self, node: NodeId, upto: u64) {
        let upto = Index(upto);
        self.input(node, Input::SnapshotTaken { upto }).unwrap();
        let snapshot = self.nodes[&node].snapshot().unwrap().clone();
        self.disks.get_mut(&node).unwrap().compact(snapshot);
        self.input(node, Input::Compact { upto }).unwrap();
    }

    /// Starts a new node with an empty log. It becomes a member only when the configuration changes.
    pub fn join(&mut self, node: NodeId) {
        self.disks.insert(node, Disk::default());
        self.joined.push(node);
        self.restart(node);
    }

    /// Returns the answer to a request, or `None` if there is none yet. Panics if there are two.
    pub fn answer(&self, ticket: Ticket) -> Option<Outcome> {
        let mut answers = self.replies.iter().filter(|(answered, _)| *answered == ticket);
        let answer = answers.next().map(|(_, outcome)| *outcome);
        assert_eq!(answers.next(), None, "{ticket:?} should be answered only once");
        answer
    }

    /// Returns the configuration that a node currently uses.
    pub fn members(&self, node: NodeId) -> &Configuration {
        self.nodes[&node].configuration()
    }

    /// Delivers a message that is not in `messages`: one that the test has intercepted or built.
    pub fn receive(&mut self, envelope: Envelope) {
        self.input(envelope.to, Input::Message(envelope)).unwrap();
    }

    /// Creates a message and delivers it at once, even if `from` would never send it.
    pub fn inject(&mut self, from: NodeId, to: NodeId, term: u64, message: Message) {
        self.receive(Envelope {
            from,
            to,
            cluster: ClusterId(1),
            term: Term(term),
            message,
        });
    }

    /// Delivers the oldest message that `predicate` selects. Returns false if there is none.
    pub fn deliver_one(&mut self, predicate: impl Fn(&Envelope) -> bool) -> bool {
        let Some(position) = self.messages.iter().position(predicate) else {
            return false;
        };
        let envelope = self.messages.remove(position).unwrap();
        self.receive(envelope);
        true
    }

    /// Delivers the messages that `predicate` selects, including those sent in response, until none is left.
    pub fn deliver(&mut self, predicate: impl Fn(&Envelope) -> bool) {
        for _ in 0..100_000 {
            if !self.deliver_one(&predicate) {
                return;
            }
        }
        panic!("the nodes never stop sending messages");
    }

    pub fn deliver_all(&mut self) {
        self.deliver(|_| true);
    }

    /// Delivers all messages between these nodes and drops the others, as if the network were partitioned.
    pub fn deliver_only_among(&mut self, nodes: &[NodeId]) {
        self.deliver(|envelope| nodes.contains(&envelope.from) && nodes.contains(&envelope.to));
        self.messages.clear();
    }

    /// Takes the oldest message that `predicate` selects out of the network. The test can then deliver it late or
    /// twice.
    pub fn intercept(&mut self, predicate: impl Fn(&Envelope) -> bool) -> Envelope {
        let position = self.messages.iter().position(predicate).expect("no such message");
        self.messages.remove(position).unwrap()
    }

    pub fn drop_messages(&mut self, predicate: impl Fn(&Envelope) -> bool) {
        self.messages.retain(|envelope| !predicate(envelope));
    }

    pub fn role(&self, node: NodeId) -> Role {
        self.nodes[&node].role()
    }

    pub fn term(&self, node: NodeId) -> u64 {
        self.nodes[&node].term().0
    }

    pub fn commit_index(&self, node: NodeId) -> u64 {
        self.nodes[&node].commit_index().0
    }

    pub fn log_terms(&self, node: NodeId) -> Vec<u64> {
        let log = self.nodes[&node].log();
        (1..=log.last().index.0)
            .map(|index| log.term_at(Index(index)).unwrap().0)
            .collect()
    }

    pub fn status(&self, node: NodeId) -> Status {
        self.nodes[&node].status()
    }

    /// Returns a leader's information about a follower's log.
    pub fn progress(&self, leader: NodeId, follower: NodeId) -> PeerStatus {
        let status = self.status(leader);
        let mut progress = status.progress.iter();
        *progress.find(|known| known.peer == follower).unwrap()
    }

    /// Returns the messages in flight to a node.
    pub fn messages_to(&self, node: NodeId) -> Vec<&Message> {
        let sent = self.messages.iter().filter(|envelope| envelope.to == node);
        sent.map(|envelope| &envelope.message).collect()
    }

    /// Returns the messages in flight from a node.
    pub fn messages_from(&self, node: NodeId) -> Vec<&Message> {
        let sent = self.messages.iter().filter(|envelope| envelope.from == node);
        sent.map(|envelope| &envelope.message).collect()
    }

    /// Returns the events of a node, oldest first.
    pub fn events(&self, node: NodeId) -> impl Iterator<Item = &Event> {
        self.outputs
            .iter()
            .filter_map(move |emitted| match &emitted.output {
                Output::Event(event) if emitted.node == node => Some(event),
                _ => None,
            })
    }

    pub fn count_events(&self, node: NodeId, predicate: impl Fn(&Event) -> bool) -> usize {
        self.events(node).filter(|event| predicate(event)).count()
    }

    /// Returns the reason for the node's current role.
    pub fn role_reason(&self, node: NodeId) -> RoleReason {
        let changes = self.events(node).filter_map(|event| match event {
            Event::RoleChanged { why, .. } => Some(*why),
            _ => None,
        });
        changes.last().unwrap()
    }

    /// Returns the reason for the latest message that the node dropped.
    pub fn drop_reason(&self, node: NodeId) -> Option<DropReason> {
        let drops = self.events(node).filter_map(|event| match event {
            Event::MessageDropped { why, .. } => Some(*why),
            _ => None,
        });
        drops.last()
    }

    /// Returns the reason for the latest vote or pre-vote that the node refused.
    pub fn refusal_reason(&self, node: NodeId) -> Option<VoteRefusal> {
        let refusals = self.events(node).filter_map(|event| match event {
            Event::VoteRefused { why, .. } => Some(*why),
            _ => None,
        });
        refusals.last()
    }
}
