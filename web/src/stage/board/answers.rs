//! Draws the answers to the questions about given logs.

use crate::i18n::Text;
use crate::stage::board::Geometry;
use crate::stage::board::cell::Mark;
use crate::stage::board::remarks::width;
use crate::stage::board::table::Table;
use crate::stage::svg::{add, add_rect, add_text, push_number, set, set_flag};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use raft_sim::letter;
use web_sys::Element;

pub(super) const DOOMED: Text = Text::new(
    "no future leader can have it: show how it is lost",
    "kein künftiger Leader kann ihn haben: zeigen, wie er verloren geht",
);
pub(super) const DOOMED_KEY: Text = Text::new(
    "hollow: not safe; crossed out: cannot survive",
    "hohl: nicht sicher; durchkreuzt: ohne Chance",
);

/// Sets the attributes from which tests read the answers.
pub(super) fn publish(board: &Element, table: &Table) {
    let winners = table.answers.candidates.as_ref().map(|candidates| {
        let winners = candidates.iter().filter(|candidate| candidate.can_win);
        winners.map(|winner| letter(winner.node).to_string()).collect()
    });
    let safe = table.answers.safe.as_ref().map(|safe| safe.len().to_string());
    for (name, value) in [("data-can-win", winners), ("data-safe", safe)] {
        match value {
            Some(value) => set(board, name, &value),
            None => set_flag(board, name, false),
        }
    }
}

/// Draws a button with the result of its election after the row of each running node.
pub(super) fn elections(layer: &Element, geometry: &Geometry) {
    let (grid, table) = (&geometry.grid, geometry.table);
    let Some(candidates) = &table.answers.candidates else {
        return;
    };
    for head in table.rows.iter().map(|row| &row.head) {
        let band = geometry.row(head.node);
        let (y, half) = (band.centre().y, (band.height() / 2.0).min(16.0));
        let button = Rect::new(
            grid.side().left + grid.font * 0.4,
            y - half,
            grid.side().right,
            y + half,
        );
        let group = add(layer, "g", "election");
        let mut text = texts::STOPPED.into();
        if let Some(candidate) = candidates.iter().find(|candidate| candidate.node == head.node) {
            let [long, short] = texts::election(candidate.can_win, candidate.votes.len());
            set(&group, "data-election", &letter(head.node).to_string());
            set(&group, "role", "button");
            set(&group, "tabindex", "0");
            set(&group, "aria-label", &texts::play_election(head.name, &long));
            set_flag(&group, "data-wins", candidate.can_win);
            add_rect(&group, "", button, half);
            text = if grid.is_narrow() { short } else { long };
        }
        let fitting = button.width() * 0.92 / width(&text, 1.0);
        let font = grid.font.min(half * 1.6).min(fitting).min(13.0);
        add_text(
            &group,
            "",
            Point::new(button.centre().x, y + font * 0.36),
            font,
            &text,
        );
    }
}

/// Draws the bracket under the safe entries. Returns its text, and the middle of that.
pub(super) fn bracket(layer: &Element, geometry: &Geometry) -> Option<(String, f64)> {
    let last = geometry.table.answers.safe.as_ref()?.len() as u64;
    let (left, right) = (
        geometry.grid.left + geometry.half_gap(),
        geometry.right_edge(last),
    );
    if last > 0 {
        let (mut path, top) = (String::new(), geometry.grid.rows_area().bottom + 1.0);
        for (command, value) in [('M', left), (' ', top), ('v', 4.0), ('H', right), ('V', top)] {
            path.push(command);
            push_number(&mut path, value);
        }
        set(&add(layer, "path", "bracket"), "d", &path);
    }
    Some((texts::safe(last), f64::midpoint(left, right)))
}

/// The column of the entry whose loss is being played.
pub(super) fn followed_column(geometry: &Geometry) -> Option<Rect> {
    Some(geometry.band(geometry.column(geometry.table.followed?.index.0)?))
}

/// The text that counts the copies of that entry, and its middle.
pub(super) fn copies(geometry: &Geometry) -> Option<(String, f64)> {
    let (entry, copies) = (
        geometry.table.followed?,
        geometry.table.count_marked(Mark::Followed),
    );
    let text = texts::copies_left(entry.index.0, entry.term.0, copies);
    Some((text, followed_column(geometry)?.centre().x))
}
