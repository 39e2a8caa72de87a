//! Inbox of a node: messages and snapshots that arrive from the network.

use crate::Members;
use crate::engine::Event;
use crate::engine::backpressure::Backpressure;
use crate::engine::disk::Disk;
use crate::engine::events::Events;
use crate::engine::own::Own;
use crate::storage::{Origin, SnapshotWriter, Storage};
use raft::{Envelope, Message, NodeId};
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// Estimated size of a message without its entries, in bytes.
const MESSAGE_OVERHEAD_BYTES: usize = 128;

/// Receives messages and snapshots from the transport.
#[derive(Clone)]
pub struct Inbox {
    pub(crate) events: Events,
    pub(crate) storage: Arc<dyn Storage>,
    pub(crate) backpressure: Backpressure,
    pub(crate) members: Members,
    pub(crate) own: Own,
    pub(crate) election_timeout: Duration,
    #[cfg(feature = "zeromq")]
    pub(crate) observer: crate::replica::Observer,
}

impl std::fmt::Debug for Inbox {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Inbox")
            .field("own", &self.own)
            .finish_non_exhaustive()
    }
}

impl Inbox {
    /// Passes a message to the node. Blocks while too many messages are unhandled, which slows down the
    /// sender.
    pub fn message(&self, envelope: Envelope) {
        self.handle_with_backpressure(envelope, Disk::wake);
    }

    /// Like [`Inbox::message`], for async code: instead of blocking, it returns the message. Try again a
    /// millisecond later.
    #[must_use = "a returned message was not delivered"]
    pub fn try_message(&self, envelope: Envelope) -> Option<Envelope> {
        let bytes = MESSAGE_OVERHEAD_BYTES + entry_bytes(&envelope.message);
        if !self.backpressure.try_acquire(bytes) {
            return Some(envelope);
        }
        self.handle(envelope, bytes, Disk::wake);
        None
    }

    /// Like [`Inbox::message`], but writes the entries in the message on this thread, if no other thread uses
    /// the disk.
    pub(crate) fn message_with_entries(&self, envelope: Envelope) {
        self.handle_with_backpressure(envelope, Disk::work);
    }

    fn handle_with_backpressure(&self, envelope: Envelope, write: fn(&Disk)) {
        let bytes = MESSAGE_OVERHEAD_BYTES + entry_bytes(&envelope.message);
        self.backpressure.take(bytes);
        self.handle(envelope, bytes, write);
    }

    fn handle(&self, envelope: Envelope, bytes: usize, write: fn(&Disk)) {
        let handled = self
            .events
            .handle_on_this_thread_then(Event::Message(envelope, bytes), write);
        if handled.is_err() {
            self.backpressure.release(bytes);
        }
    }

    /// Reports that messages to `peer` were lost. Without this report, a leader would notice the loss only at
    /// a later heartbeat.
    pub fn unreachable(&self, peer: NodeId) {
        let _ = self.events.send_to_protocol_thread(Event::Unreachable(peer));
    }

    /// Starts receiving the snapshot that a message announces. Write its data to the returned [`Incoming`].
    ///
    /// # Errors
    /// The message has no snapshot, is for another node, or the disk cannot store it.
    pub fn snapshot(&self, envelope: &Envelope) -> io::Result<Incoming> {
        let Message::InstallSnapshot(snapshot) = &envelope.message else {
            return Err(invalid("the message names no snapshot"));
        };
        if (envelope.to, envelope.cluster) != (self.own.node, self.own.cluster) {
            return Err(invalid("the snapshot is for another node or cluster"));
        }
        let writer = self.storage.create_snapshot(snapshot, Origin::Received);
        Ok(Incoming {
            writer: writer.map_err(io::Error::other)?,
            inbox: self.clone(),
            left: None,
        })
    }

    /// Like [`Inbox::snapshot`], but the result accepts only data with exactly this length, so that a snapshot
    /// from a broken connection is never saved.
    ///
    /// # Errors
    /// See [`Inbox::snapshot`].
    pub fn snapshot_of_length(&self, envelope: &Envelope, length: u64) -> io::Result<Incoming> {
        Ok(Incoming {
            left: Some(length),
            ..self.snapshot(envelope)?
        })
    }

    /// Returns the known members, with their addresses and disks.
    #[must_use]
    pub const fn members(&self) -> &Members {
        &self.members
    }

    /// Returns the identity of this node.
    #[must_use]
    pub const fn own(&self) -> Own {
        self.own
    }

    /// Returns the minimum time after which a follower that hears no leader starts an election.
    #[must_use]
    pub const fn election_timeout(&self) -> Duration {
        self.election_timeout
    }
}

fn invalid(text: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, text)
}

fn entry_bytes(message: &Message) -> usize {
    match message {
        Message::AppendEntries { entries, .. } => usize::try_from(entries.bytes()).unwrap_or(usize::MAX),
        Message::Propose { command, .. } => command.len(),
        _ => 0,
    }
}

/// A snapshot that is being received.
pub struct Incoming {
    writer: Box<dyn SnapshotWriter>,
    inbox: Inbox,
    /// The number of bytes that are still missing, if the length is known.
    left: Option<u64>,
}

impl Incoming {
    /// Saves the data, then passes the message to the node.
    ///
    /// # Errors
    /// The data is incomplete, or could not be saved.
    pub fn finish(self, envelope: Envelope) -> io::Result<()> {
        if self.left.is_some_and(|left| left > 0) {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.writer.finish().map_err(io::Error::other)?;
        self.inbox.message(envelope);
        Ok(())
    }
}

impl io::Write for Incoming {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.left.is_some_and(|left| left < bytes.len() as u64) {
            return Err(invalid("the snapshot is longer than announced"));
        }
        let written = self.writer.write(bytes)?;
        self.left = self.left.map(|left| left - written as u64);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}
