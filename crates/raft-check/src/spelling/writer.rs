//! Writes messages as the program under test would, from samples of its own.

use crate::json::{self, name, number, parts};
use crate::message::{Endpoint, Entry, Kind, Request, length, prefix, term_at};
use crate::spelling::carried::CarriedRequest;
use crate::spelling::chunks;
use crate::spelling::commands::writes_in;
use crate::spelling::entries;
use crate::spelling::names::{Field, is_negative};
use crate::spelling::reader::{Dialect, Pointers, Reader};
use crate::spelling::template::{SenderFacts, Template};
use crate::wire::Transcript;
use serde_json::Value;
use std::collections::BTreeMap;

/// Enough to explain a field, and few enough to be quick.
const SAMPLES_MAX: usize = 60;

/// Why a node answers a request as it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ReplyCase {
    Accepted,
    /// The receiver's log ends before the previous entry.
    TooShort,
    /// The same with an empty log, which programs often treat apart.
    EmptyLog,
    /// The receiver has another term at the previous entry.
    Conflict,
    /// The request is from an old term, or the vote is taken.
    Refused,
}

/// The circumstances of a reply.
#[derive(Clone, Debug)]
pub(crate) struct Sample {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) case: ReplyCase,
    pub(crate) request: Request,
    pub(crate) request_body: Value,
    /// The receiver's state after it has handled the request.
    pub(crate) term: i64,
    pub(crate) log: Vec<Entry>,
    pub(crate) commit: i64,
    /// The last index of the snapshot that it has got from a leader.
    pub(crate) snapshot: i64,
}

impl Sample {
    fn key(&self) -> (Kind, ReplyCase, bool) {
        (self.request.kind, self.case, self.request.entries.is_empty())
    }

    fn facts(&self, dialect: Dialect) -> SenderFacts {
        let (request, log) = (&self.request, &self.log);
        let term = |index| term_at(log, index).unwrap_or(0);
        let first_of_term = |index: i64| {
            let earlier = prefix(log, index).iter().filter(|entry| entry.term < term(index));
            length(&earlier.collect::<Vec<_>>()) + 1
        };
        let (last, previous) = (length(log), request.index.min(length(log)));
        let numbers = vec![
            self.term,
            request.term,
            request.end(),
            request.index,
            length(&request.entries),
            last,
            term(last),
            term(previous),
            first_of_term(previous),
            term(first_of_term(previous) - 1),
            term(previous - 1),
            request.log_term,
            request.end_term(),
            self.commit,
            term(self.commit),
            request.commit.unwrap_or(0),
        ];
        SenderFacts {
            from: self.from,
            to: self.to,
            dialect,
            numbers,
            request: self.request_body.clone(),
        }
    }
}

/// A message, and the names of its fields whose values are guessed.
pub(crate) struct EncodedMessage {
    pub(crate) body: Value,
    pub(crate) guessed: Vec<String>,
    /// It has fields that may depend on the sender's log, such as a conflict index.
    pub(crate) has_hints: bool,
}

struct RequestFormat {
    template: Template,
    pointers: Pointers,
    /// The fields that repeat the term.
    term_copies: Vec<String>,
    /// Numbers that the receiver only sends back, such as a sequence number.
    counters: Vec<String>,
    carried: Option<CarriedRequest>,
    count: usize,
}

#[derive(Default)]
pub(crate) struct Writer {
    /// By kind, and whether they have no entries.
    requests: BTreeMap<(Kind, bool), RequestFormat>,
    replies: BTreeMap<(Kind, ReplyCase, bool), Vec<(Value, SenderFacts)>>,
    /// Real entries by their values. An exam changes only their terms and indexes, so the program can apply them.
    entries: BTreeMap<i64, Value>,
    entry: Option<Template>,
}

fn request_facts(request: &Request, from: usize, to: usize, dialect: Dialect) -> SenderFacts {
    let Request {
        term,
        index,
        log_term,
        ..
    } = *request;
    let (count, commit) = (length(&request.entries), request.commit.unwrap_or(0));
    SenderFacts {
        from,
        to,
        dialect,
        numbers: vec![
            term,
            index,
            request.end(),
            count,
            commit,
            log_term,
            request.end_term(),
        ],
        request: Value::Null,
    }
}

