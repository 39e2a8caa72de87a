//! Compares the write time of our log on disk with that of the crate `raft-log`, without a network.

use crate::Error;
use crate::client::VALUE_BYTES;
use crate::compare::median;
use raft_log::api::raft_log_writer::RaftLogWriter;
use raft_log::{Config, RaftLog, Types};
use raft_node::Storage;
use raft_node::raft::{
    ClusterId, Entries, EntriesBuilder, HardState, Index, NodeId, Payload, Snapshot, Term, Unloaded, Write,
    WriteId,
};
use raft_node::storage::{Origin, Segments, SnapshotReader, SnapshotWriter, StorageError, Stored};
use std::io;
use std::path::Path;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

const ROUNDS: usize = 5;
const SYNCS: u64 = 1_000;

pub(crate) fn run(directory: &Path) -> Result<(), Error> {
    println!("| entries in a sync | raftarium, median | raft-log, median | ratio |\n|---:|---:|---:|---:|");
    for entries in [1, 100] {
        let mut rounds = Vec::new();
        for _ in 0..ROUNDS {
            let directory = tempfile::tempdir_in(directory)?;
            let ours = Segments::open(&directory.path().join("ours"), NodeId(1), ClusterId(1))?;
            let theirs = Peer::open(&directory.path().join("theirs"))?;
            ours.recover()?;
            rounds.push((measure(&ours, entries)?, measure(&theirs, entries)?));
        }
        let median = |value: fn(&(f64, f64)) -> f64| median(rounds.iter().map(value));
        println!(
            "| {entries} | {:.0} µs | {:.0} µs | {:.2} |",
            median(|round| round.0),
            median(|round| round.1),
            median(|round| round.0 / round.1)
        );
    }
    Ok(())
}

/// Returns the median time of a write in microseconds.
fn measure(storage: &dyn Storage, entries: u64) -> Result<f64, Error> {
    let mut times = Vec::new();
    for write in 0..SYNCS {
        let mut builder = EntriesBuilder::starting_at(Index(write * entries + 1));
        for _ in 0..entries {
            builder.push(Term(1), Payload::Command(&[b'v'; VALUE_BYTES]));
        }
        let write = Write {
            id: WriteId(write + 1),
            hard_state: None,
            snapshot: None,
            truncate_from: None,
            entries: builder.finish(),
        };
        let started = Instant::now();
        storage.write(&[write])?;
        times.push(started.elapsed());
    }
    times.sort_unstable();
    Ok(times[times.len() / 2].as_secs_f64() * 1e6)
}

/// Uses the crate `raft-log` as the storage of a node. Supports only writes, because the benchmark needs
/// nothing else.
struct Peer(Mutex<RaftLog<LogTypes>>);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct LogTypes;

impl Types for LogTypes {
    type LogId = (u64, u64);
    type LogPayload = Vec<u8>;
    type Vote = (u64, u64);
    type UserData = String;
    type Callback = SyncSender<io::Result<()>>;

    fn log_index(id: &Self::LogId) -> u64 {
        id.1
    }

    fn payload_size(payload: &Self::LogPayload) -> u64 {
        payload.len() as u64
    }
}

impl Peer {
    fn open(directory: &Path) -> Result<Self, Error> {
        std::fs::create_dir_all(directory)?;
        let log = RaftLog::open(Arc::new(Config::new(directory.display())))?;
        Ok(Self(Mutex::new(log)))
    }
}

fn unsupported() -> StorageError {
    StorageError::Foreign("the benchmark only writes".to_owned())
}

impl Storage for Peer {
    fn recover(&self) -> Result<Stored, StorageError> {
        Ok(Stored {
            disk: 0,
            run: 1,
            snapshot: None,
            hard_state: HardState::default(),
            entries: Entries::default(),
            unloaded: Unloaded::default(),
        })
    }

    fn write(&self, writes: &[Write]) -> Result<(), StorageError> {
        let mut log = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut write = || -> io::Result<()> {
            for write in writes {
                let entries = write.entries.iter();
                log.append(entries.map(|entry| {
                    (
                        (entry.id.term.0, entry.id.index.0),
                        entry.payload.bytes().to_vec(),
                    )
                }))?;
            }
            let (sender, synced) = sync_channel(1);
            log.flush(true, Some(sender))?;
            synced.recv().map_err(io::Error::other)?
        };
        write().map_err(StorageError::io("write"))
    }

    fn load(&self, _: Index, _: Index, _: u64) -> Result<Entries, StorageError> {
        Err(unsupported())
    }

    fn compact(&self, _: Index) -> Result<(), StorageError> {
        Err(unsupported())
    }

    fn create_snapshot(&self, _: &Snapshot, _: Origin) -> Result<Box<dyn SnapshotWriter>, StorageError> {
        Err(unsupported())
    }

    fn open_snapshot(&self) -> Result<Option<SnapshotReader>, StorageError> {
        Err(unsupported())
    }
}
