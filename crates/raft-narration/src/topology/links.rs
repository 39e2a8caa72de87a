//! The links between the nodes, and the directions in which they are cut.

use crate::topology::reach::Reach;
use raft_sim::{Cluster, LinkView, NodeId, Running};

/// The link between two nodes. `a` has the lower id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkMark {
    pub a: NodeId,
    pub b: NodeId,
    pub cut: Cut,
}

/// The directions in which a link is cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut {
    None,
    /// Messages from `a` to `b` are lost.
    AToB,
    /// Messages from `b` to `a` are lost.
    BToA,
    Both,
}

impl LinkMark {
    /// The link's name in the `data-link` attribute, such as `A-B`.
    pub fn name(&self) -> String {
        format!("{}-{}", raft_sim::letter(self.a), raft_sim::letter(self.b))
    }

    /// Returns true if messages that `from` sends over this link are lost.
    pub fn cuts_from(&self, from: NodeId) -> bool {
        match self.cut {
            Cut::None => false,
            Cut::Both => true,
            Cut::AToB => from == self.a,
            Cut::BToA => from == self.b,
        }
    }
}

impl Cut {
    const fn with(self, from_a: bool) -> Self {
        match (self, from_a) {
            (Self::None | Self::AToB, true) => Self::AToB,
            (Self::None | Self::BToA, false) => Self::BToA,
            (Self::BToA | Self::Both, true) | (Self::AToB | Self::Both, false) => Self::Both,
        }
    }
}

/// Returns one link for each pair of nodes. `ways` contains one item for each direction of a link.
pub fn links(ways: impl Iterator<Item = LinkView>) -> Vec<LinkMark> {
    let mut pairs = raft_sim::SortedMap::new();
    for way in ways {
        let from_a = way.from < way.to;
        let (a, b) = if from_a {
            (way.from, way.to)
        } else {
            (way.to, way.from)
        };
        let pair = pairs.get_or_insert_with((a, b), || LinkMark { a, b, cut: Cut::None });
        if way.cut {
            pair.cut = pair.cut.with(from_a);
        }
    }
    pairs.values().copied().collect()
}

/// Returns the ends of a working link of `node`. It crosses the ring if it can, where it is the easiest to see.
pub fn link_across(cluster: &Cluster, node: NodeId) -> Option<(NodeId, NodeId)> {
    let (reach, members, count) = (Reach::of(cluster), cluster.configuration(), cluster.nodes());
    let ring = (2..=count + 1).map(|step| NodeId((node.0 - 1 + step) % count + 1));
    let mut others = ring.filter(|other| *other != node && members.is_voter(*other));
    let other = others.find(|other| {
        reach.are_connected(node, *other) && cluster.running(*other) == Some(Running::Running)
    })?;
    Some((node.min(other), node.max(other)))
}
