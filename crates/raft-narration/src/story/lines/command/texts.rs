//! Texts about the progress of a command, until it is committed or lost.

use crate::format::shortened;
use crate::i18n::{Text, language};
use crate::nouns::{self, node_name};
use crate::story::entry::command_text;
use crate::story::texts::{CAN_PLURAL, CAN_SINGULAR, are_needed, names, number, plural};
use raft_sim::kv::ClientRequest;
use raft_sim::story::and;
use raft_sim::{LogId, NodeId, Term, say};

/// The maximum length of a command in a sentence, in characters. Longer commands are shortened.
const NAME_CHARS_MAX: usize = 24;

pub(in super::super) fn command(ask: Option<&ClientRequest>, written: &str) -> String {
    let shorten = |name: &str| shortened(name, NAME_CHARS_MAX);
    match ask {
        Some(ClientRequest::Command(command)) => {
            let key = command.key();
            nouns::command(&command_text(command).replacen(key, &shortened(key, nouns::KEY_CHARS_MAX), 1))
        }
        Some(ClientRequest::Get { key }) => shorten(key),
        Some(ClientRequest::Register) | None => shorten(&written.trim().replace(char::is_control, " ")),
    }
}

pub(super) fn sends(command: &str, node: NodeId) -> String {
    let node = node_name(node);
    say!("sends {command} to {node}", "schickt {command} an {node}")
}
pub(super) const SECOND_CLIENT: Text = Text::new("A second client", "Ein zweiter Client");
pub(super) const THE_SECOND_CLIENT: Text = Text::new("The second client", "Der zweite Client");
pub(super) const NOT_CONFIRMED: Text =
    Text::new("It got no confirmation", "Er hat keine Bestätigung bekommen");
pub(super) const OUTCOME_NOT_TOLD: Text = Text::new(
    "No node has told it the outcome",
    "Kein Knoten hat ihm das Ergebnis gemeldet",
);
pub(super) const ASKS_NO_OTHER: Text = Text::new(
    "The client asks no other node",
    "Der Client fragt keinen anderen Knoten",
);
pub(super) fn gives_up(command: &str) -> String {
    say!("gives up on {command}", "gibt {command} auf")
}
pub(super) fn nobody_was_promised(command: &str) -> String {
    say!(
        "Nobody was promised {command}: it was never committed",
        "Niemandem wurde {command} versprochen: Es war nie committet"
    )
}
pub(super) fn asks_for(key: &str, node: NodeId) -> String {
    let node = node_name(node);
    say!("asks {node} for {key}", "fragt {node} nach {key}")
}
pub(super) const READS_WHY: Text = Text::new(
    "The answer must reflect everything that is committed",
    "Die Antwort muss alles berücksichtigen, was committet ist",
);
pub(super) fn cannot_be_sure(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} cannot reach a majority, so it does not know whether it is still leader",
        "{leader} erreicht keine Mehrheit und weiß deshalb nicht, ob er noch Leader ist"
    )
}
pub(super) fn does_not_run(node: NodeId) -> String {
    let node = node_name(node);
    say!("{node} is not running", "{node} läuft nicht")
}
pub(super) fn refused(from: NodeId, leader: Option<NodeId>) -> String {
    let rejects = knows_no_leader(from);
    let from = node_name(from);
    match leader.map(node_name) {
        Some(leader) => say!(
            "{from} is not the leader and points to {leader}",
            "{from} ist nicht der Leader und verweist auf {leader}"
        ),
        None => say!(
            "{rejects}, so the client will try the next node",
            "{rejects}, also versucht der Client den nächsten Knoten"
        ),
    }
}
pub(super) fn knows_no_leader(from: NodeId) -> String {
    let from = node_name(from);
    say!(
        "{from} rejects it and cannot say who leads",
        "{from} lehnt ab und kann keinen Leader nennen"
    )
}
pub(super) fn forwards(from: NodeId, leader: NodeId) -> String {
    let (from, leader) = (node_name(from), node_name(leader));
    say!(
        "{from} forwards it to {leader}",
        "{from} leitet es an {leader} weiter"
    )
}
pub(super) fn named_leader(by: NodeId, leader: NodeId) -> String {
    let (by, leader) = (node_name(by), node_name(leader));
    say!(
        "{by} named {leader} as the leader",
        "{by} hat {leader} als Leader genannt"
    )
}
pub(super) const NO_ANSWER: Text = Text::new(
    "The last node did not answer in time",
    "Der letzte Knoten hat nicht rechtzeitig geantwortet",
);
pub(super) fn is_leader(node: NodeId, term: Term) -> String {
    let node = node_name(node);
    say!(
        "{node} is leader of term {term}",
        "{node} ist Leader in Term {term}"
    )
}
pub(super) const ONLY_LEADERS: Text =
    Text::new("Only a leader can accept it", "Nur ein Leader kann das annehmen");

