//! TCP transport, with or without TLS.
//!
//! Each pair of nodes has several connections in each direction, each with its own thread. So an unresponsive
//! node does not delay other nodes, and votes never wait for entries.

mod connections;
mod handshake;
mod outgoing;
mod stream;
#[cfg(feature = "tls")]
mod tls;

#[cfg(feature = "tls")]
pub use tls::{Tls, certificate_end, certificate_name};

pub(super) use handshake::{Purpose, check_member};
#[cfg(all(test, target_os = "linux"))]
pub(super) use stream::STALL_TIMEOUT;
pub(super) use stream::{Connect, PlainConnector, Stream, call};
#[cfg(feature = "grpc")]
pub(super) use tls::{check_certificate, explain, server_name};

use crate::port::Guard;
use crate::transport::tcp::connections::Connections;
use crate::transport::tcp::handshake::{read_frame, write_frame};
use crate::transport::tcp::outgoing::Sending;
use crate::transport::tcp::stream::linger_until_closed;
#[cfg(feature = "tls")]
use crate::transport::udp::Sessions;
use crate::transport::warnings::Warnings;
use crate::transport::{Inbox, MESSAGE_BYTES_MAX, Transport, TransportError, addresses_to_bind, is_bulk};
use raft::{Envelope, Message, NodeId};
use std::collections::HashMap;
use std::io::{self, Read, Write};
use std::mem;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// The reply of a node that has saved a snapshot.
const SNAPSHOT_SAVED_REPLY: u8 = 1;
/// Interval between two checks whether the node at the other end of a connection is still a member.
const MEMBER_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Time limit for closing the port when the transport stops.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// A TCP transport, which listens on a port for the other nodes.
pub struct Tcp {
    address: SocketAddr,
    port: Mutex<Port>,
    inbox: OnceLock<Inbox>,
    outgoing: Mutex<HashMap<(NodeId, bool), Sending>>,
    shared: Arc<Shared>,
}

/// The port on which a transport listens.
enum Port {
    /// The transport has not started.
    Open(TcpListener),
    /// A thread accepts connections. When it has closed the port, it drops its end of this channel.
    Accepting(Receiver<()>),
    Closed,
}

/// The parts of the transport that its threads use.
struct Shared {
    connect: Arc<dyn Connect>,
    connections: Arc<Connections>,
    warnings: Warnings,
    /// The sessions for datagrams, if this node accepts them.
    #[cfg(feature = "tls")]
    datagrams: OnceLock<Arc<Sessions>>,
}

impl std::fmt::Debug for Tcp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Tcp")
            .field("address", &self.address)
            .finish_non_exhaustive()
    }
}

impl Tcp {
    /// Returns whether the threads of all connections wait for messages.
    #[cfg(test)]
    pub(super) fn is_idle(&self) -> bool {
        let outgoing = self.outgoing.lock().unwrap_or_else(PoisonError::into_inner);
        outgoing.values().all(Sending::is_idle)
    }

    /// Listens on a loopback address such as `127.0.0.1:7001`, without encryption. With port 0, the system chooses a
    /// port.
    ///
    /// # Errors
    /// Other machines can reach the address, or it cannot be used, for example because another program has the port.
    pub fn listen(address: &str) -> Result<Self, TransportError> {
        Self::listen_with(address, Arc::new(PlainConnector), Guard::None)
    }

    /// Like [`Tcp::listen`], but on any address. **Whoever reaches it can read and change all data.**
    ///
    /// # Errors
    /// The address cannot be used.
    pub fn listen_on_trusted_network(address: &str) -> Result<Self, TransportError> {
        Self::listen_with(address, Arc::new(PlainConnector), Guard::TrustedNetwork)
    }

