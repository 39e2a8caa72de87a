//! Runs scripts away from the threads that serve connections.

use crate::RequestError;
use crate::kv::{Reply, View};
use crate::server::redis::scripts::batch::{Attempt, Batch, Outcome};
use crate::server::redis::scripts::budget::{Timer, timeout_message};
use crate::server::redis::scripts::job::JobResult;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// The number of long scripts that run at the same time.
const LONG_SCRIPTS_MAX: usize = 2;
/// The same, with those that are over their time and have not stopped yet.
const THREADS_MAX: usize = 8;
/// The number of long scripts that have a turn or have asked for one.
const LONG_TURNS_MAX: usize = 4;

/// The error of a job that has waited for too long.
pub(super) const TURN_TIMEOUT_ERROR: RequestError = RequestError::Busy { waiting: 1 };

pub(super) struct Threads {
    /// The simulation has only one thread.
    is_simulated: bool,
    long: Arc<Semaphore>,
    all: Arc<Semaphore>,
    long_turns: Arc<Semaphore>,
}

/// The right to run a batch.
pub(super) enum Thread {
    Current,
    Short,
    Long(OwnedSemaphorePermit, OwnedSemaphorePermit),
}

impl Threads {
    pub(super) fn new(is_simulated: bool) -> Self {
        let semaphore = |permits| Arc::new(Semaphore::new(permits));
        Self {
            is_simulated,
            long: semaphore(LONG_SCRIPTS_MAX),
            all: semaphore(THREADS_MAX),
            long_turns: semaphore(LONG_TURNS_MAX),
        }
    }

    pub(super) async fn acquire_turn_permit(&self, is_long: bool) -> Option<OwnedSemaphorePermit> {
        let turns = Some(&self.long_turns).filter(|_| is_long)?;
        turns.clone().acquire_owned().await.ok()
    }

    pub(super) async fn reserve(&self, is_long: bool, limit: Duration) -> Result<Thread, RequestError> {
        if self.is_simulated {
            return Ok(Thread::Current);
        }
        if !is_long {
            return Ok(Thread::Short);
        }
        let both = async {
            let long = self.long.clone().acquire_owned().await.ok()?;
            Some(Thread::Long(long, self.all.clone().acquire_owned().await.ok()?))
        };
        timeout(limit, both)
            .await
            .ok()
            .flatten()
            .ok_or(TURN_TIMEOUT_ERROR)
    }
}

impl Thread {
    pub(super) async fn run(self, batch: Batch, view: View, timer: Timer) -> Result<Attempt, RequestError> {
        let (_long, thread) = match self {
            Self::Current => return Ok(batch.run(view)),
            Self::Short => {
                return (spawn_blocking(move || batch.run(view)).await).map_err(|_| RequestError::Stopped);
            }
            Self::Long(long, thread) => (long, thread),
        };
        let running = spawn_blocking(move || (batch.run(view), drop(thread)).0);
        if let Some(attempt) = timer.wait(running).await {
            return attempt.map_err(|_| RequestError::Stopped);
        }
        log::warn!("a script is over its time, and keeps a thread busy until its next loop or call");
        let outcome = Outcome {
            done: vec![JobResult::Refused(Reply::Error(timeout_message()))],
            ..Outcome::default()
        };
        Ok(Attempt {
            outcomes: vec![outcome],
            ..Attempt::default()
        })
    }
}
