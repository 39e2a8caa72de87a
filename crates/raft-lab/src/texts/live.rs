//! Texts about real clusters.

use raft_narration::i18n::Text;
use raft_sim::{NodeId, node_name, say};

pub(crate) const ONLY_AT_PRESENT: Text = Text::new(
    "You can act on the real cluster only in the present.",
    "In den echten Cluster kannst du nur in der Gegenwart eingreifen.",
);
pub(crate) const NOT_ON_REAL_NODES: Text = Text::new(
    "The page cannot do this to real nodes. Choose \u{201c}Watching\u{201d} to try it in a simulation.",
    "Mit echten Knoten kann die Seite das nicht tun. Wähle \u{201e}Beobachten\u{201c}, um es in einer Simulation zu probieren.",
);
pub(crate) const REAL_CLUSTER: Text = Text::new("real cluster", "echter Cluster");
pub(crate) const WHAT_IF_BEGINS: Text = Text::new(
    "From here on, you see a simulation. The real cluster does not change.",
    "Ab hier siehst du eine Simulation. Der echte Cluster ändert sich nicht.",
);
pub(crate) const INCIDENT_WHAT_IF: Text = Text::new(
    "From here on, you see a simulation, not what really happened.",
    "Ab hier siehst du eine Simulation, nicht das, was wirklich geschah.",
);
pub(crate) const BRANCHES_DROPPED: Text = Text::new(
    "To save memory, the page has dropped your simulations and everything older than a minute.",
    "Um Speicher zu sparen, hat die Seite deine Simulationen verworfen und alles, was älter als eine Minute ist.",
);
pub(crate) const INCIDENT: Text = Text::new("incident", "Vorfall");
pub(crate) const EMPTY_INCIDENT: Text = Text::new(
    "This incident file contains no nodes.",
    "Diese Vorfall-Datei enthält keine Knoten.",
);

/// `missing` contains the nodes without a tape.
pub(crate) fn incident_opened(is_broken: bool, missing: &[NodeId], is_of_another_core: bool) -> String {
    let mut says = if is_broken {
        say!(
            "This incident breaks an invariant of Raft. The page shows the first event that does.",
            "Dieser Vorfall verletzt eine Invariante von Raft. Du siehst, wo das zuerst geschieht."
        )
    } else {
        say!(
            "This incident breaks no invariant of Raft. The page shows its end.",
            "Dieser Vorfall verletzt keine Invariante von Raft. Du siehst sein Ende."
        )
    };
    if !missing.is_empty() {
        let names: Vec<_> = missing.iter().map(|node| node_name(*node).to_string()).collect();
        let names = names.join(", ");
        says.push(' ');
        says.push_str(&say!(
            "Without a recording: {names}.",
            "Ohne Aufzeichnung: {names}."
        ));
    }
    if is_of_another_core {
        says.push(' ');
        says.push_str(&say!(
            "The nodes ran another version of Raftarium, so this replay can differ.",
            "Auf den Knoten lief eine andere Version von Raftarium, deshalb kann diese Wiedergabe abweichen."
        ));
    }
    says
}

pub(crate) const NO_RECORDING: Text = Text::new(
    "The page cannot share or save runs of a real cluster. Use \u{201c}raftarium incident save\u{201d} instead.",
    "Läufe eines echten Clusters kann die Seite weder teilen noch sichern. Nimm stattdessen \u{201e}raftarium incident save\u{201c}.",
);
pub(crate) const SHARE_THE_FILE: Text = Text::new(
    "The page cannot share or save what comes from an incident. Share the incident file instead.",
    "Was aus einem Vorfall stammt, kann die Seite weder teilen noch sichern. Teile stattdessen die Vorfall-Datei.",
);
pub(crate) const NO_SEED: Text = Text::new(
    "An incident has no seed, so it cannot start again.",
    "Ein Vorfall hat keinen Seed und kann deshalb nicht neu beginnen.",
);
pub const NO_OTHER_RUNS: Text = Text::new(
    "This page shows only the real cluster. For simulated runs, open its address without \u{201c}?live=\u{201d} and what follows.",
    "Diese Seite zeigt nur den echten Cluster. Für simulierte Läufe lass in der Adresse \u{201e}?live=\u{201c} und alles danach weg.",
);
pub(crate) const NO_CONDITIONS: Text = Text::new(
    "This is what really happened, so its conditions are fixed. Stop a node or cut a link to start a simulation, and change them there.",
    "Das ist wirklich geschehen, deshalb stehen die Bedingungen fest. Ändern kannst du sie in einer Simulation: Stoppe dafür einen Knoten oder trenne eine Verbindung.",
);
