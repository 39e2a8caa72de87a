//! Texts for the logs, the story, the inspector, the timeline and the settings.

use crate::i18n::Text;
use raft_sim::{Letter, say};

// ---- logs ----

pub const COMMITTED_ELSEWHERE: Text = Text::new(
    "committed, node does not know yet",
    "committet, Knoten weiß es noch nicht",
);

pub fn entry(index: u64, term: u64, text: &str, state: &str) -> String {
    say!(
        "Entry {index} of term {term}: {text}, {state}",
        "Eintrag {index} aus Term {term}: {text}, {state}"
    )
}

// ---- story ----

pub const WHY_BUTTON: Text = Text::new("Why?", "Warum?");
pub const EARLIER: Text = Text::new("Show earlier", "Früheres zeigen");

pub const GO_THERE: Text = Text::new("Go to this moment", "Zu diesem Zeitpunkt gehen");

pub const IS_TRUE: Text = Text::new("is true", "ist wahr");
pub const IS_FALSE: Text = Text::new("is false", "ist falsch");
pub const IS_OFF: Text = Text::new("off", "aus");

// ---- inspector ----

pub const INSPECTOR: Text = Text::new("Inspector", "Inspektor");
pub const INSPECTOR_EMPTY: Text = Text::new(
    "Select a node, a link, a message or the client to see its details here.",
    "Wähle einen Knoten, eine Verbindung, eine Nachricht oder den Client, um hier Details zu sehen.",
);
pub const TERM: Text = Text::same("Term");
pub const VOTE: Text = Text::new("Voted for", "Stimmte für");
pub const LEADER: Text = Text::same("Leader");
pub const LAST_ENTRY: Text = Text::new("Last entry", "Letzter Eintrag");
pub const ON_DISK: Text = Text::new("On disk up to", "Auf der Platte bis");
pub const COMMIT_INDEX: Text = Text::new("Commit index", "Commit-Index");
pub const VALUES: Text = Text::new("Values", "Werte");
pub const NO_LEADER: Text = Text::new("none", "keiner");
pub const NO_VOTE: Text = Text::new("none", "keinen");
pub const CUT: Text = Text::new("Cut the link", "Verbindung trennen");
pub const HEAL: Text = Text::new("Heal", "Wieder verbinden");

pub fn one_way(from: Letter, to: Letter, cut: bool) -> String {
    if cut {
        say!("Heal {from} \u{2192} {to}", "{from} \u{2192} {to} verbinden")
    } else {
        say!("Cut {from} \u{2192} {to}", "{from} \u{2192} {to} trennen")
    }
}

pub fn node_title(name: &str) -> String {
    say!("Node {name}", "Knoten {name}")
}

pub fn link_title(a: Letter, b: Letter) -> String {
    say!("Link {a}\u{2013}{b}", "Verbindung {a}\u{2013}{b}")
}

pub const CLIENT_TITLE: Text = Text::same("Client");
pub const MESSAGE_TITLE: Text = Text::new("Message", "Nachricht");

pub fn role_of_term(role: &str, term: u64) -> String {
    say!("{role}, term {term}", "{role}, Term {term}")
}

pub fn paused(role: &str) -> String {
    format!("{role}, {}", crate::i18n::PAUSED)
}

pub fn timer(left: &str) -> String {
    format!("in {left}")
}

pub fn entry_of_term(index: u64, term: u64) -> String {
    if index == 0 {
        Text::new("none", "keiner").into()
    } else {
        say!("{index} (term {term})", "{index} (Term {term})")
    }
}

// ---- timeline ----

pub const TIMELINE: Text = Text::new("Time", "Zeit");
pub const PAUSE: Text = Text::new("Pause", "Anhalten");
pub const SPEED: Text = Text::new("Speed", "Tempo");

/// Returns the current time on the timeline as a text for screen readers.
pub fn time_of(at: &str, end: &str) -> String {
    say!("{at} of {end}", "{at} von {end}")
}

pub fn reign(leader: Letter, term: u64) -> String {
    say!(
        "{leader} is leader of term {term}",
        "{leader} ist Leader in Term {term}"
    )
}

pub fn broken(invariant: &str) -> String {
    say!("{invariant} is broken", "{invariant} ist verletzt")
}

// ---- settings ----

pub const CLUSTER: Text = Text::same("Cluster");
pub const PAGE: Text = Text::new("Page", "Seite");
pub const NODES: Text = Text::new("Nodes", "Knoten");
pub const FEWER: Text = Text::new(
    "Start another run with one node fewer",
    "Anderen Lauf mit einem Knoten weniger beginnen",
);
pub const MORE: Text = Text::new(
    "Start another run with one node more",
    "Anderen Lauf mit einem Knoten mehr beginnen",
);
pub const SEED: Text = Text::same("Seed");
pub const PRE_VOTE: Text = Text::new("Pre-vote", "Vorabstimmung");
pub const PRE_VOTE_HELP: Text = Text::new(
    "Before an election, a node asks the others whether they would vote for it (dissertation \u{a7}9.6).",
    "Vor einer Wahl fragt ein Knoten die anderen, ob sie für ihn stimmen würden (Dissertation \u{a7}9.6).",
);
pub const CHECK_QUORUM: Text = Text::new("Check-quorum", "Check-Quorum");
pub const CHECK_QUORUM_HELP: Text = Text::new(
    "A leader that does not hear from a majority steps down (dissertation \u{a7}6.2).",
    "Ein Leader, der nicht von einer Mehrheit hört, tritt zurück (Dissertation \u{a7}6.2).",
);
pub const ALL_STOPPED: Text = Text::new("Start with all nodes stopped", "Mit gestoppten Knoten beginnen");
pub const LATENCY: Text = Text::new("Latency", "Latenz");
pub const LOSS: Text = Text::new("Messages lost", "Verlorene Nachrichten");
pub const FLUSH: Text = Text::new("Disk write", "Schreiben auf die Platte");
pub const THEME: Text = Text::new("Theme", "Farben");
pub const THEME_SYSTEM: Text = Text::new("System", "System");
pub const THEME_LIGHT: Text = Text::new("Light", "Hell");
pub const THEME_DARK: Text = Text::new("Dark", "Dunkel");
pub const INVALID_SEED: Text = Text::new(
    "Enter up to 16 hexadecimal digits.",
    "Gib bis zu 16 hexadezimale Ziffern ein.",
);

// ---- partition ----

pub const PARTITION_TITLE: Text = Text::new("Partition", "Trennung");
pub const PARTITION_HELP: Text = Text::new(
    "Select the nodes of one side.",
    "Wähle die Knoten der einen Seite.",
);
pub const PARTITION_APPLY: Text = Text::new("Split the network", "Netz trennen");

/// Returns the label, for screen readers, of the button that assigns a node to one side of a partition.
pub fn side_label(name: Letter) -> String {
    say!("{name} on this side", "{name} auf dieser Seite")
}

/// The label of a button that asks "Why?", for screen readers.
pub fn why_label(name: &str, state: &str) -> String {
    say!("{name}: {state}. Why?", "{name}: {state}. Warum?")
}

pub fn stop_it_in_lab(node: Letter) -> String {
    say!(
        "In the lab, you can stop and restart {node}.",
        "Im Labor kannst du {node} stoppen und neu starten."
    )
}
