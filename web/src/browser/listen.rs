//! Event listeners and observers. Dropping one stops its callbacks.

use wasm_bindgen::convert::FromWasmAbi;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, EventTarget, IntersectionObserver, IntersectionObserverEntry, ResizeObserver};

pub struct Listener<E: ?Sized + 'static> {
    target: EventTarget,
    kind: &'static str,
    callback: Closure<dyn FnMut(E)>,
    /// `true` to handle events in the capture phase, before the elements inside the target.
    first: bool,
}

impl<E: FromWasmAbi + 'static> Listener<E>
where
    E: Sized,
{
    pub fn new(target: &EventTarget, kind: &'static str, handler: impl FnMut(E) + 'static) -> Self {
        Self::with(target, kind, handler, false)
    }

    /// Like `new`, but handles events in the capture phase, before the elements inside the target.
    pub fn first(target: &EventTarget, kind: &'static str, handler: impl FnMut(E) + 'static) -> Self {
        Self::with(target, kind, handler, true)
    }

    fn with(
        target: &EventTarget,
        kind: &'static str,
        handler: impl FnMut(E) + 'static,
        capture: bool,
    ) -> Self {
        let callback = Closure::new(handler);
        let function = callback.as_ref().unchecked_ref();
        let _ = target.add_event_listener_with_callback_and_bool(kind, function, capture);
        Self {
            target: target.clone(),
            kind,
            callback,
            first: capture,
        }
    }
}

impl<E: ?Sized + 'static> Drop for Listener<E> {
    fn drop(&mut self) {
        let callback = self.callback.as_ref().unchecked_ref();
        let _ = self
            .target
            .remove_event_listener_with_callback_and_bool(self.kind, callback, self.first);
    }
}

pub struct SizeObserver {
    observer: Option<ResizeObserver>,
    _callback: Closure<dyn FnMut(JsValue)>,
}

impl SizeObserver {
    /// Calls `changed` shortly after this function returns, and whenever the size of the element changes.
    pub fn new(element: &Element, changed: impl Fn() + 'static) -> Self {
        let callback = Closure::new(move |_: JsValue| changed());
        let observer = ResizeObserver::new(callback.as_ref().unchecked_ref()).ok();
        if let Some(observer) = &observer {
            observer.observe(element);
        }
        Self {
            observer,
            _callback: callback,
        }
    }
}

impl Drop for SizeObserver {
    fn drop(&mut self) {
        if let Some(observer) = &self.observer {
            observer.disconnect();
        }
    }
}

/// Observes whether an element is in view. In an embedded page, this also depends on how far the host page is
/// scrolled.
pub struct VisibilityObserver {
    observer: IntersectionObserver,
    _callback: Closure<dyn FnMut(js_sys::Array)>,
}

impl VisibilityObserver {
    /// Calls `changed` shortly after this function returns, and whenever the element becomes visible or
    /// hidden. Returns `None` if the browser does not support this.
    pub fn new(element: &Element, changed: impl Fn(bool) + 'static) -> Option<Self> {
        let callback = Closure::new(move |entries: js_sys::Array| {
            // Only the last entry describes the current state.
            let last = entries.pop().dyn_into::<IntersectionObserverEntry>();
            changed(last.is_ok_and(|entry| entry.is_intersecting()));
        });
        let observer = IntersectionObserver::new(callback.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(Self {
            observer,
            _callback: callback,
        })
    }
}

impl Drop for VisibilityObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
