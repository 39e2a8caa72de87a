//! Texts about the table of the cluster.

use crate::i18n::Text;
use raft_sim::say;

pub const TABLE: Text = Text::new("The cluster", "Der Cluster");
pub const COLUMNS: [Text; 11] = [
    Text::new("Node", "Knoten"),
    Text::new("Role", "Rolle"),
    Text::new("Term", "Term"),
    Text::new("Voted for", "Stimmte für"),
    Text::same("Leader"),
    Text::new("Last entry", "Letzter Eintrag"),
    Text::new("Commit", "Commit"),
    Text::new("Applied", "Angewendet"),
    Text::new("State", "Zustand"),
    Text::new("Cut off from", "Getrennt von"),
    Text::new("Actions", "Aktionen"),
];

pub const IS_RUNNING: Text = Text::new("running", "läuft");
pub const IS_PAUSED: Text = Text::new("paused", "angehalten");
pub const IS_STOPPED: Text = Text::new("stopped", "gestoppt");

/// The content of an empty cell.
pub const NONE: &str = "\u{2013}";

pub fn to_node(what: Text, node: &str) -> String {
    say!("{what}: {node}", "{node}: {what}")
}
