//! Learns a program's spelling from a calm cluster of three nodes.
//!
//! The run has two leaders and a node that falls behind, so that terms, ids and indexes vary. It ends early where a
//! half-written Raft does.

use crate::buffering;
use crate::exam;
use crate::lateness;
use crate::message::{Answer, Endpoint, Kind, Meaning, Reply, Request, WRITE_VALUES};
use crate::nodes::{Launch, Problem};
use crate::probe;
use crate::spelling::{Ability, Dialect, Doubts, Mapping, Reader, ReplyCase, Spelling, Writer, calibrate};
use crate::wire::{Event, SLOW_INIT_THRESHOLD, Transcript, Wire};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const NODES: usize = 3;
const TIMEOUT_MIN: Duration = Duration::from_millis(100);
/// The time limit for the first vote request.
const FIRST_ELECTION_TIMEOUT: Duration = Duration::from_secs(12);
/// After this many vote requests without a leader, there will be none.
const VOTE_REQUESTS_MAX: usize = 40;
/// Nodes that send each other nothing wait for no delivery, so only a stall this long can hide what they do.
const SILENCE_LATENESS_MAX: Duration = Duration::from_secs(1);
const FLOOD_MESSAGES_PER_SECOND: usize = 1_000;
/// The number of entries that exams can choose from.
const SAMPLE_WRITES: usize = 8;
/// The number of writes that are sent at once.
const BURST_WRITES: usize = 6;
/// Messages that follow each other within this time belong to the same round.
const ROUND_TIME: Duration = Duration::from_millis(4);
const LEADERS: usize = 2;
/// With more leaders than nodes, their ids cannot rise in step with their terms.
const LEADERS_FOR_IDS: usize = NODES + 1;

struct Listener<'a> {
    wire: Wire<'a>,
    /// The node that is cut off.
    isolated: Option<usize>,
    /// The latest term with a leader, and that leader.
    leader: Option<(i64, usize)>,
    timeout: Duration,
    measured_timeout: Duration,
    heartbeat: Option<Duration>,
    next_value: i64,
}

/// What a calm run has shown.
struct FaultFreeRun {
    events: Vec<Event>,
    supports: Vec<String>,
    timeout: Duration,
    measured_timeout: Duration,
    heartbeat: Duration,
    persists: bool,
    hang: Option<String>,
    /// A crash or a flood.
    early_end: Option<Problem>,
    was_late: bool,
    /// Messages have arrived in bursts, as they do if the program does not flush its output.
    has_bursts: bool,
}

