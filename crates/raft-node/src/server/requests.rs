//! Requests to the store. They are retried if that is safe.

use crate::clock::SETTLE_TIMEOUT;
use crate::kv::{Gauges, KeyValue, Reply, Request, SET_QUOTA, VERSION, Votes};
use crate::mutex::lock;
use crate::server::dropped_writes::DroppedWrites;
use crate::server::freezes::Freezes;
use crate::server::presence::{Input, Presence};
use crate::server::turns::Turns;
use crate::server::{Settings, cluster_quota};
use crate::{Node, RequestError};
use raft::Status;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

/// The pause before the first retry. Each further pause is twice as long as the previous one, up to
/// `BACKOFF_MAX`.
const BACKOFF: Duration = Duration::from_millis(5);
pub(super) const BACKOFF_MAX: Duration = Duration::from_millis(80);
/// Time to wait for an answer before a request is sent again, if running it twice does no harm. It doubles
/// each time that it passes without an answer.
const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(500);
/// Interval between two checks for expired keys.
const EXPIRY_CHECK_INTERVAL: Duration = Duration::from_millis(100);
/// How long a write waits for the leader to raise the command version.
const VERSION_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a delayed write waits for the rest of its client's input, which may end with a closed connection.
const ARRIVAL_TIMEOUT: Duration = Duration::from_millis(200);
const ARRIVAL_POLL_INTERVAL: Duration = Duration::from_millis(1);

/// Time limit for a readiness check. Kubernetes waits for one second.
pub(super) const READINESS_TIMEOUT: Duration = Duration::from_millis(800);

/// `Unknown` and `Stopped` mean that a change may have been applied, which is wrong for a request that changes nothing.
pub(super) fn read_only_error(error: RequestError) -> RequestError {
    match error {
        RequestError::Unknown => RequestError::NoLeader,
        RequestError::Stopped => RequestError::Stopping,
        error => error,
    }
}

#[derive(Clone)]
pub(super) struct Requests {
    node: Node<KeyValue>,
    limit: Duration,
    gauges: Arc<Gauges>,
    data_differs: Arc<AtomicBool>,
    /// The node has applied all that was committed before its start.
    has_caught_up: Arc<AtomicBool>,
    turns: Arc<Turns>,
    freezes: Arc<Freezes>,
    dropped_writes: Arc<DroppedWrites>,
    /// Whether the server stops. It then waits for the receivers.
    stops: watch::Sender<bool>,
}

/// The replies to the first of some writes, or their errors.
pub(super) type Answers = Mutex<Vec<Result<Reply, RequestError>>>;

impl Requests {
    pub(super) fn new(node: Node<KeyValue>, limit: Duration, gauges: Arc<Gauges>) -> Self {
        Self {
            freezes: Arc::new(Freezes::new(node.members().host.clone())),
            node,
            limit,
            gauges,
            data_differs: Arc::default(),
            has_caught_up: Arc::default(),
            turns: Arc::default(),
            dropped_writes: Arc::default(),
            stops: watch::Sender::new(false),
        }
    }

    pub(super) const fn node(&self) -> &Node<KeyValue> {
        &self.node
    }

    pub(super) const fn limit(&self) -> Duration {
        self.limit
    }

    pub(super) fn turns(&self) -> &Turns {
        &self.turns
    }

    pub(super) fn freezes(&self) -> &Freezes {
        &self.freezes
    }

    pub(super) fn dropped_writes(&self) -> &DroppedWrites {
        &self.dropped_writes
    }

    pub(super) const fn stops(&self) -> &watch::Sender<bool> {
        &self.stops
    }

    /// Begins to follow a client. `look` looks at its connection.
    pub(super) fn presence(&self, look: impl Fn() -> Input + Send + Sync + 'static) -> Presence {
        Presence::new(self.freezes.clone(), self.node.members().clone(), look)
    }

    pub(super) fn is_leader(&self) -> bool {
        self.node.members().leader() == Some(self.node.id())
    }

    /// Returns whether the log's time may have reached `time_ms`.
    pub(super) fn has_passed(&self, time_ms: u64) -> bool {
        (self.node.clock().current_ms()).is_none_or(|now_ms| time_ms <= now_ms)
    }

