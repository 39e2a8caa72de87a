//! Local clock of a node, which can run fast or slow compared to simulated time. All arithmetic uses
//! integers.

use crate::settings::ClockSettings;
use raft::{Instant, Micros};

/// Rate of an accurate clock, in millionths.
const ACCURATE_RATE: u64 = 1_000_000;

/// Maps simulated time to a node's local time. The node's Raft core knows only local time, so its deadlines
/// are local times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NodeClock {
    /// Simulated time of the last change to this clock, in microseconds.
    since: u64,
    /// Local time at the last change, in microseconds.
    local_at_change: u64,
    /// Rate in millionths of an accurate clock's rate. Never zero.
    rate: u64,
}

impl NodeClock {
    /// An accurate clock. Its local time equals the simulated time.
    pub(crate) const TRUE: Self = Self {
        since: 0,
        local_at_change: 0,
        rate: ACCURATE_RATE,
    };

    /// Clock that shows `local` at the simulated time `now`, and runs at the accurate rate from then on.
    pub(crate) const fn starting_at(local: Instant, now: Instant) -> Self {
        Self {
            since: now.0,
            local_at_change: local.0,
            rate: ACCURATE_RATE,
        }
    }

    /// Converts simulated time to local time.
    pub(crate) fn local(self, at: Instant) -> Instant {
        let since = at.0.saturating_sub(self.since);
        let run = if self.rate == ACCURATE_RATE {
            since
        } else {
            let run = u128::from(since) * u128::from(self.rate) / u128::from(ACCURATE_RATE);
            u64::try_from(run).unwrap_or(u64::MAX)
        };
        Instant(self.local_at_change.saturating_add(run))
    }

    /// Earliest simulated time at which the local time is at least `local`, if the clock rate does not
    /// change.
    pub(crate) fn global(self, local: Instant) -> Instant {
        let run = local.0.saturating_sub(self.local_at_change);
        let since = if self.rate == ACCURATE_RATE {
            run
        } else {
            let since = (u128::from(run) * u128::from(ACCURATE_RATE)).div_ceil(u128::from(self.rate.max(1)));
            u64::try_from(since).unwrap_or(u64::MAX)
        };
        Instant(self.since.saturating_add(since))
    }

    /// Simulated time at which this clock showed `local`, or will show it. Assumes that the clock always runs
    /// at its current rate and never jumps.
    pub(crate) fn time_of(self, local: Instant) -> Instant {
        let Some(ago) = self.local_at_change.checked_sub(local.0) else {
            return self.global(local);
        };
        let ago = u128::from(ago) * u128::from(ACCURATE_RATE) / u128::from(self.rate.max(1));
        Instant(self.since.saturating_sub(u64::try_from(ago).unwrap_or(u64::MAX)))
    }

    /// Changes the rate from `now` on, without a jump in local time.
    pub(crate) fn set(self, now: Instant, settings: ClockSettings) -> Self {
        Self {
            since: now.0,
            local_at_change: self.local(now).0,
            rate: u64::from(settings.per_million),
        }
    }

    /// Lets the local time jump forward by `by` at the simulated time `now`.
    pub(crate) fn jump(self, now: Instant, by: Micros) -> Self {
        Self {
            since: now.0,
            local_at_change: self.local(now).0.saturating_add(by.0),
            ..self
        }
    }

    /// Current rate.
    pub(crate) fn settings(self) -> ClockSettings {
        ClockSettings {
            per_million: u32::try_from(self.rate).unwrap_or(u32::MAX),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        /// A node ignores a timeout before its local deadline, so the simulated timer must not expire early.
        #[test]
        fn timer_expires_when_the_local_clock_reaches_the_deadline(
            since in 0..1_000_000_000_u64, rate in 500_000..2_000_000_u32, wait in 1..10_000_000_000_u64
        ) {
            let clock = NodeClock::TRUE.set(Instant(since), ClockSettings { per_million: rate });
            let local = Instant(since + wait);
            let ring = clock.global(local);
            prop_assert!(clock.local(ring) >= local);
            prop_assert!(clock.local(Instant(ring.0 - 1)) < local);
        }

        #[test]
        fn clock_stays_monotonic_when_its_rate_changes(
            rates in prop::collection::vec((0..100_000_u64, 500_000..2_000_000_u32), 1..10)
        ) {
            let (mut clock, mut now) = (NodeClock::TRUE, Instant(0));
            for (wait, per_million) in rates {
                let before = clock.local(now);
                clock = clock.set(now, ClockSettings { per_million });
                prop_assert_eq!(clock.local(now), before);
                now = Instant(now.0 + wait);
                prop_assert!(clock.local(now) >= before);
            }
        }
    }

    #[test]
    fn accurate_clock_shows_simulated_time() {
        assert_eq!(NodeClock::TRUE.local(Instant(77)), Instant(77));
        assert_eq!(NodeClock::TRUE.global(Instant(77)), Instant(77));
    }

    #[test]
    fn deadline_skipped_by_a_clock_jump_expires_at_once() {
        let clock = NodeClock::TRUE.jump(Instant(100), Micros(50));
        assert_eq!(clock.local(Instant(101)), Instant(151));
        assert_eq!(clock.global(Instant(120)), Instant(100));
        assert_eq!(clock.global(Instant(160)), Instant(110));
    }

    #[test]
    fn fast_clock_gains_time_and_slow_clock_loses_time() {
        let at = |per_million| NodeClock::TRUE.set(Instant(100), ClockSettings { per_million });
        assert_eq!(at(1_500_000).local(Instant(300)), Instant(400));
        assert_eq!(at(500_000).local(Instant(300)), Instant(200));
    }
}
