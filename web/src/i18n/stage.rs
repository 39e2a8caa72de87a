//! Texts for nodes, links, messages and the client on the stage.

use crate::i18n::{Text, language, loss};
use raft_sim::{Letter, LossReason, MessageId, MessageKind, PacketKind, say, story};

// ---- nodes, links and messages ----

pub const STAGE: Text = Text::new("The cluster", "Der Cluster");
pub const CONTROLS: Text = Text::new("Controls", "Bedienung");
pub const CLIENT: Text = Text::new("client", "Client");

pub fn term(term: u64) -> String {
    say!("term {term}", "Term {term}")
}

/// Returns the label of one side of a partition. `voters` is the number of running voters there, and `of` the
/// number of all voters.
pub fn island(voters: usize, of: usize, has_majority: bool) -> String {
    if has_majority {
        say!("{voters} of {of}: a majority", "{voters} von {of}: eine Mehrheit")
    } else {
        say!(
            "{voters} of {of}: cannot commit",
            "{voters} von {of}: kein Commit"
        )
    }
}

/// The label of a side during a change of members, which has both numbers for the old and for the new ones.
pub fn joint_island((old, old_of): (usize, usize), (new, new_of): (usize, usize)) -> String {
    say!(
        "old: {old} of {old_of}, new: {new} of {new_of}",
        "alte: {old} von {old_of}, neue: {new} von {new_of}"
    )
}

/// The label of a side that has no room for words. During a change of members, the `old` count comes first.
pub fn island_counts(old: Option<(usize, usize)>, voters: usize, of: usize) -> String {
    match old {
        Some((old, old_of)) => format!("{old}/{old_of}, {voters}/{of}"),
        None => say!("{voters} of {of}", "{voters} von {of}"),
    }
}

/// The label of a minority under rules that may let it commit.
pub fn minority(voters: usize, of: usize) -> String {
    say!(
        "{voters} of {of}: no majority",
        "{voters} von {of}: keine Mehrheit"
    )
}

pub fn follows(leader: Letter) -> String {
    say!("follows {leader}", "folgt {leader}")
}

/// Returns the label of a node for screen readers.
pub fn node_label(name: Letter, status: &str, term: u64, value: Option<i64>) -> String {
    let value = value.map_or_else(String::new, |value| say!(", value {value}", ", Wert {value}"));
    say!(
        "Node {name}, {status}, term {term}{value}",
        "Knoten {name}, {status}, Term {term}{value}"
    )
}

/// Returns the screen-reader label for the network link between two nodes.
pub fn link_label(a: Letter, b: Letter, a_to_b: bool, b_to_a: bool) -> String {
    match (a_to_b, b_to_a) {
        (false, false) => say!(
            "Cut the link between {a} and {b}",
            "Verbindung zwischen {a} und {b} trennen"
        ),
        (true, true) => say!(
            "Heal the link between {a} and {b}: it is cut",
            "Verbindung zwischen {a} und {b} wiederherstellen: Sie ist getrennt"
        ),
        (true, false) => say!(
            "Heal the link between {a} and {b}: it is cut from {a} to {b}",
            "Verbindung zwischen {a} und {b} wiederherstellen: Sie ist von {a} nach {b} getrennt"
        ),
        (false, true) => say!(
            "Heal the link between {a} and {b}: it is cut from {b} to {a}",
            "Verbindung zwischen {a} und {b} wiederherstellen: Sie ist von {b} nach {a} getrennt"
        ),
    }
}

/// Returns the label of the client for screen readers.
pub fn client_label(command: &str, open: usize) -> String {
    match (command.is_empty(), open) {
        (true, _) => Text::new("The client", "Der Client").into(),
        (false, 0) => say!(
            "The client, last request: {command}",
            "Der Client, letzte Anfrage: {command}"
        ),
        (false, open) => say!(
            "The client, last request: {command}, {open} unanswered",
            "Der Client, letzte Anfrage: {command}, {open} unbeantwortet"
        ),
    }
}

pub fn message(kind: PacketKind, name: MessageId, refusal: bool, entries: u64) -> String {
    let what = match kind {
        PacketKind::Request(_) => Text::new("request", "Anfrage").into(),
        PacketKind::Answer(_) => Text::new("answer", "Antwort").into(),
        PacketKind::Chunk => Text::new("part of a snapshot", "Teil eines Snapshots").into(),
        PacketKind::ChunkReply => Text::new(
            "confirmation of a snapshot part",
            "Bestätigung für einen Snapshot-Teil",
        )
        .into(),
        PacketKind::Raft(kind) => raft_message(kind, refusal, entries),
    };
    format!("{what} {}", story::route(language(), name))
}

