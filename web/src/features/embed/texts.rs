//! Texts of an embedded page.

use crate::i18n::Text;
use raft_sim::say;

pub const OPEN: Text = Text::new("Open in Raftarium", "In Raftarium öffnen");
pub const OPEN_HELP: Text = Text::new(
    "Open this run at this moment in a new tab, with all controls.",
    "Öffnet diesen Lauf an dieser Stelle in einem neuen Tab, mit allen Bedienelementen.",
);
pub const ONLY_SHOWS: Text = Text::new(
    "To stop nodes or cut links, choose \u{201c}Open in Raftarium\u{201d}.",
    "Um Knoten zu stoppen oder Verbindungen zu trennen, wähle \u{201e}In Raftarium öffnen\u{201c}.",
);

/// Description of a node for screen readers.
pub fn node(name: &str, role: &str, term: &str, state: &str) -> String {
    say!(
        "Node {name}: {role}, term {term}, {state}.",
        "Knoten {name}: {role}, Term {term}, {state}."
    )
}

// ---- errors sent to the host page -------------------------------------------------------------------------

pub const NOT_A_MESSAGE: Text = Text::new(
    "A message must be an object whose field \u{201c}raftarium\u{201d} names the command.",
    "Eine Nachricht muss ein Objekt sein, dessen Feld \u{201e}raftarium\u{201c} den Befehl nennt.",
);
pub const BAD_POSITION: Text = Text::new(
    "A seek needs a number in \u{201c}millis\u{201d} or a whole number in \u{201c}event\u{201d}, and it must not be negative.",
    "Ein seek braucht eine Zahl in \u{201e}millis\u{201c} oder eine ganze Zahl in \u{201e}event\u{201c}, und sie darf nicht negativ sein.",
);
pub const BAD_WRITING: Text = Text::new(
    "The field \u{201c}on\u{201d} must be true or false.",
    "Das Feld \u{201e}on\u{201c} muss true oder false sein.",
);
pub const NOT_READY: Text = Text::new(
    "The run is still loading. Wait for the message \u{201c}ready\u{201d}.",
    "Der Lauf wird noch geladen. Warte auf die Nachricht \u{201e}ready\u{201c}.",
);

pub fn unknown_message(kind: &str) -> String {
    say!(
        "Unknown message \u{201c}{kind}\u{201d}. Use play, pause, seek, speed, writing or state.",
        "Unbekannte Nachricht \u{201e}{kind}\u{201c}. Möglich sind play, pause, seek, speed, writing und state."
    )
}

pub fn bad_speed(speed: &str) -> String {
    say!(
        "The speed must be from 1/1000 to 10, not \u{201c}{speed}\u{201d}.",
        "Das Tempo muss zwischen 1/1000 und 10 liegen; \u{201e}{speed}\u{201c} ist nicht möglich."
    )
}

pub fn no_such_event(event: u64) -> String {
    say!(
        "This run ends before event {event}.",
        "Dieser Lauf endet vor Ereignis {event}."
    )
}
