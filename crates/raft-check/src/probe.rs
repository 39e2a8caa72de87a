//! Asks fresh copies of the program what a calm run does not show, such as how it refuses.

use crate::lateness;
use crate::message::{Endpoint, Entry, Kind, Meaning, Request, length, prefix, term_at};
use crate::nodes::{Launch, Problem};
use crate::spelling::{Id, Reader, ReplyCase, Sample, Spelling, Writer, find_voted_for};
use crate::wire::{Event, Wire};
use serde_json::Value;
use std::time::Duration;

/// The time limit for an answer. A program may ignore an append from an old term, so that one is shorter.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
const STALE_ANSWER_TIMEOUT: Duration = Duration::from_millis(150);

struct Probe<'a> {
    wire: Wire<'a>,
    spelling: &'a Spelling,
    node: usize,
    /// What the follower has.
    term: i64,
    log: Vec<Entry>,
    commit: i64,
    samples: Vec<(Sample, Value)>,
    /// The number of replies that have come in time.
    answered: usize,
}

/// Returns `None` if the copy has crashed or flooded us. The exams show which messages make it do that.
pub(crate) fn none_if_crashed<T>(result: Result<T, Problem>) -> Result<Option<T>, Problem> {
    match result {
        Err(Problem::Exit(_) | Problem::Flood(_)) => Ok(None),
        other => other.map(Some),
    }
}

/// Returns whether a fresh node already has entries, because it has read the files of another run.
pub(crate) fn begins_with_a_log(launch: &dyn Launch, spelling: &Spelling) -> Result<bool, Problem> {
    let mut wire = Wire::new(launch.nodes(), &spelling.reader, 3);
    let mut first_request = || {
        wire.start(0)?;
        wire.init(&[0], &Value::Null)?;
        let until = wire.now() + spelling.overdue();
        while wire
            .transcript
            .events
            .iter()
            .all(|event| event.request().is_none())
            && wire.next(until)?.is_some()
        {}
        Ok(wire
            .transcript
            .events
            .iter()
            .find_map(Event::request)
            .map(|request| request.index))
    };
    // A no-op may be there from the start.
    Ok(none_if_crashed(first_request())?.flatten() > Some(1))
}

/// Returns the field in which a voter names its choice, if the calm run has left that open. That run may have shown
/// votes for only one candidate, whose id then looks like the word for yes.
pub(crate) fn ask_voted_for(
    launch: &dyn Launch,
    reader: &Reader,
    writer: &Writer,
) -> Result<Option<(String, Id)>, Problem> {
    let outcome = reader.success_outcome.get(&Kind::Vote);
    if reader.voted_for.is_some() || outcome.is_none_or(Value::is_boolean) {
        return Ok(None);
    }
    let (request, mut grants) = (Request::new(Kind::Vote, 9), Vec::new());
    for from in [1, 2] {
        let Some(mut written) = writer.request(reader, &request, (from, 0), 0) else {
            return Ok(None);
        };
        let mut wire = Wire::new(launch.nodes(), reader, 3);
        let mut ask = || {
            wire.start(0)?;
            wire.init(&[0], &Value::Null)?;
            written.body["msg_id"] = wire.next_id().into();
            let sent = wire.record(
                Endpoint::Node(from),
                Endpoint::Node(0),
                &written.body,
                Meaning::Other,
            );
            wire.deliver(sent);
            Ok(reply_to(&mut wire, sent, ANSWER_TIMEOUT)?.cloned())
        };
        grants.extend(none_if_crashed(ask())?.flatten());
    }
    Ok(find_voted_for(reader, &grants.iter().collect::<Vec<_>>()))
}

