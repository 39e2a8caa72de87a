//! Metrics of a node: sync times, and counts of writes, entries and snapshots.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

#[derive(Debug, Default)]
pub struct Metrics {
    /// The duration of disk syncs.
    pub sync: Histogram,
    /// The number of synced writes. With many clients, one sync covers many writes.
    pub writes: AtomicU64,
    /// The number of applied entries.
    pub applied: AtomicU64,
    /// The number of snapshots taken.
    pub snapshots: AtomicU64,
}

/// A histogram of durations. The upper limit of each bucket is twice that of the previous one.
#[derive(Debug, Default)]
pub struct Histogram {
    buckets: [AtomicU64; Self::BUCKETS],
    micros: AtomicU64,
}

impl Histogram {
    const BUCKETS: usize = 24;
    /// The limit of the first bucket, in microseconds.
    const FIRST_BUCKET_MICROS: u64 = 16;

    /// Adds a duration.
    pub fn count(&self, duration: Duration) {
        let micros = u64::try_from(duration.as_micros()).unwrap_or(u64::MAX);
        let bucket = (0..Self::BUCKETS - 1).find(|bucket| micros <= Self::FIRST_BUCKET_MICROS << bucket);
        self.buckets[bucket.unwrap_or(Self::BUCKETS - 1)].fetch_add(1, Ordering::Relaxed);
        let add = |sum: u64| Some(sum.saturating_add(micros));
        let _ = self
            .micros
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, add);
    }

    /// Returns the limit of each bucket in seconds, and the number of durations up to that limit. The last
    /// limit is infinite.
    #[must_use]
    pub fn cumulative(&self) -> Vec<(f64, u64)> {
        let mut sum = 0;
        let buckets = self.buckets.iter().enumerate();
        let upper_bound = |bucket| {
            if bucket == Self::BUCKETS - 1 {
                f64::INFINITY
            } else {
                seconds(Self::FIRST_BUCKET_MICROS << bucket)
            }
        };
        buckets
            .map(|(bucket, count)| {
                sum += count.load(Ordering::Relaxed);
                (upper_bound(bucket), sum)
            })
            .collect()
    }

    /// Returns the sum of all durations.
    #[must_use]
    pub fn sum(&self) -> Duration {
        Duration::from_micros(self.micros.load(Ordering::Relaxed))
    }
}

fn seconds(micros: u64) -> f64 {
    Duration::from_micros(micros).as_secs_f64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_counted_in_the_correct_histogram_bucket() {
        let histogram = Histogram::default();
        for micros in [0, 16, 17, 1_000, u64::MAX] {
            histogram.count(Duration::from_micros(micros));
        }
        let counts = histogram.cumulative();
        assert_eq!(
            (counts[0], counts[1], counts[6]),
            ((0.000_016, 2), (0.000_032, 3), (0.001_024, 4))
        );
        assert_eq!(counts.last(), Some(&(f64::INFINITY, 5)));
    }
}
