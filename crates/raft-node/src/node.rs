//! The main API of this crate: starts a node, submits commands, and controls the node.

mod add_member;
mod announcements;
pub(crate) mod open_pipelines;
mod reads;
mod start;
mod tape;
#[cfg(all(test, feature = "server"))]
mod tests;

pub use reads::MaybeStale;

use crate::announcement::Announcement;
use crate::clock::LogClock;
use crate::cluster_events::{ClusterEvents, Subscriptions};
use crate::engine::events::Events;
use crate::engine::own::Own;
use crate::engine::proposals::Proposal;
use crate::engine::requests::{PendingRequest, PendingRequests};
use crate::engine::{Event, NodeCall, node_call};
use crate::entry::{Body, LoggedRequest};
use crate::host::{Host, System, Worker};
use crate::metrics::Metrics;
use crate::node::open_pipelines::OpenPipelines;
use crate::node::start::{StopOnce, check_rules};
use crate::transport::TransportError;
use crate::{
    Answer, Ended, Member, Members, Options, RequestError, StartError, StateMachine, Storage, Transport,
};
use raft::sessions::Request as SessionRequest;
use raft::{
    Change, Config, Configuration, Input, Instant, NodeId, Role, Status, Term, Ticket, TransitionRecord,
};
use raft_tape::{RecordedNode, Tape};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant as Clock};

/// Time limit for a leader to transfer its leadership before it stops.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(2);
/// Time limit for the open commands after that.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);
/// The part of that time in which the open pipelines can submit further commands.
const PIPELINES_TIMEOUT: Duration = Duration::from_millis(1_500);

/// A handle to a running node. Clones refer to the same node. It runs until [`Node::shut_down`] or
/// [`Node::kill`], or until all handles are dropped.
///
/// # Example
///
/// A cluster of one node, in memory:
///
/// ```
/// use raft_node::{Command, Frozen, Node, NodeId, Options, StateMachine, storage, transport};
/// use std::io::{self, Read};
///
/// /// Counts the commands that the cluster has agreed on.
/// struct Counter(u64);
///
/// impl StateMachine for Counter {
///     fn apply(&mut self, _command: Command<'_>) -> Vec<u8> {
///         self.0 += 1;
///         self.0.to_le_bytes().to_vec()
///     }
///
///     fn freeze(&self) -> Frozen {
///         let count = self.0.to_le_bytes();
///         Box::new(move |file| file.write_all(&count))
///     }
///
///     fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
///         let mut count = [0; 8];
///         data.read_exact(&mut count)?;
///         self.0 = u64::from_le_bytes(count);
///         Ok(())
///     }
/// }
///
/// let network = transport::Local::new();
/// let options = Options::new(NodeId(1), [NodeId(1)]);
/// let node = Node::start(&options, storage::Memory::new(), network.join(NodeId(1)), Counter(0))?;
/// node.wait_for_leader(std::time::Duration::from_secs(5))?;
///
/// let answer = node.submit(b"anything").wait()?;
/// assert_eq!(answer, 1_u64.to_le_bytes());
/// assert_eq!(node.read(|counter| counter.0).wait()?, 1);
/// node.shut_down();
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Threads
///
/// One thread runs the protocol. One writes to the disk, with a single sync for all pending writes. One
/// applies commands and answers clients. No async runtime is needed: you can block on an answer or await it.
///
/// A thread that has received a message or a request can run the protocol and write to the disk itself, because
/// waking another thread would take longer. So calls of [`Storage`] and [`Transport`] come from several threads, but
/// writes never at the same time. Only its own thread uses the state machine.
#[derive(Debug)]
pub struct Node<M: StateMachine>(Arc<Shared<M>>);

impl<M: StateMachine> Clone for Node<M> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

