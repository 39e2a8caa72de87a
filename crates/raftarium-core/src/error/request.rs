//! Errors for refused inputs and requests. A refusal does not change the node.

use crate::{ClusterId, ConfigError, HaltReason, Index, LoadId, LogId, NodeId, NotTaken, Term, WriteId};
use core::error::Error;
use core::fmt;

/// The reason why a node refused an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum InputError {
    /// The message is from another cluster.
    ForeignCluster {
        /// The cluster id in the message.
        theirs: ClusterId,
        /// The cluster id of this node.
        ours: ClusterId,
    },
    /// The message is for another node.
    Misaddressed {
        /// The receiver of the message.
        to: NodeId,
        /// This node.
        node: NodeId,
    },
    /// The sender is node 0, or this node itself.
    BadSender {
        /// The sender.
        from: NodeId,
    },
    /// A write was reported as completed before the node returned it to the host.
    UnknownWrite {
        /// The reported write.
        upto: WriteId,
        /// The last write that the node returned to the host.
        issued: WriteId,
    },
    /// Entries were reported as applied before the node returned them to the host.
    NotHandedOut {
        /// The last reported entry.
        upto: Index,
        /// The last entry that the node returned to the host.
        handed_out: Index,
    },
    /// The host has saved a snapshot with entries that it has not reported as applied.
    NotApplied {
        /// The last entry in the snapshot.
        upto: Index,
        /// The last applied entry.
        applied: Index,
    },
    /// The log cannot be compacted: the latest snapshot does not contain all entries that would be removed.
    NotInSnapshot {
        /// The last entry to remove.
        upto: Index,
        /// The last entry in the latest snapshot, or 0 if there is no snapshot.
        snapshot: Index,
    },
    /// The node has halted, so it accepts no inputs.
    Halted {
        /// The reason for the halt, which [`crate::Node::halted`] also returns.
        why: HaltReason,
    },
    /// The new settings are invalid, or change the node's id, cluster or seed.
    Config(ConfigError),
    /// This node is already leader, so it cannot campaign.
    AlreadyLeader,
    /// With [`crate::Config::lease_reads`], the node promises its leader not to vote for another node. So it
    /// always refuses [`crate::Input::ForgetLeader`], and refuses [`crate::Input::Campaign`] until the
    /// promise ends, even if leases have been turned off since.
    LeasePromised,
    /// Only voters can campaign.
    NotAVoter {
        /// This node.
        node: NodeId,
    },
    /// The node did not request the loaded entries, or has already received them.
    UnknownLoad {
        /// The id that the host has passed.
        id: LoadId,
    },
    /// The host passed no entries, or the entries do not start at `from`, or they continue after `upto`.
    LoadMisplaced {
        /// The id from [`crate::Output::LoadEntries`].
        id: LoadId,
        /// The first requested entry.
        from: Index,
        /// The last requested entry.
        upto: Index,
    },
    /// A loaded entry differs from the one in the log.
    LoadMismatch {
        /// The loaded entry.
        entry: LogId,
        /// The term of the entry in the log.
        expected: Term,
    },
    /// The node is paused, so it cannot campaign.
    Paused,
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ForeignCluster { theirs, ours } => {
                write!(
                    f,
                    "the message is from cluster {theirs}; this node belongs to cluster {ours}"
                )
            }
            Self::Misaddressed { to, node } => write!(f, "the message is for node {to}; this is node {node}"),
            Self::BadSender { from } => {
                write!(
                    f,
                    "the message is said to be from node {from}: it must be from another node, 1 or higher"
                )
            }
            Self::UnknownWrite { upto, issued } => {
                write!(
                    f,
                    "write {upto} is said to be on disk; the last one asked for is {issued}"
                )
            }
            Self::NotHandedOut { upto, handed_out } => {
                write!(
                    f,
                    "entry {upto} is said to be applied; the last one handed out is {handed_out}"
                )
            }
            Self::NotApplied { upto, applied } => {
                write!(
                    f,
                    "a snapshot is said to hold entry {upto}; the last one applied is {applied}"
                )
            }
            Self::NotInSnapshot { upto, snapshot } => write!(
                f,
                "the log is to be forgotten up to entry {upto}; the latest snapshot reaches entry {snapshot}"
            ),
            Self::Halted { why } => write!(f, "the node has halted, so it accepts no inputs: {why}"),
            Self::Config(error) => fmt::Display::fmt(error, f),
            Self::LeasePromised => f.write_str(
                "leases are on: a leader may count on this node not to vote for another one until its election timeout has passed",
            ),
            Self::AlreadyLeader => f.write_str("the node leads already: only the others can campaign"),
            Self::NotAVoter { node } => write!(f, "node {node} is not a voter: only voters can campaign"),
            Self::UnknownLoad { id } => write!(f, "load {id} is said to be done; it is not under way"),
            Self::LoadMisplaced { id, from, upto } => write!(
                f,
                "load {id} is to bring entry {from} and what follows it, up to entry {upto} at most"
            ),
            Self::LoadMismatch { entry, expected } => {
                write!(f, "{entry} was loaded, where the log has one of term {expected}")
            }
            Self::Paused => f.write_str("the node is paused: try again when it is resumed"),
        }
    }
}

