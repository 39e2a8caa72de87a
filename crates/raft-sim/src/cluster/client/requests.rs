//! Client requests: how the client sends them, and how nodes handle and answer them.

use crate::cluster::journal::{AskReason, Causes, EventKind};
use crate::cluster::network::{Content, RequestKind, RequestOutcome};
use crate::cluster::server::PendingRequest;
use crate::cluster::view::SubmissionState;
use crate::cluster::{Cluster, ScheduledEvent};
use crate::id::{Endpoint, EventId, SubmissionId};
use crate::invariants::read_is_current;
use crate::kv::ClientRequest;
use raft::{Index, Instant, NodeId, Outcome, ProposeError, Proposed, Ticket};

impl Cluster {
    /// Creates a submission for a user's request and sends it.
    pub(crate) fn submit(&mut self, ask: ClientRequest, node: NodeId, causes: Causes) {
        let submission = self.add_submission(ask, node);
        self.send_request_in_session(submission, node, AskReason::Told, causes);
    }

    pub(crate) fn add_submission(&mut self, ask: ClientRequest, node: NodeId) -> SubmissionId {
        let submission = self.client.add(ask, node, self.now);
        if let Some(tracked) = self.client.get_mut(submission) {
            tracked.after = self.checker.latest();
        }
        submission
    }

    /// Sends a request to a node as soon as there is a session with room for it.
    pub(crate) fn send_request_in_session(
        &mut self,
        submission: SubmissionId,
        node: NodeId,
        why: AskReason,
        causes: Causes,
    ) {
        if !self.client.must_wait(submission) {
            self.ask(submission, node, why, causes);
            return;
        }
        if let Some(tracked) = self.client.get_mut(submission) {
            tracked.node = node;
            tracked.state = SubmissionState::Registering;
            tracked.retry_causes = causes.clone();
        }
        if let Some(register) = self.client.register(node, self.now) {
            self.ask(register, node, AskReason::Session, causes);
        }
    }

    /// Sends a request to a node without waiting for a session.
    pub(crate) fn ask(&mut self, submission: SubmissionId, node: NodeId, why: AskReason, causes: Causes) {
        let node = self.node_in_reach(submission, node);
        let retry_after = self
            .routine_timeout(submission)
            .or(self.settings.client.retry_after)
            .filter(|_| why != AskReason::SecondClient && !self.is_pinned(submission));
        let is_routine = self.is_routine(submission);
        let entry = self.client.entry(submission);
        let Some(tracked) = self.client.get_mut(submission) else {
            return;
        };
        tracked.attempts = tracked.attempts.saturating_add(1);
        tracked.node = node;
        tracked.state = SubmissionState::Travelling;
        // A routine write is never given up, so it needs no list of attempts, which would grow during an outage.
        if !is_routine {
            tracked.open.insert(tracked.attempts);
        }
        let why = if is_routine && tracked.attempts == 1 {
            AskReason::Routine
        } else {
            why
        };
        let kind = match (entry, &tracked.ask) {
            (None, ClientRequest::Get { key }) => RequestKind::Read(key.clone()),
            (entry, _) => RequestKind::Entry(entry.unwrap_or_default()),
        };
        let (attempt, command) = (tracked.attempts, tracked.ask.to_string());
        let event = self.record(
            None,
            EventKind::Asked {
                submission,
                attempt,
                node,
                command,
                why,
            },
            causes,
        );
        let content = Content::Request {
            submission,
            attempt,
            kind,
        };
        self.send(
            Endpoint::Client,
            Endpoint::Node(node),
            content,
            Causes::one(event),
        );
        if let Some(after) = retry_after {
            self.schedule_retry(submission, self.now.plus(after), AskReason::NoAnswer, event);
        }
    }

    /// Handles a client request that has reached a node.
    pub(crate) fn request(
        &mut self,
        node: NodeId,
        submission: SubmissionId,
        attempt: u32,
        kind: RequestKind,
        event: EventId,
    ) {
        if self.join_earlier_attempt(node, submission, attempt).is_some() {
            return;
        }
        // A leader would not recognise a forwarded retry of a routine write, and would append a copy each time.
        let may_forward = attempt == 1 || self.routine_timeout(submission).is_none();
        self.tickets += 1;
        let (now, ticket) = (self.now, Ticket(self.tickets));
        let committed = self.checker.committed();
        if let RequestKind::Entry(bytes) = &kind {
            self.checker.requested(bytes);
        }
        let early = match &kind {
            RequestKind::Entry(bytes) if !self.settings.host_rules.answered_when_applied => {
                Some(bytes.clone())
            }
            RequestKind::Entry(_) | RequestKind::Read(_) => None,
        };
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let local = server.clock.local(now);
        let Some(core) = &mut server.node else { return };
        let mut propose = |bytes: &[u8]| {
            if may_forward {
                core.propose_or_forward(local, ticket, bytes)
            } else {
                core.propose(local, ticket, bytes).map(Proposed::Appended)
            }
        };
        let result = match kind {
            RequestKind::Entry(bytes) => propose(&bytes).map(|proposed| {
                let pending = PendingRequest::Command { submission, attempt };
                match proposed {
                    Proposed::Appended(entry) => (
                        pending,
                        EventKind::Accepted { submission, entry },
                        SubmissionState::Waiting { entry },
                    ),
                    Proposed::Forwarded { to } => (
                        pending,
                        EventKind::PassedOn { submission, to },
                        SubmissionState::PassedOn { to },
                    ),
                }
            }),
            RequestKind::Read(key) => core
                .read(local, ticket)
                .map(|()| {
                    let pending = PendingRequest::Read {
                        submission,
                        attempt,
                        key,
                        committed,
                    };
                    (
                        pending,
                        EventKind::ReadBegun { submission },
                        SubmissionState::Reading,
                    )
                })
                .map_err(|_| ProposeError::NotLeader { hint: None }),
        };
        match result {
            Ok((pending, what, state)) => {
                server.record_input_cause(event);
                server.tickets.insert(ticket, pending);
                let early = early.and_then(|bytes| match what {
                    EventKind::Accepted { entry, .. } => Some(RequestOutcome::Applied {
                        entry,
                        output: server.machine.clone().apply(entry.index, &bytes),
                    }),
                    _ => None,
                });
                if let EventKind::Accepted { entry, .. } = what {
                    self.note_accepted(node, submission, ticket, entry);
                }
                self.record(Some(node), what, Causes::one(event));
                if let Some(tracked) = self.client.get_mut(submission)
                    && tracked.is_current_attempt(attempt)
                {
                    tracked.state = state;
                }
                if let Some(outcome) = early {
                    self.answer(node, submission, attempt, outcome, Causes::one(event));
                }
            }
            Err(error) => {
                let hint = match error {
                    ProposeError::NotLeader { hint } => hint,
                    _ => None,
                };
                let what = EventKind::SentAway { submission, hint };
                let event = self.record(Some(node), what, Causes::one(event));
                let outcome = RequestOutcome::SentAway { hint };
                self.answer(node, submission, attempt, outcome, Causes::one(event));
            }
        }
        self.drain(node, event);
    }

