//! What a tour stop adds to the log board: notes on entries (`note`) and optional details (`draw`).

use crate::chapter::Caption;
use crate::node_ref::NodeRef;

/// A few words about framed entries. They appear when the tour stop has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Note {
    /// The words beside the frames.
    pub text: Caption,
    /// The index of the framed entry. `None` frames the whole log.
    pub index: Option<u64>,
    /// The nodes in whose logs the frame is drawn. Only the loss of a card may have none.
    pub nodes: Vec<NodeRef>,
}

/// A detail that the page draws on request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Detail {
    /// How much of each log is on disk.
    Disks,
    /// The vote of each follower.
    Votes,
    /// The serial number of each command in its session.
    Sessions,
    /// The consistency check of every append.
    Checks,
    /// The leader's `nextIndex` and `matchIndex` for each follower.
    Progress,
    /// Only the leader's `nextIndex` for each follower.
    NextIndex,
    /// The latest value of each node, inside its disc.
    Values,
}

impl Detail {
    /// All details, with their names in a lesson file.
    pub(crate) const WRITTEN: [(&'static str, Self); 7] = [
        ("disks", Self::Disks),
        ("votes", Self::Votes),
        ("sessions", Self::Sessions),
        ("checks", Self::Checks),
        ("progress", Self::Progress),
        ("next-index", Self::NextIndex),
        ("values", Self::Values),
    ];
}
