//! Texts for events other than commands and elections.

use crate::format::{span, with_capital};
use crate::i18n::Text;
use crate::nouns::node_name;
use crate::story::lines::late_effect::{Fault, texts as late};
use crate::story::lines::logs::Write;
use crate::story::texts::{names, plural};
use raft_sim::raft::{Configuration, RoleReason};
use raft_sim::{Index, Micros, NodeId, say};

pub(super) const STEPS_DOWN: Text = Text::new("steps down", "tritt zurück");
pub(super) const ADDS_NO_OP: Text = Text::new("adds an empty entry", "hängt einen leeren Eintrag an");
pub(super) const NO_OP_WHY: Text = Text::new(
    "Reads and changes of members need a committed entry of its own term",
    "Leseanfragen und Mitgliederwechsel brauchen einen committeten Eintrag seines eigenen Terms",
);
pub(super) const LEFT_BEFORE_CHANGE: Text = Text::new(
    "It ceased to lead before it had committed an entry of its term",
    "Er verlor die Führung, bevor er einen Eintrag seines Terms committet hatte",
);
pub(super) fn repairs(follower: NodeId) -> String {
    let follower = node_name(follower);
    say!(
        "has repaired {follower}'s log",
        "hat das Log von {follower} repariert"
    )
}
pub(super) fn overwrites_committed(follower: NodeId) -> String {
    let follower = node_name(follower);
    say!(
        "has overwritten a committed entry of {follower}",
        "hat einen committeten Eintrag von {follower} überschrieben"
    )
}
pub(super) fn was_committed(index: Index) -> String {
    say!(
        "A leader had committed entry {index}",
        "Ein Leader hatte Eintrag {index} committet"
    )
}
pub(super) fn agree_up_to(agreed: Index, follower: NodeId) -> String {
    let follower = node_name(follower);
    if agreed == Index::ZERO {
        return say!(
            "They differed from the first entry on, so {follower} replaced its whole log",
            "Schon der erste Eintrag war verschieden, also ersetzte {follower} sein ganzes Log"
        );
    }
    say!(
        "They agreed up to entry {agreed}, so {follower} replaced the rest",
        "Bis Eintrag {agreed} stimmten sie überein, also ersetzte {follower} den Rest"
    )
}
pub(super) fn write_replaced(follower: NodeId, write: &Write) -> String {
    let (follower, name, index) = (node_name(follower), &write.name, write.entry.index);
    if write.is_second {
        say!(
            "{follower}'s {name} was never committed, so nobody was promised it",
            "Das {name} von {follower} war nie committet, also wurde es niemandem versprochen"
        )
    } else if write.is_retried {
        say!(
            "{follower}'s {name} in entry {index} was never committed, but the client's retry was",
            "Das {name} von {follower} in Eintrag {index} war nie committet, erst die Wiederholung des Clients"
        )
    } else {
        say!(
            "{follower}'s {name} in entry {index} was never committed, so it is replaced",
            "Das {name} von {follower} in Eintrag {index} war nie committet, also wird es ersetzt"
        )
    }
}
pub(super) fn steps_down(
    why: RoleReason,
    is_disrupted: bool,
    successor: Option<NodeId>,
    cause: Option<Fault>,
) -> String {
    let reason = match (why, successor.map(node_name)) {
        (RoleReason::HigherTerm { theirs, .. }, Some(winner)) => say!(
            "{winner} has won term {theirs}",
            "{winner} hat Term {theirs} gewonnen"
        ),
        _ => reason_to_step_down(why, is_disrupted),
    };
    match (why, cause) {
        (RoleReason::HigherTerm { .. }, Some(fault)) => format!("{}. {reason}", late::led_to_election(fault)),
        (RoleReason::NoQuorum { .. }, Some(fault)) => late::kept_majority_away(fault),
        _ => reason,
    }
}
fn reason_to_step_down(why: RoleReason, is_disrupted: bool) -> String {
    match why {
        RoleReason::HigherTerm { from, theirs, .. } if is_disrupted => {
            let from = node_name(from);
            say!(
                "Failed elections took {from} to term {theirs}. All adopt that term, but only an up-to-date log can win it",
                "Erfolglose Wahlen brachten {from} bis Term {theirs}. Alle übernehmen ihn, aber nur ein aktuelles Log kann gewinnen"
            )
        }
        RoleReason::HigherTerm { from, theirs, .. } => {
            let from = node_name(from);
            say!(
                "{from} was already in term {theirs}",
                "{from} war schon in Term {theirs}"
            )
        }
        RoleReason::NoQuorum { .. } => Text::new(
            "It has not heard from a majority for too long",
            "Er hat zu lange nicht von einer Mehrheit gehört",
        )
        .to_owned(),
        RoleReason::DiskStalled { .. } => Text::new(
            "Its disk has not finished a write in time",
            "Seine Platte hat einen Schreibvorgang nicht rechtzeitig beendet",
        )
        .to_owned(),
        RoleReason::Removed => {
            Text::new("It is no longer a voter", "Er ist nicht mehr stimmberechtigt").to_owned()
        }
        _ => String::new(),
    }
}
pub(super) const PRE_VOTE_PREVENTS: Text =
    Text::new(". Pre-vote prevents this", ". Eine Vorabstimmung verhindert das");
