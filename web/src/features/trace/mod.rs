//! Shows a trace from `raftarium check`: the messages of the user's own Raft that prove a broken rule.

mod texts;
pub mod view;

use crate::features::request::Request;
use raft_tape::Trace;
use std::rc::Rc;

/// Returns the request that shows a trace file.
///
/// # Errors
/// The file is damaged, or from a later version.
pub fn open(bytes: &[u8]) -> Result<Request, String> {
    let text = std::str::from_utf8(bytes)
        .ok()
        .filter(|text| text.len() <= Trace::BYTES_MAX);
    let json = text.and_then(|text| js_sys::JSON::parse(text.trim_start_matches('\u{feff}')).ok());
    let read = |json: wasm_bindgen::JsValue| {
        let outline = serde_wasm_bindgen::from_value(json.clone()).ok()?;
        let trace = serde_wasm_bindgen::from_value::<Trace>(json).ok()?;
        trace
            .is_valid()
            .then(|| Request::OpenTrace(Rc::new((trace, outline))))
    };
    json.and_then(read).ok_or_else(|| texts::UNREADABLE.to_owned())
}
