//! Conversion between messages and their form in `proto/raft.proto`.

use super::wire::{self, Answer, Kind, Reason, Reply};
use super::{DecodeError, entries};
use crate::{
    AppendReply, ClusterId, Envelope, Index, LogId, Message, Micros, NodeId, NotTaken, Round, Snapshot, Term,
};
use alloc::boxed::Box;

impl From<&Envelope> for wire::Envelope {
    fn from(envelope: &Envelope) -> Self {
        Self {
            needs_version: 0,
            from: envelope.from.0,
            to: envelope.to.0,
            cluster: envelope.cluster.0,
            term: envelope.term.0,
            message: Some(Kind::from(&envelope.message)),
        }
    }
}

impl TryFrom<wire::Envelope> for Envelope {
    type Error = DecodeError;

    fn try_from(envelope: wire::Envelope) -> Result<Self, DecodeError> {
        let message = envelope.message.ok_or(DecodeError::Missing {
            part: "Envelope.message",
        })?;
        Ok(Self {
            from: NodeId(envelope.from),
            to: NodeId(envelope.to),
            cluster: ClusterId(envelope.cluster),
            term: Term(envelope.term),
            message: message.try_into()?,
        })
    }
}

/// All kinds of message below belong to version 1 of the format. A new kind needs a new version: see
/// `proto/raft.proto`.
impl From<&Message> for Kind {
    fn from(message: &Message) -> Self {
        match message {
            Message::PreVote { last } => Self::PreVote(wire::PreVote { last: last.into() }),
            Message::PreVoteReply { granted } => Self::PreVoteReply(wire::VoteReply { granted: *granted }),
            Message::RequestVote { last, transfer } => Self::RequestVote(wire::RequestVote {
                last: last.into(),
                transfer: *transfer,
            }),
            Message::RequestVoteReply { granted } => {
                Self::RequestVoteReply(wire::VoteReply { granted: *granted })
            }
            Message::AppendEntries {
                previous,
                entries,
                commit,
            } => Self::AppendEntries(wire::AppendEntries {
                previous: previous.into(),
                commit: commit.0,
                entries: entries::written(entries),
            }),
            Message::AppendEntriesReply(reply) => Self::AppendEntriesReply(wire::AppendEntriesReply {
                reply: Some(reply.into()),
            }),
            Message::InstallSnapshot(snapshot) => Self::InstallSnapshot(wire::InstallSnapshot {
                snapshot: (&**snapshot).into(),
            }),
            Message::TimeoutNow => Self::TimeoutNow(wire::TimeoutNow {}),
            Message::ReadIndex { name } => Self::ReadIndex(wire::ReadIndex { name: *name }),
            Message::ReadIndexReply { name, index } => Self::ReadIndexReply(wire::ReadIndexReply {
                name: *name,
                index: index.0,
            }),
            Message::Heartbeat { commit, round } => Self::Heartbeat(wire::Heartbeat {
                commit: commit.0,
                round: round.0,
            }),
            Message::HeartbeatReply { round } => Self::HeartbeatReply(wire::HeartbeatReply {
                round: round.0,
                promise_micros: None,
            }),
            Message::HeartbeatPromise { round, lasts } => Self::HeartbeatReply(wire::HeartbeatReply {
                round: round.0,
                promise_micros: Some(lasts.0),
            }),
            Message::Propose {
                life,
                number,
                command,
            } => Self::Propose(wire::Propose {
                incarnation: *life,
                number: *number,
                command: command.to_vec(),
            }),
            Message::ProposeReply { life, number, answer } => Self::ProposeReply(wire::ProposeReply {
                incarnation: *life,
                number: *number,
                answer: Some(match answer {
                    Ok(id) => Answer::Appended(id.into()),
                    Err(why) => Answer::NotTaken(why.into()),
                }),
            }),
        }
    }
}

impl TryFrom<Kind> for Message {
    type Error = DecodeError;

