//! Journal of events, each with the events that caused it.
//!
//! It is append-only and bounded: the oldest records are dropped, and a replay restores them. The run's
//! fingerprint does not depend on the journal. `story.rs` describes the events in words.

mod client_history;
pub(crate) mod measurement;
pub(crate) mod samples;

use crate::action::Action;
use crate::append_list::AppendList;
use crate::id::{EventId, MessageId, SubmissionId};
use crate::invariants::Violation;
use crate::kv::Answer;
use raft::{
    ChangeError, ClientId, Event, Index, Instant, LogId, MessageKind, NodeId, Outcome, RecoverError, Term,
    WriteId,
};
use samples::Samples;
use serde::{Serialize, Serializer};

/// Record of one event and its causes.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Record {
    /// Number of the event in its run, from 0.
    pub id: EventId,
    /// Simulated time of the event.
    pub at: Instant,
    /// Node at which it happened, if any.
    pub node: Option<NodeId>,
    /// Kind of event, with its details.
    pub what: EventKind,
    /// Events that caused it, oldest first. Empty for user actions and for the start of the run.
    pub causes: Causes,
}

/// Kind of event. For messages, [`Record::node`] is the sender if the message was sent or duplicated, and
/// otherwise the receiver.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub enum EventKind {
    /// The user performed an action.
    Acted(Action),
    /// The core of a node reported an event.
    Node(Event),
    /// A message was sent.
    Sent(Packet),
    /// A message arrived and was handled.
    Delivered(Packet),
    /// A message arrived at a paused node and waits there.
    Waits(Packet),
    /// A message was lost.
    Lost(Packet, LossReason),
    /// A message was duplicated, and its copy will arrive too.
    Duplicated {
        /// The original message.
        original: Packet,
        /// Name of the copy.
        copy: MessageId,
    },
    /// A node's timer expired.
    TimerFired,
    /// Writes reached the disk.
    Flushed {
        /// The last of these writes.
        upto: WriteId,
        /// The last entry on the disk.
        last: LogId,
    },
    /// A node applied entries.
    Applied {
        /// First applied entry.
        first: Index,
        /// Last applied entry.
        upto: Index,
    },
    /// A node started from the state on its disk.
    Started {
        /// Number of earlier starts.
        restarts: u64,
        /// Term on its disk.
        term: Term,
        /// Last entry on its disk.
        last: LogId,
    },
    /// A node crashed or was shut down.
    Stopped {
        /// Number of writes that had not reached the disk and are lost.
        writes_lost: u64,
    },
    /// A node was paused.
    Paused,
    /// A paused node resumed.
    Resumed {
        /// Number of messages, timers and disk operations that waited for the node to resume.
        waiting: u64,
    },
    /// The client sent a request to a node.
    Asked {
        /// Submission that the request belongs to.
        submission: SubmissionId,
        /// Attempt number, from 1.
        attempt: u32,
        /// Node that was asked.
        node: NodeId,
        /// The request as a user types it, such as `set x 5`.
        command: String,
        /// Reason for this attempt.
        why: AskReason,
    },
    /// A leader appended a client's command to its log.
    Accepted {
        /// Submission of the command.
        submission: SubmissionId,
        /// Entry that holds the command.
        entry: LogId,
    },
    /// A node refused a client's request.
    SentAway {
        /// Submission that was refused.
        submission: SubmissionId,
        /// The leader, if the node knows one.
        hint: Option<NodeId>,
    },
    /// The client learned that its command was applied.
    Answered {
        /// Submission of the command.
        submission: SubmissionId,
        /// Entry that holds the command.
        entry: LogId,
        /// Answer of the state machine.
        answer: Answer,
    },
    /// The client learned that its command will never be applied.
    Superseded {
        /// Submission of the command.
        submission: SubmissionId,
        /// Entry that held the command.
        entry: LogId,
        /// Term of the entry that replaced it.
        by: Term,
    },
    /// The client learned that the outcome of its command cannot be determined.
    Unknown {
        /// Submission of the command.
        submission: SubmissionId,
    },
    /// An invariant was violated.
    Broken(Violation),
    /// A node cannot start, because its disk is in a state that no correct node leaves behind. It stays
    /// stopped.
    CannotStart {
        /// Reason for the failure.
        #[serde(serialize_with = "as_sentence")]
        why: RecoverError,
    },
    /// A follower forwarded a client's command to its leader.
    PassedOn {
        /// Submission of the command.
        submission: SubmissionId,
        /// The leader.
        to: NodeId,
    },
    /// A node accepted a read and will answer it as soon as that is safe.
    ReadBegun {
        /// Submission of the read.
        submission: SubmissionId,
    },
    /// A node answered a read.
    Read {
        /// Submission of the read.
        submission: SubmissionId,
        /// Last entry that the node had applied when it read the value.
        upto: Index,
    },
    /// The client received the answer to a read.
    ReadAnswered {
        /// Submission of the read.
        submission: SubmissionId,
        /// Last entry that the node had applied when it read the value.
        upto: Index,
        /// Answer of the state machine.
        answer: Answer,
    },
    /// The client opened a session.
    Registered {
        /// Client id that belongs to the session.
        client: ClientId,
    },
    /// The client learned that its session has expired.
    SessionExpired {
        /// Submission whose answer reported that the session has expired.
        submission: SubmissionId,
    },
    /// A leader learned the outcome of a membership change.
    ChangeDecided {
        /// The outcome that the Raft core reported.
        outcome: Outcome,
    },
    /// A node's own snapshot reached its disk.
    SnapshotSaved {
        /// Last entry that the snapshot covers.
        upto: Index,
    },
    /// A snapshot from the leader replaced a node's state machine.
    Installed {
        /// Last entry that the snapshot covers.
        upto: Index,
    },
    /// A node stopped sending a snapshot after a chunk was not confirmed in time: the node had made the
    /// maximum number of attempts, or was no longer leader.
    SnapshotGivenUp {
        /// Receiver of the snapshot.
        to: NodeId,
    },
    /// A node's disk failed.
    DiskFailed,
    /// Entries that a node had dropped from memory were read from its disk.
    Loaded {
        /// First entry that was read.
        first: Index,
        /// Number of entries.
        entries: u64,
    },
    /// A starting node found a torn write on its disk: the checksum did not match.
    TornWrite,
    /// A client's request reached a node of a real cluster.
    Requested {
        /// `true` for a read.
        read: bool,
    },
    /// A node of a real cluster stopped sending its tape. What it does until its next event is not known.
    Unobserved,
    /// A node of a real cluster lost its connection to another one.
    Unreachable {
        /// The other node.
        peer: NodeId,
    },
    /// A node of a real cluster reported the outcome of a client's command. One of the causes is the event
    /// that records the arrival of the command at the node.
    CommandDecided {
        /// The outcome that the Raft core reported.
        outcome: Outcome,
    },
    /// The client has waited unusually long for a confirmation. Not every [`Outage`](crate::traffic::Outage) has this event.
    WritesStalled {
        /// When it began to wait.
        since: Instant,
    },
    /// A write was confirmed, which ends an outage.
    WritesResumed {
        /// The same time as in the outage's [`EventKind::WritesStalled`].
        since: Instant,
    },
    /// A change of members has waited for a commit in the leader's term, and is now given up. This happens only with
    /// [`Action::Figure2Only`].
    ChangeRefused {
        /// The error of the second attempt, or that the node no longer leads.
        #[serde(serialize_with = "as_sentence")]
        why: ChangeError,
    },
}

