//! Runs the protocol: passes events to [`raft::Node`], and its outputs to the other threads. Never waits for
//! the disk or the network.

use crate::engine::disk::Disk;
use crate::engine::events::Events;
use crate::engine::inbox::Room;
use crate::engine::proposals::Batches;
use crate::engine::{Event, catch_panic, catch_storage_panic, disk, machine};
use crate::metrics::Metrics;
use crate::storage::{Origin, Storage, StorageError};
use crate::transport::Transport;
use crate::{Ended, Frozen, Members, Notice, RequestError};
use raft::{
    Envelope, HaltReason, Index, Input, Instant, Message, NodeId, Outcome, Output, ProposeError, ReadError,
    Role, Ticket,
};
use raft_tape::RecordedNode;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, Sender, TryRecvError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant as Clock};

/// Maximum number of events to handle before processing their outputs. A larger batch would only add latency.
const BATCH: usize = 1_024;
/// Maximum time to wait for events if there is no deadline, as on a paused node.
const IDLE: Duration = Duration::from_secs(3_600);
/// The log keeps the entries after a sent snapshot until this number of later snapshots has been saved. Without
/// a limit, a receiver that hangs would fill the disk.
const SAVED_MEANWHILE_MAX: u32 = 16;

pub(crate) struct Core {
    pub(crate) node: RecordedNode,
    pub(crate) started: Clock,
    pub(crate) inbox: Receiver<Event>,
    pub(crate) batches: Batches,
    pub(crate) events: Events,
    pub(crate) room: Room,
    pub(crate) disk_tasks: Sender<disk::Task>,
    pub(crate) disk: Arc<Disk>,
    pub(crate) has_disk_tasks: bool,
    pub(crate) machine: Sender<machine::Task>,
    pub(crate) storage: Arc<dyn Storage>,
    pub(crate) transport: Arc<dyn Transport>,
    pub(crate) watchers: Receiver<Sender<Notice>>,
    pub(crate) members: Members,
    pub(crate) kept_entries: u64,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) told: Told,
    /// The nodes to which no messages are sent: see [`crate::Node::cut`].
    pub(crate) cut: Vec<NodeId>,
    /// The protocol's own thread sleeps until this time, unless another thread wakes it.
    pub(crate) sleeps_until: Clock,
    pub(crate) ended: Option<Ended>,
}

/// The watchers of the node, the requests that wait for a membership change or a snapshot, and the snapshots
/// that are being saved or sent.
#[derive(Default)]
pub(crate) struct Told {
    watching: Vec<Sender<Notice>>,
    seen: Option<Notice>,
    changes: HashMap<Ticket, crate::answer::Sender<()>>,
    changes_asked: u64,
    saving: Option<JoinHandle<()>>,
    /// The nodes that are receiving a snapshot, or have received one and still need the entries after it.
    sending: HashMap<NodeId, Sending>,
    snapshot_asked: Vec<crate::answer::Sender<()>>,
    failed: Option<Ended>,
}

/// A snapshot for another node.
struct Sending {
    /// The last entry that the other node has, or will have once the snapshot has arrived.
    upto: Index,
    has_arrived: bool,
    /// The number of snapshots that this node has saved since the transfer began.
    saved_meanwhile: u32,
}

/// Tickets of membership changes start at this number, and those of other requests at 1, so they never
/// collide.
const CHANGES: u64 = 1 << 63;

impl Core {
    fn now(&self) -> Instant {
        Instant(u64::try_from(self.started.elapsed().as_micros()).unwrap_or(u64::MAX))
    }

    /// Handles the waiting events, and a timeout if it is due. Then passes the outputs to the other threads.
    pub(crate) fn turn(&mut self) {
        if self.ended.is_some() {
            return;
        }
        self.node.expect_inputs(self.now());
        let mut handled = 0;
        while handled < BATCH {
            // A halted node refuses every input, so the remaining events are not handled.
            if self.node.halted().is_some() {
                break;
            }
            match self.inbox.try_recv() {
                Ok(event) => {
                    self.handle(event);
                    handled += 1;
                }
                Err(TryRecvError::Empty) => break,
                Err(TryRecvError::Disconnected) => {
                    self.input(Input::Stop);
                    break;
                }
            }
        }
        while self.node.halted().is_none() && self.propose_batch() {}
        if self
            .node
            .deadline()
            .is_some_and(|deadline| deadline <= self.now())
        {
            self.input(Input::Timeout);
        }
        while let Some((output, _causes)) = self.node.poll_output() {
            self.carry_out(output);
        }
        self.tell_watchers();
        let halted = self.node.halted().map(|why| match why {
            HaltReason::Stopped => Ended::Stopped,
            other => Ended::Halted(other.to_string()),
        });
        self.ended = self.told.failed.take().or(halted);
        if handled == BATCH {
            // More events may be waiting, and their senders have already tried to wake the protocol's thread.
            self.events.wake();
        }
    }

