//! Conditions on the term, the vote, the log and the values of one node.

use crate::node_ref::{NodeNames, NodeRef};
use raft_sim::kv::Command;
use raft_sim::{Cluster, EntryText, Index, Observed};

/// A property that a node has, or does not have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeState {
    pub(crate) node: NodeRef,
    pub(crate) property: Property,
    pub(crate) is_negated: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Property {
    InTerm(u64),
    VotedFor(NodeRef),
    /// The entry at this index has this command, or is a no-op.
    Entry(u64, Option<Command>),
    /// The entry at this index is of this term.
    EntryTerm(u64, u64),
    /// A leader has committed the entry at this index, whether or not the node knows.
    Committed(u64),
    /// Every leader of every run from the given logs has the entry at this index.
    Safe(u64),
    /// The state machine has this value.
    StoresValue(String, i64),
    /// Both logs end with the same entry, and are therefore equal (§5.3).
    LogMatches(NodeRef),
    NextIndex(u64),
    MatchIndex(u64),
    /// The node is a voter in the latest configuration in this other node's log.
    VoterFor(NodeRef),
}

impl NodeState {
    /// A condition on a node that does not exist is false, also with `not`.
    pub(crate) fn is_met(&self, cluster: &Cluster, names: &NodeNames) -> bool {
        self.holds(cluster, names) == Some(!self.is_negated)
    }

    fn holds(&self, cluster: &Cluster, names: &NodeNames) -> Option<bool> {
        let view = |node: &NodeRef| cluster.node(names.find(node, cluster).ok()?);
        let node = view(&self.node)?;
        let entry = |index: &u64| {
            let entry = cluster.entry(node.id, Index(*index));
            // A removed entry stays on the disk until the next write.
            entry.filter(|entry| entry.id.index <= node.status.last.index)
        };
        let progress = || {
            let leader = view(&NodeRef::Leader)?;
            let peer = leader.status.progress.iter().find(|peer| peer.peer == node.id)?;
            Some((peer.next.0, peer.matched.0))
        };
        Some(match &self.property {
            Property::InTerm(term) => node.status.term.0 == *term,
            Property::VotedFor(other) => node.status.vote == Some(view(other)?.id),
            Property::Entry(index, command) => {
                let text = command.clone().map_or(EntryText::Blank, EntryText::Command);
                entry(index).is_some_and(|entry| entry.text == text)
            }
            Property::EntryTerm(index, term) => entry(index).is_some_and(|entry| entry.id.term.0 == *term),
            Property::Committed(index) => {
                entry(index).is_some_and(|entry| entry.committed || entry.committed_by_leader)
            }
            Property::Safe(index) => cluster.given()?.is_safe(entry(index)?.id),
            Property::StoresValue(key, value) => {
                cluster.machine(node.id).and_then(|machine| machine.get(key)) == Some(*value)
            }
            Property::LogMatches(other) => node.status.last == view(other)?.status.last,
            Property::NextIndex(index) => progress()?.0 == *index,
            Property::MatchIndex(index) => progress()?.1 == *index,
            Property::VoterFor(other) => view(other)?.status.configuration.is_voter(node.id),
        })
    }
}
