//! Reads the rows of a table as people type or paste them.

use super::error::{Problem, TableError};
use super::{Row, Table};
use crate::{Settings, letter};
use raft::{NodeId, Term};

/// What separates the cells of a spreadsheet or a Markdown table. Commas are also typed between terms.
const CELL_ENDS: [char; 3] = ['\t', ';', '|'];
const NODE_WORDS: [&str; 7] = ["node", "server", "follower", "replica", "peer", "knoten", "log"];

/// Returns each row with the number of its line.
pub(super) fn rows(text: &str) -> Result<Vec<(usize, Row)>, TableError> {
    if text.len() > Table::BYTES_MAX {
        return Err(Problem::TooLong.at(0));
    }
    let text = text
        .replace("\r\n", "\n")
        .replace(['\u{feff}', '\u{200b}', '"', '*', '`'], "");
    let mut rows = Vec::new();
    for (number, line) in (1..).zip(text.split(['\n', '\r'])) {
        let line = line.trim_matches(|char: char| char.is_whitespace() || ends_cell(char));
        let is_ruler = line.contains("--") && !line.contains(char::is_alphanumeric) && line.len() > 2;
        if !line.is_empty() && !is_ruler {
            let row = read_line(line, rows.is_empty()).map_err(|problem| problem.at(number))?;
            rows.extend(row.map(|row| (number, row)));
        }
    }
    Ok(rows)
}

fn ends_cell(char: char) -> bool {
    char == ',' || CELL_ENDS.contains(&char)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| char.is_whitespace() || ends_cell(char) || "[]()=".contains(char))
        .filter(|word| !word.is_empty())
}

/// Returns `None` for a title or a row of indexes.
fn read_line(line: &str, is_first: bool) -> Result<Option<Row>, Problem> {
    let (label, body, is_certain) = split_label(line);
    let name = label.to_ascii_lowercase();
    let row = read_body(body);
    let counts = row.as_ref().is_ok_and(|row| counts_up(&row.terms));
    if ["index", "indi", "idx"].iter().any(|word| name.contains(word)) || name == "#" {
        let has_numbers = row.is_ok_and(|row| !row.terms.is_empty()) || words(body).any(|word| word == "0");
        return if counts || !has_numbers {
            Ok(None)
        } else {
            Err(Problem::Indexes)
        };
    }
    let is_heading = NODE_WORDS.contains(&&*name) && name != "follower" && !line.contains(':');
    if is_first && is_heading && counts && is_certain {
        return Ok(None);
    }
    let is_log = is_certain && row.is_ok() && !body.is_empty();
    if !is_log && !is_short_name(&name) {
        let numbers = words(line).filter(|word| word.parse::<u64>().is_ok()).count();
        let names_node = words(&name).next().is_some_and(|word| NODE_WORDS.contains(&word)) && numbers > 0;
        if is_first && !names_node && 2 * numbers <= words(line).count() {
            return Ok(None);
        }
        if !is_certain {
            return Err(Problem::UnclearLabel);
        }
    }
    // A slash separates the rows of an address.
    let label = label.replace(
        |char: char| char == '/' || char.is_control() || ends_cell(char),
        " ",
    );
    let label = Some(label.trim().to_owned()).filter(|label| !label.is_empty());
    Ok(Some(Row { label, ..row? }))
}

/// Returns the label, the rest, and whether a colon or the end of a cell stands between them.
fn split_label(line: &str) -> (&str, &str, bool) {
    if let Some((label, body)) = line.split_once(':') {
        let body = body.trim_start();
        return (label.trim(), body.strip_prefix(ends_cell).unwrap_or(body), true);
    }
    let (word, rest) = line
        .split_once(|char: char| char.is_whitespace() || ends_cell(char))
        .unwrap_or((line, ""));
    if !word.ends_with(')') && (read_body(word).is_ok() || word.parse::<i128>().is_ok()) {
        return ("", line, true);
    }
    // In `Server 1, 1, 2`, the first number may be a term.
    let before_comma = line.split_once(',').filter(|(cell, _)| *cell == word);
    let cell = line.split_once(CELL_ENDS).or(before_comma);
    if let Some((cell, body)) = cell.filter(|(cell, _)| cell.trim() == word || !is_short_name(word)) {
        return (cell.trim(), body, true);
    }
    match line
        .get(..9)
        .filter(|start| start.eq_ignore_ascii_case("log index"))
    {
        Some(start) => (start, &line[9..], true),
        None => (word, rest, false),
    }
}

/// `A`, `(a)`, `S1` and `leader` need no colon. `Figure` in `Figure 7` is no such name.
fn is_short_name(label: &str) -> bool {
    let is_short = label.chars().filter(|char| char.is_alphabetic()).count() <= 1;
    let is_numbered = label.ends_with(|char: char| char.is_ascii_digit());
    !label.contains(' ') && (is_short || is_numbered || label.eq_ignore_ascii_case("leader"))
}

fn read_body(body: &str) -> Result<Row, Problem> {
    let (mut row, mut has_ended) = (Row::default(), false);
    let body = body.to_ascii_lowercase();
    let cells = body
        .split(ends_cell)
        .map(|cell| if cell.trim().is_empty() { "-" } else { cell });
    let mut words = cells.flat_map(words);
    while let Some(word) = words.next() {
        let not_a_term = || Problem::NotATerm(word.chars().take(Table::LABEL_CHARS_MAX).collect());
        if ["-", "--", "\u{2013}", "\u{2014}", "_", "empty", "leer"].contains(&word) {
            has_ended = true;
        } else if ["stopped", "gestoppt", "crashed"].contains(&word) {
            row.is_stopped = true;
        } else if let Some(number) = word.strip_prefix("term").filter(|_| row.term.is_none()) {
            let number = if number.is_empty() {
                words.next().unwrap_or_default()
            } else {
                number
            };
            row.term = Some(Term(number.parse().map_err(|_| not_a_term())?));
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
    Ok(row)
}

fn counts_up(terms: &[Term]) -> bool {
    !terms.is_empty() && (1..).zip(terms).all(|(index, term)| term.0 == index)
}

/// Rejects a first row without a label that may be the indexes.
pub(super) fn check_first_row(rows: &[(usize, Row)]) -> Result<(), TableError> {
    let [(line, first), (_, second), ..] = rows else {
        return Ok(());
    };
    let is_longest = rows.iter().all(|(_, row)| row.terms.len() <= first.terms.len());
    let is_suspect = second.label.is_some() || first.terms.len() > 3;
    if first.label.is_none() && counts_up(&first.terms) && is_longest && is_suspect {
        return Err(Problem::IndexesOrLog.at(*line));
    }
    Ok(())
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
