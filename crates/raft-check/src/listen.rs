//! Learns a program's spelling from a calm cluster of three nodes.
//!
//! The run has two leaders and a node that falls behind, so that terms, ids and indexes vary. It ends early where a
//! half-written Raft does.

use crate::message::{Answer, Kind, Meaning, Party, Request, VALUES};
use crate::nodes::{Launch, Problem};
use crate::probe;
use crate::spelling::{Ability, Mapping, Reader, Spelling, Writer};
use crate::wire::{Event, Transcript, Wire};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

const NODES: usize = 3;
/// The time limit for the first vote request.
const SILENCE: Duration = Duration::from_secs(12);
/// After this many vote requests without a leader, there will be none.
const VOTE_REQUESTS_MAX: usize = 40;
const FLOOD_PER_SECOND: usize = 1_000;
/// The number of entries that exams can choose from.
const WRITES: i64 = 8;

struct Listener<'a> {
    wire: Wire<'a>,
    /// The node that is cut off.
    isolated: Option<usize>,
    /// The latest term with a leader, and that leader.
    leader: Option<(i64, usize)>,
    timeout: Duration,
    heartbeat: Option<Duration>,
    next_value: i64,
    persists: bool,
}

pub(crate) fn listen(
    launch: &dyn Launch,
    mapping: &Mapping,
    has_own_clients: bool,
) -> Result<Spelling, Problem> {
    let reader = Reader {
        mapping: mapping.clone(),
        ..Reader::default()
    };
    let mut listener = Listener {
        wire: Wire::new(launch.nodes(), &reader, NODES),
        isolated: None,
        leader: None,
        timeout: Duration::from_millis(100),
        heartbeat: None,
        next_value: VALUES.start,
        persists: false,
    };
    listener.wire.client = 0;
    match listener.run() {
        // The exams show which messages make it end.
        Err(Problem::Exit(_) | Problem::Flood(_))
            if listener.isolated.is_some() || listener.heartbeat.is_some() => {}
        other => other?,
    }
    let hang = has_own_clients.then(|| listener.find_hang()).flatten();
    let Listener {
        wire,
        timeout,
        heartbeat,
        persists,
        ..
    } = listener;
    let (supports, events) = (wire.supports.clone(), wire.transcript.events.clone());
    drop(wire);
    let reader = calibrate(reader.clone(), &events);
    let transcript = Transcript::reread(&events, &reader);
    let mut spelling = Spelling {
        writer: Writer::learn(&transcript, &reader),
        reader,
        abilities: Vec::new(),
        supports,
        timeout,
        heartbeat: heartbeat.unwrap_or(timeout / 3),
        unknown: unknown(&transcript),
        hang,
    };
    spelling.abilities = abilities(&transcript, &spelling);
    spelling.abilities.extend(persists.then_some(Ability::Persists));
    spelling
        .abilities
        .extend(has_own_clients.then_some(Ability::OwnClients));
    if spelling.has(Ability::Replicates) {
        let messages: Vec<_> = events.iter().map(|event| event.body().to_string()).collect();
        if let Some(typo) = mapping.find_typo(&messages) {
            return Err(Problem::Usage(typo));
        }
        probe::learn_append_replies(launch, &mut spelling)?;
    }
    Ok(spelling)
}

