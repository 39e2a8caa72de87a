//! Knows what the node in an exam may regard as committed, and notices when it goes further.

use crate::message::{Answer, Entry, Meaning, length, prefix, term_at};
use crate::wire::Transcript;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(super) struct Commits {
    index: i64,
    values: BTreeSet<i64>,
    /// The last index that each peer has confirmed to the node, by term.
    confirmed: BTreeMap<i64, BTreeMap<usize, i64>>,
    /// The indexes after which the node may apply its next command. After a restart, there are two.
    applied: Vec<i64>,
    pub(super) last_applied: i64,
    snapshot: i64,
    /// The first event that goes too far, and a sentence about it.
    pub(super) violation: Option<(usize, String)>,
    /// The first such event that is an answer to a client.
    pub(super) wrong_answer: Option<(usize, String)>,
}

impl Commits {
    pub(super) fn commit(&mut self, log: &[Entry]) {
        self.index = self.index.max(length(log));
        self.values.extend(log.iter().filter_map(|entry| entry.value));
    }

    /// Notes that a peer has told the node, as the leader of `term`, that it has the entries in `log`.
    pub(super) fn confirm(&mut self, peer: usize, term: i64, log: &[Entry], nodes: usize) {
        let confirmed = self.confirmed.entry(term).or_default();
        let own = confirmed.entry(peer).or_default();
        *own = length(log).max(*own);
        for index in 1..=length(log) {
            let copies = 1 + confirmed
                .values()
                .filter(|confirmed| **confirmed >= index)
                .count();
            // An entry that all nodes have is safe, whatever its term (§5.4.2).
            if copies == nodes || (copies > nodes / 2 && term_at(log, index) == Some(term)) {
                self.index = self.index.max(index);
                self.values
                    .extend(prefix(log, index).iter().filter_map(|entry| entry.value));
            }
        }
    }

    pub(super) const fn take_snapshot(&mut self) {
        self.snapshot = self.last_applied;
    }

    pub(super) fn restart(&mut self) {
        (self.applied, self.last_applied) = (vec![0, self.snapshot], 0);
    }

    /// Checks a message of the node.
    pub(super) fn check(&mut self, transcript: &Transcript, number: usize) {
        let known = match self.index {
            0 => "nothing is known to be committed".to_owned(),
            index => format!("only entries up to {index} are known to be committed"),
        };
        let wrong = match transcript.events[number].meaning {
            Meaning::Request(ref request) => (request.commit.filter(|commit| *commit > self.index))
                .map(|commit| format!("You announced commit index {commit}, but {known}.")),
            Meaning::Answer(asked, Answer::Written) => match transcript.events[asked].meaning {
                Meaning::Write(value) if !self.values.contains(&value) => Some(format!(
                    "You confirmed the write of {value} to its client, but its entry is not committed."
                )),
                _ => None,
            },
            Meaning::Restored(index) => {
                (self.applied, self.last_applied, self.snapshot) = (vec![index], index, index);
                None
            }
            Meaning::Applied(index, value) => {
                let after = std::mem::replace(&mut self.applied, vec![index]);
                let (previous, is_next) = (
                    after.last().map_or(0, |after| *after),
                    after.contains(&(index - 1)),
                );
                self.last_applied = index;
                match value {
                    Some(value) if !self.values.contains(&value) => Some(format!(
                        "You applied x={value} at index {index}, and that entry is not committed."
                    )),
                    _ if !is_next && index != previous + 1 => {
                        Some(format!("You applied index {index} after {previous}."))
                    }
                    _ => None,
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
