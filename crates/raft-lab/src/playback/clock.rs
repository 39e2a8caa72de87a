//! Conversion from wall time to simulated time.
//!
//! The conversion uses integers and carries the remainder, so that slow motion loses no time.

use raft_sim::Micros;
use std::fmt;

/// The maximum wall time that counts for one frame. A hidden browser tab gets no frames. Without this limit,
/// the cluster would jump ahead when the tab is shown again.
pub(super) const FRAME_MAX_MICROS: u64 = 100_000;

/// Speed of simulated time, as a fraction: `simulated` microseconds pass in the cluster during `real`
/// microseconds of wall time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Speed {
    simulated: u32,
    real: u32,
    /// `true` if the rule of pace varies the speed around this fraction.
    is_paced: bool,
}

/// The speeds that *Slower* and *Faster* step through. Each speed is about twice as high as the one before.
const SPEEDS: [Speed; 13] = [
    Speed::new(1, 1000),
    Speed::new(1, 500),
    Speed::new(1, 200),
    Speed::new(1, 100),
    Speed::new(1, 50),
    Speed::new(1, 20),
    Speed::new(1, 10),
    Speed::new(1, 5),
    Speed::new(1, 2),
    Speed::new(1, 1),
    Speed::new(2, 1),
    Speed::new(5, 1),
    Speed::new(10, 1),
];

/// The speeds that the list offers after [`Speed::AUTO`].
const LISTED: [Speed; 5] = [
    Speed::new(1, 200),
    Speed::new(1, 50),
    Speed::new(1, 10),
    Speed::new(1, 1),
    Speed::new(10, 1),
];

impl Speed {
    /// Index of the highest speed.
    pub(crate) const LAST_STOP: usize = SPEEDS.len() - 1;

    /// Follows the rule of pace: see [`super::pace`].
    pub const AUTO: Self = Self {
        is_paced: true,
        ..Self::new(1, 50)
    };

    pub const fn new(simulated: u32, real: u32) -> Self {
        Self {
            simulated,
            real,
            is_paced: false,
        }
    }

    /// Returns the speed of a lesson that is this many times slower than real time, if it is in range.
    pub(crate) fn slowed_by(slowness: u32) -> Option<Self> {
        let speed = Self::new(1, slowness);
        (slowness > 0 && !speed.slower_than(SPEEDS[0])).then_some(speed)
    }

    pub fn at_stop(stop: usize) -> Self {
        SPEEDS[stop.min(Self::LAST_STOP)]
    }

    /// Returns the list of speeds while this one is in effect. A key or an address can choose one that the list usually lacks.
    pub fn choices(self) -> Vec<Self> {
        let mut choices = vec![Self::AUTO];
        choices.extend(LISTED.into_iter().filter(|other| other.slower_than(self)));
        choices.push(Self {
            is_paced: false,
            ..self
        });
        choices.extend(LISTED.into_iter().filter(|other| self.slower_than(*other)));
        choices
    }

    /// Returns the index of the nearest stop.
    pub fn stop(self) -> usize {
        let faster = SPEEDS.iter().position(|stop| !stop.slower_than(self));
        let Some(above) = faster else {
            return Self::LAST_STOP;
        };
        let Some(below) = above.checked_sub(1) else {
            return above;
        };
        // `low` is nearer if `self / low` is smaller than `high / self`. Both sides are multiplied out, so
        // that integers are enough.
        let (low, high) = (SPEEDS[below], SPEEDS[above]);
        let square = self.wide().0 * self.wide().0 * low.wide().1 * high.wide().1;
        let product = self.wide().1 * self.wide().1 * low.wide().0 * high.wide().0;
        if square < product { below } else { above }
    }

    /// Parses a speed such as `1/50`, `2`, `10x` or `auto`. Returns an error if the speed is below 1/1000 or
    /// above 10.
    pub fn parse(text: &str) -> Result<Self, SpeedError> {
        let text = text.trim().trim_end_matches(['x', 'X', '×']).trim_end();
        if text == "auto" {
            return Ok(Self::AUTO);
        }
        let (simulated, real) = text.split_once('/').unwrap_or((text, "1"));
        let number = |part: &str| part.trim().parse::<u32>().ok().filter(|number| *number > 0);
        let speed = match (number(simulated), number(real)) {
            (Some(simulated), Some(real)) => Self::new(simulated, real),
            _ => return Err(SpeedError::Unreadable),
        };
        let (slowest, fastest) = (SPEEDS[0], SPEEDS[Self::LAST_STOP]);
        if speed.slower_than(slowest) || fastest.slower_than(speed) {
            return Err(SpeedError::OutOfRange);
        }
        Ok(speed)
    }

    /// Simulated and real time, in a common unit.
    pub const fn ratio(self) -> (u32, u32) {
        (self.simulated, self.real)
    }

