//! The sizes of the log board. They depend only on its area and the number of rows, so that nothing moves
//! when a log grows. Only given logs have cells that adapt to their length.

use crate::stage::badge::label_beside;
use crate::stage::board::columns::Widths;
use crate::stage::board::large::LARGE_CELLS;
use crate::stage::layout::count_as_f64;
use crate::ui::geometry::Rect;
use raft_sim::given::Table;
use raft_sim::{Cluster, Observed};
use std::ops::Range;

/// The height of a row, with the gap to the next one, if there is enough room.
const ROW_PITCH_MAX: f64 = 54.0;
/// In units of the font size.
const LARGE_ROW_PITCH_MIN: f64 = 2.25;
const LARGE_ROW_PITCH_MAX: f64 = 76.0;
/// A narrower board uses smaller margins and a smaller font.
pub(super) const NARROW_BELOW_WIDTH: f64 = 420.0;
/// The room between the rows of two islands.
const ISLAND_GAP: f64 = 9.0;
/// A board has room for this many tiles, as far as their width allows it.
const TILES_WANTED: u32 = 31;
/// The opening has few entries, also after a click has started the client.
const OPENING_TILES_WANTED: u32 = 15;
const TILE_WIDTH_MIN: u32 = 13;
const TILE_WIDTH_MAX: u32 = 24;
const WORDS_WIDTH_MIN: u32 = 34;
/// Given logs can grow by this many entries before the board folds them.
const NEW_ENTRIES_MAX: usize = 4;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Grid {
    pub(crate) area: Rect,
    /// The upper edge of the first row.
    pub(crate) top: f64,
    /// The left edge of the first column.
    pub(crate) left: f64,
    /// The width of the user's labels, which stand before that column.
    pub(crate) label: f64,
    /// The width of the [side column](Self::side).
    side_width: f64,
    /// The number of columns of a lesson that has room, or of given logs.
    pub(crate) slots: u32,
    /// The width of such a column, with its gap.
    pub(crate) slot: f64,
    /// The font size of headings and remarks.
    pub(crate) font: f64,
    /// True for the few large cells of the opening.
    pub(crate) is_large: bool,
    has_wide_tiles: bool,
    rows: usize,
    rows_height: f64,
}

impl Grid {
    pub(crate) fn new(area: Rect, rows: usize) -> Self {
        Self::with_pitch(area, rows, ROW_PITCH_MAX)
    }

    /// The grid of a lesson, whose rows can be as high as those of the opening.
    pub(crate) fn with_high_rows(area: Rect, rows: usize) -> Self {
        Self::with_pitch(area, rows, LARGE_ROW_PITCH_MAX)
    }

    fn with_pitch(area: Rect, rows: usize, pitch_max: f64) -> Self {
        let narrow = area.width() < NARROW_BELOW_WIDTH;
        // As beside the large sentence of a presentation.
        let is_roomy = area.width() >= 560.0 && area.height() >= Self::height_max(rows) + 30.0;
        let font = match (narrow, is_roomy) {
            (true, _) => 11.0,
            (false, false) => 13.0,
            (false, true) => 16.0,
        };
        let (header, footer) = (font * 1.6, font * 2.9);
        let free = (area.height() - header - footer).max(0.0);
        let rows_height = free.min(pitch_max * count_as_f64(rows));
        let left = area.left + if narrow { 30.0 } else { 42.0 };
        let grid = Self {
            area,
            top: area.top + header + (free - rows_height) / 2.0,
            left,
            side_width: f64::min(if narrow { 46.0 } else { 66.0 }, area.right - left),
            font,
            rows,
            rows_height,
            ..Self::default()
        };
        let min_slot_width = if narrow { 56.0 } else { 66.0 };
        grid.with_slots(whole_pixels(grid.cells().width() / min_slot_width).clamp(3, 12))
    }

    fn with_slots(self, slots: u32) -> Self {
        let slot = self.cells().width() / f64::from(slots);
        Self { slots, slot, ..self }
    }

    /// The area of the entries. All widths of cells follow from it.
    pub(crate) fn cells(&self) -> Rect {
        Rect {
            left: self.left,
            right: self.side().left,
            ..self.rows_area()
        }
    }

    /// The column at the right edge: each node's state, or in *Logs* its button for an election. It may have no width.
    pub(crate) fn side(&self) -> Rect {
        Rect {
            left: self.area.right - self.side_width,
            ..self.rows_area()
        }
    }

    pub(crate) fn has_side(&self) -> bool {
        self.side_width > 0.0
    }

    /// The grid of the opening: a few large cells, a state with both of its keys on one line, and one line below the
    /// rows. It keeps some distance from the network.
    pub(crate) fn large(mut area: Rect, rows: usize) -> Self {
        let is_wide = area.width() >= 560.0;
        area.left += if is_wide { 22.0 } else { 0.0 };
        area.top += 6.0;
        let usual = Self::new(area, rows);
        let font = if is_wide { 16.0 } else { usual.font };
        let header = font * 1.6;
        let free = (area.height() - header - font * 1.7).max(0.0);
        let rows_height = free.min(LARGE_ROW_PITCH_MAX * count_as_f64(rows));
        let grid = Self {
            top: area.top + header + (free - rows_height) / 2.0,
            side_width: (font * 5.2).min(area.right - usual.left),
            font,
            is_large: true,
            rows_height,
            ..usual
        };
        grid.with_slots(LARGE_CELLS)
    }

    /// Returns true if the rows of a [large](Self::large) grid can have two lines of text.
    pub(crate) fn has_room_for_large(area: Rect, rows: usize) -> bool {
        let grid = Self::large(area, rows);
        grid.rows_height >= LARGE_ROW_PITCH_MIN * grid.font * count_as_f64(rows)
    }

