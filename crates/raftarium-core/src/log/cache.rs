//! The entry cache: keeps recent entries in memory, and lets the host load older ones from disk.
//!
//! With [`crate::Config::entry_cache_bytes_max`], applied entries may be dropped from memory, but their terms
//! are kept. A slow follower, or a state machine that starts from an old snapshot, may need such entries
//! again. Then only that follower or state machine waits until the host has loaded them.

use crate::role::state::RoleState;
use crate::{Config, Entries, Index, InputError, LoadId, Log, LogId, Node, Output};
use alloc::collections::VecDeque;

/// The maximum number of running loads. It is also the maximum number of finished loads in memory.
pub(crate) const LOADS_MAX: usize = 4;

#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Load {
    pub(crate) id: LoadId,
    pub(crate) from: Index,
    pub(crate) upto: Index,
    /// `true` if some of the requested entries were removed from the log or compacted, so the result will be
    /// ignored.
    pub(crate) void: bool,
}

#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Loads {
    pub(crate) issued: LoadId,
    pub(crate) under_way: VecDeque<Load>,
    #[cfg_attr(feature = "serde", serde(with = "crate::log::columns::chunks"))]
    pub(crate) loaded: VecDeque<Entries>,
}

impl Loads {
    pub(crate) fn len(&self) -> usize {
        self.under_way.len()
    }

    /// Returns the loaded entries from `first` to `last`, both included, or fewer if they exceed `bytes_max`
    /// bytes, but at least one. Returns no entries if `first` is not loaded.
    pub(crate) fn view(&self, first: Index, last: Index, bytes_max: u64) -> Entries {
        let run = self.loaded.iter().find(|run| holds(run, first));
        run.map_or(Entries::EMPTY, |run| run.between(first, last).within(bytes_max))
    }

    pub(crate) fn has_loaded_entries(&self) -> bool {
        !self.loaded.is_empty()
    }

    pub(crate) fn hold(&self, index: Index) -> bool {
        self.loaded.iter().any(|run| holds(run, index))
    }

    /// Called when the entries at `first` and later were removed from the log. Drops loaded copies of them,
    /// and marks running loads that include them, so that the results are ignored.
    pub(crate) fn invalidate_from(&mut self, first: Index) {
        self.loaded.retain(|run| run.last_index() < first);
        for load in self.under_way.iter_mut().filter(|load| load.upto >= first) {
            load.void = true;
        }
    }

    /// Called when the log was compacted up to `last`. Marks running loads of compacted entries, because the
    /// host may have deleted these entries before it could load them.
    pub(crate) fn invalidate_compacted(&mut self, last: Index) {
        for load in &mut self.under_way {
            load.void |= load.from <= last;
        }
    }

    /// Starts a load, unless too many loads are running, or one of them also starts at `from`. A running load
    /// that starts at an earlier entry is not enough, because its last entry may be before `from`.
    pub(crate) fn begin(&mut self, from: Index, upto: Index) -> Option<LoadId> {
        let is_same = |load: &Load| !load.void && load.from == from;
        if from > upto || self.under_way.len() >= LOADS_MAX || self.under_way.iter().any(is_same) {
            return None;
        }
        self.issued = self.issued.next();
        let (id, void) = (self.issued, false);
        self.under_way.push_back(Load { id, from, upto, void });
        Some(id)
    }

    pub(crate) fn find(&self, id: LoadId) -> Option<Load> {
        self.under_way.iter().find(|load| load.id == id).copied()
    }
}

pub(crate) fn holds(run: &Entries, index: Index) -> bool {
    run.first_index() <= index && index <= run.last_index()
}

impl Node {
    /// Checks that the loaded entries were requested and match the log.
    pub(crate) fn check_loaded(&self, id: LoadId, entries: &Entries) -> Result<(), InputError> {
        let load = self.loads.find(id).ok_or(InputError::UnknownLoad { id })?;
        if load.void {
            return Ok(());
        }
        if entries.is_empty() || entries.first_index() != load.from || entries.last_index() > load.upto {
            return Err(InputError::LoadMisplaced {
                id,
                from: load.from,
                upto: load.upto,
            });
        }
        match first_mismatch(&self.log, entries) {
            Some(entry) => Err(InputError::LoadMismatch {
                entry,
                expected: self.log.term_at(entry.index).unwrap_or_default(),
            }),
            None => Ok(()),
        }
    }

    pub(crate) fn on_loaded(&mut self, id: LoadId, entries: Entries) {
        let load = self.loads.find(id);
        self.loads.under_way.retain(|load| load.id != id);
        if load.is_some_and(|load| !load.void) {
            self.loads.loaded.push_back(entries);
            let excess = self.loads.loaded.len().saturating_sub(LOADS_MAX);
            self.loads.loaded.drain(..excess);
        }
    }

    /// Returns `true` if the entry at `index` is only on disk.
    pub(crate) fn is_missing(&self, index: Index) -> bool {
        index <= self.log.dropped() && !self.loads.hold(index)
    }

    /// Asks the host to load the entries from `from` to `upto` that are only on disk.
    pub(crate) fn request_load(&mut self, from: Index, upto: Index, bytes_max: u64) {
        let most = from.plus(Config::entries_within(bytes_max)).previous();
        let upto = upto.min(self.log.dropped()).min(most);
        if let Some(id) = self.loads.begin(from, upto) {
            let load = Output::LoadEntries {
                id,
                from,
                upto,
                bytes_max,
            };
            self.output(load, self.causes.clone());
        }
    }

    /// Drops loaded entries that neither a follower nor the state machine needs next.
    pub(crate) fn drop_loaded(&mut self) {
        if self.loads.loaded.is_empty() {
            return;
        }
        let (applying, state) = (self.handed_out.next(), &self.state);
        self.loads.loaded.retain(|run| {
            let is_for_peer = matches!(state, RoleState::Leader(leader)
                if leader.peers.iter().any(|peer| holds(run, peer.progress.next)));
            is_for_peer || holds(run, applying)
        });
    }

    /// Drops the oldest applied entries from memory if the cache exceeds its limit.
    #[inline(always)]
    pub(crate) fn trim_cache(&mut self) {
        let most = self.config.entry_cache_bytes_max;
        if most > 0 {
            // Normally, applied entries are on disk. If a simulator has switched off `apply_waits_for_disk`,
            // keep those that must still be written.
            self.log.drop_entries(self.applied.min(self.durable.last()), most);
        }
    }
}

#[cfg(feature = "serde")]
impl Log {
    /// Returns `true` if the log has these entries, or a snapshot has replaced them.
    pub(crate) fn matches(&self, entries: &Entries) -> bool {
        first_mismatch(self, entries).is_none()
    }
}

/// Returns the first of these entries that is missing in the log, or has another term there. Ignores entries
/// that a snapshot replaced.
fn first_mismatch(log: &Log, entries: &Entries) -> Option<LogId> {
    let base = log.base().index;
    let mut ids = entries.iter().map(|entry| entry.id);
    ids.find(|id| id.index > base && log.term_at(id.index) != Some(id.term))
}
