//! Simulated cluster: its event queue, and the dispatch of events to the part that handles them.
//!
//! | module | contents |
//! |---|---|
//! | `actions` | user actions and their checks |
//! | `server`, `disk`, `network`, `client` | the parts of the cluster and the events that they handle |
//! | `traffic` | the writes that the client sends by itself |
//! | `given` | the start from a table of logs |
//! | `edits` | rewritten rules, and the values on which rules decide |
//! | `queue` | scheduled events |
//! | `journal` | events with their causes |
//! | `view` | the state that the page displays |
//! | `invariant_checks` | calls to the invariant checker |
//! | `real` | the replay of a real cluster from tapes, the recordings of its nodes |

mod actions;
mod client;
mod disk;
mod edits;
mod figure_2;
mod given;
mod invariant_checks;
pub(crate) mod journal;
mod network;
mod queue;
mod real;
mod refusals;
mod server;
#[cfg(test)]
mod tests;
mod traffic;
pub(crate) mod view;

use crate::action::Running;
use crate::fingerprint::{Fingerprint, Tag};
use crate::id::{EventId, MessageId, Stamp, SubmissionId};
use crate::invariants::{DiskState, InvariantChecker, Violation};
use crate::kv::Machine;
use crate::settings::{HostRules, Settings, SettingsError};
use crate::sorted::SortedMap;
use client::Client;
pub use edits::Handled;
use journal::{Causes, EventKind, Journal, Record};
use network::Network;
use queue::{EventQueue, QueueKey, UNSCHEDULED};
use raft::{Configuration, Index, Instant, LoadId, NodeId, Role};
pub use real::tapes::Tapes;
use server::Server;
use traffic::Traffic;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScheduledEvent {
    Arrival(MessageId),
    /// The first write in a node's disk queue completes.
    Flush(NodeId),
    /// A node's timer expires.
    Timer(NodeId),
    /// The client's timeout for a submission expires.
    ClientTimer(SubmissionId),
    /// The client has waited long enough for the answer to a pinned request. The event is that of the heal or restart.
    AnswerDue(SubmissionId, EventId),
    /// A node's own snapshot has been written to its disk.
    SnapshotSaved(NodeId),
    /// A chunk of a snapshot was not confirmed in time. The fields are its sender and receiver.
    ChunkTimer(NodeId, NodeId),
    /// Log entries that a node had dropped from memory have been read from its disk.
    Load(NodeId, LoadId),
    /// The deadline for recovery passes. The field is the event of the
    /// [`AwaitLife`](crate::Action::AwaitLife) or membership change that set it.
    RecoveryDue(EventId),
    /// The pause after a routine write ends. The field is the event of its answer.
    RoutineWrite(EventId),
    /// The clients of a split network take their next step. The field is the event of the split, or of its end.
    SplitStep(EventId),
}

/// Raft cluster in simulated time: nodes, disks, network and client.
///
/// It only goes forward. To go back, or to get a recording, use a [`Run`](crate::Run).
///
/// ```
/// use raft_sim::{Action, Cluster, Instant, Settings};
///
/// let mut cluster = Cluster::new(Settings::default(), 7)?;
/// cluster.run_until(Instant(1_000_000));
/// let node = cluster.leader().expect("elected within a second");
/// let before = cluster.applied(node);
///
/// cluster.act(Action::Submit { node, command: "set x 5".into() })?;
/// cluster.run_until(Instant(2_000_000));
/// assert!(cluster.applied(node) > before);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Cluster {
    settings: Settings,
    seed: u64,
    now: Instant,
    /// Number of events handled at the current instant; `events` counts all.
    events_at_now: u64,
    events: u64,
    queue: EventQueue,
    sequence: u64,
    servers: Vec<Server>,
    network: Network,
    client: Client,
    traffic: Traffic,
    tickets: u64,
    /// Number of snapshot transfers started so far.
    transfers: u64,
    journal: Journal,
    checker: InvariantChecker,
    /// `false` if the checker is told nothing.
    is_checked: bool,
    violations: Vec<(EventId, Violation)>,
    /// Pending recovery deadlines, keyed by the event of the action that set them.
    recovery_checks: SortedMap<EventId, invariant_checks::liveness::RecoveryCheck>,
    /// `true` once a leader has accepted a checked change although no majority of the new voters answered.
    has_accepted_unsafe_change: bool,
    fingerprint: Fingerprint,
    /// Set if the cluster began as a replay of a real one.
    real: Option<Box<real::RealCluster>>,
    given: Option<std::sync::Arc<given::Given>>,
    edits: edits::Edits,
    figure_2: figure_2::Figure2,
}

