//! A simulated node in the exhaustive search: a Raft core with its disk, its pending writes and its state
//! machine. Computes how the node reacts to each input.

use super::digests::Digests;
use super::observation::Observation;
use super::scope::Scope;
use crate::fingerprint::chain;
use raft::{
    Config, Configuration, ConfigurationError, Entries, EntriesBuilder, Envelope, HardState, Index, Input,
    Instant, Node, Outcome, Output, RecoverError, Recovered, Role, Rules, Term, Ticket, Write,
};
use std::collections::VecDeque;
use std::hash::Hasher;

/// The `kind` that `Digests::of` gets for a machine. Values of different kinds have different hashes.
const MACHINE_TAG: u64 = 1;

#[derive(Clone, Debug)]
pub(super) enum MachineInput<'a> {
    Hear(&'a Envelope),
    /// The oldest pending write completes.
    Flush,
    /// The machine crashes after this many pending writes have completed, and restarts.
    Crash(usize),
    /// The election timeout expires.
    Campaign,
    /// A client sends the command with this number.
    Propose(u8),
    /// A heartbeat is due.
    Beat,
    /// A client sends the read with this number.
    Read(u8),
}

/// Data that survives a crash.
#[derive(Clone, Default)]
pub(super) struct Disk {
    hard_state: HardState,
    entries: Entries,
    /// For each entry, the hash of the log up to and including it.
    hashes: Vec<u64>,
}

#[derive(Clone)]
pub(super) struct Machine {
    pub(super) node: Node,
    disk: Disk,
    writes: VecDeque<Write>,
    /// Hash of all entries applied since the last start.
    applied: u64,
}

/// Result of an input: the new machine, the messages that it sends, and an observation for the invariant
/// checks.
pub(super) struct Reaction {
    pub(super) machine: Machine,
    pub(super) sends: Vec<Envelope>,
    pub(super) observation: Observation,
}

impl Disk {
    fn store(&mut self, write: &Write) {
        if let Some(hard_state) = write.hard_state {
            self.hard_state = hard_state;
        }
        if let Some(first) = write.truncate_from {
            self.entries = self.entries.ending_at(first.previous());
        }
        if !write.entries.is_empty() {
            let mut builder = EntriesBuilder::starting_at(Index(1));
            builder.extend(&self.entries).extend(&write.entries);
            self.entries = builder.finish();
        }
        self.hashes = hashes(self.entries.iter());
    }

    pub(super) const fn term(&self) -> Term {
        self.hard_state.term
    }

    /// Compares this disk with its later state `after`. Returns `true` if an entry was removed or replaced.
    pub(super) fn loses_entries_in(&self, after: &Self) -> bool {
        !after.hashes.starts_with(&self.hashes)
    }

    /// Returns `true` if the disk stores the log up to this index with this hash.
    pub(super) fn holds(&self, index: Index, hash: u64) -> bool {
        hash_at(&self.hashes, index) == Some(hash)
    }
}

/// Returns, for each entry, the hash of the log up to and including it.
fn hashes<'a>(entries: impl Iterator<Item = raft::Entry<'a>>) -> Vec<u64> {
    let chained = entries.scan(0, |hash, entry| {
        *hash = chain(*hash, entry.id.term, entry.payload);
        Some(*hash)
    });
    chained.collect()
}

pub(super) fn hash_at(hashes: &[u64], index: Index) -> Option<u64> {
    let position = usize::try_from(index.0.checked_sub(1)?).ok()?;
    hashes.get(position).copied()
}

impl Machine {
    pub(super) fn fresh(scope: &Scope, config: Config) -> Result<Self, RecoverError> {
        Self::started(scope, config, Disk::default())
    }

    fn started(scope: &Scope, config: Config, disk: Disk) -> Result<Self, RecoverError> {
        let fresh = Self::members(scope).map(Recovered::fresh);
        let Ok(fresh) = fresh else {
            return Err(RecoverError::LastTerm);
        };
        let recovered = Recovered {
            hard_state: disk.hard_state,
            entries: disk.entries.clone(),
            ..fresh
        };
        Ok(Self {
            node: Node::recover(config, recovered, Instant::ZERO)?,
            disk,
            writes: VecDeque::new(),
            applied: 0,
        })
    }

    fn members(scope: &Scope) -> Result<Configuration, ConfigurationError> {
        Configuration::of(scope.node_ids())
    }

    pub(super) fn disk(&self) -> &Disk {
        &self.disk
    }

    /// Number of pending writes.
    pub(super) fn writes(&self) -> usize {
        self.writes.len()
    }

    /// Returns, for each entry of the node's log, the hash of the log up to and including it.
    pub(super) fn hashes(&self) -> Vec<u64> {
        let log = self.node.log();
        let indexes = (log.base().index.0 + 1)..=log.last().index.0;
        hashes(indexes.filter_map(|index| log.get(Index(index))))
    }

