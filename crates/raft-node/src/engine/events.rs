//! Passes messages, requests and other events to the Raft protocol.
//!
//! The protocol has its own thread. While that thread sleeps, any other thread that has an event can run the
//! protocol itself, because waking a thread takes longer than handling the event. For a single write, this
//! avoids a third of the wake-ups.

use crate::Ended;
use crate::engine::Event;
use crate::engine::core::Core;
use crate::engine::disk::Disk;
use crate::engine::handover::{Handover, Poisoned, Turn};
use crate::engine::proposals::{Proposal, Proposals};
use crate::host::{Next, Worker};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{SendError, Sender};
use std::sync::{Arc, OnceLock};
use std::task::Waker;

/// Sends events to the protocol. An error means that the node has ended.
#[derive(Clone)]
pub(crate) struct Events {
    sender: Sender<Event>,
    proposals: Proposals,
    protocol: Arc<Protocol>,
}

/// The protocol, which one thread at a time can run.
struct Protocol {
    /// `None` before the node has started and after it has ended.
    core: Handover<Option<Core>>,
    /// Wakes the protocol's own thread.
    waker: OnceLock<Waker>,
}

impl Events {
    pub(crate) fn new(sender: Sender<Event>, proposals: Proposals) -> Self {
        Self {
            sender,
            proposals,
            protocol: Arc::new(Protocol {
                core: Handover::new(None),
                waker: OnceLock::new(),
            }),
        }
    }

    /// Adds a client's request to the next batch, and has the protocol run if that batch is due.
    ///
    /// If `is_only_request` is true, no other request is open. It is then faster to run the protocol on this thread.
    /// Several requests are faster if the protocol's thread handles them together.
    pub(crate) fn propose_in_batch(
        &self,
        proposal: Proposal,
        is_only_request: bool,
    ) -> Result<(), SendError<Proposal>> {
        if self.proposals.add(proposal)? {
            if is_only_request {
                self.protocol.run_once(Disk::wake);
            } else {
                self.protocol.wake();
            }
        }
        Ok(())
    }

    /// Queues an event for the protocol's own thread, which handles all waiting events together.
    pub(crate) fn send_to_protocol_thread(&self, event: Event) -> Result<(), SendError<Event>> {
        self.sender.send(event)?;
        self.protocol.wake();
        Ok(())
    }

    /// Makes the protocol's own thread look for events.
    pub(crate) fn wake(&self) {
        self.protocol.wake();
    }

    /// Handles an event on this thread. If another thread is running the protocol, that thread handles the
    /// event.
    pub(crate) fn handle_on_this_thread(&self, event: Event) -> Result<(), SendError<Event>> {
        self.handle_on_this_thread_then(event, Disk::wake)
    }

    /// Like [`Events::handle_on_this_thread`], but if there are new tasks for the disk, then calls `write`
    /// instead of [`Disk::wake`]. With [`Disk::work`], this thread does the next task itself.
    pub(crate) fn handle_on_this_thread_then(
        &self,
        event: Event,
        write: fn(&Disk),
    ) -> Result<(), SendError<Event>> {
        self.sender.send(event)?;
        self.protocol.run_once(write);
        Ok(())
    }

    pub(crate) fn set_waker(&self, waker: Waker) {
        let _ = self.protocol.waker.set(waker);
        // An event may have arrived while there was no waker.
        self.wake();
    }

    /// Lets threads run the protocol, until [`Events::finish`].
    pub(crate) fn install(&self, core: Core) {
        self.protocol.core.replace(Some(core));
    }

    /// Runs one turn on the protocol's own thread. After [`Next::Done`], call [`Events::finish`].
    pub(crate) fn step(&self) -> Next {
        // The protocol calls code of the user, for example `Transport::send`. If that panics, on this thread or
        // on another one, the core must be dropped all the same, because the other threads end only then.
        catch_unwind(AssertUnwindSafe(|| self.protocol.step())).unwrap_or(Next::Done)
    }

    /// Drops the core. Returns the result of [`Core::finish`].
    pub(crate) fn finish(&self) -> (Ended, Option<Worker>) {
        let core = self.protocol.core.replace(None);
        core.map_or((Ended::Stopped, None), Core::finish)
    }
}

impl Protocol {
    fn step(&self) -> Next {
        let turn = self.core.run(|core| {
            let core = core.as_mut()?;
            core.turn();
            (!core.has_ended()).then(|| (core.sleep(), core.disk_with_new_tasks()))
        });
        let Ok(Turn {
            result: Some((until, disk)),
            run_again,
        }) = turn
        else {
            return Next::Done;
        };
        if let Some(disk) = disk {
            disk.wake();
        }
        if run_again { Next::Now } else { Next::At(until) }
    }

    fn wake(&self) {
        if let Some(waker) = self.waker.get() {
            waker.wake_by_ref();
        }
    }

    fn run_once(&self, write: fn(&Disk)) {
        let turn = self.core.try_run(|core| {
            let Some(core) = core else { return (false, None) };
            core.turn();
            (
                core.has_ended() || core.must_wake_earlier(),
                core.disk_with_new_tasks(),
            )
        });
        match turn {
            Ok(Some(Turn {
                result: (is_late, disk),
                run_again,
            })) => {
                if run_again || is_late {
                    self.wake();
                }
                if let Some(disk) = disk {
                    write(&disk);
                }
            }
            Ok(None) => {}
            // The protocol's own thread then ends the node.
            Err(Poisoned) => self.wake(),
        }
    }
}
