//! The simulated disk of one node.

use super::{Command, command};
use raftarium_core::{
    Configuration, Entries, EntriesBuilder, HardState, Index, LoadId, LogId, NodeId, Payload, Recovered,
    Snapshot, Term, Unloaded, Write,
};
use std::collections::{BTreeMap, VecDeque};

/// A node's request to read entries back from its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    pub node: NodeId,
    pub id: LoadId,
    pub from: Index,
    pub upto: Index,
    pub bytes_max: u64,
}

#[derive(Clone, Debug, Default)]
pub struct Disk {
    pub hard_state: HardState,
    /// The terms and commands of the entries that follow the snapshot.
    pub entries: Vec<(Term, Command)>,
    /// The encoded configurations of the entries that hold a configuration instead of a command.
    configurations: BTreeMap<Index, Vec<u8>>,
    pub snapshot: Option<Snapshot>,
    /// Pending writes, oldest first. A crash loses them.
    pub queue: VecDeque<Write>,
}

impl Disk {
    pub fn apply(&mut self, write: &Write) {
        if let Some(hard_state) = write.hard_state {
            self.hard_state = hard_state;
        }
        if let Some(snapshot) = &write.snapshot {
            self.entries.clear();
            self.snapshot = Some((**snapshot).clone());
        }
        let base = self.base();
        if let Some(first) = write.truncate_from {
            self.entries
                .truncate(usize::try_from(first.since(base)).unwrap() - 1);
        }
        for entry in write.entries.iter() {
            assert_eq!(
                entry.id.index.since(base),
                self.entries.len() as u64 + 1,
                "a write should continue the log without a gap"
            );
            self.entries.push((entry.id.term, command(entry)));
            self.configurations.remove(&entry.id.index);
            if let Payload::Configuration(bytes) = entry.payload {
                self.configurations.insert(entry.id.index, bytes.to_vec());
            }
        }
    }

    /// Returns the last index that the snapshot covers, or 0 if there is no snapshot.
    pub fn base(&self) -> Index {
        self.snapshot
            .as_ref()
            .map_or(Index(0), |snapshot| snapshot.last.index)
    }

    /// Saves a snapshot and removes the entries that it covers.
    pub fn compact(&mut self, snapshot: Snapshot) {
        let covered = snapshot.last.index.since(self.base());
        self.entries.drain(..usize::try_from(covered).unwrap());
        self.snapshot = Some(snapshot);
    }

    fn entries_from(&self, first: Index) -> Entries {
        let mut builder = EntriesBuilder::starting_at(first);
        let mut index = first.previous();
        let skipped = usize::try_from(first.previous().since(self.base())).unwrap();
        for (term, command) in self.entries.iter().skip(skipped) {
            index = index.next();
            let payload = match (self.configurations.get(&index), command) {
                (Some(bytes), _) => Payload::Configuration(bytes),
                (None, Some(bytes)) => Payload::Command(bytes),
                (None, None) => Payload::Blank,
            };
            builder.push(*term, payload);
        }
        builder.finish()
    }

    pub fn recovered(&self, configuration: Configuration) -> Recovered {
        Recovered {
            configuration,
            snapshot: self.snapshot.clone(),
            hard_state: self.hard_state,
            entries: self.entries_from(self.base().next()),
        }
    }

    /// Returns the state for starting a node with only the last `loaded` entries in memory.
    pub fn recovered_partly(&self, configuration: Configuration, loaded: usize) -> (Recovered, Unloaded) {
        let on_disk_only = self.entries.len().saturating_sub(loaded);
        let upto = self.base().plus(on_disk_only as u64);
        let mut unloaded = Unloaded::default();
        if on_disk_only > 0 {
            unloaded.upto = upto;
        }
        for (position, (term, _)) in self.entries.iter().enumerate().take(on_disk_only) {
            let index = self.base().plus(position as u64 + 1);
            if unloaded.terms.last().is_none_or(|last| last.term != *term) {
                unloaded.terms.push(LogId::new(*term, index));
            }
            if let Some(bytes) = self.configurations.get(&index) {
                unloaded
                    .configurations
                    .push((index, Configuration::decode(bytes).unwrap()));
            }
        }
        let recovered = Recovered {
            entries: self.entries_from(upto.next()),
            ..self.recovered(configuration)
        };
        (recovered, unloaded)
    }

    /// Returns the entries for a load: as many as fit in its byte limit, but at least one.
    pub fn load(&self, load: Load) -> Entries {
        let entries = self.entries_from(load.from).ending_at(load.upto);
        let mut upto = load.from;
        let mut bytes = 0;
        for entry in entries.iter() {
            bytes += entry.payload.bytes().len() as u64;
            if bytes <= load.bytes_max {
                upto = entry.id.index;
            }
        }
        entries.ending_at(upto)
    }
}
