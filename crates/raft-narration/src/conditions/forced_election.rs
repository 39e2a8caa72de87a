//! An election that a visitor starts, and that goes as in the paper, which has neither pre-vote nor check-quorum.

use crate::conditions::rule::Rule;
use raft_sim::{Action, Cluster, NodeId, NodeSetting, Observed};

/// Switches check-quorum off, under which followers that hear a leader refuse, and starts the election.
pub fn actions(cluster: &Cluster, node: NodeId) -> Vec<Action> {
    let mut actions = Vec::new();
    let knows_leader = |voter| {
        cluster
            .node(voter)
            .is_some_and(|view| view.status.leader.is_some())
    };
    if cluster.node_ids().any(knows_leader) {
        actions = Rule::CheckQuorum.switch(false, cluster);
    }
    actions.extend(without_pre_vote(cluster, node));
    actions
}

/// Starts the election. The node skips its pre-vote, which the leader's next message would end.
pub fn without_pre_vote(cluster: &Cluster, node: NodeId) -> Vec<Action> {
    let time_out = Action::TimeOut { node };
    match cluster.setting_of(node, NodeSetting::PreVote) {
        0 => vec![time_out],
        _ => vec![set_pre_vote(node, false), time_out, set_pre_vote(node, true)],
    }
}

pub(crate) fn set_pre_vote(node: NodeId, on: bool) -> Action {
    Action::Configure {
        node,
        setting: NodeSetting::PreVote,
        value: on.into(),
    }
}
