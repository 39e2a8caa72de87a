//! What a leader or a candidate counts: the copies of an entry, or its votes.

use super::changes::Variable;
use super::{Facts, texts};
use crate::nouns::plain_names;
use raft_sim::raft::{CommitReason, Configuration};
use raft_sim::{Event, EventKind, Index, NodeId};

#[derive(Clone, Copy)]
pub(super) struct Count {
    pub(super) yes: usize,
    pub(super) voters: usize,
}

impl Count {
    pub(super) const fn is_majority(self) -> bool {
        self.yes > self.voters / 2
    }
}

/// The two counts of a joint configuration (§6).
#[derive(Clone, Copy)]
pub(super) struct JointCount {
    pub(super) old: Count,
    pub(super) new: Count,
    /// The entry whose copies are counted. `None` for votes.
    pub(super) entry: Option<Index>,
}

impl JointCount {
    /// Returns `None` unless the node counts in this step, in a joint configuration.
    pub(super) fn of(facts: &Facts<'_>) -> Option<Self> {
        let configuration = facts.configuration().filter(|members| members.is_joint())?;
        let votes = votes(facts);
        let entry = counted_entry(facts).filter(|_| votes.is_none());
        let in_favour = votes.or_else(|| Some(holders(facts, entry?)))?;
        let count = |voters: &[NodeId]| Count {
            yes: voters.iter().filter(|voter| in_favour.contains(voter)).count(),
            voters: voters.len(),
        };
        Some(Self {
            old: count(configuration.outgoing()),
            new: count(configuration.voters()),
            entry,
        })
    }

    pub(super) const fn has_both_majorities(self) -> bool {
        self.old.is_majority() && self.new.is_majority()
    }
}

/// Returns the entry that the leader commits, holds back, or has learned of another copy of.
fn counted_entry(facts: &Facts<'_>) -> Option<Index> {
    let commit = facts.node_before()?.status.commit;
    let entries = facts.kinds().filter_map(|what| match what {
        EventKind::Node(Event::Committed {
            upto,
            why: CommitReason::Majority { .. },
            ..
        }) => Some(*upto),
        EventKind::Node(Event::CommitHeldBack { entry, .. }) => Some(entry.index),
        EventKind::Node(Event::Matched { matched, .. }) if *matched > commit => Some(*matched),
        _ => None,
    });
    entries.last()
}

/// Returns the nodes that have voted for the candidate, if it counts an answer in this step.
fn votes(facts: &Facts<'_>) -> Option<Vec<NodeId>> {
    let answer = facts.kinds().find_map(|what| match what {
        EventKind::Node(Event::VoteCounted {
            from,
            granted,
            pre: false,
            ..
        }) => Some((*from, *granted)),
        _ => None,
    })?;
    let answers = facts.node_before()?.status.votes.iter().copied().chain([answer]);
    Some(
        answers
            .filter_map(|(voter, granted)| granted.then_some(voter))
            .collect(),
    )
}

/// Returns the `matchIndex` of each other voter. The state after the step lacks them if the leader has stepped down.
fn match_indexes(facts: &Facts<'_>) -> Vec<(NodeId, Index)> {
    let voters = facts
        .configuration()
        .map(Configuration::all_voters)
        .unwrap_or_default();
    let peers = facts
        .node_before()
        .into_iter()
        .flat_map(|view| &view.status.progress);
    let peers = peers.filter(|peer| voters.contains(&peer.peer)).map(|before| {
        let raised = facts.kinds().filter_map(|what| match what {
            EventKind::Node(Event::Matched { peer, matched }) if *peer == before.peer => Some(*matched),
            _ => None,
        });
        (before.peer, raised.last().unwrap_or(before.matched))
    });
    peers.collect()
}

/// Returns the leader itself if it is a voter, with the last entry on its disk.
fn own_disk(facts: &Facts<'_>) -> Option<(NodeId, Index)> {
    let node = facts.node?;
    let is_voter = facts.configuration()?.all_voters().contains(&node);
    Some((
        node,
        facts.cluster.core(node).filter(|_| is_voter)?.durable_index(),
    ))
}

/// Returns the voters that the leader knows to store an entry.
pub(super) fn holders(facts: &Facts<'_>, entry: Index) -> Vec<NodeId> {
    let stored = match_indexes(facts).into_iter().chain(own_disk(facts));
    stored
        .filter_map(|(node, last)| (last >= entry).then_some(node))
        .collect()
}

/// Says from which `matchIndex` the copies of an entry are counted.
pub(super) fn copies_note(facts: &Facts<'_>, entry: Index) -> String {
    let mut groups: Vec<(Index, Vec<NodeId>)> = Vec::new();
    for (peer, matched) in match_indexes(facts) {
        match groups.iter_mut().find(|(index, _)| *index == matched) {
            Some((_, peers)) => peers.push(peer),
            None => groups.push((matched, vec![peer])),
        }
    }
    let values =
        (groups.into_iter()).map(|(index, peers)| format!("{} = {index}", Variable::MatchIndex(peers)));
    let mut note = texts::known_copies(
        &plain_names(&holders(facts, entry)),
        &Vec::from_iter(values).join(", "),
    );
    if own_disk(facts).is_some_and(|(_, last)| last < entry) {
        note = format!("{note} {}", texts::OWN_DISK_IS_BEHIND.now());
    }
    note
}
