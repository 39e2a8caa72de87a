//! Web page of Raftarium: a live Raft cluster in the browser.
//!
//! The crate `raft-lab` holds the state. `app` handles user input and renders the page, `stage` draws the
//! cluster, and `features` contains the other parts of the page, such as the timeline. `ui` has shared
//! widgets, `i18n` the texts, and `browser` the calls to browser APIs.

// The unit tests run natively. `wasm-pack test` would compile them, and then run none of them.
#![cfg(not(all(test, target_arch = "wasm32")))]

pub mod app;
pub mod browser;
pub mod features;
pub mod i18n;
pub mod stage;
pub mod ui;

/// Starts the page in the element `#app`.
pub fn start() {
    browser::crash::install_panic_hook();
    browser::locale::begin();
    if let Some(root) = browser::window()
        .document()
        .and_then(|document| document.get_element_by_id("app"))
    {
        yew::Renderer::<app::App>::with_root(root).render();
    }
}
