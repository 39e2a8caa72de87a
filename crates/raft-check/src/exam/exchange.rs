//! Sends a peer's request to the node, and judges its reply.

use crate::exam::attempt::{Attempt, StopReason, TESTED_NODE};
use crate::exam::experiments::{Differences, differences};
use crate::exam::script::{ExpectedReply, Send};
use crate::exam::steps::{StepResult, name, wrong};
use crate::json::{self, parts};
use crate::message::{Entry, Kind, Reply, Request, length, prefix, term_at};
use crate::spelling::{Ability, ReplyCase, Sample, Spelling};
use crate::wire::Event;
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

    /// Silence is no refusal if the node is just as silent when it accepts a heartbeat. An entry gets an answer.
    pub(super) fn require_refusal(&mut self, peer: usize, send: Send) -> StepResult {
        if self.last_reply.is_some() || !self.may_skip(peer, send) {
            return Ok(());
        }
        if !self.spelling.has(Ability::Replicates) {
            let text = "Your followers answer no heartbeat, so a refusal does not show. Let them answer, as Figure 2 says.";
            return Err(StopReason::Unclear(text.to_owned()));
        }
        let (term, value) = (self.peers[peer].term, self.spelling.writer.values().pop());
        self.peers[peer].log.push(Entry { term, value });
        self.exchange(
            peer,
            Send {
                kind: Kind::Append,
                ..send
            },
        )
    }

    /// Returns whether the script means a peer to be in an old term.
    fn is_stale(&self, peer: usize) -> bool {
        self.peers[peer].term < self.last_term_mapping().1
    }

    /// Sends a request, and returns the reply with its event.
    fn call(&mut self, peer: usize, send: Send) -> Result<Option<(usize, Reply)>, StopReason> {
        let first = self.wire.transcript.events.len();
        let is_optional = send.may_ignore || self.is_stale(peer);
        let can_pass_silently = is_optional
            || matches!(
                send.expected,
                ExpectedReply::No | ExpectedReply::YesOrPassOnRefusal
            );
        let limits = match send.expected {
            _ if self.may_skip(peer, send) => [self.spelling.timeout / 8; 2],
            _ if can_pass_silently && self.is_patient => [OPTIONAL_ANSWER_TIMEOUT, ANSWER_TIMEOUT],
            // The exam must go on before the node's timer fires.
            _ if is_optional => [self.spelling.timeout / 8; 2],
            expected if expected != ExpectedReply::Yes && send.kind == Kind::Vote && !self.is_patient => {
                [self.spelling.timeout / 6; 2]
            }
            // A node that has a leader may ignore a vote request.
            ExpectedReply::Yes if send.kind == Kind::Vote => {
                [OPTIONAL_ANSWER_TIMEOUT, OPTIONAL_ANSWER_TIMEOUT]
            }
            ExpectedReply::Yes => [OPTIONAL_ANSWER_TIMEOUT, ANSWER_TIMEOUT],
            _ => [OPTIONAL_ANSWER_TIMEOUT / 2, OPTIONAL_ANSWER_TIMEOUT / 2],
        };
        let mut sent = Vec::new();
        for limit in limits {
            sent.push(self.ask(peer, send)?);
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
        if can_pass_silently && !self.may_skip(peer, send) {
            // In the lab, a handler that returns has replied.
            if self.spelling.has(Ability::Adapter) {
                return Err(self.no_answer(peer, &self.request(peer, send)));
            }
            self.ignored.extend(sent);
        }
        Ok(None)
    }

    fn no_answer(&self, peer: usize, request: &Request) -> StopReason {
        let text = format!(
            "Your node did not answer {}'s {} ({request}). Look for a deadlock",
            name(peer),
            noun(request)
        );
        StopReason::Unclear(self.wire.with_stderr(TESTED_NODE, text))
    }

    pub(super) fn exchange(&mut self, peer: usize, mut send: Send) -> StepResult {
        if self.spelling.takes_one_entry && send.kind == Kind::Append && send.expected != ExpectedReply::No {
            let request = self.request(peer, send);
            for index in request.index + 1..request.end() {
                self.exchange_one(
                    peer,
                    Send {
                        upto: Some(index),
                        commit: send.commit.min(index),
                        ..send
                    },
                )?;
                send.after = Some(index);
            }
        }
        self.exchange_one(peer, send)
    }

    /// Returns whether an append replaces an entry that the node may have.
    fn replaces_entry(&self, request: &Request) -> bool {
        let requests = self.wire.transcript.events.iter().filter_map(Event::request);
        requests.flat_map(Request::numbered).any(|(index, old)| {
            request
                .numbered()
                .any(|(at, new)| at == index && new.term != old.term)
        })
    }

    /// Sends a request as often as a correct node may need it, and returns the last reply.
    fn call_until_handled(&mut self, peer: usize, send: Send) -> Result<Option<(usize, Reply)>, StopReason> {
        let (term, known_term) = (self.peers[peer].term, self.sent_term.max(self.own_term));
        let has_old_term =
            |(_, reply): &(usize, Reply)| reply.term < Some(term) && reply.is_success != Some(true);
        let mut earlier = self.wire.transcript.events.iter().filter_map(Event::request);
        let is_new_leader = send.kind.is_from_leader()
            && term >= known_term
            && !earlier.any(|request| request.kind.is_from_leader() && request.term == term);
        let mut reply = self.call(peer, send)?;
        let may_be_unread =
            self.spelling.unread_in_new_term.contains(&send.kind) || reply.as_ref().is_some_and(has_old_term);
        if term > known_term && may_be_unread {
            // A node may only adopt a newer term, and leave the rest to the sender's next attempt.
            reply = self.call(peer, send)?;
        }
        let is_ignored = reply.as_ref().is_none_or(has_old_term);
        if is_ignored && send.may_ignore {
            self.not_lead(term)?;
            return Err(StopReason::Passed);
        }
        if send.kind == Kind::Vote && is_ignored && term > known_term {
            // A node may stay loyal to its leader until its own timeout (dissertation §4.2.3).
            self.wait_for_request(self.spelling.overdue(), |request| !request.kind.is_from_leader())?;
            let (last_script_term, real_term) = self.last_term_mapping();
            let real_term = real_term.max(self.own_term + 1);
            self.bind_term(last_script_term, real_term);
            self.set_peer(peer, last_script_term, None);
            reply = self.call(peer, send)?;
        }
        let is_refused = |reply: &Option<(usize, Reply)>| {
            let outcome = reply.as_ref().and_then(|(_, reply)| reply.is_success);
            send.expected == ExpectedReply::Yes && outcome == Some(false)
        };
        if is_refused(&reply) && is_new_leader {
            // A node may only step down, and accept the next attempt. It need not do so in every role.
            reply = self.call(peer, send)?;
        }
        if is_refused(&reply) && self.replaces_entry(&self.request(peer, send)) {
            // A node may only delete the conflict, and accept the next attempt.
            reply = self.call(peer, send)?;
        }
        Ok(reply)
    }

    fn exchange_one(&mut self, peer: usize, send: Send) -> StepResult {
        let known_term = self.sent_term.max(self.own_term);
        let reply = self.call_until_handled(peer, send)?;
        (self.last_send, self.last_reply) = (send, reply.as_ref().map(|(number, _)| *number));
        let (request, is_current) = (self.request(peer, send), !self.is_stale(peer));
        let is_newer_term = |term: i64| term > request.term || (term == request.term && term > known_term);
        let has_later_term = reply
            .as_ref()
            .is_some_and(|(_, reply)| reply.term > Some(request.term));
        let what = noun(&request);
        // A refusal with a later term is never wrong, and shows nothing.
        let is_outdated = has_later_term || is_newer_term(self.own_term);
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
                ExpectedReply::Yes => Err(self.no_answer(peer, &request)),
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
            (ExpectedReply::YesOrPassOnRefusal, true) if what == "append" => {
                self.unusual_success = self.compare_success(peer, request, number, &reply);
                Ok(())
            }
            _ => {
                self.unusual_success.clear();
                Ok(())
            }
        }
    }

    /// The reply to a request from an old term must have the node's term, in whatever field.
    pub(super) fn check_reply_term(&mut self) -> StepResult {
        self.proof_event = self.last_reply;
        let event = self.last_reply.map(|number| self.wire.event(number));
        let Some((event, reply)) = event.and_then(|event| Some((event, event.reply()?))) else {
            return Ok(());
        };
        let (_, term) = self.last_term_mapping();
        let has_term =
            |(pointer, value): &json::Part<'_>| pointer != "/msg_id" && json::number(value) == Some(term);
        match reply.term {
            _ if reply.term >= Some(term) || parts(&event.body()).iter().any(has_term) => Ok(()),
            Some(told) => wrong(format!(
                "Your reply has term {told}, but you had seen term {term}."
            )),
            None => Err(StopReason::Unclear(
                "Your reply to a request from an old term has no term. Put your term into it.".to_owned(),
            )),
        }
    }

    /// Compares a reply with the one with which the node confirms all entries of an append.
    fn compare_success(&self, peer: usize, request: Request, number: usize, reply: &Reply) -> Differences {
        let sample = Sample {
            from: TESTED_NODE,
            to: peer,
            case: ReplyCase::Accepted,
            request_body: self.wire.event(reply.request).body(),
            term: request.term,
            log: prefix(&self.peers[peer].log, request.end()).to_vec(),
            commit: request.commit.unwrap_or(0),
            snapshot: 0,
            request,
        };
        let usual = self
            .spelling
            .writer
            .reply(&self.spelling.reader, &sample)
            .map(|usual| usual.body);
        differences(&usual.unwrap_or_default(), &self.wire.event(number).body())
    }
}

const fn noun(request: &Request) -> &'static str {
    match request.kind {
        Kind::Vote => "vote request",
        Kind::Append if !request.entries.is_empty() => "append",
        Kind::Snapshot => "snapshot",
        _ => "heartbeat",
    }
}
