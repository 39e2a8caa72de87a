//! Chooses the log indices that the board shows. What does not fit is folded.

use raft_sim::SortedMap;
use std::ops::RangeInclusive;

/// The number of indices that are considered around the end or the selection, which limits the work of a frame.
const SEARCHED_INDICES_MAX: u64 = 256;
/// The width of a digit of a term, and that of a tile without its digits.
const DIGIT_WIDTH: u32 = 6;
/// No more entries than this fit into the place of a fold.
const ENTRIES_IN_PLACE_OF_FOLD_MAX: u64 = 4;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Column {
    pub(crate) indices: RangeInclusive<u64>,
    pub(crate) kind: Kind,
    /// The left edge and the width with the gap, in pixels.
    pub(crate) offset: u32,
    pub(crate) width: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Has room for a command.
    Words,
    /// Has room for a term.
    Tile,
    /// An entry of given logs, which is only its term.
    Term,
    Fold,
}

impl Column {
    pub(crate) fn is_folded(&self) -> bool {
        self.kind == Kind::Fold
    }
}

/// What the entries at an index need.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Need {
    pub(crate) kind: Kind,
    /// Zero if a lesson hides them.
    pub(crate) width: u32,
    /// True if they are folded before older entries are.
    pub(crate) folds_first: bool,
}

impl Need {
    pub(crate) const fn new(kind: Kind, width: u32) -> Self {
        Self {
            kind,
            width,
            folds_first: false,
        }
    }
}

/// The widths that a board offers, in pixels.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Widths {
    /// Of all columns together.
    pub(crate) room: u32,
    pub(crate) tile: u32,
    /// Of a short command, such as `x=5`. A long one gets up to twice as much.
    pub(crate) words: u32,
    /// Of an entry in a lesson that has room to spell out "term 1".
    pub(crate) spelled: u32,
    /// Of the fold at the start of the logs, and of any other.
    pub(crate) first_fold: u32,
    pub(crate) fold: u32,
}

impl Widths {
    /// A tile widens for a term with more digits.
    pub(super) fn of_tile(self, term: u64) -> u32 {
        self.tile.max(DIGIT_WIDTH * (term.max(1).ilog10() + 2))
    }
}

pub(super) struct Chooser<'a> {
    widths: Widths,
    /// The last index of the longest log.
    longest: u64,
    need: &'a dyn Fn(u64) -> Need,
    needs: SortedMap<u64, Need>,
    /// The indices that have a column of their own, in order.
    kept: Vec<u64>,
}

impl<'a> Chooser<'a> {
    pub(super) fn new(widths: Widths, longest: u64, need: &'a dyn Fn(u64) -> Need) -> Self {
        Self {
            widths,
            longest,
            need,
            needs: SortedMap::new(),
            kept: Vec::new(),
        }
    }

    /// Returns a column for each entry, if they all fit.
    pub(super) fn whole(&mut self) -> Option<Vec<Column>> {
        let mut columns = Vec::new();
        if self.longest > u64::from(self.widths.room / self.widths.tile.max(1)) {
            return None;
        }
        (1..=self.longest).for_each(|index| self.push_entry(&mut columns, index));
        (right_edge(&columns) <= self.widths.room).then_some(columns)
    }

    /// Keeps the widths of the `drawn` columns.
    pub(super) fn freeze(&mut self, drawn: &[Column]) {
        for column in drawn.iter().filter(|column| !column.is_folded()) {
            let frozen = Need::new(column.kind, column.width);
            self.needs.insert(*column.indices.start(), frozen);
        }
    }

    /// Keeps the indices of the `drawn` columns, as far as they fit. So nothing moves while the logs grow.
    pub(super) fn held(&mut self, drawn: &[Column]) -> Vec<Column> {
        let indices = drawn.iter().filter(|column| !column.is_folded());
        let indices = indices.map(|column| *column.indices.start());
        self.kept = indices.filter(|index| *index <= self.longest).collect();
        if let Some(last) = drawn.last().filter(|last| !last.is_folded()) {
            let later = last.indices.end() + 1..=self.longest;
            self.kept
                .extend(later.take((self.widths.room / self.widths.tile.max(1)) as usize));
        }
        loop {
            let columns = self.arrange();
            if right_edge(&columns) <= self.widths.room || self.kept.pop().is_none() {
                return columns;
            }
        }
    }

    /// Keeps as many `pinned` indices as fit, in their order, and then those that are nearest to `centre`.
    pub(super) fn around(&mut self, pinned: &[u64], centre: u64) -> Vec<Column> {
        self.kept.clear();
        for &index in pinned {
            self.keep(index);
        }
        let nearest = (0..SEARCHED_INDICES_MAX)
            .flat_map(|distance| [centre.saturating_sub(distance), centre.saturating_add(distance)]);
        for index in nearest {
            let is_wanted = (1..=self.longest).contains(&index)
                && (index.abs_diff(centre) < ENTRIES_IN_PLACE_OF_FOLD_MAX || !self.need(index).folds_first);
            if is_wanted && !self.keep(index) {
                break;
            }
        }
        self.arrange()
    }

    fn need(&mut self, index: u64) -> Need {
        *self.needs.get_or_insert_with(index, || (self.need)(index))
    }

    /// Returns false if the index does not fit. Leaves room for the next entry, or for a fold while the board is held.
    fn keep(&mut self, index: u64) -> bool {
        if !(1..=self.longest).contains(&index) || self.kept.contains(&index) {
            return true;
        }
        let at = self.kept.partition_point(|other| *other < index);
        self.kept.insert(at, index);
        let spare = if self.kept.last() == Some(&self.longest) {
            self.widths.fold
        } else {
            0
        };
        let fits = right_edge(&self.arrange()) + spare <= self.widths.room;
        if !fits {
            self.kept.remove(at);
        }
        fits
    }

