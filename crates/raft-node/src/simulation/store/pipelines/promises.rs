//! Holds what a client has seen against the four promises about pipelines.
//!
//! Where two promises collide, the earlier one holds. That is so in these cases, in which a client looks like one pipeline:
//!
//! - Workers whose open commands fill their link for seconds. They write again, or are let go, when these have arrived.
//!   At a stop, those of several workers can get `TRYAGAIN`.
//! - A steady sender that leaves its link idle for less than a fifth of the time, or whose commands are as long as a packet.
//!   It is rejected until it pauses, and it keeps a node that stops for 25 seconds. The sweep leaves it out.
//! - A slow command that follows the replies to a large pipeline at once. At a stop, it can get `TRYAGAIN`.
//!
//! The rule against late writes also comes before the third promise. A node that was cut off lets a write from that time wait
//! for a lost close, even until it fails. A steady sender's three seconds then begin with that error.
//!
//! A pipeline that arrives exactly as steady or single commands do is taken for them: see "Where a pipeline ends" in `docs/locks.md`.

use crate::server::Settings;
use crate::simulation::store::pipelines::client::{Client, Kind, Reply};
use crate::simulation::store::pipelines::sweep::Case;
use std::ops::Range;
use std::time::Duration;
use tokio::time::Instant;

const STOP_MAX: Duration = Duration::from_secs(25);
const RECOVERY_MAX: Duration = Duration::from_secs(3);
const REPLY_WAIT_MAX: Duration = Duration::from_millis(4_500);
/// Workers whose open commands take longer count as one pipeline.
const FILLED_LINK_MAX: Duration = Duration::from_secs(2);

pub(super) struct Record {
    case: Case,
    pipelines: Vec<Range<usize>>,
    delivered: Vec<Instant>,
    replies: Vec<Reply>,
    closed_at: Option<Instant>,
}

fn ensure(holds: bool, problem: impl FnOnce() -> String) -> Result<(), String> {
    holds.then_some(()).ok_or_else(problem)
}

impl Record {
    pub(super) fn new(case: Case, client: &Client) -> Self {
        Self {
            case,
            pipelines: client.pipelines.take(),
            delivered: client.outbox.delivered.take(),
            replies: client.replies.take(),
            closed_at: client.closed_at.get(),
        }
    }

    pub(super) fn errors(&self) -> usize {
        self.replies.iter().filter(|reply| !reply.is_ok).count()
    }

    fn replies_to(&self, pipeline: &Range<usize>) -> &[Reply] {
        let count = self.replies.len();
        &self.replies[pipeline.start.min(count)..pipeline.end.min(count)]
    }

    fn pipeline_of(&self, command: usize) -> &Range<usize> {
        &self.pipelines[self.pipelines.partition_point(|pipeline| pipeline.end <= command)]
    }

    /// Returns the time that workers get on top, if they count as one pipeline. Meanwhile they get a few replies, and send more.
    fn extra_time(&self) -> Duration {
        let Kind::Workers(count) = self.case.kind else {
            return Duration::ZERO;
        };
        let filled = self.case.link.time_for(count * self.case.value_bytes);
        if filled > FILLED_LINK_MAX {
            2 * filled
        } else {
            Duration::ZERO
        }
    }

    /// Returns when the client last got an error after the time limit of a request without any reply.
    fn last_timeout(&self) -> Option<Instant> {
        let limit = Settings::default().limit;
        let mut pairs = self.replies.array_windows();
        let [_, error] = pairs.rfind(|[before, reply]| !reply.is_ok && reply.at - before.at >= limit)?;
        Some(error.at)
    }

    /// The first promise.
    pub(super) fn no_write_runs_behind_a_failed_one(&self) -> Result<(), String> {
        self.pipelines.iter().try_for_each(|pipeline| {
            let mut rest = self.replies_to(pipeline).iter().skip_while(|reply| reply.is_ok);
            ensure(!rest.any(|reply| reply.is_ok), || {
                format!("the pipeline {pipeline:?} has a gap")
            })
        })
    }

    /// The second promise.
    pub(super) fn stop_cuts_no_pipeline(&self, signal: Instant) -> Result<(), String> {
        let took = self.closed_at.ok_or("the connection stays open")? - signal;
        self.pipelines.iter().try_for_each(|pipeline| {
            let answered = self.replies_to(pipeline).len();
            ensure(
                answered.is_multiple_of(pipeline.len()) || took >= STOP_MAX,
                || format!("the pipeline {pipeline:?} is cut after {answered} replies and {took:?}"),
            )
        })
    }

    /// The first half of the third promise.
    pub(super) fn writes_again(&self, leader_known: Instant) -> Result<(), String> {
        let Some(last_error) = self.replies.iter().rposition(|reply| !reply.is_ok) else {
            return Ok(());
        };
        let success = self.replies.get(last_error + 1).ok_or("it never writes again")?;
        let rejected = self.pipeline_of(last_error);
        let took = if rejected.len() > 1 {
            // It reads that reply only after its next pipeline.
            self.delivered[last_error + 1] - leader_known.max(self.replies[last_error].at)
        } else if matches!(self.case.kind, Kind::Steady(_)) {
            success.at
                - self
                    .last_timeout()
                    .map_or(leader_known, |at| at.max(leader_known))
        } else {
            success.at - leader_known
        };
        ensure(took <= RECOVERY_MAX + self.extra_time(), || {
            format!("it writes again only after {took:?}")
        })
    }

    /// The second half of the third promise. A worker waits for its own reply, and any other client for the next one.
    pub(super) fn no_reply_is_late(&self) -> Result<(), String> {
        let is_worker = matches!(self.case.kind, Kind::Workers(_)) && self.extra_time().is_zero();
        self.replies.iter().enumerate().try_for_each(|(number, reply)| {
            let pipeline = self.pipeline_of(number);
            let mut since = self.delivered.get(pipeline.end - 1).copied().unwrap_or(reply.at);
            if number > 0 && !is_worker {
                since = since.max(self.replies[number - 1].at);
            }
            ensure(reply.at - since <= REPLY_WAIT_MAX, || {
                format!("reply {number} takes {:?}", reply.at - since)
            })
        })
    }

    /// The fourth promise.
    pub(super) fn stop_lets_go(&self, signal: Instant) -> Result<(), String> {
        // The pipeline that the stop has met, or the next one, if the node could not tell that it was another.
        let awaited = (self.pipelines.iter())
            .filter(|pipeline| pipeline.len() > 1)
            .filter_map(|pipeline| Some(self.replies.get(pipeline.end - 1)?.at))
            .filter(|answered| *answered >= signal);
        let since = awaited.take(2).last().unwrap_or(signal);
        let took = self.closed_at.ok_or("the connection stays open")? - since;
        ensure(took <= RECOVERY_MAX + self.extra_time(), || {
            format!("it is let go only after {took:?}, with {} errors", self.errors())
        })
    }
}
