//! Inputs and outputs: the interface between a node and its host.

use crate::{
    Config, Configuration, Entries, Envelope, Event, Index, LoadId, LogId, NodeId, NotTaken, Snapshot, Term,
    Ticket, WriteId,
};
use alloc::boxed::Box;
use alloc::vec::Vec;

/// Something that has happened, or an instruction from the host. Passed to [`crate::Node::handle`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Input {
    /// The deadline from [`crate::Node::deadline`] has passed. Passing this input too early is harmless.
    Timeout,
    /// A message has arrived.
    Message(Envelope),
    /// Writes are on disk and survive a crash.
    Persisted {
        /// The last write on disk. All earlier ones are on disk as well.
        upto: WriteId,
    },
    /// The host has applied entries to the state machine.
    Applied {
        /// The last applied entry.
        upto: Index,
    },
    /// The host has saved a snapshot, together with the result of [`crate::Node::snapshot_at`]. See [the
    /// example](crate#saving-a-snapshot).
    SnapshotTaken {
        /// The last entry in the snapshot.
        upto: Index,
    },
    /// Remove old entries from the node's log, because the saved snapshot replaces them. The host may delete
    /// them from the disk only after the snapshot is flushed.
    Compact {
        /// The last entry to remove. Choose an earlier one than the last entry in the snapshot if slow followers
        /// may still need the entries in between.
        upto: Index,
    },
    /// The outcome of [`Output::SendSnapshot`].
    SnapshotSent {
        /// The receiver.
        to: NodeId,
        /// `true` if the snapshot has arrived.
        arrived: bool,
    },
    /// A node cannot be reached, so recent messages to it may be lost. This input is optional: without it,
    /// the leader notices the loss through heartbeats.
    Unreachable {
        /// The unreachable node.
        peer: NodeId,
    },
    /// A write has failed. The node halts, because the state of its disk is unknown.
    PersistFailed,
    /// Forget the leader, so that this node may vote for another node at once.
    ForgetLeader,
    /// Change the settings, except the node's id, cluster and seed. They apply at once, also to running
    /// timers, but a promise for a lease lasts as long as it was given for.
    ///
    /// To shorten the timeouts of a cluster, start with the leader. To lengthen them, end with it.
    Reconfigure(Box<Config>),
    /// Ignore messages, timers and requests until [`Input::Resume`].
    Pause,
    /// End the pause.
    Resume,
    /// Halt permanently. Open reads are answered with [`Outcome::ReadFailed`], and all other open requests
    /// with [`Outcome::Unknown`].
    Stop,
    /// Start an election now, without waiting for the election timeout. Refused while a leader's lease may
    /// depend on this node ([`crate::InputError::LeasePromised`]).
    Campaign,
    /// The answer to [`Output::LoadEntries`].
    EntriesLoaded {
        /// The id from that output.
        id: LoadId,
        /// The loaded entries, starting with the first requested one. The host may load fewer than requested,
        /// but at least one. After an [`Input::Compact`] that includes the first requested entry, any answer
        /// is valid, also [`Entries::EMPTY`].
        entries: Entries,
    },
}

/// An action for the host, returned by [`crate::Node::poll_output`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Output {
    /// Write this to disk. Report [`Input::Persisted`] only when the data would survive a crash.
    Persist(Write),
    /// Send this message. It may be lost, delayed, duplicated or reordered.
    Send(Envelope),
    /// Send this message together with the data of its snapshot, then report [`Input::SnapshotSent`]. The
    /// receiving host passes the message to its node only when it has all the data.
    ///
    /// The host may have replaced that snapshot with a newer one, if it saved it before it carried out this
    /// output. Then send the data of the newer one, and put its [`Snapshot`] into the message.
    SendSnapshot(Envelope),
    /// Replace the contents of the state machine with the data of this snapshot, then answer with
    /// [`Input::Applied`].
    InstallSnapshot(Box<Snapshot>),
    /// Apply these committed entries in order, then answer with [`Input::Applied`].
    ///
    /// After a restart the node returns **all entries since the snapshot in [`Recovered`] again**, because it
    /// does not know which of them were applied. So start the state machine from that snapshot. If the state
    /// machine saves its own data, it must save the index of the last applied entry in the same write, and
    /// skip all entries up to it.
    Apply(Entries),
    /// Answer a request. Each ticket gets exactly one answer, unless the node crashes first.
    Reply(Ticket, Outcome),
    /// Show or log this event. It has no effect on the protocol.
    Event(Event),
    /// Load entries from the disk, then answer with [`Input::EntriesLoaded`], or with
    /// [`Input::PersistFailed`] if they cannot be read.
    ///
    /// Only used with [`crate::Config::entry_cache_bytes_max`], or after [`crate::Node::recover_partly`].
    LoadEntries {
        /// The id to pass back with [`Input::EntriesLoaded`].
        id: LoadId,
        /// The first entry to load.
        from: Index,
        /// The last entry that is needed.
        upto: Index,
        /// The maximum total size of the commands to load, in bytes. At least one entry must be loaded, even
        /// if it is larger.
        bytes_max: u64,
    },
}

