//! Crash handling: after a panic, net.js shows an error page with the recording of the run, and the
//! application ignores all further yew messages.

use crate::browser::{storage, window};
use crate::i18n;
use js_sys::{Object, Reflect};
use raft_lab::visit::autosave::CRASH_MARK_KEY;
use raft_sim::Recording;
use std::cell::{Cell, RefCell};
use wasm_bindgen::JsValue;
use web_sys::{CustomEvent, CustomEventInit};

thread_local! {
    /// Recording of the current run for the error page. It ends at the user's last action, because a replay
    /// computes all later events.
    static SAVED: RefCell<Option<Recording>> = const { RefCell::new(None) };
    static HAS_PANICKED: Cell<bool> = const { Cell::new(false) };
}

/// Event that triggers a panic in browser tests.
pub const TEST_PANIC_EVENT: &str = "raftarium:panic";

/// Stores a recording for the error page. `None` for the run of a real cluster, which cannot be replayed from
/// a recording.
pub fn set_recording(recording: Option<Recording>) {
    SAVED.with(|saved| {
        if let Ok(mut saved) = saved.try_borrow_mut() {
            *saved = recording;
        }
    });
}

/// Returns `true` if the program has panicked. Its state is then unreliable.
pub fn has_panicked() -> bool {
    HAS_PANICKED.with(Cell::get)
}

/// Installs the panic hook, which passes the error message and the recording to the error page.
pub fn install_panic_hook() {
    // yew replaces other panic hooks with its own, so this hook is installed through yew.
    yew::set_custom_panic_hook(Box::new(|panic| {
        if HAS_PANICKED.with(|dead| dead.replace(true)) {
            return;
        }
        let recording = SAVED.with(|saved| {
            saved
                .try_borrow()
                .ok()
                .and_then(|saved| saved.as_ref().map(Recording::to_json))
        });
        // Prevent the next visit from restoring this run automatically, because the run might crash the page
        // again.
        storage::write(CRASH_MARK_KEY, Some("1"));
        report(&panic.to_string(), recording.as_deref());
    }));
}

fn report(panic: &str, recording: Option<&str>) {
    let message = match recording {
        Some(_) => i18n::CRASH_TEXT,
        None => i18n::live::CRASH_TEXT,
    };
    let detail = Object::new();
    let whole = format!("{panic}\n\n{}", recording.unwrap_or_default());
    let parts = [
        ("title", Some(i18n::CRASH_TITLE.now())),
        ("text", Some(message.now())),
        ("report", Some(whole.as_str())),
        ("recording", recording),
    ];
    for (name, value) in parts {
        if let Some(value) = value {
            let _ = Reflect::set(&detail, &JsValue::from_str(name), &JsValue::from_str(value));
        }
    }
    let init = CustomEventInit::new();
    init.set_detail(&detail);
    if let Ok(event) = CustomEvent::new_with_event_init_dict("raftarium:crash", &init) {
        let _ = window().dispatch_event(&event);
    }
}
