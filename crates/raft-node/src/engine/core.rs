//! Runs the protocol: passes events to [`raft::Node`], and its outputs to the other threads. Never waits for
//! the disk or the network.

mod founding;
pub(crate) mod membership;
mod own_entries;
pub(crate) mod timeline;

use crate::clock::LogClock;
use crate::cluster_events::Subscriptions;
use crate::engine::backpressure::Backpressure;
use crate::engine::core::membership::Membership;
use crate::engine::core::timeline::Leadership;
use crate::engine::disk::Disk;
use crate::engine::events::Events;
use crate::engine::own::Own;
use crate::engine::proposals::{Batches, HEALTHY_WAIT_MAX, Proposal};
use crate::engine::snapshots::Snapshots;
use crate::engine::status_log::StatusLog;
use crate::engine::watchers::Watchers;
use crate::engine::{DiskTask, Event, MachineTask};
use crate::entry::with_time;
use crate::handshake::{Halt, Peers, is_hello};
use crate::host::{Host, Tasks, Worker};
use crate::metrics::Metrics;
use crate::transport::Transport;
use crate::{Ended, Members, RequestError, Storage};
use raft::{
    Envelope, HaltReason, Index, Input, Instant, Message, NodeId, Outcome, Output, ProposeError, Proposed,
    ReadError, Term, Ticket, Write,
};
use raft_tape::RecordedNode;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, TryRecvError};
use std::time::{Duration, Instant as Clock};

/// Maximum number of events to handle before processing their outputs. A larger batch would only add latency.
const BATCH_EVENTS_MAX: usize = 1_024;

pub(crate) struct Core {
    pub(crate) node: RecordedNode,
    pub(crate) host: Arc<dyn Host>,
    pub(crate) started: Clock,
    pub(crate) inbox: Receiver<Event>,
    pub(crate) batches: Batches,
    /// The latest [`Proposal::wanted_at`] of a command that was refused, and may be repeated.
    pub(crate) refused_wanted_at: Option<Clock>,
    /// The term of the latest batch, and the latest [`Proposal::wanted_at`] of a command that was proposed.
    pub(crate) proposed_wanted_at: (Term, Option<Clock>),
    pub(crate) events: Events,
    pub(crate) backpressure: Backpressure,
    pub(crate) disk_tasks: Tasks<DiskTask>,
    pub(crate) disk: Arc<Disk>,
    pub(crate) has_disk_tasks: bool,
    pub(crate) machine: Tasks<MachineTask>,
    pub(crate) transport: Arc<dyn Transport>,
    pub(crate) storage: Arc<dyn Storage>,
    pub(crate) watchers: Watchers,
    pub(crate) members: Members,
    pub(crate) snapshots: Snapshots,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) own: Own,
    pub(crate) clock: LogClock,
    pub(crate) peers: Peers,
    pub(crate) status_log: StatusLog,
    pub(crate) leadership: Leadership,
    /// The program has asked for an election, which has to wait until this node may found the cluster.
    pub(crate) wants_election: bool,
    /// The log had this entry at the start, and so had a durable state machine.
    pub(crate) unconfirmed_in_database: Option<Index>,
    /// This node's data differs from that of the majority, so no other node may get it.
    pub(crate) data_differs: bool,
    /// The term in which each open command was forwarded to the leader.
    pub(crate) forwarded: HashMap<Ticket, Term>,
    pub(crate) membership: Membership,
    pub(crate) subscriptions: Subscriptions,
    /// The number of tickets that the core has issued itself.
    pub(crate) own_ticket_count: u64,
    /// The nodes to which no messages are sent: see [`crate::Node::cut`].
    pub(crate) cut: Vec<NodeId>,
    /// The protocol's own thread sleeps until this time, unless another thread wakes it.
    pub(crate) sleeps_until: Clock,
    /// The reason for the end, if it lies outside the protocol.
    pub(crate) failed: Option<Ended>,
    pub(crate) ended: Option<Ended>,
}

