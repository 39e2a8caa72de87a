//! Texts of Break Raft. The texts of the cards are in `web/cards.txt`.

use crate::i18n::Text;
use raft_sim::say;

pub const CARDS_HELP: Text = Text::new(
    "Switch off one rule, bet on what happens, and watch. Then see the same moment with the rule on. In each topic, easy cards come first.",
    "Schalte eine Regel ab, wette auf die Folgen und sieh zu. Dann siehst du denselben Moment mit der Regel. In jedem Thema stehen die leichten Karten vorn.",
);
pub const LOADING: Text = Text::new("Loading the cards …", "Die Karten werden geladen …");
pub const NOT_LOADED: Text = Text::new(
    "The cards could not be loaded. Check your connection and try again.",
    "Die Karten konnten nicht geladen werden. Prüfe deine Verbindung und versuche es noch einmal.",
);
pub const TRY_AGAIN: Text = Text::new("Try again", "Noch einmal versuchen");

pub fn broken(invariant: &str) -> String {
    say!(
        "Invariant broken: {invariant}",
        "Invariante verletzt: {invariant}"
    )
}
