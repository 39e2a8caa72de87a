//! Tests the log on a simulated disk that crashes or fails at any step. Acknowledged data must never be lost, and a
//! healthy disk must never be refused. `RAFTARIUM_CRASHES=1000000 cargo test --release -p raft-node crashes`
//! simulates a million crashes.

use crate::storage::disk::Segments;
use crate::storage::disk::log::Sizes;
use crate::storage::disk::simulated::SimulatedDirectory;
use crate::storage::{Origin, Storage, StorageError};
use raft::random::mix;
use raft::{
    ClusterId, Configuration, Entries, EntriesBuilder, HardState, Index, LogId, NodeId, Payload, Snapshot,
    Term, Write, WriteId,
};
use std::io;
use std::sync::Arc;

/// The expected content of a node's log.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
struct Log {
    hard_state: HardState,
    /// The last entry in the latest snapshot.
    base: LogId,
    /// The ids of the entries, and the checksums of their commands.
    entries: Vec<(LogId, u32)>,
}

impl Log {
    fn last(&self) -> LogId {
        self.entries.last().map_or(self.base, |(id, _)| *id)
    }

    fn apply(&mut self, write: &Write) {
        self.hard_state = write.hard_state.unwrap_or(self.hard_state);
        if let Some(snapshot) = &write.snapshot {
            (self.base, self.entries) = (snapshot.last, Vec::new());
        }
        if let Some(first) = write.truncate_from {
            self.entries.retain(|(id, _)| id.index < first);
        }
        self.entries.extend(
            write
                .entries
                .iter()
                .map(|entry| (entry.id, crc32c::crc32c(entry.payload.bytes()))),
        );
    }

    /// Returns this log without the entries up to `base`, which a snapshot contains.
    fn compacted_to(&self, base: LogId) -> Self {
        let mut log = self.clone();
        if base.index > log.base.index {
            log.base = base;
            log.entries.retain(|(id, _)| id.index > base.index);
        }
        log
    }
}

fn entries_of(first: Index, all: impl IntoIterator<Item = (Term, Vec<u8>)>) -> Entries {
    let mut builder = EntriesBuilder::starting_at(first);
    for (term, command) in all {
        builder.push(term, Payload::Command(&command));
    }
    builder.finish()
}

struct CrashTest {
    seed: u64,
    counter: u64,
    disk: SimulatedDirectory,
    /// The log at the last start, and after each write since then. The writes up to position `acknowledged`
    /// were acknowledged.
    logs: Vec<Log>,
    acknowledged: usize,
}

impl CrashTest {
    fn draw(&mut self, below: u64) -> u64 {
        self.counter += 1;
        mix(self.seed, self.counter) % below.max(1)
    }

    fn storage(&self) -> Segments {
        let mut storage = Segments::with(Arc::new(self.disk.clone()), NodeId(1), ClusterId(7));
        storage.sizes = Sizes {
            segment: 600,
            reserved: 150,
            cached: 200,
        };
        storage
    }

    /// Returns a random write that a node could make. It can contain a new term, a vote, entries and a
    /// truncation.
    fn next_write(&mut self) -> Write {
        let log = self.logs.last().unwrap().clone();
        let last = log.last();
        let mut hard_state = log.hard_state;
        if self.draw(3) == 0 {
            hard_state.term = hard_state.term.next();
            hard_state.vote = Some(NodeId(1)).filter(|_| self.draw(2) == 0);
        }
        let own = log.entries.len() as u64;
        let truncates = self.draw(6) == 0 && own > 0;
        let from = Index(last.index.0 + 1 - if truncates { 1 + self.draw(own.min(5)) } else { 0 });
        let term = hard_state.term.max(last.term).max(Term(1));
        let count = self.draw(4);
        let commands: Vec<_> = (0..count)
            .map(|_| {
                (term, {
                    let length = usize::try_from(self.draw(90)).unwrap();
                    vec![self.draw(256).to_le_bytes()[0]; length]
                })
            })
            .collect();
        Write {
            id: WriteId(1),
            hard_state: Some(HardState { term, ..hard_state }),
            snapshot: None,
            truncate_from: truncates.then_some(from),
            entries: entries_of(from, commands),
        }
    }

    /// Writes and compacts the log until the simulated disk returns an error.
    fn work(&mut self, storage: &Segments) -> Result<(), StorageError> {
        loop {
            let log = self.logs.last().unwrap().clone();
            match self.draw(12) {
                0 if !log.entries.is_empty() => {
                    let position = usize::try_from(self.draw(log.entries.len() as u64)).unwrap();
                    let last = log.entries[position].0;
                    self.snapshot(storage, last, Origin::Taken)?;
                    // From here on, the expected log lacks the entries that the snapshot contains. They are
                    // committed, so no later write truncates them.
                    self.logs.push(log.compacted_to(last));
                    self.acknowledged = self.logs.len() - 1;
                    storage.compact(last.index)?;
                }
                1 => {
                    let last = LogId::new(log.last().term.next(), log.last().index.plus(3));
                    let snapshot = self.snapshot(storage, last, Origin::Received)?;
                    let write = Write {
                        id: WriteId(1),
                        hard_state: None,
                        snapshot: Some(Box::new(snapshot)),
                        truncate_from: None,
                        entries: Entries::default(),
                    };
                    let mut log = log;
                    log.apply(&write);
                    self.logs.push(log);
                    self.persist(storage, &[write])?;
                    storage.compact(last.index)?;
                }
                _ => {
                    let writes: Vec<_> = (0..=self.draw(3)).map(|_| self.plan()).collect();
                    self.persist(storage, &writes)?;
                }
            }
        }
    }

