//! Web worker that searches for runs. The script worker.js passes the search request to it and then calls
//! [`search_step`] repeatedly. It is a separate program, so that only visitors who search for runs download
//! it.
//!
//! The native build does nothing. On the command line, use `raftarium search` instead.

use raftarium_worker::{EditRequest, Finder, Report, SearchRequest};
use std::cell::RefCell;
use wasm_bindgen::prelude::wasm_bindgen;

/// Number of events between two checks of the clock.
const EVENTS_PER_CLOCK_CHECK: u64 = 10_000;
/// Duration of one step in milliseconds. Between steps, the worker can be stopped.
const SLICE_MILLIS: f64 = 50.0;
/// Time between two reports: short enough to show progress, and long enough not to slow down the page.
const REPORT_INTERVAL_MILLIS: f64 = 250.0;

fn main() {}

// Declared here, because js-sys takes long to compile.
#[wasm_bindgen]
extern "C" {
    /// A JavaScript function that takes a report.
    pub type OnReport;

    #[wasm_bindgen(method)]
    fn call(function: &OnReport, this: Option<u8>, report: Vec<String>);

    #[wasm_bindgen(js_namespace = Date)]
    fn now() -> f64;
}

thread_local! {
    /// Callback that receives the reports of the search.
    static ON_REPORT: RefCell<Option<OnReport>> = const { RefCell::new(None) };
    static RUNNING_SEARCH: RefCell<Option<RunningSearch>> = const { RefCell::new(None) };
}

struct RunningSearch {
    finder: Finder,
    /// Start time of the search, in milliseconds since 1970.
    started_at: f64,
    /// Time of the latest report, in milliseconds since 1970.
    last_report_at: f64,
}

fn send_report(report: Report) {
    ON_REPORT.with(|callback| {
        if let Some(callback) = &*callback.borrow() {
            callback.call(None, report.into_strings());
        }
    });
}

/// Starts a search from a serialized [`SearchRequest`] or [`EditRequest`]. Must be called before [`search_step`]. `on_report` is
/// called with every report.
#[wasm_bindgen]
pub fn search_begin(order: Vec<String>, on_report: OnReport) {
    ON_REPORT.with(|callback| *callback.borrow_mut() = Some(on_report));
    std::panic::set_hook(Box::new(|panic| send_report(Report::failed(panic.to_string()))));
    let finder = match (
        EditRequest::from_strings(&order),
        SearchRequest::from_strings(order),
    ) {
        (Some(edits), _) => Ok(Finder::for_edits(&edits)),
        (None, Some(request)) => Finder::new(&request),
        (None, None) => Err("not a request".to_owned()),
    };
    match finder {
        Ok(finder) => {
            let (started_at, last_report_at) = (now(), now());
            let begun = RunningSearch {
                finder,
                started_at,
                last_report_at,
            };
            RUNNING_SEARCH.with(|work| *work.borrow_mut() = Some(begun));
        }
        Err(fault) => send_report(Report::failed(fault)),
    }
}

/// Runs one step of the search. Returns `true` if there is more to do. The page can stop the worker between
/// two calls. If the page stops it during a call, some browsers let it run for several more seconds.
#[wasm_bindgen]
pub fn search_step() -> bool {
    RUNNING_SEARCH.with(|work| work.borrow_mut().as_mut().is_some_and(RunningSearch::step))
}

impl RunningSearch {
    fn step(&mut self) -> bool {
        let until = now() + SLICE_MILLIS;
        loop {
            let more = self.finder.step(EVENTS_PER_CLOCK_CHECK);
            let now = now();
            if !more || now - self.last_report_at >= REPORT_INTERVAL_MILLIS {
                self.last_report_at = now;
                #[allow(
                    clippy::cast_possible_truncation,
                    clippy::cast_sign_loss,
                    reason = "a span of time"
                )]
                send_report(self.finder.report((now - self.started_at) as u32));
            }
            if !more || now >= until {
                return more;
            }
        }
    }
}
