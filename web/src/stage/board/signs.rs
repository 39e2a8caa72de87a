//! Draws the single signs of the log board: a cell, a snapshot, a frame and the dots of a count.

use crate::i18n;
use crate::stage::board::cell::{Cell, Content, Mark, Status};
use crate::stage::board::columns::Kind;
use crate::stage::board::remarks::width;
use crate::stage::layout::count_as_f64;
use crate::stage::scene::hue;
use crate::stage::svg::{
    add, add_rect, add_text, push_number, set, set_flag, set_line, set_number, set_rect,
};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect, Size};
use raft_narration::format::shortened;
use web_sys::Element;

/// The width of a character of the monospaced font, relative to the font size.
const CHAR_WIDTH: f64 = 0.6;
const FONT_SIZE_MIN: f64 = 8.0;
/// A command that does not fit at this font size loses the end of its key.
const READABLE_FONT_SIZE: f64 = 10.0;
/// From this height, a cell has one line for the command and one for the term.
const TWO_LINES_MIN_HEIGHT: f64 = 19.0;
/// The same for a replaced entry and its replacement. In less, the strike would make two lines unreadable.
const STACKED_TWO_LINES_MIN_HEIGHT: f64 = 26.0;
/// In a cell that is wider and higher than this, the texts grow with it.
const LARGE_CELL_FROM: Size = Size::new(85.0, 42.0);
/// The distance between the centres of two dots.
pub(crate) const DOT_SPACING: f64 = 14.0;

/// Adds a line of monospaced text that is at most `room` wide.
pub(crate) fn add_fitted_text(
    parent: &Element,
    class: &str,
    at: Point,
    (font, room): (f64, f64),
    text: &str,
) {
    let (size, text) = fit(text, font, room);
    add_text(parent, class, Point::new(at.x, at.y + size * 0.36), size, &text);
}

/// Returns the font size and the text that fit. A long text gets a smaller font, and is then cut.
fn fit(text: &str, font: f64, room: f64) -> (f64, String) {
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "pixels")]
    let max_chars = |size: f64| (room / size / CHAR_WIDTH + 0.01) as usize;
    let is_cut = text.chars().nth(max_chars(FONT_SIZE_MIN.min(font))).is_some();
    let text = if is_cut { short_configuration(text) } else { text };
    let text = with_short_key(text, max_chars(READABLE_FONT_SIZE.min(font)));
    let chars = count_as_f64(text.chars().take(64).count().max(1));
    let size = (room / chars / CHAR_WIDTH).clamp(FONT_SIZE_MIN.min(font), font);
    (size, shortened(&text, max_chars(size).max(2)))
}

/// Shortens `+D learns` to `+D`, and `ABC→ABCD` to `→ABCD`. Cutting off the end would name the wrong voters.
fn short_configuration(text: &str) -> &str {
    match (text.find(' '), text.find('\u{2192}')) {
        (Some(space), _) if text.starts_with('+') => &text[..space],
        (_, Some(arrow)) if !text.contains(':') => &text[arrow..],
        _ => text,
    }
}

/// Shortens the key of a command such as `temperature=21` or `count+2`, so that its value stays visible.
fn with_short_key(text: &str, max_chars: usize) -> String {
    // A key may end in digits and hyphens too.
    let words = text.trim_end_matches(|c: char| c.is_ascii_digit() || "+-:\u{2192}".contains(c));
    let end = &text[words.len()..];
    let operator = end.find(':').or_else(|| end.rfind(['+', '-']));
    let Some(operator) = text.find('=').or(operator.map(|at| words.len() + at)) else {
        return text.to_owned();
    };
    let (key, value) = text.split_at(operator);
    shortened(
        key,
        max_chars
            .saturating_sub(value.chars().count())
            .max(max_chars / 3)
            .max(2),
    ) + value
}

