//! The caption of a cluster that has had no news for a while.

use super::{Caption, WRITES_UNTIL_CALM, leaders, runs, texts};
use crate::conditions::rule::current_settings;
use crate::story::about::About;
use crate::story::deviates;
use crate::story::entry::{is_bookkeeping, short_content};
use crate::story::texts::{IS_IGNORED, link_is_cut};
use crate::topology::disks::DiskFault;
use crate::topology::islands::groups;
use crate::topology::reach::Reach;
use raft_sim::{Cluster, EntryText, EntryView, Index, Micros, NodeId, Observed, Role};

/// The number of routine writes after which the caption turns from a fault to the followers that pay for it.
pub(super) const WRITES_UNTIL_LAG: u32 = 2;

/// The time without news after which the caption turns to the leaders of older terms.
const QUIET_UNTIL_LEADERS: Micros = Micros::from_millis(150);

/// Returns the caption that replaces the last news, `writes` routine writes and the time `quiet` after it.
pub(super) fn caption(cluster: &Cluster, writes: u32, quiet: Option<Micros>) -> Option<Caption> {
    let leader = cluster
        .leader()
        .filter(|_| cluster.violations().next().is_none())?;
    let mut older = leaders(cluster);
    older.retain(|node| *node != leader);
    if !older.is_empty() {
        let is_due = quiet >= Some(QUIET_UNTIL_LEADERS) && !cluster.is_real() && !deviates(cluster);
        return is_due.then(|| several_leaders(cluster, leader, &older)).flatten();
    }
    if writes < WRITES_UNTIL_LAG || !cluster.is_writing() {
        return None;
    }
    let behind = left_behind(cluster, leader);
    if !behind.is_empty() {
        let cause = match behind[..] {
            [node] if runs(cluster, node) => link_is_cut(leader),
            [_] => texts::IS_NOT_RUNNING.into(),
            _ => texts::cannot_reach_them(leader),
        };
        return Some(Caption {
            says: texts::falls_behind(&behind) + ".",
            why: match behind[..] {
                _ if deviates(cluster) => cause + ".",
                [node] if is_ignored(cluster, node, leader) => format!("{cause}. {IS_IGNORED}."),
                [node] if is_held_back(cluster, node, leader) => {
                    format!("{cause}. {}.", texts::cannot_depose(leader))
                }
                _ => format!("{cause}. {}.", texts::STILL_A_MAJORITY),
            },
            about: About {
                followers: behind,
                ..About::default()
            },
            ..Caption::default()
        });
    }
    (writes >= WRITES_UNTIL_CALM && is_healthy(cluster)).then(|| Caption {
        says: texts::KEEPS_WRITING.into(),
        why: match deviates(cluster) {
            true => String::new(),
            false => texts::commits_each(leader),
        },
        is_routine: true,
        ..Caption::default()
    })
}

/// Returns `true` if only pre-vote keeps a node that is behind from raising the leader's term.
fn is_held_back(cluster: &Cluster, node: NodeId, leader: NodeId) -> bool {
    let settings = current_settings(cluster);
    let term = |node| cluster.node(node).map(|view| view.status.term);
    let reach = Reach::of(cluster);
    let is_between = |other| {
        runs(cluster, other) && reach.are_connected(node, other) && reach.are_connected(other, leader)
    };
    settings.pre_vote
        && !settings.check_quorum
        && runs(cluster, node)
        && term(node) <= term(leader)
        && cluster.node_ids().any(is_between)
}

/// Returns `true` if check-quorum keeps all the nodes that a candidate reaches in the leader's older term.
fn is_ignored(cluster: &Cluster, candidate: NodeId, leader: NodeId) -> bool {
    if !runs(cluster, candidate) || cluster.role(candidate) != Some(Role::Candidate) {
        return false;
    }
    let term = |node| cluster.node(node).map(|view| view.status.term);
    let reach = Reach::of(cluster);
    let is_reached =
        |node: &NodeId| *node != candidate && runs(cluster, *node) && reach.are_connected(candidate, *node);
    let reached: Vec<_> = cluster.node_ids().filter(is_reached).collect();
    current_settings(cluster).check_quorum
        && term(candidate) > term(leader)
        && !reached.is_empty()
        && reached.iter().all(|node| term(*node) == term(leader))
}

