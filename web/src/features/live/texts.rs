//! Texts for real clusters.

use crate::i18n::Text;
use raft_lab::modes::real::Moment;
use raft_sim::say;

// ---- what the page shows ----------------------------------------------------------------------------------

pub const CONNECTING: Text = Text::new(
    "Connecting to the cluster \u{2026}",
    "Verbindung zum Cluster wird aufgebaut \u{2026}",
);
pub const PRESENT: Text = Text::new("Real cluster, live", "Echter Cluster, live");
pub const WHAT_IF: Text = Text::new(
    "What if? Simulated from a real moment",
    "Was wäre, wenn? Simuliert ab einem echten Moment",
);
pub const WHAT_IF_SHORT: Text = Text::new("What if? (simulated)", "Was wäre, wenn? (simuliert)");

/// Returns the text that says what the page shows. `time` is the time of day of a past moment or an incident.
pub fn says(moment: Moment, time: &str, compact: bool) -> String {
    match moment {
        Moment::Opening => CONNECTING.to_owned(),
        Moment::Present => PRESENT.to_owned(),
        Moment::WhatIf if compact => WHAT_IF_SHORT.to_owned(),
        Moment::WhatIf => WHAT_IF.to_owned(),
        Moment::Past { seconds: 60.., .. } => {
            say!("Real cluster at {time} UTC", "Echter Cluster um {time} UTC")
        }
        Moment::Past { seconds, .. } => {
            say!("Real cluster, {seconds} s ago", "Echter Cluster, vor {seconds} s")
        }
        Moment::Incident { .. } => say!("Incident, {time} UTC", "Vorfall, {time} UTC"),
    }
}

pub fn local_time(time: &str) -> String {
    say!("In your time zone: {time}", "In deiner Zeitzone: {time}")
}

pub const BACK_TO_INCIDENT: Text = Text::new("Back to the incident", "Zurück zum Vorfall");

// ---- problems with the connection -------------------------------------------------------------------------

pub const NO_CONNECTION: Text = Text::new(
    "No connection: the program that shows this cluster does not answer.",
    "Keine Verbindung: Das Programm, das diesen Cluster zeigt, antwortet nicht.",
);
pub const ADDRESS_EXPIRED: Text = Text::new(
    "This address has expired. Open the one that the program printed at its last start.",
    "Diese Adresse ist abgelaufen. Öffne die, die das Programm bei seinem letzten Start ausgegeben hat.",
);

pub fn unreadable_report(error: &str) -> String {
    say!(
        "This page cannot read the updates from the cluster. Reload it. ({error})",
        "Diese Seite kann die Daten des Clusters nicht lesen. Lade sie neu. ({error})"
    )
}

// ---- watching and acting ----------------------------------------------------------------------------------

pub const MODES: Text = Text::new("What your actions change", "Was deine Aktionen ändern");
pub const WATCHING: Text = Text::new("Watching", "Beobachten");
pub const WATCHING_HELP: Text = Text::new(
    "Your actions start a simulation. The real cluster does not change.",
    "Deine Aktionen starten eine Simulation. Der echte Cluster ändert sich nicht.",
);
pub const ACTING: Text = Text::new("Acting", "Eingreifen");
pub const ACTING_HELP: Text = Text::new(
    "Your actions change the real cluster: they stop, start and pause nodes, cut links and send commands.",
    "Deine Aktionen ändern den echten Cluster: Sie stoppen und starten Knoten, halten sie an, trennen Verbindungen und senden Befehle.",
);
pub const ACTING_WARNING: Text = Text::new("You change the real cluster", "Du änderst den echten Cluster");
pub const ACTING_WARNING_SHORT: Text = Text::new("Real cluster!", "Echter Cluster!");

pub fn starting(what: &str) -> String {
    say!(
        "{what}. This can take some seconds.",
        "{what}. Das kann einige Sekunden dauern."
    )
}

// ---- incidents --------------------------------------------------------------------------------------------

pub const UNREADABLE_INCIDENT: Text = Text::new(
    "This incident file is damaged or was written by a later version.",
    "Diese Vorfall-Datei ist beschädigt oder stammt aus einer späteren Version.",
);