/// The second line of a cell, in the longest wording that fits. Cutting it would take the term's number away.
fn term_line(cell: &Cell, room: f64) -> String {
    let spelled = i18n::term(cell.term);
    let number = cell.term.to_string();
    let longer = match cell.serial {
        Some(serial) => vec![format!("#{serial} {spelled}"), format!("#{serial} t{number}")],
        None if cell.spells_term && cell.kind == Kind::Words => vec![spelled],
        None => Vec::new(),
    };
    let fits = |text: &String| count_as_f64(text.len()) * FONT_SIZE_MIN * CHAR_WIDTH <= room;
    longer.into_iter().find(fits).unwrap_or(number)
}

/// The factor by which the width of a cell lets its texts grow.
fn width_scale(cell: Rect) -> f64 {
    (cell.width() / LARGE_CELL_FROM.width).max(1.0)
}

/// A cell of the board. Its elements stay while its status changes, so that CSS can animate the commit.
pub(crate) struct CellSvg {
    pub(crate) group: Element,
    body: Element,
}

impl CellSvg {
    pub(crate) fn new(parent: &Element) -> Self {
        let group = add(parent, "g", "entry");
        Self {
            body: add(&group, "rect", "entry-body"),
            group,
        }
    }

    pub(crate) fn set_status(&self, cell: &Cell) {
        set(&self.group, "data-status", cell.status.name());
        set_flag(&self.group, "data-hovers", cell.unflushed);
        set_flag(&self.group, "data-lasts", cell.mark == Some(Mark::Safe));
        set_flag(
            &self.group,
            "data-unsafe",
            matches!(cell.mark, Some(Mark::Unsafe | Mark::Doomed)),
        );
        set_flag(&self.group, "data-doomed", cell.mark == Some(Mark::Doomed));
        set_flag(&self.group, "data-followed", cell.mark == Some(Mark::Followed));
    }

    /// Draws everything but the texts.
    fn draw_body(&self, cell: &Cell, rect: Rect) {
        let group = &self.group;
        self.set_status(cell);
        set(group, "data-hue", &hue(cell.term).to_string());
        set_flag(group, "data-fold", cell.kind == Kind::Fold);
        set_flag(group, "data-tile", cell.kind == Kind::Tile);
        set_flag(group, "data-stacked", cell.shares_column);
        set_flag(group, "data-only-term", cell.kind == Kind::Term);
        set_rect(
            &self.body,
            rect,
            (rect.height() * 0.14).min(rect.width() * 0.25).min(5.0),
        );
        while let Some(old) = self.body.next_sibling() {
            let _ = group.remove_child(&old);
        }
        if cell.mark == Some(Mark::Doomed) {
            let inner = rect.grown(-2.0);
            for (from, to) in [(inner.top, inner.bottom), (inner.bottom, inner.top)] {
                let line = add(group, "line", "entry-cross");
                set_line(&line, Point::new(inner.left, from), Point::new(inner.right, to));
            }
        }
        if cell.status == Status::Lost {
            let inner = rect.grown(-3.0);
            let from = Point::new(inner.left, inner.bottom);
            set_line(
                &add(group, "line", "strike"),
                from,
                Point::new(inner.right, inner.top),
            );
        }
    }

    pub(crate) fn draw(&self, cell: &Cell, rect: Rect) {
        self.draw_body(cell, rect);
        let group = &self.group;
        let font = (rect.height() * 0.85).min(12.0);
        let room = rect.width() - 2.0;
        match (&cell.content, cell.kind) {
            (Content::Fold(fold), _) => {
                let inset = rect.height() * 0.14;
                fold.draw(
                    group,
                    Rect::new(rect.left, rect.top + inset, rect.right, rect.bottom - inset),
                );
            }
            (_, Kind::Fold) => add_fitted_text(group, "entry-text", rect.centre(), (font, room), &cell.text),
            (_, Kind::Term) => {
                let font = (rect.height().min(rect.width()) * 0.56).clamp(font, 20.0);
                add_fitted_text(
                    group,
                    "entry-text",
                    rect.centre(),
                    (font, room),
                    &cell.term.to_string(),
                );
            }
            _ if cell.shares_column && rect.height() < STACKED_TWO_LINES_MIN_HEIGHT * width_scale(rect) => {
                self.write_one_line(cell, rect);
            }
            _ if rect.height() >= TWO_LINES_MIN_HEIGHT => self.write_two_lines(cell, rect),
            _ => self.write_one_line(cell, rect),
        }
    }

