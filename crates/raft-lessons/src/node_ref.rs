//! References to nodes in a lesson: by letter, by current role, or by a name that the lesson defines with
//! `call`.

use raft_sim::{Cluster, NodeId, Role, Running, letter};
use std::fmt;

/// A reference to a node in a lesson, such as `B`, `leader` or `follower 2`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeRef {
    /// The node with this letter.
    Node(NodeId),
    /// The leader of the latest term.
    Leader,
    /// The nth running node that is not a leader, counted from 1 in the order of the letters.
    Follower(usize),
    /// The node with this name from a `call` line.
    Called(String),
}

/// No node matches this reference, for example because there is no leader.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no node is \"{0}\" at this point")]
pub struct NoSuchNode(pub NodeRef);

/// The names that the `call` lines of a lesson have given to nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeNames(Vec<(String, NodeId)>);

impl NodeNames {
    /// Gives a node a name. If another node already has this name, that node loses it.
    pub fn call(&mut self, name: &str, node: NodeId) {
        self.0.retain(|(known, _)| known != name);
        self.0.push((name.to_owned(), node));
    }

    /// Returns the named nodes, in the order in which they were named.
    pub fn iter(&self) -> impl Iterator<Item = (&str, NodeId)> {
        self.0.iter().map(|(name, node)| (name.as_str(), *node))
    }

    /// Finds the node that a reference currently refers to.
    ///
    /// # Errors
    /// There is no such node.
    pub fn find(&self, node_ref: &NodeRef, cluster: &Cluster) -> Result<NodeId, NoSuchNode> {
        let found = match node_ref {
            NodeRef::Node(node) => (node.0 <= cluster.nodes()).then_some(*node),
            NodeRef::Leader => cluster.leader(),
            NodeRef::Follower(number) => followers(cluster).nth(number.saturating_sub(1)),
            NodeRef::Called(name) => self
                .0
                .iter()
                .find(|(known, _)| known == name)
                .map(|(_, node)| *node),
        };
        found.ok_or_else(|| NoSuchNode(node_ref.clone()))
    }
}

/// Returns the running nodes whose role is not leader. Several nodes can be leader at the same time, in
/// different terms.
fn followers(cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    let leader = cluster.leader();
    (1..=cluster.nodes()).map(NodeId).filter(move |node| {
        Some(*node) != leader
            && cluster.running(*node) == Some(Running::Running)
            && cluster.role(*node) != Some(Role::Leader)
    })
}

impl NodeRef {
    /// Parses a node reference at the start of `words`, and also returns the remaining words. `None` if the
    /// first word is not a reference. `node_names` contains the names that `call` lines have given to nodes.
    pub(crate) fn read<'a>(words: &'a [&'a str], node_names: &[String]) -> Option<(Self, &'a [&'a str])> {
        let (first, rest) = words.split_first()?;
        if let Some(node) = node(first) {
            return Some((Self::Node(node), rest));
        }
        match *first {
            "leader" => Some((Self::Leader, rest)),
            "follower" => match rest.split_first() {
                Some((number, after)) if number.parse::<usize>().is_ok_and(|number| number > 0) => {
                    Some((Self::Follower(number.parse().unwrap_or(1)), after))
                }
                _ => Some((Self::Follower(1), rest)),
            },
            name if node_names.iter().any(|known| known == name) => {
                Some((Self::Called(name.to_owned()), rest))
            }
            _ => None,
        }
    }
}

/// Returns node 1 for `A`, node 2 for `B`, and so on up to `K`. `None` for any other word.
fn node(word: &str) -> Option<NodeId> {
    let mut bytes = word.bytes();
    match (bytes.next(), bytes.next()) {
        (Some(letter @ b'A'..=b'K'), None) => Some(NodeId(u32::from(letter - b'A') + 1)),
        _ => None,
    }
}

impl fmt::Display for NodeRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(node) => letter(*node).fmt(f),
            Self::Leader => f.write_str("leader"),
            Self::Follower(number) => write!(f, "follower {number}"),
            Self::Called(name) => f.write_str(name),
        }
    }
}
