//! One attempt at an exam: the node under test, and the peers that answer it.

use crate::exam::commits::Commits;
use crate::exam::peer::Peer;
use crate::exam::script::{Line, Manner, Step};
use crate::message::{Entry, Kind, Meaning, Party, Request, VALUES, prefix};
use crate::nodes::{Launch, Problem};
use crate::spelling::{Case, Sample, Spelling, Written};
use crate::wire::{Event, Wire};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(super) const YOU: usize = 0;

/// Why an attempt ends before its script does.
pub(super) enum Stop {
    Passed,
    /// The node has started an election at the wrong moment.
    Disturbed,
    Unclear(String),
    /// The node has sent something that breaks the rule.
    Wrong(String),
    /// The node has failed to do something in time.
    Overdue(String),
    Problem(Problem),
}

impl From<Problem> for Stop {
    fn from(problem: Problem) -> Self {
        Self::Problem(problem)
    }
}

pub(super) struct Attempt<'a> {
    pub(super) wire: Wire<'a>,
    pub(super) spelling: &'a Spelling,
    /// The first is a placeholder for the node under test.
    pub(super) peers: Vec<Peer>,
    pub(super) commits: Commits,
    /// The real term for each term of the script at which the two drift apart, because the node has campaigned.
    terms: BTreeMap<i64, i64>,
    /// The highest term in which the node has campaigned or led, and the highest that it has been sent.
    pub(super) own_term: i64,
    pub(super) sent_term: i64,
    /// The value of each entry of the script, by index and term.
    values: BTreeMap<(usize, i64), i64>,
    /// The log of the peer that has last sent entries.
    pub(super) leaders_log: Vec<Entry>,
    pub(super) grants_pre_votes: bool,
    /// The value of the latest write, and the event of the latest request of a client.
    pub(super) written: i64,
    pub(super) asked: usize,
    pub(super) guessed: BTreeSet<String>,
    /// The event that breaks the rule, if it is not the last one.
    pub(super) proof: Option<usize>,
}

impl<'a> Attempt<'a> {
    pub(super) fn new(launch: &'a dyn Launch, spelling: &'a Spelling, nodes: usize) -> Self {
        Self {
            wire: Wire::new(launch.nodes(), &spelling.reader, nodes),
            spelling,
            peers: (0..nodes).map(|_| Peer::default()).collect(),
            commits: Commits::default(),
            terms: BTreeMap::from([(0, 0)]),
            own_term: 0,
            sent_term: 0,
            values: BTreeMap::new(),
            leaders_log: Vec::new(),
            grants_pre_votes: false,
            written: VALUES.start + 99,
            asked: 0,
            guessed: BTreeSet::new(),
            proof: None,
        }
    }

    pub(super) fn run(&mut self, script: &[Line]) -> Result<(), Stop> {
        self.wire.start(YOU)?;
        if script.first().is_some_and(|line| line.step == Step::LateInit) {
            self.pass(3 * self.spelling.timeout)?;
        }
        self.init(&Value::Null)?;
        for line in script {
            match self.step(&line.step) {
                Err(Stop::Wrong(text) | Stop::Overdue(text)) if !line.is_judged => {
                    return Err(Stop::Unclear(format!(
                        "The exam did not get to its point. {text} Fix the other exams first."
                    )));
                }
                other => other?,
            }
        }
        Ok(())
    }

    pub(super) fn init(&mut self, state: &Value) -> Result<(), Stop> {
        for number in self.wire.init(&[YOU], state)? {
            self.observe(number);
        }
        Ok(())
    }

    /// Returns the real term for a term of the script. A new one is above all that the node has used.
    pub(super) fn term(&mut self, term: i64) -> i64 {
        let (top, real) = self.top_term();
        if term > top {
            let next = real.max(self.own_term) + 1;
            self.terms
                .extend([(top + 1, next), (term, next + term - top - 1)]);
        }
        let (known, real) = self
            .terms
            .range(..=term)
            .next_back()
            .map_or((0, 0), |(known, real)| (*known, *real));
        real + term - known
    }

    pub(super) fn top_term(&self) -> (i64, i64) {
        self.terms
            .last_key_value()
            .map_or((0, 0), |(top, real)| (*top, *real))
    }

    pub(super) fn bind_term(&mut self, term: i64, real: i64) {
        self.terms.insert(term, real);
    }

