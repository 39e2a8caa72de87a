//! This project's own lints, for rules that neither rustc nor clippy can check. Each is a test.

mod contrast;
mod explanations;
mod forbidden;
mod layers;
mod quotations;
mod texts;

use crate::shell::sh;

struct Source {
    /// The path from the root of the checkout.
    name: String,
    text: String,
}

impl Source {
    fn new(name: &str, text: &str) -> Self {
        let (name, text) = (name.to_owned(), text.to_owned());
        Self { name, text }
    }

    /// Returns a problem with its file and line. Lines count from 0 here.
    fn finding(&self, line: usize, problem: &str) -> String {
        format!("{}:{}: {problem}", self.name, line + 1)
    }

    fn is_rust(&self) -> bool {
        self.name.ends_with(".rs")
    }

    fn is_test(&self) -> bool {
        self.name.ends_with("tests.rs") || self.name.contains("/tests/")
    }

    /// Returns the path below `src` in one of the crates of the page.
    fn page_path(&self) -> Option<&str> {
        let mut roots = ["web/src/", "crates/raft-lab/src/", "crates/raft-narration/src/"].into_iter();
        roots.find_map(|root| self.name.strip_prefix(root))
    }

    /// Returns true if this file may contain texts for users.
    fn has_texts(&self) -> bool {
        self.page_path().is_some_and(|path| {
            let is_module = path.ends_with("texts.rs") || path.contains("texts/");
            is_module
                || path.starts_with("i18n/")
                || ["command/table.rs", "conditions/presets/table.rs"].contains(&path)
        })
    }
}

/// Returns the source files at or below `name`.
fn sources(name: &str) -> Vec<Source> {
    let (_, extension) = name.rsplit_once('.').unwrap_or_default();
    if ["rs", "css", "js", "ts", "mjs", "html"].contains(&extension) {
        return vec![Source::new(name, &sh().read_file(name).unwrap())];
    }
    let paths = sh().read_dir(name).unwrap_or_default();
    let entries = paths.iter().filter_map(|path| path.file_name()?.to_str());
    entries
        .filter(|entry| !["node_modules", "results", "target"].contains(entry))
        .flat_map(|entry| sources(&format!("{name}/{entry}")))
        .collect()
}

/// Runs a lint on every source file.
#[track_caller]
fn assert_clean(lint: impl Fn(&Source) -> Vec<String>) {
    let all = ["crates", "tools", "web", "tests", "index.html"].map(sources);
    assert!(all.iter().all(|sources| !sources.is_empty()));
    let findings: Vec<_> = all.iter().flatten().flat_map(lint).collect();
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

fn missing_purpose(source: &Source) -> Vec<String> {
    let lacks_module_doc = source.is_rust() && !source.text.starts_with("//!");
    Vec::from_iter(
        lacks_module_doc.then(|| source.finding(0, "begin with `//!`, and say what the file is for")),
    )
}

#[test]
fn rust_files_begin_with_their_purpose() {
    assert_eq!(missing_purpose(&Source::new("a.rs", "fn f() {}")).len(), 1);
    assert_eq!(missing_purpose(&Source::new("a.js", "f()")).len(), 0);
    assert_clean(missing_purpose);
}
