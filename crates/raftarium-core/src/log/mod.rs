//! The log: entries by index, their terms, and the search for entries that can match another log (§5.3).
//!
//! The log does not know which entries are committed, or whether new entries are already on disk. A leader
//! adds entries one by one to an open segment, which is sealed when its entries are sent or written. A
//! follower adds whole segments. Sealed entries are stored in *chunks*: each is a view of one segment.

pub(crate) mod cache;
#[cfg(feature = "serde")]
pub(crate) mod columns;
pub(crate) mod entries;
#[cfg(feature = "serde")]
mod erase;
pub(crate) mod persistence;
#[cfg(feature = "serde")]
pub(crate) mod serialize;
#[cfg(feature = "serde")]
pub(crate) mod whole;

pub use entries::{Entries, EntriesBuilder, Entry, Payload};

use crate::log::entries::Segment;
use crate::{Config, Index, LogId, Term};
use alloc::collections::VecDeque;
use alloc::vec::Vec;

/// The number of consecutive small chunks that are joined into one. Every entry is copied at most twice, and
/// a million entries need only a few hundred chunks.
const CHUNKS_PER_JOIN: usize = 64;
/// Pieces with this many entries or more are not joined.
const JOIN_ENTRIES_LIMIT: u64 = (CHUNKS_PER_JOIN * CHUNKS_PER_JOIN) as u64;
/// Pieces with this many bytes or more are not joined: that would save little.
const JOIN_BYTES_LIMIT: u64 = 1 << 16;
/// Pieces are also not joined if the average size of their entries is at least this many bytes.
const JOIN_ENTRY_BYTES_LIMIT: u64 = 512;

/// The first entry of a term.
#[derive(Clone, Copy, Debug)]
struct TermRun {
    first: Index,
    term: Term,
}

/// The log of a node.
#[derive(Clone)]
pub struct Log {
    /// The last entry that a snapshot replaced, or index 0.
    base: LogId,
    /// The last entry that is only on disk, or the index of `base` if all entries are in memory. The log
    /// still knows the terms of entries that are only on disk.
    dropped: Index,
    sealed: VecDeque<Entries>,
    /// The memory of the sealed entries, in bytes.
    sealed_bytes: u64,
    open: Segment,
    last: LogId,
    runs: Vec<TermRun>,
    revision: u64,
    /// The number of chunks that were added since the log last tried to join small chunks.
    unjoined: usize,
}

impl Log {
    pub(crate) fn after(base: LogId) -> Self {
        Self {
            base,
            dropped: base.index,
            sealed: VecDeque::new(),
            sealed_bytes: 0,
            open: Segment::new(base.index.next()),
            last: base,
            runs: Vec::new(),
            revision: 0,
            unjoined: 0,
        }
    }

    /// Creates an empty log after `base`. `revision` must be higher than the revision of the log that this
    /// one replaces.
    pub(crate) fn starting_after(base: LogId, revision: u64) -> Self {
        Self {
            revision,
            ..Self::after(base)
        }
    }

    /// Removes the entries up to `upto`, but remembers the term of the last removed entry.
    pub(crate) fn compact(&mut self, upto: Index) {
        let Some(term) = self.term_at(upto).filter(|_| upto > self.base.index) else {
            return;
        };
        self.seal();
        self.base = LogId::new(term, upto);
        self.dropped = self.dropped.max(upto);
        while let Some(chunk) = self.sealed.pop_front_if(|chunk| chunk.last_index() <= upto) {
            self.sealed_bytes = self.sealed_bytes.saturating_sub(memory_of(&chunk));
        }
        if let Some(chunk) = self.sealed.front_mut() {
            self.sealed_bytes = self.sealed_bytes.saturating_sub(memory_of(chunk));
            *chunk = chunk.starting_at(upto.next());
            self.sealed_bytes += memory_of(chunk);
        }
        self.unjoined = self.unjoined.min(self.sealed.len());
        let kept = self
            .runs
            .partition_point(|run| run.first <= upto.next())
            .saturating_sub(1);
        self.runs.drain(..kept);
        if upto == self.last.index {
            self.runs.clear();
        }
        self.revision += 1;
    }

