//! Transport within one process, for tests and for programs that run all nodes themselves.

use crate::transport::{Inbox, Transport, TransportError};
use raft::{Envelope, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A network within one process. Clones refer to the same network.
#[derive(Clone, Debug, Default)]
pub struct Local(Arc<Mutex<Network>>);

#[derive(Debug, Default)]
struct Network {
    nodes: BTreeMap<NodeId, Inbox>,
    /// The cut connections, each as a pair of sender and receiver.
    cut: BTreeSet<(NodeId, NodeId)>,
}

impl Local {
    /// Creates a network without nodes.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the transport for a node in this network.
    #[must_use]
    pub fn join(&self, node: NodeId) -> LocalTransport {
        LocalTransport {
            node,
            network: self.clone(),
        }
    }

    /// Cuts the connection from `from` to `to`, or restores it if `cut` is false.
    pub fn cut(&self, from: NodeId, to: NodeId, cut: bool) {
        let mut network = self.network();
        if cut {
            network.cut.insert((from, to));
        } else {
            network.cut.remove(&(from, to));
        }
    }

    fn network(&self) -> MutexGuard<'_, Network> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn to(&self, envelope: &Envelope) -> Option<Inbox> {
        let network = self.network();
        let link = (envelope.from, envelope.to);
        network
            .nodes
            .get(&envelope.to)
            .filter(|_| !network.cut.contains(&link))
            .cloned()
    }
}

/// The transport of one node in a [`Local`] network.
#[derive(Clone, Debug)]
pub struct LocalTransport {
    node: NodeId,
    network: Local,
}

impl Transport for LocalTransport {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.network.network().nodes.insert(self.node, inbox);
        Ok(())
    }

    fn send(&self, envelope: Envelope) {
        if let Some(inbox) = self.network.to(&envelope) {
            inbox.message(envelope);
        }
    }

    fn send_snapshot(&self, envelope: Envelope, _length: u64, data: &mut dyn Read) -> io::Result<()> {
        let inbox = self.network.to(&envelope);
        let inbox = inbox.ok_or_else(|| io::Error::from(io::ErrorKind::HostUnreachable))?;
        let mut incoming = inbox.snapshot(&envelope)?;
        io::copy(data, &mut incoming)?;
        incoming.finish(envelope)
    }

    fn stop(&self) {
        self.network.network().nodes.remove(&self.node);
    }
}
