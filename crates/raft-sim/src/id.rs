//! Identifiers of messages, their endpoints, events and client submissions.

use crate::given::Table;
use raft::{Instant, NodeId};
use serde::{Deserialize, Serialize};
use std::cell::{Cell, RefCell};
use std::fmt;

/// Sender or receiver of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Endpoint {
    /// The client, which is not a member of the cluster.
    Client,
    /// A node of the cluster.
    Node(NodeId),
}

/// Identifies a message by its sender, its receiver and its number, counted from 1 for each link. The name is
/// the same in every replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MessageId {
    /// The node that sends the message, or the client.
    pub from: Endpoint,
    /// The node that the message is sent to, or the client.
    pub to: Endpoint,
    /// Sequence number of the message among all messages with the same sender and receiver.
    pub count: u64,
}

/// Identifies an event. Ids ascend in the order of the events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct EventId(pub u64);

/// Identifies a client request. Ids start at 1, and retries keep the id of the first attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SubmissionId(pub u64);

impl Endpoint {
    /// The node, or `None` for the client.
    #[must_use]
    pub const fn node(self) -> Option<NodeId> {
        match self {
            Self::Client => None,
            Self::Node(node) => Some(node),
        }
    }

    /// A number that is unique among endpoints: 0 for the client, since node ids start at 1.
    pub(crate) const fn number(self) -> u64 {
        match self {
            Self::Client => 0,
            Self::Node(node) => node.0 as u64,
        }
    }
}

impl From<NodeId> for Endpoint {
    fn from(node: NodeId) -> Self {
        Self::Node(node)
    }
}

impl MessageId {
    /// Bit that is set in the `count` of an injected message, which comes from a test or another program
    /// instead of a simulated node. Injected messages are counted separately, so they do not change the names
    /// of other messages.
    pub const INJECTED: u64 = 1 << 63;

    /// Creates the name of message number `count` from one endpoint to another.
    #[must_use]
    pub fn new(from: impl Into<Endpoint>, to: impl Into<Endpoint>, count: u64) -> Self {
        Self {
            from: from.into(),
            to: to.into(),
            count,
        }
    }
}

/// Returns the display name of a node: A for node 1, B for node 2, and so on up to Z. The next names are
/// `node 27`, `node 28` and so on.
#[must_use]
pub fn letter(node: NodeId) -> Letter {
    Letter {
        node,
        naming: Naming::Letters,
    }
}

thread_local! {
    static SHOWS_NUMBERS: Cell<bool> = const { Cell::new(false) };
    /// The name of each node from 1, or none, and how often they have changed.
    static LABELS: RefCell<(Vec<String>, u32)> = const { RefCell::new((Vec::new(), 0)) };
}

/// Returns the name of a node in texts for people: its [`letter`], `#2` after [`show_node_numbers`], or its label
/// after [`show_node_labels`].
#[must_use]
pub fn node_name(node: NodeId) -> Letter {
    let naming = LABELS.with_borrow(|(labels, changes)| match labels[..] {
        _ if SHOWS_NUMBERS.get() => Naming::Numbers,
        [] => Naming::Letters,
        _ => Naming::Labels(*changes),
    });
    Letter { node, naming }
}

/// Makes descriptions on this thread call nodes by their labels in a table of logs. Returns `true` if a name has
/// changed. Runs, recordings and fingerprints do not depend on it.
#[expect(clippy::must_use_candidate, reason = "it is called for its effect")]
pub fn show_node_labels(table: Option<&Table>) -> bool {
    let mut names = Vec::new();
    if let Some(table) = table.filter(|table| table.rows().iter().any(|row| row.label.is_some())) {
        for (node, row) in table.nodes() {
            let is_shared = table
                .rows()
                .iter()
                .filter(|other| other.label == row.label)
                .count()
                > 1;
            names.push(match &row.label {
                Some(label) if is_shared => format!("{label} {}", letter(node)),
                Some(label) => label.clone(),
                None => letter(node).to_string(),
            });
        }
    }
    LABELS.with_borrow_mut(|(labels, changes)| {
        let has_changed = *labels != names;
        (*labels, *changes) = (names, changes.wrapping_add(has_changed.into()));
        has_changed
    })
}

/// Chooses whether descriptions on this thread name nodes by number, as the operators of a real cluster do.
/// Runs, recordings and fingerprints do not depend on it.
pub fn show_node_numbers(numbers: bool) {
    SHOWS_NUMBERS.set(numbers);
}

/// Display form of a node, returned by [`letter`] and [`node_name`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Letter {
    node: NodeId,
    naming: Naming,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Naming {
    Letters,
    Numbers,
    /// With the number of changes, so that a name differs from what was drawn before them.
    Labels(u32),
}

impl fmt::Display for Letter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let label =
            || LABELS.with_borrow(|(labels, _)| labels.get((self.node.0 as usize).checked_sub(1)?).cloned());
        if self.naming == Naming::Numbers {
            return write!(f, "#{}", self.node);
        } else if let Some(label) = (self.naming != Naming::Letters).then(label).flatten() {
            return f.write_str(&label);
        }
        match self
            .node
            .0
            .checked_sub(1)
            .and_then(|offset| u8::try_from(offset).ok())
        {
            Some(offset @ 0..26) => write!(f, "{}", char::from(b'A' + offset)),
            _ => write!(f, "node {}", self.node),
        }
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Client => f.write_str("the client"),
            Self::Node(node) => node_name(*node).fmt(f),
        }
    }
}

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (what, count) = match self.count & Self::INJECTED {
            0 => ("message", self.count),
            _ => ("injected message", self.count & !Self::INJECTED),
        };
        write!(f, "{what} {count} from {} to {}", self.from, self.to)
    }
}

/// Position in a run: an instant, and the number of events already handled at that instant. Several events
/// can share one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stamp {
    /// Simulated time.
    pub at: Instant,
    /// Number of events already handled at that instant.
    pub after: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_are_displayed_as_letters() {
        let names = [1, 2, 11, 26, 27, 0].map(|node| letter(NodeId(node)).to_string());
        assert_eq!(names, ["A", "B", "K", "Z", "node 27", "node 0"]);
    }

    #[test]
    fn message_name_is_readable_as_text_and_json() {
        let name = MessageId::new(NodeId(1), NodeId(3), 7);
        assert_eq!(name.to_string(), "message 7 from A to C");
        let json = serde_json::to_string(&name).unwrap();
        assert_eq!(json, r#"{"from":{"node":1},"to":{"node":3},"count":7}"#);
        assert_eq!(serde_json::to_string(&Endpoint::Client).unwrap(), r#""client""#);
    }
}
