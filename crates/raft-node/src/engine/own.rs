//! The identity of this node.

use raft::{ClusterId, NodeId};

/// Identity of this node, which it sends when it connects to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Own {
    /// The id of the node.
    pub node: NodeId,
    /// The id of its cluster, which must be the same on both nodes of a connection.
    pub cluster: ClusterId,
    /// The random id of its disk, chosen when the disk was first used.
    pub disk: u128,
    /// The number of times that the node has started with this disk, including the current start.
    pub run: u64,
    /// The latest command version that the node understands: see
    /// [`Options::version`](crate::Options::version).
    pub version: u32,
}
