//! Brings waiting jobs to their commit: a turn if they need one, a view, an attempt, and again after a conflict.
//!
//! A node has one queue for short jobs, and some for those of them that need a turn, so that the others do not wait for
//! it. Each long job has a queue of its own.

use crate::RequestError;
use crate::kv::{KeyValue, Reply, Request, View};
use crate::server::presence::Presence;
use crate::server::redis::scripts::batch::{Attempt, Batch, Changes, Jobs, Outcome, StopReason};
use crate::server::redis::scripts::budget::{LONG_LIMITS, SHORT_LIMITS, Timer};
use crate::server::redis::scripts::contended::Contended;
use crate::server::redis::scripts::job::JobResult;
use crate::server::redis::scripts::threads::{TURN_TIMEOUT_ERROR, Threads};
use crate::server::requests::Requests;
use crate::server::turns::{Keys, TurnId};
use std::collections::VecDeque;
use std::mem::take;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::{OwnedSemaphorePermit, oneshot};
use tokio::time::{Instant, sleep, timeout};

/// So soon after a commit, the node's own store is most likely current. A transaction checks that anyway.
const RECENT_COMMIT_AGE: Duration = Duration::from_millis(50);
/// A job that runs for longer lets the writes that are under way go first when its turn begins.
const COSTLY_JOB_TIME: Duration = Duration::from_millis(20);
const RETRY_DELAY: Duration = Duration::from_millis(5);
const KEYS_MAX: usize = 4_096;

/// The results of a client's first jobs. None at all if the first needs the long budget. An error is for all its jobs.
pub(super) type Answer = Result<Vec<JobResult>, Failed>;

pub(in crate::server::redis) struct Failed {
    pub(in crate::server::redis) error: RequestError,
    /// The number of first jobs that may be in the log. The others certainly have no effect.
    pub(in crate::server::redis) submitted: usize,
}

/// A connection that waits for its jobs.
pub(super) struct Client {
    jobs: Jobs,
    presence: Arc<Presence>,
    arrived: Instant,
    /// The keys for its turn.
    keys: Keys,
    /// A copy, by which [`Contended`] knows that the client is still there.
    shared_keys: Option<Arc<Keys>>,
    answer: oneshot::Sender<Answer>,
}

impl Client {
    pub(super) fn new(jobs: Jobs, presence: Arc<Presence>) -> (Self, oneshot::Receiver<Answer>) {
        let (answer, receiver) = oneshot::channel();
        let client = Self {
            jobs,
            presence,
            arrived: Instant::now(),
            keys: Keys::default(),
            shared_keys: None,
            answer,
        };
        (client, receiver)
    }

    pub(super) fn share_keys(&mut self) -> Arc<Keys> {
        self.shared_keys.insert(Arc::new(self.keys.clone())).clone()
    }

    fn answer(self, answer: Answer) {
        let _ = self.answer.send(answer);
    }

    fn fail(self, error: RequestError, submitted: usize) {
        self.answer(Err(Failed { error, submitted }));
    }

    fn add_keys(&mut self, outcome: &Outcome) {
        let declared = self.jobs.iter().flat_map(|job| job.keys());
        (outcome.keys.iter().map(|key| &**key).chain(declared)).for_each(|key| self.keys.add(key));
    }
}

/// A turn that was asked for. Dropping it ends it, unless a transaction has.
struct Turn {
    id: TurnId,
    keys: Keys,
    requests: Requests,
    has_ended: bool,
    _permit: Option<OwnedSemaphorePermit>,
}

impl Turn {
    /// Returns whether one of the turn's own keys has made a transaction fail. The cause is then a write that was under
    /// way when the turn began.
    async fn has_conflict(&self, changes: Changes) -> bool {
        let Changes::Transaction { bytes, .. } = changes else {
            return false;
        };
        let keys = self.keys.clone();
        let read = self.requests.node().read_local(move |store| {
            let Some(Request::Transaction { watched, .. }) = Request::decode(&bytes) else {
                return false;
            };
            watched
                .iter()
                .any(|watched| keys.contains(watched.key) && !store.is_unchanged(watched))
        });
        read.await.is_ok_and(|read| read.value)
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        if !self.has_ended {
            let end = self.id.end();
            let request = Request::Run(end.iter().map(Vec::as_slice).collect());
            drop(self.requests.node().submit(&request.encode()));
        }
    }
}

pub(super) enum Kind {
    /// Passes the clients that need a turn to these queues.
    Short(Contended),
    Contended,
    Long {
        needs_turn: bool,
    },
}

/// What the next attempt is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NextAttempt {
    /// Clients that have arrived meanwhile join the attempt.
    FirstAttempt,
    /// The attempt is repeated without them, so that they cannot make it fail again and again.
    Retry,
    /// The jobs need the leader's time, or have seen a key that the log has yet to expire.
    AfterTick,
}

