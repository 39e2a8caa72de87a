//! Conversion between a node's disk writes and their form in `proto/raft.proto`.

use super::{DecodeError, entries, wire};
use crate::{Configuration, HardState, Index, NodeId, Snapshot, Term, Write, WriteId};
use alloc::boxed::Box;

impl From<&Write> for wire::Write {
    fn from(write: &Write) -> Self {
        Self {
            needs_version: 0,
            id: write.id.0,
            hard_state: write.hard_state.map(|hard_state| wire::HardState {
                term: hard_state.term.0,
                vote: hard_state.vote.map(NodeId::get),
            }),
            snapshot: write.snapshot.as_deref().map(wire::Snapshot::from),
            truncate_from: write.truncate_from.map(Index::get),
            entries: entries::written(&write.entries),
        }
    }
}

impl TryFrom<wire::Write> for Write {
    type Error = DecodeError;

    fn try_from(write: wire::Write) -> Result<Self, DecodeError> {
        let snapshot = write.snapshot.map(Snapshot::try_from).transpose()?;
        Ok(Self {
            id: WriteId(write.id),
            hard_state: write.hard_state.map(|hard_state| HardState {
                term: Term(hard_state.term),
                vote: hard_state.vote.map(NodeId),
            }),
            snapshot: snapshot.map(Box::new),
            truncate_from: write.truncate_from.map(Index),
            entries: entries::read(write.entries)?,
        })
    }
}

impl From<&Snapshot> for wire::Snapshot {
    fn from(snapshot: &Snapshot) -> Self {
        Self {
            needs_version: 0,
            last: (&snapshot.last).into(),
            configuration: snapshot.configuration.encode(),
        }
    }
}

impl TryFrom<wire::Snapshot> for Snapshot {
    type Error = DecodeError;

    fn try_from(snapshot: wire::Snapshot) -> Result<Self, DecodeError> {
        Ok(Self {
            last: snapshot.last.into(),
            configuration: Configuration::decode(&snapshot.configuration)?,
        })
    }
}
