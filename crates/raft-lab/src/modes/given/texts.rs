//! The answers about a table of logs. A pair is a caption with its second line.

use crate::modes::proof::Proof;
use raft_narration::i18n::{Text, language};
use raft_narration::nouns::plain_names as names;
use raft_sim::given::{Candidate, Row, Table, TableError};
use raft_sim::raft::VoteRefusal;
use raft_sim::{LogId, NodeId, Term, node_name, say};

pub(crate) const STARTS_HERE: Text = Text::new(
    "The cluster starts from these logs.",
    "Der Cluster startet mit diesen Logs.",
);
pub(crate) const ELECT_L: Text = Text::new("Elect L", "L wählen");
pub(crate) const STARTS_HERE_WHY: Text = Text::new(
    "No node knows what is committed.",
    "Kein Knoten weiß, was committet ist.",
);

pub const LOGS: Text = Text::same("Logs");
pub(crate) const TABLE_ONLY: Text = Text::new(
    "Here you edit the logs. To act on the cluster, press \u{201c}Run from here\u{201d}.",
    "Hier bearbeitest du die Logs. Um den Cluster zu ändern, drücke \u{201e}Ab hier abspielen\u{201c}.",
);
pub(crate) const WATCH_ONLY: Text = Text::new(
    "This run is for watching. To change the cluster, open it in the lab.",
    "Dieser Lauf ist zum Zuschauen. Um den Cluster zu ändern, öffne ihn im Labor.",
);

pub(crate) const PROOF_FAILED: Text = Text::new(
    "The run that shows this could not be played. That is a fault of Raftarium: please report it with this address.",
    "Der Lauf, der das zeigt, ließ sich nicht abspielen. Das ist ein Fehler von Raftarium: Bitte melde ihn mit dieser Adresse.",
);

const CHOOSE_ANSWER: Text = Text::new(
    "Choose an answer to watch it happen.",
    "Wähle eine Antwort, um zuzusehen.",
);
const CHOOSE_ANY_ENTRY: Text = Text::new(
    "Choose any entry to see more.",
    "Wähle einen Eintrag, um mehr zu sehen.",
);
const CHOOSE_ENTRY: Text = Text::new(
    "Choose an entry to see why it is safe, or how it gets lost.",
    "Wähle einen Eintrag, um zu sehen, warum er sicher ist oder wie er verloren geht.",
);

/// Returns the second line of a caption without its hint to choose something.
pub fn without_hint(why: &str) -> &str {
    let hints = [CHOOSE_ANSWER, CHOOSE_ANY_ENTRY, CHOOSE_ENTRY];
    let rest = hints.iter().find_map(|hint| why.strip_suffix(hint.now()));
    rest.unwrap_or(why).trim_end()
}

fn row(table: &Table, node: NodeId) -> Option<&Row> {
    table
        .nodes()
        .find_map(|(other, row)| (other == node).then_some(row))
}

pub(crate) fn winners(candidates: &[Candidate], needed: u32) -> (String, String) {
    let winners = candidates.iter().filter(|one| one.can_win);
    let mut winners: Vec<_> = winners.map(|one| node_name(one.node).to_string()).collect();
    let Some(last) = winners.pop() else {
        return (
            say!("Nobody can win.", "Niemand kann gewinnen."),
            say!(
                "Too few nodes are running: a majority is {needed}.",
                "Zu wenige Knoten laufen: Die Mehrheit liegt bei {needed}."
            ),
        );
    };
    let says = match &*winners.join(", ") {
        "" => say!("Only {last} can win.", "Nur {last} kann gewinnen."),
        others => say!(
            "{others} or {last} can win.",
            "{others} oder {last} kann gewinnen."
        ),
    };
    let why = say!("A majority is {needed}.", "Die Mehrheit liegt bei {needed}.");
    (says, format!("{why} {CHOOSE_ANSWER}"))
}

/// Says who votes for a candidate, and why the others do not.
pub fn votes(candidate: &Candidate) -> String {
    let (mut later, mut longer) = (Vec::new(), Vec::new());
    for (voter, why) in &candidate.refusals {
        match why {
            VoteRefusal::LogBehind { theirs, ours } if theirs.term == ours.term => longer.push(*voter),
            _ => later.push(*voter),
        }
    }
    let voters = names(&candidate.votes);
    let mut text = say!("Votes: {voters}.", "Stimmen: {voters}.");
    for (nodes, why) in [
        (later, Text::new("later last term", "späterer letzter Term")),
        (
            longer,
            Text::new(
                "same last term, longer log",
                "gleicher letzter Term, längeres Log",
            ),
        ),
    ] {
        if !nodes.is_empty() {
            let nodes = names(&nodes);
            text += &say!(" Refused by {nodes}: {why}.", " Abgelehnt von {nodes}: {why}.");
        }
    }
    text
}

