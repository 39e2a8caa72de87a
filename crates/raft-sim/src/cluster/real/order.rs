//! The order of the events in a replay. The clocks of real nodes differ, so a message can seem to arrive
//! before it was sent. In this case, the replay plays the sender's events first.

use super::tapes::{MergedTapes, RealEventKind, TapeCursor, is_same};
use crate::cluster::Cluster;
use crate::cluster::journal::Packet;
use crate::id::EventId;
use raft::{Envelope, Instant, Micros, NodeId};
use raft_tape::Step;
use std::collections::VecDeque;

/// The replay corrects differences of up to this value between the clocks of two nodes.
const CLOCK_SKEW_MAX: Micros = Micros::from_millis(50);

/// A message that counts as lost but may still arrive, with the event that sent it.
pub(super) type LateMessage = (Envelope, Packet, EventId);

impl TapeCursor {
    /// Returns the position of the event to play next, and its time. `late` contains messages that were sent
    /// but are not expected to arrive.
    pub(super) fn choose(&self, late: &VecDeque<LateMessage>) -> Option<(usize, Instant)> {
        let merged = self.tapes.merged();
        let first = merged.get(self.next)?.at;
        let playable = merged.playable();
        if first > playable {
            return None;
        }
        let position = self.next_in_causal_order(&merged, late, first.plus(CLOCK_SKEW_MAX))?;
        let at = merged.get(position)?.at;
        (at <= playable).then_some((position, at))
    }

    /// Returns the position of the earliest event. If this event is the arrival of a message that the replay
    /// has not sent yet, returns the position of the sender's next event instead, unless that event is later
    /// than `until`.
    fn next_in_causal_order(
        &self,
        merged: &MergedTapes,
        late: &VecDeque<LateMessage>,
        until: Instant,
    ) -> Option<usize> {
        let (mut position, mut arrivals) = (self.next, Vec::new());
        loop {
            let event = merged.get(position)?;
            let RealEventKind::Step(Step::Message(envelope)) = &event.what else {
                return Some(position);
            };
            let link = (envelope.from, envelope.to);
            let expected = self.expected.get(&link);
            if expected.is_some_and(|expected| expected.contains(&position))
                || late.iter().any(|(sent, ..)| is_same(envelope, sent))
            {
                return Some(position);
            }
            // This loop has already visited the sender of this message, so these nodes wait for messages from
            // each other. Play the arrival that was found at the sender. At least one of these messages was
            // sent at a time that the tape of its sender does not cover.
            let waits = arrivals.iter().find(|(node, _)| *node == envelope.from);
            if let Some((_, waiting)) = waits {
                return Some(*waiting);
            }
            arrivals.push((event.node, position));
            match self.next_event_of(merged, envelope.from, until) {
                Some(earlier) => position = earlier,
                None => return Some(position),
            }
        }
    }

    /// Returns the position of a node's next event. `None` if it is later than `until`, or if it is the end of
    /// the tape, which cannot send a message.
    fn next_event_of(&self, merged: &MergedTapes, node: NodeId, until: Instant) -> Option<usize> {
        let mut positions = self.next..;
        positions.find_map(|position| match merged.get(position) {
            Some(event) if event.at <= until => {
                let is_next = event.node == node && !self.played.contains(&position);
                let is_end = matches!(event.what, RealEventKind::Ended | RealEventKind::Gap);
                is_next.then_some((!is_end).then_some(position))
            }
            _ => Some(None),
        })?
    }
}

impl Cluster {
    /// Marks the replay of a node as behind the real node, because a message arrived that the replayed node
    /// has not sent. The disk and the commit index of the replayed node are out of date.
    pub(super) fn mark_behind(&mut self, sender: NodeId) {
        let now = self.now;
        let Some(server) = self.server_mut(sender) else {
            return;
        };
        server.disk.is_unknown = true;
        self.checker.set_behind(sender, true);
        if let Some(real) = &mut self.real {
            real.behind.insert(sender, now);
        }
    }

    /// Called before an event of a node is played. If the replay of the node has caught up with the real one,
    /// removes the mark that `mark_behind` set, so that the invariants are checked for the node as usual.
    pub(super) fn catch_up(&mut self, node: NodeId, at: Instant) {
        let Some(real) = &mut self.real else { return };
        if real
            .behind
            .get(&node)
            .is_none_or(|since| at <= since.plus(CLOCK_SKEW_MAX))
        {
            return;
        }
        real.behind.remove(&node);
        self.checker.set_behind(node, false);
        if let Some(server) = self.server_mut(node) {
            server.disk.is_unknown = server.node.is_none();
        }
    }
}
