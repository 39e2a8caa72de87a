//! Answers to the question "why?": the causes of an event as steps, the event that led to a state, or the
//! conditions that are still missing, for example for a commit. The answers come from the journal and the
//! state of the nodes, without running the nodes again.

#[cfg(test)]
mod tests;
pub mod texts;

use crate::format::with_capital;
use crate::i18n::{self, Text};
use crate::story::causes::{outage, past};
use crate::story::deviates;
use crate::story::entry::{is_committed_elsewhere, state};
use crate::story::safe::texts::{COMMITS_ARE_UNKNOWN, why_safe};
use crate::story::silence::texts::entry_lags;
use crate::story::silence::{lag, silent};
use crate::topology::stale_leader::followed;
use raft_sim::raft::quorum::majority;
use raft_sim::raft::{Configuration, RoleReason};
use raft_sim::story::{Importance, describe_from, slow_write, stepping_down};
use raft_sim::{
    Cluster, EntryView, Event, EventId, EventKind, Index, Instant, Journal, NodeId, Observed, Record, Role,
    Running, SubmissionId, SubmissionState, SubmissionView, node_name,
};

/// Maximum number of steps that are shown. Earlier ones are omitted.
const STEPS_MAX: usize = 32;

/// Subject of a question. Most questions are about a value in a node's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    Event(EventId),
    Role(NodeId),
    Term(NodeId),
    Vote(NodeId),
    Leader(NodeId),
    /// The last entry of the node's log.
    LastEntry(NodeId),
    Commit(NodeId),
    Applied(NodeId),
    /// The latest restart of the node's election timer.
    Timer(NodeId),
    /// The latest restart of the node's heartbeat timer.
    Heartbeat(NodeId),
    /// The last entry on the node's disk.
    Disk(NodeId),
    Snapshot(NodeId),
    /// The first entry that is left in the node's log after compaction.
    LogStart(NodeId),
    /// The configuration that the node uses.
    Members(NodeId),
    Entry(NodeId, Index),
    /// The answer to a client's command, or why there is none yet.
    Answer(SubmissionId),
}

impl Question {
    /// Returns the value of the attribute `data-ask` on the page.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Event(_) => "event",
            Self::Role(_) => "role",
            Self::Term(_) => "term",
            Self::Vote(_) => "vote",
            Self::Leader(_) => "leader",
            Self::LastEntry(_) => "last",
            Self::Commit(_) => "commit",
            Self::Applied(_) => "applied",
            Self::Timer(_) => "timer",
            Self::Heartbeat(_) => "heartbeat",
            Self::Disk(_) => "disk",
            Self::Snapshot(_) => "snapshot",
            Self::LogStart(_) => "base",
            Self::Members(_) => "members",
            Self::Entry(..) => "entry",
            Self::Answer(_) => "answer",
        }
    }

    pub const fn node(self) -> Option<NodeId> {
        match self {
            Self::Event(_) | Self::Answer(_) => None,
            Self::Role(node)
            | Self::Term(node)
            | Self::Vote(node)
            | Self::Leader(node)
            | Self::LastEntry(node)
            | Self::Commit(node)
            | Self::Applied(node)
            | Self::Timer(node)
            | Self::Heartbeat(node)
            | Self::Disk(node)
            | Self::Snapshot(node)
            | Self::LogStart(node)
            | Self::Members(node)
            | Self::Entry(node, _) => Some(node),
        }
    }
}

/// Explanation of an event or a state.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Why {
    /// The explained fact, such as "B commits entry 6".
    pub title: String,
    /// The rule that explains the fact, in one sentence.
    pub rule: String,
    /// Sentences with the numbers that the rule compares, or with the conditions that are still missing.
    pub numbers: Vec<String>,
    /// Section of the paper that defines the rule.
    pub section: Option<&'static str>,
    /// Steps from the first cause to the event.
    pub steps: Vec<Step>,
    /// `true` if earlier steps are omitted.
    pub more: bool,
    /// Index of the selected step.
    pub at: Option<usize>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    pub event: EventId,
    pub at: Instant,
    /// What happened, such as "B starts an election".
    pub title: String,
    /// The reason for the step, including numbers. Can be empty.
    pub why: String,
    /// The number of messages sent since the previous step. Counts only messages that led to the explained
    /// event.
    pub messages: u32,
    /// The number of disk writes completed since the previous step. Counts only writes that led to the
    /// explained event.
    pub writes: u32,
}

