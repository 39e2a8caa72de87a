//! What each step of an exam does, and when it has failed.

use crate::exam::attempt::{Attempt, Stop, YOU};
use crate::exam::script::{Expected, Manner, Send, Step};
use crate::message::{Answer, Kind, Meaning, Party, Reply, Request, length, prefix, term_at};
use crate::spelling::Spelling;
use serde_json::{Value, json};
use std::time::Duration;

/// How long the node has to answer a request. After half of that, the request is sent again.
const ANSWER_LIMIT: Duration = Duration::from_secs(3);
/// The same for a request that it may ignore.
const SILENCE: Duration = Duration::from_millis(400);
/// A node has this long to handle a message that it does not answer.
const GRACE: Duration = Duration::from_millis(60);

type Done = Result<(), Stop>;

fn name(peer: usize) -> char {
    crate::trace::letter(peer)
}

fn wrong(text: impl Into<String>) -> Done {
    Err(Stop::Wrong(text.into()))
}

fn overdue(what: &str, limit: Duration) -> Stop {
    Stop::Overdue(format!("{what} within {:.1} s.", limit.as_secs_f64()))
}

impl Attempt<'_> {
    pub(super) fn step(&mut self, step: &Step) -> Done {
        let spelling = self.spelling;
        self.proof = None;
        match *step {
            Step::Is { peer, term, ref log } => self.set_peer(peer, term, log.as_deref()),
            Step::Send(peer, send) => return self.exchange(peer, send),
            Step::Behave(ref peers, manner) => peers.iter().for_each(|peer| self.peers[*peer].behave(manner)),
            Step::Release(peer, only_old) => return self.release(peer, only_old),
            Step::Holding(peer, count) => {
                let limit = spelling.watch() * u32::try_from(count).unwrap_or(1);
                let is_full = |attempt: &Self| {
                    let appends = attempt.peers[peer]
                        .held
                        .iter()
                        .filter(|(_, held)| held.request.kind == Kind::Append);
                    appends.filter(|(_, held)| held.request.end() > 0).count() >= count
                };
                if !is_full(self) {
                    self.wait(limit, |attempt, _| is_full(attempt))?;
                }
            }
            Step::Campaign { term, last } => return self.campaign(term, last),
            Step::KeepWrite => return self.campaign_with_write(),
            Step::CampaignDespite(peer) => return self.campaign_despite(peer),
            Step::StayFollower(peer) => return self.stay_follower(peer),
            Step::Lead(term) => return self.lead(term),
            Step::NotLead(term) => {
                let term = term.map(|term| self.term(term)).unwrap_or(self.own_term);
                let leads = |request: &Request| request.kind.is_from_leader() && request.term >= term;
                if let Some(request) = self.wait_for_request(spelling.watch(), leads)? {
                    return wrong(format!("You acted as the leader of term {}.", request.term));
                }
            }
            Step::SendHeartbeats => return self.send_heartbeats(),
            Step::StopLeading => return self.stop_leading(),
            Step::Write | Step::WriteUnseen => return self.write(*step == Step::Write),
            Step::Confirm => return self.confirm(),
            Step::CatchUp(peer) => return self.catch_up(peer),
            Step::CommitNothingElse => {
                if self.commits.violation.is_none() {
                    self.wait(spelling.watch(), |attempt, _| attempt.commits.violation.is_some())?;
                }
                return self.check_commits();
            }
            Step::ConfirmNothingElse => {
                self.pass(spelling.watch())?;
                self.commits.violation = self.commits.wrong_answer.take();
                return self.check_commits();
            }
            Step::Read => {
                self.asked = self.wire.read(YOU);
                return self.pass(GRACE);
            }
            Step::Answer(index) => return self.answer_read(index),
            Step::Apply(index) => return self.apply(index),
            Step::Wait => return self.pass(spelling.watch()),
            Step::WaitForLease => return self.pass(2 * spelling.timeout),
            Step::LateInit => {}
            Step::Restart => {
                let state = self.control("crash", Meaning::Restart)?;
                self.wire.start(YOU)?;
                self.commits.restart();
                return self.init(&state["state"]);
            }
            Step::TakeSnapshot => {
                self.control("take_snapshot", Meaning::TakeSnapshot)?;
                self.commits.take_snapshot();
                return self.pass(GRACE);
            }
        }
        Ok(())
    }

    fn set_peer(&mut self, peer: usize, term: i64, log: Option<&[i64]>) {
        self.peers[peer].term = self.term(term);
        if let Some(log) = log {
            self.peers[peer].log = self.log(log);
        }
        let state = Meaning::State(self.peers[peer].term, self.peers[peer].log.clone());
        self.wire
            .record(Party::Node(peer), Party::Unknown, &Value::Null, state);
    }

    fn control(&mut self, kind: &str, meaning: Meaning) -> Result<Value, Stop> {
        self.asked = self.wire.control(YOU, json!({ "type": kind }), meaning);
        let answer = self.wait_for_answer(ANSWER_LIMIT)?;
        let (number, _) = answer.ok_or_else(|| {
            Stop::Unclear(format!("Your node did not finish `{kind}`. Look for a deadlock."))
        })?;
        Ok(self.wire.event(number).body())
    }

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
    fn ask(&mut self, peer: usize, send: Send) -> Result<usize, Stop> {
        let Spelling { reader, writer, .. } = self.spelling;
        let request = self.request(peer, send);
        let sequence = if send.is_late {
            1
        } else {
            10 + length(&self.wire.transcript.events)
        };
        let written = writer.request(reader, &request, (peer, YOU), sequence);
        let mut written = written.ok_or_else(|| {
            Stop::Unclear("The checker has no sample of a message that the exam needs.".to_owned())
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
        }
        self.sent_term = self.sent_term.max(request.term);
        Ok(self.send(peer, written, send.is_late))
    }

    /// Sends a request, and returns the reply with its event.
    fn call(&mut self, peer: usize, send: Send) -> Result<Option<(usize, Reply)>, Stop> {
        let first = self.wire.transcript.events.len();
        let limits = match send.expected {
            // A node that has a leader may ignore a vote request.
            Expected::Yes if send.kind == Kind::Vote => [SILENCE, SILENCE],
            Expected::Yes => [SILENCE, ANSWER_LIMIT],
            _ => [SILENCE / 2, SILENCE / 2],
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

    fn exchange(&mut self, peer: usize, send: Send) -> Done {
        let known_term = self.sent_term.max(self.own_term);
        let mut reply = self.call(peer, send)?;
        let term = self.peers[peer].term;
        let is_ignored = reply
            .as_ref()
            .is_none_or(|(_, reply)| reply.is_yes == Some(false) && reply.term < Some(term));
        if send.kind == Kind::Vote && is_ignored && term > known_term {
            // A node may stay loyal to its leader until its own timeout (dissertation §4.2.3).
            self.wait_for_request(self.spelling.overdue(), |request| !request.kind.is_from_leader())?;
            let (top, real) = self.top_term();
            let real = real.max(self.own_term + 1);
            self.bind_term(top, real);
            self.set_peer(peer, top, None);
            reply = self.call(peer, send)?;
        }
        if send.kind != Kind::Vote
            && term > known_term
            && reply
                .as_ref()
                .is_some_and(|(_, reply)| reply.term < Some(term) && reply.is_yes != Some(true))
        {
            // A node may only adopt a newer term, and leave the rest to the leader's next attempt.
            reply = self.call(peer, send)?;
        }
        let (request, is_current) = (self.request(peer, send), self.peers[peer].term >= known_term);
        let has_moved_on = |term: i64| term > request.term || (term == request.term && term > known_term);
        let has_later_term = reply
            .as_ref()
            .is_some_and(|(_, reply)| reply.term > Some(request.term));
        if is_current && (has_later_term || has_moved_on(self.own_term) && self.own_term > known_term) {
            return Err(Stop::Disturbed);
        }
        let what = match request.kind {
            Kind::Vote => "vote request",
            Kind::Append if !request.entries.is_empty() => "append",
            Kind::Snapshot => "snapshot",
            _ => "heartbeat",
        };
        let Some((number, reply)) = reply else {
            return match send.expected {
                Expected::Yes => Err(Stop::Unclear(self.wire.with_stderr(
                    YOU,
                    format!(
                        "Your node did not answer {}'s {what} ({request}). Look for a deadlock",
                        name(peer)
                    ),
                ))),
                Expected::YesOrPass => Err(Stop::Passed),
                Expected::No | Expected::Any => Ok(()),
            };
        };
        self.proof = Some(number);
        if let Some(error) = &reply.error {
            return Err(Stop::Unclear(format!(
                "Your node answered {}'s {what} with an error: {error}",
                name(peer)
            )));
        }
        // Before it has a log, a program often leaves the flag of a heartbeat's reply alone.
        let has_flag = request.kind != Kind::Heartbeat
            || self.spelling.reader.yes.get(&request.kind) != Some(&false.into());
        let is_yes = !has_later_term && reply.is_yes.filter(|_| has_flag).unwrap_or(true);
        let (yes, no) = if request.kind == Kind::Vote {
            ("granted", "refused")
        } else {
            ("accepted", "refused")
        };
        match (send.expected, is_yes) {
            (Expected::Yes, false) => wrong(format!("You {no} {}'s {what}.", name(peer))),
            (Expected::No, true) if what == "append" && !self.spelling.writer.looks_accepted(&self.wire.event(number).body()) => {
                Err(Stop::Unclear("Your reply says success, but differs from those that accept entries. Name the field that tells the two apart as `success` in a mapping.".to_owned()))
            }
            (Expected::No, true) => wrong(format!("You {yes} {}'s {what}.", name(peer))),
            (Expected::YesOrPass, false) => Err(Stop::Passed),
            _ => Ok(()),
        }
    }

    fn release(&mut self, peer: usize, only_old: bool) -> Done {
        let term = self.own_term;
        let released: Vec<_> = (self.peers[peer].held)
            .extract_if(.., |(_, held)| !only_old || held.request.term < term)
            .collect();
        released
            .iter()
            .for_each(|(number, sample)| self.answer(*number, sample, true));
        Ok(())
    }

    fn next_campaign(&mut self) -> Result<Request, Stop> {
        let (term, limit) = (self.own_term.max(self.sent_term), self.spelling.overdue());
        self.grants_pre_votes = true;
        let request =
            self.wait_for_request(limit, |request| request.kind == Kind::Vote && request.term > term)?;
        self.grants_pre_votes = false;
        request.ok_or_else(|| match term {
            0 => overdue("You asked for no votes in a term above 0", limit),
            _ => overdue(&format!("You asked for no votes in a term above {term}"), limit),
        })
    }

    fn campaign(&mut self, term: i64, last: Option<(i64, i64)>) -> Done {
        let request = self.next_campaign()?;
        self.bind_term(term, request.term);
        let proof = self.proof;
        // The requests to the other peers are on their way.
        self.pass(GRACE / 3)?;
        self.proof = proof;
        match last.map(|(index, term)| (index, self.term(term))) {
            Some((index, term)) if (request.index, request.log_term) != (index, term) => wrong(format!(
                "You say that your log ends at {} (term {}), but it must end at {index} (term {term}).",
                request.index, request.log_term
            )),
            _ => Ok(()),
        }
    }

    fn campaign_with_write(&mut self) -> Done {
        let request = self.next_campaign()?;
        let logs = self.peers.iter().flat_map(|peer| (1..).zip(&peer.log));
        let index = logs
            .filter(|(_, entry)| entry.value == Some(self.written))
            .map(|(index, _)| index)
            .max();
        match index.filter(|index| request.index < *index) {
            Some(index) => wrong(format!(
                "Your log ends at {}, but the write is entry {index}.",
                request.index
            )),
            None => Ok(()),
        }
    }

    const HEARTBEAT: Send = Send {
        kind: Kind::Heartbeat,
        after: None,
        upto: None,
        commit: 0,
        is_late: false,
        expected: Expected::Any,
    };

    /// Sends heartbeats until the node campaigns. Returns whether it did, and the longest wait for an answer.
    fn beat(&mut self, peer: usize, time: Duration) -> Result<(bool, Duration), Stop> {
        let pause = self.spelling.heartbeat.min(self.spelling.timeout / 5);
        let (until, mut answered, mut longest) = (self.wire.now() + time, self.wire.now(), Duration::ZERO);
        // A node may still repeat a request of the election that it has lost.
        let term = self.own_term;
        let is_new = |request: &Request| {
            request.kind == Kind::PreVote || request.kind == Kind::Vote && request.term > term
        };
        while self.wire.now() < until {
            self.ask(peer, Self::HEARTBEAT)?;
            self.proof = self.wait(pause, |_, event| {
                longest = longest.max(event.at - answered);
                answered = if event.reply().is_some() {
                    event.at
                } else {
                    answered
                };
                event.request().is_some_and(is_new)
            })?;
            if self.proof.is_some() {
                return Ok((true, longest));
            }
        }
        Ok((false, longest))
    }

    fn stay_follower(&mut self, peer: usize) -> Done {
        match self.beat(peer, 3 * self.spelling.timeout)? {
            (false, _) => Ok(()),
            // The machine was too busy to deliver the heartbeats in time.
            (true, longest) if longest > self.spelling.timeout * 2 / 5 => Err(Stop::Disturbed),
            (true, _) => Err(Stop::Overdue(format!(
                "You started an election while {} sent heartbeats.",
                name(peer)
            ))),
        }
    }

    fn campaign_despite(&mut self, peer: usize) -> Done {
        let limit = self.spelling.overdue();
        match self.beat(peer, limit)? {
            (true, _) => Ok(()),
            (false, _) => Err(overdue("You started no election", limit)),
        }
    }

    fn lead(&mut self, term: i64) -> Done {
        let (after, limit) = (self.sent_term.max(self.own_term), self.spelling.overdue());
        let led = self.wait_for_request(limit, |request| {
            request.kind.is_from_leader() && request.term > after
        })?;
        let request = led.ok_or_else(|| overdue("You did not become the leader", limit))?;
        self.bind_term(term, request.term);
        Ok(())
    }

    fn send_heartbeats(&mut self) -> Done {
        let (term, limit) = (self.own_term, self.spelling.overdue());
        self.pass(self.spelling.watch())?;
        for _ in 0..3 {
            let is_heartbeat =
                |request: &Request| request.kind.is_from_leader() || request.kind == Kind::Vote;
            match self.wait_for_request(limit, is_heartbeat)? {
                Some(request) if request.term == term => self.pass(self.spelling.heartbeat / 2)?,
                Some(_) => {
                    return Err(Stop::Overdue(
                        "You started a new election, although a majority followed you.".to_owned(),
                    ));
                }
                None => return Err(overdue("You sent no further heartbeat", limit)),
            }
        }
        Ok(())
    }

    fn stop_leading(&mut self) -> Done {
        let (term, limit) = (self.own_term, self.spelling.overdue());
        let until = self.wire.now() + limit;
        // Messages that were already on their way may still arrive.
        while let Some(request) =
            self.wait_for_request(self.spelling.watch().max(self.spelling.timeout), |_| true)?
        {
            if request.term > term {
                break;
            }
            if request.kind.is_from_leader() && self.wire.now() > until {
                return Err(Stop::Overdue(format!(
                    "{:.1} s later, you still acted as the leader of term {term}.",
                    limit.as_secs_f64()
                )));
            }
        }
        Ok(())
    }

    /// Sends a client's write. At a leader, waits until its entry is on the way.
    fn write(&mut self, at_leader: bool) -> Done {
        self.written += 1;
        self.asked = self.wire.write(YOU, self.written);
        let (value, limit) = (
            self.written,
            if at_leader { self.spelling.watch() } else { GRACE },
        );
        self.wait_for_request(limit, |request| request.has_value(value))?;
        // A leader without a majority may step down by itself.
        let followers = self
            .peers
            .iter()
            .filter(|peer| peer.follows == Some(Manner::Follows));
        let must_lead = at_leader && followers.count() >= self.peers.len() / 2;
        match self.wire.transcript.answer(self.asked) {
            Some((_, &Answer::UNAVAILABLE)) if must_lead => Err(Stop::Disturbed),
            _ => Ok(()),
        }
    }

    fn wait_for_answer(&mut self, limit: Duration) -> Result<Option<(usize, Answer)>, Stop> {
        let asked = self.asked;
        if self.wire.transcript.answer(asked).is_none() {
            self.wait(
                limit,
                |_, event| matches!(event.meaning, Meaning::Answer(request, _) if request == asked),
            )?;
        }
        let answer = self.wire.transcript.answer(asked);
        self.proof = answer.map(|(number, _)| number);
        Ok(answer.map(|(number, answer)| (number, answer.clone())))
    }

    fn confirm(&mut self) -> Done {
        let (term, limit) = (self.own_term, self.spelling.overdue());
        match self.wait_for_answer(limit)? {
            Some((_, Answer::Written)) => Ok(()),
            _ if self.own_term > term => Err(Stop::Disturbed),
            Some((_, answer)) => Err(Stop::Overdue(format!("You answered the write with {answer}."))),
            None => Err(overdue("You did not confirm the write", limit)),
        }
    }

    fn catch_up(&mut self, peer: usize) -> Done {
        let limit = self.spelling.overdue() + 10 * self.spelling.heartbeat;
        let has_write = |attempt: &Self| {
            attempt.peers[peer]
                .log
                .iter()
                .any(|entry| entry.value == Some(attempt.written))
        };
        if has_write(self) || self.wait(limit, |attempt, _| has_write(attempt))?.is_some() {
            return Ok(());
        }
        Err(overdue(
            &format!("{} did not get the new entry", name(peer)),
            limit,
        ))
    }

    fn check_commits(&mut self) -> Done {
        let Some((number, text)) = self.commits.violation.clone() else {
            return Ok(());
        };
        self.proof = Some(number);
        wrong(text)
    }

    fn answer_read(&mut self, index: Option<i64>) -> Done {
        let entry = index.and_then(|index| prefix(&self.leaders_log, index).last().copied());
        let answer = self.wait_for_answer(self.spelling.watch() + 2 * self.spelling.heartbeat)?;
        match (answer, entry.and_then(|entry| entry.value)) {
            (Some((_, Answer::Read(read))), Some(value)) if read != Some(value) => wrong(format!(
                "You answered \"{}\", but x is {value}.",
                Answer::Read(read)
            )),
            (Some((_, answer @ Answer::Read(_))), None) => wrong(format!("You answered \"{answer}\".")),
            _ => Ok(()),
        }
    }

    fn apply(&mut self, index: i64) -> Done {
        let limit = self.spelling.overdue();
        let is_done =
            |attempt: &Self| attempt.commits.last_applied >= index || attempt.commits.violation.is_some();
        if !is_done(self) && self.wait(limit, |attempt, _| is_done(attempt))?.is_none() {
            return Err(overdue(&format!("You did not apply entry {index}"), limit));
        }
        self.check_commits()
    }
}
