//! Draws messages in batches if there are too many, or if they are too fast to be clicked. Messages with the
//! same appearance share one SVG path.
//!
//! With one element per message, the browser would compute a style, a position and a layer for each message
//! in every frame. With a shared path, it computes them once for the whole batch.

use crate::stage::message::{class, sign};
use crate::stage::scene::{MessageMark, Shape};
use crate::stage::svg::{add, push_number, set, set_number};
use crate::ui::geometry::{Point, push_decimal};
use web_sys::Element;

/// The appearance of a message: its shape, four flags, its opacity step, and its term's colour. The flags are true
/// if the message is a reply, is a refusal, is lost, and is dimmed by the tour.
type Appearance = (Shape, [bool; 4], u32, u64);

/// If there are more paths than this, unused ones are removed.
const APPEARANCES_MAX: usize = 48;

pub(crate) struct MessageBatches {
    layer: Element,
    looks: Vec<(Appearance, BatchPath)>,
}

/// The shared path of all messages with the same appearance.
struct BatchPath {
    group: Element,
    path: Element,
    text: String,
    shown: bool,
}

impl MessageBatches {
    pub(crate) fn new(layer: &Element) -> Self {
        let layer = add(layer, "g", "crowd");
        // Hide the crowd from screen readers. They can read the individual messages while time is paused.
        set(&layer, "aria-hidden", "true");
        Self {
            layer,
            looks: Vec::new(),
        }
    }

    /// Removes the messages of the previous frame.
    pub(crate) fn begin(&mut self) {
        for (_, outline) in &mut self.looks {
            outline.text.clear();
        }
    }

    /// Adds a message at a point on the stage. `scale` is below 1 on a small stage.
    pub(crate) fn add(&mut self, mark: &MessageMark, at: Point, scale: f64, is_dimmed: bool) {
        let looks = [mark.reply, mark.refusal, mark.lost.is_some(), is_dimmed];
        let look = (mark.shape, looks, opacity(mark), mark.hue);
        let known = self.looks.iter().position(|(known, _)| *known == look);
        let outline_index = known.unwrap_or_else(|| {
            self.looks.push((look, BatchPath::new(&self.layer, look, scale)));
            self.looks.len() - 1
        });
        let text = &mut self.looks[outline_index].1.text;
        text.push('M');
        push_number(text, at.x / scale);
        text.push(' ');
        push_number(text, at.y / scale);
        text.push_str(sign(mark.shape, mark.reply, mark.refusal));
    }

    /// Draws the messages that were added since [`Self::begin`].
    pub(crate) fn show(&mut self) {
        let many = self.looks.len() > APPEARANCES_MAX;
        self.looks.retain_mut(|(_, outline)| {
            let empty = outline.text.is_empty();
            if !empty || outline.shown {
                set(&outline.path, "d", &outline.text);
            }
            outline.shown = !empty;
            if empty && many {
                outline.group.remove();
            }
            !(empty && many)
        });
    }

    /// Removes all paths. Must be called before messages are drawn at a different scale.
    pub(crate) fn forget(&mut self) {
        for (_, outline) in self.looks.drain(..) {
            outline.group.remove();
        }
    }
}

impl BatchPath {
    fn new(layer: &Element, (shape, looks, opacity, hue): Appearance, scale: f64) -> Self {
        let group = add(layer, "g", &class_of(shape, looks));
        set(&group, "data-hue", &hue.to_string());
        if opacity < OPACITY_STEPS {
            set_number(&group, "opacity", f64::from(opacity) / f64::from(OPACITY_STEPS));
        }
        let mut text = String::from("scale(");
        push_decimal(&mut text, scale, 2);
        text.push(')');
        set(&group, "transform", &text);
        Self {
            path: add(&group, "path", ""),
            group,
            text: String::new(),
            shown: false,
        }
    }
}

/// The CSS classes for a message with this appearance.
pub(crate) fn class_of(shape: Shape, looks: [bool; 4]) -> String {
    let mut text = format!("message {}", class(shape));
    for (is, class) in looks.into_iter().zip([" reply", " refusal", " lost", " far"]) {
        if is {
            text.push_str(class);
        }
    }
    text
}

/// Opacity is rounded to steps, from 0 (invisible) to this value (opaque).
pub(crate) const OPACITY_STEPS: u32 = 20;

/// The opacity of a message, from 0 to [`OPACITY_STEPS`].
pub(crate) fn opacity(mark: &MessageMark) -> u32 {
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "from 0 to 20"
    )]
    let steps = (mark.opacity * f64::from(OPACITY_STEPS)).ceil() as u32;
    steps
}
