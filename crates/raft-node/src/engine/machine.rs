//! The state machine's thread: applies commands, answers clients, and freezes the state for snapshots.

use crate::engine::events::Events;
use crate::engine::requests::{PendingRequest, PendingRequests};
use crate::engine::{Event, MachineTask, catch_panic};
use crate::host::Next;
use crate::metrics::Metrics;
use crate::replica::{Replica, RestoreMode};
use crate::storage::Storage;
use crate::{RequestError, StateMachine};
use raft::{Entries, Index, Snapshot, Term, Ticket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, TryRecvError};

pub(crate) struct Machine<M> {
    pub(crate) replica: Replica<M>,
    pub(crate) requests: Arc<PendingRequests<M>>,
    pub(crate) storage: Arc<dyn Storage>,
    pub(crate) events: Events,
    /// See [`Options::snapshot_bytes`](crate::Options::snapshot_bytes).
    pub(crate) snapshot_bytes: u64,
    /// The size of the entries applied since the last snapshot.
    pub(crate) bytes: u64,
    /// The last entry that the log had at the start.
    pub(crate) replays_upto: Index,
    /// Set when the node has ended and no client waits for an answer. The remaining entries are then left for
    /// the next start.
    pub(crate) should_stop: Arc<AtomicBool>,
    /// The last entry that was applied.
    pub(crate) upto: Index,
    /// The last entry that a durable state machine had at the start, until it is known to be committed.
    /// [`salvage`](crate::salvage()) also applies entries that are not.
    pub(crate) unconfirmed: Option<Index>,
    /// The term of that entry, if the node has applied one since its start.
    pub(crate) term: Term,
    pub(crate) in_doubt: Vec<(Ticket, Term)>,
    pub(crate) metrics: Arc<Metrics>,
}

impl<M: StateMachine> Machine<M> {
    /// Does the next task.
    pub(crate) fn step(&mut self, tasks: &Receiver<MachineTask>) -> Next {
        let task = match tasks.try_recv() {
            Ok(task) => task,
            Err(TryRecvError::Empty) => return Next::WhenWoken,
            Err(TryRecvError::Disconnected) => return Next::Done,
        };
        // The state machine and the functions that read it belong to the user. If one of them panics, the node
        // must end, because a leader without this thread would commit commands and never answer them.
        catch_panic(|| self.run(task)).flatten().unwrap_or_else(|error| {
            let _ = self.events.send_to_protocol_thread(Event::MachineFailed(error));
            Next::Done
        })
    }

    fn run(&mut self, task: MachineTask) -> Result<Next, String> {
        match task {
            MachineTask::Apply(entries) => {
                self.upto = self.apply(&entries)?;
                self.unconfirmed.take_if(|index| *index <= self.upto);
                self.resolve_in_doubt();
            }
            MachineTask::InDoubt(ticket, term) => {
                self.in_doubt.push((ticket, term));
                self.resolve_in_doubt();
                return Ok(Next::Now);
            }
            MachineTask::Install(snapshot) => {
                self.install(&snapshot)?;
                for (ticket, _) in std::mem::take(&mut self.in_doubt) {
                    self.fail(ticket, RequestError::Unknown);
                }
                self.upto = snapshot.last.index;
            }
            MachineTask::Freeze(sender) => {
                if let Some(sender) = sender {
                    let _ = self
                        .events
                        .send_to_protocol_thread(Event::SnapshotWanted(self.upto, sender));
                }
                self.bytes = u64::MAX;
            }
            MachineTask::FreezeWithData => {
                self.bytes = 0;
                let _ = self.events.send_to_protocol_thread(Event::Frozen(
                    self.upto,
                    self.replica.freeze(),
                    true,
                ));
                return Ok(Next::Now);
            }
            MachineTask::Read(ticket) if self.unconfirmed.is_some() => {
                self.fail(ticket, RequestError::NoLeader);
                return Ok(Next::Now);
            }
            MachineTask::Read(ticket) | MachineTask::ReadLocal(ticket) => {
                if let Some(PendingRequest::Query(query)) = self.requests.take(ticket.0) {
                    let applied = self.upto.max(self.replica.skips_upto);
                    query(Ok((&self.replica.machine, applied)));
                }
                return Ok(Next::Now);
            }
            MachineTask::Fail(ticket, error) => {
                self.fail(ticket, error);
                return Ok(Next::Now);
            }
        }
        if self
            .events
            .handle_on_this_thread(Event::Applied(self.upto))
            .is_err()
        {
            return Ok(Next::Done);
        }
        self.freeze_if_due()?;
        Ok(Next::Now)
    }

