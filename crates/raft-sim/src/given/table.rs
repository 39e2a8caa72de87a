//! A table of logs from which a cluster can start.

use super::error::{Problem, TableError};
use super::{Reading, parse, paste, rules};
use crate::{Action, Cluster, Observed, Run, Running, Settings, letter};
use raft::{HardState, Index, Micros, NodeId, Term};
use std::fmt;

/// One log for each node. A table is within the limits, and breaks no rule of logs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    rows: Vec<Row>,
}

/// A node of a [`Table`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Row {
    /// The user's name for the node, unless that is its letter.
    pub label: Option<String>,
    /// The term of each entry, from index 1.
    pub terms: Vec<Term>,
    /// `true` if the node does not start.
    pub is_stopped: bool,
    /// The node's current term. Without one, it is in the table's highest term.
    pub term: Option<Term>,
}

impl Row {
    pub(super) fn last_term(&self) -> Term {
        self.terms.last().copied().unwrap_or_default()
    }

    fn words(&self) -> Vec<String> {
        let mut words: Vec<_> = self.terms.iter().map(Term::to_string).collect();
        words.extend(self.terms.is_empty().then(|| "-".to_owned()));
        words.extend(self.is_stopped.then(|| "stopped".to_owned()));
        words.extend(self.term.map(|term| format!("term {term}")));
        words
    }
}

impl Table {
    /// The longest log.
    pub const ENTRIES_MAX: usize = 40;
    /// The highest term.
    pub(crate) const TERM_MAX: u64 = 999;
    /// The longest label.
    pub const LABEL_CHARS_MAX: usize = 24;
    /// The longest text or address.
    pub const BYTES_MAX: usize = 8_192;

    /// Reads a line for each node, such as `A: 1 1 4 4`, which may end in `stopped` or `term 5`.
    /// If all labels are in quotes, as in `"term": 1 1`, each line is a node with that label.
    ///
    /// # Errors
    /// The text is ambiguous or beyond a limit, or no cluster can have these logs.
    pub fn parse(text: &str) -> Result<Self, TableError> {
        Self::read(text).map(|reading| reading.table)
    }

    /// Like [`Table::parse`], and also tells which lines were no logs.
    ///
    /// # Errors
    /// As for [`Table::parse`].
    pub fn read(text: &str) -> Result<Reading, TableError> {
        paste::read(text)
    }

    /// Reads an [`address`](Self::address). Each of its parts is a row: none is taken for a title or for indexes.
    ///
    /// # Errors
    /// As for [`Table::parse`]. Each part between slashes counts as a line.
    pub fn from_address(address: &str) -> Result<Self, TableError> {
        Self::new(parse::address(address)?)
    }

    /// Returns the present logs of a cluster's voters.
    ///
    /// # Errors
    /// A log is compacted or beyond a limit, or a rule that is off has damaged it.
    pub fn of(cluster: &Cluster) -> Result<Self, TableError> {
        let members = cluster.configuration();
        let voters = cluster.ids().filter(|node| members.is_voter(*node));
        let mut rows = Vec::new();
        for (line, view) in (1..).zip(voters.filter_map(|node| cluster.node(node))) {
            let indexes = (1..=view.status.last.index.0).take(Self::ENTRIES_MAX + 1);
            let terms = indexes.map(|index| Some(cluster.entry(view.id, Index(index))?.id.term));
            let label = cluster.given().and_then(|table| table.label(view.id));
            let row = Row {
                label: Some(label.map_or_else(|| letter(view.id).to_string(), str::to_owned)),
                terms: terms.collect::<Option<_>>().ok_or(Problem::Compacted.at(line))?,
                is_stopped: view.running == Running::Stopped,
                term: Some(view.status.term),
            };
            rows.push((line, row));
        }
        let mut table = Self::new(rows.clone()).or_else(|_| {
            // New voters may not yet know the term in which the old ones have elected a leader.
            for (_, row) in &mut rows {
                row.term = None;
            }
            Self::new(rows)
        })?;
        let highest = table.highest_term();
        if highest == table.last_term() {
            for row in &mut table.rows {
                row.term.take_if(|term| *term == highest);
            }
        }
        Ok(table)
    }

