//! The slower of a machine's two monotonic clocks, so that no lifetime ends early if one of them is right.
//!
//! On Linux, a time daemon changes the rate of the monotonic clock by up to a twelfth, and never that of the raw clock.
//! It may be slewing a wrong wall clock, or correcting a wrong rate of the hardware. A node cannot tell which.

use crate::clock::wall::STEP_MIN;
use crate::host::Host;
use crate::mutex::lock;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// Shortest interval between two comparisons with the raw clock. A slew gains half a millisecond in it.
const INTERVAL_NS: i64 = 5_000_000;
/// Rates that differ by less than one part in this many count as equal. Otherwise the usual drift of the hardware, and
/// the noise of the readings, would add up to seconds a day.
const DRIFT_PARTS: i64 = 5_000;

#[derive(Debug)]
pub(super) struct SteadyClock {
    host: Arc<dyn Host>,
    started: Instant,
    /// When the next comparison is due, since `started`.
    due_ns: AtomicI64,
    /// What the monotonic clock has gained while it was the faster one.
    gained_ns: AtomicI64,
    /// What it has gained or lost, except for what [`SteadyClock::take_lag`] has returned.
    apart_ns: AtomicI64,
    /// The monotonic clock and the raw clock at the last comparison.
    compared: Mutex<Option<(Instant, Duration)>>,
}

impl SteadyClock {
    pub(super) fn new(host: Arc<dyn Host>) -> Self {
        Self {
            started: host.now(),
            due_ns: AtomicI64::new(0),
            gained_ns: AtomicI64::new(0),
            apart_ns: AtomicI64::new(0),
            compared: Mutex::new(None),
            host,
        }
    }

    /// While the raw clock is the slower one, the result can go back by a fraction of a millisecond.
    pub(super) fn now(&self) -> Instant {
        let now = self.host.now();
        let passed_ns = nanos(now.duration_since(self.started));
        if passed_ns >= self.due_ns.load(Ordering::Acquire) {
            self.compare();
            self.due_ns
                .store(passed_ns.saturating_add(INTERVAL_NS), Ordering::Release);
        }
        let gained = Duration::from_nanos(self.gained_ns.load(Ordering::Relaxed).unsigned_abs());
        now.checked_sub(gained).unwrap_or(now)
    }

    /// Returns how far this clock has fallen behind the faster one since the last result, in whole milliseconds.
    pub(super) fn take_lag(&self) -> Option<Duration> {
        self.now();
        let apart_ms = self.apart_ns.load(Ordering::Relaxed) / 1_000_000;
        let lag = Some(Duration::from_millis(apart_ms.unsigned_abs())).filter(|lag| *lag >= STEP_MIN)?;
        self.apart_ns.fetch_sub(apart_ms * 1_000_000, Ordering::Relaxed);
        Some(lag)
    }

    fn compare(&self) {
        let mut compared = lock(&self.compared);
        // The thread can be preempted between two clocks, so the quickest attempt counts.
        let read = |_| {
            let (now, raw) = (self.host.now(), self.host.raw()?);
            Some((self.host.now().duration_since(now), now, raw))
        };
        if let Some((_, now, raw)) = (0..3).filter_map(read).min()
            && let Some((before, raw_before)) = compared.replace((now, raw))
        {
            let passed_ns = nanos(now.duration_since(before));
            let gained_ns = passed_ns - nanos(raw.saturating_sub(raw_before));
            if gained_ns.abs() > passed_ns / DRIFT_PARTS {
                self.gained_ns.fetch_add(gained_ns.max(0), Ordering::Relaxed);
                self.apart_ns.fetch_add(gained_ns, Ordering::Relaxed);
            }
        }
    }
}

fn nanos(time: Duration) -> i64 {
    i64::try_from(time.as_nanos()).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::{Job, Step, Worker};

    /// A machine with these times on its monotonic clock and its raw clock.
    #[derive(Debug)]
    struct Clocks(Mutex<(Instant, Duration)>);

    impl Host for Clocks {
        fn now(&self) -> Instant {
            lock(&self.0).0
        }

        fn raw(&self) -> Option<Duration> {
            Some(lock(&self.0).1)
        }

        fn since_1970(&self) -> Duration {
            unreachable!()
        }

        fn spawn(&self, _: Job, _: String, _: Step) -> std::io::Result<Worker> {
            unreachable!()
        }
    }

    #[test]
    fn slower_clock_counts_in_each_interval_unless_they_differ_only_by_drift() {
        let host = Arc::new(Clocks(Mutex::new((Instant::now(), Duration::ZERO))));
        let clock = SteadyClock::new(host.clone());
        for (what, monotonic_us, raw_us, counted_us) in [
            ("fast counter", 1_000_000, 1_040_000, 1_000_000),
            ("slewed forward", 1_083_333, 1_000_000, 1_000_000),
            ("slewed back", 916_667, 1_000_000, 916_667),
            ("slewed forward a little", 1_000_500, 1_000_000, 1_000_000),
            ("corrected drift", 1_000_000, 999_950, 1_000_000),
        ] {
            let (before, (now, raw)) = (clock.now(), *lock(&host.0));
            *lock(&host.0) = (
                now + Duration::from_micros(monotonic_us),
                raw + Duration::from_micros(raw_us),
            );
            assert_eq!((clock.now() - before).as_micros(), counted_us, "{what}");
        }
    }
}
