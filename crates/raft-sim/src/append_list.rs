//! Append-only list whose clones share their older items.
//!
//! Every checkpoint clones the cluster with its journal and logs, so cloning must be cheap. Each clone has
//! its own tail for new items. A full tail moves into an `Arc`, which later clones share.

use std::collections::VecDeque;
use std::sync::Arc;

/// Items per chunk.
pub(crate) const ITEMS_PER_CHUNK: usize = 128;
/// Chunks per group. Cloning a long list copies one pointer per group instead of one per chunk.
const CHUNKS_PER_GROUP: usize = 64;

type Chunk<T> = Arc<Vec<T>>;

/// Append-only list that is cheap to clone. An item keeps its position when older items are dropped.
#[derive(Clone, Debug)]
pub(crate) struct AppendList<T> {
    /// Position of the oldest item, which is always the first of its chunk.
    start: u64,
    /// Groups of chunks. All are full except the first one, whose oldest chunks may have been dropped.
    groups: VecDeque<Arc<Vec<Chunk<T>>>>,
    /// Full chunks that are not in a group yet.
    chunks: VecDeque<Chunk<T>>,
    tail: Vec<T>,
}

impl<T> Default for AppendList<T> {
    fn default() -> Self {
        Self::starting_at(0)
    }
}

impl<T> AppendList<T> {
    /// Creates an empty list whose first item will have position `start`.
    #[must_use]
    pub(crate) const fn starting_at(start: u64) -> Self {
        Self {
            start,
            groups: VecDeque::new(),
            chunks: VecDeque::new(),
            tail: Vec::new(),
        }
    }

    #[must_use]
    pub(crate) const fn start(&self) -> u64 {
        self.start
    }

    /// Position that the next item will have.
    #[must_use]
    pub(crate) fn end(&self) -> u64 {
        self.start
            .saturating_add((self.full_chunk_count() * ITEMS_PER_CHUNK + self.tail.len()) as u64)
    }

    #[must_use]
    pub(crate) fn len(&self) -> u64 {
        self.end() - self.start
    }

    /// Number of chunks in `groups`.
    fn grouped(&self) -> usize {
        let first = self.groups.front().map_or(0, |group| group.len());
        first + self.groups.len().saturating_sub(1) * CHUNKS_PER_GROUP
    }

    /// Number of full chunks.
    fn full_chunk_count(&self) -> usize {
        self.grouped() + self.chunks.len()
    }

    /// The full chunk with this index, counted from the oldest one.
    fn chunk(&self, number: usize) -> Option<&Chunk<T>> {
        let first = self.groups.front().map_or(0, |group| group.len());
        if number < first {
            return self.groups.front()?.get(number);
        }
        let offset = number - first;
        match self.groups.get(1 + offset / CHUNKS_PER_GROUP) {
            Some(group) => group.get(offset % CHUNKS_PER_GROUP),
            None => self.chunks.get(number - self.grouped()),
        }
    }

    pub(crate) fn push(&mut self, item: T) {
        self.tail.push(item);
        if self.tail.len() == ITEMS_PER_CHUNK {
            let fresh = Vec::with_capacity(ITEMS_PER_CHUNK);
            self.chunks
                .push_back(Arc::new(std::mem::replace(&mut self.tail, fresh)));
            if self.chunks.len() == CHUNKS_PER_GROUP {
                self.groups.push_back(Arc::new(self.chunks.drain(..).collect()));
            }
        }
    }

    #[must_use]
    pub(crate) fn get(&self, position: u64) -> Option<&T> {
        let offset = usize::try_from(position.checked_sub(self.start)?).ok()?;
        match self.chunk(offset / ITEMS_PER_CHUNK) {
            Some(chunk) => chunk.get(offset % ITEMS_PER_CHUNK),
            None => self
                .tail
                .get(offset.checked_sub(self.full_chunk_count() * ITEMS_PER_CHUNK)?),
        }
    }

    #[must_use]
    pub(crate) fn last(&self) -> Option<&T> {
        self.get(self.end().checked_sub(1)?)
    }

