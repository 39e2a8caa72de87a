//! Log entries in reference-counted memory, so that the log, messages, writes and simulator snapshots can
//! share them without copies.
//!
//! Entries are not allocated one by one. A segment stores the commands of many entries in one buffer, and
//! [`Entries`] is a view of a part of a segment. A sealed segment never changes, so a view stays valid when
//! the log changes.

use crate::{Config, Index, LogId, Term};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::{fmt, mem, slice};

/// The content of an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Payload<'a> {
    /// No content. The first entry of a leader's term is blank, and lets the leader commit earlier entries
    /// (§8).
    Blank,
    /// A command for the state machine. The core does not interpret it.
    Command(&'a [u8]),
    /// A new cluster configuration (§6), encoded by [`crate::Configuration::encode`].
    Configuration(&'a [u8]),
}

impl<'a> Payload<'a> {
    /// The bytes of the command or configuration. Empty for a blank entry.
    #[must_use]
    pub const fn bytes(self) -> &'a [u8] {
        match self {
            Self::Blank => &[],
            Self::Command(bytes) | Self::Configuration(bytes) => bytes,
        }
    }
}

/// A log entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry<'a> {
    /// The term and index.
    pub id: LogId,
    /// The content.
    pub payload: Payload<'a>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Blank,
    Command,
    Configuration,
}

impl Kind {
    const fn with(self, bytes: &[u8]) -> Payload<'_> {
        match self {
            Self::Blank => Payload::Blank,
            Self::Command => Payload::Command(bytes),
            Self::Configuration => Payload::Configuration(bytes),
        }
    }
}

#[derive(Clone, Copy)]
struct EntryHeader {
    term: Term,
    /// The end of the entry's bytes in the segment. They start at the end of the previous entry.
    end: u32,
    kind: Kind,
}

/// Segments with at most this many bytes are copied when they are sealed. Larger ones are moved.
const COPY_ON_SEAL_BYTES_MAX: usize = 4_096;
/// A new segment reserves memory for at most this many entries, and for at most this many bytes of commands.
const RESERVED_CAPACITY_MAX: usize = 1 << 18;

/// The cache's limit counts only what a segment uses, so a sealed one must not hold much more. `shrink_to_fit` is not
/// enough: an allocator may keep a block that is half used.
fn trim_capacity<T: Clone>(items: Vec<T>) -> Vec<T> {
    if items.capacity() - items.len() > items.len() / 8 {
        items.as_slice().into()
    } else {
        items
    }
}

/// Consecutive entries, with their commands in one buffer. A segment grows until it is sealed: it then moves
/// into an `Arc` and never changes.
#[derive(Clone)]
pub(crate) struct Segment {
    first: Index,
    heads: Vec<EntryHeader>,
    bytes: Vec<u8>,
    /// If `true`, no term is 0, and the terms never decrease. If `false`, the terms must be checked.
    in_order: bool,
    /// If `false`, no entry contains a configuration. If `true`, the entries must be searched for one.
    may_contain_configuration: bool,
}

impl Segment {
    pub(crate) const fn new(first: Index) -> Self {
        Self {
            first,
            heads: Vec::new(),
            bytes: Vec::new(),
            in_order: true,
            may_contain_configuration: false,
        }
    }

    pub(crate) const fn first(&self) -> Index {
        self.first
    }

    pub(crate) const fn len(&self) -> usize {
        self.heads.len()
    }

    /// Returns `true` if an entry with this many bytes still fits. The limit is 4 GiB, because offsets have
    /// 32 bits.
    pub(crate) fn has_room_for(&self, bytes: usize) -> bool {
        let fits = |used: usize, more| {
            used.checked_add(more)
                .is_some_and(|sum| u32::try_from(sum).is_ok())
        };
        fits(self.bytes.len(), bytes) && fits(self.heads.len(), 1)
    }

    /// Appends an entry. The caller must check `has_room_for` first.
    #[inline(always)]
    pub(crate) fn push(&mut self, term: Term, payload: Payload<'_>) {
        let kind = match payload {
            Payload::Blank => Kind::Blank,
            Payload::Command(_) => Kind::Command,
            Payload::Configuration(_) => Kind::Configuration,
        };
        self.bytes.extend_from_slice(payload.bytes());
        let end = u32::try_from(self.bytes.len()).unwrap_or(u32::MAX);
        let before = self.heads.last().map_or(Term(1), |head| head.term);
        self.in_order &= before <= term;
        self.may_contain_configuration |= kind == Kind::Configuration;
        self.heads.push(EntryHeader { term, end, kind });
    }

