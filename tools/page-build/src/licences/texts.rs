//! Collects the licence texts of one crate.

use std::path::Path;

use anyhow::{Context, Result, ensure};

use super::Part;
use super::crates::Crate;
use crate::files::{list, name_of, read, read_text};

pub(super) const MIT: &str = include_str!("../../licences/MIT.txt");

/// SPDX identifiers, each with a phrase by which its text is recognised.
const PHRASES: [(&str, &str); 9] = [
    (
        "Apache-2.0",
        "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION",
    ),
    ("BSD-3-Clause", "Redistributions in binary form must reproduce"),
    ("BSL-1.0", "Boost Software License - Version 1.0"),
    ("CC0-1.0", "CC0 1.0 Universal"),
    (
        "ISC",
        "Permission to use, copy, modify, and/or distribute this software",
    ),
    (
        "MIT",
        "Permission is hereby granted, free of charge, to any person obtaining a copy of this",
    ),
    ("MPL-2.0", "Mozilla Public License Version 2.0"),
    ("Unicode-3.0", "UNICODE LICENSE V3"),
    ("Zlib", "Altered source versions must be plainly marked as such"),
];

/// For crates that were published without the text of their licence.
const STANDARD_TEXTS: [(&str, &str); 3] = [
    ("MIT", MIT),
    ("ISC", include_str!("../../licences/ISC.txt")),
    ("BSL-1.0", include_str!("../../licences/BSL-1.0.txt")),
];

/// Fails unless there is a text for each licence that the crate requires.
pub(super) fn of_crate(dependency: &Crate) -> Result<Part> {
    let Crate {
        name,
        version,
        licence,
        repository,
        directory,
    } = dependency;
    let mut texts = Vec::new();
    add_files(directory, &mut texts)?;
    let required = requirements(licence);
    if let [choice] = &required[..]
        && choice.contains(&"MIT")
        && texts.iter().any(|text| is_text_of("MIT", text))
    {
        // We may choose, and the variants of Apache's text would be most of the file.
        let is_alternative = |text: &str| is_text_of("Apache-2.0", text) && !is_text_of("MIT", text);
        texts.retain(|text| !(choice.contains(&"Apache-2.0") && is_alternative(text)));
    }
    for choice in &required {
        if choice
            .iter()
            .any(|id| texts.iter().any(|text| is_text_of(id, text)))
        {
            continue;
        }
        let standard = STANDARD_TEXTS.iter().find(|(id, _)| choice.contains(id));
        let (id, text) = standard.with_context(|| {
            format!(
                "{name} {version} has no known text for its licence `{licence}`. Add a phrase of its text, or \
                 the standard text, to tools/page-build/src/licences/texts.rs"
            )
        })?;
        let manifest = read_text(&directory.join("Cargo.toml"))?;
        let authors = authors(&manifest).unwrap_or_else(|| format!("the authors of {name}"));
        texts.push(format!(
            "Published without its licence text. This is the standard text of {id}, with the authors.\n\n\
             Copyright (c) {authors}\n\n{text}"
        ));
    }
    // Section 3.2 of the MPL.
    if licence.contains("MPL-") {
        ensure!(
            !repository.is_empty(),
            "{name} {version} is under the MPL, but its manifest has no `repository` to name as its source"
        );
        texts.push(format!(
            "The source code of {name} {version} is available under the Mozilla Public License from\n\
             {repository}, and with `cargo info {name}@{version}`, which downloads it."
        ));
    }
    let heading = format!("{name} {version} ({licence}) {repository}");
    Ok(Part {
        heading: heading.trim_end().to_owned(),
        texts,
    })
}

/// Splits an SPDX expression into lists, from each of which one licence must be obeyed. Ignoring parentheses
/// can only make that stricter.
fn requirements(expression: &str) -> Vec<Vec<&str>> {
    // `/` is Cargo's former spelling of `OR`.
    let separators = [' ', '(', ')', '/', '+'];
    let is_licence = |word: &&str| !["", "OR"].contains(word);
    expression
        .split(" AND ")
        .map(|choice| choice.split(separators).filter(is_licence).collect())
        .collect()
}

