//! Short names for nodes, log entries and messages, so that a test can write them in one line.

use raftarium_core::{
    AppendReply, Entries, EntriesBuilder, Entry, Envelope, Index, LogId, Message, MessageKind, NodeId,
    Payload, Round, Term,
};

pub const N1: NodeId = NodeId(1);
pub const N2: NodeId = NodeId(2);
pub const N3: NodeId = NodeId(3);
pub const N4: NodeId = NodeId(4);
pub const N5: NodeId = NodeId(5);

/// The bytes of an entry's command. Entries without a command, such as the blank entry of a new leader, have
/// `None`.
pub type Command = Option<Vec<u8>>;

pub fn command(entry: Entry<'_>) -> Command {
    match entry.payload {
        Payload::Command(command) => Some(command.to_vec()),
        _ => None,
    }
}

pub fn log_id(term: u64, index: u64) -> LogId {
    LogId::new(Term(term), Index(index))
}

/// Creates entries with these terms and commands. The first one has index `first`.
pub fn entries(first: u64, content: &[(Term, Command)]) -> Entries {
    let mut builder = EntriesBuilder::starting_at(Index(first));
    for (term, command) in content {
        builder.push(
            *term,
            command
                .as_ref()
                .map_or(Payload::Blank, |command| Payload::Command(command)),
        );
    }
    builder.finish()
}

/// Creates entries with these terms, each with the command "x". The first one has index `first`.
pub fn entries_of_terms(first: u64, terms: &[u64]) -> Entries {
    let content: Vec<_> = terms
        .iter()
        .map(|term| (Term(*term), Some(b"x".to_vec())))
        .collect();
    entries(first, &content)
}

pub fn of_kind(kind: MessageKind) -> impl Fn(&Envelope) -> bool {
    move |envelope| envelope.message.kind() == kind
}

pub fn sent_to(node: NodeId) -> impl Fn(&Envelope) -> bool {
    move |envelope| envelope.to == node
}

pub fn sent_by(node: NodeId) -> impl Fn(&Envelope) -> bool {
    move |envelope| envelope.from == node
}

/// Selects messages to or from one node.
pub fn involving(node: NodeId) -> impl Fn(&Envelope) -> bool {
    move |envelope| envelope.to == node || envelope.from == node
}

pub fn not(predicate: impl Fn(&Envelope) -> bool) -> impl Fn(&Envelope) -> bool {
    move |envelope| !predicate(envelope)
}

/// `AppendEntries` with entries of these terms, which directly follow the entry `previous`.
pub fn append(previous: LogId, terms: &[u64], commit: u64) -> Message {
    append_entries(previous, entries_of_terms(previous.index.0 + 1, terms), commit)
}

/// `AppendEntries` with any entries, even some that do not fit `previous`.
pub fn append_entries(previous: LogId, entries: Entries, commit: u64) -> Message {
    Message::AppendEntries {
        previous,
        entries,
        commit: Index(commit),
    }
}

/// A follower's answer that its log matches the leader's up to entry `matched`.
pub fn accepted(matched: u64) -> Message {
    let matched = Index(matched);
    Message::AppendEntriesReply(AppendReply::Accepted { matched })
}

/// A follower's answer that its log does not match the leader's at index `previous`. `hint` is the latest
/// entry in the follower's log that can still match.
pub fn refused(previous: u64, hint: LogId) -> Message {
    let previous = Index(previous);
    Message::AppendEntriesReply(AppendReply::Refused { previous, hint })
}

pub fn heartbeat(commit: u64) -> Message {
    let (commit, round) = (Index(commit), Round(1));
    Message::Heartbeat { commit, round }
}

pub fn heartbeat_reply(round: u64) -> Message {
    Message::HeartbeatReply { round: Round(round) }
}

/// `RequestVote` from a candidate whose last entry is `last`.
pub fn vote_request(last: LogId) -> Message {
    let transfer = false;
    Message::RequestVote { last, transfer }
}

pub const VOTE_GRANTED: Message = Message::RequestVoteReply { granted: true };
pub const VOTE_REFUSED: Message = Message::RequestVoteReply { granted: false };
pub const PRE_VOTE_GRANTED: Message = Message::PreVoteReply { granted: true };
pub const PRE_VOTE_REFUSED: Message = Message::PreVoteReply { granted: false };
