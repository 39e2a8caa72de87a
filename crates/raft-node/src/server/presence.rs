//! Decides whether a client has given up its writes.
//!
//! Such a client repeats them at another node and carries on, so running them later would undo newer writes. But a
//! closed connection alone proves nothing: `printf … | nc` closes it right after sending. So a client counts as gone
//! only if it has closed the connection after a delay.

use crate::Members;
use crate::engine::proposals::HEALTHY_WAIT_MAX;
use crate::mutex::lock;
use crate::server::freezes::Freezes;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

/// How long a delay also counts for the commands behind it in a pipeline that keeps moving.
const DELAY_COUNTS_FOR: Duration = Duration::from_secs(1);

/// What a look at a client's connection shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Input {
    Open,
    /// The client's system may hold more data, and the end of the connection behind it.
    Arriving,
    Closed,
}

pub(super) struct Presence {
    freezes: Arc<Freezes>,
    members: Members,
    look: Box<dyn Fn() -> Input + Send + Sync>,
    state: Mutex<State>,
}

struct State {
    /// When the client's present request began to wait.
    waits_since: Instant,
    /// [`Members::leadership`] at the last check.
    leadership: Option<u64>,
    /// When a delay was last noticed.
    delayed: Option<Instant>,
    has_left: bool,
}

impl Presence {
    pub(super) fn new(
        freezes: Arc<Freezes>,
        members: Members,
        look: impl Fn() -> Input + Send + Sync + 'static,
    ) -> Self {
        Self {
            state: Mutex::new(State {
                waits_since: Instant::now(),
                leadership: members.leadership(),
                delayed: None,
                has_left: false,
            }),
            freezes,
            members,
            look: Box::new(look),
        }
    }

    /// Call it when the connection turns to its input. What happened while it was idle has delayed nothing.
    pub(super) fn begin_batch(&self) {
        let (mut state, now) = (lock(&self.state), Instant::now());
        (state.waits_since, state.leadership) = (now, self.members.leadership());
        self.check(&mut state, now);
    }

    /// Call it when a request has its answer. If it was delayed, so are the commands behind it.
    pub(super) fn end_request(&self) {
        let (mut state, now) = (lock(&self.state), Instant::now());
        self.check(&mut state, now);
        state.waits_since = now;
    }

    /// Forgets a delay if `is_drained` says that no command is left from that time.
    pub(super) fn forget_delay_if(&self, is_drained: impl FnOnce() -> bool) {
        lock(&self.state).delayed.take_if(|_| is_drained());
    }

    /// Looks at the connection if there was a delay. [`Input::Closed`] means that the client has left.
    pub(super) fn check_now(&self) -> Input {
        self.check(&mut lock(&self.state), Instant::now())
    }

    /// Returns whether a check has found that the client has left. All its later writes must then be dropped, too.
    pub(super) fn has_left(&self) -> bool {
        lock(&self.state).has_left
    }

    fn check(&self, state: &mut State, now: Instant) -> Input {
        if state.has_left {
            return Input::Closed;
        }
        let waited = now.duration_since(state.waits_since);
        let leadership = std::mem::replace(&mut state.leadership, self.members.leadership());
        // Clients that follow Sentinel leave when the leader changes, however short their wait has been.
        let has_lost_leader = leadership.is_none() || leadership != state.leadership;
        if has_lost_leader
            || waited > HEALTHY_WAIT_MAX && waited > self.freezes.election_timeout()
            || self.freezes.has_any_between(state.waits_since, now)
        {
            state.delayed = Some(now);
        }
        (state.delayed).take_if(|delayed| now.duration_since(*delayed) > DELAY_COUNTS_FOR);
        let input = state.delayed.map_or(Input::Open, |_| (self.look)());
        state.has_left = input == Input::Closed;
        input
    }
}
