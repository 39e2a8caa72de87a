//! Dates from clocks and files, which may be wrong by any amount.

use jiff::civil::{DateTime, date};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// A time in the years 1970 to 9999. Earlier and later times become the nearest one in that range, because
/// rcgen panics on them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Date(Duration);

impl Date {
    /// The last millisecond of the year 9999.
    const LATEST: Duration = Duration::from_millis(253_402_300_799_999);

    pub(crate) fn from_unix_time(time: Duration) -> Self {
        Self(time.min(Self::LATEST))
    }

    pub(crate) fn of(time: SystemTime) -> Self {
        Self::from_unix_time(time.duration_since(UNIX_EPOCH).unwrap_or_default())
    }

    pub(crate) const fn unix_time(self) -> Duration {
        self.0
    }

    /// Formats the date as "2026-01-31T12:00:00Z".
    pub(crate) fn with_seconds(self) -> String {
        format!("{:.0}Z", self.in_utc())
    }

    /// Formats the date as "2026-01-31T12:00:00.000Z".
    pub(crate) fn with_millis(self) -> String {
        format!("{:.3}Z", self.in_utc())
    }

    fn in_utc(self) -> DateTime {
        date(1970, 1, 1).at(0, 0, 0, 0).saturating_add(self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn date_outside_the_years_1970_to_9999_is_shown_as_the_nearest_one() {
        let usual = Date::from_unix_time(Duration::from_millis(1_769_860_800_250));
        assert_eq!(usual.with_millis(), "2026-01-31T12:00:00.250Z");
        let early = Date::of(UNIX_EPOCH - Duration::from_secs(1));
        assert_eq!(early.with_seconds(), "1970-01-01T00:00:00Z");
        let year_10000 = Duration::from_secs(253_402_300_800);
        for late in [year_10000, Duration::from_micros(u64::MAX), Duration::MAX] {
            assert_eq!(Date::from_unix_time(late).with_seconds(), "9999-12-31T23:59:59Z");
            assert_eq!(
                Date::from_unix_time(late).with_millis(),
                "9999-12-31T23:59:59.999Z"
            );
        }
    }
}
