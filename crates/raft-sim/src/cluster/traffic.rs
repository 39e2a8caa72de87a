//! The client's routine writes, which it sends one at a time.

mod outages;
mod retries;
mod retry_outages;
mod search;
mod split;

use super::journal::{AskReason, Causes};
use super::{Cluster, QueueKey, ScheduledEvent};
use crate::id::{EventId, SubmissionId};
use crate::kv::{ClientRequest, Command};
use crate::settings::Settings;
use crate::sorted::{SortedMap, SortedSet};
use crate::traffic::KEY;
use outages::Outages;
use raft::{Instant, LogId, Micros, NodeId, Term, Ticket};
use retry_outages::RetryOutages;
use search::LeaderSearch;
use split::Split;

/// In a slow cluster, the timeout grows by at most this factor.
const TIMEOUT_GROWTH_MAX: u64 = 10;

/// The action that has begun the writing. Stored runs depend on the differences.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Writing {
    /// `StartWriting`: an outage lengthens the next timeout.
    Adaptive,
    /// `KeepWriting`.
    Steady,
    /// `MeasureWrites`: the journal has events for a long wait, and none for a retry.
    Measured,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Traffic {
    /// `None` while the writing is off.
    pause: Option<Micros>,
    /// Key of the next write in the event queue.
    timer: Option<QueueKey>,
    pending: Option<PendingWrite>,
    /// Value of the latest write.
    value: i64,
    /// The number of confirmed writes, routine or not.
    confirmed: u64,
    /// All routine submissions, as ranges from first to last.
    submissions: SortedMap<SubmissionId, SubmissionId>,
    /// Values to which a user has set the key of the routine writes.
    typed: SortedSet<i64>,
    /// Node that confirmed the latest write, and the term of its entry.
    served_by: Option<(NodeId, Term)>,
    /// How long the latest write took; zero if it had to wait for a new leader.
    latency: Micros,
    /// `false` after `StartWriting`, whose recordings depend on an outage counting as latency.
    ignores_outages: bool,
    /// Whether `outages` records the events of an outage, or else `retry_outages`.
    is_measured: bool,
    outages: Outages,
    retry_outages: RetryOutages,
    split: Split,
}

#[derive(Clone, Debug)]
struct PendingWrite {
    submission: SubmissionId,
    since: Instant,
    search: LeaderSearch,
    /// `true` if an action may have begun or ended a fault. The write's duration then says nothing about the next.
    is_disturbed: bool,
    /// `true` if queued requests wait for it.
    is_awaited: bool,
    /// The latest entry that each leader has appended for the write, or for a request that it waits for.
    accepted: SortedMap<(NodeId, SubmissionId), (Ticket, LogId)>,
}

impl Traffic {
    pub(super) const fn disturb(&mut self) {
        if let Some(write) = &mut self.pending {
            write.is_disturbed |= self.ignores_outages;
        }
    }

    pub(super) fn note_typed(&mut self, request: &ClientRequest) {
        if let ClientRequest::Command(Command::Set { key, value }) = request
            && key == KEY
        {
            self.typed.insert(*value);
        }
    }

    fn add(&mut self, submission: SubmissionId) {
        let first = match self.submissions.iter().next_back() {
            Some((first, last)) if last.0 + 1 == submission.0 => *first,
            _ => submission,
        };
        self.submissions.insert(first, submission);
    }

    /// The timeout follows the latency, or every write to a slow but healthy cluster would be an outage.
    fn timeout(&self, settings: &Settings) -> Micros {
        let configured = settings.client.retry_after.unwrap_or(Settings::TRAFFIC_TIMEOUT);
        let least = configured.0.max(4 * settings.client.latency.0);
        Micros(
            self.latency
                .0
                .saturating_mul(2)
                .clamp(least, least * TIMEOUT_GROWTH_MAX),
        )
    }
}

fn set(key: &str, value: i64) -> ClientRequest {
    let key = key.to_owned();
    ClientRequest::Command(Command::Set { key, value })
}

impl Cluster {
    /// Returns `true` between [`StartWriting`](crate::Action::StartWriting) and
    /// [`StopWriting`](crate::Action::StopWriting).
    #[must_use]
    pub const fn is_writing(&self) -> bool {
        self.traffic.pause.is_some()
    }

    /// Returns `true` if the client made this submission by itself, however long ago.
    #[must_use]
    pub fn is_routine(&self, submission: SubmissionId) -> bool {
        let range = self.traffic.submissions.range(..=submission).next_back();
        range.is_some_and(|(_, last)| submission <= *last)
    }