impl Why {
    pub fn of(cluster: &Cluster, question: Question) -> Self {
        let journal = cluster.journal();
        let mut numbers = missing(cluster, question);
        let found = match question {
            Question::Event(event) => journal.get(event),
            question => last_change(cluster, question),
        };
        let Some(record) = found else {
            let forgotten = journal.start() > EventId(0);
            let text = if forgotten {
                texts::TOO_LONG_AGO
            } else {
                texts::FROM_THE_START
            };
            numbers.push(text.now().to_owned());
            return Self {
                title: texts::asked(question),
                numbers,
                ..Self::default()
            };
        };
        let description = describe_from(journal, record, i18n::language());
        numbers.extend(description.why.as_deref().map(with_capital));
        let (steps, more) = chain(journal, record);
        let rule = rule(cluster, &record.what, question);
        Self {
            title: with_capital(&description.title()),
            rule: match deviates(cluster) && !rule.is_empty() && !matches!(record.what, EventKind::Broken(_))
            {
                true => texts::by_the_paper(rule),
                false => rule.to_owned(),
            },
            numbers,
            section: description.section.or(section(&record.what, question)),
            steps,
            more,
            at: None,
        }
    }
}

/// Returns the rule that explains an event. For a violated invariant, returns the text of that invariant.
fn rule(cluster: &Cluster, what: &EventKind, question: Question) -> &'static str {
    match what {
        EventKind::Stopped { .. } | EventKind::Started { .. } if is_volatile(question) => {
            texts::COMMIT_INDEX_IS_VOLATILE.now()
        }
        EventKind::Node(Event::Appended {
            source: raft_sim::raft::AppendSource::TermStart,
            ..
        }) if cluster.is_figure_2_only() => texts::NO_OP_ON_DEMAND.now(),
        EventKind::Broken(violation) => i18n::invariant_description(violation.invariant()),
        EventKind::Node(Event::RoleChanged {
            to: Role::Follower,
            why,
            ..
        }) => stepping_down(*why, i18n::language()),
        what => texts::rule(what).map_or("", Text::now),
    }
}

/// Returns `true` if the question is about a value that is lost when a node stops.
const fn is_volatile(question: Question) -> bool {
    matches!(question, Question::Commit(_) | Question::Applied(_))
}

/// Returns the section of the paper that defines the rule. Used for events whose description does not cite a
/// section.
const fn section(what: &EventKind, question: Question) -> Option<&'static str> {
    Some(match what {
        EventKind::Stopped { .. } | EventKind::Started { .. } if is_volatile(question) => "figure 2",
        EventKind::TimerFired => "§5.2",
        EventKind::Flushed { .. } => "figure 2",
        EventKind::Applied { .. } => "§5.3",
        EventKind::Answered { .. } | EventKind::Superseded { .. } | EventKind::Unknown { .. } => "§8",
        _ => return None,
    })
}

/// Returns the steps that lead to an event, starting with the first cause, and `true` if earlier ones are
/// omitted.
pub fn chain(journal: &Journal, last: &Record) -> (Vec<Step>, bool) {
    let all = match last.what {
        EventKind::WritesResumed { since } => outage(journal, last, since),
        _ => past(journal, last.id),
    };
    let mut steps: Vec<Step> = Vec::new();
    let (mut messages, mut writes) = (0, 0);
    let step = |record: &Record, messages: &mut u32, writes: &mut u32| {
        let description = describe_from(journal, record, i18n::language());
        Step {
            event: record.id,
            at: record.at,
            title: with_capital(&description.title()),
            why: description.why.unwrap_or_default(),
            messages: std::mem::take(messages),
            writes: std::mem::take(writes),
        }
    };
    let records = all.iter().filter_map(|event| journal.get(*event));
    for record in records.clone() {
        match &record.what {
            // This exchange is what allows a follower to answer a read, so it is not folded away.
            EventKind::Sent(packet) if let Some(title) = texts::read_exchange(packet) => {
                let step = step(record, &mut messages, &mut writes);
                let why = String::new();
                steps.push(Step { title, why, ..step });
            }
            EventKind::Sent(_) if record.id != last.id => messages += 1,
            EventKind::Flushed { .. } if record.id != last.id && slow_write(journal, record).is_none() => {
                writes += 1;
            }
            EventKind::Flushed { .. } => steps.push(step(record, &mut messages, &mut writes)),
            _ if record.id == last.id || is_significant(record, || campaigns(records.clone(), record.id)) => {
                steps.push(step(record, &mut messages, &mut writes));
            }
            _ => {}
        }
    }
    let more = steps.len() > STEPS_MAX;
    let spare = steps.len().saturating_sub(STEPS_MAX);
    steps.drain(..spare);
    (steps, more)
}

