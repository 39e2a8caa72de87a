//! Simulated client: requests, retries and sessions.
//!
//! If a node refuses a request and names the leader, the client asks the leader next. If a node does not
//! answer, the client tries another one. In a session, the client numbers its commands, so a command that is
//! sent twice is applied only once. Without a session, a command may be applied twice, and the client reports
//! it as never applied only after all attempts have failed.

mod answers;
mod pinned;
mod queue;
mod requests;

use super::journal::{AskReason, Causes};
use super::view::{SubmissionState, SubmissionView};
use crate::id::SubmissionId;
use crate::kv::{ClientRequest, Replica};
use crate::settings::{HostRules, Settings};
use crate::sorted::{SortedMap, SortedSet};
use raft::sessions::Request;
use raft::{ClientId, Index, Instant, Micros, NodeId, Serial};

/// Maximum number of settled submissions to keep.
const SETTLED_SUBMISSIONS_MAX: usize = 64;
/// In a session, the number of a new command minus the number of the oldest unanswered command must be less
/// than this limit. The limit is half the number of answers that a state machine keeps for each session.
const SESSION_SERIAL_WINDOW: u64 = 32;
/// Delay before the next attempt if no leader is known.
pub(crate) const NO_LEADER_BACKOFF: Micros = Micros::from_millis(100);

#[derive(Clone, Debug)]
pub(crate) struct Submission {
    pub(crate) ask: ClientRequest,
    pub(crate) node: NodeId,
    /// Last node chosen by round robin. Leader hints do not change it, so every node is tried eventually.
    pub(crate) round_robin_node: NodeId,
    pub(crate) attempts: u32,
    pub(crate) since: Instant,
    /// Highest log index of all requests that were answered before this one was made. Used only by the
    /// invariant checks.
    pub(crate) after: Index,
    pub(crate) state: SubmissionState,
    /// Key of the next attempt in the event queue.
    pub(crate) timer: Option<super::QueueKey>,
    /// Reason for the next attempt. `retry_causes` contains the events that caused the attempt.
    pub(crate) next: AskReason,
    pub(crate) retry_causes: Causes,
    /// Attempts that may still succeed, because no node has reported their failure.
    pub(crate) open: SortedSet<u32>,
    /// Session of the command, and its number in that session.
    pub(crate) session_serial: Option<(ClientId, Serial)>,
    /// `true` for the request of a [`SubmitTo`](crate::Action::SubmitTo).
    is_pinned: bool,
    /// Key of the event at which the client gives up a pinned request.
    deadline: Option<super::QueueKey>,
}

impl Submission {
    /// Returns `true` if the submission is open and `attempt` is its latest attempt.
    pub(crate) const fn is_current_attempt(&self, attempt: u32) -> bool {
        !self.state.is_settled() && self.attempts == attempt
    }
}

#[derive(Clone, Debug)]
struct Session {
    client: ClientId,
    next: Serial,
    /// Numbers of the unanswered commands.
    open: SortedSet<Serial>,
    /// The same for pinned commands. These may never get an answer, so a number is dropped when it leaves the window.
    pinned: SortedSet<Serial>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Client {
    submissions: SortedMap<SubmissionId, Submission>,
    last_id: u64,
    settled: usize,
    sessions: bool,
    rules: HostRules,
    session: Option<Session>,
    /// Unanswered request for a new session.
    pending_registration: Option<SubmissionId>,
}

impl Session {
    /// Returns `true` if the client may send another command in this session.
    fn has_room(&self) -> bool {
        self.open
            .first()
            .is_none_or(|first| self.next.0 - first.0 < SESSION_SERIAL_WINDOW)
    }

    fn take_serial(&mut self, is_pinned: bool) -> Serial {
        let serial = self.next;
        self.next = serial.next();
        if let Some(&oldest) = self.pinned.first()
            && serial.0 - oldest.0 >= SESSION_SERIAL_WINDOW
        {
            self.pinned.remove(&oldest);
        }
        let numbers = if is_pinned {
            &mut self.pinned
        } else {
            &mut self.open
        };
        numbers.insert(serial);
        serial
    }

