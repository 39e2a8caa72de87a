//! Messages between nodes.
//!
//! With the feature `serde`, each version must be able to read messages from earlier versions. So add new
//! variants at the end of [`Message`], and do not change the fields of existing variants.

use crate::{ClusterId, Entries, Index, LogId, Micros, NodeId, NotTaken, Round, Snapshot, Term};
use alloc::boxed::Box;
use alloc::sync::Arc;

/// A message with its sender and receiver.
///
/// With the feature `serde`, an envelope can be serialized in any serde format. An older version cannot read
/// new kinds of messages. Its host should drop such a message, as if the network had lost it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Envelope {
    /// The sender: `candidateId` or `leaderId` in figure 2.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The cluster that the sender belongs to. A node of another cluster refuses the message.
    pub cluster: ClusterId,
    /// The sender's term. A pre-vote request, and a reply that grants it, contain the next term instead.
    pub term: Term,
    /// The contents.
    pub message: Message,
}

/// The contents of a message. Messages from the paper have the names that the paper uses (figures 2 and 13).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
// With a 64-bit tag, the size of a message is a multiple of 8 bytes, which makes copies faster.
#[repr(u64)]
pub enum Message {
    /// Asks whether the receiver would vote for the sender (dissertation §9.6).
    PreVote {
        /// The sender's last entry.
        last: LogId,
    },
    /// Answers a pre-vote.
    PreVoteReply {
        /// `true` if the sender of this reply would grant its vote.
        granted: bool,
    },
    /// Asks for a vote (§5.2).
    RequestVote {
        /// The candidate's last entry: `lastLogTerm` and `lastLogIndex` (§5.4.1).
        last: LogId,
        /// `true` if the leader has chosen this candidate as its successor. Voters then grant the vote even
        /// if they still hear from the leader (dissertation §4.2.3, last paragraph).
        transfer: bool,
    },
    /// Answers a vote request.
    RequestVoteReply {
        /// `voteGranted`.
        granted: bool,
    },
    /// Sends entries and the commit index (§5.3).
    AppendEntries {
        /// The entry before `entries`: `prevLogTerm` and `prevLogIndex`. A follower without it refuses the append.
        previous: LogId,
        /// The new entries. May be empty.
        entries: Entries,
        /// The leader's commit index: `leaderCommit`. Followers usually do not answer an append that only raises
        /// it. If the leader needs an answer to an append without entries, it sends 0.
        commit: Index,
    },
    /// Answers an append or a snapshot.
    AppendEntriesReply(AppendReply),
    /// Sends a snapshot, because the leader's log lacks entries that the follower needs (§7). The host adds
    /// the data.
    InstallSnapshot(Box<Snapshot>),
    /// Tells the follower to campaign at once (dissertation §3.10).
    TimeoutNow,
    /// Asks the leader which entries must be applied before a read (dissertation §6.4).
    ReadIndex {
        /// The id that the follower has chosen for this read.
        name: u64,
    },
    /// Answers a [`Message::ReadIndex`]. Sent only when a majority has confirmed that the sender is still
    /// leader, or while its lease holds.
    ReadIndexReply {
        /// The id that the follower has chosen for this read.
        name: u64,
        /// The last entry that must be applied.
        index: Index,
    },
    /// Tells a follower that the sender is still leader (§5.2).
    Heartbeat {
        /// The leader's commit index, but at most the last entry that the follower has acknowledged.
        commit: Index,
        /// The round that this heartbeat belongs to.
        round: Round,
    },
    /// Answers a heartbeat.
    HeartbeatReply {
        /// The round of that heartbeat.
        round: Round,
    },
    /// Answers a heartbeat, and promises to vote for no other node for a while (dissertation §6.4.1). Used
    /// with [`crate::Config::lease_reads`]. Its kind is [`MessageKind::HeartbeatReply`].
    HeartbeatPromise {
        /// The round of that heartbeat.
        round: Round,
        /// The duration of the promise. It starts when the heartbeat arrives, and is measured by the
        /// follower's clock.
        lasts: Micros,
    },
    /// Forwards a proposal to the leader (dissertation §6.2).
    Propose {
        /// The incarnation of the sender: a number that changes with every start.
        life: u64,
        /// The number of the proposal within that incarnation, from 1. A leader accepts each number once.
        number: u64,
        /// The command for the state machine.
        #[cfg_attr(feature = "serde", serde(with = "crate::log::serialize::command"))]
        command: Arc<[u8]>,
    },
    /// Answers a forwarded proposal.
    ProposeReply {
        /// The incarnation that forwarded the proposal.
        life: u64,
        /// The number of the proposal.
        number: u64,
        /// The appended entry, or the reason for a refusal.
        answer: Result<LogId, NotTaken>,
    },
}