impl Error for InputError {}

/// The reason why a proposal was refused. A refused proposal is not in the log, and its ticket gets no reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ProposeError {
    /// Only the leader accepts proposals (§8).
    NotLeader {
        /// The leader, if this node knows it.
        hint: Option<NodeId>,
    },
    /// The leader has too many uncommitted entries. Try again later.
    Throttled {
        /// The size of the uncommitted entries in bytes.
        uncommitted: u64,
        /// The limit: [`crate::Config::uncommitted_bytes_max`].
        most: u64,
    },
    /// Leadership is being transferred.
    Transferring {
        /// The chosen successor.
        to: NodeId,
    },
    /// The node has halted, so it accepts no proposals.
    Halted {
        /// The reason for the halt, which [`crate::Node::halted`] also returns.
        why: HaltReason,
    },
    /// The command is too long.
    CommandTooLong {
        /// The length of the command in bytes.
        bytes: usize,
        /// The limit: [`crate::Config::command_bytes_max`].
        most: u32,
    },
    /// Too many forwarded proposals are unanswered.
    TooManyForwarded {
        /// The limit: [`crate::Config::forwards_max`].
        most: u32,
    },
    /// The node is paused. Try again after [`crate::Input::Resume`].
    Paused,
}

impl fmt::Display for ProposeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotLeader { hint: Some(leader) } => {
                write!(f, "this node does not lead: ask node {leader}")
            }
            Self::NotLeader { hint: None } => {
                f.write_str("this node does not lead, and knows of no leader: try again, or ask another node")
            }
            Self::Throttled { uncommitted, most } => write!(
                f,
                "{uncommitted} bytes are taken and not committed yet, of at most {most}: try again later"
            ),
            Self::Transferring { to } => {
                write!(f, "leadership is being handed to node {to}: try again there")
            }
            Self::Halted { why } => write!(f, "the node has halted, so it accepts no requests: {why}"),
            Self::CommandTooLong { bytes, most } => {
                write!(f, "the command is {bytes} bytes long; at most {most} are taken")
            }
            Self::TooManyForwarded { most } => write!(
                f,
                "{most} commands were passed on to the leader and are not answered yet: try again later"
            ),
            Self::Paused => f.write_str("the node is paused: try again when it is resumed"),
        }
    }
}

impl Error for ProposeError {}

impl From<ProposeError> for NotTaken {
    /// Converts a leader's error for a forwarded proposal to the reason that the leader sends to the
    /// follower.
    fn from(error: ProposeError) -> Self {
        match error {
            ProposeError::Throttled { .. } | ProposeError::TooManyForwarded { .. } => Self::Throttled,
            ProposeError::Transferring { to } => Self::Transferring { to },
            ProposeError::CommandTooLong { most, .. } => Self::TooLong { most },
            ProposeError::NotLeader { .. } | ProposeError::Halted { .. } | ProposeError::Paused => Self::Off,
        }
    }
}

/// The reason why a membership change was refused. A refused change is not in the log, and its ticket gets no
/// reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ChangeError {
    /// Only the leader can change the members.
    NotLeader {
        /// The leader, if this node knows it.
        hint: Option<NodeId>,
    },
    /// Leadership is being transferred.
    Transferring {
        /// The chosen successor.
        to: NodeId,
    },
    /// The node has halted, so it accepts no membership changes.
    Halted {
        /// The reason for the halt, which [`crate::Node::halted`] also returns.
        why: HaltReason,
    },
    /// An earlier change is not committed yet (dissertation §4.1).
    Pending {
        /// The index of the entry with the earlier change.
        index: Index,
    },
    /// The leader has not committed an entry of its own term yet, so it cannot know which changes are
    /// committed. Try again soon.
    TermNotCommitted {
        /// The leader's term.
        term: Term,
    },
    /// The learner lacks too many entries to become a voter. As a voter, it could delay every commit.
    NotCaughtUp {
        /// The learner.
        node: NodeId,
        /// The last entry that the learner is known to store.
        matched: Index,
        /// The entry that the learner needs before it can become a voter.
        wanted: Index,
    },
    /// The leader cannot reach a majority of the voters in the new configuration, so the cluster could not
    /// commit anything after the change. See [`crate::Node::change_membership`].
    NoMajorityAnswers {
        /// The number of voters in the new configuration that the leader can reach, including itself.
        answering: usize,
        /// The number of voters in a majority.
        needed: usize,
    },
    /// The configuration is already joint. Propose [`crate::Change::LeaveJoint`] first.
    Joint,
    /// There is no joint configuration to leave.
    NotJoint,
    /// The change affects several voters, so it needs a joint configuration.
    SeveralVoters {
        /// The number of voters that would change.
        voters: usize,
    },
    /// The new configuration would have no voter.
    NoVoters,
    /// 0 is not a valid node id.
    NodeZero,
    /// The new configuration would have too many members.
    TooMany {
        /// The number of voters or learners, whichever is above the limit.
        members: usize,
        /// The limit: [`crate::Configuration::MEMBERS_MAX`].
        most: usize,
    },
    /// The change has no effect.
    NothingChanges,
    /// The node is paused. Try again after [`crate::Input::Resume`].
    Paused,
}

