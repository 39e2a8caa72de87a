//! The texts that several layers share, with those of `raft_narration::i18n`. Each feature has its own `texts`.

mod instrument;
pub mod live;
mod members;
mod panels;
mod stage;

pub use crate::i18n::instrument::*;
pub use crate::i18n::members::*;
pub use crate::i18n::panels::*;
pub use crate::i18n::stage::*;
pub use raft_narration::i18n::*;
use raft_sim::say;

pub const NAME: &str = "Raftarium";

pub const TITLE: Text = Text::new(
    "Raftarium: a Raft cluster in your browser",
    "Raftarium: ein Raft-Cluster im Browser",
);

pub const YES: Text = Text::new("yes", "ja");
pub const NO: Text = Text::new("no", "nein");

pub fn text_is_full(most: usize) -> String {
    say!(
        "A text has at most {most} characters.",
        "Ein Text hat höchstens {most} Zeichen."
    )
}

pub const LANGUAGE: Text = Text::new("Language", "Sprache");
/// Each language with its code, and its name in that language.
pub const LANGUAGES: [(Language, &str, Text); 2] = [
    (Language::English, "en", Text::same("English")),
    (Language::German, "de", Text::same("Deutsch")),
];

pub const DIGITS_HELP: Text = Text::new(
    "Select a node: 1 is A, 2 is B.",
    "Wählt einen Knoten: 1 ist A, 2 ist B.",
);
pub const ROVING_HELP: Text = Text::new(
    "Tab moves to the links, then to the messages, the client and the nodes. Arrow keys move from one to the next. Enter stops or starts a node, cuts or heals a link, and selects a message or the client.",
    "Tab führt zu den Verbindungen, dann zu den Nachrichten, zum Client und zu den Knoten. Pfeiltasten führen vom einen zum nächsten. Enter stoppt oder startet einen Knoten, trennt eine Verbindung oder stellt sie wieder her und wählt eine Nachricht oder den Client.",
);
pub const SINGLE_KEYS_SWITCH: Text = Text::new("Single-key shortcuts", "Tastenkürzel aus einem Zeichen");

// ---- notices ----

pub const CLOSE: Text = Text::new("Close", "Schließen");

// ---- crashes ----

pub const CRASH_TITLE: Text = Text::new("Raftarium has crashed", "Raftarium ist abgestürzt");
pub const CRASH_TEXT: Text = Text::new(
    "This page hit a bug and stopped. Your run is not lost: open it again, or save it as a file. The report shows what went wrong.",
    "Diese Seite ist auf einen Fehler im Programm gestoßen und läuft nicht mehr. Dein Lauf ist nicht verloren: Öffne ihn wieder oder sichere ihn als Datei. Der Bericht zeigt, was schiefging.",
);
