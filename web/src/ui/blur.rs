//! Focus handling after a click: the clicked control loses the focus, so that the next key controls the page.
//! Otherwise the space bar would press the control again instead of pausing the run.

use crate::browser::listen::Listener;
use crate::browser::window;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement};

/// Elements that keep the focus after a click, because they handle keys themselves: text fields, cells of the
/// log, and everything in a dialog.
const KEEPS_FOCUS_SELECTOR: &str =
    "input:not([type=range]):not([type=checkbox]):not([type=radio]), textarea, dialog, [role=gridcell]";

pub fn listen() -> Vec<Listener<Event>> {
    // `true` if the latest input came from a pointer and not from a key. The focus must stay where it is when
    // a key or a screen reader causes the click.
    let pointer = Rc::new(Cell::new(false));
    let set = |kind, on| {
        let pointer = Rc::clone(&pointer);
        Listener::first(&window(), kind, move |_: Event| pointer.set(on))
    };
    // Runs before the click takes effect. Otherwise, a dialog that the click opens would return the focus to
    // the clicked control when it closes.
    let blur_on = |kind| {
        let pointer = Rc::clone(&pointer);
        Listener::first(&window(), kind, move |event: Event| {
            if pointer.get() {
                blur_control(&event);
            }
        })
    };
    vec![
        set("pointerdown", true),
        set("keydown", false),
        blur_on("click"),
        blur_on("change"),
    ]
}

fn blur_control(event: &Event) {
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    let matches = |selector: &str| {
        let target = target.as_ref();
        target.is_some_and(|target| target.closest(selector).ok().flatten().is_some())
    };
    // A click opens the list of a `<select>` element, and losing the focus would close the list.
    if matches(KEEPS_FOCUS_SELECTOR) || event.type_() == "click" && matches("select") {
        return;
    }
    let focused = window().document().and_then(|document| document.active_element());
    if let Some(focused) = focused
        && focused.closest(KEEPS_FOCUS_SELECTOR).ok().flatten().is_none()
    {
        // The focused element may be an SVG element, which has `blur` too.
        let _ = focused.unchecked_ref::<HtmlElement>().blur();
    }
}