impl Cluster {
    /// Creates a cluster at time zero.
    ///
    /// # Errors
    /// Returns the first setting that is out of range.
    pub fn new(settings: Settings, seed: u64) -> Result<Self, SettingsError> {
        settings.validate()?;
        let mut cluster = Self {
            seed,
            now: Instant::ZERO,
            events_at_now: 0,
            events: 0,
            queue: EventQueue::default(),
            sequence: 0,
            servers: settings
                .node_ids()
                .map(|id| Server::new(seed, id, &settings))
                .collect(),
            network: Network::new(seed, settings.link, settings.client.latency),
            client: Client::new(&settings),
            traffic: Traffic::default(),
            tickets: 0,
            transfers: 0,
            journal: Journal::new(Journal::KEPT_MAX),
            checker: InvariantChecker::new(settings.nodes, settings.client.sessions),
            is_checked: true,
            violations: Vec::new(),
            recovery_checks: SortedMap::new(),
            has_accepted_unsafe_change: false,
            fingerprint: Fingerprint::START,
            real: None,
            given: None,
            edits: edits::Edits::default(),
            figure_2: figure_2::Figure2::default(),
            settings,
        };
        if !cluster.settings.all_stopped_at_start {
            for node in cluster.settings.node_ids() {
                cluster.start(node, Causes::NONE);
            }
        }
        Ok(cluster)
    }

    /// Settings that the cluster was created with.
    #[must_use]
    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Stops checking invariants, which saves time. The run and its fingerprint stay the same, but its journal lacks the
    /// violations, so events get other numbers than in a replay.
    pub(crate) const fn skip_checks(&mut self) {
        self.is_checked = false;
    }

    /// Starts to collect measurements in the journal.
    pub(crate) fn measure(&mut self) {
        self.journal.measure();
    }

    /// Clones the cluster, so that a caller can return to this state later. The clone has at least the latest
    /// `records` journal records.
    pub(crate) fn checkpoint(&self, records: u64) -> Self {
        let mut copy = self.clone();
        copy.journal.shorten(records);
        copy
    }

    /// Estimated size in bytes of a checkpoint with `records` journal records, excluding shared data.
    pub(crate) fn checkpoint_bytes(&self, records: u64) -> u64 {
        let queued = self.queue.len() as u64;
        60_000 + records * 160 + queued * 500 + u64::from(self.nodes()) * 200_000
    }

    /// Restores the records that [`checkpoint`](Self::checkpoint) dropped. `later` is the journal of a later
    /// state of the same run.
    pub(crate) fn restore_records(&mut self, later: &Journal) {
        self.journal.restore_records(later);
    }

    /// Seed of all random numbers in the run.
    #[must_use]
    pub const fn seed(&self) -> u64 {
        self.seed
    }

    /// Advances time to `until` and handles all events up to and including that instant.
    pub fn run_until(&mut self, until: Instant) {
        self.run_until_within(until, u64::MAX);
    }

    /// Like [`Cluster::run_until`], but handles at most `events_max` events. Returns `true` if `until` was
    /// reached.
    pub fn run_until_within(&mut self, until: Instant, mut events_max: u64) -> bool {
        while self.next_event_at().is_some_and(|at| at <= until) {
            if events_max == 0 {
                return false;
            }
            events_max -= 1;
            self.step();
        }
        self.advance_time_to(until.min(self.playable()));
        true
    }

    /// Advances time to `until`. All events before that time must have been handled.
    pub(crate) fn advance_time_to(&mut self, until: Instant) {
        if until > self.now {
            self.now = until;
            self.events_at_now = 0;
        }
    }

    /// Advances time to the next event and handles only that one. Returns `false` if no event is scheduled.
    pub fn step(&mut self) -> bool {
        if self.follows_tapes() {
            return self.step_replay();
        }
        let Some(((at, _), item)) = self.queue.pop() else {
            return false;
        };
        self.advance_time_to(at);
        self.events_at_now += 1;
        self.events += 1;
        self.dispatch(item);
        self.notice_outage();
        true
    }

