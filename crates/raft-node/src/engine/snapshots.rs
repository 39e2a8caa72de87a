//! The snapshots that a node is saving or sending, each by a worker of its own.

use crate::Frozen;
use crate::answer::Sender;
use crate::engine::events::Events;
use crate::engine::{Event, catch_panic, catch_storage_panic};
use crate::host::{Host, Job, Worker, after, once};
use crate::replica::has_data;
use crate::storage::{Origin, Storage, StorageError};
use crate::transport::Transport;
use raft::{Envelope, Index, Message, NodeId, Snapshot};
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The log keeps the entries after a sent snapshot until this number of later snapshots has been saved. Without
/// a limit, a receiver that hangs would fill the disk.
const LATER_SNAPSHOTS_MAX: u32 = 16;
/// The pause after a failed copy of a database. It doubles with each further failure.
const BACKOFF: Duration = Duration::from_secs(1);
const BACKOFF_MAX: Duration = Duration::from_secs(16);

pub(crate) struct Snapshots {
    host: Arc<dyn Host>,
    storage: Arc<dyn Storage>,
    events: Events,
    kept_entries: u64,
    is_durable: bool,
    pub(crate) saving: Option<Worker>,
    /// Whether the snapshot that is being saved, or was saved last, has the state machine's data.
    has_data: bool,
    /// The messages that wait for a snapshot with data.
    waiting: Vec<Envelope>,
    /// The end of the pause after a failed copy.
    paused_until: Option<Instant>,
    next_pause: Duration,
    /// The nodes that are receiving a snapshot, or have received one and still need the entries after it.
    sending: BTreeMap<NodeId, SnapshotTransfer>,
    /// The requests that wait for a snapshot, each with the entry that it must have.
    pub(crate) requests: Vec<(Index, Sender<()>)>,
}

/// A snapshot for another node.
struct SnapshotTransfer {
    /// The last entry that the other node has, or will have once the snapshot has arrived.
    upto: Index,
    has_arrived: bool,
    /// The number of snapshots that this node has saved since the transfer began.
    later_snapshots: u32,
}

impl Snapshots {
    pub(crate) fn new(
        host: Arc<dyn Host>,
        storage: Arc<dyn Storage>,
        events: Events,
        kept_entries: u64,
        is_durable: bool,
    ) -> Self {
        Self {
            host,
            storage,
            events,
            kept_entries,
            is_durable,
            saving: None,
            has_data: false,
            waiting: Vec::new(),
            paused_until: None,
            next_pause: BACKOFF,
            sending: BTreeMap::new(),
            requests: Vec::new(),
        }
    }

    /// Starts sending the snapshot that `envelope` announces. The result is an [`Event::SnapshotSent`] or, if
    /// the message `may_wait`, an [`Event::SnapshotLacksData`].
    pub(crate) fn send(&mut self, envelope: Envelope, transport: Arc<dyn Transport>, may_wait: bool) {
        if let Message::InstallSnapshot(snapshot) = &envelope.message {
            let sending = SnapshotTransfer {
                upto: snapshot.last.index,
                has_arrived: false,
                later_snapshots: 0,
            };
            self.sending.insert(envelope.to, sending);
        }
        let (storage, events, to) = (self.storage.clone(), self.events.clone(), envelope.to);
        let send = move || {
            let sent = match send_latest(&*storage, &*transport, envelope.clone()).transpose() {
                Some(sent) => sent,
                None if may_wait => {
                    return drop(events.send_to_protocol_thread(Event::SnapshotLacksData(envelope)));
                }
                None => Err(io::Error::other(
                    "the storage did not keep the snapshot with the data",
                )),
            };
            match &sent {
                Ok(last) => log::info!("sent node {to} the snapshot up to entry {last}"),
                Err(error) => log::warn!("the snapshot for node {to} did not arrive: {error}"),
            }
            let _ = events.send_to_protocol_thread(Event::SnapshotSent(to, sent.is_ok()));
        };
        if self
            .host
            .spawn(Job::Snapshot, format!("snapshot to {to}"), once(send))
            .is_err()
        {
            let _ = self
                .events
                .send_to_protocol_thread(Event::SnapshotSent(to, false));
        }
    }

    pub(crate) fn sent(&mut self, to: NodeId, has_arrived: bool) {
        if !has_arrived {
            self.sending.remove(&to);
        } else if let Some(sending) = self.sending.get_mut(&to) {
            sending.has_arrived = true;
        }
    }

    /// Makes a message wait for a snapshot with data. Returns whether the data has to be frozen now.
    pub(crate) fn wait_for_data(&mut self, envelope: Envelope) -> bool {
        self.waiting.push(envelope);
        self.waiting.len() == 1 && self.saving.is_none() && self.paused_until.is_none()
    }

