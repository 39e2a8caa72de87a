//! Texts of the actions on the stage.

use crate::i18n::Text;
use raft_sim::{Letter, say};

// ---- cards ------------------------------------------------------------------------------------------------

pub const SEND_COMMAND: Text = Text::new("Send it a command", "Befehl senden");
pub const DETAILS: Text = Text::same("Details");
pub const MESSAGE_ACTIONS: Text = Text::new("Actions for this message", "Aktionen für diese Nachricht");

pub fn node_actions(node: Letter) -> String {
    say!("Actions for node {node}", "Aktionen für Knoten {node}")
}

pub fn with_menu_key(label: &str) -> String {
    say!("{label} (Shift+Enter)", "{label} (Umschalt+Eingabe)")
}

pub const CUT_LINK_TO: Text = Text::new("Cut the link to", "Verbindung trennen zu");

pub fn cut_link_to(node: Letter) -> String {
    say!("Cut the link to {node}", "Verbindung zu {node} trennen")
}

// ---- hints on links ---------------------------------------------------------------------------------------

pub fn click_link(a: Letter, b: Letter, is_cut: bool) -> String {
    if is_cut {
        say!(
            "Click to heal {a}\u{a0}\u{2013}\u{a0}{b}",
            "Klick verbindet {a}\u{a0}\u{2013}\u{a0}{b}"
        )
    } else {
        say!(
            "Click to cut {a}\u{a0}\u{2013}\u{a0}{b}",
            "Klick trennt {a}\u{a0}\u{2013}\u{a0}{b}"
        )
    }
}

// ---- choice of sides --------------------------------------------------------------------------------------

pub const SELECT_ONE_SIDE: Text =
    Text::new("Select the nodes of one side", "Wähle die Knoten der einen Seite");
pub const SPLIT: Text = Text::new("Split", "Trennen");
pub const CANCEL: Text = Text::new("Cancel", "Abbrechen");
pub const EMPTY_SIDE_ERROR: Text = Text::new(
    "Each side needs at least one node.",
    "Jede Seite braucht mindestens einen Knoten.",
);
pub const NO_LEADER: Text = Text::new("There is no leader.", "Es gibt keinen Leader.");

pub fn leader_is(leader: Letter) -> String {
    say!("{leader} is the leader.", "{leader} ist der Leader.")
}

pub fn on_this_side(node: Letter) -> String {
    say!("{node} on this side", "{node} auf dieser Seite")
}

pub fn votes(count: usize, of: usize, majority: bool) -> String {
    if majority {
        say!("{count} of {of}: a majority", "{count} von {of}: eine Mehrheit")
    } else {
        say!("{count} of {of}", "{count} von {of}")
    }
}