    pub(super) fn new(mut rows: Vec<(usize, Row)>) -> Result<Self, TableError> {
        parse::check_limits(&rows)?;
        parse::order_by_letters(&mut rows);
        let (lines, rows): (Vec<_>, _) = rows.into_iter().unzip();
        let table = Self { rows };
        match rules::broken(&table) {
            Some(broken) => Err(TableError::impossible(broken, &lines, table.rows)),
            None => Ok(table),
        }
    }

    /// The rows, in the order of the nodes.
    #[must_use]
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// Each node with its row.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &Row)> {
        (1..).map(NodeId).zip(&self.rows)
    }

    /// The user's name for a node, unless that is its letter.
    #[must_use]
    pub fn label(&self, node: NodeId) -> Option<&str> {
        self.nodes().find(|(id, _)| *id == node)?.1.label.as_deref()
    }

    /// Returns this table with one node stopped or running.
    #[must_use]
    pub fn with_stopped(&self, node: NodeId, is_stopped: bool) -> Self {
        let mut table = self.clone();
        let position = self.nodes().position(|(id, _)| id == node);
        if let Some(row) = position.and_then(|position| table.rows.get_mut(position)) {
            row.is_stopped = is_stopped;
        }
        table
    }

    /// Returns the table on one line, such as `1,1,4/1,1,stopped/-`. Labels are not percent-encoded.
    #[must_use]
    pub fn address(&self) -> String {
        let part = |row: &Row| {
            let words = row.words().join(",").replace(' ', "");
            row.label
                .as_ref()
                .map(|label| format!("{label}:"))
                .unwrap_or_default()
                + &words
        };
        self.rows.iter().map(part).collect::<Vec<_>>().join("/")
    }

    fn text(&self, quote: &str) -> String {
        let line = |(node, row): (NodeId, &Row)| {
            let label = row.label.clone().unwrap_or_else(|| letter(node).to_string());
            format!("{quote}{label}{quote}: {}", row.words().join(" "))
        };
        self.nodes().map(line).collect::<Vec<_>>().join("\n")
    }

    /// The first action of a run from this table.
    #[must_use]
    pub fn action(&self) -> Action {
        Action::StartFromLogs { logs: self.address() }
    }

    /// Returns `settings` with the nodes that [`Table::action`] needs.
    #[must_use]
    pub fn adapt(&self, mut settings: Settings) -> Settings {
        settings.nodes = self.nodes().last().map_or(0, |(node, _)| node.0);
        settings.all_stopped_at_start = true;
        settings
    }

    /// Starts a run with the Raft of the paper, without pre-vote and check-quorum. Every proof continues this run.
    #[must_use]
    #[expect(clippy::missing_panics_doc, reason = "every table is valid")]
    pub fn start(&self) -> Run {
        let settings = Settings {
            pre_vote: false,
            check_quorum: false,
            election_timeout_max: Micros::from_millis(450),
            ..Settings::plain().for_traffic()
        };
        let mut run = Run::new(self.adapt(settings), 1).expect("a table has 1 to 11 rows");
        // `expect` would add the debug format of all errors to the page.
        let is_accepted = run.act(self.action()).is_ok();
        assert!(is_accepted, "the cluster is new, and fits the table");
        run
    }

    pub(super) fn last_term(&self) -> Term {
        self.rows.iter().map(Row::last_term).max().unwrap_or_default()
    }

    /// The highest term of an entry or of a node.
    #[must_use]
    pub fn highest_term(&self) -> Term {
        self.rows
            .iter()
            .filter_map(|row| row.term)
            .fold(self.last_term(), Term::max)
    }

    /// A term with entries has had a leader. If a node could still campaign for it, the others must remember that
    /// they have voted, or the term would get a second one.
    pub(crate) fn hard_state(&self, row: &Row) -> HardState {
        let term = row.term.unwrap_or_else(|| self.highest_term());
        let is_contested = self
            .rows
            .iter()
            .any(|other| other.term.is_some_and(|theirs| theirs < term));
        let holders = self
            .nodes()
            .filter(|(_, row)| is_contested && row.last_term() == term);
        let vote = holders
            .max_by_key(|(_, row)| row.terms.len())
            .map(|(node, _)| node);
        HardState { term, vote }
    }
}

/// Writes a text that [`Table::parse`] reads as this table. The labels are quoted only if necessary.
impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_plain = Self::parse(&self.text("")).is_ok_and(|read| read == *self);
        f.write_str(&self.text(if is_plain { "" } else { "\"" }))
    }
}
