//! Web worker that searches for runs on its own thread, so that the page stays responsive. It receives a
//! request, reports its progress, and can be stopped at any time.
//!
//! boot.js loads and starts the worker on demand. Only boot.js knows the address of the worker's script, and
//! only its Trusted Types policy allows this script.

use crate::browser::listen::Listener;
use crate::browser::request_boot_resource;
use crate::i18n;
use js_sys::Array;
use raftarium_worker::Report;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, MessageEvent};

/// A worker with a running search. Dropping it stops the search.
pub struct Worker {
    inner: web_sys::Worker,
    _listeners: [Listener<Event>; 2],
}

impl Worker {
    /// Starts a worker and sends it a request. `report_handler` is called with every report.
    ///
    /// # Errors
    /// Returns a message for the user if the worker could not be started.
    pub async fn start(
        request: Vec<String>,
        report_handler: impl Fn(Report) + Clone + 'static,
    ) -> Result<Self, String> {
        let inner = request_worker().await.ok_or(i18n::NO_WORKER)?;
        let on_report = report_handler.clone();
        let report = Listener::new(&inner, "message", move |event: Event| {
            let data = event.unchecked_ref::<MessageEvent>().data();
            let texts = data.dyn_ref::<Array>().map(|texts| texts.iter());
            let texts = texts.into_iter().flatten().filter_map(|text| text.as_string());
            let report = Report::from_strings(texts.collect());
            on_report(report.unwrap_or_else(|| Report::failed(i18n::WORKER_STOPPED)));
        });
        let fault = Listener::new(&inner, "error", move |_: Event| {
            report_handler(Report::failed(i18n::WORKER_STOPPED));
        });
        let worker = Self {
            inner,
            _listeners: [report, fault],
        };
        let request: Array = request.into_iter().map(JsValue::from).collect();
        worker.inner.post_message(&request).map_err(|_| i18n::NO_WORKER)?;
        Ok(worker)
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.inner.terminate();
    }
}

async fn request_worker() -> Option<web_sys::Worker> {
    request_boot_resource("worker").await?.dyn_into().ok()
}