/// The core's own tickets start at this number, and those of requests at 1, so they never collide.
const OWN_TICKET_BASE: u64 = 1 << 63;

impl Core {
    fn now(&self) -> Instant {
        self.protocol_time(self.host.now())
    }

    fn protocol_time(&self, now: Clock) -> Instant {
        let passed = now.duration_since(self.started);
        Instant(u64::try_from(passed.as_micros()).unwrap_or(u64::MAX))
    }

    const fn own_ticket(&mut self) -> Ticket {
        self.own_ticket_count += 1;
        Ticket(OWN_TICKET_BASE + self.own_ticket_count)
    }

    /// Handles the waiting events, and a timeout if it is due. Then passes the outputs to the other threads.
    pub(crate) fn turn(&mut self) {
        if self.ended.is_some() {
            return;
        }
        let now = self.host.now();
        self.node.expect_inputs(self.protocol_time(now));
        self.check_wall_clock(now);
        let has_round_ended =
            now >= self.peers.next_round() && self.peers.run_round(self.node.configuration());
        if has_round_ended {
            self.snapshots.end_pause();
            self.queue_disk_task(DiskTask::Check);
            self.status_log.round_ended(&self.node, &self.peers);
            self.disk.slow.check(&self.node, now);
            self.check_offsets();
        }
        let mut handled = 0;
        while handled < BATCH_EVENTS_MAX {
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
        self.begin_timeline();
        while self.node.halted().is_none() && self.propose_batch() {}
        self.retry_promotions();
        self.run_timers();
        while let Some((output, _causes)) = self.node.poll_output() {
            self.dispatch_output(output);
        }
        self.send_outbox();
        let has_changed = self.report_changes();
        self.publish_view(has_changed || has_round_ended);
        let halted = self.node.halted().map(|why| match why {
            HaltReason::Stopped => Ended::Stopped,
            other => Ended::Halted(other.to_string()),
        });
        self.ended = self.failed.take().or(halted);
        if handled == BATCH_EVENTS_MAX {
            // More events may be waiting, and their senders have already tried to wake the protocol's thread.
            self.events.wake();
        }
    }

    fn queue_disk_task(&mut self, task: DiskTask) {
        self.has_disk_tasks = true;
        self.disk_tasks.queue(task);
    }

    /// Returns the disk if it has new tasks since the last call. The caller must then make a thread do them.
    pub(crate) fn disk_with_new_tasks(&mut self) -> Option<Arc<Disk>> {
        std::mem::take(&mut self.has_disk_tasks).then(|| self.disk.clone())
    }

    pub(crate) const fn has_ended(&self) -> bool {
        self.ended.is_some()
    }

    /// Returns the reason why the node has ended, and the worker that is still saving a snapshot, if there is
    /// one. New requests then fail, because the channels for them are closed.
    pub(crate) fn finish(self) -> (Ended, Option<Worker>) {
        let panicked = || Ended::Halted("a thread panicked in the protocol".to_owned());
        (self.ended.unwrap_or_else(panicked), self.snapshots.saving)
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
        let deadline = self.node.deadline().filter(|_| !self.waits_to_found());
        let deadline =
            deadline.and_then(|deadline| self.started.checked_add(Duration::from_micros(deadline.0)));
        deadline.map_or(self.peers.next_round(), |deadline| {
            deadline.min(self.peers.next_round())
        })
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
        let is_batching = self.takes_commands();
        if is_batching && self.timeline().is_none() {
            return false;
        }
        let batch = self
            .batches
            .next(is_batching.then(|| (self.node.commit_index(), self.node.log().last().index)));
        let time_ms = (!batch.is_empty()).then(|| self.stamp_ms()).flatten();
        let (term, mut latest_wanted_at) = self.proposed_wanted_at;
        if term != self.node.term() {
            // The first writes of a pipeline may be lost with the old leader, so the new one must not get the rest.
            self.refused_wanted_at = self.refused_wanted_at.max(latest_wanted_at);
        }
        for Proposal {
            ticket,
            command,
            wanted_at,
        } in &batch
        {
            if self.membership.is_removed {
                self.fail(*ticket, RequestError::NotAMember);
                continue;
            }
            // The writes of a pipeline share this time. If a later one ran, a refused one could not be retried.
            let is_behind_refusal = wanted_at.is_some() && *wanted_at <= self.refused_wanted_at;
            if is_behind_refusal || wanted_at.is_some_and(|at| self.may_be_given_up(at, is_batching)) {
                self.refuse(*ticket, *wanted_at, RequestError::NotApplied);
                continue;
            }
            latest_wanted_at = latest_wanted_at.max(*wanted_at);
            let corrected = time_ms.and_then(|time_ms| with_time(command, time_ms));
            match self.propose(*ticket, corrected.as_ref().unwrap_or(command)) {
                Ok(Proposed::Forwarded { .. }) => _ = self.forwarded.insert(*ticket, self.node.term()),
                Ok(_) => {}
                Err(error) => self.refuse(*ticket, *wanted_at, propose_error(error)),
            }
        }
        self.proposed_wanted_at = (self.node.term(), latest_wanted_at);
        if !batch.is_empty() {
            self.batches.proposed(self.node.log().last().index);
        }
        !batch.is_empty()
    }

    fn refuse(&mut self, ticket: Ticket, wanted_at: Option<Clock>, error: RequestError) {
        if error.is_safe_to_repeat() {
            self.refused_wanted_at = self.refused_wanted_at.max(wanted_at);
        }
        self.fail(ticket, error);
    }

    /// Only a leader has a reason to hold a command back, so it may take longer.
    fn may_be_given_up(&self, wanted_at: Clock, is_batching: bool) -> bool {
        let waited = self.host.now().duration_since(wanted_at);
        waited > Duration::from_micros(self.node.config().election_timeout_min.as_micros())
            && (!is_batching || waited > HEALTHY_WAIT_MAX)
    }

    fn receive(&mut self, envelope: Envelope) {
        if is_hello(&envelope) {
            self.end_founding_at_first_entry();
            match self.peers.handle_hello(&envelope, self.node.configuration()) {
                Ok(Some(node)) => self.propose_add_step(node),
                Ok(None) => self.check_offsets(),
                Err(halt) => self.halt(halt),
            }
        } else if self.peers.admits(envelope.from) {
            #[cfg(feature = "server")]
            self.members.note_message(&envelope.message);
            match envelope.message {
                Message::Propose { .. } => self.receive_command(envelope),
                _ => self.input(Input::Message(envelope)),
            }
        }
    }

    fn halt(&mut self, halt: Halt) {
        if let Halt::WrongData(reason) = &halt
            && let Err(error) = self.storage.reject(reason)
        {
            log::warn!("{error}");
        }
        let (Halt::WrongData(reason) | Halt::OldVersion(reason)) = halt;
        self.failed = Some(Ended::Halted(reason));
        self.input(Input::Stop);
    }

    fn send(&mut self, envelope: Envelope) {
        #[cfg(feature = "server")]
        self.members.note_message(&envelope.message);
        if self.peers.is_open(envelope.to) {
            // Held messages go first.
            self.send_outbox();
            self.transport.send(envelope);
        } else {
            self.peers.hold(envelope);
        }
    }

    fn send_outbox(&mut self) {
        for envelope in self
            .peers
            .outbox
            .drain(..)
            .filter(|envelope| !self.cut.contains(&envelope.to))
        {
            self.transport.send(envelope);
        }
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Message(envelope, bytes) => {
                self.backpressure.release(bytes);
                self.receive(envelope);
            }
            Event::Unreachable(peer) => self.input(Input::Unreachable { peer }),
            Event::ReadLocal(ticket) => self.machine.send(MachineTask::ReadLocal(ticket)),
            Event::Read(ticket) if self.membership.is_removed => self.fail(ticket, RequestError::NotAMember),
            Event::Read(ticket) => {
                if let Err(error) = self.node.read(self.now(), ticket) {
                    self.fail(ticket, read_error(error));
                }
            }
            Event::Change(change, force, sender) => self.change_members(change, force, sender),
            Event::AddMember(node) => self.ask_to_add(node),
            Event::Cut(to, cut, sender) => {
                self.cut.retain(|known| *known != to);
                if cut {
                    self.cut.push(to);
                }
                self.node.cut(self.now(), to, cut);
                let _ = sender.send(Ok(()));
            }
            Event::Campaign(sender) => {
                self.wants_election = self.waits_to_found();
                let done = if self.wants_election {
                    Ok(())
                } else {
                    self.node.handle(self.now(), Input::Campaign)
                };
                let _ = sender.send(done.map_err(|error| RequestError::Settings(error.to_string())));
            }
            Event::NodeCall(node_call) => {
                let now = self.now();
                node_call(&mut self.node, now);
            }
            Event::Persisted(upto) => self.input(Input::Persisted { upto }),
            Event::Loaded(id, entries) => self.input(Input::EntriesLoaded { id, entries }),
            Event::Applied(upto) => self.input(Input::Applied { upto }),
            Event::TakeSnapshot(sender) => self.machine.send(MachineTask::Freeze(Some(sender))),
            Event::SnapshotWanted(upto, sender) => self.snapshots.requests.push((upto, sender)),
            #[cfg(feature = "server")]
            Event::DataDiffers(differs, sender) => {
                self.set_data_differs(differs);
                let _ = sender.send(Ok(()));
            }
            Event::Frozen(upto, frozen, has_data) => {
                (self.snapshots).save(upto, self.node.snapshot_at(upto), frozen, has_data);
                self.send_waiting_snapshots();
            }
            Event::SnapshotLacksData(envelope) => {
                if self.snapshots.wait_for_data(envelope) {
                    self.machine.send(MachineTask::FreezeWithData);
                }
            }
            Event::SnapshotSaved(upto) => {
                self.snapshot_saved(upto);
                self.start_next_snapshot();
            }
            Event::CopyFailed(error) => {
                self.snapshots.copy_failed(&error);
                self.start_next_snapshot();
            }
            Event::SnapshotSent(to, arrived) => {
                self.snapshots.sent(to, arrived);
                self.input(Input::SnapshotSent { to, arrived });
            }
            Event::DiskFailed(error) => {
                self.failed = Some(Ended::Disk(error.to_string()));
                self.input(Input::PersistFailed);
            }
            Event::MachineFailed(error) => {
                self.failed = Some(Ended::StateMachine(error));
                self.input(Input::Stop);
            }
            Event::Stop => self.input(Input::Stop),
        }
    }

