//! Events of the cluster, for code that reacts to failures and member changes.

use raft::{NodeId, Term};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::future::poll_fn;
use std::sync::mpsc::RecvTimeoutError;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::task::{Poll, Waker};
use std::time::Duration;

/// With this many unread events, further changes are merged until the reader has caught up.
const UNREAD_EVENTS_MAX: usize = 1_024;

/// Something that a node has learned about its cluster: see [`Node::events`](crate::Node::events).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClusterEvent {
    /// The node knows another leader, or none.
    LeaderChanged { leader: Option<NodeId>, term: Term },
    /// A committed change has added this member, as a learner or as a voter.
    Joined(NodeId),
    /// A committed change has removed this other member.
    Left(NodeId),
    /// This node has not heard from a member for
    /// [`Options::unreachable_after`](crate::Options::unreachable_after). Other nodes may still reach it.
    Unreachable(NodeId),
    /// An unreachable member is back.
    Reachable(NodeId),
    /// This node was removed from the cluster, and should be shut down.
    Removed,
    /// This node has ended by itself, for example because its disk or its state machine failed. No event follows.
    /// [`Node::wait`](crate::Node::wait) returns the reason.
    Failed,
}

/// The events of a node. As an [`Iterator`] it blocks, and ends when the node has ended.
#[derive(Debug)]
pub struct ClusterEvents {
    subscriptions: Subscriptions,
    id: u64,
}

impl ClusterEvents {
    /// Waits for the next event in async code, on any runtime. Returns `None` when the node has ended. Dropping
    /// the future loses no event.
    pub async fn recv(&mut self) -> Option<ClusterEvent> {
        poll_fn(|context| self.subscriptions.lock().poll(self.id, Some(context.waker()))).await
    }

    /// Blocks until the next event, for at most `limit`.
    ///
    /// # Errors
    /// No event came in time, or the node has ended.
    pub fn recv_timeout(&mut self, limit: Duration) -> Result<ClusterEvent, RecvTimeoutError> {
        let mut next = Poll::Pending;
        let is_pending = |state: &mut State| {
            next = state.poll(self.id, None);
            next.is_pending()
        };
        let (state, changed) = (self.subscriptions.lock(), &self.subscriptions.0.1);
        drop(changed.wait_timeout_while(state, limit, is_pending));
        match next {
            Poll::Ready(event) => event.ok_or(RecvTimeoutError::Disconnected),
            Poll::Pending => Err(RecvTimeoutError::Timeout),
        }
    }
}

impl Iterator for ClusterEvents {
    type Item = ClusterEvent;

    fn next(&mut self) -> Option<ClusterEvent> {
        self.recv_timeout(Duration::MAX).ok()
    }
}

impl Drop for ClusterEvents {
    fn drop(&mut self) {
        self.subscriptions.lock().readers.remove(&self.id);
    }
}

/// What a node knows about its cluster. Events are the differences between two views.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct View {
    pub(crate) id: NodeId,
    pub(crate) leader: Option<(NodeId, Term)>,
    pub(crate) term: Term,
    pub(crate) members: BTreeSet<NodeId>,
    pub(crate) unreachable: BTreeSet<NodeId>,
    pub(crate) is_removed: bool,
    pub(crate) has_failed: bool,
}

/// The readers of a node's events.
#[derive(Clone, Debug, Default)]
pub(crate) struct Subscriptions(Arc<(Mutex<State>, Condvar)>);

#[derive(Debug, Default)]
struct State {
    view: View,
    readers: BTreeMap<u64, Reader>,
    last_id: u64,
    has_ended: bool,
}

#[derive(Debug, Default)]
struct Reader {
    /// The view after the last event in the queue.
    view: View,
    unread: VecDeque<ClusterEvent>,
    waker: Option<Waker>,
}

