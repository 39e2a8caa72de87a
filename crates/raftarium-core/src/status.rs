//! Status: a summary of a node's state, for example for a dashboard.

use crate::{
    Configuration, HaltReason, HardState, Index, InputId, Instant, LogId, NodeId, Role, Term, WriteId,
};
use alloc::vec::Vec;

/// The status of a node, from [`crate::Node::status`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct Status {
    /// The node that this status describes.
    pub id: NodeId,
    /// The host's time when the node handled its latest input.
    pub now: Instant,
    /// The id of the latest input that the node has handled.
    pub input: InputId,
    /// Follower, pre-candidate, candidate or leader.
    pub role: Role,
    /// The latest term that the node has entered.
    pub term: Term,
    /// The candidate that got the node's vote in this term.
    pub vote: Option<NodeId>,
    /// The leader of this term, if the node knows it.
    pub leader: Option<NodeId>,
    /// The last entry that a snapshot has replaced. Its index is 0 if the log still contains all entries.
    pub base: LogId,
    /// Entries up to this index are not in memory. At least the index of `base`.
    pub dropped: Index,
    /// The last entry in the log.
    pub last: LogId,
    /// The last entry on the node's disk.
    pub durable: Index,
    /// On a follower: the last entry that is known to match the leader's log.
    pub verified: Index,
    /// The last entry that the node knows to be committed.
    pub commit: Index,
    /// The last entry that the host was asked to apply.
    pub handed_out: Index,
    /// The last entry that the host has applied.
    pub applied: Index,
    /// The current configuration: the latest one in the log, committed or not (§6).
    pub configuration: Configuration,
    /// The index of the entry with that configuration, or 0 for the initial members.
    pub configuration_index: Index,
    /// The latest configuration that the node knows to be committed.
    pub configuration_committed: Configuration,
    /// The election timer. `None` on a leader, and on nodes that are not voters.
    pub election_timer: Option<Timer>,
    /// On a leader: the heartbeat timer.
    pub heartbeat_timer: Option<Timer>,
    /// On a leader with check-quorum: when it next checks that a majority has replied within an election
    /// timeout.
    pub quorum_deadline: Option<Instant>,
    /// On a candidate or pre-candidate: the answers received so far, including its own vote. `true` means
    /// that the vote was granted.
    pub votes: Vec<(NodeId, bool)>,
    /// On a leader: the progress of the other members.
    pub progress: Vec<PeerStatus>,
    /// The last disk write that the node has requested.
    pub write_issued: WriteId,
    /// The last write that is known to be on disk. All earlier writes are on disk too.
    pub write_persisted: WriteId,
    /// The number of pending disk writes.
    pub writes: u32,
    /// When the oldest pending disk write was requested.
    pub writes_since: Option<Instant>,
    /// The number of messages that wait for a disk write.
    pub withheld: u32,
    /// The number of proposals that have an index in the log, but no outcome yet.
    pub proposals: u32,
    /// The number of forwarded proposals that the leader has not answered yet.
    pub forwards: u32,
    /// The number of unanswered requests to load entries from disk.
    pub loads: u32,
    /// The total size of the entries that are not known to be committed, in bytes.
    pub uncommitted_bytes: u64,
    /// The number of unanswered reads.
    pub reads: u32,
    /// The last entry that the latest snapshot includes.
    pub snapshot: Option<LogId>,
    /// `true` while a received snapshot is being saved on disk.
    pub installing: bool,
    /// On a leader that transfers leadership: the chosen successor.
    pub transfer: Option<NodeId>,
    /// When the leader cancels the transfer if it is not complete.
    pub transfer_deadline: Option<Instant>,
    /// `true` if the node ignores messages, timers and requests until [`crate::Input::Resume`].
    pub paused: bool,
    /// Why the node has halted, if it has.
    pub halted: Option<HaltReason>,
}

impl Status {
    /// Returns the status of a stopped node with this saved state.
    #[must_use]
    pub fn stopped(id: NodeId, hard_state: HardState, last: LogId, configuration: Configuration) -> Self {
        Self {
            id,
            now: Instant::ZERO,
            input: InputId::ZERO,
            role: Role::Follower,
            term: hard_state.term,
            vote: hard_state.vote,
            leader: None,
            base: LogId::ZERO,
            dropped: last.index,
            last,
            durable: last.index,
            verified: Index::ZERO,
            commit: Index::ZERO,
            handed_out: Index::ZERO,
            applied: Index::ZERO,
            configuration_committed: configuration.clone(),
            configuration,
            configuration_index: Index::ZERO,
            election_timer: None,
            heartbeat_timer: None,
            quorum_deadline: None,
            votes: Vec::new(),
            progress: Vec::new(),
            write_issued: WriteId::ZERO,
            write_persisted: WriteId::ZERO,
            writes: 0,
            writes_since: None,
            withheld: 0,
            proposals: 0,
            loads: 0,
            forwards: 0,
            uncommitted_bytes: 0,
            reads: 0,
            snapshot: None,
            installing: false,
            transfer: None,
            transfer_deadline: None,
            paused: false,
            halted: None,
        }
    }
}

/// A running timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Timer {
    /// When it was started.
    pub started: Instant,
    /// When it expires.
    pub deadline: Instant,
}

/// A leader's view of another member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct PeerStatus {
    /// The member's id.
    pub peer: NodeId,
    /// The last entry that is known to match the leader's log (figure 2: matchIndex).
    pub matched: Index,
    /// The next entry to send (figure 2: nextIndex).
    pub next: Index,
    /// How the leader sends entries to this member.
    pub pace: ProgressState,
    /// The number of unanswered appends or snapshots.
    pub inflight: u32,
    /// The total size of the entries in unanswered appends, in bytes. Always 0 unless `pace` is
    /// [`ProgressState::Stream`].
    pub inflight_bytes: u64,
    /// When the member's last message of this term arrived. Before the first one: when the node became
    /// leader, or added the member.
    pub heard: Instant,
}

/// The way in which a leader sends entries to a member (dissertation §10.2.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum ProgressState {
    /// Sends one append at a time, to find the last matching entry.
    Probe,
    /// Sends entries without waiting for answers.
    Stream,
    /// Sends no entries, because the member is receiving a snapshot.
    Snapshot {
        /// The last entry that the snapshot includes.
        upto: Index,
    },
}

impl PeerStatus {
    /// Returns `true` if entries are sent without waiting for answers.
    #[must_use]
    pub const fn is_streaming(&self) -> bool {
        matches!(self.pace, ProgressState::Stream)
    }
}