    fn listen_with(address: &str, connect: Arc<dyn Connect>, guard: Guard) -> Result<Self, TransportError> {
        let listener = TcpListener::bind(&addresses_to_bind(address, guard)?[..]);
        let opened = listener.and_then(|listener| Ok((listener.local_addr()?, listener)));
        let (address, listener) = opened.map_err(TransportError::listen(address))?;
        Ok(Self {
            address,
            port: Mutex::new(Port::Open(listener)),
            inbox: OnceLock::new(),
            outgoing: Mutex::default(),
            shared: Arc::new(Shared {
                connect,
                connections: Arc::default(),
                warnings: Warnings::default(),
                #[cfg(feature = "tls")]
                datagrams: OnceLock::new(),
            }),
        })
    }

    /// Returns the address on which this transport listens.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    fn port(&self) -> MutexGuard<'_, Port> {
        self.port.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Allows other nodes to open sessions for datagrams. The returned collection contains the sessions that
    /// they open.
    #[cfg(feature = "tls")]
    pub(super) fn accept_datagrams(&self) -> Arc<Sessions> {
        self.shared.datagrams.get_or_init(Arc::default).clone()
    }

    #[cfg(feature = "tls")]
    pub(super) fn connect(&self) -> Arc<dyn Connect> {
        self.shared.connect.clone()
    }
}

impl Transport for Tcp {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        let (closes, closed) = channel();
        let Port::Open(listener) = mem::replace(&mut *self.port(), Port::Accepting(closed)) else {
            return Err(TransportError::started_twice());
        };
        inbox.members().require_addresses();
        let (shared, own) = (self.shared.clone(), inbox.clone());
        let accept = move || {
            accept(&listener, &shared, &own);
            drop(listener);
            drop(closes);
        };
        let started = thread::Builder::new().name("listen".to_owned()).spawn(accept);
        started.map_err(TransportError::listen(&self.address.to_string()))?;
        let _ = self.inbox.set(inbox);
        Ok(())
    }

    fn send(&self, envelope: Envelope) {
        let Some(inbox) = self.inbox.get() else { return };
        let (to, has_entries) = (envelope.to, is_bulk(&envelope));
        let mut outgoing = self.outgoing.lock().unwrap_or_else(PoisonError::into_inner);
        let sending = if let Some(sending) = outgoing.get(&(to, has_entries)) {
            sending
        } else {
            let purpose = if has_entries {
                Purpose::Log
            } else {
                Purpose::Urgent
            };
            let Ok(sending) = Sending::start(to, purpose, inbox.clone(), self.shared.clone()) else {
                return inbox.unreachable(to);
            };
            outgoing.entry((to, has_entries)).or_insert(sending)
        };
        if !sending.push(envelope) {
            inbox.unreachable(to);
        }
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        let inbox = self.inbox.get().ok_or(io::ErrorKind::NotConnected)?;
        let mut stream = call(&*self.shared.connect, envelope.to, Purpose::Snapshot, inbox)?;
        let _registered = self.shared.connections.register(stream.socket())?;
        write_frame(&mut stream, &envelope.encode())?;
        stream.write_all(&length.to_le_bytes())?;
        let sent = io::copy(&mut data.take(length), &mut stream)?;
        stream.flush()?;
        // The receiver may need minutes to sync a large snapshot, so there is no time limit. If the receiver
        // is lost, TCP ends the connection.
        stream.socket().set_read_timeout(None)?;
        let mut answer = [0];
        stream.read_exact(&mut answer)?;
        if sent == length && answer == [SNAPSHOT_SAVED_REPLY] {
            return Ok(());
        }
        Err(io::Error::other("the receiver did not save the snapshot"))
    }

    fn stop(&self) {
        if self.shared.connections.stop() {
            let outgoing = self.outgoing.lock().unwrap_or_else(PoisonError::into_inner);
            outgoing.values().for_each(Sending::stop);
        }
        // A restarted node needs the same port, so wait until it is closed.
        let mut port = self.port();
        if let Port::Accepting(closed) = mem::replace(&mut *port, Port::Closed) {
            // The listening thread waits for a connection, so open one to wake it. It then ends.
            let _ = TcpStream::connect_timeout(&self.address, Duration::from_millis(100));
            let _ = closed.recv_timeout(CLOSE_TIMEOUT);
        }
    }
}

impl Drop for Tcp {
    fn drop(&mut self) {
        self.stop();
    }
}

