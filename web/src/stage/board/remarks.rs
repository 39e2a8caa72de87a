//! Draws the remarks on the log board: the count, and framed entries with their explanation.

use crate::stage::board::Geometry;
use crate::stage::board::cell::Mark;
use crate::stage::board::events::KnownCopies;
use crate::stage::board::signs::{self, DOT_SPACING};
use crate::stage::board::table::RowHeader;
use crate::stage::board::{answers, loss, progress};
use crate::stage::layout::count_as_f64;
use crate::stage::scene::hue;
use crate::stage::svg::{add, add_text, set, set_flag};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use raft_lab::modes::focus::Note;
use raft_lessons::Sign;
use raft_sim::node_name;
use web_sys::Element;

/// The mean width of a character of a remark, relative to the font size.
const CHAR_WIDTH: f64 = 0.56;

pub(super) fn remarks(layer: &Element, geometry: &Geometry, notes: &[Note]) {
    if let Some(note) = notes.iter().find(|note| note.is_loss) {
        return loss::draw(layer, geometry, note);
    }
    let table = geometry.table;
    let mut below: Vec<(String, f64)> = Vec::new();
    below.extend(answers::bracket(layer, geometry).or_else(|| answers::copies(geometry)));
    if let Some(compared) = &table.comparison
        && !table.hidden.contains(&Sign::Comparisons)
    {
        let cells = compared
            .cells
            .iter()
            .filter_map(|(node, index)| geometry.cell(*node, *index));
        let framed = cells
            .inspect(|cell| drop(signs::frame(layer, *cell)))
            .reduce(Rect::and);
        below.extend(framed.map(|framed| (compared.result.clone(), framed.centre().x)));
    }
    let mut taken = Vec::new();
    for note in notes {
        let Some((mut text, x)) = draw_note(layer, geometry, note, &mut taken) else {
            continue;
        };
        // Below the board, a note must say which rows it means, unless all mean the same.
        if notes.iter().any(|other| other.nodes != note.nodes) {
            let names: Vec<_> = note
                .nodes
                .iter()
                .map(|node| node_name(*node).to_string())
                .collect();
            text = format!("{}: {text}", names.join(", "));
        }
        below.push((text, x));
    }
    for row in &table.rows {
        frame_broken(layer, geometry, &row.head);
    }
    let count = table.count.as_ref().filter(|_| below.len() < 2);
    let counts = count.is_some_and(|count| draw_count(layer, geometry, count));
    let mut line = u8::from(counts);
    for (text, x) in below.iter().take(2) {
        add_centred_text(layer, geometry, "verdict", (*x, line), text);
        line += 1;
    }
    if line < 2
        && let Some(text) = key(geometry)
    {
        // On a phone, a long caption reaches into the second line.
        let line = if geometry.grid.is_narrow() { line } else { 1 };
        add_centred_text(layer, geometry, "remark", (0.0, line), &text);
    }
}

/// Frames the entry of a row that violates an invariant, or the place where it is missing.
pub(super) fn frame_broken(layer: &Element, geometry: &Geometry, head: &RowHeader) {
    if let Some(cell) = head.broken.and_then(|index| geometry.cell(head.node, index)) {
        set_flag(&signs::frame(layer, cell), "data-broken", true);
    }
}

/// Names a sign of the rows if there is no room to name it in the row.
fn key(geometry: &Geometry) -> Option<String> {
    let heads = || geometry.table.rows.iter().map(|row| &row.head);
    if geometry.table.count_marked(Mark::Doomed) > 0 {
        return Some(answers::DOOMED_KEY.into());
    }
    if geometry.table.count_marked(Mark::Unsafe) > 0 {
        return Some(texts::UNSAFE_KEY.into());
    }
    if heads().any(|head| head.confirmed > head.durable) {
        return Some(texts::LYING_DISK.into());
    }
    if progress::needs_key(geometry) {
        return Some(geometry.table.progress_signs.key().into());
    }
    let is_unnamed = |compacted| compacted == 0 || geometry.is_folded_with_next(compacted);
    let mut snapshots = heads().map(|head| head.snapshot);
    match snapshots.find(|(snapshot, compacted)| *snapshot > 0 && is_unnamed(*compacted)) {
        Some((upto, _)) => Some(texts::snapshot_key(&texts::range(1, upto))),
        None if geometry.table.disks => Some(format!("\u{2014} {}", texts::DISK)),
        None => geometry.table.has_only_terms.then(|| texts::TERMS_KEY.into()),
    }
}

