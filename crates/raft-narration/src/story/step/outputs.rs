//! What follows from a step: the messages that the node sends or holds back for its disk, and what it applies.

use super::caption::entry_names;
use super::input::{message_name, request};
use super::turn::RECORDS_KEPT;
use super::{Facts, texts};
use crate::format::shortened;
use crate::i18n::{self, language};
use crate::nouns::{self, plain_names};
use raft_sim::edits::{Decision, RuleName, rule_behind};
use raft_sim::kv::ApplyOutcome;
use raft_sim::raft::Message;
use raft_sim::story::{self, Importance};
use raft_sim::{
    Event, EventKind, MessageContent, MessageId, MessageKind, NodeId, Packet, PacketKind, Record,
    SubmissionId, Term,
};

/// Stands for the receivers in a line, until all of them are known.
const RECEIVERS: &str = "\u{0}";
const NAMED_RECEIVERS_MAX: usize = 4;
/// The longest answer of the state machine, in characters.
const ANSWER_CHARS_MAX: usize = 60;

/// What goes to several nodes alike.
struct Output {
    line: String,
    receivers: Vec<NodeId>,
    is_heartbeat: bool,
}

pub(super) fn list(facts: &Facts<'_>) -> Vec<String> {
    let mut lines: Vec<Output> = Vec::new();
    for record in &facts.records {
        let mut is_heartbeat = false;
        let (line, to) = match &record.what {
            EventKind::Sent(packet) => {
                let packet = facts.unmarked(*packet, content(facts, packet));
                is_heartbeat = is_empty_append(&packet);
                (sent(facts, &packet), packet.name.to.node())
            }
            _ if record.id == facts.input.id => continue,
            EventKind::Node(Event::Withheld { kind, to, .. }) => {
                let packet = withheld(facts, record, *kind, *to);
                is_heartbeat = is_empty_append(&packet);
                (texts::after_disk(&sent(facts, &packet)), Some(*to))
            }
            EventKind::Lost(packet, why) => (
                texts::lost_on_the_way(receivers(packet), &i18n::loss(*why)),
                packet.name.to.node(),
            ),
            EventKind::Duplicated { original, .. } => {
                (texts::duplicated(receivers(original)), original.name.to.node())
            }
            EventKind::Applied { first, upto } => (
                texts::applies(&nouns::plain(&entry_names(facts, *first, *upto))),
                None,
            ),
            EventKind::CommandDecided { .. } | EventKind::Installed { .. } => {
                (i18n::describe(record).says, None)
            }
            // The changes show these, or the message that follows.
            EventKind::Node(
                Event::RoleChanged { .. }
                | Event::SnapshotSent { .. }
                | Event::MembershipAppended { .. }
                | Event::MembershipCommitted { .. },
            )
            | EventKind::Accepted { .. }
            | EventKind::Asked { .. }
            | EventKind::Acted(_)
            | EventKind::Paused
            | EventKind::Started { .. }
            | EventKind::Stopped { .. } => continue,
            _ if record.id == facts.main.id && record.node.is_some() => continue,
            _ => {
                let description = i18n::describe(record);
                match record.node.is_some() && !matches!(record.what, EventKind::Broken(_)) {
                    _ if description.importance < Importance::Main || rule_behind(record).is_some() => {
                        continue;
                    }
                    true => (description.says, None),
                    false => (description.title(), None),
                }
            }
        };
        match lines.iter_mut().find(|other| other.line == line) {
            Some(Output { receivers, .. }) => receivers.extend(to.filter(|to| !receivers.contains(to))),
            None => lines.push(Output {
                line,
                receivers: to.into_iter().collect(),
                is_heartbeat,
            }),
        }
    }
    let named = |output: &Output| output.line.replace(RECEIVERS, &receiver_names(facts, output));
    lines.iter().map(named).collect()
}

fn is_empty_append(packet: &Packet) -> bool {
    packet.kind == PacketKind::Raft(MessageKind::AppendEntries) && packet.entries == 0
}

/// With many names, the fields of a round of heartbeats would not fit into the line.
fn receiver_names(facts: &Facts<'_>, output: &Output) -> String {
    let receivers = &output.receivers;
    let is_round = facts.cluster.is_figure_2_only() && output.is_heartbeat;
    let are_all = receivers.len() + 1 == facts.before.len();
    match is_round && are_all && receivers.len() > NAMED_RECEIVERS_MAX {
        true => texts::ALL_OTHERS.into(),
        false => plain_names(receivers),
    }
}

fn receivers(packet: &Packet) -> &'static str {
    packet
        .name
        .to
        .node()
        .map_or(texts::THE_CLIENT.now(), |_| RECEIVERS)
}

