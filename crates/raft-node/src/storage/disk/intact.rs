//! Rebuilds the latest state that the intact files of a damaged data directory allow.

use crate::storage::disk::chunk::Chunk;
use crate::storage::disk::content::Content;
use crate::storage::disk::files::{Directory, OsDirectory};
use crate::storage::disk::scan::Scan;
use crate::storage::disk::snapshots::Snapshots;
use crate::storage::disk::{identity, log, restore};
use crate::storage::{Origin, SnapshotReader, SnapshotWriter, Storage, StorageError, Stored};
use raft::{Entries, EntriesBuilder, HardState, Index, LogId, Snapshot, Write};
use std::path::Path;
use std::sync::Arc;

/// What is intact in the data directory of a stopped node, for [`salvage`](crate::salvage()): the latest undamaged
/// snapshot, and the entries that follow it without a gap.
///
/// It never changes the directory, so no node can start with it. The files must stay while it is in use.
pub struct IntactPart {
    directory: Arc<dyn Directory>,
    snapshots: Snapshots,
    snapshot: Option<Snapshot>,
    hard_state: HardState,
    /// The entries after the snapshot.
    chunks: Vec<Chunk>,
    damage: Vec<String>,
    is_complete: bool,
}

impl std::fmt::Debug for IntactPart {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("IntactPart")
            .field("damage", &self.damage)
            .finish_non_exhaustive()
    }
}

impl IntactPart {
    /// Reads a data directory of [`Segments`](crate::storage::Segments).
    ///
    /// # Errors
    /// The directory cannot be read, a later version wrote it, it was [rejected](Storage::reject), its restore has
    /// not finished, or the damage leaves no state at all.
    pub fn read(path: &Path) -> Result<Self, StorageError> {
        Self::of(Arc::new(OsDirectory::existing(path)?))
    }

    #[cfg(test)]
    pub(crate) fn simulated(disk: super::simulated::SimulatedDirectory) -> Result<Self, StorageError> {
        Self::of(Arc::new(disk))
    }

    /// Returns a sentence for each damaged or missing file, and a last one on what is lost. Empty if the
    /// directory is healthy. A write that a crash has interrupted looks like damage, too.
    #[must_use]
    pub fn damage(&self) -> &[String] {
        &self.damage
    }

    /// Returns `false` if the node had, or may have had, later entries than this part.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.is_complete
    }

    pub(super) fn of(directory: Arc<dyn Directory>) -> Result<Self, StorageError> {
        restore::check_finished(&*directory)?;
        match identity::check_not_rejected(&*directory) {
            Err(StorageError::Rejected { reason, .. }) if identity::may_be_by_stranger(&reason) => {}
            checked => checked?,
        }
        let (scan, snapshot_files) = (Scan::of(&*directory)?, directory.path("snapshot-*"));
        let (snapshots, unusable) = Snapshots::intact(directory.clone())?;
        let snapshot = snapshots.latest()?.map(|reader| reader.snapshot);
        let base = snapshot.as_ref().map_or(LogId::ZERO, |snapshot| snapshot.last);
        let chunks = scan.after(base);
        let last = chunks.last().map_or(base, |chunk| chunk.last).index;

        let snapshot_indexes = unusable.iter().map(|(last, _)| last.index);
        let known = snapshot_indexes.fold(scan.last_beyond(base), Index::max);
        let lacks_start = last == Index::ZERO && scan.is_compacted;
        let is_complete = known <= last && !scan.may_lack_end && !lacks_start;
        let mut damage = scan.damage;
        damage.extend(unusable.into_iter().map(|(_, description)| description));
        if !is_complete && damage.is_empty() {
            damage.push(format!(
                "{snapshot_files} or the oldest {}* is missing.",
                log::PREFIX
            ));
        }
        if !is_complete && last == Index::ZERO {
            return Err(StorageError::Damaged {
                what: "the data directory".to_owned(),
                remedy: format!(
                    "no state can be rebuilt from it, so use another disk or a backup. {}",
                    damage.join(" ")
                ),
            });
        }
        if known > last {
            damage.push(format!(
                "The entries after {last} are lost: the node had at least {known}."
            ));
        } else if !is_complete {
            damage.push(format!("If the node had entries after {last}, they are lost."));
        } else if !damage.is_empty() {
            damage.push("No entry is lost: the rest of the directory makes up for it.".to_owned());
        }
        Ok(Self {
            directory,
            snapshots,
            snapshot,
            hard_state: scan.hard_state,
            chunks,
            damage,
            is_complete,
        })
    }
}

fn read_only() -> StorageError {
    StorageError::Foreign("the intact part of a data directory can only be read".to_owned())
}

impl Storage for IntactPart {
    fn recover(&self) -> Result<Stored, StorageError> {
        let mut content = Content::with_cache_limit(0);
        for chunk in &self.chunks {
            content.append(&chunk.load(&*self.directory)?);
        }
        let snapshot = self.snapshot.clone();
        let (entries, unloaded) = content.after(snapshot.as_ref().map_or(LogId::ZERO, |known| known.last));
        Ok(Stored {
            disk: 0,
            run: 0,
            snapshot,
            hard_state: self.hard_state,
            entries,
            unloaded,
        })
    }

    fn write(&self, _: &[Write]) -> Result<(), StorageError> {
        Err(read_only())
    }

    fn load(&self, from: Index, upto: Index, bytes_max: u64) -> Result<Entries, StorageError> {
        let is_earlier = |chunk: &Chunk| chunk.last.index < from;
        let (mut entries, mut bytes) = (EntriesBuilder::starting_at(from), 0);
        for chunk in &self.chunks[self.chunks.partition_point(is_earlier)..] {
            let part = chunk.load(&*self.directory)?.starting_at(from).ending_at(upto);
            entries.extend(&part);
            bytes += part.bytes();
            if part.is_empty() || bytes > bytes_max {
                break;
            }
        }
        Ok(entries.finish())
    }

    fn compact(&self, _: Index) -> Result<(), StorageError> {
        Err(read_only())
    }

    fn create_snapshot(&self, _: &Snapshot, _: Origin) -> Result<Box<dyn SnapshotWriter>, StorageError> {
        Err(read_only())
    }

    fn open_snapshot(&self) -> Result<Option<SnapshotReader>, StorageError> {
        self.snapshots.latest()
    }
}
