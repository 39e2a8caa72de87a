//! Views of a cluster for display. The page uses the same trait for simulated and real clusters.

mod repeats;
mod simulated;

use super::journal::{LossReason, PacketKind};
use crate::action::Running;
use crate::id::{EventId, MessageId, SubmissionId};
use crate::kv::{Answer, ApplyOutcome, ClientRequest, Command};
use crate::settings::{ClockSettings, LinkSettings};
use raft::{Configuration, Index, Instant, LogId, NodeId, Status, Term};

/// Cluster that can be displayed. All times refer to the clock of [`Observed::now`].
///
/// ```
/// use raft_sim::{Cluster, Instant, Observed, Role, Settings};
///
/// let mut cluster = Cluster::new(Settings::default(), 7)?;
/// cluster.run_until(Instant(1_000_000));
/// let nodes = cluster.node_ids().filter_map(|id| cluster.node(id));
/// assert_eq!(nodes.filter(|node| node.status.role == Role::Follower).count(), 4);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub trait Observed {
    /// Current time, measured from the start of the run.
    fn now(&self) -> Instant;
    /// Node ids, in the order in which the page arranges them in a ring.
    fn node_ids(&self) -> impl Iterator<Item = NodeId>;
    /// State of a node, or `None` if the cluster has no such node.
    fn node(&self, node: NodeId) -> Option<NodeView>;
    /// Entry in a node's log, or `None` if the log does not contain it.
    fn entry(&self, node: NodeId, index: Index) -> Option<EntryView>;
    /// Number that changes whenever a node's log, commit index or applied index changes. As long as it stays
    /// the same, the node's entries do not change, except for [`EntryView::committed_by_leader`].
    fn log_revision(&self, node: NodeId) -> u64;
    /// Links, one for each direction.
    fn links(&self) -> impl Iterator<Item = LinkView>;
    /// Messages in flight, sorted by name.
    fn messages(&self) -> impl Iterator<Item = MessageView>;
    /// Recently lost messages, oldest first.
    fn lost_messages(&self) -> impl Iterator<Item = MessageView>;
    /// Commands and reads of the client, oldest first. Of those with a final answer, only the latest are
    /// kept.
    fn submissions(&self) -> impl Iterator<Item = SubmissionView<'_>>;
    /// Snapshot transfers between nodes.
    fn snapshots(&self) -> impl Iterator<Item = SnapshotView>;
}

/// State of a node, including its Raft core, clock, disk and state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeView {
    /// Id of the node. Ids start at 1.
    pub id: NodeId,
    /// Running, paused or stopped.
    pub running: Running,
    /// State of its Raft core. For a stopped node, this is the state on its disk, and the role is follower.
    pub status: Status,
    /// Key of the latest command that the node has applied, and the key's value, if it has one. `None` before
    /// the first command.
    pub value: Option<(String, Option<i64>)>,
    /// Number of events that wait for the end of a pause.
    pub waiting: u64,
    /// Rate of its clock.
    pub clock: ClockSettings,
    /// `true` while its disk is stalled.
    pub disk_stalled: bool,
    /// Number of client sessions in its state machine, or `None` if sessions are disabled.
    pub sessions: Option<u64>,
}

/// Entry in a node's log, and what this node knows about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryView {
    /// Term and index.
    pub id: LogId,
    /// Content of the entry.
    pub text: EntryText,
    /// `true` if the node knows that the entry is committed.
    pub committed: bool,
    /// `true` if any leader has committed the entry, even if this node does not know it. Includes entries
    /// that were committed only because a rule was off, even if they are overwritten later.
    pub committed_by_leader: bool,
    /// `true` if the node has applied the entry.
    pub applied: bool,
    /// `true` if the node knows that the entry is on its disk.
    pub durable: bool,
    /// Kind of content of real nodes and given logs, or `None` for other entries. If present, `text` contains
    /// only the length of the content.
    pub store: Option<StoreEntry>,
}

/// Content of a real node's log entry, if the simulated store has no such command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StoreEntry {
    /// A command, as a user types it.
    Command(String),
    /// Several commands that run together.
    Transaction,
    /// The leader's time, so that keys expire on all nodes alike.
    Time,
    /// A hash of a node's data. The other nodes compare it with theirs.
    Comparison,
    /// A request that belongs to a client's session.
    Session,
    /// A member announces its address, its version and its disk.
    Member,
    /// After this entry, commands of a later version can be used.
    CommandVersion,
    /// The leader sets the store's quota, in bytes.
    Quota(u64),
    /// Unknown content: an incident file contains zeros in its place, because the content could include
    /// clients' data.
    Hidden,
    /// Unknown content: a [given log](crate::given) has only terms.
    Given,
}

/// Content of an entry, decoded for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryText {
    /// No content: the entry starts a leader's term.
    Blank,
    /// A command for the key-value store.
    Command(Command),
    /// Content that cannot be decoded, with its length in bytes.
    Bytes(u64),
    /// A client opens a session.
    Register,
    /// New cluster configuration, in effect from this entry on.
    Configuration(Configuration),
}

/// Link in one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkView {
    /// Sender.
    pub from: NodeId,
    /// Receiver.
    pub to: NodeId,
    /// `true` if the link is cut.
    pub cut: bool,
    /// Latency, jitter, loss and duplication.
    pub settings: LinkSettings,
}