    /// Passes an output to the thread that handles it.
    fn dispatch_output(&mut self, output: Output) {
        match output {
            Output::Persist(write) => self.persist(write),
            Output::Send(envelope) if self.cut.contains(&envelope.to) => {}
            Output::Send(envelope) => self.send(envelope),
            Output::SendSnapshot(Envelope { to, .. })
                if self.data_differs || self.cut.contains(&to) || !self.peers.is_open(to) =>
            {
                let _ = self
                    .events
                    .send_to_protocol_thread(Event::SnapshotSent(to, false));
            }
            Output::SendSnapshot(envelope) => self.snapshots.send(envelope, self.transport.clone(), true),
            Output::InstallSnapshot(snapshot) => {
                log::info!("received a snapshot up to entry {}", snapshot.last.index);
                // The snapshot may contain a forwarded command, which the log then cannot show.
                self.forwarded.clear();
                // The snapshot is on the disk, so the entries that it contains are not needed.
                self.queue_disk_task(DiskTask::Compact(snapshot.last.index));
                self.machine.send(MachineTask::Install(*snapshot));
            }
            Output::Apply(entries) => self.machine.send(MachineTask::Apply(entries)),
            Output::Reply(ticket, outcome) => self.reply(ticket, outcome),
            Output::LoadEntries {
                id,
                from,
                upto,
                bytes_max,
            } => {
                self.queue_disk_task(DiskTask::Load(id, from, upto, bytes_max));
            }
            Output::Event(_) => {}
            other => unreachable!("this version does not know the output {other:?}"),
        }
    }

