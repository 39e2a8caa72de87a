//! Binary encoding of an action: the position of its kind in `ActionKind::ALL`, a bit set of the fields that
//! are present, then each field.

use super::Action;
use super::serialized::{ActionKind, SerializedAction};
use crate::encoding::{PackError, Packer, Unpacker};
use crate::given::Table;
use crate::id::{Endpoint, MessageId};
use crate::kv::COMMAND_BYTES_MAX;
use crate::settings::{NodeSetting, Row, Settings};
use raft::edits::{Expression, RuleName};
use raft::{Change, Micros, NodeId, Step, Transition};

/// Number of optional fields in a [`SerializedAction`].
const OPTIONAL_FIELD_COUNT: u32 = 19;

impl Action {
    /// Largest number of groups in a partition, and of nodes in a group.
    pub(crate) const GROUPS_MAX: usize = Settings::NODES_MAX as usize;
    /// Largest number of steps in one membership change.
    pub const STEPS_MAX: usize = 64;

    /// Returns `true` if all lists and strings are within their limits.
    pub(crate) fn is_short(&self) -> bool {
        let written = SerializedAction::from(self.clone());
        let groups = written.groups.unwrap_or_default();
        let steps = written.change.map_or(0, |change| change.steps().len());
        groups.len() <= Self::GROUPS_MAX
            && groups.iter().all(|group| group.len() <= Self::GROUPS_MAX)
            && written.command.unwrap_or_default().len() <= COMMAND_BYTES_MAX as usize
            && written.logs.unwrap_or_default().len() <= Table::BYTES_MAX
            && written.text.unwrap_or_default().len() <= Expression::BYTES_MAX
            && steps <= Self::STEPS_MAX
    }

    pub(crate) fn pack(&self, packer: &mut Packer) {
        let SerializedAction {
            kind,
            node,
            from,
            to,
            message,
            command,
            groups,
            link,
            disk,
            change,
            timing,
            clock,
            within,
            by,
            setting,
            value,
            pause,
            logs,
            rule,
            text,
        } = self.clone().into();
        packer.number(kind as u64);
        let parts: [bool; OPTIONAL_FIELD_COUNT as usize] = [
            node.is_some(),
            from.is_some(),
            to.is_some(),
            message.is_some(),
            command.is_some(),
            groups.is_some(),
            link.is_some(),
            disk.is_some(),
            change.is_some(),
            timing.is_some(),
            clock.is_some(),
            within.is_some(),
            by.is_some(),
            setting.is_some(),
            value.is_some(),
            pause.is_some(),
            logs.is_some(),
            rule.is_some(),
            text.is_some(),
        ];
        packer.number(
            (0..)
                .zip(parts)
                .fold(0, |bits, (bit, has)| bits | u64::from(has) << bit),
        );
        for node in [node, from, to].into_iter().flatten() {
            packer.node(node);
        }
        if let Some(MessageId { from, to, count }) = message {
            endpoint(packer, from);
            endpoint(packer, to);
            packer.number(count);
        }
        if let Some(command) = command {
            packer.put(&*command);
        }
        if let Some(groups) = groups {
            packer.count(groups.len());
            for group in groups {
                packer.count(group.len());
                for node in group {
                    packer.node(node);
                }
            }
        }
        if let Some(settings) = link {
            settings.pack(packer);
        }
        if let Some(settings) = disk {
            settings.pack(packer);
        }
        if let Some(change) = change {
            pack_change(packer, &change);
        }
        if let Some(timing) = timing {
            timing.pack(packer);
        }
        if let Some(clock_settings) = clock {
            clock_settings.pack(packer);
        }
        for span in [within, by].into_iter().flatten() {
            packer.number(span.0);
        }
        for number in [
            setting.map(|setting| setting as u64),
            value,
            pause.map(|pause| pause.0),
        ]
        .into_iter()
        .flatten()
        {
            packer.number(number);
        }
        if let Some(logs) = logs {
            packer.put(&*logs);
        }
        if let Some(rule) = rule {
            packer.number(rule as u64);
        }
        if let Some(text) = text {
            packer.put(&*text);
        }
    }

