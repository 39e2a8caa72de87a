//! The runs that refute the prepared edits. Several tests need them, and the search takes seconds.

use raft_narration::story::rules::prepared::{PREPARED_EDITS, PreparedEdit};
use raft_sim::Recording;
use raft_sim::edits::{EditSearch, Expression};
use std::sync::LazyLock;

/// Words from the questions of the edits that do no harm.
const HARMLESS: [&str; 3] = ["term of a reply", "half of the copies", "for later"];

fn is_harmless(edit: &PreparedEdit) -> bool {
    HARMLESS.iter().any(|words| edit.question.contains(words))
}

fn refute(edit: &PreparedEdit) -> Option<Recording> {
    let expression = Expression::parse(edit.rule, &edit.text()).unwrap();
    let mut search = EditSearch::new(&[expression], 0, EditSearch::EVENTS);
    while search.step() {}
    Some(search.finding()?.recording.clone())
}

/// The question of each harmful edit, and the run that refutes it.
pub(crate) static REFUTED: LazyLock<Vec<(&str, Recording)>> = LazyLock::new(|| {
    let harmful = PREPARED_EDITS.iter().filter(|edit| !is_harmless(edit));
    let refuted = |edit: &PreparedEdit| {
        let question = edit.question.now();
        (question, refute(edit).expect(question))
    };
    harmful.map(refuted).collect()
});

#[test]
#[ignore = "three searches use their whole budget"]
fn search_refutes_no_harmless_prepared_edit() {
    let harmless = PREPARED_EDITS.iter().filter(|edit| is_harmless(edit));
    assert_eq!(Vec::from_iter(harmless.map(refute)), HARMLESS.map(|_| None));
}