/// Frames the entries of a note. Writes its text next to them, or returns it if the row has no room.
fn draw_note(
    layer: &Element,
    geometry: &Geometry,
    note: &Note,
    taken: &mut Vec<Rect>,
) -> Option<(String, f64)> {
    let cell = |node| match note.index {
        Some(index) => geometry.cell(node, index),
        None => Some(geometry.filled(node)),
    };
    let cells = note.nodes.iter().filter_map(|node| cell(*node));
    let framed = cells
        .inspect(|cell| drop(signs::frame(layer, *cell)))
        .reduce(Rect::and);
    let Some(framed) = framed else {
        return Some((note.text.clone(), geometry.grid.area.centre().x));
    };
    let font = geometry.grid.font + 1.0;
    let beside = note.nodes.iter().filter_map(|node| {
        let row = geometry.row(*node);
        // Beside a later cell, the text would seem to be about that one.
        (geometry.filled(*node).right <= framed.right).then_some(())?;
        let left = framed.right + 12.0;
        let room = Rect::new(left, row.top, left + width(&note.text, font), row.bottom);
        (room.right <= geometry.grid.cells().right && !taken.iter().any(|other| other.overlaps(room)))
            .then_some(room)
    });
    let off_centre = |room: &Rect| (room.centre().y - framed.centre().y).abs();
    let Some(room) = beside.min_by(|a, b| off_centre(a).total_cmp(&off_centre(b))) else {
        return Some((note.text.clone(), framed.centre().x));
    };
    let at = Point::new(room.left, room.centre().y + font * 0.36);
    add_text(layer, "verdict", at, font, &note.text);
    taken.push(room);
    None
}

/// Draws the dots under the counted entry, with their text on the side that has more room. Returns false if
/// the entry has no column.
fn draw_count(layer: &Element, geometry: &Geometry, count: &KnownCopies) -> bool {
    let Some(column) = geometry.column(count.counted.entry) else {
        return false;
    };
    let (grid, (left, right)) = (&geometry.grid, geometry.span(column));
    let (x, y) = (f64::midpoint(left, right), grid.footer(0));
    let group = add(layer, "g", "count");
    set(&group, "data-hue", &hue(count.term).to_string());
    let (stored, needed) = (count.counted.stored, count.counted.needed);
    let step = DOT_SPACING * grid.font / 13.0;
    signs::dots(
        &group,
        Point::new(x, y - grid.font * 0.36),
        (stored, needed),
        step,
    );
    let (half, wide) = (
        step * count_as_f64(needed) / 2.0 + 5.0,
        width(&count.text, grid.font),
    );
    let (after, before) = (grid.area.right - x - half, x - half - grid.area.left);
    let size = grid.font * (after.max(before) / wide).min(1.0);
    if after >= wide || after >= before {
        add_text(&group, "remark", Point::new(x + half, y), size, &count.text);
    } else {
        let text = add_text(&group, "remark", Point::new(x - half, y), size, &count.text);
        set(&text, "text-anchor", "end");
    }
    true
}

/// Writes a line below the rows, as near to `x` as it fits.
fn add_centred_text(layer: &Element, geometry: &Geometry, class: &str, (x, line): (f64, u8), text: &str) {
    let grid = &geometry.grid;
    let size = grid.font * (grid.area.width() / width(text, grid.font)).min(1.0);
    let half = width(text, size) / 2.0;
    let x = x.max(grid.area.left + half).min(grid.area.right - half);
    // Clear of the last row's `matchIndex` and `nextIndex`, and of the bracket.
    let is_taken = geometry.table.shows_progress() || geometry.table.answers.safe.is_some();
    let lower = if is_taken { 4.0 } else { 0.0 };
    let text = add_text(layer, class, Point::new(x, grid.footer(line) + lower), size, text);
    set(&text, "text-anchor", "middle");
}

pub(super) fn width(text: &str, font: f64) -> f64 {
    count_as_f64(text.chars().take(200).count().max(1)) * font * CHAR_WIDTH
}
