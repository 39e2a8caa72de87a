//! Texts for several kinds of events in the story panel.

use crate::format::span;
use crate::i18n::{Text, language};
pub use crate::nouns::names;
use crate::nouns::node_name;
use raft_sim::{Micros, NodeId, Term, say};

pub const STORY: Text = Text::new("Story", "Verlauf");
pub const EMPTY: Text = Text::new("Nothing has happened yet.", "Noch ist nichts passiert.");
pub const NOW: Text = Text::new("now", "jetzt");

pub const CLIENT: Text = Text::new("The client", "Der Client");
pub const YOU: Text = Text::new("You", "Du");

/// A number as a word, up to seven.
pub(super) fn number(count: u32) -> String {
    let words = [
        Text::new("none", "keiner"),
        Text::new("one", "einer"),
        Text::new("two", "zwei"),
        Text::new("three", "drei"),
        Text::new("four", "vier"),
        Text::new("five", "fünf"),
        Text::new("six", "sechs"),
        Text::new("seven", "sieben"),
    ];
    let word = usize::try_from(count).ok().and_then(|count| words.get(count));
    word.map_or_else(|| count.to_string(), |word| Text::to_owned(*word))
}

/// Returns the verb form for this number of nodes.
pub(super) fn plural(nodes: usize, one: Text, more: Text) -> &'static str {
    if nodes == 1 { one.now() } else { more.now() }
}

pub(super) const CAN_SINGULAR: Text = Text::new("can", "kann");
pub(super) const CAN_PLURAL: Text = Text::new("can", "können");

pub(super) fn gets_no_answer(node: NodeId, from: &[NodeId]) -> String {
    let (node, from) = (node_name(node), names(from));
    say!(
        "{node} gets no answer from {from}, so it cannot count a majority",
        "{node} bekommt von {from} keine Antwort und kann deshalb keine Mehrheit zählen"
    )
}

pub(super) fn reaches_majority(leader: NodeId, has_majority: bool) -> String {
    let leader = node_name(leader);
    match has_majority {
        true => say!(
            "{leader} still reaches a majority",
            "{leader} erreicht noch eine Mehrheit"
        ),
        false => say!("{leader} reaches no majority", "{leader} erreicht keine Mehrheit"),
    }
}

pub(super) fn link_is_cut(to: NodeId) -> String {
    let to = node_name(to);
    say!("Its link to {to} is cut", "Seine Verbindung zu {to} ist getrennt")
}

pub(super) const IS_IGNORED: Text = Text::new(
    "It raises its term, but with check-quorum the others ignore it",
    "Er erhöht seinen Term, aber mit Check-Quorum ignorieren ihn die anderen",
);

/// `older` are the nodes that still lead older terms.
pub fn leads(term: Term, older: &[(NodeId, Term)]) -> String {
    let others = match older {
        [] => return say!("is leader of term {term}", "ist Leader in Term {term}"),
        [(node, older)] => {
            let node = node_name(*node);
            say!(
                "{node} is still leader of term {older}",
                "{node} ist noch Leader in Term {older}"
            )
        }
        _ => {
            let who = names(&Vec::from_iter(older.iter().map(|(node, _)| *node)));
            say!(
                "{who} are still leaders of older terms",
                "{who} sind noch Leader in älteren Terms"
            )
        }
    };
    say!(
        "is leader of term {term}, and {others}",
        "ist Leader in Term {term}, und {others}"
    )
}
pub(super) fn was_leader(term: Term) -> String {
    say!("It was leader of term {term}", "Er war Leader in Term {term}")
}
pub(super) const TIMERS: Text = Text::new(
    "The rings are timers: when one runs out, its node starts an election",
    "Die Ringe sind Timer: Läuft einer ab, startet sein Knoten eine Wahl",
);
/// "three are needed", or "one is needed".
pub(super) fn are_needed(count: u32) -> String {
    let word = number(count);
    match count {
        1 => say!("one is needed", "nötig ist einer"),
        _ => say!("{word} are needed", "nötig sind {word}"),
    }
}
pub(super) fn too_slow(transit: Micros, timeout: Micros) -> String {
    let (transit, timeout) = (span(transit), span(timeout));
    say!(
        "A message takes {transit}, so an election timer ({timeout}) runs out before an answer returns: no leader can last",
        "Eine Nachricht braucht {transit}, also läuft ein Wahl-Timer ({timeout}) ab, bevor eine Antwort kommt: Kein Leader kann sich halten"
    )
}
/// A reason, followed by the section of the paper: "known to be on 3 of 5 disks (Raft paper, §5.4.2)".
pub fn cited_reason(why: Option<&str>, section: Option<&str>) -> String {
    match (why.filter(|why| !why.is_empty()), section.map(citation)) {
        (Some(why), Some(section)) => format!("{why} ({section})"),
        (Some(why), None) => why.to_owned(),
        (None, Some(section)) => section,
        (None, None) => String::new(),
    }
}

/// A section with the name of its source. Sections of the dissertation already have it.
pub(crate) fn citation(section: &str) -> String {
    let reference = raft_sim::story::section(section, language());
    if section.contains("dissertation") {
        return reference;
    }
    say!("Raft paper, {reference}", "Raft-Paper, {reference}")
}

pub(crate) const SESSION_SHORT: Text = Text::new("session", "Sitzung");

/// The cell of a configuration that adds `count` learners.
pub(crate) fn adds_learners(who: &str, count: usize) -> String {
    if count == 1 {
        say!("+{who} learns", "+{who} lernt")
    } else {
        say!("+{who} learn", "+{who} lernen")
    }
}
