//! Finds the fields whose meaning a calm run leaves in doubt. No verdict may rest on those.
//!
//! A field with its name from Figure 2 or from the mapping is believed. One with a similar name must also behave as it
//! should.

use crate::json::{name, number, parts, printable};
use crate::message::{Kind, Request};
use crate::spelling::calibrate::term_positions;
use crate::spelling::commands::writes_in;
use crate::spelling::entries;
use crate::spelling::names::{Field, Mapping};
use crate::spelling::reader::{Pointers, Reader};
use crate::wire::{Event, Transcript};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// A calm run has no larger index.
const PLAUSIBLE_INDEX_MAX: i64 = 100;

#[derive(Default)]
pub(crate) struct Doubts {
    /// A sample of each message between nodes that was not understood, or has a field in doubt.
    pub(crate) messages: Vec<Value>,
    /// The fields in doubt, each with the likeliest name.
    fields: BTreeMap<Field, Option<String>>,
}

/// A request of the calm run.
struct ObservedRequest<'a> {
    request: &'a Request,
    body: Value,
    pointers: Pointers,
}

impl Doubts {
    pub(crate) fn find(transcript: &Transcript, reader: &Reader) -> Self {
        let mut doubts = Self {
            messages: unknown(transcript),
            fields: BTreeMap::new(),
        };
        let seen = transcript.events.iter().filter_map(|event| {
            let (request, body) = (event.request()?, event.body());
            let pointers = reader.pointers(&body, request.kind);
            Some(ObservedRequest {
                request,
                body,
                pointers,
            })
        });
        let seen: Vec<_> = seen.collect();
        let of_kind = |kind| Vec::from_iter(seen.iter().filter(|seen| seen.request.kind == kind));
        let mut appends = of_kind(Kind::Append);
        appends.retain(|seen| seen.request.entries.iter().any(|entry| entry.value.is_some()));
        if appends.is_empty() {
            doubts.check_unread_entries(&seen);
            return doubts;
        }
        doubts.check_entry_terms(&appends, transcript, reader);
        let log = doubts.check_indexes(&appends, reader);
        for (samples, index, term) in [
            (appends, Field::PrevLogIndex, Field::PrevLogTerm),
            (of_kind(Kind::Vote), Field::LastLogIndex, Field::LastLogTerm),
            (
                of_kind(Kind::Snapshot),
                Field::LastIncludedIndex,
                Field::LastIncludedTerm,
            ),
        ] {
            doubts.check_entry_reference(&samples, [index, term], &log, reader);
        }
        doubts.check_commit(&seen, &log, reader);
        doubts.messages.dedup_by(|a, b| a["type"] == b["type"]);
        doubts
    }

    /// Names the fields in doubt. Those of snapshots count only if `with_snapshots`.
    pub(crate) fn fields(&self, with_snapshots: bool) -> Option<String> {
        let counts = |field: &&Field| with_snapshots || **field < Field::LastIncludedIndex;
        let names: Vec<_> = self
            .fields
            .keys()
            .filter(counts)
            .map(|field| format!("`{field}`"))
            .collect();
        (!names.is_empty()).then(|| names.join(" and "))
    }

    pub(crate) fn draft(&self, mapping: &Mapping) -> String {
        mapping.draft(&self.messages, &self.fields)
    }

