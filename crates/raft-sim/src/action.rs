//! Actions that a user can take on a cluster, and the errors for refused ones. `cluster/actions.rs` executes
//! the actions.

// Every match in this module must list all actions, so that none is forgotten.
#![warn(clippy::wildcard_enum_match_arm)]

mod bytes;
mod serialized;

use crate::id::{MessageId, node_name};
use crate::kv::CommandError;
use crate::settings::{ClockSettings, DiskSettings, LinkSettings, NodeSetting, SettingsError, Timing};
use raft::edits::{ParseError, RuleName};
use raft::{Change, ChangeError, InputError, Micros, NodeId, TransferError};
use serde::{Deserialize, Serialize};
use serialized::SerializedAction;

/// A user action. Recordings store actions, so add new variants only at the end.
///
/// ```
/// use raft_sim::{Action, Cluster, Instant, NodeId, Settings};
///
/// let mut cluster = Cluster::new(Settings::default(), 7)?;
/// let minority = vec![NodeId(1), NodeId(2)];
/// let majority = vec![NodeId(3), NodeId(4), NodeId(5)];
/// cluster.act(Action::Partition { groups: vec![minority, majority.clone()] })?;
/// cluster.run_until(Instant(2_000_000));
/// assert!(cluster.leader().is_some_and(|leader| majority.contains(&leader)));
///
/// // An impossible action is refused.
/// assert!(cluster.act(Action::Stop { node: NodeId(9) }).is_err());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "SerializedAction", into = "SerializedAction")]
#[non_exhaustive]
pub enum Action {
    /// Crash a node. It loses everything that is not on its disk.
    Stop {
        /// The node to crash.
        node: NodeId,
    },
    /// Start a stopped node again from its disk.
    Restart {
        /// The node to start.
        node: NodeId,
    },
    /// Pause a node. It keeps its memory, and incoming messages are queued.
    Pause {
        /// The node to pause.
        node: NodeId,
    },
    /// Resume a paused node, which then handles the queued messages.
    Resume {
        /// The node to resume.
        node: NodeId,
    },
    /// Make a node's election timeout expire immediately.
    TimeOut {
        /// The node whose timeout expires.
        node: NodeId,
    },
    /// Cut the link between two nodes in one direction. Messages in flight on this link are lost.
    Cut {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// Restore a cut link between two nodes in one direction.
    Mend {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// Cut the link between two nodes in both directions.
    CutBoth {
        /// One end of the link.
        a: NodeId,
        /// The other end.
        b: NodeId,
    },
    /// Restore a cut link between two nodes in both directions.
    MendBoth {
        /// One end of the link.
        a: NodeId,
        /// The other end.
        b: NodeId,
    },
    /// Cut all links between different groups. Links within a group are unchanged. Nodes in none of the
    /// listed groups form an additional group.
    Partition {
        /// The groups. A node can be in only one of them.
        groups: Vec<Vec<NodeId>>,
    },
    /// Restore all cut links.
    MendAll,
    /// Change the latency, jitter, loss and duplication of messages on the link between two nodes, in one
    /// direction.
    SetLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The new settings.
        settings: LinkSettings,
    },
    /// Change the latency, jitter, loss and duplication of messages on all links between nodes.
    SetAllLinks {
        /// The new settings.
        settings: LinkSettings,
    },
    /// Change how long a disk takes to make a write durable.
    SetDisk {
        /// The node whose disk changes.
        node: NodeId,
        /// The new settings.
        settings: DiskSettings,
    },
    /// Send a client request (`set x 5`, `add 2`, `delete y`, `get x`).
    Submit {
        /// The node that the client tries first.
        node: NodeId,
        /// The request as typed, such as `set x 5`.
        command: String,
    },
    /// Drop an in-flight message.
    DropMessage {
        /// Name of the message to drop.
        name: MessageId,
    },
    /// Deliver an in-flight message immediately.
    DeliverMessage {
        /// Name of the message to deliver.
        name: MessageId,
    },
    /// Duplicate an in-flight message.
    DuplicateMessage {
        /// Name of the message to duplicate.
        name: MessageId,
    },
    /// Add a node with the next free number and an empty disk. It becomes a member only through a membership
    /// change.
    AddNode,
    /// Ask the leader for a membership change (§6), even if it leaves no majority that answers.
    ChangeMembers {
        /// The node to ask, which must be the leader.
        node: NodeId,
        /// The nodes to add, promote, demote or remove.
        change: Change,
    },
    /// Ask the leader to transfer leadership (dissertation §3.10).
    Transfer {
        /// The node to ask, which must be the leader.
        node: NodeId,
        /// The next leader.
        to: NodeId,
    },
    /// Take a snapshot of a node's state machine (§7).
    TakeSnapshot {
        /// The node that takes the snapshot.
        node: NodeId,
    },
    /// Compact a node's log: remove the entries that its snapshot covers.
    Compact {
        /// The node whose log is compacted.
        node: NodeId,
    },
    /// Suspend Raft on a node: it ignores messages, sends none and starts no election, but its process keeps
    /// running. Incoming messages are lost; a paused node would queue them.
    Suspend {
        /// The node to suspend.
        node: NodeId,
    },
    /// End a node's suspension.
    Unsuspend {
        /// The suspended node.
        node: NodeId,
    },
    /// Make a node forget its leader, so that it may vote for another node immediately.
    ForgetLeader {
        /// The node that forgets its leader.
        node: NodeId,
    },
    /// Change a node's election timeouts and heartbeat interval. The new values also apply after a restart.
    SetTiming {
        /// The node whose timeouts change.
        node: NodeId,
        /// The new timeouts.
        timing: Timing,
    },
    /// Shut down a node cleanly: it answers waiting clients, and all its writes reach the disk.
    ShutDown {
        /// The node to shut down.
        node: NodeId,
    },
    /// Change the speed of a node's clock.
    SetClock {
        /// The node whose clock changes.
        node: NodeId,
        /// The new speed.
        settings: ClockSettings,
    },
    /// Stall a disk: its pending writes do not complete.
    StallDisk {
        /// The node whose disk stalls.
        node: NodeId,
    },
    /// Let a stalled disk continue.
    UnstallDisk {
        /// The node whose disk continues.
        node: NodeId,
    },
    /// Make a disk fail: pending writes are lost, and the node halts. After a restart, the node can use the
    /// remaining data on the disk.
    FailDisk {
        /// The node whose disk fails.
        node: NodeId,
    },
    /// Start a liveness check, which assumes that all faults are repaired. Before `within` has passed, a
    /// leader must commit an entry of its own term, and all open requests must be answered. Otherwise
    /// [`Invariant::Liveness`](crate::Invariant::Liveness) is violated.
    AwaitLife {
        /// The time allowed: 1 ms to [`Settings::ELECTION_MAX`](crate::Settings::ELECTION_MAX).
        within: Micros,
    },
    /// Move a node's clock forward. Clocks cannot be moved back, because a node ignores times before the
    /// latest one it has seen.
    JumpClock {
        /// The node whose clock moves.
        node: NodeId,
        /// Length of the jump: more than zero, at most [`Settings::DELAY_MAX`](crate::Settings::DELAY_MAX).
        by: Micros,
    },
    /// Delay an in-flight message.
    DelayMessage {
        /// Name of the message to delay.
        name: MessageId,
        /// The extra delay: more than zero, at most [`Settings::DELAY_MAX`](crate::Settings::DELAY_MAX).
        by: Micros,
    },
    /// Crash a node during a write, which leaves half of the write on its disk.
    TearWrite {
        /// The node to crash.
        node: NodeId,
    },
    /// Change one setting of a node's Raft core. The new value also applies after a restart.
    Configure {
        /// The node whose setting changes. It may be stopped.
        node: NodeId,
        /// The setting to change.
        setting: NodeSetting,
        /// The new value: 0 or 1 for a switch, microseconds for a duration.
        value: u64,
    },
    /// Like [`Action::ChangeMembers`], but the leader refuses the change unless a majority of the new voters
    /// answers, as a real node does.
    ChangeMembersChecked {
        /// The node to ask, which must be the leader.
        node: NodeId,
        /// The nodes to add, promote, demote or remove.
        change: Change,
    },
    /// Start a node again with an empty disk, under its old id. A running or paused node crashes first.
    ///
    /// Raft does not tolerate this: the node forgets its vote and the entries that it has acknowledged, so
    /// invariants can be violated although all rules are on.
    WipeDisk {
        /// The node that loses its disk.
        node: NodeId,
    },
    /// Let the client keep writing: `set n 1`, `set n 2` and so on, one at a time, each until it is answered. See
    /// [`traffic`](crate::traffic). If the client is already writing, only the later pauses change.
    StartWriting {
        /// The time from an answer to the next write: 1 ms to [`Settings::DELAY_MAX`](crate::Settings::DELAY_MAX).
        pause: Micros,
    },
    /// Stop the writing, if it is on. A pending write is still retried until it is answered.
    StopWriting,
    /// Start the nodes from disks with [given logs](crate::given). It must be the first thing that happens in a
    /// run, whose settings come from [`Table::adapt`](crate::given::Table::adapt).
    StartFromLogs {
        /// The [address](crate::given::Table::address) of a table.
        logs: String,
    },
    /// Like [`Action::StartWriting`], but an outage never lengthens the client's next timeout.
    KeepWriting {
        /// The time from an answer to the next write.
        pause: Micros,
    },
    /// Replace a rule of figure 2 on all nodes: see [`edits`](crate::edits). The paper's text restores it.
    EditRule {
        /// The rule to replace.
        rule: RuleName,
        /// The expression that decides from now on.
        text: String,
    },
    /// Keep the client's [routine writes](crate::traffic) on one side of a split network, until the split ends. If the
    /// leader has no majority and another side has one, a second client writes at that leader. Without a split, nothing
    /// happens.
    SplitClients,
    /// Like [`Action::StartFromLogs`], but all nodes start, with empty disks. The table gives them their names, and is
    /// where the run [should lead](crate::given::occurs).
    StartTowardsLogs {
        /// The [address](crate::given::Table::address) of a table.
        logs: String,
    },
    /// Let all nodes run figure 2 of the paper without the extensions of the core, also after restarts. It is possible only
    /// before the first event, after the given logs if there are any. [`Settings::for_figure_2`](crate::Settings::for_figure_2)
    /// turns the other extensions off.
    ///
    /// The [packet](crate::Packet) of an AppendEntries without entries then has the kind of a heartbeat, and so has the
    /// reply that accepts it.
    ///
    /// A change of members at a leader that has committed no entry of its term is accepted, and waits for that commit. If it
    /// then fails, the journal has an [`EventKind::ChangeRefused`](crate::EventKind::ChangeRefused). Leases must stay off.
    Figure2Only,
    /// Let a [second client](crate::Cluster::second_client) send a request to one node, and never again. If its previous
    /// request is still open, it gives that up.
    SubmitOnce {
        /// The only node that is asked.
        node: NodeId,
        /// The request as typed, such as `set x 3`.
        command: String,
    },
    /// Let the client send a request to the leader once its earlier ones have their answers, so that they take effect in
    /// order. It does not wait for routine writes, pinned requests or a second client. If it need not wait, the journal has a
    /// `Submit`.
    Enqueue {
        /// The request as typed, such as `add x 2`.
        command: String,
    },
    /// Like [`Action::KeepWriting`], but the journal tells of a long wait with or without a retry.
    MeasureWrites {
        /// The time from an answer to the next write.
        pause: Micros,
    },
    /// Like [`Action::Submit`], but the request is *pinned*: it goes on only to a leader that a refusal names. So it can be
    /// lost. No other request waits for it. Two election timeouts after a heal or a restart, the client gives up, unless the
    /// node is down or reaches no majority.
    SubmitTo {
        /// The first node that is asked.
        node: NodeId,
        /// The request as typed, such as `set k 1`.
        command: String,
    },
    /// Like [`Action::StopWriting`], but an [`Action::Enqueue`] waits for the routine write that is still open.
    /// A second client that has not written yet does not.
    FinishWriting,
}

impl Action {
    /// Returns the request that this action gives to a client, as it was typed.
    #[must_use]
    #[allow(clippy::wildcard_enum_match_arm, reason = "few actions are requests")]
    pub fn request(&self) -> Option<&str> {
        match self {
            Self::Submit { command, .. }
            | Self::SubmitOnce { command, .. }
            | Self::SubmitTo { command, .. }
            | Self::Enqueue { command } => Some(command),
            _ => None,
        }
    }
}

/// The state of a node's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Running {
    /// The node is running.
    Running,
    /// The node is paused and keeps its memory.
    Paused,
    /// The node has crashed, was shut down or has not started yet.
    Stopped,
}

