//! gRPC transport, with or without TLS. `proto/transport.proto` describes its service.

mod client;
mod codec;
mod server;

use crate::port::Guard;
use crate::transport::grpc::client::Connection;
use crate::transport::rpc::{Outgoing, Runtime};
use crate::transport::{Inbox, Tls, Transport, TransportError, addresses_to_bind};
use raft::Envelope;
use std::io::{self, Read};
use std::net::{SocketAddr, TcpListener};
use std::sync::{Mutex, PoisonError};

const IDENTIFY: &str = "/raft.v1.Transport/Identify";
const SEND: &str = "/raft.v1.Transport/Send";
const SEND_SNAPSHOT: &str = "/raft.v1.Transport/SendSnapshot";

/// A gRPC transport, which serves `raft.v1.Transport` of the file `proto/transport.proto` in this crate. Requires
/// the feature `grpc`.
///
/// It runs on a thread of its own, so the program needs no async runtime.
pub struct Grpc {
    address: SocketAddr,
    /// The port, until the transport starts.
    listener: Mutex<Option<TcpListener>>,
    outgoing: Outgoing<Connection>,
}

impl std::fmt::Debug for Grpc {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Grpc")
            .field("address", &self.address)
            .finish_non_exhaustive()
    }
}

impl Grpc {
    /// Listens on a loopback address such as `127.0.0.1:7001`, without encryption. With port 0, the system chooses a
    /// port.
    ///
    /// # Errors
    /// Other machines can reach the address, or it cannot be used, for example because another program has the port.
    pub fn listen(address: &str) -> Result<Self, TransportError> {
        Self::listen_with(address, None, Guard::None)
    }

    /// Like [`Grpc::listen`], but on any address. **Whoever reaches it can read and change all data.**
    ///
    /// # Errors
    /// The address cannot be used.
    pub fn listen_on_trusted_network(address: &str) -> Result<Self, TransportError> {
        Self::listen_with(address, None, Guard::TrustedNetwork)
    }

    /// Like [`Grpc::listen`], but on any address. Encrypts all messages, and accepts only nodes with their own
    /// certificate from the same authority.
    ///
    /// # Errors
    /// The address cannot be used.
    pub fn listen_encrypted(address: &str, tls: Tls) -> Result<Self, TransportError> {
        Self::listen_with(address, Some(tls.for_http2()), Guard::Encryption)
    }

    fn listen_with(address: &str, tls: Option<Tls>, guard: Guard) -> Result<Self, TransportError> {
        Self::bind(&addresses_to_bind(address, guard)?, tls).map_err(TransportError::listen(address))
    }

    fn bind(addresses: &[SocketAddr], tls: Option<Tls>) -> io::Result<Self> {
        let listener = TcpListener::bind(addresses)?;
        listener.set_nonblocking(true)?;
        Ok(Self {
            address: listener.local_addr()?,
            listener: Mutex::new(Some(listener)),
            outgoing: Outgoing::new(Runtime::start("grpc")?, tls),
        })
    }

    /// Returns the address on which this transport listens.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    fn take_listener(&self) -> Option<TcpListener> {
        self.listener
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .take()
    }
}

impl Transport for Grpc {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.outgoing.start(inbox.clone())?;
        let listener = self.take_listener().ok_or_else(TransportError::started_twice)?;
        let tls = self.outgoing.settings.clone();
        let started = self.outgoing.runtime.run(async move {
            tokio::spawn(server::serve(listener.try_into()?, tls, inbox));
            Ok(())
        });
        started.map_err(TransportError::listen(&self.address.to_string()))
    }

    fn send(&self, envelope: Envelope) {
        self.outgoing.send(envelope);
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.outgoing.send_snapshot(&envelope, length, data)
    }

    fn stop(&self) {
        self.take_listener();
        self.outgoing.runtime.stop();
    }
}
