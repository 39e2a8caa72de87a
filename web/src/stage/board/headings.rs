//! Draws what lies above and behind the rows of the log board: the indices, and the columns that a caption names.

use crate::stage::board::Geometry;
use crate::stage::board::answers;
use crate::stage::board::columns::{Column, Kind};
use crate::stage::board::remarks::width;
use crate::stage::layout::count_as_f64;
use crate::stage::svg::{add, add_rect, add_text, push_number, set, set_line};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use raft_lessons::Sign;
use raft_narration::format::shortened;
use web_sys::Element;

/// Among tiles, only each index that is a multiple of this has its number.
const NUMBERED_EVERY: u64 = 5;
/// The width of a character of the monospaced font, relative to the font size.
const CHAR_WIDTH: f64 = 0.6;
const LABEL_CHARS_MAX: usize = 16;

/// Returns the group of the headings that move with their columns.
pub(super) fn draw(layer: &Element, geometry: &Geometry) -> Element {
    let grid = &geometry.grid;
    let y = grid.top - grid.font * 0.5;
    let size = grid.font - 1.0;
    add_text(layer, "heading", Point::new(grid.area.left, y), size, &texts::LOG);
    if let Some(column) = answers::followed_column(geometry) {
        add_rect(layer, "followed-column", column, 5.0);
    }
    if geometry.table.answers.candidates.is_some() {
        if grid.is_narrow() {
            let at = Point::new(grid.area.right - 4.0, y);
            set(
                &add_text(layer, "heading", at, size, &texts::VOTES),
                "text-anchor",
                "end",
            );
        }
    } else if grid.has_side() {
        let at = Point::new(grid.side().left + 6.0, y);
        add_text(layer, "heading", at, size, &texts::STATE);
    }
    let moving = add(layer, "g", "");
    let mut line = Line {
        geometry,
        layers: [layer, &moving],
        y,
        size,
        taken: vec![
            (f64::MIN, grid.area.left + width(&texts::LOG, size)),
            (
                grid.cells().right + if grid.has_side() { 0.0 } else { 4.0 },
                f64::MAX,
            ),
        ],
    };
    for (index, words) in &geometry.table.named {
        line.mark(*index, words.as_deref());
    }
    if !geometry.table.hidden.contains(&Sign::Indexes) {
        line.number_columns();
    }
    empty_slots(&moving, geometry);
    walls(layer, geometry);
    moving
}

/// The line above the rows. A text that would touch an earlier one is left out.
struct Line<'a> {
    geometry: &'a Geometry<'a>,
    /// For the columns that stay in place during a slide, and for those that move.
    layers: [&'a Element; 2],
    y: f64,
    size: f64,
    taken: Vec<(f64, f64)>,
}

impl Line<'_> {
    fn layer(&self, column: &Column) -> &Element {
        self.layers[usize::from(self.geometry.table.slides(column))]
    }

    /// Returns false if the text does not fit.
    fn write(&mut self, column: &Column, class: &str, text: &str) -> bool {
        let (left, right) = self.geometry.span(column);
        let size = match column.kind {
            Kind::Term => self.size.min(self.geometry.grid.slot * 0.56),
            _ => self.size,
        };
        let half = count_as_f64(text.chars().count()) * size * CHAR_WIDTH / 2.0
            + if column.kind == Kind::Term { 1.0 } else { 2.0 };
        let mut x = f64::midpoint(left, right);
        if column.kind != Kind::Term {
            x = x
                .min(self.geometry.grid.cells().right - half)
                .max(self.geometry.grid.left - 4.0 + half);
        }
        let fits = !self
            .taken
            .iter()
            .any(|(left, right)| x - half < *right - 0.01 && *left + 0.01 < x + half);
        if fits {
            self.taken.push((x - half, x + half));
            add_text(self.layer(column), class, Point::new(x, self.y), size, text);
        }
        fits
    }

    /// A tile has no room for its `words`, so they stand above it.
    fn mark(&mut self, index: u64, words: Option<&str>) {
        let Some(column) = self.geometry.column(index).filter(|column| !column.is_folded()) else {
            return;
        };
        let band = add_rect(
            self.layer(column),
            "named-column",
            self.geometry.band(column),
            5.0,
        );
        set(&band, "data-named", &index.to_string());
        if let Some(words) = words {
            self.write(column, "index named", &shortened(words, LABEL_CHARS_MAX));
        } else if !self.geometry.table.hidden.contains(&Sign::Indexes) {
            self.write(column, "index named", &index.to_string());
        }
    }

    fn number_columns(&mut self) {
        let table = self.geometry.table;
        let folds = || table.columns.iter().filter(|column| column.is_folded());
        for column in folds() {
            let (left, right) = self.geometry.span(column);
            let range = texts::range(*column.indices.start(), *column.indices.end());
            if width(&range, self.size) <= right - left {
                self.write(column, "index", &range);
            }
        }
        let rank = |column: &Column| match (column.kind, *column.indices.start()) {
            (Kind::Fold, _) => None,
            (_, index) if table.of_step.contains(&index) => Some(0),
            (Kind::Words, _) => Some(1),
            // It stands between folds, so nobody can count to it.
            _ if !table.slides(column) => Some(1),
            (_, index) if index == 1 || index.is_multiple_of(NUMBERED_EVERY) => Some(2),
            _ => table.numbers_all.then_some(3),
        };
        for wanted in 0..=3 {
            for column in table.columns.iter().filter(|column| rank(column) == Some(wanted)) {
                self.write(column, "index", &column.indices.start().to_string());
            }
        }
        for column in folds() {
            self.write(column, "index", "\u{2026}");
        }
    }
}

/// One path for all dots, because each element costs time in every frame.
fn empty_slots(layer: &Element, geometry: &Geometry) {
    let has_dot = |column: &&Column| match column.kind {
        Kind::Fold => false,
        _ if geometry.table.is_roomy => true,
        _ => {
            *column.indices.start() > geometry.table.longest
                && column.indices.start().is_multiple_of(NUMBERED_EVERY)
        }
    };
    let mut dots = String::new();
    for row in &geometry.table.rows {
        let y = geometry.row(row.head.node).centre().y;
        for column in geometry.table.columns.iter().filter(has_dot) {
            let (left, right) = geometry.span(column);
            for (command, number) in [('M', f64::midpoint(left, right)), (' ', y)] {
                dots.push(command);
                push_number(&mut dots, number);
            }
            dots.push_str("h0");
        }
    }
    set(&add(layer, "path", "empty-slot"), "d", &dots);
}

fn walls(layer: &Element, geometry: &Geometry) {
    let Rect { left, right, .. } = geometry.grid.area;
    for pair in geometry.table.rows.windows(2) {
        let [above, below] = [&pair[0].head, &pair[1].head];
        if above.island != below.island {
            let y = f64::midpoint(geometry.row(above.node).bottom, geometry.row(below.node).top);
            set_line(
                &add(layer, "line", "wall-line"),
                Point::new(left, y),
                Point::new(right, y),
            );
        }
    }
}
