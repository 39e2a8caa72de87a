//! What each step of an exam does, and when it has failed.

use crate::exam::attempt::{Attempt, StopReason, TESTED_NODE};
use crate::exam::exchange::ANSWER_TIMEOUT;
use crate::exam::script::{Behaviour, Send, Step};
use crate::message::{Answer, Endpoint, Kind, Meaning, Request, prefix};
use crate::spelling::Ability;
use serde_json::{Value, json};
use std::time::Duration;

/// A node has this long to handle a message that it does not answer.
pub(super) const GRACE_PERIOD: Duration = Duration::from_millis(60);

pub(super) type StepResult = Result<(), StopReason>;

pub(super) fn name(peer: usize) -> char {
    crate::trace::node_letter(peer)
}

pub(super) fn wrong(text: impl Into<String>) -> StepResult {
    Err(StopReason::Wrong(text.into()))
}

fn overdue(what: &str, limit: Duration) -> StopReason {
    StopReason::Overdue(format!("{what} within {:.1} s.", limit.as_secs_f64()))
}

impl Attempt<'_> {
    pub(super) fn step(&mut self, step: &Step) -> StepResult {
        let spelling = self.spelling;
        self.proof_event = None;
        match *step {
            Step::Is { peer, term, ref log } => self.set_peer(peer, term, log.as_deref()),
            Step::Send(peer, send) => return self.exchange(peer, send),
            Step::SetBehaviour(ref peers, behaviour) => peers
                .iter()
                .for_each(|peer| self.peers[*peer].set_behaviour(behaviour)),
            Step::Release(peer, only_old) => return self.release(peer, only_old),
            Step::WaitUntilHeld(peer, count) => {
                let limit = spelling.observation_time() * u32::try_from(count).unwrap_or(1);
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
            Step::CampaignWithWrite => return self.campaign_with_write(),
            Step::LastTerm(term) => return self.check_last_entry(None, Some(term)),
            Step::CampaignDespite(peer, kind) => return self.campaign_despite(peer, kind),
            Step::StayFollower(peer) => return self.stay_follower(peer),
            Step::Lead(term) => return self.lead(term),
            Step::NotLead(term) => {
                let term = term.map(|term| self.term(term)).unwrap_or(self.own_term);
                let leads = |request: &Request| request.kind.is_from_leader() && request.term >= term;
                if let Some(request) = self.wait_for_request(spelling.observation_time(), leads)? {
                    return wrong(format!("You acted as the leader of term {}.", request.term));
                }
            }
            Step::SendHeartbeats => return self.send_heartbeats(),
            Step::StopLeading => return self.stop_leading(),
            Step::Write | Step::WriteAtFollower => return self.write(*step == Step::Write),
            Step::Confirm => return self.confirm(),
            Step::CatchUp(peer) => return self.catch_up(peer),
            Step::CommitNothingElse => {
                if self.commits.violation.is_none() {
                    self.wait(spelling.observation_time(), |attempt, _| {
                        attempt.commits.violation.is_some()
                    })?;
                }
                return self.check_commits();
            }
            Step::ConfirmNothingElse => {
                self.let_time_pass(spelling.observation_time())?;
                self.commits.violation = self.commits.wrong_answer.take();
                return self.check_commits();
            }
            Step::Read => {
                self.asked = self.wire.read(TESTED_NODE);
                return self.let_time_pass(GRACE_PERIOD);
            }
            Step::Answer(index) => return self.answer_read(index),
            Step::AnswerWithValue => {
                if let Some((_, Answer::Read(None))) = self.wait_for_answer(spelling.overdue())? {
                    return wrong("You answered \"x has no value\".");
                }
            }
            Step::GetState(is_leader) => return self.get_state(is_leader),
            Step::Start(is_leader) => return self.check_start(is_leader),
            Step::SnapshotEvery(count) => {
                self.control(
                    &json!({ "type": "take_snapshot", "every": count }),
                    Meaning::Other,
                )?;
            }
            Step::Apply(index) => return self.apply(index),
            Step::Wait => return self.let_time_pass(spelling.observation_time()),
            Step::WaitBriefly => return self.let_time_pass(GRACE_PERIOD),
            Step::WaitForLease => return self.let_time_pass(2 * spelling.timeout),
            Step::LateInit => {}
            Step::Restart => {
                self.keep_alive = None;
                let state = self.control(&json!({ "type": "crash" }), Meaning::Restart)?;
                self.wire.start(TESTED_NODE)?;
                self.commits.restart();
                return self.init(&state["state"]);
            }
            Step::TakeSnapshot => {
                self.control(&json!({ "type": "take_snapshot" }), Meaning::TakeSnapshot)?;
                self.commits.take_snapshot();
                return self.let_time_pass(GRACE_PERIOD);
            }
        }
        Ok(())
    }

    pub(super) fn set_peer(&mut self, peer: usize, term: i64, log: Option<&[i64]>) {
        self.peers[peer].term = self.term(term);
        if let Some(log) = log {
            self.peers[peer].log = self.log(log);
        }
        let state = Meaning::State(self.peers[peer].term, self.peers[peer].log.clone());
        self.wire
            .record(Endpoint::Node(peer), Endpoint::Unknown, &Value::Null, state);
    }

    pub(super) fn control(&mut self, body: &Value, meaning: Meaning) -> Result<Value, StopReason> {
        let kind = body["type"].as_str().unwrap_or_default();
        self.asked = self.wire.control(TESTED_NODE, body.clone(), meaning);
        let answer = self.wait_for_answer(ANSWER_TIMEOUT)?;
        let (number, _) = answer.ok_or_else(|| {
            StopReason::Unclear(format!("Your node did not finish `{kind}`. Look for a deadlock."))
        })?;
        Ok(self.wire.event(number).body())
    }

    fn release(&mut self, peer: usize, only_old: bool) -> StepResult {
        let term = self.own_term;
        let released: Vec<_> = (self.peers[peer].held)
            .extract_if(.., |(_, held)| !only_old || held.request.term < term)
            .collect();
        Ok((released.iter()).try_for_each(|(number, sample)| self.answer(*number, sample, true))?)
    }

    fn next_campaign(&mut self) -> Result<Request, StopReason> {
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

    fn campaign(&mut self, term: i64, last: Option<(i64, Option<i64>)>) -> StepResult {
        let request = self.next_campaign()?;
        self.bind_term(term, request.term);
        // The requests to the other peers are on their way.
        self.let_time_pass(GRACE_PERIOD / 3)?;
        last.map_or(Ok(()), |(index, term)| self.check_last_entry(Some(index), term))
    }

    fn check_last_entry(&mut self, index: Option<i64>, term: Option<i64>) -> StepResult {
        let term = term.map(|term| self.term(term));
        let votes = self
            .wire
            .transcript
            .events
            .iter()
            .enumerate()
            .filter_map(|(number, event)| {
                let request = event.request().filter(|request| request.kind == Kind::Vote)?;
                (event.from == Endpoint::Node(TESTED_NODE)).then_some((number, request))
            });
        let Some((number, request)) = votes.min_by_key(|(_, request)| -request.term) else {
            return Ok(());
        };
        self.proof_event = Some(number);
        let index = index.unwrap_or(request.index);
        if request.index == index && term.is_none_or(|term| term == request.log_term) {
            return Ok(());
        }
        let term = term.map(|term| format!(" (term {term})")).unwrap_or_default();
        wrong(format!(
            "You say that your log ends at {} (term {}), but it must end at {index}{term}.",
            request.index, request.log_term
        ))
    }

    fn campaign_with_write(&mut self) -> StepResult {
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

    /// Repeats a request until the node campaigns. Returns whether it did, and the longest wait for an answer.
    fn repeat_until_campaign(
        &mut self,
        peer: usize,
        kind: Kind,
        time: Duration,
    ) -> Result<(bool, Duration), StopReason> {
        let pause = self.spelling.heartbeat.min(self.spelling.timeout / 5);
        let (until, mut answered, mut longest) = (self.wire.now() + time, self.wire.now(), Duration::ZERO);
        // A node may still repeat a request of the election that it has lost.
        let term = self.own_term;
        let is_new = |request: &Request| {
            request.kind == Kind::PreVote || request.kind == Kind::Vote && request.term > term
        };
        while self.wire.now() < until {
            self.ask(
                peer,
                Send {
                    kind,
                    ..Send::HEARTBEAT
                },
            )?;
            self.proof_event = self.wait(pause, |_, event| {
                longest = longest.max(event.at - answered);
                answered = if event.reply().is_some() {
                    event.at
                } else {
                    answered
                };
                event.request().is_some_and(is_new)
            })?;
            if self.proof_event.is_some() {
                return Ok((true, longest));
            }
        }
        Ok((false, longest))
    }

    fn stay_follower(&mut self, peer: usize) -> StepResult {
        match self.repeat_until_campaign(peer, Kind::Heartbeat, 3 * self.spelling.timeout)? {
            (false, _) => Ok(()),
            // The machine was too busy to deliver the heartbeats in time.
            (true, longest) if longest > self.spelling.timeout * 2 / 5 => {
                Err(StopReason::TimerInterfered(format!(
                    "You started an election while {} sent heartbeats, but you had not answered one for {} ms",
                    name(peer),
                    longest.as_millis()
                )))
            }
            (true, _) => Err(StopReason::Overdue(format!(
                "You started an election while {} sent heartbeats.",
                name(peer)
            ))),
        }
    }

    fn campaign_despite(&mut self, peer: usize, kind: Kind) -> StepResult {
        let limit = self.spelling.overdue();
        match self.repeat_until_campaign(peer, kind, limit)? {
            (true, _) => Ok(()),
            (false, _) => Err(overdue("You started no election", limit)),
        }
    }

    fn lead(&mut self, term: i64) -> StepResult {
        let (after, limit) = (self.sent_term.max(self.own_term), self.spelling.overdue());
        let led = self.wait_for_request(limit, |request| {
            request.kind.is_from_leader() && request.term > after
        })?;
        let request = led.ok_or_else(|| overdue("You did not become the leader", limit))?;
        self.bind_term(term, request.term);
        Ok(())
    }

    fn send_heartbeats(&mut self) -> StepResult {
        let (term, limit) = (self.own_term, self.spelling.overdue());
        self.let_time_pass(self.spelling.observation_time())?;
        for _ in 0..3 {
            let is_heartbeat =
                |request: &Request| request.kind.is_from_leader() || request.kind == Kind::Vote;
            match self.wait_for_request(limit, is_heartbeat)? {
                Some(request) if request.term == term => self.let_time_pass(self.spelling.heartbeat / 2)?,
                Some(_) => {
                    return Err(StopReason::Overdue(
                        "You started a new election, although a majority followed you.".to_owned(),
                    ));
                }
                None => return Err(overdue("You sent no further heartbeat", limit)),
            }
        }
        Ok(())
    }

    fn stop_leading(&mut self) -> StepResult {
        let (term, limit) = (self.own_term, self.spelling.overdue());
        let until = self.wire.now() + limit;
        // Messages that were already on their way may still arrive.
        while let Some(request) = self.wait_for_request(
            self.spelling.observation_time().max(self.spelling.timeout),
            |_| true,
        )? {
            if request.term > term {
                break;
            }
            if request.kind.is_from_leader() && self.wire.now() > until {
                return Err(StopReason::Overdue(format!(
                    "{:.1} s later, you still acted as the leader of term {term}.",
                    limit.as_secs_f64()
                )));
            }
        }
        Ok(())
    }

    /// Sends a client's write. At a leader, waits until its entry is on the way.
    fn write(&mut self, at_leader: bool) -> StepResult {
        self.written += 1;
        self.asked = self.wire.write(TESTED_NODE, self.written);
        let (value, limit) = (
            self.written,
            if at_leader {
                self.spelling.observation_time()
            } else {
                GRACE_PERIOD
            },
        );
        self.wait_for_request(limit, |request| request.has_value(value))?;
        // A leader without a majority may step down by itself.
        let followers = self
            .peers
            .iter()
            .filter(|peer| peer.follows == Some(Behaviour::Follows));
        let must_lead = at_leader && followers.count() >= self.peers.len() / 2;
        match self.wire.transcript.answer(self.asked) {
            Some((_, &Answer::UNAVAILABLE)) if must_lead => Err(StopReason::TimerInterfered(
                "You refused a write, although you had won the election and a majority followed you"
                    .to_owned(),
            )),
            _ => Ok(()),
        }
    }

    fn wait_for_answer(&mut self, limit: Duration) -> Result<Option<(usize, Answer)>, StopReason> {
        let asked = self.asked;
        if self.wire.transcript.answer(asked).is_none() {
            self.wait(
                limit,
                |_, event| matches!(event.meaning, Meaning::Answer(request, _) if request == asked),
            )?;
        }
        let answer = self.wire.transcript.answer(asked);
        self.proof_event = answer.map(|(number, _)| number);
        Ok(answer.map(|(number, answer)| (number, answer.clone())))
    }

    fn confirm(&mut self) -> StepResult {
        let (term, limit) = (self.own_term, self.spelling.overdue());
        match self.wait_for_answer(limit)? {
            Some((_, Answer::Written)) => Ok(()),
            _ if self.own_term > term => Err(StopReason::Overdue(
                "You started a new election instead of confirming the write, although a majority followed you.".to_owned(),
            )),
            Some((_, answer)) => Err(StopReason::Overdue(format!("You answered the write with {answer}."))),
            None => Err(overdue("You did not confirm the write", limit)),
        }
    }

    fn catch_up(&mut self, peer: usize) -> StepResult {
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

    fn check_commits(&mut self) -> StepResult {
        let Some((number, text)) = self.commits.violation.clone() else {
            return Ok(());
        };
        self.proof_event = Some(number);
        wrong(text)
    }

    fn answer_read(&mut self, index: Option<i64>) -> StepResult {
        let entry = index.and_then(|index| prefix(&self.leaders_log, index).last().copied());
        let answer = self.wait_for_answer(self.spelling.observation_time() + 2 * self.spelling.heartbeat)?;
        match (answer, entry.and_then(|entry| entry.value)) {
            (Some((_, Answer::Read(read))), Some(value)) if read != Some(value) => wrong(format!(
                "You answered \"{}\", but x is {value}.",
                Answer::Read(read)
            )),
            (Some((_, answer @ Answer::Read(_))), None) => wrong(format!("You answered \"{answer}\".")),
            _ => Ok(()),
        }
    }

    fn apply(&mut self, index: i64) -> StepResult {
        let limit = self.spelling.overdue();
        let is_done =
            |attempt: &Self| attempt.commits.has_applied(index) || attempt.commits.violation.is_some();
        let until = self.wire.now() + limit;
        // A node may apply only when it next hears from its leader, and must not campaign in the meantime.
        let pause = self.spelling.heartbeat.min(self.spelling.timeout / 3);
        let mut heartbeats = 0;
        while !is_done(self) && self.wait(pause, |attempt, _| is_done(attempt))?.is_none() {
            heartbeats += 1;
            if heartbeats > 3 && !self.spelling.has(Ability::ReportsApplied) {
                break;
            }
            if self.wire.now() > until {
                return Err(overdue(&format!("You did not apply entry {index}"), limit));
            }
            if let Some((peer, heartbeat)) = self.keep_alive {
                self.ask(peer, heartbeat)?;
            }
        }
        self.check_commits()
    }
}