fn sent(facts: &Facts<'_>, packet: &Packet) -> String {
    let (name, is_reply) = message_name(packet);
    let reply = format!("{}: term {}", texts::replies(RECEIVERS), packet.term);
    let result = |field| format!("{reply}, {field} {}", !packet.refusal);
    match packet.kind {
        PacketKind::Answer(submission) => nouns::plain(&answer(facts, packet, submission)),
        PacketKind::Request(submission) => texts::sends(&request(facts.cluster, submission), RECEIVERS),
        PacketKind::Raft(MessageKind::RequestVoteReply | MessageKind::PreVoteReply) => result("voteGranted"),
        PacketKind::Raft(MessageKind::AppendEntriesReply) => result("success"),
        PacketKind::Raft(MessageKind::AppendEntries) => append(facts, packet),
        PacketKind::ChunkReply => texts::replies(RECEIVERS),
        _ if is_reply => reply,
        _ => texts::sends(&name, RECEIVERS),
    }
}

fn append(facts: &Facts<'_>, packet: &Packet) -> String {
    let sends = texts::sends(&texts::append_with(packet.entries), RECEIVERS);
    let Some(Message::AppendEntries { previous, commit, .. }) = content(facts, packet) else {
        return sends;
    };
    let mut fields = format!("prevLogIndex {}, prevLogTerm {}", previous.index, previous.term);
    // The commit index is what an empty append is sent for. In figure 2, it travels with any.
    if (packet.entries == 0 || facts.cluster.is_figure_2_only()) && commit.0 > 0 {
        fields = format!("{fields}, leaderCommit {commit}");
    }
    format!("{sends} ({fields})")
}

/// Returns a message that the step has sent, whether it is in flight or was lost at once.
fn content<'a>(facts: &Facts<'a>, packet: &Packet) -> Option<&'a Message> {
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

/// Says what the node answers the client. The text has marks around its nouns.
pub(super) fn answer(facts: &Facts<'_>, packet: &Packet, submission: SubmissionId) -> String {
    let command = nouns::command(&request(facts.cluster, submission));
    match facts.cluster.carried(packet.name).map(|carried| carried.says) {
        Some(MessageContent::Applied(_, ApplyOutcome::Answer(result)) | MessageContent::Read(_, result)) => {
            texts::answers_client(&shortened(&story::answer(result, language()), ANSWER_CHARS_MAX))
        }
        Some(MessageContent::Applied(_, ApplyOutcome::Registered(_))) => {
            texts::answers_client(&texts::SESSION_IS_OPEN)
        }
        Some(MessageContent::Applied(..)) => texts::session_rejects(&command),
        Some(MessageContent::SentAway(Some(leader))) => texts::refers_client(&nouns::node_name(leader)),
        Some(MessageContent::SentAway(None)) => texts::REFUSES_CLIENT.into(),
        Some(MessageContent::Superseded(..)) => texts::was_overwritten(&command),
        _ => texts::outcome_is_unknown(&command),
    }
}

/// Returns the messages that wait for a disk, at most one for each link.
pub(super) fn waiting(facts: &Facts<'_>) -> Vec<Packet> {
    let (mut packets, mut outdated) = (Vec::<Packet>::new(), Vec::new());
    for record in facts.cluster.journal().iter().rev().take(RECORDS_KEPT) {
        let Some(node) = record.node.filter(|node| !outdated.contains(node)) else {
            continue;
        };
        match record.what {
            EventKind::Stopped { .. } | EventKind::Node(Event::TermRaised { .. }) => outdated.push(node),
            EventKind::Node(Event::Withheld { kind, to, until }) => {
                let status = facts.cluster.core(node).map(raft_sim::raft::Node::status);
                let name = MessageId::new(node, to, 0);
                if status.is_some_and(|status| status.write_persisted < until)
                    && packets.iter().all(|other| other.name != name)
                {
                    packets.push(Packet {
                        name,
                        ..withheld(facts, record, kind, to)
                    });
                }
            }
            _ => {}
        }
    }
    packets
}

/// The event of a message that waits has only its kind. It is a refusal if the same input has refused its receiver.
fn withheld(facts: &Facts<'_>, waits: &Record, kind: MessageKind, to: NodeId) -> Packet {
    let recent = facts.cluster.journal().iter().rev().take(RECORDS_KEPT);
    let refusal = recent
        .filter(|record| record.causes == waits.causes)
        .any(|record| match &record.what {
            EventKind::Node(
                Event::VoteRefused {
                    candidate: refused, ..
                }
                | Event::AppendRefused { leader: refused, .. }
                | Event::MessageDropped { from: refused, .. },
            ) => *refused == to,
            EventKind::Node(Event::RuleDecided(decision)) => {
                decision.rule == RuleName::Accept && !decision.result.is_true()
            }
            _ => false,
        });
    let accepts = |decision: &Decision| decision.rule != RuleName::Accept || decision.result.is_true();
    let is_refused_by_edit = facts.cluster.is_edited()
        && waits.id > facts.input.id
        && (facts.handled).is_some_and(|handled| !handled.decisions.iter().all(accepts));
    Packet {
        name: MessageId::new(to, to, 0),
        kind: PacketKind::Raft(kind),
        refusal: refusal || is_refused_by_edit,
        entries: 0,
        term: (waits.node.and_then(|node| facts.cluster.core(node)))
            .map_or(Term::ZERO, raft_sim::raft::Node::term),
        bytes: 0,
    }
}
