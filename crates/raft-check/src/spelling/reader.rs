//! Finds the meaning of a message between two nodes.

use crate::json::{Part, is_within, name, number, parts, printable};
use crate::message::{Endpoint, Kind, Reply, Request};
use crate::spelling::entries;
use crate::spelling::names::{Field, Mapping, is_negative};
use crate::spelling::template::Id;
use serde_json::Value;
use std::collections::BTreeMap;

const VOTE_KINDS: &[Kind] = &[Kind::Vote, Kind::PreVote];
const LEADER_KINDS: &[Kind] = &[Kind::Append, Kind::Heartbeat, Kind::Snapshot];

pub(crate) enum Read {
    Request(Request),
    /// A reply. If it does not name its request, that has one of these kinds.
    Reply(&'static [Kind]),
    Other,
}

/// How the checker addresses nodes. Maelstrom's code differs from its documentation, and programs rely on either.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// The first node is `n1`.
    #[default]
    Documented,
    /// The first node is `n0`, and each message has an `id` next to its `src`.
    Maelstrom,
}

impl Dialect {
    /// The number in a node's name.
    pub(crate) fn number(self, node: usize) -> usize {
        node + usize::from(self == Self::Documented)
    }

    pub(crate) fn name(self, node: usize) -> String {
        format!("n{}", self.number(node))
    }
}

/// The numbers with which a program says "no entry".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct IndexBase {
    /// The index for an empty log, and the number that is added to all other indexes.
    pub(crate) empty: i64,
    pub(crate) offset: i64,
    pub(crate) term: i64,
}

