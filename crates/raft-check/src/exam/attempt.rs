//! One attempt at an exam: the node under test, and the peers that answer it.

use crate::exam::commits::Commits;
use crate::exam::copies::NodeCopies;
use crate::exam::experiments::{Differences, leader_counts};
use crate::exam::live_peer::LivePeer;
use crate::exam::peer::Peer;
use crate::exam::script::{Behaviour, ExpectedReply, Line, Send, Step};
use crate::json::{printable, set};
use crate::message::{Endpoint, Entry, Kind, Meaning, Request, WRITE_VALUES, prefix};
use crate::nodes::{Launch, Problem};
use crate::probe::Reaction;
use crate::spelling::{Ability, EncodedMessage, ReplyCase, Sample, Spelling};
use crate::wire::{Event, Wire};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(super) const TESTED_NODE: usize = 0;
const FOLLOWER_REPLY: &str = "a follower's reply";

/// Why an attempt ends before its script does.
pub(super) enum StopReason {
    Passed,
    /// The node's timer has fired at the wrong moment.
    TimerInterfered(String),
    Unclear(String),
    /// The node has sent something that breaks the rule.
    Wrong(String),
    /// The node has failed to do something in time.
    Overdue(String),
    Problem(Problem),
}

impl From<Problem> for StopReason {
    fn from(problem: Problem) -> Self {
        Self::Problem(problem)
    }
}

pub(super) struct Attempt<'a> {
    launch: &'a dyn Launch,
    pub(super) wire: Wire<'a>,
    pub(super) spelling: &'a Spelling,
    /// The first is a placeholder for the node under test.
    pub(super) peers: Vec<Peer>,
    pub(super) live_peer: Option<LivePeer>,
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
    pub(super) proof_event: Option<usize>,
    /// The line of the script that runs.
    pub(super) line: usize,
    /// The first event of each line so far.
    pub(super) line_starts: Vec<usize>,
    /// The latest leader, and a heartbeat that says nothing new.
    pub(super) keep_alive: Option<(usize, Send)>,
    /// Without these, the checker fills in the hints of its replies by the rules that it has inferred.
    copies: Option<&'a mut NodeCopies>,
    pub(super) has_inferred_hints: bool,
    /// How long the node has waited for each copy.
    pauses: Vec<Duration>,
    /// The `type` or the receiver of a message that the node may be waiting for an answer to.
    pub(super) unanswered: Option<String>,
    /// The terms in which the node has asked for votes.
    pub(super) campaigns: BTreeSet<i64>,
    /// The script's latest request, and the event of its reply.
    pub(super) last_send: Send,
    pub(super) last_reply: Option<usize>,
    /// The events of the requests whose missing reply was taken for a refusal.
    pub(super) ignored: Vec<usize>,
    /// The program answers even what it refuses, so a missing reply is only slow.
    pub(super) is_patient: bool,
    /// Timing may have helped the node to pass.
    pub(super) may_be_lucky: bool,
    /// The guesses that the node has coped with.
    pub(super) harmless: BTreeSet<String>,
    /// How a success of the node differs from one that surely confirms the whole append.
    pub(super) unusual_success: Differences,
    /// A peer confirms the write once, with these fields, and falls silent.
    pub(super) changes_to_confirmation: Option<Differences>,
    /// The previous step was a write.
    pub(super) has_just_written: bool,
    conflicts: Vec<Sample>,
}

impl<'a> Attempt<'a> {
    pub(super) fn new(
        launch: &'a dyn Launch,
        spelling: &'a Spelling,
        nodes: usize,
        copies: Option<&'a mut NodeCopies>,
    ) -> Self {
        Self {
            launch,
            wire: Wire::new(launch.nodes(), &spelling.reader, nodes),
            spelling,
            peers: (0..nodes).map(|_| Peer::default()).collect(),
            live_peer: None,
            commits: Commits::new(spelling.begins_with_no_op()),
            terms: BTreeMap::from([(0, 0)]),
            own_term: 0,
            sent_term: 0,
            values: BTreeMap::new(),
            leaders_log: Vec::new(),
            grants_pre_votes: false,
            written: WRITE_VALUES.start + 99,
            asked: 0,
            guessed: BTreeSet::new(),
            proof_event: None,
            line: 0,
            line_starts: Vec::new(),
            keep_alive: None,
            copies,
            has_inferred_hints: false,
            pauses: Vec::new(),
            unanswered: None,
            campaigns: BTreeSet::new(),
            last_send: Send::HEARTBEAT,
            last_reply: None,
            ignored: Vec::new(),
            is_patient: spelling.has(Ability::Adapter),
            may_be_lucky: false,
            harmless: BTreeSet::new(),
            unusual_success: Vec::new(),
            changes_to_confirmation: None,
            has_just_written: false,
            conflicts: Vec::new(),
        }
    }