pub fn verdict(table: &Table, candidate: &Candidate) -> String {
    let node = node_name(candidate.node);
    let highest = table
        .rows()
        .iter()
        .flat_map(|row| row.terms.last().into_iter().chain(&row.term))
        .max();
    let is_behind = |highest: &&Term| {
        row(table, candidate.node)
            .and_then(|row| row.term)
            .is_some_and(|own| own < **highest)
    };
    if let Some(term) = highest.filter(is_behind).filter(|_| candidate.can_win) {
        say!(
            "{node} can win, once it has learned of term {term}.",
            "{node} kann gewinnen, sobald er von Term {term} erfahren hat."
        )
    } else if candidate.can_win {
        say!(
            "{node} can win the next election.",
            "{node} kann die nächste Wahl gewinnen."
        )
    } else {
        say!(
            "{node} cannot win the next election.",
            "{node} kann die nächste Wahl nicht gewinnen."
        )
    }
}

pub(crate) fn safe(table: &Table, terms: &[Term]) -> (String, String) {
    let count = terms.len();
    let says = match count {
        0 => say!("No entry is safe.", "Kein Eintrag ist sicher."),
        1 => say!(
            "Entry 1 is safe: every future leader has it.",
            "Eintrag 1 ist sicher: Jeder künftige Leader hat ihn."
        ),
        _ => say!(
            "Entries 1 to {count} are safe: every future leader has them.",
            "Die Einträge 1 bis {count} sind sicher: Jeder künftige Leader hat sie."
        ),
    };
    let mut logs = table.rows().iter().map(|row| &row.terms);
    let why = if logs.all(|log| terms.starts_with(log)) {
        say!("There is no entry to lose.", "Kein Eintrag kann verloren gehen.")
    } else if !table.doomed_entries().is_empty() {
        say!(
            "No future leader can have a crossed-out entry. {CHOOSE_ANY_ENTRY}",
            "Durchkreuzte Einträge kann kein künftiger Leader haben. {CHOOSE_ANY_ENTRY}"
        )
    } else {
        CHOOSE_ENTRY.into()
    };
    (says, why)
}

pub(crate) fn branch_name(proof: Proof) -> String {
    match proof {
        Proof::Election(node) => {
            let node = node_name(node);
            say!("{node} campaigns", "{node} kandidiert")
        }
        Proof::Loss(_, index) => say!("Loss of entry {index}", "Verlust von Eintrag {index}"),
    }
}

pub(crate) fn leads_briefly(leader: NodeId) -> (String, String) {
    let leader = node_name(leader);
    (
        say!(
            "{leader} has won, but its links begin to fail.",
            "{leader} hat gewonnen, aber seine Verbindungen fallen aus."
        ),
        say!(
            "It repairs the logs that it still reaches, one entry at a time.",
            "Er repariert die Logs, die er noch erreicht, Eintrag für Eintrag."
        ),
    )
}

pub(crate) fn leader_fails() -> (String, String) {
    (
        say!(
            "The leader crashes before the repair is complete.",
            "Der Leader stürzt ab, bevor die Reparatur fertig ist."
        ),
        say!(
            "A half-repaired log can end in an older term, which changes who can win.",
            "Ein halb repariertes Log kann in einem älteren Term enden. Das ändert, wer gewinnen kann."
        ),
    )
}

pub(crate) fn has_won(node: NodeId) -> (String, String) {
    let node = node_name(node);
    (
        say!(
            "{node} has won, and every running node has its log.",
            "{node} hat gewonnen, und jeder laufende Knoten hat sein Log."
        ),
        say!(
            "A longer log keeps its end, until a new entry conflicts with it.",
            "Ein längeres Log behält sein Ende, bis ein neuer Eintrag ihm widerspricht."
        ),
    )
}

pub(crate) fn has_lost(candidate: &Candidate) -> (String, String) {
    let node = node_name(candidate.node);
    (
        say!(
            "{node} did not get a majority.",
            "{node} hat keine Mehrheit bekommen."
        ),
        votes(candidate),
    )
}

pub(crate) fn is_lost(table: &Table, LogId { term, index }: LogId, leader: NodeId) -> (String, String) {
    let leader = node_name(leader);
    let returned = if table.rows().iter().any(|row| row.is_stopped) {
        say!(
            "Every stopped node has returned. ",
            "Jeder gestoppte Knoten ist zurück. "
        )
    } else {
        String::new()
    };
    (
        say!(
            "Entry {index} of term {term} is lost, so it was not safe.",
            "Eintrag {index} aus Term {term} ist verloren, war also nicht sicher."
        ),
        returned
            + &say!(
                "{leader} has won without it, and now no log has it.",
                "{leader} hat ohne ihn gewonnen, und jetzt steht er in keinem Log mehr."
            ),
    )
}

pub(crate) const WAY_TO_THE_TABLE: Text = Text::new("The way to the table", "Der Weg zur Tabelle");

pub(super) fn end_of_term(term: u64, has_next: bool) -> String {
    match has_next {
        true => say!("In term {term}:", "In Term {term}:"),
        false => say!(
            "Term {term}: these are the logs of the table.",
            "Term {term}: Das sind die Logs der Tabelle."
        ),
    }
}

pub fn bad_table(error: &TableError) -> String {
    let sentence = error.sentence(language());
    match error.section() {
        Some(_) => say!(
            "These logs cannot occur. {sentence}",
            "Diese Logs können nicht vorkommen. {sentence}"
        ),
        None => sentence,
    }
}
