//! Rejects the rest of a pipeline after a command has timed out, or its outcome is unknown.
//!
//! Commands run in order, so none may run behind a write that could be missing. And if each one could wait for a leader
//! for five seconds, a pipeline of 1,000 commands would get its errors after 83 minutes.

use crate::RequestError;
use crate::server::presence::Presence;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use tokio::time::Instant;

pub(super) struct Pipeline {
    limit: Duration,
    presence: Arc<Presence>,
    /// The error for the remaining commands.
    rejection: Option<RequestError>,
}

impl Pipeline {
    pub(super) const fn new(limit: Duration, presence: Arc<Presence>) -> Self {
        Self {
            limit,
            presence,
            rejection: None,
        }
    }

    /// Returns whether commands are rejected, and not because the node is stopping.
    pub(super) const fn has_failed(&self) -> bool {
        !matches!(self.rejection, None | Some(RequestError::Stopping))
    }

    pub(super) const fn has_met_stop(&self) -> bool {
        matches!(self.rejection, Some(RequestError::Stopping))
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
        let answer = request.await;
        self.presence.end_request();
        let has_timed_out = started.elapsed() >= self.limit;
        // A rejected command certainly has no effect, even if the outcome of this one is unknown.
        self.rejection = match &answer {
            Err(RequestError::Stopping | RequestError::Stopped) => Some(RequestError::Stopping),
            Err(error) if has_timed_out && error.is_safe_to_repeat() => Some(error.clone()),
            Err(_) if has_timed_out => Some(RequestError::NoLeader),
            Err(RequestError::Unknown) => Some(RequestError::NotApplied),
            _ => None,
        };
        answer
    }

    pub(super) fn resume(&mut self) {
        self.rejection = None;
    }
}

/// Returns the result of a future that is ready.
pub(super) fn now_or_never<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    }
}
