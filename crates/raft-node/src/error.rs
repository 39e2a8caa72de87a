//! Errors of requests, errors at startup, and the reasons why a node has stopped.

use crate::storage::StorageError;
use crate::transport::TransportError;
use raft::{ChangeError, ConfigurationError, NodeId, RecoverError, TransferError};
use std::io::{self, ErrorKind};
use thiserror::Error;

/// An address was refused by [`Member::check_address`](crate::Member::check_address). The message does not repeat it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error(
    "the address seems to contain a user or a password: write it without them, and without any `@` or `=`"
)]
#[non_exhaustive]
pub struct PasswordInAddress;

/// The reason why a request failed.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum RequestError {
    /// No leader is known. Try again in a moment.
    #[error(
        "no leader is known: a majority of the nodes (in a new cluster, all) must run and reach each other"
    )]
    NoLeader,
    /// The node was removed from the cluster, or has not joined it yet.
    #[error("this node is not a member of the cluster: ask another node")]
    NotAMember,
    /// The command was not applied, and never will be. It is safe to send it again.
    #[error("the command was not applied, because the leader changed: it can be sent again")]
    NotApplied,
    /// The command may or may not be applied.
    #[error("the command may or may not be applied: its outcome is unknown")]
    Unknown,
    /// Too many requests wait for an answer.
    #[error("{waiting} requests wait for an answer, which is the limit: try again later")]
    Busy {
        /// The number of waiting requests.
        waiting: usize,
    },
    /// The command is too long.
    #[error("the command has {bytes} bytes, and {most} is the limit")]
    TooLong {
        /// The length of the command, in bytes.
        bytes: usize,
        /// The maximum length of a command, in bytes.
        most: u32,
    },
    /// The node is paused: see [`Node::pause`](crate::Node::pause).
    #[error("the node is paused")]
    Paused,
    /// The server has found that this node's data differs from that of the majority.
    #[error("this node's data differs from that of the majority: ask another node")]
    DataDiffers,
    /// The server takes no writes, because this node's stored data was deleted or replaced.
    #[error(
        "this node's data directory was deleted, so it takes no writes: make a backup now, while it runs"
    )]
    DataDeleted,
    /// The node has stopped. The other nodes may still apply the command.
    #[error("the node has stopped")]
    Stopped,
    /// The session expired, so it is unknown whether its last commands were applied.
    #[error("the session has expired: open another one")]
    SessionExpired,
    /// The command was applied, but this node has no answer: a durable state machine had the command before the
    /// node got to it. See [`StateMachine::applied`](crate::StateMachine::applied).
    #[error("the command was applied, and its answer was lost in a restart")]
    AnswerLost,
    /// A new node did not become a voter in time. It may be a learner.
    #[error(
        "node {node} has not caught up in time: check that it runs at this address, and that its first members are the \
         founders of the cluster"
    )]
    NotJoined { node: NodeId },
    /// A node with this number was removed from the cluster.
    #[error("node {node} was removed from the cluster: give the new node another number")]
    NumberUsed { node: NodeId },
    /// The session has too many answers that the client has not acknowledged.
    #[error("too many answers of this session are not acknowledged yet")]
    SessionFull,
    /// The membership change is invalid, or is not possible at the moment.
    #[error("the members were not changed: {0}")]
    Members(ChangeError),
    /// Leadership cannot be transferred.
    #[error("the leader does not hand over: {0}")]
    Transfer(TransferError),
    /// The new settings of the protocol are invalid.
    #[error("the settings were not changed: {0}")]
    Settings(String),
    /// The address of a new node was refused.
    #[error(transparent)]
    Address(#[from] PasswordInAddress),
    /// The server has dropped a write that was delayed, because its client has closed the connection.
    #[error(
        "the write was dropped, because it could not run at once and the client has closed the connection"
    )]
    #[non_exhaustive]
    Abandoned,
    /// The server has refused a request, because the node is stopping. Unlike with `Stopped`, it had no effect.
    /// A Redis client sees its connection close instead, unless a write of the same pipeline has run.
    #[error("the node is stopping: ask another node")]
    #[non_exhaustive]
    Stopping,
}

