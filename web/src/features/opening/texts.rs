//! Texts of the opening.

use crate::i18n::Text;
use raft_lab::modes::faults::Undo;
use raft_lab::modes::opening::invitations::Invitation;
use raft_lab::modes::opening::script::Step;
use raft_lab::say;
use raft_sim::{Action, letter};

pub const HEADLINE: Text = Text::new(
    "Five computers agree on one log, even when some of them fail.",
    "Fünf Computer einigen sich auf ein Log, auch wenn einige ausfallen.",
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
pub const TAKE_TOUR: Text = Text::new("Take the tour", "Zur Tour");
pub const SHOW_ALL: Text = Text::new("Show all controls", "Alles zeigen");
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
        (_, Some(Action::Submit { command, .. })) => say!("Send {command}", "{command} senden"),
        (Invitation::StopLeader, _) => say!("Stop", "Stoppen"),
        (Invitation::CutLink, _) => say!("Cut", "Trennen"),
        (Invitation::SplitNetwork, _) => say!("Split", "Netz trennen"),
        (Invitation::StopThree, _) => say!("Stop three", "Drei stoppen"),
        (Invitation::SendCommand, _) => say!("Send", "Senden"),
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
