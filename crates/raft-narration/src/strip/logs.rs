//! The picture of a panel as plain data: a row for each node, and a few columns.

use super::facts::Focus;
use super::texts;
use crate::story::entry::short_content;
use crate::topology::membership::{Membership, has_been_member};
use raft_sim::{
    Cluster, EntryView, Event, EventKind, Index, NodeId, NodeView, Observed, Role, Running, node_name,
};

/// Longer logs are folded.
const COLUMNS_MAX: usize = 6;
/// The most entries that are compared to find where two logs part.
const COMPARED_MAX: u64 = 2_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logs {
    /// The first and the last index of each column.
    pub columns: Vec<(u64, u64)>,
    pub rows: Vec<Row>,
    /// The sender and the receiver of the message that the panel is about.
    pub message: Option<(NodeId, NodeId)>,
    /// `true` if cells show only their term, as those of a table do.
    pub has_only_terms: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub node: NodeId,
    /// The name of a node that is not ours. Its term is 0 while no message has shown it.
    pub foreign_name: Option<String>,
    pub term: u64,
    pub leads: bool,
    pub is_stopped: bool,
    /// `false` for a node that has been removed, or not yet admitted.
    pub is_member: bool,
    /// Whether it grants or refuses its vote, in a panel about one election.
    pub votes: Option<bool>,
    /// Short remarks, such as "cut off" or its vote.
    pub labels: Vec<String>,
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The position of its column.
    pub column: usize,
    pub text: String,
    /// `None` for folded entries, and for those that a snapshot has replaced.
    pub entry: Option<EntryView>,
    pub is_followed: bool,
    /// `true` for an entry that the node had in the panel before, and no longer has.
    pub is_lost: bool,
}

impl Row {
    pub fn name(&self) -> String {
        (self.foreign_name.clone()).unwrap_or_else(|| node_name(self.node).to_string())
    }
}

impl Logs {
    /// `clusters` has the moments of all panels, so that short logs get the same columns in each.
    pub(super) fn of(clusters: &[Cluster], position: usize, focus: Option<&Focus>) -> Self {
        let (cluster, before) = (
            &clusters[position],
            position.checked_sub(1).map(|before| &clusters[before]),
        );
        let longest = clusters
            .iter()
            .flat_map(views)
            .map(|node| node.status.last.index.0)
            .max();
        let columns = match longest.unwrap_or(0) {
            longest if longest <= COLUMNS_MAX as u64 => {
                (1..=longest.max(1)).map(|index| (index, index)).collect()
            }
            _ => folded(cluster, before, focus),
        };
        let row = |node: NodeView| {
            let mut cells = Vec::new();
            for (column, &(first, last)) in columns.iter().enumerate() {
                let last_held = last.min(node.status.last.index.0);
                let entry = cluster.entry(node.id, Index(first)).filter(|_| first == last);
                let lost = before
                    .and_then(|before| lost_entry(before, cluster, &node, first))
                    .filter(|_| first == last);
                let cell = |entry: Option<EntryView>, is_lost| Cell {
                    column,
                    text: entry
                        .as_ref()
                        .map_or_else(|| texts::range(first, last_held), short_content),
                    is_followed: focus
                        .zip(entry.as_ref())
                        .is_some_and(|(focus, entry)| focus.follows(entry)),
                    entry,
                    is_lost,
                };
                cells.extend((first <= last_held).then(|| cell(entry, false)));
                // Beside its replacement, only the entry that the strip is about is worth the room.
                let is_shown =
                    |lost: &EntryView| first > last_held || focus.is_none_or(|focus| focus.follows(lost));
                cells.extend(lost.filter(is_shown).map(|entry| cell(Some(entry), true)));
            }
            Row {
                node: node.id,
                foreign_name: None,
                term: node.status.term.0,
                leads: node.status.role == Role::Leader && node.running != Running::Stopped,
                is_stopped: node.running == Running::Stopped,
                is_member: cluster.configuration().is_member(node.id),
                votes: None,
                labels: labels(cluster, &node, focus),
                cells,
            }
        };
        Self {
            rows: views(cluster).into_iter().map(row).collect(),
            columns,
            message: None,
            has_only_terms: false,
        }
    }
}

pub(super) fn views(cluster: &Cluster) -> Vec<NodeView> {
    cluster.node_ids().filter_map(|node| cluster.node(node)).collect()
}