/// Message that is in flight or was lost recently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageView {
    /// Name of the message, which includes its sender and receiver.
    pub name: MessageId,
    /// Raft message, client request, answer, or part of a snapshot transfer.
    pub kind: PacketKind,
    /// `true` for a negative reply: a refused vote or append, or an answer to the client without a result.
    pub refusal: bool,
    /// Number of entries in the message.
    pub entries: u64,
    /// Term in which it was sent, or zero if the message has none.
    pub term: Term,
    /// Time of sending.
    pub sent: Instant,
    /// Planned time of arrival, even if the message was lost.
    pub arrives: Instant,
    /// Time and reason of its loss, if it was lost.
    pub lost: Option<(Instant, LossReason)>,
}

/// A message in flight: its content, and the event that sent it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessagePreview<'a> {
    /// Event that sent or duplicated the message.
    pub event: EventId,
    /// Content of the message.
    pub says: MessageContent<'a>,
}

/// Content of a message in flight, borrowed from the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MessageContent<'a> {
    /// A Raft message between nodes.
    Raft(&'a raft::Message),
    /// A chunk of a snapshot.
    Chunk {
        /// Last entry that the snapshot covers.
        upto: LogId,
        /// Offset of the chunk in the snapshot.
        from: u64,
        /// Length of the chunk in bytes.
        bytes: u64,
    },
    /// Confirms that this many bytes of a snapshot have arrived.
    Received(u64),
    /// The client requests a write or a read. The details are in the [`SubmissionView`] of the request.
    Request,
    /// A node refuses a request and names the leader, if it knows one.
    SentAway(Option<NodeId>),
    /// Answer to a command: the log entry that holds it, and the result.
    Applied(LogId, &'a ApplyOutcome),
    /// Answer to a read: the index of the last entry that was applied before the read, and the result.
    Read(Index, &'a Answer),
    /// Answer to a command that will never be applied: the log entry that held it, and the term of the entry
    /// that was committed in its place.
    Superseded(LogId, Term),
    /// Answer to a command if the node cannot tell whether it was applied.
    Unknown,
}

/// Snapshot transfer between nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SnapshotView {
    /// Sender.
    pub from: NodeId,
    /// Receiver.
    pub to: NodeId,
    /// Last entry that the snapshot covers.
    pub upto: Index,
    /// Number of confirmed bytes.
    pub confirmed: u64,
    /// Size of the snapshot in bytes.
    pub bytes: u64,
}

/// Client request and its progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SubmissionView<'a> {
    /// Id of the request, the same for all attempts.
    pub id: SubmissionId,
    /// What the client asks for: a command or a read. Requests that only open a session are not shown.
    pub command: &'a ClientRequest,
    /// Node that received the latest attempt, or will receive the first one.
    pub node: NodeId,
    /// Number of times that the client sent the request. Starts again at 0 if the session expires.
    pub attempts: u32,
    /// Time at which the request was made. The first attempt is later if the client must open a session
    /// first.
    pub since: Instant,
    /// Time of the next attempt if no answer arrives; `None` if none is planned.
    pub asks_again: Option<Instant>,
    /// Progress of the request.
    pub state: &'a SubmissionState,
}

/// Progress of a client request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SubmissionState {
    /// The request is in flight or was lost; the client cannot tell which.
    Travelling,
    /// The request waits for the answers to earlier ones: see [`Enqueue`](crate::Action::Enqueue).
    Queued,
    /// The request waits until the client's session is open and has room for it.
    Registering,
    /// A follower forwarded the request to its leader and waits for the outcome.
    PassedOn {
        /// Leader to which the follower forwarded the request.
        to: NodeId,
    },
    /// A node accepted the read and checks that its state is up to date.
    Reading,
    /// The command is in the leader's log and waits to be committed.
    Waiting {
        /// Entry that holds the command.
        entry: LogId,
    },
    /// A node has sent the answer. The answer is in flight or was lost; the client cannot tell which.
    Answering,
    /// The node that was asked last refused the request, and the client will soon send it to another node.
    Refused {
        /// The leader, if that node knew one.
        hint: Option<NodeId>,
    },
    /// The command was applied.
    Done {
        /// Entry that holds the command. If a session has skipped a later copy, this is the one that took effect.
        entry: LogId,
        /// Answer of the state machine.
        answer: Answer,
        /// Time at which the client received the answer.
        at: Instant,
    },
    /// The value was read.
    Read {
        /// Index of the last entry that was applied before the read.
        upto: Index,
        /// Answer of the state machine.
        answer: Answer,
        /// Time at which the client received the answer.
        at: Instant,
    },
    /// The command will never be applied, because another entry was committed in its place.
    Superseded {
        /// Entry that held the command.
        entry: LogId,
        /// Term of the entry that replaced it.
        by: Term,
        /// Time at which the client received the answer.
        at: Instant,
    },
    /// The node could not tell whether the command was applied.
    Unknown {
        /// Time at which the client received the answer.
        at: Instant,
    },
}

impl SubmissionState {
    /// Returns `true` if the client has its final answer.
    #[must_use]
    pub const fn is_settled(&self) -> bool {
        matches!(
            self,
            Self::Done { .. } | Self::Read { .. } | Self::Superseded { .. } | Self::Unknown { .. }
        )
    }
}
