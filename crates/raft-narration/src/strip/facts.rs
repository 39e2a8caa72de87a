//! The things that a strip tells, before they are grouped into panels.

use super::logs::held;
use super::texts::{self, Words};
use raft_sim::edits::{Decision, Harm};
use raft_sim::{Action, Cluster, EntryText, EntryView, EventId, Index, NodeId, Term};

/// What to look for.
pub(super) struct Focus<'a> {
    pub(super) harm: &'a Harm,
    /// The index of the harm, and the contents that it is about.
    pub(super) entries: (Index, Vec<EntryText>),
    pub(super) turn: Option<Turn>,
    /// `true` in the replay with the paper's rules.
    pub(super) is_by_paper: bool,
    /// The scan ends with this event.
    pub(super) last: EventId,
}

/// The decision that gets the frame.
pub(super) struct Turn {
    /// The number of events that the cluster has handled by then.
    pub(super) events: u64,
    /// `None` for the paper's rules, whose decisions are no events.
    pub(super) event: Option<EventId>,
    pub(super) node: NodeId,
    pub(super) decision: Decision,
    pub(super) frame: &'static str,
    pub(super) remark: String,
}

impl<'a> Focus<'a> {
    pub(super) fn on(harm: &'a Harm, last: EventId) -> Self {
        let entries = match harm {
            Harm::LostWrite { command, entry, .. } => {
                (entry.index, vec![EntryText::Command(command.clone())])
            }
            Harm::DifferentEntries { index, applied } => {
                (*index, vec![applied[0].1.clone(), applied[1].1.clone()])
            }
            _ => (Index::ZERO, Vec::new()),
        };
        Self {
            harm,
            entries,
            turn: None,
            is_by_paper: false,
            last,
        }
    }

    pub(super) fn follows(&self, entry: &EntryView) -> bool {
        entry.id.index == self.entries.0 && self.entries.1.contains(&entry.text)
    }

    /// The term whose votes are followed.
    pub(super) const fn election(&self) -> Option<Term> {
        match self.harm {
            Harm::TwoLeaders { term, .. } => Some(*term),
            _ => None,
        }
    }

    pub(super) fn entry_of(&self, cluster: &Cluster, node: NodeId) -> Option<EntryView> {
        held(cluster, node, self.entries.0.0).filter(|entry| self.follows(entry))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Fault,
    /// An action that ends a fault, or gets the cluster going in another way.
    Repair,
    Election,
    Win(Term),
    Log,
    /// A followed entry leaves a log.
    Loss,
}

impl Kind {
    pub(super) const fn is_action(self) -> bool {
        matches!(self, Self::Fault | Self::Repair)
    }
}

#[derive(Clone, Debug)]
pub(super) struct Fact {
    /// The last event of the step in which it has happened.
    pub(super) step: EventId,
    pub(super) kind: Kind,
    pub(super) words: Words,
    /// Sentences, each with a space after it.
    pub(super) note: String,
    /// `true` if it needs a panel of its own.
    pub(super) is_decisive: bool,
    pub(super) frame: Option<&'static str>,
    /// The sender and the receiver of the message that it is about.
    pub(super) message: Option<(NodeId, NodeId)>,
}

impl Fact {
    pub(super) const fn new(step: EventId, kind: Kind, words: Words) -> Self {
        Self {
            step,
            kind,
            words,
            note: String::new(),
            is_decisive: false,
            frame: None,
            message: None,
        }
    }
}

#[derive(Default)]
pub(super) struct Facts {
    pub(super) list: Vec<Fact>,
    /// The steps in which a log or a commit index has changed.
    pub(super) changes: Vec<EventId>,
    /// `true` if a node has confirmed a followed write.
    pub(super) is_confirmed: bool,
    /// The last event of the scan.
    pub(super) last: EventId,
    /// The sentences below the last panel.
    pub(super) ending: String,
}

/// `newest` is the last node right after the action.
pub(super) fn of_action(cluster: &Cluster, step: EventId, action: &Action, newest: NodeId) -> Option<Fact> {
    let kind = match action {
        Action::EditRule { .. }
        | Action::StartFromLogs { .. }
        | Action::StartTowardsLogs { .. }
        | Action::Figure2Only
        | Action::SetTiming { .. } => return None,
        Action::MendAll
        | Action::TimeOut { .. }
        | Action::KeepWriting { .. }
        | Action::MeasureWrites { .. }
        | Action::Restart { .. }
        | Action::Resume { .. }
        | Action::Mend { .. }
        | Action::MendBoth { .. } => Kind::Repair,
        _ => Kind::Fault,
    };
    Some(Fact::new(step, kind, texts::acted(cluster, action, newest)))
}