    /// Draws the cell as a chip.
    pub(crate) fn draw_small(&self, cell: &Cell, rect: Rect, has_words: bool) {
        self.draw_body(cell, rect);
        // Beside a node, a bare term would be read as a value. Only given logs have nothing else.
        let text = match cell.kind {
            Kind::Term => cell.term.to_string(),
            _ if has_words && !cell.text.is_empty() => cell.text.clone(),
            _ => return,
        };
        let size = ((rect.height() * 0.75).min(13.0), rect.width() - 5.0);
        add_fitted_text(&self.group, "entry-text", rect.centre(), size, &text);
    }

    /// Moves a tile that has only its term sideways. A transform would cost time in every frame.
    pub(super) fn move_tile(&self, rect: Rect) {
        set_number(&self.body, "x", rect.left);
        if let Some(term) = self.body.next_element_sibling() {
            set_number(&term, "x", rect.centre().x);
        }
    }

    fn write_two_lines(&self, cell: &Cell, rect: Rect) {
        let (x, height) = (rect.centre().x, rect.height());
        let scale = width_scale(rect).min(height / LARGE_CELL_FROM.height).max(1.0);
        if !cell.text.is_empty() {
            let at = Point::new(x, rect.top + height * 0.33);
            let size = ((height * 0.5).min(14.5 * scale), rect.width() - 5.0);
            add_fitted_text(&self.group, "entry-text", at, size, &cell.text);
        }
        let at = Point::new(x, rect.bottom - height * 0.25);
        let room = rect.width() - 3.5;
        let size = ((height * 0.38).clamp(FONT_SIZE_MIN, 11.5 * scale.sqrt()), room);
        add_fitted_text(&self.group, "entry-term", at, size, &term_line(cell, room));
    }

    /// In a low row, the term is a subscript of the command.
    fn write_one_line(&self, cell: &Cell, rect: Rect) {
        let term = cell.term.to_string();
        let scale = width_scale(rect)
            .min(rect.height() / TWO_LINES_MIN_HEIGHT)
            .max(1.0);
        let size = rect.height().min(FONT_SIZE_MIN * scale);
        let mut at = Point::new(rect.centre().x, rect.bottom - size * 0.62);
        if !cell.text.is_empty() {
            let taken = count_as_f64(term.len()) * size * CHAR_WIDTH + 3.0;
            let middle = Point::new(at.x - taken / 2.0, rect.centre().y - 0.5);
            let font = (rect.height() * 0.8).clamp(size, 12.0 * scale);
            add_fitted_text(
                &self.group,
                "entry-text",
                middle,
                (font, rect.width() - taken - 3.0),
                &cell.text,
            );
            at.x = rect.right - taken / 2.0 - 0.5;
        }
        add_fitted_text(&self.group, "entry-term", at, (size, rect.width()), &term);
    }
}

/// Writes how far a node is behind at the left of `room`, in the longest wording that fits.
pub(crate) fn lag(parent: &Element, room: Rect, font: f64, behind: u64) -> Option<Element> {
    const PADDING: f64 = 3.0;
    let font = font.min(room.height() * 0.8);
    let right = |text: &str| room.left + width(text, font) * 0.9 + 2.0 * PADDING;
    let text = texts::behind(behind)
        .into_iter()
        .find(|text| right(text) <= room.right)?;
    let (group, y) = (add(parent, "g", "lag"), room.centre().y);
    let label = Rect::new(room.left, y - font * 0.7, right(&text), y + font * 0.7);
    add_rect(&group, "", label, 4.0);
    add_text(
        &group,
        "",
        Point::new(label.centre().x, y + font * 0.36),
        font,
        &text,
    );
    Some(group)
}

