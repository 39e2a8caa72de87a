//! What a mode adds to the picture of the cluster, or takes from it.

use crate::modes::proof::Answers;
use raft_sim::{LogId, MessageId, Micros, NodeId};

/// The default is the cluster as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drawing {
    pub answers: Answers,
    /// The entry whose loss is being shown.
    pub followed: Option<LogId>,
    /// The entry that a lesson's sentence is about.
    pub told_entry: Option<ToldEntry>,
    pub messages: Messages,
    /// The node whose part the user takes.
    pub you: Option<NodeId>,
    /// The mark of a violation would give an answer away.
    pub hides_violations: bool,
    /// The client shows its latest request, even while older ones are open.
    pub shows_latest_request: bool,
    /// The run shows one bug: only harmed nodes get a cross, and a late message is on top.
    pub shows_bug: bool,
    /// The real nodes whose state is not known, and for how long.
    pub absent: Vec<(NodeId, AbsenceReason, Micros)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ToldEntry {
    /// In short notation, such as `x=5`.
    Command(String),
    Index(u64),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Messages {
    #[default]
    All,
    /// At most this one, in the middle of its link. Recent events leave no traces either.
    Only(Option<MessageId>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AbsenceReason {
    /// The node does not answer.
    Silent,
    /// The node's tape does not cover this time.
    NoTape,
}
