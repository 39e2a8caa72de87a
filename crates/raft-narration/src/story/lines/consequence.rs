//! What follows at once from a stop, a restart, a cut, a heal or a faulty disk, even if that is nothing.

mod texts;

use super::network::Network;
use crate::story::texts::{link_is_cut, reaches_majority};
use crate::topology::disks::is_slow;
use raft_sim::{Action, DiskSettings, NodeId};

#[derive(Clone, Debug)]
pub(super) struct Consequence {
    pub(super) text: String,
    /// The leader, if a cut has missed its links.
    pub(super) missed_leader: Option<NodeId>,
    /// The nodes that were restarted together with a heal.
    pub(super) restarted: Vec<NodeId>,
}

impl Consequence {
    /// `network` already has the links that the action leaves, but not yet the state of the node that it stops or starts.
    pub(super) fn of(action: &Action, network: &Network) -> Option<Self> {
        if !network.tells_consequences || network.is_joint() {
            return None;
        }
        let mut missed_leader = None;
        let mut restarted = Vec::new();
        let text = match *action {
            Action::CutBoth { a, b } | Action::MendBoth { a, b } if !network.runs(a) || !network.runs(b) => {
                texts::is_not_running(if network.runs(a) { b } else { a })
            }
            Action::CutBoth { a, b } if are_followers(&[a, b], network) => {
                missed_leader = network.working_leader();
                format!(
                    "{}. {}",
                    texts::nothing_changes_for(a, b),
                    texts::try_link_of(missed_leader?)
                )
            }
            Action::MendBoth { a, b } if are_followers(&[a, b], network) => texts::nothing_changes_for(a, b),
            Action::CutBoth { a, b } => match leader_and_other(a, b, network) {
                Some((leader, other)) => format!(
                    "{}. {}",
                    texts::no_longer_hears(other, leader),
                    majority(leader, None, network)
                ),
                None => texts::cannot_vote(a, b),
            },
            Action::MendBoth { a, b } => match leader_and_other(a, b, network) {
                Some((leader, other)) => texts::reaches_again(leader, other),
                None => texts::can_vote(a, b),
            },
            Action::SetDisk { node, settings } if is_slow(settings, DiskSettings::default()) => {
                disk(node, network)?
            }
            Action::StallDisk { node } => disk(node, network)?,
            Action::Partition { .. } => leadership(None, network),
            Action::MendAll => {
                let action = &network.latest_action;
                let is_idle = !action.has_healed_leader && action.restarted.is_empty() && !network.deviates;
                restarted.clone_from(&action.restarted);
                match network.running_leaders()[..] {
                    [] => texts::no_leader(network.quorum()),
                    [(leader, _)] if is_idle && network.reaches_majority(leader) => {
                        texts::NOTHING_CHANGES.into()
                    }
                    [(leader, _)] => texts::reaches_all(leader),
                    ref leaders => texts::leaders_meet(
                        &Vec::from_iter(leaders.iter().map(|(node, _)| *node)),
                        network.deviates,
                    ),
                }
            }
            // The election that follows has its own line.
            Action::Stop { node }
                if network
                    .running_leaders()
                    .iter()
                    .all(|(leader, _)| *leader == node)
                    && network.leads(node).is_some() =>
            {
                return None;
            }
            Action::Stop { node } => leadership(Some(node), network),
            Action::Restart { node } => match network.running_leaders().last() {
                Some((leader, _)) if network.is_cut(*leader, node) => link_is_cut(*leader),
                Some((leader, _)) => texts::reaches_again(*leader, node),
                None => texts::no_leader(network.quorum()),
            },
            _ => return None,
        };
        Some(Self {
            text,
            missed_leader,
            restarted,
        })
    }
}

fn disk(node: NodeId, network: &Network) -> Option<String> {
    let leader = network.working_leader().filter(|_| !network.deviates)?;
    Some(match leader == node {
        true => texts::answers_after_own_disk(leader),
        false => texts::needs_only_a_majority(leader),
    })
}

fn are_followers(nodes: &[NodeId], network: &Network) -> bool {
    network.working_leader().is_some_and(|leader| {
        let follows = |node: &NodeId| {
            network.leads(*node).is_none() && !network.campaigns(*node) && network.can_talk(leader, *node)
        };
        !network.deviates && nodes.iter().all(follows)
    })
}

/// Returns the newest leader among the two nodes, and the other node.
fn leader_and_other(a: NodeId, b: NodeId, network: &Network) -> Option<(NodeId, NodeId)> {
    let (leader, other) = if network.leads(a) > network.leads(b) {
        (a, b)
    } else {
        (b, a)
    };
    network.leads(leader).map(|_| (leader, other))
}

/// Says whether the newest leader can go on without the node that stops.
fn leadership(stopped: Option<NodeId>, network: &Network) -> String {
    let leaders = network.running_leaders();
    match leaders.iter().rfind(|(leader, _)| Some(*leader) != stopped) {
        Some((leader, _)) => majority(*leader, stopped, network),
        None => texts::no_leader(network.quorum()),
    }
}

fn majority(leader: NodeId, stopped: Option<NodeId>, network: &Network) -> String {
    let reached = network
        .reach(leader)
        .into_iter()
        .filter(|node| Some(*node) != stopped);
    reaches_majority(leader, reached.count() >= network.needed() as usize)
}
