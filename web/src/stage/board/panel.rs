//! Draws the logs of a strip's panel, with the signs of the board.

use crate::i18n;
use crate::stage::board::columns::Kind;
use crate::stage::board::signs::CellSvg;
use crate::stage::board::table::{Cell, Mark, Status};
use crate::stage::layout::count_as_f64;
use crate::stage::node::CROWN_PATH;
use crate::stage::scene::hue;
use crate::stage::svg::{add, add_text, make, move_to, push_number, set, set_flag, set_number};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use raft_lab::story::entry::is_no_op;
use raft_lab::strip::Panel;
use raft_lab::strip::logs::{self, Logs};
use raft_sim::{EntryView, NodeId, letter};
use web_sys::Element;

pub(crate) const WIDTH: f64 = 320.0;
/// The left edges of the cells, and of the labels after them.
const CELLS_LEFT: f64 = 44.0;
const LABELS_LEFT: f64 = 256.0;
const DISC_X: f64 = 27.0;
const DISC_RADIUS: f64 = 12.0;
const COLUMN_WIDTH_MAX: f64 = 64.0;
/// The room for the indices.
const TOP: f64 = 26.0;
const ROW_PITCH: f64 = 48.0;
const CELL_HEIGHT: f64 = 34.0;

pub(crate) fn height(logs: &Logs) -> f64 {
    TOP + ROW_PITCH * count_as_f64(logs.rows.len()) - 8.0
}

fn middle_of_row(position: usize) -> f64 {
    TOP + ROW_PITCH * count_as_f64(position) + CELL_HEIGHT / 2.0
}

pub(crate) fn draw(panel: &Panel) -> Element {
    let (logs, board) = (&panel.logs, make("g", "board strip-logs"));
    let slot = ((LABELS_LEFT - CELLS_LEFT) / count_as_f64(logs.columns.len())).min(COLUMN_WIDTH_MAX);
    let left = |column: usize| CELLS_LEFT + slot * count_as_f64(column);
    let has_entries = logs.rows.iter().any(|row| !row.cells.is_empty());
    for (column, (first, last)) in logs.columns.iter().enumerate().filter(|_| has_entries) {
        let index = if first == last {
            first.to_string()
        } else {
            "\u{2026}".to_owned()
        };
        add_text(
            &board,
            "index",
            Point::new(left(column) + slot / 2.0 - 2.0, 10.0),
            11.0,
            &index,
        );
    }
    for (position, row) in logs.rows.iter().enumerate() {
        let (group, middle) = (add(&board, "g", ""), middle_of_row(position));
        draw_node(&group, row, middle);
        let other_term = (row.term != panel.term && !row.is_stopped).then(|| i18n::term(row.term));
        let labels: Vec<_> = other_term.iter().chain(&row.labels).collect();
        let end = left(row.cells.last().map_or(0, |cell| cell.column + 1));
        for (line, label) in labels.iter().enumerate() {
            let y = middle + 4.0 + 13.0 * (count_as_f64(line) - count_as_f64(labels.len() - 1) / 2.0);
            add_text(&group, "strip-label", Point::new(end + 2.0, y), 12.5, label);
        }
        for cell in &row.cells {
            let (left, top) = (left(cell.column), middle - CELL_HEIGHT / 2.0);
            let is_replaced = cell.is_lost
                && row
                    .cells
                    .iter()
                    .any(|new| new.column == cell.column && !new.is_lost);
            let rect = match is_replaced {
                true => Rect::new(left + slot - 41.0, top - 13.0, left + slot, top + 4.0),
                false => Rect::new(left, top, left + slot - 4.0, top + CELL_HEIGHT),
            };
            let shapes = CellSvg::new(&group);
            shapes.draw(&board_cell(cell, logs), rect);
            set_flag(
                &shapes.group,
                "data-no-op",
                cell.entry.as_ref().is_some_and(is_no_op),
            );
        }
    }
    let middle = |node: NodeId| {
        logs.rows
            .iter()
            .position(|row| row.node == node)
            .map(middle_of_row)
    };
    if let Some((from, to)) = logs.message.and_then(|(from, to)| middle(from).zip(middle(to))) {
        draw_arrow(&board, from, to);
    }
    board
}

fn draw_node(group: &Element, row: &logs::Row, middle: f64) {
    set(group, "data-row", &letter(row.node).to_string());
    set(group, "data-hue", &hue(row.term).to_string());
    set_flag(group, "data-stopped", row.is_stopped);
    set_flag(group, "data-leads", row.leads);
    let disc = add(group, "circle", "row-disc");
    for (name, value) in [("cx", DISC_X), ("cy", middle), ("r", DISC_RADIUS)] {
        set_number(&disc, name, value);
    }
    let (name, share) = texts::badge(letter(row.node));
    add_text(
        group,
        "row-name",
        Point::new(DISC_X, middle + 5.0 * share),
        14.0 * share,
        &name,
    );
    if row.leads {
        let place = add(group, "g", "");
        move_to(
            &place,
            Point::new(DISC_X, middle - DISC_RADIUS - 3.0),
            &mut String::new(),
        );
        let crown = add(&place, "path", "sketch-crown");
        set(&crown, "d", CROWN_PATH);
        set(&crown, "transform", "scale(0.7)");
    }
}

/// An arrow from one disc to another, through the left margin.
fn draw_arrow(board: &Element, from: f64, to: f64) {
    let mut path = String::new();
    for (command, y) in [("M14 ", from), ("H2V", to)] {
        path += command;
        push_number(&mut path, y);
    }
    set(
        &add(board, "path", "strip-arrow"),
        "d",
        &(path + "h11m-5 -4l5 4l-5 4"),
    );
}

fn board_cell(cell: &logs::Cell, logs: &Logs) -> Cell {
    // The simulator knows one committed entry for each index, but a harmed run can have a second.
    let is_known_elsewhere = |entry: &EntryView| {
        let cells = logs
            .rows
            .iter()
            .filter(|row| row.leads)
            .flat_map(|row| &row.cells);
        let mut copies = cells
            .filter(|cell| !cell.is_lost)
            .filter_map(|cell| cell.entry.as_ref());
        !entry.committed && copies.any(|copy| copy.id == entry.id && copy.committed)
    };
    let (term, status, kind) = match &cell.entry {
        Some(entry) if cell.is_lost => (entry.id.term.0, Status::Lost, Kind::Entry),
        Some(entry) if is_known_elsewhere(entry) => (entry.id.term.0, Status::Committed, Kind::Entry),
        Some(entry) => (entry.id.term.0, Status::of(entry), Kind::Entry),
        None => (0, Status::Committed, Kind::Earlier),
    };
    Cell {
        kind,
        mark: (cell.is_followed && !cell.is_lost).then_some(Mark::Followed),
        ..Cell::new(0, term, cell.text.clone(), status)
    }
}
