//! Draws the damage that a card of Break Raft ends in, as the loudest thing on the stage.

use crate::stage::board::Geometry;
use crate::stage::board::remarks::width;
use crate::stage::svg::{add, add_rect, add_text};
use crate::ui::geometry::{Point, Rect};
use raft_lab::modes::focus::Note;
use web_sys::Element;

/// The room between the label and the entries.
const MARGIN: f64 = 16.0;

/// Outlines the entries of the note. Its label stands beside the logs, or below them if they are too long.
pub(super) fn draw(layer: &Element, geometry: &Geometry, note: &Note) {
    let (grid, group) = (&geometry.grid, add(layer, "g", "loss"));
    let cells = (note.nodes.iter()).filter_map(|node| geometry.cell(*node, note.index?));
    let outlined = cells
        .inspect(|cell| drop(add_rect(&group, "loss-entry", cell.grown(2.0), 8.0)))
        .reduce(Rect::and);
    let ems = width(&note.text, 1.0) + 1.0;
    let font = (grid.font * 2.0).min(grid.area.width() / ems);
    let (half, half_height) = (font * ems / 2.0, font * 0.72);
    let rows = || {
        geometry
            .table
            .rows
            .iter()
            .map(|row| geometry.filled(row.head.node))
    };
    let Some(logs) = rows().reduce(Rect::and) else {
        return;
    };
    let near = outlined.unwrap_or(logs).centre();
    let in_the_way = rows().filter(|row| row.top < near.y + half_height && near.y - half_height < row.bottom);
    let left = (in_the_way.chain(outlined)).fold(logs.left, |left, taken| left.max(taken.right)) + MARGIN;
    let centre = if left + 2.0 * half <= grid.state {
        Point::new(left + half, near.y)
    } else {
        let x = near.x.max(grid.area.left + half).min(grid.area.right - half);
        Point::new(x, logs.bottom + MARGIN / 2.0 + half_height)
    };
    let Point { x, y } = centre;
    let label = Rect::new(x - half, y - half_height, x + half, y + half_height);
    add_rect(&group, "loss-label", label, 8.0);
    add_text(&group, "", Point::new(x, y + font * 0.35), font, &note.text);
}