/// Serializes an error of the core as text, because the core's errors are not serializable.
fn as_sentence<S: Serializer>(error: &impl std::fmt::Display, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(error)
}

/// Summary of a message for the journal and the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Packet {
    /// Name of the message, which includes its sender and receiver.
    pub name: MessageId,
    /// Raft message, client request, answer, or part of a snapshot transfer.
    pub kind: PacketKind,
    /// `true` if the message refuses a request, or answers a client's request without a result.
    pub refusal: bool,
    /// Number of log entries in the message. A client's write counts as one.
    pub entries: u64,
    /// Term that the message contains, or zero if it contains none.
    pub term: Term,
    /// Approximate size in bytes: 40 for the header, 16 for the header of each entry, and the content. The
    /// content of messages from and to the client is not counted.
    pub bytes: u32,
}

/// Kind of message, between nodes or with the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum PacketKind {
    /// A Raft message between nodes.
    Raft(MessageKind),
    /// A client's request.
    Request(SubmissionId),
    /// A node's answer to the client.
    Answer(SubmissionId),
    /// A chunk of a snapshot.
    Chunk,
    /// The confirmation of a chunk.
    ChunkReply,
}

/// Reason for the loss of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub enum LossReason {
    /// The link lost it at random.
    Chance,
    /// The link is cut.
    Cut,
    /// The receiver is stopped.
    Stopped,
    /// The user dropped it.
    Dropped,
    /// The receiver is paused, and its queue is full.
    Overflow,
    /// The receiver did not get it. In a real cluster, the reason is unknown.
    NotReceived,
    /// The receiver is a real node whose tape does not cover this time, so the message may have arrived.
    NotRecorded,
}

/// Reason for sending a request to a particular node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub enum AskReason {
    /// The user chose this node.
    Told,
    /// The node of the previous attempt named this one as leader.
    Hint,
    /// The node of the previous attempt knew no leader.
    NoLeader,
    /// The node of the previous attempt did not answer in time.
    NoAnswer,
    /// The request opens a session, or it has waited for one.
    Session,
    /// The client keeps writing, and this is the first attempt of its next write.
    Routine,
    /// A second client sends its only request: see [`SplitClients`](crate::Action::SplitClients).
    SecondClient,
    /// The request has waited for the answers to earlier ones: see [`Enqueue`](crate::Action::Enqueue).
    Queue,
}

/// Events that caused another event, in ascending order. One or two causes, the usual case, need no
/// allocation.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Causes(CauseList);

