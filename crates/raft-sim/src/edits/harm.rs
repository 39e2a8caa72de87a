//! Judges a run by the harm that a person can see in it. Most invariants fail earlier, some also under safe rules.

use crate::kv::Command;
use crate::{
    Action, Cluster, EntryText, Event, EventId, EventKind, Index, Instant, LogId, Micros, NodeId, Observed,
    Record, Recording, Replay, Role, Term,
};
use raft::CommitReason;

/// How long the run of a [`Harm::Stuck`] goes on without a commit, in longest election timeouts.
const STUCK_SHOWN_TIMEOUTS: u64 = 4;
/// How long it must go on like that afterwards. With the paper's rules, one election in a million takes 30.
const STUCK_PROOF_TIMEOUTS: u64 = 200;
/// Only this much of a recording is judged. A found run has a few hundred events.
pub(super) const EVENTS_MAX: u64 = 8_000;
const ANY_RUN_EVENTS_MAX: u64 = 100_000;
/// A cluster that is stuck has some ten thousand events until that is proven.
const PROOF_EVENTS_MAX: u64 = 100_000;

/// What goes wrong in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Harm {
    /// A write was confirmed to the client, and a later leader has committed a log without it.
    LostWrite {
        /// The write.
        command: Command,
        /// Its entry.
        entry: LogId,
        /// The leader that lacks it.
        leader: NodeId,
    },
    /// Two nodes have won the same term.
    TwoLeaders {
        /// The term.
        term: Term,
        /// The two, in the order in which they won.
        nodes: [NodeId; 2],
    },
    /// Two nodes, or two lives of one, have applied different things at one index.
    DifferentEntries {
        /// The index.
        index: Index,
        /// Who has applied what, in order.
        applied: [(NodeId, EntryText); 2],
    },
    /// The client keeps writing and a majority is connected, but no leader commits anything.
    Stuck {
        /// The last commit or action.
        since: Instant,
    },
}

impl Harm {
    /// Replays a recording up to its first violation of safety, whether or not a rule is edited. Returns the harm, the
    /// time at which it can be seen, and the last event up to then. Only the first 100,000 events are judged.
    #[must_use]
    pub fn of(recording: &Recording) -> Option<(Self, Instant, EventId)> {
        let (cluster, judge) = replayed(recording, ANY_RUN_EVENTS_MAX)?;
        Some((judge.harm?, cluster.now(), cluster.journal().last()?.id))
    }

    /// Returns `true` for a violation of safety, and `false` for one of liveness.
    #[must_use]
    pub const fn is_unsafe(&self) -> bool {
        !matches!(self, Self::Stuck { .. })
    }

    /// Lower for a harm that makes a better lesson.
    pub(super) const fn rank(&self) -> u8 {
        match self {
            Self::LostWrite { .. } | Self::TwoLeaders { .. } => 0,
            Self::DifferentEntries { .. } => 1,
            Self::Stuck { .. } => 2,
        }
    }
}

/// A run in which edited rules do harm.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// The run.
    pub recording: Recording,
    /// What goes wrong first.
    pub harm: Harm,
    /// The time at which the harm can be seen. The runs of the search end there.
    pub at: Instant,
    /// The last event up to that time.
    pub event: EventId,
    /// The first and the last event up to then in which an edited rule decides differently from the paper's.
    pub departures: [(EventId, Instant); 2],
}

impl Finding {
    /// Judges a recording by a replay. Returns `None` unless an edited rule makes a difference, and harm follows.
    #[must_use]
    pub fn of(recording: &Recording) -> Option<Self> {
        let (cluster, judge) = replayed(recording, EVENTS_MAX)?;
        let departures = [judge.first_departure?, judge.last_departure?];
        let (harm, at) = if let Some(harm) = judge.harm.clone() {
            (harm, cluster.now())
        } else {
            let since = judge.progress_at;
            is_stuck(recording, &cluster, judge).then_some(())?;
            (Harm::Stuck { since }, stuck_shown_until(&cluster, since))
        };
        let event = cluster.journal().iter().rfind(|record| record.at <= at)?.id;
        Some(Self {
            recording: recording.clone(),
            harm,
            at,
            event,
            departures,
        })
    }

    /// The number of actions, apart from the edits themselves.
    #[must_use]
    pub fn actions(&self) -> usize {
        self.recording
            .actions
            .iter()
            .filter(|stamped| !is_edit(&stamped.action))
            .count()
    }
}

const fn is_edit(action: &Action) -> bool {
    matches!(action, Action::EditRule { .. })
}

/// Plays up to the end or to the first violation of safety.
fn replayed(recording: &Recording, events_max: u64) -> Option<(Cluster, Judge)> {
    let (mut replay, mut judge) = (Replay::of(recording, |_| {}).ok()?, Judge::default());
    while judge.harm.is_none() && replay.step() {
        (replay.cluster().events() <= events_max).then_some(())?;
        judge.follow(replay.cluster());
    }
    Some((replay.cluster().clone(), judge))
}

