//! Detection of horizontal swipes on an element that does not scroll.

use crate::ui::geometry::Point;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// The minimum length of a swipe, in pixels.
const SWIPE_DISTANCE_MIN: f64 = 48.0;

/// Detects swipes. Stores the point where a finger touched the screen, until the finger is lifted.
#[derive(Clone, Debug, Default)]
pub struct Swipe(Rc<Cell<Option<Point>>>);

/// Returns `true` for a swipe to the left (forward, as when turning a page), `false` for a swipe to the
/// right, and `None` if the movement is not a swipe.
fn is_forward(from: Point, to: Point) -> Option<bool> {
    let (x, y) = (to.x - from.x, to.y - from.y);
    (x.abs() >= SWIPE_DISTANCE_MIN && x.abs() >= 2.0 * y.abs()).then_some(x < 0.0)
}

impl Swipe {
    /// Returns handlers for `pointerdown`, `pointerup` and `pointercancel`. `onswipe` receives `true` for a
    /// swipe to the left, and `false` for a swipe to the right.
    pub fn handlers(&self, onswipe: &Callback<bool>) -> [Callback<PointerEvent>; 3] {
        let point =
            |event: &PointerEvent| Point::new(f64::from(event.client_x()), f64::from(event.client_y()));
        let [down, up, lost] = [(); 3].map(|()| self.0.clone());
        let onswipe = onswipe.clone();
        [
            Callback::from(move |event: PointerEvent| {
                let target = event
                    .target()
                    .and_then(|target| target.dyn_into::<Element>().ok());
                // Swipes on controls and logs are ignored: controls handle touches themselves, and the logs
                // scroll sideways.
                let taken = target
                    .is_some_and(|target| target.closest("button, form, .logs").ok().flatten().is_some());
                let finger = event.pointer_type() == "touch" && event.is_primary();
                down.set((finger && !taken).then(|| point(&event)));
            }),
            Callback::from(move |event: PointerEvent| {
                if let Some(is_forward) = up.take().and_then(|from| is_forward(from, point(&event))) {
                    onswipe.emit(is_forward);
                }
            }),
            Callback::from(move |_: PointerEvent| lost.set(None)),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn swipe_must_be_long_and_horizontal() {
        let from = Point::new(200.0, 600.0);
        let to = |x, y| is_forward(from, Point::new(x, y));
        assert_eq!(to(120.0, 610.0), Some(true));
        assert_eq!(to(280.0, 570.0), Some(false));
        assert_eq!(to(170.0, 600.0), None, "short");
        assert_eq!(to(140.0, 540.0), None, "aslant");
        assert_eq!(to(200.0, 400.0), None, "upwards");
    }
}
