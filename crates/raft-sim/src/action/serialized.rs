//! Serialized form of an action: its kind and the fields it needs. All kinds share one struct to keep the
//! page's wasm file small: one deserializer for each kind would add more code than the whole simulator.

use super::Action;
use crate::id::{Endpoint, MessageId};
use crate::settings::{ClockSettings, DiskSettings, LinkSettings, NodeSetting, Timing};
use raft::{Change, Micros, NodeId, Step};
use serde::{Deserialize, Serialize};

macro_rules! action_kinds {
    ($($name:ident),+ $(,)?) => {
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
    };
}

action_kinds! {
    Stop,
    Restart,
    Pause,
    Resume,
    TimeOut,
    Cut,
    Mend,
    CutBoth,
    MendBoth,
    Partition,
    MendAll,
    SetLink,
    SetAllLinks,
    SetDisk,
    Submit,
    DropMessage,
    DeliverMessage,
    DuplicateMessage,
    AddNode,
    ChangeMembers,
    Transfer,
    TakeSnapshot,
    Compact,
    Suspend,
    Unsuspend,
    ForgetLeader,
    SetTiming,
    ShutDown,
    SetClock,
    StallDisk,
    UnstallDisk,
    FailDisk,
    AwaitLife,
    JumpClock,
    DelayMessage,
    TearWrite,
    Configure,
    ChangeMembersChecked,
    WipeDisk,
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
        }
    }

    fn at(kind: ActionKind, node: NodeId) -> Self {
        Self {
            node: Some(node),
            ..Self::of(kind)
        }
    }

    fn between(kind: ActionKind, from: NodeId, to: NodeId) -> Self {
        Self {
            from: Some(from),
            to: Some(to),
            ..Self::of(kind)
        }
    }

    fn for_message(kind: ActionKind, message: MessageId) -> Self {
        Self {
            message: Some(message),
            ..Self::of(kind)
        }
    }
}