    /// Returns what to add to the log's time to get the date. A node that has just started waits for a leader.
    pub(super) async fn date_offset_ms(&self) -> Result<i64, RequestError> {
        if !self.has_caught_up.load(Ordering::Relaxed) || self.node.clock().current_ms().is_none() {
            self.tick(Instant::now()).await?;
        }
        self.wait_for_clocks().await;
        Ok(self.node.clock().date_offset_ms())
    }

    /// After a sleep or a step of the wall clock, waits until the nodes have compared their clocks again.
    pub(super) async fn wait_for_clocks(&self) {
        let mut waited = Duration::ZERO;
        while waited < SETTLE_TIMEOUT && self.node.clock().is_date_changing() {
            // Any request wakes the protocol, which may not have noticed the step yet.
            drop(self.node.status());
            sleep(BACKOFF).await;
            waited = waited.saturating_add(BACKOFF);
        }
    }

    /// Submits one write: see [`Requests::submit_all`].
    pub(super) async fn submit(
        &self,
        request: &Request<'_>,
        client: &Presence,
    ) -> Result<Reply, RequestError> {
        if let Some(refusal) = self.refuse_new_id(request).await? {
            return Ok(refusal);
        }
        let (answers, has_id) = (Answers::default(), matches!(request, Request::Once { .. }));
        self.submit_all(&[request.encode()], has_id, client, &answers)
            .await?;
        lock(&answers).pop().unwrap_or(Err(RequestError::Unknown))
    }

    /// A full store takes deletes with an id, and keeps each id. So the server has to limit them.
    async fn refuse_new_id(&self, request: &Request<'_>) -> Result<Option<Reply>, RequestError> {
        match request {
            Request::Once { id, .. } if self.gauges.passes_far_above_quota(request) => {
                let id = id.to_vec();
                self.read(move |store| store.refuse_new_id(&id)).await
            }
            _ => Ok(None),
        }
    }

    /// Submits encoded writes together, and adds their answers to `answers`. An error is for the writes without one.
    ///
    /// A write is retried if it certainly had no effect, for example during an election, no later one may have run, and
    /// no earlier one may be missing.
    /// A single write that `has_id` is also retried if its outcome is unknown, because it cannot run twice.
    /// Nothing is submitted or retried after the client has left.
    pub(super) async fn submit_all(
        &self,
        writes: &[Vec<u8>],
        has_id: bool,
        client: &Presence,
        answers: &Answers,
    ) -> Result<(), RequestError> {
        self.check_writable()?;
        let started = Instant::now();
        client.wait_for_close().await;
        self.wait_for_version(started).await;
        self.turns.wait_for_current_turns(writes).await;
        let is_retry = AtomicBool::new(false);
        let attempt = || async {
            // A retry begins with one write. Otherwise a later one could succeed where the first still fails.
            if is_retry.swap(true, Ordering::Relaxed) {
                self.submit_next(writes, 1, has_id, client, answers).await?;
            }
            self.submit_next(writes, usize::MAX, has_id, client, answers)
                .await
        };
        self.with_retries(started, has_id, attempt).await
    }

    /// Submits up to `count` writes that have no answer yet. Fails if the last of them can be retried, or if the
    /// outcome of one is unknown.
    async fn submit_next(
        &self,
        writes: &[Vec<u8>],
        count: usize,
        has_id: bool,
        client: &Presence,
        answers: &Answers,
    ) -> Result<(), RequestError> {
        let answered = lock(answers).len();
        if answered == writes.len() {
            return Ok(());
        }
        let wanted_at = self.check_clients(&[client]).await?;
        let submit = |bytes: &Vec<u8>| self.node.submit_wanted(bytes, wanted_at).into_future();
        let open: Vec<_> = writes.iter().skip(answered).take(count).map(submit).collect();
        let mut failed = Vec::new();
        let mut may_have_gap = false;
        for answer in open {
            match answer.await {
                Err(error) if error.is_safe_to_repeat() || has_id && error == RequestError::Unknown => {
                    failed.push(error);
                }
                answer => {
                    may_have_gap |= answer == Err(RequestError::Unknown);
                    let answer = answer.map(|bytes| Reply::decode(&bytes));
                    lock(answers).extend(failed.drain(..).map(Err).chain([answer]));
                }
            }
        }
        if may_have_gap {
            let mut answers = lock(answers);
            answers.extend(failed.into_iter().map(Err));
            answers.resize(writes.len(), Err(RequestError::NotApplied));
            return Err(RequestError::Unknown);
        }
        failed.into_iter().next().map_or(Ok(()), Err)
    }

