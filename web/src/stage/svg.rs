//! Functions that create SVG elements and change their attributes.

use crate::ui::geometry::{Point, Rect, push_decimal};
use wasm_bindgen::JsCast;
use web_sys::{Document, Element};

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";

pub(crate) fn document() -> Document {
    let window = web_sys::window().expect("the page runs in a window");
    window.document().expect("a window has a document")
}

/// Creates an SVG element with a class.
pub(crate) fn make(name: &str, class: &str) -> Element {
    let element = document()
        .create_element_ns(Some(SVG_NAMESPACE), name)
        .expect("the name is one of SVG's");
    if !class.is_empty() {
        set(&element, "class", class);
    }
    element
}

/// Removes all children of an element.
pub(crate) fn clear(element: &Element) {
    element.set_text_content(None);
}

/// Returns the texts that a control shows. Its name must contain them, so that people who use voice control can
/// say what they see (WCAG 2.5.3). Also puts spaces between their elements, which would else read as one word.
pub(crate) fn visible_label(control: &Element) -> String {
    let mut label = String::new();
    let Ok(texts) = control.query_selector_all("text:not(:empty)") else {
        return label;
    };
    for text in (0..texts.length()).filter_map(|at| texts.item(at)) {
        if !label.is_empty() {
            label.push(' ');
            if text
                .previous_sibling()
                .is_none_or(|before| before.has_type::<Element>())
            {
                let _ = text.unchecked_ref::<Element>().before_with_str_1(" ");
            }
        }
        label += &text.text_content().unwrap_or_default();
    }
    label
}

/// Creates an element at the end of `parent`.
pub(crate) fn add(parent: &Element, name: &str, class: &str) -> Element {
    let element = make(name, class);
    append(parent, &element);
    element
}

pub(crate) fn add_text(parent: &Element, class: &str, at: Point, size: f64, text: &str) -> Element {
    let element = add(parent, "text", class);
    for (name, value) in [("x", at.x), ("y", at.y), ("font-size", size)] {
        set_number(&element, name, value);
    }
    element.set_text_content(Some(text));
    element
}

pub(crate) fn add_rect(parent: &Element, class: &str, rect: Rect, corner: f64) -> Element {
    let element = add(parent, "rect", class);
    set_rect(&element, rect, corner);
    element
}

pub(crate) fn set_rect(element: &Element, rect: Rect, corner: f64) {
    let (width, height) = (rect.width().max(0.0), rect.height().max(0.0));
    for (name, value) in [
        ("x", rect.left),
        ("y", rect.top),
        ("width", width),
        ("height", height),
        ("rx", corner.max(0.0)),
    ] {
        set_number(element, name, value);
    }
}

pub(crate) fn append(parent: &Element, child: &Element) {
    let _ = parent.append_child(child);
}

/// Sets an attribute. Ignores the error: it occurs only for invalid names, and all names are constants.
pub(crate) fn set(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

pub(crate) fn set_number(element: &Element, name: &str, value: f64) {
    let mut text = String::new();
    push_number(&mut text, value);
    set(element, name, &text);
}

/// Sets an attribute to `true`, or removes it.
pub(crate) fn set_flag(element: &Element, name: &str, on: bool) {
    if on {
        set(element, name, "true");
    } else {
        let _ = element.remove_attribute(name);
    }
}

pub(crate) fn set_line(element: &Element, from: Point, to: Point) {
    for (name, value) in [("x1", from.x), ("y1", from.y), ("x2", to.x), ("y2", to.y)] {
        set_number(element, name, value);
    }
}

/// Moves an element to the point `at`. `text` is a reused buffer, which avoids an allocation in every frame.
pub(crate) fn move_to(element: &Element, at: Point, text: &mut String) {
    write_translation(at, text);
    set(element, "transform", text);
}

pub(crate) fn write_translation(at: Point, text: &mut String) {
    text.clear();
    text.push_str("translate(");
    push_number(text, at.x);
    text.push(' ');
    push_number(text, at.y);
    text.push(')');
}

/// Appends a number with at most one decimal, which is precise enough for pixels.
pub(crate) fn push_number(text: &mut String, value: f64) {
    push_decimal(text, value, 1);
}

/// The last value that was drawn. Comparing with it avoids unnecessary DOM writes.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastDrawn<T>(Option<T>);

impl<T: PartialEq> LastDrawn<T> {
    pub(crate) const fn nothing() -> Self {
        Self(None)
    }

    /// Stores `value`. Returns true if it differs from the last value.
    pub(crate) fn changes_to(&mut self, value: T) -> bool {
        let changes = self.0.as_ref() != Some(&value);
        if changes {
            self.0 = Some(value);
        }
        changes
    }

    pub(crate) const fn last(&self) -> Option<&T> {
        self.0.as_ref()
    }

    /// Clears the last value, so that the next one counts as a change.
    pub(crate) fn forget(&mut self) {
        self.0 = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn svg_values_are_drawn_again_only_if_they_have_changed() {
        let mut drawn = LastDrawn::nothing();
        assert!(drawn.changes_to(1));
        assert!(!drawn.changes_to(1));
        drawn.forget();
        assert!(drawn.changes_to(1));
    }
}
