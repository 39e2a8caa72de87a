//! Snapshot transfer between nodes (§7), in chunks.
//!
//! The next chunk is sent when the previous one is confirmed, and a lost chunk is sent again. After
//! `CHUNK_ATTEMPTS_MAX` failed attempts, the sender aborts the transfer and reports the failure to its Raft core.

use super::Content;
use crate::action::Running;
use crate::cluster::disk::SavedSnapshot;
use crate::cluster::journal::{Causes, EventKind};
use crate::cluster::view::SnapshotView;
use crate::cluster::{Cluster, ScheduledEvent};
use crate::id::{Endpoint, EventId};
use raft::{Envelope, Input, LogId, Micros, NodeId, Role};
use std::sync::Arc;

/// Maximum number of times that a chunk is sent before the transfer is aborted.
const CHUNK_ATTEMPTS_MAX: u32 = 3;
/// Time to wait for a confirmation, in addition to two round trips.
const CONFIRMATION_TIMEOUT: Micros = Micros::from_millis(20);

/// State of a snapshot transfer on the sender's side.
#[derive(Clone, Debug)]
pub(crate) struct OutgoingSnapshot {
    /// Id of the transfer, unique in the cluster.
    pub(crate) transfer: u64,
    envelope: Envelope,
    saved: SavedSnapshot,
    /// Number of confirmed bytes.
    confirmed: u64,
    /// Number of times that the current chunk was sent.
    attempts: u32,
    /// Key of the retry timer in the event queue. Invalid while the expired timer waits for a paused node.
    pub(crate) key: crate::cluster::QueueKey,
    causes: Causes,
}

/// The part of a snapshot that the receiver has so far.
#[derive(Clone, Debug)]
pub(crate) struct IncomingSnapshot {
    transfer: u64,
    data: Vec<u8>,
}

#[derive(Clone, Debug)]
pub(crate) struct Chunk {
    transfer: u64,
    /// The message that the receiving node handles once all chunks have arrived.
    envelope: Envelope,
    saved: SavedSnapshot,
    from: u64,
    bytes: Arc<[u8]>,
}

impl OutgoingSnapshot {
    pub(crate) fn view(&self) -> SnapshotView {
        SnapshotView {
            from: self.envelope.from,
            to: self.envelope.to,
            upto: self.saved.snapshot.last.index,
            confirmed: self.confirmed,
            bytes: self.saved.data.len() as u64,
        }
    }
}

impl Chunk {
    pub(crate) const fn term(&self) -> raft::Term {
        self.envelope.term
    }

    /// Last entry that the snapshot covers, and the offset of this chunk in the snapshot.
    pub(crate) const fn last_and_offset(&self) -> (Option<LogId>, u64) {
        match &self.envelope.message {
            raft::Message::InstallSnapshot(snapshot) => (Some(snapshot.last), self.from),
            _ => (None, self.from),
        }
    }

    /// Number of snapshot bytes in the chunk.
    pub(crate) fn len(&self) -> u64 {
        self.bytes.len() as u64
    }
}

impl Cluster {
    /// Starts to send the snapshot that is on the sender's disk.
    pub(crate) fn send_snapshot(&mut self, envelope: Envelope, causes: Causes) {
        let (node, to) = (envelope.from, envelope.to);
        self.transfers += 1;
        let transfer = self.transfers;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let Some(saved) = server.disk.snapshot.clone() else {
            return;
        };
        let key = crate::cluster::UNSCHEDULED;
        let sending = OutgoingSnapshot {
            transfer,
            envelope,
            saved,
            confirmed: 0,
            attempts: 0,
            key,
            causes,
        };
        if let Some(before) = server.sending.insert(to, sending) {
            self.queue.remove(before.key);
        }
        self.send_chunk(node, to);
    }

