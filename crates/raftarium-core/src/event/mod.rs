//! Events: reports of changes inside a node, with the reason for each decision and the values that it depends
//! on.
//!
//! Events are for people and have no effect on the protocol. They contain values instead of text, so the host
//! can describe them in any language.

mod reason;
pub(crate) mod transition;

pub use reason::{
    AppendSource, CommitReason, DropReason, HaltReason, NotTaken, RoleReason, TimerReason, VoteRefusal,
};
pub use transition::{TransitionRecord, Transitioned};

use crate::{Configuration, Index, Instant, LogId, MessageKind, NodeId, Role, Term, WriteId};
use alloc::boxed::Box;

/// A change or decision inside a node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Event {
    /// The node has a new role.
    RoleChanged {
        /// The old role.
        from: Role,
        /// The new role.
        to: Role,
        /// The current term.
        term: Term,
        /// The reason, with the values that the node compared.
        why: RoleReason,
    },
    /// The node has learned which node is the leader of its term.
    FollowsLeader {
        /// The leader. A node that has won the election reports its own id.
        leader: NodeId,
        /// This node's term, in which the leader was elected.
        term: Term,
    },
    /// The node has entered a later term.
    TermRaised {
        /// The old term.
        from: Term,
        /// The new term.
        to: Term,
        /// The sender of the message with the new term, or this node if it campaigns.
        by: NodeId,
    },
    /// The node grants its vote, or a pre-vote.
    VoteGranted {
        /// The node that asked for the vote.
        candidate: NodeId,
        /// The term of the vote.
        term: Term,
        /// `true` for a pre-vote.
        pre: bool,
        /// The candidate's last entry.
        theirs: LogId,
        /// This node's last entry.
        ours: LogId,
    },
    /// The node refuses its vote, or a pre-vote.
    VoteRefused {
        /// The node that asked for the vote.
        candidate: NodeId,
        /// The term of the vote.
        term: Term,
        /// `true` for a pre-vote.
        pre: bool,
        /// The reason, with the values that the node compared.
        why: VoteRefusal,
    },
    /// The candidate has counted a granted or refused vote.
    VoteCounted {
        /// The voter.
        from: NodeId,
        /// `true` for a granted vote, `false` for a refused one.
        granted: bool,
        /// `true` for a pre-vote.
        pre: bool,
        /// The number of granted votes so far, including the candidate's own.
        yes: u32,
        /// The number of refused votes so far.
        no: u32,
        /// The number of votes needed to win.
        needed: u32,
    },
    /// The election timer was restarted.
    ElectionTimerReset {
        /// The time at which the timer expires.
        deadline: Instant,
        /// The event that restarted the timer.
        why: TimerReason,
    },
    /// Entries were appended to the log.
    Appended {
        /// The term and index of the first appended entry.
        first: LogId,
        /// The last entry.
        last: LogId,
        /// The source of the entries.
        source: AppendSource,
    },
    /// Entries were removed from the log, because the leader's entries differ.
    Truncated {
        /// The first removed entry.
        first: LogId,
        /// The last removed entry.
        last: LogId,
        /// The leader that sent the different entries.
        leader: NodeId,
        /// The term of the leader's entry at the index of the first removed entry.
        theirs: Term,
    },
    /// The follower refused an append, because it lacks the entry before the new ones.
    AppendRefused {
        /// The leader that sent the append.
        leader: NodeId,
        /// The missing entry.
        previous: LogId,
        /// The term of this node's entry at that index, if it has one.
        found: Option<Term>,
        /// The last entry of this node's log that can match the leader's log.
        hint: LogId,
    },
    /// The leader has learned that a longer part of a follower's log matches its own.
    Matched {
        /// The follower.
        peer: NodeId,
        /// The last entry that matches the leader's log and is on the follower's disk.
        matched: Index,
    },
    /// After a refused append, the leader tries an earlier entry, to find the last one that both logs
    /// contain.
    SteppedBack {
        /// The follower.
        peer: NodeId,
        /// The old value of `nextIndex` (figure 2).
        from: Index,
        /// The new value of `nextIndex`.
        to: Index,
    },
    /// The leader has started to probe a follower: it sends one append at a time.
    Probing {
        /// The follower.
        peer: NodeId,
        /// The next entry to send.
        next: Index,
    },
    /// The leader has started to send entries to a follower without waiting for answers.
    Streaming {
        /// The follower.
        peer: NodeId,
        /// The next entry to send.
        next: Index,
    },
    /// The commit index has changed.
    Committed {
        /// The old commit index.
        from: Index,
        /// The new commit index.
        upto: Index,
        /// The reason, with the values that the node compared.
        why: CommitReason,
    },
    /// A majority stores an entry that must not be committed yet, because it has an older term (§5.4.2).
    CommitHeldBack {
        /// The last entry that a majority stores.
        entry: LogId,
        /// The leader's term.
        term: Term,
    },
    /// A new configuration was appended. It takes effect before it is committed.
    MembershipAppended {
        /// The index of the entry with this configuration.
        index: Index,
        /// The new configuration.
        configuration: Box<Configuration>,
    },
    /// A configuration was committed, so it cannot be reverted.
    MembershipCommitted {
        /// The index of the entry with this configuration.
        index: Index,
        /// The committed configuration.
        configuration: Box<Configuration>,
    },
    /// The entry with the latest configuration was removed, so an earlier configuration takes effect again.
    MembershipReverted {
        /// The index of the removed entry.
        from: Index,
        /// The index of the earlier configuration.
        to: Index,
        /// The earlier configuration.
        configuration: Box<Configuration>,
    },
    /// The host has saved a snapshot.
    SnapshotTaken {
        /// The last entry in the snapshot.
        last: LogId,
    },
    /// Old entries were removed from the log, because a snapshot contains them.
    Compacted {
        /// The last removed entry.
        base: LogId,
    },
    /// The leader sends a snapshot, because its log lacks entries that the follower needs.
    SnapshotSent {
        /// The follower.
        peer: NodeId,
        /// The last entry in the snapshot.
        upto: Index,
    },
    /// A snapshot from the leader has replaced the log.
    SnapshotReceived {
        /// The leader that sent the snapshot.
        leader: NodeId,
        /// The last entry in the snapshot.
        last: LogId,
    },
    /// The leader has started to transfer its leadership.
    TransferBegun {
        /// The chosen successor.
        to: NodeId,
        /// If the transfer has not succeeded by this time, the leader cancels it.
        deadline: Instant,
    },
    /// The transfer has timed out, so the leader accepts proposals again.
    TransferGivenUp {
        /// The chosen successor.
        to: NodeId,
    },
    /// The node has forgotten its leader, so that it may vote for another node.
    ForgotLeader {
        /// The leader that this node followed until then.
        leader: NodeId,
    },
    /// The node has halted: it refuses every input until it is restarted.
    Halted {
        /// The reason for the halt, which [`crate::Node::halted`] also returns.
        why: HaltReason,
    },
    /// The node was paused.
    Paused,
    /// The pause has ended.
    Resumed,
    /// A message waits inside the node until a write is on disk.
    Withheld {
        /// The kind of the message.
        kind: MessageKind,
        /// The receiver.
        to: NodeId,
        /// The write that the message waits for, or the first one if it waits for several.
        until: WriteId,
    },
    /// A waiting message was discarded, because the node has entered a later term.
    Discarded {
        /// The kind of the message.
        kind: MessageKind,
        /// The receiver.
        to: NodeId,
        /// The term of the message.
        term: Term,
    },
    /// The node has ignored a message.
    MessageDropped {
        /// The kind of the message.
        kind: MessageKind,
        /// The sender.
        from: NodeId,
        /// The reason, with the values that the node compared.
        why: DropReason,
    },
    /// An edited rule has decided differently from the paper's. The events of its decision follow.
    #[cfg(feature = "mutants")]
    RuleDecided(Box<crate::edits::Decision>),
}