/// Returns `true` if an event is important enough to be shown as a step.
fn is_significant(record: &Record, campaigns: impl Fn() -> bool) -> bool {
    match &record.what {
        EventKind::Sent(_)
        | EventKind::Delivered(_)
        | EventKind::Flushed { .. }
        | EventKind::Started { restarts: 0, .. }
        | EventKind::Node(Event::FollowsLeader { .. } | Event::SteppedBack { .. }) => false,
        EventKind::TimerFired => campaigns(),
        // A lost message explains why a node has not heard from another one.
        EventKind::Lost(..) => true,
        EventKind::Node(Event::RoleChanged { from, to, .. }) => from != to,
        _ => i18n::describe(record).importance > Importance::Noise,
    }
}

/// Returns `true` if the expired timer of the event `timer` started an election.
fn campaigns<'a>(mut records: impl Iterator<Item = &'a Record>, timer: EventId) -> bool {
    records.any(|record| {
        record.causes.as_slice().contains(&timer)
            && matches!(
                &record.what,
                EventKind::Node(Event::RoleChanged {
                    why: RoleReason::ElectionTimeout { .. },
                    ..
                })
            )
    })
}

/// Returns the latest event that changed what `question` asks about, such as a node's term.
fn last_change(cluster: &Cluster, question: Question) -> Option<&Record> {
    let journal = cluster.journal();
    let last = |node: NodeId, sets: &dyn Fn(&Record) -> bool| {
        journal
            .iter()
            .rev()
            .find(|record| record.node == Some(node) && sets(record))
    };
    // A crash removes all entries that are not on disk. The crash or the restart then explains which entry is
    // the last one.
    let restarted = |node: NodeId| {
        last(node, &|record| {
            matches!(
                record.what,
                EventKind::Stopped { .. } | EventKind::Started { restarts: 1.., .. }
            )
        })
    };
    let status = |node: NodeId| Observed::node(cluster, node).map(|view| view.status);
    match question {
        Question::Event(event) => journal.get(event),
        Question::Role(node) => last(node, &|record| match record.what {
            EventKind::Node(Event::RoleChanged { .. }) | EventKind::Stopped { .. } => true,
            EventKind::Paused => cluster.running(node) == Some(Running::Paused),
            _ => false,
        }),
        Question::Term(node) => last(node, &|record| {
            matches!(record.what, EventKind::Node(Event::TermRaised { .. }))
        }),
        Question::Vote(node) => last(node, &|record| match &record.what {
            EventKind::Node(Event::VoteGranted { pre, .. }) => !pre,
            // A candidate votes for itself.
            EventKind::Node(Event::RoleChanged { to, .. }) => *to == Role::Candidate,
            // A new term begins without a vote.
            EventKind::Node(Event::TermRaised { .. }) => true,
            _ => false,
        }),
        Question::Leader(node) => last(node, &|record| {
            matches!(
                &record.what,
                EventKind::Node(
                    Event::FollowsLeader { .. }
                        | Event::ForgotLeader { .. }
                        | Event::TermRaised { .. }
                        | Event::RoleChanged { .. }
                )
            )
        }),
        Question::LastEntry(node) => {
            let end = status(node)?.last;
            let changed = last(node, &|record| {
                matches!(
                    &record.what,
                    EventKind::Node(
                        Event::Appended { .. } | Event::Truncated { .. } | Event::SnapshotReceived { .. }
                    )
                )
            });
            let ends_there = changed.is_some_and(|record| match &record.what {
                EventKind::Node(Event::Appended { last, .. } | Event::SnapshotReceived { last, .. }) => {
                    *last == end
                }
                EventKind::Node(Event::Truncated { first, .. }) => first.index.previous() == end.index,
                _ => false,
            });
            changed.filter(|_| ends_there).or_else(|| restarted(node))
        }
        // A crash clears the commit index and the applied index.
        Question::Commit(node) => last(node, &|record| {
            matches!(
                record.what,
                EventKind::Node(Event::Committed { .. } | Event::SnapshotReceived { .. })
                    | EventKind::Stopped { .. }
                    | EventKind::Started { .. }
            )
        }),
        Question::Applied(node) => last(node, &|record| {
            matches!(
                record.what,
                EventKind::Applied { .. }
                    | EventKind::Installed { .. }
                    | EventKind::Stopped { .. }
                    | EventKind::Started { .. }
            )
        }),
        Question::Timer(node) => last(node, &|record| {
            matches!(record.what, EventKind::Node(Event::ElectionTimerReset { .. }))
        }),
        Question::Heartbeat(node) => last(node, &|record| {
            matches!(
                record.what,
                EventKind::TimerFired | EventKind::Node(Event::RoleChanged { to: Role::Leader, .. })
            )
        }),
        Question::Disk(node) => last(node, &|record| matches!(record.what, EventKind::Flushed { .. })),
        Question::Snapshot(node) => last(node, &|record| {
            matches!(
                record.what,
                EventKind::Node(Event::SnapshotTaken { .. } | Event::SnapshotReceived { .. })
            )
        }),
        Question::LogStart(node) => last(node, &|record| {
            matches!(
                record.what,
                EventKind::Node(Event::Compacted { .. } | Event::SnapshotReceived { .. })
            )
        }),
        Question::Members(node) => {
            let status = status(node)?;
            // If the members have never changed, skip the search, which is slow in a long run.
            if status.configuration_index == Index::ZERO && status.base.index == Index::ZERO {
                return None;
            }
            let members = status.configuration;
            last(node, &|record| match &record.what {
                EventKind::Node(
                    Event::MembershipAppended { configuration, .. }
                    | Event::MembershipReverted { configuration, .. }
                    | Event::MembershipCommitted { configuration, .. },
                ) => **configuration == members,
                EventKind::Node(Event::SnapshotReceived { .. }) => true,
                _ => false,
            })
        }
        Question::Answer(of) => journal
            .iter()
            .rev()
            .find(|record| belongs_to_submission(&record.what, of)),
        Question::Entry(node, index) => {
            let committed = last(
                node,
                &|record| matches!(&record.what, EventKind::Node(Event::Committed { from, upto, .. }) if *from < index && index <= *upto),
            );
            let leads_in =
                |term| status(node).is_some_and(|status| status.role == Role::Leader && status.term == term);
            let held = || {
                last(
                    node,
                    &|record| matches!(&record.what, EventKind::Node(Event::CommitHeldBack { entry, term }) if entry.index >= index && leads_in(*term)),
                )
            };
            let stored = || {
                last(
                    node,
                    &|record| matches!(&record.what, EventKind::Node(Event::Appended { first, last, .. }) if first.index <= index && index <= last.index),
                )
            };
            let is_committed = cluster.entry(node, index).is_some_and(|entry| entry.committed);
            if is_committed {
                committed
            } else {
                held().or_else(stored)
            }
        }
    }
}

