//! Story lines about other events: a leader steps down, a node takes a snapshot, the members change, an
//! invariant is violated.

mod texts;

use super::late_effect::Fault;
use super::logs::Write;
use super::network::Network;
use super::{Effect, Fact, LineContent, Repair, State};
use crate::format::with_capital;
use crate::i18n;
use crate::story::about::About;
use crate::story::texts::{leads, names, was_leader};
use raft_sim::edits::Decision;
use raft_sim::raft::{AppendSource, ChangeError, Configuration, HaltReason, Outcome, RoleReason};
use raft_sim::story::decision_matter;
use raft_sim::{Event, EventKind, Index, Instant, Invariant, Micros, NodeId, Record, Role, Term, Violation};

/// The story reports a late answer if a node answers a command at least this long after the commit.
const LATE_ANSWER_THRESHOLD: Micros = Micros::from_millis(100);

/// Long enough for a decision that is repeated at every heartbeat.
const REPETITION_WINDOW: Micros = Micros::from_millis(120);

/// An event that is neither a command, an election nor a user's action.
#[derive(Clone, Debug)]
pub(super) enum ClusterEvent {
    /// A node is leader, but its election is not in the journal.
    Leads { node: NodeId, term: Term },
    /// A leader becomes a follower.
    StepsDown {
        node: NodeId,
        term: Term,
        why: RoleReason,
        /// True if it met a node that has run through several terms without a leader.
        is_disrupted: bool,
        has_pre_votes: bool,
        /// The leader of the newer term, if there is one yet.
        successor: Option<NodeId>,
        cause: Option<Fault>,
    },
    /// A follower drops the entries that conflict with its leader's log.
    Repair {
        leader: NodeId,
        repair: Repair,
        /// The first write among the dropped entries, if the journal has named one.
        write: Option<Write>,
    },
    /// Nodes take a snapshot of the same entries.
    Snapshot {
        nodes: Vec<NodeId>,
        upto: Index,
        over: bool,
    },
    /// A leader sends its snapshot to a follower.
    SendsSnapshot {
        from: NodeId,
        to: NodeId,
        /// `Some(true)` once the follower has installed the snapshot. `Some(false)` if the leader or the
        /// follower stopped before that.
        arrived: Option<bool>,
    },
    /// The membership of the cluster changes.
    Members {
        index: Index,
        /// The voters and the learners before the change.
        before: [Vec<NodeId>; 2],
        after: Box<Configuration>,
        decided: Option<bool>,
    },
    /// A leader transfers its leadership.
    HandsOver { from: NodeId, to: NodeId, over: bool },
    /// A real node answers clients long after their commands were committed.
    AnswersLate {
        node: NodeId,
        /// The first command that it answered late.
        entry: Index,
        waited: Micros,
        over: bool,
    },
    /// An invariant is violated. Later violations of the same invariant belong to the same line.
    Broken { invariant: Invariant, first: Violation },
    /// A rewritten rule decides differently from the paper's. Its quick repetitions belong to the same line.
    Departure {
        /// The latest repetition, or `None` if the line is finished.
        at: Option<Instant>,
        node: NodeId,
        decision: Box<Decision>,
        content: Box<LineContent>,
    },
    /// Another important event, described as in the list of all events.
    Other(Box<LineContent>),
}