/// Returns `None` unless the newest leader is the only one with a majority.
fn several_leaders(cluster: &Cluster, leader: NodeId, older: &[NodeId]) -> Option<Caption> {
    let reach = Reach::of(cluster);
    let has_majority = |node: &NodeId| reach.has_majority(cluster, *node);
    if !has_majority(&leader) || older.iter().any(has_majority) {
        return None;
    }
    let doomed = match older {
        [node] => doomed_write(cluster, *node),
        _ => None,
    };
    let name = (doomed.as_ref()).map(|write| crate::nouns::command(&short_content(write)));
    let commits = older
        .iter()
        .filter_map(|node| Some(cluster.node(*node)?.status.commit));
    Some(Caption {
        says: texts::several_leaders(older.len() + 1, leader),
        why: match (older, &doomed, &name) {
            ([node], Some(write), Some(name)) if is_retried_across_split(cluster, *node, write) => {
                texts::retried_across_split(*node, name)
            }
            _ => texts::cannot_commit(older, name.as_deref()),
        },
        about: About {
            copy_term: doomed.map(|write| write.id.term),
            ..About::entries_from(commits.min().map(|commit| Index(commit.0 + 1)))
        },
        ..Caption::default()
    })
}

/// Returns `true` if the client has turned from this leader to another side with a typed write.
fn is_retried_across_split(cluster: &Cluster, leader: NodeId, write: &EntryView) -> bool {
    let reach = Reach::of(cluster);
    let sides = groups(cluster.node_ids(), |a, b| {
        !reach.hears(a, b) && !reach.hears(b, a)
    });
    let is_across = |node| !(sides.iter()).any(|side| side.contains(&leader) && side.contains(&node));
    let text = write.text.to_string();
    let same = cluster
        .submissions()
        .filter(|one| one.command.to_string() == text);
    same.last().is_some_and(|one| {
        one.attempts > 1 && is_across(one.node) && !cluster.is_routine(one.id) && !cluster.is_pinned(one.id)
    })
}

/// Returns the last write in a replaced leader's log of which no leader has committed a copy from that log.
fn doomed_write(cluster: &Cluster, leader: NodeId) -> Option<EntryView> {
    let status = cluster.node(leader)?.status;
    let open =
        (status.commit.0 + 1..=status.last.index.0).filter_map(|index| cluster.entry(leader, Index(index)));
    let is_write =
        |entry: &EntryView| !is_bookkeeping(entry) && !matches!(entry.text, EntryText::Configuration(_));
    let (committed, dashed): (Vec<_>, Vec<_>) =
        open.filter(is_write).partition(|entry| entry.committed_by_leader);
    let is_retry = |entry: &EntryView| committed.iter().any(|first| first.text == entry.text);
    dashed.into_iter().rfind(|entry| !is_retry(entry))
}

/// Returns the members that lack committed entries, and cannot get them from the leader.
pub(super) fn left_behind(cluster: &Cluster, leader: NodeId) -> Vec<NodeId> {
    let Some(status) = cluster.node(leader).map(|view| view.status) else {
        return Vec::new();
    };
    let is_cut = |node| {
        let ways = [(leader, node), (node, leader)];
        cluster
            .links()
            .any(|link| link.cut && ways.contains(&(link.from, link.to)))
    };
    let lacks_entries = |node| match cluster.entry(node, status.commit) {
        Some(entry) => !entry.committed_by_leader,
        None => cluster
            .node(node)
            .is_some_and(|view| view.status.last.index < status.commit),
    };
    cluster
        .node_ids()
        .filter(|node| status.configuration.is_member(*node) && !cluster.is_unobserved(*node))
        .filter(|node| (!runs(cluster, *node) || is_cut(*node)) && lacks_entries(*node))
        .collect()
}

fn is_healthy(cluster: &Cluster) -> bool {
    let members = cluster.configuration();
    let works = |node| runs(cluster, node) && DiskFault::of(cluster, node).is_none();
    let mut cuts = cluster.links().filter(|link| link.cut);
    !cuts.any(|link| members.is_member(link.from) && members.is_member(link.to))
        && cluster
            .node_ids()
            .filter(|node| members.is_member(*node))
            .all(works)
}