fn raft_message(kind: MessageKind, refusal: bool, entries: u64) -> String {
    let text = match (kind, refusal) {
        (MessageKind::PreVote, _) => Text::new("pre-vote request", "Vorabstimmungs-Anfrage"),
        (MessageKind::PreVoteReply, false) => Text::new("pre-vote", "Vorabstimme"),
        (MessageKind::PreVoteReply, true) => Text::new("pre-vote refusal", "Ablehnung der Vorabstimmung"),
        (MessageKind::RequestVote, _) => Text::new("vote request", "Stimmanfrage"),
        (MessageKind::RequestVoteReply, false) => Text::new("vote", "Stimme"),
        (MessageKind::RequestVoteReply, true) => Text::new("vote refusal", "Ablehnung der Stimmanfrage"),
        (MessageKind::AppendEntries, _) => match entries {
            0 => Text::new("append without entries", "Append ohne Einträge"),
            1 => Text::new("append with 1 entry", "Append mit 1 Eintrag"),
            entries => return say!("append with {entries} entries", "Append mit {entries} Einträgen"),
        },
        (MessageKind::AppendEntriesReply, false) => Text::new("append confirmation", "Append-Bestätigung"),
        (MessageKind::AppendEntriesReply, true) => Text::new("append refusal", "Append-Ablehnung"),
        (MessageKind::Heartbeat, _) => Text::new("heartbeat", "Heartbeat"),
        (MessageKind::HeartbeatReply, _) => Text::new("heartbeat reply", "Antwort auf Heartbeat"),
        (MessageKind::InstallSnapshot, _) => Text::new("snapshot", "Snapshot"),
        (MessageKind::TimeoutNow, _) => Text::new("takeover request", "Aufforderung zur Übernahme"),
        (MessageKind::ReadIndex, _) => Text::new("read request", "Leseanfrage"),
        (MessageKind::ReadIndexReply, _) => Text::new("read reply", "Antwort auf Leseanfrage"),
        (MessageKind::Propose, _) => Text::new("forwarded command", "weitergeleiteter Befehl"),
        (MessageKind::ProposeReply, _) => Text::new(
            "reply to a forwarded command",
            "Antwort auf weitergeleiteten Befehl",
        ),
        _ => Text::new("message", "Nachricht"),
    };
    text.into()
}

pub fn lost_message(message: &str, why: LossReason) -> String {
    if matches!(why, LossReason::NotRecorded) {
        return say!(
            "{message}: may have arrived; its receiver was not recorded",
            "{message}: kam vielleicht an; der Empfänger wurde nicht aufgezeichnet"
        );
    }
    let why = loss(why);
    say!("{message}: lost, {why}", "{message}: verloren, {why}")
}

// ---- client ----

pub const COMMAND_FIELD: Text = Text::new("Command for the cluster", "Befehl für den Cluster");
pub const DELETE_NEEDS_KEY: Text = Text::new(
    "Name the key to delete, for example: delete x.",
    "Gib an, was gelöscht werden soll, etwa: delete x.",
);
pub const NODE_FIELD: Text = Text::new("Node to ask first", "Knoten, der zuerst gefragt wird");
pub const NO_SUBMISSIONS: Text = Text::new(
    "No commands yet. Try set x 5, add x 2, delete x, get x, or cas x 5 7 (if x is 5, set it to 7).",
    "Noch keine Befehle. Probier set x 5, add x 2, delete x, get x oder cas x 5 7 (ist x 5, wird es 7).",
);
pub const OUTCOME_UNKNOWN: Text = Text::new(
    "unknown whether it was applied",
    "unbekannt, ob er angewendet wurde",
);
pub const IGNORED: Text = Text::new("not a command", "kein gültiger Befehl");

pub fn travelling(node: Letter, attempts: u32) -> String {
    if attempts > 1 {
        say!(
            "sent to {node}, attempt {attempts}",
            "gesendet an {node}, Versuch {attempts}"
        )
    } else {
        say!("sent to {node}", "gesendet an {node}")
    }
}

pub fn waiting(node: Letter, index: u64) -> String {
    say!(
        "entry {index} on {node}, waiting for a majority",
        "Eintrag {index} auf {node}, wartet auf eine Mehrheit"
    )
}

pub fn answering(node: Letter) -> String {
    say!("{node} answers", "{node} antwortet")
}

pub fn forwarded(node: Letter, to: Letter) -> String {
    say!(
        "{node} has forwarded it to {to}",
        "{node} hat ihn an {to} weitergeleitet"
    )
}

pub fn redirected(node: Letter, hint: Option<Letter>) -> String {
    match hint {
        Some(hint) => say!(
            "{node} is not the leader and points to {hint}",
            "{node} ist nicht der Leader und verweist auf {hint}"
        ),
        None => say!(
            "{node} knows no leader; the client asks another node",
            "{node} kennt keinen Leader; der Client fragt einen anderen Knoten"
        ),
    }
}

pub fn done(index: u64, answer: &str) -> String {
    say!(
        "applied as entry {index}: {answer}",
        "angewendet als Eintrag {index}: {answer}"
    )
}

pub fn read(index: u64, answer: &str) -> String {
    say!(
        "read after entry {index}: {answer}",
        "gelesen nach Eintrag {index}: {answer}"
    )
}

pub fn reading(node: Letter) -> String {
    say!(
        "{node} checks that its data is up to date",
        "{node} prüft, ob seine Daten aktuell sind"
    )
}

pub const REGISTERING: Text = Text::new("waiting for a session", "wartet auf eine Sitzung");

pub fn superseded(by: u64) -> String {
    say!(
        "lost: an entry of term {by} replaced it",
        "verloren: ersetzt durch einen Eintrag aus Term {by}"
    )
}

pub fn deleted(key: &str) -> String {
    say!("{key} was deleted", "{key} wurde gelöscht")
}

pub fn was_not_there(key: &str) -> String {
    say!("{key} did not exist", "{key} gab es nicht")
}

pub fn value_mismatch(key: &str, value: i64) -> String {
    say!(
        "not the expected value, {key} is still {value}",
        "nicht der erwartete Wert, {key} ist weiterhin {value}"
    )
}

pub fn overflow(key: &str, value: i64) -> String {
    say!(
        "too large, {key} is still {value}",
        "zu groß, {key} ist weiterhin {value}"
    )
}
