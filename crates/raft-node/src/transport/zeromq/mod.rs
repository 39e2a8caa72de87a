//! ZeroMQ transport. `proto/transport.proto` describes its frames.

mod client;
mod fan_out;
mod server;

use crate::port::Guard;
use crate::transport::rpc::{ANSWER_TIMEOUT, Outgoing, PING_EVERY, Runtime};
use crate::transport::zeromq::client::Dealer;
use crate::transport::{Inbox, MESSAGE_BYTES_MAX, Transport, TransportError, addresses_to_bind};
use omq_tokio::endpoint::Host;
use omq_tokio::{Endpoint, Options, Socket, SocketType};
use raft::Envelope;
use std::io::{self, Read};
use std::net::SocketAddr;

const IDENTIFY: &[u8] = b"Identify";
const SEND: &[u8] = b"Send";
const SEND_SNAPSHOT: &[u8] = b"SendSnapshot";
const OK: &[u8] = b"ok";
const ERROR: &[u8] = b"error";

/// A ZeroMQ transport. It neither encrypts nor authenticates, so use it only on one machine or in a trusted network.
/// Requires the feature `zeromq`.
///
/// It runs on a thread of its own, so the program needs no async runtime. It does not need libzmq either.
pub struct ZeroMq {
    router: (Socket, SocketAddr),
    publisher: Option<(Socket, SocketAddr)>,
    outgoing: Outgoing<Dealer>,
    guard: Guard,
}

impl std::fmt::Debug for ZeroMq {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ZeroMq")
            .field("address", &self.address())
            .finish_non_exhaustive()
    }
}

impl ZeroMq {
    /// Listens on a loopback address such as `127.0.0.1:7001`, without encryption. With port 0, the system chooses a
    /// port.
    ///
    /// # Errors
    /// Other machines can reach the address, or it cannot be used, for example because another program has the port.
    pub fn listen(address: &str) -> Result<Self, TransportError> {
        Self::listen_with(address, Guard::None)
    }

    /// Like [`ZeroMq::listen`], but on any address. **Whoever reaches it can read and change all data.**
    ///
    /// # Errors
    /// The address cannot be used.
    pub fn listen_on_trusted_network(address: &str) -> Result<Self, TransportError> {
        Self::listen_with(address, Guard::TrustedNetwork)
    }

    fn listen_with(address: &str, guard: Guard) -> Result<Self, TransportError> {
        let runtime = Runtime::start("zeromq").map_err(TransportError::listen(address))?;
        Ok(Self {
            router: bind(&runtime, address, guard, SocketType::Router, options())?,
            publisher: None,
            outgoing: Outgoing::new(runtime, ()),
            guard,
        })
    }

    /// Also publishes every committed command on a PUB socket. **Whoever reaches that address reads them all.** So
    /// one beyond loopback needs [`ZeroMq::listen_on_trusted_network`].
    ///
    /// A message has a topic and further frames. Indexes are decimal numbers.
    ///
    /// | topic | frames |
    /// |---|---|
    /// | `command` | the index of the previous command, the index of this command, its bytes |
    /// | `position` | the index of the previous command; sent once a second |
    ///
    /// A subscriber remembers the last index that it has handled:
    ///
    /// - If the previous index is higher, it has missed commands, because it was slow or disconnected. After a
    ///   snapshot, the previous index is that of the snapshot, so there may have been none.
    /// - If a command's index is not higher, it is a duplicate: a restarted node publishes the commands that it
    ///   applies again, which excludes those that a durable state machine already has. All nodes publish the same
    ///   commands, so a subscriber can connect to several.
    ///
    /// The node never waits for a subscriber: it queues up to 16,384 commands and 64 MiB, and drops further ones. No
    /// call fetches the commands that a subscriber has missed, so after a gap it must read the state itself.
    ///
    /// # Errors
    /// See [`ZeroMq::listen`].
    pub fn with_fan_out(mut self, address: &str) -> Result<Self, TransportError> {
        let runtime = &self.outgoing.runtime;
        self.publisher = Some(bind(
            runtime,
            address,
            self.guard,
            SocketType::Pub,
            fan_out::options(),
        )?);
        Ok(self)
    }

    /// Returns the address on which this transport listens for other nodes.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.router.1
    }

    /// Returns the address on which this transport listens for subscribers.
    #[must_use]
    pub fn fan_out_address(&self) -> Option<SocketAddr> {
        self.publisher.as_ref().map(|(_, address)| *address)
    }
}

impl Transport for ZeroMq {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.outgoing.start(inbox.clone())?;
        let runtime = &self.outgoing.runtime.handle;
        if let Some((socket, _)) = &self.publisher {
            runtime.spawn(fan_out::publish(socket.clone(), &inbox));
        }
        runtime.spawn(server::serve(self.router.0.clone(), inbox));
        Ok(())
    }

    fn send(&self, envelope: Envelope) {
        self.outgoing.send(envelope);
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.outgoing.send_snapshot(&envelope, length, data)
    }

    fn stop(&self) {
        self.outgoing.runtime.stop();
    }
}

fn options() -> Options {
    // The queues count messages, which may be large.
    Options::new()
        .send_hwm(64)
        .recv_hwm(64)
        .max_message_size(MESSAGE_BYTES_MAX)
        .handshake_timeout(ANSWER_TIMEOUT)
        .heartbeat_interval(PING_EVERY)
        .heartbeat_timeout(ANSWER_TIMEOUT)
}

fn endpoint(address: SocketAddr) -> Endpoint {
    Endpoint::Tcp {
        host: Host::Ip(address.ip()),
        port: address.port(),
    }
}

fn io_error(error: omq_tokio::Error) -> io::Error {
    match error {
        omq_tokio::Error::Io(error) => error,
        error => io::Error::other(error),
    }
}

fn bind(
    runtime: &Runtime,
    address: &str,
    guard: Guard,
    kind: SocketType,
    options: Options,
) -> Result<(Socket, SocketAddr), TransportError> {
    let resolved = addresses_to_bind(address, guard)?.first().copied();
    let bound = runtime.run(async move {
        let mut address = resolved.ok_or(io::ErrorKind::AddrNotAvailable)?;
        let socket = Socket::try_new(kind, options).map_err(io_error)?;
        if let Endpoint::Tcp { port, .. } = socket.bind(endpoint(address)).await.map_err(io_error)? {
            address.set_port(port);
        }
        Ok((socket, address))
    });
    bound.map_err(TransportError::listen(address))
}
