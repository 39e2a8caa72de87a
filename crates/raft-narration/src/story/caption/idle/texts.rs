//! Texts about what waits for the next write.

use crate::i18n::Text;
use crate::nouns::node_name;
use crate::story::texts::names;
use raft_sim::{Index, NodeId, Term, say};

pub(super) fn keep_tails(followers: &[NodeId], leader: NodeId) -> String {
    let (who, leader) = (names(followers), node_name(leader));
    match followers {
        [_] => say!(
            "{who} keeps a longer log than leader {leader}.",
            "{who} behält ein längeres Log als Leader {leader}."
        ),
        _ => say!(
            "{who} keep longer logs than leader {leader}.",
            "{who} behalten längere Logs als Leader {leader}."
        ),
    }
}
pub(super) fn tails_stay_until(leader: NodeId, first: Index) -> String {
    let leader = node_name(leader);
    say!(
        "Heartbeats delete nothing: the rest stays until {leader} sends its own entry {first}.",
        "Heartbeats löschen nichts: Der Rest bleibt, bis {leader} einen eigenen Eintrag {first} sendet."
    )
}
pub(super) fn stay_dashed(first: Index, last: Index) -> String {
    match first == last {
        true => say!(
            "Entry {last} stays dashed until someone writes.",
            "Eintrag {last} bleibt gestrichelt, bis jemand schreibt."
        ),
        false => say!(
            "Entries {first} to {last} stay dashed until someone writes.",
            "Die Einträge {first} bis {last} bleiben gestrichelt, bis jemand schreibt."
        ),
    }
}
pub(super) fn counts_only_own_term(leader: NodeId, term: Term) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} counts copies only for entries of its own term {term}.",
        "{leader} zählt Kopien nur für Einträge aus seinem eigenen Term {term}."
    )
}
pub(super) const STATES_STAY_EMPTY: Text = Text::new(
    "The states stay empty until someone writes.",
    "Die Zustände bleiben leer, bis jemand schreibt.",
);
pub(super) fn commit_index_is_lost(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "Each commitIndex is 0, and only an entry of {leader}'s own term can raise it.",
        "Jeder commitIndex ist 0, und nur ein Eintrag aus dem Term von {leader} kann ihn erhöhen."
    )
}
pub(super) fn does_not_know(leader: NodeId, entry: Index) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} does not know that entry {entry} was committed.",
        "{leader} weiß nicht, dass Eintrag {entry} committet wurde."
    )
}
pub(super) fn learns_with_next_write(leader: NodeId, term: Term) -> String {
    let leader = node_name(leader);
    say!(
        "The next write commits it here too: only an entry of term {term} can raise {leader}'s commitIndex.",
        "Der nächste Befehl committet ihn auch hier: Nur ein Eintrag aus Term {term} erhöht den commitIndex von {leader}."
    )
}
pub(super) fn write(command: &str) -> String {
    say!("Write {command}", "{command} schreiben")
}