/// The reason why an action is refused. A refused action changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ActError {
    /// The node does not exist.
    #[error("there is no node {node}; nodes are numbered from 1 to {nodes}")]
    UnknownNode {
        /// The requested id, which no node has.
        node: NodeId,
        /// The number of nodes in the cluster.
        nodes: u32,
    },
    /// The node is in the wrong state for the action.
    #[error("{} is {}, but {action} needs a node that is {}", node_name(*.node), .state.word(), .needed)]
    WrongState {
        /// The node that the action was meant for.
        node: NodeId,
        /// Its current state.
        state: Running,
        /// The action in words, such as "pause".
        action: &'static str,
        /// The states in which the action is allowed.
        needed: &'static str,
    },
    /// The link has the same node at both ends.
    #[error("{} has no link to itself; name two different nodes", node_name(*.node))]
    NoLink {
        /// The node at both ends.
        node: NodeId,
    },
    /// The node is in two groups of a partition.
    #[error("{} is named twice; a node can be in only one group", node_name(*.node))]
    InTwoGroups {
        /// The node that is named twice.
        node: NodeId,
    },
    /// The message has arrived, was lost or was never sent.
    #[error("{name} is not in flight: it has arrived, was lost or was never sent")]
    NotOnItsWay {
        /// The requested name, which no message in flight has.
        name: MessageId,
    },
    /// The client's command is invalid.
    #[error(transparent)]
    Command(#[from] CommandError),
    /// A setting is out of range.
    #[error(transparent)]
    Settings(#[from] SettingsError),
    /// The node's Raft core refuses the action.
    #[error("{} refuses: {error}", node_name(*.node))]
    Refused {
        /// The node that refuses the action.
        node: NodeId,
        /// The error that its Raft core returned.
        error: Refusal,
    },
    /// The disk is already in the state that the action would cause: stalled or not stalled.
    #[error("{}'s disk {}", node_name(*.node), if *.stalled { "has already stalled" } else { "has not stalled" })]
    Disk {
        /// The node whose disk is in that state.
        node: NodeId,
        /// `true` if the disk is already stalled.
        stalled: bool,
    },
    /// The node has no new entries for a snapshot, no entries to compact, or no pending write.
    #[error("{} has {}", node_name(*.node), .lacks.word())]
    NothingNew {
        /// The node that lacks the data.
        node: NodeId,
        /// The missing data.
        lacks: Lacking,
    },
    /// The cluster already has the maximum number of nodes.
    #[error("there are already {nodes} nodes, which is the limit")]
    TooManyNodes {
        /// The number of nodes, which is also the limit.
        nodes: u32,
    },
    /// The table of logs is invalid.
    #[error("{}", .0.cause(crate::story::Language::English))]
    Logs(Box<crate::given::TableError>),
    /// The run has begun, or has another number of nodes than the table of logs.
    #[error("given logs need a new cluster with one stopped node for each log")]
    LogsNeedNewCluster,
    /// The text of a rule is invalid.
    #[error(transparent)]
    Rule(Box<ParseError>),
    /// A rule cannot be edited, because a switch of [`Settings::rules`](crate::Settings::rules) is off.
    #[error("a rule cannot be rewritten while a switch is off")]
    SwitchIsOff,
    /// The run has begun, or already runs figure 2 only.
    #[error("Figure 2 only can be chosen once, at the start of a run")]
    Figure2NeedsNewCluster,
    /// Figure 2 only cannot be chosen while leases are on.
    #[error("Figure 2 has no leases; turn leases off first")]
    Figure2HasNoLeases,
    /// Leases cannot be turned on in a run with figure 2 only.
    #[error("Figure 2 has no leases; run Raft with extensions to use them")]
    LeasesNeedExtensions,
}

/// Data that an action needs but the node does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lacking {
    /// Entries applied since the last snapshot.
    Applied,
    /// Log entries that the snapshot covers.
    Entries,
    /// A pending disk write.
    Writes,
}

