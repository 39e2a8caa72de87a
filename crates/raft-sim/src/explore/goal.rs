//! Goals of a search: violated invariants and interesting situations. A run that is shrunk must still meet
//! its goal.
//!
//! A situation is recognized from a new journal record and the records before it. `search.rs` and `shrink.rs`
//! decide when to check.

use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, Record};
use crate::id::EventId;
use crate::invariants::{Invariant, Violation};
use raft::{Event, LogId, NodeId, Role, RoleReason, Term};
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// Violated invariant or interesting situation that a search looks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Goal {
    /// At least one invariant is violated, no matter which.
    AnyInvariant,
    /// This invariant is violated.
    Invariant(Invariant),
    /// Several candidates split the votes of a term, and none of them wins (§5.2).
    SplitVote,
    /// A leader is elected while another node is still leader of an earlier term (§8).
    TwoLeaders,
    /// A node removes entries from its log (§5.3).
    Rollback,
    /// A node removes an entry that a majority had stored: figure 8 (§5.4.2).
    Overwritten,
    /// A majority stores an entry from an older term, but the leader cannot commit it yet (§5.4.2).
    HeldBack,
    /// A leader that has lost contact with the majority steps down (dissertation §6.2).
    StepDown,
    /// A leader whose disk stalls steps down.
    DiskStall,
    /// A leader that was removed steps down (dissertation §4.2.2).
    Removed,
    /// A leader transfers leadership to another node (dissertation §3.10).
    HandOver,
    /// A snapshot from the leader replaces a node's state machine (§7).
    Installed,
    /// A joint configuration takes effect (§6).
    Joint,
    /// A membership change is undone because its entry is removed from the log (§6).
    ChangeUndone,
    /// A client learns that its command will never be applied.
    Superseded,
    /// A client learns that the outcome of its command is unknown.
    OutcomeUnknown,
    /// A client learns that its session has expired (dissertation §6.3).
    SessionExpired,
}

/// Error for an unknown name of a goal.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no goal \"{given}\"; the goals are {}", Goal::names())]
pub struct GoalError {
    /// The unknown name, truncated to 64 characters.
    pub given: String,
}

/// Maximum number of earlier journal records that are searched to recognize a situation.
const LOOK_BACK_RECORDS: usize = 8_000;

impl Goal {
    /// All goals except those for a single invariant.
    pub const SITUATIONS: [Self; 16] = [
        Self::AnyInvariant,
        Self::SplitVote,
        Self::TwoLeaders,
        Self::Rollback,
        Self::Overwritten,
        Self::HeldBack,
        Self::StepDown,
        Self::DiskStall,
        Self::Removed,
        Self::HandOver,
        Self::Installed,
        Self::Joint,
        Self::ChangeUndone,
        Self::Superseded,
        Self::OutcomeUnknown,
        Self::SessionExpired,
    ];

