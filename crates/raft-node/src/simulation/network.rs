//! A simulated network. It does all that a [`Transport`] may do: lose, delay, repeat and reorder. Like a
//! transport that a user has written, it checks nothing.

use crate::simulation::random::Random;
use crate::transport::{Inbox, Transport, TransportError};
use raft::{Envelope, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use tokio::time::Instant;

#[derive(Clone)]
pub(super) struct Network {
    random: Random,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
pub(super) struct State {
    inboxes: BTreeMap<NodeId, Inbox>,
    /// Pairs of sender and receiver.
    pub(super) cut: BTreeSet<(NodeId, NodeId)>,
    /// When each suspended machine wakes. Its messages wait until then.
    pub(super) asleep: BTreeMap<NodeId, Instant>,
    /// The chance that a message is lost, and the chance that it is repeated.
    pub(super) loss_percent: u64,
    pub(super) extra_delay_ms: u64,
    /// Cut a link as soon as a snapshot has crossed it, so that no entries follow.
    pub(super) cuts_after_snapshot: bool,
    /// Deliver at once and in order, and leave all writes to the receiver's disk worker.
    pub(super) is_direct: bool,
}

impl Network {
    pub(super) fn new(random: Random) -> Self {
        Self {
            random,
            state: Arc::default(),
        }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub(super) fn heal(&self) {
        let mut state = self.state();
        state.cut.clear();
        state.cuts_after_snapshot = false;
        (state.loss_percent, state.extra_delay_ms) = (0, 0);
    }

    pub(super) fn port(&self, node: NodeId) -> Port {
        Port {
            node,
            network: self.clone(),
            is_open: AtomicBool::new(true),
        }
    }

    fn inbox(&self, from: NodeId, to: NodeId) -> Option<Inbox> {
        let state = self.state();
        state
            .inboxes
            .get(&to)
            .filter(|_| !state.cut.contains(&(from, to)))
            .cloned()
    }

    async fn deliver(self, envelope: Envelope, delay: Duration) {
        let is_direct = self.state().is_direct;
        if !is_direct {
            tokio::time::sleep(delay).await;
        }
        let (from, to) = (envelope.from, envelope.to);
        let wakes = [from, to].map(|node| self.state().asleep.get(&node).copied());
        if let Some(wakes) = wakes[0].max(wakes[1]) {
            tokio::time::sleep_until(wakes + delay).await;
        }
        match self.inbox(from, to) {
            Some(inbox) if is_direct || self.random.percent(50) => inbox.message(envelope),
            Some(inbox) => inbox.message_with_entries(envelope),
            None => {
                if let Some(sender) = self.inbox(from, from).filter(|_| self.random.percent(50)) {
                    sender.unreachable(to);
                }
            }
        }
    }
}

/// The transport of one run of a node.
pub(super) struct Port {
    node: NodeId,
    network: Network,
    is_open: AtomicBool,
}

impl Transport for Port {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.network.state().inboxes.insert(self.node, inbox);
        Ok(())
    }

    fn send(&self, envelope: Envelope) {
        let (state, random) = (self.network.state(), &self.network.random);
        if !self.is_open.load(Ordering::Relaxed) || random.percent(state.loss_percent) {
            return;
        }
        let decode = |bytes: &[u8]| Envelope::decode(bytes).unwrap();
        for _ in 0..=u8::from(random.percent(state.loss_percent)) {
            let delay = random.millis(1..=2 + state.extra_delay_ms);
            tokio::spawn(self.network.clone().deliver(decode(&envelope.encode()), delay));
        }
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        let inbox = self.network.inbox(envelope.from, envelope.to);
        let is_awake = !self.network.state().asleep.contains_key(&envelope.to);
        let inbox = inbox.filter(|_| is_awake && self.is_open.load(Ordering::Relaxed));
        let mut incoming = inbox.ok_or(io::ErrorKind::HostUnreachable)?.snapshot(&envelope)?;
        let loss_percent = self.network.state().loss_percent;
        if self.network.random.percent(loss_percent) {
            io::copy(&mut data.take(length / 2), &mut incoming)?;
            return Err(io::ErrorKind::ConnectionReset.into());
        }
        io::copy(data, &mut incoming)?;
        let mut state = self.network.state();
        if state.cuts_after_snapshot {
            state.cut.insert((envelope.from, envelope.to));
        }
        drop(state);
        incoming.finish(envelope)
    }

    fn stop(&self) {
        if self.is_open.swap(false, Ordering::Relaxed) {
            let inbox = self.network.state().inboxes.remove(&self.node);
            drop(inbox);
        }
    }
}
