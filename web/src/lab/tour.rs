//! Texts of the tour's chapters. The page fetches them in one file when they are first needed.

use raft_lessons::CHAPTERS;
use std::cell::OnceCell;

/// Separator between the chapters in the file.
const BETWEEN: char = '\u{c}';

thread_local! {
    static TEXTS: OnceCell<Vec<String>> = const { OnceCell::new() };
}

/// Stores the chapters from the file. Returns `false` if the file has the wrong number of chapters, because
/// it belongs to another version of the page, or if chapters are already stored.
pub fn keep(file: &str) -> bool {
    let texts: Vec<_> = file.split(BETWEEN).map(str::to_owned).collect();
    texts.len() == CHAPTERS.len() && TEXTS.with(|kept| kept.set(texts).is_ok())
}

/// Returns `true` if the chapters have been fetched.
pub fn is_here() -> bool {
    TEXTS.with(|texts| texts.get().is_some())
}

/// Passes the text of a chapter to `read`, and returns the result. `number` is the chapter's index, counted
/// from 0. Returns `None` if the chapters have not been fetched.
pub(crate) fn text<T>(number: usize, read: impl FnOnce(&str) -> Option<T>) -> Option<T> {
    // Native tests cannot fetch the file, so they use the chapters that are part of the program.
    #[cfg(not(target_arch = "wasm32"))]
    if !is_here() {
        keep(&CHAPTERS.join(&BETWEEN.to_string()));
    }
    TEXTS.with(|texts| read(texts.get()?.get(number)?))
}
