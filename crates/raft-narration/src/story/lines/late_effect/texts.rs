//! Texts that name an earlier fault as the cause.

use super::Fault;
use crate::nouns::node_name;
use raft_sim::say;

fn name(fault: Fault) -> String {
    match fault {
        Fault::Split => say!("The split", "Die Trennung"),
        Fault::CutLink => say!("The cut link", "Die getrennte Verbindung"),
        Fault::Stop(node) => {
            let node = node_name(node);
            say!("Stopping {node}", "Der Stopp von {node}")
        }
        Fault::TooFew => say!("The loss of the majority", "Der Verlust der Mehrheit"),
    }
}

pub(in super::super) fn delayed(fault: Fault, write: &str) -> String {
    let fault = name(fault);
    say!(
        "{fault} has delayed {write}, so the client keeps trying",
        "{fault} hat {write} verzögert, also versucht es der Client weiter"
    )
}

pub(in super::super) fn led_to_election(fault: Fault) -> String {
    let fault = name(fault);
    say!("{fault} led to an election", "{fault} hat zu einer Wahl geführt")
}

pub(in super::super) fn left_no_leader(fault: Fault) -> String {
    let fault = name(fault);
    say!(
        "{fault} has left the nodes without a leader",
        "{fault} hat die Knoten ohne Leader zurückgelassen"
    )
}

fn because_of(fault: Fault) -> String {
    match fault {
        Fault::Split => say!("Because of the split,", "Wegen der Trennung"),
        Fault::CutLink => say!("Because of the cut link,", "Wegen der getrennten Verbindung"),
        Fault::Stop(node) => {
            let node = node_name(node);
            say!("Because {node} was stopped,", "Weil {node} gestoppt war,")
        }
        Fault::TooFew => say!(
            "Because too few nodes were running,",
            "Weil zu wenige Knoten liefen,"
        ),
    }
}

pub(in super::super) fn kept_heartbeats_away(fault: Fault) -> String {
    let because = because_of(fault);
    say!(
        "{because} no heartbeat came in time",
        "{because} kam kein Heartbeat rechtzeitig an"
    )
}

pub(in super::super) fn kept_majority_away(fault: Fault) -> String {
    let because = because_of(fault);
    say!(
        "{because} no majority answered in time",
        "{because} hat keine Mehrheit rechtzeitig geantwortet"
    )
}
