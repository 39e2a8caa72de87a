//! Texts about real clusters that the stage shows.

use crate::i18n::Text;
use raft_sim::say;

pub const CRASH_TEXT: Text = Text::new(
    "This page hit a bug and stopped. A real cluster keeps running: reload the page to see it again. The report shows what went wrong.",
    "Diese Seite ist auf einen Fehler im Programm gestoßen und läuft nicht mehr. Ein echter Cluster läuft weiter: Lade die Seite neu, um ihn wieder zu sehen. Der Bericht zeigt, was schiefging.",
);

pub fn silent(seconds: u64) -> String {
    say!("silent for {seconds} s", "stumm seit {seconds} s")
}

pub const NO_TAPE: Text = Text::new("not recorded", "ohne Aufzeichnung");

/// For screen readers.
pub const DOES_NOT_ANSWER: Text = Text::new("does not answer", "antwortet nicht");
