//! The data directory of a node. It contains the log, the snapshots, and the identity of the node.

mod chunk;
mod content;
#[cfg(test)]
mod crash_tests;
mod empty;
#[cfg(test)]
mod fault_tests;
mod files;
mod identity;
mod index;
mod intact;
#[cfg(test)]
mod intact_tests;
mod log;
mod record;
mod restore;
mod scan;
#[cfg(feature = "testing")]
pub(super) mod simulated;
mod snapshots;

pub use intact::IntactPart;

use crate::storage::disk::files::{Directory, OsDirectory};
use crate::storage::disk::identity::Identity;
use crate::storage::disk::log::{Log, Sizes};
use crate::storage::disk::snapshots::Snapshots;
use crate::storage::{Origin, SnapshotReader, SnapshotWriter, Storage, StorageError, Stored};
use raft::{ClusterId, Entries, Index, LogId, NodeId, Snapshot, Write};
use std::fs::{File, TryLockError};
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The data directory of a node, with its log and its snapshots.
///
/// - Every write of the log is a record with a checksum, and a single sync covers all pending records.
/// - If a crash interrupted a write, the next start removes the incomplete record. If acknowledged records
///   are damaged, the node refuses to start.
/// - The directory belongs to one node of one cluster, and to one process at a time.
pub struct Segments {
    directory: Arc<dyn Directory>,
    owner: (NodeId, ClusterId),
    open: Mutex<Option<(Log, Snapshots)>>,
    /// The id of the file with the identity, as the last start wrote it.
    identity_id: Mutex<Option<u64>>,
    sizes: Sizes,
    /// The file `lock` in the directory. It is locked while a node uses the directory.
    lock: Mutex<Option<File>>,
}

impl std::fmt::Debug for Segments {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Segments")
            .field("owner", &self.owner)
            .finish_non_exhaustive()
    }
}

impl Segments {
    /// Opens the data directory of a node, or creates it.
    ///
    /// # Errors
    /// The directory cannot be used, or another process uses it. Its content is checked when the node starts.
    pub fn open(path: &Path, node: NodeId, cluster: ClusterId) -> Result<Self, StorageError> {
        let shown = path.display();
        let directory =
            OsDirectory::open(path).map_err(StorageError::io(format!("open the data directory {shown}")))?;
        let lock = File::create(path.join("lock"))
            .map_err(StorageError::io(format!("write to the data directory {shown}")))?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                return Err(StorageError::Foreign(format!(
                    "another process uses the data directory {shown}: stop it first, or choose another directory"
                )));
            }
            Err(TryLockError::Error(error)) => {
                return Err(StorageError::io(format!("lock the data directory {shown}"))(
                    error,
                ));
            }
        }
        let storage = Self::with(Arc::new(directory), node, cluster);
        *storage.lock.lock().unwrap_or_else(PoisonError::into_inner) = Some(lock);
        Ok(storage)
    }

    /// Chooses the size of the log's files for this value of [`Options::snapshot_bytes`](crate::Options). The log
    /// shrinks only by whole files, which otherwise have 64 MiB.
    #[must_use]
    pub fn for_snapshot_bytes(mut self, snapshot_bytes: u64) -> Self {
        self.sizes.segment = snapshot_bytes.clamp(64 << 10, Sizes::default().segment);
        self
    }

    /// Passes every write in a data directory to `on_write`, oldest first. Changes nothing, and works while a node
    /// uses the directory.
    ///
    /// # Errors
    /// The directory cannot be read.
    pub fn inspect(path: &Path, on_write: &mut dyn FnMut(&Write)) -> Result<(), StorageError> {
        log::inspect(&OsDirectory::existing(path)?, on_write)
    }

    fn with(directory: Arc<dyn Directory>, node: NodeId, cluster: ClusterId) -> Self {
        Self {
            directory,
            owner: (node, cluster),
            open: Mutex::new(None),
            identity_id: Mutex::new(None),
            sizes: Sizes::default(),
            lock: Mutex::new(None),
        }
    }

    /// Opens a simulated disk, with segments so small that a short log has several.
    #[cfg(feature = "testing")]
    pub(crate) fn simulated(
        disk: simulated::SimulatedDirectory,
        node: NodeId,
        cluster: ClusterId,
        segment: u64,
    ) -> Self {
        let mut storage = Self::with(Arc::new(disk), node, cluster);
        storage.sizes = Sizes {
            segment,
            reserved: 256,
            cached: segment,
        };
        storage
    }

    fn open_files(&self) -> Result<Stored, StorageError> {
        let (node, cluster) = self.owner;
        // Check the owner before writing anything, so that the data of another node is not changed.
        let identity = Identity::read(&*self.directory, node, cluster)?;
        identity::check_not_rejected(&*self.directory)?;
        // An unfinished snapshot can be so large that there is no space for any write.
        snapshots::delete_unfinished(&*self.directory);
        let (log, content) = Log::open(self.directory.clone(), self.sizes, identity.runs == 0)?;
        let before = content.before;
        let (snapshots, snapshot) = Snapshots::open(self.directory.clone(), before.replaced_by)?;
        let base = snapshot.as_ref().map_or(LogId::ZERO, |snapshot| snapshot.last);
        if content.has_gap_after(base) || (snapshot.is_none() && log.is_compacted()) {
            let name = if snapshot.is_some() {
                "log-*"
            } else {
                "snapshot-* or the oldest log-*"
            };
            return Err(log::missing(&*self.directory, name));
        }
        let identity = identity.count_start(&*self.directory)?;
        *self.identity_id.lock().unwrap_or_else(PoisonError::into_inner) =
            self.directory.file_id(identity::NAME).ok();
        let (entries, unloaded) = content.after(base);
        *self.opened() = Some((log, snapshots));
        Ok(Stored {
            disk: identity.disk,
            run: identity.runs,
            snapshot,
            hard_state: before.hard_state,
            entries,
            unloaded,
        })
    }

    fn opened(&self) -> MutexGuard<'_, Option<(Log, Snapshots)>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn with_log<T>(
        &self,
        run: impl FnOnce(&mut Log, &Snapshots) -> Result<T, StorageError>,
    ) -> Result<T, StorageError> {
        let mut open = self.opened();
        let (log, snapshots) = open.as_mut().ok_or_else(not_recovered)?;
        run(log, snapshots)
    }

    fn snapshots(&self) -> Result<Snapshots, StorageError> {
        let open = self.opened();
        open.as_ref()
            .map(|(_, snapshots)| snapshots.clone())
            .ok_or_else(not_recovered)
    }
}

