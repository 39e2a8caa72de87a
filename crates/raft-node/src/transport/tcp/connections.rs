//! The open connections of a transport, so that it can close them when it stops. Also records which nodes
//! have sent messages.

use crate::mutex::lock;
use crate::transport::CONNECTIONS_MAX;
use raft::NodeId;
use std::collections::HashMap;
use std::io;
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

#[derive(Default)]
pub(super) struct Connections {
    open: Mutex<OpenConnections>,
    pub(super) stopped: AtomicBool,
    /// The nodes that have connected to this one. The flag is set if the node has sent a message since the
    /// last call of `has_called`.
    callers: Mutex<HashMap<NodeId, Arc<AtomicBool>>>,
}

#[derive(Default)]
struct OpenConnections {
    last: u64,
    streams: HashMap<u64, TcpStream>,
}

/// A connection that [`Connections::stop`] closes. Dropping this value removes the connection from the list.
pub(super) struct ConnectionGuard(Arc<Connections>, u64);

impl Drop for ConnectionGuard {
    fn drop(&mut self) {
        lock(&self.0.open).streams.remove(&self.1);
    }
}

impl Connections {
    pub(super) fn register(self: &Arc<Self>, stream: &TcpStream) -> io::Result<ConnectionGuard> {
        let copy = stream.try_clone()?;
        let mut open = lock(&self.open);
        if self.stopped.load(Ordering::SeqCst) {
            return Err(io::Error::new(
                io::ErrorKind::ConnectionAborted,
                "the node has stopped",
            ));
        }
        if open.streams.len() >= CONNECTIONS_MAX {
            return Err(io::Error::other(format!(
                "{CONNECTIONS_MAX} connections are open"
            )));
        }
        open.last += 1;
        let number = open.last;
        open.streams.insert(number, copy);
        Ok(ConnectionGuard(Arc::clone(self), number))
    }

    /// Closes all connections. Returns false if this function was called before.
    pub(super) fn stop(&self) -> bool {
        let is_first = !self.stopped.swap(true, Ordering::SeqCst);
        for stream in lock(&self.open).streams.values() {
            let _ = stream.shutdown(Shutdown::Both);
        }
        is_first
    }

    /// Returns the flag to set whenever a message from `node` arrives.
    pub(super) fn caller(&self, node: NodeId) -> Arc<AtomicBool> {
        lock(&self.callers).entry(node).or_default().clone()
    }

    /// Returns whether a node has sent a message since the last call.
    pub(super) fn has_called(&self, node: NodeId) -> bool {
        lock(&self.callers)
            .get(&node)
            .is_some_and(|called| called.swap(false, Ordering::Relaxed))
    }
}
