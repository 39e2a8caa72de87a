//! Details of the link between two nodes.

use crate::stage::scene::{Cut, LinkMark, links};
use raft_sim::{Cluster, LinkSettings, NodeId, Observed};

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LinkCard {
    pub link: LinkMark,
    /// Settings for messages from `a` to `b`.
    pub forward: LinkSettings,
    /// Settings for messages from `b` to `a`.
    pub back: LinkSettings,
}

/// Returns `None` if one of the nodes is unknown.
pub(crate) fn link_card(cluster: &Cluster, a: NodeId, b: NodeId) -> Option<LinkCard> {
    let directed_link = |from, to| cluster.links().find(|link| (link.from, link.to) == (from, to));
    let (forward, back) = (directed_link(a, b)?, directed_link(b, a)?);
    let link = links([forward, back].into_iter()).pop();
    Some(LinkCard {
        link: link.unwrap_or(LinkMark { a, b, cut: Cut::None }),
        forward: forward.settings,
        back: back.settings,
    })
}
