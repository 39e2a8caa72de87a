//! Handling of answers at the client. An answer completes a request, or leads to another attempt.

use super::NO_LEADER_BACKOFF;
use crate::cluster::Cluster;
use crate::cluster::journal::{AskReason, Causes, EventKind};
use crate::cluster::network::{Content, InFlightMessage, RequestOutcome};
use crate::cluster::view::SubmissionState;
use crate::fingerprint::Tag;
use crate::id::{EventId, SubmissionId};
use crate::kv::{ApplyOutcome, ClientRequest};
use raft::sessions::Request;
use raft::{ClientId, Index, LogId, NodeId, Payload};

impl Cluster {
    /// Handles an answer at the client. A result settles the submission, even if it answers an earlier
    /// attempt. Other answers to earlier attempts are ignored, because the latest attempt may still succeed.
    pub(crate) fn handle_answer(&mut self, flight: &InFlightMessage, causes: Causes) {
        let Content::Answer {
            submission,
            attempt,
            outcome,
        } = &flight.content
        else {
            return;
        };
        let (now, packet, submission) = (self.now, flight.packet, *submission);
        let row = [now.0, packet.name.from.number(), 0, packet.name.count, 101];
        self.fingerprint.row(Tag::Delivery, row);
        let event = self.record(None, EventKind::Delivered(packet), causes);
        // With sessions, the client can safely retry until it has a result: no command is applied twice.
        let retries = self.settings.client.sessions && self.settings.client.retry_after.is_some();
        let is_second = self.second_client() == Some(submission);
        let has_lost_its_serial = self.client.has_lost_its_serial(submission);
        let may_retry = !is_second && !self.is_pinned(submission);
        let retries = may_retry && (retries || self.routine_timeout(submission).is_some());
        let Some(tracked) = self.client.get_mut(submission) else {
            return;
        };
        let keeps_retrying = retries || tracked.ask == ClientRequest::Register;
        if tracked.state.is_settled() {
            return;
        }
        if matches!(
            outcome,
            RequestOutcome::SentAway { .. } | RequestOutcome::Superseded { .. }
        ) {
            tracked.open.remove(attempt);
        }
        let is_current_attempt = tracked.is_current_attempt(*attempt);
        let (state, what) = match outcome {
            // A second client asks only once.
            RequestOutcome::SentAway { .. }
            | RequestOutcome::Applied {
                output: ApplyOutcome::Expired | ApplyOutcome::Full,
                ..
            } if is_second => return self.give_up(submission, event),
            // The session has only skipped the command, and is still open.
            RequestOutcome::Applied {
                output: ApplyOutcome::Expired,
                ..
            } if has_lost_its_serial => return self.give_up(submission, event),
            RequestOutcome::Applied { entry, output } => match output {
                ApplyOutcome::Answer(answer) => {
                    let may_be_copy = tracked.attempts > 1
                        && tracked.session_serial.is_some()
                        && self.settings.host_rules.commands_done_once;
                    let after = tracked.after;
                    let node = packet.name.from.node().filter(|_| may_be_copy);
                    let entry = node
                        .and_then(|node| self.first_copy(node, *entry, after))
                        .unwrap_or(*entry);
                    (
                        SubmissionState::Done {
                            entry,
                            answer: answer.clone(),
                            at: now,
                        },
                        EventKind::Answered {
                            submission,
                            entry,
                            answer: answer.clone(),
                        },
                    )
                }
                ApplyOutcome::Registered(client) => {
                    self.registered(submission, *client, event);
                    return;
                }
                ApplyOutcome::Expired => {
                    // The answer can belong to an earlier attempt, so its number is not the number of
                    // attempts.
                    let (attempts, session_serial) = (tracked.attempts, tracked.session_serial);
                    self.expired(
                        submission,
                        attempts,
                        session_serial.map(|(client, _)| client),
                        event,
                    );
                    return;
                }
                ApplyOutcome::Full => {
                    self.retry_elsewhere(submission, None, event);
                    return;
                }
            },
            RequestOutcome::Read { upto, answer } => (
                SubmissionState::Read {
                    upto: *upto,
                    answer: answer.clone(),
                    at: now,
                },
                EventKind::ReadAnswered {
                    submission,
                    upto: *upto,
                    answer: answer.clone(),
                },
            ),
            _ if !is_current_attempt => return,
            RequestOutcome::SentAway { hint } => {
                self.retry_elsewhere(submission, *hint, event);
                return;
            }
            RequestOutcome::Superseded { .. } | RequestOutcome::Unknown if keeps_retrying => {
                self.retry_elsewhere(submission, None, event);
                return;
            }
            RequestOutcome::Superseded { .. } if !tracked.open.is_empty() => {
                // An earlier attempt may still succeed, so wait for its answer or for the next attempt.
                tracked.state = SubmissionState::Travelling;
                return;
            }
            RequestOutcome::Superseded { entry, by } => (
                SubmissionState::Superseded {
                    entry: *entry,
                    by: *by,
                    at: now,
                },
                EventKind::Superseded {
                    submission,
                    entry: *entry,
                    by: *by,
                },
            ),
            RequestOutcome::Unknown => (
                SubmissionState::Unknown { at: now },
                EventKind::Unknown { submission },
            ),
        };
        let outcome_violation = self.check_outcome(submission, outcome);
        self.settle_submission(submission, state);
        let answer_event = self.record(None, what, Causes::one(event));
        if let Some(violation) = outcome_violation {
            self.record_violation_with_causes(None, violation, Causes::one(answer_event));
        }
        if let RequestOutcome::Applied { entry, .. } = outcome {
            let served_by = packet.name.from.node().map(|node| (node, entry.term));
            self.continue_writing(submission, served_by, answer_event);
        }
        self.send_waiting_submissions(event);
        self.send_head_of_queue(answer_event);
    }

