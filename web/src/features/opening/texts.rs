//! Texts of the opening.

use crate::i18n::Text;
use raft_lab::modes::faults::Undo;
use raft_lab::modes::opening::invitations::Invitation;
use raft_lab::modes::opening::script::Step;
use raft_lab::say;
use raft_sim::{Action, letter};

pub const HEADLINE: Text = Text::new(
    "Five computers agree on one\u{a0}log, even when some of them fail.",
    "Fünf Computer einigen sich auf ein\u{a0}Log, auch wenn einige ausfallen.",
);
pub const THIS_IS_RAFT: Text = Text::new(
    "This is Raft, running for real in your browser.",
    "Das ist Raft, und es läuft wirklich in deinem Browser.",
);
pub const CLICK: Text = Text::new(
    "Click a node to stop it. Click a link to cut it.",
    "Ein Klick stoppt einen Knoten oder trennt eine Verbindung.",
);
pub const TAP: Text = Text::new(
    "Tap a node to stop it, or a link to cut it.",
    "Tippe auf einen Knoten oder eine Verbindung.",
);
pub const TO_TOUR: [Text; 2] = [
    Text::new("Why is it safe?", "Warum ist das sicher?"),
    Text::new(
        "The tour goes on: repairing a log.",
        "Die Tour zeigt die Reparatur eines Logs.",
    ),
];
pub const TO_CARDS: [Text; 2] = [
    Text::new("Break a rule", "Eine Regel brechen"),
    Text::new(
        "See what Raft loses without it.",
        "Sieh, was Raft ohne sie verliert.",
    ),
];
pub const TO_LAB: [Text; 2] = [
    Text::new("Open the lab", "Ins Labor"),
    Text::new(
        "Do anything to this cluster.",
        "Mach mit diesem Cluster, was du willst.",
    ),
];
pub const TO_OPENING: Text = Text::new("Show the opening", "Zeigt die Einführung");
pub const BACK: Text = Text::new("Back", "Zurück");
pub const NEXT: Text = Text::new("Next", "Weiter");

pub fn progress(number: usize) -> String {
    let count = Step::NUMBERED;
    say!("Step {number} of {count}", "Schritt {number} von {count}")
}

/// Returns the label of an invitation's button. `action` is `None` while the button is disabled.
pub fn button(invitation: Invitation, action: Option<&Action>) -> String {
    match (invitation, action) {
        (Invitation::StopLeader, Some(Action::Stop { node })) => {
            let node = letter(*node);
            say!("Stop {node}", "{node} stoppen")
        }
        (_, Some(Action::CutBoth { a, b })) => raft_lab::story::caption::texts::cut(*a, *b),
        (Invitation::StopLeader, _) => say!("Stop", "Stoppen"),
        (Invitation::CutLink, _) => say!("Cut", "Trennen"),
        (Invitation::SplitNetwork, _) => say!("Split", "Netz trennen"),
    }
}

pub fn undo(undo: &Undo) -> String {
    match (undo.heals, &undo.restarts[..]) {
        (true, []) => say!("Heal all", "Alle verbinden"),
        (true, _) => say!("Repair all", "Alles beheben"),
        (false, [node]) => {
            let node = letter(*node);
            say!("Restart {node}", "{node} starten")
        }
        (false, _) => say!("Restart all", "Alle starten"),
    }
}