/// A calm cluster may refuse no vote. If a refusal is not just another flag, it cannot be made from a grant.
pub(crate) fn learn_vote_refusal(launch: &dyn Launch, spelling: &mut Spelling) -> Result<(), Problem> {
    let Spelling { reader, writer, .. } = &*spelling;
    if writer.has_reply(Kind::Vote, ReplyCase::Refused)
        || reader
            .success_outcome
            .get(&Kind::Vote)
            .is_none_or(Value::is_boolean)
    {
        return Ok(());
    }
    let (mut wire, mut found) = (Wire::new(launch.nodes(), reader, 3), None);
    let mut ask_twice = || {
        wire.start(0)?;
        wire.init(&[0], &Value::Null)?;
        let request = Request::new(Kind::Vote, 9);
        for from in [1, 2] {
            let Some(mut written) = writer.request(reader, &request, (from, 0), 0) else {
                break;
            };
            written.body["msg_id"] = wire.next_id().into();
            if let Reaction::Reply(body) = call(
                &mut wire,
                spelling,
                (from, 0),
                &written.body,
                (request.term, from == 1),
            )? && from == 2
            {
                let sample = Sample {
                    from: 0,
                    to: from,
                    case: ReplyCase::Refused,
                    request: request.clone(),
                    request_body: written.body,
                    term: request.term,
                    log: Vec::new(),
                    commit: 0,
                    snapshot: 0,
                };
                found = Some((sample, body));
            }
        }
        Ok(())
    };
    none_if_crashed(ask_twice())?;
    drop(wire);
    if let Some((sample, body)) = found {
        spelling.writer.add_reply(&spelling.reader, &sample, body);
    }
    Ok(())
}

/// In a calm cluster, a reply has the term of its request. Only a request from an old term shows how a snapshot is
/// refused, and whether a second field with a term is the sender's own too.
pub(crate) fn learn_replies_to_old_terms(
    launch: &dyn Launch,
    spelling: &mut Spelling,
) -> Result<(), Problem> {
    for kind in [Kind::PreVote, Kind::Vote, Kind::Snapshot] {
        let Spelling { reader, writer, .. } = &*spelling;
        let (first, index) = match kind {
            Kind::Snapshot if writer.has_request(kind, true) => (kind, 5),
            _ if writer.has_unclear_term(reader, kind) => (Kind::Vote, 0),
            _ => continue,
        };
        let (mut wire, mut found) = (Wire::new(launch.nodes(), reader, 3), Vec::new());
        let mut ask_twice = || {
            wire.start(0)?;
            wire.init(&[0], &Value::Null)?;
            for (kind, from, term, case) in [
                (first, 1, 27, ReplyCase::Accepted),
                (kind, 2, 19, ReplyCase::Refused),
            ] {
                let request = Request {
                    index,
                    log_term: 2 * index,
                    ..Request::new(kind, term)
                };
                let Some(mut written) = writer.request(reader, &request, (from, 0), 0) else {
                    break;
                };
                written.body["msg_id"] = wire.next_id().into();
                let sent = wire.record(
                    Endpoint::Node(from),
                    Endpoint::Node(0),
                    &written.body,
                    Meaning::Other,
                );
                wire.deliver(sent);
                let has_new_term = |event: &&Event| event.reply().is_some_and(|reply| reply.term == Some(27));
                let reply = reply_to(&mut wire, sent, ANSWER_TIMEOUT)?.filter(has_new_term);
                let sample = Sample {
                    from: 0,
                    to: from,
                    case,
                    request,
                    request_body: written.body,
                    term: 27,
                    log: Vec::new(),
                    commit: 0,
                    snapshot: 0,
                };
                let is_new = case == ReplyCase::Refused || !writer.has_reply(kind, case);
                found.extend(reply.filter(|_| is_new).map(|event| (sample, event.body())));
            }
            Ok(())
        };
        none_if_crashed(ask_twice())?;
        drop(wire);
        for (sample, body) in found {
            spelling.writer.add_reply(&spelling.reader, &sample, body);
        }
    }
    Ok(())
}

/// What a copy of the program does with a request.
#[derive(Clone)]
pub(crate) enum Reaction {
    Reply(Value),
    /// It leaves a heartbeat without a reply, as it does in a calm cluster.
    Silence,
    /// It does not do what Figure 2 says.
    Unusable,
}

/// Gives a fresh copy the log and the term of a sample, and sends it the sample's request this many times.
pub(crate) fn probe_node_copy(
    launch: &dyn Launch,
    spelling: &Spelling,
    nodes: usize,
    sample: &Sample,
    deliveries: usize,
) -> Result<Reaction, Problem> {
    for _ in 0..3 {
        let mut wire = Wire::new(launch.nodes(), &spelling.reader, nodes);
        let reaction = ask_copy(&mut wire, spelling, nodes, sample, deliveries)?;
        let was_late = lateness::matters(wire.take_lateness(), spelling.measured_timeout);
        if was_late && !matches!(reaction, Reaction::Reply(_)) {
            continue;
        }
        // On a busy machine, the copy may campaign before it gets the request.
        let mut replies = wire.transcript.events.iter().filter_map(Event::reply);
        if !matches!(reaction, Reaction::Unusable) || replies.all(|reply| reply.term <= Some(sample.term)) {
            return Ok(reaction);
        }
    }
    Ok(Reaction::Unusable)
}