    fn add(&mut self, field: Field, pointer: Option<&str>, samples: &[&ObservedRequest<'_>]) {
        let key = pointer.and_then(|pointer| pointer.rsplit('/').next());
        self.fields.insert(field, key.map(|key| printable(key, 40)));
        self.messages.extend(samples.last().map(|seen| seen.body.clone()));
    }

    /// No entry was understood. A leader's list with a client's write shows that there are some all the same.
    fn check_unread_entries(&mut self, seen: &[ObservedRequest<'_>]) {
        let found = seen
            .iter()
            .filter(|seen| seen.request.kind.is_from_leader())
            .find_map(|seen| {
                let mut lists = parts(&seen.body)
                    .into_iter()
                    .filter(|(_, value)| value.is_array());
                let (pointer, _) = lists.find(|(_, list)| !writes_in(list).is_empty())?;
                Some((seen, pointer))
            });
        if let Some((sample, pointer)) = found.filter(|(seen, pointer)| !seen.pointers.covers(pointer)) {
            self.add(Field::Entries, Some(&pointer), &[sample]);
        }
    }

    /// A new entry has the term of its leader.
    fn check_entry_terms(
        &mut self,
        appends: &[&ObservedRequest<'_>],
        transcript: &Transcript,
        reader: &Reader,
    ) {
        let item = entries::of(&appends[0].body, reader).pop().unwrap_or_default();
        if item.is_array() {
            let positions = term_positions(reader, &transcript.events);
            if reader.mapping.term_position().is_none() && positions.len() != 1 {
                self.add(
                    Field::EntryTerm,
                    positions.first().map(isize::to_string).as_deref(),
                    appends,
                );
            }
            return;
        }
        let pointer = entries::term_pointer(&item, reader).unwrap_or_default();
        let mut is_own_term = BTreeMap::new();
        for ObservedRequest { request, .. } in appends {
            for entry in &request.entries {
                is_own_term
                    .entry(entry.value)
                    .or_insert(entry.term == request.term);
            }
        }
        let others = is_own_term
            .iter()
            .filter(|(value, is_own)| value.is_some() && !**is_own);
        if others.count() > 1 && !reader.mapping.is_named(&pointer, Field::EntryTerm) {
            self.add(Field::EntryTerm, Some(&pointer), appends);
        }
    }

    /// A write has one index in its leader's log, and an index has one write. Returns each entry's index and term.
    fn check_indexes(&mut self, appends: &[&ObservedRequest<'_>], reader: &Reader) -> BTreeSet<(i64, i64)> {
        let (mut indexes, mut values, mut log) = (BTreeMap::new(), BTreeMap::new(), BTreeSet::new());
        let mut is_consistent = true;
        for ObservedRequest { request, .. } in appends {
            for (index, entry) in request.numbered().filter(|(_, entry)| entry.value.is_some()) {
                log.insert((index, entry.term));
                is_consistent &= *indexes.entry((entry.term, entry.value)).or_insert(index) == index
                    && *values.entry((entry.term, index)).or_insert(entry.value) == entry.value;
            }
        }
        if let Some(pointer) = appends.iter().find_map(|seen| seen.pointers.index.as_ref())
            && !is_consistent
            && !reader.mapping.is_named(pointer, Field::PrevLogIndex)
        {
            self.add(
                Field::PrevLogIndex,
                candidate_fields(appends, true)
                    .first()
                    .or(Some(pointer))
                    .map(String::as_str),
                appends,
            );
        }
        log
    }

    /// These requests name an entry by its index and its term.
    fn check_entry_reference(
        &mut self,
        samples: &[&ObservedRequest<'_>],
        fields: [Field; 2],
        log: &BTreeSet<(i64, i64)>,
        reader: &Reader,
    ) {
        let pointers = [
            samples.iter().find_map(|seen| seen.pointers.index.as_ref()),
            samples.iter().find_map(|seen| seen.pointers.log_term.as_ref()),
        ];
        let is_wrong = |ObservedRequest { request, .. }: &&ObservedRequest<'_>| {
            let mut terms = log
                .range((request.index, i64::MIN)..=(request.index, i64::MAX))
                .peekable();
            // An entry after an election may be a no-op that no append with a write has carried.
            terms.peek().is_some() && terms.all(|(_, term)| request.log_term < *term)
                || request.log_term > request.term
        };
        let is_sure = self.fields.is_empty();
        let is_contradicted = is_sure && pointers.iter().all(Option::is_some) && samples.iter().any(is_wrong);
        for ((field, pointer), is_index) in fields.into_iter().zip(pointers).zip([true, false]) {
            match pointer {
                Some(pointer) if is_contradicted && !reader.mapping.is_named(pointer, field) => {
                    self.add(field, Some(pointer), samples);
                }
                // Vote requests without any such field are not written yet.
                None if !samples.is_empty()
                    && (samples[0].request.kind != Kind::Vote
                        || !unrecognised_fields(samples).is_empty()) =>
                {
                    self.add(
                        field,
                        candidate_fields(samples, is_index).first().map(String::as_str),
                        samples,
                    );
                }
                _ => {}
            }
        }
    }

    /// The commit index stays within the log.
    fn check_commit(&mut self, seen: &[ObservedRequest<'_>], log: &BTreeSet<(i64, i64)>, reader: &Reader) {
        let is_append =
            |seen: &&ObservedRequest<'_>| matches!(seen.request.kind, Kind::Append | Kind::Heartbeat);
        let samples: Vec<_> = seen.iter().filter(is_append).collect();
        let last = samples
            .iter()
            .map(|seen| seen.request.end())
            .chain(log.last().map(|(index, _)| *index))
            .max();
        if let Some(pointer) = samples.iter().find_map(|seen| seen.pointers.commit.as_ref()) {
            if self.fields.is_empty()
                && samples.iter().any(|seen| seen.request.commit > last)
                && !reader.mapping.is_named(pointer, Field::LeaderCommit)
            {
                self.add(Field::LeaderCommit, Some(pointer), &samples);
            }
        } else {
            let is_taken = |pointer: &&String| {
                self.fields
                    .values()
                    .flatten()
                    .any(|key| name(key, 1) == name(pointer, 1))
            };
            if let Some(pointer) = candidate_fields(&samples, true)
                .iter()
                .find(|pointer| !is_taken(pointer))
            {
                self.add(Field::LeaderCommit, Some(pointer), &samples);
            }
        }
    }
}

/// Returns the values of each field that varies, and that is neither known nor a node's id.
fn unrecognised_fields(samples: &[&ObservedRequest<'_>]) -> BTreeMap<String, Vec<Value>> {
    let mut fields = BTreeMap::<_, Vec<_>>::new();
    for ObservedRequest { body, pointers, .. } in samples {
        for (pointer, value) in parts(body) {
            let is_id = ["id", "leader", "candidate", "from", "src", "sender", "type"]
                .iter()
                .any(|word| name(&pointer, 1).ends_with(word));
            if !value.is_object() && !is_id && !pointers.covers(&pointer) {
                fields.entry(pointer).or_default().push(value.clone());
            }
        }
    }
    // Go may leave out a field that is 0.
    fields.retain(|_, values| values.len() < samples.len() || values.iter().any(|value| *value != values[0]));
    fields
}

/// Returns the unclaimed fields that look like indexes, or like terms. The likeliest to name an entry comes first.
fn candidate_fields(samples: &[&ObservedRequest<'_>], is_index: bool) -> Vec<String> {
    let term = samples.iter().map(|seen| seen.request.term).max().unwrap_or(0);
    let is_plausible = |(_, values): &(String, Vec<Value>)| {
        let max_value = values.iter().filter_map(number).max();
        max_value.is_some_and(|max_value| max_value < PLAUSIBLE_INDEX_MAX && (max_value > term) == is_index)
    };
    // The previous index follows from the first entry. The commit index does not.
    let conflicts = |pointer: &String| {
        let pairs = samples.iter().filter_map(|seen| {
            Some((
                seen.request.entries.first()?.value?,
                number(seen.body.pointer(pointer)?)?,
            ))
        });
        let pairs: BTreeSet<_> = pairs.collect();
        let (entries, numbers): (BTreeSet<_>, BTreeSet<_>) = pairs.iter().copied().unzip();
        (
            2 * pairs.len() - entries.len() - numbers.len(),
            !name(pointer, 1).contains("pre"),
        )
    };
    let mut found: Vec<_> = unrecognised_fields(samples)
        .into_iter()
        .filter(is_plausible)
        .map(|(pointer, _)| pointer)
        .collect();
    found.sort_by_cached_key(conflicts);
    found
}

/// Returns one sample of each type of message between nodes that was not understood.
fn unknown(transcript: &Transcript) -> Vec<Value> {
    let is_unknown = |event: &&Event| {
        let is_unclear = event.reply().is_some_and(|reply| {
            reply.error.is_none()
                && reply.is_success.is_none()
                && transcript
                    .asked(reply)
                    .is_some_and(|(_, request)| request.kind == Kind::Vote || !request.entries.is_empty())
        });
        event.is_unknown() || is_unclear
    };
    let bodies = transcript.events.iter().filter(is_unknown).map(Event::body);
    let by_type: BTreeMap<_, _> = bodies.map(|body| (body["type"].to_string(), body)).collect();
    by_type.into_values().take(6).collect()
}