    /// Position of the first item for which `holds` is false, or the end of the list if there is none.
    /// `holds` must be true for all items before it, and false for all after it.
    pub(crate) fn partition_point(&self, holds: impl Fn(&T) -> bool) -> u64 {
        let (mut low, mut high) = (self.start, self.end());
        while low < high {
            let middle = low + (high - low) / 2;
            if self.get(middle).is_some_and(&holds) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Items from `position` on, oldest first.
    pub(crate) fn iter_from(&self, position: u64) -> impl DoubleEndedIterator<Item = &T> {
        let skipped = usize::try_from(position.saturating_sub(self.start)).unwrap_or(usize::MAX);
        let full = self.full_chunk_count();
        let whole = (skipped / ITEMS_PER_CHUNK).min(full);
        (whole..=full).flat_map(move |number| {
            let part = if number < full {
                self.chunk(number).map(AsRef::as_ref)
            } else {
                None
            };
            let part: &Vec<T> = part.unwrap_or(&self.tail);
            &part[skipped.saturating_sub(number * ITEMS_PER_CHUNK).min(part.len())..]
        })
    }

    /// All items, oldest first.
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        let grouped = self.groups.iter().flat_map(|group| group.iter());
        grouped
            .chain(&self.chunks)
            .flat_map(|chunk| chunk.iter())
            .chain(self.tail.iter())
    }

    /// Addresses of the chunks. Clones that share a chunk return the same address.
    #[cfg(test)]
    pub(crate) fn chunks(&self) -> impl Iterator<Item = usize> {
        (0..self.full_chunk_count())
            .filter_map(|number| self.chunk(number))
            .map(|chunk| Arc::as_ptr(chunk).addr())
    }

    /// Drops whole chunks before `position`, but keeps at least `keep` items before it.
    pub(crate) fn forget_before(&mut self, position: u64, keep: u64) {
        self.drop_oldest(self.end().saturating_sub(position).saturating_add(keep));
    }

    /// Drops the oldest chunks while at least `keep` items remain.
    pub(crate) fn drop_oldest(&mut self, keep: u64) {
        while self.len() >= keep.saturating_add(ITEMS_PER_CHUNK as u64) && self.drop_chunk() {
            self.start = self.start.saturating_add(ITEMS_PER_CHUNK as u64);
        }
    }

    fn drop_chunk(&mut self) -> bool {
        let Some(group) = self.groups.front_mut() else {
            return self.chunks.pop_front().is_some();
        };
        if group.len() > 1 {
            // Copies the group first if a clone of the list shares it.
            Arc::make_mut(group).remove(0);
        } else {
            self.groups.pop_front();
        }
        true
    }
}

impl<T: Clone> AppendList<T> {
    /// Removes all items from position `end` on.
    pub(crate) fn truncate(&mut self, end: u64) {
        if end >= self.end() {
            return;
        }
        let keep = usize::try_from(end.saturating_sub(self.start)).unwrap_or(usize::MAX);
        let whole = keep / ITEMS_PER_CHUNK;
        if whole >= self.full_chunk_count() {
            self.tail
                .truncate(keep - self.full_chunk_count() * ITEMS_PER_CHUNK);
            return;
        }
        let part = self
            .chunk(whole)
            .map(|chunk| chunk[..keep % ITEMS_PER_CHUNK].to_vec());
        self.tail = part.unwrap_or_default();
        while self.full_chunk_count() > whole {
            if self.chunks.pop_back().is_none() {
                let group = self.groups.pop_back();
                self.chunks = group.iter().flat_map(|group| group.iter()).cloned().collect();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn item_positions_stay_the_same_when_oldest_items_are_dropped() {
        let mut tape = AppendList::default();
        for number in 0..1_000_u64 {
            tape.push(number);
        }
        tape.drop_oldest(300);
        assert_eq!((tape.start(), tape.end()), (640, 1_000));
        assert_eq!(
            (tape.get(639), tape.get(640), tape.get(999)),
            (None, Some(&640), Some(&999))
        );
        tape.truncate(0);
        assert_eq!((tape.start(), tape.end()), (640, 640));
    }

    #[test]
    fn forget_before_keeps_the_requested_number_of_items() {
        let mut tape = AppendList::default();
        (0..1_000_u64).for_each(|number| tape.push(number));
        tape.forget_before(500, 1_000);
        assert_eq!(tape.start(), 0);
        tape.forget_before(500, 100);
        assert_eq!(tape.start(), 384);
        tape.forget_before(2_000, 0);
        assert_eq!((tape.start(), tape.end()), (896, 1_000));
    }

    #[test]
    fn clone_of_append_list_is_unaffected_by_later_changes() {
        let mut tape = AppendList::default();
        (0..500).for_each(|number| tape.push(number));
        let copy = tape.clone();
        tape.truncate(200);
        tape.push(7);
        assert_eq!(copy.get(200), Some(&200));
        assert_eq!(tape.last(), Some(&7));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(sweep::cases(256)))]
        #[test]
        fn append_list_behaves_like_a_vec(changes in proptest::collection::vec((any::<bool>(), any::<bool>(), 0..20_000_u64), 0..12)) {
            let (mut tape, mut list) = (AppendList::default(), Vec::new());
            for (grow, drop, amount) in changes {
                if drop {
                    tape.drop_oldest(amount);
                }
                let copy = tape.clone();
                if grow {
                    for number in 0..amount {
                        tape.push(number);
                        list.push(number);
                    }
                } else {
                    tape.truncate(amount.max(tape.start()));
                    list.truncate(usize::try_from(tape.end()).unwrap());
                }
                prop_assert_eq!(tape.end(), list.len() as u64);
                let retained = &list[usize::try_from(tape.start()).unwrap()..];
                prop_assert_eq!(tape.last(), retained.last());
                let common = copy.end().min(tape.end());
                prop_assert!((copy.start()..common).step_by(97).all(|at| copy.get(at) == list.get(usize::try_from(at).unwrap())));
            }
            let start = usize::try_from(tape.start()).unwrap();
            prop_assert!(tape.iter().eq(list[start..].iter()));
            prop_assert!(tape.iter().rev().eq(list[start..].iter().rev()));
            for from in [0, 1, 127, 128, 300, 2_000, 9_000_usize] {
                prop_assert!(tape.iter_from((start + from) as u64).eq(list[start..].iter().skip(from)));
                prop_assert_eq!(tape.get((start + from) as u64), list.get(start + from));
            }
        }
    }
}
