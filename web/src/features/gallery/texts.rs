//! Texts of the gallery. The texts of the cards are in `web/gallery/cards.txt`.

use crate::i18n::Text;
use raft_lab::say;

pub const GALLERY_HELP: Text = Text::new(
    "Switch off one rule, bet on what happens, and watch. Then see the same moment with the rule on. In each topic, easy cards come first.",
    "Schalte eine Regel ab, wette auf die Folgen und sieh zu. Dann siehst du denselben Moment mit der Regel. In jedem Thema stehen die leichten Karten vorn.",
);
pub const LOADING: Text = Text::new("Loading the cards …", "Die Karten werden geladen …");
pub const NOT_LOADED: Text = Text::new(
    "The cards could not be loaded. Check your connection and try again.",
    "Die Karten konnten nicht geladen werden. Prüfe deine Verbindung und versuche es noch einmal.",
);
pub const TRY_AGAIN: Text = Text::new("Try again", "Noch einmal versuchen");
pub const THE_RULE: Text = Text::new("The rule", "Die Regel");
pub const THE_EXTENSION: Text = Text::new("The extension", "Die Erweiterung");
pub const RULE_PURPOSE: Text = Text::new("Why it exists", "Wozu es sie gibt");
pub const INVARIANTS_AT_RISK: Text = Text::new(
    "Invariants that can be broken without it",
    "Invarianten, die ohne sie verletzt werden können",
);
pub const NO_INVARIANT: Text = Text::new("none", "keine");
pub const WATCH_RUN: Text = Text::new("Watch from the start", "Von vorn ansehen");
pub const ALL_CARDS: Text = Text::new("All cards", "Alle Karten");
pub const COMPARE_WITH_RAFT: Text = Text::new("Compare with correct Raft", "Mit korrektem Raft vergleichen");

pub fn broken(invariant: &str) -> String {
    say!(
        "Invariant broken: {invariant}",
        "Invariante verletzt: {invariant}"
    )
}
