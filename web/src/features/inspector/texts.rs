//! Texts of the inspector.

use crate::i18n::Text;
use raft_sim::raft::HaltReason;
use raft_sim::{Letter, MessageKind, PacketKind, node_name, say};

// ---- a node -----------------------------------------------------------------------------------------------

pub const LOG: Text = Text::same("Log");
pub const MEMBERS: Text = Text::new(
    "Members, as this node knows them",
    "Mitglieder, wie dieser Knoten sie kennt",
);
pub const IN_PROGRESS: Text = Text::new("In progress", "In Arbeit");
pub const DATA: Text = Text::new("Data", "Daten");
pub const APPLIED_UP_TO: Text = Text::new("Applied up to", "Angewendet bis");
pub const ELECTION_TIMER: Text = Text::new("Starts an election", "Startet eine Wahl");
pub const NEXT_HEARTBEAT: Text = Text::new("Next heartbeat", "Nächster Heartbeat");
pub const NEEDS_MAJORITY: Text = Text::new("Must hear from a majority", "Muss von einer Mehrheit hören");
pub const STOPS_TRANSFER: Text = Text::new("Cancels the transfer", "Bricht die Übergabe ab");
pub const DISK_WRITES: Text = Text::new("Disk writes", "Schreibvorgänge");
pub const OLDEST_WRITE: Text = Text::new("Oldest disk write", "Ältester Schreibvorgang");
pub const DISK_READS: Text = Text::new("Disk reads", "Lesevorgänge");
pub const WAIT_FOR_DISK: Text = Text::new(
    "Messages waiting for the disk",
    "Nachrichten, die auf die Platte warten",
);
pub const PENDING_COMMANDS: Text = Text::new("Uncommitted commands", "Noch nicht committete Befehle");
pub const SENT_TO_LEADER: Text = Text::new(
    "Commands forwarded to the leader",
    "An den Leader weitergeleitete Befehle",
);
pub const PENDING_READS: Text = Text::new("Unanswered reads", "Noch nicht beantwortete Leseanfragen");
pub const WAITING_MESSAGES: Text = Text::new("Unprocessed messages", "Noch nicht bearbeitete Nachrichten");
pub const DISK_STALLED: Text = Text::new("Disk stalled", "Platte hängt");
pub const MEMBERS_AND_SNAPSHOTS: Text = Text::new("Members and snapshots", "Mitglieder und Snapshots");
pub const PEERS_TITLE: Text = Text::new(
    "What the leader knows about the others",
    "Was der Leader über die anderen weiß",
);
pub const PEERS_COLUMNS: [Text; 3] = [
    Text::new("Sending", "Sendet"),
    Text::new("In flight", "Unter\u{ad}wegs"),
    Text::new("Silent for", "Stumm seit"),
];
pub const PEERS_LEGEND: Text = Text::new(
    "matchIndex: the last entry that the node has confirmed. nextIndex: the next entry to send, a guess that goes back when the node refuses.",
    "matchIndex: der letzte Eintrag, den der Knoten bestätigt hat. nextIndex: der nächste Eintrag, der gesendet wird; eine Vermutung, die sinkt, wenn der Knoten ablehnt.",
);
pub const ENTRIES: Text = Text::new("entries", "Einträge");
pub const HEARTBEATS: Text = Text::new("heartbeats", "Heartbeats");
pub const PROBES: Text = Text::new("probes", "testweise");

pub fn within(span: &str) -> String {
    say!("within {span}", "binnen {span}")
}

/// Text for a real node that does not answer. `status_text` is its last known role and term.
pub fn last_known(status_text: &str) -> String {
    say!("last known: {status_text}", "zuletzt bekannt: {status_text}")
}

pub fn halted(why: HaltReason) -> String {
    match why {
        HaltReason::Stopped => say!("it was stopped", "er wurde gestoppt"),
        HaltReason::DiskFailed => say!(
            "a write to its disk failed",
            "ein Schreibvorgang auf seine Platte ist gescheitert"
        ),
        HaltReason::LogLost { commit, .. } => say!(
            "the leader counts entry {commit} as stored here, but it is missing",
            "laut Leader ist Eintrag {commit} hier gespeichert, aber er fehlt"
        ),
        HaltReason::OtherFirstMembers { leader } => {
            let leader = node_name(leader);
            say!(
                "leader {leader} is not in this node's member list",
                "Leader {leader} fehlt in der Mitgliederliste dieses Knotens"
            )
        }
        _ => why.to_string(),
    }
}

