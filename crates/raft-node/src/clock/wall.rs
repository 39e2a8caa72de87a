//! What the voters' wall clocks prove about the true time, if a majority of all of them is right.

use crate::clock::Reading;
use crate::host::Host;
use std::time::{Duration, Instant};

/// Added to [`Offsets::max_ms`], so that the usual noise of the clocks needs no new entry.
const MARGIN_MS: i64 = 10;
/// [`MARGIN_MS`] covers a smaller step of a clock.
pub(super) const STEP_MIN: Duration = Duration::from_millis(5);
/// A smaller error of an offset is left alone. A date must be converted in the same way each time, so that a
/// repeated `ONCE` is the same request.
const ERROR_MS_MAX: i64 = 100;

/// Reads this machine's wall clock. Its monotonic clock is slewed alike, so only a step or a sleep parts the two.
pub(super) fn read(host: &dyn Host) -> Reading {
    // The thread can be preempted between two clocks, so the quickest attempt counts.
    let attempt = || {
        let (at, time) = (host.now(), host.since_1970());
        (host.now().duration_since(at), at, time)
    };
    let (_, at, time) = attempt().min(attempt()).min(attempt());
    Reading { time, at }
}

/// Returns whether the wall clock was set since a [`read`], or the machine has slept. `now` is from [`Host::now`].
pub(crate) fn has_stepped(host: &dyn Host, since: Reading, now: Instant) -> bool {
    let differs = |Reading { time, at }| time.abs_diff(since.time_at(at)) > STEP_MIN;
    let time = host.since_1970();
    differs(Reading { time, at: now }) && differs(read(host))
}

/// A clock showed between `low` and `high`. The difference is the delay of its hello.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Range {
    pub(crate) low: Duration,
    pub(crate) high: Duration,
}

/// The clocks of a quorum, or of more voters.
#[derive(Clone, Debug)]
pub(crate) struct WallClocks {
    /// A majority has reached `low`, and a majority has not passed `high`. Each includes a right clock.
    true_time: Range,
    /// What `true_time.high` would be if hellos had no delay.
    high_without_delay: Duration,
    at: Instant,
}

impl WallClocks {
    /// Returns `None` without clocks.
    pub(crate) fn new(clocks: &[Range], voters: usize, at: Instant) -> Option<Self> {
        // During a change of members, a quorum can be less than a majority of all voters.
        let rank = (voters / 2).min(clocks.len().checked_sub(1)?);
        let (mut lows, mut highs): (Vec<_>, Vec<_>) =
            clocks.iter().map(|clock| (clock.low, clock.high)).unzip();
        lows.sort_unstable_by(|a, b| b.cmp(a));
        highs.sort_unstable();
        let (low, high) = (lows[rank], highs[rank]);
        Some(Self {
            high_without_delay: lows[lows.len() - 1 - rank],
            true_time: Range { low, high },
            at,
        })
    }

    fn time_at(&self, time: Duration, now: Instant) -> Duration {
        Reading { time, at: self.at }.time_at(now)
    }

    pub(super) fn earliest(&self, now: Instant) -> Duration {
        self.time_at(self.true_time.low, now)
    }

    /// Returns how little they know about the true time. It is large if no majority agrees.
    pub(crate) const fn uncertainty(&self) -> Duration {
        self.true_time.high.saturating_sub(self.true_time.low)
    }

    /// Returns how far a clock is certainly ahead of the true time, in seconds.
    pub(crate) fn error_seconds(&self, time: Duration) -> i64 {
        let error_ms = difference_ms(time, time.clamp(self.true_time.low, self.true_time.high));
        error_ms.saturating_add(500).div_euclid(1_000)
    }
}

/// How far the wall clocks are ahead of a timeline. Its leader writes this to the log before any command, and again
/// when the clocks have been set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Offsets {
    /// The true time is ahead by no more than this.
    pub(crate) max_ms: i64,
    /// The offset with which dates are converted. If the clocks disagree, it is too low, so that keys end late.
    pub(crate) date_ms: i64,
}