/// Where a view's time comes from. A follower's clock is never used: it is a little behind, which would shorten lifetimes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ViewTime {
    /// This node is the leader, and its timeline has begun.
    Clock,
    /// The leader has given it to an entry that was submitted after the jobs had arrived.
    Tick,
    /// The view has the time of the last entry, which can be of any age.
    Unknown,
}

pub(super) struct Queue {
    kind: Kind,
    requests: Requests,
    threads: Arc<Threads>,
    arriving: Option<UnboundedReceiver<Client>>,
    clients: VecDeque<Client>,
    next: NextAttempt,
    turn: Option<Turn>,
    committed: Option<Instant>,
    is_costly: bool,
    /// The last attempt has used the time, so the next one probably does.
    uses_time: bool,
    /// The more keys a transaction has, the likelier one of them expires before its commit.
    keys_max: usize,
}

impl Queue {
    pub(super) const fn new(kind: Kind, requests: Requests, threads: Arc<Threads>) -> Self {
        Self {
            kind,
            requests,
            threads,
            arriving: None,
            clients: VecDeque::new(),
            next: NextAttempt::FirstAttempt,
            turn: None,
            committed: None,
            is_costly: false,
            uses_time: false,
            keys_max: KEYS_MAX,
        }
    }

    /// Serves clients until no more can arrive.
    pub(super) async fn serve(mut self, arriving: UnboundedReceiver<Client>) {
        self.arriving = Some(arriving);
        while let Some(arriving) = &mut self.arriving
            && let Some(client) = arriving.recv().await
        {
            self.serve_from(client).await;
        }
    }

    /// Serves a client, and those that arrive meanwhile.
    pub(super) async fn serve_from(&mut self, client: Client) {
        self.clients.push_back(client);
        while let Some(first) = self.clients.iter().map(|client| client.arrived).min() {
            let error = self.attempt(first).await.err();
            for client in take(&mut self.clients) {
                match &error {
                    Some(Stop::Failed(error)) => client.fail(error.clone(), 0),
                    _ if client.arrived.elapsed() < self.requests.limit() => self.clients.push_back(client),
                    Some(Stop::NoLeader) => client.fail(RequestError::NoLeader, 0),
                    None => client.fail(TURN_TIMEOUT_ERROR, 0),
                }
            }
        }
        (self.next, self.turn) = (NextAttempt::FirstAttempt, None);
    }

    fn admit(&mut self) {
        if let (Some(arriving), NextAttempt::FirstAttempt) = (&mut self.arriving, self.next) {
            self.clients
                .extend(std::iter::from_fn(|| arriving.try_recv().ok()));
        }
    }

    const fn is_long(&self) -> bool {
        matches!(self.kind, Kind::Long { .. })
    }

    /// Answers some of the clients, or prepares the next attempt. The first has been waiting since `started`.
    async fn attempt(&mut self, started: Instant) -> Result<(), Stop> {
        // Under overload some client's time is always nearly over. That must not cut every attempt short.
        let limit = self.requests.limit();
        let time_left = || limit.saturating_sub(started.elapsed()).max(limit / 8);
        self.admit();
        if let Kind::Contended | Kind::Long { needs_turn: true } = self.kind {
            let Ok(turn) = timeout(time_left(), self.wait_for_turn()).await else {
                return self
                    .requests
                    .knows_leader()
                    .await
                    .then_some(())
                    .ok_or(Stop::NoLeader);
            };
            turn?;
            self.admit();
        }
        self.requests.wait_for_clocks().await;
        let thread = self.threads.reserve(self.is_long(), limit / 2).await?;
        let timer = Timer::default();
        let keeps_time = self.requests.is_leader() && self.requests.node().clock().own_ms().is_some();
        let time = match (self.next, keeps_time, take(&mut self.uses_time)) {
            (NextAttempt::AfterTick, ..) | (_, false, true) => ViewTime::Tick,
            (_, true, _) => ViewTime::Clock,
            (_, false, false) => ViewTime::Unknown,
        };
        let is_local =
            time != ViewTime::Tick && self.committed.is_some_and(|at| at.elapsed() < RECENT_COMMIT_AGE);
        let view = timeout(time_left(), self.view(time, is_local, &timer)).await;
        let Some(view) = view.map_err(|_| Stop::NoLeader)?? else {
            return Ok(());
        };
        let batch = Batch {
            clients: self.clients.iter().map(|client| client.jobs.clone()).collect(),
            limits: if self.is_long() { LONG_LIMITS } else { SHORT_LIMITS },
            is_late: timer.is_late.clone(),
            date_offset_ms: self.requests.node().clock().date_offset_ms(),
            turn: self.turn.as_ref().map(|turn| turn.id),
            reserved: (self.requests.turns()).reserved(self.turn.as_ref().map(|turn| &turn.keys)),
            keys_max: self.keys_max,
        };
        let started = Instant::now();
        let attempt = thread.run(batch, view, timer).await?;
        self.is_costly = self.is_long() && started.elapsed() > COSTLY_JOB_TIME;
        self.uses_time = attempt.uses_time;
        self.finish(attempt, time, is_local).await;
        Ok(())
    }

