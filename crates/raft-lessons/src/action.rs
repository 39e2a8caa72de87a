//! Actions of a lesson. They refer to nodes by letter, role or name, and become simulator actions when they
//! run.

use crate::node_ref::{NoSuchNode, NodeNames, NodeRef};
use raft_sim::raft::{Change, Step, Transition};
use raft_sim::{
    Action, ClockSettings, Cluster, DiskSettings, LinkSettings, MessageKind, Micros, NodeId, NodeSetting,
    Observed, PacketKind, Running, Timing,
};

/// An action of a lesson, such as `stop leader`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonAction {
    /// An action on one node. It has no effect if the node is already in the requested state, for example
    /// `stop` on a stopped node.
    Node(NodeAction, NodeRef),
    /// The client sends a request to a node.
    Submit(NodeRef, String),
    /// Cut the link from the first node to the second, and if the flag is true, also the opposite direction.
    Cut(NodeRef, NodeRef, bool),
    /// Restore the link from the first node to the second, and if the flag is true, also the opposite
    /// direction.
    Mend(NodeRef, NodeRef, bool),
    /// Cut all links between these nodes and all other nodes.
    Partition(Vec<NodeRef>),
    /// Restore all links.
    MendAll,
    /// Add a node that is not a member yet.
    AddNode,
    /// Ask the leader to change the members of the cluster.
    Members(Vec<MemberChange>, Transition),
    /// Leave a joint configuration.
    LeaveJoint,
    /// Transfer leadership to a node.
    Transfer(NodeRef),
    /// Set latency, jitter, loss and duplication of the link from one node to another, or of all links if
    /// `None`.
    Links(Option<(NodeRef, NodeRef)>, LinkSettings),
    /// Set how long a disk takes for a write.
    Disk(NodeRef, Micros),
    /// Set the speed of a clock, in millionths of the normal speed.
    Clock(NodeRef, u32),
    /// Move a node's clock ahead by this time.
    Jump(NodeRef, Micros),
    /// Set the range of a node's election timeout.
    Timing(NodeRef, Micros, Micros),
    /// Drop all messages of one kind that are in flight to a node.
    Drop(MessageKind, NodeRef),
    /// Let the client keep writing to the leader, with this pause after each answer.
    StartWriting(Micros),
    /// Stop the client's writing to the leader.
    StopWriting,
    /// Switch pre-vote or check-quorum on or off, on all nodes.
    Switch(NodeSetting, bool),
}

/// An action that is directed at one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeAction {
    /// Crash the node. It loses everything that is not on its disk.
    Stop,
    /// Start a stopped node again from its disk.
    Restart,
    /// Pause the node. It keeps its memory, and incoming messages are queued.
    Pause,
    /// Resume a paused node, which then handles the queued messages.
    Resume,
    /// Make the node's election timeout expire immediately.
    TimeOut,
    /// Take a snapshot of the node's state machine.
    Snapshot,
    /// Delete the log entries that the node's snapshot covers.
    Compact,
    /// Make the node forget its leader, so that it may vote for another node immediately.
    Forget,
    /// Stall the node's disk, so that its pending writes do not finish.
    StallDisk,
    /// Let the node's stalled disk continue.
    UnstallDisk,
    /// Crash the node during a write, which leaves half of the write on its disk.
    Tear,
    /// Shut the node down cleanly: it answers waiting clients, and all its writes reach the disk.
    ShutDown,
}

/// A step of a membership change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MemberChange {
    /// Add a node as a learner, or demote a voter to learner.
    Learner(NodeRef),
    /// Make a node a voter.
    Voter(NodeRef),
    /// Remove a node from the members of the cluster.
    Removed(NodeRef),
}

