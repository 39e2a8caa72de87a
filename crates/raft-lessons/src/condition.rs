//! Conditions of lessons and challenges: events that must have happened, and states that the cluster must
//! have. They are evaluated from the journal and the nodes.

pub(crate) mod cause;
pub(crate) mod node_state;

use crate::condition::cause::Because;
use crate::condition::node_state::NodeState;
use crate::event::{EVENTS, LessonEvent};
use crate::node_ref::{NodeNames, NodeRef};
use raft_sim::goal::Goal;
use raft_sim::{
    Cluster, EventId, EventKind, Instant, Invariant, Micros, NodeId, NodeView, Observed, Role, Running,
};
use std::fmt;

/// A condition: all of its parts must be true.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    pub(crate) parts: Vec<ConditionPart>,
    pub(crate) written: String,
}

/// A part of a condition, such as `B is elected`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConditionPart {
    /// An event has happened after `since` (see [`Condition::is_met`]).
    Happened {
        /// The node of the event, or `None` for any node.
        who: Option<NodeRef>,
        /// The index of the event in `EVENTS`.
        what: usize,
        /// The minimum number of times that the event happened. Without `who`, the minimum number of nodes at
        /// which it happened.
        times: usize,
    },
    /// The run has reached the event with this number in its journal.
    Event(u64),
    /// One of the situations in [`Goal`], such as a split vote, has occurred after `since` (see
    /// [`Condition::is_met`]).
    Situation(Goal),
    /// This much time has passed after `since` (see [`Condition::is_met`]).
    Passed(Micros),
    /// The run has reached this instant.
    RunTime(Instant),
    /// A node has this role. Stopped nodes have no role.
    Plays(NodeRef, Role),
    /// A node is in this state: running, paused or stopped.
    Is(NodeRef, Running),
    /// A node has this membership in the latest configuration: voter, learner or not a member.
    Member(NodeRef, Membership),
    /// Exactly this number of nodes are leader. Stopped nodes do not count.
    Leaders(usize),
    /// At least one node has reached this term or a later one.
    TermAtLeast(u64),
    /// A node has committed all entries up to this index.
    Commit(NodeRef, u64),
    /// The last index of a node's log is at least this.
    Holds(NodeRef, u64),
    /// A node's whole log is on its disk.
    OnDisk(NodeRef),
    /// There is a leader, and all running members have applied its whole log. With figure 2 only, a leader without an
    /// entry of its term cannot commit, so it is enough that they store its log.
    Agree,
    /// A joint configuration is active.
    Joint,
    /// The link between two nodes is cut in both directions.
    Cut(NodeRef, NodeRef),
    /// For at least this number of pairs of nodes, the link is cut in one or both directions.
    CutLinks(usize),
    /// No link is cut.
    Whole,
    /// No request of the client waits for a reply.
    ClientIsDone,
    /// The client waits for a reply.
    ClientWaits,
    /// This invariant was violated.
    Broken(Invariant),
    /// No invariant was violated.
    NoneBroken,
    /// A node has this term, vote, entry or value.
    NodeState(NodeState),
    /// An event has happened because of another.
    Because(Because),
    /// The contained part is not true.
    Not(Box<ConditionPart>),
}

/// A node's membership in a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Membership {
    /// A member whose vote counts.
    Voter,
    /// A member that receives the log, but has no vote.
    Learner,
    /// Not a member.
    NotMember,
}

impl Condition {
    /// Returns whether all parts are true. Only events after `since` count, and durations are measured from
    /// `since`.
    #[must_use]
    pub fn is_met(&self, cluster: &Cluster, since: (EventId, Instant), names: &NodeNames) -> bool {
        self.parts.iter().all(|part| part.is_met(cluster, since, names))
    }

    /// The condition that the run has reached the event with this number.
    pub(crate) fn event(number: u64) -> Self {
        Self {
            parts: vec![ConditionPart::Event(number)],
            written: format!("event {number}"),
        }
    }

    /// Returns the instant before which it cannot be true, if it counts from `since`.
    pub(crate) fn due(&self, since: Instant) -> Option<Instant> {
        let instants = self.parts.iter().filter_map(|part| match part {
            ConditionPart::Passed(span) => Some(since.plus(*span)),
            ConditionPart::RunTime(at) => Some(*at),
            _ => None,
        });
        instants.max()
    }

    /// Returns the parts, which must all be true.
    #[must_use]
    pub fn parts(&self) -> &[ConditionPart] {
        &self.parts
    }
}