    /// Starts saving the state after the entry `upto`, unless a snapshot is being saved. `None` means that a snapshot
    /// has that entry already. The result is an [`Event::SnapshotSaved`].
    pub(crate) fn save(&mut self, upto: Index, snapshot: Option<Snapshot>, frozen: Frozen, has_data: bool) {
        if self.saving.is_some() {
            return;
        }
        self.has_data = has_data;
        let Some(snapshot) = snapshot else {
            return self.saved(upto);
        };
        // A durable state machine is copied only for followers. The node itself can do without that snapshot.
        let failed = if has_data && self.is_durable {
            Event::CopyFailed
        } else {
            Event::DiskFailed
        };
        let (storage, events) = (self.storage.clone(), self.events.clone());
        let save = move || {
            let saved = catch_storage_panic(|| {
                let mut file = storage.create_snapshot(&snapshot, Origin::Taken)?;
                match catch_panic(|| frozen(&mut file)) {
                    Ok(written) => written.map_err(StorageError::io("write a snapshot"))?,
                    Err(panic) => return Ok(Event::MachineFailed(panic)),
                }
                file.finish().map(|()| Event::SnapshotSaved(snapshot.last.index))
            });
            let _ = events.send_to_protocol_thread(saved.unwrap_or_else(failed));
        };
        self.saving = self
            .host
            .spawn(Job::Snapshot, "snapshot".to_owned(), once(save))
            .ok();
    }

    /// Sends the snapshots that have waited for data, once it is saved. Returns whether it still has to be frozen.
    pub(crate) fn send_waiting(&mut self, transport: &Arc<dyn Transport>) -> bool {
        if self.saving.is_none() && self.has_data {
            for envelope in std::mem::take(&mut self.waiting) {
                self.send(envelope, transport.clone(), false);
            }
        }
        self.saving.is_none() && self.paused_until.is_none() && !self.waiting.is_empty()
    }

    pub(crate) fn saved(&mut self, upto: Index) {
        self.saving = None;
        if self.has_data {
            self.next_pause = BACKOFF;
        }
        for (_, request) in self.requests.extract_if(.., |(wanted, _)| *wanted <= upto) {
            let _ = request.send(Ok(()));
        }
    }

    /// Returns whether a request needs a snapshot that has not been started.
    pub(crate) fn is_wanted(&self) -> bool {
        self.saving.is_none() && !self.requests.is_empty()
    }

    /// Holds the waiting messages back for a while, so that a full disk is not filled again and again.
    pub(crate) fn copy_failed(&mut self, error: &StorageError) {
        let pause = self.next_pause;
        log::warn!(
            "cannot copy the state machine for a follower that is far behind, and tries again in {pause:?}: {error}"
        );
        (self.saving, self.has_data) = (None, false);
        self.paused_until = Some(after(self.host.now(), pause));
        self.next_pause = pause.saturating_mul(2).min(BACKOFF_MAX);
    }

    /// Fails the waiting transfers once the pause is over. The protocol starts them again if they are still needed.
    pub(crate) fn end_pause(&mut self) {
        if self.paused_until.take_if(|end| *end <= self.host.now()).is_some() {
            for envelope in self.waiting.drain(..) {
                let _ = self
                    .events
                    .send_to_protocol_thread(Event::SnapshotSent(envelope.to, false));
            }
        }
    }

    /// Returns the last entry that can be deleted after a snapshot up to `saved` has replaced one up to
    /// `previous`. Keeps the entries after a snapshot that another node is receiving, until that node has them,
    /// too. Without them, it would need another snapshot.
    pub(crate) fn deletable_upto(&mut self, node: &raft::Node, previous: Index, saved: Index) -> Index {
        // Large entries would fill the disk if only their number had a limit.
        let upto = Index(saved.0.saturating_sub(self.kept_entries)).max(previous);
        if self.sending.is_empty() {
            return upto;
        }
        let progress = node.status().progress;
        self.sending.retain(|node, sending| {
            sending.later_snapshots += 1;
            if sending.has_arrived {
                // No progress for this peer: we stepped down, or it was removed.
                let Some(peer) = progress.iter().find(|peer| peer.peer == *node) else {
                    return false;
                };
                sending.upto = sending.upto.max(peer.matched);
            }
            let has_caught_up = sending.has_arrived && sending.upto >= upto;
            !has_caught_up && sending.later_snapshots <= LATER_SNAPSHOTS_MAX
        });
        self.sending
            .values()
            .map(|sending| sending.upto)
            .fold(upto, Index::min)
    }
}

/// Sends the latest snapshot, which may be newer than the one that the protocol put into `envelope`. Returns
/// its last entry, or `None` if it has no data.
fn send_latest(
    storage: &dyn Storage,
    transport: &dyn Transport,
    mut envelope: Envelope,
) -> io::Result<Option<Index>> {
    let opened = storage.open_snapshot().map_err(io::Error::other)?;
    let mut reader = opened.ok_or_else(|| io::Error::other("there is no snapshot"))?;
    if !has_data(&mut reader)? {
        return Ok(None);
    }
    let last = reader.snapshot.last.index;
    envelope.message = Message::InstallSnapshot(Box::new(reader.snapshot));
    transport.send_snapshot(envelope, reader.length, &mut reader.data)?;
    Ok(Some(last))
}
