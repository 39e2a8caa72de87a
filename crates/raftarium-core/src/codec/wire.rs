//! The messages of `proto/raft.proto` as prost types, in the same order.
//!
//! `Entries` and `Entry` are in the module `entries`, which avoids a copy of each entry.
//!
//! `required` makes prost encode a field even if it is zero. A missing field is still decoded as zero.

use super::entries::Entries;
use alloc::vec::Vec;
use prost::{Message, Oneof};

#[derive(Message)]
pub(super) struct Envelope {
    #[prost(uint32, tag = "1")]
    pub(super) needs_version: u32,
    #[prost(uint32, tag = "2")]
    pub(super) from: u32,
    #[prost(uint32, tag = "3")]
    pub(super) to: u32,
    #[prost(fixed32, tag = "4")]
    pub(super) cluster: u32,
    #[prost(uint64, tag = "5")]
    pub(super) term: u64,
    #[prost(oneof = "Kind", tags = "6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19")]
    pub(super) message: Option<Kind>,
}

#[derive(Oneof)]
pub(super) enum Kind {
    #[prost(message, tag = "6")]
    AppendEntries(AppendEntries),
    #[prost(message, tag = "7")]
    AppendEntriesReply(AppendEntriesReply),
    #[prost(message, tag = "8")]
    Heartbeat(Heartbeat),
    #[prost(message, tag = "9")]
    HeartbeatReply(HeartbeatReply),
    #[prost(message, tag = "10")]
    RequestVote(RequestVote),
    #[prost(message, tag = "11")]
    RequestVoteReply(VoteReply),
    #[prost(message, tag = "12")]
    PreVote(PreVote),
    #[prost(message, tag = "13")]
    PreVoteReply(VoteReply),
    #[prost(message, tag = "14")]
    ReadIndex(ReadIndex),
    #[prost(message, tag = "15")]
    ReadIndexReply(ReadIndexReply),
    #[prost(message, tag = "16")]
    InstallSnapshot(InstallSnapshot),
    #[prost(message, tag = "17")]
    TimeoutNow(TimeoutNow),
    #[prost(message, tag = "18")]
    Propose(Propose),
    #[prost(message, tag = "19")]
    ProposeReply(ProposeReply),
}

#[derive(Message)]
pub(super) struct Write {
    #[prost(uint32, tag = "1")]
    pub(super) needs_version: u32,
    #[prost(uint64, tag = "2")]
    pub(super) id: u64,
    #[prost(message, optional, tag = "3")]
    pub(super) hard_state: Option<HardState>,
    #[prost(message, optional, tag = "4")]
    pub(super) snapshot: Option<Snapshot>,
    #[prost(uint64, optional, tag = "5")]
    pub(super) truncate_from: Option<u64>,
    #[prost(message, optional, tag = "6")]
    pub(super) entries: Option<Entries>,
}

#[derive(Message)]
pub(super) struct Snapshot {
    #[prost(uint32, tag = "1")]
    pub(super) needs_version: u32,
    #[prost(message, required, tag = "2")]
    pub(super) last: LogId,
    #[prost(bytes = "vec", tag = "3")]
    pub(super) configuration: Vec<u8>,
}

#[derive(Message)]
pub(super) struct LogId {
    #[prost(uint64, tag = "1")]
    pub(super) term: u64,
    #[prost(uint64, tag = "2")]
    pub(super) index: u64,
}

#[derive(Message)]
pub(super) struct HardState {
    #[prost(uint64, tag = "1")]
    pub(super) term: u64,
    #[prost(uint32, optional, tag = "2")]
    pub(super) vote: Option<u32>,
}

#[derive(Message)]
pub(super) struct AppendEntries {
    #[prost(message, required, tag = "1")]
    pub(super) previous: LogId,
    #[prost(uint64, tag = "2")]
    pub(super) commit: u64,
    #[prost(message, optional, tag = "3")]
    pub(super) entries: Option<Entries>,
}

#[derive(Message)]
pub(super) struct AppendEntriesReply {
    #[prost(oneof = "Reply", tags = "1, 2")]
    pub(super) reply: Option<Reply>,
}

#[derive(Oneof)]
pub(super) enum Reply {
    #[prost(uint64, tag = "1")]
    Accepted(u64),
    #[prost(message, tag = "2")]
    Refused(Refused),
}

#[derive(Message)]
pub(super) struct Refused {
    #[prost(uint64, tag = "1")]
    pub(super) previous: u64,
    #[prost(message, required, tag = "2")]
    pub(super) hint: LogId,
}

#[derive(Message)]
pub(super) struct Heartbeat {
    #[prost(uint64, tag = "1")]
    pub(super) commit: u64,
    #[prost(uint64, tag = "2")]
    pub(super) round: u64,
}

#[derive(Message)]
pub(super) struct HeartbeatReply {
    #[prost(uint64, tag = "1")]
    pub(super) round: u64,
    #[prost(uint64, optional, tag = "2")]
    pub(super) promise_micros: Option<u64>,
}

#[derive(Message)]
pub(super) struct InstallSnapshot {
    #[prost(message, required, tag = "1")]
    pub(super) snapshot: Snapshot,
}

#[derive(Message)]
pub(super) struct PreVote {
    #[prost(message, required, tag = "1")]
    pub(super) last: LogId,
}

#[derive(Message)]
pub(super) struct RequestVote {
    #[prost(message, required, tag = "1")]
    pub(super) last: LogId,
    #[prost(bool, tag = "2")]
    pub(super) transfer: bool,
}

#[derive(Message)]
pub(super) struct VoteReply {
    #[prost(bool, tag = "1")]
    pub(super) granted: bool,
}

#[derive(Message)]
pub(super) struct ReadIndex {
    #[prost(uint64, tag = "1")]
    pub(super) name: u64,
}

#[derive(Message)]
pub(super) struct ReadIndexReply {
    #[prost(uint64, tag = "1")]
    pub(super) name: u64,
    #[prost(uint64, tag = "2")]
    pub(super) index: u64,
}

#[derive(Message)]
pub(super) struct TimeoutNow {}

#[derive(Message)]
pub(super) struct Propose {
    #[prost(fixed64, tag = "1")]
    pub(super) incarnation: u64,
    #[prost(uint64, tag = "2")]
    pub(super) number: u64,
    #[prost(bytes = "vec", tag = "3")]
    pub(super) command: Vec<u8>,
}

#[derive(Message)]
pub(super) struct ProposeReply {
    #[prost(fixed64, tag = "1")]
    pub(super) incarnation: u64,
    #[prost(uint64, tag = "2")]
    pub(super) number: u64,
    #[prost(oneof = "Answer", tags = "3, 4")]
    pub(super) answer: Option<Answer>,
}

#[derive(Oneof)]
pub(super) enum Answer {
    #[prost(message, tag = "3")]
    Appended(LogId),
    #[prost(message, tag = "4")]
    NotTaken(NotTaken),
}

#[derive(Message)]
pub(super) struct NotTaken {
    #[prost(oneof = "Reason", tags = "1, 2, 3, 4")]
    pub(super) reason: Option<Reason>,
}

#[derive(Oneof)]
pub(super) enum Reason {
    #[prost(bool, tag = "1")]
    Off(bool),
    #[prost(bool, tag = "2")]
    Throttled(bool),
    #[prost(uint32, tag = "3")]
    TransferringTo(u32),
    #[prost(uint32, tag = "4")]
    Longest(u32),
}
