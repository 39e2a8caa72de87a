//! Texts of the editor for logs.

use crate::i18n::{Text, language};
use raft_sim::given::{FIGURE_7, FIGURE_8_C, FIGURE_8_E, Reading, TableError};
use raft_sim::say;

pub(super) const FORMAT: Text = Text::new(
    "A line for each node, a term for each entry, “-” for an empty log. A line may end in “stopped” or “term 5”.",
    "Eine Zeile je Knoten, ein Term je Eintrag, „-“ für ein leeres Log. Am Zeilenende darf „gestoppt“ oder „Term 5“ stehen.",
);
pub(super) const EXAMPLES_NAME: Text =
    Text::new("Examples from the Raft paper", "Beispiele aus dem Raft-Paper");
pub(super) const EXAMPLES: [(Text, &str); 3] = [
    (Text::new("Figure 7", "Abb. 7"), FIGURE_7),
    (Text::same("8 (c)"), FIGURE_8_C),
    (Text::same("8 (e)"), FIGURE_8_E),
];
pub(super) const WHO_CAN_WIN: Text = Text::new("Who can win?", "Wer kann gewinnen?");
pub(super) const WHICH_ARE_SAFE: Text = Text::new("Which entries are safe?", "Welche Einträge sind sicher?");
pub(super) const RUN_FROM_HERE: Text = Text::new("Run from here", "Ab hier abspielen");
const BREAKS_NO_RULE: Text = Text::new("No rule of logs is broken.", "Keine Log-Regel ist verletzt.");

pub(super) fn good_text(reading: Option<&Reading>) -> String {
    let read = reading.map(|reading| reading.sentence(language()) + " ");
    read.unwrap_or_default() + BREAKS_NO_RULE.now()
}

pub(super) fn bad_cluster(error: &TableError) -> String {
    let cause = error.cause(language());
    say!(
        "The logs of that cluster cannot be edited: {cause}. Choose an example, or type your own.",
        "Die Logs dieses Clusters lassen sich nicht bearbeiten: {cause}. Wähle ein Beispiel, oder tippe eigene ein."
    )
}
