//! Compares the logs of a table, to say why an entry is safe.

pub mod texts;

use raft_sim::given::{Row, Table};
use raft_sim::{Index, LogId, NodeId, Term};

/// Orders logs by how up to date they are (§5.4.1).
pub fn rank(row: &Row) -> (Option<Term>, usize) {
    (row.terms.last().copied(), row.terms.len())
}

/// Returns the nodes whose logs do not have this entry.
pub fn lacking(table: &Table, entry: LogId) -> Vec<NodeId> {
    let has_it = |row: &Row| {
        (1..)
            .zip(&row.terms)
            .any(|(index, term)| LogId::new(*term, Index(index)) == entry)
    };
    table
        .nodes()
        .filter(|(_, row)| !has_it(row))
        .map(|(node, _)| node)
        .collect()
}