    /// Answers a request once the core reports its outcome.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(crate) fn reply(&mut self, node: NodeId, ticket: Ticket, outcome: Outcome, causes: Causes) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let Some(pending) = server.tickets.remove(&ticket) else {
            return;
        };
        let (submission, attempt, outcome) = match pending {
            PendingRequest::Change => {
                self.record(Some(node), EventKind::ChangeDecided { outcome }, causes);
                return;
            }
            PendingRequest::Command { submission, attempt } => {
                let outcome = match outcome {
                    Outcome::Applied(entry) => match server.answer(entry.index) {
                        Some(output) => RequestOutcome::Applied { entry, output },
                        None => RequestOutcome::Unknown,
                    },
                    Outcome::NotTaken { .. } => RequestOutcome::SentAway { hint: None },
                    Outcome::Superseded { proposed, by } => {
                        RequestOutcome::Superseded { entry: proposed, by }
                    }
                    Outcome::Unknown => RequestOutcome::Unknown,
                    Outcome::Readable(_) | Outcome::ReadFailed => {
                        unreachable!("{outcome:?} answers a command")
                    }
                    _ => unreachable!("the simulator does not handle {outcome:?}"),
                };
                (submission, attempt, outcome)
            }
            PendingRequest::Read {
                submission,
                attempt,
                key,
                committed,
            } => {
                let outcome = match outcome {
                    Outcome::Readable(_) => {
                        let upto = server
                            .node
                            .as_ref()
                            .map_or(Index::ZERO, raft::Node::applied_index);
                        let answer = server.machine.machine().read(&key);
                        if let Some(violation) = read_is_current::check(node, upto, committed) {
                            let event =
                                self.record(Some(node), EventKind::Read { submission, upto }, causes.clone());
                            self.record_violation(node, violation, event);
                        }
                        RequestOutcome::Read { upto, answer }
                    }
                    Outcome::ReadFailed => RequestOutcome::SentAway { hint: None },
                    Outcome::Applied(_)
                    | Outcome::Superseded { .. }
                    | Outcome::Unknown
                    | Outcome::NotTaken { .. } => unreachable!("{outcome:?} answers a read"),
                    _ => unreachable!("the simulator does not handle {outcome:?}"),
                };
                (submission, attempt, outcome)
            }
        };
        if let Some(tracked) = self.client.get_mut(submission)
            && tracked.is_current_attempt(attempt)
        {
            tracked.state = SubmissionState::Answering;
        }
        self.answer(node, submission, attempt, outcome, causes);
    }

    fn answer(
        &mut self,
        node: NodeId,
        submission: SubmissionId,
        attempt: u32,
        outcome: RequestOutcome,
        causes: Causes,
    ) {
        let content = Content::Answer {
            submission,
            attempt,
            outcome,
        };
        self.send(Endpoint::Node(node), Endpoint::Client, content, causes);
    }

    /// Schedules the next attempt, and cancels an attempt that was scheduled before.
    pub(crate) fn schedule_retry(
        &mut self,
        submission: SubmissionId,
        until: Instant,
        next: AskReason,
        event: EventId,
    ) {
        if let Some(key) = self
            .client
            .get_mut(submission)
            .and_then(|tracked| tracked.timer.take())
        {
            self.queue.remove(key);
        }
        let key = self.schedule(until, ScheduledEvent::ClientTimer(submission));
        if let Some(tracked) = self.client.get_mut(submission) {
            tracked.timer = Some(key);
            tracked.next = next;
            tracked.retry_causes = Causes::one(event);
        }
    }

    /// Sends the next attempt when the client's timeout expires.
    pub(crate) fn client_timer(&mut self, submission: SubmissionId) {
        let nodes = self.nodes();
        let Some(tracked) = self.client.get_mut(submission) else {
            return;
        };
        tracked.timer = None;
        let (why, next) = (tracked.next, NodeId(tracked.round_robin_node.0 % nodes + 1));
        tracked.round_robin_node = next;
        let causes = std::mem::take(&mut tracked.retry_causes);
        let asked = tracked.node;
        let next = self
            .routine_timer(submission, asked, why, &causes)
            .unwrap_or(next);
        self.ask(submission, next, why, causes);
    }
}
