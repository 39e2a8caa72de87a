//! The text under an exported picture of the stage: an event, its reason, and the run and time of the
//! picture.
//!
//! SVG text does not wrap, and all frames of a clip must have the same size. This module therefore breaks the
//! text into lines, based on the number of characters.

use crate::ui::geometry::{Rect, Size};

/// On a stage that is narrower than this number of pixels, texts get more lines and a smaller font.
const NARROW_BELOW_WIDTH: f64 = 640.0;
/// The height of the empty space that the picture keeps above the network and the board, in pixels.
const TOP_MARGIN: f64 = 16.0;
/// The space between the text and the edge of the picture, in pixels.
const MARGIN: f64 = 16.0;
/// An upper estimate of the average width of a character, relative to the font size.
const CHAR_WIDTH: f64 = 0.56;
/// The height of a line, relative to the font size.
const LINE_HEIGHT: f64 = 1.35;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    What,
    Why,
    /// The run and its current time.
    When,
}

/// A centred line of text under the picture.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    pub kind: LineKind,
    pub text: String,
    /// The vertical position of the baseline, in pixels of the stage.
    pub y: f64,
    /// The font size, in pixels of the stage.
    pub size: f64,
}

/// The visible part of the stage, and the lines of text under it.
#[derive(Clone, Debug, PartialEq)]
pub struct Caption {
    /// The area of the picture, in pixels of the stage. It includes the lines at the bottom, and its size
    /// does not depend on the texts.
    pub view: Rect,
    pub lines: Vec<Line>,
}

impl Caption {
    /// Lays out the texts below a stage. `drawn` is the part that contains the network and the log board.
    pub fn of(stage: Size, drawn: Rect, [what, why, when]: [&str; 3]) -> Self {
        let narrow = stage.width < NARROW_BELOW_WIDTH;
        let (big, small, max_lines) = if narrow { (16.0, 12.0, 2) } else { (19.0, 13.0, 1) };
        let parts = [
            (LineKind::What, what, big, max_lines),
            (LineKind::Why, why, small, max_lines),
            (LineKind::When, when, 12.0, 1),
        ];
        let top = (drawn.top - TOP_MARGIN).max(0.0);
        let mut y = drawn.bottom.max(top) + MARGIN / 2.0;
        let mut lines = Vec::new();
        for (kind, text, size, max_lines) in parts {
            let wrapped = wrap(text, chars_per_line(stage.width - 2.0 * MARGIN, size), max_lines);
            // Reserve space for missing lines, so that all pictures have the same size.
            for line in 0..max_lines {
                y += size * LINE_HEIGHT;
                if let Some(text) = wrapped.get(line) {
                    lines.push(Line {
                        kind,
                        text: text.clone(),
                        y,
                        size,
                    });
                }
            }
            y += 3.0;
        }
        Self {
            view: Rect::new(0.0, top, stage.width, y + MARGIN),
            lines,
        }
    }
}

/// The number of characters that fit into a line.
fn chars_per_line(width: f64, size: f64) -> usize {
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "some hundreds"
    )]
    let chars = (width / (size * CHAR_WIDTH)).max(1.0) as usize;
    chars
}

/// Breaks a text into at most `max_lines` lines of similar length. Text that does not fit ends in an ellipsis.
fn wrap(text: &str, chars: usize, max_lines: usize) -> Vec<String> {
    let mut lines = break_lines(text, chars);
    if lines.len() <= max_lines {
        // Use the shortest line length that needs no additional line, to avoid a single word on the last
        // line.
        let even = (1..chars).map(|narrower| break_lines(text, narrower));
        let mut even = even.filter(|narrower| narrower.len() == lines.len());
        lines = even.next().unwrap_or(lines);
    }
    let cut = lines.len() > max_lines;
    lines.truncate(max_lines);
    if let Some(last) = lines.last_mut()
        && (cut || last.chars().count() > chars)
    {
        let start: String = last.chars().take(chars.saturating_sub(1)).collect();
        start.trim_end().clone_into(last);
        last.push('\u{2026}');
    }
    lines
}

/// Breaks a text between words into lines of at most `chars` characters.
pub fn break_lines(text: &str, chars: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let length = word.chars().count();
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + length <= chars => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    const WIDE: Size = Size {
        width: 877.0,
        height: 564.0,
    };
    const DRAWN_AREA: Rect = Rect::new(0.0, 58.0, 877.0, 442.0);

    #[test]
    fn lines_of_text_below_an_exported_stage_do_not_overlap() {
        let caption = Caption::of(WIDE, DRAWN_AREA, ["B leads.", "It was first", "seed 2a"]);
        let lines: Vec<_> = caption
            .lines
            .iter()
            .map(|line| (line.kind, line.text.as_str()))
            .collect();
        assert_eq!(
            lines,
            [
                (LineKind::What, "B leads."),
                (LineKind::Why, "It was first"),
                (LineKind::When, "seed 2a")
            ]
        );
        let ordered = caption
            .lines
            .is_sorted_by(|a, b| a.y + a.size * 0.2 < b.y - b.size);
        assert!(ordered, "no line lies on another: {caption:?}");
        for line in &caption.lines {
            assert!(
                line.y - line.size >= DRAWN_AREA.bottom,
                "it lies on the stage: {line:?}"
            );
            assert!(line.y < caption.view.bottom, "{line:?}");
        }
    }

    #[test]
    fn exported_picture_size_does_not_depend_on_its_text() {
        for size in [
            WIDE,
            Size {
                width: 390.0,
                height: 500.0,
            },
        ] {
            let long = "word ".repeat(60);
            let one = Caption::of(size, DRAWN_AREA, ["B leads.", "", "1"]);
            let other = Caption::of(size, DRAWN_AREA, [long.as_str(); 3]);
            assert_eq!(one.view, other.view);
            assert!(other.lines.iter().all(|line| {
                line.text.chars().count() <= chars_per_line(size.width - 2.0 * MARGIN, line.size)
            }));
        }
    }

    #[test]
    fn text_wraps_between_words_and_ends_in_ellipsis_if_too_long() {
        assert_eq!(wrap("one two three", 8, 2), ["one two", "three"]);
        assert_eq!(wrap("one two three four", 14, 2), ["one two", "three four"]);
        assert_eq!(wrap("one two three", 8, 1), ["one two\u{2026}"]);
        assert_eq!(wrap("unbreakable", 5, 2), ["unbr\u{2026}"]);
        assert_eq!(wrap("", 5, 2), Vec::<String>::new());
    }
}