pub(super) fn copies(command: &str) -> String {
    say!(
        "copies {command} to the others",
        "kopiert {command} zu den anderen"
    )
}
pub(super) fn committed_once(leader: NodeId, needed: u32, voters: usize) -> String {
    let leader = node_name(leader);
    if needed == 1 {
        return say!(
            "It is committed once it is on {leader}'s disk",
            "Es ist committet, sobald es auf der Platte von {leader} ist"
        );
    }
    let (needed, voters) = (number(needed), number(u32::try_from(voters).unwrap_or(u32::MAX)));
    say!(
        "It is committed once {leader} knows that {needed} of the {voters} store it",
        "Es ist committet, sobald {leader} weiß, dass {needed} der {voters} es speichern"
    )
}
/// Only an entry of the leader's own term is committed by counting replicas (§5.4.2).
pub(super) fn of_older_term(entry: Term, leader: Term, is_figure_2_only: bool) -> String {
    let example = match is_figure_2_only {
        true => say!("the next write", "der nächste Befehl"),
        false => say!("the leader's empty one", "der leere Eintrag des Leaders"),
    };
    say!(
        "Enough disks store it, but it is from term {entry}: an entry of term {leader}, such as {example}, must be committed first",
        "Genug Platten speichern es, aber es ist aus Term {entry}: Erst muss ein Eintrag aus Term {leader} committet sein, etwa {example}"
    )
}
pub(super) const STUCK: Text = Text::new("is stuck", "hängt fest");
pub(super) const NOT_COMMITTED: Text = Text::new("is not committed", "ist nicht committet");
pub(super) fn too_few_can_store(reach: &[NodeId], needed: u32) -> String {
    let (who, needed) = (names(reach), are_needed(needed));
    let can = plural(reach.len(), CAN_SINGULAR, CAN_PLURAL);
    say!(
        "Only {who} {can} store it; {needed}",
        "Nur {who} {can} es speichern; {needed}"
    )
}
pub(super) const WILL_BE_REPLACED: Text = Text::new("will be replaced", "wird ersetzt");
pub(super) const REPLACED_ELSEWHERE: Text = Text::new(
    "Another leader has committed an entry that this log lacks",
    "Ein anderer Leader hat einen Eintrag committet, der diesem Log fehlt",
);
pub(super) const WAITS: Text = Text::new("waits for a leader", "wartet auf einen Leader");
pub(super) const MAY_BE_LOST: Text = Text::new("may be lost", "geht vielleicht verloren");
pub(super) fn leads_without(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} is the leader and does not have it",
        "{leader} ist Leader und hat es nicht"
    )
}
pub(super) fn holders_stopped(holders: &[NodeId]) -> String {
    let who = names(holders);
    if holders.is_empty() {
        say!("No node has it in its log", "Kein Knoten hat es im Log")
    } else if holders.len() == 1 {
        say!(
            "Only {who} has it, and {who} is not running",
            "Nur {who} hat es, und {who} läuft nicht"
        )
    } else {
        say!(
            "Only {who} have it, and none of them is running",
            "Nur {who} haben es, und keiner davon läuft"
        )
    }
}
pub(super) fn held_by(holders: &[NodeId]) -> String {
    let who = names(holders);
    if holders.len() == 1 {
        say!("{who} has it in its log", "{who} hat es im Log")
    } else {
        say!("{who} have it in their logs", "{who} haben es im Log")
    }
}
pub(super) const COMMITTED: Text = Text::new("is committed", "ist committet");
/// `stored` can be smaller than a majority if the journal begins late, or the members change.
pub(super) fn stored_by(stored: &[NodeId], needed: u32) -> String {
    let who = names(stored);
    match stored {
        [] => String::new(),
        [_] => say!("The copy on {who} was enough", "Die Kopie auf {who} hat genügt"),
        _ if stored.len() < needed as usize => say!(
            "The copies on {who} were enough",
            "Die Kopien auf {who} haben genügt"
        ),
        _ => say!(
            "A majority stores it: {who} confirmed first",
            "Eine Mehrheit speichert es: {who} bestätigten zuerst"
        ),
    }
}
/// Under other rules, the leader's count may be wrong.
pub(super) fn counted(stored: &[NodeId]) -> String {
    let who = names(stored);
    match stored {
        [] => String::new(),
        _ => say!(
            "The leader counts it as stored on {who}",
            "Der Leader zählt es bei {who} als gespeichert"
        ),
    }
}
pub(super) fn committed_with(with: LogId, is_figure_2_only: bool) -> String {
    let (index, term) = (with.index, with.term);
    let no_op = match is_figure_2_only {
        true => String::new(),
        false => say!(
            ". That is why a new leader adds an empty entry",
            ". Dafür schreibt ein neuer Leader einen leeren Eintrag"
        ),
    };
    say!(
        "Entry {index} of term {term} commits everything before it{no_op}",
        "Mit Eintrag {index} aus Term {term} ist auch alles davor committet{no_op}"
    )
}
/// The events of this leader are not known, so the story cannot name the nodes that store the entry.
pub(super) fn reported_by(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!("Leader {leader} reported it", "Das hat Leader {leader} gemeldet")
}
pub(super) const LOST: Text = Text::new("is lost", "ist verloren");
pub(super) const ARE_LOST: Text = Text::new("are lost", "sind verloren");
/// Names up to three commands, and counts more.
pub(super) fn commands(names: &[String]) -> String {
    match names.len() {
        ..=3 => and(language(), names),
        count => say!("{count} commands", "{count} Befehle"),
    }
}
pub(super) const NEVER_COMMITTED: Text = Text::new(
    "It was never committed, so the client was promised nothing",
    "Es war nie committet, also wurde dem Client nichts versprochen",
);
pub(super) const NEVER_COMMITTED_PLURAL: Text = Text::new(
    "They were never committed, so the client was promised nothing",
    "Sie waren nie committet, also wurde dem Client nichts versprochen",
);
pub(super) const LOST_DESPITE_ANSWER: Text = Text::new(
    "It was never committed, but the client was told that it had succeeded",
    "Es war nie committet, aber dem Client wurde Erfolg gemeldet",
);
pub(super) const UNKNOWN: Text = Text::new("may or may not have been applied", "wurde vielleicht angewendet");
pub(super) const UNKNOWN_WHY: Text = Text::new(
    "No node knows what happened to it",
    "Kein Knoten weiß, was daraus wurde",
);
pub(super) const NO_OUTCOME: Text = Text::new(
    "The leader changed or did not answer in time",
    "Der Leader hat gewechselt oder nicht rechtzeitig geantwortet",
);
pub(super) fn reads(value: &str) -> String {
    say!("reads: {value}", "liest: {value}")
}
pub(super) fn read_from(node: NodeId) -> String {
    let node = node_name(node);
    say!("{node} answered", "{node} hat geantwortet")
}
/// `waits` is false if the rule is off that a read waits for the state machine.
pub(super) fn asks_leader(node: NodeId, waits: bool) -> String {
    let node = node_name(node);
    let then = Text::new(
        ", and waits until it has applied that far",
        " und wartet, bis er das Log so weit angewendet hat",
    );
    let then = if waits { then.now() } else { "" };
    say!(
        "{node} asks the leader for its commit index{then}",
        "{node} fragt den Leader nach dessen Commit-Index{then}"
    )
}
pub(super) fn asked_leader(node: NodeId, waited: bool) -> String {
    let node = node_name(node);
    let then = Text::new(
        ", and waited until it had applied that far",
        " und wartete, bis er das Log so weit angewendet hatte",
    );
    let then = if waited { then.now() } else { "" };
    say!(
        "{node} first asked the leader for its commit index{then}",
        "{node} fragte erst den Leader nach dessen Commit-Index{then}"
    )
}
