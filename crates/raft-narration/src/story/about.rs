//! What a sentence is about, so that the stage can let the rest recede.

use raft_sim::{Index, LogId, NodeId, Term};

/// The default is the whole cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct About {
    /// The entries from this index on.
    pub first_entry: Option<Index>,
    /// The term of the copy that the sentence means. After a retry, the same command has copies from several terms.
    pub copy_term: Option<Term>,
    /// True if it is about a command that has no entry yet. An older entry may read the same.
    pub is_before_entry: bool,
    /// The followers whose logs lag, or are brought up to date.
    pub followers: Vec<NodeId>,
    /// True while the leader sends them what they lack.
    pub is_catching_up: bool,
    pub is_election: bool,
    /// The leader whose links the sentence suggests cutting.
    pub links_of: Option<NodeId>,
}

impl About {
    /// Returns `true` if an entry with the command that the sentence names is a copy that it means.
    pub fn means(&self, entry: LogId) -> bool {
        !self.is_before_entry && self.copy_term.is_none_or(|term| term == entry.term)
    }

    pub(super) fn entries_from(index: Option<Index>) -> Self {
        Self {
            first_entry: index,
            ..Self::default()
        }
    }
}