    fn give_to_disk(&mut self, task: disk::Task) {
        self.has_disk_tasks = true;
        let _ = self.disk_tasks.send(task);
    }

    /// Returns the disk if it has new tasks since the last call. The caller must then make a thread do them.
    pub(crate) fn disk_with_new_tasks(&mut self) -> Option<Arc<Disk>> {
        std::mem::take(&mut self.has_disk_tasks).then(|| self.disk.clone())
    }

    pub(crate) const fn has_ended(&self) -> bool {
        self.ended.is_some()
    }

    /// Returns the reason why the node has ended, and the thread that is still saving a snapshot, if there is
    /// one. New requests then fail, because the channels for them are closed.
    pub(crate) fn finish(self) -> (Ended, Option<JoinHandle<()>>) {
        let panicked = || Ended::Halted("a thread panicked in the protocol".to_owned());
        (self.ended.unwrap_or_else(panicked), self.told.saving)
    }

    /// Returns the time until which the protocol's own thread may sleep.
    pub(crate) fn sleep(&mut self) -> Clock {
        self.sleeps_until = self.next_deadline();
        self.sleeps_until
    }

    /// Returns whether the protocol's own thread must be woken, because it would sleep beyond the next
    /// deadline.
    pub(crate) fn must_wake_earlier(&self) -> bool {
        self.next_deadline() < self.sleeps_until
    }