impl Listener<'_> {
    fn run(&mut self) -> Result<(), Problem> {
        let early = self.wire.start_all()?;
        let started = self.wire.now();
        early.iter().for_each(|number| self.route(*number));
        let has_campaigned = early
            .iter()
            .any(|number| self.wire.event(*number).request().is_some());
        if !has_campaigned && !self.wait(SILENCE, |event| matches!(event.to, Party::Node(_)))? {
            return Ok(());
        }
        self.timeout = self.timeout.max(self.wire.now() - started);
        let mut votes = 0;
        self.wait(SILENCE.max(self.overdue()), |event| {
            let kind = event.request().map(|request| request.kind);
            votes += usize::from(matches!(event.to, Party::Node(_)) && event.reply().is_none());
            kind.is_some_and(Kind::is_from_leader) || votes >= VOTE_REQUESTS_MAX
        })?;
        if self.leader.is_none() {
            return self.expose_flood();
        }
        let replicates = self.write(1)? && self.write(1)? && self.write(WRITES - 2)?;
        if let (true, Some((_, leader))) = (replicates, self.leader) {
            let read = self.wire.read(leader);
            self.wait_for_answer(read)?;
        }
        self.measure_heartbeat()?;
        if self.replace_leader()? && replicates {
            self.write(1)?;
            self.write(1)?;
            self.heal()?;
            // An election in between may give the lead to a node that still has the entries.
            for _ in 0..3 {
                let mut requests = self.wire.transcript.events.iter().filter_map(Event::request);
                if requests.all(|request| request.kind != Kind::Snapshot) {
                    self.send_snapshot()?;
                }
            }
        }
        self.ask_for_state()
    }

    /// Listens for as long as messages come in a stream, so that a loop that sends without waiting reaches its limit.
    fn expose_flood(&mut self) -> Result<(), Problem> {
        loop {
            let before = self.wire.transcript.events.len();
            self.wait(Duration::from_secs(1), |_| false)?;
            if self.wire.transcript.events.len() < before + FLOOD_PER_SECOND {
                return Ok(());
            }
        }
    }

    /// Tells a program that hangs from one that is unfinished: the second still answers a client, if only with an error.
    fn find_hang(&mut self) -> Option<String> {
        if self.leader.is_some() {
            return None;
        }
        for node in 0..NODES {
            let read = self.wire.read(node);
            if self.wait_for_answer(read).ok()?.is_none() {
                let text = "A node did not answer a client either. If you have written all that, look for an endless loop or a \
                            deadlock, and flush standard output after each message";
                return Some(self.wire.with_stderr(node, text.to_owned()));
            }
        }
        None
    }

    fn overdue(&self) -> Duration {
        6 * self.timeout + Duration::from_secs(2)
    }

    fn route(&mut self, number: usize) {
        let event = self.wire.event(number);
        let (Party::Node(from), Party::Node(to)) = (event.from, event.to) else {
            return;
        };
        if let Some(request) = event.request().filter(|request| request.kind.is_from_leader()) {
            self.leader = self.leader.max(Some((request.term, from)));
        }
        if self.isolated == Some(from) || self.isolated == Some(to) {
            return self.wire.lose(number);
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

    /// Writes at the leader. Returns whether the last value was sent to a follower.
    fn write(&mut self, count: i64) -> Result<bool, Problem> {
        for _ in 0..3 {
            let Some((_, leader)) = self.leader else { break };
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
                Some(Answer::UNSUPPORTED) | None => break,
                // The leader has changed, or it answers before it replicates.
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
            // Messages that follow each other at once belong to the same round.
            let is_new = times
                .last()
                .is_none_or(|last| event.at - *last > Duration::from_millis(4));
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
        let (started, limit) = (self.wire.now(), SILENCE.max(self.overdue()));
        self.isolated = Some(old);
        let is = |event: &Event, wanted: fn(&Request) -> bool| {
            event.from != Party::Node(old) && event.request().is_some_and(wanted)
        };
        if self.wait(limit, |event| is(event, |request| !request.kind.is_from_leader()))? {
            self.timeout = self.timeout.max(self.wire.now() - started);
            self.wait(self.overdue(), |event| {
                is(event, |request| request.kind.is_from_leader())
            })?;
        }
        Ok(self.leader.is_some_and(|(new, _)| new > term))
    }

    /// Reconnects the isolated node, and waits until it has the last write.
    fn heal(&mut self) -> Result<(), Problem> {
        let (Some(node), value) = (self.isolated.take(), self.next_value - 1) else {
            return Ok(());
        };
        let until = self.wire.now() + self.overdue();
        while let Some(number) = self.wire.next(until)? {
            self.route(number);
            let event = self.wire.event(number);
            let accepted = event
                .reply()
                .filter(|reply| event.from == Party::Node(node) && reply.is_yes != Some(false));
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
        let (Some((_, leader)), true) = (self.leader, self.wire.can("snapshot")) else {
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

    fn ask_for_state(&mut self) -> Result<(), Problem> {
        if let (Some((_, leader)), true) = (self.leader, self.wire.can("restart")) {
            let request = self
                .wire
                .control(leader, json!({ "type": "crash" }), Meaning::Restart);
            self.wait_for_answer(request)?;
            let answer = self.wire.transcript.answer(request);
            self.persists =
                answer.is_some_and(|(number, _)| !self.wire.event(number).body()["state"].is_null());
        }
        Ok(())
    }
}

/// Finds out how the program counts. `events` have their indexes as the program writes them.
fn calibrate(mut reader: Reader, events: &[Event]) -> Reader {
    let of_kind = |kind| {
        events
            .iter()
            .filter_map(Event::request)
            .filter(move |request| request.kind == kind)
    };
    let appends = || of_kind(Kind::Append).filter(|request| !request.entries.is_empty());
    if let Some(first) = appends().min_by_key(|request| request.index) {
        (reader.previous.empty, reader.previous.offset) = (first.index, first.index);
        reader.previous.term = first.log_term;
    }
    let (base, end) = (reader.previous.offset, appends().map(Request::end).max());
    let mut idle =
        of_kind(Kind::Append).filter(|request| request.entries.is_empty() && request.commit > Some(base + 1));
    reader.empty_is_heartbeat = end.is_none()
        || idle.all(|request| request.index <= base)
            && of_kind(Kind::Append).any(|request| request.entries.is_empty());

    let commits = || events.iter().filter_map(|event| event.request()?.commit);
    // Some programs send the number of committed entries, and count indexes from 0.
    reader.commit.offset = base + i64::from(end.is_some() && commits().max() == end.map(|end| end + 1));
    reader.commit.empty = commits().min().unwrap_or(base).min(reader.commit.offset);

    if let Some(first) = of_kind(Kind::Vote).next() {
        (reader.last.empty, reader.last.offset, reader.last.term) =
            (first.index, first.index, first.log_term);
    }
    // The longest log in the second election holds all entries that the first leader has sent.
    let first_term = appends().map(|request| request.term).min();
    let sent = appends()
        .filter(|request| Some(request.term) == first_term)
        .map(Request::end)
        .max();
    let later = of_kind(Kind::Vote).filter(|request| Some(request.log_term) == first_term);
    if let (Some(sent), Some(last)) = (sent, later.map(|request| request.index).max())
        && (last - sent).abs() <= 1
        && (last - (sent - base) - reader.last.empty).abs() <= 1
    {
        reader.last.offset = last - (sent - base);
    }

    // In a calm cluster, most requests succeed.
    let transcript = Transcript::reread(events, &reader);
    let mut outcomes = BTreeMap::<Kind, Vec<&Value>>::new();
    for reply in transcript.events.iter().filter_map(Event::reply) {
        if let (Some((_, request)), Some(outcome)) = (transcript.asked(reply), &reply.outcome) {
            outcomes.entry(request.kind).or_default().push(outcome);
        }
    }
    for (kind, all) in outcomes {
        let count = |value: &&&Value| all.iter().filter(|other| other == value).count();
        let most = if kind.is_from_leader() {
            all.iter().max_by_key(count)
        } else {
            all.first()
        };
        reader.yes.extend(most.map(|value| (kind, (*value).clone())));
    }
    reader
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
                .is_some_and(|(_, request)| is(request, reply.is_yes))
        })
    };
    let is_short = |request: &Request| request.kind == Kind::Append && request.commit > Some(request.end());
    let is_final = |answer: &Answer| ![Answer::UNSUPPORTED, Answer::UNAVAILABLE].contains(answer);
    let found = [
        (Ability::Campaigns, writer.has_request(Kind::Vote, true)),
        (Ability::Votes, writer.has_reply(Kind::Vote)),
        (Ability::Leads, sends(&|request| request.kind.is_from_leader())),
        (
            Ability::Follows,
            replies(&|request, _| request.kind.is_from_leader()),
        ),
        (
            Ability::Replicates,
            !writer.values().is_empty()
                && replies(&|request, is_yes| !request.entries.is_empty() && is_yes == Some(true)),
        ),
        (
            Ability::Answers,
            answers(&|asked, answer| matches!(asked, Meaning::Write(_)) && is_final(answer)),
        ),
        (
            Ability::Reads,
            answers(&|asked, answer| *asked == Meaning::Read && matches!(answer, Answer::Read(_))),
        ),
        (Ability::Snapshots, writer.has_request(Kind::Snapshot, true)),
        (
            Ability::ReportsApplied,
            spelling.supports.iter().any(|feature| feature == "applied"),
        ),
        (
            Ability::ShortAppends,
            sends(&|request| is_short(request) && !request.entries.is_empty()),
        ),
        (
            Ability::ShortHeartbeats,
            sends(&|request| is_short(request) && request.entries.is_empty()),
        ),
    ];
    found
        .into_iter()
        .filter_map(|(ability, has)| has.then_some(ability))
        .collect()
}

/// Returns one sample of each type of message between nodes that was not understood.
fn unknown(transcript: &Transcript) -> Vec<Value> {
    let is_unknown = |event: &&Event| {
        let is_unclear = event.reply().is_some_and(|reply| {
            reply.error.is_none()
                && reply.outcome.is_none()
                && transcript
                    .asked(reply)
                    .is_some_and(|(_, request)| request.kind == Kind::Vote || !request.entries.is_empty())
        });
        matches!((event.from, event.to), (Party::Node(_), Party::Node(_)))
            && (event.meaning == Meaning::Other || is_unclear)
    };
    let bodies = transcript.events.iter().filter(is_unknown).map(Event::body);
    let by_type: BTreeMap<_, _> = bodies.map(|body| (body["type"].to_string(), body)).collect();
    let is_of_client = |body: &Value| {
        ["read", "write", "error"].iter().any(|word| {
            body["type"]
                .as_str()
                .is_some_and(|name| name.trim_end_matches("_ok") == *word)
        })
    };
    by_type
        .into_values()
        .filter(|body| !is_of_client(body))
        .take(6)
        .collect()
}
