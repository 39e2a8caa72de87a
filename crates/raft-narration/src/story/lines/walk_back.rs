//! The story line about a leader of figure 2 that lowers `nextIndex` by one for each refusal.

mod texts;

use super::network::Network;
use super::{Effect, Fact, LineContent, State};
use crate::story::about::About;
use crate::story::texts::names;
use raft_sim::{Event, EventKind, NodeId, Record, Term};

#[derive(Clone, Debug)]
pub(super) struct WalkBack {
    leader: NodeId,
    term: Term,
    /// The followers whose matching entry the leader has not found yet.
    followers: Vec<NodeId>,
}

/// Returns the leader and the follower, if the record shows that the follower has refused at more than one index.
fn stepping_back(record: &Record, network: &Network) -> Option<(NodeId, NodeId)> {
    let EventKind::Node(Event::SteppedBack { peer, to, .. }) = record.what else {
        return None;
    };
    let leader = record.node?;
    let is_told = network.is_figure_2_only && !network.deviates && can_replicate(leader, peer, network);
    (is_told && to.next() < network.logs.term_start().index).then_some((leader, peer))
}

fn can_replicate(leader: NodeId, follower: NodeId, network: &Network) -> bool {
    network.leads(leader) == Some(network.last_leader_term()) && network.can_talk(leader, follower)
}

impl WalkBack {
    pub(super) fn topic_of(record: &Record, network: &Network) -> Option<Self> {
        let (leader, follower) = stepping_back(record, network)?;
        let line = Self {
            leader,
            term: network.last_leader_term(),
            followers: vec![follower],
        };
        network.logs.is_unmatched(follower).then_some(line)
    }

    pub(super) const fn is_over(&self) -> bool {
        self.followers.is_empty()
    }

    pub(super) fn take(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        if let Some((leader, follower)) = stepping_back(record, network)
            && leader == self.leader
        {
            *taken = true;
            if !self.followers.contains(&follower) {
                self.followers.push(follower);
            }
        }
        self.followers
            .retain(|node| network.logs.is_unmatched(*node) && can_replicate(self.leader, *node, network));
        Effect::StaysInPlace
    }

    /// It names no follower, so that it does not change while it is read.
    pub(super) fn content(&self) -> LineContent {
        LineContent {
            subject: names(&[self.leader]),
            says: texts::LOWERS_NEXT_INDEX.into(),
            why: texts::ONE_REFUSAL_EACH.into(),
            term: Some(self.term),
            state: match self.is_over() {
                true => State::Idle,
                false => State::InProgress,
            },
            fact: Some(Fact::WalksBack),
            about: About {
                followers: self.followers.clone(),
                is_catching_up: !self.is_over(),
                ..About::default()
            },
            ..LineContent::default()
        }
    }
}
