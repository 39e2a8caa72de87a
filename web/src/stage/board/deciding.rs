//! Chooses the columns of a board whose cells show only their term. If the logs are too long even for those, the
//! entries that decide elections and repairs stay, with gaps between them.

use crate::stage::board::columns::{Column, Kind, WIDE};

/// The widths of the two kinds of folded columns, in quarters of a slot.
const GAP: u32 = WIDE / 2;
const EARLIER: u32 = WIDE * 2;

/// Gives a column to as many `deciding` indices as fit, in their order, and then to those before `end`. The logs go
/// on after `end` while the board stands still.
pub(super) fn columns(slots: u32, deciding: &[u64], end: u64, longest: u64) -> Vec<Column> {
    let count = u64::from(slots);
    let mut kept = Vec::new();
    if longest <= count {
        kept.extend(1..=count);
    } else {
        let latest = (end.saturating_sub(count)..=end).rev();
        for &index in deciding {
            keep(&mut kept, index, slots, end);
        }
        latest.for_each(|index| keep(&mut kept, index, slots, end));
    }
    arrange(&kept, longest)
}

/// Adds an index to the sorted list if that leaves room for a last gap.
fn keep(kept: &mut Vec<u64>, index: u64, slots: u32, end: u64) {
    if !(1..=end).contains(&index) || kept.contains(&index) {
        return;
    }
    let at = kept.iter().filter(|other| **other < index).count();
    kept.insert(at, index);
    if right_edge(&arrange(kept, end + 1)) > slots * WIDE {
        kept.remove(at);
    }
}

fn right_edge(columns: &[Column]) -> u32 {
    columns.last().map_or(0, |last| last.offset + last.width)
}

fn arrange(kept: &[u64], longest: u64) -> Vec<Column> {
    let (mut columns, mut next) = (Vec::new(), 1);
    let mut push = |indices, kind, width| {
        let offset = right_edge(&columns);
        columns.push(Column {
            indices,
            kind,
            offset,
            width,
        });
    };
    for &index in kept {
        match next {
            // A fold would be no narrower.
            1 if index <= 3 => (1..index).for_each(|index| push(index..=index, Kind::Term, WIDE)),
            1 => push(1..=index - 1, Kind::Earlier, EARLIER),
            _ if next < index => push(next..=index - 1, Kind::Gap, GAP),
            _ => {}
        }
        push(index..=index, Kind::Term, WIDE);
        next = index + 1;
    }
    if next <= longest {
        push(next..=longest, Kind::Gap, GAP);
    }
    columns
}
