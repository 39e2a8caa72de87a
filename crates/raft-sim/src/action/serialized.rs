//! Serialized form of an action: its kind and the fields it needs. All kinds share one struct to keep the
//! page's wasm file small: one deserializer for each kind would add more code than the whole simulator.

use super::Action;
use crate::id::{Endpoint, MessageId};
use crate::settings::{ClockSettings, DiskSettings, LinkSettings, NodeSetting, Timing};
use raft::edits::RuleName;
use raft::{Change, Micros, NodeId, Step};
use serde::{Deserialize, Serialize};

/// Defines both encodings of each action from one row: its variant, and for each of its fields the field of
/// [`SerializedAction`] that stores it. JSON has the name of the row, and bytes have its position.
macro_rules! action_kinds {
    ($($name:ident $({ $($field:ident: $stored:ident),+ })?,)+) => {
        /// The kind of action. Add new kinds only at the end, and never reuse the name of a removed one.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub(super) enum ActionKind {
            $($name,)+
        }

        impl ActionKind {
            /// All kinds. The binary encoding stores the position in this list.
            pub(super) const ALL: &[Self] = &[$(Self::$name,)+];
        }

        impl From<Action> for SerializedAction {
            fn from(action: Action) -> Self {
                match action {
                    $(Action::$name $({ $($field),+ })? => Self {
                        $($($stored: Some($field),)+)?
                        ..Self::of(ActionKind::$name)
                    },)+
                }
            }
        }

        /// Builds the action, and removes its fields from `written`.
        fn read(written: &mut SerializedAction) -> Result<Action, SerializedActionError> {
            Ok(match written.kind {
                $(ActionKind::$name => Action::$name $({
                    $($field: take_required(&mut written.$stored, stringify!($stored))?,)+
                })?,)+
            })
        }
    };
}

action_kinds! {
    Stop { node: node },
    Restart { node: node },
    Pause { node: node },
    Resume { node: node },
    TimeOut { node: node },
    Cut { from: from, to: to },
    Mend { from: from, to: to },
    CutBoth { a: from, b: to },
    MendBoth { a: from, b: to },
    Partition { groups: groups },
    MendAll,
    SetLink { from: from, to: to, settings: link },
    SetAllLinks { settings: link },
    SetDisk { node: node, settings: disk },
    Submit { node: node, command: command },
    DropMessage { name: message },
    DeliverMessage { name: message },
    DuplicateMessage { name: message },
    AddNode,
    ChangeMembers { node: node, change: change },
    Transfer { node: node, to: to },
    TakeSnapshot { node: node },
    Compact { node: node },
    Suspend { node: node },
    Unsuspend { node: node },
    ForgetLeader { node: node },
    SetTiming { node: node, timing: timing },
    ShutDown { node: node },
    SetClock { node: node, settings: clock },
    StallDisk { node: node },
    UnstallDisk { node: node },
    FailDisk { node: node },
    AwaitLife { within: within },
    JumpClock { node: node, by: by },
    DelayMessage { name: message, by: by },
    TearWrite { node: node },
    Configure { node: node, setting: setting, value: value },
    ChangeMembersChecked { node: node, change: change },
    WipeDisk { node: node },
    StartWriting { pause: pause },
    StopWriting,
    StartFromLogs { logs: logs },
    KeepWriting { pause: pause },
    EditRule { rule: rule, text: text },
    SplitClients,
    StartTowardsLogs { logs: logs },
    Figure2Only,
    SubmitOnce { node: node, command: command },
    Enqueue { command: command },
    MeasureWrites { pause: pause },
    SubmitTo { node: node, command: command },
    FinishWriting,
}

/// An action as it is serialized. Only the fields that its kind needs are set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SerializedAction {
    #[serde(rename = "do")]
    pub(super) kind: ActionKind,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) node: Option<NodeId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) from: Option<NodeId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) to: Option<NodeId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) groups: Option<Vec<Vec<NodeId>>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) link: Option<LinkSettings>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) disk: Option<DiskSettings>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) command: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) message: Option<MessageId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) change: Option<Change>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) timing: Option<Timing>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) clock: Option<ClockSettings>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) within: Option<Micros>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) by: Option<Micros>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) setting: Option<NodeSetting>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) value: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) pause: Option<Micros>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) logs: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) rule: Option<RuleName>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) text: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum SerializedActionError {
    #[error("an action has no `{0}`")]
    MissingField(&'static str),
    #[error("an action has a field that does not belong to it")]
    UnexpectedField,
}

impl SerializedAction {
    const fn of(kind: ActionKind) -> Self {
        Self {
            kind,
            node: None,
            from: None,
            to: None,
            groups: None,
            link: None,
            disk: None,
            command: None,
            message: None,
            change: None,
            timing: None,
            clock: None,
            within: None,
            by: None,
            setting: None,
            value: None,
            pause: None,
            logs: None,
            rule: None,
            text: None,
        }
    }
}

impl Action {
    /// Returns the action with its nodes renumbered. If `number` returns `None` for a node, the node is
    /// removed from the groups of a partition. For any other action with such a node, the result is `None`.
    pub(crate) fn renamed(&self, number: impl Fn(NodeId) -> Option<NodeId>) -> Option<Self> {
        let mut written = SerializedAction::from(self.clone());
        for node in [&mut written.node, &mut written.from, &mut written.to]
            .into_iter()
            .flatten()
        {
            *node = number(*node)?;
        }
        for group in written.groups.iter_mut().flatten() {
            *group = group.iter().filter_map(|node| number(*node)).collect();
        }
        if let Some(name) = &mut written.message {
            for end in [&mut name.from, &mut name.to] {
                if let Endpoint::Node(node) = end {
                    *node = number(*node)?;
                }
            }
        }
        if let Some(Change::Steps { steps, .. }) = &mut written.change {
            for step in steps {
                *step = match *step {
                    Step::AddVoter(node) => Step::AddVoter(number(node)?),
                    Step::AddLearner(node) => Step::AddLearner(number(node)?),
                    Step::Remove(node) => Step::Remove(number(node)?),
                };
            }
        }
        Self::try_from(written).ok()
    }
}

/// Removes and returns the value of a required field.
fn take_required<T>(part: &mut Option<T>, name: &'static str) -> Result<T, SerializedActionError> {
    part.take().ok_or(SerializedActionError::MissingField(name))
}

impl TryFrom<SerializedAction> for Action {
    type Error = SerializedActionError;

    fn try_from(mut written: SerializedAction) -> Result<Self, SerializedActionError> {
        let kind = written.kind;
        let action = read(&mut written)?;
        // `read` has removed all fields that belong to the action, so any remaining field is an error.
        if written == SerializedAction::of(kind) {
            Ok(action)
        } else {
            Err(SerializedActionError::UnexpectedField)
        }
    }
}
