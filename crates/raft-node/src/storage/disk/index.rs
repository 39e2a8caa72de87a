//! Index of a segment, which finds log entries in the file. It is small, because it stores only one position
//! (a mark) per 64 KiB.

use raft::Index;

/// The minimum distance between two marks, in bytes.
const MARK_SPACING_BYTES: u64 = 64 << 10;

/// Consecutive entries in one segment, written without a truncation in between.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct EntryRange {
    pub(super) first: Index,
    pub(super) last: Index,
    /// The index of the first entry and the file offset, for some of the records. These records are at least
    /// [`MARK_SPACING_BYTES`] bytes apart.
    marks: Vec<(Index, u64)>,
}

impl EntryRange {
    /// Returns the offset at which to start reading to find the entry `index`.
    pub(super) fn offset_of(&self, index: Index) -> u64 {
        let after = self.marks.partition_point(|(first, _)| *first <= index);
        self.marks[after.saturating_sub(1)].1
    }
}

/// The entries of one segment.
#[derive(Clone, Debug, Default)]
pub(super) struct EntryRanges {
    all: Vec<EntryRange>,
    /// True after a truncation: the next entries then start a new range.
    ended: bool,
}

impl EntryRanges {
    /// Adds a record at `offset` with the entries from `first` to `last`.
    pub(super) fn add(&mut self, first: Index, last: Index, offset: u64) {
        let open = self.all.last_mut().filter(|_| !self.ended);
        if let Some(range) = open.filter(|range| range.last.next() == first) {
            range.last = last;
            if range
                .marks
                .last()
                .is_none_or(|(_, marked)| offset - marked >= MARK_SPACING_BYTES)
            {
                range.marks.push((first, offset));
            }
        } else {
            let marks = vec![(first, offset)];
            self.all.push(EntryRange { first, last, marks });
            self.ended = false;
        }
    }

    /// Removes the entries from `first` on.
    pub(super) fn truncate(&mut self, first: Index) {
        self.ended = true;
        self.all.retain(|range| range.first < first);
        for range in &mut self.all {
            range.last = range.last.min(first.previous());
        }
    }

    /// Returns the range that contains the entry `index`.
    pub(super) fn find(&self, index: Index) -> Option<&EntryRange> {
        self.all
            .iter()
            .find(|range| (range.first..=range.last).contains(&index))
    }

    /// Returns the last entry in this segment.
    pub(super) fn last(&self) -> Option<Index> {
        self.all.iter().map(|range| range.last).max()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rewritten_log_entries_are_found_at_their_latest_file_position() {
        let mut ranges = EntryRanges::default();
        ranges.add(Index(1), Index(5), 100);
        ranges.add(Index(6), Index(9), 200);
        ranges.add(Index(10), Index(20), 100 + MARK_SPACING_BYTES);
        ranges.truncate(Index(8));
        ranges.add(Index(8), Index(12), 90_000);
        let offset = |index| {
            ranges
                .find(Index(index))
                .map(|range| range.offset_of(Index(index)))
        };
        assert_eq!(
            [offset(1), offset(7), offset(8), offset(12)],
            [Some(100), Some(100), Some(90_000), Some(90_000)]
        );
        assert_eq!((offset(13), ranges.last()), (None, Some(Index(12))));
    }
}