impl ClusterEvent {
    /// `is_safe` is `false` once an invariant is broken, after which committed entries can be dropped too.
    pub(super) fn topic_of(record: &Record, network: &Network, is_safe: bool) -> Option<Self> {
        if let EventKind::Broken(first) = &record.what {
            return Some(Self::Broken {
                invariant: first.invariant(),
                first: *first,
            });
        }
        let node = record.node?;
        let event = match &record.what {
            EventKind::Node(event) => event,
            // Only a real node stops or restarts without an action of the user.
            EventKind::Stopped { .. } if record.causes.as_slice().is_empty() => {
                let mut content = Self::describe(record);
                if let Some(term) = network.leader_term(node) {
                    (content.why, content.term) = (was_leader(term), Some(term));
                }
                return Some(Self::Other(Box::new(content)));
            }
            EventKind::Started { restarts: 1.., .. } if record.causes.as_slice().is_empty() => {
                return Some(Self::other(record));
            }
            EventKind::CommandDecided {
                outcome: Outcome::Applied(entry),
            } => {
                let waited = network.since_commit(entry.index, record.at)?;
                return (waited >= LATE_ANSWER_THRESHOLD).then_some(Self::AnswersLate {
                    node,
                    entry: entry.index,
                    waited,
                    over: false,
                });
            }
            EventKind::ChangeRefused {
                why: ChangeError::NotLeader { .. },
            } => {
                return Some(Self::Other(Box::new(LineContent {
                    why: texts::LEFT_BEFORE_CHANGE.into(),
                    ..Self::describe(record)
                })));
            }
            EventKind::CannotStart { .. }
            | EventKind::ChangeRefused { .. }
            | EventKind::SnapshotGivenUp { .. }
            | EventKind::TornWrite => {
                return Some(Self::other(record));
            }
            _ => return None,
        };
        Some(match event {
            Event::RoleChanged {
                to: Role::Leader,
                term,
                ..
            } => Self::Leads { node, term: *term },
            Event::RoleChanged {
                from: Role::Leader,
                term,
                why,
                ..
            } if *why != RoleReason::Halted => Self::StepsDown {
                node,
                term: *term,
                why: *why,
                is_disrupted: !network.deviates
                    && matches!(why, RoleReason::HigherTerm { theirs, ours, .. }
                    if theirs.0 > ours.0.saturating_add(1) && network.last_leader_term() <= *ours),
                has_pre_votes: network.has_pre_votes,
                successor: match why {
                    RoleReason::HigherTerm { theirs, .. } => network.leader_in(*theirs),
                    _ => None,
                },
                cause: (network.ended_fault.filter(|_| !network.is_election_forced)).map(|ended| ended.fault),
            },
            &Event::Truncated {
                first,
                last,
                leader,
                theirs,
            } if theirs != first.term && network.logs.was_committed(first, last) => {
                Self::Other(Box::new(LineContent {
                    subject: names(&[leader]),
                    says: texts::overwrites_committed(node),
                    why: texts::was_committed(first.index),
                    state: State::Bad,
                    ..LineContent::default()
                }))
            }
            &Event::Truncated {
                first, last, leader, ..
            } if network.deviates || network.logs.was_in_sight(node, first.index) => {
                let write = network.logs.write_among(first, last).filter(|_| is_safe);
                let repair = Repair {
                    follower: node,
                    first,
                    last,
                    named: write.map_or(first.index, |write| write.entry.index),
                };
                // Under other rules, the logs may differ before these entries, and the sender may be a former leader.
                if network.deviates {
                    return Some(Self::Other(Box::new(with_repair(repair, Self::describe(record)))));
                }
                let write = write.cloned();
                Self::Repair {
                    leader,
                    repair,
                    write,
                }
            }
            Event::Appended {
                last,
                source: AppendSource::TermStart,
                ..
            } if network.is_figure_2_only => Self::Other(Box::new(LineContent {
                subject: names(&[node]),
                says: texts::ADDS_NO_OP.into(),
                why: texts::NO_OP_WHY.into(),
                term: Some(last.term),
                about: About::entries_from(Some(last.index)),
                ..LineContent::default()
            })),
            Event::RuleDecided(decision) => Self::Departure {
                at: Some(record.at),
                node,
                decision: decision.clone(),
                content: Box::new(Self::describe(record)),
            },
            Event::SnapshotTaken { last } => Self::Snapshot {
                nodes: vec![node],
                upto: last.index,
                over: false,
            },
            Event::SnapshotSent { peer, .. } => Self::SendsSnapshot {
                from: node,
                to: *peer,
                arrived: None,
            },
            Event::MembershipAppended { index, configuration } if network.leads(node).is_some() => {
                Self::Members {
                    index: *index,
                    before: network.before().clone(),
                    after: configuration.clone(),
                    decided: None,
                }
            }
            Event::TransferBegun { to, .. } => Self::HandsOver {
                from: node,
                to: *to,
                over: false,
            },
            Event::Halted { why } if *why != HaltReason::Stopped => Self::other(record),
            Event::TransferGivenUp { .. } => Self::other(record),
            _ => return None,
        })
    }

