//! Keeps the keyboard's focus when the focused element is removed, hidden or disabled.
//!
//! The focus moves to the nearest container that is still shown, and Tab continues from there. It does not move
//! to another control, because a key that is held down would press that one too.

use crate::browser::listen::Listener;
use crate::browser::window;
use crate::ui::keys::target;
use js_sys::{Function, Object, Reflect};
use std::cell::{Cell, RefCell};
use std::iter::successors;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement};

/// Ancestors that do not take the focus: controls, parts whose own keys need the focus elsewhere, and the
/// containers of the whole page.
const SKIPPED_SELECTOR: &str = "button, a, summary, label, [role=slider], .scroll, svg, svg *, .panes, .panes *, \
                                [data-actions] *, .main, .app, #app, body, html";

pub struct FocusKeeper {
    state: Rc<State>,
    _listeners: [Listener<Event>; 5],
}

#[derive(Default)]
struct State {
    /// The element that was focused last, and then its ancestors at that time.
    path: RefCell<Vec<Element>>,
    /// `true` if the latest input was a key. After a click, nothing should have the focus: see `blur`.
    uses_keys: Cell<bool>,
}

impl FocusKeeper {
    pub fn listen() -> Self {
        let state = Rc::<State>::default();
        let on = |kind, handle: fn(&State, &Event)| {
            let state = Rc::clone(&state);
            Listener::first(&window(), kind, move |event| handle(&state, &event))
        };
        Self {
            _listeners: [
                on("focusin", State::remember),
                on("pointerdown", |state, _| state.uses_keys.set(false)),
                on("keydown", |state, event| {
                    state.uses_keys.set(true);
                    state.remember(event);
                }),
                // A component can render without the page.
                on("keyup", |state, _| state.restore()),
                on("hashchange", |state, _| state.refocus()),
            ],
            state,
        }
    }

    /// Must be called after the page has changed, and after any code that moves the focus on purpose.
    pub fn restore(&self) {
        self.state.restore();
    }
}

impl State {
    fn remember(&self, event: &Event) {
        let focused = target(event).filter(|target| target.local_name() != "body");
        self.path
            .replace(successors(focused, |element| element.parent_element()).collect());
    }

    /// After a link within the page, the browser takes the focus from the element to which the page has just moved it.
    fn refocus(&self) {
        let is_lost = self.uses_keys.get() && focused().is_some_and(|focused| focused.local_name() == "body");
        let last = self.path.borrow().first().cloned();
        if let Some(last) = last.filter(|_| {
            is_lost
                && window()
                    .document()
                    .is_some_and(|page| page.has_focus() == Ok(true))
        }) {
            let _ = last.unchecked_ref::<HtmlElement>().focus();
        }
    }

    fn restore(&self) {
        if !self.uses_keys.get() || self.path.borrow().first().is_none_or(is_available) {
            return;
        }
        let path = self.path.take();
        // A frame must not take the focus from the page around it.
        let Some(document) = window().document().filter(|page| page.has_focus() == Ok(true)) else {
            return;
        };
        let containers = (path.into_iter().skip(1)).filter(|one| one.matches(SKIPPED_SELECTOR) == Ok(false));
        let fallbacks = ["dialog[open]", "#stage"].map(|selector| document.query_selector(selector).ok()?);
        for container in containers.chain(fallbacks.into_iter().flatten()) {
            let focused = document.active_element();
            if focused.is_some_and(|focused| focused.local_name() != "body" && is_available(&focused)) {
                break;
            }
            if is_available(&container) {
                focus_in_place(container.unchecked_ref());
            }
        }
    }
}

pub fn focused() -> Option<HtmlElement> {
    window().document()?.active_element()?.dyn_into().ok()
}

/// Returns `false` if the element cannot keep the focus. Browsers take it away only in a later frame.
fn is_available(element: &Element) -> bool {
    let bounds = element.get_bounding_client_rect();
    // A straight link has no area, and nor has an input behind a drawn switch. But they have a position.
    let is_shown = bounds.right().abs() + bounds.bottom().abs() > 0.0;
    is_shown && element.matches(":disabled, [inert], [inert] *") == Ok(false)
}

/// Focuses a container without scrolling, and without making it a tab stop.
fn focus_in_place(container: &HtmlElement) {
    if !container.has_attribute("tabindex") {
        container.set_tab_index(-1);
    }
    let options = Object::new();
    let _ = Reflect::set(&options, &"preventScroll".into(), &true.into());
    if let Ok(focus) = Reflect::get(container, &"focus".into()) {
        let _ = focus.unchecked_into::<Function>().call1(container, &options);
    }
}
