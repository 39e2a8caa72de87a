//! What the stage shows of a step: the message that has arrived, those that leave or are lost, and the votes.

use crate::stage::scene::{Fact, MessageMark, Payload, Scene};
use raft_narration::story::step::Step;
use raft_sim::{
    Cluster, Endpoint, Instant, LossReason, MessageContent, MessageId, MessageView, Packet, PacketKind,
};
use std::rc::Rc;

/// The count in the name of a message that is drawn, but not in flight: it has arrived, or waits for a disk.
pub(crate) const NOT_IN_FLIGHT: u64 = u64::MAX;
/// Messages in flight keep to this part of their way. So a new one is seen to leave, and only one has arrived.
const WAY: (f64, f64) = (0.3, 0.8);

/// The part that a message has in a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Arrives,
    /// It is sent or lost.
    Leaves,
}

impl Scene {
    pub(super) fn show_step(&mut self, step: &Rc<Step>, cluster: &Cluster) {
        let marks = &step.marks;
        self.step = Some(Rc::clone(step));
        // A vote lasts for its term, also once the leader is known.
        for node in self.nodes.iter_mut().filter(|node| node.fact == Fact::Nothing) {
            node.fact = node.vote.map_or(Fact::Nothing, Fact::Voted);
        }
        (self.messages).retain(|mark| mark.lost.is_none() || marks.messages.contains(&mark.name));
        for packet in &marks.withheld {
            let is_sent = |mark: &MessageMark| {
                marks.messages.contains(&mark.name)
                    && (mark.name.from, mark.name.to, mark.kind)
                        == (packet.name.from, packet.name.to, packet.kind)
            };
            // It would have the name of the message that has arrived.
            let is_behind =
                |arrived: Packet| (arrived.name.from, arrived.name.to) == (packet.name.from, packet.name.to);
            if !self.messages.iter().any(is_sent) && !marks.arrived.is_some_and(is_behind) {
                self.add_message(packet, None, 0.0, cluster);
            }
        }
        for mark in &mut self.messages {
            mark.opacity = 1.0;
            mark.along = match mark.lost {
                Some(LossReason::Cut) => MessageMark::CUT_FRACTION,
                _ => WAY.0 + mark.along * (WAY.1 - WAY.0),
            };
        }
        if let Some(packet) = &marks.arrived {
            self.add_message(
                packet,
                marks.content.as_ref().map(MessageContent::Raft),
                1.0,
                cluster,
            );
        }
    }

    fn add_message(&mut self, packet: &Packet, says: Option<MessageContent>, along: f64, cluster: &Cluster) {
        let mut view = view_of(packet, Instant::ZERO);
        view.name.count = NOT_IN_FLIGHT;
        let payload = Payload::with_content(cluster, &view, says);
        self.cargo.extend(payload.map(|payload| (view.name, payload)));
        self.messages.push(MessageMark {
            is_of_second_client: is_of_second_client(view.kind, cluster),
            ..MessageMark::of(&view, along, 1.0)
        });
    }

    /// The message that the step's node or client has got.
    pub(crate) fn arrived(&self) -> Option<&MessageMark> {
        self.step.as_ref()?.marks.arrived?;
        self.messages.last()
    }

    pub(crate) fn part_of(&self, name: MessageId) -> Option<Part> {
        let marks = &self.step.as_ref()?.marks;
        if self.arrived().is_some_and(|mark| mark.name == name) {
            return Some(Part::Arrives);
        }
        let is_withheld = name.count == NOT_IN_FLIGHT && name.from.node() == marks.node;
        (is_withheld || marks.messages.contains(&name)).then_some(Part::Leaves)
    }

    /// The message that the client gets or sends in the step, if the step is the client's.
    pub(crate) fn message_of_client(&self) -> Option<&MessageMark> {
        self.messages.iter().find(|mark| match self.part_of(mark.name) {
            Some(Part::Arrives) => mark.name.to == Endpoint::Client,
            Some(Part::Leaves) => mark.name.from == Endpoint::Client && mark.lost.is_none(),
            None => false,
        })
    }
}

pub(super) fn is_of_second_client(kind: PacketKind, cluster: &Cluster) -> bool {
    matches!(kind, PacketKind::Request(id) | PacketKind::Answer(id) if Some(id) == cluster.second_client())
}

/// A message that takes no time.
pub(super) const fn view_of(packet: &Packet, at: Instant) -> MessageView {
    MessageView {
        name: packet.name,
        kind: packet.kind,
        refusal: packet.refusal,
        entries: packet.entries,
        term: packet.term,
        sent: at,
        arrives: at,
        lost: None,
    }
}

#[cfg(test)]
mod tests;
