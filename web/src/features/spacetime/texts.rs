//! Texts about the space-time diagram.

use crate::i18n::{Text, language};
use raft_sim::say;

/// Label for screen readers.
pub const SPACETIME_LABEL: Text = Text::new(
    "Space-time diagram with one column per node; time runs down. Arrow keys move between events, Enter selects one.",
    "Raum-Zeit-Diagramm mit einer Spalte je Knoten; die Zeit läuft nach unten. Pfeiltasten führen von Ereignis zu Ereignis, Enter wählt eines.",
);
pub const CLIENT_LANE: Text = Text::new("client", "Client");
pub const ZOOM_IN: Text = Text::new("Zoom in", "Vergrößern");
pub const ZOOM_OUT: Text = Text::new("Zoom out", "Verkleinern");
pub const FOLLOW: Text = Text::new("Now", "Jetzt");
pub const FOLLOW_HELP: Text = Text::new("Follow the current time", "Der aktuellen Zeit folgen");
pub const WIDEN: Text = Text::new("Enlarge", "Größer");
pub const NARROW: Text = Text::new("Shrink", "Kleiner");
pub const HEARTBEATS_HIDDEN: Text = Text::new(
    "Heartbeats are hidden. Zoom in to see them.",
    "Heartbeats sind ausgeblendet. Vergrößere, um sie zu sehen.",
);
pub const PICK_HELP: Text = Text::new(
    "Select an event to see what caused it.",
    "Wähle ein Ereignis, um zu sehen, was es ausgelöst hat.",
);
pub const EFFECTS: Text = Text::new("Effects", "Folgen");

/// A time label of the diagram, as precise as the scale requires.
pub fn tick(micros: u64, step: u64) -> String {
    let (millis, point) = (micros / 1_000, language().point());
    if step >= 1_000_000 {
        format!("{} s", millis / 1_000)
    } else if step >= 100_000 {
        format!("{}{point}{} s", millis / 1_000, millis % 1_000 / 100)
    } else {
        format!("{}{point}{:03}", millis / 1_000, millis % 1_000)
    }
}

pub fn highlighted_count(count: usize, effects: bool) -> String {
    match (count, effects) {
        (1, true) => say!("1 effect", "1 Folge"),
        (_, true) => say!("{count} effects", "{count} Folgen"),
        (1, false) => say!("1 cause", "1 Ursache"),
        (_, false) => say!("{count} causes", "{count} Ursachen"),
    }
}
