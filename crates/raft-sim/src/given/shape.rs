//! All lines of a pasted table have one shape. A line of another shape never becomes a node.

use super::Row;
use super::error::{Problem, TableError};
use super::parse::{has_word_in, is_in};
use crate::letter;
use raft::{NodeId, Term};

/// A label with one of these words fits among any others, as the leader of figure 7 does.
pub(super) const ROLE_WORDS: &str = "leader follower candidate kandidat";
/// Words that come before a number, but name no node.
const CAPTION_WORDS: &str = "commit committed page slide points question seite folie punkte aufgabe";

pub(super) struct PastedRow {
    pub(super) line: usize,
    pub(super) row: Row,
    pub(super) has_colon: bool,
    /// True if nothing follows the label, not even a colon or an empty cell.
    pub(super) is_only_label: bool,
}

/// Returns the first number if each is one more than the last.
pub(super) fn counts_up(terms: &[Term]) -> Option<u64> {
    let counts = terms
        .windows(2)
        .all(|pair| pair[0].0.checked_add(1) == Some(pair[1].0));
    terms
        .first()
        .filter(|first| counts && (terms.len() > 1 || first.0 == 1))
        .map(|first| first.0)
}

/// Returns `true` for words such as `term` and `commitIndex`.
pub(super) fn names_variable(text: &str) -> bool {
    let text = text.to_ascii_lowercase().replace([' ', '_'], "");
    let ends = [
        "term",
        "commitindex",
        "matchindex",
        "nextindex",
        "lastapplied",
        "votedfor",
    ];
    ends.iter().any(|end| text.ends_with(end))
}

fn is_longest(pasted: &PastedRow, rows: &[PastedRow]) -> bool {
    rows.iter()
        .all(|other| other.row.terms.len() <= pasted.row.terms.len())
}

/// Removes a row without a label that counts up above or below rows with labels. Returns its line and first index.
pub(super) fn take_indexes(rows: &mut Vec<PastedRow>) -> Option<(usize, u64)> {
    let at = rows.iter().position(|pasted| pasted.row.label.is_none())?;
    let (pasted, labelled) = (
        &rows[at],
        rows.iter().filter(|pasted| pasted.row.label.is_some()).count(),
    );
    // A short row at the end may be the rest of a log that did not fit on its line.
    let is_footer = at == labelled && is_longest(pasted, rows);
    let is_plain = !pasted.row.is_stopped && pasted.row.term.is_none() && pasted.row.terms.len() > 1;
    let fits = labelled > 0 && labelled + 1 == rows.len() && is_plain && (at == 0 || is_footer);
    let first = counts_up(&pasted.row.terms).filter(|_| fits)?;
    Some((rows.remove(at).line, first))
}

pub(super) fn check(rows: &[PastedRow]) -> Result<(), TableError> {
    let is_caption = |label: &str| names_variable(label) || is_in(CAPTION_WORDS, label);
    if let Some(pasted) = rows
        .iter()
        .find(|pasted| pasted.row.label.as_deref().is_some_and(is_caption))
    {
        return Err(Problem::OtherShape.at(pasted.line));
    }
    check_repeats(rows)?;
    // In a table that the editor has printed, some letters may have been replaced by names.
    let has_own_letter =
        |(node, pasted): (u32, &PastedRow)| pasted.row.label == Some(letter(NodeId(node)).to_string());
    let last_letter = (1..)
        .zip(rows)
        .map(has_own_letter)
        .enumerate()
        .filter(|(_, has)| *has)
        .last()
        .map_or(0, |(at, _)| at);
    let shapes: Vec<_> = rows
        .iter()
        .enumerate()
        .map(|(at, pasted)| Shape::of(pasted, at < last_letter))
        .collect();
    let misfits = |shape: &Shape| shapes.iter().filter(|other| !shape.fits(other)).count();
    let odd = shapes
        .iter()
        .map(misfits)
        .zip(rows)
        .max_by_key(|(misfits, _)| *misfits);
    match odd {
        Some((1.., pasted)) => Err(Problem::OtherShape.at(pasted.line)),
        _ if rows.iter().all(|pasted| pasted.row.label.is_none()) => check_unlabelled(rows),
        _ => check_lone_labels(rows),
    }
}

/// A name that comes again begins a second table, such as the next step of figure 8. Only a role may repeat.
fn check_repeats(rows: &[PastedRow]) -> Result<(), TableError> {
    let mut names = Vec::<&str>::new();
    for pasted in rows {
        let Some(label) = &pasted.row.label else { continue };
        let name = label.split_once(" (").map_or(&label[..], |(name, _role)| name);
        if !is_in(ROLE_WORDS, name) && names.iter().any(|other| other.eq_ignore_ascii_case(name)) {
            return Err(Problem::SameLabel.at(pasted.line));
        }
        names.push(name);
    }
    Ok(())
}

