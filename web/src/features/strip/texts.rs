//! Texts of the page of a strip.

use crate::i18n::{self, Text};
use raft_lab::say;
use raft_lab::strip::Strip;
use raft_lab::strip::history::Verdict;
use raft_lab::strip::logs::Logs;
use raft_sim::{Term, node_name};

pub(super) const WITH_PAPER: Text = Text::new("With the paper’s rule", "Mit der Regel des Papers");
pub(super) const WITH_YOURS: Text = Text::new("With your Raft", "Mit deinem Raft");
pub(super) const SAVE: Text = Text::new("Save picture", "Bild sichern");
const KEY: Text = Text::new(
    "Dashed: not committed. Pale: committed, unknown to this node. Filled: known to be committed. Struck: just lost. Thick outline: the entry to watch. Crown: leader, with “start” as its first entry. Arrow: a message.",
    "Gestrichelt: nicht committet. Blass: committet, ohne dass der Knoten es weiß. Gefüllt: als committet bekannt. Durchgestrichen: gerade verloren. Dicker Rand: der verfolgte Eintrag. Krone: Leader, mit „Start“ als erstem Eintrag. Pfeil: eine Nachricht.",
);
const KEY_OF_HISTORY: Text = Text::new(
    "Each picture shows the end of a term. A cell shows the term of its entry; the first of each term is the leader’s no-op. Dashed: not committed. Pale: committed, unknown to this node. Filled: known to be committed. Crown: leader. Tick: voted for it. Cross: refused.",
    "Jedes Bild zeigt das Ende eines Terms. Eine Zelle zeigt den Term ihres Eintrags; der erste jedes Terms ist der No-op des Leaders. Gestrichelt: nicht committet. Blass: committet, ohne dass der Knoten es weiß. Gefüllt: als committet bekannt. Krone: Leader. Haken: Stimme gegeben. Kreuz: verweigert.",
);
const KEY_OF_REASON: Text = Text::new(
    "The picture is your table. Thick outline: an entry that stood in the way. Cross: cannot have voted for the leader. This assumes that the members never changed, and that no disk was wiped.",
    "Das Bild ist deine Tabelle. Dicker Rand: ein Eintrag, der im Weg stand. Kreuz: kann den Leader nicht gewählt haben. Vorausgesetzt ist, dass die Mitglieder nie gewechselt haben und dass keine Platte gelöscht wurde.",
);
pub(super) const NO_REPLAY: Text = Text::new(
    "The run with the paper’s rule is too long to show.",
    "Der Lauf mit der Regel des Papers ist zu lang für diese Ansicht.",
);

pub(super) fn key(strip: &Strip) -> &'static str {
    match strip.answer().map(|answer| &answer.verdict) {
        _ if strip.panels.is_empty() => "",
        None => KEY.now(),
        Some(Verdict::Yes(_)) => KEY_OF_HISTORY.now(),
        Some(_) => KEY_OF_REASON.now(),
    }
}

pub(super) fn by_term(term: Term) -> String {
    say!("Show how, by term {term}", "Zeigen, wie: bis Term {term}")
}

pub(super) fn with_nodes(nodes: usize) -> String {
    say!("Show how, with {nodes} nodes", "Zeigen, wie: mit {nodes} Knoten")
}

pub(super) fn subtitle(strip: &Strip) -> String {
    let remark = strip.answer().map(|answer| answer.remark.clone() + " ");
    remark.unwrap_or_default() + &omitted(strip.omitted)
}

fn omitted(panels: usize) -> String {
    match panels {
        0 => String::new(),
        _ => say!(
            "Earlier panels left out: {panels}.",
            "Frühere Bilder ausgelassen: {panels}."
        ),
    }
}

/// The picture in words, for a screen reader.
pub(super) fn logs(logs: &Logs) -> String {
    let mut text = String::new();
    for row in &logs.rows {
        let mut parts = row.labels.clone();
        parts.extend(row.leads.then(|| "Leader".to_owned()));
        for cell in row.cells.iter().filter(|cell| !cell.is_lost) {
            let term = cell.entry.as_ref().map(|entry| i18n::term(entry.id.term.0));
            parts.push(format!("{} {}", cell.text, term.unwrap_or_default()));
        }
        text += &format!("{}: {}. ", node_name(row.node), parts.join(", "));
    }
    text
}
