//! The key below a strip. It explains only the signs that the panels have.

use crate::features::strip::texts::key as texts;
use crate::i18n::Text;
use raft_narration::story::entry::is_no_op;
use raft_narration::strip::Strip;
use raft_narration::strip::history::Verdict;
use raft_narration::strip::logs::{Cell, Row};
use raft_sim::{EntryText, EntryView};

pub(super) fn key(strip: &Strip) -> String {
    let logs = || strip.panels.iter().map(|panel| &panel.logs);
    let rows = || logs().flat_map(|logs| &logs.rows);
    let has_row = |test: fn(&Row) -> bool| rows().any(test);
    let has_cell = |test: &dyn Fn(&Cell) -> bool| rows().flat_map(|row| &row.cells).any(test);
    let has_entry = |test: fn(&EntryView) -> bool| has_cell(&|cell| cell.entry.as_ref().is_some_and(test));
    let is_history = match strip.answer().map(|answer| &answer.verdict) {
        _ if strip.panels.is_empty() => return String::new(),
        Some(Verdict::No { .. }) => return texts::OF_REASON.into(),
        verdict => verdict.is_some(),
    };
    let parts: [(bool, Text); 12] = [
        (is_history, texts::OF_HISTORY),
        (has_cell(&|_| true), texts::STATUS),
        (has_cell(&|cell| cell.entry.is_none()), texts::FOLDED),
        (has_cell(&|cell| cell.is_lost), texts::STRUCK),
        (has_cell(&|cell| cell.is_followed), texts::FOLLOWED),
        (
            has_entry(|entry| matches!(entry.text, EntryText::Configuration(_))),
            texts::MEMBERS,
        ),
        (has_row(|row| row.leads), texts::CROWN),
        (!is_history && has_entry(is_no_op), texts::START),
        (logs().any(|logs| logs.message.is_some()), texts::ARROW),
        (has_row(|row| row.votes == Some(true) && !row.leads), texts::TICK),
        (has_row(|row| row.votes == Some(false)), texts::CROSS),
        (
            is_history && has_row(|row| !row.is_stopped && !row.labels.is_empty()),
            texts::CUT_OFF,
        ),
    ];
    let shown = parts.iter().filter(|(is_shown, _)| *is_shown);
    Vec::from_iter(shown.map(|(_, text)| text.now())).join(" ")
}
