//! Web worker that searches for runs. The script worker.js passes the search request to it and then calls
//! [`search_step`] repeatedly. It is a separate program, so that only visitors who search for runs download
//! it.
//!
//! The native build does nothing. On the command line, use `raftarium search` instead.

use js_sys::{Array, Date, Function};
use raftarium_finder::{Finder, Report, SearchRequest};
use std::cell::RefCell;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Number of events between two checks of the clock.
const SLICE: u64 = 10_000;
/// Duration of one step in milliseconds. Between steps, the worker can be stopped.
const SLICE_MILLIS: f64 = 50.0;
/// Time between two reports: short enough to show progress, and long enough not to slow down the page.
const REPORT_MILLIS: f64 = 250.0;

fn main() {}

thread_local! {
    /// Callback that receives the reports of the search.
    static ON_REPORT: RefCell<Option<Function>> = const { RefCell::new(None) };
    static WORK: RefCell<Option<Work>> = const { RefCell::new(None) };
}

struct Work {
    finder: Finder,
    /// Start time of the search, in milliseconds since 1970.
    began: f64,
    /// Time of the latest report, in milliseconds since 1970.
    reported: f64,
}

fn send_report(report: Report) {
    ON_REPORT.with(|callback| {
        if let Some(callback) = &*callback.borrow() {
            let texts: Array = report.into_strings().into_iter().map(JsValue::from).collect();
            let _ = callback.call1(&JsValue::NULL, &texts);
        }
    });
}

/// Starts a search from a serialized [`SearchRequest`]. Must be called before [`search_step`]. `on_report` is
/// called with every report.
#[wasm_bindgen]
pub fn search_begin(order: Vec<String>, on_report: Function) {
    ON_REPORT.with(|callback| *callback.borrow_mut() = Some(on_report));
    std::panic::set_hook(Box::new(|panic| send_report(Report::failed(panic.to_string()))));
    let order = SearchRequest::from_strings(order).ok_or_else(|| "not an order".to_owned());
    match order.and_then(|order| Finder::new(&order)) {
        Ok(finder) => {
            let (began, reported) = (Date::now(), Date::now());
            let begun = Work {
                finder,
                began,
                reported,
            };
            WORK.with(|work| *work.borrow_mut() = Some(begun));
        }
        Err(fault) => send_report(Report::failed(fault)),
    }
}

/// Runs one step of the search. Returns `true` if there is more to do. The page can stop the worker between
/// two calls. If the page stops it during a call, some browsers let it run for several more seconds.
#[wasm_bindgen]
pub fn search_step() -> bool {
    WORK.with(|work| work.borrow_mut().as_mut().is_some_and(Work::step))
}

impl Work {
    fn step(&mut self) -> bool {
        let until = Date::now() + SLICE_MILLIS;
        loop {
            let more = self.finder.step(SLICE);
            let now = Date::now();
            if !more || now - self.reported >= REPORT_MILLIS {
                self.reported = now;
                #[allow(
                    clippy::cast_possible_truncation,
                    clippy::cast_sign_loss,
                    reason = "a span of time"
                )]
                send_report(self.finder.report((now - self.began) as u32));
            }
            if !more || now >= until {
                return more;
            }
        }
    }
}
