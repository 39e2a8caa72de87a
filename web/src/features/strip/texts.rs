//! Texts of the page of a strip.

use crate::i18n::Text;
use raft_narration::strip::Strip;
use raft_sim::{Term, say};

pub(super) const WITH_PAPER: Text = Text::new("With the paper’s rule", "Mit der Regel des Papers");
pub(super) const WITH_YOURS: Text = Text::new("With your Raft", "Mit deinem Raft");
pub(super) const SAVE: Text = Text::new("Save picture", "Bild sichern");
pub(super) const NO_REPLAY: Text = Text::new(
    "The run with the paper’s rule is too long to show.",
    "Der Lauf mit der Regel des Papers ist zu lang für diese Ansicht.",
);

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

/// The sentences of the key.
pub(super) mod key {
    use crate::i18n::Text;

    pub(in super::super) const OF_REASON: Text = Text::new(
        "The picture is your table. Thick outline: an entry that stood in the way. Cross: cannot have voted for the leader. This assumes that the members never changed, and that no disk was wiped.",
        "Das Bild ist deine Tabelle. Dicker Rand: ein Eintrag, der im Weg stand. Kreuz: kann den Leader nicht gewählt haben. Vorausgesetzt ist, dass die Mitglieder nie gewechselt haben und dass keine Platte gelöscht wurde.",
    );
    pub(in super::super) const OF_HISTORY: Text = Text::new(
        "Each picture shows the end of a term. A cell shows the term of its entry; the first of each term is the leader’s no-op.",
        "Jedes Bild zeigt das Ende eines Terms. Eine Zelle zeigt den Term ihres Eintrags; der erste jedes Terms ist der No-op des Leaders.",
    );
    pub(in super::super) const STATUS: Text = Text::new(
        "Dashed: not committed. Pale: committed, unknown to this node. Filled: known to be committed.",
        "Gestrichelt: nicht committet. Blass: committet, ohne dass der Knoten es weiß. Gefüllt: als committet bekannt.",
    );
    pub(in super::super) const FOLDED: Text = Text::new(
        "Gray: the entries with these indexes.",
        "Grau: die Einträge mit diesen Indizes.",
    );
    pub(in super::super) const STRUCK: Text =
        Text::new("Struck: just lost.", "Durchgestrichen: gerade verloren.");
    pub(in super::super) const FOLLOWED: Text = Text::new(
        "Thick outline: the entry to watch.",
        "Dicker Rand: der verfolgte Eintrag.",
    );
    pub(in super::super) const MEMBERS: Text = Text::new(
        "Names in a cell: the members from there on.",
        "Namen in einer Zelle: die Mitglieder ab dort.",
    );
    pub(in super::super) const CROWN: Text = Text::new("Crown: leader.", "Krone: Leader.");
    pub(in super::super) const START: Text = Text::new(
        "“start”: a leader’s first entry.",
        "„Start“: der erste Eintrag eines Leaders.",
    );
    pub(in super::super) const ARROW: Text = Text::new("Arrow: a message.", "Pfeil: eine Nachricht.");
    pub(in super::super) const TICK: Text = Text::new("Tick: voted for it.", "Haken: Stimme gegeben.");
    pub(in super::super) const CROSS: Text = Text::new("Cross: refused.", "Kreuz: verweigert.");
    pub(in super::super) const CUT_OFF: Text = Text::new(
        "Cut off: after the election, and after what it has sent or received.",
        "Getrennt: nach der Wahl und nach dem, was er gesendet oder erhalten hat.",
    );
}
