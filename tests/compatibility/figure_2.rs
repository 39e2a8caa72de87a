//! Checks that every function, field, test and run that `docs/figure-2.md` names is where the page says.

use std::path::Path;

const PAGE: &str = include_str!("../../docs/figure-2.md");

/// Returns the name and the label of each link of the form ``[`name`][label]``.
fn links() -> impl Iterator<Item = (&'static str, &'static str)> {
    PAGE.split("[`").skip(1).map(|link| {
        let (name, rest) = link.split_once("`][").expect("a link with a label");
        (name, rest.split(']').next().unwrap())
    })
}

#[test]
fn every_link_leads_to_a_file_with_that_name_in_it() {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
    for (name, label) in links() {
        let definition = format!("[{label}]: ");
        let path = PAGE
            .lines()
            .find_map(|line| line.strip_prefix(&definition))
            .expect(label);
        let text = std::fs::read_to_string(docs.join(path)).expect(path);
        let expected = if label.starts_with("tests/") {
            vec![format!("#[test]\nfn {name}(")]
        } else if path.contains("counterexamples") {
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
