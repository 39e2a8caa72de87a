//! This project's own lints, for rules that neither rustc nor clippy can check.

mod files;
mod layers;
mod page_sources;
mod text_places;
mod vocabulary;

use std::fs;
use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::failure::Failure;
use crate::root;

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Finding {
    /// Path relative to the top of the checkout.
    file: String,
    /// Line number, counted from 1. `None` if the finding is about the whole file.
    line: Option<usize>,
    /// The problem, and how to fix it.
    said: String,
}

pub(crate) struct Source {
    name: String,
    text: String,
}

impl Source {
    fn finding(&self, line: Option<usize>, said: impl Into<String>) -> Finding {
        Finding {
            file: self.name.clone(),
            line,
            said: said.into(),
        }
    }

    /// Returns the lines with their numbers, counted from 1.
    fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        self.text.lines().enumerate().map(|(at, line)| (at + 1, line))
    }

    fn is_rust(&self) -> bool {
        has_ending(&self.name, "rs")
    }
}

fn has_ending(name: &str, ending: &str) -> bool {
    Path::new(name)
        .extension()
        .is_some_and(|extension| extension == ending)
}

/// A rule, and the function that checks it in all files.
type Lint = (&'static str, fn(&[Source]) -> Vec<Finding>);

const LINTS: &[Lint] = &[
    (
        "Rust files begin with their purpose",
        files::begins_with_its_purpose,
    ),
    (
        "the page has no inline styles and no raw markup",
        page_sources::no_inline_styles_or_markup,
    ),
    (
        "colours are defined only in tokens.css",
        page_sources::colours_are_in_tokens,
    ),
    (
        "German texts use the words of docs/translating.md",
        vocabulary::german_follows_glossary,
    ),
    (
        "the page explains every event of the core",
        vocabulary::core_events_are_explained,
    ),
    (
        "the page's texts are where translators find them",
        text_places::texts_are_translatable,
    ),
    (
        "the layers of web import only downwards",
        layers::web_imports_only_downwards,
    ),
];

pub(crate) fn run(args: Args) -> Result<(), Failure> {
    args.finish()?;
    check().map(|_| ())
}

/// Runs every lint and prints the findings. Returns the number of lints.
pub(crate) fn check() -> Result<usize, Failure> {
    let sources = sources()?;
    let mut failed = 0;
    for (rule, lint) in LINTS {
        let findings = lint(&sources);
        if findings.is_empty() {
            println!("  ok      {rule}");
            continue;
        }
        failed += 1;
        println!("  FAILED  {rule}");
        for Finding { file, line, said } in findings {
            let line = line.map(|line| format!(":{line}")).unwrap_or_default();
            println!("            {file}{line}: {said}");
        }
    }
    if failed > 0 {
        return Err(Failure::Checks {
            summary: format!("{failed} of {} lints failed", LINTS.len()),
        });
    }
    Ok(LINTS.len())
}

/// Returns the source files in `crates`, `tools`, `web` and `tests`, and `index.html`.
fn sources() -> Result<Vec<Source>, Failure> {
    let mut found = Vec::new();
    for place in ["crates", "tools", "web", "tests", "index.html"] {
        collect(&root::root().join(place), &mut found)?;
    }
    found.sort();
    let read = |path: &PathBuf| {
        let text = fs::read_to_string(path).map_err(Failure::file("reading", path))?;
        Ok(Source {
            name: root::shown(path),
            text,
        })
    };
    found.iter().map(read).collect()
}

fn collect(path: &Path, found: &mut Vec<PathBuf>) -> Result<(), Failure> {
    let ours = ["rs", "css", "js", "ts", "mjs", "html"];
    if path.is_file() {
        if path
            .extension()
            .and_then(|ending| ending.to_str())
            .is_some_and(|ending| ours.contains(&ending))
        {
            found.push(path.to_path_buf());
        }
        return Ok(());
    }
    if !path.is_dir()
        || path.ends_with("node_modules")
        || path.ends_with("results")
        || path.ends_with("target")
    {
        return Ok(());
    }
    for entry in fs::read_dir(path)
        .map_err(Failure::file("reading the folder", path))?
        .flatten()
    {
        collect(&entry.path(), found)?;
    }
    Ok(())
}
