//! Answers whether elections could have led from empty logs to a table.
//!
//! `plan` proposes a leader for each term, and `play` proves the plan on the real core. A missing plan proves nothing,
//! so "no" has its own proof, in `refute`. All three assume fixed members, and disks that keep what they have saved.

mod plan;
mod play;
mod refute;

pub use play::{Election, Witness};
pub use refute::{Holder, Refutation};

use super::safety::rank;
use super::{Row, Table};
use crate::Settings;
use raft::{NodeId, Term};

/// Whether a table can occur by its highest term.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Occurs {
    /// The real core gets there in this run.
    Yes(Box<Witness>),
    /// Neither the paper's Raft nor our core can get there.
    No(Refutation),
    /// There is no proof either way.
    Undecided,
}

/// Looks for a run from empty logs to exactly these logs, terms and stopped nodes, or for a proof that there is none.
///
/// ```
/// use raft_sim::given::{Occurs, Table, occurs};
///
/// let Occurs::No(reason) = occurs(&Table::parse("A: 1\nB: 2\nC: 3")?) else { panic!() };
/// assert_eq!(reason.election.term.0, 3);
/// # Ok::<(), raft_sim::given::TableError>(())
/// ```
#[must_use]
pub fn occurs(table: &Table) -> Occurs {
    match refute::refute(&Goal::of(table)) {
        Some(mut refutation) => {
            // The proof allows one term without entries all that any number of them could do.
            let later = in_term(table, table.highest_term().next(), |_| false);
            refutation.is_final = later.is_some_and(|later| refute::refute(&Goal::of(&later)).is_some());
            Occurs::No(refutation)
        }
        None => witness(table).map_or(Occurs::Undecided, |witness| Occurs::Yes(Box::new(witness))),
    }
}

/// Returns the same logs in the earliest later term in which a run reaches them. The elections in between leave no
/// entry. Nodes that are behind the table's highest term stay there.
#[must_use]
pub fn occurs_later(table: &Table) -> Option<Table> {
    let highest = table.highest_term();
    // Such a leader helps only by copying a log, and one term is enough for each log that it shares with another node.
    let mut terms = (highest.0 + 1..=Table::TERM_MAX).take(table.rows().len() / 2);
    terms.find_map(|term| {
        let later = in_term(table, Term(term), |own| own < highest)?;
        witness(&later).map(|_| later)
    })
}

/// Returns the smallest cluster with more nodes in which a run reaches these logs, by the same term. The other nodes
/// come last, and their logs are empty.
#[must_use]
pub fn occurs_among_more(table: &Table) -> Option<Table> {
    let mut rows = table.rows().to_vec();
    while rows.len() < Settings::NODES_MAX as usize {
        rows.push(Row::default());
        let larger = Table::new((1..).zip(rows.clone()).collect()).ok()?;
        if refute::refute(&Goal::of(&larger)).is_none() && witness(&larger).is_some() {
            return Some(larger);
        }
    }
    None
}

/// Moves the nodes to `term`, except for those whose own term `stays`.
fn in_term(table: &Table, term: Term, stays: impl Fn(Term) -> bool) -> Option<Table> {
    let mut rows = table.rows().to_vec();
    for row in &mut rows {
        row.term = row.term.filter(|own| stays(*own)).or(Some(term));
    }
    Table::new((1..).zip(rows).collect()).ok()
}

fn witness(table: &Table) -> Option<Witness> {
    let goal = Goal::of(table);
    play::play(&goal, &plan::plan(&goal)?)
}

/// A table, seen from its earlier terms. Nodes count from 0.
struct Goal<'a> {
    table: &'a Table,
    highest: Term,
}

impl<'a> Goal<'a> {
    fn of(table: &'a Table) -> Self {
        let highest = table.highest_term();
        Self { table, highest }
    }

    fn nodes(&self) -> std::ops::Range<usize> {
        0..self.table.rows().len()
    }

    fn majority(&self) -> usize {
        self.nodes().len() / 2 + 1
    }

    fn log(&self, node: usize) -> &'a [Term] {
        &self.table.rows()[node].terms
    }

    /// The part of a node's log that was written before `term`.
    fn before(&self, node: usize, term: Term) -> &'a [Term] {
        let log = self.log(node);
        &log[..log.partition_point(|own| *own < term)]
    }

    fn term(&self, node: usize) -> Term {
        self.table.rows()[node].term.unwrap_or(self.highest)
    }

    /// The nodes that can have voted, or have received entries, in `term`.
    fn present(&self, term: Term) -> impl Iterator<Item = usize> {
        self.nodes().filter(move |node| self.term(*node) >= term)
    }

    /// The log of a term's leader, as far as the table has it. `None` if it has no entry of that term.
    fn written(&self, term: Term) -> Option<&'a [Term]> {
        let logs = self.nodes().map(|node| self.before(node, term.next()));
        logs.max_by_key(|log| rank(log))
            .filter(|log| log.last() == Some(&term))
    }
}

/// The logs of a table obey Log Matching, so one entry decides.
fn is_prefix(part: &[Term], log: &[Term]) -> bool {
    log.get(..part.len())
        .is_some_and(|start| start.last() == part.last())
}

#[expect(clippy::cast_possible_truncation, reason = "a table has at most 11 rows")]
const fn id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}
