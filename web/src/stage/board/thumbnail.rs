//! A small log board that does not change and takes no input, for a card.

use crate::stage::board::columns::Widths;
use crate::stage::board::grid::Grid;
use crate::stage::board::signs::CellSvg;
use crate::stage::board::table::{Row, Table, Viewport};
use crate::stage::board::{Geometry, headings, remarks, row};
use crate::stage::scene::{DisplayOptions, Motion, Scene};
use crate::stage::svg::{add, make, set};
use crate::ui::geometry::Rect;
use raft_lab::modes::focus::Focus;
use raft_sim::{Cluster, Micros};
use web_sys::Element;

/// Short logs get larger cells, down to this room.
const ROOM_MIN: u32 = 150;
/// The board scales them to its area.
const WIDTHS: Widths = Widths {
    room: 230,
    tile: 20,
    words: 46,
    spelled: 46,
    first_fold: 30,
    fold: 20,
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Thumbnail {
    table: Table,
}

impl Thumbnail {
    /// The logs of a cluster.
    pub(crate) fn of(cluster: &Cluster) -> Self {
        let (motion, fade) = (Motion::Stepped, Micros(1));
        let scene = Scene::at(cluster, DisplayOptions { motion, fade });
        let table_for = |room| {
            let viewport = Viewport {
                widths: Widths { room, ..WIDTHS },
                ..Viewport::default()
            };
            Table::of(cluster, &scene, &Focus::default(), viewport)
        };
        let used = table_for(WIDTHS.room)
            .used_columns()
            .last()
            .map_or(0, |last| last.offset + last.width);
        let mut table = table_for((used + WIDTHS.tile).clamp(ROOM_MIN, WIDTHS.room));
        table.numbers_all = true;
        Self { table }
    }

    pub(crate) fn rows(&self) -> &[Row] {
        &self.table.rows
    }

    pub(crate) fn draw(&self, area: Rect) -> Element {
        let grid = Grid::bare(area, self.rows().len());
        let (table, board) = (&self.table, make("g", "board"));
        let geometry = Geometry { grid, table };
        headings::draw(&board, &geometry);
        for Row { head, cells } in self.rows() {
            let group = add(&board, "g", "");
            set(&group, "data-row", &head.name.to_string());
            row::draw_head(&group, &add(&group, "g", ""), head, &geometry);
            for cell in cells {
                if let Some(rect) = geometry.area(head.node, cell) {
                    CellSvg::new(&group).draw(cell, rect);
                }
            }
            remarks::frame_broken(&group, &geometry, head);
        }
        board
    }
}
