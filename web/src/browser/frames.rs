//! Animation frame loop. It requests frames only while it is running, so a paused or hidden page draws
//! nothing.

use crate::browser::window;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;

pub struct Frames {
    inner: Rc<Inner>,
}

type FrameCallback = Closure<dyn FnMut(f64)>;

struct Inner {
    runs: Cell<bool>,
    request_id: Cell<Option<i32>>,
    callback: RefCell<Option<FrameCallback>>,
}

impl Frames {
    /// Creates a stopped loop. Once started, it calls `draw` with the time of each frame in milliseconds.
    pub fn new(draw: impl Fn(f64) + 'static) -> Self {
        let inner = Rc::new(Inner {
            runs: Cell::new(false),
            request_id: Cell::new(None),
            callback: RefCell::new(None),
        });
        let weak = Rc::downgrade(&inner);
        let callback = Closure::new(move |millis: f64| {
            let Some(inner) = weak.upgrade() else { return };
            inner.request_id.set(None);
            if inner.runs.get() {
                // Request the next frame before calling `draw`, so that `draw` can cancel it by stopping the
                // loop.
                inner.request_frame();
                draw(millis);
            }
        });
        *inner.callback.borrow_mut() = Some(callback);
        Self { inner }
    }

    pub fn run(&self, runs: bool) {
        self.inner.runs.set(runs);
        if runs {
            self.inner.request_frame();
        } else if let Some(request_id) = self.inner.request_id.take() {
            let _ = window().cancel_animation_frame(request_id);
        }
    }
}

impl Inner {
    fn request_frame(&self) {
        if self.request_id.get().is_some() {
            return;
        }
        if let Some(callback) = &*self.callback.borrow() {
            self.request_id.set(
                window()
                    .request_animation_frame(callback.as_ref().unchecked_ref())
                    .ok(),
            );
        }
    }
}

impl Drop for Frames {
    fn drop(&mut self) {
        self.run(false);
    }
}