/// A deleted entry stays on the disk for a moment, but is no longer in the log.
pub(super) fn held(cluster: &Cluster, node: NodeId, index: u64) -> Option<EntryView> {
    let is_in_log = cluster
        .core(node)
        .is_none_or(|core| index <= core.log().last().index.0);
    cluster.entry(node, Index(index)).filter(|_| is_in_log)
}

fn lost_entry(before: &Cluster, now: &Cluster, node: &NodeView, index: u64) -> Option<EntryView> {
    let old = held(before, node.id, index)?;
    let is_gone = match held(now, node.id, index) {
        Some(entry) => entry.id != old.id,
        None => index > node.status.last.index.0,
    };
    is_gone.then_some(old)
}

/// Returns the first index at which a node has lost an entry between two moments.
pub(super) fn first_loss(before: &Cluster, now: &Cluster, node: &NodeView) -> Option<u64> {
    let last = before.node(node.id)?.status.last.index.0;
    let indices = (last.saturating_sub(COMPARED_MAX) + 1..=last).rev();
    indices
        .take_while(|index| lost_entry(before, now, node, *index).is_some())
        .last()
}

/// Gives the indices that matter most a column each, and folds the rest.
fn folded(cluster: &Cluster, before: Option<&Cluster>, focus: Option<&Focus>) -> Vec<(u64, u64)> {
    let nodes = views(cluster);
    let mut wanted = Vec::from_iter(focus.map(|focus| focus.entries.0.0));
    wanted.extend(nodes.iter().filter_map(|node| first_loss(before?, cluster, node)));
    wanted.extend(nodes.iter().map(|node| node.status.last.index.0));
    let end = wanted.iter().copied().max().unwrap_or(0).max(1);
    wanted.extend((1..=end).rev().take(COLUMNS_MAX));
    let mut columns = vec![(1, end)];
    for index in wanted {
        let Some(position) = columns
            .iter()
            .position(|(first, last)| (*first..=*last).contains(&index))
        else {
            continue;
        };
        let (first, last) = columns[position];
        let mut parts = vec![(first, index - 1), (index, index), (index + 1, last)];
        parts.retain(|(first, last)| first <= last);
        if columns.len() + parts.len() <= COLUMNS_MAX + 1 {
            columns = [&columns[..position], &parts, &columns[position + 1..]].concat();
        }
    }
    columns
}

fn labels(cluster: &Cluster, node: &NodeView, focus: Option<&Focus>) -> Vec<String> {
    let unreached = |from: NodeId| {
        let cut = cluster.links().filter(|link| link.cut && link.from == from);
        cut.map(|link| link.to).collect::<Vec<_>>()
    };
    let is_alone = |node: NodeId| unreached(node).len() + 1 == cluster.node_ids().count();
    let mut apart = unreached(node.id);
    let mut labels = Vec::new();
    match Membership::within(&cluster.configuration(), node.id) {
        Membership::Voter => {}
        Membership::Learner => labels.push(texts::LEARNER.into()),
        Membership::Outside if has_been_member(node) => labels.push(texts::REMOVED.into()),
        Membership::Outside => labels.push(texts::NO_MEMBER.into()),
    }
    match node.running {
        Running::Stopped => labels.push(texts::STOPPED.into()),
        Running::Paused => labels.push(texts::PAUSED.into()),
        Running::Running => {}
    }
    if !apart.is_empty() && is_alone(node.id) {
        labels.push(texts::CUT_OFF.into());
    } else {
        apart.retain(|other| !is_alone(*other));
        labels.extend((!apart.is_empty()).then(|| texts::cut_from(&apart)));
    }
    let mut votes = Vec::new();
    if let Some(election) = focus.and_then(Focus::election) {
        for record in cluster
            .journal()
            .iter()
            .filter(|record| record.node == Some(node.id))
        {
            let vote = match record.what {
                EventKind::Node(Event::RoleChanged {
                    to: Role::Candidate,
                    term,
                    ..
                }) => (term, node.id),
                EventKind::Node(Event::VoteGranted {
                    candidate,
                    term,
                    pre: false,
                    ..
                }) => (term, candidate),
                _ => continue,
            };
            if vote.0 == election && !votes.contains(&vote.1) {
                votes.push(vote.1);
            }
        }
    }
    labels.extend((!votes.is_empty()).then(|| texts::voted(&votes)));
    labels
}