// ---- disk, clock and timeouts -----------------------------------------------------------------------------

pub const DISK_CLOCK_TIMEOUTS: Text = Text::new("Disk, clock and timeouts", "Platte, Uhr und Timeouts");
pub const TIMEOUTS: Text = Text::same("Timeouts");
pub const WRITE_TIME: Text = Text::new("Write time", "Dauer eines Schreibvorgangs");
pub const WRITE_JITTER: Text = Text::new("Random variation (\u{b1})", "Zufällige Abweichung (\u{b1})");
pub const STALL_DISK: Text = Text::new("Stall the disk", "Platte hängen lassen");
pub const RESUME_DISK: Text = Text::new("Resume the disk", "Platte weiterschreiben lassen");
pub const FAIL_DISK: Text = Text::new("Break the disk", "Platte ausfallen lassen");
pub const CRASH_IN_WRITE: Text = Text::new("Crash during a write", "Beim Schreiben abstürzen");
pub const CLOCK_SPEED: Text = Text::new("Clock speed", "Tempo der Uhr");
pub const HEARTBEAT_INTERVAL: Text = Text::new("Heartbeat interval", "Heartbeat-Intervall");

pub fn set_clock_ahead(by: &str) -> String {
    say!("Set the clock {by} ahead", "Uhr {by} vorstellen")
}

// ---- a link -----------------------------------------------------------------------------------------------

pub const MESSAGES_SENT_HERE: Text = Text::new("Messages on this link", "Nachrichten auf dieser Verbindung");
pub const DIRECTIONS_DIFFER: Text = Text::new(
    "The two directions have different settings. A change here applies to both.",
    "Die beiden Richtungen sind verschieden eingestellt. Eine Änderung hier gilt für beide.",
);
pub const LOST: Text = Text::new("Messages lost", "Verlorene Nachrichten");
pub const DUPLICATED: Text = Text::new("Messages duplicated", "Duplizierte Nachrichten");

// ---- a message --------------------------------------------------------------------------------------------

pub const ENTRIES_TITLE: Text = Text::new("Entries", "Einträge");
pub const HAS_UP_TO: Text = Text::new("Has all entries up to", "Hat alle Einträge bis");
pub const REFUSED_AFTER: Text = Text::new("Missing or different entry", "Fehlender oder anderer Eintrag");
pub const MAY_MATCH: Text = Text::new("Last entry that may match", "Höchstens gleich bis");
pub const NO_OTHER_VOTE: Text = Text::new(
    "Refuses other candidates for",
    "Lehnt so lange andere Kandidaten ab",
);
pub const WAIT_UNTIL_APPLIED: Text =
    Text::new("Answer after applying entry", "Antwort nach Anwenden von Eintrag");
pub const PREVIOUS: Text = Text::new("Previous entry", "Voriger Eintrag");
pub const LEADER_COMMIT: Text = Text::new("Leader's commit index", "Commit-Index des Leaders");
pub const MAY_COMMIT: Text = Text::new("May commit up to", "Darf committen bis");
pub const SENDER_LAST: Text = Text::new("Sender's last entry", "Letzter Eintrag des Absenders");
pub const GRANTED: Text = Text::new("Granted", "Gewährt");
pub const LEADERSHIP_TRANSFER: Text = Text::new("Leadership transfer", "Übergabe der Führung");
pub const ACCEPTED: Text = Text::new("Accepted", "Angenommen");
pub const ROUND: Text = Text::new("Heartbeat number", "Nummer des Heartbeats");
pub const READ_NUMBER: Text = Text::new("Read number", "Nummer der Leseanfrage");
pub const BYTES: Text = Text::new("Bytes", "Bytes");
pub const COMMAND: Text = Text::new("Command", "Befehl");
pub const ATTEMPT: Text = Text::new("Attempt", "Versuch");
pub const ANSWER: Text = Text::new("Answer", "Antwort");
pub const AS_ENTRY: Text = Text::new("Entry", "Eintrag");
pub const KNOWN_LEADER: Text = Text::new("Known leader", "Bekannter Leader");
pub const PROPOSAL_ACCEPTED: Text = Text::new("Accepted", "Angenommen");
pub const FROM: Text = Text::new("From", "Von");
pub const TO: Text = Text::new("To", "An");
pub const SENT_AT: Text = Text::new("Sent", "Gesendet");
pub const ARRIVES_AT: Text = Text::new("Arrives", "Kommt an");
pub const LOST_AT: Text = Text::new("Lost", "Verloren");
pub const LOST_WHY: Text = Text::new("Why", "Warum");
pub const IN_TERM: Text = Text::new("Term", "Term");
pub const ARRIVED_AT: Text = Text::new("Arrived", "Angekommen");
pub const NONE: Text = Text::new("none", "keiner");
pub const ANSWER_UNKNOWN: Text = Text::new("unknown", "unbekannt");
pub const REPLACED: Text = Text::new("replaced by another entry", "durch einen anderen Eintrag ersetzt");
pub const BLANK_ENTRY: Text = Text::new("empty", "leer");
pub const WHY_SENT: Text = Text::new("Why it was sent", "Warum sie gesendet wurde");
pub const IF_ARRIVED_NOW: Text = Text::new("If it arrived now", "Wenn sie jetzt ankäme");
pub const GO_TO_CAUSE: Text = Text::new("Go to this moment", "Zu diesem Zeitpunkt gehen");
pub const NOT_IN_FLIGHT: Text = Text::new(
    "This message is no longer in flight.",
    "Diese Nachricht ist nicht mehr unterwegs.",
);