pub(crate) fn listen(
    launch: &dyn Launch,
    mapping: &Mapping,
    has_own_clients: bool,
) -> Result<Spelling, Problem> {
    let mut reader = Reader {
        mapping: mapping.clone(),
        ..Reader::default()
    };
    let mut fault_free_run = FaultFreeRun::run(launch, &reader, has_own_clients, LEADERS);
    // The other dialect may help a program. A lab that seems finished gets a second chance before it is blamed.
    let needs_retry = match &fault_free_run {
        Ok(fault_free_run) if has_own_clients => {
            fault_free_run.health() < FaultFreeRun::FULL_HEALTH
                && fault_free_run.health() != FaultFreeRun::SILENT_PROGRAM_HEALTH
        }
        Ok(fault_free_run) => {
            fault_free_run.health() < FaultFreeRun::FULL_HEALTH
                && (fault_free_run.persists || fault_free_run.hang.is_some())
        }
        Err(problem) => has_own_clients && matches!(problem, Problem::Exit(_) | Problem::Output(_)),
    };
    if needs_retry {
        let other = Reader {
            dialect: if has_own_clients {
                Dialect::Maelstrom
            } else {
                reader.dialect
            },
            ..reader.clone()
        };
        match FaultFreeRun::run(launch, &other, has_own_clients, LEADERS) {
            Ok(better) if Some(better.health()) > fault_free_run.as_ref().ok().map(FaultFreeRun::health) => {
                (reader, fault_free_run) = (other, Ok(better));
            }
            Err(Problem::Interrupted) => return Err(Problem::Interrupted),
            _ => {}
        }
    }
    let mut fault_free_run = fault_free_run?;
    let mut learned = fault_free_run.learn(&reader);
    if learned.2.has_ambiguous_id()
        && let Some(longer) = probe::none_if_crashed(FaultFreeRun::run(
            launch,
            &reader,
            has_own_clients,
            LEADERS_FOR_IDS,
        ))?
        && longer.health() >= fault_free_run.health()
    {
        (learned, fault_free_run) = (longer.learn(&reader), longer);
    }
    reader.voted_for = probe::ask_voted_for(launch, &learned.0, &learned.2)?;
    if reader.voted_for.is_some() {
        learned = fault_free_run.learn(&reader);
    }
    let (reader, transcript, writer) = learned;
    let mut spelling = Spelling {
        writer,
        doubts: Doubts::find(&transcript, &reader),
        reader,
        abilities: Vec::new(),
        supports: fault_free_run.supports,
        timeout: fault_free_run.timeout,
measured_timeout: fault_free_run.measured_timeout,
        heartbeat: fault_free_run.heartbeat,
        unanswered: [Kind::Append, Kind::Heartbeat].into_iter().filter(|kind| is_unanswered(&transcript, *kind)).collect(),
        obstacle: (fault_free_run.events.iter().find_map(Event::unknown_receiver)).map(|receiver| {
            format!(
                "Your program sends messages to {receiver:?}, which get no answer: a check has only the nodes in `init` \
                 and clients, and none of Maelstrom's services."
            )
        }),
        obstructed: None,
        takes_one_entry: false,
        installs_snapshots: false,
        unread_in_new_term: Vec::new(),
        early_end: fault_free_run.early_end.as_ref().map(Problem::to_string),
        hang: fault_free_run.hang,
        was_late: fault_free_run.was_late,
        fault_free_run: transcript,
    };
    if fault_free_run.has_bursts {
        spelling.obstacle = Some(format!(
            "Your messages arrived late, and several at a time. {}",
            lateness::EXCUSE
        ));
    }
    spelling.abilities = abilities(&spelling.fault_free_run, &spelling);
    spelling
        .abilities
        .extend(fault_free_run.persists.then_some(Ability::Persists));
    (spelling.abilities).push(if has_own_clients {
        Ability::OwnClients
    } else {
        Ability::Adapter
    });
    probe::learn_vote_refusal(launch, &mut spelling)?;
    probe::learn_replies_to_old_terms(launch, &mut spelling)?;
    if spelling.has(Ability::Replicates) {
        let messages: Vec<_> = fault_free_run
            .events
            .iter()
            .map(|event| event.body().to_string())
            .collect();
        if let Some(typo) = mapping.find_typo(&messages) {
            return Err(Problem::Usage(typo));
        }
        if applies_batches_by_command(&spelling.fault_free_run) {
            let text = "Your entries hold several writes. Send one `applied` for each entry, with the value of its latest write.";
            spelling.obstacle = Some(text.to_owned());
        }
        if probe::begins_with_a_log(launch, &spelling)? {
            spelling.obstructed = Some(Ability::Campaigns);
            spelling.obstacle = Some(
                "A fresh copy of your program began with the log of an earlier one. Keep its files in the current \
                 directory under the node's name, or in memory, and delete those that it has left."
                    .to_owned(),
            );
        } else if spelling.doubts.fields(false).is_none() {
            if exam::refuses_append_of_new_term(launch, &spelling)? {
                spelling.unread_in_new_term = vec![Kind::Append, Kind::Heartbeat];
            }
            spelling.takes_one_entry = exam::takes_one_entry(launch, &spelling)?;
            probe::learn_append_replies(launch, &mut spelling)?;
            if spelling.has(Ability::Snapshots) {
                exam::learn_snapshot_handling(launch, &mut spelling)?;
            }
            let is_flag = spelling
                .reader
                .success_outcome
                .get(&Kind::Append)
                .is_some_and(serde_json::Value::is_boolean);
            if !is_flag && !spelling.writer.has_accepted_entries() {
                let text = "The checker has not learned which value in your replies to appends means success. Give them a \
                            field `success` that is true or false.";
                spelling.obstructed = Some(Ability::Replicates);
                spelling.obstacle = Some(text.to_owned());
            }
        }
    }
    Ok(spelling)
}

