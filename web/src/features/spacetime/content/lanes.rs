//! The states of the nodes in a window of time: role and term, paused or stopped.
//!
//! Each change also contains the previous state. The state at the start of the window is therefore known from
//! the next change or, if there is none, from the current state. Records before the window are rarely needed.

use crate::features::spacetime::content::{Lane, first_event_from};
use raft_sim::raft::RoleReason;
use raft_sim::{Cluster, Event, EventId, EventKind, Instant, NodeId, Observed, Record, Role, Running, Term};

/// The maximum number of records before the window that are searched for the role and the term of a node. The
/// search is necessary only if the node stopped or restarted after the start of the window.
const SEARCHED_RECORDS_MAX: usize = 4_000;

/// The state of a node, which determines the line style of its lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneState {
    /// The node is stopped: no line.
    Stopped,
    Paused,
    /// The node is running in this role.
    Runs(Role),
}

/// A period in which the state of a node does not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Segment {
    pub lane: usize,
    pub from: Instant,
    pub upto: Instant,
    pub lane_state: LaneState,
    pub term: Term,
    /// True if the state lasts until the current time.
    pub open: bool,
}

#[derive(Clone, Copy, PartialEq)]
struct NodeState {
    running: Running,
    role: Role,
    term: Term,
}

/// Returns the stretches of all nodes in a window.
pub(crate) fn segments(cluster: &Cluster, lanes: &[Lane], (top, bottom): (Instant, Instant)) -> Vec<Segment> {
    let journal = cluster.journal();
    let first = first_event_from(journal, top);
    let mut changes: Vec<(usize, &Record)> = Vec::new();
    for record in journal.since(first) {
        if let Some(node) = record.node.filter(|_| changes_state(&record.what)) {
            let lane = lanes.iter().position(|lane| lane.end.node() == Some(node));
            changes.extend(lane.map(|lane| (lane, record)));
        }
    }
    let mut found = Vec::new();
    for (lane, node) in lanes
        .iter()
        .enumerate()
        .filter_map(|(at, lane)| Some((at, lane.end.node()?)))
    {
        let own = || {
            changes
                .iter()
                .filter(move |(other, _)| *other == lane)
                .map(|(_, record)| *record)
        };
        let Some(mut node_state) = state_before(cluster, node, first, &own()) else {
            continue;
        };
        let now = cluster.now();
        let mut from = top;
        let mut close = |from: &mut Instant, upto: Instant, node_state: NodeState, open: bool| {
            if upto > *from || open {
                found.push(Segment {
                    lane,
                    from: *from,
                    upto,
                    lane_state: node_state.lane_state(),
                    term: node_state.term,
                    open,
                });
            }
            *from = upto;
        };
        for record in own().take_while(|record| record.at <= bottom) {
            let before = node_state;
            node_state.apply(&record.what);
            if node_state != before {
                close(&mut from, record.at, before, false);
            }
        }
        let upto = bottom.min(now);
        if upto >= from {
            close(&mut from, upto, node_state, bottom >= now);
        }
    }
    found
}

const fn changes_state(what: &EventKind) -> bool {
    matches!(
        what,
        EventKind::Stopped { .. }
            | EventKind::Started { .. }
            | EventKind::Paused
            | EventKind::Resumed { .. }
            | EventKind::Node(Event::RoleChanged { .. } | Event::TermRaised { .. })
    )
}

impl NodeState {
    const fn lane_state(self) -> LaneState {
        match self.running {
            Running::Stopped => LaneState::Stopped,
            Running::Paused => LaneState::Paused,
            Running::Running => LaneState::Runs(self.role),
        }
    }

    const fn apply(&mut self, what: &EventKind) {
        match what {
            EventKind::Stopped { .. } => self.running = Running::Stopped,
            EventKind::Started { term, .. } => {
                *self = Self {
                    running: Running::Running,
                    role: Role::Follower,
                    term: *term,
                }
            }
            EventKind::Paused => self.running = Running::Paused,
            EventKind::Resumed { .. } => self.running = Running::Running,
            EventKind::Node(Event::RoleChanged { to, .. }) => self.role = *to,
            EventKind::Node(Event::TermRaised { to, .. }) => self.term = *to,
            _ => {}
        }
    }
}

/// Returns the state of a node before the first of these changes. Each change contains the state that it
/// replaces. If there are no changes, the current state applies.
fn state_before<'a>(
    cluster: &Cluster,
    node: NodeId,
    first: EventId,
    changes: &(impl Iterator<Item = &'a Record> + Clone),
) -> Option<NodeState> {
    let view = Observed::node(cluster, node)?;
    let running = changes.clone().find_map(|record| match &record.what {
        EventKind::Stopped { .. } | EventKind::Paused => Some(Running::Running),
        EventKind::Started { .. } => Some(Running::Stopped),
        EventKind::Resumed { .. } => Some(Running::Paused),
        _ => None,
    });
    // Ignore changes after a restart, because they do not contain the role and the term that the node had
    // before the restart.
    let before_restart = || {
        changes
            .clone()
            .take_while(|record| !matches!(record.what, EventKind::Started { .. }))
    };
    let role = before_restart().find_map(|record| match &record.what {
        EventKind::Node(Event::RoleChanged { from, why, .. }) if *why != RoleReason::Started => Some(*from),
        _ => None,
    });
    let term = before_restart().find_map(|record| match &record.what {
        EventKind::Node(Event::TermRaised { from, .. }) => Some(*from),
        _ => None,
    });
    let ended = running.is_some()
        && changes
            .clone()
            .any(|record| matches!(record.what, EventKind::Stopped { .. } | EventKind::Started { .. }));
    let earlier = || {
        let before = cluster
            .journal()
            .iter()
            .rev()
            .skip_while(|record| record.id >= first);
        before
            .take(SEARCHED_RECORDS_MAX)
            .find_map(|record| match &record.what {
                EventKind::Node(Event::RoleChanged { to, term, .. }) if record.node == Some(node) => {
                    Some((*to, *term))
                }
                _ => None,
            })
    };
    let found = if ended && (role.is_none() || term.is_none()) {
        Some(earlier().unwrap_or((Role::Follower, Term(0))))
    } else {
        None
    };
    Some(NodeState {
        running: running.unwrap_or(view.running),
        role: role.or(found.map(|(role, _)| role)).unwrap_or(view.status.role),
        term: term.or(found.map(|(_, term)| term)).unwrap_or(view.status.term),
    })
}