    /// Submits the transaction of some scripts, unless one of their clients has left. They run again instead of a retry.
    pub(super) async fn submit_without_retry(
        &self,
        transaction: &[u8],
        clients: &[&Presence],
    ) -> Result<Reply, RequestError> {
        self.check_writable()?;
        self.wait_for_version(Instant::now()).await;
        let wanted_at = self.check_clients(clients).await?;
        let answer = self.node.submit_wanted(transaction, wanted_at).into_future();
        let answer = timeout(self.limit, answer)
            .await
            .unwrap_or(Err(RequestError::Unknown));
        Ok(Reply::decode(&answer?))
    }

    /// Fails if one of these clients has left, or if that is in doubt. Returns a time before the check, so that the engine
    /// notices a later freeze.
    async fn check_clients(&self, clients: &[&Presence]) -> Result<std::time::Instant, RequestError> {
        let mut waited = Duration::ZERO;
        loop {
            let (now, mut is_arriving, mut is_in_doubt) = (self.node.now(), false, false);
            self.freezes.wait_for_sockets().await;
            for client in clients {
                let input = client.check_now();
                is_arriving |= input == Input::Arriving;
                is_in_doubt |= input == Input::InDoubt;
            }
            if clients.iter().any(|client| client.has_left()) {
                return Err(RequestError::Abandoned);
            }
            if is_in_doubt && *self.stops.borrow() {
                return Err(RequestError::Stopping);
            }
            if is_in_doubt {
                let leader = self.node.members().leader();
                return Err(leader.map_or(RequestError::NoLeader, |_| RequestError::NotApplied));
            }
            if !is_arriving || waited >= ARRIVAL_TIMEOUT {
                return Ok(now);
            }
            sleep(ARRIVAL_POLL_INTERVAL).await;
            waited = waited.saturating_add(ARRIVAL_POLL_INTERVAL);
        }
    }

    /// When the last member has been updated, waits for the new command version, so that the request does not get
    /// the old behaviour.
    async fn wait_for_version(&self, started: Instant) {
        let is_due =
            || self.node.cluster_version() < VERSION && self.node.members().common_version() >= VERSION;
        while is_due()
            && started.elapsed() < VERSION_TIMEOUT.min(self.limit.checked_div(4).unwrap_or_default())
        {
            sleep(BACKOFF).await;
        }
    }

