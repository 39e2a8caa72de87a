//! The variables that a step changes: the difference of the nodes' states before and after it.

use super::{Facts, node_views, texts};
use crate::i18n;
use crate::story::entry;
use raft_sim::raft::PeerStatus;
use raft_sim::{
    Cluster, EntryView, Event, EventKind, Index, NodeId, NodeView, Observed, Role, Running, Status,
    StoreEntry, node_name,
};
use std::fmt;

/// More entries than this are listed as the first ones and an ellipsis.
const LISTED_ENTRIES_MAX: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    pub variable: Variable,
    /// `None` for the node of the step.
    pub node: Option<NodeId>,
    /// The earlier values, in order. A new term clears a vote before the node votes again, which makes two.
    pub from: Vec<String>,
    pub to: String,
}

impl Change {
    /// Returns a name such as `commitIndex`, `nextIndex[B, C]` or `B.role`.
    pub fn name(&self) -> String {
        match self.node {
            Some(node) => format!("{}.{}", node_name(node), self.variable),
            None => self.variable.to_string(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Variable {
    Role,
    CurrentTerm,
    VotedFor,
    Votes,
    PreVotes,
    /// The first and the last entry.
    Log(Index, Index),
    CommitIndex,
    LastApplied,
    MatchIndex(Vec<NodeId>),
    NextIndex(Vec<NodeId>),
    ElectionTimer,
}

impl fmt::Display for Variable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |peers: &[NodeId]| {
            Vec::from_iter(peers.iter().map(|peer| node_name(*peer).to_string())).join(", ")
        };
        match self {
            Self::Role => f.write_str(&texts::ROLE),
            Self::CurrentTerm => f.write_str("currentTerm"),
            Self::VotedFor => f.write_str("votedFor"),
            Self::Votes => f.write_str("votes"),
            Self::PreVotes => f.write_str(&texts::PRE_VOTES),
            Self::Log(first, last) if first == last => write!(f, "log[{first}]"),
            Self::Log(first, last) => write!(f, "log[{first}\u{2013}{last}]"),
            Self::CommitIndex => f.write_str("commitIndex"),
            Self::LastApplied => f.write_str("lastApplied"),
            Self::MatchIndex(peers) => write!(f, "matchIndex[{}]", names(peers)),
            Self::NextIndex(peers) => write!(f, "nextIndex[{}]", names(peers)),
            Self::ElectionTimer => f.write_str(&texts::ELECTION_TIMER),
        }
    }
}

/// Returns `true` if a node has another role, or a variable of figure 2 another value.
pub(super) fn differ(before: &[NodeView], after: &[NodeView]) -> bool {
    let own = |view: &NodeView| {
        let status = &view.status;
        let indexes = (status.last, status.base, status.commit, status.applied);
        (view.running, status.role, status.term, status.vote, indexes)
    };
    before.iter().zip(after).any(|(old, new)| {
        let (old_peers, peers) = (&old.status.progress, &new.status.progress);
        own(old) != own(new)
            || old_peers.len() != peers.len()
            || (old_peers.iter().zip(peers))
                .any(|(old, new)| (old.next, old.matched) != (new.next, new.matched))
    })
}

/// Returns the changes, and the range of the node's entries that they concern.
pub(super) fn list(facts: &Facts<'_>) -> (Vec<Change>, Option<(Index, Index)>) {
    let (mut changes, mut entries) = (Vec::new(), None);
    for (old, new) in facts.before.iter().zip(&node_views(facts.cluster)) {
        let first_of_node = changes.len();
        let touched = of_node(facts, old, new, &mut changes);
        if Some(new.id) == facts.node {
            entries = touched;
            continue;
        }
        for change in &mut changes[first_of_node..] {
            change.node = Some(new.id);
        }
    }
    (changes, entries)
}

fn of_node(
    facts: &Facts<'_>,
    old: &NodeView,
    new: &NodeView,
    changes: &mut Vec<Change>,
) -> Option<(Index, Index)> {
    let mut add = |variable, from: &[String], to: String| {
        if from.is_empty() || from.iter().any(|value| *value != to) {
            changes.push(Change {
                variable,
                node: None,
                from: from.to_vec(),
                to,
            });
        }
    };
    let (before, after) = (&old.status, &new.status);
    let own_records = || facts.records.iter().filter(|record| record.node == Some(new.id));
    add(Variable::Role, &[role(old)], role(new));
    add(
        Variable::CurrentTerm,
        &[before.term.to_string()],
        after.term.to_string(),
    );
    let mut votes = vec![vote(before.vote)];
    let is_cleared = facts.cluster.settings().rules.vote_cleared_in_new_term
        && own_records().any(|record| matches!(record.what, EventKind::Node(Event::TermRaised { .. })));
    if is_cleared && before.vote.is_some() && after.vote.is_some() {
        votes.push(vote(None));
    }
    add(Variable::VotedFor, &votes, vote(after.vote));
    let mut truncated = None;
    let mut restarts_timer = false;
    for record in own_records() {
        match record.what {
            EventKind::Node(Event::VoteCounted {
                granted: true,
                yes,
                pre,
                ..
            }) if yes > 0 => {
                add(
                    if pre { Variable::PreVotes } else { Variable::Votes },
                    &[(yes - 1).to_string()],
                    yes.to_string(),
                );
            }
            EventKind::Node(Event::Truncated { first, .. }) => truncated = truncated.or(Some(first.index)),
            EventKind::Node(Event::ElectionTimerReset { .. }) => restarts_timer = true,
            _ => {}
        }
    }
    if after.base != before.base && after.base.index > Index::ZERO {
        add(
            Variable::Log(Index(1), after.base.index),
            &[],
            texts::IN_SNAPSHOT.into(),
        );
    }
    let first_new = truncated
        .or_else(|| first_restored(facts, old, new))
        .unwrap_or(before.last.index.min(after.last.index).next())
        .max(after.base.index.next());
    if first_new <= before.last.index {
        add(
            Variable::Log(first_new, before.last.index),
            &[],
            texts::DELETED.into(),
        );
    }
    if first_new <= after.last.index {
        let entries = entry_list(facts.cluster, new.id, first_new, after.last.index);
        add(Variable::Log(first_new, after.last.index), &[], entries);
    }
    add(
        Variable::CommitIndex,
        &[before.commit.to_string()],
        after.commit.to_string(),
    );
    add(
        Variable::LastApplied,
        &[before.applied.to_string()],
        after.applied.to_string(),
    );
    for change in of_peers(before, after, |peer| peer.matched) {
        add(
            Variable::MatchIndex(change.peers),
            change.from.as_slice(),
            change.to,
        );
    }
    for change in of_peers(before, after, |peer| peer.next) {
        add(
            Variable::NextIndex(change.peers),
            change.from.as_slice(),
            change.to,
        );
    }
    if restarts_timer && after.role != Role::Leader {
        add(Variable::ElectionTimer, &[], texts::RESTARTS.into());
    }
    match (first_new <= after.last.index, after.commit > before.commit) {
        (true, false) => Some((first_new, after.last.index)),
        (true, true) => Some((first_new.min(before.commit.next()), after.last.index)),
        (false, true) => Some((before.commit.next(), after.commit)),
        (false, false) => None,
    }
}

/// Returns the first entry that a crash has brought back, because the entry that replaced it was not on disk yet.
fn first_restored(facts: &Facts<'_>, old: &NodeView, new: &NodeView) -> Option<Index> {
    if old.running == Running::Stopped || new.running != Running::Stopped {
        return None;
    }
    let differs = |index: &Index| {
        let id = |cluster: &Cluster| Some(cluster.entry(new.id, *index)?.id);
        id(facts.earlier)
            .zip(id(facts.cluster))
            .is_some_and(|(before, after)| before != after)
    };
    let last = old.status.last.index.min(new.status.last.index);
    (new.status.base.index.next().0..=last.0).map(Index).find(differs)
}

/// Followers whose `nextIndex` or `matchIndex` changes alike.
struct PeerChange {
    peers: Vec<NodeId>,
    from: Option<String>,
    to: String,
}

fn of_peers(before: &Status, after: &Status, index: fn(&PeerStatus) -> Index) -> Vec<PeerChange> {
    let mut changes: Vec<PeerChange> = Vec::new();
    for peer in &after.progress {
        let old = before.progress.iter().find(|old| old.peer == peer.peer);
        let from = old.map(|old| index(old).to_string());
        let to = index(peer).to_string();
        match changes.iter_mut().find(|same| same.from == from && same.to == to) {
            Some(same) => same.peers.push(peer.peer),
            None => changes.push(PeerChange {
                peers: vec![peer.peer],
                from,
                to,
            }),
        }
    }
    changes
}

fn role(view: &NodeView) -> String {
    match view.running {
        Running::Stopped => i18n::STOPPED.into(),
        Running::Paused => i18n::PAUSED.into(),
        Running::Running => i18n::role(view.status.role).into(),
    }
}

fn vote(vote: Option<NodeId>) -> String {
    vote.map_or_else(|| "none".into(), |node| node_name(node).to_string())
}

fn entry_list(cluster: &Cluster, node: NodeId, first: Index, last: Index) -> String {
    let entries = (first.0..=last.0).filter_map(|index| cluster.entry(node, Index(index)));
    let labels = entries
        .take(LISTED_ENTRIES_MAX)
        .map(|entry| label(cluster, &entry, false));
    listed(labels.collect(), last.0 - first.0 + 1)
}

/// An entry of a given log has only its term.
pub(super) fn label(cluster: &Cluster, entry: &EntryView, with_term: bool) -> String {
    let term = entry.id.term;
    match entry::label(cluster, entry) {
        _ if entry.store == Some(StoreEntry::Given) => format!("t{term}"),
        label if with_term => format!("{label} t{term}"),
        label => label,
    }
}

/// Joins the labels of the first entries of `count`.
pub(super) fn listed(mut labels: Vec<String>, count: u64) -> String {
    labels.truncate(LISTED_ENTRIES_MAX);
    if count > labels.len() as u64 {
        labels.push("\u{2026}".into());
    }
    labels.join(", ")
}