    pub(super) fn run(&mut self, script: &[Line]) -> Result<(), StopReason> {
        match self.run_steps(script) {
            Ok(()) | Err(StopReason::Passed) => self.check_silences(),
            // A program may refuse to start in a cluster of even size.
            Err(StopReason::Problem(Problem::Exit(_)))
                if self.peers.len().is_multiple_of(2) && self.own_term == 0 =>
            {
                Ok(())
            }
            Err(stop @ StopReason::Wrong(_)) if !self.unusual_success.is_empty() => {
                let unusual = std::mem::take(&mut self.unusual_success);
                if leader_counts(self.launch, self.spelling, unusual)? {
                    Err(stop)
                } else {
                    Ok(())
                }
            }
            other => other,
        }
    }

    fn run_steps(&mut self, script: &[Line]) -> Result<(), StopReason> {
        self.wire.start(TESTED_NODE)?;
        if script.first().is_some_and(|line| line.step == Step::LateInit) {
            self.let_time_pass(3 * self.spelling.timeout)?;
        }
        self.init(&Value::Null)?;
        for (number, line) in script.iter().enumerate() {
            self.line = number;
            self.line_starts.push(self.wire.transcript.events.len());
            self.step(&line.step)?;
            self.has_just_written = line.step == Step::Write;
            if line.step.is_positive() {
                self.harmless.clone_from(&self.guessed);
            }
        }
        match script.last().map(|line| &line.step) {
            Some(&Step::Send(peer, send)) if send.expected == ExpectedReply::No => {
                self.require_refusal(peer, send)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn init(&mut self, state: &Value) -> Result<(), StopReason> {
        for number in self.wire.init(&[TESTED_NODE], state)? {
            self.observe(number)?;
        }
        self.finish_start()
    }

    /// Returns the real term for a term of the script. A new one is above all that the node has used.
    pub(super) fn term(&mut self, term: i64) -> i64 {
        let (last_script_term, real_term) = self.last_term_mapping();
        if term > last_script_term {
            let next = real_term.max(self.own_term) + 1;
            self.terms.extend([
                (last_script_term + 1, next),
                (term, next + term - last_script_term - 1),
            ]);
        }
        let (known, real_term) = self
            .terms
            .range(..=term)
            .next_back()
            .map_or((0, 0), |(known, real_term)| (*known, *real_term));
        real_term + term - known
    }

    pub(super) fn last_term_mapping(&self) -> (i64, i64) {
        self.terms
            .last_key_value()
            .map_or((0, 0), |(last_script_term, real_term)| {
                (*last_script_term, *real_term)
            })
    }

    /// Returns the names of the fields among the checker's guesses.
    pub(super) fn guessed_fields(&self) -> Vec<String> {
        let names = self
            .guessed
            .iter()
            .filter_map(|guess| guess.strip_prefix('`')?.strip_suffix('`'));
        names.map(str::to_owned).collect()
    }

    pub(super) fn bind_term(&mut self, term: i64, real_term: i64) {
        self.terms.insert(term, real_term);
    }

    pub(super) fn repeat_commands(&mut self, term: i64) {
        for ((index, _), value) in self.values.clone() {
            self.values.entry((index, term)).or_insert(value);
        }
    }

    /// Returns a log with entries of these terms of the script. Different entries have different values, unless the
    /// script has repeated them.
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
    ) -> Result<Option<usize>, StopReason> {
        let (until, pauses) = (self.wire.now() + limit, self.pauses.len());
        while let Some(number) = self
            .wire
            .next(until + self.pauses[pauses..].iter().sum::<Duration>())?
        {
            self.observe(number)?;
            if is_awaited(self, self.wire.event(number)) {
                return Ok(Some(number));
            }
        }
        Ok(None)
    }

    /// Returns whether the node has since campaigned in a later term. It may repeat such a request, which is no different
    /// from a copy that the network has delayed, and says nothing about its role.
    pub(super) fn is_left_over(&self, request: &Request) -> bool {
        request.kind != Kind::PreVote && request.term < self.own_term
    }

    /// Skips the requests that are left over from earlier terms.
    pub(super) fn wait_for_request(
        &mut self,
        limit: Duration,
        is_awaited: impl Fn(&Request) -> bool,
    ) -> Result<Option<Request>, StopReason> {
        let number = self.wait(limit, |attempt, event| {
            (event.request()).is_some_and(|request| !attempt.is_left_over(request) && is_awaited(request))
        })?;
        self.proof_event = number;
        Ok(number.and_then(|number| self.wire.event(number).request().cloned()))
    }

    pub(super) fn let_time_pass(&mut self, time: Duration) -> Result<(), StopReason> {
        self.wait(time, |_, _| false).map(drop)
    }

    pub(super) fn observe(&mut self, number: usize) -> Result<(), Problem> {
        if self.route_for_live_peer(number) {
            return Ok(());
        }
        self.commits.check(&self.wire.transcript, number);
        let event = self.wire.event(number);
        let (Endpoint::Node(to @ 1..), Some(request)) = (event.to, event.request().cloned()) else {
            if event.is_unknown() {
                self.unanswered = Some(printable(
                    event.body()["type"].as_str().unwrap_or("a message"),
                    40,
                ));
            }
            self.wire.transcript.events[number].is_delivered |= self.wire.event(number).reply().is_some();
            return Ok(());
        };
        let request_body = event.body();
        if request.kind != Kind::PreVote {
            self.own_term = self.own_term.max(request.term);
        }
        if request.kind == Kind::Vote {
            self.campaigns.insert(request.term);
        }
        let peer = &mut self.peers[to];
        let grants_pre_vote = self.grants_pre_votes && request.kind == Kind::PreVote;
        let Some(case) = peer
            .handle(&request)
            .or(grants_pre_vote.then_some(ReplyCase::Accepted))
        else {
            self.wire.drop_message(number);
            return Ok(());
        };
        self.wire.transcript.mark_delivered(number);
        let count = if request.kind == Kind::Vote && peer.votes == Some(Behaviour::VotesTwice) {
            2
        } else {
            1
        };
        let sample = Sample {
            from: to,
            to: TESTED_NODE,
            case,
            request,
            request_body,
            term: peer.term,
            log: peer.log.clone(),
            commit: peer.commit,
            snapshot: peer.snapshot,
        };
        if peer.holds(sample.request.kind, case) {
            peer.held.push((number, sample));
            return Ok(());
        }
        (0..count).try_for_each(|_| self.answer(number, &sample, false))
    }

    /// Returns a peer's reply, or `None` if the program would send none.
    fn reply(&mut self, sample: &Sample) -> Result<Option<EncodedMessage>, Problem> {
        let (spelling, request) = (self.spelling, &sample.request);
        let is_plain = sample.case == ReplyCase::Accepted && !spelling.may_skip_reply(request);
        let mut written = spelling.writer.reply(&spelling.reader, sample);
        let is_about_log =
            matches!(request.kind, Kind::Append | Kind::Heartbeat) && spelling.has(Ability::Replicates);
        if is_about_log
            && written
                .as_ref()
                .is_none_or(|written| written.has_hints || !is_plain)
        {
            let Some(copies) = &mut self.copies else {
                self.has_inferred_hints = true;
                return Ok(written);
            };
            self.conflicts
                .extend((sample.case == ReplyCase::Conflict).then(|| sample.clone()));
            let before = self.wire.now();
            let reaction =
                copies.reaction_to(self.launch, spelling, self.peers.len(), sample, &self.conflicts)?;
            self.pauses.push(self.wire.now() - before);
            match reaction {
                Reaction::Reply(body) => {
                    written = Some(EncodedMessage {
                        body,
                        guessed: Vec::new(),
                        has_hints: true,
                    });
                }
                // A leader of an old term must hear of the new one.
                Reaction::Silence if sample.case != ReplyCase::Refused => return Ok(None),
                Reaction::Silence => {}
                Reaction::Unusable if written.as_ref().is_some_and(|written| !written.has_hints) => {}
                Reaction::Unusable => _ = self.guessed.insert(FOLLOWER_REPLY.to_owned()),
            }
        }
        if written.is_none() {
            self.guessed.insert(FOLLOWER_REPLY.to_owned());
        }
        Ok(written)
    }

    /// Sends a peer's reply to the request with the event `number`.
    pub(super) fn answer(&mut self, number: usize, sample: &Sample, is_late: bool) -> Result<(), Problem> {
        let Some(mut written) = self.reply(sample)? else {
            self.wire.drop_message(number);
            return Ok(());
        };
        if !written.body["msg_id"].is_null() {
            written.body["msg_id"] = self.wire.next_id().into();
        }
        let request = &sample.request;
        if sample.case == ReplyCase::Accepted && request.kind == Kind::Append {
            if let Some(changes) = self
                .changes_to_confirmation
                .take_if(|_| request.has_value(self.written))
            {
                for (pointer, value) in changes {
                    set(&mut written.body, &pointer, value);
                }
                self.peers[sample.from].set_behaviour(Behaviour::Silent);
            }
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
            if reply.term.is_none() && sample.term > request.term {
                self.guessed.insert("a reply with a term".to_owned());
            }
        }
        Ok(())
    }

    pub(super) fn send(&mut self, from: usize, written: EncodedMessage, is_late: bool) -> usize {
        self.guessed.extend(written.guessed);
        let number = (self.wire).record(
            Endpoint::Node(from),
            Endpoint::Node(TESTED_NODE),
            &written.body,
            Meaning::Other,
        );
        self.wire.transcript.events[number].is_late = is_late;
        self.wire.deliver(number);
        number
    }
}
