//! Parses `faq` lines: the questions that a text answers.

use super::header;
use super::lines::Line;
use crate::chapter::Caption;
use raft_sim::story::Language;

/// Adds the line's question, or translates the last one.
pub(super) fn read(line: &Line<'_>, questions: &mut Vec<Caption>) -> Result<(), String> {
    if line.language.is_none() {
        questions.push(Caption::default());
    }
    match questions.last_mut() {
        Some(question) if !question.has(Language::German) => header::text(question, line),
        _ if line.language == Some("de") => Err("`faq de` must follow the `faq` that it translates".into()),
        _ => header::text(&mut Caption::default(), line),
    }
}
