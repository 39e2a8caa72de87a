//! Texts about a cluster without a leader.

use super::StaleLeader;
use raft_sim::{Running, node_name, say};

pub(crate) fn nobody_leads(followed: Option<StaleLeader>) -> String {
    let Some(StaleLeader {
        node,
        running,
        followers,
    }) = followed
    else {
        return say!("There is no leader.", "Es gibt keinen Leader.");
    };
    let name = node_name(node);
    let was = match running {
        Running::Stopped => say!("Leader {name} is stopped", "Leader {name} ist gestoppt"),
        Running::Paused => say!("Leader {name} is paused", "Leader {name} ist angehalten"),
        Running::Running => say!("{name} is no longer leader", "{name} ist nicht mehr Leader"),
    };
    match followers {
        1 => say!(
            "{was}; one node still follows it until its election timer runs out.",
            "{was}; ein Knoten folgt ihm noch, bis sein Wahl-Timer abläuft."
        ),
        _ => say!(
            "{was}; {followers} nodes still follow it until their election timers run out.",
            "{was}; {followers} Knoten folgen ihm noch, bis ihre Wahl-Timer ablaufen."
        ),
    }
}

/// `times_out` is false if the current challenge does not allow the user to trigger an election timeout.
pub fn no_leader_to_ask(followed: Option<StaleLeader>, times_out: bool) -> String {
    let nobody = nobody_leads(followed);
    if times_out {
        say!(
            "{nobody} Let time run until a leader is elected, or select a running voter and press \u{201c}Start an election\u{201d}.",
            "{nobody} Lass die Zeit laufen, bis ein Leader gewählt ist, oder wähle einen laufenden Stimmberechtigten und drücke \u{201e}Wahl starten\u{201c}."
        )
    } else {
        say!(
            "{nobody} Let time run until a leader is elected.",
            "{nobody} Lass die Zeit laufen, bis ein Leader gewählt ist."
        )
    }
}
