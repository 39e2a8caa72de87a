//! Compaction: a node's own snapshot replaces the start of its log (§7).
//!
//! The host stores the data of a snapshot. The core knows only its last entry and its configuration.

use crate::snapshot::Snapshot;
use crate::{Event, Index, InputError, LogId, Node};

impl Node {
    pub(crate) fn check_snapshot_taken(&self, upto: Index) -> Result<(), InputError> {
        if upto > self.applied {
            return Err(InputError::NotApplied {
                upto,
                applied: self.applied,
            });
        }
        Ok(())
    }

    pub(crate) fn check_compact(&self, upto: Index) -> Result<(), InputError> {
        let snapshot = self
            .snapshot
            .as_ref()
            .map_or(Index::ZERO, |snapshot| snapshot.last.index);
        if upto > snapshot {
            return Err(InputError::NotInSnapshot { upto, snapshot });
        }
        Ok(())
    }

    /// Returns the description of a snapshot that covers all entries up to and including `upto`. Save it
    /// together with the data of the state machine, then report it with [`crate::Input::SnapshotTaken`].
    ///
    /// Returns `None` if `upto` is 0 or not applied yet, or if the log has already been compacted beyond it.
    #[must_use]
    pub fn snapshot_at(&self, upto: Index) -> Option<Snapshot> {
        let term = self
            .log
            .term_at(upto)
            .filter(|_| upto <= self.applied && upto > Index::ZERO)?;
        let configuration = self.membership.at(upto)?.clone();
        let last = LogId::new(term, upto);
        Some(Snapshot { last, configuration })
    }

    pub(crate) fn on_snapshot_taken(&mut self, upto: Index) {
        let known = self
            .snapshot
            .as_ref()
            .map_or(Index::ZERO, |snapshot| snapshot.last.index);
        let (Some(term), Some(configuration)) = (self.log.term_at(upto), self.membership.at(upto)) else {
            return;
        };
        if upto <= known {
            return;
        }
        let last = LogId::new(term, upto);
        self.snapshot = Some(Snapshot {
            last,
            configuration: configuration.clone(),
        });
        self.emit(|| Event::SnapshotTaken { last });
    }

    pub(crate) fn on_compact(&mut self, upto: Index) {
        if upto <= self.log.base().index {
            return;
        }
        self.log.compact(upto);
        self.loads.invalidate_compacted(upto);
        self.membership.forget_before(upto);
        let base = self.log.base();
        self.emit(|| Event::Compacted { base });
    }
}
