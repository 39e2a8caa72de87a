//! A strip as one SVG file, for a slide.

use crate::browser::fonts::{self, Face};
use crate::features::share::caption::{Caption, Line, LineKind, break_lines};
use crate::features::share::picture;
use crate::features::strip::key::key;
use crate::features::strip::texts;
use crate::i18n;
use crate::stage::board::panel::{self, Layout};
use crate::stage::layout::count_as_f64;
use crate::stage::scene::hue;
use crate::stage::svg::{add, add_rect, add_text, append, document, make, move_to, set, set_flag};
use crate::ui::geometry::{Point, Rect, decimal};
use raft_narration::strip::{Panel, Strip};
use web_sys::Element;

const PADDING: f64 = 14.0;
const GAP: f64 = 12.0;
/// The least width of a panel's content, if it has neighbours and if it has none.
const CONTENT_WIDTH_MIN: f64 = 300.0;
const ALONE_WIDTH_MIN: f64 = 640.0;
/// A wider row of panels could not be read on a slide.
const ROW_WIDTH_MAX: f64 = 1_700.0;

pub(super) fn svg(strip: &Strip) -> Option<String> {
    let (layout, count) = (Layout::of(&strip.panels, fonts::width), strip.panels.len());
    let content_width = layout.size.width.max(if count > 1 {
        CONTENT_WIDTH_MIN
    } else {
        ALONE_WIDTH_MIN
    });
    let pitch = content_width + 2.0 * PADDING + GAP;
    let mut columns = if count > 4 {
        count.div_ceil(2).min(4)
    } else {
        count.max(1)
    };
    while columns > 1 && pitch * count_as_f64(columns) > ROW_WIDTH_MAX {
        columns -= 1;
    }
    let width = pitch * count_as_f64(columns) + GAP;
    let (mut lines, mut y) = (Vec::new(), 6.0);
    let mut write = |y: &mut f64, kind: LineKind, size: f64, text: &str| {
        for text in broken(text, width - 2.0 * GAP, kind.face(), size) {
            *y += size * 1.45;
            lines.push(Line {
                kind,
                text,
                y: *y,
                size,
            });
        }
    };
    write(&mut y, LineKind::Title, 24.0, &strip.title);
    write(&mut y, LineKind::Code, 14.0, &strip.rules.join("\n"));
    write(&mut y, LineKind::Why, 14.0, &texts::subtitle(strip));
    let (sheet, mut number) = (make("svg", "strip-sheet"), 0);
    for row in strip.panels.chunks(columns) {
        let (mut frames, mut height) = (Vec::new(), 0.0_f64);
        for (column, panel) in row.iter().enumerate() {
            let group = add(&sheet, "g", "");
            move_to(
                &group,
                Point::new(GAP + pitch * count_as_f64(column), y + GAP),
                &mut String::new(),
            );
            number += 1;
            height = height.max(draw(&group, panel, number, &layout, content_width));
            frames.push(group);
        }
        for frame in frames {
            add_rect(
                &frame,
                "strip-frame",
                Rect::new(0.0, 0.0, pitch - GAP, height),
                12.0,
            );
        }
        y += GAP + height;
    }
    write(&mut y, LineKind::Why, 13.0, &key(strip));
    // Only an element in the document has computed styles.
    append(document().body()?.as_ref(), &sheet);
    let view = Rect::new(0.0, 0.0, width, y + GAP);
    let file = picture::svg(std::slice::from_ref(&sheet), &Caption { view, lines });
    sheet.remove();
    file
}

fn broken(text: &str, width: f64, face: Face, size: f64) -> Vec<String> {
    // Where Arial is missing, DejaVu Sans usually stands in, which is this much wider than the page's font.
    let widening = match face {
        Face::Regular => 1.17,
        Face::Bold => 1.26,
        Face::Mono => 1.0,
    };
    let lines = |line| break_lines(line, width / size / widening, &|text| fonts::width(text, face));
    text.lines().flat_map(lines).collect()
}

/// Returns the height that the panel needs.
fn draw(group: &Element, panel: &Panel, number: usize, layout: &Layout, width: f64) -> f64 {
    set(group, "data-hue", &hue(panel.term).to_string());
    set_flag(group, "data-framed", panel.frame.is_some());
    add_text(
        group,
        "strip-term",
        Point::new(PADDING, 28.0),
        16.0,
        &i18n::term(panel.term),
    );
    if let Some(frame) = panel.frame {
        add_text(group, "strip-tag", Point::new(PADDING + width, 28.0), 14.0, frame);
    }
    let (logs, scale) = (
        panel::draw(panel, layout),
        (width / layout.size.width).min(Layout::SCALE_MAX),
    );
    set(&logs, "id", &format!("logs-{number}"));
    set(
        &logs,
        "transform",
        &format!("translate(14 38) scale({})", decimal(scale, 3)),
    );
    append(group, &logs);
    let mut y = 38.0 + layout.size.height * scale;
    for (class, face, size, text) in [
        ("strip-says", Face::Bold, 15.0, &panel.says),
        ("strip-why", Face::Regular, 13.0, &panel.why),
    ] {
        y += 6.0;
        for line in broken(text, width, face, size) {
            y += size * 1.35;
            add_text(group, class, Point::new(PADDING, y), size, &line);
        }
    }
    y + PADDING
}
