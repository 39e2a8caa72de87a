//! Parts of the page that a tour stop highlights (`look`) or zooms to (`zoom`). The page decides how to draw
//! them.

use crate::node_ref::NodeRef;
use raft_sim::PacketKind;
use raft_sim::raft::MessageKind;

/// A part of the page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Look {
    /// A node, its links, and the messages to and from it.
    Node(NodeRef),
    /// Two nodes, the links between them, and the messages on these links.
    Link(NodeRef, NodeRef),
    /// The logs of all nodes.
    Logs,
    /// All messages, or those of one group.
    Messages(Option<Family>),
    /// The client, and the messages to and from it.
    Client,
    /// The timers around the nodes.
    Timers,
}

/// A group of related messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// Votes, pre-votes and leadership transfers.
    Votes,
    /// Appends and their replies.
    Appends,
    /// Heartbeats and their replies.
    Heartbeats,
    /// Snapshots and the chunks in which they are sent.
    Snapshots,
}

impl Family {
    /// All groups, with their names in a lesson file.
    pub(crate) const WRITTEN: [(&'static str, Self); 4] = [
        ("votes", Self::Votes),
        ("appends", Self::Appends),
        ("heartbeats", Self::Heartbeats),
        ("snapshots", Self::Snapshots),
    ];

    /// Returns whether a kind of message belongs to this group.
    #[must_use]
    pub const fn holds(self, kind: PacketKind) -> bool {
        use MessageKind as Raft;
        match kind {
            PacketKind::Chunk | PacketKind::ChunkReply => matches!(self, Self::Snapshots),
            PacketKind::Raft(kind) => match self {
                Self::Votes => matches!(
                    kind,
                    Raft::PreVote
                        | Raft::PreVoteReply
                        | Raft::RequestVote
                        | Raft::RequestVoteReply
                        | Raft::TimeoutNow
                ),
                Self::Appends => matches!(kind, Raft::AppendEntries | Raft::AppendEntriesReply),
                Self::Heartbeats => matches!(kind, Raft::Heartbeat | Raft::HeartbeatReply),
                Self::Snapshots => matches!(kind, Raft::InstallSnapshot),
            },
            PacketKind::Request(_) | PacketKind::Answer(_) => false,
        }
    }
}
