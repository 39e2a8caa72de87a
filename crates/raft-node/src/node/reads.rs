//! The ways to read the state machine.

use crate::engine::Event;
use crate::engine::requests::PendingRequest;
use crate::{Answer, Node, RequestError, StateMachine};
use raft::{Index, Ticket};

/// The result of [`Node::read_local`]. Other nodes may have answered commands that it does not include.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MaybeStale<T> {
    pub value: T,
    /// The value includes the log up to this entry.
    pub applied: Index,
}

impl<M: StateMachine> Node<M> {
    /// Reads the state machine. The result includes every command that any node has answered before this
    /// call. No command is applied while `read` runs: for long queries, see [`Node::barrier`].
    pub fn read<T: Send + 'static>(&self, read: impl FnOnce(&M) -> T + Send + 'static) -> Answer<T> {
        self.query(Event::Read, |machine, _| read(machine))
    }

    /// Waits until the state machine has applied every command that any node has answered before this call, and
    /// returns the last applied entry. A read through your own connection to its database is then as current as
    /// one with [`Node::read`], and delays no command.
    pub fn barrier(&self) -> Answer<Index> {
        self.query(Event::Read, |_, applied| applied)
    }

    /// Reads this node's state machine as it is, even without a majority.
    ///
    /// After a restart, a state machine in memory is back at its last snapshot until the node has a leader. So a
    /// local read can then show less than an earlier one.
    pub fn read_local<T: Send + 'static>(
        &self,
        read: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Answer<MaybeStale<T>> {
        self.query(Event::ReadLocal, |machine, applied| MaybeStale {
            value: read(machine),
            applied,
        })
    }

    fn query<T: Send + 'static>(
        &self,
        event: fn(Ticket) -> Event,
        read: impl FnOnce(&M, Index) -> T + Send + 'static,
    ) -> Answer<T> {
        let (sender, answer) = Answer::channel();
        let query = move |state: Result<(&M, Index), RequestError>| {
            let _ = sender.send(state.map(|(machine, applied)| read(machine, applied)));
        };
        match self.0.requests.add(PendingRequest::Query(Box::new(query))) {
            Ok(number) => {
                let event = event(Ticket(number));
                let sent = if self.is_only_request() {
                    self.0.events.handle_on_this_thread(event)
                } else {
                    self.0.events.send_to_protocol_thread(event)
                };
                self.fail_unsent(sent.is_err(), number);
            }
            Err((request, error)) => request.fail(error),
        }
        answer
    }
}
