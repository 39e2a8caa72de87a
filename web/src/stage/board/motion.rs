//! The animations of the log board.
//!
//! The board is always drawn in its final state, and the browser animates the way there. So it needs no frames
//! of its own.

use crate::stage::layout::count_as_f64;
use crate::ui::geometry::{Point, decimal};
use js_sys::{Array, Function, Object, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Element;

pub(super) const DURATION_MILLIS: f64 = 320.0;
/// The delay between two entries that arrive together.
const STAGGER_MILLIS: f64 = 70.0;

/// A move of the columns to the left.
#[derive(Clone, Copy)]
pub(super) struct Slide {
    pub(super) distance: f64,
    /// The right edge of the last column, from behind which new ones appear.
    pub(super) edge: f64,
}

impl Slide {
    pub(super) fn shift(self, columns: &Element) {
        let keyframe = |offset: f64| {
            let edge = pixels(self.edge - offset);
            let clip = format!("polygon(0 0,{edge} 0,{edge} 100%,0 100%) view-box");
            object(&[("translate", pixels(offset).into()), ("clipPath", clip.into())])
        };
        animate(columns, &[self.distance, 0.0].map(keyframe), 0.0);
    }
}

/// Moves a cell from its old place to the one at which it is drawn.
pub(super) fn glide(cell: &Element, from: Point, to: Point) {
    let keyframe = |Point { x, y }| object(&[("translate", format!("{} {}", pixels(x), pixels(y)).into())]);
    let offset = Point::new(from.x - to.x, from.y - to.y);
    animate(cell, &[offset, Point::default()].map(keyframe), 0.0);
}

/// Fades in the cell at `position` among those with which a node catches up.
pub(super) fn fade_in(cell: &Element, position: usize) {
    let keyframe = |opacity: f64| object(&[("fillOpacity", opacity.into())]);
    animate(
        cell,
        &[0.0, 1.0].map(keyframe),
        count_as_f64(position) * STAGGER_MILLIS,
    );
}

/// Calls `Element.animate`, which web-sys has only among its unstable APIs.
fn animate(element: &Element, [from, to]: &[Object; 2], delay_millis: f64) {
    let options = object(&[
        ("duration", DURATION_MILLIS.into()),
        ("delay", delay_millis.into()),
        ("easing", "ease".into()),
        ("fill", "backwards".into()),
    ]);
    if let Ok(animate) = Reflect::get(element, &"animate".into()).and_then(JsCast::dyn_into::<Function>) {
        let _ = animate.call2(element, &Array::of2(from, to), &options);
    }
}

fn object(properties: &[(&str, JsValue)]) -> Object {
    let object = Object::new();
    for (name, value) in properties {
        let _ = Reflect::set(&object, &JsValue::from_str(name), value);
    }
    object
}

fn pixels(length: f64) -> String {
    decimal(length, 1) + "px"
}
