//! Runs many clusters with random faults on several threads, and adds up the results.

use crate::fault_runs::plan::{EVENTS_PER_SLICE, Plan};
use crate::fault_runs::results::Results;
use crate::interrupt::Stop;
use raft_sim::faults::FaultRun;
use std::num::NonZero;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

/// Maximum time between two progress reports.
const REPORT_INTERVAL: Duration = Duration::from_millis(100);

/// Returns the requested number of threads, or one per processor.
pub(crate) fn jobs(requested: Option<NonZero<usize>>) -> NonZero<usize> {
    requested
        .or_else(|| std::thread::available_parallelism().ok())
        .unwrap_or(NonZero::<usize>::MIN)
}

/// A queue of run numbers. Threads take them in order, and each number only once.
#[derive(Debug)]
pub(crate) struct NumberQueue {
    next: AtomicU64,
    end: AtomicU64,
}

impl NumberQueue {
    pub(crate) const fn new(range: &Range<u64>) -> Self {
        Self {
            next: AtomicU64::new(range.start),
            end: AtomicU64::new(range.end),
        }
    }

    /// Takes the next number, if there is one. The counter stops at the end, because it would wrap to 0 after
    /// `u64::MAX`.
    pub(crate) fn take(&self) -> Option<u64> {
        let end = self.end.load(Ordering::Relaxed);
        let after = |next| (next < end).then(|| next + 1);
        self.next
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, after)
            .ok()
    }

    /// Removes `number` and all greater numbers from the queue.
    pub(crate) fn end_at(&self, number: u64) {
        self.end.fetch_min(number, Ordering::Relaxed);
    }
}

/// A range of runs, with their plan and limits.
#[derive(Clone, Debug)]
pub(crate) struct Batch {
    pub plan: Plan,
    pub numbers: Range<u64>,
    pub jobs: NonZero<usize>,
    /// The event budget: once it is spent, no more runs start.
    pub events_max: Option<u64>,
}

impl Batch {
    /// Runs the batch until it is complete, the budget is spent, or `stop` is set. The results contain only
    /// finished runs. `report` is called several times a second with the results so far, and with the number
    /// of simulated events, which includes unfinished runs.
    pub(crate) fn run(&self, stop: &Stop, mut report: impl FnMut(&Results, u64)) -> Results {
        let numbers = NumberQueue::new(&self.numbers);
        let events = AtomicU64::new(0);
        let cancelled = AtomicBool::new(false);
        let mut results = Results::new(self.plan.clone());
        std::thread::scope(|scope| {
            let (sender, finished) = mpsc::channel();
            for _ in 0..self.jobs.get() {
                let sender = sender.clone();
                let (numbers, events, cancelled) = (&numbers, &events, &cancelled);
                scope.spawn(move || {
                    while let Some(number) = self.next_number(numbers, events, cancelled) {
                        let Some(run) = self.run_one(number, cancelled, events) else {
                            return;
                        };
                        if sender.send((number, run)).is_err() {
                            return;
                        }
                    }
                });
            }
            drop(sender);
            loop {
                match finished.recv_timeout(REPORT_INTERVAL) {
                    Ok((number, run)) => results.add(number, &run),
                    Err(RecvTimeoutError::Timeout) => {}
                    Err(RecvTimeoutError::Disconnected) => break,
                }
                if stop.is_set() {
                    cancelled.store(true, Ordering::Relaxed);
                }
                report(&results, events.load(Ordering::Relaxed));
            }
        });
        results
    }

    /// Returns the number of the next run. `None` after the last run, if the budget is spent, or if the batch
    /// was cancelled.
    fn next_number(&self, numbers: &NumberQueue, events: &AtomicU64, cancelled: &AtomicBool) -> Option<u64> {
        let spent = self
            .events_max
            .is_some_and(|events_max| events.load(Ordering::Relaxed) >= events_max);
        if spent || cancelled.load(Ordering::Relaxed) {
            return None;
        }
        numbers.take()
    }

    /// Simulates the run with this number. Returns `None` if the batch was cancelled before the end of the
    /// run.
    fn run_one(&self, number: u64, cancelled: &AtomicBool, events: &AtomicU64) -> Option<FaultRun> {
        let mut run = self.plan.begin(number);
        loop {
            let before = run.events();
            let ended = run.advance(EVENTS_PER_SLICE);
            events.fetch_add(run.events() - before, Ordering::Relaxed);
            if ended {
                return Some(run);
            }
            if cancelled.load(Ordering::Relaxed) {
                return None;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_number_queue_ends_at_u64_max_without_overflow() {
        let numbers = NumberQueue::new(&(u64::MAX - 2..u64::MAX));
        let taken: Vec<_> = (0..5).map(|_| numbers.take()).collect();
        assert_eq!(taken, [Some(u64::MAX - 2), Some(u64::MAX - 1), None, None, None]);
    }

    #[test]
    fn run_number_queue_can_be_ended_early() {
        let numbers = NumberQueue::new(&(0..9));
        assert_eq!(numbers.take(), Some(0));
        numbers.end_at(2);
        assert_eq!((numbers.take(), numbers.take()), (Some(1), None));
    }
}
