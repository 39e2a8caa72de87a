//! Details of a message: its content, why it was sent, and what would happen if it arrived now. The causes
//! come from the journal, and the effects from a preview on a copy of the cluster.

use crate::features::inspector::content::Row;
use crate::features::inspector::texts;
use crate::i18n as all;
use raft_narration::format::{seconds, span};
use raft_narration::story::step::Step;
use raft_sim::raft::{AppendReply, LogId, Message};
use raft_sim::story::Description;
use raft_sim::{
    Cluster, EntryText, EntryView, EventId, EventKind, Instant, MessageContent, MessageId, MessageKind,
    MessagePreview, MessageView, Observed, PacketKind, node_name,
};

/// Maximum number of entries listed for an `AppendEntries` message.
const ENTRIES_SHOWN: usize = 6;
/// Maximum number of journal records to search for the arrival of a message.
const SEARCHED_RECORDS_MAX: usize = 2_000;

#[derive(Clone, Debug, PartialEq)]
pub struct MessageCard {
    pub name: MessageId,
    pub title: String,
    /// A sentence that names the paper's RPC, if there is one.
    pub rpc: Option<String>,
    /// True if the message is in flight.
    pub travels: bool,
    /// Sender, receiver, and times of sending and arrival.
    pub rows: Vec<Row>,
    /// The fields, unless the preview has them.
    pub says: Vec<Row>,
    /// Two texts for each listed entry: its index with its term, and its content.
    pub entries: Vec<(String, String)>,
    /// Number of entries that are not listed.
    pub more: u64,
    /// Events that caused the message, latest first.
    pub causes: Vec<Cause>,
    /// The step of its arrival, if that were now. `None` unless the message is in flight.
    pub preview: Option<Step>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Cause {
    pub event: EventId,
    pub at: Instant,
    pub description: Description,
}

/// Creates the details of a message that is in flight, has arrived or was lost.
pub(crate) fn message_card(cluster: &Cluster, name: MessageId) -> MessageCard {
    let in_flight = cluster.messages().find(|message| message.name == name);
    let lost = || cluster.lost_messages().find(|message| message.name == name);
    let Some(message) = in_flight.or_else(lost) else {
        return arrived_message_card(cluster, name);
    };
    let carried = cluster.carried(name);
    let mut card = MessageCard {
        name,
        title: all::message(message.kind, name, message.refusal, message.entries),
        rpc: rpc(cluster, message.kind, carried.map(|carried| carried.says)),
        travels: message.lost.is_none() && message.arrives >= cluster.now(),
        rows: route_rows(&message),
        says: Vec::new(),
        entries: Vec::new(),
        more: 0,
        causes: Vec::new(),
        preview: None,
    };
    if card.travels {
        card.preview = Step::if_arrived(cluster, name);
    }
    card.causes = carried.map_or_else(Vec::new, |carried| causes(cluster, carried));
    if let Some(carried) = carried {
        (card.entries, card.more) = entries(cluster, carried.says);
    }
    // The preview has the fields of the paper's messages, and only the term of others.
    if card.preview.as_ref().is_some_and(|step| step.fields.len() > 1) {
        return card;
    }
    if message.term.0 > 0 {
        let term = Row::new(texts::IN_TERM, message.term.to_string());
        card.says.push(term.in_paper("term"));
    }
    if let Some(carried) = carried {
        card.says.extend(says(cluster, &message, carried.says));
    }
    card
}

/// Describes a message that has already arrived. Contains its type and arrival time only if the arrival is
/// among the latest [`SEARCHED_RECORDS_MAX`] journal records.
fn arrived_message_card(cluster: &Cluster, name: MessageId) -> MessageCard {
    let mut recent = cluster.journal().iter().rev().take(SEARCHED_RECORDS_MAX);
    let arrival = recent.find_map(|record| match &record.what {
        EventKind::Delivered(packet) | EventKind::Waits(packet) if packet.name == name => {
            Some((record.at, *packet))
        }
        _ => None,
    });
    MessageCard {
        name,
        title: arrival.map_or_else(
            || texts::NOT_IN_FLIGHT.to_string(),
            |(_, packet)| all::message(packet.kind, name, packet.refusal, packet.entries),
        ),
        rpc: arrival.and_then(|(_, packet)| rpc(cluster, packet.kind, None)),
        travels: false,
        rows: arrival
            .map(|(at, _)| Row::new(texts::ARRIVED_AT, seconds(at)))
            .into_iter()
            .collect(),
        says: Vec::new(),
        entries: Vec::new(),
        more: 0,
        causes: Vec::new(),
        preview: None,
    }
}

/// Names the paper's RPC. With Figure 2 only, the content tells a heartbeat from the round of a read.
fn rpc(cluster: &Cluster, kind: PacketKind, says: Option<MessageContent<'_>>) -> Option<String> {
    let is_heartbeat = matches!(
        kind,
        PacketKind::Raft(MessageKind::Heartbeat | MessageKind::HeartbeatReply)
    );
    if !is_heartbeat || !cluster.is_figure_2_only() {
        return texts::rpc(kind);
    }
    match says? {
        MessageContent::Raft(message @ (Message::AppendEntries { .. } | Message::AppendEntriesReply(_))) => {
            texts::rpc(PacketKind::Raft(message.kind()))
        }
        _ => Some(texts::ROUND_OF_READ.into()),
    }
}

fn route_rows(message: &MessageView) -> Vec<Row> {
    let end = |endpoint: raft_sim::Endpoint| match endpoint.node() {
        Some(node) => node_name(node).to_string(),
        None => all::CLIENT.to_string(),
    };
    let mut rows = vec![
        Row::new(texts::FROM, end(message.name.from)),
        Row::new(texts::TO, end(message.name.to)),
        Row::new(texts::SENT_AT, seconds(message.sent)),
    ];
    match message.lost {
        Some((at, why)) => {
            rows.push(Row::new(texts::LOST_AT, seconds(at)));
            rows.push(Row::new(texts::LOST_WHY, all::loss(why).to_string()));
        }
        None => rows.push(Row::new(texts::ARRIVES_AT, seconds(message.arrives))),
    }
    rows
}

fn entry_name(id: LogId) -> String {
    texts::entry_in_term(id.index.0, id.term.0)
}

fn yes_or_no(is: bool) -> String {
    if is { all::YES } else { all::NO }.to_string()
}

fn says(cluster: &Cluster, message: &MessageView, says: MessageContent<'_>) -> Vec<Row> {
    match says {
        MessageContent::Raft(message) => raft_rows(message, cluster.is_figure_2_only()),
        MessageContent::Chunk { upto, from, bytes } => vec![
            Row::new(texts::SNAPSHOT_UPTO, entry_name(upto)),
            Row::new(texts::BYTES, format!("{from} \u{2013} {}", from + bytes)),
        ],
        MessageContent::Received(bytes) => vec![Row::new(texts::BYTES, bytes.to_string())],
        MessageContent::Request => {
            let PacketKind::Request(asked) = message.kind else {
                return Vec::new();
            };
            let submission = cluster.submissions().find(|submission| submission.id == asked);
            submission.map_or_else(Vec::new, |submission| {
                vec![
                    Row::new(texts::COMMAND, submission.command.to_string()),
                    Row::new(texts::ATTEMPT, submission.attempts.to_string()),
                ]
            })
        }
        MessageContent::SentAway(hint) => vec![Row::new(
            texts::KNOWN_LEADER,
            hint.map_or_else(|| texts::NONE.to_string(), |node| node_name(node).to_string()),
        )],
        MessageContent::Applied(entry, outcome) => {
            let mut rows = vec![Row::new(texts::AS_ENTRY, entry_name(entry))];
            if let raft_sim::kv::ApplyOutcome::Answer(answer) = outcome {
                rows.push(Row::new(texts::ANSWER, all::answered(answer)));
            }
            rows
        }
        MessageContent::Read(upto, answer) => vec![
            Row::new(texts::ANSWER, all::answered(answer)),
            Row::new(texts::WAIT_UNTIL_APPLIED, upto.to_string()),
        ],
        MessageContent::Superseded(entry, _) => vec![
            Row::new(texts::AS_ENTRY, entry_name(entry)),
            Row::new(texts::ANSWER, texts::REPLACED.to_string()),
        ],
        _ => vec![Row::new(texts::ANSWER, texts::ANSWER_UNKNOWN.to_string())],
    }
}

fn raft_rows(message: &Message, is_figure_2_only: bool) -> Vec<Row> {
    match message {
        Message::PreVote { last } => {
            vec![Row::new(texts::SENDER_LAST, entry_name(*last)).in_paper("lastLogIndex, lastLogTerm")]
        }
        Message::RequestVote { last, transfer } => {
            let mut rows =
                vec![Row::new(texts::SENDER_LAST, entry_name(*last)).in_paper("lastLogIndex, lastLogTerm")];
            if *transfer {
                rows.push(Row::new(texts::LEADERSHIP_TRANSFER, yes_or_no(true)));
            }
            rows
        }
        Message::PreVoteReply { granted } | Message::RequestVoteReply { granted } => {
            vec![Row::new(texts::GRANTED, yes_or_no(*granted)).in_paper("voteGranted")]
        }
        Message::AppendEntries { previous, commit, .. } => vec![
            Row::new(texts::PREVIOUS, entry_name(*previous)).in_paper("prevLogIndex, prevLogTerm"),
            Row::new(texts::LEADER_COMMIT, commit.to_string()).in_paper("leaderCommit"),
        ],
        Message::AppendEntriesReply(AppendReply::Accepted { matched }) => vec![
            Row::new(texts::ACCEPTED, yes_or_no(true)).in_paper("success"),
            Row::new(texts::HAS_UP_TO, matched.to_string()),
        ],
        Message::AppendEntriesReply(AppendReply::Refused { previous, .. }) if is_figure_2_only => {
            let mut rows = vec![Row::new(texts::ACCEPTED, yes_or_no(false)).in_paper("success")];
            // The refusal of an old term names no index.
            if previous.0 > 0 {
                rows.push(Row::new(texts::REFUSED_AFTER, previous.to_string()));
            }
            rows
        }
        Message::AppendEntriesReply(AppendReply::Refused { previous, hint }) => vec![
            Row::new(texts::ACCEPTED, yes_or_no(false)).in_paper("success"),
            Row::new(texts::REFUSED_AFTER, previous.to_string()),
            Row::new(texts::MAY_MATCH, entry_name(*hint)),
        ],
        Message::InstallSnapshot(snapshot) => vec![Row::new(texts::SNAPSHOT_UPTO, entry_name(snapshot.last))],
        Message::ReadIndex { name } => vec![Row::new(texts::READ_NUMBER, name.to_string())],
        Message::ReadIndexReply { name, index } => vec![
            Row::new(texts::READ_NUMBER, name.to_string()),
            Row::new(texts::WAIT_UNTIL_APPLIED, index.to_string()),
        ],
        Message::Heartbeat { commit, round } => vec![
            Row::new(texts::MAY_COMMIT, commit.to_string()),
            Row::new(texts::ROUND, round.0.to_string()),
        ],
        Message::HeartbeatReply { round } => vec![Row::new(texts::ROUND, round.0.to_string())],
        Message::HeartbeatPromise { round, lasts } => vec![
            Row::new(texts::ROUND, round.0.to_string()),
            Row::new(texts::NO_OTHER_VOTE, span(*lasts)),
        ],
        Message::Propose { command, .. } => vec![Row::new(texts::BYTES, command.len().to_string())],
        Message::ProposeReply { answer, .. } => vec![match answer {
            Ok(entry) => Row::new(texts::AS_ENTRY, entry_name(*entry)),
            Err(_) => Row::new(texts::PROPOSAL_ACCEPTED, yes_or_no(false)),
        }],
        _ => Vec::new(),
    }
}

fn entries(cluster: &Cluster, says: MessageContent<'_>) -> (Vec<(String, String)>, u64) {
    let MessageContent::Raft(Message::AppendEntries { entries, .. }) = says else {
        return (Vec::new(), 0);
    };
    let shown = cluster.views(entries, ENTRIES_SHOWN);
    let more = entries.len() - shown.len() as u64;
    let text = |entry: &EntryView| match entry.text {
        EntryText::Blank => texts::BLANK_ENTRY.to_string(),
        _ => all::content(entry),
    };
    let lines = shown.iter().map(|entry| (entry_name(entry.id), text(entry)));
    (lines.collect(), more)
}

/// Events that caused the message, or that caused its duplication if it is a duplicate.
fn causes(cluster: &Cluster, carried: MessagePreview<'_>) -> Vec<Cause> {
    let journal = cluster.journal();
    let Some(sent) = journal.get(carried.event) else {
        return Vec::new();
    };
    let before = sent.causes.as_slice().iter().rev();
    before
        .filter_map(|event| journal.get(*event))
        .map(|record| Cause {
            event: record.id,
            at: record.at,
            description: all::describe(record),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Micros, NodeId, Settings};

    fn first(cluster: &mut Cluster, kind: MessageKind) -> MessageId {
        loop {
            let found = cluster
                .messages()
                .find(|view| view.kind == PacketKind::Raft(kind));
            if let Some(view) = found {
                return view.name;
            }
            assert!(cluster.step() && cluster.now() < Instant(10_000_000));
        }
    }

    fn cluster() -> Cluster {
        Cluster::new(Settings::plain(), 7).unwrap()
    }

    #[test]
    fn heartbeat_of_figure_2_is_shown_as_an_append() {
        let mut cluster = Cluster::new(Settings::plain().for_figure_2(), 7).unwrap();
        cluster.act(Action::Figure2Only).unwrap();
        let heartbeat = first(&mut cluster, MessageKind::Heartbeat);
        let card = message_card(&cluster, heartbeat);
        assert_eq!(card.rpc.unwrap(), "In the paper: AppendEntries");
        assert_eq!(card.preview.unwrap().fields[1], ("prevLogIndex", "0".to_owned()));
        let reply = first(&mut cluster, MessageKind::HeartbeatReply);
        let card = message_card(&cluster, reply);
        assert_eq!(card.rpc.unwrap(), "In the paper: the reply to AppendEntries");
    }

    #[test]
    fn message_card_shows_content_causes_and_effects_of_a_vote() {
        let mut cluster = cluster();
        first(&mut cluster, MessageKind::RequestVoteReply);
        let vote = first(&mut cluster, MessageKind::RequestVoteReply);
        let card = message_card(&cluster, vote);
        assert!(card.travels);
        assert_eq!(card.says, []);
        assert_eq!(card.rpc.unwrap(), "In the paper: the reply to RequestVote");
        let why: Vec<_> = card
            .causes
            .iter()
            .map(|cause| cause.description.title())
            .collect();
        assert!(why.iter().any(|title| title.contains("vote")), "{why:?}");
        let preview = card.preview.unwrap();
        assert_eq!(preview.fields[1], ("voteGranted", "true".to_owned()));
        assert!(preview.changes.iter().any(|change| change.name() == "votes"));
    }

    #[test]
    fn message_card_lists_the_entries_of_an_append() {
        let mut cluster = cluster();
        first(&mut cluster, MessageKind::Heartbeat);
        let leader = cluster.leader().unwrap();
        cluster.run_until(cluster.now().plus(Micros::from_millis(300)));
        let command = "set y 5".to_owned();
        cluster
            .act(Action::Submit {
                node: leader,
                command,
            })
            .unwrap();
        let append = first(&mut cluster, MessageKind::AppendEntries);
        let card = message_card(&cluster, append);
        assert_eq!(card.entries, [("2, term 1".to_owned(), "set y 5".to_owned())]);
        assert!(card.says.is_empty() && !card.causes.is_empty());
        assert_eq!(card.preview.unwrap().fields[1], ("prevLogIndex", "1".to_owned()));
        assert_eq!(card.rpc.unwrap(), "In the paper: AppendEntries");
        cluster.act(Action::DropMessage { name: append }).unwrap();
        let card = message_card(&cluster, append);
        assert!(!card.travels && card.preview.is_none());
        assert!(card.rows.iter().any(|row| row.name == texts::LOST_WHY.now()));
    }

    #[test]
    fn heartbeat_card_names_the_papers_check_and_what_replaces_it() {
        let mut cluster = cluster();
        let heartbeat = first(&mut cluster, MessageKind::Heartbeat);
        let card = message_card(&cluster, heartbeat);
        let rpc = card.rpc.unwrap();
        assert!(rpc.contains("prevLogIndex") && rpc.contains("matchIndex"));
        assert_eq!(card.preview.unwrap().fields[1].0, "leaderCommit");
    }

    #[test]
    fn message_card_shows_arrival_time_of_a_delivered_message() {
        let mut cluster = cluster();
        let vote = first(&mut cluster, MessageKind::RequestVote);
        let at = cluster.now();
        cluster.act(Action::DeliverMessage { name: vote }).unwrap();
        let card = message_card(&cluster, vote);
        assert_eq!(card.rows, [Row::new(texts::ARRIVED_AT, seconds(at))]);
        let never = MessageId::new(NodeId(1), NodeId(2), 9_999);
        assert_eq!(message_card(&cluster, never).title, texts::NOT_IN_FLIGHT.now());
    }
}
