//! Sends a peer's request to the node, and judges its reply.

use crate::exam::attempt::{Attempt, StopReason, TESTED_NODE};
use crate::exam::script::{ExpectedReply, Send};
use crate::exam::steps::{StepResult, name, wrong};
use crate::json::parts;
use crate::message::{Kind, Reply, Request, length, prefix, term_at};
use crate::spelling::{ReplyCase, Sample, Spelling};
use std::time::Duration;

/// How long the node has to answer a request.
pub(super) const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// The same for a request that it may ignore.
const OPTIONAL_ANSWER_TIMEOUT: Duration = Duration::from_millis(400);

impl Attempt<'_> {
    fn request(&self, peer: usize, send: Send) -> Request {
        let (log, term) = (&self.peers[peer].log, self.peers[peer].term);
        let kind = if send.kind == Kind::Heartbeat {
            self.spelling.writer.heartbeat()
        } else {
            send.kind
        };
        let upto = send
            .upto
            .or(send.after.filter(|_| send.kind == Kind::Heartbeat))
            .unwrap_or(length(log));
        let index = match send.kind {
            Kind::Append => send.after.unwrap_or(0),
            _ => upto,
        };
        Request {
            index: if kind == Kind::Heartbeat { 0 } else { index },
            log_term: term_at(log, index).unwrap_or(0),
            entries: prefix(log, upto)[prefix(log, index).len()..].to_vec(),
            commit: Some(send.commit),
            ..Request::new(kind, term)
        }
    }

    /// Sends a peer's request, and returns its event.
    pub(super) fn ask(&mut self, peer: usize, send: Send) -> Result<usize, StopReason> {
        let Spelling { reader, writer, .. } = self.spelling;
        let request = self.request(peer, send);
        let sequence = if send.is_late {
            1
        } else {
            10 + length(&self.wire.transcript.events)
        };
        let written = writer.request(reader, &request, (peer, TESTED_NODE), sequence);
        let mut written = written.ok_or_else(|| {
            StopReason::Unclear("The checker has no sample of a message that the exam needs.".to_owned())
        })?;
        written.body["msg_id"] = self.wire.next_id().into();
        let log = &self.peers[peer].log;
        self.commits.commit(prefix(
            log,
            if send.kind == Kind::Snapshot {
                request.index
            } else {
                send.commit
            },
        ));
        if request.kind.is_from_leader() && request.term >= self.sent_term {
            self.leaders_log.clone_from(log);
            let commit = if send.kind == Kind::Snapshot {
                request.index
            } else {
                send.commit
            };
            let end = if request.kind == Kind::Heartbeat {
                send.after.unwrap_or(length(log))
            } else {
                request.end()
            };
            if !send.is_late {
                let heartbeat = Send {
                    after: Some(end),
                    commit: commit.min(end),
                    ..Send::HEARTBEAT
                };
                self.keep_alive = Some((peer, heartbeat));
            }
        }
        self.sent_term = self.sent_term.max(request.term);
        Ok(self.send(peer, written, send.is_late))
    }

    fn may_skip(&self, peer: usize, send: Send) -> bool {
        self.spelling.may_skip_reply(&self.request(peer, send))
    }

    /// Sends a request, and returns the reply with its event.
    fn call(&mut self, peer: usize, send: Send) -> Result<Option<(usize, Reply)>, StopReason> {
        let first = self.wire.transcript.events.len();
        let limits = match send.expected {
            _ if self.may_skip(peer, send) => [self.spelling.timeout / 8; 2],
            // A node that has a leader may ignore a vote request.
            ExpectedReply::Yes if send.kind == Kind::Vote => {
                [OPTIONAL_ANSWER_TIMEOUT, OPTIONAL_ANSWER_TIMEOUT]
            }
            ExpectedReply::Yes => [OPTIONAL_ANSWER_TIMEOUT, ANSWER_TIMEOUT],
            _ => [OPTIONAL_ANSWER_TIMEOUT / 2, OPTIONAL_ANSWER_TIMEOUT / 2],
        };
        for limit in limits {
            self.ask(peer, send)?;
            let found = self.wait(limit, |_, event| {
                event.reply().is_some_and(|reply| reply.request >= first)
            })?;
            if let Some(number) = found {
                return Ok(self
                    .wire
                    .event(number)
                    .reply()
                    .map(|reply| (number, reply.clone())));
            }
        }
        Ok(None)
    }

    pub(super) fn exchange(&mut self, peer: usize, send: Send) -> StepResult {
        let known_term = self.sent_term.max(self.own_term);
        let mut reply = self.call(peer, send)?;
        let term = self.peers[peer].term;
        let is_ignored = reply
            .as_ref()
            .is_none_or(|(_, reply)| reply.is_success == Some(false) && reply.term < Some(term));
        if send.kind == Kind::Vote && is_ignored && term > known_term {
            // A node may stay loyal to its leader until its own timeout (dissertation §4.2.3).
            self.wait_for_request(self.spelling.overdue(), |request| !request.kind.is_from_leader())?;
            let (last_script_term, real_term) = self.last_term_mapping();
            let real_term = real_term.max(self.own_term + 1);
            self.bind_term(last_script_term, real_term);
            self.set_peer(peer, last_script_term, None);
            reply = self.call(peer, send)?;
        }
        if send.kind != Kind::Vote
            && term > known_term
            && reply
                .as_ref()
                .is_some_and(|(_, reply)| reply.term < Some(term) && reply.is_success != Some(true))
        {
            // A node may only adopt a newer term, and leave the rest to the leader's next attempt.
            reply = self.call(peer, send)?;
        }
        let (request, is_current) = (self.request(peer, send), self.peers[peer].term >= known_term);
        let is_newer_term = |term: i64| term > request.term || (term == request.term && term > known_term);
        let has_later_term = reply
            .as_ref()
            .is_some_and(|(_, reply)| reply.term > Some(request.term));
        let what = match request.kind {
            Kind::Vote => "vote request",
            Kind::Append if !request.entries.is_empty() => "append",
            Kind::Snapshot => "snapshot",
            _ => "heartbeat",
        };
        // A refusal with a later term is never wrong.
        let is_outdated = has_later_term || is_newer_term(self.own_term) && self.own_term > known_term;
        if is_current && is_outdated
            || send.expected == ExpectedReply::Yes && (has_later_term || self.own_term > request.term)
        {
            return Err(StopReason::TimerInterfered(format!(
                "Your node was in a new term before it got {}'s {what}",
                name(peer)
            )));
        }
        let Some((number, reply)) = reply else {
            return match send.expected {
                _ if self.may_skip(peer, send) => Ok(()),
                ExpectedReply::Yes => Err(StopReason::Unclear(self.wire.with_stderr(
                    TESTED_NODE,
                    format!(
                        "Your node did not answer {}'s {what} ({request}). Look for a deadlock",
                        name(peer)
                    ),
                ))),
                ExpectedReply::YesOrPassOnRefusal => Err(StopReason::Passed),
                ExpectedReply::No | ExpectedReply::Any => Ok(()),
            };
        };
        self.proof_event = Some(number);
        if let Some(error) = &reply.error {
            return Err(StopReason::Unclear(format!(
                "Your node answered {}'s {what} with an error: {error}",
                name(peer)
            )));
        }
        if reply.is_success.is_none() && reply.term.is_none() && send.expected == ExpectedReply::No {
            return Err(StopReason::Unclear(format!(
                "Your reply to {}'s {what} has neither a term nor an outcome. Put your term into it.",
                name(peer)
            )));
        }
        let is_success = !has_later_term && reply.is_success.unwrap_or(true);
        let (yes, no) = if request.kind == Kind::Vote {
            ("granted", "refused")
        } else {
            ("accepted", "refused")
        };
        match (send.expected, is_success) {
            (ExpectedReply::Yes, false) => wrong(format!("You {no} {}'s {what}.", name(peer))),
            (ExpectedReply::No, true) if what == "append" && !self.spelling.writer.looks_accepted(&self.wire.event(number).body()) => {
                Err(StopReason::Unclear("Your reply says success, but differs from those that accept entries. Name the field that tells the two apart as `success` in a mapping.".to_owned()))
            }
            (ExpectedReply::No, true) => wrong(format!("You {yes} {}'s {what}.", name(peer))),
            (ExpectedReply::YesOrPassOnRefusal, false) => Err(StopReason::Passed),
            (ExpectedReply::YesOrPassOnRefusal, true) if what == "append" && !self.confirms_all(peer, request, number, &reply) => Err(StopReason::Passed),
            _ => Ok(()),
        }
    }

    /// Returns whether a reply is the one with which the node confirms all entries of an append.
    fn confirms_all(&mut self, peer: usize, request: Request, number: usize, reply: &Reply) -> bool {
        let sample = Sample {
            from: TESTED_NODE,
            to: peer,
            case: ReplyCase::Accepted,
            request_body: self.wire.event(reply.request).body(),
            term: request.term,
            log: prefix(&self.peers[peer].log, request.end()).to_vec(),
            commit: request.commit.unwrap_or(0),
            request,
        };
        let Some(expected_reply) = self.spelling.writer.reply(&self.spelling.reader, &sample) else {
            return false;
        };
        let body = self.wire.event(number).body();
        let is_equivalent = |a, b: &serde_json::Value| {
            (parts(a).iter()).all(|(pointer, value)| {
                value.is_object() || pointer == "/msg_id" || b.pointer(pointer) == Some(value)
            })
        };
        is_equivalent(&expected_reply.body, &body) && is_equivalent(&body, &expected_reply.body)
    }
}
