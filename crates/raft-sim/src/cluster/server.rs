//! Server: a Raft node with its disk, clock and state machine, and whether it is running, paused or stopped.

pub(super) mod clock;
mod lifecycle;
mod outputs;
mod snapshots;

use super::disk::{Disk, PendingRead, SavedSnapshot};
use super::journal::Causes;
use super::network::snapshot_transfer::{IncomingSnapshot, OutgoingSnapshot};
use super::real::PendingApply;
use crate::action::Running;
use crate::append_list::AppendList;
use crate::id::{EventId, SubmissionId};
use crate::kv::{ApplyOutcome, Replica};
use crate::settings::{NodeSetting, Settings, Timing};
use crate::sorted::SortedMap;
use clock::NodeClock;
use raft::{Index, InputId, Instant, LoadId, Micros, Node, NodeId, Term, Ticket};
use std::collections::VecDeque;
use std::sync::Arc;

/// Number of recent inputs whose events are kept, to look up the causes of outputs.
const RECENT_INPUTS_MAX: u64 = 4_096;

/// Number of recent answers of the state machine that are kept.
const RECENT_ANSWERS_MAX: u64 = 1_024;

#[derive(Clone, Debug)]
pub(crate) struct NodeTimer {
    /// Requested deadline in simulated time. A deadline in the past expires at once.
    pub(crate) deadline: Instant,
    /// Key of the timer in the event queue. Invalid while the expired timer waits for a paused node.
    pub(crate) key: super::QueueKey,
    /// Events that set the timer.
    pub(crate) causes: Causes,
}

/// Snapshot that is being written to disk.
#[derive(Clone, Debug)]
pub(crate) struct SnapshotWrite {
    pub(crate) upto: Index,
    pub(crate) data: Arc<[u8]>,
    pub(crate) hash: u64,
    /// Key of the write's completion in the event queue. Invalid while the completion waits for a paused
    /// node.
    pub(crate) key: super::QueueKey,
    pub(crate) causes: Causes,
}

/// Request that waits for an answer from the core.
#[derive(Clone, Debug)]
pub(crate) enum PendingRequest {
    /// A client's command.
    Command { submission: SubmissionId, attempt: u32 },
    /// A client's read. `committed` is the commit index at the time of the request.
    Read {
        submission: SubmissionId,
        attempt: u32,
        key: String,
        committed: Index,
    },
    /// A membership change.
    Change,
}

#[derive(Clone)]
pub(crate) struct Server {
    pub(crate) id: NodeId,
    pub(crate) running: Running,
    /// Raft core; `None` while the node is stopped.
    pub(crate) node: Option<Node>,
    pub(crate) disk: Disk,
    pub(crate) machine: Replica,
    pub(crate) clock: NodeClock,
    /// Empty state machine, used for restarts.
    empty: Replica,
    pub(crate) refusal: Option<super::refusals::Refusal>,
    /// Number of starts so far.
    pub(crate) incarnation: u64,
    pub(crate) timer: Option<NodeTimer>,
    /// Event of the latest crash or shutdown.
    pub(crate) stopped: Option<EventId>,
    /// Events that arrived while the node was paused, in order.
    pub(crate) waiting: VecDeque<super::ScheduledEvent>,
    /// Requests that the core has not answered.
    pub(crate) tickets: SortedMap<Ticket, PendingRequest>,
    /// Timeouts that the user set for this node, if any.
    pub(crate) timing: Option<Timing>,
    /// The other settings in which this node differs from the run.
    pub(crate) overrides: SortedMap<NodeSetting, u64>,
    /// The value of `Config::separate_no_ops`, until the next start.
    pub(crate) separates_no_ops: bool,
    /// Longest time for which this node may have promised a leader not to vote for another node. Includes
    /// promises from before a restart. It is the largest `election_timeout_min` that the node has had with
    /// leases on.
    pub(crate) vote_promise_max: Micros,
    /// When the last Raft message from each node arrived, on this node's clock. Indexed by node number.
    pub(crate) last_received: [Option<Instant>; Settings::NODES_MAX as usize + 1],
    /// The node's own snapshot while it is being written.
    pub(crate) snapshot_write: Option<SnapshotWrite>,
    /// Entries that are being read from disk.
    pub(crate) loading: SortedMap<LoadId, PendingRead>,
    /// Snapshot from another node that has arrived completely but is not on disk yet.
    pub(crate) received: Option<SavedSnapshot>,
    /// Outgoing snapshots by receiver.
    pub(crate) sending: SortedMap<NodeId, OutgoingSnapshot>,
    /// Incoming snapshots by sender.
    pub(crate) receiving: SortedMap<NodeId, IncomingSnapshot>,
    /// Recent answers of the state machine, kept while requests are open. A forwarded command may be applied
    /// on this node before the leader reports its index.
    pub(crate) answers: AppendList<(Index, ApplyOutcome)>,
    /// Event that caused each input, indexed by input number from 1.
    events: AppendList<EventId>,
    /// Committed entries and snapshots that a real state machine has not applied yet.
    pub(crate) applying: VecDeque<PendingApply>,
    /// Chained hash of all applied entries.
    pub(crate) applied_hash: u64,
    /// Increases with every change of the log, the commit index or the applied index.
    pub(crate) revision: u64,
    /// `revision` at the latest crash.
    pub(crate) revision_at_crash: u64,
    /// State at the last update of the fingerprint.
    pub(crate) seen: [u64; 5],
}