    fn release(&mut self, serial: Serial) {
        self.open.remove(&serial);
        self.pinned.remove(&serial);
    }

    fn first_unanswered(&self) -> Option<Serial> {
        self.open
            .first()
            .into_iter()
            .chain(self.pinned.first())
            .min()
            .copied()
    }
}

impl Client {
    pub(crate) fn new(settings: &Settings) -> Self {
        let mut client = Self {
            sessions: settings.client.sessions,
            rules: settings.host_rules,
            ..Self::default()
        };
        if settings.has_known_client() {
            client.registered(Replica::KNOWN_CLIENT);
        }
        client
    }

    pub(crate) fn add(&mut self, ask: ClientRequest, node: NodeId, now: Instant) -> SubmissionId {
        self.last_id += 1;
        let id = SubmissionId(self.last_id);
        let submission = Submission {
            ask,
            node,
            round_robin_node: node,
            attempts: 0,
            since: now,
            after: Index::ZERO,
            state: SubmissionState::Travelling,
            timer: None,
            next: AskReason::Told,
            retry_causes: Causes::NONE,
            open: SortedSet::new(),
            session_serial: None,
            is_pinned: false,
            deadline: None,
        };
        self.submissions.insert(id, submission);
        while self.settled > SETTLED_SUBMISSIONS_MAX {
            self.settled -= 1;
            let oldest = self.submissions.iter().find(|(_, one)| one.state.is_settled());
            if let Some(oldest) = oldest.map(|(id, _)| *id) {
                self.submissions.remove(&oldest);
            }
        }
        id
    }

    /// Returns `true` if a submission must wait until the session is open and has room for it.
    pub(crate) fn must_wait(&self, id: SubmissionId) -> bool {
        let new_command = |submission: &Submission| {
            matches!(submission.ask, ClientRequest::Command(_)) && submission.session_serial.is_none()
        };
        !self.can_send_command() && self.submissions.get(&id).is_some_and(new_command)
    }

    pub(crate) fn can_send_command(&self) -> bool {
        !self.sessions || self.session.as_ref().is_some_and(Session::has_room)
    }

    /// Oldest submission that waits for room in the session, if there is room.
    pub(crate) fn next_with_room(&self) -> Option<SubmissionId> {
        let room = self.session.as_ref().is_some_and(Session::has_room);
        room.then(|| self.waiting().next()).flatten()
    }

    /// Node to ask for a new session, if submissions wait for one and none has been requested.
    pub(crate) fn needs_session(&self) -> Option<NodeId> {
        let without = self.session.is_none() && self.pending_registration.is_none();
        let first = without.then(|| self.waiting().next()).flatten()?;
        self.submissions.get(&first).map(|submission| submission.node)
    }

    /// Submissions that wait for a session, oldest first.
    fn waiting(&self) -> impl Iterator<Item = SubmissionId> {
        let waits = |submission: &Submission| matches!(submission.state, SubmissionState::Registering);
        self.submissions
            .iter()
            .filter(move |(_, submission)| waits(submission))
            .map(|(id, _)| *id)
    }

    /// Unanswered submissions that were sent, and for which no further attempt is scheduled.
    pub(crate) fn sent_without_timeout(&self) -> Vec<SubmissionId> {
        self.submissions
            .iter()
            .filter(|(_, one)| one.attempts > 0 && one.timer.is_none() && !one.state.is_settled())
            .map(|(id, _)| *id)
            .collect()
    }

    /// Creates a request for a session, unless a session or such a request exists.
    pub(crate) fn register(&mut self, node: NodeId, now: Instant) -> Option<SubmissionId> {
        if self.pending_registration.is_some() || self.session.is_some() {
            return None;
        }
        let id = self.add(ClientRequest::Register, node, now);
        self.pending_registration = Some(id);
        Some(id)
    }