/// Returns `true` if an event belongs to this client command.
fn belongs_to_submission(what: &EventKind, of: SubmissionId) -> bool {
    match what {
        EventKind::Asked { submission, .. }
        | EventKind::Accepted { submission, .. }
        | EventKind::SentAway { submission, .. }
        | EventKind::Answered { submission, .. }
        | EventKind::Superseded { submission, .. }
        | EventKind::Unknown { submission }
        | EventKind::PassedOn { submission, .. }
        | EventKind::ReadBegun { submission }
        | EventKind::Read { submission, .. }
        | EventKind::ReadAnswered { submission, .. }
        | EventKind::SessionExpired { submission } => *submission == of,
        _ => false,
    }
}

/// Returns what is still missing for a commit, for a client's answer or for the election of a leader.
fn missing(cluster: &Cluster, question: Question) -> Vec<String> {
    let mut sentences = Vec::new();
    match question {
        Question::Entry(node, index) => {
            if let Some(entry) = cluster.entry(node, index).filter(|entry| !entry.committed) {
                sentences.extend(uncommitted(cluster, node, &entry));
            }
        }
        Question::Answer(of) => {
            let asked = cluster.submissions().find(|submission| submission.id == of);
            let silent = asked.as_ref().and_then(|asked| silent(cluster, asked));
            sentences.extend(silent.map(|silent| with_capital(&silent)));
            if let Some(SubmissionView {
                node,
                state: SubmissionState::Waiting { entry },
                ..
            }) = asked
            {
                let log_entry = cluster.entry(node, entry.index);
                if let Some(lag) = lag(cluster, node, *entry) {
                    sentences.push(with_capital(&entry_lags(entry.index.0, node_name(node), lag)));
                } else if let Some(log_entry) = log_entry.filter(|log_entry| log_entry.id == *entry) {
                    sentences.extend(uncommitted(cluster, node, &log_entry));
                }
            }
        }
        Question::Leader(node)
            if Observed::node(cluster, node).is_some_and(|view| view.status.leader.is_none()) =>
        {
            for view in cluster
                .node_ids()
                .filter_map(|node| Observed::node(cluster, node))
            {
                let status = &view.status;
                let runs = view.running == Running::Running;
                if runs && matches!(status.role, Role::Candidate | Role::PreCandidate) {
                    sentences.extend(voter_sets(&status.configuration).map(|voters| {
                        let count = |yes: bool| {
                            let answers = status.votes.iter();
                            answers
                                .filter(|(voter, granted)| *granted == yes && voters.contains(voter))
                                .count()
                        };
                        let needed = needed(cluster, voters);
                        texts::votes_so_far(node_name(view.id), count(true), count(false), needed)
                    }));
                }
            }
            if sentences.is_empty() {
                sentences.push(texts::NOBODY_CAMPAIGNS.now().to_owned());
            }
        }
        _ => {}
    }
    sentences
}

