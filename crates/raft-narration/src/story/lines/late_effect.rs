//! The fault that has ended, but still explains an election or a delayed write.

pub(super) mod texts;

use super::network::Network;
use raft_sim::{Action, Instant, Micros, NodeId};

/// A cluster that is calm this long after the end of a fault has got over it.
const RECOVERY: Micros = Micros::from_millis(500);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    Split,
    CutLink,
    /// The stop of a leader.
    Stop(NodeId),
    /// The stops of followers have left no majority.
    TooFew,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct EndedFault {
    pub(super) fault: Fault,
    pub(super) at: Instant,
}

/// The leader that was stopped last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LostLeader {
    node: NodeId,
    /// When the next leader was elected.
    pub(super) replaced_at: Option<Instant>,
}

impl LostLeader {
    pub(super) const fn new(node: NodeId) -> Self {
        Self {
            node,
            replaced_at: None,
        }
    }
}

/// The fault that is over, but has delayed a write. A client can wait longer than an election and a restart take.
pub(super) fn cause_of_wait(since: Instant, network: &Network) -> Option<Fault> {
    if let Some(ended) = network.ended_fault {
        return Some(ended.fault);
    }
    let lost = network.lost_leader.filter(|_| !network.deviates)?;
    let was_missed = lost.replaced_at.is_none_or(|at| at >= since);
    (was_missed && network.runs(lost.node)).then_some(Fault::Stop(lost.node))
}

impl EndedFault {
    /// Returns the fault that matters after an action, given the `network` before it.
    pub(super) fn after(action: &Action, at: Instant, network: &Network) -> Option<Self> {
        let has_leader = network.working_leader().is_some();
        let lost_leader =
            (network.lost_leader.filter(|lost| lost.replaced_at.is_none())).map(|lost| lost.node);
        let mut running = network.voters();
        running.retain(|node| network.runs(*node));
        let fault = match *action {
            Action::MendBoth { a, b } if network.has_other_cuts(a, b) => return None,
            Action::MendAll | Action::MendBoth { .. } if network.parts().len() > 1 => Fault::Split,
            Action::MendAll | Action::MendBoth { .. }
                if network.has_cut_leader() || !has_leader && lost_leader.is_none() =>
            {
                Fault::CutLink
            }
            Action::MendAll | Action::MendBoth { .. } if !has_leader => Fault::Stop(lost_leader?),
            Action::Restart { .. } if !has_leader && network.parts().len() == 1 => match lost_leader {
                Some(leader) => Fault::Stop(leader),
                None if running.len() < network.needed() as usize => Fault::TooFew,
                None => return network.ended_fault,
            },
            Action::CutBoth { a, b } if are_followers([a, b], network) => return network.ended_fault,
            Action::Stop { node } if is_spare(node, network) => return network.ended_fault,
            _ if action.request().is_some() => return network.ended_fault,
            Action::MendAll
            | Action::MendBoth { .. }
            | Action::Restart { .. }
            | Action::Configure { .. }
            | Action::KeepWriting { .. }
            | Action::MeasureWrites { .. }
            | Action::StopWriting
            | Action::FinishWriting => return network.ended_fault,
            _ => return None,
        };
        let restarted =
            usize::from(matches!(action, Action::Restart { node } if network.voters().contains(node)));
        // The first election needs no fault, and too few running nodes are a cause of their own.
        (network.last_leader_term().0 > 0 && running.len() + restarted >= network.needed() as usize)
            .then_some(Self { fault, at })
    }

    pub(super) fn is_past(self, now: Instant, network: &Network) -> bool {
        now.since(self.at) > RECOVERY && network.is_calm()
    }
}

/// Returns `true` if the leader keeps its majority without this follower.
fn is_spare(node: NodeId, network: &Network) -> bool {
    (network.working_leader())
        .is_some_and(|leader| leader != node && network.reach(leader).len() > network.needed() as usize)
}

fn are_followers(nodes: [NodeId; 2], network: &Network) -> bool {
    (network.working_leader()).is_some_and(|leader| !nodes.contains(&leader))
}