    /// Appends copies of entries. The caller must check `has_room_for` first.
    fn extend(&mut self, entries: &Entries) {
        let Some(segment) = &entries.segment else { return };
        if let [head] = segment.heads.as_slice() {
            // Fast path for the usual case: a single entry.
            self.push(head.term, head.kind.with(&segment.bytes));
            return;
        }
        let heads = &segment.heads[entries.from as usize..entries.to as usize];
        let (start, end) = entries.byte_range(segment);
        let shift = u32::try_from(self.bytes.len()).unwrap_or(u32::MAX);
        let removed = u32::try_from(start).unwrap_or(u32::MAX);
        if let (Some(last), Some(first)) = (self.heads.last(), heads.first()) {
            self.in_order &= last.term <= first.term;
        }
        self.in_order &= segment.in_order;
        self.may_contain_configuration |= segment.may_contain_configuration;
        self.bytes.extend_from_slice(&segment.bytes[start..end]);
        self.heads.extend(heads.iter().map(|head| EntryHeader {
            end: head.end - removed + shift,
            ..*head
        }));
    }

    /// Removes the entries at `position` and later.
    pub(crate) fn truncate(&mut self, position: usize) {
        self.bytes.truncate(self.start(position));
        self.heads.truncate(position);
    }

    /// The total size of the commands and configurations at `index` and later, in bytes.
    pub(crate) fn bytes_from(&self, index: Index) -> u64 {
        let position = usize::try_from(index.since(self.first))
            .unwrap_or(usize::MAX)
            .min(self.heads.len());
        (self.bytes.len() - self.start(position)) as u64
    }

    fn start(&self, position: usize) -> usize {
        position
            .checked_sub(1)
            .and_then(|before| self.heads.get(before))
            .map_or(0, |head| head.end as usize)
    }

    pub(crate) fn get(&self, position: usize) -> Option<Entry<'_>> {
        let head = self.heads.get(position)?;
        let id = LogId::new(head.term, self.first.plus(position as u64));
        let bytes = self.bytes.get(self.start(position)..head.end as usize)?;
        let payload = head.kind.with(bytes);
        Some(Entry { id, payload })
    }

    /// Frees memory that was reserved, but not used.
    pub(crate) fn shrink(&mut self) {
        self.heads.shrink_to_fit();
        self.bytes.shrink_to_fit();
    }

    /// Returns all entries as a sealed segment, and empties this one, which then starts at `next`. A small
    /// segment is copied, so that its memory can be reused; a large one is moved.
    pub(crate) fn seal(&mut self, next: Index) -> Entries {
        let (heads, bytes) = if self.bytes.len() <= COPY_ON_SEAL_BYTES_MAX {
            let copies = (self.heads.as_slice().into(), self.bytes.as_slice().into());
            self.heads.clear();
            self.bytes.clear();
            copies
        } else {
            // The next segment will probably have a similar size.
            let room = (
                Vec::with_capacity(self.heads.len().min(RESERVED_CAPACITY_MAX)),
                Vec::with_capacity(self.bytes.len().min(RESERVED_CAPACITY_MAX)),
            );
            (
                trim_capacity(mem::replace(&mut self.heads, room.0)),
                trim_capacity(mem::replace(&mut self.bytes, room.1)),
            )
        };
        let sealed = Self {
            heads,
            bytes,
            ..*self
        };
        (self.first, self.in_order, self.may_contain_configuration) = (next, true, false);
        Entries::sealed(sealed)
    }

    /// Removes all entries. The next one will have the index `next`.
    pub(crate) fn restart(&mut self, next: Index) {
        self.heads.clear();
        self.bytes.clear();
        (self.first, self.in_order, self.may_contain_configuration) = (next, true, false);
    }
}