impl FaultFreeRun {
    const FULL_HEALTH: (bool, bool, usize, bool) = (true, true, 2 * NODES, true);
    const SILENT_PROGRAM_HEALTH: (bool, bool, usize, bool) = (true, true, 0, false);

    /// Gives the program a second chance if the checker has been late.
    fn run(
        launch: &dyn Launch,
        reader: &Reader,
        has_own_clients: bool,
        leaders: usize,
    ) -> Result<Self, Problem> {
        let first = Self::run_once(launch, reader, has_own_clients, leaders)?;
        if !first.was_late || first.health() == Self::FULL_HEALTH {
            return Ok(first);
        }
        let second = Self::run_once(launch, reader, has_own_clients, leaders)?;
        Ok(if second.health() < first.health() {
            first
        } else {
            second
        })
    }

    fn run_once(
        launch: &dyn Launch,
        reader: &Reader,
        has_own_clients: bool,
        leaders: usize,
    ) -> Result<Self, Problem> {
        let mut listener = Listener {
            wire: Wire::new(launch.nodes(), reader, NODES),
            isolated: None,
            leader: None,
            timeout: TIMEOUT_MIN,
            measured_timeout: TIMEOUT_MIN,
            heartbeat: None,
            next_value: WRITE_VALUES.start,
        };
        (listener.wire.client, listener.wire.is_first_contact) = (0, true);
        if reader.dialect == Dialect::Maelstrom {
            // This is the second run, so the program is compiled.
            listener.wire.init_timeout = 2 * SLOW_INIT_THRESHOLD;
        }
        let early_end = match listener.run(leaders) {
            // The exams show which messages make it end.
            Err(problem @ (Problem::Exit(_) | Problem::Flood(_)))
                if listener.isolated.is_some() || listener.heartbeat.is_some() =>
            {
                Some(problem)
            }
            other => other.map(|()| None)?,
        };
        let has_crashed = matches!(early_end, Some(Problem::Exit(_)));
        let hang = (!has_crashed)
            .then(|| listener.find_hang(has_own_clients))
            .flatten();
        let has_bursts = has_own_clients && buffering::is_seen(&listener.wire.transcript, listener.timeout);
        let persists = listener.ask_for_state();
        let was_late = listener.was_late();
        if has_bursts && !was_late {
            let text = "the program's messages arrive late, and several at a time. Flush standard output after each message";
            return Err(Problem::Output(text.to_owned()));
        }
        Ok(Self {
            hang,
            persists,
            events: std::mem::take(&mut listener.wire.transcript.events),
            supports: std::mem::take(&mut listener.wire.supports),
            timeout: listener.timeout,
            measured_timeout: listener.measured_timeout,
            heartbeat: listener.heartbeat.unwrap_or(listener.timeout / 3),
            early_end,
            was_late,
            has_bursts,
        })
    }

    fn learn(&self, reader: &Reader) -> (Reader, Transcript, Writer) {
        let reader = calibrate(reader.clone(), &self.events);
        let transcript = Transcript::reread(&self.events, &reader);
        let writer = Writer::learn(&transcript, &reader);
        (reader, transcript, writer)
    }

