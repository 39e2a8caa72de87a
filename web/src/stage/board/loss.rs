//! Draws the damage that a card of Break Raft ends in, as the loudest thing on the stage.

use crate::stage::board::Geometry;
use crate::stage::board::remarks::width;
use crate::stage::svg::{add, add_rect, add_text};
use crate::ui::geometry::{Point, Rect};
use raft_lab::modes::focus::Note;
use web_sys::Element;

/// The room between the label and the entries.
const MARGIN: f64 = 16.0;
/// To stay in its row, the label shrinks to this multiple of the board's font.
const FONT_SCALE_MIN: f64 = 1.25;

pub(super) fn draw(layer: &Element, geometry: &Geometry, note: &Note) {
    let group = add(layer, "g", "loss");
    for cell in cells(geometry, note) {
        add_rect(&group, "loss-entry", cell.grown(2.0), 8.0);
    }
    if let Some((label, font)) = label(geometry, note) {
        let Point { x, y } = label.centre();
        add_rect(&group, "loss-label", label, 8.0);
        add_text(&group, "", Point::new(x, y + font * 0.35), font, &note.text);
    }
}

fn cells(geometry: &Geometry, note: &Note) -> impl Iterator<Item = Rect> {
    (note.nodes.iter()).filter_map(|node| geometry.cell(*node, note.index?))
}

/// The label and its font size. It stands beside the harmed logs, or below all logs if they are too long.
pub(super) fn label(geometry: &Geometry, note: &Note) -> Option<(Rect, f64)> {
    let (grid, outlined) = (&geometry.grid, cells(geometry, note).reduce(Rect::and));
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
    let logs = rows().reduce(Rect::and)?;
    let mut near = outlined.unwrap_or(logs).centre();
    // Midway between two harmed rows, there may be an unharmed one.
    if let Some(node) = note.nodes.get(note.nodes.len() / 2) {
        near.y = geometry.row(*node).centre().y;
    }
    let in_the_way = rows().filter(|row| row.top < near.y + half_height && near.y - half_height < row.bottom);
    let left = (in_the_way.chain(outlined)).fold(logs.left, |left, taken| left.max(taken.right)) + MARGIN;
    let fitted = font.min((grid.cells().right - left) / ems);
    let (Point { x, y }, font) = if fitted >= grid.font * FONT_SCALE_MIN {
        (Point::new(left + fitted * ems / 2.0, near.y), fitted)
    } else {
        let x = near.x.max(grid.area.left + half).min(grid.area.right - half);
        (Point::new(x, logs.bottom + MARGIN / 2.0 + half_height), font)
    };
    let (half, half_height) = (font * ems / 2.0, font * 0.72);
    Some((
        Rect::new(x - half, y - half_height, x + half, y + half_height),
        font,
    ))
}
