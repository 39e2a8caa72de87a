//! The texts that the page loads on demand: the cards and the tour's chapters.

use std::path::Path;

use anyhow::Result;

use crate::files::{list, read_text, source};

/// Returns the cards of Break Raft.
pub(crate) fn cards() -> Result<String> {
    read_for_page(&source("web/cards.txt"))
}

/// Returns the tour's chapters, separated by form feeds. `crates/raft-lab/src/modes/chapter/tour.rs` reads them.
pub(crate) fn tour() -> Result<String> {
    let chapters = list(&source("crates/raft-lessons/chapters"))?;
    let chapters: Vec<String> = chapters
        .iter()
        .map(|file| read_for_page(file))
        .collect::<Result<_>>()?;
    Ok(chapters.join("\u{c}"))
}

/// Leaves out comments and claims, which only authors and tests read. An indented line continues the one before it.
fn read_for_page(file: &Path) -> Result<String> {
    let mut is_needed = true;
    let text = read_text(file)?;
    let lines = text.split_inclusive('\n').filter(|line| {
        if !line.starts_with(' ') {
            is_needed = !["#", "always: ", "finally: "]
                .iter()
                .any(|start| line.starts_with(start));
        }
        is_needed
    });
    Ok(lines.collect())
}
