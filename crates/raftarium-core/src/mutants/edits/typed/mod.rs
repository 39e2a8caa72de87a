//! Reads a rule that a person has typed, often with the names of their own program.
//!
//! A wrong reading gets a correct rule accused, so whatever could mean two things is refused with a question. Only the
//! translation is stored, so these readings can change without changing what a link means.

mod aliases;
mod doubts;
mod path;
#[cfg(test)]
mod tests;
mod translation;

use super::RuleName;
use super::expression::Tree;
use super::parse::{Parsed, check_length, parse};
use alloc::string::String;
use translation::Translation;

/// Returns the text in our names, and its tree. The place of a mistake is in `typed`.
pub(super) fn read(rule: RuleName, typed: &str) -> Parsed<(String, Tree)> {
    check_length(typed)?;
    let translation = Translation::of(rule, typed)?;
    let tree = parse(rule, &translation.text)
        .and_then(|tree| doubts::check(rule, &tree, &translation).map(|()| tree))
        .map_err(|(problem, span)| (problem, translation.origin(&span)))?;
    Ok((translation.text, tree))
}

/// Whether `word` is in a list of words with spaces between them.
fn is_among(word: &str, words: &str) -> bool {
    !word.is_empty() && words.split(' ').any(|known| known == word)
}