    fn try_from(kind: Kind) -> Result<Self, DecodeError> {
        Ok(match kind {
            Kind::PreVote(wire::PreVote { last }) => Self::PreVote { last: last.into() },
            Kind::PreVoteReply(wire::VoteReply { granted }) => Self::PreVoteReply { granted },
            Kind::RequestVote(wire::RequestVote { last, transfer }) => Self::RequestVote {
                last: last.into(),
                transfer,
            },
            Kind::RequestVoteReply(wire::VoteReply { granted }) => Self::RequestVoteReply { granted },
            Kind::AppendEntries(append) => Self::AppendEntries {
                previous: append.previous.into(),
                entries: entries::read(append.entries)?,
                commit: Index(append.commit),
            },
            Kind::AppendEntriesReply(reply) => Self::AppendEntriesReply(reply.try_into()?),
            Kind::InstallSnapshot(wire::InstallSnapshot { snapshot }) => {
                Self::InstallSnapshot(Box::new(Snapshot::try_from(snapshot)?))
            }
            Kind::TimeoutNow(wire::TimeoutNow {}) => Self::TimeoutNow,
            Kind::ReadIndex(wire::ReadIndex { name }) => Self::ReadIndex { name },
            Kind::ReadIndexReply(wire::ReadIndexReply { name, index }) => Self::ReadIndexReply {
                name,
                index: Index(index),
            },
            Kind::Heartbeat(wire::Heartbeat { commit, round }) => Self::Heartbeat {
                commit: Index(commit),
                round: Round(round),
            },
            Kind::HeartbeatReply(wire::HeartbeatReply {
                round,
                promise_micros,
            }) => match promise_micros {
                None => Self::HeartbeatReply { round: Round(round) },
                Some(lasts) => Self::HeartbeatPromise {
                    round: Round(round),
                    lasts: Micros(lasts),
                },
            },
            Kind::Propose(propose) => Self::Propose {
                life: propose.incarnation,
                number: propose.number,
                command: propose.command.into(),
            },
            Kind::ProposeReply(reply) => Self::ProposeReply {
                life: reply.incarnation,
                number: reply.number,
                answer: match reply.answer {
                    Some(Answer::Appended(id)) => Ok(id.into()),
                    Some(Answer::NotTaken(why)) => Err(why.try_into()?),
                    None => {
                        return Err(DecodeError::Missing {
                            part: "ProposeReply.answer",
                        });
                    }
                },
            },
        })
    }
}

impl From<&AppendReply> for Reply {
    fn from(reply: &AppendReply) -> Self {
        match reply {
            AppendReply::Accepted { matched } => Self::Accepted(matched.0),
            AppendReply::Refused { previous, hint } => Self::Refused(wire::Refused {
                previous: previous.0,
                hint: hint.into(),
            }),
        }
    }
}

impl TryFrom<wire::AppendEntriesReply> for AppendReply {
    type Error = DecodeError;

    fn try_from(reply: wire::AppendEntriesReply) -> Result<Self, DecodeError> {
        match reply.reply {
            Some(Reply::Accepted(matched)) => Ok(Self::Accepted {
                matched: Index(matched),
            }),
            Some(Reply::Refused(wire::Refused { previous, hint })) => Ok(Self::Refused {
                previous: Index(previous),
                hint: hint.into(),
            }),
            None => Err(DecodeError::Missing {
                part: "AppendEntriesReply.reply",
            }),
        }
    }
}

impl From<&NotTaken> for wire::NotTaken {
    fn from(why: &NotTaken) -> Self {
        let reason = match why {
            NotTaken::Off => Reason::Off(true),
            NotTaken::Throttled => Reason::Throttled(true),
            NotTaken::Transferring { to } => Reason::TransferringTo(to.0),
            NotTaken::TooLong { most } => Reason::Longest(*most),
        };
        Self { reason: Some(reason) }
    }
}

impl TryFrom<wire::NotTaken> for NotTaken {
    type Error = DecodeError;

    fn try_from(why: wire::NotTaken) -> Result<Self, DecodeError> {
        match why.reason {
            Some(Reason::Off(_)) => Ok(Self::Off),
            Some(Reason::Throttled(_)) => Ok(Self::Throttled),
            Some(Reason::TransferringTo(node)) => Ok(Self::Transferring { to: NodeId(node) }),
            Some(Reason::Longest(most)) => Ok(Self::TooLong { most }),
            None => Err(DecodeError::Missing {
                part: "NotTaken.reason",
            }),
        }
    }
}

impl From<&LogId> for wire::LogId {
    fn from(id: &LogId) -> Self {
        Self {
            term: id.term.0,
            index: id.index.0,
        }
    }
}

impl From<wire::LogId> for LogId {
    fn from(id: wire::LogId) -> Self {
        Self::new(Term(id.term), Index(id.index))
    }
}