    fn other(record: &Record) -> Self {
        Self::Other(Box::new(Self::describe(record)))
    }

    fn describe(record: &Record) -> LineContent {
        let description = i18n::describe(record);
        LineContent {
            subject: with_capital(&description.subject),
            says: description.says,
            why: description.why.map(|why| with_capital(&why)).unwrap_or_default(),
            ..LineContent::default()
        }
    }

    pub(super) const fn is_over(&self) -> bool {
        match self {
            Self::Leads { .. } | Self::StepsDown { .. } | Self::Repair { .. } | Self::Other(_) => true,
            Self::SendsSnapshot { arrived, .. } => arrived.is_some(),
            Self::Members { decided, .. } => decided.is_some(),
            Self::Departure { at, .. } => at.is_none(),
            Self::HandsOver { over, .. } | Self::Snapshot { over, .. } | Self::AnswersLate { over, .. } => {
                *over
            }
            // Later violations of the same invariant belong to this line, so it stays open.
            Self::Broken { .. } => false,
        }
    }

    pub(super) fn take(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        match (self, &record.what) {
            (Self::Broken { invariant, .. }, EventKind::Broken(again)) if again.invariant() == *invariant => {
                *taken = true;
            }
            (Self::Departure { at, .. }, _)
                if at.is_none_or(|at| record.at.since(at) > REPETITION_WINDOW) =>
            {
                *at = None;
            }
            (
                Self::Departure {
                    at, node, decision, ..
                },
                EventKind::Node(Event::RuleDecided(again)),
            ) if record.node == Some(*node) && is_repetition(decision, again) => {
                (*taken, *at) = (true, Some(record.at));
            }
            (Self::Snapshot { nodes, upto, over }, EventKind::Node(Event::SnapshotTaken { last })) => {
                if last.index == *upto {
                    *taken = true;
                    nodes.extend(record.node.filter(|node| !nodes.contains(node)));
                } else {
                    *over = true;
                }
            }
            (Self::SendsSnapshot { from, to, .. }, EventKind::Node(Event::SnapshotSent { peer, .. }))
                if Some(*from) == record.node && peer == to =>
            {
                *taken = true;
            }
            (Self::SendsSnapshot { to, arrived, .. }, EventKind::Installed { .. })
                if Some(*to) == record.node =>
            {
                *arrived = Some(true);
                return Effect::MovesToTop;
            }
            (Self::SendsSnapshot { from, to, arrived }, EventKind::Stopped { .. })
                if Some(*from) == record.node || Some(*to) == record.node =>
            {
                *arrived = Some(false);
            }
            (
                Self::Members { index, decided, .. },
                EventKind::Node(Event::MembershipCommitted { index: of, .. }),
            ) if of == index => {
                *decided = Some(true);
                return Effect::MovesToTop;
            }
            (
                Self::Members { index, decided, .. },
                EventKind::Node(Event::MembershipReverted { from, .. }),
            ) if from == index => {
                *decided = Some(false);
                return Effect::MovesToTop;
            }
            (
                Self::AnswersLate { node, over, .. },
                EventKind::CommandDecided {
                    outcome: Outcome::Applied(entry),
                },
            ) if record.node == Some(*node) => {
                let waited = network.since_commit(entry.index, record.at);
                *taken = waited.is_some_and(|waited| waited >= LATE_ANSWER_THRESHOLD);
                *over = !*taken;
            }
            (Self::HandsOver { over, .. }, EventKind::Node(Event::RoleChanged { from, to, .. }))
                if *from == Role::Leader || *to == Role::Leader =>
            {
                *over = true;
            }
            _ => {}
        }
        Effect::StaysInPlace
    }

