//! Messages in flight: one queue for each link, sorted by message number.

use super::InFlightMessage;
use crate::id::{Endpoint, MessageId};
use crate::settings::Settings;
use std::collections::VecDeque;

/// Maximum number of endpoints: one client and `NODES_MAX` nodes.
const ENDPOINTS_MAX: usize = Settings::NODES_MAX as usize + 1;

/// Index of a link: first the links from the client, then those from node 1, and so on. The last index is for
/// all links of nodes with higher numbers. A real node can send messages to such a node.
pub(crate) fn link_index(from: Endpoint, to: Endpoint) -> usize {
    let (from, to) = (from.number(), to.number());
    let is_known = from.max(to) < ENDPOINTS_MAX as u64;
    let index = is_known.then_some(from * ENDPOINTS_MAX as u64 + to);
    index
        .and_then(|index| usize::try_from(index).ok())
        .unwrap_or(LINK_COUNT - 1)
}

/// Number of links, which is the length of a list indexed by [`link_index`].
pub(crate) const LINK_COUNT: usize = ENDPOINTS_MAX * ENDPOINTS_MAX + 1;

/// Messages in flight, in one queue for each link. A link carries few messages at a time and mostly in order,
/// so this is faster than one map for all of them.
#[derive(Clone, Debug)]
pub(crate) struct InFlightMessages(Vec<VecDeque<InFlightMessage>>);

impl Default for InFlightMessages {
    fn default() -> Self {
        Self(vec![VecDeque::new(); LINK_COUNT])
    }
}

impl InFlightMessages {
    /// Finds the position of a message in the queue of its link. If the message is not there, returns the
    /// position at which to insert it as an error.
    fn find(queue: &VecDeque<InFlightMessage>, name: MessageId) -> Result<usize, usize> {
        queue.binary_search_by_key(&name.count, |flight| flight.packet.name.count)
    }

    pub(crate) fn insert(&mut self, flight: InFlightMessage) {
        let name = flight.packet.name;
        let Some(queue) = self.0.get_mut(link_index(name.from, name.to)) else {
            return;
        };
        match Self::find(queue, name) {
            Ok(position) => queue[position] = flight,
            Err(position) => queue.insert(position, flight),
        }
    }

    /// Returns the message with this name. Links of nodes whose numbers are out of range share a queue, so
    /// the whole name is compared.
    pub(crate) fn get(&self, name: MessageId) -> Option<&InFlightMessage> {
        let queue = self.0.get(link_index(name.from, name.to))?;
        let flight = queue.get(Self::find(queue, name).ok()?);
        flight.filter(|flight| flight.packet.name == name)
    }

    pub(crate) fn remove(&mut self, name: MessageId) -> Option<InFlightMessage> {
        let queue = self.0.get_mut(link_index(name.from, name.to))?;
        let position = Self::find(queue, name).ok()?;
        if queue.get(position)?.packet.name != name {
            return None;
        }
        queue.remove(position)
    }

    /// Messages on one link, in the order in which they were sent.
    pub(crate) fn on_link(&self, from: Endpoint, to: Endpoint) -> impl Iterator<Item = &InFlightMessage> {
        let queue = self.0[link_index(from, to)].iter();
        queue.filter(move |flight| flight.packet.name.from == from && flight.packet.name.to == to)
    }

    /// All messages, sorted by name.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &InFlightMessage> {
        self.0.iter().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::network::{Content, packet};
    use raft::{Instant, NodeId};

    fn flight(from: u32, to: u32, count: u64) -> InFlightMessage {
        let content = Content::ChunkReply {
            transfer: 1,
            received: 0,
        };
        InFlightMessage {
            packet: packet(MessageId::new(NodeId(from), NodeId(to), count), &content),
            content,
            sent: Instant::ZERO,
            arrives: Instant::ZERO,
            key: crate::cluster::UNSCHEDULED,
            arrived: false,
            event: crate::id::EventId(0),
        }
    }

    #[test]
    fn in_flight_messages_are_found_by_name_and_sorted_by_name() {
        let mut flights = InFlightMessages::default();
        for (from, to, count) in [(2, 1, 1), (1, 2, 4), (1, 2, 2), (1, 2, 3), (11, 10, 1)] {
            flights.insert(flight(from, to, count));
        }
        let names = |flights: &InFlightMessages| -> Vec<_> {
            let names = flights.iter().map(|flight| flight.packet.name);
            names
                .map(|name| (name.from.number(), name.to.number(), name.count))
                .collect()
        };
        assert_eq!(
            names(&flights),
            [(1, 2, 2), (1, 2, 3), (1, 2, 4), (2, 1, 1), (11, 10, 1)]
        );
        assert!(flights.remove(MessageId::new(NodeId(1), NodeId(2), 3)).is_some());
        assert!(flights.remove(MessageId::new(NodeId(1), NodeId(2), 3)).is_none());
        assert_eq!(flights.on_link(NodeId(1).into(), NodeId(2).into()).count(), 2);
        // If a message is inserted again, for example after a pause, it replaces the old one.
        flights.insert(flight(1, 2, 4));
        assert_eq!(names(&flights), [(1, 2, 2), (1, 2, 4), (2, 1, 1), (11, 10, 1)]);
    }

    #[test]
    fn no_message_is_found_for_an_invalid_name() {
        let mut flights = InFlightMessages::default();
        flights.insert(flight(2, 1, 1));
        for (from, to) in [(1, 13), (u32::MAX, 1), (0, 25), (u32::MAX, u32::MAX)] {
            let name = MessageId::new(NodeId(from), NodeId(to), 1);
            assert!(
                flights.get(name).is_none() && flights.remove(name).is_none(),
                "{name}"
            );
        }
        assert_eq!(flights.iter().count(), 1);
    }

    #[test]
    fn messages_of_nodes_with_too_high_numbers_are_on_no_other_link() {
        let mut flights = InFlightMessages::default();
        let (high, low) = (NodeId(20), NodeId(1));
        flights.insert(flight(20, 1, 1));
        flights.insert(flight(1, 20, 2));
        assert_eq!(flights.on_link(high.into(), low.into()).count(), 1);
        assert_eq!(flights.on_link(NodeId(2).into(), NodeId(8).into()).count(), 0);
        assert!(flights.remove(MessageId::new(high, low, 1)).is_some());
    }
}
