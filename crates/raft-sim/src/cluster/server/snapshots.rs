//! Snapshots of a node (§7): taking and saving them, compacting the log, and installing one from the leader.

use super::SnapshotWrite;
use crate::action::Running;
use crate::cluster::disk::SavedSnapshot;
use crate::cluster::journal::{Causes, EventKind};
use crate::cluster::{Cluster, ScheduledEvent};
use crate::fingerprint::Tag;
use crate::id::EventId;
use raft::{Configuration, Index, Input, LogId, NodeId, Snapshot};

impl Cluster {
    /// Starts to write a snapshot of the current state machine. The snapshot is used only after it is on
    /// disk.
    pub(crate) fn take_snapshot(&mut self, node: NodeId, causes: Causes) {
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let Some(core) = &server.node else { return };
        let upto = core.applied_index();
        if server.snapshot_write.is_some() || upto <= server.disk.snapshot_index() {
            return;
        }
        let (data, hash) = (server.machine.to_bytes().into(), server.applied_hash);
        let state = server.machine.hash();
        let done = server.disk.snapshot_done_at(now);
        let key = self.schedule(done, ScheduledEvent::SnapshotSaved(node));
        let begun = causes.clone();
        if let Some(server) = self.server_mut(node) {
            server.snapshot_write = Some(SnapshotWrite {
                upto,
                data,
                hash,
                key,
                causes,
            });
        }
        if let Some(violation) = self.checker.snapshot(node, upto, state) {
            self.record_violation_with_causes(Some(node), violation, begun);
        }
    }

    /// Takes a snapshot if enough entries were applied since the last one: see `SnapshotSettings::every`.
    pub(crate) fn take_snapshot_if_due(&mut self, node: NodeId, event: EventId) {
        let Some(every) = self.settings.snapshots.every else {
            return;
        };
        let due = self.server(node).is_some_and(|server| {
            let applied = server
                .node
                .as_ref()
                .map_or(Index::ZERO, raft::Node::applied_index);
            server.snapshot_write.is_none()
                && applied.0 >= server.disk.snapshot_index().0.saturating_add(every)
        });
        if due {
            self.take_snapshot(node, Causes::one(event));
        }
    }

    /// Handles a snapshot that has reached the disk.
    pub(crate) fn snapshot_saved(&mut self, node: NodeId) {
        let keep = self.settings.snapshots.keep;
        let automatic = self.settings.snapshots.every.is_some();
        let Some(server) = self.server_mut(node) else {
            return;
        };
        if server.running == Running::Paused {
            server.waiting.push_back(ScheduledEvent::SnapshotSaved(node));
            return;
        }
        let overstates_index = !server.disk.rules.snapshot_names_what_it_has;
        let Some(SnapshotWrite {
            mut upto,
            data,
            hash,
            causes,
            ..
        }) = server.snapshot_write.take()
        else {
            return;
        };
        if let Some(core) = server.node.as_ref().filter(|_| overstates_index) {
            upto = core.applied_index();
        }
        let event = self.record(Some(node), EventKind::SnapshotSaved { upto }, causes);
        self.fingerprint
            .row(Tag::Snapshot, [self.now.0, u64::from(node.0), upto.0, hash]);
        self.input_and_then(node, Input::SnapshotTaken { upto }, event, |server| {
            let taken = server.node.as_ref().and_then(raft::Node::snapshot).cloned();
            if let Some(snapshot) = taken.filter(|snapshot| snapshot.last.index == upto) {
                server.disk.save(SavedSnapshot { snapshot, data, hash });
            }
        });
        if automatic {
            self.compact(node, Index(upto.0.saturating_sub(keep)), event);
        }
    }

    /// Removes the log entries up to `upto`, which a snapshot replaces.
    pub(crate) fn compact(&mut self, node: NodeId, upto: Index, event: EventId) {
        self.input_and_then(node, Input::Compact { upto }, event, |server| {
            let base = server.node.as_ref().map_or(LogId::ZERO, |core| core.log().base());
            if base.index > server.disk.base().index {
                server.disk.forget(base.index);
            }
        });
        self.prune_checker_history();
    }

    /// Replaces the state machine with the leader's snapshot, which is already on disk.
    pub(crate) fn install_snapshot(&mut self, node: NodeId, snapshot: &Snapshot, causes: Causes) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let saved = server.disk.snapshot.clone();
        let Some(saved) = saved.filter(|saved| saved.snapshot.last == snapshot.last) else {
            return;
        };
        if server.disk.rules.snapshot_replaces_machine {
            if let Some(machine) = server.machine.from_bytes(&saved.data) {
                server.machine = machine;
            }
            server.applied_hash = saved.hash;
        }
        let (upto, hash) = (snapshot.last.index, saved.hash);
        let first_violation = self.check_state_machine(node, upto);
        self.fingerprint
            .row(Tag::Apply, [u64::from(node.0), upto.0, hash]);
        let event = self.record(Some(node), EventKind::Installed { upto }, causes);
        if let Some(violation) = first_violation {
            self.record_violation(node, violation, event);
        }
        self.pass_input(node, Input::Applied { upto }, event);
    }

    /// Initial members according to the settings.
    pub(crate) fn initial_members(&self) -> Configuration {
        Configuration::of(self.settings.node_ids())
            .unwrap_or_else(|_| unreachable!("the settings were validated: there is at least one node"))
    }
}
