//! Replicated state: the state machine, client sessions, the members' addresses, and the time of the latest
//! log entry.

mod commands;
mod interval;
mod observer;
mod snapshot;

pub(crate) use observer::Observer;
pub(crate) use snapshot::{RestoreMode, has_data};

use crate::announcement::Announcement;
use crate::clock::{LogClock, Timeline};
use crate::entry::{Body, LoggedRequest};
use crate::host::System;
use crate::replica::commands::Batch;
use crate::replica::interval::SnapshotInterval;
use crate::{Command, Members, RequestError, StateMachine};
use raft::sessions::{Limits, Sessions};
use raft::{ClientId, Configuration, Entry, Index, LogId, NodeId, Payload, Serial};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The result of an applied request, with the ticket number that this node gave it.
pub(crate) type Applied = (u64, Result<Vec<u8>, RequestError>);

pub(crate) struct Replica<M> {
    pub(crate) machine: M,
    is_durable: bool,
    /// What the state machine had already applied when it was opened or restored. One in memory can be ahead of the
    /// log, too, after a snapshot from a durable one.
    pub(crate) skips_upto: Index,
    /// The last entry that was applied or skipped.
    position: Index,
    sessions: Sessions,
    /// The commands of sessions that were skipped, so that this node has no answer for a retry.
    lost_answers: BTreeMap<ClientId, Serial>,
    /// The first members, which no entry names.
    pub(crate) founders: Option<Configuration>,
    pub(crate) time_ms: u64,
    pub(crate) timeline: Timeline,
    /// The command version that the cluster uses. It never decreases.
    version: u32,
    /// The command version that this program understands.
    pub(crate) supported_version: u32,
    pub(crate) clock: LogClock,
    /// The members that have announced their addresses.
    announcements: Vec<Announcement>,
    pub(crate) members: Members,
    /// The last entry with a command for the state machine.
    pub(crate) last_command: Index,
    /// The id of this node, and its number of starts. They identify the requests that this node has received
    /// since its start, and must therefore answer.
    own: (NodeId, u64),
    pub(crate) observer: Observer,
    interval: Arc<SnapshotInterval>,
}

impl<M: StateMachine> Replica<M> {
    pub(crate) fn new(machine: M, members: Members, clock: LogClock, own: (NodeId, u64)) -> Self {
        let sessions = Sessions::new(Limits::default()).expect("the usual limits are valid");
        Self {
            is_durable: machine.applied().is_some(),
            skips_upto: machine.applied().unwrap_or_default(),
            position: Index::ZERO,
            machine,
            sessions,
            lost_answers: BTreeMap::new(),
            founders: None,
            time_ms: 0,
            timeline: Timeline::default(),
            version: 1,
            supported_version: u32::MAX,
            clock,
            announcements: Vec::new(),
            members,
            last_command: Index::ZERO,
            own,
            observer: Observer::default(),
            interval: Arc::default(),
        }
    }

    /// Creates a replica that belongs to no running node.
    pub(crate) fn offline(machine: M) -> Self {
        Self::new(
            machine,
            Members::default(),
            LogClock::new(Arc::new(System)),
            (NodeId(0), 0),
        )
    }

    pub(crate) const fn is_durable(&self) -> bool {
        self.is_durable
    }

    /// Returns the size of the entries between two snapshots, for this value of `Options::snapshot_bytes`.
    pub(crate) fn snapshot_interval(&self, setting: u64) -> u64 {
        // The regular snapshots of a durable state machine have no data.
        if self.is_durable {
            setting
        } else {
            self.interval.bytes(setting)
        }
    }

    pub(crate) fn replayed(&self, bytes: u64, setting: u64) {
        self.interval.replayed(bytes, setting);
    }

    fn has_applied(&self, index: Index) -> bool {
        self.skips_upto >= index
    }