struct Shared<M> {
    own: Own,
    host: Arc<dyn Host>,
    events: Events,
    requests: Arc<PendingRequests<M>>,
    open_pipelines: Arc<OpenPipelines>,
    watchers: Sender<Sender<Notice>>,
    members: Members,
    config: Arc<Mutex<Config>>,
    metrics: Arc<Metrics>,
    clock: LogClock,
    transport: Arc<StopOnce>,
    subscriptions: Subscriptions,
    allow_broken_rules: bool,
    /// The protocol's worker, which ends after all others.
    worker: Mutex<Option<Worker>>,
    ended: Arc<OnceLock<Ended>>,
    shutdown_began: Arc<OnceLock<Clock>>,
    #[cfg(feature = "server")]
    is_deleted: Arc<std::sync::atomic::AtomicBool>,
    tape: Option<Tape>,
    /// The node's clock shows the time since this moment.
    started: Clock,
}

impl<M> std::fmt::Debug for Shared<M> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Shared")
            .field("own", &self.own)
            .finish_non_exhaustive()
    }
}

/// The state of a node, as [`Node::watch`] reports it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Notice {
    pub role: Role,
    pub term: Term,
    /// The leader, if the node knows one.
    pub leader: Option<NodeId>,
    /// The members in the latest configuration that the node knows.
    pub members: Configuration,
}

impl<M: StateMachine> Node<M> {
    /// Starts a node from its storage. `machine` is the state before the first command.
    ///
    /// # Errors
    /// See [`StartError`].
    pub fn start(
        options: &Options,
        storage: impl Storage,
        transport: impl Transport,
        machine: M,
    ) -> Result<Self, StartError> {
        let host: Arc<dyn Host> = Arc::new(System);
        Self::start_on(&host, options, Arc::new(storage), Arc::new(transport), machine)
    }

    /// Submits a command. The answer arrives once the command is committed and applied on this node.
    ///
    /// A leader that is cut off cannot learn the outcome until the network heals, so [`Answer::wait`] may block for as
    /// long. [`Answer::wait_for`] and [`Session`](crate::Session) have a time limit.
    pub fn submit(&self, command: &[u8]) -> Answer<Vec<u8>> {
        self.request(Body::Run(command), None)
    }

    /// Like [`Node::submit`], for a client that was still waiting at `wanted_at`. If the command is delayed in the
    /// engine, it fails with [`RequestError::NotApplied`], so that the caller can check again.
    #[cfg(feature = "server")]
    pub(crate) fn submit_wanted(&self, command: &[u8], wanted_at: Clock) -> Answer<Vec<u8>> {
        self.request(Body::Run(command), Some(wanted_at))
    }

    #[cfg(feature = "server")]
    pub(crate) fn now(&self) -> Clock {
        self.0.host.now()
    }

    #[cfg(feature = "server")]
    pub(crate) fn election_timeout(&self) -> Duration {
        let config = crate::mutex::lock(&self.0.config);
        Duration::from_micros(config.election_timeout_min.as_micros())
    }

    /// Tells the cluster the address of a node that is about to join. Running nodes announce their own
    /// addresses.
    pub fn introduce_node(&self, node: NodeId, address: &str) -> Answer<Vec<u8>> {
        if let Err(error) = Member::check_address(address) {
            return Answer::failed(error.into());
        }
        self.request(
            Body::Announce(&Announcement::address(node, address).encode()),
            None,
        )
    }

    /// Takes a snapshot now, regardless of the log's size. The answer arrives once the disk has a snapshot with
    /// every command that this node had applied before the call.
    pub fn take_snapshot(&self) -> Answer<()> {
        let (sender, answer) = Answer::channel();
        let _ = self.0.events.send_to_protocol_thread(Event::TakeSnapshot(sender));
        answer
    }

    /// Stores whether this node's data differs from that of the majority. While it does, the node sends no snapshot,
    /// and cannot start again.
    #[cfg(feature = "server")]
    pub(crate) fn set_data_differs(&self, differs: bool) -> Answer<()> {
        let (sender, answer) = Answer::channel();
        let _ = self
            .0
            .events
            .send_to_protocol_thread(Event::DataDiffers(differs, sender));
        answer
    }

    /// Returns whether the last [`Storage::check`] has failed.
    #[cfg(feature = "server")]
    pub(crate) fn is_data_deleted(&self) -> bool {
        self.0.is_deleted.load(std::sync::atomic::Ordering::Relaxed)
    }

    #[cfg(feature = "server")]
    pub(crate) fn clock(&self) -> &LogClock {
        &self.0.clock
    }