    fn fail(&self, ticket: Ticket, error: RequestError) {
        if let Some(request) = self.requests.take(ticket.0) {
            request.fail(error);
        }
    }

    /// No entry follows one of a later term. So a command that is unanswered by then is not in the log.
    fn resolve_in_doubt(&mut self) {
        let lost: Vec<_> = self
            .in_doubt
            .extract_if(.., |(_, term)| *term < self.term)
            .collect();
        for (ticket, _) in lost {
            self.fail(ticket, RequestError::NotApplied);
        }
    }

    fn apply(&mut self, entries: &Entries) -> Result<Index, String> {
        let mut upto = self.upto;
        let wanted = entries
            .iter()
            .take_while(|_| !self.should_stop.load(Ordering::Relaxed));
        let wanted = wanted.inspect(|entry| (upto, self.term) = (entry.id.index, entry.id.term));
        self.replica.apply(wanted, &mut |(number, answer)| {
            if let Some(PendingRequest::Command(sender) | PendingRequest::Announcement(sender)) =
                self.requests.take(number)
            {
                let _ = sender.send(answer);
            }
        })?;
        self.replica.members.set_applied(self.replica.last_command);
        self.replica.set_clock();
        self.bytes += entries.bytes();
        if self.upto < self.replays_upto {
            self.replica.replayed(self.bytes, self.snapshot_bytes);
        }
        self.metrics.applied.fetch_add(entries.len(), Ordering::Relaxed);
        Ok(upto)
    }

    fn install(&mut self, expected: &Snapshot) -> Result<(), String> {
        let opened = self.storage.open_snapshot().map_err(|error| error.to_string())?;
        // A later snapshot may have replaced the expected one while this task waited. The protocol hands out
        // no entries before that snapshot is installed, too.
        let is_usable = |snapshot: &Snapshot| snapshot.last.index >= expected.last.index;
        let Some(mut reader) = opened.filter(|reader| is_usable(&reader.snapshot)) else {
            return Err(format!("the snapshot up to {} is not on the disk", expected.last));
        };
        self.bytes = 0;
        let is_unconfirmed = self.unconfirmed.take().is_some();
        let mode = if is_unconfirmed {
            RestoreMode::Replacing
        } else {
            RestoreMode::IfBehind
        };
        let restored = self.replica.restore(&mut reader, mode(&*self.storage));
        let restored = restored.map_err(|error| error.to_string())?;
        if is_unconfirmed {
            // The log that could refute the old data is gone.
            (self.replica.machine.sync()).map_err(|error| format!("cannot sync: {error}"))?;
        }
        self.replica
            .observer
            .skipped_to(restored.max(reader.snapshot.last.index));
        Ok(())
    }

    fn freeze_if_due(&mut self) -> Result<(), String> {
        if self.bytes < self.replica.snapshot_interval(self.snapshot_bytes) {
            return Ok(());
        }
        self.bytes = 0;
        let has_data = !self.replica.is_durable();
        let frozen = if has_data {
            self.replica.freeze()
        } else {
            let frozen = self.replica.freeze_without_data();
            frozen.map_err(|error| format!("cannot sync: {error}"))?
        };
        let _ = self
            .events
            .send_to_protocol_thread(Event::Frozen(self.upto, frozen, has_data));
        Ok(())
    }
}
