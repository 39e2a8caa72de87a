//! Chooses what the nodes wear: their cells of the column that the caption is about, and at a leader its count of copies.

use crate::stage::board::cell::{Cell, Content, Status};
use crate::stage::board::table::{Row, Table};
use crate::stage::scene::ReplicaCount;
use raft_lessons::Sign;
use raft_sim::{Cluster, EntryText, Index, NodeId, Observed};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Worn {
    pub(crate) node: NodeId,
    pub(crate) cell: Cell,
    /// The entry that `cell` has just replaced.
    pub(crate) replaced: Option<Cell>,
    pub(crate) copies: Option<ReplicaCount>,
}

/// Returns something for each node that has a cell in the first gray band. `counts` is false if no disc may have dots.
pub(super) fn of(cluster: &Cluster, table: &Table, counts: bool) -> Vec<Worn> {
    let has_band = |index: &u64| {
        let mut columns = table.columns.iter();
        columns.any(|column| !column.is_folded() && column.width > 0 && column.indices.contains(index))
    };
    let index = table.named.iter().map(|(index, _)| *index).find(has_band);
    let Some(index) = index.filter(|_| !table.hidden.contains(&Sign::Logs)) else {
        return Vec::new();
    };
    let in_column = |cells: &[Cell]| cells.iter().find(|cell| cell.index == index).cloned();
    let of_row = |row: &Row| {
        let cell = in_column(&row.cells)?;
        // Counting the copies of an earlier term's entry would teach the bug of figure 8.
        let is_counted =
            counts && row.head.leads && cell.term == row.head.term && cell.status != Status::Lost;
        let node = cluster.node(row.head.node).filter(|_| is_counted);
        let node = node.filter(|node| !node.status.configuration.is_joint());
        Some(Worn {
            node: row.head.node,
            replaced: in_column(&row.head.replaced),
            copies: node.and_then(|node| ReplicaCount::by(&node, Index(index))),
            cell,
        })
    };
    let is_routine = |cell: &Cell| match &cell.content {
        Content::Entry { entry, .. } => {
            matches!(&entry.text, EntryText::Command(command) if cluster.is_routine_command(command))
        }
        _ => cell.text.is_empty(),
    };
    let worn = Vec::from_iter(table.rows.iter().filter_map(of_row));
    match (worn.iter()).all(|one| is_routine(&one.cell) && one.replaced.iter().all(is_routine)) {
        true => Vec::new(),
        false => worn,
    }
}