    #[cfg(feature = "server")]
    pub(crate) fn open_pipelines(&self) -> &Arc<OpenPipelines> {
        &self.0.open_pipelines
    }

    pub(crate) fn session_request(&self, request: &SessionRequest<'_>) -> Answer<Vec<u8>> {
        self.request(Body::Session(&request.encode()), None)
    }

    fn request(&self, body: Body<'_>, wanted_at: Option<Clock>) -> Answer<Vec<u8>> {
        let (sender, answer) = Answer::channel();
        let request = match body {
            Body::Run(_) | Body::Session(_) => PendingRequest::Command(sender),
            Body::Announce(_) | Body::RaiseVersion(_) => PendingRequest::Announcement(sender),
        };
        match self.0.requests.add(request) {
            Ok(number) => {
                let request = LoggedRequest {
                    time_ms: self.0.clock.now_ms(),
                    node: self.0.own.node,
                    run: self.0.own.run,
                    number,
                    body,
                };
                let proposal = Proposal {
                    ticket: Ticket(number),
                    command: request.encode(),
                    wanted_at,
                };
                let sent = self.0.events.propose_in_batch(proposal, self.is_only_request());
                self.fail_unsent(sent.is_err(), number);
            }
            // The server tells its client that the command has had no effect.
            Err((request, RequestError::Stopped)) if wanted_at.is_some() => {
                request.fail(RequestError::Stopping);
            }
            Err((request, error)) => request.fail(error),
        }
        answer
    }

    /// Returns whether no other request is open. It is then faster to run the protocol on this thread. If
    /// there are others, it is faster to let the protocol's thread handle them together.
    fn is_only_request(&self) -> bool {
        self.0.requests.len() <= 1
    }

    /// Fails a request that could not be sent to the protocol, because the node has stopped.
    fn fail_unsent(&self, is_unsent: bool, number: u64) {
        if is_unsent && let Some(request) = self.0.requests.take(number) {
            request.fail(RequestError::Stopped);
        }
    }