impl Subscriptions {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn subscribe(&self) -> ClusterEvents {
        let (mut state, mut reader) = (self.lock(), Reader::default());
        reader.catch_up(&state.view);
        state.last_id += 1;
        let id = state.last_id;
        state.readers.insert(id, reader);
        ClusterEvents {
            subscriptions: self.clone(),
            id,
        }
    }

    pub(crate) fn publish(&self, view: View) {
        let mut state = self.lock();
        if state.view != view {
            state
                .readers
                .values_mut()
                .for_each(|reader| reader.catch_up(&view));
            state.view = view;
            self.wake(state);
        }
    }

    pub(crate) fn end(&self, has_failed: bool) {
        let mut state = self.lock();
        (state.has_ended, state.view.has_failed) = (true, has_failed);
        self.wake(state);
    }

    fn wake(&self, mut state: MutexGuard<'_, State>) {
        let readers = state.readers.values_mut();
        let wakers: Vec<_> = readers.filter_map(|reader| reader.waker.take()).collect();
        drop(state);
        self.0.1.notify_all();
        wakers.into_iter().for_each(Waker::wake);
    }
}

impl State {
    fn poll(&mut self, id: u64, waker: Option<&Waker>) -> Poll<Option<ClusterEvent>> {
        let reader = self.readers.entry(id).or_default();
        reader.catch_up(&self.view);
        let event = reader.unread.pop_front();
        if event.is_none() && !self.has_ended {
            reader.waker = waker.cloned();
            return Poll::Pending;
        }
        Poll::Ready(event)
    }
}

impl Reader {
    fn catch_up(&mut self, new: &View) {
        if self.unread.len() >= UNREAD_EVENTS_MAX || self.view == *new {
            return;
        }
        let (old, events) = (std::mem::replace(&mut self.view, new.clone()), &mut self.unread);
        let joined = new.members.difference(&old.members);
        events.extend(joined.copied().map(ClusterEvent::Joined));
        let left = old
            .members
            .difference(&new.members)
            .filter(|node| **node != new.id);
        events.extend(left.copied().map(ClusterEvent::Left));
        if old.leader != new.leader {
            let (leader, term) = (new.leader.map(|(leader, _)| leader), new.term);
            events.push_back(ClusterEvent::LeaderChanged { leader, term });
        }
        let lost = new.unreachable.difference(&old.unreachable);
        events.extend(lost.copied().map(ClusterEvent::Unreachable));
        // A removed node no longer watches its peers.
        let recovered = old
            .unreachable
            .difference(&new.unreachable)
            .filter(|node| new.members.contains(node) && !new.is_removed);
        events.extend(recovered.copied().map(ClusterEvent::Reachable));
        if new.is_removed && !old.is_removed {
            events.push_back(ClusterEvent::Removed);
        }
        if new.has_failed && !old.has_failed {
            events.push_back(ClusterEvent::Failed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removed_node_does_not_report_a_dead_peer_as_reachable() {
        let subscriptions = Subscriptions::default();
        let view = View {
            members: [NodeId(3)].into(),
            ..View::default()
        };
        subscriptions.publish(View {
            unreachable: [NodeId(3)].into(),
            ..view.clone()
        });
        let mut events = subscriptions.subscribe();
        subscriptions.publish(View {
            is_removed: true,
            ..view
        });
        assert_eq!(events.nth(2), Some(ClusterEvent::Removed));
    }

    #[test]
    fn reader_that_falls_behind_has_a_bounded_queue_and_ends_at_the_current_state() {
        let subscriptions = Subscriptions::default();
        let events = subscriptions.subscribe();
        for term in (1..=5_000).map(Term) {
            let leader = Some((NodeId(1), term));
            subscriptions.publish(View {
                leader,
                term,
                ..View::default()
            });
        }
        subscriptions.end(false);
        let events: Vec<_> = events.collect();
        let (leader, term) = (Some(NodeId(1)), Term(5_000));
        assert_eq!(events.len(), UNREAD_EVENTS_MAX + 1);
        assert_eq!(events.last(), Some(&ClusterEvent::LeaderChanged { leader, term }));
    }
}
