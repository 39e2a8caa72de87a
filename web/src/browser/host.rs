//! The browser as a visit needs it. No other file writes the address or the browser's history.

use crate::browser::{self, address, crash, lesson_files, storage, window};
use raft_lab::visit::host::{File, Host, Timer};
use raft_sim::Recording;
use std::cell::Cell;
use yew::Callback;

pub struct Browser {
    keeps_query: Cell<bool>,
    ontimer: Callback<Timer>,
    onfile: Callback<(File, Option<String>)>,
}

impl Browser {
    pub const fn new(ontimer: Callback<Timer>, onfile: Callback<(File, Option<String>)>) -> Self {
        Self {
            keeps_query: Cell::new(true),
            ontimer,
            onfile,
        }
    }
}

impl Host for Browser {
    fn read(&self, key: &str) -> Option<String> {
        storage::read(key)
    }

    fn write(&self, key: &str, value: Option<&str>) -> bool {
        storage::write(key, value)
    }

    fn keys(&self) -> Vec<String> {
        storage::keys()
    }

    fn read_of_tab(&self, key: &str) -> Option<String> {
        storage::read_of_tab(key)
    }

    fn write_of_tab(&self, key: &str, value: &str) {
        storage::write_of_tab(key, value);
    }

    fn is_first_visit(&self) -> bool {
        storage::is_new()
    }

    fn is_return(&self) -> bool {
        browser::is_return()
    }

    fn is_in_frame(&self) -> bool {
        browser::parent().is_some()
    }

    fn query(&self) -> String {
        browser::query()
    }

    fn drop_query(&self) {
        self.keeps_query.set(false);
        let (fragment, state) = self.entry();
        self.write_entry(&fragment, &state.unwrap_or_default(), false);
    }

    fn entry(&self) -> (String, Option<String>) {
        let hash = window().location().hash().unwrap_or_default();
        let state = window()
            .history()
            .ok()
            .and_then(|history| history.state().ok()?.as_string());
        (hash.trim_start_matches('#').to_owned(), state)
    }

    fn write_entry(&self, fragment: &str, state: &str, is_new: bool) -> bool {
        let mut address = match self.keeps_query.get() {
            true => window().location().pathname().unwrap_or_default() + &browser::query(),
            false => address::page(),
        };
        // Two slashes would begin the name of a server.
        if address.starts_with("//") {
            address.insert_str(0, "/.");
        }
        if !fragment.is_empty() {
            address = address + "#" + fragment;
        }
        let _ = window().history().and_then(|history| match is_new {
            true => history.push_state_with_url(&state.into(), "", Some(&address)),
            false => history.replace_state_with_url(&state.into(), "", Some(&address)),
        });
        // Chromium ignores too many changes without an error.
        self.entry().1.as_deref() == Some(state)
    }

    fn go_back(&self) {
        let _ = window().history().and_then(|history| history.back());
    }

    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a number of milliseconds"
    )]
    fn unix_millis(&self) -> u64 {
        js_sys::Date::now() as u64
    }

    fn new_seed(&self) -> Option<u64> {
        browser::new_seed()
    }

    fn set_timer(&self, millis: i32, timer: Timer) {
        let ontimer = self.ontimer.clone();
        browser::set_timeout(millis, move || ontimer.emit(timer));
    }

    fn fetch(&self, file: File) {
        let onfile = self.onfile.clone();
        yew::platform::spawn_local(async move {
            let text = match file {
                File::Chapters => lesson_files::chapters().await,
                File::Cards => lesson_files::cards().await,
            };
            onfile.emit((file, text));
        });
    }

    fn keep_for_crash(&self, recording: Option<Recording>) {
        crash::set_recording(recording);
    }
}