    /// Ends the node instead of deleting an entry that its database has. The log stays as it is, so that the next
    /// start ends in the same way.
    fn persist(&mut self, write: Write) {
        if write.snapshot.is_some() && self.failed.is_none() {
            // The snapshot replaces the database.
            self.unconfirmed_in_database = None;
        }
        if let Some(first) = write
            .truncate_from
            .filter(|first| self.unconfirmed_in_database >= Some(*first))
        {
            self.failed = Some(Ended::StateMachine(format!(
                "its database has entry {first}, which was never committed. `salvage` does that, so it needs a copy of the \
                 database. Remove this node from the cluster, and add an empty one under another number"
            )));
            self.input(Input::Stop);
        }
        if self.unconfirmed_in_database.is_none() || !matches!(self.failed, Some(Ended::StateMachine(_))) {
            self.queue_disk_task(DiskTask::Write(write));
        }
    }

    #[cfg(feature = "server")]
    fn set_data_differs(&mut self, differs: bool) {
        self.data_differs = differs;
        let stored = if differs {
            self.storage.reject(
                "its data differs from that of the majority: remove this node from the cluster, and add an empty one under \
                 another number",
            )
        } else {
            self.storage.withdraw_rejection()
        };
        if let Err(error) = stored {
            log::warn!("{error}");
        }
    }