    /// Applies entries, and calls `on_answer` for those that clients of this node have submitted.
    ///
    /// # Errors
    /// The state machine has failed, or a later version of the program wrote an entry. If this node skipped it,
    /// its state would differ from that of the other nodes.
    pub(crate) fn apply<'a>(
        &mut self,
        entries: impl Iterator<Item = Entry<'a>>,
        on_answer: &mut dyn FnMut(Applied),
    ) -> Result<(), String> {
        let mut batch = Batch::new(on_answer);
        for Entry { id, payload } in entries {
            self.position = id.index;
            if let Some(founders) = self.founders.take().filter(|_| id.index == Index(1)) {
                self.members_changed(id.index, &founders)?;
            }
            match payload {
                Payload::Command(bytes) => self.apply_request(id, bytes, &mut batch)?,
                Payload::Configuration(bytes) => {
                    if let Ok(configuration) = Configuration::decode(bytes) {
                        self.flush(&mut batch)?;
                        self.members.set_committed_configuration(configuration.members());
                        self.members_changed(id.index, &configuration)?;
                    }
                }
                _ => {}
            }
        }
        self.flush(&mut batch)
    }

    pub(crate) fn members_changed(&mut self, index: Index, members: &Configuration) -> Result<(), String> {
        if members.is_joint() || self.has_applied(index) {
            return Ok(());
        }
        let changed = self.machine.members_changed(index, members);
        changed.map_err(|error| error.to_string())
    }

    fn apply_request<'a>(
        &mut self,
        LogId { term, index }: LogId,
        bytes: &'a [u8],
        batch: &mut Batch<'a, '_>,
    ) -> Result<(), String> {
        let unknown = || format!("a later version wrote entry {index}: update this node");
        let request = LoggedRequest::decode(bytes).ok_or_else(unknown)?;
        let number = ((request.node, request.run) == self.own).then_some(request.number);
        self.time_ms = self.time_ms.max(request.time_ms);
        if request.time_ms > 0 && term != self.timeline.term {
            self.timeline = Timeline { term, offsets: None };
        }
        let (time_ms, version) = (self.time_ms, self.version);
        let command = |bytes| Command {
            index,
            time_ms,
            version,
            bytes,
        };
        match request.body {
            Body::Run(bytes) => {
                self.last_command = index;
                return self.run(command(bytes), number, batch);
            }
            Body::Session(bytes) => {
                self.last_command = index;
                return self.run_in_session(command(bytes), number, batch);
            }
            Body::Announce(bytes) => {
                self.apply_announcement(Announcement::decode(bytes).ok_or_else(unknown)?)?;
            }
            Body::RaiseVersion(bytes) => {
                self.raise_version(u32::from_le_bytes(bytes.try_into().map_err(|_| unknown())?))?;
            }
        }
        batch.answer(number, Ok(Vec::new()));
        Ok(())
    }

    /// Tells the clock the time of the latest applied entry.
    pub(crate) fn set_clock(&self) {
        self.clock.follow(self.time_ms, self.timeline);
    }

    /// # Errors
    /// This program does not understand the commands of the new version. If it skipped them, its state would
    /// differ from that of the other nodes.
    fn raise_version(&mut self, version: u32) -> Result<(), String> {
        self.version = self.version.max(version);
        self.members.set_version(self.version);
        if self.version > self.supported_version {
            return Err(format!(
                "this node understands commands up to version {}, and the cluster uses version {version}: update this node",
                self.supported_version
            ));
        }
        Ok(())
    }

    /// # Errors
    /// This node has lost entries that it had applied.
    pub(crate) fn apply_announcement(&mut self, mut new: Announcement) -> Result<(), String> {
        self.timeline = new.timeline.take().unwrap_or(self.timeline);
        let (node, member) = (new.node, &new.member);
        if node == self.own.0 && member.applied > self.members.on_disk() {
            return Err(format!(
                "the disk is an old copy, because node {node} once had entry {}: remove it from the cluster, and add it under another \
                 number",
                member.applied
            ));
        }
        let known = self.announcements.iter_mut().find(|known| known.node == node);
        match (&known, new.identity()) {
            (Some(known), Some(identity)) => {
                new = Announcement::of_identity(known.identity().unwrap_or_default().or(identity));
            }
            (Some(known), None) if known.member.disk == new.member.disk => {
                new.member.applied = new.member.applied.max(known.member.applied);
            }
            _ => {}
        }
        match known {
            Some(known) => *known = new.clone(),
            None => self.announcements.push(new.clone()),
        }
        match new.identity() {
            Some(identity) => self.members.set_identity(identity),
            None => self.members.announce(new),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::KeyValue;
    use raft::Term;

    #[test]
    fn applying_an_entry_of_a_later_program_version_is_an_error() {
        let mut replica = Replica::offline(KeyValue::default());
        let entry = Entry {
            id: LogId::new(Term(1), Index(7)),
            payload: Payload::Command(&[200, 0, 1, 1, 1]),
        };
        assert_eq!(
            replica.apply([entry].into_iter(), &mut drop),
            Err("a later version wrote entry 7: update this node".to_owned())
        );
    }
}
