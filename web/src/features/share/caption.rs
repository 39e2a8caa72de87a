//! Lays out the text of a saved picture. SVG text does not wrap by itself.

use crate::browser::fonts::Face;
use crate::ui::geometry::Rect;

/// On a stage that is narrower than this number of pixels, texts get more lines and a smaller font.
const NARROW_BELOW_WIDTH: f64 = 640.0;
/// The height of the empty space that the picture keeps above the network and the board, in pixels.
const TOP_MARGIN: f64 = 16.0;
/// The space between the text and the edge of the picture, in pixels.
const MARGIN: f64 = 16.0;
/// The height of a line, relative to the font size.
const LINE_HEIGHT: f64 = 1.35;
/// The font size of a remark, in pixels.
const REMARK_SIZE: f64 = 14.0;
/// The share of a line that its text may take. The program that shows the picture may have a wider font.
const FILLED_MAX: f64 = 0.96;

/// A saved picture lacks the page's font. Its substitute may be this much wider, beyond what `FILLED_MAX` allows for.
const SUBSTITUTE_WIDTH: f64 = 1.12;

/// Returns the width of a text at font size 1.
pub type Measure = fn(&str, Face) -> f64;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    Title,
    What,
    Why,
    /// The run and its current time, or a rule.
    Code,
}

impl LineKind {
    pub const fn face(self) -> Face {
        match self {
            Self::Title => Face::Bold,
            Self::What | Self::Why => Face::Regular,
            Self::Code => Face::Mono,
        }
    }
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
    /// depends on no text but the remarks.
    pub view: Rect,
    pub lines: Vec<Line>,
}

impl Caption {
    /// Lays out the texts below the part of the stage that is drawn. `remarks` has a line for the note, and
    /// one for each rule that is off or rewritten.
    pub fn of(drawn: Rect, [what, why, when]: [&str; 3], remarks: &str, measure: Measure) -> Self {
        let narrow = drawn.width() < NARROW_BELOW_WIDTH;
        let (big, small, rows) = if narrow {
            (16.0, 12.0, 2.0)
        } else {
            (19.0, 13.0, 1.0)
        };
        let parts = [
            (LineKind::What, what, big, rows),
            (LineKind::Why, why, small, rows),
            (LineKind::Code, when, 12.0, 1.0),
        ];
        let top = drawn.top - TOP_MARGIN;
        let mut y = drawn.bottom.max(top) + MARGIN / 2.0;
        let width = (drawn.width() - 2.0 * MARGIN) / SUBSTITUTE_WIDTH;
        let mut lines = Vec::new();
        for (kind, text, mut size, rows) in parts {
            // All frames of a clip have the same size, so a long text gets a smaller font instead of more room.
            let bottom = y + size * LINE_HEIGHT * rows;
            loop {
                let room = width / size;
                let texts = break_lines(text, room, &|text| measure(text, kind.face()));
                let baselines = (1..).map(|number| y + f64::from(number) * size * LINE_HEIGHT);
                let laid = Vec::from_iter(texts.into_iter().zip(baselines).map(|(text, y)| Line {
                    kind,
                    text,
                    y,
                    size,
                }));
                if size < 1.0 || laid.last().is_none_or(|last| last.y <= bottom) {
                    lines.extend(laid);
                    break;
                }
                size *= 0.92;
            }
            y = bottom + 3.0;
        }
        let room = width / REMARK_SIZE;
        for remark in remarks.lines() {
            for text in break_lines(remark, room, &|text| measure(text, Face::Bold)) {
                y += REMARK_SIZE * LINE_HEIGHT;
                lines.push(Line {
                    kind: LineKind::Title,
                    text,
                    y,
                    size: REMARK_SIZE,
                });
            }
        }
        Self {
            view: Rect::new(drawn.left, top, drawn.right, y + MARGIN),
            lines,
        }
    }
}

/// Breaks a text into lines of at most this width: between words, or within one that is too long for a line.
pub fn break_lines(text: &str, width: f64, measure: &dyn Fn(&str) -> f64) -> Vec<String> {
    let fits = |line: &str| measure(line) <= width * FILLED_MAX;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_ascii_whitespace() {
        match lines.last_mut() {
            Some(line) if fits(&format!("{line} {word}")) => *line = format!("{line} {word}"),
            _ if fits(word) => lines.push(word.to_owned()),
            _ => {
                let mut line = String::new();
                for char in word.chars() {
                    if !line.is_empty() && !fits(&format!("{line}{char}")) {
                        lines.push(std::mem::take(&mut line));
                    }
                    line.push(char);
                }
                lines.push(line);
            }
        }
    }
    lines
}

#[cfg(test)]
mod tests;
