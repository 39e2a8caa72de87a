//! The nodes for which a node with an empty log waits, before it founds the cluster.
//!
//! An empty node cannot tell a peer that has never run from a survivor that is down, so it has to ask them all.

use crate::handshake::hello::Hello;
use raft::NodeId;
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Founding {
    /// The nodes that have not exchanged a hello with this start of the node.
    pub(crate) unmet: BTreeSet<NodeId>,
    /// A node with data, which has accepted this one. The cluster exists, so the leader must be such a node.
    pub(crate) founded_at: Option<NodeId>,
}

impl Founding {
    pub(crate) fn new(own: NodeId, nodes_to_meet: &[NodeId]) -> Self {
        let others = nodes_to_meet.iter().copied().filter(|node| *node != own);
        Self {
            unmet: others.collect(),
            founded_at: None,
        }
    }

    /// Takes in a hello of a peer, after both have accepted each other.
    pub(super) fn meet(&mut self, peer: NodeId, hello: &Hello) {
        self.unmet.remove(&peer);
        if hello.cluster != 0 || hello.own.has_entry > 0 {
            self.founded_at.get_or_insert(peer);
        }
    }

    pub(crate) fn must_wait(&self) -> bool {
        !self.unmet.is_empty() || self.founded_at.is_some()
    }
}