    async fn wait_for_turn(&mut self) -> Result<(), RequestError> {
        let (requests, started) = (&self.requests, Instant::now());
        if let Some(turn) = self.turn.as_ref().filter(|turn| requests.turns().has(turn.id)) {
            requests.turns().wait_for_begin(turn.id).await;
            return Ok(());
        }
        self.turn = None;
        let mut keys = Keys::default();
        self.clients.iter().for_each(|client| keys.add_all(&client.keys));
        let id = requests.turns().new_id(requests.node().id().0);
        let request = id.request(&keys);
        self.turn = Some(Turn {
            id,
            keys,
            _permit: self.threads.acquire_turn_permit(self.is_long()).await,
            requests: requests.clone(),
            has_ended: false,
        });
        requests.submit_idempotent(&request, started).await?;
        requests.turns().wait_for_begin(id).await;
        if self.is_costly {
            requests.tick(Instant::now()).await?;
        }
        Ok(())
    }

    /// Returns `None` if another leader has taken over the time.
    async fn view(
        &self,
        time: ViewTime,
        is_local: bool,
        timer: &Timer,
    ) -> Result<Option<View>, RequestError> {
        let (clock, is_late) = (self.requests.node().clock().clone(), timer.is_late.clone());
        let uses_clock = time == ViewTime::Clock;
        if time == ViewTime::Tick {
            self.requests.tick(Instant::now()).await?;
        }
        // After a tick the jobs see its time. By the clock, further keys could be overdue each time.
        let view =
            move |store: &KeyValue| Some(store.view(if uses_clock { clock.own_ms()? } else { 0 }, &is_late));
        // A node that has applied its own tick has everything that was committed before.
        if is_local || time == ViewTime::Tick {
            self.requests.check_data()?;
            if let Ok(local) = self.requests.node().read_local(view.clone()).await {
                return Ok(local.value);
            }
        }
        self.requests.read(view).await
    }

    /// Returns whether the results could be different with the leader's time.
    fn depends_on_time(&self, attempt: &Attempt) -> bool {
        let may_be_over = |first_ms| self.requests.has_passed(first_ms);
        attempt.uses_time || attempt.first_expiry_ms.is_some_and(may_be_over)
    }

    async fn finish(&mut self, mut attempt: Attempt, time: ViewTime, is_local: bool) {
        let needs_tick = attempt.is_overdue || time == ViewTime::Unknown && self.depends_on_time(&attempt);
        let ran = self.take_clients(take(&mut attempt.outcomes));
        (self.next, self.committed) = (
            NextAttempt::FirstAttempt,
            self.committed.filter(|_| ran.is_empty()),
        );
        let reply = match &attempt.changes {
            _ if ran.is_empty() => {
                self.turn = None;
                return;
            }
            _ if needs_tick => return self.retry(ran, NextAttempt::AfterTick),
            // No transaction checks that the view was current.
            Changes::None if is_local => return self.retry(ran, NextAttempt::Retry),
            _ if is_local && ran.iter().any(|(_, outcome)| outcome.exceeds_quota) => {
                return self.retry(ran, NextAttempt::Retry);
            }
            Changes::None => Ok(Reply::List(Vec::new())),
            Changes::Refused(reply) => Ok(reply.clone()),
            Changes::Transaction {
                bytes,
                needs_version_3,
            } => self.commit(bytes, *needs_version_3, &ran).await,
        };
        match reply {
            Ok(Reply::Nothing) => return self.resolve_conflict(ran, attempt).await,
            Ok(Reply::List(_)) => {
                self.keys_max = KEYS_MAX.min(self.keys_max + self.keys_max / 4 + 1);
                (ran.into_iter()).for_each(|(client, outcome)| client.answer(Ok(outcome.done)));
            }
            // The error may be the fault of only one job, so each runs again alone.
            Ok(error) => ran.into_iter().for_each(|(client, _)| {
                client.answer(Ok(Vec::from_iter(
                    self.is_long().then(|| JobResult::Refused(error.clone())),
                )));
            }),
            // The transaction has the changes of all these clients, so the others run again.
            Err(error @ RequestError::Abandoned) => {
                let (gone, again): (Vec<_>, Vec<_>) = ran
                    .into_iter()
                    .partition(|(client, outcome)| outcome.has_changes && client.presence.has_left());
                (gone.into_iter()).for_each(|(client, _)| client.fail(error.clone(), 0));
                self.retry(again, NextAttempt::Retry);
            }
            Err(error) => {
                let is_transient = error.is_safe_to_repeat()
                    && error != RequestError::Stopping
                    && self.requests.check_writable().is_ok();
                let (again, failed): (Vec<_>, Vec<_>) =
                    (ran.into_iter()).partition(|(_, outcome)| is_transient || !outcome.has_changes);
                failed
                    .into_iter()
                    .for_each(|(client, outcome)| client.fail(error.clone(), outcome.done.len()));
                self.retry(again, NextAttempt::FirstAttempt);
                sleep(RETRY_DELAY).await;
            }
        }
        self.turn = None;
    }

