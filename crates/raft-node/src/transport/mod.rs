//! Transports, which carry messages between nodes.

mod boxed;
#[cfg(feature = "grpc")]
mod grpc;
mod local;
#[cfg(any(feature = "grpc", feature = "zeromq"))]
mod rpc;
mod tcp;
#[cfg(all(test, feature = "tls"))]
mod tests;
#[cfg(feature = "tls")]
mod udp;
mod warnings;
#[cfg(feature = "zeromq")]
mod zeromq;

pub use crate::engine::inbox::{Inbox, Incoming};
#[cfg(feature = "grpc")]
pub use grpc::Grpc;
pub use local::Local;
pub use tcp::Tcp;
#[cfg(feature = "tls")]
pub use tcp::{Tls, certificate_end, certificate_name};
#[cfg(feature = "tls")]
pub use udp::Udp;
#[cfg(feature = "zeromq")]
pub use zeromq::ZeroMq;

use crate::handshake::is_hello;
use crate::port::{Guard, Port, without_password};
use raft::{Envelope, Message};
use std::io::{self, Read};
use std::net::SocketAddr;
use thiserror::Error;

/// The maximum length of a message: one entry of the maximum size, and some room for the other fields.
const MESSAGE_BYTES_MAX: usize = (1 << 30) + (1 << 20);
/// The maximum size of the messages that wait for a connection. Further ones are dropped, and Raft sends them again.
const QUEUE_BYTES_MAX: u64 = 64 << 20;
/// The maximum number of connections on a transport's port.
const CONNECTIONS_MAX: usize = 1_000;
/// What to do if two nodes have different cluster ids.
const SAME_CLUSTER_HINT: &str = "start all nodes with the same cluster name and the same first members, including \
                            removed ones. A node that joins later is not one of them (`joins = true`, if it has a \
                            config file). If one of the two is left over from an earlier cluster, stop it";

/// Carries messages between nodes. It may lose, delay, repeat and reorder them.
///
/// It only moves envelopes. The nodes check each other for wiped disks, removed members and old versions with
/// messages of their own, which look like any other to the transport. [`Members::addresses`](crate::Members::addresses)
/// tells where a node is.
pub trait Transport: Send + Sync + 'static {
    /// Starts to receive messages, and passes them to `inbox`. Called once, before any message is sent.
    ///
    /// # Errors
    /// The transport cannot receive messages, for example because the system cannot start a thread.
    fn start(&self, inbox: Inbox) -> Result<(), TransportError>;

    /// Sends a message without blocking. If too many messages to the receiver are waiting, the message is
    /// dropped and reported with [`Inbox::unreachable`].
    fn send(&self, envelope: Envelope);

    /// Sends a snapshot message together with its data, which has `length` bytes. Returns once the receiver
    /// has saved both.
    ///
    /// # Errors
    /// The receiver did not confirm that it has saved the snapshot.
    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()>;

    /// Stops sending and receiving. Afterwards, a restarted node can use the same address. Called once.
    fn stop(&self);
}

/// An error that prevented a transport from starting.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum TransportError {
    /// The address cannot be used.
    #[error("cannot listen on {address}: {}", crate::error::listen_problem(.error))]
    Listen {
        address: String,
        /// The error of the operating system.
        error: io::Error,
    },
    /// Other machines could reach a port that is not encrypted.
    #[error(
        "{address} can be reached from other machines, and is not encrypted: use `listen_encrypted` of `Tcp` or \
         `Grpc`. Or, if you trust all who can reach that port or read its traffic, use `listen_on_trusted_network`"
    )]
    NeedsEncryption {
        /// The address that other machines can reach.
        address: SocketAddr,
    },
    /// The settings are invalid. The text explains how to fix them.
    #[error("{0}")]
    Settings(String),
}

impl TransportError {
    fn listen(address: &str) -> impl FnOnce(io::Error) -> Self {
        move |error| Self::Listen {
            address: without_password(address),
            error,
        }
    }

    fn started_twice() -> Self {
        Self::Settings("a transport can start only once".to_owned())
    }
}

/// Returns the addresses that a transport may bind for `address`.
fn addresses_to_bind(address: &str, guard: Guard) -> Result<Vec<SocketAddr>, TransportError> {
    let port = Port::resolve(address).map_err(TransportError::listen(address))?;
    port.check(guard)
        .map_err(|address| TransportError::NeedsEncryption { address })
}

/// Returns whether a message may be large, and so needs another connection than votes and heartbeats.
fn is_bulk(envelope: &Envelope) -> bool {
    matches!(
        envelope.message,
        Message::AppendEntries { .. } | Message::Propose { .. }
    ) && !is_hello(envelope)
}

/// Returns the approximate memory use of a message in bytes.
fn memory_bytes(envelope: &Envelope) -> u64 {
    128 + match &envelope.message {
        Message::AppendEntries { entries, .. } => entries.bytes() + entries.len() * raft::Config::ENTRY_BYTES,
        Message::Propose { command, .. } => command.len() as u64,
        _ => 0,
    }
}
