//! Checks that every function, field, test and run that `docs/figure-2.md` names is where the page says.

use raft_sim::{Invariant, Recording};
use std::path::Path;

const FIGURE_2_DOC: &str = include_str!("../../docs/figure-2.md");

/// Returns the name and the label of each link of the form ``[`name`][label]``.
fn links() -> impl Iterator<Item = (&'static str, &'static str)> {
    FIGURE_2_DOC.split("[`").skip(1).map(|link| {
        let (name, rest) = link.split_once("`][").expect("a link with a label");
        (name, rest.split(']').next().unwrap())
    })
}

#[test]
fn every_link_leads_to_a_file_with_that_name_in_it() {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
    for (name, label) in links() {
        let definition = format!("[{label}]: ");
        let path = FIGURE_2_DOC
            .lines()
            .find_map(|line| line.strip_prefix(&definition))
            .expect(label);
        let text = std::fs::read_to_string(docs.join(path)).expect(path);
        let expected = if label.starts_with("tests/") {
            vec![format!("#[test]\nfn {name}(")]
        } else if Path::new(path)
            .extension()
            .is_some_and(|extension| extension == "json")
        {
            vec![format!("\"{name}\"")]
        } else {
            vec![format!(" fn {name}("), format!(" {name}: ")]
        };
        assert!(
            expected.iter().any(|part| text.contains(part)),
            "{path} has no `{name}`"
        );
    }
    assert!(links().count() > 90);
}

#[test]
fn sample_run_goes_on_until_a_term_has_two_leaders() {
    let mut commands = FIGURE_2_DOC
        .lines()
        .filter_map(|line| line.strip_prefix("raftarium replay "));
    let path = commands.next().and_then(|rest| rest.split(' ').next()).unwrap();
    let text =
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)).expect(path);
    let cluster = Recording::from_json(&text).unwrap().replay().unwrap();
    let mut violated = cluster.violations().map(|(_, violation)| violation.invariant());
    assert!(violated.any(|invariant| invariant == Invariant::ElectionSafety));
}
