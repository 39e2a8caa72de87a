//! The positions of a table's cells on the board.

use crate::stage::board::cell::{Cell, Content, Status};
use crate::stage::board::columns::Column;
use crate::stage::board::grid::{Grid, NARROW_BELOW_WIDTH};
use crate::stage::board::table::{self, Table};
use crate::ui::geometry::Rect;
use raft_sim::NodeId;

/// Half the gap between two wide cells of a row, and between tiles.
const HALF_CELL_GAP: f64 = 2.5;
const HALF_TILE_GAP: f64 = 1.5;
/// The height that a row gives to the leader's view of it.
const PROGRESS_LINE_HEIGHT: f64 = 10.0;
/// The height of the disk's line, which lies between the cells and the leader's view.
const DISK_LINE_HEIGHT: f64 = 4.0;
/// The part of a fold's column for the entries before those of a log, or after them.
const MISSING_SHARE: f64 = 0.35;
/// The part of a row's height that an entry keeps while the one that it has replaced is shown.
const REPLACEMENT_SHARE: f64 = 0.52;
/// Half the gap between these two, and how far they reach beyond a row of one line.
const HALF_STACK_GAP: f64 = 1.0;
const STACK_OVERHANG: f64 = 1.0;

pub(super) struct Geometry<'a> {
    pub(super) grid: Grid,
    pub(super) table: &'a Table,
}

impl Geometry<'_> {
    pub(super) fn half_gap(&self) -> f64 {
        if self.grid.is_large {
            (self.grid.slot * 0.03).max(HALF_CELL_GAP)
        } else if self.table.is_roomy {
            HALF_CELL_GAP.min(self.grid.slot * 0.08)
        } else {
            HALF_TILE_GAP
        }
    }

    /// About 1, except for a thumbnail.
    fn scale(&self) -> f64 {
        self.grid.cells().width() / f64::from(self.table.widths.room.max(1))
    }

    /// The left and right edge of a column's cells.
    pub(super) fn span(&self, column: &Column) -> (f64, f64) {
        let x = |offset: u32| self.grid.left + f64::from(offset) * self.scale();
        (
            x(column.offset) + self.half_gap(),
            x(column.offset + column.width) - self.half_gap(),
        )
    }

    pub(super) fn column(&self, index: u64) -> Option<&Column> {
        let columns = &self.table.columns;
        let column = columns.get(columns.partition_point(|column| *column.indices.end() < index))?;
        column.indices.contains(&index).then_some(column)
    }

    /// The area behind a column, with its heading.
    pub(super) fn band(&self, column: &Column) -> Rect {
        let (left, right) = self.span(column);
        let rows = self.grid.rows_area();
        let margin = self.half_gap() + 1.0;
        Rect::new(
            left - margin,
            rows.top - self.grid.font * 1.5,
            right + margin,
            rows.bottom + 2.0,
        )
    }

    /// In a lesson with low rows or on a phone, a replaced entry gets a line of its own. Elsewhere, the rows must stand still.
    pub(super) fn has_two_lines(&self, row: &table::Row) -> bool {
        let is_lesson = self.table.is_roomy && !self.table.has_only_terms && !self.grid.is_large;
        let is_tight = !self.grid.has_room_below_cells() || self.grid.area.width() < NARROW_BELOW_WIDTH;
        is_lesson && is_tight && !row.head.replaced.is_empty()
    }

    /// The area of all cells of a node's row.
    pub(super) fn row(&self, node: NodeId) -> Rect {
        let rows = &self.table.rows;
        let at = rows.iter().position(|row| row.head.node == node).unwrap_or(0);
        let island = |row: Option<&table::Row>| row.map_or(0, |row| row.head.island);
        let extra_lines = |end: usize| {
            rows.iter()
                .take(end)
                .filter(|row| self.has_two_lines(row))
                .count()
        };
        let lines = at + extra_lines(at)..at + 1 + extra_lines(at + 1);
        let all_extra_lines = extra_lines(rows.len());
        let own_island = island(rows.get(at));
        let islands = island(rows.last()) + 1;
        let (top, bottom) = self.grid.row(lines, all_extra_lines, own_island, islands);
        let bottom = bottom - self.progress_height().unwrap_or(0.0);
        Rect::new(
            self.grid.left + self.half_gap(),
            top,
            self.grid.cells().right - self.half_gap(),
            bottom,
        )
    }

    /// The height below a row's cells that ends with the leader's view. `None` if that has no line of its own.
    pub(super) fn progress_height(&self) -> Option<f64> {
        let disk = if self.table.disks { DISK_LINE_HEIGHT } else { 0.0 };
        let has_line = self.table.shows_progress() && self.grid.has_room_below_cells();
        has_line.then_some(PROGRESS_LINE_HEIGHT + disk)
    }

    /// The part of a node's row that has entries, or the first cell of an empty row.
    pub(super) fn filled(&self, node: NodeId) -> Rect {
        let row = self.table.rows.iter().find(|row| row.head.node == node);
        let last = row.map_or(0, |row| {
            row.cells.last().map_or(row.head.snapshot.0, |cell| cell.index)
        });
        Rect {
            right: self.right_edge(last.max(1)),
            ..self.row(node)
        }
    }

    pub(super) fn cell(&self, node: NodeId, index: u64) -> Option<Rect> {
        let (left, right) = self.span(self.column(index)?);
        Some(Rect {
            left,
            right,
            ..self.row(node)
        })
    }

    pub(super) fn area(&self, node: NodeId, cell: &Cell) -> Option<Rect> {
        Some(self.area_in(self.column(cell.index)?, node, cell))
    }

    /// An entry fills its column, because a log has no holes. One that was just replaced lies below its replacement, at
    /// the same index. A fold leaves room for what its log lacks.
    pub(super) fn area_in(&self, column: &Column, node: NodeId, cell: &Cell) -> Rect {
        let (left, right) = self.span(column);
        let mut area = Rect {
            left,
            right,
            ..self.row(node)
        };
        if let Content::Fold(fold) = &cell.content {
            let missing = area.width() * MISSING_SHARE;
            area.left += if fold.from > *column.indices.start() {
                missing
            } else {
                0.0
            };
            area.right -= if fold.upto() < *column.indices.end() {
                missing
            } else {
                0.0
            };
        } else if cell.shares_column {
            let border = area.top + area.height() * REPLACEMENT_SHARE;
            let has_room =
                (self.table.rows.iter()).any(|row| row.head.node == node && self.has_two_lines(row));
            let overhang = if has_room { 0.0 } else { STACK_OVERHANG };
            if cell.status == Status::Lost {
                area.top = border + HALF_STACK_GAP;
                area.bottom += overhang;
            } else {
                area.top -= overhang;
                area.bottom = border - HALF_STACK_GAP;
            }
        }
        area
    }

    /// The right edge of the entries up to an index.
    pub(super) fn right_edge(&self, index: u64) -> f64 {
        let last = self
            .table
            .columns
            .iter()
            .rfind(|column| *column.indices.start() <= index);
        last.map_or(self.grid.left, |column| self.span(column).1)
    }

    /// If an index shares a fold with the next one, returns where the stripes begin in a log that starts after it.
    pub(super) fn start_of_fold(&self, index: u64) -> Option<f64> {
        let (left, right) = self.span(self.column(index).filter(|_| self.is_folded_with_next(index))?);
        Some(left + (right - left) * MISSING_SHARE - 1.0)
    }

    /// Returns true if an index shares a fold with the next one.
    pub(super) fn is_folded_with_next(&self, index: u64) -> bool {
        self.column(index)
            .is_some_and(|column| column.indices.contains(&(index + 1)))
    }
}
