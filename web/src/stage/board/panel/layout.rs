//! Gives each sign in the panels of a strip a place of its own. All panels have the same rows and columns.

use crate::browser::fonts::Face;
use crate::i18n;
use crate::stage::badge;
use crate::stage::layout::count_as_f64;
use crate::ui::geometry::{Point, Rect, Size};
use raft_narration::strip::Panel;
use raft_narration::strip::logs::{Cell, Row};

pub(super) const NAME_SIZE: f64 = 12.0;
pub(super) const LABEL_SIZE: f64 = 11.0;
/// A line below a row has labels, or entries that were just replaced.
const LINE_HEIGHT: f64 = 13.0;
const REPLACED_HEIGHT: f64 = 19.0;

#[derive(Clone, Copy)]
struct Sizes {
    /// The room for the indices, and for an arrow, a vote or a crown at the left.
    top: f64,
    left: f64,
    cell: Size,
    gap: Size,
    disc: f64,
}

const WITH_CONTENT: Sizes = Sizes {
    top: 17.0,
    left: 14.0,
    cell: Size {
        width: 54.0,
        height: 33.0,
    },
    gap: Size {
        width: 5.0,
        height: 9.0,
    },
    disc: 24.0,
};
const ONLY_TERMS: Sizes = Sizes {
    top: 15.0,
    left: 19.0,
    cell: Size {
        width: 19.0,
        height: 20.0,
    },
    gap: Size {
        width: 2.0,
        height: 3.5,
    },
    disc: 20.0,
};

/// The smallest picture that has room for everything. The page scales it to its panel.
pub(crate) struct Layout {
    pub(crate) size: Size,
    pub(super) has_whole_names: bool,
    sizes: Sizes,
    name_width: f64,
    /// The upper edge of each row's cells.
    tops: Vec<f64>,
    measure: fn(&str, Face) -> f64,
}

impl Layout {
    /// A larger picture would dwarf its sentence.
    pub(crate) const SCALE_MAX: f64 = 1.5;

    /// `measure` returns the width of a text at font size 1.
    pub(crate) fn of(panels: &[Panel], measure: fn(&str, Face) -> f64) -> Self {
        let rows = || (panels.iter()).flat_map(|panel| panel.logs.rows.iter().map(move |row| (panel, row)));
        let has_only_terms = panels.iter().any(|panel| panel.logs.has_only_terms);
        let columns = (panels.iter().map(|panel| panel.logs.columns.len())).fold(1, usize::max);
        let mut sizes = if has_only_terms { ONLY_TERMS } else { WITH_CONTENT };
        if has_only_terms && rows().any(|(_, row)| row.term > 99) {
            sizes.cell.width = 26.0;
        } else if !has_only_terms && columns > 4 {
            (sizes.cell.width, sizes.gap.width) = (44.5, 3.5);
        }
        let has_whole_names = rows()
            .any(|(_, row)| row.foreign_name.is_some() || row.name().chars().count() > badge::CHARS_MAX);
        let widths = rows()
            .filter(|_| has_whole_names)
            .map(|(_, row)| measure(&row.name(), Face::Bold) * NAME_SIZE + 14.0);
        let mut layout = Self {
            size: Size::default(),
            has_whole_names,
            sizes,
            name_width: widths.fold(sizes.disc, f64::max),
            tops: Vec::new(),
            measure,
        };
        // A table's rows are too close for a label between them, so that takes room at the right.
        let ends = rows().map(|(panel, row)| {
            let left = layout.left(if has_only_terms { end_of(row) } else { 0 });
            left + layout.width_of(&labels(panel, row).join(", "))
        });
        layout.size.width = ends.fold(layout.left(columns), f64::max);
        layout.place_rows(panels);
        layout
    }

    /// Leaves the room below each row that any panel needs there.
    fn place_rows(&mut self, panels: &[Panel]) {
        let Sizes {
            top: mut y,
            cell,
            gap,
            ..
        } = self.sizes;
        for position in 0..(panels.iter().map(|panel| panel.logs.rows.len())).fold(1, usize::max) {
            self.tops.push(y);
            let below = panels.iter().filter_map(|panel| {
                let row = panel.logs.rows.get(position)?;
                let labels = if self.are_labels_beside(panel, row) {
                    0.0
                } else {
                    LINE_HEIGHT
                };
                Some(replaced_height(row) + labels)
            });
            y += cell.height + gap.height + below.fold(0.0, f64::max);
        }
        self.size.height = y - gap.height + 3.0;
    }

    fn left(&self, column: usize) -> f64 {
        let Sizes { left, cell, gap, .. } = self.sizes;
        left + self.name_width + 5.0 + (cell.width + gap.width) * count_as_f64(column)
    }

    fn width_of(&self, label: &str) -> f64 {
        (self.measure)(label, Face::Bold) * LABEL_SIZE + 2.0
    }

    pub(super) fn cell(&self, position: usize, column: usize) -> Rect {
        let (left, top) = (self.left(column), self.tops[position]);
        Rect::new(
            left,
            top,
            left + self.sizes.cell.width,
            top + self.sizes.cell.height,
        )
    }