/// Draws a snapshot of the entries up to `upto`, with its name in the part `label` of the block.
pub(crate) fn snapshot(parent: &Element, block: Rect, label: Option<Rect>, upto: u64) {
    let group = add(parent, "g", "snapshot-block");
    set(&group, "data-snapshot", &upto.to_string());
    add_rect(&group, "", block, 6.0);
    let Some(label) = label else { return };
    let (at, size) = (
        label.centre(),
        ((label.height() * 0.6).min(12.0), label.width() - 4.0),
    );
    let range = texts::range(1, upto);
    if label.width() > 110.0 {
        add_fitted_text(&group, "", at, size, &format!("{} {range}", texts::SNAPSHOT));
    } else if label.height() >= 24.0 {
        add_fitted_text(
            &group,
            "",
            Point::new(at.x, at.y - size.0 / 2.0),
            size,
            &texts::SNAPSHOT,
        );
        add_fitted_text(&group, "", Point::new(at.x, at.y + size.0 / 2.0), size, &range);
    } else {
        add_fitted_text(&group, "", at, size, &range);
    }
}

/// Frames entries that are being compared. The frame has only corners, because a closed line next to a dashed
/// border would make the entry look committed.
pub(crate) fn frame(parent: &Element, cells: Rect) -> Element {
    let outer = cells.grown(2.5);
    let arm = (outer.height().min(outer.width()) * 0.28).min(10.0);
    let mut path = String::new();
    for (x, along) in [(outer.left, arm), (outer.right, -arm)] {
        for (y, down) in [(outer.top, arm), (outer.bottom, -arm)] {
            for (command, value) in [('M', x), (' ', y + down), ('V', y), ('h', along)] {
                path.push(command);
                push_number(&mut path, value);
            }
        }
    }
    let frame = add(parent, "path", "entry-frame");
    set(&frame, "d", &path);
    frame
}

/// Draws `needed` dots around a point, and fills the first `filled`.
pub(crate) fn dots(parent: &Element, at: Point, (filled, needed): (usize, usize), step: f64) {
    let first = at.x - step * count_as_f64(needed.saturating_sub(1)) / 2.0;
    for number in 0..needed {
        let dot = add(
            parent,
            "circle",
            if number < filled { "pip filled" } else { "pip" },
        );
        set_number(&dot, "cx", first + step * count_as_f64(number));
        set_number(&dot, "cy", at.y);
        set_number(&dot, "r", step * 0.34);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_command_keeps_its_value_and_a_readable_font() {
        for (text, shown) in [
            ("x=5", "x=5"),
            ("session", "session"),
            ("temperature=21", "temper\u{2026}=21"),
            ("greeting=hello", "gre\u{2026}=hello"),
            ("sensor-no-12=-3", "sensor\u{2026}=-3"),
            ("temperature+2", "tempera\u{2026}+2"),
            ("temperature:5\u{2192}7", "tempe\u{2026}:5\u{2192}7"),
        ] {
            let (size, text) = fit(text, 14.5, 62.0);
            assert_eq!(text, shown);
            assert!(size >= READABLE_FONT_SIZE, "{text}: {size}");
        }
    }

    #[test]
    fn configuration_in_a_narrow_cell_keeps_the_new_members() {
        for (text, narrow) in [("+D learns", "+D"), ("ABC\u{2192}ABCD", "\u{2192}ABCD")] {
            assert_eq!(fit(text, 14.5, 62.0).1, text);
            assert_eq!(fit(text, 12.0, 35.0).1, narrow);
        }
    }
}
