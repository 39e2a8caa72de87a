//! The engine of a node: the workers around [`raft::Node`], and the inputs that they send each other.
//!
//! # Workers
//!
//! A worker is a step function that the [`Host`](crate::host::Host) calls again and again: on a thread of its
//! own in production, and in virtual time in the simulation. `Node::start_on` in `node/start.rs` starts these
//! three. When the protocol has ended, `Shutdown` in the same file waits for the other two.
//!
//! | worker | job | inputs | the `match` on them |
//! |---|---|---|---|
//! | protocol | runs Raft, never waits for I/O | [`Event`] | [`core::Core::handle`] |
//! | disk | writes and loads the log | [`DiskTask`] | `Writer::run_next_task` in [`disk`] |
//! | machine | applies commands, answers clients | [`MachineTask`] | [`machine::Machine::run`] |
//!
//! One step of the protocol is [`core::Core::turn`]: it handles the waiting events, proposes the commands
//! that [`proposals`] has batched, and fires a timeout that is due. [`core::Core::dispatch_output`] then passes each
//! output of Raft to the disk, the machine or the transport. They report back with events, the transport
//! through its [`inbox`].
//!
//! The other workers have no queue. [`snapshots`] starts one for each snapshot that it saves or sends.
//! `start_on` also starts the one in `node/announcements.rs`, and `Node::add_member` starts one for each call.
//!
//! # Who runs the protocol
//!
//! Waking a thread takes longer than handling an event, so the sender of an input may run the turn itself. It
//! chooses by the method of [`events::Events`] that it calls:
//!
//! | method | the turn runs on |
//! |---|---|
//! | `send_to_protocol_thread` | the protocol's own thread |
//! | `handle_on_this_thread` | the caller's thread |
//! | `handle_on_this_thread_then` | the caller's thread, which also chooses who does new disk tasks |
//! | `propose_in_batch` | the caller's thread if no other request is open, otherwise the protocol's |
//!
//! A caller never waits for the protocol's lock: if it is taken, [`handover`] leaves the input to the holder.
//!
//! # The path of a command
//!
//! 1. `Node::submit` stores a [`requests::PendingRequest`] under a new ticket, encodes the command as a
//!    [`LoggedRequest`](crate::entry::LoggedRequest), and adds that to the next batch.
//! 2. [`core::Core::propose_batch`] gives it to Raft. A follower forwards it to the leader.
//! 3. The entry goes to the followers, which answer with an [`Event::Message`], and to the disk as a
//!    [`DiskTask::Write`], which ends in an [`Event::Persisted`].
//! 4. Once the entry is committed, [`MachineTask::Apply`] applies it, answers the pending request, and reports
//!    [`Event::Applied`].
//!
//! # The path of a read
//!
//! 1. `Node::read` stores the query as a pending request, and passes its ticket in an [`Event::Read`].
//! 2. Raft confirms the leader's commit index, and replies when this node has applied the log up to there.
//! 3. [`core::Core::reply`] sends a [`MachineTask::Read`], which runs the query and answers the client.
//!
//! A local read skips step 2. If Raft rejects a command or a read, [`MachineTask::Fail`] answers the client.
//!
//! # Imports
//!
//! [`inbox`] and [`machine`] use [`events`], which uses [`core`](mod@self::core), which uses the remaining
//! modules. Only one import points back: `core`, [`disk`] and [`snapshots`] send events, so each holds an
//! `Events`, and `Events` owns the core so that any thread can run it.

pub(crate) mod backpressure;
pub(crate) mod core;
pub(crate) mod disk;
pub(crate) mod events;
mod handover;
pub(crate) mod inbox;
pub(crate) mod machine;
pub(crate) mod own;
pub(crate) mod proposals;
pub(crate) mod requests;
mod slow_disk;
pub(crate) mod snapshots;
pub(crate) mod status_log;
pub(crate) mod watchers;

/// The types that loom replaces in the test of `handover`.
mod sync {
    pub(super) use std::sync::Mutex;
    pub(super) use std::sync::atomic::{AtomicBool, fence};
}

