//! Draws the leader's view under a follower's row: a square at `matchIndex`, a triangle at `nextIndex`.

use crate::i18n::Text;
use crate::stage::board::Geometry;
use crate::stage::board::table::RowHeader;
use crate::stage::layout::count_as_f64;
use crate::stage::svg::{add, add_text, set};
use crate::stage::texts;
use crate::ui::geometry::{Point, decimal};
use raft_lab::modes::focus::Focus;
use web_sys::Element;

const SIGNS: [&str; 2] = ["m-4 -3.5h8v7h-8z", "m0 -4.5l5 8h-10z"];
const SIGN_WIDTH: f64 = 10.0;
/// The distance from the centre of a sign to its label.
const LABEL_GAP: f64 = 8.0;
/// A label keeps this distance from the other sign, so that it is not read as that one's name.
const CLEARANCE: f64 = 30.0;
const FONT_SIZE: f64 = 11.0;

/// Which of the two signs are drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ProgressSigns {
    #[default]
    Both,
    MatchIndex,
    NextIndex,
}

impl ProgressSigns {
    pub(super) const fn of(focus: &Focus) -> Self {
        if !focus.match_indexes.is_empty() {
            Self::MatchIndex
        } else if focus.next_index && !focus.progress {
            Self::NextIndex
        } else {
            Self::Both
        }
    }

    /// The line below the board that names them.
    pub(super) const fn key(self) -> Text {
        match self {
            Self::Both => texts::PROGRESS_KEY,
            Self::MatchIndex => texts::MATCH_INDEX_KEY,
            Self::NextIndex => texts::NEXT_INDEX_KEY,
        }
    }
}

/// A left and a right edge.
type Span = (f64, f64);

/// The centre of a sign, and the left edge of its label if that fits.
type Mark = (f64, Option<f64>);

pub(super) fn draw(backdrop: &Element, head: &RowHeader, geometry: &Geometry) {
    let Some(progress) = head.progress else { return };
    let group = add(backdrop, "g", "progress");
    let below = geometry.progress_height().map_or(3.0, |height| height - 3.0);
    let y = geometry.row(head.node).bottom + below;
    for (sign, text, (x, label)) in marks(progress, geometry) {
        let path = format!("M{} {}{sign}", decimal(x, 1), decimal(y, 1));
        set(&add(&group, "path", ""), "d", &path);
        if let Some(left) = label {
            // Browsers round the width of letters, so a label is anchored at the end next to its sign.
            let (x, anchor) = if left < x {
                (x - LABEL_GAP, "end")
            } else {
                (left, "start")
            };
            let label = add_text(&group, "", Point::new(x, y + FONT_SIZE / 3.0), FONT_SIZE, &text);
            set(&label, "text-anchor", anchor);
        }
    }
}

/// Returns true if a sign has no room for its label. A line below the board then names the signs.
pub(super) fn needs_key(geometry: &Geometry) -> bool {
    let mut rows = geometry.table.rows.iter().filter_map(|row| row.head.progress);
    rows.any(|progress| {
        marks(progress, geometry)
            .iter()
            .any(|(_, _, (_, label))| label.is_none())
    })
}

/// Returns the path, the label and the position of each sign that is shown.
fn marks((matched, next): (u64, u64), geometry: &Geometry) -> Vec<(&'static str, String, Mark)> {
    let grid = &geometry.grid;
    let column = |index: u64| {
        let beyond = if index == 0 { grid.left } else { grid.cells().right };
        geometry
            .column(index)
            .map_or((beyond, beyond), |column| geometry.span(column))
    };
    let width = |text: &str| count_as_f64(text.len()) * FONT_SIZE * 0.6;
    let room = if grid.has_room_below_cells() {
        (grid.area.left, grid.area.right)
    } else {
        (0.0, 0.0)
    };
    let [match_text, next_text] = texts::progress(matched, next);
    if geometry.table.progress_signs == ProgressSigns::MatchIndex {
        let (_, square) = place(None, (column(matched), width(&match_text)), room);
        return vec![(SIGNS[0], match_text, square)];
    }
    let has_match = geometry.table.progress_signs == ProgressSigns::Both;
    let (square, triangle) = place(
        has_match.then(|| (column(matched), width(&match_text))),
        (column(next), width(&next_text)),
        room,
    );
    let mut marks = vec![(SIGNS[1], next_text, triangle)];
    marks.extend(square.map(|square| (SIGNS[0], match_text, square)));
    marks
}

/// Places the signs, given the column of each and the width of its label. The labels face away from each other
/// if the `room` allows it. For that, the triangle may leave the middle of its column.
fn place(matched: Option<(Span, f64)>, (column, width): (Span, f64), room: Span) -> (Option<Mark>, Mark) {
    let middle = |(left, right): Span| f64::midpoint(left, right);
    let square = matched.map_or(f64::MIN, |(column, _)| middle(column));
    let last = room.1 - width - LABEL_GAP;
    let can_shift = last >= column.0 + SIGN_WIDTH / 2.0;
    let triangle = if can_shift {
        middle(column).min(last)
    } else {
        middle(column)
    };
    let triangle = triangle.max(square + SIGN_WIDTH + 1.0);
    let before = |x: f64, width: f64, limit: f64| {
        Some(x - LABEL_GAP - width).filter(|left| *left >= limit && x <= room.1)
    };
    let after = |x: f64, width: f64, limit: f64| (x <= limit - width - LABEL_GAP).then_some(x + LABEL_GAP);
    let next_label =
        after(triangle, width, room.1).or_else(|| before(triangle, width, room.0.max(square + CLEARANCE)));
    let taken = next_label.map_or(triangle, |left| left.min(triangle));
    let matched = matched.map(|(_, width)| {
        (
            square,
            before(square, width, room.0).or_else(|| after(square, width, room.1.min(taken - CLEARANCE))),
        )
    });
    (matched, (triangle, next_label))
}

#[cfg(test)]
mod tests {
    use super::*;

    const WIDTH: f64 = 76.0;

    fn placed(slot: f64, matched: u8, next: u8) -> [Mark; 2] {
        let column = |index: u8| (slot * f64::from(index - 1), slot * f64::from(index));
        let (square, triangle) = place(
            Some((column(matched), WIDTH)),
            (column(next), WIDTH),
            (0.0, slot * 6.0),
        );
        assert!((column(next).0..column(next).1).contains(&triangle.0));
        [square.unwrap(), triangle]
    }

    #[test]
    fn label_is_on_the_board_and_much_nearer_to_its_own_sign() {
        for slot in [28.0, 56.0, 70.0, 100.0] {
            for (matched, next) in (2..=6).flat_map(|next| (1..next).map(move |matched| (matched, next))) {
                let [square, triangle] = placed(slot, matched, next);
                for ((own, label), (other, _)) in [(square, triangle), (triangle, square)] {
                    let Some(left) = label else { continue };
                    let distance = |x: f64| (left - x).max(x - left - WIDTH);
                    assert!(
                        left >= 0.0 && left + WIDTH <= slot * 6.0,
                        "{slot} {matched} {next}"
                    );
                    assert!(2.0 * distance(own) < distance(other), "{slot} {matched} {next}");
                }
            }
        }
    }

    #[test]
    fn both_labels_fit_at_the_end_of_a_wide_board() {
        assert!(placed(100.0, 5, 6).iter().all(|(_, label)| label.is_some()));
    }
}
