//! Describes the cell under the pointer or the keyboard's focus. The text stands above the rows, and so covers no log.

use crate::browser::listen::Listener;
use crate::stage::board::grid::{Grid, whole_pixels};
use crate::stage::board::remarks::width;
use crate::stage::svg::{add, add_rect, add_text, clear, set};
use crate::ui::geometry::{Point, Rect};
use raft_narration::format::shortened;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// A longer text loses its end, which the cell's details have.
const FONT_SIZE_MIN: f64 = 10.0;

pub(super) struct Tip {
    state: Rc<State>,
    _listeners: [Listener<Event>; 4],
}

struct State {
    layer: Element,
    /// Covers the rows, and so relates the window's pixels to the board's.
    backdrop: Element,
    grid: Cell<Grid>,
    cell: RefCell<Option<Element>>,
}

impl Tip {
    pub(super) fn new(board: &Element, backdrop: &Element) -> Self {
        let layer = add(board, "g", "tip");
        set(&layer, "aria-hidden", "true");
        let state = Rc::new(State {
            layer,
            backdrop: backdrop.clone(),
            grid: Cell::default(),
            cell: RefCell::default(),
        });
        let listen = |(kind, selector): (&'static str, Option<&'static str>)| {
            let state = state.clone();
            Listener::new(board, kind, move |event: Event| {
                let target = event
                    .target()
                    .and_then(|target| target.dyn_into::<Element>().ok());
                let cell = target
                    .zip(selector)
                    .and_then(|(target, selector)| target.closest(selector).ok()?);
                // A click moves the focus, and must not take the text from the pointer.
                let is_pointed_at = state
                    .cell
                    .borrow()
                    .as_ref()
                    .is_some_and(|cell| cell.matches(":hover") == Ok(true));
                if cell.is_some() || kind == "pointerout" || !is_pointed_at {
                    state.cell.replace(cell);
                    state.draw();
                }
            })
        };
        let events = [
            ("pointerover", Some("[data-tip]")),
            ("pointerout", None),
            ("focusin", Some("[data-tip]:focus-visible")),
            ("focusout", None),
        ];
        Self {
            _listeners: events.map(listen),
            state,
        }
    }

    /// Must be called when cells have changed.
    pub(super) fn update(&self, grid: Grid) {
        self.state.grid.set(grid);
        self.state.draw();
    }
}

impl State {
    fn draw(&self) {
        clear(&self.layer);
        let Some(cell) = self.cell.borrow().clone().filter(|cell| cell.is_connected()) else {
            return;
        };
        let Grid { area, top, font, .. } = self.grid.get();
        let chars_max = whole_pixels(area.width() / width("x", FONT_SIZE_MIN))
            .saturating_sub(1)
            .max(2);
        let text = shortened(
            &cell.get_attribute("data-tip").unwrap_or_default(),
            chars_max as usize,
        );
        let rows = self.backdrop.get_bounding_client_rect();
        let bounds = cell.get_bounding_client_rect();
        let middle = (bounds.left() + bounds.width() / 2.0 - rows.left()) / rows.width().max(1.0);
        let ems = width(&text, 1.0) + 0.5;
        let size = font.min(13.0).min(area.width() / ems);
        let half = size * ems / 2.0;
        let x = (area.left + area.width() * middle)
            .min(area.right - half)
            .max(area.left + half);
        let label = Rect::new(x - half, top - font * 1.5, x + half, top);
        add_rect(&self.layer, "", label, 5.0);
        add_text(
            &self.layer,
            "",
            Point::new(x, label.centre().y + size * 0.36),
            size,
            &text,
        );
    }
}
