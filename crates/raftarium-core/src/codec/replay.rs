//! Recovery from saved writes, and checkpoints that replace them.

use crate::{
    Configuration, Entries, EntriesBuilder, HardState, Index, Node, RecoverError, Recovered, Write, WriteId,
};
use alloc::boxed::Box;
use alloc::vec::Vec;

/// Requires the feature `codec`.
impl Node {
    /// Returns a write that replaces all earlier ones: a snapshot up to `upto`, the entries after it, the
    /// term and the vote. Save it together with the data of the state machine, then delete the earlier
    /// writes. Do not report it with [`Input::Persisted`](crate::Input::Persisted).
    ///
    /// Returns `None` if `upto` is not applied yet, or if later entries are not in memory.
    ///
    /// ```
    /// use raftarium_core::{Index, Input, InputError, Instant, Node, Write};
    ///
    /// /// `data` is the state machine after the entry `node.applied_index()`. Call this when there is no output left.
    /// fn save_snapshot(node: &mut Node, now: Instant, data: &[u8], disk: &mut Vec<(Vec<u8>, Vec<u8>)>) -> Result<(), InputError> {
    ///     let upto = node.applied_index();
    ///     if let Some(write) = node.checkpoint(upto) {
    ///         // On a real disk: flush the new file before you delete the old ones.
    ///         *disk = vec![(write.encode(), data.to_vec())];
    ///         node.handle(now, Input::SnapshotTaken { upto })?;
    ///         node.handle(now, Input::Compact { upto })?;
    ///     }
    ///     Ok(())
    /// }
    /// ```
    #[must_use]
    pub fn checkpoint(&self, upto: Index) -> Option<Write> {
        let snapshot = self.snapshot_at(upto)?;
        let mut entries = EntriesBuilder::starting_at(upto.next());
        for index in upto.next().0..=self.log().last().index.0 {
            let entry = self.log().get(Index(index))?;
            if !entries.has_room_for(entry.payload.bytes().len()) {
                return None;
            }
            entries.push(entry.id.term, entry.payload);
        }
        Some(Write {
            id: WriteId::ZERO,
            hard_state: Some(HardState {
                term: self.term(),
                vote: self.vote(),
            }),
            snapshot: Some(Box::new(snapshot)),
            truncate_from: None,
            entries: entries.finish(),
        })
    }
}

/// Requires the feature `codec`.
impl Recovered {
    /// Restores the saved state of a node from all its writes, oldest first. `first` contains the first
    /// members of the cluster: see [`Recovered::configuration`].
    ///
    /// Keep all writes until a [`checkpoint`](Node::checkpoint) replaces them. A write with a snapshot from
    /// the leader does not replace earlier writes, because it may lack the term and the vote.
    ///
    /// ```
    /// use raftarium_core::{Configuration, NodeId, Recovered, Write};
    ///
    /// fn recover(disk: &[Vec<u8>]) -> Result<Recovered, Box<dyn core::error::Error>> {
    ///     let first = Configuration::of([1, 2, 3].map(NodeId))?;
    ///     let writes = disk.iter().map(|bytes| Write::decode(bytes)).collect::<Result<Vec<_>, _>>()?;
    ///     Ok(Recovered::from_writes(first, writes)?)
    /// }
    /// assert!(recover(&[])?.entries.is_empty());
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    ///
    /// # Errors
    /// [`RecoverError::Gap`] if a write after the latest snapshot is missing, [`RecoverError::TooLong`] if
    /// the entries do not fit in one [`Entries`].
    pub fn from_writes(
        first: Configuration,
        writes: impl IntoIterator<Item = Write>,
    ) -> Result<Self, RecoverError> {
        let mut recovered = Self::fresh(first);
        let mut log: Vec<Entries> = Vec::new();
        let mut last = Index::ZERO;
        let mut gap = None;
        for write in writes {
            recovered.hard_state = write.hard_state.unwrap_or(recovered.hard_state);
            if let Some(snapshot) = write.snapshot {
                last = snapshot.last.index;
                recovered.snapshot = Some(*snapshot);
                log.clear();
                // The entries before the snapshot are not needed, and the host may have deleted some of them.
                // So a gap among them is not an error.
                gap = None;
            }
            if let Some(first) = write.truncate_from {
                let kept = log.partition_point(|chunk| chunk.first().is_some_and(|id| id.index < first));
                log.truncate(kept);
                if let Some(chunk) = log.last_mut() {
                    *chunk = chunk.ending_at(first.previous());
                }
                last = last.min(first.previous());
            }
            if let (Some(found), Some(end)) = (write.entries.first(), write.entries.last()) {
                let expected = last.next();
                if found.index != expected {
                    gap.get_or_insert(RecoverError::Gap { expected, found });
                }
                last = end.index;
                log.push(write.entries);
            }
        }
        gap.map_or(Ok(()), Err)?;
        recovered.entries = joined(&log)?;
        Ok(recovered)
    }
}

fn joined(log: &[Entries]) -> Result<Entries, RecoverError> {
    let first = log.first().and_then(Entries::first).unwrap_or_default();
    let mut entries = EntriesBuilder::starting_at(first.index);
    for chunk in log {
        if !usize::try_from(chunk.bytes()).is_ok_and(|bytes| entries.has_room_for(bytes)) {
            return Err(RecoverError::TooLong);
        }
        entries.extend(chunk);
    }
    Ok(entries.finish())
}
