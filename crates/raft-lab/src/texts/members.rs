//! Texts about members, snapshots and disabled commands.

use raft_narration::i18n::Text;
use raft_sim::say;

pub(crate) const TRANSFER_IN_PROGRESS: Text = Text::new(
    "Leadership is being transferred. Wait until that is done.",
    "Die Führung wird gerade übergeben. Warte, bis das fertig ist.",
);
pub(crate) const CHANGE_PENDING: Text = Text::new(
    "The last membership change is not committed yet.",
    "Die letzte Änderung der Mitglieder ist noch nicht committet.",
);
pub(crate) const JOINT_IN_PROGRESS: Text = Text::new(
    "Old and new voters decide together. End the joint configuration first.",
    "Alte und neue Stimmberechtigte entscheiden gemeinsam. Beende zuerst die gemeinsame Konfiguration.",
);
pub(crate) const SELECT_A_NODE: Text = Text::new("Select a node first.", "Wähle erst einen Knoten.");
pub const IS_STOPPED: Text = Text::new(
    "This node is stopped. Restart it first.",
    "Dieser Knoten ist gestoppt. Starte ihn erst neu.",
);
pub const IS_PAUSED: Text = Text::new(
    "This node is paused. Resume it first.",
    "Dieser Knoten ist angehalten. Lass ihn erst weiterlaufen.",
);
pub(crate) const IS_ONLY_PAUSED: Text = Text::new(
    "This node is paused, not stopped. Resume it instead.",
    "Dieser Knoten ist angehalten, nicht gestoppt. Lass ihn stattdessen weiterlaufen.",
);
pub(crate) const RUNS_ALREADY: Text =
    Text::new("This node is already running.", "Dieser Knoten läuft schon.");
pub(crate) const ONLY_VOTERS_CAMPAIGN: Text = Text::new(
    "Only a node with a vote can start an election.",
    "Nur ein Knoten mit Stimme kann eine Wahl starten.",
);
pub(crate) const LEASES_FORBID_ELECTION: Text = Text::new(
    "With lease reads, a follower has promised its leader to start no election yet.",
    "Mit Lease hat ein Follower seinem Leader versprochen, noch keine Wahl zu starten.",
);
pub(crate) const LEADS_ALREADY: Text = Text::new(
    "This node is already the leader.",
    "Dieser Knoten ist schon Leader.",
);
pub(crate) const LEADER_MUST_BE_VOTER: Text = Text::new(
    "Only a voter can become leader.",
    "Nur ein Stimmberechtigter kann Leader werden.",
);
pub(crate) const SNAPSHOT_HAS_ALL: Text = Text::new(
    "This node has nothing new to save in a snapshot.",
    "Dieser Knoten hat nichts Neues für einen Snapshot.",
);
pub(crate) const NOTHING_TO_COMPACT: Text = Text::new(
    "There is nothing to compact until the next snapshot.",
    "Bis zum nächsten Snapshot gibt es nichts zu kürzen.",
);
pub(crate) const KNOWS_NO_LEADER: Text = Text::new(
    "This node does not follow a leader.",
    "Dieser Knoten folgt keinem Leader.",
);
pub(crate) const NO_LINK_CUT: Text = Text::new("No link is cut.", "Keine Verbindung ist getrennt.");
pub(crate) const NOTHING_TO_REPAIR: Text = Text::new(
    "No member is down, and no link is cut.",
    "Kein Mitglied ist ausgefallen, und keine Verbindung ist getrennt.",
);
pub(crate) const SELECT_A_MESSAGE: Text = Text::new(
    "Select a message in flight first.",
    "Wähle erst eine Nachricht, die unterwegs ist.",
);

/// The commit index of a running node whose log contains later committed entries.
pub fn commit_behind(commit: u64) -> String {
    say!(
        "{commit}, but more is committed",
        "{commit}, aber mehr ist committet"
    )
}
