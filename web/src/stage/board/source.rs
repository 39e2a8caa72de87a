//! Makes the cells of the log board from a cluster's entries, and says how wide they are.

use crate::stage::board::cell::{Cell, Content, Mark, Status};
use crate::stage::board::columns::{Column, Kind, Need, Widths};
use crate::stage::board::events::{self, LostEntry};
use crate::stage::board::fold::Fold;
use crate::stage::board::table::{Row, durable};
use crate::stage::scene::Scene;
use raft_lab::modes::focus::Focus;
use raft_lessons::Sign;
use raft_narration::story::entry;
use raft_sim::mutants::off_in;
use raft_sim::raft::sessions::Request;
use raft_sim::raft::{Event, Payload};
use raft_sim::{Cluster, EntryText, EntryView, Index, LogId, NodeId, NodeView, Observed, Running, Term};

/// A short command has the width of this many characters, with its margins.
const WORDS_CHARS: u32 = 5;

pub(super) struct Source<'a> {
    cluster: &'a Cluster,
    scene: &'a Scene,
    focus: &'a Focus,
    nodes: &'a [NodeView],
    /// The entries that nodes have just overwritten or removed.
    lost: Vec<(NodeId, u64, LostEntry)>,
    doomed: Vec<LogId>,
    /// False if a rule is off or edited. A second copy of a command may then run again, and logs need not match.
    pub(super) is_correct: bool,
    /// True if entries hover until they are on disk.
    disks: bool,
    /// True in a lesson that has room for words in each entry, all of the same generous width.
    pub(super) spells_term: bool,
    /// True if even routine writes and retries have their words.
    pub(super) names_all: bool,
}