fn is_stuck(recording: &Recording, cluster: &Cluster, judge: Judge) -> bool {
    let has_waited = cluster.now() >= stuck_shown_until(cluster, judge.progress_at);
    let mut by_paper = recording.clone();
    by_paper.actions.retain(|stamped| !is_edit(&stamped.action));
    has_waited
        && cluster.is_writing()
        && cluster.has_connected_majority()
        && !commits_again(cluster.clone(), judge)
        && replayed(&by_paper, EVENTS_MAX).is_some_and(|(cluster, judge)| commits_again(cluster, judge))
}

fn commits_again(mut cluster: Cluster, mut judge: Judge) -> bool {
    let (commits, until) = (
        judge.commits,
        cluster.now().plus(timeouts(&cluster, STUCK_PROOF_TIMEOUTS)),
    );
    while judge.commits == commits
        && cluster.now() < until
        && cluster.events() < PROOF_EVENTS_MAX
        && cluster.step()
    {
        judge.follow(&cluster);
    }
    judge.commits > commits
}

pub(super) fn stuck_shown_until(cluster: &Cluster, since: Instant) -> Instant {
    since.plus(timeouts(cluster, STUCK_SHOWN_TIMEOUTS))
}

pub(super) const fn timeouts(cluster: &Cluster, count: u64) -> Micros {
    Micros(cluster.settings().election_timeout_max.0 * count)
}

/// Follows the journal of a cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Judge {
    next: EventId,
    /// For each index from 1, the first node that has applied an entry there, and that entry.
    applied: Vec<(NodeId, LogId, EntryText)>,
    confirmed: Vec<LogId>,
    winners: Vec<(Term, NodeId)>,
    /// The first violation of safety.
    pub(super) harm: Option<Harm>,
    /// The number of times that a leader has committed.
    pub(super) commits: u64,
    /// The time of the last such commit, or of the last action.
    pub(super) progress_at: Instant,
    first_departure: Option<(EventId, Instant)>,
    pub(super) last_departure: Option<(EventId, Instant)>,
}

impl Judge {
    /// Must be called after each event and each action.
    pub(super) fn follow(&mut self, cluster: &Cluster) {
        for record in cluster.journal().since(self.next) {
            let harm = self.take(cluster, record);
            self.harm = self.harm.take().or(harm);
        }
        self.next = cluster.journal().end();
    }

    fn take(&mut self, cluster: &Cluster, record: &Record) -> Option<Harm> {
        match &record.what {
            EventKind::Node(Event::RoleChanged {
                to: Role::Leader,
                term,
                ..
            }) => {
                let (term, second) = (*term, record.node?);
                self.winners.push((term, second));
                let (_, first) = self.winners.iter().find(|(won, _)| *won == term)?;
                let nodes = [*first, second];
                return (*first != second).then_some(Harm::TwoLeaders { term, nodes });
            }
            EventKind::Applied { first, upto } => {
                let node = record.node?;
                return (first.0..=upto.0).find_map(|index| self.compare(cluster, node, Index(index)));
            }
            EventKind::Answered { entry, .. } => self.confirmed.push(*entry),
            EventKind::Acted(_) => self.progress_at = record.at,
            EventKind::Node(Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            }) => (self.commits, self.progress_at) = (self.commits + 1, record.at),
            EventKind::Node(Event::RuleDecided(_)) => {
                self.last_departure = Some((record.id, record.at));
                self.first_departure = self.first_departure.or(self.last_departure);
            }
            _ => {}
        }
        None
    }

    fn compare(&mut self, cluster: &Cluster, node: NodeId, index: Index) -> Option<Harm> {
        let (entry, position) = (cluster.entry(node, index)?, usize::try_from(index.0 - 1).ok()?);
        if position == self.applied.len() {
            self.applied.push((node, entry.id, entry.text));
            return None;
        }
        let (first_node, first, text) = self.applied.get(position).filter(|(_, id, _)| *id != entry.id)?;
        // Two no-ops, or two copies of a retried write, leave the same state.
        let different = (*text != entry.text).then(|| Harm::DifferentEntries {
            index,
            applied: [(*first_node, text.clone()), (node, entry.text)],
        });
        self.lost_write(cluster, *first).or(different)
    }

    /// Returns a confirmed write that is lost because the leader has committed something else in place of `replaced`.
    fn lost_write(&self, cluster: &Cluster, replaced: LogId) -> Option<Harm> {
        let leader = cluster.leader()?;
        let core = cluster.core(leader)?;
        let lacks = |entry: LogId| core.log().term_at(entry.index) != Some(entry.term);
        (core.commit_index() >= replaced.index && lacks(replaced)).then_some(())?;
        let log = || (1..=core.log().last().index.0).filter_map(|index| cluster.entry(leader, Index(index)));
        self.applied.iter().find_map(|(_, entry, text)| {
            let EntryText::Command(command) = text else {
                return None;
            };
            let is_lost = self.confirmed.contains(entry)
                && entry.term < core.term()
                && entry.index > core.log().base().index
                && log().all(|kept| kept.text != *text);
            is_lost.then(|| Harm::LostWrite {
                command: command.clone(),
                entry: *entry,
                leader,
            })
        })
    }
}
