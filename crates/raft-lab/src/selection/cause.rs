//! Highlighting shared by all views of the page: the element under the pointer, the elements related to it,
//! and the event picked in the space-time diagram.

#[cfg(test)]
mod tests;

use raft_narration::story::causes::{self, past};
use raft_narration::story::why::Why;
use raft_sim::raft::AppendSource;
use raft_sim::{Event, EventId, EventKind, Index, Journal, MessageId, NodeId};
use std::collections::BTreeSet;
use std::rc::Rc;

/// Maximum number of log entries highlighted for one event.
const HIGHLIGHTED_ENTRIES_MAX: usize = 64;

/// An element under the pointer or with the keyboard focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HoverTarget {
    /// A line of the feed, a dot of the diagram, or a step of an explanation.
    Event(EventId),
    /// A message on the stage or in the diagram.
    Message(MessageId),
    Node(NodeId),
    Entry(NodeId, Index),
}

/// Elements that are highlighted in all views.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Highlights {
    pub events: BTreeSet<EventId>,
    pub nodes: BTreeSet<NodeId>,
    pub messages: BTreeSet<MessageId>,
    pub entries: BTreeSet<(NodeId, Index)>,
}

/// The picked event, with its causes or its effects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PickedEvent {
    pub event: EventId,
    /// `true` if `events` contains the effects, `false` if it contains the causes.
    pub effects: bool,
    /// The picked event, and its causes or effects.
    pub events: Rc<BTreeSet<EventId>>,
}

/// The highlights, the picked event and the explanation, which all views of the page share.
#[derive(Debug, Default)]
pub struct Cause {
    /// The visible part of the space-time diagram.
    pub look: DiagramViewport,
    hovered: Option<HoverTarget>,
    highlights: Highlights,
    picked: Option<PickedEvent>,
    /// The explanation on the page, if one is open.
    pub why: Option<Rc<Why>>,
}

impl Cause {
    pub const fn highlights(&self) -> &Highlights {
        &self.highlights
    }

    pub const fn picked(&self) -> Option<&PickedEvent> {
        self.picked.as_ref()
    }

    /// Highlights this element and everything related to it, or nothing for `None`. Returns `true` if the
    /// highlights change.
    pub fn point(&mut self, hovered: Option<HoverTarget>, journal: &Journal) -> bool {
        if self.hovered == hovered {
            return false;
        }
        self.hovered = hovered;
        let highlights = hovered
            .map(|hovered| Highlights::of(hovered, journal))
            .unwrap_or_default();
        let changes = self.highlights != highlights;
        self.highlights = highlights;
        changes
    }

    /// Picks an event, with its causes or its effects. `None` clears the picked event.
    pub fn pick(&mut self, event: Option<EventId>, effects: bool, journal: &Journal) {
        self.picked = event.filter(|event| journal.get(*event).is_some()).map(|event| {
            let found = if effects {
                causes::effects(journal, event)
            } else {
                past(journal, event)
            };
            PickedEvent {
                event,
                effects,
                events: Rc::new(found),
            }
        });
    }

    /// Clears the picked event if the journal does not contain it, for example after going back in time.
    pub fn follow(&mut self, journal: &Journal) {
        let gone = |picked: &PickedEvent| journal.get(picked.event).is_none();
        if self.picked.as_ref().is_some_and(gone) {
            self.picked = None;
        }
    }
}

impl Highlights {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns everything that is highlighted together with an element.
    pub fn of(hovered: HoverTarget, journal: &Journal) -> Self {
        let mut highlights = Self::default();
        match hovered {
            HoverTarget::Event(event) => highlights.event(event, journal),
            HoverTarget::Message(name) => highlights.message(name, journal),
            HoverTarget::Node(node) => {
                highlights.nodes.insert(node);
            }
            HoverTarget::Entry(node, index) => highlights.entry(node, index, journal),
        }
        highlights
    }

    /// Highlights the event, its node, its entries, and its message or the message that caused it.
    fn event(&mut self, event: EventId, journal: &Journal) {
        self.events.insert(event);
        let Some(record) = journal.get(event) else { return };
        self.nodes.extend(record.node);
        let cause_records = record
            .causes
            .as_slice()
            .iter()
            .filter_map(|cause| journal.get(*cause));
        for what in [record]
            .into_iter()
            .chain(cause_records)
            .map(|record| &record.what)
        {
            if let EventKind::Sent(packet)
            | EventKind::Delivered(packet)
            | EventKind::Waits(packet)
            | EventKind::Lost(packet, _) = what
            {
                self.messages.insert(packet.name);
            }
        }
        let Some(node) = record.node else { return };
        let (first, last) = match &record.what {
            EventKind::Node(Event::Appended { first, last, .. } | Event::Truncated { first, last, .. }) => {
                (first.index, last.index)
            }
            EventKind::Node(Event::Committed { from, upto, .. }) => (from.next(), *upto),
            EventKind::Node(Event::CommitHeldBack { entry, .. }) | EventKind::Accepted { entry, .. } => {
                (entry.index, entry.index)
            }
            EventKind::Applied { first, upto } => (*first, *upto),
            _ => return,
        };
        let entries = (first.0..=last.0)
            .take(HIGHLIGHTED_ENTRIES_MAX)
            .map(|index| (node, Index(index)));
        self.entries.extend(entries);
    }

    fn message(&mut self, name: MessageId, journal: &Journal) {
        self.messages.insert(name);
        self.nodes.extend(
            [name.from, name.to]
                .into_iter()
                .filter_map(raft_sim::Endpoint::node),
        );
        // Only recent messages can be under the pointer, so their events are near the end of the journal.
        let near = journal.iter().rev().take(6_000).filter(|record| {
            matches!(&record.what, EventKind::Sent(packet) | EventKind::Delivered(packet) | EventKind::Lost(packet, _) if packet.name == name)
        });
        self.events.extend(near.take(3).map(|record| record.id));
    }

    /// Highlights an entry in a node's log, the events that stored and committed it there, and the leader
    /// that sent it.
    fn entry(&mut self, node: NodeId, index: Index, journal: &Journal) {
        self.entries.insert((node, index));
        self.nodes.insert(node);
        for record in journal.iter().rev().filter(|record| record.node == Some(node)) {
            match &record.what {
                EventKind::Node(Event::Committed { from, upto, .. }) if *from < index && index <= *upto => {
                    self.events.insert(record.id);
                }
                EventKind::Node(Event::Appended { first, last, source })
                    if first.index <= index && index <= last.index =>
                {
                    self.events.insert(record.id);
                    if let AppendSource::Leader(leader) = source {
                        self.nodes.insert(*leader);
                    }
                    break;
                }
                _ => {}
            }
        }
    }
}

/// The scroll position and the scale of the space-time diagram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DiagramViewport {
    /// The time at the lower edge. If it is `None`, the diagram follows the current time.
    pub until: Option<raft_sim::Instant>,
    /// Pixels per millisecond.
    pub scale: f64,
}

impl Default for DiagramViewport {
    fn default() -> Self {
        // At this scale, the line of a message that takes about 20 ms is long enough to see.
        Self {
            until: None,
            scale: 1.4,
        }
    }
}
