//! Texts of the challenges.

use crate::features::challenges::content::Difficulty;
use crate::i18n::Text;
use raft_sim::say;

pub const TITLE: Text = Text::new("Challenges", "Aufgaben");
pub const DESCRIPTION: Text = Text::new(
    "Break the cluster, or repair it, in as few moves as you can.",
    "Mach den Cluster kaputt oder repariere ihn, mit so wenigen Zügen wie möglich.",
);
pub const START: Text = Text::new("Start", "Starten");
pub const TASK: Text = Text::new("Task", "Aufgabe");
pub const RUN: Text = Text::new("Run", "Weiter");
pub const UNDO: Text = Text::new("Undo", "Zurück");
pub const NEXT_CHALLENGE: Text = Text::new("Next challenge", "Nächste Aufgabe");
pub const COPY_SOLUTION: Text = Text::new("Copy solution", "Lösung kopieren");
pub const TIME_PAUSED: Text = Text::new(
    "Time is paused. Make your moves, then press Run.",
    "Die Zeit steht. Mach deine Züge und drücke dann Weiter.",
);
pub const TIME_RUNNING: Text = Text::new(
    "Time is running to the next event that matters.",
    "Die Zeit läuft bis zum nächsten wichtigen Ereignis.",
);
pub const SHOWN: Text = Text::new(
    "That was the solution. Now try it yourself.",
    "Das war die Lösung. Versuche es jetzt selbst.",
);
pub const CUT_COST_NOTE: Text = Text::new(
    "each link that you cut is one move, healing is free",
    "jede getrennte Verbindung ist ein Zug, Verbinden kostet nichts",
);
pub const SETTINGS_NOTE: Text = Text::new("in Settings", "in den Einstellungen");
pub const HINTS_NOTE: Text = Text::new(
    "The hints assume a fresh start. If you played differently, press Try again.",
    "Die Tipps gelten vom Start an. Hast du anders gespielt, drücke Noch einmal.",
);

/// Names a move, with its cost unless that is one.
pub fn with_cost(name: String, cost: u32) -> String {
    match cost {
        0 => say!("{name} (free)", "{name} (kostet nichts)"),
        1 => name,
        _ => say!("{name} ({cost} moves)", "{name} ({cost} Züge)"),
    }
}

pub fn rules(allowed: &str) -> String {
    say!(
        "Allowed: {allowed}. Right-click or hold a node for its menu. Time waits until you press Run or Space.",
        "Erlaubt: {allowed}. Rechtsklick oder langes Drücken öffnet das Menü eines Knotens. Die Zeit wartet auf Weiter oder die Leertaste."
    )
}

pub fn moves(moves: u32, par: u32) -> String {
    say!("Moves: {moves} · best: {par}", "Züge: {moves} · Bestwert: {par}")
}

pub const fn difficulty(difficulty: Difficulty) -> Text {
    match difficulty {
        Difficulty::Easy => Text::new("Easy", "Leicht"),
        Difficulty::Medium => Text::new("Medium", "Mittel"),
        Difficulty::Hard => Text::new("Hard", "Schwer"),
    }
}

pub fn best(par: u32) -> String {
    if par == 1 {
        say!("1 move solves it", "1 Zug genügt")
    } else {
        say!("{par} moves solve it", "{par} Züge genügen")
    }
}

pub fn solved(moves: u32, par: u32) -> String {
    let count = if moves == 1 {
        say!("1 move", "1 Zug")
    } else {
        say!("{moves} moves", "{moves} Zügen")
    };
    if moves > par {
        say!(
            "Solved in {count}, best: {par}",
            "Gelöst in {count}, Bestwert: {par}"
        )
    } else {
        say!("Solved in {count}: best result", "Gelöst in {count}: Bestwert")
    }
}