    fn reply(&mut self, ticket: Ticket, outcome: Outcome) {
        if let Some(term) = self.forwarded.remove(&ticket)
            && term < self.node.term()
            && matches!(outcome, Outcome::Unknown)
        {
            return self.machine.send(MachineTask::InDoubt(ticket, term));
        }
        let error = match outcome {
            Outcome::Readable(_) => return self.machine.send(MachineTask::Read(ticket)),
            Outcome::Applied(_) => None,
            Outcome::Superseded { .. } | Outcome::NotTaken { .. } => Some(RequestError::NotApplied),
            Outcome::ReadFailed => Some(RequestError::NoLeader),
            _ => Some(RequestError::Unknown),
        };
        if let Some(change) = self.membership.proposed.remove(&ticket) {
            let _ = change.send(error.map_or(Ok(()), Err));
        } else if let Some(error) = error {
            self.fail(ticket, error);
        }
        // There is nothing left to do for an applied command: the state machine's thread has already answered
        // the client.
    }

    fn fail(&self, ticket: Ticket, error: RequestError) {
        self.machine.send(MachineTask::Fail(ticket, error));
    }

    fn send_waiting_snapshots(&mut self) {
        if self.snapshots.send_waiting(&self.transport) {
            self.machine.send(MachineTask::FreezeWithData);
        }
    }

    fn start_next_snapshot(&mut self) {
        self.send_waiting_snapshots();
        if self.snapshots.is_wanted() {
            self.machine.send(MachineTask::Freeze(None));
        }
    }

    fn snapshot_saved(&mut self, upto: Index) {
        self.snapshots.saved(upto);
        self.metrics.snapshots.fetch_add(1, Ordering::Relaxed);
        log::info!("saved a snapshot up to entry {upto}");
        let previous = self.node.snapshot().map_or(Index::ZERO, |known| known.last.index);
        self.input(Input::SnapshotTaken { upto });
        // This node may have received a later snapshot, which may not be on the disk yet.
        if previous >= upto {
            return;
        }
        let upto = self.snapshots.deletable_upto(&self.node, previous, upto);
        self.input(Input::Compact { upto });
        // After a restart, the disk may still have entries that the protocol's log does not have.
        self.queue_disk_task(DiskTask::Compact(upto));
    }

    fn report_changes(&mut self) -> bool {
        let node = &self.node;
        let has_changed = self.watchers.update(node);
        if has_changed {
            self.members.set_configuration(node.configuration().members());
            self.members.set_leader_of(node);
            self.status_log.node_changed(node);
        }
        has_changed
    }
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
