//! Prepares the storage of a new cluster that starts with existing state, such as a backup.

use crate::announcement::Announcement;
use crate::clock::Timeline;
use crate::clock::wall::Offsets;
use crate::members::Identity;
use crate::replica::Replica;
use crate::storage::{Origin, StorageError};
use crate::{Options, StartError, StateMachine, Storage};
use raft::{Entries, HardState, Index, LogId, Snapshot, Term, Write, WriteId};

/// Prepares empty storage, so that a node starts with the state of `machine`. Do this for all first members
/// of the cluster, with the same state, before you start any of them.
///
/// If it fails or is killed, no node starts with [`Segments`](crate::storage::Segments) until you have repeated it. It
/// tells a durable state machine the new members, so repeat it with a new copy of the database.
///
/// # Errors
/// The storage is not empty, or it cannot be written.
pub fn begin_with<M: StateMachine>(
    options: &Options,
    storage: &impl Storage,
    machine: M,
) -> Result<(), StartError> {
    begin_after(Index(1), options, storage, machine)
}

/// Like [`begin_with`], but the first entry of the new cluster follows `last`. Use this if the state contains
/// indexes of log entries: all entries of the new cluster then have higher indexes.
///
/// # Errors
/// The storage is not empty, or it cannot be written.
pub fn begin_after<M: StateMachine>(
    last: Index,
    options: &Options,
    storage: &impl Storage,
    machine: M,
) -> Result<(), StartError> {
    // A durable state machine would skip the new entries up to its index.
    let last = last.max(machine.applied().unwrap_or_default().next());
    // The bytes of a snapshot may differ between nodes with the same state, so they cannot be compared.
    begin(
        StartPoint {
            last,
            time_ms: 0,
            offset_ms: None,
            hash: last.0,
        },
        options,
        storage,
        machine,
    )
}

/// The point at which a new cluster begins. It must be the same on all first members.
#[derive(Clone, Copy)]
pub(crate) struct StartPoint {
    pub(crate) last: Index,
    pub(crate) time_ms: u64,
    /// The old log's [`Offsets::max_ms`].
    pub(crate) offset_ms: Option<i64>,
    /// Nodes with different hashes refuse each other.
    pub(crate) hash: u64,
}

impl StartPoint {
    pub(crate) const fn last_entry(self) -> LogId {
        LogId::new(Term(1), self.last)
    }
}

pub(crate) fn begin<M: StateMachine>(
    start: StartPoint,
    options: &Options,
    storage: &impl Storage,
    machine: M,
) -> Result<(), StartError> {
    if !storage.begin_restore()?.is_empty() {
        return Err(in_use());
    }
    write_state(start, options, storage, machine)?;
    Ok(storage.finish_restore()?)
}

pub(crate) fn in_use() -> StartError {
    let text = "the data directory is in use already: a backup goes into an empty one";
    StorageError::Foreign(text.to_owned()).into()
}

/// Fills storage whose restore has begun. Returns the state machine, for the next node.
pub(crate) fn write_state<M: StateMachine>(
    start: StartPoint,
    options: &Options,
    storage: &impl Storage,
    machine: M,
) -> Result<M, StartError> {
    let StartPoint {
        last,
        time_ms,
        offset_ms,
        hash,
    } = start;
    let snapshot = Snapshot {
        last: start.last_entry(),
        configuration: options.configuration()?,
    };
    let mut replica = Replica::offline(machine);
    replica.time_ms = time_ms;
    replica.timeline = Timeline {
        term: snapshot.last.term,
        offsets: offset_ms.map(|max_ms| Offsets { max_ms, date_ms: 0 }),
    };
    let identity = Announcement::of_identity(Identity {
        cluster: 0,
        backup: hash.max(1),
    });
    replica
        .apply_announcement(identity)
        .map_err(StorageError::Foreign)?;
    let members = replica.members_changed(last, &snapshot.configuration);
    members.map_err(StartError::StateMachine)?;
    let frozen = replica.freeze();
    let mut file = storage.create_snapshot(&snapshot, Origin::Taken)?;
    frozen(&mut file).map_err(StorageError::io("write the state"))?;
    file.finish()?;
    // The snapshot ends with an entry of term 1, so the node must already be in term 1 when it starts.
    let write = Write {
        id: WriteId(1),
        hard_state: Some(HardState {
            term: Term(1),
            vote: None,
        }),
        snapshot: None,
        truncate_from: None,
        entries: Entries::default(),
    };
    storage.write(&[write])?;
    Ok(replica.machine)
}