    /// Creates a log whose entries up to `upto` are only on disk. `terms` contains the first entry of each
    /// term.
    pub(crate) fn dropped_upto(base: LogId, terms: &[LogId], upto: Index) -> Self {
        let mut log = Self::after(base);
        for id in terms {
            log.record_term(*id);
        }
        if !terms.is_empty() {
            (log.dropped, log.last.index) = (upto, upto);
        }
        log.open.restart(log.last.index.next());
        log
    }

    /// Drops the oldest chunks from memory, until at most `bytes_max` bytes are left. Keeps all chunks that
    /// have entries after `upto`.
    pub(crate) fn drop_entries(&mut self, upto: Index, bytes_max: u64) {
        let open = self.open.bytes_from(self.open.first());
        let mut has_dropped = false;
        while open + self.sealed_bytes > bytes_max
            && let Some(chunk) = self.sealed.pop_front_if(|chunk| chunk.last_index() <= upto)
        {
            self.sealed_bytes = self.sealed_bytes.saturating_sub(memory_of(&chunk));
            self.dropped = chunk.last_index();
            has_dropped = true;
        }
        if has_dropped {
            self.unjoined = self.unjoined.min(self.sealed.len());
            self.revision += 1;
        }
    }

    /// The last entry that is only on disk. If all entries are in memory, the last one that a snapshot
    /// replaced.
    #[must_use]
    pub const fn dropped(&self) -> Index {
        self.dropped
    }

    /// The total size of the commands and configurations after `index`, in bytes. Counts only entries in
    /// memory.
    pub(crate) fn bytes_after(&self, index: Index) -> u64 {
        let sealed = self
            .sealed
            .iter()
            .rev()
            .take_while(|chunk| chunk.last_index() > index);
        let bytes: u64 = sealed.map(|chunk| chunk.starting_at(index.next()).bytes()).sum();
        bytes + self.open.bytes_from(index.next())
    }

    /// The last entry that a snapshot replaced, or [`LogId::ZERO`].
    #[must_use]
    pub const fn base(&self) -> LogId {
        self.base
    }

    /// The last entry. In an empty log, the last one that a snapshot replaced.
    #[must_use]
    pub const fn last(&self) -> LogId {
        self.last
    }