pub const ROUND_OF_READ: Text = Text::new(
    "Not in Figure 2: before it answers a read, a leader checks that it still leads (§8).",
    "Nicht in Abbildung 2: Bevor ein Leader eine Leseanfrage beantwortet, prüft er, ob er noch führt (§8).",
);

/// Names the paper's RPC for a message, and how ours differs. `None` if the paper has none.
pub fn rpc(kind: PacketKind) -> Option<String> {
    let reply = |name| say!("the reply to {name}", "die Antwort auf {name}");
    let name = match kind {
        PacketKind::Raft(MessageKind::RequestVote) => "RequestVote".to_owned(),
        PacketKind::Raft(MessageKind::RequestVoteReply) => reply("RequestVote"),
        PacketKind::Raft(MessageKind::AppendEntries) => "AppendEntries".to_owned(),
        PacketKind::Raft(MessageKind::AppendEntriesReply) => reply("AppendEntries"),
        PacketKind::Raft(MessageKind::Heartbeat) => say!(
            "an empty AppendEntries, whose prevLogIndex and prevLogTerm the follower must check. Ours is safe without that check: its commit index never exceeds what this follower has confirmed (matchIndex).",
            "ein leeres AppendEntries, dessen prevLogIndex und prevLogTerm der Follower prüfen muss. Unser Heartbeat ist ohne Prüfung sicher: Sein Commit-Index übersteigt nie, was dieser Follower bestätigt hat (matchIndex)."
        ),
        PacketKind::Raft(MessageKind::HeartbeatReply) => say!(
            "the reply to AppendEntries, which says whether the logs match. Ours says nothing about the log, so it never raises matchIndex.",
            "die Antwort auf AppendEntries, die sagt, ob die Logs passen. Unsere sagt nichts über das Log und erhöht daher nie den matchIndex."
        ),
        PacketKind::Raft(MessageKind::InstallSnapshot) | PacketKind::Chunk => "InstallSnapshot".to_owned(),
        PacketKind::ChunkReply => reply("InstallSnapshot"),
        _ => return None,
    };
    Some(say!("In the paper: {name}", "Im Paper: {name}"))
}

pub fn more_entries(count: u64) -> String {
    say!("and {count} more", "und noch {count}")
}

pub fn entry_in_term(index: u64, term: u64) -> String {
    if index == 0 {
        return NONE.now().to_owned();
    }
    say!("{index}, term {term}", "{index}, Term {term}")
}

pub const DIRECTION: Text = Text::new("Direction", "Richtung");
pub const BOTH_DIRECTIONS: Text = Text::new("Both directions", "Beide Richtungen");
pub const LINK_LATENCY: Text = Text::new("Latency", "Latenz");
pub const DISK: Text = Text::new("Disk", "Platte");
pub const CLOCK: Text = Text::new("Clock", "Uhr");
pub const TIMEOUT_MIN: Text = Text::new("Shortest election timeout", "Kürzestes Wahl-Timeout");
pub const TIMEOUT_MAX: Text = Text::new("Longest election timeout", "Längstes Wahl-Timeout");

