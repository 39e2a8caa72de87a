//! Which controls use keys themselves.

use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// Text fields and `<select>` elements, which handle most keys themselves.
pub const TEXT_INPUTS: &str =
    "input:not([type=range]):not([type=checkbox]):not([type=radio]), select, textarea";
/// Controls that react to the space bar and the enter key.
pub const PRESSABLE_CONTROLS: &str = "button, a, summary, label, input, dfn";
/// Controls that react to the arrow keys.
pub const ARROW_KEY_CONTROLS: &str = "input, [role=slider], .log-scroll, .scroll[tabindex]";

pub fn target(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

/// Returns `true` if the event's target is inside an element that matches `selector`.
pub fn within(event: &Event, selector: &str) -> bool {
    target(event).is_some_and(|target| target.closest(selector).ok().flatten().is_some())
}