/// Returns `None` if other rules may ask for another number than a majority.
fn needed(cluster: &Cluster, voters: &[NodeId]) -> Option<usize> {
    (!deviates(cluster)).then(|| majority(voters.len()))
}

/// Returns the groups of voters that each need a majority: two in a joint configuration (§6).
fn voter_sets(configuration: &Configuration) -> impl Iterator<Item = &[NodeId]> {
    let sets = [configuration.voters(), configuration.outgoing()];
    sets.into_iter().filter(|voters| !voters.is_empty())
}

/// Explains why an entry is not committed: the nodes that store it according to the leader, the number of
/// copies needed, and a note if the entry is from an older term (§5.4.2).
fn uncommitted(cluster: &Cluster, node: NodeId, entry: &EntryView) -> Vec<String> {
    let (index, term) = (entry.id.index, entry.id.term.0);
    let leads =
        |view: &raft_sim::NodeView| view.running != Running::Stopped && view.status.role == Role::Leader;
    let asked = Observed::node(cluster, node).filter(leads);
    let leader = asked.or_else(|| {
        cluster
            .leader()
            .and_then(|leader| Observed::node(cluster, leader))
    });
    if is_committed_elsewhere(entry)
        && let Some(view) = Observed::node(cluster, node)
    {
        return vec![with_capital(&state(entry, &view)) + "."];
    }
    if let Some(table) = cluster.given().filter(|_| cluster.now() == Instant::ZERO) {
        let safe = (table.is_safe(entry.id) && !deviates(cluster)).then(|| why_safe(table, entry.id));
        return safe.into_iter().chain([COMMITS_ARE_UNKNOWN.into()]).collect();
    }
    let Some(leader) = leader else {
        return vec![texts::no_leader_commits(followed(cluster))];
    };
    let status = &leader.status;
    // The leader counts only copies of the entry in its own log. If `node` has a different entry at this
    // index, the count says nothing about it.
    if cluster
        .entry(leader.id, index)
        .is_none_or(|own| own.id != entry.id)
    {
        return Vec::new();
    }
    let holds = |voter: &&NodeId| {
        if **voter == leader.id {
            return status.durable >= index;
        }
        let mut others = status.progress.iter();
        others.any(|progress| progress.peer == **voter && progress.matched >= index)
    };
    let counted = voter_sets(&status.configuration).map(|voters| {
        // List the leader first.
        let (own, others): (Vec<&NodeId>, Vec<&NodeId>) = voters
            .iter()
            .filter(holds)
            .partition(|voter| **voter == leader.id);
        let holders: Vec<_> = own
            .into_iter()
            .chain(others)
            .map(|voter| node_name(*voter).to_string())
            .collect();
        let needed = needed(cluster, voters);
        texts::held_by(node_name(leader.id), &holders.join(", "), holders.len(), needed)
    });
    let mut sentences: Vec<_> = counted.collect();
    if term != status.term.0 && !deviates(cluster) {
        sentences.push(texts::of_older_term(term, status.term.0));
    }
    sentences
}
