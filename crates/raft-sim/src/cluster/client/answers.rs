//! Handling of answers at the client. An answer completes a request, or leads to another attempt.

use super::NO_LEADER_PAUSE;
use crate::cluster::Cluster;
use crate::cluster::journal::{AskReason, Causes, EventKind};
use crate::cluster::network::{Content, InFlightMessage, RequestOutcome};
use crate::cluster::view::SubmissionState;
use crate::fingerprint::Tag;
use crate::id::{EventId, SubmissionId};
use crate::kv::{ApplyOutcome, ClientRequest};
use raft::{ClientId, NodeId};

impl Cluster {
    /// Handles an answer at the client. A result settles the submission, even if it answers an earlier
    /// attempt. Other answers to earlier attempts are ignored, because the latest attempt may still succeed.
    pub(crate) fn client_hears(&mut self, flight: &InFlightMessage, causes: Causes) {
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
        let Some(asked) = self.client.get_mut(submission) else {
            return;
        };
        let persists = retries || asked.ask == ClientRequest::Register;
        if asked.state.is_settled() {
            return;
        }
        if matches!(
            outcome,
            RequestOutcome::SentAway { .. } | RequestOutcome::Superseded { .. }
        ) {
            asked.open.remove(attempt);
        }
        let present = asked.is_at(*attempt);
        let (state, what) = match outcome {
            RequestOutcome::Applied { entry, said } => match said {
                ApplyOutcome::Answer(answer) => (
                    SubmissionState::Done {
                        entry: *entry,
                        answer: answer.clone(),
                        at: now,
                    },
                    EventKind::Answered {
                        submission,
                        entry: *entry,
                        answer: answer.clone(),
                    },
                ),
                ApplyOutcome::Registered(client) => {
                    self.registered(submission, *client, event);
                    return;
                }
                ApplyOutcome::Expired => {
                    // The answer can belong to an earlier attempt, so its number is not the number of
                    // attempts.
                    let (attempts, numbered) = (asked.attempts, asked.numbered);
                    self.expired(submission, attempts, numbered.map(|(client, _)| client), event);
                    return;
                }
                ApplyOutcome::Full => {
                    self.sent_away(submission, None, event);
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
            _ if !present => return,
            RequestOutcome::SentAway { hint } => {
                self.sent_away(submission, *hint, event);
                return;
            }
            RequestOutcome::Superseded { .. } | RequestOutcome::Unknown if persists => {
                self.sent_away(submission, None, event);
                return;
            }
            RequestOutcome::Superseded { .. } if !asked.open.is_empty() => {
                // An earlier attempt may still succeed, so wait for its answer or for the next attempt.
                asked.state = SubmissionState::Travelling;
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
        let untrue = self.check_outcome(submission, outcome);
        self.settle_submission(submission, state);
        let heard = self.record(None, what, Causes::one(event));
        if let Some(violation) = untrue {
            self.broken_by(None, violation, Causes::one(heard));
        }
        self.ask_what_waits(event);
    }

    fn settle_submission(&mut self, submission: SubmissionId, state: SubmissionState) {
        let Some(asked) = self.client.get_mut(submission) else {
            return;
        };
        asked.state = state;
        if let Some(key) = asked.timer.take() {
            self.queue.remove(key);
        }
        self.client.settled(submission);
    }

    /// Sends the submissions that waited for the session, while it has room. If there is no session, requests
    /// a new one for them.
    fn ask_what_waits(&mut self, event: EventId) {
        while let Some(waiting) = self.client.next_with_room() {
            let Some(asked) = self.client.get_mut(waiting) else {
                return;
            };
            let (node, mut causes) = (asked.node, std::mem::take(&mut asked.waits_since));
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
        self.ask_what_waits(event);
    }

    /// Handles an expired session. A command that was sent only once was not applied, and is sent again in a
    /// new session. If it was sent more than once, its outcome is unknown.
    fn expired(&mut self, submission: SubmissionId, attempts: u32, client: Option<ClientId>, event: EventId) {
        let now = self.now;
        if let Some(client) = client {
            self.client.expired(client);
        }
        let event = self.record(None, EventKind::SessionExpired { submission }, Causes::one(event));
        if attempts > 1 || client.is_none() {
            self.settle_submission(submission, SubmissionState::Unknown { at: now });
            self.record(None, EventKind::Unknown { submission }, Causes::one(event));
            self.ask_what_waits(event);
            return;
        }
        let Some(asked) = self.client.get_mut(submission) else {
            return;
        };
        let node = asked.node;
        (asked.numbered, asked.attempts) = (None, 0);
        asked.open.clear();
        if let Some(key) = asked.timer.take() {
            self.queue.remove(key);
        }
        self.ask_in_session(submission, node, AskReason::Session, Causes::one(event));
    }

    fn sent_away(&mut self, submission: SubmissionId, hint: Option<NodeId>, event: EventId) {
        let nodes = self.nodes();
        let Some(asked) = self.client.get_mut(submission) else {
            return;
        };
        asked.state = SubmissionState::Refused { hint };
        match hint {
            Some(leader) if leader != asked.node && leader.0 <= nodes => {
                self.ask(submission, leader, AskReason::Hint, Causes::one(event));
            }
            _ => self.client_waits(
                submission,
                self.now.plus(NO_LEADER_PAUSE),
                AskReason::NoLeader,
                event,
            ),
        }
    }
}
