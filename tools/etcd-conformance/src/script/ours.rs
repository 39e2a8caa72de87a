//! Formats the output of our nodes like the test data.
//!
//! Term numbers differ. etcd's scripts start nodes in term 0 with a snapshot of term 1. Our core refuses such
//! a state, because a node saves a term before it writes entries of that term. So our nodes start in term 1,
//! and this module subtracts one from the terms of nodes and messages.

use super::facts::{Content, Entry, HardState, LoggedEvent, Message, Snapshot, SoftState};
use crate::members;
use raft::VoteRefusal;
use raft::{
    AppendReply, Entries, Envelope, Event, LogId, Message as CoreMessage, Node, NodeId, Payload, Role, Term,
};

/// Converts the term of a node or a message.
pub(crate) fn term(term: Term) -> u64 {
    term.get().saturating_sub(1)
}

/// Converts the term of an entry. Term 1 stays the same, because the first snapshot has term 1 on both sides.
pub(crate) fn entry_term(term: Term) -> u64 {
    match term.get() {
        0 => 0,
        term => (term - 1).max(1),
    }
}

pub(crate) fn node(node: NodeId) -> u64 {
    u64::from(node.get())
}

pub(crate) const fn role(role: Role) -> &'static str {
    match role {
        Role::Follower => "Follower",
        Role::PreCandidate => "PreCandidate",
        Role::Candidate => "Candidate",
        Role::Leader => "Leader",
    }
}

pub(crate) fn entries(entries: &Entries) -> Vec<Entry> {
    entries.iter().map(|found| entry(&found)).collect()
}

pub(crate) fn entry(entry: &raft::Entry<'_>) -> Entry {
    Entry {
        term: entry_term(entry.id.term),
        index: entry.id.index.get(),
        content: match entry.payload {
            Payload::Configuration(_) => Content::Change,
            other => Content::Command(other.bytes().to_vec()),
        },
    }
}

pub(crate) fn snapshot(snapshot: &raft::Snapshot) -> Snapshot {
    Snapshot {
        term: entry_term(snapshot.last.term),
        index: snapshot.last.index.get(),
        members: members::written(Some(&snapshot.configuration)),
    }
}

pub(crate) fn message(envelope: &Envelope) -> Message {
    let mut message = Message {
        from: node(envelope.from),
        to: node(envelope.to),
        term: term(envelope.term),
        ..Message::default()
    };
    let mut log = |id: LogId| {
        message.log_term = entry_term(id.term);
        message.index = id.index.get();
    };
    let kind = match &envelope.message {
        CoreMessage::PreVote { last } => {
            log(*last);
            "MsgPreVote"
        }
        CoreMessage::RequestVote { last, .. } => {
            log(*last);
            "MsgVote"
        }
        CoreMessage::PreVoteReply { granted } => {
            message.refused = (!granted).then_some(0);
            "MsgPreVoteResp"
        }
        CoreMessage::RequestVoteReply { granted } => {
            message.refused = (!granted).then_some(0);
            "MsgVoteResp"
        }
        CoreMessage::AppendEntries {
            previous,
            entries: list,
            commit,
        } => {
            log(*previous);
            message.entries = entries(list);
            message.commit = commit.get();
            "MsgApp"
        }
        CoreMessage::AppendEntriesReply(AppendReply::Accepted { matched }) => {
            message.index = matched.get();
            "MsgAppResp"
        }
        CoreMessage::AppendEntriesReply(AppendReply::Refused { previous, hint }) => {
            message.log_term = entry_term(hint.term);
            message.index = previous.get();
            message.refused = Some(hint.index.get());
            "MsgAppResp"
        }
        CoreMessage::InstallSnapshot(covers) => {
            message.snapshot = Some(snapshot(covers));
            "MsgSnap"
        }
        CoreMessage::TimeoutNow => "MsgTimeoutNow",
        CoreMessage::Heartbeat { commit, .. } => {
            message.commit = commit.get();
            "MsgHeartbeat"
        }
        CoreMessage::HeartbeatReply { .. } | CoreMessage::HeartbeatPromise { .. } => "MsgHeartbeatResp",
        // etcd forwards the entry without a term.
        CoreMessage::Propose { command, .. } => {
            message.term = 0;
            message.entries.push(Entry {
                term: 0,
                index: 0,
                content: Content::Command(command.to_vec()),
            });
            "MsgProp"
        }
        CoreMessage::ReadIndex { .. } => "MsgReadIndex",
        CoreMessage::ReadIndexReply { .. } => "MsgReadIndexResp",
        other => {
            message.kind = format!("{:?}", other.kind());
            return message;
        }
    };
    kind.clone_into(&mut message.kind);
    message
}

/// Returns true if etcd sends this kind of message only after all earlier writes have finished.
pub(crate) const fn waits_at_etcd(envelope: &Envelope) -> bool {
    matches!(
        envelope.message,
        CoreMessage::AppendEntriesReply(_)
            | CoreMessage::RequestVoteReply { .. }
            | CoreMessage::PreVoteReply { .. }
    )
}

pub(crate) fn hard_state(of: &Node) -> HardState {
    HardState {
        term: term(of.term()),
        vote: of.vote().map_or(0, node),
        commit: of.commit_index().get(),
    }
}

pub(crate) fn soft_state(of: &Node) -> SoftState {
    SoftState {
        role: role(of.role()).to_owned(),
        leader: of.leader().map_or(0, node),
    }
}

/// Returns what etcd prints for an event, or `None` if it prints nothing.
pub(crate) fn happened(at: u64, event: &Event) -> Option<LoggedEvent> {
    let happened = match event {
        Event::RoleChanged {
            to, term: in_term, ..
        } => LoggedEvent::RoleChanged {
            node: at,
            role: role(*to).to_owned(),
            term: term(*in_term),
        },
        Event::VoteGranted { candidate, pre, .. } => LoggedEvent::VoteCast {
            node: at,
            to: node(*candidate),
            pre: *pre,
        },
        Event::VoteRefused {
            candidate, pre, why, ..
        } => {
            let (to, pre) = (node(*candidate), *pre);
            match why {
                VoteRefusal::HearsLeader { .. } | VoteRefusal::JustStarted { .. } => {
                    LoggedEvent::Ignored { node: at, to, pre }
                }
                _ => LoggedEvent::Rejected { node: at, to, pre },
            }
        }
        Event::VoteCounted { pre, yes, no, .. } => LoggedEvent::VoteTally {
            node: at,
            pre: *pre,
            yes: u64::from(*yes),
            no: u64::from(*no),
        },
        Event::AppendRefused { previous, .. } => LoggedEvent::RefusedAppend {
            node: at,
            index: previous.index.get(),
        },
        Event::SteppedBack { peer, to, .. } => LoggedEvent::SteppedBack {
            node: at,
            peer: node(*peer),
            next: to.get(),
        },
        _ => return None,
    };
    Some(happened)
}