    /// Returns all goals: first the situations, then the invariants.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::SITUATIONS
            .into_iter()
            .chain(Invariant::ALL.into_iter().map(Self::Invariant))
    }

    /// Parses the name of a goal, for example `split-vote` or `election-safety`.
    ///
    /// # Errors
    /// Fails if no goal has this name. The error lists all names.
    pub fn parse(name: &str) -> Result<Self, GoalError> {
        Self::all()
            .find(|goal| goal.to_string() == name)
            .ok_or_else(|| GoalError {
                given: name.chars().take(64).collect(),
            })
    }

    fn names() -> String {
        Self::all()
            .map(|goal| goal.to_string())
            .collect::<Vec<_>>()
            .join(", ")
    }

    /// Describes the goal as part of a sentence, for example "a node removes entries from its log".
    #[must_use]
    pub const fn says(&self) -> &'static str {
        match self {
            Self::AnyInvariant => "an invariant is violated",
            Self::Invariant(invariant) => invariant.says(),
            Self::SplitVote => "several candidates split the votes, and none of them wins",
            Self::TwoLeaders => "a leader is elected while another node still thinks that it is the leader",
            Self::Rollback => "a node removes entries from its log",
            Self::Overwritten => "a node removes an entry that a majority had stored",
            Self::HeldBack => {
                "a majority stores an entry from an older term, but the leader cannot commit it yet"
            }
            Self::StepDown => "a leader that does not hear from a majority steps down",
            Self::DiskStall => "a leader whose disk stalls steps down",
            Self::Removed => "a leader that was removed steps down",
            Self::HandOver => "a leader transfers leadership to another node",
            Self::Installed => "a snapshot replaces a node's state",
            Self::Joint => "old and new members decide together during a change",
            Self::ChangeUndone => "a membership change is undone",
            Self::Superseded => "a client learns that its command will never be applied",
            Self::OutcomeUnknown => "a client cannot find out whether its command was applied",
            Self::SessionExpired => "a client learns that its session has expired",
        }
    }

    /// Returns `true` if the goal is a violated invariant.
    #[must_use]
    pub const fn is_invariant(&self) -> bool {
        matches!(self, Self::AnyInvariant | Self::Invariant(_))
    }

    /// Returns `true` if this violation meets the goal.
    #[must_use]
    pub(crate) fn is_met_by(&self, violation: &Violation) -> bool {
        match self {
            Self::AnyInvariant => true,
            Self::Invariant(invariant) => violation.invariant() == *invariant,
            _ => false,
        }
    }

    /// Returns the first event from `since` on that meets the goal and is still in the journal.
    ///
    /// To miss no event, call this at least once every [`Journal::KEPT_MAX`](crate::Journal::KEPT_MAX)
    /// records.
    #[must_use]
    pub fn met(&self, cluster: &Cluster, since: EventId) -> Option<EventId> {
        if self.is_invariant() {
            let mut new = cluster.violations().filter(|(event, _)| *event >= since);
            return new
                .find(|(_, violation)| self.is_met_by(violation))
                .map(|(event, _)| event);
        }
        let mut new = cluster.journal().since(since);
        new.find(|record| self.is_shown_by(cluster, record))
            .map(|record| record.id)
    }

    /// Returns `true` if [`Goal::met`] gives the same result when it is called later in the run. This is not
    /// the case for `TwoLeaders`, which depends on the roles that the nodes have at the time of the call.
    pub(super) const fn can_be_checked_later(&self) -> bool {
        !matches!(self, Self::TwoLeaders)
    }

    /// Returns `true` if an event from `since` on may have met the goal, and `false` if certainly none has.
    /// Unlike [`Goal::met`], this function need not be called directly after each event.
    pub(super) fn may_be_met(&self, cluster: &Cluster, since: EventId) -> bool {
        if self.can_be_checked_later() {
            return self.met(cluster, since).is_some();
        }
        cluster
            .journal()
            .since(since)
            .any(|record| self.may_match(record))
    }

    fn is_shown_by(&self, cluster: &Cluster, record: &Record) -> bool {
        if !self.may_match(record) {
            return false;
        }
        let node = record.node.unwrap_or_default();
        match (self, &record.what) {
            (Self::SplitVote, _) => votes_split(cluster, record, node),
            (Self::TwoLeaders, _) => cluster
                .ids()
                .any(|other| other != node && role_at(cluster, other, record) == Some(Role::Leader)),
            (Self::Overwritten, EventKind::Node(Event::Truncated { first, last, .. })) => {
                was_on_a_majority(cluster, record, *first, *last)
            }
            _ => true,
        }
    }

    /// Returns `true` if this kind of record can meet the goal.
    fn may_match(&self, record: &Record) -> bool {
        let event = match &record.what {
            EventKind::Node(event) => event,
            EventKind::Installed { .. } => return *self == Self::Installed,
            EventKind::Superseded { .. } => return *self == Self::Superseded,
            EventKind::Unknown { .. } => return *self == Self::OutcomeUnknown,
            EventKind::SessionExpired { .. } => return *self == Self::SessionExpired,
            _ => return false,
        };
        match self {
            Self::SplitVote => {
                matches!(event, Event::RoleChanged { from: Role::Candidate, to, .. } if *to != Role::Leader)
            }
            Self::TwoLeaders => matches!(event, Event::RoleChanged { to: Role::Leader, .. }),
            Self::Rollback | Self::Overwritten => matches!(event, Event::Truncated { .. }),
            Self::HeldBack => matches!(event, Event::CommitHeldBack { .. }),
            Self::StepDown => is_role_change(event, |why| matches!(why, RoleReason::NoQuorum { .. })),
            Self::DiskStall => is_role_change(event, |why| matches!(why, RoleReason::DiskStalled { .. })),
            Self::Removed => is_role_change(event, |why| matches!(why, RoleReason::Removed)),
            Self::HandOver => is_role_change(event, |why| matches!(why, RoleReason::HandedOver { .. })),
            Self::Joint => {
                matches!(event, Event::MembershipAppended { configuration, .. } if configuration.is_joint())
            }
            Self::ChangeUndone => matches!(event, Event::MembershipReverted { .. }),
            Self::AnyInvariant
            | Self::Invariant(_)
            | Self::Installed
            | Self::Superseded
            | Self::OutcomeUnknown
            | Self::SessionExpired => false,
        }
    }
}

fn is_role_change(event: &Event, why: impl Fn(&RoleReason) -> bool) -> bool {
    matches!(event, Event::RoleChanged { why: reason, .. } if why(reason))
}

/// Returns at most [`LOOK_BACK_RECORDS`] journal records before `record`, newest first.
fn records_before<'a>(cluster: &'a Cluster, record: &Record) -> impl Iterator<Item = &'a Record> + use<'a> {
    let id = record.id;
    let older = cluster
        .journal()
        .iter()
        .rev()
        .skip_while(move |older| older.id >= id);
    older.take(LOOK_BACK_RECORDS)
}