    /// Reads the store. If the read meets a key whose time seems to have passed, moves the time of the
    /// log forward and reads again. Only hiding the key would let a node with a slower clock show it again.
    pub(super) async fn read<T: Send + 'static>(
        &self,
        read: impl Fn(&KeyValue) -> T + Clone + Send + 'static,
    ) -> Result<T, RequestError> {
        let started = Instant::now();
        let read = move |store: &KeyValue| store.read_with_expiry(read);
        let send = move || self.node.read(read.clone()).into_future();
        let answer = async move {
            let (answer, expires_ms) = self.with_retries(started, true, send.clone()).await?;
            if expires_ms.is_none_or(|expires_ms| !self.has_passed(expires_ms)) {
                return Ok(answer);
            }
            drop(answer);
            self.tick(started).await?;
            Ok(self.with_retries(started, true, send).await?.0)
        };
        answer.await.map_err(read_only_error)
    }

    /// Moves the time of the log forward, for a request that has begun at `started`.
    pub(super) async fn tick(&self, started: Instant) -> Result<(), RequestError> {
        self.submit_idempotent(&Request::Tick.encode(), started).await
    }

    /// Submits an encoded request that changes no data, and so can be repeated.
    pub(super) async fn submit_idempotent(
        &self,
        request: &[u8],
        started: Instant,
    ) -> Result<(), RequestError> {
        self.with_retries(started, true, || self.node.submit(request).into_future())
            .await
            .map(drop)
            .map_err(read_only_error)
    }

    /// Fails if this node must not serve, because its data differs from that of the majority.
    pub(super) fn check_data(&self) -> Result<(), RequestError> {
        if self.data_differs.load(Ordering::Relaxed) {
            return Err(RequestError::DataDiffers);
        }
        Ok(())
    }

    /// Also fails if a write would not survive a restart. Reads go on then, so that the operator can make a backup.
    pub(super) fn check_writable(&self) -> Result<(), RequestError> {
        if self.node.is_data_deleted() {
            return Err(RequestError::DataDeleted);
        }
        self.check_data()
    }

    /// Checks that the node takes writes, and that the store can be read at once.
    pub(super) async fn is_ready(&self) -> Result<(), RequestError> {
        self.check_writable()?;
        self.read_without_waiting(|_| ()).await
    }

    /// Reads the store without waiting for a leader, and without letting keys expire.
    pub(super) async fn read_without_waiting<T: Send + 'static>(
        &self,
        read: impl FnOnce(&KeyValue) -> T + Send + 'static,
    ) -> Result<T, RequestError> {
        self.check_data()?;
        match timeout(READINESS_TIMEOUT, self.node.read(read).into_future()).await {
            Ok(Err(RequestError::NoLeader)) if self.is_no_member().await => Err(RequestError::NotAMember),
            Ok(answer) => answer,
            Err(_) => Err(RequestError::NoLeader),
        }
    }

    /// Sends a request, and retries it after an error if that is safe and the time limit has not passed.
    /// `is_idempotent` means that running it several times does no harm.
    async fn with_retries<T, F>(
        &self,
        started: Instant,
        is_idempotent: bool,
        send: impl Fn() -> F,
    ) -> Result<T, RequestError>
    where
        F: Future<Output = Result<T, RequestError>>,
    {
        self.check_data()?;
        let time_left = || self.limit.saturating_sub(started.elapsed());
        let (mut pause, mut attempt_timeout) = (
            BACKOFF,
            if is_idempotent {
                ATTEMPT_TIMEOUT
            } else {
                self.limit
            },
        );
        let mut may_have_run = false;
        loop {
            // Limit the wait, because the leader may have crashed before it answered.
            let answer = timeout(attempt_timeout.min(time_left()), send()).await;
            let answer = answer.unwrap_or_else(|_| {
                attempt_timeout = attempt_timeout.saturating_mul(2);
                Err(RequestError::Unknown)
            });
            let mut error = match answer {
                Err(error) if error.is_safe_to_repeat() || error == RequestError::Unknown => error,
                answer => return answer,
            };
            may_have_run |= error == RequestError::Unknown;
            if error == RequestError::NoLeader && self.is_no_member().await {
                error = RequestError::NotAMember;
            }
            // Do not retry if an operator has paused or removed this node: the client should ask another
            // node.
            let is_final = matches!(
                error,
                RequestError::Paused
                    | RequestError::NotAMember
                    | RequestError::Abandoned
                    | RequestError::Stopping
            );
            let retries = !is_final && (is_idempotent || !may_have_run);
            if retries {
                sleep(pause.min(time_left())).await;
            }
            if !retries || time_left().is_zero() {
                return Err(if may_have_run {
                    RequestError::Unknown
                } else {
                    error
                });
            }
            pause = pause.saturating_mul(2).min(BACKOFF_MAX);
        }
    }

    pub(super) async fn knows_leader(&self) -> bool {
        self.node
            .status()
            .await
            .is_ok_and(|status| status.leader.is_some())
    }

    /// Returns whether the latest configuration that this node knows lacks it. A node that has stopped knows none.
    async fn is_no_member(&self) -> bool {
        let status = self.node.status().await;
        status.is_ok_and(|status| !status.configuration.members().contains(&status.id))
    }

    /// Takes part in the comparison of the nodes' data, and stops or resumes serving by its result.
    async fn vote(&self, votes: &Mutex<Votes>, status: &Status) {
        let (had_stopped, voters) = (self.check_data().is_err(), status.configuration.voters());
        let (report, is_outvoted) = {
            let votes = lock(votes);
            (
                votes.report(status.id, had_stopped),
                votes.is_outvoted(status.id, voters),
            )
        };
        let stops = is_outvoted.unwrap_or(had_stopped);
        self.data_differs.store(stops, Ordering::Relaxed);
        if stops != had_stopped {
            let _ = self.node.set_data_differs(stops).await;
        }
        if stops && !had_stopped {
            log::error!(
                "has other data than the majority, and stops serving clients: remove this node from the cluster, and add an \
                 empty one under another number"
            );
        } else if had_stopped && !stops {
            log::info!("has the same data as the majority, and serves clients again");
        }
        if let Some(report) = report {
            let _ = timeout(ATTEMPT_TIMEOUT, self.node.submit(&report).into_future()).await;
        }
        if stops && status.role == raft::Role::Leader {
            // This node sends no snapshots, so a follower that needs one would wait for ever.
            let peers = status
                .progress
                .iter()
                .filter(|peer| peer.peer != status.id && voters.contains(&peer.peer));
            if let Some(next) = peers.max_by_key(|peer| peer.matched) {
                let _ = self.node.transfer_leadership(next.peer).await;
            }
        }
    }

    /// Lets the turns follow the log. Returns whether that has worked.
    async fn observe_turns(&self) -> bool {
        let turns = self.turns.clone();
        let observer = Box::new(move |request: &Request<'_>, reply: &Reply| turns.observe(request, reply));
        self.node
            .read_local(|store| store.set_observer(observer))
            .await
            .is_ok()
    }

    /// Runs periodic tasks until the node has stopped.
    pub(super) async fn maintain(self, settings: Arc<Settings>) {
        tokio::select! {
            biased;
            () = self.freezes.watch(|| self.node.election_timeout()) => {}
            () = self.maintain_store(&settings) => {}
        }
    }

    /// Every node votes on the data. The leader also deletes expired keys and ids, writes the quota to the log, and
    /// starts the comparisons.
    async fn maintain_store(&self, settings: &Settings) {
        let mut compared = Instant::now();
        let mut led_term = None;
        let (mut pause, mut votes, mut is_observing) = (EXPIRY_CHECK_INTERVAL, None, false);
        loop {
            is_observing = is_observing || self.observe_turns().await;
            sleep(std::mem::replace(&mut pause, EXPIRY_CHECK_INTERVAL)).await;
            let status = match self.node.status().await {
                Ok(status) => status,
                Err(RequestError::Stopped) => return,
                Err(_) => continue,
            };
            if votes.is_none() && status.leader.is_some() {
                votes = self.read_without_waiting(|store| store.votes.clone()).await.ok();
                self.has_caught_up.store(votes.is_some(), Ordering::Relaxed);
            }
            if let Some(votes) = &votes {
                self.vote(votes, &status).await;
            }
            if status.role != raft::Role::Leader {
                continue;
            }
            let id = status.id.0;
            let (wanted, _) = cluster_quota::decisive(&self.node, settings.quota());
            // Nodes that announce their quota came with command version 4.
            let next_bytes = if led_term != Some(status.term) && self.node.cluster_version() < 4 {
                cluster_quota::first_bytes_in_upgrade
            } else {
                cluster_quota::next_bytes
            };
            let read = self.node.read(move |store| {
                let quota = next_bytes(wanted, store.quota(), store.bytes());
                let new_quota = (quota != store.quota()).then_some(quota);
                (store.next_deletion(), store.checkpoint(id), new_quota)
            });
            let Ok((due, checkpoint, new_quota)) = read.await else {
                continue;
            };
            led_term = Some(status.term);
            let now_ms = self.node.clock().now_ms();
            if due.is_some_and(|due| due <= now_ms) && self.node.submit(&Request::Tick.encode()).await.is_ok()
            {
                // One entry deletes a limited number of keys.
                if self.node.read(KeyValue::has_expired_keys).await == Ok(true) {
                    pause = BACKOFF;
                }
            }
            if let Some(quota) = new_quota.filter(|_| self.node.cluster_version() >= 2) {
                let bytes = quota.to_string();
                let _ = self
                    .node
                    .submit(&Request::Run(vec![SET_QUOTA, bytes.as_bytes()]).encode())
                    .await;
            }
            if let Some(checkpoint) = checkpoint.filter(|_| compared.elapsed() >= settings.compare_every) {
                compared = Instant::now();
                let _ = self.node.submit(&Request::Compare(checkpoint).encode()).await;
            }
        }
    }
}