/// `index` is as the program counts. `writes` is the number of entries up to this one that are not no-ops.
fn entry_facts(term: i64, index: i64, writes: i64) -> SenderFacts {
    SenderFacts {
        from: usize::MAX - 1,
        to: usize::MAX - 1,
        dialect: Dialect::default(),
        numbers: vec![term, index, writes],
        request: Value::Null,
    }
}

/// Keeps samples from the whole run, because its leaders and terms differ.
fn downsample<T: Clone>(samples: &[T]) -> Vec<T> {
    let step = samples.len().div_ceil(SAMPLES_MAX).max(1);
    samples.iter().step_by(step).cloned().collect()
}

impl Writer {
    /// Learns the requests, and the replies that do not depend on the receiver's log.
    pub(crate) fn learn(transcript: &Transcript, reader: &Reader) -> Self {
        let mut writer = Self::default();
        let mut requests = BTreeMap::<_, Vec<_>>::new();
        let mut log = BTreeMap::new();
        for event in &transcript.events {
            let (Endpoint::Node(from), Endpoint::Node(to)) = (event.from, event.to) else {
                continue;
            };
            if let Some(request) = event.request() {
                let body = event.body();
                let items = entries::of(&body, reader);
                log.extend(
                    request
                        .numbered()
                        .zip(items)
                        .map(|((index, entry), item)| (index, (entry, item))),
                );
                let samples = requests
                    .entry((request.kind, request.entries.is_empty()))
                    .or_default();
                samples.push((body, request_facts(request, from, to, reader.dialect)));
            } else if let Some(reply) = event.reply().filter(|reply| reply.error.is_none())
                && let Some((asked, request)) = transcript
                    .asked(reply)
                    .filter(|(_, request)| request.kind != Kind::Append)
            {
                let is_stale = reply.term > Some(request.term);
                let is_refused =
                    is_stale || (!request.kind.is_from_leader() && reply.is_success != Some(true));
                let sample = Sample {
                    from,
                    to,
                    case: if is_refused {
                        ReplyCase::Refused
                    } else {
                        ReplyCase::Accepted
                    },
                    request: request.clone(),
                    request_body: asked.body(),
                    term: reply.term.filter(|_| is_stale).unwrap_or(request.term),
                    log: Vec::new(),
                    commit: 0,
                    snapshot: 0,
                };
                writer.add_reply(reader, &sample, event.body());
            }
        }
        for (key, mut samples) in requests {
            if key.0 == Kind::Snapshot {
                samples = chunks::join(samples);
            }
            let form = RequestFormat::fit(key.0, &samples, transcript, reader);
            writer.requests.extend(form.map(|form| (key, form)));
        }
        writer.learn_entries(log, reader.previous.offset);
        writer
    }

    fn learn_entries(&mut self, log: BTreeMap<i64, (Entry, Value)>, base: i64) {
        let mut samples = Vec::new();
        let writes = log.into_iter().filter(|(_, (entry, _))| entry.value.is_some());
        // Messages do not show in which order the writes of one entry are applied.
        let single = (1..)
            .zip(writes)
            .filter(|(_, (_, (_, item)))| writes_in(item).len() == 1);
        // The read follows the first eight of these, and may or may not have an entry.
        for (commands, (index, (entry, item))) in single.take(8) {
            samples.push((
                entries::as_object(&item),
                entry_facts(entry.term, index + base, commands),
            ));
            self.entries.extend(entry.value.map(|value| (value, item)));
        }
        self.entry = Template::fit(&samples, &[], 0);
    }

    pub(crate) fn add_reply(&mut self, reader: &Reader, sample: &Sample, body: Value) {
        let samples = self.replies.entry(sample.key()).or_default();
        let facts = sample.facts(reader.dialect);
        if samples
            .iter()
            .filter(|(_, known)| known.numbers == facts.numbers)
            .count()
            < 6
            && samples.len() < SAMPLES_MAX
        {
            samples.push((body, facts));
        }
    }

    /// The values of the entries that can be written.
    pub(crate) fn values(&self) -> Vec<i64> {
        self.entries.keys().copied().collect()
    }

    pub(crate) fn has_request(&self, kind: Kind, is_empty: bool) -> bool {
        self.requests.contains_key(&(kind, is_empty))
    }

    /// Returns whether a field of a request may be its sender's id as well as a term or an index.
    pub(crate) fn has_ambiguous_id(&self) -> bool {
        self.requests
            .values()
            .any(|form| form.template.has_ambiguous_id())
    }