/// Consecutive entries. Clones share the same memory.
#[derive(Clone, Default)]
pub struct Entries {
    /// `None` if there are no entries.
    segment: Option<Arc<Segment>>,
    /// The range of positions in the segment. `to` is exclusive.
    from: u32,
    to: u32,
}

impl Entries {
    /// No entries.
    pub const EMPTY: Self = Self {
        segment: None,
        from: 0,
        to: 0,
    };

    /// Copies consecutive chunks into one. `entries` and `bytes` are the totals of all chunks, so that memory
    /// is allocated only once.
    pub(crate) fn joined<'a>(
        first: Index,
        entries: u64,
        bytes: u64,
        chunks: impl Iterator<Item = &'a Self>,
    ) -> Self {
        let room = |count: u64| usize::try_from(count).unwrap_or(0);
        let mut joined = Segment::new(first);
        joined.heads.reserve_exact(room(entries));
        joined.bytes.reserve_exact(room(bytes));
        for chunk in chunks {
            joined.extend(chunk);
        }
        Self::sealed(joined)
    }

    pub(crate) fn sealed(segment: Segment) -> Self {
        match u32::try_from(segment.len()) {
            Ok(to @ 1..) => Self {
                segment: Some(Arc::new(segment)),
                from: 0,
                to,
            },
            _ => Self::EMPTY,
        }
    }

    /// Returns `true` if there are no entries.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.from == self.to
    }

    /// The number of entries.
    #[must_use]
    pub const fn len(&self) -> u64 {
        (self.to - self.from) as u64
    }

    /// Returns the total size of the commands and configurations, in bytes.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        let Some(segment) = &self.segment else { return 0 };
        let (start, end) = self.byte_range(segment);
        (end - start) as u64
    }

    /// Returns an upper bound for [`Entries::bytes`]. It is faster to compute than the exact size.
    pub(crate) fn bytes_upper_bound(&self) -> u64 {
        self.segment
            .as_ref()
            .map_or(0, |segment| segment.bytes.len() as u64)
    }

    /// The bytes of all commands and configurations, joined in the order of the entries.
    #[cfg(feature = "serde")]
    pub(crate) fn contents(&self) -> &[u8] {
        let Some(segment) = &self.segment else { return &[] };
        let (start, end) = self.byte_range(segment);
        segment.bytes.get(start..end).unwrap_or_default()
    }

    fn byte_range(&self, segment: &Segment) -> (usize, usize) {
        (segment.start(self.from as usize), segment.start(self.to as usize))
    }

    /// If this returns `true`, no term is 0, and the terms never decrease. Otherwise the terms must be
    /// checked.
    pub(crate) fn are_in_order(&self) -> bool {
        self.segment.as_ref().is_none_or(|segment| segment.in_order)
    }

    /// If this returns `false`, no entry contains a configuration. Otherwise the entries must be searched for
    /// one.
    pub(crate) fn may_contain_configuration(&self) -> bool {
        self.segment
            .as_ref()
            .is_some_and(|segment| segment.may_contain_configuration)
    }

    fn at(&self, position: u32) -> Option<Entry<'_>> {
        self.segment
            .as_ref()
            .filter(|_| (self.from..self.to).contains(&position))?
            .get(position as usize)
    }

    fn id_at(&self, position: u32) -> Option<LogId> {
        if self.is_empty() {
            return None;
        }
        let segment = self.segment.as_ref()?;
        let head = segment.heads.get(position as usize)?;
        Some(LogId::new(head.term, segment.first.plus(u64::from(position))))
    }

    /// The term and index of the first entry, or `None` if there are no entries.
    #[must_use]
    pub fn first(&self) -> Option<LogId> {
        self.id_at(self.from)
    }

    /// The term and index of the last entry, or `None` if there are no entries.
    #[must_use]
    pub fn last(&self) -> Option<LogId> {
        self.id_at(self.to.wrapping_sub(1))
    }

    /// The index of the first entry, or 0 if there are no entries.
    pub(crate) fn first_index(&self) -> Index {
        self.segment
            .as_ref()
            .map_or(Index::ZERO, |segment| segment.first.plus(u64::from(self.from)))
    }

    /// The index of the last entry, or 0 if there are no entries.
    pub(crate) fn last_index(&self) -> Index {
        self.segment
            .as_ref()
            .map_or(Index::ZERO, |segment| segment.first.plus(u64::from(self.to) - 1))
    }

    /// The entry at `index`, or `None` if it is not one of these entries.
    #[must_use]
    pub fn get(&self, index: Index) -> Option<Entry<'_>> {
        let first = self.segment.as_ref()?.first;
        if index < first {
            return None;
        }
        self.at(u32::try_from(index.since(first)).ok()?)
    }

    /// Returns the entries in order.
    pub fn iter(&self) -> impl Iterator<Item = Entry<'_>> {
        let (heads, bytes, start, first) = match &self.segment {
            Some(segment) => {
                let (start, end) = self.byte_range(segment);
                let heads = segment.heads.get(self.from as usize..self.to as usize);
                let bytes = segment.bytes.get(start..end);
                (
                    heads.unwrap_or_default(),
                    bytes.unwrap_or_default(),
                    start,
                    self.first_index(),
                )
            }
            None => (Default::default(), Default::default(), 0, Index::ZERO),
        };
        Iter {
            heads: heads.iter(),
            bytes,
            start,
            next: first,
        }
    }

    /// The entries from `first` to `last`, both included, as far as they exist.
    pub(crate) fn between(&self, first: Index, last: Index) -> Self {
        let (first, last) = (first.max(self.first_index()), last.min(self.last_index()));
        let Some(segment) = self.segment.as_ref().filter(|_| first <= last) else {
            return Self::EMPTY;
        };
        let position = |index: Index| u32::try_from(index.since(segment.first)).unwrap_or(u32::MAX);
        Self {
            segment: Some(Arc::clone(segment)),
            from: position(first),
            to: position(last) + 1,
        }
    }

    /// The entries at `first` and later.
    #[must_use]
    pub fn starting_at(&self, first: Index) -> Self {
        self.between(first, self.last_index())
    }

    /// The entries up to and including `last`.
    #[must_use]
    pub fn ending_at(&self, last: Index) -> Self {
        self.between(self.first_index(), last)
    }

    /// Returns `true` if all entries certainly fit into `budget` bytes. If `false`, they may still fit.
    #[inline]
    pub(crate) fn surely_within(&self, budget: u64) -> bool {
        self.bytes_upper_bound() <= budget && self.len() <= Config::entries_within(budget)
    }

    /// Returns the first entries that fit into `budget` bytes, but at least one. [`Config::entries_within`]
    /// also limits their number.
    pub(crate) fn within(mut self, budget: u64) -> Self {
        if self.surely_within(budget) {
            return self;
        }
        if let Some(segment) = &self.segment {
            let start = segment.start(self.from as usize) as u64;
            let heads = &segment.heads[self.from as usize..self.to as usize];
            let fitting = heads.partition_point(|head| u64::from(head.end) - start <= budget) as u64;
            let fitting = fitting.clamp(1, Config::entries_within(budget));
            self.to = self.from + u32::try_from(fitting).unwrap_or(1);
        }
        self
    }
}

