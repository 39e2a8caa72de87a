//! The sentences of the stages *Split* and *Heal*. They go on for as long as only their own actions follow the split.

use crate::modes::faults::has_led;
use crate::modes::opening::step::{Step, entry_with, with_role};
use crate::modes::opening::writes::{self, ON_LARGE_SIDE, ON_SMALL_SIDE, confirmed_at, is_write};
use raft_narration::conditions::past_actions;
use raft_narration::topology::running::runs;
use raft_sim::{Action, Cluster, Instant, NodeId, Observed, Role, Run};

pub(super) fn step(run: &Run) -> Option<Step> {
    let cluster = run.cluster();
    let past = past_actions(run);
    let split = past
        .iter()
        .rposition(|done| done.action == Action::SplitClients)?;
    // Votes that were on their way can elect a leader on the small side. The story tells that.
    let is_leader_cut_off = cluster.node_ids().any(|node| has_led(node, &past[split], run));
    if !is_leader_cut_off || cluster.is_writing() || !is_only_news(cluster, past[split].stamp.at) {
        return None;
    }
    let Some((small, later)) = past[split + 1..].split_first() else {
        let leader = stranded_leader(cluster).filter(|_| cluster.second_client().is_none())?;
        return Some(Step::CutOff(leader));
    };
    let Action::SubmitOnce { node: older, .. } = small.action else {
        return None;
    };
    let Some((large, later)) = later.split_first() else {
        return (stranded_leader(cluster) == Some(older)).then_some(Step::WritingOnSmallSide(older));
    };
    if !is_write(&small.action, ON_SMALL_SIDE) || !is_write(&large.action, ON_LARGE_SIDE) {
        return None;
    }
    let newer = cluster.leader().filter(|leader| *leader != older)?;
    match later {
        [] => with_two_leaders(cluster, older, newer),
        [heal]
            if heal.action == Action::MendAll && confirmed_at(cluster, ON_LARGE_SIDE)? <= heal.stamp.at =>
        {
            Some(after_heal(cluster, older, newer))
        }
        _ => None,
    }
}

/// Returns `true` if all nodes run, and the split has interrupted no write.
fn is_only_news(cluster: &Cluster, split_at: Instant) -> bool {
    let mut earlier = writes::named(cluster).filter(|write| write.since <= split_at);
    cluster.node_ids().all(|node| runs(cluster, node))
        && earlier.all(|write| writes::done_at(&write).is_some_and(|at| at <= split_at))
}

/// Returns the latest leader, if it is on the small side.
fn stranded_leader(cluster: &Cluster) -> Option<NodeId> {
    let large_side = cluster.client_side();
    (cluster.leader()).filter(|leader| !large_side.is_empty() && !large_side.contains(leader))
}

fn with_two_leaders(cluster: &Cluster, older: NodeId, newer: NodeId) -> Option<Step> {
    let leaders = with_role(cluster, Role::Leader);
    if leaders.len() != 2 || !leaders.contains(&older) {
        return None;
    }
    Some(match entry_with(cluster, newer, "x=8") {
        Some(entry) if entry.committed => Step::TwoLeaders { newer },
        _ => Step::ElectedOnLargeSide(newer),
    })
}

fn after_heal(cluster: &Cluster, older: NodeId, newer: NodeId) -> Step {
    if cluster.role(older) == Some(Role::Leader) {
        Step::Healed
    } else if entry_with(cluster, older, "x=3").is_some() {
        Step::SteppedDown { older, newer }
    } else {
        Step::Replaced
    }
}