impl Event {
    /// Returns the part of the Raft paper that explains this event, such as `§5.2` or `figure 2`, or a
    /// section of the dissertation, such as `dissertation §9.6`.
    #[must_use]
    pub const fn section(&self) -> &'static str {
        match self {
            Self::RoleChanged { why, .. } => why.section(),
            Self::VoteRefused { why, pre, .. } => why.section(*pre),
            Self::MessageDropped { why, .. } => why.section(),
            Self::TermRaised { .. } | Self::Discarded { .. } => "§5.1",
            Self::VoteGranted { pre: true, .. } | Self::VoteCounted { pre: true, .. } => "dissertation §9.6",
            Self::ForgotLeader { .. }
            | Self::Paused
            | Self::Resumed
            | Self::FollowsLeader { .. }
            | Self::ElectionTimerReset { .. }
            | Self::VoteCounted { .. } => "§5.2",
            Self::Appended {
                source: AppendSource::TermStart,
                ..
            } => "§8",
            Self::Appended { .. }
            | Self::Truncated { .. }
            | Self::AppendRefused { .. }
            | Self::Matched { .. }
            | Self::SteppedBack { .. }
            | Self::Committed {
                why: CommitReason::LeaderSaid { .. },
                ..
            } => "§5.3",
            Self::VoteGranted { .. } => "§5.4.1",
            Self::Committed { .. } | Self::CommitHeldBack { .. } => "§5.4.2",
            Self::Probing { .. } | Self::Streaming { .. } => "dissertation §10.2.2",
            Self::MembershipAppended { .. }
            | Self::MembershipCommitted { .. }
            | Self::MembershipReverted { .. } => "§6",
            Self::SnapshotTaken { .. }
            | Self::Compacted { .. }
            | Self::SnapshotSent { .. }
            | Self::SnapshotReceived { .. } => "§7",
            Self::TransferBegun { .. } | Self::TransferGivenUp { .. } => "dissertation §3.10",
            Self::Withheld { .. } | Self::Halted { .. } => "figure 2",
            #[cfg(feature = "mutants")]
            Self::RuleDecided(_) => "figure 2",
        }
    }
}