/// The current term and vote, which must survive a crash (figure 2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HardState {
    /// The latest term that the node has seen.
    pub term: Term,
    /// The candidate that got the node's vote in this term, or `None` if it has not voted.
    pub vote: Option<NodeId>,
}

/// A write to the disk. It must be atomic: after a crash, either all of it is on disk or nothing.
///
/// The host must complete writes in order, and may batch them. A crash may lose the latest writes, but never
/// one that comes before a surviving write.
///
/// Apply the parts of a write in the order of the fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Write {
    /// The number to report with [`Input::Persisted`].
    pub id: WriteId,
    /// Save this term and vote, if present.
    pub hard_state: Option<HardState>,
    /// Replace the whole log with this snapshot. The host has already received its data.
    pub snapshot: Option<Box<Snapshot>>,
    /// Remove the entry at this index and all later ones.
    pub truncate_from: Option<Index>,
    /// Append these entries.
    pub entries: Entries,
}

/// The outcome of a proposal, a membership change or a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Outcome {
    /// The entry is committed and applied on this node. It will never be lost.
    Applied(LogId),
    /// The entry will never be committed, because another one was committed in its place.
    Superseded {
        /// The id of the proposed entry.
        proposed: LogId,
        /// The term of the committed entry.
        by: Term,
    },
    /// The state machine of this node may serve the read. It has applied everything that was committed when
    /// the read arrived: all entries up to this index.
    Readable(Index),
    /// The node has lost its leader, the leader could not confirm that it is still leader, or the node's disk
    /// has stalled ([`Config::disk_stall_max`]). Try the read again, if possible at another node.
    ReadFailed,
    /// The entry may or may not be committed: this node cannot find out. For example, a follower has forwarded
    /// the command, and then received its entry in a snapshot.
    Unknown,
    /// The leader has refused a forwarded proposal. It will never be committed.
    NotTaken {
        /// The leader's reason for the refusal.
        why: NotTaken,
    },
}

/// The result of an accepted proposal: appended or forwarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Proposed {
    /// This node is the leader, and has appended the command as this entry.
    Appended(LogId),
    /// This node is a follower, and has forwarded the command.
    Forwarded {
        /// The leader.
        to: NodeId,
    },
}

/// The saved state that a node starts from. Use [`Recovered::fresh`] for the first start.
///
/// The commit index is not saved. The node learns it from its leader, then returns all entries after
/// `snapshot` again ([`Output::Apply`]), so start the state machine from that snapshot.
#[derive(Clone, Debug)]
pub struct Recovered {
    /// The initial members of the cluster. All nodes that form a new cluster must start with the same
    /// members. With a cluster id from [`crate::ClusterId::founded_by`], nodes that started with different
    /// members refuse each other's messages. A node that joins later also starts with the initial members, not
    /// with the current ones.
    pub configuration: Configuration,
    /// The latest saved snapshot, which replaces the beginning of the log.
    pub snapshot: Option<Snapshot>,
    /// The saved term and vote.
    pub hard_state: HardState,
    /// The saved entries after the snapshot.
    pub entries: Entries,
}

/// Entries that are not loaded when a node starts: those between the snapshot and [`Recovered::entries`].
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Unloaded {
    /// The first entry of each term, ascending. The first one in the list directly follows the snapshot.
    pub terms: Vec<LogId>,
    /// The last entry, or index 0 if there are none.
    pub upto: Index,
    /// The configurations in these entries, each with the index of its entry, in ascending order.
    pub configurations: Vec<(Index, Configuration)>,
}

impl Recovered {
    /// The state of a node that has never run. A node that has lost its disk needs a new id: with the old
    /// one, it could vote twice.
    #[must_use]
    pub fn fresh(configuration: Configuration) -> Self {
        Self {
            configuration,
            snapshot: None,
            hard_state: HardState::default(),
            entries: Entries::EMPTY,
        }
    }
}