    /// Hash of all state that affects the machine's future behavior.
    pub(super) fn digests(&self) -> Digests {
        Digests::of(MACHINE_TAG, |rename, hasher| {
            let Self {
                node,
                disk,
                writes,
                applied,
            } = self;
            node.digest(rename, hasher);
            hasher.write_u64(disk.hard_state.term.0);
            hasher.write_u64(disk.hard_state.vote.map_or(0, |vote| u64::from(rename(vote).0)));
            disk.entries.digest(rename, hasher);
            hasher.write_u64(writes.len() as u64);
            for write in writes {
                write.digest(rename, hasher);
            }
            hasher.write_u64(*applied);
        })
    }

    /// Returns the result of an input. `None` if the input is impossible.
    pub(super) fn after(&self, scope: &Scope, input: &MachineInput<'_>) -> Option<Reaction> {
        let mut observation = Observation::default();
        let mut sends = Vec::new();
        let mut machine = if let MachineInput::Crash(completed) = input {
            let mut disk = self.disk.clone();
            for write in self.writes.iter().take(*completed) {
                disk.store(write);
            }
            let started = Self::started(scope, self.node.config().clone(), disk);
            match started {
                Ok(machine) => machine,
                Err(error) => {
                    observation.unrecoverable(error);
                    self.clone()
                }
            }
        } else {
            let mut machine = self.clone();
            machine.handle_input(input, &mut observation)?;
            machine
        };
        machine.drain(scope.writes_wait, &mut sends, &mut observation);
        observation.compare(self, &machine, matches!(input, MachineInput::Crash(_)));
        if machine.node.config().rules == Rules::ALL {
            observation.check_internal_invariants(&machine.node);
        }
        Some(Reaction {
            machine,
            sends,
            observation,
        })
    }

    /// Passes an input to the node. Returns `None` if the node refuses it.
    fn handle_input(&mut self, input: &MachineInput<'_>, observation: &mut Observation) -> Option<()> {
        let now = Instant::ZERO;
        match input {
            MachineInput::Hear(envelope) => self.node.handle(now, Input::Message((*envelope).clone())).ok(),
            MachineInput::Flush => {
                let write = self.writes.pop_front()?;
                self.disk.store(&write);
                self.node.handle(now, Input::Persisted { upto: write.id }).ok()
            }
            MachineInput::Campaign => self.node.handle(now, Input::Campaign).ok(),
            MachineInput::Propose(number) => {
                let command = Scope::command(*number);
                self.node
                    .propose(now, Ticket(u64::from(*number)), &command)
                    .ok()
                    .map(|_| ())
            }
            MachineInput::Beat => {
                let due = self
                    .node
                    .deadline()
                    .filter(|_| self.node.role() == Role::Leader)?;
                self.node.handle(due, Input::Timeout).ok()
            }
            MachineInput::Read(number) => {
                self.node.read(now, Self::read_ticket(*number)).ok()?;
                observation.read_requested = Some(*number);
                Some(())
            }
            MachineInput::Crash(_) => None,
        }
    }

    /// Ticket of a read. These tickets start at 1000, so that they differ from the tickets of commands.
    fn read_ticket(number: u8) -> Ticket {
        Ticket(1_000 + u64::from(number))
    }

    /// Executes the outputs of the node.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn drain(&mut self, writes_wait: bool, sends: &mut Vec<Envelope>, observation: &mut Observation) {
        while let Some((output, _)) = self.node.poll_output() {
            match output {
                Output::Persist(write) if writes_wait => self.writes.push_back(write),
                Output::Persist(write) => {
                    self.disk.store(&write);
                    let _ = self
                        .node
                        .handle(Instant::ZERO, Input::Persisted { upto: write.id });
                }
                Output::Send(envelope) => {
                    observation.check_sent(&envelope, self.disk.hard_state);
                    sends.push(envelope);
                }
                Output::Apply(entries) => {
                    for entry in entries.iter() {
                        self.applied = chain(self.applied, entry.id.term, entry.payload);
                        observation.applied.push((entry.id.index, self.applied));
                        let upto = entry.id.index;
                        let _ = self.node.handle(Instant::ZERO, Input::Applied { upto });
                    }
                }
                Output::Reply(Ticket(ticket), Outcome::Readable(_)) => {
                    if let Ok(number) = u8::try_from(ticket.saturating_sub(1_000)) {
                        observation.read.push((number, self.node.applied_index()));
                    }
                }
                Output::Reply(..) | Output::Event(_) => {}
                Output::SendSnapshot(_) | Output::InstallSnapshot(_) | Output::LoadEntries { .. } => {
                    unreachable!("the search neither compacts logs nor drops entries, but got {output:?}")
                }
                _ => unreachable!("the search does not handle {output:?}"),
            }
        }
    }
}
