//! Queue of scheduled events.

use super::ScheduledEvent;
use raft::Instant;

/// Key in the event queue: time, then sequence number. The code that schedules an event keeps the key, to
/// cancel the event if necessary.
pub(super) type QueueKey = (Instant, u64);

/// Placeholder key that matches no scheduled event.
pub(super) const UNSCHEDULED: QueueKey = (Instant(u64::MAX), 0);

/// Scheduled events, latest first. The next event is the last element, so it can be removed without moving
/// the others. Most new events are messages, which arrive soon, so they are inserted near the end.
#[derive(Clone, Debug, Default)]
pub(super) struct EventQueue(Vec<(QueueKey, ScheduledEvent)>);

impl EventQueue {
    pub(super) const fn len(&self) -> usize {
        self.0.len()
    }

    /// Time of the next event.
    pub(super) fn next_at(&self) -> Option<Instant> {
        self.0.last().map(|((at, _), _)| *at)
    }

    /// Removes the next event.
    pub(super) fn pop(&mut self) -> Option<(QueueKey, ScheduledEvent)> {
        self.0.pop()
    }

    /// Number of events that are later than this key.
    fn count_later_than(&self, key: QueueKey) -> usize {
        self.0.partition_point(|(other, _)| *other > key)
    }

    /// Adds an event. Its key must be new.
    pub(super) fn insert(&mut self, key: QueueKey, item: ScheduledEvent) {
        self.0.insert(self.count_later_than(key), (key, item));
    }

    pub(super) fn contains(&self, key: QueueKey) -> bool {
        self.0
            .get(self.count_later_than(key))
            .is_some_and(|(other, _)| *other == key)
    }

    /// Cancels an event. Does nothing if it is not scheduled.
    pub(super) fn remove(&mut self, key: QueueKey) {
        if self.contains(key) {
            self.0.remove(self.count_later_than(key));
        }
    }

    /// All events, the next one first.
    #[cfg(test)]
    pub(super) fn iter(&self) -> impl Iterator<Item = &(QueueKey, ScheduledEvent)> {
        self.0.iter().rev()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use raft::NodeId;
    use std::collections::BTreeMap;

    proptest! {
        #[test]
        fn event_queue_returns_events_in_order_and_without_cancelled_ones(changes in proptest::collection::vec((0..5_u8, 0..30_u64), 0..120)) {
            let (mut queue, mut model) = (EventQueue::default(), BTreeMap::new());
            for (number, (what, at)) in (0..).zip(changes) {
                match what {
                    0 => prop_assert_eq!(queue.pop(), model.pop_first()),
                    1 => {
                        let key = model.keys().find(|(time, _)| time.0 >= at).copied().unwrap_or(UNSCHEDULED);
                        queue.remove(key);
                        model.remove(&key);
                        prop_assert!(!queue.contains(key));
                    }
                    _ => {
                        let (key, item) = ((Instant(at), u64::from(number)), ScheduledEvent::Timer(NodeId(number)));
                        queue.insert(key, item);
                        model.insert(key, item);
                        prop_assert!(queue.contains(key));
                    }
                }
                prop_assert_eq!(queue.next_at(), model.keys().next().map(|(at, _)| *at));
                prop_assert_eq!(queue.len(), model.len());
                prop_assert!(queue.iter().map(|(key, item)| (key, item)).eq(&model));
            }
        }
    }
}
