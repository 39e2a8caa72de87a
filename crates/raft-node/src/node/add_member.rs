//! Adds a member in one call: address, learner, voter.

use crate::engine::Event;
use crate::host::{Job, Next, after};
use crate::node::{Node, Shared};
use crate::{Answer, Member, RequestError, StateMachine};
use raft::{NodeId, Status};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long an attempt to store the address may take.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);

impl<M: StateMachine> Node<M> {
    /// Adds a node to the cluster: as a learner first, and as a voter once it has caught up. Start that node with
    /// [`Options::joining`](crate::Options::joining) and empty storage, before or after this call.
    ///
    /// Any member can be asked, and a change of leader does no harm. The answer arrives once the new node's vote is
    /// committed. After `limit` it is an error, and the call can be repeated.
    pub fn add_member(&self, node: NodeId, address: &str, limit: Duration) -> Answer<()> {
        if let Err(error) = Member::check_address(address) {
            return Answer::failed(error.into());
        }
        let (sender, answer) = Answer::channel();
        let mut join = Join {
            shared: Arc::downgrade(&self.0),
            node,
            address: address.to_owned(),
            started: self.0.host.now(),
            limit,
            status: self.status(),
            address_request: None,
        };
        let mut sender = Some(sender);
        let step = move || match join.step().transpose() {
            Some(Ok(next)) => Next::At(next),
            result => {
                let result = result.map_or(Ok(()), |result| result.map(drop));
                drop(sender.take().map(|sender| sender.send(result)));
                Next::Done
            }
        };
        // Without a thread, the sender is dropped, and the answer says that the node has stopped.
        let _ = (self.0.host).spawn(Job::Announcements, format!("add {node}"), Box::new(step));
        answer
    }
}

struct Join<M> {
    /// A strong handle would keep the node running after the program has dropped its own.
    shared: Weak<Shared<M>>,
    node: NodeId,
    address: String,
    started: Instant,
    limit: Duration,
    status: Answer<Status>,
    /// The request that stores the address, and its deadline.
    address_request: Option<(Answer<Vec<u8>>, Instant)>,
}

impl<M: StateMachine> Join<M> {
    /// Returns the time of the next step, or `None` once the node votes.
    fn step(&mut self) -> Result<Option<Instant>, RequestError> {
        let own = self.shared.upgrade().map(Node).ok_or(RequestError::Stopped)?;
        let now = own.0.host.now();
        let next = Ok(Some(after(now, POLL_INTERVAL)));
        if self.node == NodeId::ZERO {
            return Err(RequestError::Settings("a node's number must not be 0".to_owned()));
        }
        if !self.status.has_arrived() {
            return next;
        }
        let status = std::mem::replace(&mut self.status, own.status()).wait()?;
        if status.configuration_committed.is_voter(self.node) && status.configuration.is_voter(self.node) {
            return Ok(None);
        }
        let known = own.members().announced(self.node);
        // The announcement of a node that has run also names its disk, which must not be forgotten.
        let has_run = known.as_ref().is_some_and(|known| known.disk != 0);
        if has_run && own.members().is_removed(self.node) {
            return Err(RequestError::NumberUsed { node: self.node });
        }
        if now.duration_since(self.started) >= self.limit {
            return Err(match status.leader {
                Some(_) => RequestError::NotJoined { node: self.node },
                None => RequestError::NoLeader,
            });
        }
        if has_run || known.is_some_and(|known| known.address == self.address) {
            let _ = own.0.events.send_to_protocol_thread(Event::AddMember(self.node));
        } else if status.leader.is_some() && status.applied == status.commit && self.may_store_address(now) {
            let answer = own.introduce_node(self.node, &self.address);
            self.address_request = Some((answer, after(now, ATTEMPT_TIMEOUT)));
        }
        next
    }

    fn may_store_address(&self, now: Instant) -> bool {
        let is_open = |(answer, deadline): &(Answer<_>, Instant)| !answer.has_arrived() && now < *deadline;
        !self.address_request.as_ref().is_some_and(is_open)
    }
}
