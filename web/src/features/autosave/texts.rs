//! Texts for stored runs.

use crate::i18n::Text;
use raft_sim::say;

pub const RECENT_HELP: Text = Text::new(
    "The last runs that you started or opened, with their branches. Those in which you have written something stay until you delete them. They are stored only in this browser.",
    "Die letzten Läufe, die du begonnen oder geöffnet hast, mit ihren Zweigen. Läufe, in die du etwas geschrieben hast, bleiben, bis du sie löschst. Sie sind nur in diesem Browser gespeichert.",
);
pub const RECENT_NONE: Text = Text::new("None yet.", "Noch keine.");
pub const RECENT_OPEN: Text = Text::new("Open", "Öffnen");
pub const RECENT_FORGET: Text = Text::new("Delete", "Löschen");
pub const RECENT_FORGET_WORDS: Text =
    Text::new("Delete your text for good?", "Deinen Text endgültig löschen?");
pub const RECENT_FORGET_ALL: Text =
    Text::new("Delete all without your text", "Alle ohne deinen Text löschen");

/// Button label for screen readers.
pub fn recent_button(verb: &str, run: &str) -> String {
    format!("{verb}: {run}")
}

pub fn in_other_branch(heading: &str) -> String {
    say!(
        "Another run, with “{heading}” among its branches",
        "Ein anderer Lauf, mit „{heading}“ unter seinen Zweigen"
    )
}

pub fn version(number: usize, count: usize) -> String {
    say!(
        "Version {number} of {count}, with changes of its own",
        "Fassung {number} von {count}, mit eigenen Änderungen"
    )
}

pub fn recent_run(seed: u64, nodes: u32, actions: usize) -> String {
    let done = match actions {
        1 => say!("1 action", "1 Aktion"),
        _ => say!("{actions} actions", "{actions} Aktionen"),
    };
    let s = if nodes == 1 { "" } else { "s" };
    say!(
        "seed {seed:x} \u{b7} {nodes} node{s} \u{b7} {done}",
        "Seed {seed:x} \u{b7} {nodes} Knoten \u{b7} {done}"
    )
}