    /// Returns the first entry with the same request as `entry` in a node's log. A session skips the later ones.
    fn first_copy(&self, node: NodeId, entry: LogId, after: Index) -> Option<LogId> {
        let server = self.server(node)?;
        let request = |index| {
            let stored = server.disk.get(index)?;
            let Payload::Command(bytes) = stored.payload else {
                return None;
            };
            match Request::decode(bytes) {
                Ok(Request::Command { client, serial, .. }) => Some((stored.id, (client, serial))),
                _ => None,
            }
        };
        let (_, number) = request(entry.index).filter(|(id, _)| *id == entry)?;
        let mut earlier = (after.next().0..entry.index.0).map(Index).filter_map(request);
        earlier.find_map(|(id, other)| (other == number).then_some(id))
    }

    pub(in crate::cluster) fn give_up(&mut self, submission: SubmissionId, cause: EventId) {
        self.settle_submission(submission, SubmissionState::Unknown { at: self.now });
        self.record(None, EventKind::Unknown { submission }, Causes::one(cause));
    }

    fn settle_submission(&mut self, submission: SubmissionId, state: SubmissionState) {
        let Some(tracked) = self.client.get_mut(submission) else {
            return;
        };
        tracked.state = state;
        if let Some(key) = tracked.timer.take() {
            self.queue.remove(key);
        }
        self.cancel_deadline(submission);
        self.client.settled(submission);
    }

    /// Sends the submissions that waited for the session, while it has room. If there is no session, requests
    /// a new one for them.
    fn send_waiting_submissions(&mut self, event: EventId) {
        while let Some(waiting) = self.client.next_with_room() {
            let Some(tracked) = self.client.get_mut(waiting) else {
                return;
            };
            let (node, mut causes) = (tracked.node, std::mem::take(&mut tracked.retry_causes));
            causes.add(event);
            self.ask(waiting, node, AskReason::Session, causes);
        }
        if let Some(node) = self.client.needs_session()
            && let Some(register) = self.client.register(node, self.now)
        {
            self.ask(register, node, AskReason::Session, Causes::one(event));
        }
    }

    /// Stores a new session and sends the submissions that waited for it.
    fn registered(&mut self, submission: SubmissionId, client: ClientId, event: EventId) {
        let event = self.record(None, EventKind::Registered { client }, Causes::one(event));
        if let Some(key) = self.client.remove(submission).and_then(|one| one.timer) {
            self.queue.remove(key);
        }
        self.client.registered(client);
        self.send_waiting_submissions(event);
    }

    /// Handles an expired session. A command that was sent only once was not applied, and is sent again in a
    /// new session. If it was sent more than once, its outcome is unknown.
    fn expired(&mut self, submission: SubmissionId, attempts: u32, client: Option<ClientId>, event: EventId) {
        if let Some(client) = client {
            self.client.expired(client);
        }
        let event = self.record(None, EventKind::SessionExpired { submission }, Causes::one(event));
        if attempts > 1 || client.is_none() {
            self.give_up(submission, event);
            self.continue_writing(submission, None, event);
            self.send_waiting_submissions(event);
            self.send_head_of_queue(event);
            return;
        }
        let Some(tracked) = self.client.get_mut(submission) else {
            return;
        };
        let node = tracked.node;
        (tracked.session_serial, tracked.attempts) = (None, 0);
        tracked.open.clear();
        if let Some(key) = tracked.timer.take() {
            self.queue.remove(key);
        }
        self.send_request_in_session(submission, node, AskReason::Session, Causes::one(event));
    }

    fn retry_elsewhere(&mut self, submission: SubmissionId, hint: Option<NodeId>, event: EventId) {
        self.cancel_deadline(submission);
        let nodes = self.nodes();
        let Some(tracked) = self.client.get_mut(submission) else {
            return;
        };
        tracked.state = SubmissionState::Refused { hint };
        let asked = tracked.node;
        let is_pinned = tracked.is_pinned;
        let hint = hint.filter(|leader| *leader != asked && leader.0 <= nodes);
        if self.routine_refused(submission, asked, hint, event) {
            return;
        }
        match hint {
            Some(leader) => self.ask(submission, leader, AskReason::Hint, Causes::one(event)),
            None if is_pinned => self.give_up(submission, event),
            None => self.schedule_retry(
                submission,
                self.now.plus(NO_LEADER_BACKOFF),
                AskReason::NoLeader,
                event,
            ),
        }
    }
}
