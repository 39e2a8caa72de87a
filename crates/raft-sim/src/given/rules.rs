//! Finds a rule of logs that a table breaks.

use super::Table;
use super::error::Problem;
use raft::Term;

pub(super) struct Broken {
    pub(super) problem: Problem,
    /// Rows and columns, from 0. The line of the last cell is reported.
    pub(super) cells: Vec<(usize, usize)>,
}

pub(super) fn broken(table: &Table) -> Option<Broken> {
    let count = table.rows().len();
    let mut pairs = (0..count).flat_map(|second| (0..second).map(move |first| (first, second)));
    (0..count)
        .find_map(|row| within_row(table, row))
        .or_else(|| pairs.find_map(|(first, second)| between_rows(table, first, second)))
        .or_else(|| unelected_term(table))
}

fn within_row(table: &Table, position: usize) -> Option<Broken> {
    let row = &table.rows()[position];
    if let Some(column) = row.terms.windows(2).position(|pair| pair[0] > pair[1]) {
        return Some(Broken {
            problem: Problem::TermFalls(column + 2),
            cells: vec![(position, column), (position, column + 1)],
        });
    }
    row.term.filter(|term| *term < row.last_term()).map(|_| Broken {
        problem: Problem::EntryFromLaterTerm(row.last_term()),
        cells: vec![(position, row.terms.len() - 1)],
    })
}

/// The number of entries up to the first difference.
pub(super) fn common_length(a: &[Term], b: &[Term]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

fn between_rows(table: &Table, first: usize, second: usize) -> Option<Broken> {
    let (a, b) = (&table.rows()[first].terms, &table.rows()[second].terms);
    let differs = common_length(a, b);
    if let Some(same) = (differs..a.len().min(b.len())).find(|column| a[*column] == b[*column]) {
        return Some(Broken {
            problem: Problem::LogMatching {
                same: same + 1,
                differs: differs + 1,
            },
            cells: vec![(first, differs), (first, same), (second, differs), (second, same)],
        });
    }
    a.iter().find_map(|term| {
        let start = |log: &[Term]| log.iter().position(|other| other == term);
        let (here, there) = (start(a)?, start(b)?);
        (here != there).then(|| Broken {
            problem: Problem::TwoBeginnings(*term),
            cells: vec![(first, here), (second, there)],
        })
    })
}

fn unelected_term(table: &Table) -> Option<Broken> {
    let (rows, last) = (table.rows(), table.last_term());
    let voters = rows.iter().filter(|row| row.term.is_none_or(|term| term >= last));
    let holder = rows.iter().position(|row| row.last_term() == last)?;
    (voters.count() <= rows.len() / 2).then(|| Broken {
        problem: Problem::NoMajority(last),
        cells: vec![(holder, rows[holder].terms.len() - 1)],
    })
}