fn not_recovered() -> StorageError {
    StorageError::Foreign("the data directory is not open".to_owned())
}

impl Storage for Segments {
    fn recover(&self) -> Result<Stored, StorageError> {
        restore::check_finished(&*self.directory)?;
        self.open_files()
    }

    fn begin_restore(&self) -> Result<Stored, StorageError> {
        if self.is_restoring()? {
            self.discard_restore()?;
        } else if self.has_data()? {
            let stored = self.open_files()?;
            if stored.is_empty() {
                restore::mark(&*self.directory)?;
            }
            return Ok(stored);
        }
        restore::mark(&*self.directory)?;
        self.open_files()
    }

    fn finish_restore(&self) -> Result<(), StorageError> {
        log::delete(&*self.directory, restore::MARK)
    }

    fn write(&self, writes: &[Write]) -> Result<(), StorageError> {
        self.with_log(|log, snapshots| {
            let received = writes.iter().filter_map(|write| write.snapshot.as_deref());
            let received: Vec<_> = received.map(|snapshot| snapshot.last).collect();
            if let Some(missing) = received.iter().find(|last| !snapshots.has(**last)) {
                return Err(StorageError::Damaged {
                    what: format!("the snapshot up to {missing}"),
                    remedy: "its data was never received".to_owned(),
                });
            }
            log.write(writes)?;
            received.into_iter().for_each(|last| snapshots.counts(last));
            Ok(())
        })
    }

    fn load(&self, from: Index, upto: Index, bytes_max: u64) -> Result<Entries, StorageError> {
        self.with_log(|log, _| log.load(from, upto, bytes_max))
    }

    fn compact(&self, upto: Index) -> Result<(), StorageError> {
        self.with_log(|log, _| log.compact(upto))
    }

    fn create_snapshot(
        &self,
        snapshot: &Snapshot,
        origin: Origin,
    ) -> Result<Box<dyn SnapshotWriter>, StorageError> {
        self.snapshots()?.create(snapshot, origin)
    }

    fn open_snapshot(&self) -> Result<Option<SnapshotReader>, StorageError> {
        self.snapshots()?.latest()
    }

    fn withdraw_rejection(&self) -> Result<(), StorageError> {
        identity::withdraw_rejection(&*self.directory)
    }

    fn reject(&self, reason: &str) -> Result<(), StorageError> {
        identity::reject(&*self.directory, reason)
    }

    fn set_highest_restored(&self, applied: Index) -> Result<(), StorageError> {
        identity::set_highest_restored(&*self.directory, applied)
    }

    fn highest_restored(&self) -> Result<Index, StorageError> {
        identity::highest_restored(&*self.directory)
    }

    fn set_salvaged(&self, entries: Option<RangeInclusive<Index>>) -> Result<(), StorageError> {
        identity::set_salvaged(&*self.directory, entries)
    }

    fn salvaged(&self) -> Result<Option<RangeInclusive<Index>>, StorageError> {
        identity::salvaged(&*self.directory)
    }

    fn check(&self) -> Result<(), StorageError> {
        let identity_id = *self.identity_id.lock().unwrap_or_else(PoisonError::into_inner);
        let identity = (self.directory.file_id(identity::NAME).ok() != identity_id).then_some(identity::NAME);
        let lost = self.with_log(|log, snapshots| {
            let lost = identity.or_else(|| log.lost_file());
            Ok(lost.map(str::to_owned).or_else(|| snapshots.lost_file()))
        })?;
        lost.map_or(Ok(()), |name| {
            Err(StorageError::Damaged {
                what: "the data directory".to_owned(),
                remedy: format!("{} was deleted or replaced", self.directory.path(&name)),
            })
        })
    }

    fn close(&self) {
        if let Some((mut log, _)) = self.opened().take() {
            // Ignore an error: without the record of a clean shutdown, the log is still complete. At worst,
            // the next start mistakes damage at the end of the log for an interrupted write.
            let _ = log.close();
        }
        drop(self.lock.lock().unwrap_or_else(PoisonError::into_inner).take());
    }
}

impl Drop for Segments {
    fn drop(&mut self) {
        self.close();
    }
}
