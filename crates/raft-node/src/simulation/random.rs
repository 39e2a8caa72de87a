//! Random numbers from a seed.

use raft::random::{mix, within};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// Random numbers that a seed determines. Clones draw from the same sequence.
#[derive(Clone, Debug)]
pub struct Random {
    seed: u64,
    counter: Arc<AtomicU64>,
}

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            seed,
            counter: Arc::default(),
        }
    }

    pub(super) fn next(&self) -> u64 {
        mix(self.seed, self.counter.fetch_add(1, Ordering::Relaxed))
    }

    /// Returns a sequence of its own, so that removing a step of a plan changes as little else as possible.
    pub(super) fn fork(&self) -> Self {
        Self::new(self.next())
    }

    /// Returns a number below `count`, which must not be zero.
    #[must_use]
    pub fn below(&self, count: u64) -> u64 {
        self.next() % count
    }

    /// Returns a number in the range.
    #[must_use]
    pub fn between(&self, range: RangeInclusive<u64>) -> u64 {
        within(self.next(), *range.start(), *range.end())
    }

    pub(super) fn millis(&self, range: RangeInclusive<u64>) -> Duration {
        Duration::from_millis(self.between(range))
    }

    /// Returns `true` with this chance, in percent.
    #[must_use]
    pub fn percent(&self, chance: u64) -> bool {
        self.below(100) < chance
    }

    /// Returns one of the items.
    ///
    /// # Panics
    /// There is none.
    #[must_use]
    pub fn pick<T: Clone>(&self, all: &[T]) -> T {
        all[usize::try_from(self.below(all.len() as u64)).unwrap()].clone()
    }
}
