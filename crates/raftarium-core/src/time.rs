//! Time in whole microseconds, measured by the host's clock.

use core::fmt;

/// A time on the host's monotonic clock, in microseconds. If an input has an earlier time than the previous
/// input, the node uses the time of the previous one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(transparent)
)]
pub struct Instant(pub u64);

/// A duration in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(transparent)
)]
pub struct Micros(pub u64);

impl Instant {
    /// The start of the host's clock.
    pub const ZERO: Self = Self(0);

    /// Microseconds since the start of the host's clock.
    #[must_use]
    pub const fn as_micros(self) -> u64 {
        self.0
    }

    /// This time plus `span`, or the largest possible time if the sum is too large.
    #[must_use]
    pub const fn plus(self, span: Micros) -> Self {
        Self(self.0.saturating_add(span.0))
    }

    /// Returns the time since `earlier`, or zero if `earlier` is later.
    #[must_use]
    pub const fn since(self, earlier: Self) -> Micros {
        Micros(self.0.saturating_sub(earlier.0))
    }
}

impl Micros {
    /// A duration of zero.
    pub const ZERO: Self = Self(0);

    /// Converts milliseconds to a duration.
    #[must_use]
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis.saturating_mul(1_000))
    }

    /// The number of microseconds.
    #[must_use]
    pub const fn as_micros(self) -> u64 {
        self.0
    }
}

/// Writes milliseconds without trailing zeros: `150 ms`, `1.25 ms`.
fn write_millis(micros: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let (whole, rest) = (micros / 1_000, micros % 1_000);
    if rest == 0 {
        return write!(f, "{whole} ms");
    }
    let (mut digits, mut width) = (rest, 3);
    while digits % 10 == 0 {
        digits /= 10;
        width -= 1;
    }
    write!(f, "{whole}.{digits:0width$} ms")
}

impl fmt::Display for Micros {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_millis(self.0, f)
    }
}

impl fmt::Debug for Micros {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_millis(self.0, f)
    }
}

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_millis(self.0, f)
    }
}

impl fmt::Debug for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("@")?;
        write_millis(self.0, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    #[test]
    fn durations_are_shown_in_milliseconds() {
        assert_eq!(Micros(150_000).to_string(), "150 ms");
        assert_eq!(Micros(1_250).to_string(), "1.25 ms");
        assert_eq!(Micros(7).to_string(), "0.007 ms");
    }

    #[test]
    fn time_calculations_do_not_overflow() {
        assert_eq!(Instant(u64::MAX).plus(Micros(1)), Instant(u64::MAX));
        assert_eq!(Instant(1).since(Instant(2)), Micros::ZERO);
    }
}