    /// An entry that has been replaced is below its replacement.
    pub(super) fn area(&self, row: &Row, position: usize, cell: &Cell) -> Rect {
        let place = self.cell(position, cell.column);
        match is_replaced(row, cell) {
            true => Rect::new(
                place.left,
                place.bottom + 3.0,
                place.right,
                place.bottom + REPLACED_HEIGHT,
            ),
            false => place,
        }
    }

    pub(super) fn disc(&self, position: usize) -> Rect {
        let (Sizes { left, disc, .. }, middle) = (self.sizes, self.cell(position, 0).centre().y);
        Rect::new(
            left,
            middle - disc / 2.0,
            left + self.name_width,
            middle + disc / 2.0,
        )
    }

    fn are_labels_beside(&self, panel: &Panel, row: &Row) -> bool {
        let labels = labels(panel, row);
        let fits = |label: &String| self.left(end_of(row)) + self.width_of(label) <= self.size.width;
        panel.logs.has_only_terms || labels.len() <= 2 && labels.iter().all(fits)
    }

    /// Returns each line of a row's labels, with the start of its baseline.
    pub(super) fn labels(&self, panel: &Panel, position: usize) -> Vec<(Point, String)> {
        let row = &panel.logs.rows[position];
        let (mut lines, end) = (labels(panel, row), self.cell(position, end_of(row)));
        let is_beside = self.are_labels_beside(panel, row);
        if !lines.is_empty() && (panel.logs.has_only_terms || !is_beside) {
            lines = vec![lines.join(", ")];
        }
        let mut at = match is_beside {
            true => Point::new(
                end.left + 1.0,
                end.centre().y + 4.0 - LINE_HEIGHT * (count_as_f64(lines.len()) - 1.0) / 2.0,
            ),
            false => Point::new(
                self.left(0),
                end.bottom + replaced_height(row) + LINE_HEIGHT - 1.0,
            ),
        };
        let place = |line| {
            at.y += LINE_HEIGHT;
            (Point::new(at.x, at.y - LINE_HEIGHT), line)
        };
        lines.into_iter().map(place).collect()
    }
}

/// A node's term is named if it is not the panel's.
fn labels(panel: &Panel, row: &Row) -> Vec<String> {
    let has_other_term = row.term < panel.term || row.term > panel.term && !panel.logs.has_only_terms;
    let is_known = row.term > 0 || row.foreign_name.is_none();
    let term = (has_other_term && is_known && !row.is_stopped && row.is_member).then(|| i18n::term(row.term));
    term.into_iter().chain(row.labels.iter().cloned()).collect()
}

fn end_of(row: &Row) -> usize {
    row.cells.last().map_or(0, |cell| cell.column + 1)
}

fn is_replaced(row: &Row, cell: &Cell) -> bool {
    cell.is_lost
        && row
            .cells
            .iter()
            .any(|new| new.column == cell.column && !new.is_lost)
}

fn replaced_height(row: &Row) -> f64 {
    if row.cells.iter().any(|cell| is_replaced(row, cell)) {
        REPLACED_HEIGHT
    } else {
        0.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_narration::strip::Strip;
    use raft_sim::given::Table;
    use raft_sim::{Run, generate};

    fn measure(text: &str, _: Face) -> f64 {
        0.6 * count_as_f64(text.chars().count())
    }

    fn assert_nothing_is_covered(strip: &Strip) {
        let layout = Layout::of(&strip.panels, measure);
        for panel in &strip.panels {
            let mut signs = Vec::new();
            for (position, row) in panel.logs.rows.iter().enumerate() {
                signs.push(layout.disc(position));
                signs.extend(row.cells.iter().map(|cell| layout.area(row, position, cell)));
                signs.extend(layout.labels(panel, position).into_iter().map(|(at, text)| {
                    Rect::new(
                        at.x,
                        at.y - 9.0,
                        at.x + measure(&text, Face::Bold) * LABEL_SIZE,
                        at.y + 2.5,
                    )
                }));
            }
            for (position, sign) in signs.iter().enumerate() {
                assert!(
                    sign.top > 12.0 && sign.right <= layout.size.width && sign.bottom <= layout.size.height
                );
                let covers = |other: &Rect| {
                    sign.left < other.right
                        && other.left < sign.right
                        && sign.top < other.bottom
                        && other.top < sign.bottom
                };
                assert!(!signs[..position].iter().any(covers), "{sign:?} in {panel:#?}");
            }
        }
    }

    #[test]
    fn no_sign_covers_another_or_leaves_the_picture() {
        let mut replaced = 0;
        for seed in 0..30 {
            let mut run = Run::open(&generate::recording(seed)).unwrap();
            run.advance_to(run.end());
            let strip = Strip::of(&run);
            let rows = strip.panels.iter().flat_map(|panel| &panel.logs.rows);
            replaced += rows.filter(|row| replaced_height(row) > 0.0).count();
            assert_nothing_is_covered(&strip);
        }
        assert!(replaced > 0);
        for address in ["leader:1,1,3,term7/(c):1,1,6,6,stopped/-,term1", "1,200/1/1"] {
            let table = Table::from_address(address).unwrap();
            raft_sim::show_node_labels(Some(&table));
            assert_nothing_is_covered(&Strip::of_table(&table));
        }
    }
}
