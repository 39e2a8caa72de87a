//! Shows a trace from `raftarium check`: the messages of the user's own Raft that prove a broken rule.

mod texts;
pub mod view;

use crate::browser::storage;
use crate::features::request::Request;
use raft_tape::trace::Trace;
use std::rc::Rc;

/// Returns the request that shows a trace file.
///
/// # Errors
/// The file is damaged, or from a later version.
pub fn open(text: &str) -> Result<Request, String> {
    let trace = (text.len() <= Trace::BYTES_MAX).then(|| read(text)).flatten();
    let trace = trace.ok_or_else(|| texts::UNREADABLE.to_owned())?;
    storage::save_trace(text);
    Ok(Request::OpenTrace(trace))
}

/// Returns the trace that was open before a reload.
pub fn restore() -> Option<Rc<Trace>> {
    read(&storage::trace()?)
}

fn read(text: &str) -> Option<Rc<Trace>> {
    let json = js_sys::JSON::parse(text).ok()?;
    let trace = serde_wasm_bindgen::from_value::<Trace>(json).ok()?;
    trace.is_valid().then(|| Rc::new(trace))
}