impl From<Action> for SerializedAction {
    fn from(action: Action) -> Self {
        match action {
            Action::Stop { node } => Self::at(ActionKind::Stop, node),
            Action::Restart { node } => Self::at(ActionKind::Restart, node),
            Action::Pause { node } => Self::at(ActionKind::Pause, node),
            Action::Resume { node } => Self::at(ActionKind::Resume, node),
            Action::TimeOut { node } => Self::at(ActionKind::TimeOut, node),
            Action::Cut { from, to } => Self::between(ActionKind::Cut, from, to),
            Action::Mend { from, to } => Self::between(ActionKind::Mend, from, to),
            Action::CutBoth { a, b } => Self::between(ActionKind::CutBoth, a, b),
            Action::MendBoth { a, b } => Self::between(ActionKind::MendBoth, a, b),
            Action::Partition { groups } => Self {
                groups: Some(groups),
                ..Self::of(ActionKind::Partition)
            },
            Action::MendAll => Self::of(ActionKind::MendAll),
            Action::SetLink { from, to, dials } => Self {
                link: Some(dials),
                ..Self::between(ActionKind::SetLink, from, to)
            },
            Action::SetAllLinks { dials } => Self {
                link: Some(dials),
                ..Self::of(ActionKind::SetAllLinks)
            },
            Action::SetDisk { node, dials } => Self {
                disk: Some(dials),
                ..Self::at(ActionKind::SetDisk, node)
            },
            Action::Submit { node, command } => Self {
                command: Some(command),
                ..Self::at(ActionKind::Submit, node)
            },
            Action::DropMessage { name } => Self::for_message(ActionKind::DropMessage, name),
            Action::DeliverMessage { name } => Self::for_message(ActionKind::DeliverMessage, name),
            Action::DuplicateMessage { name } => Self::for_message(ActionKind::DuplicateMessage, name),
            Action::AddNode => Self::of(ActionKind::AddNode),
            Action::ChangeMembers { node, change } => Self {
                change: Some(change),
                ..Self::at(ActionKind::ChangeMembers, node)
            },
            Action::Transfer { node, to } => Self {
                to: Some(to),
                ..Self::at(ActionKind::Transfer, node)
            },
            Action::TakeSnapshot { node } => Self::at(ActionKind::TakeSnapshot, node),
            Action::Compact { node } => Self::at(ActionKind::Compact, node),
            Action::Suspend { node } => Self::at(ActionKind::Suspend, node),
            Action::Unsuspend { node } => Self::at(ActionKind::Unsuspend, node),
            Action::ForgetLeader { node } => Self::at(ActionKind::ForgetLeader, node),
            Action::SetTiming { node, timing } => Self {
                timing: Some(timing),
                ..Self::at(ActionKind::SetTiming, node)
            },
            Action::ShutDown { node } => Self::at(ActionKind::ShutDown, node),
            Action::SetClock { node, dial } => Self {
                clock: Some(dial),
                ..Self::at(ActionKind::SetClock, node)
            },
            Action::StallDisk { node } => Self::at(ActionKind::StallDisk, node),
            Action::UnstallDisk { node } => Self::at(ActionKind::UnstallDisk, node),
            Action::FailDisk { node } => Self::at(ActionKind::FailDisk, node),
            Action::AwaitLife { within } => Self {
                within: Some(within),
                ..Self::of(ActionKind::AwaitLife)
            },
            Action::JumpClock { node, by } => Self {
                by: Some(by),
                ..Self::at(ActionKind::JumpClock, node)
            },
            Action::DelayMessage { name, by } => Self {
                by: Some(by),
                ..Self::for_message(ActionKind::DelayMessage, name)
            },
            Action::TearWrite { node } => Self::at(ActionKind::TearWrite, node),
            Action::WipeDisk { node } => Self::at(ActionKind::WipeDisk, node),
            Action::Configure { node, setting, value } => Self {
                setting: Some(setting),
                value: Some(value),
                ..Self::at(ActionKind::Configure, node)
            },
            Action::ChangeMembersChecked { node, change } => Self {
                change: Some(change),
                ..Self::at(ActionKind::ChangeMembersChecked, node)
            },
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

fn read(written: &mut SerializedAction) -> Result<Action, SerializedActionError> {
    // Each helper removes its field from `written`, so that `try_from` can detect extra fields.
    fn node(written: &mut SerializedAction) -> Result<NodeId, SerializedActionError> {
        take_required(&mut written.node, "node")
    }
    fn from(written: &mut SerializedAction) -> Result<NodeId, SerializedActionError> {
        take_required(&mut written.from, "from")
    }
    fn to(written: &mut SerializedAction) -> Result<NodeId, SerializedActionError> {
        take_required(&mut written.to, "to")
    }
    fn message(written: &mut SerializedAction) -> Result<MessageId, SerializedActionError> {
        take_required(&mut written.message, "message")
    }
    Ok(match written.kind {
        ActionKind::Stop => Action::Stop { node: node(written)? },
        ActionKind::Restart => Action::Restart { node: node(written)? },
        ActionKind::Pause => Action::Pause { node: node(written)? },
        ActionKind::Resume => Action::Resume { node: node(written)? },
        ActionKind::TimeOut => Action::TimeOut { node: node(written)? },
        ActionKind::Cut => Action::Cut {
            from: from(written)?,
            to: to(written)?,
        },
        ActionKind::Mend => Action::Mend {
            from: from(written)?,
            to: to(written)?,
        },
        ActionKind::CutBoth => Action::CutBoth {
            a: from(written)?,
            b: to(written)?,
        },
        ActionKind::MendBoth => Action::MendBoth {
            a: from(written)?,
            b: to(written)?,
        },
        ActionKind::Partition => Action::Partition {
            groups: take_required(&mut written.groups, "groups")?,
        },
        ActionKind::MendAll => Action::MendAll,
        ActionKind::SetLink => Action::SetLink {
            from: from(written)?,
            to: to(written)?,
            dials: take_required(&mut written.link, "link")?,
        },
        ActionKind::SetAllLinks => Action::SetAllLinks {
            dials: take_required(&mut written.link, "link")?,
        },
        ActionKind::SetDisk => Action::SetDisk {
            node: node(written)?,
            dials: take_required(&mut written.disk, "disk")?,
        },
        ActionKind::Submit => Action::Submit {
            node: node(written)?,
            command: take_required(&mut written.command, "command")?,
        },
        ActionKind::DropMessage => Action::DropMessage {
            name: message(written)?,
        },
        ActionKind::DeliverMessage => Action::DeliverMessage {
            name: message(written)?,
        },
        ActionKind::DuplicateMessage => Action::DuplicateMessage {
            name: message(written)?,
        },
        ActionKind::AddNode => Action::AddNode,
        ActionKind::ChangeMembers => Action::ChangeMembers {
            node: node(written)?,
            change: take_required(&mut written.change, "change")?,
        },
        ActionKind::Transfer => Action::Transfer {
            node: node(written)?,
            to: to(written)?,
        },
        ActionKind::TakeSnapshot => Action::TakeSnapshot { node: node(written)? },
        ActionKind::Compact => Action::Compact { node: node(written)? },
        ActionKind::Suspend => Action::Suspend { node: node(written)? },
        ActionKind::Unsuspend => Action::Unsuspend { node: node(written)? },
        ActionKind::ForgetLeader => Action::ForgetLeader { node: node(written)? },
        ActionKind::SetTiming => Action::SetTiming {
            node: node(written)?,
            timing: take_required(&mut written.timing, "timing")?,
        },
        ActionKind::ShutDown => Action::ShutDown { node: node(written)? },
        ActionKind::SetClock => Action::SetClock {
            node: node(written)?,
            dial: take_required(&mut written.clock, "clock")?,
        },
        ActionKind::StallDisk => Action::StallDisk { node: node(written)? },
        ActionKind::UnstallDisk => Action::UnstallDisk { node: node(written)? },
        ActionKind::FailDisk => Action::FailDisk { node: node(written)? },
        ActionKind::AwaitLife => Action::AwaitLife {
            within: take_required(&mut written.within, "within")?,
        },
        ActionKind::JumpClock => Action::JumpClock {
            node: node(written)?,
            by: take_required(&mut written.by, "by")?,
        },
        ActionKind::DelayMessage => Action::DelayMessage {
            name: message(written)?,
            by: take_required(&mut written.by, "by")?,
        },
        ActionKind::TearWrite => Action::TearWrite { node: node(written)? },
        ActionKind::WipeDisk => Action::WipeDisk { node: node(written)? },
        ActionKind::Configure => Action::Configure {
            node: node(written)?,
            setting: take_required(&mut written.setting, "setting")?,
            value: take_required(&mut written.value, "value")?,
        },
        ActionKind::ChangeMembersChecked => Action::ChangeMembersChecked {
            node: node(written)?,
            change: take_required(&mut written.change, "change")?,
        },
    })
}