impl Offsets {
    /// Returns the time that the timeline has certainly reached, although no node has kept it.
    pub(super) fn log_time(self, wall: &WallClocks, now: Instant) -> Duration {
        let (earliest, offset) = (
            wall.earliest(now),
            Duration::from_millis(self.max_ms.unsigned_abs()),
        );
        if self.max_ms < 0 {
            earliest.saturating_add(offset)
        } else {
            earliest.saturating_sub(offset)
        }
    }

    /// Returns the offsets of the next timeline, which shows `time`. It may be behind this one.
    pub(crate) fn of_next(self, wall: &WallClocks, time: Duration, now: Instant) -> Self {
        let max_ms = i64::MIN;
        Self { max_ms, ..self }.adjusted(wall, time, now)
    }

    /// Corrects the offsets that the clocks refute, for a timeline that shows `time`.
    pub(crate) fn adjusted(self, wall: &WallClocks, time: Duration, now: Instant) -> Self {
        let offset = |clock| difference_ms(wall.time_at(clock, now), time);
        let (low, high) = (offset(wall.true_time.low), offset(wall.true_time.high));
        let is_far_above = |one: i64, other: i64| one.saturating_sub(other) > ERROR_MS_MAX;
        let max_ms = if offset(wall.high_without_delay) > self.max_ms || is_far_above(self.max_ms, high) {
            high.saturating_add(MARGIN_MS)
        } else {
            self.max_ms
        };
        // Of two clocks that disagree, either can be the wrong one. So only a majority moves the date.
        let is_refuted = is_far_above(self.date_ms, high) || is_far_above(low, self.date_ms);
        let date_ms = if is_refuted { low } else { self.date_ms };
        Self { max_ms, date_ms }
    }

    /// Returns whether a majority of the clocks rules out a later date.
    #[cfg(feature = "server")]
    pub(super) fn has_date_of(self, wall: &WallClocks, time: Duration, now: Instant) -> bool {
        difference_ms(wall.time_at(wall.true_time.high, now), time).saturating_sub(self.date_ms)
            <= ERROR_MS_MAX
    }
}

/// Rounds down.
fn difference_ms(time: Duration, other: Duration) -> i64 {
    let micros = |time: Duration| i128::try_from(time.as_micros()).unwrap_or(i128::MAX);
    let difference = micros(time).saturating_sub(micros(other)).div_euclid(1_000);
    i64::try_from(difference).unwrap_or(if difference < 0 { i64::MIN } else { i64::MAX })
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOG: Duration = Duration::from_secs(1_000_000);

    /// The clocks of some of three voters, in milliseconds after the log's time.
    fn clocks(offsets_ms: &[i64], now: Instant) -> WallClocks {
        let range = |offset: &i64| {
            let time = Duration::from_millis(1_000_000_000_u64.checked_add_signed(*offset).unwrap());
            Range {
                low: time,
                high: time,
            }
        };
        WallClocks::new(&offsets_ms.iter().map(range).collect::<Vec<_>>(), 3, now).unwrap()
    }

    #[test]
    fn date_follows_only_a_majority() {
        let now = Instant::now();
        for (what, offsets_ms, date_ms) in [
            ("small errors", &[-60, 30, 80][..], 0),
            ("one fast clock", &[0, 0, 9_000], 0),
            ("one fast clock, one node down", &[0, 9_000], 0),
            ("outage, one fast clock", &[2_000, 9_000], 2_000),
            ("one slow clock or one fast clock", &[-9_000, 2_000], 0),
            ("one fast clock, one a little slow", &[-300, 9_000], 0),
            ("all set forward", &[5_800, 5_800, 5_800], 5_800),
            ("all set back", &[-5_800, -5_800], -5_800),
        ] {
            let offsets = Offsets::default().adjusted(&clocks(offsets_ms, now), LOG, now);
            assert_eq!(offsets.date_ms, date_ms, "{what}");
        }
    }

    #[test]
    fn clock_is_blamed_only_if_a_majority_disagrees_with_it() {
        let now = Instant::now();
        assert_eq!(clocks(&[0, -9_000], now).error_seconds(LOG), 0);
        assert_eq!(clocks(&[0, -9_000, -9_000], now).error_seconds(LOG), 9);
    }
}