fn accept(listener: &TcpListener, shared: &Arc<Shared>, inbox: &Inbox) {
    loop {
        let accepted = listener.accept();
        if shared.connections.stopped.load(Ordering::SeqCst) {
            return;
        }
        let started = accepted.and_then(|(stream, from)| {
            let registered = shared.connections.register(&stream)?;
            let (shared, inbox) = (shared.clone(), inbox.clone());
            let serve = move || {
                if let Err(error) = receive(&shared, stream, &inbox) {
                    let ip = from.ip();
                    match error.kind() {
                        io::ErrorKind::PermissionDenied | io::ErrorKind::InvalidData => shared
                            .warnings
                            .warn(format!("a connection from {ip} was refused: {error}")),
                        _ => log::debug!("a connection from {ip} ended: {error}"),
                    }
                }
                drop(registered);
            };
            thread::Builder::new().name(format!("from {from}")).spawn(serve)
        });
        if let Err(error) = started {
            // There may be too many open files or threads, so wait until some are closed.
            shared
                .warnings
                .warn(format!("cannot accept a connection: {error}"));
            thread::sleep(Duration::from_millis(50));
        }
    }
}

fn receive(shared: &Shared, stream: TcpStream, inbox: &Inbox) -> io::Result<()> {
    let mut stream = shared.connect.accept(stream, inbox)?;
    let answered = handshake::answer(&mut *stream, inbox);
    if answered.is_err() {
        linger_until_closed(stream.socket());
    }
    let (from, purpose) = answered?;
    match purpose {
        Purpose::Snapshot => return receive_snapshot(&mut *stream, from, inbox),
        #[cfg(feature = "tls")]
        Purpose::Datagrams => {
            return match shared.datagrams.get() {
                Some(sessions) => sessions.serve(&mut *stream, from, inbox),
                // This node accepts no datagrams, so the caller sends everything by TCP.
                None => Ok(()),
            };
        }
        #[cfg(not(feature = "tls"))]
        Purpose::Datagrams => return Ok(()),
        Purpose::Urgent | Purpose::Log => {}
    }
    // There is no time limit for the next message, because a connection may be idle.
    stream.socket().set_read_timeout(None)?;
    let mut stream = io::BufReader::with_capacity(256 << 10, stream);
    let called = shared.connections.caller(from);
    let mut checked = Instant::now();
    loop {
        let envelope = read_envelope(&mut stream, from)?;
        if checked.elapsed() >= MEMBER_CHECK_INTERVAL {
            check_member(from, inbox)?;
            checked = Instant::now();
        }
        called.store(true, Ordering::Relaxed);
        // Only a follower writes entries on this thread. If a leader did so for a forwarded command, it would
        // not read the next one during the sync, and the sender might give up.
        let is_append = matches!(envelope.message, Message::AppendEntries { .. });
        // If more messages have arrived, read them first, so that their entries share one sync.
        if is_append && stream.buffer().is_empty() {
            inbox.message_with_entries(envelope);
        } else {
            inbox.message(envelope);
        }
    }
}

fn read_envelope(stream: &mut impl Read, from: NodeId) -> io::Result<Envelope> {
    let bytes = read_frame(stream, MESSAGE_BYTES_MAX)?;
    let envelope =
        Envelope::decode(&bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    if envelope.from != from {
        let text = format!("node {from} sent a message in the name of node {}", envelope.from);
        return Err(io::Error::new(io::ErrorKind::InvalidData, text));
    }
    Ok(envelope)
}

fn receive_snapshot(mut stream: &mut dyn Stream, from: NodeId, inbox: &Inbox) -> io::Result<()> {
    let envelope = read_envelope(&mut stream, from)?;
    let mut length = [0; 8];
    stream.read_exact(&mut length)?;
    let length = u64::from_le_bytes(length);
    let mut incoming = inbox.snapshot_of_length(&envelope, length)?;
    io::copy(&mut (&mut stream).take(length), &mut incoming)?;
    incoming.finish(envelope)?;
    stream.write_all(&[SNAPSHOT_SAVED_REPLY])?;
    stream.flush()
}
