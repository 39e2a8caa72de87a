//! What a message means, whatever its spelling. Indexes count from 1, as in the paper.

use serde_json::Value;
use std::fmt;

/// The values that clients write. They are distinctive, so that an entry of any shape shows which write it holds.
pub(crate) const WRITE_VALUES: std::ops::Range<i64> = 70_001..80_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Endpoint {
    Node(usize),
    Client(u64),
    /// A service of Maelstrom, or a mistake.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    PreVote,
    Vote,
    Append,
    /// A leader's message that says nothing about the receiver's log.
    Heartbeat,
    Snapshot,
}

impl Kind {
    pub(crate) const fn is_from_leader(self) -> bool {
        !matches!(self, Self::PreVote | Self::Vote)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Entry {
    pub(crate) term: i64,
    /// The value that it writes, or the latest of several. `None` for a no-op or a read.
    pub(crate) value: Option<i64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) kind: Kind,
    pub(crate) term: i64,
    /// The candidate's last entry, the entry before `entries`, or the last entry of the snapshot.
    pub(crate) index: i64,
    pub(crate) log_term: i64,
    pub(crate) entries: Vec<Entry>,
    /// The values of the writes that share their entry with a later write.
    pub(crate) batched: Vec<i64>,
    pub(crate) commit: Option<i64>,
}

impl Request {
    pub(crate) const fn new(kind: Kind, term: i64) -> Self {
        Self {
            kind,
            term,
            index: 0,
            log_term: 0,
            entries: Vec::new(),
            batched: Vec::new(),
            commit: None,
        }
    }

    /// A leader's message without entries or a snapshot.
    pub(crate) const fn is_idle(&self) -> bool {
        matches!(self.kind, Kind::Append | Kind::Heartbeat) && self.entries.is_empty()
    }

    /// The last index that a receiver confirms by accepting the request.
    pub(crate) fn end(&self) -> i64 {
        self.index + length(&self.entries)
    }

    pub(crate) fn end_term(&self) -> i64 {
        self.entries.last().map_or(self.log_term, |entry| entry.term)
    }

    pub(crate) fn numbered(&self) -> impl Iterator<Item = (i64, Entry)> {
        (self.index + 1..).zip(self.entries.iter().copied())
    }

    pub(crate) fn has_value(&self, value: i64) -> bool {
        self.entries.iter().any(|entry| entry.value == Some(value)) || self.batched.contains(&value)
    }
}

pub(crate) fn length<T>(items: &[T]) -> i64 {
    i64::try_from(items.len()).unwrap_or(i64::MAX)
}

/// The first `count` items, or all if there are fewer.
pub(crate) fn prefix<T>(items: &[T], count: i64) -> &[T] {
    &items[..usize::try_from(count).unwrap_or(0).min(items.len())]
}

/// The term of an entry in a log, 0 before its first, and `None` after its last.
pub(crate) fn term_at(log: &[Entry], index: i64) -> Option<i64> {
    (index <= length(log)).then(|| prefix(log, index).last().map_or(0, |entry| entry.term))
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Reply {
    /// The number of the event that it answers.
    pub(crate) request: usize,
    /// False if it does not name its request, so that `request` is only the latest one.
    pub(crate) is_paired: bool,
    pub(crate) term: Option<i64>,
    /// The value of the field that tells success from failure.
    pub(crate) outcome: Option<Value>,
    pub(crate) is_success: Option<bool>,
    /// The text of a Maelstrom error.
    pub(crate) error: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    Written,
    /// The value of the key, or `None` if it has none.
    Read(Option<i64>),
    Error(i64),
    /// What the lab's `GetState` has returned.
    State {
        term: i64,
        is_leader: bool,
    },
    /// The answer to `init`, `crash` or `take_snapshot`.
    Done,
}

impl Answer {
    /// Maelstrom's codes for "not supported" and "temporarily unavailable".
    pub(crate) const UNSUPPORTED: Self = Self::Error(10);
    pub(crate) const UNAVAILABLE: Self = Self::Error(11);
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    Request(Request),
    Reply(Reply),
    Write(i64),
    Read,
    /// The number of the event that it answers, and the answer.
    Answer(usize, Answer),
    /// The node has applied a command.
    Applied(i64, Option<i64>),
    /// The node has replaced its state machine with a snapshot up to this index.
    Restored(i64),
    /// The lab's `Start` has accepted a write, and returned this index and term.
    Started {
        value: i64,
        index: i64,
        term: i64,
    },
    GetState,
    Restart,
    TakeSnapshot,
    /// No message: an exam gives a peer this term and this log.
    State(i64, Vec<Entry>),
    Other,
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            term,
            index,
            log_term,
            ..
        } = self;
        let at = match index {
            0 => "0".to_owned(),
            _ => format!("{index} (term {log_term})"),
        };
        let log = match index {
            0 => "My log is empty".to_owned(),
            _ => format!("My log ends at {at}"),
        };
        write!(f, "term {term}: ")?;
        match (self.kind, self.entries.len()) {
            (Kind::PreVote, _) => write!(f, "would you vote for me? {log}"),
            (Kind::Vote, _) => write!(f, "vote for me? {log}"),
            (Kind::Heartbeat, _) => f.write_str("heartbeat"),
            (Kind::Snapshot, _) => write!(f, "snapshot up to {at}"),
            (Kind::Append, 0) => write!(f, "append after {at}: nothing"),
            (Kind::Append, 1) => write!(f, "append after {at}: entry {}", self.end()),
            (Kind::Append, _) => write!(f, "append after {at}: entries {} to {}", index + 1, self.end()),
        }?;
        match self.commit {
            Some(commit @ 1..) => write!(f, ", commit {commit}"),
            _ => Ok(()),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Written | Self::Done => f.write_str("ok"),
            Self::Read(Some(value)) => write!(f, "x is {value}"),
            Self::Read(None) => f.write_str("x has no value"),
            Self::State { term, is_leader } => write!(f, "term {term}, leader: {is_leader}"),
            Self::Error(code) => write!(f, "error {code}"),
        }
    }
}
