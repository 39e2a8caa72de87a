//! Pictures for the cards: the logs or the nodes at the moment of the bet, before any damage.

use crate::stage::board::thumbnail::Thumbnail;
use crate::stage::scene::{Cut, links};
use raft_lab::modes::card::{Card, DisabledRule};
use raft_lessons::Guide;
use raft_sim::{Cluster, Invariant, NodeId, NodeView, Observed, Role, Running, letter};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Picture {
    Logs(Box<Thumbnail>),
    /// Nodes and the links that are not cut.
    Ring {
        nodes: Vec<Disc>,
        /// Both ends of each link.
        links: Vec<(NodeId, NodeId)>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disc {
    pub id: NodeId,
    pub name: String,
    pub leads: bool,
    pub term: u64,
}

impl Picture {
    /// Shows the nodes for a card about elections, and the logs for any other.
    pub fn of(card: &Card) -> Option<Self> {
        let [broken, _] = card.chapters().ok()?;
        let (mut guide, mut run) = Guide::new(broken, None).ok()?;
        guide.begin(&mut run).ok()?;
        for _ in 0..card.bet {
            guide.skip(&mut run).ok()?;
            guide.next(&mut run).ok()?;
        }
        let cluster = run.cluster();
        let has_entries = cluster.node_ids().any(|node| {
            cluster
                .node(node)
                .is_some_and(|view| view.status.last.index.0 > 0)
        });
        if has_entries && card.breaks != Some(Invariant::ElectionSafety) && card.off != DisabledRule::PreVote
        {
            return Some(Self::Logs(Box::new(Thumbnail::of(cluster))));
        }
        let views = cluster.node_ids().filter_map(|node| cluster.node(node));
        Some(Self::Ring {
            nodes: views.map(|node| Disc::of(&node)).collect(),
            links: connected_links(cluster),
        })
    }
}

impl Disc {
    fn of(node: &NodeView) -> Self {
        Self {
            id: node.id,
            name: letter(node.id).to_string(),
            leads: node.running != Running::Stopped && node.status.role == Role::Leader,
            term: node.status.term.0,
        }
    }
}

/// Links that carry messages in both directions.
fn connected_links(cluster: &Cluster) -> Vec<(NodeId, NodeId)> {
    let whole = links(cluster.links())
        .into_iter()
        .filter(|link| link.cut == Cut::None);
    whole.map(|link| (link.a, link.b)).collect()
}

#[cfg(test)]
mod tests;