    fn arrange(&mut self) -> Vec<Column> {
        let mut columns = Vec::with_capacity(self.kept.len() + 2);
        let mut next = 1;
        for at in 0..self.kept.len() {
            let index = self.kept[at];
            self.push_fold(&mut columns, next, index - 1);
            self.push_entry(&mut columns, index);
            next = index + 1;
        }
        self.push_fold(&mut columns, next, self.longest);
        columns
    }

    fn push_entry(&mut self, columns: &mut Vec<Column>, index: u64) {
        let need = self.need(index);
        if need.width > 0 {
            push(columns, index..=index, need);
        }
    }

    /// Adds the entries themselves if a fold would be no narrower.
    fn push_fold(&mut self, columns: &mut Vec<Column>, from: u64, upto: u64) {
        let width = if from == 1 {
            self.widths.first_fold
        } else {
            self.widths.fold
        };
        let is_short = upto < from + ENTRIES_IN_PLACE_OF_FOLD_MAX;
        let needed = |index| self.need(index).width;
        if is_short && (from..=upto).map(needed).sum::<u32>() <= width {
            (from..=upto).for_each(|index| self.push_entry(columns, index));
        } else {
            push(columns, from..=upto, Need::new(Kind::Fold, width));
        }
    }
}

/// Fills the rest of the `room` with columns for the entries after `longest`.
pub(super) fn add_empty(columns: &mut Vec<Column>, longest: u64, room: u32, need: Need) {
    let count = room.saturating_sub(right_edge(columns)) / need.width.max(1);
    for index in (longest + 1..).take(count as usize) {
        push(columns, index..=index, need);
    }
}

fn right_edge(columns: &[Column]) -> u32 {
    columns.last().map_or(0, |last| last.offset + last.width)
}

fn push(columns: &mut Vec<Column>, indices: RangeInclusive<u64>, need: Need) {
    columns.push(Column {
        indices,
        kind: need.kind,
        offset: right_edge(columns),
        width: need.width,
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    fn widths(room: u32) -> Widths {
        Widths {
            room,
            tile: 10,
            first_fold: 30,
            fold: 15,
            ..Widths::default()
        }
    }

    const fn tile(_: u64) -> Need {
        Need::new(Kind::Tile, 10)
    }

    fn mixed(index: u64) -> Need {
        match index % 5 {
            0 => Need::new(Kind::Words, 35),
            number => Need {
                folds_first: number > 1,
                ..tile(index)
            },
        }
    }

    fn has(columns: &[Column], index: u64) -> bool {
        (columns.iter()).any(|column| !column.is_folded() && column.indices.contains(&index))
    }

    #[test]
    fn columns_cover_the_log_without_gaps_and_show_the_pinned_entry_and_the_end() {
        for room in (130..400).step_by(7) {
            for (longest, need) in (1..60).chain([100_000]).zip([tile, mixed].iter().cycle()) {
                for pinned in [1, longest / 2 + 1, longest] {
                    let columns =
                        Chooser::new(widths(room), longest, need).around(&[pinned, longest], longest);
                    let case = format!("{room} pixels, {longest} entries, {pinned}: {columns:?}");
                    let mut next = 1;
                    for column in &columns {
                        assert_eq!(*column.indices.start(), next, "{case}");
                        next = column.indices.end() + 1;
                    }
                    assert!(next > longest && right_edge(&columns) <= room, "{case}");
                    assert!(has(&columns, pinned) && has(&columns, longest), "{case}");
                }
            }
        }
    }

    #[test]
    fn fold_follows_a_growing_log_entry_by_entry() {
        let folded = |longest| {
            *Chooser::new(widths(200), longest, &tile).around(&[], longest)[0]
                .indices
                .end()
        };
        for longest in 21..40 {
            assert_eq!(folded(longest + 1), folded(longest) + 1);
        }
    }

    #[test]
    fn log_is_whole_until_its_room_has_run_out() {
        assert_eq!(Chooser::new(widths(200), 20, &tile).whole().unwrap().len(), 20);
        assert_eq!(Chooser::new(widths(200), 21, &tile).whole(), None);
    }

    #[test]
    fn held_columns_stay_and_new_entries_are_folded() {
        let drawn = Chooser::new(widths(300), 50, &mixed).around(&[7, 50], 50);
        let later = Chooser::new(widths(300), 70, &mixed).held(&drawn);
        assert_eq!(later[..drawn.len()], drawn);
        assert_eq!(later[drawn.len()].indices, 51..=70);
    }

    #[test]
    fn frozen_columns_keep_their_places_when_entries_need_other_widths() {
        let drawn = Chooser::new(widths(300), 12, &mixed).whole().unwrap();
        let repaired = |index| mixed(index + 1);
        let mut chooser = Chooser::new(widths(300), 12, &repaired);
        chooser.freeze(&drawn);
        let columns = chooser.whole().unwrap();
        assert!(
            columns
                .iter()
                .zip(&drawn)
                .all(|(new, old)| new.offset == old.offset)
        );
    }

    #[test]
    fn entries_that_fold_first_leave_room_for_older_commands() {
        let need = |index| Need {
            folds_first: index != 10,
            ..tile(index)
        };
        assert!(has(&Chooser::new(widths(200), 200, &need).around(&[], 200), 10));
    }
}
