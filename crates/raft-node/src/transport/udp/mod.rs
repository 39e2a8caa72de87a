//! UDP transport. Each pair of nodes also has TCP connections, which open a session for the datagrams, and
//! carry messages that are too long for a datagram.

mod datagram;
mod receive;
mod route;
mod socket;

pub(super) use receive::Sessions;

use crate::transport::udp::datagram::CONTENT_BYTES_MAX;
use crate::transport::udp::route::Route;
use crate::transport::udp::socket::Socket;
use crate::transport::{Inbox, Tcp, Transport, TransportError};
use raft::{Envelope, Message, NodeId};
use std::collections::HashMap;
use std::io::{self, Read};
use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;

/// A UDP transport. Short messages travel by UDP. Long messages, forwarded commands and snapshots travel by
/// TCP. While datagrams do not arrive, for example because of a firewall, everything travels by TCP. Requires the
/// feature `tls`.
///
/// Datagrams are encrypted. The nodes exchange the key over TCP, so it is secret only if that connection uses
/// TLS.
pub struct Udp {
    tcp: Tcp,
    socket: Arc<Socket>,
    inbox: OnceLock<Inbox>,
    routes: Mutex<HashMap<NodeId, Arc<Route>>>,
    stopped: Arc<AtomicBool>,
}

impl std::fmt::Debug for Udp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Udp")
            .field("address", &self.address())
            .finish_non_exhaustive()
    }
}

impl Udp {
    /// Adds UDP to a TCP transport, on the same address and port.
    ///
    /// # Errors
    /// Another program uses the UDP port.
    pub fn with(tcp: Tcp) -> Result<Self, TransportError> {
        let address = tcp.address();
        let socket = Socket::bind(address).map_err(|error| TransportError::Listen {
            address: format!("{address} (UDP)"),
            error,
        })?;
        tcp.accept_datagrams();
        Ok(Self {
            tcp,
            socket: Arc::new(socket),
            inbox: OnceLock::new(),
            routes: Mutex::default(),
            stopped: Arc::default(),
        })
    }

    /// Returns the address on which this transport listens, both with TCP and with UDP.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.tcp.address()
    }

    #[cfg(test)]
    pub(super) fn sends_datagrams_to(&self, to: NodeId) -> bool {
        self.route(to).is_some_and(|route| route.is_usable())
    }

    /// Returns the route to a node. If the node is new, also starts the thread that opens a session for
    /// datagrams.
    fn route(&self, to: NodeId) -> Option<Arc<Route>> {
        let inbox = self.inbox.get()?;
        let mut routes = self.routes.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(route) = routes.get(&to) {
            return Some(route.clone());
        }
        let route = Arc::new(Route::new());
        let (own, socket, inbox) = (route.clone(), self.socket.clone(), inbox.clone());
        let (connect, stopped) = (self.tcp.connect(), self.stopped.clone());
        thread::Builder::new()
            .name(format!("datagrams to {to}"))
            .spawn(move || own.run(to, &socket, &*connect, &inbox, &stopped))
            .ok()?;
        routes.insert(to, route.clone());
        Some(route)
    }
}

impl Transport for Udp {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.tcp.start(inbox.clone())?;
        let (stopped, own) = (self.stopped.clone(), inbox.clone());
        let sessions = self.tcp.accept_datagrams();
        let receive = move |socket: &UdpSocket| sessions.receive(socket, &own, &stopped);
        self.socket
            .receive_with(receive)
            .map_err(|error| TransportError::Listen {
                address: "UDP".to_owned(),
                error,
            })?;
        let _ = self.inbox.set(inbox);
        Ok(())
    }

    fn send(&self, envelope: Envelope) {
        // Forwarded commands and their outcomes must travel by TCP: a client waits for the outcome, and nodes
        // do not repeat these messages if they are lost.
        let may_be_lost = !matches!(
            envelope.message,
            Message::Propose { .. } | Message::ProposeReply { .. }
        );
        let fits = may_be_lost && envelope.encoded_len() <= CONTENT_BYTES_MAX;
        let sent = fits
            && self
                .route(envelope.to)
                .is_some_and(|route| route.send(&self.socket, &envelope.encode()));
        if !sent {
            self.tcp.send(envelope);
        }
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.tcp.send_snapshot(envelope, length, data)
    }

    fn stop(&self) {
        self.stopped.store(true, Ordering::SeqCst);
        self.tcp.stop();
        self.socket.close();
    }
}

impl Drop for Udp {
    fn drop(&mut self) {
        self.stop();
    }
}
