//! A run as a list of steps that wait for events. Unlike a recording, it still makes sense when a step is removed.

use crate::{Action, Event, EventKind, Micros, NodeId, Record, Role};
use raft::{AppendSource, CommitReason};

#[derive(Clone, Debug)]
pub(super) struct Script {
    pub(super) nodes: u32,
    /// `true` if an append has one entry, so that a leader can fail between any two of them.
    pub(super) sends_singly: bool,
    pub(super) seed: u64,
    pub(super) steps: Vec<Step>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Sleep(Micros),
    Await(Trigger),
    Act(Action),
    /// The client sends this node a new write.
    Write(NodeId),
    WriteToLeader,
    /// Makes this node a candidate for a new term. A leader is first given time to step down.
    Campaign(NodeId),
    /// Disturbs the latest message between two nodes that is no heartbeat.
    Disturb(NodeId, NodeId, Disturbance),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    Campaign,
    Vote,
    Win,
    StepDown,
    /// A leader appends a write.
    Propose,
    /// A follower stores or refuses entries.
    Append,
    Commit,
    Confirm,
    /// An edited rule decides differently from the paper's.
    Departure,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disturbance {
    Drop,
    Duplicate,
    Delay(Micros),
}

impl Step {
    /// Returns the step with other names for its nodes, or `None` if it needs a node that gets none.
    pub(super) fn renamed(&self, new_name: impl Fn(NodeId) -> Option<NodeId> + Copy) -> Option<Self> {
        let mut step = self.clone();
        match &mut step {
            Self::Write(node)
            | Self::Campaign(node)
            | Self::Act(Action::Stop { node } | Action::Restart { node } | Action::TimeOut { node }) => {
                *node = new_name(*node)?;
            }
            Self::Disturb(a, b, _) | Self::Act(Action::CutBoth { a, b }) => {
                (*a, *b) = (new_name(*a)?, new_name(*b)?);
            }
            Self::Act(Action::Partition { groups }) => {
                for group in groups {
                    *group = group.iter().copied().filter_map(new_name).collect();
                }
            }
            Self::Sleep(_) | Self::Await(_) | Self::WriteToLeader | Self::Act(_) => {}
        }
        Some(step)
    }
}

impl Trigger {
    pub(super) fn of(record: &Record) -> Option<Self> {
        let EventKind::Node(event) = &record.what else {
            return matches!(record.what, EventKind::Answered { .. }).then_some(Self::Confirm);
        };
        Some(match event {
            Event::RoleChanged {
                to: Role::Candidate, ..
            } => Self::Campaign,
            Event::RoleChanged { to: Role::Leader, .. } => Self::Win,
            Event::RoleChanged {
                from: Role::Leader, ..
            } => Self::StepDown,
            Event::VoteGranted { .. } => Self::Vote,
            Event::Appended {
                source: AppendSource::Proposal,
                ..
            } => Self::Propose,
            Event::Appended {
                source: AppendSource::Leader(_),
                ..
            }
            | Event::AppendRefused { .. } => Self::Append,
            Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            } => Self::Commit,
            Event::RuleDecided(_) => Self::Departure,
            _ => return None,
        })
    }
}

/// A point of a script from which other runs can go on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Moment {
    /// It comes after this many steps, and then this many departures.
    pub(super) steps: usize,
    pub(super) departures: usize,
    /// Lower for a point that is quicker to reach and to explain.
    pub(super) distance: u64,
    pub(super) departed: Departed,
    pub(super) situation: u64,
    /// `true` if a delayed message is still on its way.
    pub(super) has_late_message: bool,
}

/// When an edited rule has last decided differently from the paper's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Departed {
    Never,
    Earlier,
    Now,
}
