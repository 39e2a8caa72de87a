//! A difference between our nodes and etcd's output.

use super::facts::{Entry, HardState, LoggedEvent, Message, NodeStatus, Progress, Snapshot, SoftState};
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    Sent,
    Received,
    Dropped,
}

/// The side that has an item which the other side lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    /// etcd's output.
    Theirs,
    /// Our nodes.
    Ours,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Difference {
    HardState {
        node: u64,
        expected: HardState,
        got: HardState,
    },
    SoftState {
        node: u64,
        expected: SoftState,
        got: SoftState,
    },
    Log {
        node: u64,
        index: u64,
        expected: Option<Entry>,
        got: Option<Entry>,
    },
    Committed {
        node: u64,
        expected: u64,
        got: u64,
    },
    Members {
        node: u64,
        expected: String,
        got: String,
    },
    Installed {
        node: u64,
        expected: Option<Snapshot>,
        got: Option<Snapshot>,
    },
    Message {
        stage: Stage,
        side: Side,
        message: Message,
    },
    LoggedEvent {
        side: Side,
        what: LoggedEvent,
    },
    Progress {
        side: Side,
        what: Progress,
    },
    NodeStatus {
        side: Side,
        what: NodeStatus,
    },
    OtherLine {
        side: Side,
        text: String,
    },
}

impl Side {
    const fn name(self) -> &'static str {
        match self {
            Self::Theirs => "expected",
            Self::Ours => "got",
        }
    }
}

fn or_nothing<T: fmt::Display>(value: Option<&T>) -> String {
    value.map_or_else(|| "nothing".to_owned(), ToString::to_string)
}

impl fmt::Display for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{} {}", self.term, self.index, self.members)
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::HardState { node, expected, got } => {
                write!(f, "state of {node}: expected {expected}, got {got}")
            }
            Self::SoftState { node, expected, got } => {
                write!(f, "role of {node}: expected {expected}, got {got}")
            }
            Self::Log {
                node,
                index,
                expected,
                got,
            } => write!(
                f,
                "log of {node} at {index}: expected {}, got {}",
                or_nothing(expected.as_ref()),
                or_nothing(got.as_ref())
            ),
            Self::Committed { node, expected, got } => {
                write!(f, "last entry to apply on {node}: expected {expected}, got {got}")
            }
            Self::Members { node, expected, got } => {
                write!(f, "members at {node}: expected {expected}, got {got}")
            }
            Self::Installed { node, expected, got } => write!(
                f,
                "snapshot installed by {node}: expected {}, got {}",
                or_nothing(expected.as_ref()),
                or_nothing(got.as_ref())
            ),
            Self::Message { stage, side, message } => {
                let stage = match stage {
                    Stage::Sent => "sent",
                    Stage::Received => "received",
                    Stage::Dropped => "dropped",
                };
                write!(f, "{} to be {stage}: {message}", side.name())
            }
            Self::LoggedEvent { side, what } => write!(f, "{}: {what}", side.name()),
            Self::Progress { side, what } => write!(f, "{}: {what}", side.name()),
            Self::NodeStatus { side, what } => write!(f, "{}: {what}", side.name()),
            Self::OtherLine { side, text } => write!(f, "{}: {text}", side.name()),
        }
    }
}