/// `(c)` on its own is an empty log next to `(b)`. Elsewhere it may be the name of a figure.
fn check_lone_labels(rows: &[PastedRow]) -> Result<(), TableError> {
    let end = |at: usize| {
        Some(u32::from(
            rows.get(at)?
                .row
                .label
                .as_ref()?
                .trim_end_matches([')', '.'])
                .chars()
                .next_back()?,
        ))
    };
    let follows = |at: usize| {
        end(at)
            .zip(end(at + 1))
            .is_some_and(|(first, second)| first + 1 == second)
    };
    for (at, pasted) in rows
        .iter()
        .enumerate()
        .filter(|(_, pasted)| pasted.is_only_label && pasted.row.label.is_some())
    {
        if !follows(at) && !at.checked_sub(1).is_some_and(follows) && rows.len() > 1 {
            return Err(Problem::TitleOrLog.at(pasted.line));
        }
    }
    Ok(())
}

/// Without labels, indexes and the numbers of lines and pages have the shape of logs.
fn check_unlabelled(rows: &[PastedRow]) -> Result<(), TableError> {
    let [first, second, ..] = rows else { return Ok(()) };
    let (last, before_last) = (&rows[rows.len() - 1], &rows[rows.len() - 2]);
    let are_numbered = |rows: &[PastedRow]| {
        (1..)
            .zip(rows)
            .all(|(number, pasted)| pasted.row.terms.first() == Some(&Term(number)))
    };
    if rows.len() > 2 && are_numbered(rows) {
        return Err(Problem::NumbersOrTerms.at(first.line));
    }
    // A spreadsheet whose corner is empty.
    let may_be_indexes = first.row.terms.len() > 1 && counts_up(&first.row.terms) == Some(1);
    if rows.len() > 2 && may_be_indexes && are_numbered(&rows[1..]) {
        return Err(Problem::NumbersOrTerms.at(second.line));
    }
    for (end, neighbour, indexes_min) in [(first, second, 2), (last, before_last, 4)] {
        let terms = &end.row.terms;
        let has_columns =
            rows.iter().filter(|pasted| pasted.row.terms.len() > 1).count() > 1 || terms.len() > 2;
        if has_columns && terms.len() >= indexes_min && counts_up(terms).is_some() && is_longest(end, rows) {
            return Err(Problem::IndexesOrLog.at(end.line));
        }
        let is_apart = end.line.abs_diff(neighbour.line) * (rows.len() - 1) > last.line - first.line;
        if is_apart && terms.len() == 1 && end.row.term.is_none() {
            return Err(Problem::NumberOrLog.at(end.line));
        }
    }
    for pasted in rows.iter().filter(|pasted| pasted.row.term.is_none()) {
        let others = rows.iter().filter(|other| other.row.terms != pasted.row.terms);
        let highest = others.map(|other| other.row.last_term().0).max();
        if matches!(pasted.row.terms[..], [Term(number)] if highest.is_some_and(|highest| number > highest.saturating_add(2)))
        {
            return Err(Problem::NumberOrLog.at(pasted.line));
        }
    }
    Ok(())
}

struct Shape {
    has_role: bool,
    /// Whether a label ends in a colon. `None` without a label.
    has_colon: Option<bool>,
    /// What the label shares with its like. `None` fits any label.
    pattern: Option<String>,
}

impl Shape {
    fn of(pasted: &PastedRow, may_be_any: bool) -> Self {
        let label = pasted.row.label.as_deref();
        Self {
            has_role: label.is_some_and(|label| has_word_in(ROLE_WORDS, label)),
            has_colon: label.map(|_| pasted.has_colon),
            pattern: label.filter(|label| *label != "L" && !may_be_any).map(pattern),
        }
    }

    fn fits(&self, other: &Self) -> bool {
        let patterns = self.pattern.as_ref().zip(other.pattern.as_ref());
        self.has_role
            || other.has_role
            || self.has_colon == other.has_colon && patterns.is_none_or(|(ours, theirs)| ours == theirs)
    }
}

/// `S1` and `S2` have one pattern. So have `(a)` and `(b)`, and `Alice` and `Bob`.
fn pattern(label: &str) -> String {
    let name = label.trim_end_matches([')', '.']);
    let stem = name.trim_end_matches(|char: char| char.is_ascii_digit());
    let mut chars = name.chars();
    let last = chars.next_back().unwrap_or_default();
    let is_camel_case = name.starts_with(char::is_lowercase) && name.contains(char::is_uppercase);
    if !name.contains(char::is_alphabetic) {
        "1".to_owned()
    } else if stem != name {
        format!("{stem}1")
    } else if !chars.as_str().ends_with(char::is_alphabetic) {
        // `N: 5` is no node after A, B and C.
        let class = match last {
            'A'..='K' => 'A',
            'L'..='Z' => 'X',
            _ => 'a',
        };
        format!("{}{class}", chars.as_str())
    } else if is_camel_case {
        name.to_owned()
    } else if name.starts_with(char::is_uppercase) {
        "Name".to_owned()
    } else {
        "name".to_owned()
    }
}