    /// Orders runs by how well they went: no crash, no message to a node that does not exist, the number of nodes that
    /// spoke plus that of nodes that had a leader, and a confirmed write.
    fn health(&self) -> (bool, bool, usize, bool) {
        let is_stray = |event: &Event| event.unknown_receiver().is_some_and(|name| name.starts_with('n'));
        let between = || {
            self.events
                .iter()
                .filter(|event| matches!((event.from, event.to), (Endpoint::Node(_), Endpoint::Node(_))))
        };
        let senders: BTreeSet<_> = between().map(|event| event.from).collect();
        let led = between().filter(|event| {
            event
                .request()
                .is_some_and(|request| request.kind.is_from_leader())
        });
        let led: BTreeSet<_> = led.flat_map(|event| [event.from, event.to]).collect();
        (
            !matches!(self.early_end, Some(Problem::Exit(_))),
            !self.events.iter().any(is_stray),
            senders.len() + led.len(),
            (self.events.iter()).any(|event| matches!(event.meaning, Meaning::Answer(_, Answer::Written))),
        )
    }
}

/// Returns whether a heartbeat had a commit index beyond all that its receiver had confirmed in that term.
fn has_unconfirmed_heartbeat(transcript: &Transcript, kind: Kind) -> bool {
    let mut confirmed = BTreeMap::<_, i64>::new();
    transcript.events.iter().any(|event| {
        if let Some(reply) = event.reply().filter(|reply| reply.is_success != Some(false))
            && let Some((_, request)) = transcript.asked(reply)
        {
            // A reply that does not name its request may be for a longer one.
            let end = if reply.is_paired { request.end() } else { i64::MAX };
            let known = confirmed.entry((event.from, request.term)).or_default();
            *known = end.max(*known);
        }
        event.request().is_some_and(|request| {
            let known = confirmed.get(&(event.to, request.term)).copied();
            request.kind == kind && request.is_idle() && request.commit > known.or(Some(0))
        })
    })
}

/// Returns the appends whose commit index is beyond their end, and which a follower that does not limit it could
/// misread: followers accept their previous entry, and the commit index is beyond all that the receiver has got.
fn short_appends(transcript: &Transcript) -> Vec<&Request> {
    let successes =
        (transcript.events.iter().filter_map(Event::reply)).filter(|reply| reply.is_success == Some(true));
    let mut accepted = BTreeSet::new();
    for (_, request) in successes.filter_map(|reply| transcript.asked(reply)) {
        if request.kind == Kind::Append {
            accepted.insert((request.index, request.log_term));
            accepted.extend(request.numbered().map(|(index, entry)| (index, entry.term)));
        }
    }
    let (mut received, mut short) = (BTreeMap::<_, i64>::new(), Vec::new());
    for event in &transcript.events {
        let Some(request) = event.request().filter(|request| request.kind.is_from_leader()) else {
            continue;
        };
        let last = received.entry((event.to, request.term)).or_default();
        let is_short = request.kind == Kind::Append && request.commit > Some(request.end().max(*last));
        if is_short && accepted.contains(&(request.index, request.log_term)) {
            short.push(request);
        }
        if event.is_delivered {
            *last = request.end().max(*last);
        }
    }
    short
}

fn applies_batches_by_command(transcript: &Transcript) -> bool {
    let requests = transcript.events.iter().filter_map(Event::request);
    let batched: BTreeSet<_> = requests.flat_map(|request| &request.batched).collect();
    (transcript.events.iter())
        .any(|event| matches!(&event.meaning, Meaning::Applied(_, Some(value)) if batched.contains(value)))
}

/// Goes by the requests that repeat the one before, if there are any: the number of others depends on timing.
fn is_unanswered(transcript: &Transcript, kind: Kind) -> bool {
    let replies = transcript.events.iter().filter_map(Event::reply);
    let answered: BTreeSet<_> = replies.map(|reply| reply.request).collect();
    let (mut previous, mut all, mut repeated) = (BTreeMap::new(), Vec::new(), Vec::new());
    for (number, event) in transcript.events.iter().enumerate() {
        if let Some(request) = event.request()
            && event.is_delivered
            && request.kind == kind
            && request.is_idle()
        {
            all.push(number);
            let is_repeated = previous
                .insert(event.to, (request, event.at))
                .is_some_and(|(before, at)| before == request && event.at - at > ROUND_TIME);
            repeated.extend(is_repeated.then_some(number));
        }
    }
    let sent = if repeated.is_empty() { all } else { repeated };
    2 * sent.iter().filter(|number| answered.contains(number)).count() < sent.len()
}

