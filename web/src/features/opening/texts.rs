//! Texts of the opening.

use crate::i18n::Text;
use raft_sim::say;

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
        "Weiter geht es mit der Reparatur.",
    ),
];
pub const TO_CARDS: [Text; 2] = [
    Text::new("Break a rule", "Regel brechen"),
    Text::new(
        "See what Raft loses without it.",
        "Sieh, was Raft ohne sie verliert.",
    ),
];
pub const TO_LAB: [Text; 2] = [
    Text::new("Open the lab", "Ins Labor"),
    Text::new(
        "Cut a link, or do anything else.",
        "Trenne eine Verbindung, und mehr.",
    ),
];
pub const TO_OPENING: Text = Text::new("Show the opening", "Zeigt die Einführung");
pub const BACK: Text = Text::new("Back", "Zurück");
pub const NEXT: Text = Text::new("Next", "Weiter");
pub const STAGES: Text = Text::new("Stages of the opening", "Abschnitte der Einführung");

/// Tells a screen reader of an invitation.
pub fn can_press(button: &str) -> String {
    say!(
        "You can now press “{button}”.",
        "Du kannst jetzt „{button}“ drücken."
    )
}
