//! The captions about what a leader of figure 2 leaves undone until someone writes, because it appends no no-op.

mod texts;

use super::{Caption, Remedy, leaders, runs};
use crate::story::about::About;
use crate::story::deviates;
use crate::story::lines::Unrest;
use crate::topology::reach::Reach;
use raft_sim::{Action, Cluster, Index, Micros, NodeId, NodeView, Observed, Role, Status};

/// The time without news after which these captions begin. Each of them stands for at least as long.
pub(in crate::story) const QUIET_MIN: Micros = Micros::from_millis(150);

/// `quiet` is the time since the last news.
pub(super) fn caption(cluster: &Cluster, unrest: Unrest, quiet: Option<Micros>) -> Option<Caption> {
    let has_lasted = |spans: u64| quiet.is_none_or(|quiet| quiet.0 >= spans * QUIET_MIN.0);
    if !cluster.is_figure_2_only() || deviates(cluster) || cluster.is_writing() || !has_lasted(1) {
        return None;
    }
    let leaders = leaders(cluster);
    let leader = cluster.leader().filter(|leader| leaders.contains(leader))?;
    let status = cluster.node(leader)?.status;
    if status.last.term == status.term || cluster.violations().next().is_some() {
        return None;
    }
    let followers = settled_followers(cluster, leader, &status)?;
    let tails = stale_tails(leader, &status, &followers).filter(|_| !unrest.has_told_tails);
    let commit = open_commit(cluster, leader, &status).filter(|_| !unrest.has_told_commit);
    let caption = match has_lasted(2) {
        // The caption about the older leaders comes first.
        is_late if leaders.len() > 1 => commit.filter(|_| is_late),
        true => commit.or(tails),
        false => tails.or(commit),
    }?;
    Some(Caption {
        remedy: Some(write(status.last.index.next())),
        ..caption
    })
}

/// Returns the followers that the leader reaches, if they have all its entries, and are a majority with it.
fn settled_followers(cluster: &Cluster, leader: NodeId, status: &Status) -> Option<Vec<NodeView>> {
    let reach = Reach::of(cluster);
    let mut followers = Vec::new();
    for peer in &status.progress {
        if peer.peer == leader || !runs(cluster, peer.peer) || !reach.are_connected(leader, peer.peer) {
            continue;
        }
        let view = cluster.node(peer.peer)?;
        let follows = view.status.role == Role::Follower && view.status.term == status.term;
        if !follows || peer.matched < status.last.index {
            return None;
        }
        followers.push(view);
    }
    let members = &status.configuration;
    let voters = followers.iter().filter(|view| members.is_voter(view.id)).count();
    (voters + 1 >= members.majority()).then_some(followers)
}

fn stale_tails(leader: NodeId, status: &Status, followers: &[NodeView]) -> Option<Caption> {
    let longer = (followers.iter()).filter(|view| view.status.last.index > status.last.index);
    let nodes: Vec<_> = longer.map(|view| view.id).collect();
    let first = status.last.index.next();
    (!nodes.is_empty()).then(|| Caption {
        says: texts::keep_tails(&nodes, leader),
        why: texts::tails_stay_until(leader, first),
        about: About {
            followers: nodes,
            ..About::entries_from(Some(first))
        },
        ..Caption::default()
    })
}

/// Describes the entries of older terms that the leader may not commit by counting their copies (§5.4.2).
fn open_commit(cluster: &Cluster, leader: NodeId, status: &Status) -> Option<Caption> {
    let last = status.last.index;
    let is_dashed =
        |index: &Index| (cluster.entry(leader, *index)).is_some_and(|entry| !entry.committed_by_leader);
    let open = (status.commit.next().0..=last.0).map(Index);
    let first_dashed = open.rev().take_while(is_dashed).last();
    let mut nodes = cluster.node_ids().filter_map(|node| cluster.node(node));
    let are_empty = nodes.all(|view| view.status.commit == Index::ZERO);
    let (says, why) = match first_dashed {
        _ if status.commit >= last => return None,
        Some(first) => (
            texts::stay_dashed(first, last),
            texts::counts_only_own_term(leader, status.term),
        ),
        None if are_empty => (
            texts::STATES_STAY_EMPTY.into(),
            texts::commit_index_is_lost(leader),
        ),
        None => (
            texts::does_not_know(leader, last),
            texts::learns_with_next_write(leader, status.term),
        ),
    };
    Some(Caption {
        says,
        why,
        about: About::entries_from(Some(first_dashed.unwrap_or(status.commit.next()))),
        ..Caption::default()
    })
}

/// The value is the index of the new entry, so that no two of these writes read the same.
fn write(index: Index) -> Remedy {
    Remedy {
        label: texts::write(&format!("y={index}")),
        actions: vec![Action::Enqueue {
            command: format!("set y {index}"),
        }],
    }
}