pub(super) const ANSWERS_LATE: Text = Text::new("answers clients late", "antwortet Clients spät");
pub(super) fn committed_before(entry: Index, waited: Micros) -> String {
    let waited = span(waited);
    say!(
        "Entry {entry} had been committed for {waited}",
        "Eintrag {entry} war schon seit {waited} committet"
    )
}
pub(super) fn takes_snapshot(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("takes a snapshot", "legt einen Snapshot an"),
        Text::new("take a snapshot", "legen einen Snapshot an"),
    )
}
pub(super) fn snapshot_of(upto: Index) -> String {
    say!(
        "It covers the log up to entry {upto}",
        "Er deckt das Log bis Eintrag {upto} ab"
    )
}
pub(super) fn sends_snapshot(to: NodeId) -> String {
    let to = node_name(to);
    say!("sends its snapshot to {to}", "schickt {to} seinen Snapshot")
}
pub(super) fn has_snapshot(from: NodeId) -> String {
    let from = node_name(from);
    say!("has the snapshot from {from}", "hat den Snapshot von {from}")
}
pub(super) fn began_to_send_snapshot(to: NodeId) -> String {
    let to = node_name(to);
    say!(
        "began to send its snapshot to {to}",
        "begann, {to} seinen Snapshot zu schicken"
    )
}
pub(super) fn snapshot_needed(to: NodeId, is_past: bool) -> String {
    let to = node_name(to);
    if is_past {
        say!(
            "{to} needed entries that the leader had deleted",
            "{to} brauchte Einträge, die der Leader gelöscht hatte"
        )
    } else {
        say!(
            "{to} needs entries that the leader has deleted",
            "{to} braucht Einträge, die der Leader gelöscht hat"
        )
    }
}
pub(super) const MEMBERS: Text = Text::new("The members", "Die Mitglieder");
pub(super) fn members_change(decided: Option<bool>) -> String {
    match decided {
        None => Text::new("are changing", "ändern sich"),
        Some(true) => Text::new("have changed", "haben sich geändert"),
        Some(false) => Text::new("have not changed", "haben sich nicht geändert"),
    }
    .to_owned()
}
pub(super) const MEMBERS_REVERTED: Text = Text::new(
    "The entry that would have changed them was replaced",
    "Der Eintrag, der sie geändert hätte, wurde ersetzt",
);
pub(super) fn members([voters, learners]: &[Vec<NodeId>; 2], after: &Configuration) -> String {
    let joins: Vec<_> = after
        .voters()
        .iter()
        .copied()
        .filter(|node| !voters.contains(node))
        .collect();
    // A demoted voter stays in the cluster. During a joint configuration, it is not a learner yet.
    let is_member = |node: &NodeId| {
        [after.voters(), after.learners(), after.learners_next()]
            .iter()
            .any(|members| members.contains(node))
    };
    let before = voters.iter().chain(learners).copied();
    let leaves: Vec<_> = before.filter(|node| !is_member(node)).collect();
    let listens = after.learners().iter().copied();
    let listens: Vec<_> = listens.filter(|node| !learners.contains(node)).collect();
    let groups = [
        (
            &joins[..],
            Text::new("gets a vote", "bekommt eine Stimme"),
            Text::new("get a vote", "bekommen eine Stimme"),
        ),
        (
            &leaves,
            Text::new("leaves the cluster", "verlässt den Cluster"),
            Text::new("leave the cluster", "verlassen den Cluster"),
        ),
        (
            &listens,
            Text::new("is a learner without a vote", "ist Lernender ohne Stimme"),
            Text::new("are learners without a vote", "sind Lernende ohne Stimme"),
        ),
    ];
    let groups = groups.into_iter().filter(|(nodes, ..)| !nodes.is_empty());
    let mut parts: Vec<_> = groups
        .map(|(nodes, one, more)| format!("{} {}", names(nodes), plural(nodes.len(), one, more)))
        .collect();
    if after.is_joint() {
        parts.push(
            Text::new(
                "the old and the new members decide together",
                "alte und neue Mitglieder entscheiden zusammen",
            )
            .to_owned(),
        );
    } else if parts.is_empty() {
        parts.push(
            Text::new(
                "The new members decide alone",
                "Die neuen Mitglieder entscheiden allein",
            )
            .to_owned(),
        );
    }
    with_capital(&parts.join("; "))
}
pub(super) fn hands_over(to: NodeId) -> String {
    let to = node_name(to);
    say!("transfers leadership to {to}", "übergibt die Führung an {to}")
}
pub(super) const HANDS_OVER_WHY: Text = Text::new(
    "It accepts no commands until that is done",
    "Bis dahin nimmt er keine Befehle an",
);
pub(super) const IS_BROKEN: Text = Text::new("is broken", "ist verletzt");

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::raft::ConfigurationParts;

    #[test]
    fn demoted_voter_is_described_as_a_learner_and_not_as_removed() {
        let after = Configuration::from_parts(ConfigurationParts {
            voters: vec![NodeId(1), NodeId(2)],
            learners: vec![NodeId(3)],
            ..ConfigurationParts::default()
        })
        .unwrap();
        let before = [[1, 2, 3].map(NodeId).to_vec(), Vec::new()];
        assert_eq!(
            crate::nouns::plain(&members(&before, &after)),
            "C is a learner without a vote"
        );
    }

    #[test]
    fn removed_learner_is_described_as_leaving_the_cluster() {
        let after = Configuration::from_parts(ConfigurationParts {
            voters: vec![NodeId(1), NodeId(2)],
            learners: vec![NodeId(3)],
            ..ConfigurationParts::default()
        })
        .unwrap();
        let before = [vec![NodeId(1), NodeId(2)], vec![NodeId(3), NodeId(4)]];
        assert_eq!(
            crate::nouns::plain(&members(&before, &after)),
            "D leaves the cluster"
        );
    }
}