    pub(crate) fn unpack(from: &mut Unpacker<'_>) -> Result<Self, PackError> {
        let kind = usize::try_from(from.number()?)
            .ok()
            .and_then(|position| ActionKind::ALL.get(position))
            .ok_or(PackError::Unknown("an action"))?;
        let parts = from.number()?;
        if parts >> OPTIONAL_FIELD_COUNT != 0 {
            return Err(PackError::Unknown("a part of an action"));
        }
        let has = |bit: u32| parts >> bit & 1 == 1;
        // The fields must be read in the order in which `pack` writes them.
        let written = SerializedAction {
            kind: *kind,
            node: has(0).then(|| from.node()).transpose()?,
            from: has(1).then(|| from.node()).transpose()?,
            to: has(2).then(|| from.node()).transpose()?,
            message: has(3).then(|| unpack_message(from)).transpose()?,
            command: has(4)
                .then(|| unpack_text(from, COMMAND_BYTES_MAX as usize, "the length of a command"))
                .transpose()?,
            groups: has(5).then(|| unpack_groups(from)).transpose()?,
            link: has(6).then(|| Row::unpack(from)).transpose()?,
            disk: has(7).then(|| Row::unpack(from)).transpose()?,
            change: has(8).then(|| unpack_change(from)).transpose()?,
            timing: has(9).then(|| Row::unpack(from)).transpose()?,
            clock: has(10).then(|| Row::unpack(from)).transpose()?,
            within: has(11).then(|| from.number().map(Micros)).transpose()?,
            by: has(12).then(|| from.number().map(Micros)).transpose()?,
            setting: has(13).then(|| unpack_setting(from)).transpose()?,
            value: has(14).then(|| from.number()).transpose()?,
            pause: has(15).then(|| from.number().map(Micros)).transpose()?,
            logs: has(16)
                .then(|| unpack_text(from, Table::BYTES_MAX, "the length of a table"))
                .transpose()?,
            rule: has(17).then(|| unpack_rule(from)).transpose()?,
            text: has(18)
                .then(|| unpack_text(from, Expression::BYTES_MAX, "the length of a rule"))
                .transpose()?,
        };
        written
            .try_into()
            .map_err(|_| PackError::Value("a part of an action"))
    }
}

/// Writes the client as 0, and a node as its number plus one.
fn endpoint(packer: &mut Packer, endpoint: Endpoint) {
    packer.number(endpoint.node().map_or(0, |node| u64::from(node.0) + 1));
}

fn unpack_endpoint(from: &mut Unpacker<'_>) -> Result<Endpoint, PackError> {
    Ok(match from.number()?.checked_sub(1) {
        None => Endpoint::Client,
        Some(node) => Endpoint::Node(NodeId(
            u32::try_from(node).map_err(|_| PackError::Value("a node"))?,
        )),
    })
}

fn unpack_message(from: &mut Unpacker<'_>) -> Result<MessageId, PackError> {
    Ok(MessageId {
        from: unpack_endpoint(from)?,
        to: unpack_endpoint(from)?,
        count: from.number()?,
    })
}

fn unpack_setting(from: &mut Unpacker<'_>) -> Result<NodeSetting, PackError> {
    let position = usize::try_from(from.number()?).ok();
    let setting = position.and_then(|position| NodeSetting::ALL.get(position));
    setting.copied().ok_or(PackError::Unknown("a setting of a node"))
}

fn unpack_rule(from: &mut Unpacker<'_>) -> Result<RuleName, PackError> {
    let position = usize::try_from(from.number()?).ok();
    let rule = position.and_then(|position| RuleName::ALL.get(position));
    rule.copied().ok_or(PackError::Unknown("a rule"))
}

fn unpack_text(from: &mut Unpacker<'_>, bytes_max: usize, what: &'static str) -> Result<String, PackError> {
    let text: &str = from.take()?;
    (text.len() <= bytes_max)
        .then(|| text.to_owned())
        .ok_or(PackError::Value(what))
}

fn unpack_groups(from: &mut Unpacker<'_>) -> Result<Vec<Vec<NodeId>>, PackError> {
    from.list("the number of groups", Action::GROUPS_MAX, |from| {
        from.list("the size of a group", Action::GROUPS_MAX, Unpacker::node)
    })
}

/// Writes 0 for [`Change::LeaveJoint`]. For other changes, writes the kind of transition, the number of
/// steps, then each step as `node << 2 | kind`.
fn pack_change(packer: &mut Packer, change: &Change) {
    let (how, steps) = match change {
        Change::LeaveJoint => (0, &[][..]),
        Change::Steps { steps, transition } => {
            let how = match transition {
                Transition::Auto => 1,
                Transition::Joint { auto_leave: false } => 2,
                Transition::Joint { auto_leave: true } => 3,
            };
            (how, &steps[..])
        }
    };
    packer.number(how);
    if how == 0 {
        return;
    }
    packer.count(steps.len());
    for step in steps {
        let (node, what) = match step {
            Step::AddVoter(node) => (node, 0),
            Step::AddLearner(node) => (node, 1),
            Step::Remove(node) => (node, 2),
        };
        packer.number(u64::from(node.0) << 2 | what);
    }
}

fn unpack_change(from: &mut Unpacker<'_>) -> Result<Change, PackError> {
    let transition = match from.number()? {
        0 => return Ok(Change::LeaveJoint),
        1 => Transition::Auto,
        2 => Transition::Joint { auto_leave: false },
        3 => Transition::Joint { auto_leave: true },
        _ => return Err(PackError::Unknown("a kind of change")),
    };
    let steps = from.list("the number of steps", Action::STEPS_MAX, |from| {
        let number = from.number()?;
        let node = NodeId(u32::try_from(number >> 2).map_err(|_| PackError::Value("a node"))?);
        match number & 3 {
            0 => Ok(Step::AddVoter(node)),
            1 => Ok(Step::AddLearner(node)),
            2 => Ok(Step::Remove(node)),
            _ => Err(PackError::Unknown("a kind of step")),
        }
    })?;
    Ok(Change::Steps { steps, transition })
}
