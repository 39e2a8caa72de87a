//! Finds the meaning of a message between two nodes.

use crate::json::{Part, name, number, parts, printable};
use crate::message::{Kind, Reply, Request};
use crate::spelling::entries;
use crate::spelling::names::{Field, Mapping, is_negative};
use serde_json::Value;
use std::collections::BTreeMap;

const VOTES: &[Kind] = &[Kind::Vote, Kind::PreVote];
const FROM_LEADER: &[Kind] = &[Kind::Append, Kind::Heartbeat, Kind::Snapshot];

pub(crate) enum Read {
    Request(Request),
    /// A reply. If it does not name its request, that has one of these kinds.
    Reply(&'static [Kind]),
    Other,
}

/// The numbers with which a program says "no entry".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Origin {
    /// The index for an empty log, and the number that is added to all other indexes.
    pub(crate) empty: i64,
    pub(crate) offset: i64,
    pub(crate) term: i64,
}

impl Origin {
    fn read(self, index: i64) -> i64 {
        if index == self.empty {
            0
        } else {
            index - self.offset
        }
    }

    pub(super) const fn write(self, index: i64) -> i64 {
        if index == 0 {
            self.empty
        } else {
            index + self.offset
        }
    }
}

/// Before anything is learned, it returns indexes as the program writes them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reader {
    pub(crate) mapping: Mapping,
    pub(crate) last: Origin,
    pub(crate) previous: Origin,
    pub(crate) commit: Origin,
    /// Appends without entries say nothing about the log.
    pub(crate) empty_is_heartbeat: bool,
    /// The value that means success, for each kind whose reply has no flag for that.
    pub(crate) yes: BTreeMap<Kind, Value>,
}

/// The parts of a request that hold the fields of [`Request`].
#[derive(Clone, Debug, Default)]
pub(super) struct Pointers {
    pub(super) term: Option<String>,
    pub(super) index: Option<String>,
    pub(super) log_term: Option<String>,
    pub(super) entries: Option<String>,
    pub(super) commit: Option<String>,
}

