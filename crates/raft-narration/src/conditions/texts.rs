//! Texts about settings.

use crate::conditions::presets::Preset;
use crate::conditions::rule::Rule;
use crate::conditions::variant::Variant;
use crate::format::span_range;
use crate::i18n::Text;
use raft_sim::{Cluster, Micros, NodeId, say};

/// `timeouts` contains the old and the new range of election timeouts, if the preset changes it.
pub fn preset_chosen(chosen: &Preset, timeouts: Option<[[Micros; 2]; 2]>) -> String {
    let name = chosen.name;
    let Some(timeouts) = timeouts else {
        return say!(
            "{name} conditions apply to all links and disks from this moment on.",
            "{name}: Die Bedingungen gelten ab jetzt für alle Verbindungen und Platten."
        );
    };
    let [old, new] = timeouts.map(span_range);
    say!(
        "{name} conditions apply to all links, disks and timeouts. Timeouts: {new}, previously {old}.",
        "{name}: Die Bedingungen gelten für alle Verbindungen, Platten und Timeouts. Timeouts: {new}, vorher {old}."
    )
}

pub fn timers_spread() -> String {
    say!(
        "Each node gets a different election timeout, so that one starts an election alone.",
        "Jeder Knoten bekommt ein anderes Wahl-Timeout, damit einer allein eine Wahl startet."
    )
}

pub fn timers_aligned(leader: Option<NodeId>) -> String {
    match leader {
        None => say!(
            "All nodes have the same election timeout, and it has just run out for all of them.",
            "Alle Knoten haben dasselbe Wahl-Timeout, und es ist gerade für alle abgelaufen."
        ),
        Some(_) => say!(
            "All nodes get the same election timeout, so that several start an election at once.",
            "Alle Knoten bekommen dasselbe Wahl-Timeout, damit mehrere zugleich eine Wahl starten."
        ),
    }
}

pub fn timers_restored() -> String {
    say!(
        "All nodes get random election timeouts again.",
        "Alle Knoten bekommen wieder zufällige Wahl-Timeouts."
    )
}

pub const fn variant(variant: Variant) -> Text {
    match variant {
        Variant::WithExtensions => Text::new("with extensions", "mit Erweiterungen"),
        Variant::Figure2Only => Text::new("Figure 2 only", "nur Abbildung 2"),
    }
}

pub const NEEDS_EXTENSIONS: Text = Text::new(
    "This is about an extension that Figure 2 lacks.",
    "Das betrifft eine Erweiterung, die Abbildung 2 nicht hat.",
);
pub const SWITCHES_OF_EXTENSIONS_ON: Text = Text::new(
    "The switches for extensions are on again.",
    "Die Schalter für Erweiterungen sind wieder an.",
);
pub const VARIANT_IS_FIXED: Text = Text::new(
    "You can choose this only in the lab.",
    "Das kannst du nur im Labor wählen.",
);
pub const HAS_VARIANT: Text = Text::new("This run has that already.", "So läuft dieser Lauf schon.");

/// `new_variant` is set if it has changed. `switched` lists the changed rules; `true` means that the rule was switched on.
pub fn played_again(new_variant: Option<Variant>, switched: &[(Rule, bool)], left_out: usize) -> String {
    let mut text = say!(
        "Replayed with the same seed and actions",
        "Noch einmal gespielt, mit demselben Seed und denselben Aktionen"
    );
    if let Some(new) = new_variant {
        text.push_str(&format!(", {}", variant(new)));
    }
    for (rule, on) in switched {
        text.push_str(&format!(", {}", rule_state(*rule, *on)));
    }
    text.push_str(&say!(", up to the same moment.", ", bis zum selben Zeitpunkt."));
    match left_out {
        0 => {}
        1 => text.push_str(&say!(
            " One action was not possible in this run.",
            " Eine Aktion war in diesem Lauf nicht möglich."
        )),
        _ => text.push_str(&say!(
            " {left_out} actions were not possible in this run.",
            " {left_out} Aktionen waren in diesem Lauf nicht möglich."
        )),
    }
    text
}

pub const TOO_LONG_TO_REPEAT: Text = Text::new(
    "This run is too long to be replayed.",
    "Dieser Lauf ist zu lang, um noch einmal gespielt zu werden.",
);

pub fn rule_state(rule: Rule, on: bool) -> String {
    let rule = rule_name(rule);
    match on {
        true => say!("{rule} on", "mit {rule}"),
        false => say!("{rule} off", "ohne {rule}"),
    }
}

/// Names the size, the seed and the sessions of a cluster.
pub fn cluster_settings(cluster: &Cluster) -> [String; 3] {
    let seed = cluster.seed();
    [
        match cluster.settings().nodes {
            1 => say!("1 node", "1 Knoten"),
            nodes => say!("{nodes} nodes", "{nodes} Knoten"),
        },
        say!("seed {seed:x}", "Seed {seed:x}"),
        match cluster.settings().client.sessions {
            true => say!("sessions on", "mit Sitzungen"),
            false => say!("sessions off", "ohne Sitzungen"),
        },
    ]
}

pub(crate) fn switch_rule(rule: Rule, on: bool) -> String {
    let rule = rule_name(rule);
    match on {
        true => say!("Switch on {rule}", "{rule} einschalten"),
        false => say!("Switch off {rule}", "{rule} ausschalten"),
    }
}

pub(crate) const fn rule_name(rule: Rule) -> Text {
    match rule {
        Rule::PreVote => Text::new("pre-vote", "Vorabstimmung"),
        Rule::CheckQuorum => Text::new("check-quorum", "Check-Quorum"),
        Rule::LeaseReads => Text::new("lease reads", "Lease"),
        Rule::Forward => Text::new("forwarding", "Weiterleiten"),
    }
}

pub const SWITCHES_ON_AGAIN: Text = Text::new(
    "Your rule starts a new run, with all switches on again.",
    "Deine Regel beginnt einen neuen Lauf, in dem alle Schalter wieder an sind.",
);
