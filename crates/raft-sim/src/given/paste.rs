//! Reads a table as people type or paste it, and says which lines were no logs.

mod header;
mod quoted;

use super::error::{Problem, TableError};
use super::parse::{
    CELL_ENDS, EMPTY_WORDS, INDEX_WORDS, STOPPED_WORDS, clean_label, count_numbers, ends_cell, ends_word,
    has_word_in, is_decoration, is_in, is_number, read_body, without_markup, words,
};
use super::shape::{self, PastedRow, ROLE_WORDS, counts_up, names_variable};
use super::{Row, Table};
use crate::story::Language;
use raft::Term;

/// Slides break a line with a vertical tab.
const LINE_ENDS: [char; 7] = ['\n', '\r', '\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];
const NODE_WORDS: &str = "node server leader follower replica peer knoten log";
const BEFORE_TERM: &str = "for in at of im";
const LATEX_FRAMES: &str = "begin end caption label centering cline";

/// A table, and what else its text had.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reading {
    /// The table.
    pub table: Table,
    /// The line with the indexes, and the first of them.
    pub indexes: Option<(usize, u64)>,
    /// The lines that are titles or brackets. Empty lines and rulers are not listed.
    pub skipped: Vec<usize>,
    is_quoted: bool,
}

impl Reading {
    /// Says what was read: "3 nodes; line 1 is the row of indexes."
    #[must_use]
    pub fn sentence(&self, language: Language) -> String {
        let mut text = match self.table.rows().len() {
            1 => say!(language, "1 node", "1 Knoten"),
            count => say!(language, "{count} nodes", "{count} Knoten"),
        };
        let rows = self.table.rows();
        let repeats = |row: &&Row| rows.iter().filter(|other| other.label == row.label).count() > 1;
        if let Some(label) = rows.iter().filter(repeats).find_map(|row| row.label.as_ref()) {
            text += &say!(
                language,
                "; several are called “{label}”",
                "; mehrere heißen „{label}“"
            );
        }
        if self.is_quoted {
            text += &say!(
                language,
                "; the labels are in quotes, so each line is read as written",
                "; die Namen stehen in Anführungszeichen, also gilt jede Zeile wörtlich"
            );
        }
        if let Some((line, first)) = self.indexes {
            text += &say!(
                language,
                "; line {line} is the row of indexes",
                "; Zeile {line} enthält die Indizes"
            );
            if first != 1 {
                text += &say!(
                    language,
                    ", and its {first} is entry 1 here",
                    ", und ihre {first} ist hier Eintrag 1"
                );
            }
        }
        let lines: Vec<_> = self.skipped.iter().map(usize::to_string).collect();
        match (lines.len(), lines.join(", ")) {
            (0, _) => {}
            (1, line) => {
                text += &say!(
                    language,
                    "; line {line} is skipped",
                    "; Zeile {line} wird übergangen"
                );
            }
            (_, lines) => {
                text += &say!(
                    language,
                    "; lines {lines} are skipped",
                    "; die Zeilen {lines} werden übergangen"
                );
            }
        }
        text + "."
    }
}

enum Line {
    Row(Row),
    /// With the first index.
    Indexes(u64),
    Skipped,
}

pub(super) fn read(text: &str) -> Result<Reading, TableError> {
    let plain = without_markup(text)?.replace("\r\n", "\n");
    let text = text.replace("\r\n", "\n");
    let (table, other_line) = quoted::read(&text);
    let Some(other_line) = other_line else {
        return Ok(Reading {
            table: table?,
            indexes: None,
            skipped: Vec::new(),
            is_quoted: true,
        });
    };
    guess(plain).map_err(|error| {
        // If a line is added to a quoted table, that line is at fault.
        let blamed = error
            .line()
            .checked_sub(1)
            .and_then(|at| text.split(LINE_ENDS).nth(at));
        if table.is_ok() && other_line > error.line() && blamed.is_some_and(quoted::is_quoted) {
            Problem::OtherShape.at(other_line)
        } else {
            error
        }
    })
}