impl IndexBase {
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
    pub(crate) dialect: Dialect,
    /// Where an entry that is a list has its term. A negative position counts from the end.
    pub(crate) term_position: Option<isize>,
    /// What the program adds to the indexes that it reports as applied.
    pub(crate) applied_offset: i64,
    /// Replies to messages without entries say "refused" whatever the receiver has done.
    pub(crate) idle_replies_have_no_outcome: bool,
    pub(crate) last: IndexBase,
    pub(crate) previous: IndexBase,
    pub(crate) commit: IndexBase,
    /// Appends without entries say nothing about the log.
    pub(crate) empty_is_heartbeat: bool,
    /// The outcome of a successful reply to each kind. Null if it has none.
    pub(crate) success_outcome: BTreeMap<Kind, Value>,
    /// The field in which a voter names its choice, if replies have that instead of a flag.
    pub(crate) voted_for: Option<(String, Id)>,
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

impl Pointers {
    pub(super) fn all(&self) -> Vec<&String> {
        [
            &self.term,
            &self.index,
            &self.log_term,
            &self.entries,
            &self.commit,
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    /// Returns whether a part is one of these fields, or inside one.
    pub(super) fn covers(&self, pointer: &str) -> bool {
        self.all().iter().any(|known| is_within(pointer, known))
    }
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
        // These name a client's request that the message carries.
        .filter(|word| !["read", "write"].contains(word))
        .chain(wrappers.map(|(key, _)| &key[..]));
    words.map(|word| name(&word.replace('/', ""), 1)).collect()
}

impl Reader {
    pub(crate) fn read(&self, body: &Value) -> Read {
        let parts = parts(body);
        let (label, has) = (label(body, &parts), |field| {
            self.mapping.find(&parts, field).is_some()
        });
        let label_contains = |words: &[&str]| words.iter().any(|word| label.contains(word));
        let has_part = |word: &str| parts.iter().any(|(pointer, _)| name(pointer, 1).contains(word));
        let is_append = has(Field::Entries) || has(Field::PrevLogIndex);
        let is_raft = || {
            has(Field::Term)
                && (is_append
                    || has(Field::LeaderCommit)
                    || has(Field::Success)
                    || label_contains(&["appendentries", "heartbeat", "snap"]))
        };
        // A client's request that a follower forwards.
        if parts.iter().any(|(pointer, _)| name(pointer, 1) == "key") && !is_raft() {
            return Read::Other;
        }
        let ends = ["reply", "res", "resp", "response", "result", "ok", "ack", "error"];
        if has(Field::VoteGranted)
            || has(Field::Success)
            || ends.iter().any(|end| label.ends_with(end))
            || (!body["in_reply_to"].is_null() && !is_append)
        {
            return Read::Reply(match () {
                () if label_contains(&["prevote"]) => &[Kind::PreVote],
                () if label_contains(&["vote"]) || has(Field::VoteGranted) => VOTE_KINDS,
                () if label_contains(&["heartbeat"]) => &[Kind::Heartbeat],
                () if label_contains(&["append", "snap"]) || has(Field::Success) => LEADER_KINDS,
                () => &[],
            });
        }
        let is_pre_vote = self
            .mapping
            .find(&parts, Field::PreVote)
            .is_some_and(|(_, flag)| **flag == true);
        let kind = match () {
            () if !has(Field::Term) => return Read::Other,
            () if label_contains(&["snap"])
                || (has(Field::LastIncludedIndex) && !is_append && !label_contains(&["vote"])) =>
            {
                Kind::Snapshot
            }
            () if label_contains(&["prevote"]) || is_pre_vote => Kind::PreVote,
            () if label_contains(&["vote"]) || has_part("candidate") => Kind::Vote,
            () if is_append => Kind::Append,
            () if label_contains(&["heartbeat", "append", "ping"]) || has_part("leader") => Kind::Heartbeat,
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

    pub(super) const fn index_base(&self, kind: Kind) -> IndexBase {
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
            let (entry, batched) = entries::read(&entry, self)?;
            request.entries.push(entry);
            request.batched.extend(batched);
        }
        if kind == Kind::Append && request.entries.is_empty() && self.empty_is_heartbeat {
            request.kind = Kind::Heartbeat;
        } else if kind != Kind::Heartbeat {
            // Go leaves out a field that is 0 if it has the tag `omitempty`.
            request.index = self.index_base(kind).read(value(&pointers.index).unwrap_or(0));
            request.log_term = value(&pointers.log_term).unwrap_or(0);
        }
        Some(request)
    }

    pub(super) fn names_node(&self, body: &Value, (pointer, id): &(String, Id), node: Endpoint) -> bool {
        // Go may leave out a field that is 0.
        let named = body.pointer(pointer).cloned().unwrap_or_else(|| 0.into());
        matches!(node, Endpoint::Node(node) if named == id.of(node, self.dialect))
    }

    pub(crate) fn reply(
        &self,
        body: &Value,
        to: Endpoint,
        asked: &Request,
        request: usize,
        is_paired: bool,
    ) -> Reply {
        let (parts, kind) = (parts(body), asked.kind);
        let error =
            (body["type"] == "error").then(|| printable(body["text"].as_str().unwrap_or("no text"), 200));
        let outcome = self.mapping.outcome(&parts, !kind.is_from_leader());
        let outcome = outcome.filter(|_| error.is_none());
        let success_outcome = self
            .success_outcome
            .get(&kind)
            .filter(|success_outcome| !success_outcome.is_null());
        let term = (self.mapping.find(&parts, Field::Term)).and_then(|(_, term)| number(term));
        let is_success = match outcome {
            _ if error.is_some() || asked.is_idle() && self.idle_replies_have_no_outcome => None,
            _ if kind == Kind::Vote && self.voted_for.is_some() => (self.voted_for.as_ref()).map(|choice| {
                term.is_none_or(|term| term == asked.term) && self.names_node(body, choice, to)
            }),
            Some((pointer, Value::Bool(flag))) => Some(*flag != is_negative(pointer)),
            Some((_, value)) => self
                .success_outcome
                .get(&kind)
                .map(|success_outcome| success_outcome == *value),
            // Go leaves out a field that is false or 0 if it has the tag `omitempty`.
            None => success_outcome.map(|success_outcome| *success_outcome == false || *success_outcome == 0),
        };
        Reply {
            request,
            is_paired,
            term,
            outcome: outcome.map(|(_, value)| (*value).clone()),
            is_success,
            error,
        }
    }
}
