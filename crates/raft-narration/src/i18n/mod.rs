//! The language, and the texts that the lab shares with the page. docs/translating.md lists the terms.

mod language;
mod simulator;

pub use crate::i18n::language::{Language, Text, language, set_language};
pub use crate::i18n::simulator::*;
use raft_sim::{Action, Letter, LossReason, say};

pub const KEY_SPACE: Text = Text::new("Space", "Leertaste");
pub const KEY_HOME: Text = Text::new("Home", "Pos1");
pub const KEY_END: Text = Text::new("End", "Ende");
pub const KEY_PAGE_UP: Text = Text::new("Page Up", "Bild auf");
pub const KEY_PAGE_DOWN: Text = Text::new("Page Down", "Bild ab");
pub(crate) const CAPTION_START: Text = Text::new(
    "All nodes are followers, and there is no leader yet.",
    "Alle Knoten sind Follower, einen Leader gibt es noch nicht.",
);
pub(crate) const CAPTION_START_WHY: Text = Text::new(
    "The first node whose election timer runs out starts an election.",
    "Der erste Knoten, dessen Wahl-Timer abläuft, startet eine Wahl.",
);

pub(crate) fn still_leader(leader: impl std::fmt::Display) -> String {
    say!("{leader} is still the leader.", "{leader} ist weiterhin Leader.")
}

pub(crate) const STILL_LEADER_WHY: Text = Text::new(
    "Its heartbeats keep resetting the election timers of the others.",
    "Seine Heartbeats setzen die Wahl-Timer der anderen immer wieder zurück.",
);
pub const FAILING_BEGINS: Text = Text::new(
    "The page now causes faults and heals them.",
    "Die Seite verursacht jetzt Ausfälle und behebt sie.",
);

pub(crate) const NO_MAJORITY_WHY: Text = Text::new(
    "Without a majority, no leader can be elected and nothing can be committed.",
    "Ohne Mehrheit kann kein Leader gewählt und nichts committet werden.",
);

/// Returns the number of voters as text, such as "5 nodes". If some nodes are not voters (`all` is false),
/// the text is "5 voters".
pub fn voters(count: u32, all: bool) -> String {
    match (all, count) {
        (true, 1) => say!("1 node", "1 Knoten"),
        (true, _) => say!("{count} nodes", "{count} Knoten"),
        (false, 1) => say!("1 voter", "1 Stimmberechtigten"),
        (false, _) => say!("{count} voters", "{count} Stimmberechtigten"),
    }
}

pub(crate) fn no_majority(running: u32, voters: u32, group: &str, needed: u32) -> String {
    let one = running == 1 || voters == 1;
    let run = Text::new(
        if one { "is running" } else { "are running" },
        if one { "läuft" } else { "laufen" },
    );
    say!(
        "No majority: {running} of {group} {run}; needed: {needed}.",
        "Keine Mehrheit: {running} von {group} {run}; nötig: {needed}."
    )
}

pub const PARTITION_NEEDS_TWO_SIDES: Text = Text::new(
    "A partition needs nodes on both sides.",
    "Eine Trennung braucht Knoten auf beiden Seiten.",
);
pub(crate) const NO_OP: Text = Text::new("start", "Start");
pub const APPLIED: Text = Text::new("applied", "angewendet");
pub const COMMITTED: Text = Text::new("committed", "committet");
pub(crate) const GIVEN: Text = Text::new(
    "on disk, not known to be committed",
    "auf der Platte, kein Commit bekannt",
);
pub(crate) const STORED: Text = Text::new("on disk, not committed", "auf der Platte, nicht committet");
pub(crate) const UNFLUSHED: Text = Text::new(
    "not on disk yet, not committed",
    "noch nicht auf der Platte, nicht committet",
);

pub fn committed_unknown_to_node(node: Letter, commit: u64) -> String {
    say!(
        "committed, but {node} does not know yet: its commit index is {commit}",
        "committet, aber {node} weiß es noch nicht: Der Commit-Index von {node} ist {commit}"
    )
}

pub(crate) fn committed_while_stopped(node: Letter) -> String {
    say!(
        "committed, but {node} is stopped: it learns this from the leader after a restart",
        "committet, aber {node} ist gestoppt: Nach einem Neustart erfährt {node} es vom Leader"
    )
}

pub const STOPPED: Text = Text::new("stopped", "gestoppt");
pub const PAUSED: Text = Text::new("paused", "angehalten");
pub const FOLLOWER: Text = Text::new("follower", "Follower");
pub(crate) const PRE_CANDIDATE: Text = Text::new("pre-candidate", "Vorkandidat");
pub const CANDIDATE: Text = Text::new("candidate", "Kandidat");
pub const LEADER_ROLE: Text = Text::new("leader", "Leader");

/// The role's name in the current language.
pub fn role(role: raft_sim::Role) -> &'static str {
    match role {
        raft_sim::Role::Follower => FOLLOWER.now(),
        raft_sim::Role::PreCandidate => PRE_CANDIDATE.now(),
        raft_sim::Role::Candidate => CANDIDATE.now(),
        raft_sim::Role::Leader => LEADER_ROLE.now(),
    }
}

pub fn action(action: &Action) -> String {
    raft_sim::story::acted(action, language()).title()
}

pub fn nodes(count: u32) -> String {
    if count == 1 {
        Text::new("1 node", "1 Knoten").into()
    } else {
        say!("{count} nodes", "{count} Knoten")
    }
}

pub const fn loss(why: LossReason) -> Text {
    match why {
        LossReason::Chance => Text::new(
            "the link loses some messages",
            "die Verbindung verliert manche Nachrichten",
        ),
        LossReason::Cut => Text::new("the link is cut", "die Verbindung ist getrennt"),
        LossReason::Stopped => Text::new("its receiver is stopped", "der Empfänger ist gestoppt"),
        LossReason::Dropped => Text::new("it was dropped", "die Nachricht wurde verworfen"),
        LossReason::Overflow => Text::new(
            "its receiver has too many messages waiting",
            "beim Empfänger warten zu viele Nachrichten",
        ),
        LossReason::NotRecorded => Text::new(
            "its receiver was not recorded, so it may have arrived",
            "der Empfänger wurde nicht aufgezeichnet, also kam die Nachricht vielleicht an",
        ),
        _ => Text::new(
            "it did not arrive in time",
            "die Nachricht kam nicht rechtzeitig an",
        ),
    }
}

pub const RECORDING_OPENED: Text = Text::new(
    "The recording is open and paused. You can find your previous run under Branches.",
    "Die Aufzeichnung ist offen und angehalten. Deinen vorigen Lauf findest du unter \u{201e}Zweige\u{201c}.",
);
pub const OPENED_OF_ANOTHER_CORE: Text = Text::new(
    "This run was recorded with another version of Raftarium, so it may play differently here.",
    "Dieser Lauf wurde mit einer anderen Version von Raftarium aufgezeichnet und kann hier anders verlaufen.",
);

pub fn opening(percent: u64) -> String {
    say!(
        "Opening the recording: {percent}%.",
        "Die Aufzeichnung wird geöffnet: {percent} %."
    )
}