    /// Sends the first unconfirmed chunk.
    fn send_chunk(&mut self, node: NodeId, to: NodeId) {
        let size = u64::from(self.settings.snapshots.chunk_bytes);
        let round_trip =
            self.network.link_settings(node, to).latency.0 + self.network.link_settings(to, node).latency.0;
        let retry_at = self.now.plus(Micros(2 * round_trip)).plus(CONFIRMATION_TIMEOUT);
        let Some(sending) = self
            .server_mut(node)
            .and_then(|server| server.sending.get_mut(&to))
        else {
            return;
        };
        sending.attempts += 1;
        let data = &sending.saved.data;
        let from = sending.confirmed.min(data.len() as u64);
        let upto = (from + size).min(data.len() as u64);
        let offset = |at| usize::try_from(at).unwrap_or(usize::MAX);
        let chunk = Chunk {
            transfer: sending.transfer,
            envelope: sending.envelope.clone(),
            saved: sending.saved.clone(),
            from,
            bytes: data.get(offset(from)..offset(upto)).unwrap_or_default().into(),
        };
        let causes = sending.causes.clone();
        let before = sending.key;
        self.queue.remove(before);
        let key = self.schedule(retry_at, ScheduledEvent::ChunkTimer(node, to));
        if let Some(sending) = self
            .server_mut(node)
            .and_then(|server| server.sending.get_mut(&to))
        {
            sending.key = key;
        }
        let content = Content::Chunk(Box::new(chunk));
        self.send(Endpoint::Node(node), Endpoint::Node(to), content, causes);
    }

    /// Adds an arrived chunk to the received part of the snapshot, and confirms it. After the last chunk,
    /// passes the snapshot message to the Raft core.
    pub(crate) fn chunk(&mut self, chunk: &Chunk, event: EventId) {
        let (node, from) = (chunk.envelope.to, chunk.envelope.from);
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let begun = || IncomingSnapshot {
            transfer: chunk.transfer,
            data: Vec::new(),
        };
        let receiving = server.receiving.get_or_insert_with(from, begun);
        if receiving.transfer < chunk.transfer {
            *receiving = begun();
        }
        if receiving.transfer > chunk.transfer {
            return;
        }
        let (total, before) = (chunk.saved.data.len(), receiving.data.len());
        if before as u64 == chunk.from {
            receiving.data.extend_from_slice(&chunk.bytes);
        }
        let received = receiving.data.len() as u64;
        let just_completed = before < total && receiving.data.len() >= total;
        if just_completed {
            // Copy the received bytes instead of moving them: if the last chunk arrives again, they are
            // needed to confirm it again.
            server.received = Some(SavedSnapshot {
                data: receiving.data.as_slice().into(),
                ..chunk.saved.clone()
            });
        }
        let reply = Content::ChunkReply {
            transfer: chunk.transfer,
            received,
        };
        self.send(
            Endpoint::Node(node),
            Endpoint::Node(from),
            reply,
            Causes::one(event),
        );
        if just_completed {
            self.input(node, Input::Message(chunk.envelope.clone()), event);
        }
    }

    /// After the confirmation of a chunk, sends the next one, or ends the transfer if it was the last one.
    pub(crate) fn chunk_reply(
        &mut self,
        node: NodeId,
        to: NodeId,
        transfer: u64,
        received: u64,
        event: EventId,
    ) {
        let Some(sending) = self
            .server_mut(node)
            .and_then(|server| server.sending.get_mut(&to))
        else {
            return;
        };
        // Ignore repeated confirmations, and those of earlier transfers.
        if sending.transfer != transfer || received <= sending.confirmed {
            return;
        }
        sending.confirmed = received;
        sending.attempts = 0;
        sending.causes = Causes::one(event);
        if received >= sending.saved.data.len() as u64 {
            self.end_sending(node, to, true, event);
        } else {
            self.send_chunk(node, to);
        }
    }

    /// Resends a chunk that was not confirmed in time, or aborts the transfer.
    pub(crate) fn chunk_timer(&mut self, node: NodeId, to: NodeId) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        if server.running == Running::Paused {
            server.waiting.push_back(ScheduledEvent::ChunkTimer(node, to));
            return;
        }
        let Some(core) = &server.node else { return };
        let leads = (core.role() == Role::Leader).then(|| core.term());
        let Some(sending) = server.sending.get(&to) else {
            return;
        };
        let causes = sending.causes.clone();
        if leads == Some(sending.envelope.term) && sending.attempts < CHUNK_ATTEMPTS_MAX {
            self.send_chunk(node, to);
        } else {
            let event = self.record(Some(node), EventKind::SnapshotGivenUp { to }, causes);
            self.end_sending(node, to, false, event);
        }
    }

    fn end_sending(&mut self, node: NodeId, to: NodeId, arrived: bool, event: EventId) {
        let Some(sending) = self
            .server_mut(node)
            .and_then(|server| server.sending.remove(&to))
        else {
            return;
        };
        self.queue.remove(sending.key);
        self.input(node, Input::SnapshotSent { to, arrived }, event);
    }
}
