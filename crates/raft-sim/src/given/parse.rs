//! Reads the rows of a table as people type or paste them.

use super::error::{Problem, TableError};
use super::{Row, Table};
use crate::{Settings, letter};
use raft::{NodeId, Term};

/// What separates the cells of a spreadsheet or a Markdown table. Commas are also typed between terms.
const CELL_ENDS: [char; 3] = ['\t', ';', '|'];
/// Slides break a line with a vertical tab.
const LINE_ENDS: [char; 7] = ['\n', '\r', '\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];
const NODE_WORDS: &str = "node server leader follower replica peer knoten log";
const INDEX_WORDS: &str =
    "index indexes indices indizes idx logindex log-index log_index position slot entry eintrag";
const EMPTY_WORDS: &str = "- -- \u{2013} \u{2014} \u{2205} _ empty leer";
const STOPPED_WORDS: &str = "stopped gestoppt crashed down";

/// Returns each row with the number of its line.
pub(super) fn rows(text: &str) -> Result<Vec<(usize, Row)>, TableError> {
    if text.len() > Table::BYTES_MAX {
        return Err(Problem::TooLong.at(0));
    }
    let text = text
        .replace("\r\n", "\n")
        .replace(['\u{feff}', '\u{200b}', '"', '`'], "")
        .replace("**", "")
        .replace('\u{ff1a}', ":");
    let (mut rows, mut previous) = (Vec::new(), "");
    for (number, line) in (1..).zip(text.split(LINE_ENDS)) {
        let line = line.trim_start_matches(ends_word);
        if !is_ruler(line, rows.is_empty())
            && let Some(row) = read_line(line, rows.is_empty()).map_err(|problem| problem.at(number))?
        {
            // Above `Bob: 1`, the line `Alice:` is hardly a title.
            if rows.is_empty() && is_plain_name(previous) && row.label.as_deref().is_some_and(is_plain_name) {
                return Err(Problem::TitleOrLog.at(number - 1));
            }
            rows.push((number, row));
        }
        previous = line.trim_end_matches(ends_word).trim_end_matches(':');
    }
    Ok(rows)
}

fn ends_cell(char: char) -> bool {
    char == ',' || CELL_ENDS.contains(&char)
}

fn ends_word(char: char) -> bool {
    char.is_whitespace() || ends_cell(char)
}

fn words(text: &str) -> Vec<&str> {
    let parts = text.split(|char| ends_word(char) || "[](){}=".contains(char));
    parts.filter(|word| !word.is_empty()).collect()
}

fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}

fn has_word_in(list: &str, text: &str) -> bool {
    words(text).iter().any(|word| is_in(list, word))
}

fn is_number(word: &str) -> bool {
    word.parse::<u64>().is_ok()
}

fn count_numbers(text: &str) -> usize {
    words(text).iter().filter(|word| is_number(word)).count()
}

fn has_adjacent_numbers(text: &str) -> bool {
    words(text)
        .windows(2)
        .any(|pair| is_number(pair[0]) && is_number(pair[1]))
}

/// The characters of rulers and bullets.
fn is_decoration(char: char) -> bool {
    ends_word(char) || "-=_+:*\u{2022}\u{2500}".contains(char)
}

/// Single dashes are an empty log, except below the header of a Markdown table.
fn is_ruler(line: &str, is_first: bool) -> bool {
    line.chars().all(is_decoration) && (!has_word_in(EMPTY_WORDS, line) || is_first && line.contains('|'))
}

/// Returns `None` for a title or a row of indexes.
fn read_line(line: &str, is_first: bool) -> Result<Option<Row>, Problem> {
    let (label, body, is_certain) = split_label(line);
    // A slash separates the rows of an address.
    let label = label.replace(
        |char: char| char == '/' || char.is_control() || ends_cell(char),
        " ",
    );
    let label = label.trim_start_matches(is_decoration).trim();
    let (row, has_colon) = (read_body(body), line.contains(':'));
    let counts = row.as_ref().is_ok_and(|row| counts_up(&row.terms));
    if label == "#" || has_word_in(INDEX_WORDS, label) {
        let has_numbers = row.is_ok_and(|row| !row.terms.is_empty()) || has_word_in("0", body);
        return if counts || !has_numbers {
            Ok(None)
        } else {
            Err(Problem::Indexes)
        };
    }
    if !is_short_name(label) {
        let (name, rest) = (words(label), words(body));
        let is_node_word = name.first().is_some_and(|word| is_in(NODE_WORDS, word));
        if is_first && counts && is_certain && !has_colon && name.len() == 1 && rest.len() > 1 {
            let is_header = is_node_word && !is_in("follower", label);
            return is_header.then_some(None).ok_or(Problem::UnclearLabel);
        }
        let names_node =
            is_node_word && (count_numbers(line) > 0 || name.get(1).is_some_and(|word| is_short_name(word)));
        let has_log = has_adjacent_numbers(line)
            || rest.first().is_some_and(|word| is_certain && is_number(word))
            || row.is_ok() && (body.contains('[') || rest.len() > count_numbers(body));
        if !names_node && !has_log {
            if is_first {
                return Ok(None);
            } else if !has_colon {
                return Err(Problem::UnclearLabel);
            }
        }
        if !is_certain || has_adjacent_numbers(label) {
            return Err(Problem::UnclearLabel);
        }
    }
    let mut row = row?;
    row.is_stopped |= has_word_in(STOPPED_WORDS, label);
    row.label = (!label.is_empty()).then(|| label.to_owned());
    Ok(Some(row))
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
    if let Some((cell, body)) = cell.filter(|(cell, _)| cell.trim() == word || !is_short_name(word)) {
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

fn is_plain_name(text: &str) -> bool {
    text.chars().all(char::is_alphabetic) && !is_short_name(text)
}

/// Terms in groups, as in `1 1; 1 2`, may be several logs, or a log and another column.
fn has_groups(terms: &str) -> bool {
    [",", "\t;|)]}"].iter().any(|ends| {
        let mut groups = terms.split(|char| ends.contains(char));
        let all = count_numbers(terms);
        groups.any(|group| (2..all).contains(&count_numbers(group)))
    })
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

fn counts_up(terms: &[Term]) -> bool {
    !terms.is_empty() && (1..).zip(terms).all(|(index, term)| term.0 == index)
}

/// Rejects a row without a label that may be the indexes.
pub(super) fn check_for_indexes(rows: &[(usize, Row)]) -> Result<(), TableError> {
    let [first, (_, second), ..] = rows else {
        return Ok(());
    };
    let (last, above) = (&rows[rows.len() - 1], &rows[..rows.len() - 1]);
    let is_header = second.label.is_some() || first.1.terms.len() > 3;
    let is_footer = last.1.terms.len() > 1 && above.iter().all(|(_, row)| row.label.is_some());
    for ((line, row), is_suspect) in [(first, is_header), (last, is_footer)] {
        let is_longest = rows.iter().all(|(_, other)| other.terms.len() <= row.terms.len());
        if row.label.is_none() && counts_up(&row.terms) && is_longest && is_suspect {
            return Err(Problem::IndexesOrLog.at(*line));
        }
    }
    Ok(())
}

/// Rejects rows without labels whose first terms may be the numbers of the nodes.
pub(super) fn check_first_column(rows: &[(usize, Row)]) -> Result<(), TableError> {
    let is_numbered = (1..)
        .zip(rows)
        .all(|(number, (_, row))| row.label.is_none() && row.terms.first() == Some(&Term(number)));
    if rows.len() > 2 && is_numbered {
        return Err(Problem::NumbersOrTerms.at(rows[0].0));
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
