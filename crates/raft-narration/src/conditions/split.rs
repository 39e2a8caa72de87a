//! The split of the network that the page makes when the visitor has not drawn one.

use crate::conditions::default_run;
use crate::topology::islands::{groups, is_replicating, voters_from_leader};
use crate::topology::reach::Reach;
use raft_sim::{Action, Cluster, Instant, Micros, NodeId, Observed, PacketKind, Run};

/// How long each trial waits for the new leader.
const ELECTION_WAIT_MAX: Micros = Micros::from_millis(600);

/// Returns the small sides that leave two groups. If earlier cuts allow none, returns them all.
fn sides(cluster: &Cluster) -> Vec<Vec<NodeId>> {
    let reach = Reach::of(cluster);
    let leaves_two_groups = |side: &Vec<NodeId>| {
        let are_apart =
            |a, b| side.contains(&a) != side.contains(&b) || !reach.hears(a, b) && !reach.hears(b, a);
        groups(cluster.node_ids(), are_apart).len() == 2
    };
    let (whole, broken): (Vec<_>, Vec<_>) = sides_on_ring(cluster).partition(leaves_two_groups);
    if whole.is_empty() { broken } else { whole }
}

/// Returns each small side that has the leader and neighbours on the ring, as many as leave it no majority. An even
/// cluster is split in half, as between two data centres.
fn sides_on_ring(cluster: &Cluster) -> impl Iterator<Item = Vec<NodeId>> {
    let voters = voters_from_leader(cluster);
    let followers = (voters.len() / 2).saturating_sub(1);
    let last = if followers == 0 {
        1
    } else {
        voters.len() - followers
    };
    (1..=last).map(move |first| {
        let others = voters.iter().skip(first).take(followers);
        voters.first().into_iter().chain(others).copied().collect()
    })
}

/// Returns the leader and the next voters on the ring that it can stay with.
pub fn first_side(cluster: &Cluster) -> Vec<NodeId> {
    sides(cluster).into_iter().next().unwrap_or_default()
}

/// Returns the small side after whose loss the others elect a leader first. A bare majority needs all its votes, so
/// with most sides a split vote comes first, which is another story.
pub fn quickest_side(run: &Run, keeps_rules: bool) -> Vec<NodeId> {
    let (leader, limit) = (
        run.cluster().leader(),
        run.cluster().now().plus(ELECTION_WAIT_MAX),
    );
    let elected_at = |side: &Vec<NodeId>| -> Instant {
        let (mut trial, groups) = (run.clone(), vec![side.clone()]);
        drop(default_run::act(
            &mut trial,
            Action::Partition { groups },
            keeps_rules,
        ));
        while trial.cluster().leader() == leader && trial.cluster().now() < limit && trial.step_event() {}
        trial.cluster().now().min(limit)
    };
    sides(run.cluster())
        .into_iter()
        .min_by_key(elected_at)
        .unwrap_or_default()
}

/// Returns `true` if a write is on its way to the leader or to a majority. A split would leave it on both sides.
pub fn has_write_in_flight(cluster: &Cluster) -> bool {
    is_replicating(cluster)
        || (cluster.messages()).any(|message| matches!(message.kind, PacketKind::Request(_)))
}
