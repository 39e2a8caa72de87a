//! The input of a step: a message with its fields, a timeout, or a command.

use super::turn::sends_heartbeat;
use super::{Facts, changes, texts};
use crate::format::{shortened, with_capital};
use crate::i18n;
use crate::story::entry;
use raft_sim::kv::ClientRequest;
use raft_sim::raft::{AppendReply, Message};
use raft_sim::{
    Cluster, Event, EventKind, MessageKind, Observed, Packet, PacketKind, Role, SubmissionId, node_name,
};

const HEARTBEAT: PacketKind = PacketKind::Raft(MessageKind::Heartbeat);
/// The longest text of a command, in characters.
const COMMAND_CHARS_MAX: usize = 32;
/// One more entry than is ever listed.
const DECODED_ENTRIES_MAX: usize = 4;

pub(super) fn receiver(facts: &Facts<'_>) -> String {
    match (&facts.input.what, facts.node) {
        (EventKind::Delivered(_) | EventKind::TimerFired | EventKind::Flushed { .. }, Some(node)) => {
            texts::gets(&node_name(node).to_string())
        }
        (_, Some(node)) if repeats_chunk(facts) => texts::gets(&node_name(node).to_string()),
        (EventKind::Delivered(_), None) => texts::gets(&texts::CLIENT),
        _ => texts::EVENT.into(),
    }
}

pub(super) fn title(facts: &Facts<'_>) -> String {
    let is_of_election = facts
        .node_before()
        .is_some_and(|view| view.status.role != Role::Leader)
        && facts.has(|event| {
            matches!(
                event,
                Event::RoleChanged { .. } | Event::ElectionTimerReset { .. }
            )
        });
    match &facts.input.what {
        EventKind::Delivered(packet) => {
            let from = packet.name.from.node().map(|node| node_name(node).to_string());
            match (packet.kind, from) {
                (PacketKind::Request(submission), _) => {
                    texts::from_client(&request(facts.cluster, submission))
                }
                (PacketKind::Answer(submission), Some(from)) => {
                    texts::reply_of(&from, &request(facts.cluster, submission))
                }
                (kind, from) => match message_name(facts.unmarked(*packet, facts.message()).kind) {
                    (name, false) if kind == HEARTBEAT && name == "AppendEntries" => {
                        texts::from_node(&texts::APPEND_AS_HEARTBEAT, &from.unwrap_or_default())
                    }
                    (name, true) => texts::reply_of(&from.unwrap_or_default(), &name),
                    (name, false) => texts::from_node(&name, &from.unwrap_or_default()),
                },
            }
        }
        EventKind::TimerFired if facts.records.iter().any(|record| sends_heartbeat(record)) => {
            texts::HEARTBEAT_TIMEOUT.into()
        }
        EventKind::TimerFired if is_of_election => texts::ELECTION_TIMEOUT.into(),
        EventKind::TimerFired => texts::OTHER_TIMEOUT.into(),
        _ if repeats_chunk(facts) => texts::OTHER_TIMEOUT.into(),
        EventKind::Flushed { .. } => texts::WRITE_DONE.into(),
        EventKind::Asked { submission, node, .. } => texts::client_sends(
            &request(facts.cluster, *submission),
            &node_name(*node).to_string(),
        ),
        // A command keeps its case.
        EventKind::Acted(action) if action.request().is_some() => i18n::describe(facts.input).title(),
        _ => with_capital(&i18n::describe(facts.input).title()),
    }
}

/// The timer of a snapshot's transfer has no event of its own.
fn repeats_chunk(facts: &Facts<'_>) -> bool {
    matches!(facts.input.what, EventKind::Sent(packet) if packet.kind == PacketKind::Chunk)
}

/// Returns `true` for a reply to another node.
pub(super) fn is_reply(packet: &Packet) -> bool {
    message_name(packet.kind).1
}

/// Returns the name of a request between nodes, and `true` if the message is the reply to it.
pub(super) fn message_name(kind: PacketKind) -> (String, bool) {
    let name = match kind {
        PacketKind::Raft(kind) => format!("{kind:?}"),
        other => return ("InstallSnapshot".into(), other == PacketKind::ChunkReply),
    };
    match name.strip_suffix("Reply") {
        Some(request) => (request.into(), true),
        None => (name, false),
    }
}

/// Returns what a client has asked for, if the cluster still knows it.
pub(super) fn submitted(cluster: &Cluster, id: SubmissionId) -> Option<&ClientRequest> {
    Some(
        cluster
            .submissions()
            .find(|submission| submission.id == id)?
            .command,
    )
}

/// Returns a client's request as the log board writes it.
pub(super) fn request(cluster: &Cluster, id: SubmissionId) -> String {
    request_text(submitted(cluster, id))
}

pub(super) fn request_text(request: Option<&ClientRequest>) -> String {
    let text = match request {
        Some(ClientRequest::Command(command)) => entry::command_text(command),
        Some(read) => read.to_string(),
        None => texts::REQUEST.into(),
    };
    shortened(&text, COMMAND_CHARS_MAX)
}

pub(super) fn fields(facts: &Facts<'_>) -> Vec<(&'static str, String)> {
    let mut fields = Vec::new();
    let Some(envelope) = facts.handled.and_then(|handled| handled.message.as_ref()) else {
        return fields;
    };
    let mut add = |name, value: &dyn std::fmt::Display| fields.push((name, value.to_string()));
    add("term", &envelope.term);
    match &envelope.message {
        Message::PreVote { last } | Message::RequestVote { last, .. } => {
            add("lastLogIndex", &last.index);
            add("lastLogTerm", &last.term);
            if let Message::RequestVote { transfer: true, .. } = envelope.message {
                add("transfer", &true);
            }
        }
        Message::PreVoteReply { granted } | Message::RequestVoteReply { granted } => {
            add("voteGranted", granted);
        }
        Message::AppendEntries {
            previous,
            entries,
            commit,
        } => {
            let views = facts.cluster.views(entries, DECODED_ENTRIES_MAX);
            // Terms matter where they differ from the message's, or from those of the node's log.
            let is_repair = facts
                .kinds()
                .any(|what| matches!(what, EventKind::Node(Event::Truncated { .. })));
            let has_terms = is_repair || views.iter().any(|entry| entry.id.term != envelope.term);
            let labels = views
                .iter()
                .map(|entry| changes::label(facts.cluster, entry, has_terms));
            add("prevLogIndex", &previous.index);
            add("prevLogTerm", &previous.term);
            add(
                "entries",
                &format!("[{}]", changes::listed(labels.collect(), entries.len())),
            );
            add("leaderCommit", commit);
        }
        Message::AppendEntriesReply(reply) => {
            add("success", &!envelope.message.is_refusal());
            match reply {
                AppendReply::Accepted { matched } => add(texts::MATCHES_UP_TO.now(), matched),
                AppendReply::Refused { previous, .. } if facts.cluster.is_figure_2_only() => {
                    // The refusal of an old term names no index.
                    if previous.0 > 0 {
                        add(texts::FOR_PREVIOUS.now(), previous);
                    }
                }
                AppendReply::Refused { hint, .. } => {
                    add(texts::HINT_INDEX.now(), &hint.index);
                    add(texts::HINT_TERM.now(), &hint.term);
                }
            }
        }
        Message::Heartbeat { commit, .. } => add("leaderCommit", commit),
        Message::InstallSnapshot(snapshot) => {
            add("lastIncludedIndex", &snapshot.last.index);
            add("lastIncludedTerm", &snapshot.last.term);
        }
        _ => {}
    }
    fields
}