    /// A number that changes whenever the log changes.
    #[must_use]
    pub const fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns the term of the entry at `index`, or `None` if the log does not have it. The log still knows
    /// the term of [`Log::base`], although that entry was removed.
    #[must_use]
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.last.index {
            return Some(self.last.term);
        }
        if index == self.base.index {
            return Some(self.base.term);
        }
        if index < self.base.index || index > self.last.index {
            return None;
        }
        let run = self
            .runs
            .partition_point(|run| run.first <= index)
            .checked_sub(1)?;
        self.runs.get(run).map(|run| run.term)
    }

    /// The entry at `index`, if it is in memory.
    #[must_use]
    pub fn get(&self, index: Index) -> Option<Entry<'_>> {
        if index <= self.dropped || index > self.last.index {
            return None;
        }
        if index >= self.open.first() {
            return self
                .open
                .get(usize::try_from(index.since(self.open.first())).ok()?);
        }
        self.sealed
            .get(self.chunk_of(index))
            .and_then(|chunk| chunk.get(index))
    }

    fn chunk_of(&self, index: Index) -> usize {
        // Fast path for the usual case: the last chunk.
        let last = self.sealed.len().saturating_sub(1);
        if self
            .sealed
            .back()
            .is_some_and(|chunk| chunk.first_index() <= index && index <= chunk.last_index())
        {
            return last;
        }
        self.sealed.partition_point(|chunk| chunk.last_index() < index)
    }

    /// Returns the last entry at or before `index` whose term is not later than `term`. Later entries cannot
    /// match a log that has an entry of `term` at `index` (the end of §5.3).
    pub(crate) fn last_within(&self, index: Index, term: Term) -> LogId {
        let mut index = index.min(self.last.index);
        if index < self.base.index {
            // A snapshot replaced the entry at `index`, so its term is unknown.
            return LogId::new(Term::ZERO, index);
        }
        while index > self.base.index {
            let run = self
                .runs
                .partition_point(|run| run.first <= index)
                .saturating_sub(1);
            let Some(run) = self.runs.get(run) else { break };
            if run.term <= term {
                return LogId::new(run.term, index);
            }
            index = run.first.previous();
        }
        if self.base.term <= term {
            self.base
        } else {
            LogId::ZERO
        }
    }

    /// The first entry of each term, the latest first, and then [`Log::base`].
    #[cfg(feature = "mutants")]
    pub(crate) fn term_starts(&self) -> impl Iterator<Item = LogId> {
        let start = |run: &TermRun| LogId::new(run.term, run.first.max(self.base.index.next()));
        self.runs.iter().rev().map(start).chain([self.base])
    }

    fn record_term(&mut self, id: LogId) {
        if self.runs.last().is_none_or(|run| run.term != id.term) {
            self.runs.push(TermRun {
                first: id.index,
                term: id.term,
            });
        }
        self.last = id;
        self.revision += 1;
    }

    /// Appends an entry and returns its id.
    pub(crate) fn push(&mut self, term: Term, payload: Payload<'_>) -> LogId {
        if !self.open.has_room_for(payload.bytes().len()) {
            self.seal();
        }
        self.open.push(term, payload);
        let id = LogId::new(term, self.last.index.next());
        self.record_term(id);
        id
    }

    /// Appends entries without copying them.
    pub(crate) fn append(&mut self, entries: Entries) {
        debug_assert_eq!(entries.first_index(), self.last.index.next());
        self.seal();
        let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
            return;
        };
        if first.term == last.term && entries.are_in_order() {
            // Fast path for the usual case: all entries have the same term.
            self.record_term(first);
            self.last = last;
        } else {
            for entry in entries.iter() {
                self.record_term(entry.id);
            }
        }
        self.open.restart(last.index.next());
        self.add_chunk(entries);
    }

    /// Removes the entry at `first` and all later ones.
    pub(crate) fn truncate_from(&mut self, first: Index) {
        let first = first.max(self.base.index.next());
        if first > self.last.index {
            return;
        }
        let keep = first.previous();
        let term = self.term_at(keep).unwrap_or(self.base.term);
        if first >= self.open.first() {
            let position = usize::try_from(first.since(self.open.first())).unwrap_or(usize::MAX);
            self.open.truncate(position);
        } else {
            while let Some(chunk) = self.sealed.pop_back_if(|chunk| chunk.first_index() > keep) {
                self.sealed_bytes = self.sealed_bytes.saturating_sub(memory_of(&chunk));
                self.unjoined = self.unjoined.saturating_sub(1);
            }
            if let Some(chunk) = self.sealed.back_mut() {
                self.sealed_bytes = self.sealed_bytes.saturating_sub(memory_of(chunk));
                *chunk = chunk.between(chunk.first_index(), keep);
                self.sealed_bytes += memory_of(chunk);
            }
            self.open.restart(first);
        }
        while self.runs.last().is_some_and(|run| run.first > keep) {
            self.runs.pop();
        }
        self.last = LogId::new(term, keep);
        self.dropped = self.dropped.min(keep);
        self.revision += 1;
    }

    /// Seals the open segment, so that views can share it.
    #[inline(always)]
    pub(crate) fn seal(&mut self) {
        if self.open.len() == 0 {
            return;
        }
        let sealed = self.open.seal(self.last.index.next());
        self.add_chunk(sealed);
    }

    #[inline(always)]
    fn add_chunk(&mut self, chunk: Entries) {
        self.sealed_bytes += memory_of(&chunk);
        self.sealed.push_back(chunk);
        self.unjoined += 1;
        if self.unjoined == CHUNKS_PER_JOIN {
            self.join_last_chunks();
            // The joined chunk may complete a group of larger chunks, which can then be joined as well.
            self.join_last_chunks();
            self.unjoined = 0;
        }
    }

    /// Joins the last chunks if there are many small ones of a similar size.
    #[inline(never)]
    fn join_last_chunks(&mut self) {
        let Some(size) = self.sealed.back().map(Entries::len) else {
            return;
        };
        let small = if size < CHUNKS_PER_JOIN as u64 {
            CHUNKS_PER_JOIN as u64
        } else {
            JOIN_ENTRIES_LIMIT
        };
        let Some(start) = self.sealed.len().checked_sub(CHUNKS_PER_JOIN) else {
            return;
        };
        let (mut entries, mut bytes) = (0, 0);
        for chunk in self.sealed.range(start..) {
            let (chunk_entries, chunk_bytes) = (chunk.len(), chunk.bytes());
            if chunk_entries >= small || chunk_bytes >= JOIN_BYTES_LIMIT {
                return;
            }
            entries += chunk_entries;
            bytes += chunk_bytes;
        }
        if bytes >= entries * JOIN_ENTRY_BYTES_LIMIT {
            return;
        }
        let first = self.sealed.get(start).map_or(Index::ZERO, Entries::first_index);
        let joined = Entries::joined(first, entries, bytes, self.sealed.range(start..));
        self.sealed.truncate(start);
        self.sealed.push_back(joined);
    }

    /// Returns sealed entries from `first` to `last`: at most `bytes_max` bytes, but at least one entry.
    /// Empty if `first` is not in memory.
    ///
    /// The result may end early, because a view cannot span several chunks. Small chunks are joined to avoid
    /// that.
    pub(crate) fn view(&self, first: Index, last: Index, bytes_max: u64) -> Entries {
        debug_assert!(
            last < self.open.first() || self.open.len() == 0,
            "seal before taking views"
        );
        match self.last_chunk(first, last, bytes_max) {
            Some(chunk) => chunk.clone(),
            None => self.view_across_chunks(first, last, bytes_max),
        }
    }

    /// Returns the last chunk if it has exactly the requested entries, which is the usual case.
    #[inline]
    pub(crate) fn last_chunk(&self, first: Index, last: Index, bytes_max: u64) -> Option<&Entries> {
        self.sealed.back().filter(|chunk| {
            chunk.first_index() == first && chunk.last_index() == last && chunk.surely_within(bytes_max)
        })
    }

    /// The slow path of [`Log::view`].
    #[inline(never)]
    pub(crate) fn view_across_chunks(&self, first: Index, last: Index, bytes_max: u64) -> Entries {
        if first <= self.dropped || first > last {
            return Entries::EMPTY;
        }
        let position = self.chunk_of(first);
        let Some(chunk) = self.sealed.get(position) else {
            return Entries::EMPTY;
        };
        let view = chunk.between(first, last).within(bytes_max);
        let ends_early = view.last_index() == chunk.last_index() && view.last_index() < last;
        if !ends_early || view.len() >= CHUNKS_PER_JOIN as u64 || view.bytes() >= JOIN_BYTES_LIMIT {
            return view;
        }
        let end = (position + CHUNKS_PER_JOIN).min(self.sealed.len());
        let (mut entries, mut bytes, mut parts) = (0, 0, Vec::new());
        for chunk in self.sealed.range(position..end) {
            let part = chunk.between(first, last);
            let part_bytes = part.bytes();
            let full = bytes + part_bytes > bytes_max.min(JOIN_BYTES_LIMIT)
                || entries + part.len() > Config::entries_within(bytes_max);
            if part.is_empty() || full && !parts.is_empty() {
                break;
            }
            entries += part.len();
            bytes += part_bytes;
            parts.push(part);
        }
        Entries::joined(first, entries, bytes, parts.iter())
    }
}

