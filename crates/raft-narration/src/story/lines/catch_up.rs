//! The story line about followers that return after a fault to get the committed entries that they missed.

mod texts;

use super::network::Network;
use super::{Effect, Fact, LineContent, State};
use crate::story::about::About;
use crate::story::texts::names;
use raft_sim::raft::AppendSource;
use raft_sim::{Event, EventKind, MessageKind, NodeId, PacketKind, Record, Term};

#[derive(Clone, Debug)]
pub(super) struct CatchUp {
    leader: NodeId,
    term: Term,
    behind: Vec<Follower>,
    done: Vec<Follower>,
}

#[derive(Clone, Copy, Debug)]
struct Follower {
    node: NodeId,
    /// The number of entries that it has received. `None` if a snapshot stood in for some.
    entries: Option<u64>,
    /// True between the removal of conflicting entries and the append that replaces them.
    is_in_repair: bool,
}

/// Returns the leader and the follower, if the record shows that a follower is back with entries to get.
pub(super) fn returning(record: &Record, network: &Network) -> Option<(NodeId, NodeId)> {
    let logs = &network.logs;
    let (leader, follower) = match &record.what {
        EventKind::Delivered(packet)
            if matches!(
                packet.kind,
                PacketKind::Raft(MessageKind::AppendEntriesReply | MessageKind::HeartbeatReply)
            ) && packet.term == network.last_leader_term() =>
        {
            // The line about its repair tells the return of a follower with a conflict.
            let follower =
                (packet.name.from.node()).filter(|node| logs.is_behind(*node) && !logs.conflicts(*node))?;
            (record.node?, follower)
        }
        // The first message that gets through can already carry the entries.
        EventKind::Node(Event::Appended {
            first,
            source: AppendSource::Leader(leader),
            ..
        }) if logs.is_committed(first.index) => (*leader, record.node?),
        _ => return None,
    };
    // Under other rules, logs that end alike may still differ, and a follower may never catch up.
    (!network.deviates && logs.was_away(follower) && can_replicate(leader, follower, network))
        .then_some((leader, follower))
}

fn can_replicate(leader: NodeId, follower: NodeId, network: &Network) -> bool {
    network.leads(leader) == Some(network.last_leader_term()) && network.can_talk(leader, follower)
}

impl CatchUp {
    pub(super) fn topic_of(record: &Record, network: &Network) -> Option<Self> {
        let (leader, _) = returning(record, network)?;
        let mut line = Self {
            leader,
            term: network.last_leader_term(),
            behind: Vec::new(),
            done: Vec::new(),
        };
        line.add_returning(record, network);
        line.receive(record, network);
        Some(line)
    }

    pub(super) const fn is_over(&self) -> bool {
        self.behind.is_empty()
    }

    /// Returns `true` if nothing is left to tell: another line tells the fault or the repair that ended this one.
    pub(super) const fn is_empty(&self) -> bool {
        self.behind.is_empty() && self.done.is_empty()
    }

    pub(super) fn take(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        if self.is_over() {
            return Effect::StaysInPlace;
        }
        self.behind
            .retain(|follower| can_replicate(self.leader, follower.node, network));
        *taken |= self.add_returning(record, network);
        self.receive(record, network)
    }

    /// Returns `true` if the record is about a follower that returns to this line's leader.
    fn add_returning(&mut self, record: &Record, network: &Network) -> bool {
        let Some((_, node)) = returning(record, network).filter(|(leader, _)| *leader == self.leader) else {
            return false;
        };
        self.done.retain(|follower| follower.node != node);
        if self.behind.iter().all(|follower| follower.node != node) {
            self.behind.push(Follower {
                node,
                entries: Some(0),
                is_in_repair: false,
            });
        }
        true
    }

    fn receive(&mut self, record: &Record, network: &Network) -> Effect {
        let Some(position) = self.behind.iter().position(|one| Some(one.node) == record.node) else {
            return Effect::StaysInPlace;
        };
        let follower = &mut self.behind[position];
        match &record.what {
            EventKind::Node(Event::Truncated { first, .. }) => {
                follower.is_in_repair = network.logs.was_in_sight(follower.node, first.index);
                return Effect::StaysInPlace;
            }
            EventKind::Node(Event::Appended { first, last, .. }) => {
                let count = last.index.0.saturating_sub(first.index.0) + 1;
                follower.entries = follower.entries.map(|entries| entries + count);
            }
            EventKind::Installed { .. } => follower.entries = None,
            _ => return Effect::StaysInPlace,
        }
        let is_repaired = std::mem::take(&mut follower.is_in_repair);
        if network.logs.is_behind(follower.node) {
            return Effect::StaysInPlace;
        }
        let follower = self.behind.remove(position);
        if !is_repaired {
            self.done.push(follower);
        }
        if self.is_over() && !is_repaired {
            Effect::MovesToTop
        } else {
            Effect::StaysInPlace
        }
    }

    pub(super) fn content(&self) -> LineContent {
        let followers = if self.is_over() { &self.done } else { &self.behind };
        let nodes: Vec<_> = followers.iter().map(|follower| follower.node).collect();
        let content = LineContent {
            subject: names(&nodes),
            term: Some(self.term),
            fact: Some(Fact::CaughtUp),
            about: About {
                followers: nodes.clone(),
                is_catching_up: !self.is_over(),
                ..About::default()
            },
            ..LineContent::default()
        };
        if !self.is_over() {
            return LineContent {
                says: texts::is_catching_up(nodes.len()).into(),
                why: texts::sends_missed(self.leader, &nodes),
                state: State::InProgress,
                ..content
            };
        }
        LineContent {
            says: texts::has_caught_up(nodes.len()).into(),
            why: match followers[..] {
                [follower] => texts::got(follower.entries, self.leader),
                _ => texts::sent_missed(self.leader),
            },
            ..content
        }
    }
}
