//! Notes when this node could not serve its clients: it was frozen, or had lost its leader.

use crate::mutex::lock;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::{Instant, sleep};

const TICK_INTERVAL: Duration = Duration::from_millis(25);
/// A shorter gap between two ticks is no freeze, whatever the election timeout.
const FREEZE_MIN: Duration = Duration::from_millis(100);
/// After a freeze, the connections need some turns of the runtime to read what has arrived meanwhile.
const WAKING_TICKS: u8 = 4;

#[derive(Default)]
pub(super) struct Outages(Mutex<State>);

#[derive(Default)]
struct State {
    last_tick: Option<Instant>,
    election_timeout: Duration,
    waking_ticks_left: u8,
    /// The last moment of the latest outage.
    latest: Option<Instant>,
}

impl State {
    fn is_tick_overdue(&self, now: Instant) -> bool {
        let limit = self.election_timeout.max(FREEZE_MIN);
        self.last_tick
            .is_some_and(|tick| now.duration_since(tick) > limit)
    }

    fn is_waking(&self, now: Instant) -> bool {
        self.waking_ticks_left > 0 || self.is_tick_overdue(now)
    }
}

impl Outages {
    /// Runs for ever. A frozen process cannot tell when its input arrived, only that these ticks were missing.
    pub(super) async fn watch_for_freezes(&self, election_timeout: impl Fn() -> Duration) {
        loop {
            self.tick(election_timeout());
            sleep(TICK_INTERVAL).await;
        }
    }

    fn tick(&self, election_timeout: Duration) {
        let (mut state, now) = (lock(&self.0), Instant::now());
        if state.is_waking(now) {
            state.latest = Some(now);
            state.waking_ticks_left = if state.is_tick_overdue(now) {
                WAKING_TICKS
            } else {
                state.waking_ticks_left.saturating_sub(1)
            };
        }
        (state.last_tick, state.election_timeout) = (Some(now), election_timeout);
    }

    pub(super) fn note_lost_leader(&self) {
        lock(&self.0).latest = Some(Instant::now());
    }

    pub(super) fn election_timeout(&self) -> Duration {
        lock(&self.0).election_timeout
    }

    /// Returns whether the node was frozen until a moment ago, so that input which it reads now can be old.
    pub(super) fn is_waking(&self) -> bool {
        lock(&self.0).is_waking(Instant::now())
    }

    /// Gives the connections more time to read their old input.
    pub(super) fn keep_waking(&self) {
        lock(&self.0).waking_ticks_left = WAKING_TICKS;
    }

    pub(super) fn has_any_between(&self, start: Instant, now: Instant) -> bool {
        let state = lock(&self.0);
        state.is_waking(now) || state.latest.is_some_and(|latest| latest >= start)
    }

    /// After a freeze, waits until the runtime knows which sockets were closed. Until then they seem open and empty.
    pub(super) async fn wait_for_sockets(&self) {
        if self.is_waking() {
            // The runtime polls the sockets before it fires a timer, but SIGCONT interrupts the first poll.
            for _ in 0..2 {
                sleep(Duration::from_millis(1)).await;
            }
        }
    }
}
