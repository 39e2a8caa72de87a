//! Transports, which carry messages between nodes.

#[cfg(all(test, feature = "tls"))]
mod faults;
mod local;
mod tcp;
#[cfg(feature = "tls")]
mod udp;

pub use crate::engine::inbox::{Inbox, Incoming};
pub use local::Local;
pub use tcp::Tcp;
#[cfg(feature = "tls")]
pub use tcp::{Tls, certificate_end, certificate_name};
#[cfg(feature = "tls")]
pub use udp::Udp;

use raft::Envelope;
use std::io::{self, Read};
use thiserror::Error;

/// Carries messages between nodes. It may lose, delay, repeat and reorder them.
///
/// It only moves envelopes. The nodes check each other for wiped disks, removed members and old versions with
/// messages of their own, which look like any other to the transport.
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
    /// The settings are invalid. The text explains how to fix them.
    #[error("{0}")]
    Settings(String),
}
