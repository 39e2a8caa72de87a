//! Finds the in-flight messages, so that the user can select them in order of arrival.

use crate::selection::{Selected, Selection};
use raft_sim::{Cluster, Instant, MessageId, Observed};

/// Returns the in-flight messages with their arrival times. Messages that have arrived at a paused node are not
/// included.
pub(crate) fn in_flight(cluster: &Cluster) -> impl Iterator<Item = (Instant, MessageId)> {
    let messages = cluster.messages().map(|message| (message.arrives, message.name));
    messages.filter(|(arrives, _)| *arrives >= cluster.now())
}

impl Selected {
    /// Returns the selected message if it is still in flight.
    pub fn message(&self, cluster: &Cluster) -> Option<MessageId> {
        let Some(Selection::Message(name)) = self.selection else {
            return None;
        };
        in_flight(cluster).any(|(_, other)| other == name).then_some(name)
    }

    /// Returns the next message in order of arrival, or the previous one if `forward` is `false`. The first
    /// message follows the last one. If no message is selected, returns the first message, or the last one if
    /// `forward` is `false`.
    pub fn next_message(&self, cluster: &Cluster, forward: bool) -> Option<MessageId> {
        let mut messages: Vec<_> = in_flight(cluster).collect();
        messages.sort_unstable();
        let count = messages.len();
        let selected = self.message(cluster);
        let here = messages.iter().position(|(_, name)| Some(*name) == selected);
        let next = match here {
            Some(here) => (here + if forward { 1 } else { count - 1 }) % count,
            None if forward => 0,
            None => count.checked_sub(1)?,
        };
        messages.get(next).map(|(_, name)| *name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lab;
    use crate::playback::clock::Speed;
    use raft_sim::Settings;

    #[test]
    fn messages_are_selected_in_order_of_arrival() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap();
        lab.advance_to(Instant(1_000_000));
        let mut bound = sweep::Bound::new(10_000, "three messages in flight");
        while in_flight(lab.cluster()).count() < 3 {
            bound.count();
            lab.step();
        }
        let mut arrivals: Vec<_> = in_flight(lab.cluster()).collect();
        arrivals.sort_unstable();
        for (_, name) in &arrivals {
            assert_eq!(lab.selected().next_message(lab.cluster(), true), Some(*name));
            lab.select(Some(Selection::Message(*name)));
        }
        assert_eq!(
            lab.selected().next_message(lab.cluster(), true),
            Some(arrivals[0].1)
        );
        lab.select(Some(Selection::Message(arrivals[0].1)));
        assert_eq!(
            lab.selected().next_message(lab.cluster(), false),
            arrivals.last().map(|(_, name)| *name)
        );
        assert!(lab.facts().message && lab.facts().in_flight);
    }
}
