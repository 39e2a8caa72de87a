//! What the voters' wall clocks prove about the true time, if a majority of all of them is right.

use crate::clock::Reading;
use std::time::{Duration, Instant};

/// Added to [`Offsets::max_ms`], so that the usual noise of the clocks needs no new entry.
const MARGIN_MS: i64 = 10;
/// A smaller error of an offset is left alone. A date must be converted in the same way each time, so that a
/// repeated `ONCE` is the same request.
const ERROR_MS_MAX: i64 = 100;

/// A clock showed between `low` and `high`. The difference is the delay of its hello.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Range {
    pub(crate) low: Duration,
    pub(crate) high: Duration,
}

/// The clocks of a quorum, or of more voters.
#[derive(Clone, Debug)]
pub(crate) struct WallClocks {
    clocks: Vec<Range>,
    /// A majority has reached `low`, and a majority has not passed `high`. Each includes a right clock.
    true_time: Range,
    at: Instant,
}

impl WallClocks {
    /// Returns `None` without clocks.
    pub(crate) fn new(clocks: Vec<Range>, voters: usize, at: Instant) -> Option<Self> {
        // During a change of members, a quorum can be less than a majority of all voters.
        let rank = (voters / 2).min(clocks.len().checked_sub(1)?);
        let (mut lows, mut highs): (Vec<_>, Vec<_>) =
            clocks.iter().map(|clock| (clock.low, clock.high)).unzip();
        lows.sort_unstable_by(|a, b| b.cmp(a));
        highs.sort_unstable();
        let (low, high) = (lows[rank], highs[rank]);
        Some(Self {
            clocks,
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
        let max_ms = if low > self.max_ms || is_far_above(self.max_ms, high) {
            high.saturating_add(MARGIN_MS)
        } else {
            self.max_ms
        };
        // The log can only fall behind. So a clock that is behind the known date is wrong, unless a majority is.
        let plausible = (wall.clocks.iter()).filter(|clock| !is_far_above(self.date_ms, offset(clock.high)));
        let date_ms = match plausible.map(|clock| offset(clock.low).max(low)).min() {
            _ if is_far_above(self.date_ms, high) => low,
            Some(slowest) if is_far_above(slowest, self.date_ms) => slowest,
            _ => self.date_ms,
        };
        Self { max_ms, date_ms }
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
        WallClocks::new(offsets_ms.iter().map(range).collect(), 3, now).unwrap()
    }

    #[test]
    fn date_follows_a_majority_or_the_slowest_clock_that_can_be_right() {
        let now = Instant::now();
        for (what, offsets_ms, date_ms) in [
            ("small errors", &[-60, 30, 80][..], 0),
            ("one fast clock", &[0, 0, 9_000], 0),
            ("one fast clock, one node down", &[0, 9_000], 0),
            ("outage, one fast clock", &[2_000, 9_000], 2_000),
            ("outage, one slow clock", &[-9_000, 2_000], 2_000),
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