    pub fn slower_than(self, other: Self) -> bool {
        self.wide().0 * other.wide().1 < other.wide().0 * self.wide().1
    }

    const fn wide(self) -> (u128, u128) {
        (self.simulated as u128, self.real as u128)
    }
}

impl Default for Speed {
    /// At this speed, a message takes about a second from node to node, which is slow enough to follow.
    fn default() -> Self {
        Self::new(1, 50)
    }
}

impl fmt::Display for Speed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.real {
            _ if self.is_paced => f.write_str("auto"),
            1 => write!(f, "{}\u{d7}", self.simulated),
            real => write!(f, "{}/{real}", self.simulated),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpeedError {
    /// The text is neither a whole number above 0 nor a fraction of two such numbers.
    Unreadable,
    OutOfRange,
}

/// Converts the wall time between frames into simulated time.
#[derive(Clone, Debug, Default)]
pub struct Clock {
    pub speed: Speed,
    /// The remainder of the division in `advance`. The next call adds it, so that no time is lost.
    remainder: u64,
}

impl Clock {
    pub const fn at(speed: Speed) -> Self {
        Self { speed, remainder: 0 }
    }

    /// Converts any wall time, without the limit that [`Self::advance`] applies.
    pub const fn span_of(&self, wall_micros: u64) -> Micros {
        Micros(wall_micros.saturating_mul(self.speed.simulated as u64) / self.speed.real as u64)
    }

    /// Converts the wall time of one frame. Wall time above `FRAME_MAX_MICROS` does not count.
    pub fn advance(&mut self, wall_micros: u64) -> Micros {
        let wall = wall_micros.min(FRAME_MAX_MICROS);
        let real = u64::from(self.speed.real);
        let total = wall * u64::from(self.speed.simulated) + self.remainder.min(real);
        self.remainder = total % real;
        Micros(total / real)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_motion_clock_accumulates_no_rounding_error() {
        let mut clock = Clock::at(Speed::parse("1/1000").unwrap());
        let total: u64 = (0..600).map(|_| clock.advance(16_667).0).sum();
        assert_eq!(total, 600 * 16_667 / 1_000);
    }

    #[test]
    fn message_delay_of_20_ms_takes_one_second_at_default_speed() {
        let mut clock = Clock::default();
        let total: u64 = (0..60).map(|_| clock.advance(16_667).0).sum();
        assert!((19_990..=20_010).contains(&total), "{total}");
    }

    #[test]
    fn clock_counts_at_most_100_ms_of_wall_time_per_frame() {
        let mut clock = Clock::at(Speed::parse("10").unwrap());
        assert_eq!(clock.advance(3_600_000_000), Micros(1_000_000));
    }

    #[test]
    fn speed_is_parsed_and_formatted() {
        assert_eq!(Speed::parse("1/50"), Ok(Speed::default()));
        assert_eq!(
            Speed::parse(" 10x ").map(|speed| speed.to_string()),
            Ok("10\u{d7}".to_owned())
        );
        assert_eq!(Speed::parse("1/1001"), Err(SpeedError::OutOfRange));
        assert_eq!(Speed::parse("11"), Err(SpeedError::OutOfRange));
        for nonsense in ["", "fast", "1/0", "0", "-1", "1/2/3", "1e3", "99999999999"] {
            assert_eq!(Speed::parse(nonsense), Err(SpeedError::Unreadable), "{nonsense}");
        }
    }

    #[test]
    fn any_speed_has_a_nearest_stop() {
        for stop in 0..=Speed::LAST_STOP {
            assert_eq!(Speed::at_stop(stop).stop(), stop);
        }
        assert_eq!(Speed::parse("1/45").unwrap().stop(), Speed::default().stop());
        assert_eq!(Speed::parse("1/25").unwrap(), Speed::new(1, 25));
    }

    #[test]
    fn list_has_six_speeds_and_the_one_in_effect() {
        let list = |text| {
            Vec::from_iter(Speed::parse(text).unwrap().choices().iter().map(Speed::to_string)).join(" ")
        };
        for listed in ["auto", "1/200", "1/50", "1", "10"] {
            assert_eq!(list(listed), "auto 1/200 1/50 1/10 1× 10×");
        }
        assert_eq!(list("1/1000"), "auto 1/1000 1/200 1/50 1/10 1× 10×");
        assert_eq!(list("2/3"), "auto 1/200 1/50 1/10 2/3 1× 10×");
        assert_eq!(list("2/100"), "auto 1/200 2/100 1/10 1× 10×");
    }

    #[test]
    fn speeds_range_from_a_thousandth_to_ten() {
        assert_eq!(Speed::at_stop(0).to_string(), "1/1000");
        assert_eq!(Speed::at_stop(99).to_string(), "10\u{d7}");
    }
}