/// The reply to an append or a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum AppendReply {
    /// The follower has the entries on disk.
    Accepted {
        /// The last entry that matches the leader's log.
        matched: Index,
    },
    /// The follower does not have the entry before the new ones, or the message came from an older term.
    Refused {
        /// The index of the entry before the new ones.
        previous: Index,
        /// The follower's last entry at or before `previous` that can match the leader's log: its term is not
        /// later than that of the missing entry (§5.3).
        hint: LogId,
    },
}

/// The kind of a message, without its contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum MessageKind {
    /// [`Message::PreVote`]
    PreVote,
    /// [`Message::PreVoteReply`]
    PreVoteReply,
    /// [`Message::RequestVote`]
    RequestVote,
    /// [`Message::RequestVoteReply`]
    RequestVoteReply,
    /// [`Message::AppendEntries`]
    AppendEntries,
    /// [`Message::AppendEntriesReply`]
    AppendEntriesReply,
    /// [`Message::InstallSnapshot`]
    InstallSnapshot,
    /// [`Message::TimeoutNow`]
    TimeoutNow,
    /// [`Message::ReadIndex`]
    ReadIndex,
    /// [`Message::ReadIndexReply`]
    ReadIndexReply,
    /// [`Message::Heartbeat`]
    Heartbeat,
    /// [`Message::HeartbeatReply`] and [`Message::HeartbeatPromise`]
    HeartbeatReply,
    /// [`Message::Propose`]
    Propose,
    /// [`Message::ProposeReply`]
    ProposeReply,
}

impl Message {
    /// The kind of this message.
    #[must_use]
    pub const fn kind(&self) -> MessageKind {
        match self {
            Self::PreVote { .. } => MessageKind::PreVote,
            Self::PreVoteReply { .. } => MessageKind::PreVoteReply,
            Self::RequestVote { .. } => MessageKind::RequestVote,
            Self::RequestVoteReply { .. } => MessageKind::RequestVoteReply,
            Self::AppendEntries { .. } => MessageKind::AppendEntries,
            Self::AppendEntriesReply(_) => MessageKind::AppendEntriesReply,
            Self::InstallSnapshot(_) => MessageKind::InstallSnapshot,
            Self::TimeoutNow => MessageKind::TimeoutNow,
            Self::ReadIndex { .. } => MessageKind::ReadIndex,
            Self::ReadIndexReply { .. } => MessageKind::ReadIndexReply,
            Self::Heartbeat { .. } => MessageKind::Heartbeat,
            Self::HeartbeatReply { .. } | Self::HeartbeatPromise { .. } => MessageKind::HeartbeatReply,
            Self::Propose { .. } => MessageKind::Propose,
            Self::ProposeReply { .. } => MessageKind::ProposeReply,
        }
    }

    /// Returns `true` if this reply rejects a vote or pre-vote request, an append or a proposal.
    #[must_use]
    pub const fn is_refusal(&self) -> bool {
        matches!(
            self,
            Self::PreVoteReply { granted: false }
                | Self::RequestVoteReply { granted: false }
                | Self::AppendEntriesReply(AppendReply::Refused { .. })
                | Self::ProposeReply { answer: Err(_), .. }
        )
    }
}

impl MessageKind {
    /// Returns `true` if this kind of message is a reply.
    #[must_use]
    pub const fn is_reply(self) -> bool {
        matches!(
            self,
            Self::PreVoteReply
                | Self::RequestVoteReply
                | Self::AppendEntriesReply
                | Self::ReadIndexReply
                | Self::HeartbeatReply
                | Self::ProposeReply
        )
    }
}
