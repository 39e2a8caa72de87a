//! Asks copies of the real cores who would vote for whom.

use super::Table;
use crate::{Cluster, EventKind};
use raft::{ClusterId, Envelope, Event, Message, NodeId, Term, VoteRefusal};

/// The votes that a running node gets if it is the first to campaign for a term that is new to all.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Candidate {
    /// The node that campaigns.
    pub node: NodeId,
    /// The nodes that vote for it, with itself.
    pub votes: Vec<NodeId>,
    /// The running nodes that do not, and why.
    pub refusals: Vec<(NodeId, VoteRefusal)>,
    /// `true` if the votes are a majority of all nodes, running or not.
    pub can_win: bool,
}

/// Returns the election of each running node.
#[must_use]
pub fn candidates(table: &Table) -> Vec<Candidate> {
    let (run, term) = (table.start(), table.highest_term().next());
    table
        .nodes()
        .filter_map(|(node, _)| ask(run.cluster().clone(), node, term))
        .collect()
}

fn ask(mut cluster: Cluster, node: NodeId, term: Term) -> Option<Candidate> {
    let last = cluster.core(node)?.log().last();
    let (mut votes, mut refusals) = (Vec::new(), Vec::new());
    for to in cluster.ids() {
        let message = Message::RequestVote {
            last,
            transfer: false,
        };
        let request = Envelope {
            cluster: ClusterId(1),
            from: node,
            to,
            term,
            message,
        };
        if to == node {
            votes.push(node);
        } else if let Ok(delivery) = cluster.inject(request) {
            for record in cluster.journal().since(delivery) {
                match record.what {
                    EventKind::Node(Event::VoteGranted { .. }) => votes.push(to),
                    EventKind::Node(Event::VoteRefused { why, .. }) => refusals.push((to, why)),
                    _ => {}
                }
            }
        }
    }
    let can_win = votes.len() >= cluster.running_and_majority().1 as usize;
    Some(Candidate {
        node,
        votes,
        refusals,
        can_win,
    })
}
