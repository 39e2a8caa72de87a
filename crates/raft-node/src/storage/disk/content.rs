//! The content of a node's log, collected record by record at startup.

use crate::entry::{read_number, write_number};
use raft::{
    Configuration, Entries, EntriesBuilder, HardState, Index, LogId, NodeId, Payload, Term, Unloaded, Write,
};
use std::collections::VecDeque;

/// The format version of [`SegmentStart`].
const FORMAT: u64 = 1;

/// The content of the first record in each segment. It summarizes all earlier segments, which may have been
/// deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(super) struct SegmentStart {
    pub(super) hard_state: HardState,
    /// The last entry of the latest received snapshot, which replaced the whole log.
    pub(super) replaced_by: LogId,
}

impl SegmentStart {
    pub(super) fn encode(&self, bytes: &mut Vec<u8>) {
        let vote = self.hard_state.vote.unwrap_or(NodeId::ZERO);
        for number in [
            FORMAT,
            self.hard_state.term.0,
            vote.0.into(),
            self.replaced_by.term.0,
            self.replaced_by.index.0,
        ] {
            write_number(number, bytes);
        }
    }

    /// Decodes the summary. The error is the format number if a newer version wrote the summary, and `None`
    /// if the summary is damaged.
    pub(super) fn decode(mut bytes: &[u8]) -> Result<Self, Option<u64>> {
        let mut number = || read_number(&mut bytes).ok_or(None);
        let format = number()?;
        if format > FORMAT {
            return Err(Some(format));
        }
        let (term, vote) = (Term(number()?), number()?);
        let vote = Some(NodeId(u32::try_from(vote).map_err(|_| None)?)).filter(|vote| *vote != NodeId::ZERO);
        Ok(Self {
            hard_state: HardState { term, vote },
            replaced_by: LogId::new(Term(number()?), Index(number()?)),
        })
    }
}

#[derive(Debug, Default)]
pub(super) struct Content {
    pub(super) before: SegmentStart,
    /// The last entries, with about `cached_bytes_max` bytes in total.
    cached: VecDeque<Entries>,
    cached_bytes: u64,
    cached_bytes_max: u64,
    /// The first entry of each term.
    terms: Vec<LogId>,
    last: LogId,
    configurations: Vec<(Index, Configuration)>,
}

impl Content {
    /// Creates the content of an empty log, which keeps about this many bytes of the last entries in memory.
    pub(super) fn with_cache_limit(cached_bytes_max: u64) -> Self {
        Self {
            cached_bytes_max,
            ..Self::default()
        }
    }

    pub(super) fn apply(&mut self, write: &Write) {
        if let Some(hard_state) = write.hard_state {
            self.before.hard_state = hard_state;
        }
        if let Some(snapshot) = &write.snapshot {
            self.before.replaced_by = snapshot.last;
            self.truncate(Index(1));
        }
        if let Some(first) = write.truncate_from {
            self.truncate(first);
        }
        self.append(&write.entries);
    }

    pub(super) fn append(&mut self, entries: &Entries) {
        for entry in entries.iter() {
            if self.terms.last().is_none_or(|first| first.term != entry.id.term) {
                self.terms.push(entry.id);
            }
            if let Payload::Configuration(bytes) = entry.payload
                && let Ok(configuration) = Configuration::decode(bytes)
            {
                self.configurations.push((entry.id.index, configuration));
            }
            self.last = entry.id;
        }
        if !entries.is_empty() {
            self.cached_bytes += memory_bytes(entries);
            self.cached.push_back(entries.clone());
        }
        while self.cached_bytes > self.cached_bytes_max && self.cached.len() > 1 {
            self.cached_bytes -= self.cached.pop_front().as_ref().map_or(0, memory_bytes);
        }
    }

    /// Returns whether the log begins too late to continue a snapshot that ends with `base`.
    pub(super) fn has_gap_after(&self, base: LogId) -> bool {
        self.terms
            .first()
            .is_some_and(|first| first.index > base.index.next())
    }

    fn truncate(&mut self, first: Index) {
        self.terms.retain(|id| id.index < first);
        self.configurations.retain(|(index, _)| *index < first);
        self.cached
            .iter_mut()
            .for_each(|chunk| *chunk = chunk.ending_at(first.previous()));
        self.cached.retain(|chunk| !chunk.is_empty());
        self.cached_bytes = self.cached.iter().map(memory_bytes).sum();
        let last = self.last.index.min(first.previous());
        self.last = self
            .terms
            .last()
            .map_or(LogId::ZERO, |id| LogId::new(id.term, last));
    }

    /// Returns the entries after a snapshot that ends with `base`: those in memory, and those that are only
    /// on the disk.
    pub(super) fn after(&self, base: LogId) -> (Entries, Unloaded) {
        let in_memory = self
            .cached
            .front()
            .and_then(Entries::first)
            .map_or(self.last.index.next(), |id| id.index);
        let first = in_memory.max(base.index.next());
        let mut entries = EntriesBuilder::starting_at(first);
        for chunk in &self.cached {
            entries.extend(&chunk.starting_at(first));
        }
        let upto = first.previous();
        if upto <= base.index {
            return (entries.finish(), Unloaded::default());
        }
        let next = base.index.next();
        // The entry `next` may not be the first one of its term, so search for the term that contains it.
        let term = self
            .terms
            .iter()
            .rev()
            .find(|id| id.index <= next)
            .map(|id| LogId::new(id.term, next));
        let later = self
            .terms
            .iter()
            .copied()
            .filter(|id| id.index > next && id.index <= upto);
        let configurations = self.configurations.iter();
        let unloaded = Unloaded {
            terms: term.into_iter().chain(later).collect(),
            upto,
            configurations: configurations
                .filter(|(index, _)| (next..=upto).contains(index))
                .cloned()
                .collect(),
        };
        (entries.finish(), unloaded)
    }
}

fn memory_bytes(entries: &Entries) -> u64 {
    entries.bytes() + entries.len() * raft::Config::ENTRY_BYTES
}
