//! Scrolls and zooms the diagram with the wheel and with fingers.

use crate::browser::listen::Listener;
use crate::features::spacetime::state::Msg;
use raft_sim::EventId;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, PointerEvent, WheelEvent};
use yew::Callback;

pub(super) fn wheel(svg: &Element, send: &Callback<Msg>) -> Listener<WheelEvent> {
    let send = send.clone();
    Listener::new(svg, "wheel", move |event: WheelEvent| {
        event.prevent_default();
        let msg = if event.ctrl_key() || event.meta_key() {
            Msg::Zoom(
                (-event.delta_y() / 240.0).exp2(),
                Some(f64::from(event.offset_y())),
            )
        } else {
            Msg::Pan(event.delta_y())
        };
        send.emit(msg);
    })
}

/// A finger on the screen: its pointer id and its position.
type Finger = (i32, f64, f64);

/// Handles touches: dragging scrolls the diagram, two fingers zoom it, and a tap picks an event.
pub(super) fn touches(svg: &Element, send: &Callback<Msg>) -> Vec<Listener<PointerEvent>> {
    let fingers: Rc<RefCell<Vec<Finger>>> = Rc::default();
    let tapped: Rc<RefCell<Option<Element>>> = Rc::default();
    let down = {
        let (fingers, tapped, capture_target) = (Rc::clone(&fingers), Rc::clone(&tapped), svg.clone());
        Listener::new(svg, "pointerdown", move |event: PointerEvent| {
            let _ = capture_target.set_pointer_capture(event.pointer_id());
            let mut fingers = fingers.borrow_mut();
            let target = event
                .target()
                .and_then(|target| target.dyn_into::<Element>().ok());
            *tapped.borrow_mut() = target.filter(|_| fingers.is_empty());
            fingers.push((
                event.pointer_id(),
                f64::from(event.client_x()),
                f64::from(event.client_y()),
            ));
        })
    };
    let moved = {
        let (fingers, tapped, send, svg) =
            (Rc::clone(&fingers), Rc::clone(&tapped), send.clone(), svg.clone());
        Listener::new(&svg.clone(), "pointermove", move |event: PointerEvent| {
            let mut fingers = fingers.borrow_mut();
            let Some(at) = fingers.iter().position(|finger| finger.0 == event.pointer_id()) else {
                return;
            };
            let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
            let before = fingers[at];
            let msg = match fingers.get(1 - at.min(1)).filter(|_| fingers.len() == 2) {
                Some((_, other_x, other_y)) => {
                    let distance = |x: f64, y: f64| (x - other_x).hypot(y - other_y).max(1.0);
                    let top = svg.get_bounding_client_rect().top();
                    Msg::Zoom(
                        distance(x, y) / distance(before.1, before.2),
                        Some((y + other_y) / 2.0 - top),
                    )
                }
                None if tapped.borrow().is_some() && (y - before.2).abs() + (x - before.1).abs() < 5.0 => {
                    return;
                }
                None => Msg::Pan(before.2 - y),
            };
            fingers[at] = (before.0, x, y);
            *tapped.borrow_mut() = None;
            send.emit(msg);
        })
    };
    let up = |kind: &'static str| {
        let (fingers, tapped, send) = (Rc::clone(&fingers), Rc::clone(&tapped), send.clone());
        Listener::new(svg, kind, move |event: PointerEvent| {
            fingers
                .borrow_mut()
                .retain(|finger| finger.0 != event.pointer_id());
            let Some(element) = tapped
                .borrow_mut()
                .take()
                .filter(|_| event.type_() == "pointerup")
            else {
                return;
            };
            let named = element.closest("[data-event]").ok().flatten();
            let event = named.and_then(|named| named.get_attribute("data-event")?.parse().ok());
            send.emit(Msg::Pick(event.map(EventId)));
        })
    };
    vec![down, moved, up("pointerup"), up("pointercancel")]
}