#[derive(Clone, Debug, PartialEq, Eq, Default)]
enum CauseList {
    #[default]
    None,
    One([EventId; 1]),
    Two([EventId; 2]),
    Many(Box<[EventId]>),
}

impl Causes {
    /// No causes, as for user actions and the start of a run.
    pub const NONE: Self = Self(CauseList::None);

    /// Creates a list with only this cause.
    #[must_use]
    pub const fn one(event: EventId) -> Self {
        Self(CauseList::One([event]))
    }

    /// The causes in ascending order.
    #[must_use]
    pub fn as_slice(&self) -> &[EventId] {
        match &self.0 {
            CauseList::None => &[],
            CauseList::One(event) => event,
            CauseList::Two(events) => events,
            CauseList::Many(events) => events,
        }
    }

    /// Adds a cause, unless it is already in the list.
    pub fn add(&mut self, event: EventId) {
        if self.as_slice().contains(&event) {
            return;
        }
        self.0 = match std::mem::take(&mut self.0) {
            CauseList::None => CauseList::One([event]),
            CauseList::One([first]) => CauseList::Two([first.min(event), first.max(event)]),
            more @ (CauseList::Two(_) | CauseList::Many(_)) => {
                let mut events = Self(more).as_slice().to_vec();
                let position = events.partition_point(|other| *other < event);
                events.insert(position, event);
                CauseList::Many(events.into_boxed_slice())
            }
        };
    }
}

impl FromIterator<EventId> for Causes {
    fn from_iter<I: IntoIterator<Item = EventId>>(events: I) -> Self {
        let mut causes = Self::NONE;
        events.into_iter().for_each(|event| causes.add(event));
        causes
    }
}

impl Serialize for Causes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.as_slice().serialize(serializer)
    }
}

/// The latest records of a run, in the order of their events.
///
/// ```
/// use raft_sim::{Cluster, Instant, Settings, story};
///
/// let mut cluster = Cluster::new(Settings::default(), 7)?;
/// cluster.run_until(Instant(1_000_000));
/// for description in cluster.journal().iter().map(story::describe) {
///     if description.importance == story::Importance::Main {
///         println!("{}", description.title());
///     }
/// }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Journal {
    records: AppendList<Record>,
    next: u64,
    records_max: u64,
    /// Measurements, if they are collected.
    samples: Option<Box<Samples>>,
}

impl Journal {
    /// Number of records that a journal keeps. It can have up to 127 more, because it drops old records in
    /// groups of 128.
    pub const KEPT_MAX: u64 = 20_000;

    pub(crate) fn new(records_max: u64) -> Self {
        Self {
            records: AppendList::default(),
            next: 0,
            records_max,
            samples: None,
        }
    }

    /// Starts to collect measurements, including those of all records so far. Call it before any record is
    /// dropped.
    pub(crate) fn measure(&mut self) {
        let mut samples = Samples::new();
        self.iter().for_each(|record| samples.take(record));
        self.samples = Some(Box::new(samples));
    }

    /// Measurements of the run, if they are collected.
    #[must_use]
    pub fn samples(&self) -> Option<&Samples> {
        self.samples.as_deref()
    }

    pub(crate) fn push(&mut self, record: Record) {
        debug_assert_eq!(record.id.0, self.next);
        self.next += 1;
        if let Some(samples) = &mut self.samples {
            samples.take(&record);
        }
        self.records.push(record);
        self.records.drop_oldest(self.records_max);
    }

    /// Drops old records, but keeps at least the latest `keep` of them.
    pub(crate) fn shorten(&mut self, keep: u64) {
        self.records.drop_oldest(keep);
    }

    /// Restores dropped records from a journal of the same run that ends at the same event or later.
    pub(crate) fn restore_records(&mut self, later: &Self) {
        if later.start() < self.start() && later.end() >= self.end() {
            self.records.clone_from(&later.records);
            self.records.truncate(self.next);
        }
    }

    /// Addresses of the memory chunks that hold the records. Clones of the journal share these chunks.
    #[cfg(test)]
    pub(crate) fn chunks(&self) -> impl Iterator<Item = usize> {
        self.records.chunks()
    }

    /// Record of an event, if it is still stored.
    #[must_use]
    pub fn get(&self, event: EventId) -> Option<&Record> {
        self.records.get(event.0)
    }

    /// Stored records, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Record> {
        self.records.iter()
    }

    /// Records from `event` on, oldest first.
    pub fn since(&self, event: EventId) -> impl DoubleEndedIterator<Item = &Record> {
        self.records.iter_from(event.0)
    }

    /// Latest record.
    #[must_use]
    pub fn last(&self) -> Option<&Record> {
        self.records.last()
    }

    /// Oldest event with a record.
    #[must_use]
    pub const fn start(&self) -> EventId {
        EventId(self.records.start())
    }

    /// Id of the next event.
    #[must_use]
    pub const fn end(&self) -> EventId {
        EventId(self.next)
    }
}