    fn dispatch(&mut self, item: ScheduledEvent) {
        match item {
            ScheduledEvent::Arrival(name) => {
                if let Some(flight) = self.network.take(name) {
                    self.arrive(flight, None);
                }
            }
            ScheduledEvent::Flush(node) => self.flush(node),
            ScheduledEvent::Timer(node) => self.timer(node),
            ScheduledEvent::ClientTimer(submission) => self.client_timer(submission),
            ScheduledEvent::AnswerDue(submission, event) => self.answer_due(submission, event),
            ScheduledEvent::SnapshotSaved(node) => self.snapshot_saved(node),
            ScheduledEvent::ChunkTimer(node, to) => self.chunk_timer(node, to),
            ScheduledEvent::Load(node, load) => self.loaded(node, load),
            ScheduledEvent::RecoveryDue(event) => self.recovery_due(event),
            ScheduledEvent::RoutineWrite(event) => self.send_routine_write(event),
            ScheduledEvent::SplitStep(event) => self.take_split_step(event),
        }
    }

    /// Time of the next event, or `None` if there is none.
    #[must_use]
    pub fn next_event_at(&self) -> Option<Instant> {
        if self.follows_tapes() {
            return self.next_tape_event_at();
        }
        self.queue.next_at()
    }

    /// Current time, and the number of events already handled at that time.
    #[must_use]
    pub const fn stamp(&self) -> Stamp {
        Stamp {
            at: self.now,
            after: self.events_at_now,
        }
    }

    /// Number of events handled so far.
    #[must_use]
    pub const fn events(&self) -> u64 {
        self.events
    }

    /// Hash of everything that has happened so far. Equal runs have equal fingerprints.
    #[must_use]
    pub const fn fingerprint(&self) -> Fingerprint {
        self.fingerprint
    }

    /// Recorded events with their causes.
    #[must_use]
    pub const fn journal(&self) -> &Journal {
        &self.journal
    }

    /// Invariant violations, each with its event in the journal.
    pub fn violations(&self) -> impl Iterator<Item = (EventId, &Violation)> {
        self.violations
            .iter()
            .map(|(event, violation)| (*event, violation))
    }

    /// State of a node's process: running, paused or stopped. `None` if there is no such node.
    #[must_use]
    pub fn running(&self, node: NodeId) -> Option<Running> {
        self.server(node).map(|server| server.running)
    }

    /// Role of a node, or `None` if it is stopped.
    #[must_use]
    pub fn role(&self, node: NodeId) -> Option<Role> {
        self.core(node).map(raft::Node::role)
    }

    /// Raft core of a node, or `None` if it is stopped.
    #[must_use]
    pub fn core(&self, node: NodeId) -> Option<&raft::Node> {
        self.server(node)?.node.as_ref()
    }

    /// State machine of a node, or `None` if there is no such node.
    #[must_use]
    pub fn machine(&self, node: NodeId) -> Option<&Machine> {
        self.server(node).map(|server| server.machine.machine())
    }

    /// Index of the last entry that a node has applied, or `None` if it is stopped.
    #[must_use]
    pub fn applied(&self, node: NodeId) -> Option<Index> {
        self.core(node).map(raft::Node::applied_index)
    }

    /// Index of the last entry that a node's disk really holds. A disk that confirms writes too early holds
    /// less than its node believes. `None` if there is no such node, or if it is a real one.
    #[must_use]
    pub fn last_on_disk(&self, node: NodeId) -> Option<Index> {
        let server = self.server(node).filter(|_| !self.is_real())?;
        Some(server.disk.last().index)
    }

