//! Draws the logs of a strip's panel, with the signs of the board.

use crate::i18n;
use crate::stage::badge::badge;
use crate::stage::board::columns::Kind;
use crate::stage::board::signs::CellSvg;
use crate::stage::board::table::{Cell, Mark, Status};
use crate::stage::layout::count_as_f64;
use crate::stage::node::CROWN_PATH;
use crate::stage::scene::hue;
use crate::stage::svg::{add, add_text, make, move_to, push_number, set, set_flag, set_number};
use crate::ui::geometry::{Point, Rect};
use raft_lab::story::entry::is_no_op;
use raft_lab::strip::logs::{self, Logs};
use raft_lab::strip::{Panel, Strip};
use raft_sim::{EntryView, NodeId, letter, node_name};
use web_sys::Element;

pub(crate) const WIDTH: f64 = 320.0;
/// The left edge of the cells, and the room for labels after them.
const CELLS_LEFT: f64 = 44.0;
const LABELS_WIDTH: f64 = 64.0;
const DISC_X: f64 = 27.0;

struct Sizes {
    /// The room for the indices.
    top: f64,
    row_pitch: f64,
    cell_height: f64,
    column_max: f64,
    gap: f64,
    disc_radius: f64,
}

const WITH_CONTENT: Sizes = Sizes {
    top: 26.0,
    row_pitch: 48.0,
    cell_height: 34.0,
    column_max: 64.0,
    gap: 4.0,
    disc_radius: 12.0,
};
const ONLY_TERMS: Sizes = Sizes {
    top: 16.0,
    row_pitch: 24.0,
    cell_height: 21.0,
    column_max: 30.0,
    gap: 2.0,
    disc_radius: 11.0,
};

const fn sizes(logs: &Logs) -> &'static Sizes {
    if logs.has_only_terms {
        &ONLY_TERMS
    } else {
        &WITH_CONTENT
    }
}

/// The width of each picture. A table is never folded, so one with more columns than figure 7 gets wider pictures.
pub(crate) fn width(strip: &Strip) -> f64 {
    let columns = strip.panels.first().map_or(0, |panel| panel.logs.columns.len());
    let has_long_terms = (strip.answer.as_ref()).is_some_and(|answer| answer.table.highest_term().0 > 99);
    let fitting = if has_long_terms { 8 } else { 12 };
    WIDTH + 22.0 * count_as_f64(columns.saturating_sub(fitting))
}

pub(crate) fn height(logs: &Logs) -> f64 {
    middle_of_row(logs, logs.rows.len()) - sizes(logs).row_pitch / 2.0
}

fn middle_of_row(logs: &Logs, position: usize) -> f64 {
    let sizes = sizes(logs);
    sizes.top + sizes.row_pitch * count_as_f64(position) + sizes.cell_height / 2.0
}

pub(crate) fn draw(panel: &Panel, width: f64) -> Element {
    let (logs, board) = (&panel.logs, make("g", "board strip-logs"));
    let sizes = sizes(logs);
    let slot = ((width - LABELS_WIDTH - CELLS_LEFT) / count_as_f64(logs.columns.len())).min(sizes.column_max);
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
            Point::new(left(column) + (slot - sizes.gap) / 2.0, 10.0),
            11.0,
            &index,
        );
    }
    for (position, row) in logs.rows.iter().enumerate() {
        let (group, middle) = (add(&board, "g", ""), middle_of_row(logs, position));
        draw_node(&group, logs, row, middle);
        let has_other_term = row.term < panel.term || row.term > panel.term && !logs.has_only_terms;
        let other_term = (has_other_term && !row.is_stopped).then(|| i18n::term(row.term));
        let labels: Vec<_> = other_term.iter().chain(&row.labels).collect();
        let end = left(row.cells.last().map_or(0, |cell| cell.column + 1));
        for (line, label) in labels.iter().enumerate() {
            let y = middle + 4.0 + 13.0 * (count_as_f64(line) - count_as_f64(labels.len() - 1) / 2.0);
            add_text(&group, "strip-label", Point::new(end + 2.0, y), 12.5, label);
        }
        for cell in &row.cells {
            let (left, top) = (left(cell.column), middle - sizes.cell_height / 2.0);
            let is_replaced = cell.is_lost
                && row
                    .cells
                    .iter()
                    .any(|new| new.column == cell.column && !new.is_lost);
            let rect = match is_replaced {
                true => Rect::new(left + slot - 41.0, top - 13.0, left + slot, top + 4.0),
                false => Rect::new(left, top, left + slot - sizes.gap, top + sizes.cell_height),
            };
            let shapes = CellSvg::new(&group);
            shapes.draw(&board_cell(cell, logs), rect);
            set_flag(
                &shapes.group,
                "data-no-op",
                !logs.has_only_terms && cell.entry.as_ref().is_some_and(is_no_op),
            );
        }
    }
    let middle = |node: NodeId| {
        logs.rows
            .iter()
            .position(|row| row.node == node)
            .map(|position| middle_of_row(logs, position))
    };
    if let Some((from, to)) = logs.message.and_then(|(from, to)| middle(from).zip(middle(to))) {
        draw_arrow(&board, from, to);
    }
    board
}

fn draw_node(group: &Element, logs: &Logs, row: &logs::Row, middle: f64) {
    let radius = sizes(logs).disc_radius;
    set(group, "data-row", &letter(row.node).to_string());
    set(group, "data-hue", &hue(row.term).to_string());
    set_flag(group, "data-stopped", row.is_stopped);
    set_flag(group, "data-leads", row.leads);
    let disc = add(group, "circle", "row-disc");
    for (name, value) in [("cx", DISC_X), ("cy", middle), ("r", radius)] {
        set_number(&disc, name, value);
    }
    let (name, share) = badge(node_name(row.node));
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
            match logs.has_only_terms {
                true => Point::new(4.0, middle + 4.0),
                false => Point::new(DISC_X, middle - radius - 3.0),
            },
            &mut String::new(),
        );
        let crown = add(&place, "path", "sketch-crown");
        set(&crown, "d", CROWN_PATH);
        set(&crown, "transform", "scale(0.7)");
    } else if let Some(is_granted) = row.votes {
        let mut path = String::from("M2 ");
        push_number(&mut path, middle);
        path += if is_granted {
            "l3 4l5 -8"
        } else {
            "m0 -4l8 8m0 -8l-8 8"
        };
        let sign = add(group, "path", "strip-arrow");
        set(&sign, "d", &path);
        set(&sign, "data-vote", if is_granted { "granted" } else { "refused" });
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
        kind: if logs.has_only_terms { Kind::Term } else { kind },
        mark: (cell.is_followed && !cell.is_lost).then_some(Mark::Followed),
        ..Cell::new(0, term, cell.text.clone(), status)
    }
}
