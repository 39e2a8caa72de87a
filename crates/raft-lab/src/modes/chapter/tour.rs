//! Texts of the tour's chapters. The page fetches them in one file when they are first needed.

pub use raft_lessons::TOUR;

use raft_lessons::{CORE_CHAPTERS, Chapter, tour_successor};
use std::cell::OnceCell;

/// Separator between the chapters in the file.
const CHAPTER_SEPARATOR: char = '\u{c}';

thread_local! {
    static TEXTS: OnceCell<Vec<String>> = const { OnceCell::new() };
}

/// Stores the chapters from the file. Returns `false` if the file has the wrong number of chapters, because
/// it belongs to another version of the page, or if chapters are already stored.
pub fn keep(file: &str) -> bool {
    let texts: Vec<_> = file.split(CHAPTER_SEPARATOR).map(str::to_owned).collect();
    texts.len() == TOUR.len() && TEXTS.with(|stored| stored.set(texts).is_ok())
}

/// Stores the chapters without fetching them. A program that calls this contains their texts.
pub fn load_built_in() {
    if !is_loaded() {
        keep(&TOUR.join(&CHAPTER_SEPARATOR.to_string()));
    }
}

/// Returns `true` if the chapters have been fetched.
pub(crate) fn is_loaded() -> bool {
    TEXTS.with(|texts| texts.get().is_some())
}

/// Parses the chapter with this index. Returns `None` if the chapters have not been fetched.
pub fn chapter(number: usize) -> Option<Chapter> {
    // Native tests cannot fetch the file, so they use the chapters that are part of the program.
    #[cfg(not(target_arch = "wasm32"))]
    load_built_in();
    TEXTS.with(|texts| Chapter::parse(texts.get()?.get(number)?).ok())
}

/// Returns the indices of the chapter and the step that an address names, or `None` if there is no such chapter.
/// A missing or unknown step is the first one.
pub fn find(name: &str, stop: Option<&str>) -> Option<(usize, usize)> {
    let (name, stop) = tour_successor(name, stop.unwrap_or_default());
    (0..TOUR.len()).find_map(|number| {
        let chapter = chapter(number)?;
        (chapter.name == name).then(|| (number, chapter.stop(stop).unwrap_or(0)))
    })
}

/// The index of the extra on figure 7. The chapter on repair offers it, and it ends in the editor of logs.
pub const FIGURE_7: usize = 14;

/// Returns false for the last chapter of the core and for the extras around [`FIGURE_7`], which end with the recap,
/// and for that one itself. A new extra goes at the end of the tour, so no index changes.
pub const fn has_next(number: usize) -> bool {
    number + 1 != CORE_CHAPTERS && number + 1 < FIGURE_7
}