    pub(crate) fn registered(&mut self, client: ClientId) {
        self.pending_registration = None;
        self.session = Some(Session {
            client,
            next: Serial(1),
            open: SortedSet::new(),
            pinned: SortedSet::new(),
        });
    }

    /// Removes the submission that requested a session, after the session has been opened.
    pub(crate) fn remove(&mut self, id: SubmissionId) -> Option<Submission> {
        self.submissions.remove(&id)
    }

    /// Drops the session of `client`, which has expired.
    pub(crate) fn expired(&mut self, client: ClientId) {
        if self
            .session
            .as_ref()
            .is_some_and(|session| session.client == client)
        {
            self.session = None;
        }
    }

    /// Encodes a submission as a log entry; `None` for a read. A command gets its number in the session at
    /// the first attempt, and retries use the same number.
    pub(crate) fn entry(&mut self, id: SubmissionId) -> Option<Vec<u8>> {
        // All earlier attempts of a pinned command were refused, so it can take a new number.
        let needs_new_serial = !self.rules.client_keeps_its_number || self.has_lost_its_serial(id);
        let submission = self.submissions.get_mut(&id)?;
        let command = match &submission.ask {
            ClientRequest::Get { .. } => return None,
            ClientRequest::Register => return Some(Request::Register.encode()),
            ClientRequest::Command(command) => command.encode(),
        };
        if needs_new_serial
            && let Some((client, serial)) = submission.session_serial.take()
            && let Some(session) = self.session.as_mut().filter(|session| session.client == client)
        {
            session.release(serial);
        }
        if submission.session_serial.is_none()
            && let Some(session) = &mut self.session
        {
            submission.session_serial = Some((session.client, session.take_serial(submission.is_pinned)));
        }
        let Some((client, serial)) = submission.session_serial else {
            return Some(command);
        };
        let present = self.session.as_ref().filter(|session| session.client == client);
        let first_open = present.and_then(Session::first_unanswered);
        let acknowledged = first_open.unwrap_or(serial).min(serial);
        let request = Request::Command {
            client,
            serial,
            acknowledged,
            command: &command,
        };
        Some(request.encode())
    }

    /// Returns `true` if a pinned command has waited for so long that the session would skip it.
    fn has_lost_its_serial(&self, id: SubmissionId) -> bool {
        let pinned = self
            .submissions
            .get(&id)
            .filter(|submission| submission.is_pinned);
        let numbered = pinned.and_then(|submission| submission.session_serial);
        (numbered.zip(self.session.as_ref())).is_some_and(|((client, serial), session)| {
            session.client == client && !session.pinned.contains(&serial)
        })
    }

    /// Counts a settled submission, and makes room for the next command in its session.
    pub(crate) fn settled(&mut self, id: SubmissionId) {
        self.settled += 1;
        self.release_serial(id);
    }

    /// Must be called once a command will not be sent again.
    pub(crate) fn release_serial(&mut self, id: SubmissionId) {
        let session_serial = self
            .submissions
            .get(&id)
            .and_then(|submission| submission.session_serial);
        if let (Some((client, serial)), Some(session)) = (session_serial, &mut self.session)
            && session.client == client
        {
            session.release(serial);
        }
    }

    pub(crate) fn get_mut(&mut self, id: SubmissionId) -> Option<&mut Submission> {
        self.submissions.get_mut(&id)
    }

    #[cfg(test)]
    pub(crate) fn all(&self) -> impl Iterator<Item = (&SubmissionId, &Submission)> {
        self.submissions.iter()
    }

    /// Submissions for display, excluding the client's internal requests for a session.
    pub(crate) fn views(&self) -> impl Iterator<Item = SubmissionView<'_>> {
        let asked = self
            .submissions
            .iter()
            .filter(|(_, submission)| submission.ask != ClientRequest::Register);
        asked.map(|(id, submission)| SubmissionView {
            id: *id,
            command: &submission.ask,
            node: submission.node,
            attempts: submission.attempts,
            since: submission.since,
            asks_again: submission.timer.map(|(at, _)| at),
            state: &submission.state,
        })
    }
}