struct Iter<'a> {
    heads: slice::Iter<'a, EntryHeader>,
    bytes: &'a [u8],
    /// The offset of `bytes` in the segment.
    start: usize,
    next: Index,
}

impl<'a> Iterator for Iter<'a> {
    type Item = Entry<'a>;

    #[inline]
    fn next(&mut self) -> Option<Entry<'a>> {
        let head = self.heads.next()?;
        let end = head.end as usize;
        let (bytes, rest) = self.bytes.split_at_checked(end.wrapping_sub(self.start))?;
        (self.bytes, self.start) = (rest, end);
        let id = LogId::new(head.term, self.next);
        self.next = self.next.next();
        let payload = head.kind.with(bytes);
        Some(Entry { id, payload })
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.heads.size_hint()
    }
}

impl PartialEq for Entries {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.iter().eq(other.iter())
    }
}

impl Eq for Entries {}

impl fmt::Debug for Entries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter().map(|entry| entry.id)).finish()
    }
}

/// Builds [`Entries`] from data that a host has read from disk or from the network.
///
/// The builder does not check the terms: the node does.
#[derive(Clone)]
pub struct EntriesBuilder {
    open: Segment,
}

impl EntriesBuilder {
    /// Creates a builder whose first entry has the index `first`.
    #[must_use]
    pub const fn starting_at(first: Index) -> Self {
        Self {
            open: Segment::new(first),
        }
    }