/// The memory of a chunk, in bytes.
fn memory_of(chunk: &Entries) -> u64 {
    chunk.bytes() + chunk.len() * Config::ENTRY_BYTES
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::EntriesBuilder;
    use proptest::prelude::*;

    fn log(terms: &[u64]) -> Log {
        let mut log = Log::after(LogId::ZERO);
        for term in terms {
            log.push(Term(*term), Payload::Command(b"x"));
        }
        log
    }

    fn is_size_consistent(log: &Log) -> bool {
        log.sealed_bytes == log.sealed.iter().map(memory_of).sum::<u64>()
    }

    #[test]
    fn log_drops_oldest_entries_until_memory_limit_is_met() {
        let mut log = Log::after(LogId::ZERO);
        for _ in 0..10 {
            log.push(Term(1), Payload::Command(b"command"));
            log.seal();
        }
        let room_for_half = log.sealed_bytes / 2;
        log.drop_entries(Index(2), room_for_half);
        assert_eq!(log.dropped, Index(2), "later entries are still needed");
        log.drop_entries(Index(10), room_for_half);
        assert_eq!(log.dropped, Index(5));
        assert!(is_size_consistent(&log));
    }

    #[test]
    fn term_at_returns_the_term_of_every_entry() {
        let log = log(&[1, 1, 2, 5, 5]);
        let terms: Vec<_> = (0..=6)
            .map(|index| log.term_at(Index(index)).map(Term::get))
            .collect();
        assert_eq!(
            terms,
            [Some(0), Some(1), Some(1), Some(2), Some(5), Some(5), None]
        );
    }

    #[test]
    fn search_for_matching_entry_skips_whole_terms() {
        let log = log(&[1, 1, 2, 5, 5]);
        assert_eq!(log.last_within(Index(9), Term(4)), LogId::new(Term(2), Index(3)));
        assert_eq!(log.last_within(Index(5), Term(5)), LogId::new(Term(5), Index(5)));
        assert_eq!(log.last_within(Index(2), Term(9)), LogId::new(Term(1), Index(2)));
        assert_eq!(log.last_within(Index(5), Term(0)), LogId::ZERO);
    }

    #[test]
    fn log_view_stays_valid_after_truncation() {
        let mut log = log(&[1, 1, 1]);
        log.seal();
        let view = log.view(Index(1), Index(3), u64::MAX);
        log.truncate_from(Index(2));
        log.push(Term(2), Payload::Blank);
        assert_eq!(view.last(), Some(LogId::new(Term(1), Index(3))));
        assert_eq!(log.last(), LogId::new(Term(2), Index(2)));
    }

    #[test]
    fn log_stores_many_single_entries_in_few_segments() {
        let mut log = Log::after(LogId::ZERO);
        for _ in 0..10_000 {
            log.push(Term(1), Payload::Command(b"command"));
            log.seal();
        }
        assert!(log.sealed.len() < 200, "{} segments", log.sealed.len());
        let indexes: Vec<_> = (1..=10_000)
            .map(|index| log.get(Index(index)).unwrap().id.index.0)
            .collect();
        assert!(indexes.into_iter().eq(1..=10_000));
    }

    /// A random change that the test makes to a log, and to a simple list with the expected terms and
    /// commands.
    #[derive(Debug, Clone)]
    enum Change {
        Push(u64, u8),
        Append(u64, u8),
        Truncate(u64),
        Seal,
    }

    fn changes() -> impl Strategy<Value = Vec<Change>> {
        let change = prop_oneof![
            (0..3_u64, any::<u8>()).prop_map(|(term, command)| Change::Push(term, command)),
            (0..3_u64, 1..80_u8).prop_map(|(term, count)| Change::Append(term, count)),
            (0..300_u64).prop_map(Change::Truncate),
            Just(Change::Seal),
        ];
        proptest::collection::vec(change, 0..120)
    }

    proptest! {
        #[test]
        fn log_matches_a_simple_list_after_random_changes(changes in changes(), budget in 1..40_u64) {
            let mut log = Log::after(LogId::ZERO);
            let mut list: Vec<(u64, Vec<u8>)> = Vec::new();
            let mut term = 1;
            for change in changes {
                match change {
                    Change::Push(rise, command) => {
                        term += rise;
                        log.push(Term(term), Payload::Command(&[command]));
                        list.push((term, alloc::vec![command]));
                    }
                    Change::Append(rise, count) => {
                        term += rise;
                        let mut builder = EntriesBuilder::starting_at(log.last().index.next());
                        for command in 0..count {
                            builder.push(Term(term), Payload::Command(&[command, 0]));
                            list.push((term, alloc::vec![command, 0]));
                        }
                        log.append(builder.finish());
                    }
                    Change::Truncate(index) => {
                        log.truncate_from(Index(index));
                        list.truncate(usize::try_from(index.saturating_sub(1)).unwrap());
                    }
                    Change::Seal => log.seal(),
                }
            }
            prop_assert_eq!(log.last().index, Index(list.len() as u64));
            for (position, (term, command)) in list.iter().enumerate() {
                let index = Index(position as u64 + 1);
                prop_assert_eq!(log.term_at(index), Some(Term(*term)));
                prop_assert_eq!(log.get(index).map(|entry| entry.payload), Some(Payload::Command(command)));
            }
            log.seal();
            prop_assert!(is_size_consistent(&log));
            log.compact(Index(list.len() as u64 / 3));
            prop_assert!(is_size_consistent(&log));
            let mut seen = log.base().index;
            while seen < log.last().index {
                let view = log.view(seen.next(), log.last().index, budget);
                prop_assert_eq!(view.first().map(|id| id.index), Some(seen.next()));
                prop_assert!(view.bytes() <= budget || view.len() == 1);
                seen = view.last().map_or(seen, |id| id.index);
            }
        }
    }
}
