//! A small log board that does not change and takes no input, for a card or a trace.

use crate::stage::board::columns::{Column, Kind, WIDE};
use crate::stage::board::grid::Grid;
use crate::stage::board::signs::CellSvg;
use crate::stage::board::table::{Cell, Row, RowHeader, Status, Table, Viewport};
use crate::stage::board::{Geometry, remarks, row};
use crate::stage::scene::{DisplayOptions, Motion, Scene};
use crate::stage::svg::{add, make, set};
use crate::ui::geometry::Rect;
use raft_lab::modes::focus::Focus;
use raft_sim::{Cluster, Micros, NodeId, Observed, letter};
use raft_tape::trace::{self, Step, Trace};
use web_sys::Element;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Thumbnail {
    table: Table,
    slots: u32,
}

impl Thumbnail {
    /// The logs of a cluster.
    pub(crate) fn of(cluster: &Cluster) -> Self {
        let (motion, fade) = (Motion::Stepped, Micros(1));
        let scene = Scene::at(cluster, DisplayOptions { motion, fade });
        let nodes = cluster.node_ids().filter_map(|node| cluster.node(node));
        let longest = nodes.map(|node| node.status.last.index.0).max();
        let slots = u32::try_from(longest.unwrap_or(0).clamp(4, 6)).unwrap_or(6);
        let viewport = Viewport {
            slots,
            ..Viewport::default()
        };
        let mut table = Table::of(cluster, &scene, &Focus::default(), viewport);
        table.rows.iter_mut().for_each(|row| row.head.state.clear());
        Self { table, slots }
    }

    /// The logs at a step of a trace. All steps have the same columns. `framed` is a row and an index.
    pub(crate) fn of_trace(trace: &Trace, step: &Step, framed: Option<(usize, u32)>) -> Self {
        let cells = trace
            .steps
            .iter()
            .flat_map(|step| &step.rows)
            .flat_map(|row| &row.cells);
        let (first, last) = cells.fold((u32::MAX, 1), |(first, last), cell| {
            (first.min(cell.index), last.max(cell.index))
        });
        let (first, slots) = (first.min(last), (last - first.min(last)).clamp(3, 11) + 1);
        let column = |slot: u32| {
            let index = u64::from(first) + u64::from(slot);
            Column {
                indices: index..=index,
                kind: Kind::Entry,
                offset: WIDE * slot,
                width: WIDE,
            }
        };
        let mut table = Table {
            columns: (0..slots).map(column).collect(),
            rows: (1..)
                .zip(&step.rows)
                .map(|(node, row)| trace_row(NodeId(node), row))
                .collect(),
            ..Table::default()
        };
        if let Some((row, index)) = framed.filter(|(_, index)| *index >= first && index - first < slots)
            && let Some(row) = table.rows.get_mut(row)
        {
            row.head.broken = Some(index.into());
        }
        Self { table, slots }
    }

    pub(crate) fn rows(&self) -> &[Row] {
        &self.table.rows
    }

    pub(crate) fn draw(&self, area: Rect) -> Element {
        let has_state = self.rows().iter().any(|row| !row.head.state.is_empty());
        let grid = Grid::bare(area, self.rows().len(), self.slots, has_state);
        let (table, board) = (&self.table, make("g", "board"));
        let geometry = Geometry { grid, table };
        remarks::headings(&board, &geometry);
        for Row { head, cells } in self.rows() {
            let group = add(&board, "g", "");
            set(&group, "data-row", &head.name.to_string());
            row::draw_head(&group, &add(&group, "g", ""), head, &geometry);
            for cell in cells {
                if let Some(rect) = geometry.area(head.node, cell) {
                    CellSvg::new(&group).draw(cell, rect);
                }
            }
            remarks::frame_broken(&group, &geometry, head);
        }
        board
    }
}

fn trace_row(node: NodeId, row: &trace::Row) -> Row {
    let cell = |cell: &trace::Cell| {
        let status = match cell.index {
            _ if cell.is_lost => Status::Lost,
            index if index <= row.commit => Status::KnownCommitted,
            _ => Status::Uncommitted,
        };
        let text = if cell.text.is_empty() { "?" } else { &cell.text };
        Cell {
            // A folded cell shows no term.
            kind: if cell.term.is_some() {
                Kind::Entry
            } else {
                Kind::Later
            },
            ..Cell::new(
                cell.index.into(),
                cell.term.unwrap_or(0).into(),
                text.to_owned(),
                status,
            )
        }
    };
    // Term 0 means that no message has shown one.
    let shown_term = match row.term {
        0 => String::new(),
        term => crate::i18n::term(term.into()),
    };
    let head = RowHeader {
        is_you: false,
        is_told: false,
        node,
        name: letter(node),
        label: None,
        island: 0,
        term: row.term.into(),
        leads: row.leads,
        stopped: false,
        snapshot: (0, 0),
        durable: 0,
        confirmed: 0,
        state: vec![shown_term],
        keys: 0,
        progress: None,
        behind: None,
        replaced: Vec::new(),
        broken: None,
    };
    Row {
        head,
        cells: row.cells.iter().map(cell).collect(),
    }
}
