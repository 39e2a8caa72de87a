//! Texts for the legend.

use crate::i18n::Text;

pub const LEGEND_TITLE: Text = Text::new("Legend", "Legende");

/// The name and the meaning of each sign.
pub const SIGNS: [(Text, Text); 14] = [
    (
        Text::new("Color and number: the term.", "Farbe und Zahl: der Term."),
        Text::new(
            "Narrow tiles are routine entries. Stripes are folded ones.",
            "Schmal: Routine-Einträge. Streifen: gefaltete Einträge.",
        ),
    ),
    (
        Text::new("Dashed: not committed.", "Gestrichelt: nicht committet."),
        Text::new(
            "No node knows yet if it will last.",
            "Noch weiß kein Knoten, ob er bleibt.",
        ),
    ),
    (
        Text::new("Closed: committed.", "Geschlossen: committet."),
        Text::new(
            "Pale until its node knows, and applies it to its “state”.",
            "Blass, bis sein Knoten es weiß und den „Zustand“ ändert.",
        ),
    ),
    (
        Text::new(
            "Red is lost, cut or broken.",
            "Rot ist verloren, getrennt oder verletzt.",
        ),
        Text::new("An overwritten entry is struck.", "Hier: ein ersetzter Eintrag."),
    ),
    (
        Text::new(
            "A snapshot replaces the start of a row.",
            "Ein Snapshot ersetzt den Anfang einer Zeile.",
        ),
        Text::new("It travels as this block.", "Er reist als dieser Block."),
    ),
    (
        Text::new(
            "An entry hovers until it is on disk.",
            "Ein Eintrag schwebt, bis er auf der Platte ist.",
        ),
        Text::new("A crash takes what hovers.", "Ein Absturz löscht, was schwebt."),
    ),
    (
        Text::new("The ring is the election timer.", "Der Ring ist der Wahl-Timer."),
        Text::new("A heartbeat fills it again.", "Ein Heartbeat füllt ihn wieder."),
    ),
    (
        Text::new("Dots count towards a majority.", "Punkte zählen die Mehrheit."),
        Text::new(
            "Votes at a candidate, copies at a leader.",
            "Stimmen beim Kandidaten, Kopien beim Leader.",
        ),
    ),
    (
        Text::new(
            "Leader; stopped; slow disk.",
            "Leader; gestoppt; langsame Platte.",
        ),
        Text::new(
            "A click stops a node. Another starts it.",
            "Ein Klick stoppt oder startet.",
        ),
    ),
    (
        Text::new("Heartbeat, entry, yes.", "Heartbeat, Eintrag, Ja."),
        Text::new(
            "A cross instead of the tick is a no.",
            "Ein Kreuz statt des Hakens ist ein Nein.",
        ),
    ),
    (
        Text::new("A cut link.", "Eine getrennte Verbindung."),
        Text::new(
            "A click cuts a link. Another heals it.",
            "Ein Klick trennt sie, der nächste verbindet sie.",
        ),
    ),
    (
        Text::new(
            "Framed entries are being compared.",
            "Gerahmte Einträge werden verglichen.",
        ),
        Text::new("The result is written below.", "Das Ergebnis steht darunter."),
    ),
    (
        Text::new("This log has fallen behind.", "Dieses Log liegt zurück."),
        Text::new(
            "The others committed without it.",
            "Die Mehrheit ist schon weiter.",
        ),
    ),
    (
        Text::new("Confirmed writes.", "Bestätigte Schreibzugriffe."),
        Text::new(
            "A red line on the timeline is an outage.",
            "Rot auf der Zeitleiste: ein Ausfall.",
        ),
    ),
];
