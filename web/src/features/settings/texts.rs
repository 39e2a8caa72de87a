//! Texts for the settings of links, disks, clocks, timers and rules.

use crate::i18n::Text;
use raft_narration::format::span;
use raft_sim::{LinkSettings, say};

// ---- links ------------------------------------------------------------------------------------------------

pub const LINK_DUPLICATION: Text = Text::new("Messages duplicated", "Duplizierte Nachrichten");

// ---- disks, clocks, timeouts ------------------------------------------------------------------------------

pub const STALL_ALL: Text = Text::new("Stall all disks", "Alle Platten hängen lassen");
pub const UNSTALL_ALL: Text = Text::new("Resume all disks", "Alle Platten weiterschreiben lassen");

// ---- settings dialog --------------------------------------------------------------------------------------

pub const VARIANT: Text = Text::new("Which Raft runs", "Welches Raft läuft");
pub const VARIANT_HELP: Text = Text::new(
    "In Figure 2 there is no no-op, a heartbeat is an AppendEntries, and a refusal goes back one entry.",
    "In Abbildung 2 gibt es keinen No-op, ein Heartbeat ist ein AppendEntries, und eine Ablehnung geht einen Eintrag zurück.",
);
pub const ANOTHER_RUN: Text = Text::new("Start another run with", "Einen anderen Lauf beginnen mit");
pub const NETWORK: Text = Text::new("Network", "Netz");
pub const MORE_CONDITIONS: Text = Text::new("Links, disks and timers", "Verbindungen, Platten und Timer");
pub const MORE_RULES: Text = Text::new("Client, seed and snapshots", "Client, Seed und Snapshots");
pub const ALL_LINKS: Text = Text::new("All links", "Alle Verbindungen");
pub const ALL_DISKS: Text = Text::new("All disks", "Alle Platten");
pub const DISKS_DIFFER: Text = Text::new(
    "The disks differ. A new value applies to all.",
    "Die Platten sind verschieden. Ein neuer Wert gilt für alle.",
);
pub const TIMERS: Text = Text::new("Timers", "Timer");
pub const RULES: Text = Text::new("Rules", "Regeln");
pub const RULES_NOTE: Text = Text::new(
    "Changing a rule replays this run with the same actions. The old run is kept as a branch.",
    "Eine andere Regel spielt diesen Lauf mit denselben Aktionen neu. Der alte bleibt als Zweig.",
);
pub const START_SETTINGS_NOTE: Text = Text::new(
    "Changing these settings, or the sessions and snapshots below, restarts the run. Your settings for links, disks, clocks and timeouts are kept.",
    "Änderst du diese Einstellungen oder die Sitzungen und Snapshots darunter, beginnt der Lauf neu. Deine Einstellungen für Verbindungen, Platten, Uhren und Timeouts bleiben.",
);
pub const LEASE_READS: Text = Text::new("Lease reads", "Lesen mit Lease");
pub const LEASE_READS_HELP: Text = Text::new(
    "A leader with a lease answers reads without asking the other nodes. This needs check-quorum (dissertation \u{a7}6.4.1).",
    "Ein Leader mit einer Lease beantwortet Leseanfragen, ohne die anderen Knoten zu fragen. Das braucht Check-Quorum (Dissertation \u{a7}6.4.1).",
);
pub const FORWARD: Text = Text::new("Followers forward commands", "Follower leiten Befehle weiter");
pub const FORWARD_HELP: Text = Text::new(
    "A follower sends a client's command to the leader instead of refusing it (dissertation \u{a7}6.2).",
    "Ein Follower schickt den Befehl eines Clients an den Leader, statt ihn abzulehnen (Dissertation \u{a7}6.2).",
);
pub const DRIFT: Text = Text::new(
    "Assumed maximum clock drift",
    "Größte angenommene Abweichung der Uhren",
);

pub fn link_summary(link: LinkSettings) -> String {
    let latency = span(link.latency);
    let loss = link.loss_per_million.div_ceil(10_000);
    match loss {
        0 => say!("{latency}, no loss", "{latency}, ohne Verlust"),
        _ => say!("{latency}, {loss}% loss", "{latency}, {loss} % Verlust"),
    }
}

// ---- changed rules ----------------------------------------------------------------------------------------

pub const NARRATE: Text = Text::new(
    "Announce events to screen readers",
    "Ereignisse für Screenreader ansagen",
);
pub const NARRATE_HELP: Text = Text::new(
    "At most one sentence per second, and none while events are too frequent.",
    "Höchstens ein Satz pro Sekunde und keiner, solange zu viel auf einmal geschieht.",
);
pub const FINGERPRINT: Text = Text::new("Fingerprint at this event", "Fingerabdruck bei diesem Ereignis");
pub const FINGERPRINT_HELP: Text = Text::new(
    "Two runs with the same fingerprint are identical up to this event.",
    "Zwei Läufe mit demselben Fingerabdruck sind bis zu diesem Ereignis identisch.",
);
pub const FEATURES: Text = Text::new("Sessions and snapshots", "Sitzungen und Snapshots");
pub const SESSIONS_SWITCH: Text = Text::new("Client sessions", "Sitzungen des Clients");
pub const SESSIONS_HELP: Text = Text::new(
    "A command that the client sends twice is applied only once.",
    "Ein Befehl, den der Client zweimal sendet, wird nur einmal angewendet.",
);
pub const SNAPSHOT_EVERY: Text = Text::new(
    "Entries between snapshots (0: manual)",
    "Einträge zwischen Snapshots (0: von Hand)",
);
pub const SNAPSHOT_KEEP: Text = Text::new(
    "Old entries kept after a snapshot",
    "Alte Einträge, die nach einem Snapshot bleiben",
);