    pub(crate) fn names_last_entry(&self) -> bool {
        let form = self.requests.get(&(Kind::Vote, true));
        form.is_some_and(|form| form.pointers.index.is_some() && form.pointers.log_term.is_some())
    }

    pub(crate) fn has_accepted_entries(&self) -> bool {
        self.replies
            .contains_key(&(Kind::Append, ReplyCase::Accepted, false))
    }

    pub(crate) fn has_reply(&self, kind: Kind, wanted: ReplyCase) -> bool {
        self.replies
            .keys()
            .any(|(known, case, _)| (*known, *case) == (kind, wanted))
    }

    /// Returns whether no reply to this kind shows if its second field with a term is its sender's or the request's.
    pub(crate) fn has_unclear_term(&self, reader: &Reader, kind: Kind) -> bool {
        let mut replies = self.replies.iter().filter(|((known, ..), _)| *known == kind);
        replies.clone().next().is_some()
            && replies.all(|(_, samples)| unclear_term(reader, samples).is_some())
    }

    /// The kind of message with which an idle leader usually shows that it is alive.
    pub(crate) fn heartbeat(&self) -> Kind {
        let count = |kind| self.requests.get(&(kind, true)).map_or(0, |form| form.count);
        if count(Kind::Heartbeat) > count(Kind::Append) {
            Kind::Heartbeat
        } else {
            Kind::Append
        }
    }

    /// The `type` of each kind of request.
    pub(crate) fn types(&self) -> Vec<String> {
        let mut types: Vec<_> = (self.requests.values())
            .filter_map(|form| Some(json::printable(form.template.sample["type"].as_str()?, 40)))
            .collect();
        types.dedup();
        types
    }

    /// `sequence` tells earlier from later messages of the same sender.
    pub(crate) fn request(
        &self,
        reader: &Reader,
        request: &Request,
        (from, to): (usize, usize),
        sequence: i64,
    ) -> Option<EncodedMessage> {
        let (kind, is_empty) = (request.kind, request.entries.is_empty());
        let form = (self.requests.get(&(kind, is_empty))).or_else(|| self.requests.get(&(kind, false)))?;
        let facts = request_facts(request, from, to, reader.dialect);
        let mut body = form.template.fill(&facts);
        if let Some(carried) = &form.carried {
            carried.fill_into(&mut body, request);
        }
        let index_base = reader.index_base(kind);
        let Pointers {
            term,
            index,
            log_term,
            entries,
            commit,
        } = &form.pointers;
        for (pointer, value) in [
            (term, request.term),
            (index, index_base.write(request.index)),
            (
                log_term,
                if request.index == 0 {
                    index_base.term
                } else {
                    request.log_term
                },
            ),
            (commit, reader.commit.write(request.commit.unwrap_or(0))),
        ] {
            pointer
                .iter()
                .for_each(|pointer| json::set(&mut body, pointer, value.into()));
        }
        (form.term_copies.iter()).for_each(|pointer| json::set(&mut body, pointer, request.term.into()));
        (form.counters.iter()).for_each(|pointer| json::set(&mut body, pointer, sequence.into()));
        if let Some(pointer) = entries
            .as_ref()
            .filter(|_| !is_empty || !self.has_request(kind, true))
        {
            let items = request
                .numbered()
                .map(|(index, entry)| self.entry(reader, index, entry));
            let joined = entries::join(items.collect::<Option<_>>()?, body.pointer(pointer)?);
            json::set(&mut body, pointer, joined);
        }
        body.as_object_mut()?.remove("in_reply_to");
        let mut guessed = guesses(&form.template, &facts, reader);
        let needs_index = kind != Kind::Heartbeat && request.index > 0;
        if needs_index && (index.is_none() || log_term.is_none()) {
            guessed.push("the index and term of a log entry".to_owned());
        }
        Some(EncodedMessage {
            body,
            guessed,
            has_hints: false,
        })
    }

    fn entry(&self, reader: &Reader, index: i64, entry: Entry) -> Option<Value> {
        let item = self.entries.get(&entry.value?)?.clone();
        let mut item = (self.entry.as_ref()?).fill_into(
            item,
            &entry_facts(entry.term, index + reader.previous.offset, index),
        );
        let pointer = entries::term_pointer(&item, reader)?;
        json::set(&mut item, &pointer, entry.term.into());
        Some(item)
    }