    /// Returns a log with entries of these terms of the script. Different entries have different values.
    pub(super) fn log(&mut self, terms: &[i64]) -> Vec<Entry> {
        let pool = self.spelling.writer.values();
        let entry = |(index, term): (usize, &i64)| {
            let next = pool.get(self.values.len() % pool.len().max(1)).copied();
            let value = next.map(|next| *self.values.entry((index, *term)).or_insert(next));
            Entry {
                term: self.term(*term),
                value,
            }
        };
        let log = terms.iter().enumerate().map(entry).collect();
        if self.values.len() > pool.len() {
            self.guessed
                .insert("entries, because it has seen too few".to_owned());
        }
        log
    }

    /// Lets the peers answer until the node sends the awaited message. Returns its event.
    pub(super) fn wait(
        &mut self,
        limit: Duration,
        mut is_awaited: impl FnMut(&Self, &Event) -> bool,
    ) -> Result<Option<usize>, Stop> {
        let until = self.wire.now() + limit;
        while let Some(number) = self.wire.next(until)? {
            self.observe(number);
            if is_awaited(self, self.wire.event(number)) {
                return Ok(Some(number));
            }
        }
        Ok(None)
    }

    pub(super) fn wait_for_request(
        &mut self,
        limit: Duration,
        is_awaited: impl Fn(&Request) -> bool,
    ) -> Result<Option<Request>, Stop> {
        let number = self.wait(limit, |_, event| event.request().is_some_and(&is_awaited))?;
        self.proof = number;
        Ok(number.and_then(|number| self.wire.event(number).request().cloned()))
    }

    pub(super) fn pass(&mut self, time: Duration) -> Result<(), Stop> {
        self.wait(time, |_, _| false).map(drop)
    }

    fn observe(&mut self, number: usize) {
        self.commits.check(&self.wire.transcript, number);
        let event = self.wire.event(number);
        let (Party::Node(to @ 1..), Some(request)) = (event.to, event.request().cloned()) else {
            self.wire.transcript.events[number].is_delivered |= self.wire.event(number).reply().is_some();
            return;
        };
        let request_body = event.body();
        if request.kind != Kind::PreVote {
            self.own_term = self.own_term.max(request.term);
        }
        let peer = &mut self.peers[to];
        let is_welcome = self.grants_pre_votes && request.kind == Kind::PreVote;
        let Some(case) = peer.handle(&request).or(is_welcome.then_some(Case::Accepted)) else {
            return self.wire.lose(number);
        };
        self.wire.transcript.mark_delivered(number);
        let copies = if request.kind == Kind::Vote && peer.votes == Some(Manner::VotesTwice) {
            2
        } else {
            1
        };
        let sample = Sample {
            from: to,
            to: YOU,
            case,
            request,
            request_body,
            term: peer.term,
            log: peer.log.clone(),
            commit: peer.commit,
        };
        if peer.holds(sample.request.kind, case) {
            peer.held.push((number, sample));
        } else {
            (0..copies).for_each(|_| self.answer(number, &sample, false));
        }
    }

    /// Sends a peer's reply to the request with the event `number`.
    pub(super) fn answer(&mut self, number: usize, sample: &Sample, is_late: bool) {
        let Spelling { reader, writer, .. } = self.spelling;
        let Some(mut written) = writer.reply(reader, sample) else {
            self.guessed.insert("a reply".to_owned());
            return self.wire.lose(number);
        };
        if !written.body["msg_id"].is_null() {
            written.body["msg_id"] = self.wire.next_id().into();
        }
        let request = &sample.request;
        if sample.case == Case::Accepted && request.kind == Kind::Append {
            (self.commits).confirm(
                sample.from,
                request.term,
                prefix(&sample.log, request.end()),
                self.peers.len(),
            );
        }
        self.sent_term = self.sent_term.max(sample.term);
        let sent = self.send(sample.from, written, is_late);
        if let Meaning::Reply(reply) = &mut self.wire.transcript.events[sent].meaning {
            (reply.request, reply.is_paired) = (number, true);
        }
    }

    pub(super) fn send(&mut self, from: usize, written: Written, is_late: bool) -> usize {
        self.guessed.extend(written.guessed);
        let number = (self.wire).record(Party::Node(from), Party::Node(YOU), &written.body, Meaning::Other);
        self.wire.transcript.events[number].is_late = is_late;
        self.wire.deliver(number);
        number
    }
}
