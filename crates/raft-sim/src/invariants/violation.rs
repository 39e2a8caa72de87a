//! Violations of invariants, each with its details, such as the nodes and entries involved.

use super::{Invariant, LogPosition, MissingProgress, MonotonicValue, UnansweredReason, WrongAnswer};
use crate::id::SubmissionId;
use raft::{ClientId, Index, Instant, NodeId, Serial, Term};
use serde::Serialize;

/// A violation of an invariant, with its details, such as the nodes and entries involved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Violation {
    /// A term has two leaders.
    TwoLeaders {
        /// The term in which both nodes are leader.
        term: Term,
        /// The node that became leader first.
        first: NodeId,
        /// The node that became leader after `first`.
        second: NodeId,
    },
    /// A leader changed or removed entries of its own log.
    LeaderRewrote {
        /// The leader that changed its log.
        leader: NodeId,
        /// The term of this leader.
        term: Term,
        /// The last entry of its log before the change.
        last: Index,
    },
    /// Two logs have an entry with the same index and term, but this entry or an earlier one differs.
    LogsDiffer {
        /// The node whose log differs from one that was seen earlier.
        node: NodeId,
        /// The index of the entry.
        index: Index,
        /// The term of the entry.
        term: Term,
    },
    /// A leader lacks an entry that was committed in an earlier term.
    LeaderLacks {
        /// The leader without the entry.
        leader: NodeId,
        /// The term of this leader.
        term: Term,
        /// The index of the entry.
        index: Index,
        /// The term in which the entry was committed.
        committed_in: Term,
    },
    /// A node applied a different entry than another node did at the same index.
    AppliedDiffers {
        /// The node that applied its entry later.
        node: NodeId,
        /// The index of both entries.
        index: Index,
    },
    /// A node committed an entry that is not on a majority of disks, so a crash of all nodes could lose it.
    NotDurable {
        /// The node that committed the entry.
        node: NodeId,
        /// The index of the entry.
        index: Index,
        /// The number of disks that store the log up to the entry.
        holders: u32,
        /// The number of disks that form a majority.
        needed: u32,
    },
    /// A follower committed an entry that no leader has committed.
    NeverCommitted {
        /// The follower that committed the entry.
        node: NodeId,
        /// The last entry that the follower has committed.
        index: Index,
    },
    /// A read returned a state that lacks entries committed before the client asked.
    StaleRead {
        /// The node that answered.
        node: NodeId,
        /// The last entry that the node had applied.
        applied: Index,
        /// The last entry that was committed when the client asked.
        committed: Index,
    },
    /// A node committed an entry at an index where a different entry had been committed before.
    CommittedAgain {
        /// The node that committed its entry later.
        node: NodeId,
        /// The index of both entries.
        index: Index,
    },
    /// A committed entry is no longer on a majority of disks.
    CommittedLost {
        /// The node at which the loss was found. The entry may have been lost on another disk.
        node: NodeId,
        /// The last committed entry.
        index: Index,
        /// The number of disks that still store the log up to the entry.
        holders: u32,
        /// The number of disks that form a majority.
        needed: u32,
    },
    /// A node's term or one of its indexes decreased, or its vote changed.
    WentBack {
        /// The node whose value or vote changed.
        node: NodeId,
        /// The value that decreased or changed.
        what: MonotonicValue,
        /// The previous value: a term, an index, or the number of the node that received the vote.
        from: u64,
        /// The new value, in the same form; 0 if the vote is missing.
        to: u64,
    },
    /// A node sent a message with a term or vote that is not on its disk. In a crash, the node would forget
    /// it.
    Unsaved {
        /// The node that sent the message.
        node: NodeId,
        /// The term of the message.
        term: Term,
        /// The vote that the message reveals, if any.
        vote: Option<NodeId>,
        /// The term on the node's disk.
        on_disk: Term,
    },
    /// Two positions in a node's log are in the wrong order, for example the last applied entry after the
    /// commit index.
    OutOfOrder {
        /// The node that has this log.
        node: NodeId,
        /// The position that must not be greater than `upper`.
        lower: LogPosition,
        /// The index of `lower`.
        at: Index,
        /// The position that must be at least `lower`.
        upper: LogPosition,
        /// The index of `upper`.
        upto: Index,
    },
    /// Two state machines differ, although they have applied the same entries.
    MachinesDiffer {
        /// The node at which the difference was found.
        node: NodeId,
        /// The last entry that the node has applied.
        index: Index,
    },
    /// A client received a wrong answer.
    Misled {
        /// The request that was answered.
        submission: SubmissionId,
        /// The log position that the answer was based on.
        index: Index,
        /// The reason why the answer is wrong.
        why: WrongAnswer,
    },
    /// A numbered command of a session took effect twice.
    DoneTwice {
        /// The client that owns the session.
        client: ClientId,
        /// The serial number of the command.
        serial: Serial,
        /// The entry with which the command took effect again.
        index: Index,
    },
    /// Two requests were answered with the result of the same log entry.
    AnsweredTwice {
        /// The index of this entry.
        index: Index,
        /// The request that was answered first.
        first: SubmissionId,
        /// The request that was answered later.
        second: SubmissionId,
    },
    /// The cluster did not recover before the deadline of a liveness check, which assumes that all faults are
    /// repaired.
    NotAlive {
        /// The start of the recovery period.
        since: Instant,
        /// The progress that is missing.
        lacks: MissingProgress,
    },
    /// A command was applied more often than clients requested it.
    NeverAsked {
        /// The entry that applied the command one more time than requested.
        index: Index,
    },
    /// A node will not answer a request that it has accepted, or will answer it twice.
    Unanswered {
        /// The node that accepted the request.
        node: NodeId,
        /// The oldest open request at the node; `None` if it is a membership change, or if no request is
        /// open.
        submission: Option<SubmissionId>,
        /// The reason why the node will not answer, or will answer twice.
        why: UnansweredReason,
    },
}

