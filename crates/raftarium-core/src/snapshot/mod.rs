//! Snapshots: they replace the start of the log (§7).

mod compaction;
mod send;

use crate::{Causes, Configuration, LogId, WriteId};

/// The description of a snapshot. The host stores the snapshot's data: a copy of the state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Snapshot {
    /// The last entry that the snapshot includes.
    pub last: LogId,
    /// The latest configuration in the log up to that entry.
    pub configuration: Configuration,
}

/// A received snapshot that has replaced the log, but not yet the state machine, because it is not on disk
/// yet.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct PendingInstall {
    pub(crate) snapshot: Snapshot,
    pub(crate) until: WriteId,
    pub(crate) causes: Causes,
}
