//! Identifies the part of the stage that is under the pointer or has the focus, by the `data-` attributes of
//! its element.

use crate::lab::Selection;
use raft_sim::{Endpoint, Index, MessageId, NodeId};
use web_sys::Element;

/// The target of a click or a key press.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// The empty background of the stage.
    Paper,
    /// A node, a message, a log entry or the client.
    Selection(Selection),
    /// A link. A click cuts or restores both directions.
    Link(NodeId, NodeId),
    /// The end of a link. A click cuts or restores the direction from the first node to the second.
    Way(NodeId, NodeId),
}

impl Target {
    /// The target that `element` belongs to.
    pub fn of(element: &Element) -> Self {
        let named = |name: &str| {
            let found = element.closest(&format!("[{name}]")).ok().flatten()?;
            found.get_attribute(name)
        };
        if let Some(name) = named("data-node") {
            return node(&name).map_or(Self::Paper, |node| Self::Selection(Selection::Node(node)));
        }
        if let Some(name) = named("data-link-end") {
            return pair(&name).map_or(Self::Paper, |(from, to)| Self::Way(from, to));
        }
        if let Some(name) = named("data-message") {
            return message(&name).map_or(Self::Paper, |name| Self::Selection(Selection::Message(name)));
        }
        if let Some(name) = named("data-link") {
            return pair(&name).map_or(Self::Paper, |(a, b)| Self::Link(a, b));
        }
        if let Some((name, index)) = named("data-log").zip(named("data-index")) {
            let entry = node(&name).zip(index.parse().ok());
            return entry.map_or(Self::Paper, |(node, index)| {
                Self::Selection(Selection::Entry(node, Index(index)))
            });
        }
        if named("data-client").is_some() {
            return Self::Selection(Selection::Client);
        }
        Self::Paper
    }
}

/// Parses the letter of a node: `A` is node 1.
pub fn node(name: &str) -> Option<NodeId> {
    let mut letters = name.chars();
    let letter = letters.next().filter(char::is_ascii_uppercase)?;
    letters
        .next()
        .is_none()
        .then(|| NodeId(u32::from(letter) - u32::from('A') + 1))
}

/// Parses the names of two nodes, such as `A-B`.
fn pair(name: &str) -> Option<(NodeId, NodeId)> {
    let (a, b) = name.split_once('-')?;
    Some((node(a)?, node(b)?))
}

/// Parses the name of a message, such as `1-2-34`: sender, receiver, and sequence number. The client is 0.
pub fn message(name: &str) -> Option<MessageId> {
    let mut parts = name.split('-');
    let mut number = || parts.next()?.parse::<u64>().ok();
    let (from, to, count) = (number()?, number()?, number()?);
    let end = |number: u64| match u32::try_from(number).ok()? {
        0 => Some(Endpoint::Client),
        node => Some(Endpoint::Node(NodeId(node))),
    };
    Some(MessageId {
        from: end(from)?,
        to: end(to)?,
        count,
    })
}

/// The name of a message for the `data-message` attribute. [`message`] parses it.
pub fn name_of(message: MessageId) -> String {
    let end = |end: Endpoint| end.node().map_or(0, |node| node.0);
    format!("{}-{}-{}", end(message.from), end(message.to), message.count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_nodes_links_and_messages_are_parsed() {
        assert_eq!(node("A"), Some(NodeId(1)));
        assert_eq!(node("K"), Some(NodeId(11)));
        assert_eq!(node("AB"), None);
        assert_eq!(pair("A-B"), Some((NodeId(1), NodeId(2))));
        assert_eq!(
            message("0-3-12"),
            Some(MessageId::new(Endpoint::Client, NodeId(3), 12))
        );
        assert_eq!(message("1-2"), None);
        for name in ["0-3-12", "11-1-7"] {
            assert_eq!(name_of(message(name).unwrap()), name);
        }
    }
}