    pub(crate) fn reply(&self, reader: &Reader, sample: &Sample) -> Option<EncodedMessage> {
        let (kind, case, is_empty) = sample.key();
        let is_vote = !kind.is_from_leader();
        let nearest = [case, ReplyCase::TooShort, ReplyCase::Accepted]
            .into_iter()
            .filter(|near| case != ReplyCase::Accepted || *near == case);
        let mut keys = nearest.flat_map(|case| [(kind, case, is_empty), (kind, case, !is_empty)]);
        let (key, samples) = keys.find_map(|key| self.replies.get_key_value(&key))?;
        let parts = parts(&samples.first()?.0);
        // Go may leave out a term that is 0.
        let find_term = |(body, _): &(Value, SenderFacts)| {
            Some(reader.mapping.find(&json::parts(body), Field::Term)?.0.clone())
        };
        let term = samples.iter().find_map(find_term);
        let (term, term_copies) = (term.as_ref(), copies_of(term.as_ref(), samples));
        let voted_for = reader.voted_for.as_ref().filter(|_| kind == Kind::Vote);
        let outcome = (reader.mapping.outcome(&parts, is_vote)).filter(|_| voted_for.is_none());
        let known: Vec<_> = term
            .into_iter()
            .chain(&term_copies)
            .chain(outcome.map(|(pointer, _)| pointer))
            .chain(voted_for.map(|(pointer, _)| pointer))
            .collect();
        let template = Template::fit(samples, &known, reader.previous.offset)?;
        let facts = sample.facts(reader.dialect);
        let (mut body, mut guessed) = (template.fill(&facts), guesses(&template, &facts, reader));
        if let Some(pointer) = term {
            // The grant of a pre-vote has the term of the candidate, or the one before.
            let behind = samples[0].1.numbers[1] - body.pointer(pointer).and_then(number).unwrap_or(0);
            let term = if kind == Kind::PreVote && case == ReplyCase::Accepted {
                sample.request.term - behind.clamp(0, 1)
            } else {
                sample.term
            };
            for pointer in term_copies.iter().chain([pointer]) {
                json::set(&mut body, pointer, term.into());
            }
        }
        if sample.term > sample.request.term {
            guessed.extend(
                unclear_term(reader, samples)
                    .iter()
                    .filter(|pointer| !reader.mapping.ignores(pointer))
                    .map(|pointer| quoted_key(pointer)),
            );
        }
        if let Some((pointer, id)) = voted_for {
            let choice = if case == ReplyCase::Accepted {
                sample.to
            } else {
                sample.from
            };
            json::set(&mut body, pointer, id.of(choice, reader.dialect));
        }
        // Some followers accept every empty append. Their leaders must cope with that.
        let keeps_outcome = key.1 == case && (is_empty && !is_vote || case == ReplyCase::Accepted);
        match outcome {
            Some((pointer, Value::Bool(_))) if !keeps_outcome => {
                // An envelope may repeat the flag of its payload.
                let is_same = |(other, value): &&json::Part<'_>| {
                    value.is_boolean() && name(other, 1) == name(pointer, 1)
                };
                for (pointer, _) in parts.iter().filter(is_same) {
                    json::set(
                        &mut body,
                        pointer,
                        ((case == ReplyCase::Accepted) != is_negative(pointer)).into(),
                    );
                }
            }
            Some((pointer, value)) if !keeps_outcome && reader.success_outcome.get(&kind) == Some(value) => {
                guessed.push(name(pointer, 1));
            }
            _ => {}
        }
        // A vote is refused with the fields that grant it. The reply to a snapshot may change its shape.
        if key.1 != case && (case != ReplyCase::Refused || kind == Kind::Snapshot) {
            guessed.push("a refusal".to_owned());
        }
        if !body["in_reply_to"].is_null() {
            body["in_reply_to"] = sample.request_body["msg_id"].clone();
        }
        Some(EncodedMessage {
            body,
            guessed,
            has_hints: template.has_hints(),
        })
    }

    /// Returns whether a reply to an append has the same flags as those that have accepted entries. If not, it may be
    /// a refusal in another field.
    pub(crate) fn looks_accepted(&self, body: &Value) -> bool {
        let accepted = self.replies.get(&(Kind::Append, ReplyCase::Accepted, false));
        let is_flag = |(pointer, value): &json::Part<'_>| {
            value.is_boolean()
                || (value.is_string()
                    && !name(pointer, 1).ends_with("id")
                    && value.as_str().is_some_and(|text| !text.starts_with('n')))
        };
        let has_same_flags = |(sample, _): &(Value, SenderFacts)| {
            (parts(sample).into_iter().filter(is_flag))
                .all(|(pointer, value)| body.pointer(&pointer) == Some(value))
        };
        accepted.is_none_or(|samples| samples.iter().any(has_same_flags))
    }
}

