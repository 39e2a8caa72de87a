//! Draws the logs of a strip's panel, with the signs of the board.

mod layout;
pub(crate) mod view;

pub(crate) use layout::Layout;

use crate::stage::badge::badge;
use crate::stage::board::cell::{Cell, Mark, Status};
use crate::stage::board::columns::Kind;
use crate::stage::board::signs::CellSvg;
use crate::stage::node::CROWN_PATH;
use crate::stage::scene::hue;
use crate::stage::svg::{add, add_rect, add_text, make, move_to, push_number, set, set_flag};
use crate::ui::geometry::{Point, Rect};
use layout::{LABEL_SIZE, NAME_SIZE};
use raft_narration::story::entry::is_no_op;
use raft_narration::strip::Panel;
use raft_narration::strip::logs::{self, Logs};
use raft_sim::{EntryView, NodeId, letter, node_name};
use web_sys::Element;

pub(crate) fn draw(panel: &Panel, layout: &Layout) -> Element {
    let (logs, board) = (&panel.logs, make("g", "board strip-logs"));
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
            Point::new(layout.cell(0, column).centre().x, 10.0),
            10.0,
            &index,
        );
    }
    for (position, row) in logs.rows.iter().enumerate() {
        let group = add(&board, "g", "");
        draw_node(&group, logs, row, layout.disc(position), layout.has_whole_names);
        for (at, label) in layout.labels(panel, position) {
            add_text(&group, "strip-label", at, LABEL_SIZE, &label);
        }
        for cell in &row.cells {
            let shapes = CellSvg::new(&group);
            shapes.draw(&board_cell(cell, logs), layout.area(row, position, cell));
            set_flag(
                &shapes.group,
                "data-no-op",
                !logs.has_only_terms && cell.entry.as_ref().is_some_and(is_no_op),
            );
        }
    }
    let disc = |node: NodeId| Some(layout.disc(logs.rows.iter().position(|row| row.node == node)?));
    if let Some((from, to)) = logs.message.and_then(|(from, to)| disc(from).zip(disc(to))) {
        draw_arrow(&board, from.centre().y, to.centre().y);
    }
    board
}

fn draw_node(group: &Element, logs: &Logs, row: &logs::Row, disc: Rect, has_whole_name: bool) {
    let middle = disc.centre();
    set(group, "data-row", &letter(row.node).to_string());
    set(group, "data-hue", &hue(row.term).to_string());
    set_flag(group, "data-stopped", row.is_stopped);
    set_flag(group, "data-leads", row.leads);
    set_flag(group, "data-outside", !row.is_member);
    add_rect(group, "row-disc", disc, disc.height() / 2.0);
    let (name, size) = match badge(node_name(row.node)) {
        _ if has_whole_name => (row.name(), NAME_SIZE),
        (name, share) => (name, 14.0 * share),
    };
    add_text(
        group,
        "row-name",
        Point::new(middle.x, middle.y + size * 0.36),
        size,
        &name,
    );
    if row.leads {
        let place = add(group, "g", "");
        move_to(
            &place,
            match logs.has_only_terms {
                true => Point::new(8.5, middle.y + 4.0),
                false => Point::new(middle.x, disc.top - 3.0),
            },
            &mut String::new(),
        );
        let crown = add(&place, "path", "sketch-crown");
        set(&crown, "d", CROWN_PATH);
        set(&crown, "transform", "scale(0.55)");
    } else if let Some(is_granted) = row.votes {
        let mut path = String::from("M4 ");
        push_number(&mut path, middle.y);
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
    for (command, y) in [("M12 ", from), ("H1V", to)] {
        path += command;
        push_number(&mut path, y);
    }
    set(
        &add(board, "path", "strip-arrow"),
        "d",
        &(path + "h10m-5 -4l5 4l-5 4"),
    );
}

fn board_cell(cell: &logs::Cell, logs: &Logs) -> Cell {
    // The simulator knows one committed entry for each index, but a harmed run can have a second.
    // What a foreign leader has committed may be just its mistake.
    let is_known_elsewhere = |entry: &EntryView| {
        let cells = logs
            .rows
            .iter()
            .filter(|row| row.leads && row.foreign_name.is_none())
            .flat_map(|row| &row.cells);
        let mut copies = cells
            .filter(|cell| !cell.is_lost)
            .filter_map(|cell| cell.entry.as_ref());
        !entry.committed && copies.any(|copy| copy.id == entry.id && copy.committed)
    };
    let (term, status, kind) = match &cell.entry {
        Some(entry) if cell.is_lost => (entry.id.term.0, Status::Lost, Kind::Words),
        Some(entry) if is_known_elsewhere(entry) => (entry.id.term.0, Status::Committed, Kind::Words),
        Some(entry) => (entry.id.term.0, Status::of(entry), Kind::Words),
        None => (0, Status::Committed, Kind::Fold),
    };
    Cell {
        kind: if logs.has_only_terms { Kind::Term } else { kind },
        spells_term: true,
        mark: (cell.is_followed && !cell.is_lost).then_some(Mark::Followed),
        ..Cell::new(0, term, cell.text.clone(), status)
    }
}