impl Listener<'_> {
    fn run(&mut self, leaders: usize) -> Result<(), Problem> {
        let early = self.wire.start_all()?;
        let started = self.wire.now();
        early.iter().for_each(|number| self.route(*number));
        let has_campaigned = early
            .iter()
            .any(|number| self.wire.event(*number).request().is_some());
        if !has_campaigned
            && !self.wait(FIRST_ELECTION_TIMEOUT, |event| {
                matches!(event.to, Endpoint::Node(_))
            })?
        {
            return Ok(());
        }
        self.measure_timeout(started);
        let mut votes = 0;
        self.wait(FIRST_ELECTION_TIMEOUT.max(self.overdue()), |event| {
            let kind = event.request().map(|request| request.kind);
            votes += usize::from(matches!(event.to, Endpoint::Node(_)) && event.reply().is_none());
            kind.is_some_and(Kind::is_from_leader) || votes >= VOTE_REQUESTS_MAX
        })?;
        if self.leader.is_none() {
            return self.detect_flood();
        }
        let replicates = self.write(1)?;
        if replicates {
            self.write_samples()?;
            self.read()?;
        }
        self.measure_heartbeat()?;
        for _ in 1..leaders {
            if !self.replace_leader()? {
                return Ok(());
            }
            if replicates {
                self.leave_behind()?;
                self.heal()?;
            }
        }
        if replicates {
            // An election in between may give the lead to a node that still has the entries.
            for _ in 0..3 {
                let transcript = &self.wire.transcript;
                let is_confirmed = |reply: &Reply| {
                    (transcript.asked(reply)).is_some_and(|(_, request)| {
                        request.kind == Kind::Snapshot && reply.term <= Some(request.term)
                    })
                };
                if !transcript
                    .events
                    .iter()
                    .filter_map(Event::reply)
                    .any(is_confirmed)
                {
                    self.send_snapshot()?;
                }
            }
        }
        Ok(())
    }

    /// Listens for as long as messages come in a stream, so that a loop that sends without waiting reaches its limit.
    fn detect_flood(&mut self) -> Result<(), Problem> {
        loop {
            let before = self.wire.transcript.events.len();
            self.wait(Duration::from_secs(1), |_| false)?;
            if self.wire.transcript.events.len() < before + FLOOD_MESSAGES_PER_SECOND {
                return Ok(());
            }
        }
    }

    /// Tells a program that hangs from one that is unfinished: the second still answers a client, if only with an error.
    fn find_hang(&mut self, has_own_clients: bool) -> Option<String> {
        if self.leader.is_some() && has_own_clients {
            return None;
        }
        for node in 0..NODES {
            let (asked, text) = if has_own_clients {
                let text = "A node did not answer a client either. If you have written all that, look for an endless loop or a \
                            deadlock, and flush standard output after each message";
                (self.wire.read(node), text)
            } else {
                let text = "GetState did not return: look for an endless loop or a deadlock";
                (
                    self.wire
                        .control(node, json!({ "type": "get_state" }), Meaning::GetState),
                    text,
                )
            };
            if self.wait_for_answer(asked).ok()?.is_none() {
                return Some(self.wire.with_stderr(node, text.to_owned()));
            }
        }
        None
    }

    fn was_late(&mut self) -> bool {
        let lateness = self.wire.take_lateness();
        let mut events = self.wire.transcript.events.iter();
        if events.any(|event| matches!((event.from, event.to), (Endpoint::Node(_), Endpoint::Node(_)))) {
            lateness::matters(lateness, self.measured_timeout)
        } else {
            lateness > SILENCE_LATENESS_MAX
        }
    }

    fn measure_timeout(&mut self, started: Duration) {
        self.measured_timeout = self.measured_timeout.max(self.wire.now() - started);
        self.timeout = self.timeout.max(self.measured_timeout);
    }

    fn overdue(&self) -> Duration {
        6 * self.timeout + Duration::from_secs(2)
    }

    fn route(&mut self, number: usize) {
        let event = self.wire.event(number);
        let (Endpoint::Node(from), Endpoint::Node(to)) = (event.from, event.to) else {
            return;
        };
        if let Some(request) = event.request().filter(|request| request.kind.is_from_leader()) {
            self.leader = self.leader.max(Some((request.term, from)));
        }
        if self.isolated == Some(from) || self.isolated == Some(to) {
            return self.wire.drop_message(number);
        }
        self.wire.deliver(number);
    }

    /// Passes messages on until one of them is the awaited one. Returns false if none was.
    fn wait(&mut self, limit: Duration, mut is_awaited: impl FnMut(&Event) -> bool) -> Result<bool, Problem> {
        let until = self.wire.now() + limit;
        while let Some(number) = self.wire.next(until)? {
            self.route(number);
            if is_awaited(self.wire.event(number)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn wait_for_answer(&mut self, request: usize) -> Result<Option<Answer>, Problem> {
        if self.wire.transcript.answer(request).is_none() {
            let limit = self.timeout + Duration::from_secs(2);
            self.wait(
                limit,
                |event| matches!(event.meaning, Meaning::Answer(asked, _) if asked == request),
            )?;
        }
        Ok(self
            .wire
            .transcript
            .answer(request)
            .map(|(_, answer)| answer.clone()))
    }

    /// Writes until there are enough entries with one write each.
    fn write_samples(&mut self) -> Result<(), Problem> {
        if !(self.write(1)? && self.write(BURST_WRITES)?) {
            return Ok(());
        }
        let requests = self.wire.transcript.events.iter().filter_map(Event::request);
        let single: BTreeSet<_> = (requests.filter(|request| request.batched.is_empty()))
            .flat_map(Request::numbered)
            .filter_map(|(index, entry)| entry.value.map(|_| index))
            .collect();
        (single.len()..SAMPLE_WRITES).try_for_each(|_| self.write(1).map(drop))
    }

    /// Reads at the leader, and again if an election has come in between.
    fn read(&mut self) -> Result<(), Problem> {
        for _ in 0..3 {
            let Some((term, leader)) = self.leader else { break };
            let request = self.wire.read(leader);
            match self.wait_for_answer(request)? {
                Some(Answer::Read(_) | Answer::UNSUPPORTED) => break,
                _ if self.wait_for_successor(term)? => {}
                None => break,
                Some(_) => _ = self.wait(self.timeout, |_| false)?,
            }
        }
        Ok(())
    }

    /// If a node has campaigned after this term, waits for a later leader. Returns whether there is one.
    fn wait_for_successor(&mut self, term: i64) -> Result<bool, Problem> {
        let later = |event: &Event| {
            event
                .request()
                .filter(|request| request.term > term)
                .map(|request| request.kind)
        };
        if self.leader.is_some_and(|(latest, _)| latest > term) {
            return Ok(true);
        }
        let mut events = self.wire.transcript.events.iter();
        Ok(
            events.any(|event| event.is_delivered && later(event) == Some(Kind::Vote))
                && self.wait(self.overdue(), |event| {
                    later(event).is_some_and(Kind::is_from_leader)
                })?,
        )
    }

    /// Lets the isolated node lag further than any node does by chance, and the leader send to it. So each run shows
    /// whether the leader sends a commit index beyond its append, which decides whether two exams apply.
    fn leave_behind(&mut self) -> Result<(), Problem> {
        self.write(BURST_WRITES)?;
        self.write(1)?;
        self.wait(2 * self.heartbeat.unwrap_or_default(), |_| false)
            .map(drop)
    }

    /// Writes at the leader. Returns whether the last value was sent to a follower.
    fn write(&mut self, count: usize) -> Result<bool, Problem> {
        for _ in 0..3 {
            let Some((term, leader)) = self.leader else { break };
            let mut request = 0;
            for _ in 0..count {
                request = self.wire.write(leader, self.next_value);
                self.next_value += 1;
            }
            let answer = self.wait_for_answer(request)?;
            let value = self.next_value - 1;
            let has_value = |event: &Event| event.request().is_some_and(|request| request.has_value(value));
            if self.wire.transcript.events.iter().any(has_value) {
                return Ok(true);
            }
            match answer {
                Some(Answer::UNSUPPORTED) => break,
                _ if self.wait_for_successor(term)? => {}
                None => break,
                // The leader is not ready, or it answers before it replicates.
                _ if self.wait(self.timeout + Duration::from_millis(200), has_value)? => return Ok(true),
                _ => {}
            }
        }
        Ok(false)
    }

    fn measure_heartbeat(&mut self) -> Result<(), Problem> {
        let mut times = BTreeMap::<_, Vec<_>>::new();
        self.wait(self.overdue() + Duration::from_secs(2), |event| {
            let is_idle = |request: &Request| request.kind.is_from_leader() && request.entries.is_empty();
            let times = times.entry(event.to).or_default();
            let is_new = times.last().is_none_or(|last| event.at - *last > ROUND_TIME);
            times.extend((event.request().is_some_and(is_idle) && is_new).then_some(event.at));
            times.len() >= 4 || (times.len() == 3 && event.at - times[0] > Duration::from_secs(1))
        })?;
        let gaps = times
            .values()
            .flat_map(|times| times.windows(2).map(|pair| pair[1] - pair[0]));
        self.heartbeat = gaps.max().or(Some(self.timeout / 3));
        // A program may start its first election at once.
        self.timeout = self.timeout.max(self.heartbeat.unwrap_or_default());
        Ok(())
    }

    /// Cuts the leader off, and waits for the next one.
    fn replace_leader(&mut self) -> Result<bool, Problem> {
        let Some((term, old)) = self.leader else {
            return Ok(false);
        };
        let (started, limit) = (self.wire.now(), FIRST_ELECTION_TIMEOUT.max(self.overdue()));
        self.isolated = Some(old);
        let is = |event: &Event, wanted: fn(&Request) -> bool| {
            event.from != Endpoint::Node(old) && event.request().is_some_and(wanted)
        };
        if self.wait(limit, |event| is(event, |request| !request.kind.is_from_leader()))? {
            self.measure_timeout(started);
            self.wait(self.overdue(), |event| {
                is(event, |request| request.kind.is_from_leader())
                    && event.request().is_some_and(|request| request.term > term)
            })?;
        }
        Ok(self.leader.is_some_and(|(new, _)| new > term))
    }

    /// Reconnects the isolated node, and waits until it has the last write.
    fn heal(&mut self) -> Result<(), Problem> {
        let (Some(node), value) = (self.isolated.take(), self.next_value - 1) else {
            return Ok(());
        };
        let (until, mut leader) = (self.wire.now() + self.overdue(), self.leader);
        while let Some(number) = self.wire.next(until)? {
            self.route(number);
            // The node has deposed the leader. The next one may find out what it lacks only with a new entry.
            if let Some((_, new)) = self.leader.filter(|_| self.leader > leader) {
                leader = self.leader;
                self.wire.read(new);
            }
            let event = self.wire.event(number);
            let accepted = event
                .reply()
                .filter(|reply| event.from == Endpoint::Node(node) && reply.is_success != Some(false));
            if accepted
                .and_then(|reply| self.wire.transcript.asked(reply))
                .is_some_and(|(_, request)| request.has_value(value))
            {
                break;
            }
        }
        Ok(())
    }

    fn send_snapshot(&mut self) -> Result<(), Problem> {
        let (Some((_, leader)), true) = (self.leader, self.wire.supports_feature("snapshot")) else {
            return Ok(());
        };
        let behind = (leader + 1) % NODES;
        self.isolated = Some(behind);
        self.write(2)?;
        // The other follower must have applied the writes, too, because it may become the leader.
        self.wait(2 * self.heartbeat.unwrap_or_default(), |_| false)?;
        for node in (0..NODES).filter(|node| *node != behind) {
            let request = self
                .wire
                .control(node, json!({ "type": "take_snapshot" }), Meaning::TakeSnapshot);
            self.wait_for_answer(request)?;
        }
        self.write(1)?;
        self.heal()
    }

    /// Returns whether a node has persisted something. It may end after its answer.
    fn ask_for_state(&mut self) -> bool {
        let node = self.leader.map_or(0, |(_, leader)| leader);
        self.wire.supports_feature("restart")
            && [node, (node + 1) % NODES].into_iter().any(|node| {
                let request = self
                    .wire
                    .control(node, json!({ "type": "crash" }), Meaning::Restart);
                let _ = self.wait_for_answer(request);
                let answer = self.wire.transcript.answer(request);
                answer.is_some_and(|(number, _)| !self.wire.event(number).body()["state"].is_null())
            })
    }
}

fn abilities(transcript: &Transcript, spelling: &Spelling) -> Vec<Ability> {
    let (events, writer) = (&transcript.events, &spelling.writer);
    let sends = |is: &dyn Fn(&Request) -> bool| events.iter().filter_map(Event::request).any(is);
    let answers = |is: &dyn Fn(&Meaning, &Answer) -> bool| {
        (events.iter()).any(|event| matches!(&event.meaning, Meaning::Answer(asked, answer) if is(&events[*asked].meaning, answer)))
    };
    let replies = |is: &dyn Fn(&Request, Option<bool>) -> bool| {
        let mut replies = events
            .iter()
            .filter_map(Event::reply)
            .filter(|reply| reply.error.is_none());
        replies.any(|reply| {
            transcript
                .asked(reply)
                .is_some_and(|(_, request)| is(request, reply.is_success))
        })
    };
    let short = short_appends(transcript);
    let is_final = |answer: &Answer| ![Answer::UNSUPPORTED, Answer::UNAVAILABLE].contains(answer);
    let found = [
        (Ability::Campaigns, writer.has_request(Kind::Vote, true)),
        (Ability::Votes, writer.has_reply(Kind::Vote, ReplyCase::Accepted)),
        (Ability::Leads, sends(&|request| request.kind.is_from_leader())),
        (
            Ability::Follows,
            replies(&|request, _| request.kind.is_from_leader()),
        ),
        (
            Ability::Replicates,
            !writer.values().is_empty()
                && replies(&|request, is_success| !request.entries.is_empty() && is_success == Some(true)),
        ),
        (Ability::NamesLastEntry, writer.names_last_entry()),
        (
            Ability::Answers,
            answers(&|asked, answer| matches!(asked, Meaning::Write(_)) && is_final(answer)),
        ),
        (
            Ability::Reads,
            answers(&|asked, answer| *asked == Meaning::Read && matches!(answer, Answer::Read(_))),
        ),
        (Ability::Snapshots, writer.has_request(Kind::Snapshot, true)),
        (Ability::ReportsApplied, spelling.supports("applied")),
        (Ability::ReportsState, spelling.supports("state")),
        (
            Ability::ShortAppends,
            short.iter().any(|request| !request.is_idle()),
        ),
        (
            Ability::ShortHeartbeats,
            short.iter().any(|request| request.is_idle()),
        ),
        (
            Ability::UnconfirmedHeartbeats,
            has_unconfirmed_heartbeat(transcript, writer.heartbeat()),
        ),
    ];
    found
        .into_iter()
        .filter_map(|(ability, has)| has.then_some(ability))
        .collect()
}
