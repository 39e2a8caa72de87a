//! The decision, such as a vote or a commit, that the sentence of a stop is about.

use crate::condition::cause::{Because, EventPattern};
use crate::condition::{Condition, ConditionPart};
use crate::guide::{Guide, Progress};
use crate::node_ref::NodeNames;
use raft_sim::raft::DropReason;
use raft_sim::{Cluster, Event, EventId, EventKind, MessageKind, NodeId, Record, Role, Run};

/// How a stop chooses its step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum StepChoice {
    #[default]
    None,
    /// The latest decision in the stop that this condition waits for.
    Awaited(Condition),
    /// The event of a `step` line. It may lie in an earlier stop.
    Named(EventPattern),
    NamedWithCause(Because),
}

/// What a node has decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    /// Its record in the journal.
    pub event: EventId,
    /// The node that has decided.
    pub node: NodeId,
    /// `None` if a `step` line names an event of another kind.
    pub kind: Option<DecisionKind>,
}

/// If a step has several decisions, the first of this list stands for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DecisionKind {
    /// A candidate has counted enough votes.
    Wins,
    /// A node gives its vote.
    Votes,
    /// A node refuses a vote or entries.
    Refuses,
    /// A node raises its commit index.
    Commits,
    /// A follower removes entries that conflict with the leader's.
    Deletes,
    /// A leader has seen a higher term, or has lost its majority.
    StepsDown,
    /// A leader does not commit an entry of an older term, although a majority has it.
    HoldsBack,
    /// A leader sends its snapshot.
    SendsSnapshot,
    /// A leader lowers `nextIndex` after a refusal.
    Retries,
    /// A node learns of a higher term.
    AdoptsTerm,
    /// A leader raises `matchIndex`, or a candidate counts a vote.
    Counts,
    /// A message is out of date, or unwanted.
    Ignores,
}

impl DecisionKind {
    fn of(record: &Record) -> Option<Self> {
        let EventKind::Node(event) = &record.what else {
            return None;
        };
        Some(match event {
            Event::RoleChanged { to: Role::Leader, .. } => Self::Wins,
            Event::RoleChanged {
                from: Role::Leader, ..
            } => Self::StepsDown,
            Event::VoteGranted { .. } => Self::Votes,
            Event::VoteRefused { .. }
            | Event::AppendRefused { .. }
            | Event::MessageDropped {
                kind: MessageKind::AppendEntries | MessageKind::Heartbeat,
                why: DropReason::TermOver { .. },
                ..
            } => Self::Refuses,
            Event::MessageDropped { .. } => Self::Ignores,
            Event::TermRaised { by, .. } if Some(*by) != record.node => Self::AdoptsTerm,
            Event::Matched { .. } => Self::Counts,
            Event::VoteCounted { from, .. } if Some(*from) != record.node => Self::Counts,
            Event::SnapshotSent { .. } => Self::SendsSnapshot,
            Event::SteppedBack { .. } => Self::Retries,
            Event::Truncated { .. } => Self::Deletes,
            Event::Committed { .. } => Self::Commits,
            Event::CommitHeldBack { .. } => Self::HoldsBack,
            _ => return None,
        })
    }
}

impl Decision {
    fn of(record: &Record) -> Option<Self> {
        Some(Self {
            event: record.id,
            node: record.node?,
            kind: DecisionKind::of(record),
        })
    }
}

impl Guide {
    /// Returns the decision that the current sentence is about. The run need not have reached it yet.
    ///
    /// An open question or exercise has none, because that would give its answer away.
    #[must_use]
    pub fn decision(&self, run: &Run) -> Option<Decision> {
        let stop = self.stop();
        let is_open =
            self.progress() != Progress::Done && (stop.predict.is_some() || stop.exercise.is_some());
        if is_open || stop.step == StepChoice::None {
            return None;
        }
        let mut ahead = run.clone();
        let names = self.names();
        self.clone().skip(&mut ahead).ok()?;
        ahead.recollect();
        let cluster = ahead.cluster();
        let mut latest_first = cluster.journal().iter().rev();
        match &stop.step {
            StepChoice::None => None,
            StepChoice::Named(event) => {
                Decision::of(latest_first.find(|record| event.matches(record, cluster, &names))?)
            }
            StepChoice::NamedWithCause(because) => {
                Decision::of(latest_first.find(|record| because.explains(record, cluster, &names))?)
            }
            StepChoice::Awaited(condition) => {
                if let [ConditionPart::Event(event), ..] = condition.parts[..] {
                    return of_step_with(EventId(event), ahead.clone());
                }
                let first = self.first_event()?;
                let own = latest_first.take_while(|record| record.id >= first);
                let awaited = own.filter(|record| waits_for(condition, record, cluster, &names));
                awaited
                    .filter_map(Decision::of)
                    .find(|decision| decision.kind.is_some())
            }
        }
    }
}

fn waits_for(condition: &Condition, record: &Record, cluster: &Cluster, names: &NodeNames) -> bool {
    condition.parts.iter().any(|part| match part {
        ConditionPart::Happened { who, what, .. } => {
            let who = who.clone();
            let what = *what;
            EventPattern { who, what }.matches(record, cluster, names)
        }
        ConditionPart::Because(because) => because.explains(record, cluster, names),
        _ => false,
    })
}

/// Returns the main decision of the step to which an event belongs.
fn of_step_with(event: EventId, mut run: Run) -> Option<Decision> {
    (run.seek_event(event) && run.step_back()).then_some(())?;
    let first = run.cluster().journal().end();
    run.step_event();
    let decisions = run.cluster().journal().since(first).filter_map(Decision::of);
    (decisions.filter(|decision| decision.kind.is_some())).min_by_key(|decision| decision.kind)
}