    /// Running leader with the latest term, or `None` if no leader is running.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        let running = self
            .servers
            .iter()
            .filter(|server| server.running == Running::Running);
        let leaders = running
            .filter_map(|server| server.node.as_ref())
            .filter(|node| node.role() == Role::Leader);
        leaders.max_by_key(|node| node.term()).map(raft::Node::id)
    }

    /// Latest known configuration, taken from the leader or, without a leader, from the running node with the
    /// latest log.
    #[must_use]
    pub fn configuration(&self) -> Configuration {
        let running = || self.ids().filter(|node| self.is_at_work(*node));
        let latest = running().filter_map(|node| self.core(node)).max_by_key(|core| {
            (
                core.role() == Role::Leader,
                core.log().last().term,
                core.log().last().index,
            )
        });
        latest.map_or_else(|| self.initial_members(), |core| core.configuration().clone())
    }

    /// Number of running voters, and the number needed for a majority. In a joint configuration, both refer
    /// to the voter set that is furthest from a majority.
    #[must_use]
    pub fn running_and_majority(&self) -> (u32, u32) {
        let (running, voters) = self.running_voters();
        (running, if voters == 0 { 0 } else { voters / 2 + 1 })
    }

    /// Number of running voters, and of all voters, in the same voter set as
    /// [`running_and_majority`](Self::running_and_majority).
    #[must_use]
    pub(crate) fn running_voters(&self) -> (u32, u32) {
        let configuration = self.configuration();
        let sets = [configuration.voters(), configuration.outgoing()];
        let counted = sets
            .into_iter()
            .filter(|voters| !voters.is_empty())
            .map(|voters| {
                let runs = |voter: &&NodeId| self.running(**voter) == Some(Running::Running);
                let count = |length: usize| u32::try_from(length).unwrap_or(u32::MAX);
                (count(voters.iter().filter(runs).count()), count(voters.len()))
            });
        counted
            .min_by_key(|(running, voters)| i64::from(*running) - i64::from(*voters / 2 + 1))
            .unwrap_or_default()
    }

    /// Number of nodes, including those that are stopped or not members.
    #[must_use]
    pub fn nodes(&self) -> u32 {
        u32::try_from(self.servers.len()).unwrap_or(u32::MAX)
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.nodes()).map(NodeId)
    }

    fn server(&self, node: NodeId) -> Option<&Server> {
        self.servers.get(usize::try_from(node.0.checked_sub(1)?).ok()?)
    }

    fn server_mut(&mut self, node: NodeId) -> Option<&mut Server> {
        self.servers
            .get_mut(usize::try_from(node.0.checked_sub(1)?).ok()?)
    }

    /// Schedules an event. Events with the same time are handled in the order in which they were scheduled.
    fn schedule(&mut self, at: Instant, item: ScheduledEvent) -> QueueKey {
        // During a replay, the tapes decide what happens next, so nothing is scheduled.
        if self.follows_tapes() {
            return UNSCHEDULED;
        }
        self.sequence += 1;
        let key = (at.max(self.now), self.sequence);
        self.queue.insert(key, item);
        key
    }

    fn record(&mut self, node: Option<NodeId>, what: EventKind, causes: Causes) -> EventId {
        let id = self.journal.end();
        if let (Some(node), EventKind::Node(event)) = (node, &what) {
            self.note_refusal(node, event, id);
        }
        self.journal.push(Record {
            id,
            at: self.now,
            node,
            what,
            causes,
        });
        id
    }

    /// Checks the invariants after a node has handled an event, and updates the fingerprint.
    fn check_after_event(&mut self, node: NodeId, event: EventId) {
        let Some(server) = self.servers.get_mut(node.0 as usize - 1) else {
            return;
        };
        let state = server.state();
        if server.seen != state {
            server.seen = state;
            let [role, term, vote, commit, applied] = state;
            self.fingerprint
                .row(Tag::Node, [u64::from(node.0), role, term, vote, commit, applied]);
        }
        let Some(server) = self.servers.get(node.0 as usize - 1) else {
            return;
        };
        let Some(core) = server.node.as_ref().filter(|_| self.is_checked) else {
            return;
        };
        // The core checks itself only if no rule is switched off. The errors that a switched-off rule causes
        // must be found by the invariant checker.
        let Settings {
            rules, host_rules, ..
        } = &self.settings;
        if cfg!(debug_assertions)
            && !self.is_edited()
            && *rules == raft::Rules::ALL
            && *host_rules == HostRules::ALL
        {
            assert_eq!(core.check_invariants(), Ok(()));
        }
        let mut violations = Vec::new();
        let disk = DiskState {
            snapshot: server.disk.snapshot_index(),
        };
        let holds = invariant_checks::holds(&self.servers);
        self.checker.observe(core, disk, holds, &mut violations);
        for violation in violations {
            self.record_violation(node, violation, event);
        }
    }

    fn record_violation(&mut self, node: NodeId, violation: Violation, event: EventId) {
        self.record_violation_with_causes(Some(node), violation, Causes::one(event));
    }

    fn record_violation_with_causes(&mut self, node: Option<NodeId>, violation: Violation, causes: Causes) {
        if !self.is_checked
            || !self.checks(violation.invariant())
            || self.is_edited() && matches!(violation, Violation::CommittedLost { .. })
        {
            return;
        }
        let id = self.record(node, EventKind::Broken(violation), causes);
        self.violations.push((id, violation));
    }
}
