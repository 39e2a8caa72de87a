//! Notices when this process has not run for longer than an election timeout.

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
pub(super) struct Freezes(Mutex<State>);

#[derive(Default)]
struct State {
    last_tick: Option<Instant>,
    election_timeout: Duration,
    waking_ticks_left: u8,
    /// Clients from the time of the freeze may still wait to be accepted.
    has_backlog: bool,
    /// When the node was last waking.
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

impl Freezes {
    /// Runs for ever. A frozen process cannot tell when its input arrived, only that these ticks were missing.
    pub(super) async fn watch(&self, election_timeout: impl Fn() -> Duration) {
        loop {
            self.tick(election_timeout());
            sleep(TICK_INTERVAL).await;
        }
    }

    fn tick(&self, election_timeout: Duration) {
        let (mut state, now) = (lock(&self.0), Instant::now());
        if state.is_waking(now) {
            state.latest = Some(now);
        }
        state.waking_ticks_left = state.waking_ticks_left.saturating_sub(1);
        if state.is_tick_overdue(now) {
            (state.waking_ticks_left, state.has_backlog) = (WAKING_TICKS, true);
        }
        (state.last_tick, state.election_timeout) = (Some(now), election_timeout);
    }

    pub(super) fn election_timeout(&self) -> Duration {
        lock(&self.0).election_timeout
    }

    /// Returns whether the node was frozen until a moment ago, so that input which it reads now can be old.
    pub(super) fn is_waking(&self) -> bool {
        lock(&self.0).is_waking(Instant::now())
    }

    /// Keeps the node waking until its listener has no waiting client for the first time.
    pub(super) fn note_backlog(&self, has_waiting_client: bool) {
        let mut state = lock(&self.0);
        state.has_backlog &= has_waiting_client;
        if state.has_backlog {
            state.waking_ticks_left = WAKING_TICKS;
        }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn node_wakes_until_its_old_backlog_is_accepted_but_not_for_later_clients() {
        let (freezes, timeout) = (Freezes::default(), Duration::from_millis(150));
        freezes.tick(timeout);
        sleep(timeout).await;
        assert!(!freezes.is_waking());
        sleep(TICK_INTERVAL).await;
        assert!(freezes.is_waking());
        for expected in [true, false] {
            for _ in 0..2 * WAKING_TICKS {
                freezes.note_backlog(true);
                freezes.tick(timeout);
            }
            assert_eq!(freezes.is_waking(), expected);
            freezes.note_backlog(false);
        }
    }
}