fn guess(text: String) -> Result<Reading, TableError> {
    // JSON on one line.
    let text = if text.starts_with('{') && !text.trim().contains('\n') {
        text.replace("],", "]\n")
    } else {
        text
    };
    let is_latex = text.contains('&') && text.contains('\\');
    let (mut rows, mut indexes, mut skipped) = (Vec::new(), None, Vec::new());
    let has_states = has_word_in(STOPPED_WORDS, &text);
    let mut previous = String::new();
    let mut name_above = None;
    let mut empty_cells = None;
    for (number, line) in (1..).zip(text.split(LINE_ENDS)) {
        let line = if is_latex {
            without_latex(line)
        } else {
            line.to_owned()
        };
        let line = header::as_indexes(&line).unwrap_or(line);
        if line.contains(ends_cell) && line.chars().all(ends_word) {
            empty_cells = empty_cells.or(Some(number));
        }
        let line = line.trim_start_matches(ends_word);
        if !is_ruler(line, rows.is_empty()) {
            match read_line(line, rows.is_empty()).map_err(|problem| problem.at(number))? {
                Line::Indexes(_) | Line::Skipped if header::names_other_column(line, has_states) => {
                    return Err(Problem::OtherColumn.at(number));
                }
                Line::Indexes(first) => indexes = Some((number, first)),
                Line::Skipped if rows.is_empty() && is_role(line) => {
                    return Err(Problem::TitleOrLog.at(number));
                }
                Line::Skipped => skipped.push(number),
                Line::Row(row) => {
                    if rows.is_empty() && is_plain_name(&previous) {
                        name_above = Some(number - 1);
                    }
                    // Above `Bob: 1`, the line `Alice:` is hardly a title, also if `Leader: 1` stands between them.
                    let is_named = row.label.as_deref().is_some_and(is_plain_name);
                    if let Some(line) = name_above.filter(|_| is_named) {
                        return Err(Problem::TitleOrLog.at(line));
                    }
                    name_above.take_if(|_| !row.label.as_deref().is_some_and(is_role));
                    rows.push(PastedRow {
                        line: number,
                        row,
                        has_colon: line.contains(':'),
                        is_only_label: words(line).len() == 1
                            && !line.contains([':', '['])
                            && !line.contains(ends_cell),
                    });
                }
            }
        }
        line.trim_end_matches(ends_word)
            .trim_end_matches(':')
            .clone_into(&mut previous);
    }
    let indexes = shape::take_indexes(&mut rows).or(indexes);
    // Only a label tells an empty log from a spare row of a spreadsheet.
    if let Some(line) = empty_cells.filter(|_| rows.iter().any(|pasted| pasted.row.label.is_none())) {
        return Err(Problem::EmptyCells.at(line));
    }
    shape::check(&rows)?;
    for PastedRow { line, row, .. } in &rows {
        if let [Term(digits)] = row.terms[..]
            && row.term.is_none()
            && may_be_several(digits)
        {
            return Err(Problem::Digits(digits).at(*line));
        }
    }
    let table = Table::new(rows.into_iter().map(|pasted| (pasted.line, pasted.row)).collect())?;
    Ok(Reading {
        table,
        indexes,
        skipped,
        is_quoted: false,
    })
}

/// Turns a line of a `tabular` into cells between tabs. A command such as `\textbf` leaves its argument.
fn without_latex(line: &str) -> String {
    let mut parts = line.split('%').next().unwrap_or_default().split('\\');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (command, rest) = part.split_at(
            part.find(|char: char| !char.is_ascii_alphabetic())
                .unwrap_or(part.len()),
        );
        if is_in(LATEX_FRAMES, command) {
            break;
        }
        // The argument of `\cellcolor` is no content.
        text += if command.ends_with("color") {
            rest.split_once('}').map_or(rest, |(_, after)| after)
        } else {
            rest
        };
    }
    text.replace(['{', '}', '$', '_'], "").replace('&', "\t")
}

fn has_adjacent_numbers(text: &str) -> bool {
    words(text)
        .windows(2)
        .any(|pair| is_number(pair[0]) && is_number(pair[1]))
}

/// Single dashes are an empty log, except below the header of a Markdown table.
fn is_ruler(line: &str, is_first: bool) -> bool {
    line.chars().all(is_decoration)
        && (!has_word_in(EMPTY_WORDS, line)
            || is_first && line.contains('|') && line.matches('-').count() > 1)
}