fn ask_copy(
    wire: &mut Wire<'_>,
    spelling: &Spelling,
    nodes: usize,
    sample: &Sample,
    deliveries: usize,
) -> Result<Reaction, Problem> {
    let (node, request) = (sample.from, &sample.request);
    let is_new = sample.case == ReplyCase::Accepted
        && !request.entries.is_empty()
        && request.end() == length(&sample.log);
    let log = if is_new {
        prefix(&sample.log, request.index)
    } else {
        &sample.log
    };
    let values = spelling.writer.values();
    let with_value = |(entry, value): (&Entry, &i64)| Entry {
        value: Some(*value),
        ..*entry
    };
    let rival = (0..nodes)
        .find(|other| ![node, sample.to].contains(other))
        .unwrap_or(0);
    let (leader, term) = match log.last() {
        _ if sample.term > request.term => (rival, sample.term),
        Some(last) if last.term == request.term => (sample.to, last.term),
        _ if sample.snapshot > 0 => (sample.to, request.term),
        _ => (rival, request.term - 1),
    };
    let snapshot = Request {
        index: sample.snapshot,
        log_term: term_at(&sample.log, sample.snapshot).unwrap_or(0),
        ..Request::new(Kind::Snapshot, term)
    };
    let after_snapshot = &log[prefix(log, snapshot.index).len()..];
    let setup = Request {
        index: snapshot.index,
        log_term: snapshot.log_term,
        entries: after_snapshot
            .iter()
            .zip(values.iter().cycle())
            .map(with_value)
            .collect(),
        commit: Some(sample.commit.min(length(log))),
        ..Request::new(
            if after_snapshot.is_empty() {
                spelling.writer.heartbeat()
            } else {
                Kind::Append
            },
            term,
        )
    };
    let mut ask = || {
        wire.start(node)?;
        wire.init(&[node], &Value::Null)?;
        let needs_append = !after_snapshot.is_empty() || sample.term > request.term;
        let appends = pieces(&setup, spelling).into_iter().filter(|_| needs_append);
        for setup in (snapshot.index > 0)
            .then(|| snapshot.clone())
            .into_iter()
            .chain(appends)
        {
            let Some(mut written) = spelling
                .writer
                .request(&spelling.reader, &setup, (leader, node), 0)
            else {
                return Ok(Reaction::Unusable);
            };
            written.body["msg_id"] = wire.next_id().into();
            if let Reaction::Unusable = call(wire, spelling, (leader, node), &written.body, (term, true))? {
                return Ok(Reaction::Unusable);
            }
        }
        let expected = (sample.term, sample.case == ReplyCase::Accepted);
        for _ in 1..deliveries {
            call(wire, spelling, (sample.to, node), &sample.request_body, expected)?;
        }
        call(wire, spelling, (sample.to, node), &sample.request_body, expected)
    };
    Ok(none_if_crashed(ask())?.unwrap_or(Reaction::Unusable))
}

/// Returns the requests with which a follower gets all entries of an append.
fn pieces(request: &Request, spelling: &Spelling) -> Vec<Request> {
    if !spelling.takes_one_entry || request.entries.is_empty() {
        return vec![request.clone()];
    }
    let mut log_term = request.log_term;
    let piece = |(index, entry): (i64, Entry)| Request {
        index: index - 1,
        log_term: std::mem::replace(&mut log_term, entry.term),
        entries: vec![entry],
        ..request.clone()
    };
    request.numbered().map(piece).collect()
}