    pub(super) fn content(&self) -> LineContent {
        let content = LineContent::default();
        match self {
            Self::Leads { node, term } => LineContent {
                subject: names(&[*node]),
                says: leads(*term, &[]),
                term: Some(*term),
                ..content
            },
            Self::Repair {
                leader,
                repair,
                write,
            } => with_repair(
                *repair,
                LineContent {
                    subject: names(&[*leader]),
                    says: texts::repairs(repair.follower),
                    why: match write {
                        Some(write) => texts::write_replaced(repair.follower, write),
                        None => texts::agree_up_to(repair.first.index.previous(), repair.follower),
                    },
                    about: About {
                        copy_term: write.as_ref().map(|write| write.entry.term),
                        ..About::default()
                    },
                    ..content
                },
            ),
            Self::StepsDown {
                node,
                term,
                why,
                is_disrupted,
                has_pre_votes,
                successor,
                cause,
            } => LineContent {
                subject: names(&[*node]),
                says: texts::STEPS_DOWN.into(),
                why: texts::steps_down(*why, *is_disrupted, *successor, *cause)
                    + if *is_disrupted && !has_pre_votes && successor.is_none() {
                        texts::PRE_VOTE_PREVENTS.now()
                    } else {
                        ""
                    },
                term: Some(*term),
                fact: successor.map(Fact::Succeeded),
                ..content
            },
            Self::Snapshot { nodes, upto, .. } => LineContent {
                subject: names(nodes),
                says: texts::takes_snapshot(nodes.len()).into(),
                why: texts::snapshot_of(*upto),
                ..content
            },
            Self::SendsSnapshot { from, to, arrived } => LineContent {
                subject: names(&[if *arrived == Some(true) { *to } else { *from }]),
                says: match arrived {
                    None => texts::sends_snapshot(*to),
                    Some(true) => texts::has_snapshot(*from),
                    Some(false) => texts::began_to_send_snapshot(*to),
                },
                why: texts::snapshot_needed(*to, arrived.is_some()),
                state: if arrived.is_some() {
                    State::Idle
                } else {
                    State::InProgress
                },
                ..content
            },
            Self::Members {
                before,
                after,
                decided,
                ..
            } => LineContent {
                subject: texts::MEMBERS.into(),
                says: texts::members_change(*decided),
                why: match decided {
                    Some(false) => texts::MEMBERS_REVERTED.into(),
                    _ => texts::members(before, after),
                },
                state: if decided.is_none() {
                    State::InProgress
                } else {
                    State::Idle
                },
                ..content
            },
            Self::HandsOver { from, to, over } => LineContent {
                subject: names(&[*from]),
                says: texts::hands_over(*to),
                why: texts::HANDS_OVER_WHY.into(),
                state: if *over { State::Idle } else { State::InProgress },
                ..content
            },
            Self::AnswersLate {
                node, entry, waited, ..
            } => LineContent {
                subject: names(&[*node]),
                says: texts::ANSWERS_LATE.into(),
                why: texts::committed_before(*entry, *waited),
                ..content
            },
            Self::Broken { invariant, first } => LineContent {
                subject: i18n::invariant_name(*invariant).to_owned(),
                says: texts::IS_BROKEN.into(),
                why: with_capital(&i18n::describe_violation(first)),
                state: State::Bad,
                ..content
            },
            Self::Departure { content, .. } | Self::Other(content) => (**content).clone(),
        }
    }
}

fn with_repair(repair: Repair, content: LineContent) -> LineContent {
    LineContent {
        fact: Some(Fact::Repaired(repair)),
        about: About {
            first_entry: Some(repair.first.index),
            followers: vec![repair.follower],
            ..content.about
        },
        ..content
    }
}

/// Returns `true` if a rule has decided the same about the same node, term or entry.
fn is_repetition(first: &Decision, again: &Decision) -> bool {
    first.rule == again.rule
        && first.result == again.result
        && decision_matter(first) == decision_matter(again)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn story_of_reverted_membership_change_mentions_replaced_entry() {
        let reverted = ClusterEvent::Members {
            index: Index(4),
            before: [[1, 2, 3].map(NodeId).to_vec(), Vec::new()],
            after: Box::new(Configuration::of([1, 2, 3, 4].map(NodeId)).unwrap()),
            decided: Some(false),
        };
        let content = reverted.content();
        assert_eq!(content.says, "have not changed");
        assert_eq!(content.why, "The entry that would have changed them was replaced");
    }
}