fn read_line(line: &str, is_first: bool) -> Result<Line, Problem> {
    let (label, body, is_certain) = split_label(line);
    let label = &clean_name(label);
    if line.trim_end().ends_with(['[', '{']) {
        // Brackets may open around the table. Around one log, they would put each term on a line of its own.
        let opens_table = is_first && (label.is_empty() || !is_short_name(label)) && count_numbers(line) == 0;
        return opens_table.then_some(Line::Skipped).ok_or(Problem::Groups);
    }
    if line.chars().all(|char| ends_word(char) || "])}".contains(char)) {
        return Ok(Line::Skipped);
    }
    if line
        .split(ends_cell)
        .skip(1)
        .any(|cell| names_variable(cell.trim()))
        && count_numbers(line) == 0
    {
        return Err(Problem::OtherColumn);
    }
    let (row, has_colon) = (read_body(body), line.contains(':'));
    let first_index = row.as_ref().ok().and_then(|row| counts_up(&row.terms));
    if label == "#" || has_word_in(INDEX_WORDS, label) {
        let has_numbers = row.is_ok_and(|row| !row.terms.is_empty()) || has_word_in("0", body);
        return match first_index {
            Some(first) => Ok(Line::Indexes(first)),
            None if has_numbers => Err(Problem::Indexes),
            None if words(body).iter().filter(|word| is_short_name(word)).count() > 1 => {
                Err(Problem::Columns)
            }
            None => Ok(Line::Skipped),
        };
    }
    if !is_short_name(label) {
        let (name, rest) = (words(label), words(body));
        let is_node_word = name.first().is_some_and(|word| is_in(NODE_WORDS, word));
        if let Some(first) =
            first_index.filter(|_| is_first && is_certain && !has_colon && name.len() == 1 && rest.len() > 1)
        {
            let is_header = is_node_word && !is_in("follower", label);
            if is_header || first == 1 {
                return is_header
                    .then_some(Line::Indexes(first))
                    .ok_or(Problem::UnclearLabel);
            }
        }
        let names_node =
            is_node_word && (count_numbers(line) > 0 || name.get(1).is_some_and(|word| is_short_name(word)));
        let has_log = has_adjacent_numbers(line)
            || rest.first().is_some_and(|word| is_certain && is_number(word))
            || row.is_ok() && (body.contains('[') || rest.len() > count_numbers(body));
        if !names_node && !has_log {
            if is_first {
                return Ok(Line::Skipped);
            } else if !has_colon {
                return Err(Problem::UnclearLabel);
            }
        }
        if !is_certain || has_adjacent_numbers(label) {
            return Err(Problem::UnclearLabel);
        }
    }
    // A page number can stand between dashes.
    let mut row = row.map_err(|problem| {
        if label.is_empty() && problem == Problem::Gap(1) {
            Problem::NumberOrLog
        } else {
            problem
        }
    })?;
    read_label(label, &mut row)?;
    let has_log = !row.terms.is_empty() || has_word_in(EMPTY_WORDS, body) || body.contains('[');
    if row.label.is_none() && !has_log {
        return Err(Problem::UnclearLabel);
    }
    Ok(Line::Row(row))
}

/// `112` may be three terms, but `110` and `21` may not.
fn may_be_several(number: u64) -> bool {
    (10..=Table::TERM_MAX).contains(&number) && number.to_string().as_bytes().is_sorted()
}

/// The first key of a JSON object can have its brace on the same line.
fn clean_name(label: &str) -> String {
    // Removing LaTeX can join two stars, which an address would drop.
    clean_label(&label.replace("**", ""))
        .trim_start_matches(|char| char == '{' || is_decoration(char))
        .to_owned()
}

