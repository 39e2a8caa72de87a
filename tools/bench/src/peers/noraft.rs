//! Adapter for noraft 0.7, whose log contains no commands. The adapter stores the commands, adds them to the
//! append messages, and runs the timers. `send_heartbeat` sends a heartbeat, because noraft's leader sends a new
//! commit index only with its next message.

use crate::cluster::{Network, Node};
use crate::machine::{ELECTION_TICKS, HEARTBEAT_TICKS, Machine, Rng};
use bytes::Bytes;
use noraft::{Action, ClusterConfig, Log, LogEntries, LogPosition, NodeId, Role, Term};

/// A message with the commands of its entries.
pub(crate) struct Message {
    message: noraft::Message,
    commands: Vec<Bytes>,
}

/// A node, with the commands and timers that noraft leaves to its user.
pub(crate) struct NoRaft {
    node: noraft::Node,
    /// Commands of all entries, starting at index 1. Entries without a command have an empty one.
    commands: Vec<Bytes>,
    received: Vec<(u64, Vec<Bytes>)>,
    timer: u64,
    rng: Rng,
    applied: u64,
    machine: Machine,
}

fn to_usize(index: u64) -> usize {
    usize::try_from(index).unwrap_or(usize::MAX)
}

impl NoRaft {
    fn with_commands(&self, message: noraft::Message) -> Message {
        let commands = match &message {
            noraft::Message::AppendEntriesCall { entries, .. } => {
                let from = to_usize(entries.prev_position().index.get());
                let to = to_usize(entries.last_position().index.get());
                self.commands[from..to].to_vec()
            }
            _ => Vec::new(),
        };
        Message { message, commands }
    }

    fn draw_timer(&mut self) -> u64 {
        if self.node.role() == Role::Leader {
            HEARTBEAT_TICKS
        } else {
            self.rng.range(ELECTION_TICKS, 2 * ELECTION_TICKS)
        }
    }

    fn append(&mut self, entries: &LogEntries) {
        let previous = to_usize(entries.prev_position().index.get());
        let last = to_usize(entries.last_position().index.get());
        if self.node.role() != Role::Leader {
            self.commands.truncate(previous);
            for (at, commands) in self.received.drain(..) {
                let (at, stored) = (to_usize(at), self.commands.len());
                if at <= stored && at + commands.len() > stored {
                    self.commands.extend(commands.into_iter().skip(stored - at));
                }
            }
        }
        // The first entry of a term has no command. The adapter stores an empty one for it.
        if self.commands.len() < last {
            self.commands.resize(last, Bytes::new());
        }
    }
}

impl Node for NoRaft {
    type Message = Message;

    fn new(node: usize, nodes: usize, seed: u64) -> Self {
        let mut configuration = ClusterConfig::new();
        configuration.voters.extend((0..nodes as u64).map(NodeId::new));
        let log = Log::new(configuration, LogEntries::new(LogPosition::ZERO));
        let mut this = Self {
            node: noraft::Node::restart(NodeId::new(node as u64), Term::ZERO, None, log),
            commands: Vec::new(),
            received: Vec::new(),
            timer: 0,
            rng: Rng(seed.wrapping_mul(1_000).wrapping_add(node as u64)),
            applied: 0,
            machine: Machine::default(),
        };
        this.timer = this.draw_timer();
        this
    }

    fn tick(&mut self) {
        self.timer = self.timer.saturating_sub(1);
        if self.timer == 0 {
            self.node.handle_election_timeout();
        }
    }

    fn deliver(&mut self, _from: usize, message: Message) {
        let Message { message, commands } = message;
        if let noraft::Message::AppendEntriesCall { entries, .. } = &message
            && !commands.is_empty()
        {
            self.received
                .push((entries.prev_position().index.get(), commands));
        }
        self.node
            .handle_message(&message)
            .expect("noraft accepts its own messages");
    }

    fn propose(&mut self, command: &[u8]) {
        self.node.propose_command();
        self.commands.push(Bytes::copy_from_slice(command));
    }

    fn drain(&mut self, network: &mut Network<Message>) {
        while let Some(action) = self.node.actions_mut().next() {
            match action {
                Action::SetElectionTimeout => self.timer = self.draw_timer(),
                Action::SaveCurrentTerm | Action::SaveVotedFor => {}
                Action::AppendLogEntries(entries) => self.append(&entries),
                Action::BroadcastMessage(message) => {
                    for to in (0..network.nodes()).filter(|to| *to as u64 != self.node.id().get()) {
                        network.send(to, self.with_commands(message.clone()));
                    }
                }
                Action::SendMessage(to, message) => {
                    network.send(to_usize(to.get()), self.with_commands(message));
                }
                Action::InstallSnapshot(_) => unreachable!("nothing is compacted"),
            }
        }
        self.received.clear();
        let commit = self.node.commit_index().get();
        while self.applied < commit {
            let command = &self.commands[to_usize(self.applied)];
            if !command.is_empty() {
                self.machine.apply(command);
            }
            self.applied += 1;
        }
    }

    fn follows(&self) -> Option<usize> {
        if self.node.commit_index().get() < 1 {
            return None;
        }
        match self.node.role() {
            Role::Leader => Some(to_usize(self.node.id().get())),
            Role::Follower => self.node.voted_for().map(|leader| to_usize(leader.get())),
            Role::Candidate => None,
        }
    }

    fn machine(&self) -> &Machine {
        &self.machine
    }

    fn send_heartbeat(&mut self) {
        self.node.heartbeat();
    }
}