/// Role or running state of a node, as shown by a journal record.
enum NodeState {
    HasRole(Role, Term),
    Is(Started),
}

#[derive(PartialEq)]
enum Started {
    Stopped,
    Running,
}

fn state_change(record: &Record) -> Option<(NodeId, NodeState)> {
    let state_change = match &record.what {
        EventKind::Node(Event::RoleChanged { to, term, .. }) => NodeState::HasRole(*to, *term),
        EventKind::Stopped { .. } => NodeState::Is(Started::Stopped),
        EventKind::Started { .. } => NodeState::Is(Started::Running),
        _ => return None,
    };
    Some((record.node?, state_change))
}

/// Returns the role of a node at the time of a record, or `None` if the node was stopped.
fn role_at(cluster: &Cluster, node: NodeId, record: &Record) -> Option<Role> {
    let mut later = cluster.journal().since(EventId(record.id.0 + 1));
    let next = later.find(|later| later.node == Some(node) && state_change(later).is_some());
    match next.map(|next| &next.what) {
        Some(EventKind::Node(Event::RoleChanged { from, .. })) => return Some(*from),
        Some(EventKind::Started { .. }) => return None,
        Some(_) => {}
        None => return cluster.role(node),
    }
    let own = records_before(cluster, record).filter(|older| older.node == Some(node));
    own.filter_map(state_change)
        .find_map(|(_, state_change)| match state_change {
            NodeState::HasRole(role, _) => Some(role),
            NodeState::Is(Started::Running) => Some(Role::Follower),
            NodeState::Is(Started::Stopped) => None,
        })
}

/// Returns `true` if a split vote ends with this record: the node is the last of several candidates in its
/// term to give up, and the term has no leader.
fn votes_split(cluster: &Cluster, record: &Record, node: NodeId) -> bool {
    let own = records_before(cluster, record).filter(|older| older.node == Some(node));
    let last = own.filter_map(state_change).next();
    let Some((_, NodeState::HasRole(Role::Candidate, term))) = last else {
        return false;
    };
    // `BTreeSet::from` would add a sort to the page.
    let mut candidates = BTreeSet::new();
    candidates.insert(node);
    let mut seen = candidates.clone();
    for (other, state_change) in records_before(cluster, record).filter_map(state_change) {
        let latest = seen.insert(other);
        match state_change {
            NodeState::HasRole(Role::Leader, led) if led == term => return false,
            // Another candidate still asks for votes.
            NodeState::HasRole(Role::Candidate, asked) if asked == term && latest => return false,
            NodeState::HasRole(Role::Candidate, asked) if asked == term => {
                candidates.insert(other);
            }
            NodeState::HasRole(..) | NodeState::Is(_) => {}
        }
    }
    candidates.len() > 1
}

/// Returns `true` if a majority had stored one of the removed entries, according to an earlier
/// `CommitHeldBack` event of a leader.
fn was_on_a_majority(cluster: &Cluster, record: &Record, first: LogId, last: LogId) -> bool {
    records_before(cluster, record).any(|older| match &older.what {
        EventKind::Node(Event::CommitHeldBack { entry, .. }) => {
            (first.index..=last.index).contains(&entry.index)
                && (first.term..=last.term).contains(&entry.term)
        }
        _ => false,
    })
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Invariant(invariant) => {
                return f.write_str(&invariant.name().to_ascii_lowercase().replace(' ', "-"));
            }
            Self::AnyInvariant => "any-law",
            Self::SplitVote => "split-vote",
            Self::TwoLeaders => "two-leaders",
            Self::Rollback => "rollback",
            Self::Overwritten => "overwritten",
            Self::HeldBack => "held-back",
            Self::StepDown => "step-down",
            Self::DiskStall => "disk-stall",
            Self::Removed => "removed",
            Self::HandOver => "hand-over",
            Self::Installed => "snapshot-installed",
            Self::Joint => "joint",
            Self::ChangeUndone => "change-undone",
            Self::Superseded => "superseded",
            Self::OutcomeUnknown => "outcome-unknown",
            Self::SessionExpired => "session-expired",
        })
    }
}

impl FromStr for Goal {
    type Err = GoalError;

    fn from_str(name: &str) -> Result<Self, GoalError> {
        Self::parse(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn goal_names_are_unique_and_can_be_parsed() {
        let names: BTreeSet<_> = Goal::all().map(|goal| goal.to_string()).collect();
        assert_eq!(names.len(), Goal::all().count());
        for goal in Goal::all() {
            assert_eq!(Goal::parse(&goal.to_string()), Ok(goal));
            assert!(!goal.says().is_empty());
        }
        assert!(names.contains("leader-append-only"), "{names:?}");
    }

    #[test]
    fn error_for_unknown_goal_lists_all_goals() {
        let error = Goal::parse("chaos").unwrap_err().to_string();
        assert!(
            error.contains("\"chaos\"") && error.contains("split-vote"),
            "{error}"
        );
    }
}