impl NodeAction {
    /// All actions on one node, each with its name in lesson files.
    pub(crate) const WRITTEN: [(&'static str, Self); 12] = [
        ("stop", Self::Stop),
        ("restart", Self::Restart),
        ("pause", Self::Pause),
        ("resume", Self::Resume),
        ("time out", Self::TimeOut),
        ("snapshot", Self::Snapshot),
        ("compact", Self::Compact),
        ("forget the leader at", Self::Forget),
        ("stall the disk of", Self::StallDisk),
        ("unstall the disk of", Self::UnstallDisk),
        ("tear the write of", Self::Tear),
        ("shut down", Self::ShutDown),
    ];

    /// Returns the simulator action, or `None` if the node is already in the requested state.
    fn action(self, node: NodeId, cluster: &Cluster) -> Option<Action> {
        Some(match (self, cluster.running(node)) {
            (Self::Stop | Self::ShutDown, Some(Running::Stopped))
            | (Self::Restart, None | Some(Running::Running | Running::Paused))
            | (Self::Pause, Some(Running::Paused))
            | (Self::Resume, None | Some(Running::Running | Running::Stopped)) => return None,
            (Self::Stop, _) => Action::Stop { node },
            (Self::Restart, _) => Action::Restart { node },
            (Self::Pause, _) => Action::Pause { node },
            (Self::Resume, _) => Action::Resume { node },
            (Self::TimeOut, _) => Action::TimeOut { node },
            (Self::Snapshot, _) => Action::TakeSnapshot { node },
            (Self::Compact, _) => Action::Compact { node },
            (Self::Forget, _) => Action::ForgetLeader { node },
            (Self::StallDisk, _) => Action::StallDisk { node },
            (Self::UnstallDisk, _) => Action::UnstallDisk { node },
            (Self::Tear, _) => Action::TearWrite { node },
            (Self::ShutDown, _) => Action::ShutDown { node },
        })
    }
}

impl LessonAction {
    /// Converts this action to simulator actions for the current state of the cluster.
    ///
    /// # Errors
    /// The action names a node that does not exist at this point.
    pub fn actions(&self, cluster: &Cluster, names: &NodeNames) -> Result<Vec<Action>, NoSuchNode> {
        let find = |node_ref: &NodeRef| names.find(node_ref, cluster);
        Ok(match self {
            Self::Node(action, node_ref) => action.action(find(node_ref)?, cluster).into_iter().collect(),
            Self::StartWriting(pause) => vec![Action::StartWriting { pause: *pause }],
            Self::StopWriting => Vec::from_iter(cluster.is_writing().then_some(Action::StopWriting)),
            Self::Switch(setting, on) => {
                let configure = |node| Action::Configure {
                    node,
                    setting: *setting,
                    value: (*on).into(),
                };
                cluster.node_ids().map(configure).collect()
            }
            Self::Submit(node_ref, command) => vec![Action::Submit {
                node: find(node_ref)?,
                command: command.clone(),
            }],
            Self::Cut(a, b, both) => {
                let (a, b) = (find(a)?, find(b)?);
                vec![if *both {
                    Action::CutBoth { a, b }
                } else {
                    Action::Cut { from: a, to: b }
                }]
            }
            Self::Mend(a, b, both) => {
                let (a, b) = (find(a)?, find(b)?);
                vec![if *both {
                    Action::MendBoth { a, b }
                } else {
                    Action::Mend { from: a, to: b }
                }]
            }
            Self::Partition(side) => {
                let mut group = side.iter().map(find).collect::<Result<Vec<_>, _>>()?;
                group.sort_unstable();
                group.dedup();
                vec![Action::Partition { groups: vec![group] }]
            }
            Self::MendAll => vec![Action::MendAll],
            Self::AddNode => vec![Action::AddNode],
            Self::Members(steps, transition) => {
                let steps = steps
                    .iter()
                    .map(|step| {
                        Ok(match step {
                            MemberChange::Learner(node_ref) => Step::AddLearner(find(node_ref)?),
                            MemberChange::Voter(node_ref) => Step::AddVoter(find(node_ref)?),
                            MemberChange::Removed(node_ref) => Step::Remove(find(node_ref)?),
                        })
                    })
                    .collect::<Result<Vec<_>, NoSuchNode>>()?;
                vec![Action::ChangeMembers {
                    node: find(&NodeRef::Leader)?,
                    change: Change::Steps {
                        steps,
                        transition: *transition,
                    },
                }]
            }
            Self::LeaveJoint => vec![Action::ChangeMembers {
                node: find(&NodeRef::Leader)?,
                change: Change::LeaveJoint,
            }],
            Self::Transfer(node_ref) => vec![Action::Transfer {
                node: find(&NodeRef::Leader)?,
                to: find(node_ref)?,
            }],
            Self::Links(None, settings) => vec![Action::SetAllLinks { settings: *settings }],
            Self::Links(Some((from, to)), settings) => vec![Action::SetLink {
                from: find(from)?,
                to: find(to)?,
                settings: *settings,
            }],
            Self::Disk(node_ref, flush) => vec![Action::SetDisk {
                node: find(node_ref)?,
                settings: DiskSettings {
                    flush: *flush,
                    jitter: Micros::ZERO,
                },
            }],
            Self::Clock(node_ref, per_million) => vec![Action::SetClock {
                node: find(node_ref)?,
                settings: ClockSettings {
                    per_million: *per_million,
                },
            }],
            Self::Jump(node_ref, by) => vec![Action::JumpClock {
                node: find(node_ref)?,
                by: *by,
            }],
            Self::Timing(node_ref, min, max) => {
                let node = find(node_ref)?;
                vec![Action::SetTiming {
                    node,
                    timing: Timing {
                        election_timeout_min: *min,
                        election_timeout_max: *max,
                        ..cluster.timing_of(node)
                    },
                }]
            }
            Self::Drop(kind, node_ref) => {
                let to = find(node_ref)?.into();
                let in_flight = cluster
                    .messages()
                    .filter(|message| message.name.to == to && message.kind == PacketKind::Raft(*kind));
                in_flight
                    .map(|message| Action::DropMessage { name: message.name })
                    .collect()
            }
        })
    }
}