impl std::fmt::Debug for Server {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Server")
            .field("id", &self.id)
            .field("running", &self.running)
            .finish_non_exhaustive()
    }
}

impl Server {
    pub(crate) fn new(seed: u64, id: NodeId, settings: &Settings) -> Self {
        let mut empty = Replica::new(settings.sessions(id)).keeping(settings.host_rules);
        if settings.has_known_client() {
            empty.register_known_client();
        }
        Self {
            id,
            running: Running::Stopped,
            node: None,
            disk: Disk::new(seed, id, settings.disk).keeping(settings.host_rules),
            machine: empty.clone(),
            empty,
            clock: NodeClock::TRUE,
            refusal: None,
            incarnation: 0,
            timer: None,
            stopped: None,
            waiting: VecDeque::new(),
            tickets: SortedMap::new(),
            timing: None,
            overrides: SortedMap::new(),
            separates_no_ops: false,
            vote_promise_max: if settings.reads.lease {
                settings.election_timeout_min
            } else {
                Micros::ZERO
            },
            last_received: [None; Settings::NODES_MAX as usize + 1],
            snapshot_write: None,
            loading: SortedMap::new(),
            received: None,
            sending: SortedMap::new(),
            receiving: SortedMap::new(),
            answers: AppendList::default(),
            events: AppendList::starting_at(1),
            applying: VecDeque::new(),
            applied_hash: 0,
            revision: 0,
            revision_at_crash: 0,
            seen: [0; 5],
        }
    }

    /// Answer of the state machine to an entry, if it is still stored.
    pub(crate) fn answer(&self, index: Index) -> Option<ApplyOutcome> {
        let latest = self.answers.end().saturating_sub(RECENT_ANSWERS_MAX);
        let output = self.answers.iter_from(latest).find(|(entry, _)| *entry == index);
        output.map(|(_, output)| output.clone())
    }

    /// Drops answers that no open request can need.
    pub(crate) fn forget_answers(&mut self) {
        if self.tickets.is_empty() {
            self.answers = AppendList::default();
        }
        self.answers.drop_oldest(RECENT_ANSWERS_MAX);
    }

    /// Records `event` as the cause of the latest input.
    pub(crate) fn record_input_cause(&mut self, event: EventId) {
        let Some(node) = &self.node else { return };
        let InputId(last) = node.last_input();
        for _ in self.events.end()..=last {
            self.events.push(event);
        }
        self.events.drop_oldest(RECENT_INPUTS_MAX);
    }

    /// Events that caused an output. Returns only the event `now` if the core reports no causes, or if they
    /// have been dropped.
    pub(crate) fn causes(&self, due: &raft::Causes, now: EventId) -> Causes {
        let event = |input: &InputId| self.events.get(input.0).copied();
        let causes: Causes = due.inputs().iter().filter_map(event).collect();
        if causes.as_slice().is_empty() {
            return Causes::one(now);
        }
        causes
    }

    /// Event of the latest input.
    pub(crate) fn latest_event(&self) -> Option<EventId> {
        self.events.last().copied()
    }

    /// Replaces the Raft core with that of a real node.
    pub(crate) fn adopt_real_node(&mut self, node: Node) {
        self.events = AppendList::starting_at(node.last_input().0.saturating_add(1));
        self.node = Some(node);
    }

    /// Stops the node as in a crash: it loses all state in memory and a random number of its pending disk
    /// writes. Returns the number of lost writes.
    pub(crate) fn crash(&mut self) -> u64 {
        self.end();
        self.disk.crash(self.incarnation)
    }

    /// Stops the node without changing its disk. The node loses all state in memory.
    pub(crate) fn end(&mut self) {
        self.running = Running::Stopped;
        self.node = None;
        if self.disk.rules.machine_starts_anew {
            self.machine = self.empty.clone();
        }
        self.waiting.clear();
        self.tickets.clear();
        self.snapshot_write = None;
        self.loading.clear();
        self.received = None;
        self.sending.clear();
        self.receiving.clear();
        self.answers = AppendList::default();
        self.events = AppendList::starting_at(1);
        self.applying.clear();
        self.applied_hash = 0;
        self.revision = self.revision.saturating_add(1);
        self.revision_at_crash = self.revision;
    }

    /// State that the fingerprint covers.
    pub(crate) fn state(&self) -> [u64; 5] {
        let Some(node) = &self.node else { return [0; 5] };
        let vote = node.vote().map_or(0, |vote| u64::from(vote.0));
        let (Term(term), Index(commit), Index(applied)) =
            (node.term(), node.commit_index(), node.applied_index());
        [node.role() as u64 + 1, term, vote, commit, applied]
    }
}
