//! Collects what the page knows about a running cluster: the recorded inputs (tapes) that its nodes send, and
//! the periods in which a node did not answer.

use crate::modes::drawing::AbsenceReason;
use raft_sim::{Instant, Micros, NodeId, Run, Settings, SortedMap, Tapes};
use raft_tape::{Chunk, Contact, Feed, FeedRequest, Place, TapeError};

/// After this many events, the page begins a new run, because tapes and checkpoints need memory.
const EVENTS_MAX: usize = 400_000;

#[derive(Debug)]
pub(crate) struct Reports {
    tapes: Tapes,
    /// The highest node number.
    nodes: u32,
    cursors: SortedMap<NodeId, TapeCursor>,
    absences: Vec<Absence>,
    /// The tapes are complete up to this time.
    now: Instant,
    events_max: usize,
}

/// How far a node's tape has been read, and when the node last answered.
#[derive(Clone, Copy, Debug)]
struct TapeCursor {
    /// The position on the tape where the next report must continue.
    next: Place,
    contact: Contact,
    /// The time of the node's latest answer.
    answered: Instant,
}

/// A period in which the state of a node is not known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Absence {
    node: NodeId,
    why: AbsenceReason,
    from: Instant,
    /// The end of the period, or `None` if it has not ended.
    to: Option<Instant>,
    /// `true` if the node sent its tape of this period afterwards.
    is_recorded: bool,
}

impl Reports {
    /// Starts with the first report, which contains the states of all nodes.
    pub(crate) fn begin(feed: &Feed) -> Result<Self, TapeError> {
        let pieces: Vec<Chunk> = pieces(feed).cloned().collect();
        let tapes = Tapes::new(&pieces, feed.now)?;
        let nodes = feed.nodes.iter().map(|watched| watched.node.0).max();
        let mut news = Self {
            nodes: nodes.unwrap_or(1).clamp(1, Settings::NODES_MAX),
            cursors: SortedMap::new(),
            absences: Vec::new(),
            now: Instant::ZERO,
            events_max: EVENTS_MAX.max(2 * tapes.events()),
            tapes,
        };
        news.note(feed);
        Ok(news)
    }

    pub(crate) fn add(&mut self, feed: &Feed) -> Result<(), TapeError> {
        pieces(feed).try_for_each(|chunk| self.tapes.add(chunk))?;
        self.note(feed);
        self.tapes.complete_until(feed.now);
        Ok(())
    }

    /// Returns the same reports with all steps in order of time, including steps that a node reported late
    /// because it did not answer for a while. Returns `None` if no step was reported late.
    pub(crate) fn in_order(&self) -> Option<Self> {
        let absences = self.absences.iter().filter(|absence| !absence.is_recorded);
        Some(Self {
            tapes: self.tapes.in_order()?,
            nodes: self.nodes,
            cursors: self.cursors.clone(),
            absences: absences.copied().collect(),
            now: self.now,
            events_max: self.events_max,
        })
    }

    /// Returns a run that replays the tapes from their beginning.
    pub(crate) fn run(&self) -> Run {
        Run::of_tapes(&self.tapes, self.nodes).expect("the number of nodes is in range")
    }

    pub(crate) fn request(&self) -> FeedRequest {
        let read = self.cursors.iter();
        FeedRequest {
            after: read.map(|(node, cursor)| (*node, cursor.next)).collect(),
        }
    }

    pub(crate) fn is_full(&self) -> bool {
        self.tapes.events() > self.events_max
    }

    #[cfg(test)]
    pub(crate) const fn set_events_max(&mut self, events_max: usize) {
        self.events_max = events_max;
    }

    /// Returns the time up to which the tapes are complete.
    pub(crate) const fn now(&self) -> Instant {
        self.now
    }

    /// Returns when the run begins, in microseconds since 1970.
    pub(crate) fn origin(&self) -> u64 {
        self.tapes.origin()
    }

    /// Returns why the state of a node is not known at a time, and for how long it has not been known.
    pub(crate) fn absence(&self, node: NodeId, now: Instant) -> Option<(AbsenceReason, Micros)> {
        let mut absences = self.absences.iter().rev().filter(|absence| absence.node == node);
        let absence = absences.find(|absence| absence.from <= now && absence.to.is_none_or(|to| now < to))?;
        Some((absence.why, now.since(absence.from)))
    }

    /// Stores which nodes have answered, and the gaps in their tapes.
    fn note(&mut self, feed: &Feed) {
        let origin = self.tapes.origin();
        let at = |micros: u64| Instant(micros.saturating_sub(origin));
        let before = self.now;
        self.now = before.max(at(feed.now));
        for watched in &feed.nodes {
            let (node, contact) = (watched.node, watched.contact);
            let known = self.cursors.get(&node).copied();
            if let Some(known) = known {
                // The node has not restarted, but the new chunk of its tape begins with the node's state
                // instead of the next step. This means that the steps in between were lost.
                let is_after_gap = |chunk: &&Chunk| chunk.state.is_some() && chunk.life.run == known.next.run;
                if let Some(chunk) = watched.pieces.iter().find(is_after_gap) {
                    self.absences.push(Absence {
                        node,
                        why: AbsenceReason::NoTape,
                        from: known.answered,
                        to: Some(at(chunk.life.epoch.saturating_add(chunk.since.0))),
                        is_recorded: false,
                    });
                }
            }
            if contact == Contact::Ended && known.is_none_or(|known| known.contact != contact) {
                self.tapes.ended(node);
            }
            if contact == Contact::Silent && known.is_some_and(|known| known.contact != contact) {
                self.tapes.silent(node);
            }
            let next = watched.pieces.last().map(|chunk| chunk.next);
            if let Some(next) = next.or(known.map(|known| known.next)) {
                let answered = match (contact, known) {
                    (Contact::Silent | Contact::Ended, Some(known)) => known.answered,
                    _ => self.now,
                };
                let cursor = TapeCursor {
                    next,
                    contact,
                    answered,
                };
                self.cursors.insert(node, cursor);
            }
            let why = match contact {
                Contact::Silent => Some(AbsenceReason::Silent),
                Contact::Answers if !self.cursors.contains_key(&node) => Some(AbsenceReason::NoTape),
                Contact::Answers | Contact::Ended => None,
            };
            let goes_on = watched.pieces.iter().all(|chunk| chunk.state.is_none());
            self.set_absent(node, why, before, goes_on);
        }
    }

    /// Stores whether the state of a node is known. `why` is the reason why it is not known since `from`, or
    /// `None` if it is known. `goes_on` is `true` if the latest report continues the node's tape without a
    /// gap.
    fn set_absent(&mut self, node: NodeId, why: Option<AbsenceReason>, from: Instant, goes_on: bool) {
        let mut absences = self.absences.iter_mut();
        let open = absences.find(|absence| absence.node == node && absence.to.is_none());
        if open.as_ref().map(|absence| absence.why) == why {
            return;
        }
        if let Some(open) = open {
            open.to = Some(self.now);
            open.is_recorded = goes_on && why.is_none() && open.why == AbsenceReason::Silent;
        }
        if let Some(why) = why {
            self.absences.push(Absence {
                node,
                why,
                from,
                to: None,
                is_recorded: false,
            });
        }
    }
}

fn pieces(feed: &Feed) -> impl Iterator<Item = &Chunk> {
    feed.nodes.iter().flat_map(|watched| &watched.pieces)
}
