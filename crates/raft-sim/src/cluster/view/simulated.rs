//! View of a simulated cluster.

use super::{EntryText, EntryView, LinkView, MessageView, NodeView, Observed, SnapshotView, SubmissionView};
use crate::cluster::network::snapshot_transfer::OutgoingSnapshot;
use crate::cluster::server::Server;
use crate::cluster::{Cluster, real};
use crate::id::MessageId;
use crate::kv::{DecodedEntry, Replica};
use raft::{Configuration, Entry, Envelope, Index, Instant, Micros, NodeId, Payload, Status};

impl Cluster {
    /// Average time of a write to a node's disk.
    pub(crate) fn flush_time(&self, node: NodeId) -> Micros {
        self.server(node)
            .map_or(Micros::ZERO, |server| server.disk.settings.flush)
    }

    /// Returns `true` if a node's timeouts differ from those in the settings of the run.
    pub(crate) fn has_other_timeouts(&self, node: NodeId) -> bool {
        let custom = self.server(node).and_then(|server| server.timing);
        custom.is_some_and(|custom| custom != self.settings.timing())
    }
}

impl Observed for Cluster {
    fn now(&self) -> Instant {
        self.now
    }

    fn node_ids(&self) -> impl Iterator<Item = NodeId> {
        self.ids()
    }

    fn node(&self, node: NodeId) -> Option<NodeView> {
        let server = self.server(node)?;
        let mut status = server
            .node
            .as_ref()
            .map_or_else(|| self.on_disk(server), raft::Node::status);
        // The core measures these times with its own clock.
        let timers = [&mut status.election_timer, &mut status.heartbeat_timer];
        let timers = timers.into_iter().flatten();
        let times = timers.flat_map(|timer| [&mut timer.started, &mut timer.deadline]);
        let others = [
            &mut status.quorum_deadline,
            &mut status.transfer_deadline,
            &mut status.writes_since,
        ];
        let heard = status.progress.iter_mut().map(|progress| &mut progress.heard);
        for time in times
            .chain(others.into_iter().flatten())
            .chain(heard)
            .chain([&mut status.now])
        {
            *time = server.clock.time_of(*time);
        }
        Some(NodeView {
            id: node,
            running: server.running,
            status,
            value: server
                .machine
                .machine()
                .latest()
                .map(|(key, value)| (key.to_owned(), value)),
            waiting: server.waiting.len() as u64,
            clock: server.clock.settings(),
            disk_stalled: server.disk.stalled,
            sessions: server.machine.sessions(),
        })
    }

    fn entry(&self, node: NodeId, index: Index) -> Option<EntryView> {
        let server = self.server(node)?;
        let Some(core) = &server.node else {
            let hash = server.disk.hash_at(index);
            let by_leader = self.checker.has_committed(index, hash);
            return server
                .disk
                .get(index)
                .map(|entry| self.view(entry, (false, by_leader), false, true));
        };
        let by_leader = self.checker.has_committed(index, self.checker.seen(node, index));
        let (committed, applied) = (index <= core.commit_index(), index <= core.applied_index());
        let durable = index <= core.durable_index();
        core.log()
            .get(index)
            .or_else(|| server.disk.get(index).filter(|_| index > core.log().base().index))
            .map(|entry| self.view(entry, (committed, by_leader), applied, durable))
    }

    fn log_revision(&self, node: NodeId) -> u64 {
        self.server(node).map_or(0, |server| server.revision)
    }

    fn links(&self) -> impl Iterator<Item = LinkView> {
        let pairs = self.ids().flat_map(|from| self.ids().map(move |to| (from, to)));
        pairs.filter(|(from, to)| from != to).map(|(from, to)| LinkView {
            from,
            to,
            cut: self.network.is_cut(from, to),
            settings: self.network.link_settings(from, to),
        })
    }

    fn messages(&self) -> impl Iterator<Item = MessageView> {
        self.network.flights()
    }

    fn lost_messages(&self) -> impl Iterator<Item = MessageView> {
        self.network.lost()
    }

    fn submissions(&self) -> impl Iterator<Item = SubmissionView<'_>> {
        self.client.views()
    }

    fn snapshots(&self) -> impl Iterator<Item = SnapshotView> {
        let sending = self.servers.iter().flat_map(|server| server.sending.values());
        sending.map(OutgoingSnapshot::view)
    }
}

impl Cluster {
    /// Raft messages in flight, with their content.
    pub(crate) fn envelopes(&self) -> impl Iterator<Item = (MessageId, &Envelope)> {
        self.network.envelopes()
    }

    /// Decodes an entry for display.
    pub(crate) fn view(
        &self,
        entry: Entry<'_>,
        (committed, committed_by_leader): (bool, bool),
        applied: bool,
        durable: bool,
    ) -> EntryView {
        let text = match entry.payload {
            Payload::Blank => EntryText::Blank,
            Payload::Command(bytes) => match self.decode(bytes) {
                DecodedEntry::Command(command) => EntryText::Command(command),
                DecodedEntry::Register => EntryText::Register,
                DecodedEntry::Bytes(bytes) => EntryText::Bytes(bytes),
            },
            Payload::Configuration(bytes) => Configuration::decode(bytes)
                .map_or(EntryText::Bytes(bytes.len() as u64), EntryText::Configuration),
            _ => EntryText::Bytes(0),
        };
        let store = match (&text, entry.payload) {
            (EntryText::Bytes(_), Payload::Command(bytes)) if self.is_real() => real::store_entry(bytes),
            (_, Payload::Command(crate::cluster::given::CONTENT)) => Some(super::StoreEntry::Given),
            _ => None,
        };
        EntryView {
            id: entry.id,
            text,
            store,
            committed,
            committed_by_leader,
            applied,
            durable,
        }
    }

    fn decode(&self, bytes: &[u8]) -> DecodedEntry {
        if self.is_real() {
            if let Some(command) = real::command(bytes) {
                return DecodedEntry::Command(command);
            }
            if real::is_real(bytes) {
                return DecodedEntry::Bytes(bytes.len() as u64);
            }
        }
        Replica::read(bytes, self.settings.client.sessions)
    }

    /// State of a stopped node, read from its disk.
    fn on_disk(&self, server: &Server) -> Status {
        let snapshot = server.disk.snapshot.as_ref().map(|saved| &saved.snapshot);
        let latest = server.disk.configuration();
        let configuration_index = latest.as_ref().map_or(Index::ZERO, |(index, _)| *index);
        let configuration = latest
            .map(|(_, configuration)| configuration)
            .or_else(|| snapshot.map(|snapshot| snapshot.configuration.clone()))
            .unwrap_or_else(|| self.initial_members());
        let base = snapshot.map_or(Index::ZERO, |snapshot| snapshot.last.index);
        let last = server.disk.last();
        let mut status = Status::stopped(server.id, server.disk.hard_state, last, configuration);
        status.base = server.disk.base();
        (status.commit, status.handed_out, status.applied) = (base, base, base);
        status.configuration_index = configuration_index;
        status.snapshot = snapshot.map(|snapshot| snapshot.last);
        status
    }
}
