//! Knows what the node in an exam may regard as committed, and notices when it goes further.

use crate::message::{Answer, Entry, Meaning, length, prefix, term_at};
use crate::wire::Transcript;
use std::collections::BTreeMap;

#[derive(Default)]
pub(super) struct Commits {
    index: i64,
    /// The committed writes, by index.
    values: BTreeMap<i64, i64>,
    /// The index of the write that the node has applied last. `None` if it may have left out some.
    position: Option<i64>,
    /// The last index that each peer has confirmed to the node, by term.
    confirmed: BTreeMap<i64, BTreeMap<usize, i64>>,
    /// The indexes after which the node may apply its next command. After a restart, there are two.
    applied: Vec<i64>,
    last_applied: i64,
    may_skip_first: bool,
    snapshot: i64,
    /// The first event that goes too far, and a sentence about it.
    pub(super) violation: Option<(usize, String)>,
    /// The first such event that is an answer to a client.
    pub(super) wrong_answer: Option<(usize, String)>,
}

impl Commits {
    pub(super) fn new(may_skip_first: bool) -> Self {
        Self {
            may_skip_first,
            ..Self::default()
        }
    }

    /// A node that has skipped entry 1 may not count it either.
    pub(super) fn has_applied(&self, index: i64) -> bool {
        self.last_applied >= index || self.may_skip_first && self.position >= Some(index)
    }

    pub(super) fn commit(&mut self, log: &[Entry]) {
        self.index = self.index.max(length(log));
        self.values.extend(
            (1..)
                .zip(log)
                .filter_map(|(index, entry)| Some((index, entry.value?))),
        );
    }

    /// Notes that a peer has told the node, as the leader of `term`, that it has the entries in `log`.
    pub(super) fn confirm(&mut self, peer: usize, term: i64, log: &[Entry], nodes: usize) {
        let confirmed = self.confirmed.entry(term).or_default();
        let own = confirmed.entry(peer).or_default();
        *own = length(log).max(*own);
        let is_committed = |index: &i64| {
            let copies = 1 + confirmed.values().filter(|confirmed| *confirmed >= index).count();
            // An entry that all nodes have is safe, whatever its term (§5.4.2).
            copies == nodes || (copies > nodes / 2 && term_at(log, *index) == Some(term))
        };
        let last = (1..=length(log)).rfind(is_committed);
        self.commit(prefix(log, last.unwrap_or(0)));
    }

    pub(super) const fn take_snapshot(&mut self) {
        self.snapshot = self.last_applied;
    }

    pub(super) fn restart(&mut self) {
        (self.applied, self.last_applied, self.position) = (vec![0, self.snapshot], 0, None);
    }

    fn index_of(&self, value: i64) -> Option<i64> {
        self.values
            .iter()
            .find(|(_, known)| **known == value)
            .map(|(index, _)| *index)
    }

    /// Checks a message of the node.
    pub(super) fn check(&mut self, transcript: &Transcript, number: usize) {
        let known = match self.index {
            0 => "nothing is known to be committed".to_owned(),
            index => format!("only entries up to {index} are known to be committed"),
        };
        // The latest write of an entry stands for the others.
        let is_batched = |value| {
            let mut requests = transcript.events.iter().filter_map(|event| event.request());
            requests.any(|request| request.batched.contains(&value))
        };
        let wrong = match transcript.events[number].meaning {
            Meaning::Request(ref request) => (request.commit.filter(|commit| *commit > self.index))
                .map(|commit| format!("You announced commit index {commit}, but {known}.")),
            Meaning::Answer(asked, Answer::Written) => match transcript.events[asked].meaning {
                Meaning::Write(value) if self.index_of(value).is_none() && !is_batched(value) => {
                    Some(format!(
                        "You confirmed the write of {value} to its client, but its entry is not committed."
                    ))
                }
                _ => None,
            },
            Meaning::Restored(index) => {
                let before = self.last_applied;
                (self.applied, self.last_applied, self.snapshot) = (vec![index], index, index);
                self.position = None;
                transcript.events[number]
                    .snapshot_problem(before)
                    .map(|text| format!("You {text}."))
            }
            Meaning::Applied(index, value) => {
                let after = std::mem::replace(&mut self.applied, vec![index]);
                let (previous, is_next) = (
                    after.last().map_or(0, |after| *after),
                    after.contains(&(index - 1)),
                );
                let skips_first = self.may_skip_first && index == 2 && (previous == 0 || after.contains(&0));
                self.last_applied = index;
                let expected =
                    (self.position.take()).and_then(|position| self.values.range(position + 1..).next());
                let expected = expected.map(|(_, value)| *value);
                self.position = value.and_then(|value| self.index_of(value));
                match value {
                    Some(value) if self.position.is_none() => Some(format!(
                        "You applied x={value} at index {index}, and that entry is not committed."
                    )),
                    _ if !is_next && !skips_first && index != previous + 1 => {
                        Some(format!("You applied index {index} after {previous}."))
                    }
                    Some(value) => (expected.filter(|expected| *expected != value)).map(|expected| {
                        format!("You applied x={value} at index {index}, but that entry is x={expected}.")
                    }),
                    None => None,
                }
            }
            _ => None,
        };
        let wrong = wrong.map(|text| (number, text));
        if self.wrong_answer.is_none() && matches!(transcript.events[number].meaning, Meaning::Answer(..)) {
            self.wrong_answer.clone_from(&wrong);
        }
        if self.violation.is_none() {
            self.violation = wrong;
        }
    }
}