/// Moves a state such as `(crashed)` or `term 5` from the label to the row.
fn read_label(label: &str, row: &mut Row) -> Result<(), Problem> {
    let bracket = label.rfind(['(', '[']).filter(|at| *at > 0);
    let (name, remark) = label.split_at(bracket.unwrap_or(label.len()));
    let (mut kept, mut role) = (Vec::<&str>::new(), String::new());
    for (all, is_remark) in [
        (Vec::from_iter(name.split_whitespace()), false),
        (words(remark), true),
    ] {
        let mut rest = all.into_iter().peekable();
        while let Some(word) = rest.next() {
            let term = is_in("term", word)
                .then(|| rest.next_if(|next| is_number(next)))
                .flatten();
            if let Some(term) = term {
                kept.pop_if(|last| is_in(BEFORE_TERM, last));
                row.term = row.term.or(term.parse().ok().map(Term));
            } else if is_in(STOPPED_WORDS, word) {
                row.is_stopped = true;
            } else if !is_remark {
                kept.push(word);
            } else if is_in(ROLE_WORDS, word) {
                role = format!(" ({word})");
            } else if !is_in(BEFORE_TERM, word) {
                return Err(Problem::UnknownState(
                    word.chars().take(Table::LABEL_CHARS_MAX).collect(),
                ));
            }
        }
    }
    let name = clean_name(&(kept.join(" ") + &role));
    // What is left must read the same when the table is printed and read again.
    if name != label {
        return read_label(&name, row);
    }
    if name == "#" || has_word_in(INDEX_WORDS, &name) {
        return Err(Problem::UnclearLabel);
    }
    row.label = (!name.is_empty()).then_some(name);
    Ok(())
}

/// Returns the label, the rest, and whether a colon or the end of a cell stands between them.
fn split_label(line: &str) -> (&str, &str, bool) {
    if let Some((label, body)) = line.split_once(':') {
        let body = body.trim_start();
        return (label, body.strip_prefix(ends_cell).unwrap_or(body), true);
    }
    let end = line
        .find(|char| ends_word(char) || "=[".contains(char))
        .unwrap_or(line.len());
    let (word, rest) = line.split_at(line[..end].find(')').map_or(end, |bracket| bracket + 1));
    let bare = word.trim_start_matches('(');
    let is_ordinal = bare.strip_suffix(['.', ')']).is_some_and(is_number);
    let is_name =
        bare.starts_with(|char: char| char.is_alphabetic() || char == '#') && read_body(word).is_err();
    if !is_ordinal && !is_name {
        return ("", line, true);
    }
    // In `Server 1, 1, 2`, the first number may be a term.
    let before_comma = line.split_once(',').filter(|(cell, _)| cell.trim() == word);
    let cell = before_comma.or(line.split_once(CELL_ENDS));
    // As in figure 7: `leader for term 8`.
    let names_term =
        |cell: &str| has_word_in("term", cell) && count_numbers(cell) == 1 && is_in("leader", word);
    let is_label = |cell: &str| cell.trim() == word || !is_short_name(word) || names_term(cell);
    if let Some((cell, body)) = cell.filter(|(cell, _)| is_label(cell)) {
        return (cell, body, true);
    }
    match line
        .get(..9)
        .filter(|start| start.eq_ignore_ascii_case("log index"))
    {
        Some(start) => (start, line[9..].trim_start_matches(ends_word), true),
        None => (word, rest, false),
    }
}

/// `A`, `(a)`, `S1` and `leader` need no colon. `Figure` in `Figure 7` is no such name.
fn is_short_name(label: &str) -> bool {
    let is_short = label.chars().filter(|char| char.is_alphabetic()).count() <= 1;
    let is_numbered = label.ends_with(|char: char| char.is_ascii_digit());
    let mut chars = label.strip_prefix('#').unwrap_or(label).chars();
    chars.all(|char| char.is_alphanumeric() || "().-_".contains(char))
        && (is_short || is_numbered || is_in("leader", label))
}

/// `Follower`, `old leader` and `Follower (crashed)` may name a node. `Leader election` does not.
fn is_role(text: &str) -> bool {
    let text = text.replace(':', " ");
    let mut words = words(&text);
    words.retain(|word| !is_in(STOPPED_WORDS, word));
    matches!(words[..], [role] | [_, role] if is_in(ROLE_WORDS, role))
}

fn is_plain_name(text: &str) -> bool {
    text.chars().all(char::is_alphabetic) && !is_short_name(text)
}
