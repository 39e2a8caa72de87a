//! Texts around the questions of practice.

use crate::i18n::Text;
use raft_lab::modes::practice::{Kinds, Plan, texts};
use raft_sim::say;

pub(super) const WATCH: Text = Text::new("Watch it", "Ansehen");
pub(super) const CHECK: Text = Text::new("Check", "Prüfen");
pub(super) const NONE: Text = Text::new("None of them", "Keinen");
pub(super) const NEXT: Text = Text::new("Next", "Weiter");
pub(super) const RIGHT: Text = Text::new("Right.", "Richtig.");
pub(super) const WRONG: Text = Text::new("Not quite.", "Nicht ganz.");
pub(super) const IS_RIGHT: Text = Text::new(" (right)", " (richtig)");
pub(super) const MORE: Text = Text::new("More of those", "Mehr davon");
pub(super) const NEW_ROUND: Text = Text::new("New round", "Neue Runde");

pub(super) fn position(number: usize) -> String {
    let (number, all) = (number + 1, Plan::QUESTIONS);
    say!("{number} of {all}", "{number} von {all}")
}

/// Returns the sentence that ends a round, and its second line.
pub(super) fn result(marks: &[bool], missed: Kinds) -> (String, String) {
    let (right, all) = (marks.iter().filter(|is_right| **is_right).count(), marks.len());
    let kinds = missed
        .iter()
        .map(|kind| texts::kind(kind).now())
        .collect::<Vec<_>>()
        .join(", ");
    let advice = match missed {
        Kinds::NONE => say!(
            "Another round has other logs.",
            "Eine neue Runde hat andere Logs."
        ),
        _ => say!("What went wrong: {kinds}.", "Das ging schief: {kinds}."),
    };
    (
        say!("{right} of {all} were right.", "{right} von {all} waren richtig."),
        advice,
    )
}