    /// Removes the clients whose jobs have run, and those that go elsewhere. Returns the former.
    fn take_clients(&mut self, outcomes: Vec<Outcome>) -> Vec<(Client, Outcome)> {
        let (mut ran, mut clients) = (Vec::new(), take(&mut self.clients).into_iter());
        for (outcome, mut client) in outcomes.into_iter().zip(&mut clients) {
            match outcome.stop_reason {
                _ if !outcome.done.is_empty() => ran.push((client, outcome)),
                Some(StopReason::NeedsLongBudget) => client.answer(Ok(Vec::new())),
                Some(StopReason::NeedsTurn) => {
                    client.add_keys(&outcome);
                    let staying = self.queue_for_turn(client);
                    self.clients.extend(staying);
                }
                Some(StopReason::BatchIsFull) | None => self.clients.push_back(client),
            }
        }
        self.clients.extend(clients);
        ran
    }

    /// Returns the client if it stays in this queue.
    fn queue_for_turn(&mut self, client: Client) -> Option<Client> {
        match &mut self.kind {
            Kind::Short(contended) => {
                contended.send(client);
                return None;
            }
            Kind::Contended => {}
            Kind::Long { needs_turn } => *needs_turn = true,
        }
        Some(client)
    }

    async fn commit(
        &mut self,
        transaction: &[u8],
        needs_version_3: bool,
        ran: &[(Client, Outcome)],
    ) -> Result<Reply, RequestError> {
        if needs_version_3 && self.requests.node().cluster_version() < 3 {
            let text =
                "ERR a script can write after KEYS, SCAN, DBSIZE or FLUSHDB only when all nodes are updated";
            return Ok(Reply::Error(text.to_owned()));
        }
        // Scripts that only read are answered in any case.
        let writers = ran.iter().filter(|(_, outcome)| outcome.has_changes);
        let writers: Vec<_> = writers.map(|(client, _)| &*client.presence).collect();
        let reply = self.requests.submit_without_retry(transaction, &writers).await?;
        self.committed = Some(Instant::now());
        if let (Some(turn), Reply::List(_)) = (&mut self.turn, &reply) {
            turn.has_ended = true;
        }
        Ok(reply)
    }

    async fn resolve_conflict(&mut self, mut ran: Vec<(Client, Outcome)>, attempt: Attempt) {
        let has_expired = attempt
            .first_expiry_ms
            .is_some_and(|first_ms| self.requests.has_passed(first_ms));
        // Against expiry, a smaller transaction helps and a turn does not.
        if has_expired && (1..self.keys_max).contains(&(attempt.key_count / 2)) {
            self.keys_max = attempt.key_count / 2;
            return self.retry(ran, NextAttempt::Retry);
        }
        ran.iter_mut()
            .for_each(|(client, outcome)| client.add_keys(outcome));
        // A job that computes a key from a contended one has another key in each attempt. A new turn would not help it.
        if let Some(turn) = &self.turn
            && !ran.iter().all(|(client, _)| turn.keys.includes(&client.keys))
            && !turn.has_conflict(attempt.changes).await
        {
            self.turn = None;
        }
        let staying: Vec<_> = (ran.into_iter())
            .filter_map(|(client, outcome)| Some((self.queue_for_turn(client)?, outcome)))
            .collect();
        if !staying.is_empty() {
            self.retry(staying, NextAttempt::Retry);
        }
    }

    fn retry(&mut self, ran: Vec<(Client, Outcome)>, next: NextAttempt) {
        self.next = next;
        (ran.into_iter().rev()).for_each(|(client, _)| self.clients.push_front(client));
    }
}

/// Why an attempt has not taken place.
enum Stop {
    /// Clients with time left go on waiting.
    NoLeader,
    Failed(RequestError),
}

impl From<RequestError> for Stop {
    fn from(error: RequestError) -> Self {
        Self::Failed(error)
    }
}
