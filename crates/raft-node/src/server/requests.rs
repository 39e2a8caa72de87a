//! Requests to the store. They are retried if that is safe.

use crate::kv::{KeyValue, Reply, Request};
use crate::{Node, RequestError};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The pause before the first retry. Each further pause is twice as long as the previous one, up to
/// `PAUSE_MAX`.
const PAUSE: Duration = Duration::from_millis(5);
const PAUSE_MAX: Duration = Duration::from_millis(80);
/// Time to wait for an answer before a request is sent again, if running it twice does no harm. It doubles
/// each time that it passes without an answer.
const PATIENCE: Duration = Duration::from_millis(500);
/// Interval between two checks for expired keys.
const EXPIRE: Duration = Duration::from_millis(100);

/// Time limit for a readiness check. Kubernetes waits for one second.
const READY: Duration = Duration::from_millis(800);

#[derive(Clone)]
pub(super) struct Requests {
    node: Node<KeyValue>,
    limit: Duration,
}

impl Requests {
    pub(super) const fn new(node: Node<KeyValue>, limit: Duration) -> Self {
        Self { node, limit }
    }

    pub(super) const fn node(&self) -> &Node<KeyValue> {
        &self.node
    }

    /// Submits a request, and retries it after an error if that is safe: if the request certainly had no
    /// effect, for example during an election, or if it has an id, which prevents it from running twice.
    pub(super) async fn submit(&self, request: &Request<'_>) -> Result<Reply, RequestError> {
        let (bytes, has_id) = (request.encode(), matches!(request, Request::Once { .. }));
        let answer = self.repeat(has_id, || self.node.submit(&bytes).into_future());
        Ok(Reply::decode(&answer.await?))
    }

    /// Submits an encoded request without an id.
    pub(super) async fn submit_bytes(&self, bytes: &[u8]) -> Result<Vec<u8>, RequestError> {
        self.repeat(false, || self.node.submit(bytes).into_future()).await
    }

    pub(super) async fn read<T: Send + 'static>(
        &self,
        read: impl Fn(&KeyValue) -> T + Clone + Send + 'static,
    ) -> Result<T, RequestError> {
        let answer = self
            .repeat(true, || self.node.read(read.clone()).into_future())
            .await;
        // `Unknown` means that a change may have been applied. A read changes nothing, so return `NoLeader`
        // instead.
        answer.map_err(|error| match error {
            RequestError::Unknown => RequestError::NoLeader,
            error => error,
        })
    }

    /// Checks that the store can be read at once.
    pub(super) async fn is_ready(&self) -> Result<(), RequestError> {
        let read = timeout(READY, self.node.read(|_| ()).into_future());
        match read.await {
            Ok(Err(RequestError::NoLeader)) if !self.is_member().await => Err(RequestError::NotAMember),
            Ok(answer) => answer,
            Err(_) => Err(RequestError::NoLeader),
        }
    }

    /// Sends a request, and retries it after an error if that is safe and the time limit has not passed.
    /// `is_harmless` means that running it several times does no harm.
    async fn repeat<T, F>(&self, is_harmless: bool, ask: impl Fn() -> F) -> Result<T, RequestError>
    where
        F: Future<Output = Result<T, RequestError>>,
    {
        let started = Instant::now();
        let time_left = || self.limit.saturating_sub(started.elapsed());
        let (mut pause, mut patience) = (PAUSE, if is_harmless { PATIENCE } else { self.limit });
        let mut may_have_run = false;
        loop {
            // Limit the wait, because the leader may have crashed before it answered.
            let answer = timeout(patience.min(time_left()), ask()).await;
            let answer = answer.unwrap_or_else(|_| {
                patience = patience.saturating_mul(2);
                Err(RequestError::Unknown)
            });
            let mut error = match answer {
                Err(error) if error.is_safe_to_repeat() || error == RequestError::Unknown => error,
                answer => return answer,
            };
            may_have_run |= error == RequestError::Unknown;
            if error == RequestError::NoLeader && !self.is_member().await {
                error = RequestError::NotAMember;
            }
            // Do not retry if an operator has paused or removed this node: the client should ask another
            // node.
            let ends = matches!(error, RequestError::Paused | RequestError::NotAMember);
            let retries = !ends && (is_harmless || !may_have_run);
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
            pause = pause.saturating_mul(2).min(PAUSE_MAX);
        }
    }

    pub(super) async fn knows_leader(&self) -> bool {
        self.node
            .status()
            .await
            .is_ok_and(|status| status.leader.is_some())
    }

    /// Returns whether this node is a member of the cluster in the latest configuration that it knows.
    async fn is_member(&self) -> bool {
        let status = self.node.status().await;
        status.is_ok_and(|status| status.configuration.members().contains(&status.id))
    }

    /// Runs periodic tasks while this node is the leader. Submits a [`Request::Tick`] when a key expires,
    /// because expired keys are deleted only when a log entry is applied. Also makes the nodes compare their
    /// data every `compare_every`.
    pub(super) async fn maintain(self, compare_every: Duration) {
        let mut compared = Instant::now();
        loop {
            sleep(EXPIRE).await;
            let status = match self.node.status().await {
                Ok(status) => status,
                Err(RequestError::Stopped) => return,
                Err(_) => continue,
            };
            if status.role != raft::Role::Leader {
                continue;
            }
            let id = status.id.0;
            let read = self
                .node
                .read(move |store| (store.next_expiry(), store.checkpoint(id)));
            let Ok((due, checkpoint)) = read.await else {
                continue;
            };
            if due.is_some_and(|due| due <= self.node.clock().now_ms()) {
                let _ = self.node.submit(&Request::Tick.encode()).await;
            }
            if let Some(checkpoint) = checkpoint.filter(|_| compared.elapsed() >= compare_every) {
                compared = Instant::now();
                let _ = self.node.submit(&Request::Compare(checkpoint).encode()).await;
            }
        }
    }
}
