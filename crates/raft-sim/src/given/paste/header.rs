//! Recognises a header with a column whose numbers would be mistaken for entries.

use super::has_adjacent_numbers;
use crate::given::parse::{CELL_ENDS, INDEX_WORDS, ends_cell, has_word_in, is_in, is_number, words};
use crate::given::shape::names_variable;

const NODE_COLUMN: &str =
    "# node nodes server servers replica peer member host machine process name id knoten rechner";
const LOG_COLUMN: &str = "log logs entries terms content contents eintr\u{e4}ge inhalt";
const STATE_COLUMN: &str = "state status zustand";
const VARIABLES: &str = "commit committed commitidx applied vote voted match next last len length l\u{e4}nge";
/// Words that make a line a title.
const PROSE: &str = "the of in at on after before is are and with der die das des im nach vor von und mit";

/// A column for the state is harmless if the table `has_states` such as `crashed`.
pub(super) fn names_other_column(line: &str, has_states: bool) -> bool {
    let has_cells = line.trim_end_matches(ends_cell).contains(CELL_ENDS);
    if line.contains('?') && !has_cells {
        return false;
    }
    let line = line.replace(['-', '_', ':', '.', '/', '\\'], " ");
    let (before, rest) = line.split_once('(').unwrap_or((&line, ""));
    let (remark, after) = rest.split_once(')').unwrap_or((rest, ""));
    let line = before.to_owned() + after;
    let (all, has_indexes) = (words(&line), has_adjacent_numbers(&line));
    let is_variable = |word: &str| names_variable(word) || is_in(VARIABLES, word);
    let is_log = |word: &str| is_in(LOG_COLUMN, word) || is_in(INDEX_WORDS, word);
    let is_name = |text: &str| {
        text.contains(char::is_alphabetic)
            && !text.contains(|char: char| char.is_ascii_digit())
            && !(has_states && has_word_in(STATE_COLUMN, text))
    };
    let has_log = has_indexes || all.iter().any(|word| is_log(word));
    // `# Raft logs` is a heading in Markdown.
    let starts_with_node = all
        .first()
        .is_some_and(|word| *word != "#" && is_in(NODE_COLUMN, word));
    let is_prose = !has_cells && has_word_in(PROSE, &line);
    let has_columns = (has_log || starts_with_node) && !is_prose;
    let columns = line.split(ends_cell).filter(|cell| is_name(cell)).count();
    let is_header = has_columns && (columns > 1 || has_indexes || has_log && starts_with_node);
    let is_other = |(at, word): (usize, &&str)| {
        // As in `term 5` and `Figure 7`.
        let has_value = !has_indexes && all.get(at + 1).is_some_and(|next| is_number(next));
        let is_unknown = is_name(word) && !is_log(word) && !is_in(NODE_COLUMN, word);
        // A title may say that each cell is a term.
        !has_value && (is_header && is_unknown || is_variable(word) && !(is_prose && is_in("term", word)))
    };
    has_columns && columns > 2
        || all.iter().enumerate().any(is_other)
        || words(remark)
            .iter()
            .any(|word| is_variable(word) && !is_in("term last", word))
}

/// Turns a header such as `Server, Index 1, Index 2` into `index: 1 2`.
pub(super) fn as_indexes(line: &str) -> Option<String> {
    let mut cells = line
        .trim_matches(ends_cell)
        .split(ends_cell)
        .map(words)
        .peekable();
    cells.next_if(|cell| matches!(cell[..], [word] if is_in(NODE_COLUMN, word)));
    let index = |cell: Vec<&str>| match cell[..] {
        [word, number] if is_in(INDEX_WORDS, word) && is_number(number) => Some(number.to_owned()),
        _ => None,
    };
    let indexes: Vec<_> = cells.map(index).collect::<Option<_>>()?;
    (indexes.len() > 1).then(|| format!("index: {}", indexes.join(" ")))
}