    /// Returns `true` if the client has sent this command by itself, and no user has sent the same.
    #[must_use]
    pub fn is_routine_command(&self, command: &Command) -> bool {
        let traffic = &self.traffic;
        matches!(command, Command::Set { key, value }
            if key == KEY && (1..=traffic.value).contains(value) && !traffic.typed.contains(value))
    }

    /// Returns `true` once the client has sent a write by itself.
    #[must_use]
    pub const fn has_routine_writes(&self) -> bool {
        !self.traffic.submissions.is_empty()
    }

    /// Returns the number of writes that were confirmed so far, routine or not.
    #[must_use]
    pub const fn confirmed_writes(&self) -> u64 {
        self.traffic.confirmed
    }

    pub(super) fn start_writing(&mut self, pause: Micros, writing: Writing, event: EventId) {
        let traffic = &mut self.traffic;
        traffic.ignores_outages = writing != Writing::Adaptive;
        let was_writing = traffic.pause.replace(pause).is_some();
        if was_writing || traffic.pending.is_some() {
            return;
        }
        traffic.served_by = None;
        traffic.is_measured = writing == Writing::Measured;
        self.resume_writing(event);
    }

    fn resume_writing(&mut self, cause: EventId) {
        self.traffic.split.end_rest();
        self.send_routine_write(cause);
    }

    pub(super) fn stop_writing(&mut self) {
        self.traffic.pause = None;
        self.abandon_wait_if_idle();
        if let Some(key) = self.traffic.timer.take() {
            self.queue.remove(key);
        }
    }

    pub(super) fn finish_writing(&mut self) {
        self.traffic.split.end_rest();
        self.stop_writing();
        if let Some(write) = &mut self.traffic.pending {
            write.is_awaited = true;
        }
    }

    /// Returns `true` for a routine write that queued requests do not wait for.
    #[must_use]
    pub fn can_be_overtaken(&self, submission: SubmissionId) -> bool {
        let awaited = self.traffic.pending.as_ref().filter(|write| write.is_awaited);
        self.is_routine(submission) && awaited.is_none_or(|write| write.submission != submission)
    }

    pub(super) fn send_routine_write(&mut self, cause: EventId) {
        self.traffic.timer = None;
        if self.traffic.split.rests() {
            return;
        }
        let last = self.traffic.served_by.map(|(node, _)| node);
        let node = last.or_else(|| self.leader()).unwrap_or(NodeId(1));
        self.traffic.value += 1;
        let submission = self.add_submission(set(KEY, self.traffic.value), node);
        self.traffic.add(submission);
        self.send_until_answered(submission, node, AskReason::Routine, cause);
    }

    fn send_until_answered(
        &mut self,
        submission: SubmissionId,
        node: NodeId,
        why: AskReason,
        cause: EventId,
    ) {
        self.begin_wait(cause);
        self.traffic.pending = Some(PendingWrite {
            submission,
            since: self.now,
            search: LeaderSearch::new(node, self.traffic.timeout(&self.settings)),
            is_disturbed: false,
            is_awaited: false,
            accepted: SortedMap::new(),
        });
        self.send_request_in_session(submission, node, why, Causes::one(cause));
        self.retry_blocking_requests(cause);
    }

    /// Schedules the next write, if the settled submission is a routine one. `served_by` is `None` if its
    /// session has expired, so that its outcome is unknown.
    pub(super) fn continue_writing(
        &mut self,
        settled: SubmissionId,
        served_by: Option<(NodeId, Term)>,
        event: EventId,
    ) {
        let write = self.traffic.pending.take_if(|write| write.submission == settled);
        if let Some((leader, _)) = served_by {
            self.traffic.confirmed += 1;
            self.end_wait(settled, leader, event);
        }
        self.abandon_wait_if_idle();
        let Some(write) = write else { return };
        let traffic = &mut self.traffic;
        if served_by.is_some() {
            let is_same_leader = std::mem::replace(&mut traffic.served_by, served_by) == served_by;
            if !is_same_leader {
                traffic.latency = Micros::ZERO;
            } else if !write.is_disturbed {
                traffic.latency = self.now.since(write.since);
            }
            self.end_retry_outage(event);
        }
        if self.is_routine(settled) {
            self.give_up_second_write(event);
        }
        if let Some(pause) = self.traffic.pause {
            self.traffic.timer =
                Some(self.schedule(self.now.plus(pause), ScheduledEvent::RoutineWrite(event)));
        }
    }
}