/// The words that name a message: its `type`, and the key of an object that wraps its fields.
fn label(body: &Value, parts: &[Part<'_>]) -> String {
    let types = parts
        .iter()
        .filter(|(pointer, _)| ["type", "kind", "method"].contains(&&*name(pointer, 1)));
    let wrappers = body.as_object().into_iter().flatten().filter(|(key, value)| {
        value.is_object()
            && ["vote", "append", "install"]
                .iter()
                .any(|word| name(key, 1).contains(word))
    });
    let words = types
        .filter_map(|(_, value)| value.as_str())
        .chain(wrappers.map(|(key, _)| &key[..]));
    words.map(|word| name(&word.replace('/', ""), 1)).collect()
}

impl Reader {
    pub(crate) fn read(&self, body: &Value) -> Read {
        let parts = parts(body);
        let (label, has) = (label(body, &parts), |field| {
            self.mapping.find(&parts, field).is_some()
        });
        let says = |words: &[&str]| words.iter().any(|word| label.contains(word));
        let has_part = |word: &str| parts.iter().any(|(pointer, _)| name(pointer, 1).contains(word));
        // A client's request that a follower forwards.
        if parts.iter().any(|(pointer, _)| name(pointer, 1) == "key") {
            return Read::Other;
        }
        let is_append = has(Field::Entries) || has(Field::PrevLogIndex);
        let ends = ["reply", "res", "resp", "response", "result", "ok", "ack", "error"];
        if has(Field::VoteGranted)
            || has(Field::Success)
            || ends.iter().any(|end| label.ends_with(end))
            || (!body["in_reply_to"].is_null() && !is_append)
        {
            return Read::Reply(match () {
                () if says(&["prevote"]) => &[Kind::PreVote],
                () if says(&["vote"]) || has(Field::VoteGranted) => VOTES,
                () if says(&["heartbeat"]) => &[Kind::Heartbeat],
                () if says(&["append", "snapshot"]) || has(Field::Success) => FROM_LEADER,
                () => &[],
            });
        }
        let is_pre_vote = self
            .mapping
            .find(&parts, Field::PreVote)
            .is_some_and(|(_, flag)| **flag == true);
        let kind = match () {
            () if !has(Field::Term) => return Read::Other,
            () if says(&["snapshot"])
                || (has(Field::LastIncludedIndex) && !is_append && !says(&["vote"])) =>
            {
                Kind::Snapshot
            }
            () if says(&["prevote"]) || is_pre_vote => Kind::PreVote,
            () if says(&["vote"]) || has_part("candidate") => Kind::Vote,
            () if is_append => Kind::Append,
            () if says(&["heartbeat", "append", "ping"]) || has_part("leader") => Kind::Heartbeat,
            () if has(Field::LastLogIndex) && has(Field::LastLogTerm) => Kind::Vote,
            () => return Read::Other,
        };
        self.request(body, kind).map_or(Read::Other, Read::Request)
    }

    pub(super) fn pointers(&self, body: &Value, kind: Kind) -> Pointers {
        use Field::{
            LastIncludedIndex, LastIncludedTerm, LastLogIndex, LastLogTerm, PrevLogIndex, PrevLogTerm,
        };
        let parts = parts(body);
        let find = |field| Some(self.mapping.find(&parts, field)?.0.clone());
        let either = |first, second| find(first).or_else(|| find(second));
        let (index, log_term) = match kind {
            Kind::PreVote | Kind::Vote => (find(LastLogIndex), find(LastLogTerm)),
            Kind::Append => (
                either(PrevLogIndex, LastLogIndex),
                either(PrevLogTerm, LastLogTerm),
            ),
            Kind::Snapshot => (
                either(LastIncludedIndex, LastLogIndex),
                either(LastIncludedTerm, LastLogTerm),
            ),
            Kind::Heartbeat => (None, None),
        };
        Pointers {
            term: find(Field::Term),
            index,
            log_term,
            entries: find(Field::Entries).filter(|_| kind == Kind::Append),
            commit: find(Field::LeaderCommit).filter(|_| matches!(kind, Kind::Append | Kind::Heartbeat)),
        }
    }

    pub(super) const fn origin(&self, kind: Kind) -> Origin {
        if kind.is_from_leader() {
            self.previous
        } else {
            self.last
        }
    }

    fn request(&self, body: &Value, kind: Kind) -> Option<Request> {
        let pointers = self.pointers(body, kind);
        let part = |pointer: &Option<String>| body.pointer(pointer.as_ref()?);
        let value = |pointer| part(pointer).and_then(number);
        let mut request = Request::new(kind, value(&pointers.term)?);
        request.commit = value(&pointers.commit).map(|commit| self.commit.read(commit).max(0));
        for entry in part(&pointers.entries).map(entries::split).unwrap_or_default() {
            request.entries.push(entries::read(&entry, &self.mapping)?);
        }
        if kind == Kind::Append && request.entries.is_empty() && self.empty_is_heartbeat {
            request.kind = Kind::Heartbeat;
        } else if kind != Kind::Heartbeat {
            // Go leaves out a field that is 0 if it has the tag `omitempty`.
            request.index = self.origin(kind).read(value(&pointers.index).unwrap_or(0));
            request.log_term = value(&pointers.log_term).unwrap_or(0);
        }
        Some(request)
    }

    pub(crate) fn reply(&self, body: &Value, kind: Kind, request: usize, is_paired: bool) -> Reply {
        let parts = parts(body);
        let error =
            (body["type"] == "error").then(|| printable(body["text"].as_str().unwrap_or("no text"), 200));
        let outcome = self.mapping.outcome(&parts, !kind.is_from_leader());
        let outcome = outcome.filter(|_| error.is_none());
        let is_yes = outcome.and_then(|(pointer, value)| match value.as_bool() {
            Some(flag) => Some(flag != is_negative(pointer)),
            None => Some(self.yes.get(&kind)? == *value),
        });
        Reply {
            request,
            is_paired,
            term: self
                .mapping
                .find(&parts, Field::Term)
                .and_then(|(_, term)| number(term)),
            outcome: outcome.map(|(_, value)| (*value).clone()),
            is_yes,
            error,
        }
    }
}
