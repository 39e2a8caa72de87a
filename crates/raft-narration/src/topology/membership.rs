//! Whether a node is a voter, a learner or no member.

use raft_sim::raft::Configuration;
use raft_sim::{Action, Cluster, NodeId, NodeView, Observed, Role, Run, Running};

/// The relation of a node to the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Membership {
    #[default]
    Voter,
    /// Receives the log but does not vote.
    Learner,
    /// Not a member, because the node is new or was removed.
    Outside,
}

/// The node whose configuration is shown: the leader, or the running node with the latest log if there is no
/// leader.
pub fn authority<'a>(nodes: impl IntoIterator<Item = &'a NodeView>) -> Option<&'a NodeView> {
    nodes.into_iter().max_by_key(|node| {
        let runs = node.running == Running::Running;
        let leads = runs && node.status.role == Role::Leader;
        (leads.then_some(node.status.term), runs, node.status.last)
    })
}

/// Returns `true` if a node is or was a member. A spare node has no entries, and does not count itself.
pub fn has_been_member(node: &NodeView) -> bool {
    node.status.last.index.0 > 0 || node.status.configuration.is_member(node.id)
}

/// Returns `true` if a node is no member, but was one.
pub fn is_removed(cluster: &Cluster, node: NodeId) -> bool {
    !cluster.configuration().is_member(node) && cluster.node(node).is_some_and(|view| has_been_member(&view))
}

/// Returns the removed nodes that have been shut down. The stage leaves them out.
pub fn retired(run: &Run) -> Vec<NodeId> {
    let cluster = run.cluster();
    let is_shut_down = |node: NodeId| {
        let mut past = run.actions()[..run.place().actions].iter().rev();
        let ends = [Action::ShutDown { node }, Action::Stop { node }];
        (past.find(|done| ends.contains(&done.action))).is_some_and(|done| done.action == ends[0])
    };
    let stopped = (cluster.node_ids()).filter(|node| cluster.running(*node) == Some(Running::Stopped));
    (stopped.filter(|node| is_removed(cluster, *node) && is_shut_down(*node))).collect()
}

impl Membership {
    /// The membership of `node` in the configuration that `authority_node` uses. If `authority_node` is `None`,
    /// every node counts as a voter.
    pub fn of(authority_node: Option<&NodeView>, node: NodeId) -> Self {
        authority_node.map_or(Self::Voter, |authority_node| {
            Self::within(&authority_node.status.configuration, node)
        })
    }

    pub fn within(configuration: &Configuration, node: NodeId) -> Self {
        if configuration.is_voter(node) {
            Self::Voter
        } else if configuration.is_learner(node) {
            Self::Learner
        } else {
            Self::Outside
        }
    }

    /// The value of the `data-member` attribute.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Voter => "voter",
            Self::Learner => "learner",
            Self::Outside => "outside",
        }
    }
}
