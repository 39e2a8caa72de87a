//! What the user has selected, points at, or asks about.

pub mod cause;
pub(crate) mod messages;

use crate::selection::cause::{Cause, DiagramViewport, HoverTarget};
use raft_narration::story::step::Step;
use raft_narration::story::why::Why;
use raft_sim::{Cluster, Direction, EventId, Index, Journal, MessageId, NodeId, Place, Run, Stamp};
use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    Node(NodeId),
    /// The node with the lower id comes first.
    Link(NodeId, NodeId),
    Client,
    Message(MessageId),
    Entry(NodeId, Index),
}

impl Selection {
    pub const fn node(self) -> Option<NodeId> {
        match self {
            Self::Node(node) => Some(node),
            _ => None,
        }
    }
}

#[derive(Debug, Default)]
pub struct Selected {
    selection: Option<Selection>,
    cause: Cause,
    /// The step in sight, and where the run is while it stays so.
    step: Option<(Rc<Step>, Place, Stamp)>,
}

impl Selected {
    /// Forgets what the run no longer has.
    pub(crate) fn follow(&mut self, cluster: &Cluster, is_new_run: bool) {
        if is_new_run {
            self.cause = Cause::default();
            self.selection.take_if(|selection| match *selection {
                Selection::Node(node) | Selection::Link(_, node) => node.0 > cluster.nodes(),
                Selection::Message(_) | Selection::Entry(..) => true,
                Selection::Client => false,
            });
        }
        self.cause.follow(cluster.journal());
    }

    /// Forgets the step once the run has left it.
    pub(crate) fn follow_step(&mut self, run: &Run, has_left: bool) {
        (self.step)
            .take_if(|(_, place, stamp)| has_left || (*place, *stamp) != (run.place(), run.position()));
    }

    pub(crate) fn show_step(&mut self, step: Step, run: &Run) {
        self.step = Some((Rc::new(step), run.place(), run.position()));
    }

    pub fn step(&self) -> Option<&Rc<Step>> {
        self.step.as_ref().map(|(step, ..)| step)
    }

    pub const fn selection(&self) -> Option<Selection> {
        self.selection
    }

    pub(crate) const fn select(&mut self, selection: Option<Selection>) {
        self.selection = selection;
    }

    pub(crate) fn point(&mut self, hovered: Option<HoverTarget>, journal: &Journal) -> bool {
        self.cause.point(hovered, journal)
    }

    pub(crate) fn pick(&mut self, event: Option<EventId>, effects: bool, journal: &Journal) {
        self.cause.pick(event, effects, journal);
    }

    pub(crate) fn explain(&mut self, why: Why) {
        self.cause.why = Some(Rc::new(why));
    }

    /// Returns the highlights, the picked event and the explanation, which all views of the page share.
    pub const fn cause(&self) -> &Cause {
        &self.cause
    }

    /// Returns the index of the previous or the next step of the explanation, or `None` if there is none.
    pub fn why_step(&self, direction: Direction) -> Option<usize> {
        let why = self.cause.why.as_deref()?;
        let last = why.steps.len().checked_sub(1)?;
        let at = why.at.unwrap_or(last);
        match direction {
            Direction::Back => at.checked_sub(1),
            Direction::Forth => (at < last).then_some(at + 1),
        }
    }

    pub fn forget_why(&mut self) {
        self.cause.why = None;
    }

    pub fn look(&mut self, look: DiagramViewport) {
        self.cause.look = look;
    }
}
