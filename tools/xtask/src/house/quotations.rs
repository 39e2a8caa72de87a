//! A lint that keeps the code that ARCHITECTURE.md quotes true.
//!
//! A block of Rust or CSS quotes the source file that was linked last. The line `// ...` stands for lines left out.

use crate::shell::sh;

/// Returns each quoted file with the pieces that are quoted from it.
fn quotations(guide: &str) -> Vec<(&str, Vec<String>)> {
    let mut file = "";
    let mut found = Vec::new();
    for (position, part) in guide.split("```").enumerate() {
        if position % 2 == 0 {
            let links = part.split("](").skip(1).filter_map(|rest| rest.split(')').next());
            let sources = links.filter(|link| link.ends_with(".rs") || link.ends_with(".css"));
            file = sources.last().unwrap_or(file);
        } else if let Some(("rust" | "css", code)) = part.split_once('\n') {
            found.push((file, code.split("// ...").map(without_layout).collect()));
        }
    }
    found
}

fn without_layout(code: &str) -> String {
    code.split_whitespace().collect()
}

/// Returns the first piece that `source` does not have, after the pieces before it.
fn first_missing<'a>(pieces: &'a [String], source: &str) -> Option<&'a String> {
    let source = without_layout(source);
    let mut rest = source.as_str();
    pieces.iter().find(|piece| {
        let after = rest.split_once(piece.as_str()).map(|(_, after)| after);
        rest = after.unwrap_or(rest);
        after.is_none()
    })
}

#[test]
fn architecture_guide_quotes_code_that_is_in_the_linked_files() {
    let guide = sh().read_file("ARCHITECTURE.md").unwrap();
    let quotations = quotations(&guide);
    assert!(!quotations.is_empty());
    for (file, pieces) in quotations {
        let missing = first_missing(&pieces, &sh().read_file(file).unwrap());
        assert_eq!(missing, None, "ARCHITECTURE.md quotes this from {file}");
    }
}

#[test]
fn changed_or_reordered_quotation_is_reported() {
    let found = quotations("[a](a.rs), [b](b.rs) and [c](c.md):\n```rust\none();\n// ...\ntwo();\n```");
    let [("b.rs", pieces)] = &found[..] else {
        panic!("{found:?}");
    };
    assert_eq!(first_missing(pieces, "  one();\n  more();\n  two();"), None);
    assert_eq!(first_missing(pieces, "one(1); two();").unwrap(), "one();");
    assert_eq!(first_missing(pieces, "two(); one();").unwrap(), "two();");
}
