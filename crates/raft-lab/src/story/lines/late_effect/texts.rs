//! Texts that name an earlier fault as the cause.

use super::Fault;
use crate::say;
use raft_sim::node_name;

fn name(fault: Fault) -> String {
    match fault {
        Fault::Split => say!("The split", "Die Trennung"),
        Fault::CutLink => say!("The cut link", "Die getrennte Verbindung"),
        Fault::Stop(node) => {
            let node = node_name(node);
            say!("Stopping {node}", "Der Stopp von {node}")
        }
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

pub(in super::super) fn kept_heartbeats_away(fault: Fault) -> String {
    let fault = name(fault);
    say!(
        "{fault} kept heartbeats away for too long",
        "{fault} hat Heartbeats zu lange ferngehalten"
    )
}

pub(in super::super) fn kept_majority_away(fault: Fault) -> String {
    let fault = name(fault);
    say!(
        "{fault} kept it from a majority for too long",
        "{fault} hat ihn zu lange von einer Mehrheit abgeschnitten"
    )
}
