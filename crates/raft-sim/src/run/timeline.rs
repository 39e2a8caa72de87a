//! Timeline of a run: its terms, leaders, actions and violations, and places to jump to.

use super::recording::Stamped;
use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, Record};
use crate::id::EventId;
use crate::invariants::Violation;
use raft::{CommitReason, Event, Instant, NodeId, Role, Term};

/// When a timeline has more commits than this, every second one is dropped.
const COMMITS_MAX: usize = 2_048;

/// The timeline of a whole run, including everything after the current place.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Timeline {
    /// Terms in ascending order, each with the time at which the first node reached it.
    pub terms: Vec<(Instant, Term)>,
    /// Leaders, with the time during which they were leader.
    pub reigns: Vec<Reign>,
    /// Actions and their times.
    pub actions: Vec<Stamped>,
    /// Violations of invariants and their times.
    pub broken: Vec<(Instant, EventId, Violation)>,
    /// Places where elections began or leaders were elected.
    pub elections: Vec<Milestone>,
    /// Places where leaders committed entries. A long run stores only every nth one.
    pub commits: Vec<Milestone>,
    /// Places of the violations in `broken`.
    pub breaches: Vec<Milestone>,
    /// Sampling rate of `commits`.
    pub stride: Stride,
}

/// Sampling rate of commits in a long run: one of every `one_in` commits is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stride {
    pub(crate) one_in: u64,
    seen: u64,
}

impl Default for Stride {
    fn default() -> Self {
        Self { one_in: 1, seen: 0 }
    }
}

/// A place in a run, defined by the number of events and actions before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The number of events handled since the start of the run.
    pub events: u64,
    /// The number of actions performed since the start of the run.
    pub actions: usize,
}

/// A place to jump to, just after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Milestone {
    /// The simulated time of the event.
    pub at: Instant,
    /// The place just after the event.
    pub place: Place,
}

/// The time during which a node was leader of a term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reign {
    /// The node that was leader.
    pub leader: NodeId,
    /// The term in which the node was elected.
    pub term: Term,
    /// When the node became leader.
    pub from: Instant,
    /// When the node stopped being leader, or when its state became unknown: see
    /// [`Cluster::is_unobserved`]. `None` if it is still leader at the end of the run.
    pub to: Option<Instant>,
}

/// A kind of event to jump to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum JumpTo {
    /// An election begins, or a leader is elected.
    Election,
    /// A leader commits an entry.
    Commit,
    /// An action is performed.
    Action,
    /// An invariant is violated.
    Broken,
    /// A message is delivered.
    Message,
}

/// A direction in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// To earlier events.
    Back,
    /// To later events.
    Forth,
}

impl JumpTo {
    /// Returns `true` if a record is an event of this kind.
    #[must_use]
    pub fn matches(self, record: &Record) -> bool {
        match (self, &record.what) {
            (Self::Election, EventKind::Node(Event::RoleChanged { from, to, .. })) => match to {
                Role::Leader | Role::PreCandidate => true,
                Role::Candidate => *from != Role::PreCandidate,
                Role::Follower => false,
            },
            (Self::Commit, EventKind::Node(Event::Committed { why, .. })) => {
                !matches!(why, CommitReason::LeaderSaid { .. })
            }
            (Self::Action, EventKind::Acted(_))
            | (Self::Broken, EventKind::Broken(_))
            | (Self::Message, EventKind::Delivered(_)) => true,
            _ => false,
        }
    }
}

impl Timeline {
    /// Adds what has happened in a cluster since the previous place. `place` is its current place, which must
    /// not be in the timeline yet. `since` is the first journal record after the previous place.
    pub(crate) fn update_from(&mut self, cluster: &Cluster, place: Place, since: EventId) {
        let at = cluster.stamp().at;
        for node in cluster.ids() {
            let leads = cluster
                .core(node)
                .filter(|core| core.role() == Role::Leader && !cluster.is_unobserved(node))
                .map(raft::Node::term);
            let open = self
                .reigns
                .iter_mut()
                .rev()
                .take(REIGN_LOOK_BACK)
                .find(|reign| reign.leader == node && reign.to.is_none());
            match (open, leads) {
                (Some(reign), Some(term)) if reign.term == term => {}
                (Some(reign), leads) => {
                    reign.to = Some(at);
                    if let Some(term) = leads {
                        self.reigns.push(Reign {
                            leader: node,
                            term,
                            from: at,
                            to: None,
                        });
                    }
                }
                (None, Some(term)) => self.reigns.push(Reign {
                    leader: node,
                    term,
                    from: at,
                    to: None,
                }),
                (None, None) => {}
            }
            let term = cluster.core(node).map_or(Term::ZERO, raft::Node::term);
            if term > self.terms.last().map_or(Term::ZERO, |(_, term)| *term) {
                self.terms.push((at, term));
            }
        }
        let mark = Milestone { at, place };
        for (event, violation) in cluster.violations().skip(self.broken.len()) {
            self.broken.push((at, event, *violation));
            self.breaches.push(mark);
        }
        let happened = |what: JumpTo| {
            let mut records = cluster.journal().since(since);
            records.any(|record| what.matches(record))
        };
        if happened(JumpTo::Election) {
            self.elections.push(mark);
        }
        if happened(JumpTo::Commit) {
            self.commit(mark);
        }
    }

    fn commit(&mut self, mark: Milestone) {
        self.stride.seen += 1;
        if !self.stride.seen.is_multiple_of(self.stride.one_in) {
            return;
        }
        self.commits.push(mark);
        if self.commits.len() > COMMITS_MAX {
            self.stride.one_in *= 2;
            let mut keep = true;
            self.commits.retain(|_| {
                keep = !keep;
                keep
            });
        }
    }

    /// Discards everything after `place`, which is at the time `at`. `broken` is the number of violations to
    /// keep.
    pub(crate) fn forget_after(&mut self, place: Place, at: Instant, broken: usize) {
        self.actions.truncate(place.actions);
        self.terms.retain(|(from, _)| *from <= at);
        self.broken.truncate(broken);
        self.breaches.truncate(broken);
        self.elections.retain(|mark| mark.place <= place);
        self.commits.retain(|mark| mark.place <= place);
        self.reigns.retain(|reign| reign.from <= at);
        for reign in &mut self.reigns {
            reign.to = reign.to.filter(|to| *to <= at);
        }
    }

    /// All places of a kind of event, or `None` if the timeline does not have all of them.
    pub(crate) fn marks(&self, of: JumpTo) -> Option<&[Milestone]> {
        match of {
            JumpTo::Election => Some(&self.elections),
            JumpTo::Broken => Some(&self.breaches),
            JumpTo::Commit if self.stride.one_in == 1 => Some(&self.commits),
            JumpTo::Commit | JumpTo::Action | JumpTo::Message => None,
        }
    }
}

/// Number of latest `reigns` in which `update_from` searches for a node's unfinished reign.
const REIGN_LOOK_BACK: usize = 256;
