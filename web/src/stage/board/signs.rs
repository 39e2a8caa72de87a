//! Draws the single signs of the log board: a cell, a snapshot, a frame and the dots of a count.

use crate::i18n;
use crate::stage::board::columns::Kind;
use crate::stage::board::remarks::width;
use crate::stage::board::table::{Cell, Mark, Meaning, Status};
use crate::stage::layout::count_as_f64;
use crate::stage::scene::hue;
use crate::stage::svg::{
    add, add_rect, add_text, clear, push_number, set, set_flag, set_line, set_number, set_rect,
};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use raft_lab::format::shortened;
use web_sys::Element;

/// The width of a character of the monospaced font, relative to the font size.
const CHAR_WIDTH: f64 = 0.6;
const FONT_SIZE_MIN: f64 = 8.0;
/// A command that does not fit at this font size loses the end of its key.
const READABLE_FONT_SIZE: f64 = 10.0;
/// From this height, a cell has one line for the command and one for the term.
pub(crate) const TWO_LINES_MIN_HEIGHT: f64 = 31.0;
/// A narrower cell with one line has no room for its term.
const TERM_MIN_WIDTH: f64 = 42.0;
/// A narrow cell needs this width for the name of a no-op, and this height for the term below it.
const NO_OP_SIZE_MIN: f64 = 21.0;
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

/// A cell of the board. Its elements stay while its status changes, so that CSS can animate the commit.
pub(crate) struct CellSvg {
    pub(crate) group: Element,
    pub(super) body: Element,
    content: Element,
}

impl CellSvg {
    pub(crate) fn new(parent: &Element) -> Self {
        let group = add(parent, "g", "entry");
        Self {
            body: add(&group, "rect", "entry-body"),
            content: add(&group, "g", ""),
            group,
        }
    }

    pub(crate) fn set_status(&self, cell: &Cell) {
        set(&self.group, "data-status", cell.status.name());
        set_flag(&self.group, "data-recedes", cell.recedes);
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

    pub(crate) fn draw(&self, cell: &Cell, rect: Rect) {
        self.set_status(cell);
        set(&self.group, "data-hue", &hue(cell.term).to_string());
        set_flag(
            &self.group,
            "data-quiet",
            matches!(cell.kind, Kind::Earlier | Kind::Gap | Kind::Later)
                && cell.meaning != Some(Meaning::Differs),
        );
        set_flag(&self.group, "data-only-term", cell.kind == Kind::Term);
        set_flag(&self.group, "data-gap", cell.kind == Kind::Gap);
        set_rect(
            &self.body,
            rect,
            (rect.height() * 0.17).min(rect.width() * 0.3).min(7.0),
        );
        clear(&self.content);
        if cell.mark == Some(Mark::Doomed) {
            let inner = rect.grown(-2.0);
            for (from, to) in [(inner.top, inner.bottom), (inner.bottom, inner.top)] {
                let line = add(&self.content, "line", "entry-cross");
                set_line(&line, Point::new(inner.left, from), Point::new(inner.right, to));
            }
        }
        let (middle, font) = (rect.centre(), (rect.height() * 0.85).min(12.0));
        let is_narrow = rect.width() < TERM_MIN_WIDTH;
        let room = rect.width() - if is_narrow { 2.0 } else { 6.0 };
        let two_lines = rect.height() >= TWO_LINES_MIN_HEIGHT;
        let serial = cell
            .serial
            .map_or_else(String::new, |serial| format!("#{serial} "));
        let short_term = serial.clone() + &texts::short_term(cell.term);
        let is_crowded =
            count_as_f64(cell.text.chars().count() + short_term.len()) * READABLE_FONT_SIZE * CHAR_WIDTH
                > room + 6.0;
        let line = |class, y: f64, font, text: &str| {
            add_fitted_text(
                &self.content,
                class,
                Point::new(middle.x, middle.y + y),
                (font, room),
                text,
            );
        };
        match cell.kind {
            Kind::Term => {
                let font = (rect.height().min(rect.width()) * 0.56).clamp(font, 20.0);
                line("entry-text", 0.0, font, &cell.term.to_string());
            }
            Kind::Gap => line("entry-text", 0.0, font, "\u{2026}"),
            Kind::Bookkeeping
                if cell.meaning == Some(Meaning::NoOp) && !cell.recedes && rect.width() >= NO_OP_SIZE_MIN =>
            {
                self.draw_narrow_no_op(cell, rect);
            }
            Kind::Bookkeeping => line("entry-number", 0.0, font, &cell.term.to_string()),
            Kind::Earlier | Kind::Later => line("entry-text", 0.0, font, &cell.text),
            Kind::Entry if (is_narrow || cell.recedes && is_crowded) && !two_lines => {
                line("entry-text", 0.0, font, &cell.text);
            }
            Kind::Entry if two_lines => {
                let is_long = cell.serial.is_some() || cell.term >= 1_000 || is_narrow;
                let term = if is_long {
                    short_term
                } else {
                    i18n::term(cell.term)
                };
                line("entry-text", -8.0, 14.5, &cell.text);
                add_text(
                    &self.content,
                    "entry-term",
                    Point::new(middle.x, middle.y + 13.0),
                    11.5,
                    &term,
                );
            }
            Kind::Entry => {
                // A long term gets a smaller font, which leaves room for the command.
                let share = room * 0.62 / (count_as_f64(short_term.len()) * 0.56);
                let size = share.clamp(FONT_SIZE_MIN, 10.0).min(font);
                let taken = count_as_f64(short_term.len()) * size * 0.56 + 1.0;
                let at = Point::new(middle.x - taken / 2.0, middle.y);
                add_fitted_text(&self.content, "entry-text", at, (font, room - taken), &cell.text);
                let at = Point::new(rect.right - 2.0 - taken / 2.0, middle.y + size * 0.38);
                add_text(&self.content, "entry-term", at, size, &short_term);
            }
        }
        if cell.status == Status::Lost {
            let inner = rect.grown(-3.0);
            let (from, to) = (
                Point::new(inner.left, inner.bottom),
                Point::new(inner.right, inner.top),
            );
            set_line(&add(&self.content, "line", "strike"), from, to);
        }
    }

    /// Writes the name that the captions use. Only a proportional font lets it fit.
    fn draw_narrow_no_op(&self, cell: &Cell, rect: Rect) {
        let (middle, has_term) = (rect.centre(), rect.height() >= NO_OP_SIZE_MIN);
        let lines = if has_term { 2.0 } else { 1.0 };
        let font = (rect.width() / 2.6).min(rect.height() / lines * 0.8).min(11.5);
        let offset = if has_term {
            (rect.height() * 0.25).min(8.5)
        } else {
            0.0
        };
        let at = Point::new(middle.x, middle.y - offset + font * 0.36);
        add_text(&self.content, "entry-name", at, font, &cell.text);
        if has_term {
            let (at, size) = (
                Point::new(middle.x, middle.y + offset),
                (font, rect.width() - 2.0),
            );
            add_fitted_text(&self.content, "entry-number", at, size, &cell.term.to_string());
        }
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
    let arm = (outer.height() * 0.28).min(10.0);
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
