//! Makes the panels of a trace from `raftarium check`. Nothing is replayed, because the program is not our core.

use super::logs::{Cell, Logs, Row};
use super::{Panel, texts};
use crate::format::shortened;
use raft_sim::{EntryText, EntryView, EventId, Index, Instant, LogId, NodeId, Term, letter};
use raft_tape::trace::{self, Trace};

/// Limits for what a file may ask for.
const PANELS_MAX: usize = 3;
const COLUMNS_MAX: u32 = 12;
const NAME_CHARS_MAX: usize = 12;
const LABEL_CHARS_MAX: usize = 40;
/// Names and labels are in English, as the sentences from the terminal are.
const YOU: &str = "you";

/// A trace without panels of its own gets its last steps.
pub fn panels(trace: &Trace) -> Vec<Panel> {
    let names: Vec<_> = (0..5).map(|row| name(trace, row)).collect();
    let mut told = trace.panels.clone();
    if told.is_empty() {
        let last = trace.steps.len().saturating_sub(PANELS_MAX)..trace.steps.len();
        told.extend(last.map(|step| {
            let mut panel = trace::Panel::default();
            (panel.step, panel.says) = (step, trace.steps[step].route.replace("->", "\u{2192}"));
            panel
        }));
    }
    told.retain(|panel| panel.step < trace.steps.len());
    told.truncate(PANELS_MAX);
    let rows = told.iter().flat_map(|panel| &trace.steps[panel.step].rows);
    let indexes = rows.flat_map(|row| &row.cells).map(|cell| cell.index);
    let first = indexes.clone().min().unwrap_or(1);
    let columns = first
        ..=indexes
            .fold(first, u32::max)
            .min(first.saturating_add(COLUMNS_MAX - 1));
    let panel = |(position, own): (usize, &trace::Panel)| {
        let step = &trace.steps[own.step];
        let named = trace.named_entry.filter(|_| position + 1 == told.len());
        let term = step.rows.iter().map(|row| row.term).max().unwrap_or(0);
        let is_sender = |row| own.label.as_ref().is_some_and(|(sender, _)| *sender == row);
        let row = |(number, row): (usize, &trace::Row)| Row {
            node: node(number),
            foreign_name: names.get(number).cloned(),
            term: row.term.into(),
            // A peer that the exam has left behind would distract with its crown.
            leads: row.leads && (!trace.is_exam || number == 0 || row.term == term || is_sender(number)),
            is_stopped: false,
            is_member: true,
            votes: None,
            labels: labels(own, number, &names),
            cells: (row.cells.iter().filter(|cell| columns.contains(&cell.index)))
                .map(|own| cell(own, first, row.commit, named == Some((number, own.index))))
                .collect(),
        };
        Panel {
            event: EventId(own.step as u64),
            at: Instant::default(),
            term: term.into(),
            says: own.says.clone(),
            // An omission has no message.
            why: if own.label.is_some() || trace.panels.is_empty() {
                step.text.clone()
            } else {
                String::new()
            },
            frame: own.is_mishandled.then(|| texts::MISHANDLED.now()),
            decision: None,
            logs: Logs {
                columns: columns
                    .clone()
                    .map(|index| (index.into(), index.into()))
                    .collect(),
                rows: step.rows.iter().enumerate().map(row).collect(),
                message: (own.label.as_ref().zip(own.receiver))
                    .map(|((from, _), to)| (node(*from), node(to))),
                has_only_terms: false,
            },
        }
    };
    told.iter().enumerate().map(panel).collect()
}

fn node(row: usize) -> NodeId {
    NodeId(u32::try_from(row).unwrap_or(u32::MAX).saturating_add(1))
}

fn name(trace: &Trace, row: usize) -> String {
    match trace.node_ids.get(row) {
        _ if trace.is_exam && row == 0 => YOU.to_owned(),
        Some(id) => shortened(id, NAME_CHARS_MAX),
        None => letter(node(row)).to_string(),
    }
}

fn labels(panel: &trace::Panel, row: usize, names: &[String]) -> Vec<String> {
    let action = panel.label.as_ref().filter(|(sender, _)| *sender == row);
    let mut labels = Vec::new();
    // What another node sends already tells its vote.
    if row == 0 || action.is_none() {
        let candidates =
            (names.iter().enumerate()).filter(|(candidate, _)| panel.votes.contains(&(row, *candidate)));
        let candidates = Vec::from_iter(candidates.map(|(candidate, name)| match &name[..] {
            YOU if candidate == row => "yourself",
            _ if candidate == row => "itself",
            name => name,
        }));
        labels.extend((!candidates.is_empty()).then(|| format!("voted for {}", candidates.join(" and "))));
    }
    labels.extend(action.map(|(_, label)| shortened(label, LABEL_CHARS_MAX)));
    labels
}

fn cell(cell: &trace::Cell, first: u32, commit: u32, is_followed: bool) -> Cell {
    let committed = cell.index <= commit;
    let entry = cell.term.map(|term| EntryView {
        id: LogId::new(Term(term.into()), Index(cell.index.into())),
        text: EntryText::Bytes(0),
        committed,
        committed_by_leader: committed,
        applied: false,
        durable: true,
        store: None,
    });
    Cell {
        column: (cell.index - first) as usize,
        text: if cell.text.is_empty() { "?" } else { &cell.text }.to_owned(),
        entry,
        is_followed,
        is_lost: cell.is_lost,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panel_that_points_outside_its_trace_is_cut_to_it() {
        let cell = |index| trace::Cell {
            index,
            term: None,
            text: String::new(),
            is_lost: false,
        };
        let row = trace::Row {
            term: 1,
            leads: false,
            commit: 0,
            cells: vec![cell(u32::MAX), cell(7)],
        };
        let step = trace::Step {
            ms: 0,
            route: String::new(),
            text: String::new(),
            json: String::new(),
            stderr: Vec::new(),
            rows: vec![row],
        };
        let panel = |step| trace::Panel {
            step,
            receiver: Some(usize::MAX),
            votes: vec![(0, 99)],
            label: Some((0, "x".repeat(1_000))),
            ..trace::Panel::default()
        };
        let panels = panels(&Trace {
            steps: vec![step],
            node_ids: vec!["n".repeat(1_000)],
            panels: [9, 0, 0, 0, 0].map(panel).into(),
            ..Trace::default()
        });
        let (logs, row) = (&panels[0].logs, &panels[0].logs.rows[0]);
        assert_eq!((panels.len(), logs.columns.len(), row.cells.len()), (3, 12, 1));
        assert_eq!(
            [&row.name(), &row.labels.concat()].map(|text| text.chars().count()),
            [12, 40]
        );
    }
}
