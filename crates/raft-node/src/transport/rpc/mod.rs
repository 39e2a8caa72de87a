//! What the gRPC and ZeroMQ transports share: both make the calls of `proto/transport.proto`.

mod outgoing;
mod queue;
mod runtime;
mod snapshot;

pub(super) use outgoing::{Client, Outgoing};
pub(super) use queue::Queue;
pub(super) use runtime::Runtime;
pub(super) use snapshot::{CHUNK_TIMEOUT, Chunk, Chunks, Download};

use crate::transport::Inbox;
use raft::Envelope;
use std::io;
use std::time::Duration;

/// Interval between two pings on a connection.
pub(super) const PING_EVERY: Duration = Duration::from_secs(5);
/// The time limit for a handshake, and for the answer to a ping.
pub(super) const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(super) struct Identity {
    #[prost(uint32, tag = "1")]
    node: u32,
    #[prost(fixed32, tag = "2")]
    cluster: u32,
    /// The random id of the cluster, or zero if it is unknown.
    #[prost(fixed64, tag = "3")]
    random_id: u64,
}

impl Identity {
    pub(super) fn of(inbox: &Inbox) -> Self {
        Self {
            node: inbox.own().node.0,
            cluster: inbox.own().cluster.0,
            random_id: inbox.members().identity().cluster,
        }
    }
}

/// Passes a message to the node. Waits while the node is behind, without blocking the thread.
pub(super) async fn deliver(inbox: &Inbox, mut envelope: Envelope) {
    while let Some(returned) = inbox.try_message(envelope) {
        envelope = returned;
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
}

pub(super) fn invalid(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}