impl RequestError {
    /// Returns whether the request certainly had no effect and may succeed later, so that it can be retried
    /// without a session.
    #[must_use]
    pub const fn is_safe_to_repeat(&self) -> bool {
        match self {
            Self::NoLeader
            | Self::NotAMember
            | Self::NotApplied
            | Self::Busy { .. }
            | Self::Paused
            | Self::DataDiffers
            | Self::DataDeleted
            | Self::Abandoned
            | Self::Stopping => true,
            Self::Unknown
            | Self::TooLong { .. }
            | Self::Stopped
            | Self::SessionExpired
            | Self::AnswerLost
            | Self::NotJoined { .. }
            | Self::NumberUsed { .. }
            | Self::SessionFull
            | Self::Members(_)
            | Self::Transfer(_)
            | Self::Settings(_)
            | Self::Address(_) => false,
        }
    }

    /// Returns whether the request may have taken effect, or may still take effect later.
    #[must_use]
    pub const fn is_outcome_unknown(&self) -> bool {
        matches!(
            self,
            Self::Unknown | Self::Stopped | Self::SessionExpired | Self::AnswerLost | Self::NotJoined { .. }
        )
    }
}

/// An error that prevented a node from starting.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum StartError {
    /// The storage reported an error.
    #[error(transparent)]
    Storage(#[from] StorageError),
    /// The transport reported an error.
    #[error(transparent)]
    Transport(#[from] TransportError),
    /// The settings or the saved state are invalid.
    #[error("cannot start node {node}: {error}")]
    Recover {
        /// The node that could not start.
        node: NodeId,
        /// The reason why the settings or the saved state are invalid.
        error: RecoverError,
    },
    /// The first members do not form a valid cluster.
    #[error("the first members are invalid: {0}")]
    Members(#[from] ConfigurationError),
    /// An address in [`Options::addresses`](crate::Options::addresses) or
    /// [`Options::service`](crate::Options::service) was refused.
    #[error("the options are invalid for node {node}: {error}")]
    Address {
        /// The node whose address it is.
        node: NodeId,
        /// The reason for the refusal.
        error: PasswordInAddress,
    },
    /// The state machine cannot read its snapshot.
    #[error("cannot read the snapshot into the state machine: {0}")]
    Snapshot(io::Error),
    /// The state machine has failed, or its data does not belong to this storage.
    #[error("cannot use the state machine: {0}")]
    StateMachine(String),
    /// A rule of Raft is switched off, and [`Options::allow_broken_rules`](crate::Options::allow_broken_rules) is `false`.
    #[error(
        "a rule of Raft is switched off: use `Rules::ALL` with the extensions, or set `Options::allow_broken_rules` in a test"
    )]
    RuleSwitchedOff,
    /// The system could not create a thread.
    #[error("cannot start a thread: {0}")]
    Thread(io::Error),
    /// No leader was elected in time.
    #[error(
        "no leader was elected in time: a majority of the nodes (in a new cluster, all) must run and reach each other"
    )]
    NoLeader,
}

/// Describes why the node cannot listen on an address, and how to solve the problem.
pub(crate) fn listen_problem(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::AddrInUse => {
            "the port is already in use. Stop the program that uses it, or choose another port".to_owned()
        }
        ErrorKind::AddrNotAvailable => {
            "this machine does not have this address. Choose one of its own, such as 127.0.0.1".to_owned()
        }
        ErrorKind::PermissionDenied => "this user may not use the port. Choose one from 1024 on".to_owned(),
        _ => error.to_string(),
    }
}

/// The reason why a node has stopped.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum Ended {
    /// The program stopped the node.
    #[error("the node was stopped")]
    Stopped,
    /// The storage reported an error or panicked. The content of the disk is uncertain, so the node must be
    /// restarted.
    #[error("the disk failed: {0}")]
    Disk(String),
    /// The state machine could not read a snapshot, or the node could not apply an entry, for example because
    /// a later version wrote it. A panic also ends the node with this reason, whether in the state machine, in
    /// a function for [`Node::read`](crate::Node::read), or in a [`Frozen`](crate::Frozen).
    #[error("the state machine cannot continue: {0}")]
    StateMachine(String),
    /// The protocol halted, because it would not be safe to continue: see [`raft::HaltReason`].
    #[error("the node halted: {0}")]
    Halted(String),
}