    fn plan(&mut self) -> Write {
        let write = self.next_write();
        let mut log = self.logs.last().unwrap().clone();
        log.apply(&write);
        self.logs.push(log);
        write
    }

    fn persist(&mut self, storage: &Segments, writes: &[Write]) -> Result<(), StorageError> {
        storage.write(writes)?;
        self.acknowledged = self.logs.len() - 1;
        Ok(())
    }

    fn snapshot(
        &mut self,
        storage: &Segments,
        last: LogId,
        origin: Origin,
    ) -> Result<Snapshot, StorageError> {
        let configuration = Configuration::of([NodeId(1)]).unwrap();
        let snapshot = Snapshot { last, configuration };
        let mut file = storage.create_snapshot(&snapshot, origin)?;
        io::Write::write_all(&mut file, &last.index.0.to_le_bytes()).map_err(StorageError::io("write"))?;
        file.finish()?;
        Ok(snapshot)
    }

    fn crash(&mut self) {
        let (seed, mut counter) = (self.seed, self.counter);
        self.disk = self.disk.after_crash(|below| {
            counter += 1;
            mix(seed, counter) % below.max(1)
        });
        self.counter = counter;
    }

    /// Restarts the node, and compares its log with the acknowledged writes.
    fn restart(&mut self) {
        let seed = self.seed;
        let mut disk = self.disk.disk();
        (disk.steps_left, disk.syncs_left, disk.writes_left) = (u64::MAX, None, None);
        drop(disk);
        let storage = self.storage();
        let stored = storage
            .recover()
            .unwrap_or_else(|error| panic!("seed {seed}: a healthy disk is refused: {error}"));
        let base = stored
            .snapshot
            .as_ref()
            .map_or(LogId::ZERO, |snapshot| snapshot.last);
        let mut found = Log {
            hard_state: stored.hard_state,
            base,
            entries: Vec::new(),
        };
        let first = stored.unloaded.terms.first().map(|id| id.index);
        if let Some(first) = first {
            let mut next = first;
            while next <= stored.unloaded.upto {
                let loaded = storage.load(next, stored.unloaded.upto, 50).unwrap();
                found.entries.extend(
                    loaded
                        .iter()
                        .map(|entry| (entry.id, crc32c::crc32c(entry.payload.bytes()))),
                );
                next = loaded
                    .last()
                    .unwrap_or_else(|| panic!("seed {seed}: entry {next} is not there"))
                    .index
                    .next();
            }
        }
        let rest = stored
            .entries
            .iter()
            .map(|entry| (entry.id, crc32c::crc32c(entry.payload.bytes())));
        found.entries.extend(rest);
        let possible = self.logs[self.acknowledged..]
            .iter()
            .map(|log| log.compacted_to(base));
        assert!(
            possible.clone().any(|log| log == found),
            "seed {seed}: found {found:?}\nacknowledged {:?}",
            possible.collect::<Vec<_>>()
        );
        self.logs = vec![found];
        self.acknowledged = 0;
    }
}

fn play(seed: u64, crashes: u64) {
    let mut test = CrashTest {
        seed,
        counter: 0,
        disk: SimulatedDirectory::default(),
        logs: vec![Log::default()],
        acknowledged: 0,
    };
    for _ in 0..crashes {
        let [steps, syncs, writes] = [60, 40, 80].map(|below| test.draw(below));
        let mut disk = test.disk.disk();
        (disk.steps_left, disk.syncs_left, disk.writes_left) = (steps, Some(syncs), Some(writes));
        drop(disk);
        let storage = test.storage();
        if storage.recover().is_ok() {
            let stopped = test.work(&storage);
            assert!(
                matches!(stopped, Err(StorageError::Io { .. })),
                "seed {seed}: {stopped:?}"
            );
        }
        drop(storage);
        let has_crashed = test.disk.disk().steps_left == 0;
        // After a failed write, half of the tests restart only the node, and the others also crash the
        // machine.
        if has_crashed || test.draw(2) == 0 {
            test.crash();
        }
        test.restart();
    }
}

#[test]
fn node_restarts_after_every_crash_without_losing_acknowledged_data() {
    let asked = std::env::var("RAFTARIUM_CRASHES")
        .ok()
        .and_then(|count| count.parse().ok());
    let crashes: u64 = asked.unwrap_or(3_000);
    for seed in 0..crashes / 20 {
        play(seed, 20);
    }
}
