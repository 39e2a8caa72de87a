//! The strip that answers how a table of logs could arise.

mod texts;

use super::logs::{Cell, Logs, Row, views};
use super::texts::{CUT_OFF, STOPPED};
use super::{Kind, Panel, Strip};
use crate::i18n::language;
use raft_sim::given::{self, Election, Holder, Occurs, Refutation, Table, Witness};
use raft_sim::{Cluster, Index, NodeView, Observed, Recording, Role, Running, Term};

/// A longer history leaves out its earliest panels.
const PANELS_MAX: usize = 16;
/// A large table gets fewer panels, because the page stands still while it draws their cells.
const CELLS_MAX: usize = 1_400;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    pub table: Table,
    pub verdict: Verdict,
    /// The sentences below the title.
    pub remark: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The real core gets there in this run.
    Yes(Box<Recording>),
    No {
        /// The same logs in a later term, in which they do occur.
        later: Option<Table>,
        /// The same logs in a cluster with more nodes, in which they do occur.
        larger: Option<Table>,
        /// `true` if these nodes alone get them in no later term either.
        is_final: bool,
    },
    Undecided,
}

impl Strip {
    /// For "yes", it has the run, and a panel for each election. For "no", it has the table with the reason.
    pub fn of_table(table: &Table) -> Self {
        let (verdict, panels, omitted) = match given::occurs(table) {
            Occurs::Yes(mut witness) => {
                let cells: usize = table.rows().iter().map(|row| row.terms.len()).sum();
                let shown = PANELS_MAX.min(CELLS_MAX / cells.max(1));
                let omitted = witness.elections.len().saturating_sub(shown);
                let verdict = Verdict::Yes(Box::new(witness.run.recording()));
                (verdict, elections(&mut witness, omitted), omitted)
            }
            Occurs::No(reason) => {
                let verdict = Verdict::No {
                    later: given::occurs_later(table),
                    larger: given::occurs_among_more(table),
                    is_final: reason.is_final,
                };
                (verdict, vec![refuted(table, &reason)], 0)
            }
            _ => (Verdict::Undecided, Vec::new(), 0),
        };
        let (title, remark) = texts::verdict(&verdict, table, panels.len());
        Self {
            title,
            rules: Vec::new(),
            panels,
            omitted,
            kind: Kind::Table(Answer {
                table: table.clone(),
                verdict,
                remark,
            }),
            language: language(),
        }
    }
}

fn elections(witness: &mut Witness, omitted: usize) -> Vec<Panel> {
    let (mut panels, run) = (Vec::new(), &mut witness.run);
    run.go_to(run.start());
    let mut before = panel(run.cluster(), Term(0));
    for (position, election) in witness
        .elections
        .iter()
        .enumerate()
        .skip(omitted.saturating_sub(1))
    {
        run.seek_event(election.end);
        let mut panel = panel(run.cluster(), election.term);
        mark_election(&mut panel.logs, run.cluster(), election);
        (panel.says, panel.why) = texts::election(election, &before, &panel.logs);
        panels.extend((position >= omitted).then(|| panel.clone()));
        before = panel;
    }
    panels
}

fn mark_election(logs: &mut Logs, cluster: &Cluster, election: &Election) {
    let leader = election.candidate;
    let cut = cluster.links().filter(|link| link.cut && link.from == leader);
    let mut cut_off: Vec<_> = cut.map(|link| link.to).collect();
    if !cut_off.is_empty() && cut_off.len() + 1 == logs.rows.len() {
        cut_off = vec![leader];
    }
    for (row, node) in logs.rows.iter_mut().zip(views(cluster)) {
        let has_heard = node.status.term == election.term;
        row.votes = (election.has_won && has_heard).then_some(node.status.vote == Some(leader));
        if cut_off.contains(&node.id) && has_heard && !row.is_stopped {
            row.labels.push(CUT_OFF.into());
        }
    }
}

fn refuted(table: &Table, reason: &Refutation) -> Panel {
    let mut panel = panel(table.start().cluster(), reason.election.term);
    for row in &mut panel.logs.rows {
        let is_named = (reason.refusals.iter()).any(|(holder, _)| *holder == Holder::Node(row.node));
        row.votes = (is_named || reason.absent.contains(&row.node)).then_some(false);
        for cell in &mut row.cells {
            cell.is_followed = reason.refusals.iter().any(|(holder, entry)| {
                cell.entry.as_ref().is_some_and(|own| own.id == *entry)
                    && !matches!(holder, Holder::Node(node) if *node != row.node)
            });
        }
    }
    panel.frame = Some(texts::NO_WINNER.now());
    (panel.says, panel.why) = texts::reason(reason, table);
    panel
}

/// Returns a panel without sentences. It has a column for each index of the cluster's table.
fn panel(cluster: &Cluster, term: Term) -> Panel {
    let rows = cluster.given().map_or(&[][..], Table::rows);
    let columns = 0..rows.iter().map(|row| row.terms.len()).fold(1, usize::max);
    let index = |column: usize| column as u64 + 1;
    let row = |node: NodeView| {
        let cell = |column| {
            Some(Cell {
                column,
                text: String::new(),
                entry: Some(cluster.entry(node.id, Index(index(column)))?),
                is_followed: false,
                is_lost: false,
            })
        };
        let is_stopped = node.running == Running::Stopped;
        Row {
            node: node.id,
            foreign_name: None,
            term: node.status.term.0,
            leads: node.status.role == Role::Leader && !is_stopped,
            is_stopped,
            is_member: true,
            votes: None,
            labels: Vec::from_iter(is_stopped.then(|| STOPPED.into())),
            cells: columns.clone().map_while(cell).collect(),
        }
    };
    let last = cluster.journal().last();
    Panel {
        event: last.map(|record| record.id).unwrap_or_default(),
        at: last.map_or(cluster.now(), |record| record.at),
        term: term.0,
        says: String::new(),
        why: String::new(),
        frame: None,
        decision: None,
        logs: Logs {
            rows: views(cluster).into_iter().map(row).collect(),
            columns: columns.map(|column| (index(column), index(column))).collect(),
            message: None,
            has_only_terms: true,
        },
    }
}
