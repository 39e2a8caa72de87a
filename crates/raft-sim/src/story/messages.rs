//! Names of messages, and descriptions of what happens to them in the network.

use super::{Description, Importance, Language, description};
use crate::cluster::journal::{EventKind, Journal, LossReason, Packet, PacketKind, Record};
use crate::id::{Endpoint, MessageId};
use raft::MessageKind;

/// Returns the name of a kind of message. All German names are feminine, so the same grammar fits all of
/// them.
pub(super) const fn called(language: Language, kind: MessageKind) -> &'static str {
    let (english, german) = match kind {
        MessageKind::PreVote => ("a pre-vote request", "eine Vorabstimmungs-Anfrage"),
        MessageKind::PreVoteReply => ("a pre-vote reply", "eine Antwort auf eine Vorabstimmungs-Anfrage"),
        MessageKind::RequestVote => ("a vote request", "eine Stimmanfrage"),
        MessageKind::RequestVoteReply => ("a vote reply", "eine Antwort auf eine Stimmanfrage"),
        MessageKind::AppendEntries => ("an append", "eine Append-Nachricht"),
        MessageKind::AppendEntriesReply => ("an append reply", "eine Append-Antwort"),
        MessageKind::Heartbeat => ("a heartbeat", "eine Heartbeat-Nachricht"),
        MessageKind::HeartbeatReply => ("a heartbeat reply", "eine Heartbeat-Antwort"),
        MessageKind::InstallSnapshot => ("a snapshot", "eine Snapshot-Nachricht"),
        MessageKind::TimeoutNow => ("a takeover request", "eine Aufforderung zur Übernahme"),
        MessageKind::ReadIndex => ("a read request", "eine Leseanfrage"),
        MessageKind::ReadIndexReply => ("a read reply", "eine Antwort auf eine Leseanfrage"),
        MessageKind::Propose => (
            "a forwarded command",
            "eine Nachricht mit einem weitergeleiteten Befehl",
        ),
        MessageKind::ProposeReply => (
            "a reply to a forwarded command",
            "eine Antwort auf einen weitergeleiteten Befehl",
        ),
        _ => ("a message", "eine Nachricht"),
    };
    language.choose(english, german)
}

/// Returns the name of a message, with the number of its entries.
fn message_name(language: Language, packet: &Packet) -> String {
    let entries = packet.entries;
    let (english, german) = match packet.kind {
        PacketKind::Raft(MessageKind::AppendEntries) if entries > 1 => {
            return say!(
                language,
                "{entries} entries",
                "eine Append-Nachricht mit {entries} Einträgen"
            );
        }
        PacketKind::Raft(MessageKind::AppendEntries) if entries == 1 => {
            ("an entry", "eine Append-Nachricht mit 1 Eintrag")
        }
        PacketKind::Raft(kind) => return called(language, kind).into(),
        PacketKind::Request(_) if entries == 0 => ("a read", "eine Leseanfrage"),
        PacketKind::Request(_) => ("a command", "eine Anfrage"),
        PacketKind::Answer(_) => ("an answer", "eine Antwort"),
        PacketKind::Chunk => ("part of a snapshot", "eine Nachricht mit einem Snapshot-Teil"),
        PacketKind::ChunkReply => ("a snapshot reply", "eine Snapshot-Antwort"),
    };
    language.choose(english, german).into()
}

/// Returns the name of a sender or receiver: "A", "the client".
fn end(language: Language, end: Endpoint) -> String {
    match (language, end) {
        (Language::German, Endpoint::Client) => "der Client".into(),
        (Language::English | Language::German, _) => end.to_string(),
    }
}

/// Returns the sender with its preposition: "from A", "from the client".
fn from(language: Language, end: Endpoint) -> String {
    match (language, end) {
        (Language::German, Endpoint::Client) => "vom Client".into(),
        _ => say!(language, "from {end}", "von {end}"),
    }
}

/// Returns the name of a receiver: "B", "the client". The German text fits after "an" and "auf".
fn to(language: Language, end: Endpoint) -> String {
    match (language, end) {
        (Language::German, Endpoint::Client) => "den Client".into(),
        (Language::English | Language::German, _) => end.to_string(),
    }
}

/// Returns the sender and the receiver of a message: "from A to the client".
#[must_use]
pub fn route(language: Language, name: MessageId) -> String {
    let (from, to) = (from(language, name.from), to(language, name.to));
    say!(language, "{from} to {to}", "{from} an {to}")
}

/// Returns the full name of a message: "message 7 from A to C".
pub(super) fn message(language: Language, name: MessageId) -> String {
    match language {
        Language::English => return name.to_string(),
        Language::German => {}
    }
    let count = name.count & !MessageId::INJECTED;
    let what = match name.count & MessageId::INJECTED {
        0 => "Nachricht",
        _ => "eingeschleuste Nachricht",
    };
    format!("{what} {count} {}", route(language, name))
}

/// Importance of a message. Heartbeats are routine.
const fn packet_importance(packet: &Packet) -> Importance {
    match packet.kind {
        PacketKind::Raft(MessageKind::Heartbeat | MessageKind::HeartbeatReply) => Importance::Noise,
        PacketKind::Raft(_)
        | PacketKind::Request(_)
        | PacketKind::Answer(_)
        | PacketKind::Chunk
        | PacketKind::ChunkReply => Importance::Detail,
    }
}