use crate::storage::StorageError;
use crate::{Answer, Frozen, RequestError};
use raft::{
    Change, Entries, Envelope, Index, Instant, LoadId, NodeId, Snapshot, Term, Ticket, Write, WriteId,
};
use raft_tape::RecordedNode;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The inputs of the protocol, apart from commands, which arrive in batches.
pub(crate) enum Event {
    /// A message from another node, and the number of bytes that it uses in the inbox.
    Message(Envelope, usize),
    /// Messages to another node were lost.
    Unreachable(NodeId),
    /// A client's read request.
    Read(Ticket),
    /// A read that needs no leader.
    ReadLocal(Ticket),
    /// Take the next step that makes this node a voter.
    AddMember(NodeId),
    Change(Change, bool, crate::answer::Sender<()>),
    /// Stop (`true`) or resume sending messages to the node with this id.
    Cut(NodeId, bool, crate::answer::Sender<()>),
    /// Start an election.
    Campaign(crate::answer::Sender<()>),
    /// A function that inspects or controls the node.
    NodeCall(NodeCall),
    /// All writes up to this one are on disk.
    Persisted(WriteId),
    Loaded(LoadId, Entries),
    /// The entries up to this index were applied.
    Applied(Index),
    TakeSnapshot(crate::answer::Sender<()>),
    /// The sender waits for a snapshot that has this entry.
    SnapshotWanted(Index, crate::answer::Sender<()>),
    /// Whether this node's data differs from that of the majority. The answer arrives once that is on the disk.
    #[cfg(feature = "server")]
    DataDiffers(bool, crate::answer::Sender<()>),
    /// The state machine was frozen for a snapshot of the state after this entry. The flag is false if the
    /// snapshot leaves out the data of a durable state machine.
    Frozen(Index, Frozen, bool),
    /// The snapshot that this message announces cannot be sent, because it has no data.
    SnapshotLacksData(Envelope),
    /// The snapshot up to this index is on disk.
    SnapshotSaved(Index),
    /// The data of a durable state machine could not be copied for a follower.
    CopyFailed(StorageError),
    /// The transfer of a snapshot to another node has ended. The flag is true if the snapshot arrived.
    SnapshotSent(NodeId, bool),
    DiskFailed(StorageError),
    MachineFailed(String),
    Stop,
}

/// The inputs of the disk worker.
pub(crate) enum DiskTask {
    /// Save this write durably.
    Write(Write),
    /// Load the entries from the first index to the second, inclusive. The last field limits their total
    /// size, in bytes: see [`Storage::load`](crate::Storage::load).
    Load(LoadId, Index, Index, u64),
    /// Delete the entries up to this index, which are in a snapshot.
    Compact(Index),
    /// Check that the stored data is still there.
    Check,
}

/// The inputs of the machine worker.
pub(crate) enum MachineTask {
    Apply(Entries),
    /// Freeze the state for a snapshot now. The sender waits for a snapshot that has this state.
    Freeze(Option<crate::answer::Sender<()>>),
    /// Like `Freeze`, but with the data of a durable state machine, for a follower.
    FreezeWithData,
    /// Replace the state with this snapshot, or with a later one that has replaced it on the disk.
    Install(Snapshot),
    /// Run a client's read request.
    Read(Ticket),
    /// Like `Read`, for a request that accepts any state.
    ReadLocal(Ticket),
    /// Report to a client that its request failed.
    Fail(Ticket, RequestError),
    /// A command was forwarded to the leader of this term, which has ended without an answer.
    InDoubt(Ticket, Term),
}

/// Runs code that the user of this crate has written. If it panics, returns the text of the panic. The caller
/// must then end the node, because the state that the code has left behind is unknown.
pub(crate) fn catch_panic<T>(run: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(run)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref().copied());
        format!("it panicked: {}", text.unwrap_or("see the output of the program"))
    })
}

/// Like [`catch_panic`], for calls of a [`Storage`](crate::Storage).
pub(crate) fn catch_storage_panic<T>(
    run: impl FnOnce() -> Result<T, StorageError>,
) -> Result<T, StorageError> {
    catch_panic(run).unwrap_or_else(|panic| Err(StorageError::io("use the storage")(io::Error::other(panic))))
}

/// A function that runs on the protocol's thread.
pub(crate) type NodeCall = Box<dyn FnOnce(&mut RecordedNode, Instant) + Send>;

/// Wraps `callback` in a function for the protocol's thread. The returned [`Answer`] receives the result of
/// `callback`.
pub(crate) fn node_call<T: Send + 'static>(
    callback: impl FnOnce(&mut RecordedNode, Instant) -> Result<T, RequestError> + Send + 'static,
) -> (NodeCall, Answer<T>) {
    let (sender, answer) = Answer::channel();
    let node_call = move |node: &mut RecordedNode, now| {
        let _ = sender.send(callback(node, now));
    };
    (Box::new(node_call), answer)
}