/// Sends a request whose reply must have this term and outcome. It is sent twice, because the first may only raise the term.
fn call(
    wire: &mut Wire<'_>,
    spelling: &Spelling,
    (from, to): (usize, usize),
    body: &Value,
    (term, is_success): (i64, bool),
) -> Result<Reaction, Problem> {
    let mut reaction = Reaction::Unusable;
    for _ in 0..2 {
        let sent = wire.record(Endpoint::Node(from), Endpoint::Node(to), body, Meaning::Other);
        wire.deliver(sent);
        let is_unread = wire.event(sent).request().is_some_and(|request| {
            let mut earlier = wire.transcript.events[..sent].iter().filter_map(Event::request);
            spelling.unread_in_new_term.contains(&request.kind)
                && earlier.all(|known| known.term < request.term)
        });
        let is_idle = wire.event(sent).request().is_some_and(Request::is_idle);
        let is_current = (wire.event(sent).request()).is_some_and(|request| request.term == term);
        let may_skip = wire
            .event(sent)
            .request()
            .is_some_and(|request| spelling.may_skip_reply(request));
        let answer = reply_to(
            wire,
            sent,
            if may_skip {
                STALE_ANSWER_TIMEOUT
            } else {
                ANSWER_TIMEOUT
            },
        )?;
        if is_unread {
            continue;
        }
        let Some((event, reply)) = answer.and_then(|event| Some((event, event.reply()?))) else {
            if may_skip {
                return Ok(Reaction::Silence);
            }
            continue;
        };
        if reply.error.is_none() && reply.term.is_none_or(|own| own == term) {
            if reply
                .is_success
                .is_none_or(|is_accepted| is_accepted == is_success)
            {
                return Ok(Reaction::Reply(event.body()));
            }
            // Some followers accept every empty append. Their leaders must cope with that.
            if is_idle {
                reaction = Reaction::Reply(event.body());
            }
        }
        // Some followers mark a mismatch with a term such as -1, or leave the term of a success at 0. Their leaders
        // may rely on that.
        if is_current
            && reply.error.is_none()
            && reply.is_success.unwrap_or(true) == is_success
            && reply.term.is_some_and(|own| own <= 0)
        {
            reaction = Reaction::Reply(event.body());
        }
    }
    Ok(reaction)
}

fn reply_to<'a>(wire: &'a mut Wire<'_>, sent: usize, limit: Duration) -> Result<Option<&'a Event>, Problem> {
    let until = wire.now() + limit;
    while let Some(number) = wire.next(until)? {
        if wire
            .event(number)
            .reply()
            .is_some_and(|reply| reply.request == sent)
        {
            return Ok(Some(wire.event(number)));
        }
    }
    Ok(None)
}

pub(crate) fn learn_append_replies(launch: &dyn Launch, spelling: &mut Spelling) -> Result<(), Problem> {
    for node in 0..3 {
        // A node that starts an election in between or answers late gives no clean samples, so it gets another chance.
        for is_last_chance in [false, false, true] {
            let mut probe = Probe {
                wire: Wire::new(launch.nodes(), &spelling.reader, 3),
                spelling,
                node,
                term: 0,
                log: Vec::new(),
                commit: 0,
                samples: Vec::new(),
                answered: 0,
            };
            none_if_crashed(probe.run())?;
            let is_disturbed = (probe.wire.transcript.events.iter())
                .filter(|event| event.from == Endpoint::Node(node))
                .any(|event| {
                    event
                        .request()
                        .is_some_and(|request| request.kind == Kind::Vote && request.term > 5)
                });
            let was_late = probe
                .wire
                .transcript
                .events
                .iter()
                .filter_map(Event::reply)
                .count()
                > probe.answered;
            let samples = std::mem::take(&mut probe.samples);
            drop(probe);
            if !is_disturbed && (!was_late || is_last_chance) {
                samples
                    .into_iter()
                    .for_each(|(sample, body)| spelling.writer.add_reply(&spelling.reader, &sample, body));
                break;
            }
        }
    }
    Ok(())
}