impl fmt::Display for ChangeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotLeader { hint: Some(leader) } => {
                write!(f, "this node does not lead: ask node {leader}")
            }
            Self::NotLeader { hint: None } => {
                f.write_str("this node does not lead, and knows of no leader: try again, or ask another node")
            }
            Self::Transferring { to } => {
                write!(f, "leadership is being handed to node {to}: try again there")
            }
            Self::Halted { why } => write!(f, "the node has halted, so it accepts no requests: {why}"),
            Self::Pending { index } => write!(
                f,
                "the change at entry {index} is not committed yet: members change one change after the other"
            ),
            Self::TermNotCommitted { term } => write!(
                f,
                "no entry of term {term} is committed yet, so earlier changes may still be undone: try again"
            ),
            Self::NotCaughtUp {
                node,
                matched,
                wanted,
            } => write!(
                f,
                "learner {node} holds the log up to entry {matched}: it can vote once it holds entry {wanted}"
            ),
            Self::NoMajorityAnswers { answering, needed } => write!(
                f,
                "after this change only {answering} of the voters would answer, and a majority is {needed}: add new \
                 nodes as learners first, and make them voters once they hold the log"
            ),
            Self::Joint => {
                f.write_str("the configuration is joint: it must be left before anything else changes")
            }
            Self::NotJoint => f.write_str("the configuration is not joint, so there is nothing to leave"),
            Self::SeveralVoters { voters } => write!(
                f,
                "{voters} voters would change at once: one at a time, or through a joint configuration"
            ),
            Self::NoVoters => f.write_str("nobody would vote any more: a cluster needs at least one voter"),
            Self::NodeZero => f.write_str("node 0 stands for nobody: number nodes from 1"),
            Self::TooMany { members, most } => {
                write!(
                    f,
                    "there would be {members} members of one kind; there can be at most {most}"
                )
            }
            Self::NothingChanges => f.write_str("these are the members already: nothing would change"),
            Self::Paused => f.write_str("the node is paused: try again when it is resumed"),
        }
    }
}

impl Error for ChangeError {}

/// The reason why a read was refused. The ticket of a refused read gets no reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReadError {
    /// This node knows no leader.
    NoLeader,
    /// The node has halted, so it accepts no reads.
    Halted {
        /// The reason for the halt, which [`crate::Node::halted`] also returns.
        why: HaltReason,
    },
    /// The node is paused. Try again after [`crate::Input::Resume`].
    Paused,
    /// This follower has too many unanswered reads ([`crate::Config::FORWARDED_READS_MAX`]).
    TooManyForwarded {
        /// The limit.
        most: u32,
    },
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoLeader => f.write_str("this node knows of no leader: try again, or ask another node"),
            Self::Halted { why } => write!(f, "the node has halted, so it accepts no requests: {why}"),
            Self::Paused => f.write_str("the node is paused: try again when it is resumed"),
            Self::TooManyForwarded { most } => write!(
                f,
                "this node already has {most} unanswered reads: try again later, or ask the leader"
            ),
        }
    }
}

impl Error for ReadError {}

/// The reason why a transfer of leadership was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TransferError {
    /// Only the leader can transfer its leadership.
    NotLeader {
        /// The leader, if this node knows it.
        hint: Option<NodeId>,
    },
    /// The chosen node is already leader.
    LeadsAlready {
        /// The chosen node.
        node: NodeId,
    },
    /// Only a voter can become leader.
    NotAVoter {
        /// The chosen node.
        node: NodeId,
    },
    /// Another transfer is running.
    UnderWay {
        /// The chosen successor.
        to: NodeId,
    },
    /// The node has halted, so it cannot transfer leadership.
    Halted {
        /// The reason for the halt, which [`crate::Node::halted`] also returns.
        why: HaltReason,
    },
    /// The node is paused. Try again after [`crate::Input::Resume`].
    Paused,
}

impl fmt::Display for TransferError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotLeader { hint: Some(leader) } => write!(f, "this node does not lead: ask node {leader}"),
            Self::NotLeader { hint: None } => f.write_str("this node does not lead, and knows of no leader"),
            Self::LeadsAlready { node } => write!(f, "node {node} leads already"),
            Self::NotAVoter { node } => write!(f, "node {node} does not vote: only a voter can lead"),
            Self::UnderWay { to } => {
                write!(f, "leadership is being handed to node {to}: wait for that to end")
            }
            Self::Halted { why } => write!(f, "the node has halted, so it accepts no requests: {why}"),
            Self::Paused => f.write_str("the node is paused: try again when it is resumed"),
        }
    }
}

impl Error for TransferError {}
