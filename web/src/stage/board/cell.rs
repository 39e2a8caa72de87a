//! A cell of the log board, as plain data.

use crate::i18n;
use crate::stage::board::columns::Kind;
use crate::stage::board::{answers, fold};
use crate::stage::texts;
use raft_narration::story::entry;
use raft_sim::{Cluster, EntryView, NodeId, Observed};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cell {
    /// The entry's index. For a fold, the index that a click reveals.
    pub(crate) index: u64,
    pub(crate) term: u64,
    /// The words above the term. A tile has none.
    pub(crate) text: String,
    pub(crate) status: Status,
    pub(crate) kind: Kind,
    /// True if it says "term 1" in place of the number.
    pub(crate) spells_term: bool,
    pub(crate) unflushed: bool,
    /// True for an overwritten entry and its replacement, which share a column.
    pub(crate) shares_column: bool,
    /// The command's serial number in its session, if the lesson is about sessions.
    pub(crate) serial: Option<u64>,
    pub(crate) mark: Option<Mark>,
    pub(crate) content: Content,
}

/// What a cell stands for. Its description is written only when this changes, because a board has many cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    /// In a picture that takes no input.
    Unknown,
    Entry {
        entry: EntryView,
        /// The node's commit index and whether it is stopped, if it does not know that the entry is committed.
        unaware: Option<(u64, bool)>,
    },
    /// The words of an overwritten entry.
    Lost(String),
    Fold(fold::Fold),
}

/// What a question about given logs says about an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mark {
    Safe,
    /// The entry may survive or be lost.
    Unsafe,
    /// No future leader can have the entry.
    Doomed,
    Followed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Uncommitted,
    /// A leader has committed the entry, but this node has not heard of it.
    Committed,
    /// The node knows that the entry is committed.
    KnownCommitted,
    Lost,
}

impl Status {
    pub(crate) const fn of(entry: &EntryView) -> Self {
        match (entry.committed, entry.committed_by_leader) {
            (true, _) => Self::KnownCommitted,
            (false, true) => Self::Committed,
            (false, false) => Self::Uncommitted,
        }
    }

    /// The value of the `data-status` attribute.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Uncommitted => "uncommitted",
            Self::Committed => "committed",
            Self::KnownCommitted => "known",
            Self::Lost => "lost",
        }
    }
}

impl Cell {
    pub(crate) const fn new(index: u64, term: u64, text: String, status: Status) -> Self {
        Self {
            index,
            term,
            kind: if text.is_empty() { Kind::Tile } else { Kind::Words },
            text,
            status,
            spells_term: false,
            unflushed: false,
            shares_column: false,
            serial: None,
            mark: None,
            content: Content::Unknown,
        }
    }

    /// The whole cell in words, for a pointer or a screen reader.
    pub(crate) fn describe(&self, cluster: &Cluster, node: NodeId) -> String {
        let entry = match &self.content {
            Content::Unknown => return String::new(),
            Content::Fold(fold) => return fold.describe(),
            Content::Lost(text) => return i18n::entry(self.index, self.term, text, &texts::OVERWRITTEN),
            Content::Entry { entry, .. } => entry,
        };
        let state = match self.mark {
            Some(Mark::Safe) => texts::SAFE.into(),
            Some(Mark::Unsafe) => texts::UNSAFE.into(),
            Some(Mark::Doomed) => answers::DOOMED.into(),
            _ => (cluster.node(node)).map_or_else(String::new, |node| entry::state(entry, &node)),
        };
        let mut content = entry::content(entry);
        if self.text.is_empty() && cluster.is_repeat(node, entry.id.index) {
            content = texts::second_copy(&content);
        }
        i18n::entry(self.index, self.term, &content, &state)
    }
}
