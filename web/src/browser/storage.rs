//! Preferences and progress stored between visits. If storage is unavailable, full or damaged, the page uses
//! the defaults.

use crate::browser::window;
use raft_lab::visit::SPEED_KEY;
use std::cell::Cell;
use web_sys::Storage;

/// Start of all our keys. Other pages of the same origin share the storage.
const KEY_PREFIX: &str = "raftarium.";
const THEME_KEY: &str = "raftarium.theme";
const LANGUAGE_KEY: &str = "raftarium.language";
const SINGLE_KEYS_KEY: &str = "raftarium.letters";
const NARRATION_KEY: &str = "raftarium.narration";
const VIEW_KEY: &str = "raftarium.view";
const PANEL_KEY: &str = "raftarium.panel";
const TRIAL_KEY: &str = "raftarium.bet";
const RULE_DRAFT_KEY: &str = "raftarium.rule-draft";
/// Storage key of the run that net.js asks the page to reopen after a crash.
const REOPEN_KEY: &str = "raftarium.reopen";
const TRACE_KEY: &str = "raftarium.trace";
const LIST_POSITION_KEY: &str = "raftarium.list-position";

thread_local! {
    static DISABLED: Cell<bool> = const { Cell::new(false) };
}

/// Disables storage for this visit, because an embedded page neither reads nor writes it.
pub fn disable() {
    DISABLED.with(|flag| flag.set(true));
}

fn local() -> Option<Storage> {
    if DISABLED.with(Cell::get) {
        return None;
    }
    window().local_storage().ok().flatten()
}

/// Returns the storage that ends with the tab.
fn session() -> Option<Storage> {
    window().session_storage().ok().flatten()
}

pub(crate) fn read(name: &str) -> Option<String> {
    local()?.get_item(name).ok().flatten()
}

/// Stores a value; `None` removes it. Returns `true` on success.
pub(crate) fn write(name: &str, value: Option<&str>) -> bool {
    let Some(storage) = local() else { return false };
    let done = match value {
        Some(value) => storage.set_item(name, value),
        None => storage.remove_item(name),
    };
    done.is_ok()
}

pub(crate) fn keys() -> Vec<String> {
    let Some(storage) = local() else { return Vec::new() };
    let indices = 0..storage.length().unwrap_or(0);
    indices
        .filter_map(|index| storage.key(index).ok().flatten())
        .collect()
}

pub(crate) fn read_of_tab(name: &str) -> Option<String> {
    local().and(session())?.get_item(name).ok()?
}

pub(crate) fn write_of_tab(name: &str, value: &str) {
    if let Some(storage) = local().and(session()) {
        // If this value is too large, a reload must not show the one before it.
        let _ = storage.remove_item(name);
        let _ = storage.set_item(name, value);
    }
}

/// Returns what this tab has stored with [`write_own`], or else what another has stored last.
fn read_own(name: &str) -> Option<String> {
    (read_of_tab(name).or_else(|| read(name))).filter(|value| !value.is_empty())
}

fn write_own(name: &str, value: Option<&str>) {
    write_of_tab(name, value.unwrap_or_default());
    write(name, value);
}

/// Returns the chosen theme, `light` or `dark`, or `None` for the system's theme.
pub fn theme() -> Option<String> {
    read(THEME_KEY).filter(|theme| theme == "light" || theme == "dark")
}

/// Saves the theme, with `None` for the system's theme. theme.js reads it before the page is drawn.
pub fn save_theme(theme: Option<&str>) {
    write(THEME_KEY, theme);
}

/// Saves the language. theme.js reads it before the page is drawn.
pub fn save_language(language: &str) {
    write(LANGUAGE_KEY, Some(language));
}

/// Returns the rule that was being typed.
pub fn rule_draft() -> Option<String> {
    read_own(RULE_DRAFT_KEY)
}

pub fn save_rule_draft(draft: Option<&str>) {
    write_own(RULE_DRAFT_KEY, draft);
}

/// Returns the latest bet on an edit, with its verdict.
pub fn trial() -> Option<String> {
    read_own(TRIAL_KEY)
}

pub fn save_trial(trial: Option<&str>) {
    write_own(TRIAL_KEY, trial);
}

pub fn save_speed(speed: &str) {
    write(SPEED_KEY, Some(speed));
}

/// Returns `true` if single letters work as shortcuts.
pub fn single_keys() -> bool {
    read(SINGLE_KEYS_KEY).as_deref() != Some("off")
}

pub fn save_single_keys(single_keys: bool) {
    write(SINGLE_KEYS_KEY, Some(if single_keys { "on" } else { "off" }));
}

/// Returns `true` if screen readers announce what happens.
pub fn narration() -> bool {
    read(NARRATION_KEY).as_deref() != Some("off")
}

pub fn save_narration(narration: bool) {
    write(NARRATION_KEY, Some(if narration { "on" } else { "off" }));
}

/// Returns `true` if the cluster is shown as a table.
pub fn table_view() -> bool {
    read(VIEW_KEY).as_deref() == Some("table")
}

pub fn save_table_view(table: bool) {
    write(VIEW_KEY, Some(if table { "table" } else { "ring" }));
}

pub fn keeps_panel_open() -> bool {
    read(PANEL_KEY).as_deref() == Some("open")
}

pub fn save_keeps_panel_open(is_open: bool) {
    write(PANEL_KEY, is_open.then_some("open"));
}

/// Returns the run to reopen after a crash and removes it from storage, because it might crash the page
/// again.
pub fn take_reopened() -> Option<String> {
    let storage = session()?;
    let text = storage.get_item(REOPEN_KEY).ok().flatten()?;
    let _ = storage.remove_item(REOPEN_KEY);
    Some(text)
}

/// Returns the file of the trace that was opened last in this tab.
pub fn trace() -> Option<String> {
    read_of_tab(TRACE_KEY)
}

pub fn save_trace(text: &str) {
    write_of_tab(TRACE_KEY, text);
}

pub fn list_position() -> Option<i32> {
    read_of_tab(LIST_POSITION_KEY)?.parse().ok()
}

pub fn save_list_position(pixels: i32) {
    write_of_tab(LIST_POSITION_KEY, &pixels.to_string());
}

/// Returns `true` if no earlier visit has left a key, or if storage is unavailable.
pub fn is_new() -> bool {
    !keys().iter().any(|key| key.starts_with(KEY_PREFIX))
}