    /// Returns `true` if an entry with this many bytes still fits. The limit for all entries together is 4
    /// GiB.
    #[must_use]
    pub fn has_room_for(&self, bytes: usize) -> bool {
        self.open.has_room_for(bytes)
    }

    /// Adds an entry. Ignores it if [`EntriesBuilder::has_room_for`] returns `false`.
    pub fn push(&mut self, term: Term, payload: Payload<'_>) -> &mut Self {
        if self.open.has_room_for(payload.bytes().len()) {
            self.open.push(term, payload);
        }
        self
    }

    /// Appends copies of `entries`, which must directly follow the last entry of this builder. Like
    /// [`EntriesBuilder::push`], ignores entries that do not fit.
    pub fn extend(&mut self, entries: &Entries) -> &mut Self {
        for entry in entries.iter() {
            self.push(entry.id.term, entry.payload);
        }
        self
    }

    /// Returns the finished entries.
    #[must_use]
    pub fn finish(mut self) -> Entries {
        self.open.shrink();
        Entries::sealed(self.open)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entries(first: u64, commands: &[&str]) -> Entries {
        let mut builder = EntriesBuilder::starting_at(Index(first));
        for command in commands {
            builder.push(Term(1), Payload::Command(command.as_bytes()));
        }
        builder.finish()
    }

    #[test]
    fn joined_entries_report_decreasing_terms_and_configuration_entries() {
        let chunk = |first, term, payload| {
            let mut builder = EntriesBuilder::starting_at(Index(first));
            builder.push(Term(term), payload);
            builder.finish()
        };
        let command = Payload::Command(b"c");
        let one = [chunk(1, 2, command), chunk(2, 3, command)];
        let joined = Entries::joined(Index(1), 2, 2, one.iter());
        assert!(joined.are_in_order() && !joined.may_contain_configuration());
        assert_eq!(joined.last(), Some(LogId::new(Term(3), Index(2))));
        let falling = [chunk(1, 2, command), chunk(2, 1, Payload::Configuration(b"x"))];
        let joined = Entries::joined(Index(1), 2, 2, falling.iter());
        assert!(!joined.are_in_order() && joined.may_contain_configuration());
        assert!(!chunk(1, 0, command).are_in_order());
    }

    #[test]
    fn sealed_segment_holds_little_unused_memory() {
        let mut open = Segment::new(Index(1));
        for count in [129, 5, 300, 300, 301] {
            (0..count).for_each(|_| open.push(Term(1), Payload::Command(&[0; 1_000])));
            let sealed = open.seal(Index(1)).segment.unwrap();
            assert!(sealed.bytes.capacity() <= count * 1_125, "{count} entries");
        }
    }

    #[test]
    fn entries_view_returns_exactly_the_added_entries() {
        let view = entries(5, &["a", "", "ccc"]);
        assert_eq!((view.len(), view.bytes()), (3, 4));
        assert_eq!(view.first(), Some(LogId::new(Term(1), Index(5))));
        assert_eq!(view.last(), Some(LogId::new(Term(1), Index(7))));
        assert_eq!(
            view.get(Index(7)).map(|entry| entry.payload),
            Some(Payload::Command(b"ccc"))
        );
        assert_eq!(view.get(Index(8)), None);
        assert_eq!(view.starting_at(Index(7)), entries(7, &["ccc"]));
        assert!(view.starting_at(Index(8)).is_empty());
    }

    #[test]
    fn byte_limit_always_allows_one_entry() {
        let view = entries(1, &["aa", "bb", "cc"]);
        let lengths = [0, 2, 3, 4, 6, 9].map(|budget| view.clone().within(budget).len());
        assert_eq!(lengths, [1, 1, 1, 2, 3, 3]);
    }

    #[test]
    fn byte_limit_also_limits_number_of_empty_entries() {
        let view = entries(1, &[""; 3_000]);
        let lengths = [0, 16_384, 32_000, 48_000].map(|budget| view.clone().within(budget).len());
        assert_eq!(lengths, [1_024, 1_024, 2_000, 3_000]);
    }
}
