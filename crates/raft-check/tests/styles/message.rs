//! The messages between nodes, before they are spelled. Entries count from 1, and nodes from 0.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

#[derive(Clone, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Message {
    PreVote(VoteRequest),
    PreVoteReply {
        term: i64,
        vote_granted: bool,
    },
    RequestVote(VoteRequest),
    RequestVoteReply {
        term: i64,
        vote_granted: bool,
    },
    AppendEntries(Append),
    AppendEntriesReply(AppendReply),
    InstallSnapshot {
        term: i64,
        leader_id: usize,
        #[serde(flatten)]
        snapshot: Snapshot,
    },
    InstallSnapshotReply {
        term: i64,
        match_index: i64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Call {
    Vote,
    Append,
    Snapshot,
}

impl Message {
    /// Returns the call and the term of a reply, unless it is to a pre-vote.
    pub(crate) const fn as_reply(&self) -> Option<(Call, i64)> {
        match self {
            Self::RequestVoteReply { term, .. } => Some((Call::Vote, *term)),
            Self::AppendEntriesReply(reply) => Some((Call::Append, reply.term)),
            Self::InstallSnapshotReply { term, .. } => Some((Call::Snapshot, *term)),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct VoteRequest {
    pub(crate) term: i64,
    pub(crate) candidate_id: usize,
    pub(crate) last_log_index: i64,
    pub(crate) last_log_term: i64,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Append {
    pub(crate) term: i64,
    pub(crate) leader_id: usize,
    pub(crate) prev_log_index: i64,
    pub(crate) prev_log_term: i64,
    pub(crate) entries: Vec<Entry>,
    pub(crate) leader_commit: i64,
}

/// Each style sends only some of the fields after `success`.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct AppendReply {
    pub(crate) term: i64,
    pub(crate) success: bool,
    pub(crate) match_index: i64,
    pub(crate) log_length: i64,
    pub(crate) conflict_index: i64,
    pub(crate) conflict_term: i64,
    pub(crate) next_index: i64,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) index: i64,
    pub(crate) term: i64,
    pub(crate) op: String,
    pub(crate) key: Value,
    pub(crate) value: Value,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    pub(crate) last_included_index: i64,
    pub(crate) last_included_term: i64,
    pub(crate) data: Map<String, Value>,
}
