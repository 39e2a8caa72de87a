//! Saves runs in the browser's storage, so that a later visit can open them again. Storage may be unavailable
//! or full, and its content may be damaged.

use crate::browser::{storage, window};

/// Storage key of the last visit's run.
const LAST_RUN_KEY: &str = "raftarium.run";
/// Storage key of the recent runs.
const RECENT_RUNS_KEY: &str = "raftarium.recent";
/// Storage key of the crash mark. The mark is set after a crash. It is also set while the page opens a saved
/// run, because that run might crash the page.
const CRASH_MARK_KEY: &str = "raftarium.trial";

/// Returns the run from the last visit.
pub fn run() -> Option<String> {
    storage::read(LAST_RUN_KEY).filter(|text| !text.is_empty())
}

/// Saves the run; `None` removes the saved one. Returns `true` on success.
pub fn save_run(text: Option<&str>) -> bool {
    storage::write(LAST_RUN_KEY, text)
}

pub fn recent() -> String {
    storage::read(RECENT_RUNS_KEY).unwrap_or_default()
}

pub fn save_recent(text: &str) {
    storage::write(RECENT_RUNS_KEY, Some(text).filter(|text| !text.is_empty()));
}

/// Sets or clears the crash mark. If it is set, the next visit does not restore the saved run automatically.
pub fn set_crash_mark(on: bool) {
    storage::write(CRASH_MARK_KEY, on.then_some("1"));
}

/// Returns `true` if the crash mark is set, and clears it.
pub fn take_crash_mark() -> bool {
    let is_set = storage::read(CRASH_MARK_KEY).is_some();
    if is_set {
        set_crash_mark(false);
    }
    is_set
}

pub fn is_reload() -> bool {
    let Some(performance) = window().performance() else {
        return false;
    };
    let navigation = performance.get_entries_by_type("navigation").get(0);
    // Some browsers hide the navigation entry to prevent tracking. The visit then does not count as a reload.
    let kind = js_sys::Reflect::get(&navigation, &"type".into()).ok();
    kind.and_then(|kind| kind.as_string()).as_deref() == Some("reload")
}

/// Returns the current date and time, in milliseconds since 1970.
#[allow(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a number of milliseconds"
)]
pub fn unix_millis() -> u64 {
    js_sys::Date::now() as u64
}

/// Formats the local date and time for a language, such as `en`. `millis` is a time in milliseconds since
/// 1970.
#[allow(clippy::cast_precision_loss, reason = "a number of milliseconds")]
pub fn format_date(millis: u64, language: &str) -> String {
    let date = js_sys::Date::new(&wasm_bindgen::JsValue::from_f64(millis as f64));
    date.to_locale_string(language, &wasm_bindgen::JsValue::UNDEFINED)
        .into()
}
