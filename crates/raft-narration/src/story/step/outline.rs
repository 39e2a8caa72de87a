//! What a step tells of a message that it sends.

use super::input::{message_name, request_text, submitted};
use super::{Facts, texts};
use crate::format::shortened;
use crate::i18n::language;
use crate::nouns;
use raft_sim::kv::{Answer, ApplyOutcome, ClientRequest};
use raft_sim::raft::Message;
use raft_sim::story;
use raft_sim::{
    EventKind, Index, LogId, MessageContent, MessageKind, NodeId, Packet, PacketKind, SubmissionId, Term,
};

/// The longest answer of the state machine, in characters.
const ANSWER_CHARS_MAX: usize = 60;

/// Messages with the same outline read the same.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Outline<'a> {
    Request(Option<&'a ClientRequest>),
    Answer(Reply<'a>),
    /// The number of entries, and if they are known, the previous entry and a commit index that is worth showing.
    Append(u64, Option<(LogId, Option<Index>)>),
    /// Any other request of a node.
    Call(PacketKind),
    /// The term, and the name and value of the result.
    Reply(Term, Option<(&'static str, bool)>),
    ChunkReply,
}

/// What a node answers the client.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Reply<'a> {
    Result(&'a Answer),
    SessionIsOpen,
    Rejected(Option<&'a ClientRequest>),
    SentAway(Option<NodeId>),
    Overwritten(Option<&'a ClientRequest>),
    Unknown(Option<&'a ClientRequest>),
}

impl<'a> Outline<'a> {
    pub(super) fn of(facts: &Facts<'a>, packet: &Packet) -> Self {
        let result = |field| Self::Reply(packet.term, Some((field, !packet.refusal)));
        match packet.kind {
            PacketKind::Answer(submission) => Self::Answer(Reply::of(facts, packet, submission)),
            PacketKind::Request(submission) => Self::Request(submitted(facts.cluster, submission)),
            PacketKind::Raft(MessageKind::RequestVoteReply | MessageKind::PreVoteReply) => {
                result("voteGranted")
            }
            PacketKind::Raft(MessageKind::AppendEntriesReply) => result("success"),
            PacketKind::Raft(MessageKind::AppendEntries) => {
                let Some(&Message::AppendEntries { previous, commit, .. }) = content(facts, packet) else {
                    return Self::Append(packet.entries, None);
                };
                // The commit index is what an empty append is sent for. In figure 2, it travels with any.
                let shows_commit = (packet.entries == 0 || facts.cluster.is_figure_2_only()) && commit.0 > 0;
                Self::Append(packet.entries, Some((previous, shows_commit.then_some(commit))))
            }
            PacketKind::ChunkReply => Self::ChunkReply,
            kind if message_name(kind).1 => Self::Reply(packet.term, None),
            kind => Self::Call(kind),
        }
    }

    pub(super) fn words(self, to: &str) -> String {
        match self {
            Self::Request(request) => texts::sends(&request_text(request), to),
            Self::Answer(reply) => nouns::plain(&reply.words()),
            Self::Append(entries, None) => texts::sends(&texts::append_with(entries), to),
            Self::Append(entries, Some((LogId { term, index }, commit))) => {
                let sends = texts::sends(&texts::append_with(entries), to);
                let commit = commit.map_or_else(String::new, |commit| format!(", leaderCommit {commit}"));
                format!("{sends} (prevLogIndex {index}, prevLogTerm {term}{commit})")
            }
            Self::Call(kind) => texts::sends(&message_name(kind).0, to),
            Self::Reply(term, None) => format!("{}: term {term}", texts::replies(to)),
            Self::Reply(term, Some((field, value))) => {
                format!("{}: term {term}, {field} {value}", texts::replies(to))
            }
            Self::ChunkReply => texts::replies(to),
        }
    }
}

impl<'a> Reply<'a> {
    pub(super) fn of(facts: &Facts<'a>, packet: &Packet, submission: SubmissionId) -> Self {
        let request = submitted(facts.cluster, submission);
        match facts.cluster.carried(packet.name).map(|carried| carried.says) {
            Some(
                MessageContent::Applied(_, ApplyOutcome::Answer(result)) | MessageContent::Read(_, result),
            ) => Self::Result(result),
            Some(MessageContent::Applied(_, ApplyOutcome::Registered(_))) => Self::SessionIsOpen,
            Some(MessageContent::Applied(..)) => Self::Rejected(request),
            Some(MessageContent::SentAway(leader)) => Self::SentAway(leader),
            Some(MessageContent::Superseded(..)) => Self::Overwritten(request),
            _ => Self::Unknown(request),
        }
    }

    /// The text has marks around its nouns.
    pub(super) fn words(self) -> String {
        let command = |request| nouns::command(&request_text(request));
        match self {
            Self::Result(result) => {
                texts::answers_client(&shortened(&story::answer(result, language()), ANSWER_CHARS_MAX))
            }
            Self::SessionIsOpen => texts::answers_client(&texts::SESSION_IS_OPEN),
            Self::Rejected(request) => texts::session_rejects(&command(request)),
            Self::SentAway(Some(leader)) => texts::refers_client(&nouns::node_name(leader)),
            Self::SentAway(None) => texts::REFUSES_CLIENT.into(),
            Self::Overwritten(request) => texts::was_overwritten(&command(request)),
            Self::Unknown(request) => texts::outcome_is_unknown(&command(request)),
        }
    }
}

/// Returns a message that the step has sent, whether it is in flight or was lost at once.
pub(super) fn content<'a>(facts: &Facts<'a>, packet: &Packet) -> Option<&'a Message> {
    if let Some(MessageContent::Raft(message)) =
        facts.cluster.carried(packet.name).map(|carried| carried.says)
    {
        return Some(message);
    }
    let is_loss = |what: &EventKind| matches!(what, EventKind::Lost(lost, _) if lost.name == packet.name);
    let loss = facts.records.iter().find(|record| is_loss(&record.what))?;
    let lost = facts.watched.iter().find(|handled| handled.event == loss.id)?;
    Some(&lost.message.as_ref()?.message)
}
