//! Decides whether a client has given up its writes.
//!
//! Such a client repeats them at another node and carries on, so running them later would undo newer writes. But a
//! closed connection alone proves nothing: `printf … | nc` closes it right after sending. So a client counts as gone
//! only if it has closed the connection after a delay.

use crate::mutex::lock;
use crate::server::outages::Outages;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

/// A healthy node can take this long for one request, for example for a long script or a turn.
const HEALTHY_WAIT_MAX: Duration = Duration::from_secs(1);
/// How long a delay also counts for the commands behind it in a pipeline that keeps moving.
const DELAY_COUNTS_FOR: Duration = Duration::from_secs(1);

pub(super) struct Presence {
    outages: Arc<Outages>,
    is_closed: Box<dyn Fn() -> bool + Send + Sync>,
    state: Mutex<State>,
}

struct State {
    /// When the client's present request began to wait.
    waits_since: Instant,
    /// When a delay was last noticed.
    delayed: Option<Instant>,
    has_left: bool,
}

impl Presence {
    pub(super) fn new(outages: Arc<Outages>, is_closed: impl Fn() -> bool + Send + Sync + 'static) -> Self {
        Self {
            outages,
            is_closed: Box::new(is_closed),
            state: Mutex::new(State {
                waits_since: Instant::now(),
                delayed: None,
                has_left: false,
            }),
        }
    }

    /// Call it when the connection turns to its input. The time before that is not the node's fault.
    pub(super) fn begin_batch(&self) {
        let (mut state, now) = (lock(&self.state), Instant::now());
        state.waits_since = now;
        self.notice_delay(&mut state, now);
    }

    /// Call it when a request has its answer. If it was delayed, so are the commands behind it.
    pub(super) fn end_request(&self) {
        let (mut state, now) = (lock(&self.state), Instant::now());
        self.notice_delay(&mut state, now);
        state.waits_since = now;
    }

    /// Forgets a delay if `is_drained` says that no command is left from that time.
    pub(super) fn forget_delay_if(&self, is_drained: impl FnOnce() -> bool) {
        lock(&self.state).delayed.take_if(|_| is_drained());
    }

    /// Returns whether the client's writes must be dropped. Once they must, that holds for all later ones.
    pub(super) fn has_left(&self) -> bool {
        let (mut state, now) = (lock(&self.state), Instant::now());
        self.notice_delay(&mut state, now);
        (state.delayed).take_if(|delayed| now.duration_since(*delayed) > DELAY_COUNTS_FOR);
        state.has_left = state.has_left || state.delayed.is_some() && (self.is_closed)();
        state.has_left
    }

    fn notice_delay(&self, state: &mut State, now: Instant) {
        let waited = now.duration_since(state.waits_since);
        if waited > HEALTHY_WAIT_MAX && waited > self.outages.election_timeout()
            || self.outages.has_any_between(state.waits_since, now)
        {
            state.delayed = Some(now);
        }
    }
}
