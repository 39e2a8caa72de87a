//! Limits how long a pipeline waits for its replies.
//!
//! After five silent seconds, redis-py repeats a whole pipeline and tells nobody. So a batch of commands ends when it has
//! taken [`BATCH_WAIT`], and its last request gets an error before the client would give up.
//!
//! The rest of a pipeline is rejected after a command has timed out, or its outcome is unknown. Commands run in order, so
//! none may run behind a write that could be missing. And if each one could wait for a leader, a pipeline of 1,000
//! commands would get its errors after an hour.

use crate::RequestError;
use crate::server::presence::Presence;
use crate::server::requests::read_only_error;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use tokio::time::{Instant, timeout};

/// Together with the default limit of a request, it must stay below five seconds.
const BATCH_WAIT: Duration = Duration::from_millis(500);

pub(super) struct Pipeline {
    limit: Duration,
    presence: Arc<Presence>,
    /// The error for the remaining commands.
    rejection: Option<RequestError>,
    /// The time that the requests of the present batch have taken.
    waited: Duration,
}

impl Pipeline {
    pub(super) const fn new(limit: Duration, presence: Arc<Presence>) -> Self {
        Self {
            limit,
            presence,
            rejection: None,
            waited: Duration::ZERO,
        }
    }

    pub(super) fn begin_batch(&mut self) {
        self.presence.begin_batch();
        self.waited = Duration::ZERO;
    }

    /// Returns whether the replies so far must be sent before the next request.
    pub(super) fn are_replies_due(&self) -> bool {
        self.waited >= BATCH_WAIT
    }

    pub(super) const fn is_rejecting(&self) -> bool {
        self.rejection.is_some()
    }

    /// Runs a request, unless the commands are being rejected. `request` must do nothing until it is polled.
    pub(super) async fn run<T>(
        &mut self,
        request: impl Future<Output = Result<T, RequestError>>,
    ) -> Result<T, RequestError> {
        if let Some(error) = &self.rejection {
            return Err(error.clone());
        }
        let started = Instant::now();
        // A request may wait for several things, each with a limit of its own.
        let time_left = self.limit.saturating_add(BATCH_WAIT).saturating_sub(self.waited);
        let answer = timeout(time_left, request).await;
        let answer = answer.unwrap_or(Err(RequestError::Unknown));
        self.waited = self.waited.saturating_add(started.elapsed());
        self.presence.end_request();
        let has_timed_out = started.elapsed() >= self.limit;
        // A rejected command certainly has no effect, even if the outcome of this one is unknown.
        self.rejection = match &answer {
            Err(RequestError::Stopping | RequestError::Stopped) => Some(RequestError::Stopping),
            Err(error @ (RequestError::Paused | RequestError::NotAMember)) => Some(error.clone()),
            Err(error) if has_timed_out && error.is_safe_to_repeat() => Some(error.clone()),
            Err(_) if has_timed_out => Some(RequestError::NoLeader),
            Err(RequestError::Unknown) => Some(RequestError::NotApplied),
            _ => None,
        };
        answer
    }

    /// Like [`Pipeline::run`], for a request that changes no data.
    pub(super) async fn read<T>(
        &mut self,
        request: impl Future<Output = Result<T, RequestError>>,
    ) -> Result<T, RequestError> {
        self.run(request).await.map_err(read_only_error)
    }

    /// Call it at the end of a pipeline. A node that is stopping takes no other.
    pub(super) fn resume(&mut self) {
        self.rejection.take_if(|error| *error != RequestError::Stopping);
    }
}

/// Returns the result of a future that is ready.
pub(super) fn now_or_never<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    }
}