impl ConditionPart {
    fn is_met(&self, cluster: &Cluster, since: (EventId, Instant), names: &NodeNames) -> bool {
        let find = |node_ref: &NodeRef| names.find(node_ref, cluster).ok();
        match self {
            Self::Happened {
                who: node_ref,
                what,
                times,
            } => has_occurred(cluster, since.0, *what, *times, node_ref, names),
            Self::Event(event) => cluster.journal().end().0 > *event,
            Self::Situation(goal) => goal.met(cluster, since.0).is_some(),
            Self::Passed(span) => cluster.now() >= since.1.plus(*span),
            Self::RunTime(at) => cluster.now() >= *at,
            Self::Plays(node_ref, role) => find(node_ref).is_some_and(|node| has_role(cluster, node, *role)),
            Self::Is(node_ref, running) => {
                find(node_ref).and_then(|node| cluster.running(node)) == Some(*running)
            }
            Self::Member(node_ref, membership) => {
                let configuration = cluster.configuration();
                find(node_ref).is_some_and(|node| {
                    *membership
                        == match () {
                            () if configuration.is_voter(node) => Membership::Voter,
                            () if configuration.is_learner(node) => Membership::Learner,
                            () => Membership::NotMember,
                        }
                })
            }
            Self::Leaders(count) => {
                nodes(cluster)
                    .filter(|node| has_role(cluster, *node, Role::Leader))
                    .count()
                    == *count
            }
            Self::TermAtLeast(term) => views(cluster).any(|view| view.status.term.0 >= *term),
            Self::Commit(node_ref, index) => {
                view(cluster, find(node_ref)).is_some_and(|view| view.status.commit.0 >= *index)
            }
            Self::Holds(node_ref, index) => {
                view(cluster, find(node_ref)).is_some_and(|view| view.status.last.index.0 >= *index)
            }
            Self::OnDisk(node_ref) => view(cluster, find(node_ref))
                .is_some_and(|view| view.status.durable == view.status.last.index),
            Self::Agree => nodes_agree(cluster),
            Self::Joint => cluster.configuration().is_joint(),
            Self::Cut(a, b) => match (find(a), find(b)) {
                (Some(a), Some(b)) => is_cut(cluster, a, b) && is_cut(cluster, b, a),
                _ => false,
            },
            Self::CutLinks(count) => cut_pairs(cluster) >= *count,
            Self::Whole => cut_pairs(cluster) == 0,
            Self::ClientIsDone => cluster
                .submissions()
                .all(|submission| submission.state.is_settled()),
            Self::ClientWaits => cluster
                .submissions()
                .any(|submission| !submission.state.is_settled()),
            Self::Broken(invariant) => cluster
                .violations()
                .any(|(_, violation)| violation.invariant() == *invariant),
            Self::NoneBroken => cluster.violations().next().is_none(),
            Self::NodeState(state) => state.is_met(cluster, names),
            Self::Because(because) => because.is_met(cluster, since.0, names),
            Self::Not(part) => !part.is_met(cluster, since, names),
        }
    }
}

fn has_occurred(
    cluster: &Cluster,
    since: EventId,
    what: usize,
    times: usize,
    node_ref: &Option<NodeRef>,
    names: &NodeNames,
) -> bool {
    let Some(event): Option<&LessonEvent> = EVENTS.get(what) else {
        return false;
    };
    let new = cluster
        .journal()
        .since(since)
        .filter(|record| event.matches(record));
    let Some(node_ref) = node_ref else {
        // Counts only one event per node. Client events have no node, so all of them count.
        let mut seen = Vec::new();
        for record in new {
            if record.node.is_none() || !seen.contains(&record.node) {
                seen.push(record.node);
            }
        }
        return seen.len() >= times;
    };
    let Ok(node) = names.find(node_ref, cluster) else {
        return false;
    };
    new.filter(|record| at(&record.what, record.node) == Some(node))
        .count()
        >= times
}

/// Returns the node of an event. A journal record of a client request has no node, so this function returns
/// the node to which the request was sent.
fn at(what: &EventKind, node: Option<NodeId>) -> Option<NodeId> {
    if let EventKind::Asked { node, .. } = what {
        Some(*node)
    } else {
        node
    }
}

fn nodes(cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    (1..=cluster.nodes()).map(NodeId)
}

fn views(cluster: &Cluster) -> impl Iterator<Item = NodeView> {
    nodes(cluster).filter_map(|node| cluster.node(node))
}

fn view(cluster: &Cluster, node: Option<NodeId>) -> Option<NodeView> {
    cluster.node(node?)
}

fn has_role(cluster: &Cluster, node: NodeId, role: Role) -> bool {
    cluster.running(node) != Some(Running::Stopped) && cluster.role(node) == Some(role)
}

fn nodes_agree(cluster: &Cluster) -> bool {
    let Some(leader) = view(cluster, cluster.leader()) else {
        return false;
    };
    let configuration = cluster.configuration();
    let mut members =
        views(cluster).filter(|view| view.running == Running::Running && configuration.is_member(view.id));
    if cluster.is_figure_2_only() && leader.status.last.term != leader.status.term {
        return members.all(|view| has_caught_up(cluster, &view, &leader));
    }
    leader.status.applied == leader.status.last.index
        && members.all(|view| {
            view.status.last == leader.status.last && view.status.applied == leader.status.applied
        })
}

/// Returns `true` if a node has all that a leader without an entry of its term can give it. Such a leader commits nothing
/// more, and removes no stale tail.
fn has_caught_up(cluster: &Cluster, node: &NodeView, leader: &NodeView) -> bool {
    let last = leader.status.last;
    let has_log = node.status.last == last
        || node.status.last.index > last.index
            && cluster
                .entry(node.id, last.index)
                .is_none_or(|entry| entry.id == last);
    has_log && node.status.leader == Some(leader.id) && node.status.applied >= leader.status.commit
}

fn is_cut(cluster: &Cluster, from: NodeId, to: NodeId) -> bool {
    cluster
        .links()
        .any(|link| link.from == from && link.to == to && link.cut)
}

fn cut_pairs(cluster: &Cluster) -> usize {
    let pairs = cluster.links().filter(|link| link.from < link.to);
    pairs
        .filter(|link| link.cut || is_cut(cluster, link.to, link.from))
        .count()
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.written)
    }
}