    /// The grid of the opening once its large cells have run out.
    pub(crate) fn with_wide_tiles(area: Rect, rows: usize) -> Self {
        Self {
            has_wide_tiles: true,
            ..Self::new(area, rows)
        }
    }

    /// Gives the room of the state to this number of columns.
    pub(crate) fn without_state(mut self, slots: u32) -> Self {
        self.side_width = 0.0;
        self.with_slots(slots.max(3))
    }

    pub(crate) fn is_narrow(&self) -> bool {
        self.area.width() < NARROW_BELOW_WIDTH
    }

    pub(crate) fn widths(&self) -> Widths {
        let room = whole_pixels(self.cells().width());
        let tiles = match self.has_wide_tiles {
            true => OPENING_TILES_WANTED,
            false => TILES_WANTED,
        };
        let tile = (room / tiles).clamp(TILE_WIDTH_MIN, TILE_WIDTH_MAX);
        Widths {
            room,
            tile,
            words: (tile * 5 / 2 + 2).max(WORDS_WIDTH_MIN),
            spelled: whole_pixels(self.slot),
            first_fold: tile * 3,
            fold: tile * 3 / 2,
        }
    }

    /// The widths of a grid [for given logs](Self::for_given). Many of their last entries stand between two folds.
    pub(crate) fn given_widths(&self) -> Widths {
        let tile = whole_pixels(self.slot);
        Widths {
            tile,
            first_fold: tile * 2,
            fold: tile / 2,
            ..self.widths()
        }
    }

    /// The grid for given logs. Their cells are about square, or narrower if the logs need that.
    pub(crate) fn for_given(mut self, cluster: &Cluster, table: &Table, has_elections: bool) -> Self {
        let (mut longest, mut highest, mut has_state) = (0, 1, false);
        for node in cluster.node_ids().filter_map(|node| cluster.node(node)) {
            longest = longest.max(node.status.last.index.0);
            highest = highest.max(longest).max(node.status.last.term.0);
            has_state |= node.value.is_some();
        }
        let (mut entries, mut chars) = (0, 0);
        for (node, row) in table.nodes() {
            entries = entries.max(row.terms.len());
            chars = chars.max(label_beside(table, node).map_or(0, |label| label.chars().count()));
        }
        let longest = usize::try_from(longest).unwrap_or(usize::MAX);
        let wanted = longest.clamp(entries + 1, entries + NEW_ENTRIES_MAX);
        if chars > 0 {
            self.label = (count_as_f64(chars) * self.font * 0.6 + 4.0).min(self.area.width() * 0.14);
            self.left += self.label;
        }
        if has_elections {
            self.side_width = if self.is_narrow() { 74.0 } else { 146.0 };
        } else if !has_state {
            self.side_width = 0.0;
        }
        let room = self.cells().width();
        let square = (self.rows_height / count_as_f64(self.rows.max(1))).max(32.0);
        let readable = 9.0 + 5.0 * f64::from(highest.ilog10().max(1));
        self.slot = (room / count_as_f64(wanted)).min(square).max(readable);
        let slots = whole_pixels(room / self.slot).max(4);
        Self { slots, ..self }
    }

    /// A narrow grid without a state and without the lines below the rows.
    pub(crate) fn bare(area: Rect, rows: usize) -> Self {
        let grid = Self::new(area, rows);
        let top = area.top + grid.font * 1.6;
        Self {
            top,
            side_width: 0.0,
            rows_height: (area.bottom - top).min(ROW_PITCH_MAX * count_as_f64(rows)),
            ..grid
        }
    }

    /// The height that a board below the network asks for.
    pub(crate) fn height_for(rows: usize) -> f64 {
        let pitch = if rows <= 5 { 29.0 } else { 21.0 };
        50.0 + pitch * count_as_f64(rows)
    }

    /// The height from which the rows do not grow.
    pub(crate) fn height_max(rows: usize) -> f64 {
        60.0 + ROW_PITCH_MAX * count_as_f64(rows)
    }

    /// The upper and lower edge of the cells in a row that takes these `lines`. The board has a line for each row, and
    /// `extra_lines` more. `island` of `islands` is the row's group, from 0.
    pub(crate) fn row(
        &self,
        lines: Range<usize>,
        extra_lines: usize,
        island: usize,
        islands: usize,
    ) -> (f64, f64) {
        let island_gap = if self.is_large { self.font } else { ISLAND_GAP };
        let gaps = island_gap * count_as_f64(islands.saturating_sub(1));
        let pitch = (self.rows_height - gaps).max(0.0) / count_as_f64(self.rows.max(1) + extra_lines);
        let edge = |line: usize| self.top + pitch * count_as_f64(line) + island_gap * count_as_f64(island);
        let gap = (pitch * 0.2 - 1.0).clamp(1.0, 9.0);
        (edge(lines.start) + gap / 2.0, edge(lines.end) - gap / 2.0)
    }

    pub(crate) fn rows_area(&self) -> Rect {
        Rect {
            top: self.top,
            bottom: self.top + self.rows_height,
            ..self.area
        }
    }

    /// Returns true if the rows are high enough for a line of text below their cells.
    pub(crate) fn has_room_below_cells(&self) -> bool {
        self.rows_height / count_as_f64(self.rows.max(1)) >= 36.0
    }

    /// The baseline of the first or second line below the rows.
    pub(crate) fn footer(&self, line: u8) -> f64 {
        self.top + self.rows_height + self.font * (1.15 + 1.35 * f64::from(line))
    }
}

#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "pixels")]
pub(super) fn whole_pixels(length: f64) -> u32 {
    (length + 0.001) as u32
}