impl Violation {
    /// Nodes that violated the invariant, or at which the violation was found. There are none if the
    /// violation does not belong to a node, for example if a client received a wrong answer.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        let (node, other) = match self {
            Self::TwoLeaders { first, second, .. } => (Some(*first), Some(*second)),
            Self::LeaderRewrote { leader, .. } | Self::LeaderLacks { leader, .. } => (Some(*leader), None),
            Self::LogsDiffer { node, .. }
            | Self::AppliedDiffers { node, .. }
            | Self::NotDurable { node, .. }
            | Self::NeverCommitted { node, .. }
            | Self::StaleRead { node, .. }
            | Self::CommittedAgain { node, .. }
            | Self::CommittedLost { node, .. }
            | Self::WentBack { node, .. }
            | Self::Unsaved { node, .. }
            | Self::OutOfOrder { node, .. }
            | Self::MachinesDiffer { node, .. }
            | Self::Unanswered { node, .. } => (Some(*node), None),
            Self::Misled { .. }
            | Self::DoneTwice { .. }
            | Self::AnsweredTwice { .. }
            | Self::NotAlive { .. }
            | Self::NeverAsked { .. } => (None, None),
        };
        node.into_iter().chain(other)
    }

    /// Index of the entry that the violation is about, if there is one. The node may lack that entry.
    #[must_use]
    pub const fn entry(&self) -> Option<Index> {
        match self {
            Self::LogsDiffer { index, .. }
            | Self::LeaderLacks { index, .. }
            | Self::AppliedDiffers { index, .. }
            | Self::NotDurable { index, .. }
            | Self::NeverCommitted { index, .. }
            | Self::StaleRead { committed: index, .. }
            | Self::CommittedAgain { index, .. }
            | Self::CommittedLost { index, .. }
            | Self::MachinesDiffer { index, .. }
            | Self::DoneTwice { index, .. }
            | Self::AnsweredTwice { index, .. }
            | Self::NeverAsked { index } => Some(*index),
            Self::TwoLeaders { .. }
            | Self::LeaderRewrote { .. }
            | Self::WentBack { .. }
            | Self::Unsaved { .. }
            | Self::OutOfOrder { .. }
            | Self::Misled { .. }
            | Self::NotAlive { .. }
            | Self::Unanswered { .. } => None,
        }
    }

    /// The violated invariant.
    #[must_use]
    pub const fn invariant(&self) -> Invariant {
        match self {
            Self::TwoLeaders { .. } => Invariant::ElectionSafety,
            Self::LeaderRewrote { .. } => Invariant::LeaderAppendOnly,
            Self::LogsDiffer { .. } => Invariant::LogMatching,
            Self::LeaderLacks { .. } => Invariant::LeaderCompleteness,
            Self::AppliedDiffers { .. } | Self::MachinesDiffer { .. } => Invariant::StateMachineSafety,
            Self::NotDurable { .. } | Self::NeverCommitted { .. } => Invariant::CommittedIsDurable,
            Self::StaleRead { .. } => Invariant::ReadIsCurrent,
            Self::CommittedAgain { .. } | Self::CommittedLost { .. } => Invariant::CommittedStays,
            Self::WentBack { .. } | Self::Unsaved { .. } => Invariant::NothingGoesBack,
            Self::OutOfOrder { .. } => Invariant::IndexOrder,
            Self::Misled { .. } => Invariant::Linearizable,
            Self::DoneTwice { .. } | Self::AnsweredTwice { .. } | Self::NeverAsked { .. } => {
                Invariant::ExactlyOnce
            }
            Self::NotAlive { .. } => Invariant::Liveness,
            Self::Unanswered { .. } => Invariant::RequestsAnswered,
        }
    }
}