fn is_text_of(licence: &str, text: &str) -> bool {
    let phrase = PHRASES.iter().find(|(id, _)| *id == licence);
    phrase.is_some_and(|(_, phrase)| on_one_line(text).contains(phrase))
}

pub(super) fn on_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Also looks into subdirectories, where bundled code has its own licences.
fn add_files(directory: &Path, texts: &mut Vec<String>) -> Result<()> {
    let is_notice = |path: &Path| {
        let name = name_of(path).to_lowercase();
        let words = ["license", "licence", "copying", "copyright", "notice"];
        words.iter().any(|word| name.contains(word)) && !name.ends_with(".rs")
    };
    // The REUSE convention has files such as `LICENSES/MIT.txt`.
    let has_only_licences = name_of(directory) == "LICENSES";
    for path in list(directory)? {
        if path.is_dir() {
            add_files(&path, texts)?;
        } else if has_only_licences || is_notice(&path) {
            texts.push(String::from_utf8_lossy(&read(&path)?).into_owned());
        }
    }
    Ok(())
}

/// Returns the names in the list `authors` of a manifest.
fn authors(manifest: &str) -> Option<String> {
    let (list, _) = manifest.split_once("\nauthors = [")?.1.split_once(']')?;
    let entries = list.split('"').skip(1).step_by(2);
    let names: Vec<_> = entries.filter_map(|entry| entry.split(" <").next()).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    const APACHE: &str = "TERMS AND CONDITIONS FOR USE,\nREPRODUCTION, AND DISTRIBUTION";

    /// Returns the texts of a crate that has these files.
    fn texts(licence: &str, files: &[(&str, &str)]) -> Result<Vec<String>> {
        let (process, thread) = (std::process::id(), std::thread::current().id());
        let directory = std::env::temp_dir().join(format!("raftarium-licences-{process}-{thread:?}"));
        let manifest = "[package]\nauthors = [\n    \"Ann <ann@example.org>\",\n    \"Bob\",\n]\n";
        for (name, text) in [&[("Cargo.toml", manifest)], files].concat() {
            let path = directory.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        let part = of_crate(&Crate {
            name: "a".to_owned(),
            version: "1.0.0".to_owned(),
            licence: licence.to_owned(),
            repository: String::new(),
            directory: directory.clone(),
        });
        fs::remove_dir_all(directory).unwrap();
        Ok(part?.texts)
    }

    #[test]
    fn crate_without_a_licence_text_gets_the_standard_text_with_its_authors() {
        // Git on Windows checks out a symbolic link as a file with its target.
        for files in [&[][..], &[("LICENSE", "../LICENSE")]] {
            let text = texts("Apache-2.0/MIT", files).unwrap().pop().unwrap();
            assert!(
                text.contains("Copyright (c) Ann, Bob\n") && text.ends_with(MIT),
                "{text}"
            );
        }
    }

    #[test]
    fn required_licence_without_any_text_is_an_error() {
        for licence in ["", "BSD-3-Clause", "(MIT OR Apache-2.0) AND Unicode-3.0"] {
            let error = texts(licence, &[("LICENSE", MIT)]).unwrap_err().to_string();
            assert!(error.starts_with("a 1.0.0 has no known text"), "{error}");
        }
    }

    #[test]
    fn apache_text_is_left_out_only_if_mit_is_an_alternative() {
        let files = [
            ("LICENSE-APACHE", APACHE),
            ("LICENSE-MIT", MIT),
            ("c/NOTICE", "By Cy"),
        ];
        assert_eq!(texts("MIT OR Apache-2.0", &files).unwrap(), [MIT, "By Cy"]);
        for licence in ["MIT AND Apache-2.0", "MIT"] {
            assert_eq!(texts(licence, &files).unwrap(), [APACHE, MIT, "By Cy"]);
        }
    }
}
