//! Texts for the lines about retries.

use crate::nouns::node_name;
use crate::story::lines::command::Entry;
use crate::story::lines::{Fact, LineContent, State};
use crate::story::texts::{CLIENT, names};
use raft_sim::kv::Answer;
use raft_sim::{Index, NodeId, say};

/// `across_to` is the next node, if a split separates it from the one that was `asked`.
pub(super) fn retried(name: &str, asked: NodeId, is_silent: bool, across_to: Option<NodeId>) -> LineContent {
    let asked = node_name(asked);
    let why = if is_silent {
        say!(
            "{asked} did not answer in time",
            "{asked} hat nicht rechtzeitig geantwortet"
        )
    } else {
        say!(
            "{asked} could not confirm it",
            "{asked} konnte es nicht bestätigen"
        )
    };
    LineContent {
        subject: CLIENT.into(),
        says: match across_to.map(node_name) {
            Some(node) => say!(
                "sends {name} again, to {node} across the split",
                "schickt {name} noch einmal, an {node} auf der anderen Seite"
            ),
            None => say!("sends {name} again", "schickt {name} noch einmal"),
        },
        why,
        ..LineContent::default()
    }
}

/// Returns `None` unless the state machine has rejected the command.
pub(super) fn failed(name: &str, answer: &Answer) -> Option<LineContent> {
    let reason = match answer {
        Answer::Unequal { key, value } => say!("{key} is {value}", "{key} ist {value}"),
        Answer::Missing { key } => say!("{key} has no value", "{key} hat keinen Wert"),
        Answer::Overflow { key, .. } => say!("{key} would overflow", "{key} würde überlaufen"),
        _ => return None,
    };
    Some(LineContent {
        subject: name.to_owned(),
        says: say!("has failed", "ist gescheitert"),
        why: say!(
            "{reason}, so the committed entry changes nothing",
            "{reason}, also ändert der committete Eintrag nichts"
        ),
        ..LineContent::default()
    })
}

pub(super) fn has_answer(name: &str, node: NodeId) -> LineContent {
    let node = node_name(node);
    LineContent {
        subject: CLIENT.into(),
        says: say!("has its answer to {name}", "hat seine Antwort auf {name}"),
        why: say!("It came from {node}", "Sie kam von {node}"),
        ..LineContent::default()
    }
}

pub(super) fn answered(name: &str, node: NodeId, first: NodeId) -> LineContent {
    let first = node_name(first);
    LineContent {
        subject: names(&[node]),
        says: say!("answers the client", "antwortet dem Client"),
        why: say!(
            "{first} had accepted {name}, but did not confirm it, so the client asked again",
            "{first} hatte {name} angenommen, aber nicht bestätigt, also hat der Client erneut gefragt"
        ),
        ..LineContent::default()
    }
}

pub(super) fn repeated(name: &str, committed: &[Index], entry: &Entry, deduplicates: bool) -> LineContent {
    let (first, again, leader) = (committed[0], entry.id.index, node_name(entry.leader));
    let content = LineContent {
        subject: name.to_owned(),
        term: Some(entry.id.term),
        ..LineContent::default()
    };
    if deduplicates {
        return LineContent {
            says: say!("is applied only once", "wird nur einmal angewendet"),
            fact: Some(Fact::AppliedOnce),
            why: say!(
                "The client sent it again, so entries {first} and {again} both hold it. {leader} skips entry {again}",
                "Der Client hat es erneut geschickt, also steht es in den Einträgen {first} und {again}. {leader} überspringt Eintrag {again}"
            ),
            ..content
        };
    }
    LineContent {
        says: match committed.len() {
            2 => say!("is applied twice", "wird zweimal angewendet"),
            count => say!("is applied {count} times", "wird {count}-mal angewendet"),
        },
        why: say!(
            "Entries {first} and {again} both hold it, and no session recognizes the retry. {leader} answers with the later result",
            "Die Einträge {first} und {again} enthalten es beide, und keine Sitzung erkennt die Wiederholung. {leader} antwortet mit dem späteren Ergebnis"
        ),
        state: State::Bad,
        ..content
    }
}
