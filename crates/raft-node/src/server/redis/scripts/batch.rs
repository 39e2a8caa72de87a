//! Runs the waiting jobs of several clients on one view, so that they share a commit. This part needs no I/O.

use crate::kv::{Bytes, Reply, View};
use crate::server::redis::scripts::budget::{Budget, Failure, Limits, SHORT_TIME_MAX, timeout_message};
use crate::server::redis::scripts::job::{Context, Job, JobResult};
use crate::server::turns::{Keys, TurnId};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::time::Instant;

/// The size of a log entry, less room for its header.
const TRANSACTION_BYTES_MAX: usize = (16 << 20) - 1_024;
/// A batch takes no further job once its changes and replies have this size, or after `SHORT_TIME_MAX`.
const BYTES_MAX: usize = 1 << 20;
/// Stands for all keys in the turns of scripts that search.
const SEARCH_KEY: &[u8] = b"*";

/// The jobs that follow each other on one connection.
pub(super) type Jobs = Arc<[Arc<Job>]>;

pub(super) struct Batch {
    pub(super) clients: Vec<Jobs>,
    pub(super) limits: Limits,
    pub(super) is_late: Arc<AtomicBool>,
    pub(super) date_offset_ms: i64,
    /// The turn that the transaction ends.
    pub(super) turn: Option<TurnId>,
    /// The keys of other turns.
    pub(super) reserved: Keys,
    /// The first job may have more keys.
    pub(super) keys_max: usize,
}

/// What has become of one client's jobs.
#[derive(Default)]
pub(super) struct Outcome {
    /// The results of its first jobs. They count once the transaction has run.
    pub(super) done: Vec<JobResult>,
    pub(super) has_changes: bool,
    /// A job was refused because of the view's size, which no transaction checks.
    pub(super) exceeds_quota: bool,
    /// Why the next job has not run.
    pub(super) stop_reason: Option<StopReason>,
    /// What the jobs have read or changed.
    pub(super) keys: Vec<Bytes>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StopReason {
    NeedsLongBudget,
    NeedsTurn,
    BatchIsFull,
}

#[derive(Default)]
pub(super) enum Changes {
    #[default]
    None,
    Transaction {
        bytes: Vec<u8>,
        needs_version_3: bool,
    },
    Refused(Reply),
}

#[derive(Default)]
pub(super) struct Attempt {
    /// For the first clients.
    pub(super) outcomes: Vec<Outcome>,
    pub(super) changes: Changes,
    pub(super) key_count: usize,
    /// The earliest expiry time of the keys that the jobs have seen.
    pub(super) first_expiry_ms: Option<u64>,
    /// That key has expired by the view's time, but not yet by the log's.
    pub(super) is_overdue: bool,
    pub(super) uses_time: bool,
}

impl Batch {
    pub(super) fn run(&self, view: View) -> Attempt {
        let (view, started) = (Rc::new(RefCell::new(view)), Instant::now());
        let (mut outcomes, mut reply_bytes, mut is_full) = (Vec::new(), 0, false);
        for jobs in &self.clients {
            let mut outcome = Outcome::default();
            for job in &**jobs {
                match self.run_job(job, &view, &mut outcome) {
                    Ok(done) => {
                        if let JobResult::Ran(replies) = &done {
                            reply_bytes += replies.len();
                        }
                        outcome.done.push(done);
                    }
                    Err(stop_reason) => outcome.stop_reason = Some(stop_reason),
                }
                is_full = reply_bytes + view.borrow().written_bytes() >= BYTES_MAX
                    || started.elapsed() >= SHORT_TIME_MAX;
                if is_full || outcome.stop_reason.is_some() {
                    break;
                }
            }
            outcomes.push(outcome);
            if is_full {
                break;
            }
        }
        let view = view.borrow();
        let first_expiry_ms = view.first_expiry_ms();
        Attempt {
            outcomes,
            changes: self.changes(&view),
            key_count: view.key_count(),
            first_expiry_ms,
            uses_time: view.uses_time(),
            is_overdue: first_expiry_ms.is_some_and(|first_ms| first_ms <= view.time_ms()),
        }
    }

    fn run_job(
        &self,
        job: &Job,
        view: &Rc<RefCell<View>>,
        outcome: &mut Outcome,
    ) -> Result<JobResult, StopReason> {
        let budget = Budget::new(self.limits, self.is_late.clone());
        let result = job.run(&Context::new(view, budget, self.date_offset_ms));
        let mut view = view.borrow_mut();
        let first_key = outcome.keys.len();
        outcome
            .keys
            .extend(view.has_searched().then(|| SEARCH_KEY.into()));
        outcome.keys.extend(view.job_keys().iter().cloned());
        let is_reserved = || {
            outcome.keys[first_key..]
                .iter()
                .any(|key| self.reserved.contains(key))
        };
        let exceeds_quota = view.job_exceeds_quota();
        let dropped = match result {
            Err(Failure::NeedsLongBudget) => Err(StopReason::NeedsLongBudget),
            Err(Failure::Exceeded(text) | Failure::Error(text)) => Ok(JobResult::Refused(Reply::Error(text))),
            // Without a transaction there is no conflict.
            Ok(_) if (view.has_changes() || view.job_has_changes()) && is_reserved() => {
                Err(StopReason::NeedsTurn)
            }
            Ok(_) if view.job_adds_keys_beyond(self.keys_max) => Err(StopReason::BatchIsFull),
            // The store would refuse the whole transaction. Without the earlier jobs' writes, this one may fit.
            Ok(_) if exceeds_quota && view.has_writes() => Err(StopReason::BatchIsFull),
            Ok(_) if exceeds_quota => {
                outcome.exceeds_quota = true;
                Ok(JobResult::Refused(view.refuse_at_quota()))
            }
            Ok(done) => {
                outcome.has_changes |= view.job_has_changes();
                view.keep_job();
                return Ok(done);
            }
        };
        view.drop_job();
        dropped
    }

    fn changes(&self, view: &View) -> Changes {
        if !view.has_changes() {
            return Changes::None;
        }
        let end = self.turn.map(TurnId::end);
        match view.transaction(end.as_ref(), TRANSACTION_BYTES_MAX) {
            None => Changes::Refused(Reply::Error("ERR the script's changes exceed 16 MiB".to_owned())),
            // The transaction repeats the searches, which may have been cut short.
            Some(_) if self.is_late.load(Ordering::Relaxed) => {
                Changes::Refused(Reply::Error(timeout_message()))
            }
            Some(bytes) => Changes::Transaction {
                bytes,
                needs_version_3: view.needs_version_3(),
            },
        }
    }
}