pub(super) fn sent(language: Language, packet: &Packet) -> Description {
    let (what, to) = (message_name(language, packet), to(language, packet.name.to));
    description(
        end(language, packet.name.from),
        say!(language, "sends {what} to {to}", "sendet {what} an {to}"),
        packet_importance(packet),
    )
}

pub(super) fn delivered(language: Language, packet: &Packet) -> Description {
    let (what, from) = (message_name(language, packet), from(language, packet.name.from));
    description(
        end(language, packet.name.to),
        say!(language, "receives {what} {from}", "erhält {what} {from}"),
        Importance::Noise,
    )
}

/// Returns `true` if a delivered message is a duplicate.
pub(super) fn is_duplicate(journal: &Journal, record: &Record, packet: &Packet) -> bool {
    let mut causes = record
        .causes
        .as_slice()
        .iter()
        .filter_map(|cause| journal.get(*cause));
    causes.any(|cause| matches!(cause.what, EventKind::Duplicated { copy, .. } if copy == packet.name))
}

/// Describes the delivery of a duplicate. It is more important than other deliveries, because the node may
/// handle the same message twice.
pub(super) fn delivered_again(language: Language, packet: &Packet) -> Description {
    let (what, from) = (message_name(language, packet), from(language, packet.name.from));
    description(
        end(language, packet.name.to),
        say!(
            language,
            "receives a duplicate: {what} {from}",
            "erhält ein Duplikat: {what} {from}"
        ),
        Importance::Detail,
    )
}

pub(super) fn waits(language: Language, who: &str, packet: &Packet) -> Description {
    let (what, from) = (message_name(language, packet), from(language, packet.name.from));
    let says = say!(
        language,
        "is paused, so {what} {from} must wait",
        "ist angehalten, also wartet {what} {from}"
    );
    description(who, says, packet_importance(packet))
}

pub(super) fn duplicated(language: Language, packet: &Packet) -> Description {
    let (what, route) = (message_name(language, packet), route(language, packet.name));
    description(
        language.choose("the network", "das Netz"),
        say!(language, "duplicates {what} {route}", "dupliziert {what} {route}"),
        Importance::Detail,
    )
}

pub(super) fn lost(language: Language, packet: &Packet, why: LossReason) -> Description {
    let (sender, receiver) = (packet.name.from, packet.name.to);
    let (from, to) = (from(language, sender), to(language, receiver));
    let reason = match why {
        LossReason::Chance => language
            .choose(
                "this link loses some messages",
                "diese Verbindung verliert manche Nachrichten",
            )
            .into(),
        LossReason::Cut => say!(
            language,
            "the link {from} to {to} is cut",
            "die Verbindung ist in dieser Richtung getrennt"
        ),
        LossReason::Stopped => say!(
            language,
            "{} is stopped",
            "{} ist gestoppt",
            end(language, receiver)
        ),
        LossReason::Dropped => language
            .choose("the message was dropped", "die Nachricht wurde verworfen")
            .into(),
        LossReason::Overflow => say!(
            language,
            "too many messages are waiting for {}",
            "{} hat zu viele wartende Nachrichten",
            end(language, receiver)
        ),
        LossReason::NotReceived => say!(
            language,
            "the message did not reach {} in time",
            "{} hat sie nicht rechtzeitig erhalten",
            end(language, receiver)
        ),
        LossReason::NotRecorded => say!(
            language,
            "the recording of {} does not cover this time",
            "die Aufzeichnung von {} umfasst diese Zeit nicht",
            end(language, receiver)
        ),
    };
    let is_known = why != LossReason::NotRecorded;
    let many = packet.kind == PacketKind::Raft(MessageKind::AppendEntries) && packet.entries > 1;
    let importance = match why {
        LossReason::Dropped => Importance::Main,
        _ => packet_importance(packet),
    };
    let what = message_name(language, packet);
    description(
        say!(language, "{what} {from} to {to}", "{what} {from} an {to}"),
        match (is_known, many) {
            (false, _) => language.choose("may have arrived", "kam vielleicht an"),
            (true, true) => language.choose("are lost", "geht verloren"),
            (true, false) => language.choose("is lost", "geht verloren"),
        },
        importance,
    )
    .because(reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{NodeId, Term};

    const A: NodeId = NodeId(1);
    const C: NodeId = NodeId(3);

    #[test]
    fn message_route_mentions_the_client_in_english_and_german() {
        let request = MessageId::new(Endpoint::Client, A, 7);
        let answer = MessageId::new(A, Endpoint::Client, 7);
        assert_eq!(route(Language::English, request), "from the client to A");
        assert_eq!(route(Language::German, request), "vom Client an A");
        assert_eq!(route(Language::German, answer), "von A an den Client");
    }

    #[test]
    fn description_of_waiting_message_contains_number_of_entries() {
        let waiting = |entries| {
            let packet = Packet {
                name: MessageId::new(C, A, 7),
                kind: PacketKind::Raft(MessageKind::AppendEntries),
                refusal: false,
                entries,
                term: Term(3),
                bytes: 40,
            };
            waits(Language::English, "A", &packet).title()
        };
        assert_eq!(waiting(1), "A is paused, so an entry from C must wait");
        assert_eq!(waiting(2), "A is paused, so 2 entries from C must wait");
    }
}