impl Probe<'_> {
    fn run(&mut self) -> Result<(), Problem> {
        self.wire.start(self.node)?;
        self.wire.init(&[self.node], &Value::Null)?;
        // No two facts of a sample may differ by the same amount in all three rounds.
        let (term, old, new, gap, back, more) =
            [(8, 1, 4, 1, 0, 3), (17, 4, 2, 5, 0, 1), (12, 2, 7, 3, 2, 2)][self.node];
        let values = self.spelling.writer.values();
        let log_of = |runs: &[(i64, usize)]| -> Vec<Entry> {
            let terms = runs
                .iter()
                .flat_map(|(term, count)| std::iter::repeat_n(*term, *count));
            (terms.zip(values.iter().cycle()))
                .map(|(term, value)| Entry {
                    term,
                    value: Some(*value),
                })
                .collect()
        };
        let (early, middle) = (term / 4, term / 2);
        let log = log_of(&[(early, old), (middle, new), (term, gap + 3)]);
        let other = log_of(&[(early, old), (term - 2, new + 3)]);
        let (first, last) = (length(&log[..old]), length(&log[..old + new]));
        let beyond = last + length(&log[..gap]);
        let (leader, rival) = ((self.node + 1) % 3, (self.node + 2) % 3);
        let commit = [0, 1, 2][self.node];
        for (from, term, log, after, upto, case) in [
            // The first append only raises the term. Some programs do no more than that.
            (leader, term, &log, last, last + 1, ReplyCase::EmptyLog),
            (leader, term, &log, last, last, ReplyCase::EmptyLog),
            (leader, term, &log, first, first + more, ReplyCase::EmptyLog),
            (leader, term, &log, 0, first, ReplyCase::Accepted),
            (leader, term, &log, first, last, ReplyCase::Accepted),
            (leader, term, &log, last, last, ReplyCase::Accepted),
            (leader, term, &log, beyond, beyond, ReplyCase::TooShort),
            (leader, term, &log, beyond, beyond + more, ReplyCase::TooShort),
            (rival, term - 1, &other, first, first, ReplyCase::Refused),
            (rival, term - 1, &other, first, first + 1, ReplyCase::Refused),
            (
                leader,
                term,
                &other,
                last - back,
                last + more,
                ReplyCase::Conflict,
            ),
        ] {
            let request = Request {
                index: after,
                log_term: term_at(log, after).unwrap_or(0),
                entries: prefix(log, upto)[prefix(log, after).len()..].to_vec(),
                commit: Some(if self.log.is_empty() { 0 } else { commit }),
                ..Request::new(Kind::Append, term)
            };
            if case == ReplyCase::Accepted && !request.entries.is_empty() {
                for piece in pieces(&request, self.spelling) {
                    self.ask(from, piece, case)?;
                }
            } else if !request.entries.is_empty() || self.spelling.writer.has_request(Kind::Append, true) {
                self.ask(from, request, case)?;
            }
        }
        Ok(())
    }

    fn ask(&mut self, from: usize, request: Request, case: ReplyCase) -> Result<(), Problem> {
        let Spelling { reader, writer, .. } = self.spelling;
        let id = self.wire.next_id();
        let sequence = length(&self.wire.transcript.events) * 3;
        let Some(mut written) = writer.request(reader, &request, (from, self.node), sequence) else {
            return Ok(());
        };
        written.body["msg_id"] = id.into();
        let sent = (self.wire).record(
            Endpoint::Node(from),
            Endpoint::Node(self.node),
            &written.body,
            Meaning::Other,
        );
        self.wire.deliver(sent);
        let is_first = self.term == 0;
        self.term = self.term.max(request.term);
        if case == ReplyCase::Accepted {
            self.log.extend(&request.entries);
            self.commit = request.commit.unwrap_or(0);
        }
        let may_skip = case == ReplyCase::Refused || self.spelling.may_skip_reply(&request);
        let answer = reply_to(
            &mut self.wire,
            sent,
            if may_skip {
                STALE_ANSWER_TIMEOUT
            } else {
                ANSWER_TIMEOUT
            },
        )?;
        if let Some((event, reply)) = answer.and_then(|event| Some((event, event.reply()?))) {
            self.answered += 1;
            let sample = Sample {
                from: self.node,
                to: from,
                case,
                request,
                request_body: written.body,
                term: self.term,
                log: self.log.clone(),
                commit: self.commit,
                snapshot: 0,
            };
            // A wrong answer is for the exams to find. It is no sample of this case.
            let is_correct =
                reply.is_success == Some(case == ReplyCase::Accepted) || sample.request.entries.is_empty();
            (self.samples)
                .extend((is_correct && !is_first && reply.error.is_none()).then(|| (sample, event.body())));
        }
        Ok(())
    }
}