    fn next_deadline(&self) -> Clock {
        let deadline = self.node.deadline();
        #[allow(
            clippy::arithmetic_side_effects,
            reason = "adds a constant to the current time"
        )]
        let idle = || Clock::now() + IDLE;
        deadline
            .and_then(|deadline| self.started.checked_add(Duration::from_micros(deadline.0)))
            .unwrap_or_else(idle)
    }

    fn input(&mut self, input: Input) {
        let now = self.now();
        if let Err(error) = self.node.handle(now, input) {
            log::warn!("{error}");
        }
    }

    /// Proposes the next batch of client requests. Returns `false` if there is none.
    fn propose_batch(&mut self) -> bool {
        // Only a leader collects requests. Other nodes forward them at once, and a paused node refuses them.
        let collects = self.node.role() == Role::Leader && !self.node.is_paused();
        let batch = self
            .batches
            .next(collects.then(|| (self.node.commit_index(), self.node.log().last().index)));
        for (ticket, command) in &batch {
            if let Err(error) = self.node.propose_or_forward(self.now(), *ticket, command) {
                self.fail(*ticket, propose_error(error));
            }
        }
        if !batch.is_empty() {
            self.batches.proposed(self.node.log().last().index);
        }
        !batch.is_empty()
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Message(envelope, bytes) => {
                self.room.give_back(bytes);
                self.input(Input::Message(envelope));
            }
            Event::Unreachable(peer) => self.input(Input::Unreachable { peer }),
            Event::Read(ticket) => {
                if let Err(error) = self.node.read(self.now(), ticket) {
                    self.fail(ticket, read_error(error));
                }
            }
            Event::Change(change, force, sender) => {
                self.told.changes_asked += 1;
                let ticket = Ticket(CHANGES + self.told.changes_asked);
                let now = self.now();
                let asked = if force {
                    self.node.force_membership(now, ticket, &change)
                } else {
                    self.node.change_membership(now, ticket, &change)
                };
                match asked {
                    Ok(_) => drop(self.told.changes.insert(ticket, sender)),
                    Err(error) => drop(sender.send(Err(RequestError::Members(error)))),
                }
            }
            Event::Cut(to, cut, sender) => {
                self.cut.retain(|known| *known != to);
                if cut {
                    self.cut.push(to);
                }
                self.node.cut(self.now(), to, cut);
                let _ = sender.send(Ok(()));
            }
            Event::Visit(visit) => {
                let now = self.now();
                visit(&mut self.node, now);
            }
            Event::Persisted(upto) => self.input(Input::Persisted { upto }),
            Event::Loaded(id, entries) => self.input(Input::EntriesLoaded { id, entries }),
            Event::Applied(upto) => self.input(Input::Applied { upto }),
            Event::TakeSnapshot(sender) => {
                self.told.snapshot_asked.push(sender);
                drop(self.machine.send(machine::Task::Freeze));
            }
            Event::Frozen(upto, frozen) => self.save_snapshot(upto, frozen),
            Event::SnapshotSaved(upto) => self.snapshot_saved(upto),
            Event::SnapshotSent(to, arrived) => {
                if !arrived {
                    self.told.sending.remove(&to);
                } else if let Some(sending) = self.told.sending.get_mut(&to) {
                    sending.has_arrived = true;
                }
                self.input(Input::SnapshotSent { to, arrived });
            }
            Event::DiskFailed(error) => {
                self.told.failed = Some(Ended::Disk(error.to_string()));
                self.input(Input::PersistFailed);
            }
            Event::MachineFailed(error) => {
                self.told.failed = Some(Ended::StateMachine(error));
                self.input(Input::Stop);
            }
            Event::Stop => self.input(Input::Stop),
        }
    }

    /// Passes an output to the thread that handles it. Errors of `send` are ignored, because a thread that
    /// has ended has already reported the reason.
    fn carry_out(&mut self, output: Output) {
        match output {
            Output::Persist(write) => self.give_to_disk(disk::Task::Write(write)),
            Output::Send(envelope) | Output::SendSnapshot(envelope) if self.cut.contains(&envelope.to) => {
                if let Message::InstallSnapshot(_) = envelope.message {
                    let _ = self.events.send(Event::SnapshotSent(envelope.to, false));
                }
            }
            Output::Send(envelope) => self.transport.send(envelope),
            Output::SendSnapshot(envelope) => self.send_snapshot(envelope),
            Output::InstallSnapshot(snapshot) => {
                // The snapshot is on the disk, so the entries that it contains are not needed.
                self.give_to_disk(disk::Task::Compact(snapshot.last.index));
                drop(self.machine.send(machine::Task::Install(*snapshot)));
            }
            Output::Apply(entries) => drop(self.machine.send(machine::Task::Apply(entries))),
            Output::Reply(ticket, outcome) => self.reply(ticket, outcome),
            Output::LoadEntries {
                id,
                from,
                upto,
                bytes_max,
            } => {
                self.give_to_disk(disk::Task::Load(id, from, upto, bytes_max));
            }
            Output::Event(_) => {}
            other => unreachable!("this version does not know the output {other:?}"),
        }
    }

    fn reply(&mut self, ticket: Ticket, outcome: Outcome) {
        let error = match outcome {
            Outcome::Readable(_) => return drop(self.machine.send(machine::Task::Read(ticket))),
            Outcome::Applied(_) => None,
            Outcome::Superseded { .. } | Outcome::NotTaken { .. } => Some(RequestError::NotApplied),
            Outcome::ReadFailed => Some(RequestError::NoLeader),
            _ => Some(RequestError::Unknown),
        };
        if let Some(change) = self.told.changes.remove(&ticket) {
            let _ = change.send(error.map_or(Ok(()), Err));
        } else if let Some(error) = error {
            self.fail(ticket, error);
        }
        // There is nothing left to do for an applied command: the state machine's thread has already answered
        // the client.
    }

    fn fail(&self, ticket: Ticket, error: RequestError) {
        let _ = self.machine.send(machine::Task::Fail(ticket, error));
    }

    fn send_snapshot(&mut self, envelope: Envelope) {
        if let Message::InstallSnapshot(snapshot) = &envelope.message {
            let sending = Sending {
                upto: snapshot.last.index,
                has_arrived: false,
                saved_meanwhile: 0,
            };
            self.told.sending.insert(envelope.to, sending);
        }
        let (storage, transport) = (self.storage.clone(), self.transport.clone());
        let (events, to) = (self.events.clone(), envelope.to);
        let send = move || {
            let sent = ship(&*storage, &*transport, envelope);
            if let Err(error) = &sent {
                log::warn!("the snapshot for node {to} did not arrive: {error}");
            }
            let _ = events.send(Event::SnapshotSent(to, sent.is_ok()));
        };
        if thread::Builder::new()
            .name(format!("snapshot to {to}"))
            .spawn(send)
            .is_err()
        {
            let _ = self.events.send(Event::SnapshotSent(to, false));
        }
    }

    fn save_snapshot(&mut self, upto: Index, frozen: Frozen) {
        if self.told.saving.is_some() {
            return;
        }
        let Some(snapshot) = self.node.snapshot_at(upto) else {
            // No entry has been applied since the last snapshot, so that snapshot is still current.
            self.told
                .snapshot_asked
                .drain(..)
                .for_each(|sender| drop(sender.send(Ok(()))));
            return;
        };
        let (storage, events) = (self.storage.clone(), self.events.clone());
        let save = move || {
            let saved = catch_storage_panic(|| {
                let mut file = storage.create_snapshot(&snapshot, Origin::Taken)?;
                match catch_panic(|| frozen(&mut file)) {
                    Ok(written) => written.map_err(StorageError::io("write a snapshot"))?,
                    Err(panic) => return Ok(Event::MachineFailed(panic)),
                }
                file.finish().map(|()| Event::SnapshotSaved(upto))
            });
            let _ = events.send(saved.unwrap_or_else(Event::DiskFailed));
        };
        self.told.saving = thread::Builder::new()
            .name("snapshot".to_owned())
            .spawn(save)
            .ok();
    }

    fn snapshot_saved(&mut self, upto: Index) {
        self.told.saving = None;
        self.metrics.snapshots.fetch_add(1, Ordering::Relaxed);
        for sender in self.told.snapshot_asked.drain(..) {
            let _ = sender.send(Ok(()));
        }
        let previous = self.node.snapshot().map_or(Index::ZERO, |known| known.last.index);
        self.input(Input::SnapshotTaken { upto });
        // This node may have received a later snapshot, which may not be on the disk yet.
        if previous >= upto {
            return;
        }
        // Large entries would fill the disk if only their number had a limit.
        let upto = Index(upto.0.saturating_sub(self.kept_entries)).max(previous);
        let upto = self.keep_for_receivers(upto);
        self.input(Input::Compact { upto });
        // After a restart, the disk may still have entries that the protocol's log does not have.
        self.give_to_disk(disk::Task::Compact(upto));
    }

    /// Returns the last entry up to `upto` that can be deleted. Keeps the entries after a snapshot that another
    /// node is receiving, until that node has them, too. Without them, it would need another snapshot.
    fn keep_for_receivers(&mut self, upto: Index) -> Index {
        if self.told.sending.is_empty() {
            return upto;
        }
        let progress = self.node.status().progress;
        self.told.sending.retain(|node, sending| {
            sending.saved_meanwhile += 1;
            if sending.has_arrived {
                // A node that does not lead sends no entries, and neither does a leader to a removed node.
                let Some(peer) = progress.iter().find(|peer| peer.peer == *node) else {
                    return false;
                };
                sending.upto = sending.upto.max(peer.matched);
            }
            let has_caught_up = sending.has_arrived && sending.upto >= upto;
            !has_caught_up && sending.saved_meanwhile <= SAVED_MEANWHILE_MAX
        });
        let needed = self.told.sending.values().map(|sending| sending.upto);
        needed.fold(upto, Index::min)
    }

    /// Notifies all watchers if the role, the term, the leader or the members have changed, or if a watcher
    /// is new.
    fn tell_watchers(&mut self) {
        let mut is_new = false;
        while let Ok(watcher) = self.watchers.try_recv() {
            self.told.watching.push(watcher);
            is_new = true;
        }
        let node = &self.node;
        let same = self.told.seen.as_ref().is_some_and(|seen| {
            (seen.role, seen.term, seen.leader) == (node.role(), node.term(), node.leader())
                && seen.members == *node.configuration()
        });
        if same && !is_new {
            return;
        }
        let notice = Notice {
            role: node.role(),
            term: node.term(),
            leader: node.leader(),
            members: node.configuration().clone(),
        };
        if !same {
            self.members.set_configuration(notice.members.members());
            match notice.role {
                Role::Leader => log::info!("leads term {}", notice.term),
                _ => log::debug!("is a {:?} in term {}", notice.role, notice.term),
            }
        }
        self.told
            .watching
            .retain(|watcher| watcher.send(notice.clone()).is_ok());
        self.told.seen = Some(notice);
    }
}

