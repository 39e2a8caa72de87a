//! Disk writes and reads that a node requests.

use super::{PendingRead, PendingWrite};
use crate::action::Running;
use crate::cluster::journal::{Causes, EventKind};
use crate::cluster::{Cluster, ScheduledEvent};
use crate::fingerprint::Tag;
use raft::{Index, Input, LoadId, NodeId, Write};

impl Cluster {
    /// Adds a write to the queue of the node's disk.
    pub(crate) fn persist(&mut self, node: NodeId, write: Write, causes: Causes) {
        let (now, is_real) = (self.now, self.follows_tapes());
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let done = server.disk.write_done_at(now);
        let stalled = server.disk.stalled;
        let snapshot_last = write.snapshot.as_ref().map(|snapshot| snapshot.last);
        let real = write.snapshot.as_deref().filter(|_| is_real);
        let real = real.map(|snapshot| server.disk.snapshot_without_data(snapshot));
        let saved = real.or_else(|| {
            let last = snapshot_last?;
            let received = server.received.take();
            received.filter(|saved| saved.snapshot.last == last)
        });
        let key = if stalled {
            crate::cluster::UNSCHEDULED
        } else {
            self.schedule(done, ScheduledEvent::Flush(node))
        };
        if let Some(server) = self.server_mut(node) {
            server.disk.queue.push_back(PendingWrite {
                write,
                saved,
                done,
                key,
                causes,
            });
        }
    }

    /// Completes the first write in a disk's queue.
    pub(crate) fn flush(&mut self, node: NodeId) {
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        if server.running == Running::Paused {
            server.waiting.push_back(ScheduledEvent::Flush(node));
            return;
        }
        let Some(PendingWrite { write, causes, .. }) = server.disk.store_next() else {
            return;
        };
        let (mut upto, last) = (write.id, server.disk.last());
        if !server.disk.rules.flushed_before_done {
            upto = server.disk.queue.back().map_or(upto, |later| later.write.id);
        }
        let may_lose_entries = write.truncate_from.is_some() || write.snapshot.is_some();
        self.fingerprint.row(
            Tag::Flush,
            [now.0, u64::from(node.0), upto.0, last.term.0, last.index.0],
        );
        let event = self.record(Some(node), EventKind::Flushed { upto, last }, causes);
        if may_lose_entries {
            self.check_disk_loss(node, event);
        }
        self.input(node, Input::Persisted { upto }, event);
    }

    /// Starts to read log entries that the node has dropped from memory.
    pub(crate) fn load(
        &mut self,
        node: NodeId,
        id: LoadId,
        (from, upto, bytes_max): (Index, Index, u64),
        causes: Causes,
    ) {
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let done = server.disk.read_done_at(now);
        let entries = server.disk.read(from, upto, bytes_max);
        let key = self.schedule(done, ScheduledEvent::Load(node, id));
        if let Some(server) = self.server_mut(node) {
            let loading = PendingRead {
                from,
                entries,
                key,
                causes,
            };
            server.loading.insert(id, loading);
        }
    }

    /// Passes entries to the node after they have been read from disk.
    pub(crate) fn loaded(&mut self, node: NodeId, id: LoadId) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        if server.running == Running::Paused {
            server.waiting.push_back(ScheduledEvent::Load(node, id));
            return;
        }
        let Some(loading) = server.loading.remove(&id) else {
            return;
        };
        let PendingRead {
            from,
            entries,
            causes,
            ..
        } = loading;
        let what = EventKind::Loaded {
            first: from,
            entries: entries.len(),
        };
        let event = self.record(Some(node), what, causes);
        self.input(node, Input::EntriesLoaded { id, entries }, event);
    }
}
