//! The limits of a script. `docs/limits.md` lists them.
//!
//! A script first gets a short budget on its connection's thread, which is enough for a lock or a counter. If it needs
//! more, it starts again on a thread of its own, so that other clients do not wait for it.

use crate::server::redis::large_replies::SMALL_REPLY_BYTES;
use crate::server::redis::scripts::job::Failure;
use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::time::{Instant, timeout};

const SHORT_TIME: Duration = Duration::from_millis(5);
/// A script's time on a thread is counted in ticks. A frozen process, as in a paused virtual machine, loses only one.
const TICK: Duration = Duration::from_millis(50);
const THREAD_TICKS: u32 = 10;
/// Lua's memory. The arguments of a script's commands, and what they add to the store, each have the same limit.
const MEMORY_BYTES: usize = 64 << 20;
const REPLY_BYTES: usize = 32 << 20;
/// Each iteration of a loop and each call is a step. The simulation's clock stands still while a script runs.
const SHORT_STEPS: u32 = 10_000;

#[derive(Clone)]
pub(super) struct Budget {
    pub(super) is_short: bool,
    pub(super) memory_bytes: usize,
    pub(super) reply_bytes: usize,
    started: Instant,
    /// Set by the [`Timer`] of a script on a thread.
    is_late: Arc<AtomicBool>,
    steps: Rc<Cell<u32>>,
    /// Once a limit is exceeded, every further step fails, so `pcall` cannot hide it.
    exceeded: Rc<Cell<Option<Limit>>>,
}

#[derive(Clone, Copy)]
pub(super) enum Limit {
    Time,
    Memory,
    Reply,
}

impl Budget {
    pub(super) fn short() -> Self {
        Self {
            is_short: true,
            memory_bytes: 128 << 10,
            reply_bytes: SMALL_REPLY_BYTES,
            ..Self::long(Arc::default())
        }
    }

    pub(super) fn long(is_late: Arc<AtomicBool>) -> Self {
        Self {
            is_short: false,
            memory_bytes: MEMORY_BYTES,
            reply_bytes: REPLY_BYTES,
            started: Instant::now(),
            is_late,
            steps: Rc::default(),
            exceeded: Rc::default(),
        }
    }

    pub(super) fn step(&self) -> Result<(), Failure> {
        self.steps.set(self.steps.get().saturating_add(1));
        let is_late = if self.is_short {
            self.steps.get() > SHORT_STEPS || self.started.elapsed() > SHORT_TIME
        } else {
            self.is_late.load(Ordering::Relaxed)
        };
        self.check(!is_late, Limit::Time)
    }

    /// Fails if `holds` is false, or if a limit was exceeded earlier.
    pub(super) fn check(&self, holds: bool, limit: Limit) -> Result<(), Failure> {
        if !holds && self.exceeded.get().is_none() {
            self.exceeded.set(Some(limit));
        }
        let text = match self.exceeded.get() {
            None => return Ok(()),
            Some(_) if self.is_short => return Err(Failure::NeedsThread),
            Some(Limit::Time) => too_slow(),
            Some(Limit::Memory) => format!("ERR the script needs more than {} MiB", MEMORY_BYTES >> 20),
            Some(Limit::Reply) => format!("ERR the script's reply would exceed {} MiB", REPLY_BYTES >> 20),
        };
        Err(Failure::Exceeded(text))
    }
}

/// Ends a script on a thread when its time is over, or when the timer is dropped because its client is gone.
#[derive(Default)]
pub(super) struct Timer {
    pub(super) is_late: Arc<AtomicBool>,
}

impl Timer {
    /// Waits for the script. One call of a library function, such as a sort, cannot be interrupted: then this returns
    /// `None`, because the client need not wait for it.
    pub(super) async fn wait<T>(self, mut script: impl Future<Output = T> + Unpin) -> Option<T> {
        for ticks in 0..THREAD_TICKS * 3 / 2 {
            self.is_late.store(ticks >= THREAD_TICKS, Ordering::Relaxed);
            if let Ok(outcome) = timeout(TICK, &mut script).await {
                return Some(outcome);
            }
        }
        None
    }
}

impl Drop for Timer {
    fn drop(&mut self) {
        self.is_late.store(true, Ordering::Relaxed);
    }
}

pub(super) fn too_slow() -> String {
    format!(
        "ERR the script ran for more than {} ms",
        (TICK * THREAD_TICKS).as_millis()
    )
}
