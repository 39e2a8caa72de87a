//! Reads the words of one row, and the rows of an address. Nothing here guesses: `paste` does.

use super::error::{Problem, TableError};
use super::{Row, Table};
use crate::{Settings, letter};
use raft::{NodeId, Term};

/// What separates the cells of a spreadsheet or a Markdown table. Commas are also typed between terms.
pub(super) const CELL_ENDS: [char; 3] = ['\t', ';', '|'];
pub(super) const INDEX_WORDS: &str =
    "index indexes indices indizes idx logindex log-index log_index position slot entry eintrag";
pub(super) const EMPTY_WORDS: &str = "- -- \u{2013} \u{2014} \u{2205} _ empty leer";
pub(super) const STOPPED_WORDS: &str =
    "stopped crashed down failed offline dead off gestoppt ausgefallen abgest\u{fc}rzt";

/// Returns each row with its number. Each part between slashes is a row: `LABEL:WORDS`, or only `WORDS`.
pub(super) fn address(address: &str) -> Result<Vec<(usize, Row)>, TableError> {
    let (address, mut rows) = (without_markup(address)?, Vec::new());
    for (number, part) in (1..).zip(address.split('/')) {
        if part.trim().is_empty() {
            continue;
        }
        let (label, body) = part.split_once(':').unwrap_or(("", part));
        let mut row = read_body(body.trim_start_matches(ends_word)).map_err(|problem| problem.at(number))?;
        row.label = Some(clean_label(label)).filter(|label| !label.is_empty());
        if row
            .label
            .as_ref()
            .is_some_and(|label| has_word_in(INDEX_WORDS, label))
        {
            return Err(Problem::OtherShape.at(number));
        }
        rows.push((number, row));
    }
    Ok(rows)
}

/// Removes quotes, and what a text gains by being copied.
pub(super) fn without_markup(text: &str) -> Result<String, TableError> {
    if text.len() > Table::BYTES_MAX {
        return Err(Problem::TooLong.at(0));
    }
    let text = text.replace(['\u{feff}', '\u{200b}', '"', '`'], "");
    // Chinese and Japanese keyboards type their own digits, colon, commas and semicolon.
    let plain = |char| match char {
        '\u{ff1a}' => ':',
        '\u{ff0c}' | '\u{3001}' | '\u{ff64}' => ',',
        '\u{ff1b}' => ';',
        '\u{ff10}'..='\u{ff19}' => char::from_digit(u32::from(char) - 0xff10, 10).unwrap_or(char),
        other => other,
    };
    Ok(text.replace("**", "").chars().map(plain).collect())
}

/// Removes what separates rows and cells from a label.
pub(super) fn clean_label(label: &str) -> String {
    let is_separator =
        |char: char| "/\u{2028}\u{2029}".contains(char) || char.is_control() || ends_cell(char);
    let label = label.replace(is_separator, " ");
    label.trim_start_matches(is_decoration).trim().to_owned()
}

pub(super) fn ends_cell(char: char) -> bool {
    char == ',' || CELL_ENDS.contains(&char)
}

pub(super) fn ends_word(char: char) -> bool {
    char.is_whitespace() || ends_cell(char)
}

pub(super) fn words(text: &str) -> Vec<&str> {
    let parts = text.split(|char| ends_word(char) || "[](){}=".contains(char));
    parts.filter(|word| !word.is_empty()).collect()
}

pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}

pub(super) fn has_word_in(list: &str, text: &str) -> bool {
    words(text).iter().any(|word| is_in(list, word))
}

pub(super) fn is_number(word: &str) -> bool {
    word.parse::<u64>().is_ok()
}

pub(super) fn count_numbers(text: &str) -> usize {
    words(text).iter().filter(|word| is_number(word)).count()
}

/// The characters of rulers and bullets.
pub(super) fn is_decoration(char: char) -> bool {
    ends_word(char) || "-=_+:*\u{2022}\u{2500}".contains(char)
}

/// Terms in groups, as in `1 1; 1 2`, may be several logs, or a log and another column.
fn has_groups(terms: &str) -> bool {
    [",", "\t;|)]}"].iter().any(|ends| {
        let mut groups = terms.split(|char| ends.contains(char));
        let all = count_numbers(terms);
        groups.any(|group| (2..all).contains(&count_numbers(group)))
    })
}

pub(super) fn read_body(body: &str) -> Result<Row, Problem> {
    let (mut row, mut has_ended) = (Row::default(), false);
    let body = body.to_ascii_lowercase();
    let cells = body
        .split(ends_cell)
        .map(|cell| if cell.trim().is_empty() { "-" } else { cell });
    let mut words = cells.flat_map(words);
    while let Some(word) = words.next() {
        let not_a_term = || Problem::NotATerm(word.chars().take(Table::LABEL_CHARS_MAX).collect());
        if is_in(EMPTY_WORDS, word) {
            has_ended = true;
        } else if is_in(STOPPED_WORDS, word) {
            row.is_stopped = true;
        } else if let Some(number) = word.strip_prefix("term").filter(|_| row.term.is_none()) {
            let number = if number.is_empty() {
                words.next().unwrap_or_default()
            } else {
                number
            };
            row.term = Some(Term(number.parse().map_err(|_| not_a_term())?));
        } else if word.len() > 3 && word.chars().all(char::is_alphabetic) {
            return Err(Problem::UnknownState(
                word.chars().take(Table::LABEL_CHARS_MAX).collect(),
            ));
        } else {
            let term = word
                .parse()
                .ok()
                .filter(|term| *term > 0)
                .ok_or_else(not_a_term)?;
            if row.term.is_some() {
                return Err(Problem::EntryAfterTerm);
            }
            if has_ended {
                return Err(Problem::Gap(row.terms.len() + 1));
            }
            row.terms.push(Term(term));
        }
    }
    if has_groups(body.split_once("term").map_or(&body, |(terms, _)| terms)) {
        return Err(Problem::Groups);
    }
    Ok(row)
}

pub(super) fn check_limits(rows: &[(usize, Row)]) -> Result<(), TableError> {
    for (position, (line, row)) in rows.iter().enumerate() {
        let problem = if position == Settings::NODES_MAX as usize {
            Problem::TooManyNodes
        } else if row.terms.len() > Table::ENTRIES_MAX {
            Problem::TooManyEntries
        } else if row
            .terms
            .iter()
            .chain(&row.term)
            .any(|term| term.0 > Table::TERM_MAX)
        {
            Problem::HighTerm
        } else if row
            .label
            .iter()
            .any(|label| label.chars().count() > Table::LABEL_CHARS_MAX)
        {
            Problem::LongLabel
        } else if row.label.iter().any(|label| label.len() == 1)
            && rows[..position].iter().any(|(_, other)| other.label == row.label)
        {
            Problem::SameLabel
        } else {
            continue;
        };
        return Err(problem.at(*line));
    }
    if rows.is_empty() {
        Err(Problem::Empty.at(0))
    } else {
        Ok(())
    }
}

/// Gives a row that is labelled with the letter of a node to that node.
pub(super) fn order_by_letters(rows: &mut [(usize, Row)]) {
    for (position, node) in (0..rows.len()).zip(1..) {
        let name = Some(letter(NodeId(node)).to_string());
        if let Some(found) = rows.iter().position(|(_, row)| row.label == name) {
            rows.swap(position, found);
            rows[position].1.label = None;
        }
    }
}