pub const GROUP_RAFT: Text = Text::new("Leader and timers", "Leader und Timer");
pub const SENDS_SNAPSHOT: Text = Text::new("snapshot", "Snapshot");
pub const TRANSFER_TO: Text = Text::new("Transfers leadership to", "Übergibt die Führung an");
pub const HALTED_WHY: Text = Text::new("Halted", "Außer Betrieb");
pub const SNAPSHOT_UPTO: Text = Text::new("Snapshot up to", "Snapshot bis");
pub const LOG_BEGINS: Text = Text::new("Log starts at", "Log beginnt bei");
pub const SNAPSHOT_RECEIVED: Text = Text::new("Snapshot received", "Snapshot empfangen");
pub const INSTALLING_SNAPSHOT: Text = Text::new("Installing snapshot", "Snapshot wird installiert");
pub const UNCOMMITTED_BYTES: Text = Text::new("Uncommitted", "Nicht committet");
pub const VOTERS: Text = Text::new("Voters", "Stimmberechtigte");
pub const OLD_VOTERS: Text = Text::new("Old voters", "Alte Stimmberechtigte");
pub const NEW_VOTERS: Text = Text::new("New voters", "Neue Stimmberechtigte");
pub const LEARNERS: Text = Text::new("Learners", "Lernende");
pub const LEARNERS_NEXT: Text = Text::new("Future learners", "Künftige Lernende");
pub const SINCE_ENTRY: Text = Text::new("Since entry", "Seit Eintrag");
pub const SESSIONS: Text = Text::new("Sessions", "Sitzungen");
pub const YES: Text = Text::new("yes", "ja");
pub const TRANSFER_LEADERSHIP_TO: Text = Text::new("Transfer leadership to", "Führung übergeben an");

pub fn transfer_leadership_to(name: &str) -> String {
    say!("Transfer leadership to {name}", "Führung an {name} übergeben")
}

pub fn part_of(part: u64, whole: u64) -> String {
    say!("{part} of {whole} bytes", "{part} von {whole} Byte")
}

pub fn bytes(count: u64) -> String {
    say!("{count} bytes", "{count} Byte")
}

/// The commit index of a stopped node whose log contains later committed entries.
pub fn commit_forgotten(commit: u64) -> String {
    say!(
        "reset to {commit} when stopped",
        "beim Stoppen auf {commit} zurückgesetzt"
    )
}

pub fn since_entry(index: u64, committed: bool) -> String {
    if committed {
        index.to_string()
    } else {
        say!("{index}, not committed", "{index}, nicht committet")
    }
}

pub const ENTRY_GONE: Text = Text::new(
    "This log does not contain the entry at this moment.",
    "Dieses Log enthält den Eintrag in diesem Moment nicht.",
);
pub const COMMAND_ROW: Text = Text::new("Content", "Inhalt");
pub const WRITTEN_FIRST: Text = Text::new("Written", "Geschrieben");
pub const COMMITTED_FIRST: Text = Text::new("Committed", "Committet");
pub const APPLIED_FIRST: Text = Text::new("Applied", "Angewendet");
pub const REQUESTED_BY: Text = Text::new("Requested by", "Angefragt von");
pub const IN_SESSION: Text = Text::new("Session", "Sitzung");
pub const ANSWERED: Text = Text::new("Answered", "Beantwortet");
pub const COPY_NODE: Text = Text::new("Node", "Knoten");
pub const COPY_HOLDS: Text = Text::new("Copy", "Kopie");
pub const COPY_STATE: Text = Text::new("State", "Zustand");
pub const HOLDS_ON_DISK: Text = Text::new("on disk", "auf der Platte");
pub const HOLDS_IN_MEMORY: Text = Text::new("not on disk yet", "noch nicht auf der Platte");
pub const HOLDS_IN_SNAPSHOT: Text = Text::new("in its snapshot", "in seinem Snapshot");
pub const HOLDS_NOTHING: Text = Text::new("missing", "fehlt");

pub fn holds_another(term: u64) -> String {
    say!("different entry, term {term}", "anderer Eintrag, Term {term}")
}

pub fn at_node(at: &str, node: Letter) -> String {
    say!("{at} on {node}", "{at} auf {node}")
}

pub fn request(number: u64) -> String {
    say!("client, request {number}", "Client, Anfrage {number}")
}

pub fn entry_title(index: u64) -> String {
    say!("Entry {index}", "Eintrag {index}")
}

pub fn copies_title(index: u64) -> String {
    say!("Entry {index} in each log", "Eintrag {index} in jedem Log")
}

pub const ROLE: Text = Text::new("Role", "Rolle");