impl Lacking {
    /// Returns the end of an error message that begins with "the node has".
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Applied => "applied no entry since its last snapshot",
            Self::Entries => "no log entry that its snapshot covers",
            Self::Writes => "no unfinished disk write",
        }
    }
}

/// An error that the Raft core returns when it refuses an action.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// An input was refused.
    Input(#[from] InputError),
    /// A membership change was refused.
    Change(#[from] ChangeError),
    /// A transfer of leadership was refused.
    Transfer(#[from] TransferError),
}

impl Running {
    /// The state as a word for error messages.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Paused => "paused",
            Self::Stopped => "stopped",
        }
    }
}

/// The serialized names of all kinds of action.
#[cfg(test)]
pub(crate) fn kind_names() -> Vec<String> {
    let word = |kind: &serialized::ActionKind| match serde_json::to_value(kind) {
        Ok(serde_json::Value::String(word)) => word,
        other => panic!("{kind:?} is written {other:?}"),
    };
    serialized::ActionKind::ALL.iter().map(word).collect()
}

/// Builds one example of each kind of action by adding the fields that the parser reports as missing.
#[cfg(test)]
pub(crate) fn one_of_each() -> Vec<Action> {
    let parts = serde_json::json!({
        "node": 3, "from": 1, "to": 2,
        "groups": [[1, 2], [3]],
        "link": {"latency": 20_000, "jitter": 0, "loss_per_million": 7, "duplicate_per_million": 0},
        "disk": {"flush": 2_000, "jitter": 500},
        "command": "set x 5", "logs": "1,2/1/-", "rule": "win", "text": "votes > 1",
        "message": {"from": "client", "to": {"node": 2}, "count": 300},
        "change": {"Steps": {
            "steps": [{"AddVoter": 4}, {"AddLearner": 1}, {"Remove": 2}],
            "transition": {"Joint": {"auto_leave": true}},
        }},
        "timing": {"election_timeout_min": 150_000, "election_timeout_max": 300_000, "heartbeat_interval": 50_000},
        "clock": {"per_million": 1_100_000},
        "within": 1_500_000, "by": 5_000, "pause": 40_000,
        "setting": "lease_reads", "value": 1,
    });
    let example = |kind: String| {
        let mut written = serde_json::json!({ "do": kind });
        loop {
            match serde_json::from_value::<Action>(written.clone()) {
                Ok(action) => return action,
                Err(error) => {
                    let error_text = error.to_string();
                    let missing_field = error_text
                        .split('`')
                        .nth(1)
                        .unwrap_or_else(|| panic!("{written}: {error_text}"));
                    let part = parts
                        .get(missing_field)
                        .unwrap_or_else(|| panic!("{written}: {error_text}"));
                    written[missing_field] = part.clone();
                }
            }
        }
    };
    kind_names().into_iter().map(example).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actions_survive_a_round_trip_through_text_and_bytes() {
        for action in one_of_each() {
            let text = serde_json::to_string(&action).unwrap();
            assert_eq!(serde_json::from_str::<Action>(&text).unwrap(), action);
            let mut packer = crate::encoding::Packer::default();
            action.pack(&mut packer);
            let bytes = packer.done();
            let mut unpacker = crate::encoding::Unpacker::new(&bytes);
            assert_eq!(Action::unpack(&mut unpacker), Ok(action));
            assert_eq!(unpacker.end(), Ok(()));
        }
    }

    #[test]
    fn actions_serialize_as_snake_case_words() {
        let json = serde_json::to_string(&Action::Cut {
            from: NodeId(1),
            to: NodeId(2),
        })
        .unwrap();
        assert_eq!(json, r#"{"do":"cut","from":1,"to":2}"#);
        assert_eq!(
            serde_json::to_string(&Action::MendAll).unwrap(),
            r#"{"do":"mend_all"}"#
        );
    }

    #[test]
    fn invalid_action_reports_missing_and_unknown_fields() {
        let wrong = |text| {
            serde_json::from_str::<Action>(text)
                .expect_err("refused")
                .to_string()
        };
        assert!(wrong(r#"{"do":"stop"}"#).contains("has no `node`"));
        assert!(wrong(r#"{"do":"cut","from":1}"#).contains("has no `to`"));
        assert!(wrong(r#"{"do":"stop","node":1,"to":2}"#).contains("does not belong"));
        assert!(wrong(r#"{"do":"stop","node":1,"hard":true}"#).contains("hard"));
        assert!(wrong(r#"{"do":"explode","node":1}"#).contains("explode"));
        assert!(wrong(r#"{"node":1}"#).contains("do"));
        let change =
            r#"{"do":"change_members","node":1,"change":{"Steps":{"steps":[],"transition":"Auto","at":1}}}"#;
        assert!(wrong(change).contains("at"));
    }

    #[test]
    fn error_for_a_node_in_the_wrong_state_names_the_required_state() {
        let error = ActError::WrongState {
            node: NodeId(2),
            state: Running::Running,
            action: "restart",
            needed: "stopped",
        };
        assert_eq!(
            error.to_string(),
            "B is running, but restart needs a node that is stopped"
        );
    }
}
