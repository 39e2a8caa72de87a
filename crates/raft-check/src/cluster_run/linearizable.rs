//! Checks that the clients saw a linearizable register.
//!
//! Every write has its own value, so no search is needed (Gibbons and Korach, 1997). A write and its reads must be
//! neighbours in the order. They fail if one such group must come both before and after another.

use crate::cluster_run::Violation;
use crate::message::{Answer, Meaning};
use crate::wire::Transcript;
use std::collections::BTreeMap;

/// Maelstrom's codes for errors after which a request may still take effect.
const INDEFINITE_ERROR_CODES: [i64; 2] = [0, 13];

/// The events of a request and of its answer. Their numbers are in the order of time.
type Operation = (usize, usize);

#[derive(Default)]
struct OperationGroup {
    /// The operation that ends first, and the one that begins last.
    first: Option<Operation>,
    last: Option<Operation>,
}

impl OperationGroup {
    fn add(&mut self, operation: Operation) {
        self.first = self
            .first
            .into_iter()
            .chain([operation])
            .min_by_key(|(_, end)| *end);
        self.last = self.last.max(Some(operation));
    }

    fn precedes(&self, other: &Self) -> Option<[Operation; 2]> {
        let (first, last) = self.first.zip(other.last)?;
        (first.1 < last.0).then_some([first, last])
    }
}

pub(super) fn check(transcript: &Transcript) -> Option<Violation> {
    let violation = |reason: String, operations: &[Operation]| Violation {
        title: "Clients see one copy of the data, in the order of time",
        section: "§8",
        card: Some("stale-read"),
        reason,
        events: operations
            .iter()
            .flat_map(|(start, end)| [*start, *end])
            .filter(|event| *event < transcript.events.len())
            .collect(),
        index: None,
    };
    // The register is empty before the first event.
    let mut groups = BTreeMap::from([(None, OperationGroup::default())]);
    let (mut writes, mut failed) = (BTreeMap::new(), BTreeMap::new());
    let mut reads = Vec::new();
    for (start, event) in transcript.events.iter().enumerate() {
        let is_request = matches!(event.meaning, Meaning::Write(_) | Meaning::Read);
        match (
            &event.meaning,
            is_request.then(|| transcript.answer(start)).flatten(),
        ) {
            (Meaning::Write(value), Some((end, Answer::Written))) => _ = writes.insert(*value, (start, end)),
            (Meaning::Write(value), Some((end, Answer::Error(code))))
                if !INDEFINITE_ERROR_CODES.contains(code) && *code < 1_000 =>
            {
                failed.insert(*value, (start, end));
            }
            (Meaning::Write(value), _) => _ = writes.insert(*value, (start, usize::MAX)),
            (Meaning::Read, Some((end, Answer::Read(value)))) => reads.push((*value, (start, end))),
            _ => {}
        }
    }
    for (value, write) in &writes {
        groups.entry(Some(*value)).or_default().add(*write);
    }
    for (value, read) in reads {
        if let Some(value) = value.filter(|value| writes.get(value).is_none_or(|write| write.0 > read.1)) {
            let reason = format!(
                "A client read {value}, although no write of that value had begun, or its client was told that it had failed."
            );
            return Some(violation(
                reason,
                &[read, failed.get(&value).copied().unwrap_or(read)],
            ));
        }
        groups.entry(value).or_default().add(read);
    }
    let format_value = |value: &Option<i64>| value.map_or("no value".to_owned(), |value| value.to_string());
    for (older, old) in &groups {
        for (newer, new) in groups.iter().filter(|(newer, _)| *newer > older) {
            let forwards = if older.is_none() {
                Some(Vec::new())
            } else {
                old.precedes(new).map(Vec::from)
            };
            if let (Some(forwards), Some(backwards)) = (forwards, new.precedes(old)) {
                let reason = format!(
                    "The answers put x={} both before and after x={}.",
                    format_value(older),
                    format_value(newer)
                );
                return Some(violation(reason, &[forwards, backwards.into()].concat()));
            }
        }
    }
    None
}