impl<'a> Source<'a> {
    pub(super) fn new(
        (cluster, scene, focus): (&'a Cluster, &'a Scene, &'a Focus),
        nodes: &'a [NodeView],
        recent: &[(NodeId, &Event)],
        disks: bool,
    ) -> Self {
        let lost_of = |node: &NodeView| {
            let entries = events::lost_entries(cluster, scene, recent, node.id);
            let node = node.id;
            entries
                .into_iter()
                .map(move |(index, entry)| (node, index, entry))
        };
        Self {
            cluster,
            scene,
            focus,
            nodes,
            lost: nodes.iter().flat_map(lost_of).collect(),
            doomed: match (cluster.given(), &scene.answers.safe) {
                (Some(table), Some(_)) => table.doomed_entries(),
                _ => Vec::new(),
            },
            is_correct: off_in(cluster.settings()).next().is_none() && cluster.edits().next().is_none(),
            disks,
            spells_term: false,
            names_all: false,
        }
    }

    /// An entry that was removed from the log stays on the disk until the next write.
    fn entry(&self, node: &NodeView, index: u64) -> Option<EntryView> {
        (index <= node.status.last.index.0).then(|| self.cluster.entry(node.id, Index(index)))?
    }

    /// Only an entry that someone has written has words, or one that a lesson speaks of.
    fn words(&self, node: NodeId, entry: &EntryView) -> Option<String> {
        let has_words = match &entry.text {
            _ if self.names_all => true,
            _ if entry::is_bookkeeping(entry) => self.spells_term || self.focus.names_bookkeeping,
            EntryText::Command(command) if self.cluster.is_routine_command(command) => false,
            _ => self.focus.sessions || !self.is_correct || !self.cluster.is_repeat(node, entry.id.index),
        };
        has_words.then(|| entry::label(self.cluster, entry))
    }

    /// The entry that a caption names has its words even if it was routine, because no other place shows it.
    fn lost_words(&self, index: u64, lost: &LostEntry) -> Option<String> {
        let is_named = self.scene.repairs.iter().any(|repair| repair.named.0 == index);
        let has_words = match lost.is_no_op {
            true => self.spells_term || self.focus.names_bookkeeping,
            false => self.names_all || is_named || !lost.is_routine,
        };
        (has_words && !lost.text.is_empty()).then(|| lost.text.clone())
    }

    pub(super) fn need(&self, index: u64, widths: Widths) -> Need {
        let width = |term: u64, words: Option<&String>| {
            let tile = widths.of_tile(term);
            let chars = words.map(|words| u32::try_from(words.chars().count()).unwrap_or(u32::MAX));
            match chars {
                None => tile,
                Some(_) if self.spells_term || self.focus.sessions => widths.spelled,
                Some(chars) => {
                    let chars = chars.saturating_add(2).clamp(WORDS_CHARS, 2 * WORDS_CHARS);
                    widths.words * chars / WORDS_CHARS + (tile - widths.tile)
                }
            }
        };
        let mut need = Need::new(Kind::Tile, 0);
        let mut seen: Vec<EntryView> = Vec::new();
        for node in self.nodes {
            let entry = self.entry(node, index);
            let lost = self.lost_at(node.id, index).map(|lost| {
                let words = self.lost_words(index, lost);
                (width(lost.term, words.as_ref()), words.is_some())
            });
            need.width = need.width.max(lost.map_or(0, |(width, _)| width));
            let is_new = |entry: &EntryView| {
                (seen.iter()).all(|other| (other.id, &other.text) != (entry.id, &entry.text))
            };
            let entry = entry.filter(is_new);
            let words = entry.as_ref().and_then(|entry| self.words(node.id, entry));
            if words.is_some() || lost.is_some_and(|(_, has_words)| has_words) {
                need.kind = Kind::Words;
            }
            if let Some(entry) = entry {
                need.width = need.width.max(width(entry.id.term.0, words.as_ref()));
                seen.push(entry);
            }
        }
        let are_all = |test: fn(&EntryView) -> bool| !seen.is_empty() && seen.iter().all(test);
        if self.focus.hides(Sign::NoOps) && are_all(entry::is_no_op) {
            return Need::new(Kind::Tile, 0);
        }
        // A real cluster writes entries of its own all the time.
        need.folds_first = self.cluster.is_real() && are_all(entry::is_bookkeeping);
        if need.width == 0 {
            // Snapshots have replaced these entries.
            need.width = if self.spells_term {
                widths.spelled
            } else {
                widths.tile
            };
        }
        need
    }

    /// The indices of the removed entries that have words. They can lie beyond the end of every log.
    pub(super) fn struck_writes(&self) -> impl Iterator<Item = u64> {
        let with_words =
            (self.lost.iter()).filter(|(_, index, lost)| self.lost_words(*index, lost).is_some());
        with_words.map(|(_, index, _)| *index)
    }

    fn lost_at(&self, node: NodeId, index: u64) -> Option<&LostEntry> {
        let found = self.lost.iter().find(|lost| (lost.0, lost.1) == (node, index));
        found.map(|(.., lost)| lost)
    }

    /// The entry that a node has just overwritten or removed in a column.
    pub(super) fn lost_cell(&self, node: NodeId, column: &Column) -> Option<Cell> {
        let index = *column.indices.start();
        let lost = self.lost_at(node, index).filter(|_| !column.is_folded())?;
        let cell = Cell::new(
            index,
            lost.term,
            self.lost_words(index, lost).unwrap_or_default(),
            Status::Lost,
        );
        Some(Cell {
            content: Content::Lost(lost.text.clone()),
            ..in_column(cell, column)
        })
    }

    /// `above` is the previous row, whose folds are mostly the same.
    pub(super) fn cell(&self, node: &NodeView, column: &Column, above: Option<&Row>) -> Option<Cell> {
        if column.is_folded() {
            return self.fold(node, column, above);
        }
        let index = *column.indices.start();
        let entry = self.entry(node, index)?;
        let status = Status::of(&entry);
        let words = (column.kind == Kind::Words).then(|| self.words(node.id, &entry));
        let cell = Cell::new(
            index,
            entry.id.term.0,
            words.flatten().unwrap_or_default(),
            status,
        );
        let is_claimed = self.disks && entry.durable && entry.id.index > durable(self.cluster, node);
        let unaware =
            (status == Status::Committed).then(|| (node.status.commit.0, node.running == Running::Stopped));
        Some(Cell {
            mark: self.mark(entry.id),
            unflushed: is_claimed || self.disks && !entry.durable && status == Status::Uncommitted,
            serial: self.focus.sessions.then(|| self.serial(entry.id)).flatten(),
            content: Content::Entry { entry, unaware },
            ..in_column(cell, column)
        })
    }

    fn mark(&self, entry: LogId) -> Option<Mark> {
        let is_this = |(index, term): (u64, &Term)| (Index(index), *term) == (entry.index, entry.term);
        match &self.scene.answers.safe {
            Some(safe) if (1..).zip(safe).any(is_this) => Some(Mark::Safe),
            Some(_) if self.doomed.contains(&entry) => Some(Mark::Doomed),
            Some(_) => Some(Mark::Unsafe),
            None => (self.scene.followed == Some(entry)).then_some(Mark::Followed),
        }
    }

    /// The part of a folded column that a node has in its log.
    fn fold(&self, node: &NodeView, column: &Column, above: Option<&Row>) -> Option<Cell> {
        let from = (*column.indices.start()).max(node.status.base.index.0 + 1);
        let upto = (*column.indices.end()).min(node.status.last.index.0);
        let last = self.entry(node, upto).filter(|_| from <= upto)?;
        let index = if *column.indices.start() == 1 { upto } else { from };
        let cell = Cell {
            kind: Kind::Fold,
            mark: self.mark(last.id).filter(|mark| *mark == Mark::Safe),
            ..Cell::new(index, last.id.term.0, String::new(), Status::of(&last))
        };
        // If the last entry is the same as in another log, so are all before it (§5.3).
        let same = above.into_iter().flat_map(|row| &row.cells).find(|other| {
            matches!(&other.content, Content::Fold(fold) if (fold.from, fold.upto()) == (from, upto))
                && (other.term, other.status) == (cell.term, Status::KnownCommitted)
                && cell.status == Status::KnownCommitted
        });
        let content = match same.filter(|_| self.is_correct) {
            Some(other) => other.content.clone(),
            None => Content::Fold(Fold::of(self.cluster, node.id, from, &last)),
        };
        Some(Cell { content, ..cell })
    }

    /// A stopped node has no log in memory, so this asks every node that has the entry.
    fn serial(&self, id: LogId) -> Option<u64> {
        self.cluster.settings().client.sessions.then_some(())?;
        self.cluster.node_ids().find_map(|node| {
            let entry = self
                .cluster
                .core(node)?
                .log()
                .get(id.index)
                .filter(|entry| entry.id == id)?;
            let Payload::Command(bytes) = entry.payload else {
                return None;
            };
            match Request::decode(bytes) {
                Ok(Request::Command { serial, .. }) => Some(serial.0),
                _ => None,
            }
        })
    }
}

fn in_column(cell: Cell, column: &Column) -> Cell {
    match column.kind {
        Kind::Term => Cell {
            kind: Kind::Term,
            ..cell
        },
        // It has been held at that width.
        Kind::Tile => Cell {
            kind: Kind::Tile,
            text: String::new(),
            ..cell
        },
        Kind::Words | Kind::Fold => cell,
    }
}