/// Sends the latest snapshot, which may be newer than the one that the protocol put into `envelope`.
fn ship(storage: &dyn Storage, transport: &dyn Transport, mut envelope: Envelope) -> std::io::Result<()> {
    let opened = storage.open_snapshot().map_err(std::io::Error::other)?;
    let mut reader = opened.ok_or_else(|| std::io::Error::other("there is no snapshot"))?;
    envelope.message = Message::InstallSnapshot(Box::new(reader.snapshot));
    transport.send_snapshot(envelope, reader.length, &mut reader.data)
}

fn propose_error(error: ProposeError) -> RequestError {
    match error {
        ProposeError::NotLeader { .. } => RequestError::NoLeader,
        ProposeError::Transferring { .. } => RequestError::NotApplied,
        ProposeError::CommandTooLong { bytes, most } => RequestError::TooLong { bytes, most },
        ProposeError::Throttled { .. } => RequestError::Busy { waiting: 0 },
        ProposeError::TooManyForwarded { most } => RequestError::Busy {
            waiting: most as usize,
        },
        ProposeError::Paused => RequestError::Paused,
        _ => RequestError::Stopped,
    }
}

fn read_error(error: ReadError) -> RequestError {
    match error {
        ReadError::NoLeader => RequestError::NoLeader,
        ReadError::Paused => RequestError::Paused,
        ReadError::TooManyForwarded { most } => RequestError::Busy {
            waiting: most as usize,
        },
        _ => RequestError::Stopped,
    }
}