    fn node_call<T: Send + 'static>(
        &self,
        callback: impl FnOnce(&mut RecordedNode, Instant) -> Result<T, RequestError> + Send + 'static,
    ) -> Answer<T> {
        let (node_call, answer): (NodeCall, _) = node_call(callback);
        // If the node has stopped, the answer reports it.
        let _ = self.0.events.send_to_protocol_thread(Event::NodeCall(node_call));
        answer
    }

    /// Returns the role, the term, the log positions and other details of the node.
    pub fn status(&self) -> Answer<Status> {
        self.node_call(|node, _| Ok(node.status()))
    }

    /// Returns the command version that the cluster uses: see [`Options::version`]. This version never
    /// decreases, and the cluster refuses nodes that understand only lower versions.
    #[must_use]
    pub fn cluster_version(&self) -> u32 {
        self.0.members.version()
    }

    /// Returns the latest changes of role and members, oldest first.
    pub fn transitions(&self) -> Answer<Vec<TransitionRecord>> {
        self.node_call(|node, _| Ok(node.transitions().cloned().collect()))
    }

    /// Like [`Node::transitions`], with the time since each change.
    pub fn history(&self) -> Answer<Vec<(Duration, TransitionRecord)>> {
        self.node_call(|node, now| {
            let age = |record: &TransitionRecord| Duration::from_micros(now.since(record.at).as_micros());
            Ok(node
                .transitions()
                .map(|record| (age(record), record.clone()))
                .collect())
        })
    }

    /// Changes the members of the cluster. Only the leader can do this. A learner becomes a voter only if it has
    /// answered the leader. [`Node::add_member`] takes all steps that add a node.
    pub fn change_members(&self, change: Change) -> Answer<()> {
        self.change(change, false)
    }

    /// Changes the members even if too few of the future voters respond: see
    /// [`raft::Node::force_membership`].
    pub fn force_members(&self, change: Change) -> Answer<()> {
        self.change(change, true)
    }

    fn change(&self, change: Change, force: bool) -> Answer<()> {
        let (sender, answer) = Answer::channel();
        let _ = self
            .0
            .events
            .send_to_protocol_thread(Event::Change(change, force, sender));
        answer
    }

    /// Transfers leadership from this node, which must be the leader. The answer arrives once the transfer
    /// has started.
    pub fn transfer_leadership(&self, to: NodeId) -> Answer<()> {
        self.node_call(move |node, now| node.transfer_leadership(now, to).map_err(RequestError::Transfer))
    }

    /// Makes the node ignore messages, timers and requests until [`Node::resume`].
    pub fn pause(&self) -> Answer<()> {
        self.input(Input::Pause)
    }

    /// Ends a pause.
    pub fn resume(&self) -> Answer<()> {
        self.input(Input::Resume)
    }

    /// Makes the node start an election at once, without waiting for its election timeout. A node with an empty log
    /// starts it once it has met its [`Options::nodes_to_meet`].
    pub fn campaign(&self) -> Answer<()> {
        let (sender, answer) = Answer::channel();
        let _ = self.0.events.send_to_protocol_thread(Event::Campaign(sender));
        answer
    }

    fn input(&self, input: Input) -> Answer<()> {
        self.node_call(move |node, now| {
            let done = node.handle(now, input);
            done.map_err(|error| RequestError::Settings(error.to_string()))
        })
    }

    /// Changes settings of the protocol, such as timeouts, while the node runs.
    pub fn reconfigure(&self, change: impl FnOnce(&mut Config) + Send + 'static) -> Answer<()> {
        let (known, allow_broken_rules) = (Arc::clone(&self.0.config), self.0.allow_broken_rules);
        let tape_bytes = self.tape().map_or(0, Tape::bytes_max);
        self.node_call(move |node, now| {
            let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
            let mut config = known.clone();
            change(&mut config);
            check_rules(&config, allow_broken_rules)
                .map_err(|error| RequestError::Settings(error.to_string()))?;
            tape::limit_cache(&mut config, tape_bytes);
            let done = node.handle(now, Input::Reconfigure(Box::new(config.clone())));
            done.map_err(|error| RequestError::Settings(error.to_string()))?;
            *known = config;
            Ok(())
        })
    }

    /// Returns a channel that reports the current state, and then each change of role, term, leader or
    /// members.
    #[must_use]
    pub fn watch(&self) -> Receiver<Notice> {
        let (sender, receiver) = channel();
        let _ = self.0.watchers.send(sender);
        // Wake the protocol's thread, which sends the current state.
        drop(self.node_call(|_, _| Ok(())));
        receiver
    }

    /// Returns the events of the cluster as this node sees it, for blocking or async code.
    ///
    /// The first events describe the present: each member has joined, and there may be a leader and unreachable
    /// members. A node that has just started begins with the members of its snapshot, and catches up. Changes are
    /// merged if they happen at once, or while 1,024 events are unread.
    ///
    /// ```no_run
    /// # fn react<M: raft_node::StateMachine>(node: raft_node::Node<M>) {
    /// use raft_node::ClusterEvent;
    ///
    /// for event in node.events() {
    ///     match event {
    ///         ClusterEvent::Unreachable(peer) => println!("node {peer} may be down"),
    ///         ClusterEvent::Removed => break,
    ///         _ => {}
    ///     }
    /// }
    /// # }
    /// ```
    #[must_use]
    pub fn events(&self) -> ClusterEvents {
        self.0.subscriptions.subscribe()
    }

    /// Waits until a leader is known, and returns it.
    ///
    /// # Errors
    /// [`StartError::NoLeader`] after `limit`, or [`StartError::Transport`] if the addresses of members are
    /// missing.
    pub fn wait_for_leader(&self, limit: Duration) -> Result<NodeId, StartError> {
        let (notices, started) = (self.watch(), Clock::now());
        loop {
            match notices.recv_timeout(limit.saturating_sub(started.elapsed())) {
                Ok(Notice {
                    leader: Some(leader), ..
                }) => return Ok(leader),
                Ok(_) => {}
                Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => {
                    return Err(self.why_no_leader());
                }
            }
        }
    }

    fn why_no_leader(&self) -> StartError {
        match self.members().without_address(self.id()).first() {
            Some(node) => {
                let text = format!(
                    "no leader was elected, and node {node} has no address: put it into `Options::addresses`"
                );
                TransportError::Settings(text).into()
            }
            None => StartError::NoLeader,
        }
    }

    /// Returns the id of this node.
    #[must_use]
    pub fn id(&self) -> NodeId {
        self.0.own.node
    }

    /// Returns the known members, with their addresses.
    #[must_use]
    pub fn members(&self) -> &Members {
        &self.0.members
    }

    #[must_use]
    pub fn metrics(&self) -> &Metrics {
        &self.0.metrics
    }

    /// Returns the number of requests that wait for an answer.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.0.requests.len()
    }

    /// Shuts the node down cleanly: a leader transfers its leadership first, and open commands get two seconds for their
    /// answers. Returns the reason why the node ended.
    pub fn shut_down(&self) -> Ended {
        self.0.shutdown_began.get_or_init(Clock::now);
        if let Ok(status) = self.status().wait_for(TRANSFER_TIMEOUT)
            && status.role == Role::Leader
            && let Some(next) = successor(&status)
            && self.transfer_leadership(next).wait_for(TRANSFER_TIMEOUT).is_ok()
        {
            self.0.open_pipelines.note_handover();
            let (notices, started) = (self.watch(), Clock::now());
            while let Ok(notice) = notices.recv_timeout(TRANSFER_TIMEOUT.saturating_sub(started.elapsed())) {
                // The successor may need this node's vote.
                if notice.leader.is_some_and(|leader| leader != self.id()) {
                    break;
                }
            }
        }
        let started = Clock::now();
        while !self.finish_commands(started.elapsed()) {
            std::thread::sleep(Duration::from_millis(1));
        }
        self.wait_for_disk();
        self.kill()
    }

    /// Returns the time of the first call of [`Node::shut_down`], once there is one.
    #[cfg(feature = "server")]
    pub(crate) fn shutdown_began(&self) -> Arc<OnceLock<Clock>> {
        self.0.shutdown_began.clone()
    }

    /// Lets the open commands end, whose outcome would otherwise stay unknown. Call it until it returns `true`, with the time
    /// since the first call.
    pub(crate) fn finish_commands(&self, elapsed: Duration) -> bool {
        self.0.open_pipelines.refuse_new();
        if !self.0.open_pipelines.is_empty() && elapsed < PIPELINES_TIMEOUT {
            return false;
        }
        self.0.requests.refuse_commands();
        !self.0.requests.has_commands() || elapsed >= DRAIN_TIMEOUT
    }

    /// Waits until the present log is synced. An idle node logs a step of its clock only when a request wakes it.
    fn wait_for_disk(&self) {
        let (started, mut last) = (Clock::now(), None);
        while let Ok(status) = self.status().wait_for(TRANSFER_TIMEOUT)
            && status.durable < *last.get_or_insert(status.last.index)
            && started.elapsed() < TRANSFER_TIMEOUT
        {
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    /// Stops the node at once, without transferring its leadership. Returns the reason why it ended.
    pub fn kill(&self) -> Ended {
        let _ = self.0.events.send_to_protocol_thread(Event::Stop);
        self.wait()
    }

    /// Waits until the node has ended, and returns the reason.
    pub fn wait(&self) -> Ended {
        // Keep the lock, so that other callers wait, too.
        let mut worker = self.0.worker.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(worker) = worker.take() {
            worker.join();
        }
        self.ended()
            .unwrap_or_else(|| Ended::Halted("its thread panicked".to_owned()))
    }

    /// Returns the reason why the node has ended, or `None` while it runs.
    pub(crate) fn ended(&self) -> Option<Ended> {
        self.0.ended.get().cloned()
    }
}

impl<M> Drop for Shared<M> {
    fn drop(&mut self) {
        let _ = self.events.send_to_protocol_thread(Event::Stop);
        self.transport.stop();
    }
}

/// Returns the voter with the most complete log, except the leader.
fn successor(status: &Status) -> Option<NodeId> {
    let voters = status
        .progress
        .iter()
        .filter(|peer| status.configuration.is_voter(peer.peer));
    voters
        .max_by_key(|peer| (peer.matched, peer.heard))
        .map(|peer| peer.peer)
}