/// Returns the other fields that have the name of this one, and its value in all samples.
fn copies_of(original: Option<&String>, samples: &[(Value, SenderFacts)]) -> Vec<String> {
    let (Some(original), Some((first, _))) = (original, samples.first()) else {
        return Vec::new();
    };
    let is_copy = |pointer: &String| {
        let is_equal = |(body, _): &(Value, SenderFacts)| body.pointer(pointer) == body.pointer(original);
        pointer != original && name(pointer, 1) == name(original, 1) && samples.iter().all(is_equal)
    };
    parts(first)
        .into_iter()
        .map(|(pointer, _)| pointer)
        .filter(is_copy)
        .collect()
}

/// Returns a second field that has the term in all samples, if all of them answer a request of that same term.
fn unclear_term(reader: &Reader, samples: &[(Value, SenderFacts)]) -> Option<String> {
    let parts = parts(&samples.first()?.0);
    let (term, _) = reader.mapping.find(&parts, Field::Term)?;
    let is_copy = |pointer: &&String| {
        let has_term = |(body, facts): &(Value, SenderFacts)| {
            facts.numbers[0] == facts.numbers[1] && body.pointer(pointer) == body.pointer(term)
        };
        let is_named = name(pointer, 1).contains("term") || name(pointer, 1) == name(term, 1);
        *pointer != term && is_named && samples.iter().all(has_term)
    };
    parts.iter().map(|(pointer, _)| pointer).find(is_copy).cloned()
}

fn guesses(template: &Template, facts: &SenderFacts, reader: &Reader) -> Vec<String> {
    let unexplained = template
        .guessed(facts)
        .filter(|pointer| !reader.mapping.ignores(pointer));
    unexplained.map(|pointer| quoted_key(pointer)).collect()
}

fn quoted_key(pointer: &str) -> String {
    let key = pointer.rsplit('/').next().unwrap_or_default();
    format!("`{}`", json::printable(key, 40))
}

impl RequestFormat {
    fn fit(
        kind: Kind,
        all: &[(Value, SenderFacts)],
        transcript: &Transcript,
        reader: &Reader,
    ) -> Option<Self> {
        let mut samples = downsample(all);
        // Go may leave out fields that are 0, so the sample with the most fields of Figure 2 comes first.
        samples.sort_by_cached_key(|(body, _)| {
            std::cmp::Reverse((reader.pointers(body, kind).all().len(), parts(body).len()))
        });
        let pointers = reader.pointers(&samples.first()?.0, kind);
        let bodies: Vec<_> = all.iter().map(|(body, _)| body).collect();
        let carried = CarriedRequest::find(&bodies, &pointers).filter(|_| kind != Kind::Snapshot);
        let mut term_copies = copies_of(pointers.term.as_ref(), &samples);
        // In a calm run, the `term` inside a snapshot is the leader's too.
        term_copies.retain(|pointer| !pointers.covers(pointer));
        let mut known = pointers.all();
        known.extend(&term_copies);
        known.extend(carried.as_ref().map(|carried| &carried.pointer));
        let mut template = Template::fit(&samples, &known, reader.previous.offset)?;
        let mut replies = transcript.events.iter().filter_map(|event| {
            let (asked, request) = transcript.asked(event.reply()?)?;
            (request.kind == kind).then(|| (asked.body(), event.body()))
        });
        let (asked, answer) = replies.next_back().unwrap_or_default();
        let is_echoed = |pointer: &mut String| {
            (answer.pointer(pointer))
                .is_some_and(|value| number(value).is_some() && asked.pointer(pointer) == Some(value))
        };
        // The data of a snapshot is sent as it was seen.
        let is_data = |pointer: &String| {
            ["data", "snapshot", "state", "store"]
                .iter()
                .any(|word| name(&pointer.replace('/', ""), 1).contains(word))
        };
        (template.unexplained).retain(|pointer| kind != Kind::Snapshot || !is_data(pointer));
        let counters = template.unexplained.extract_if(.., is_echoed).collect();
        Some(Self {
            template,
            pointers,
            term_copies,
            counters,
            carried,
            count: all.len(),
        })
    }
}
