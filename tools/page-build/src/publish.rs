//! Adds the release notes and checksums to the published directory.

use std::fmt::Write;
use std::path::Path;

use anyhow::Result;

use crate::digest::sha256;
use crate::files::{list, read, read_text, source, write};

const CHECKSUMS_FILE: &str = "SHA256SUMS";

/// Writes `changes.html` and `SHA256SUMS` into `directory`.
pub(crate) fn publish(directory: &Path) -> Result<()> {
    let changes = changes(&read_text(&source("CHANGELOG.md"))?);
    write(&directory.join("changes.html"), changes)?;
    let mut sums = String::new();
    checksums(directory, "", &mut sums)?;
    write(&directory.join(CHECKSUMS_FILE), sums)
}

/// Adds a line for each file below `directory`, in the format of `sha256sum`.
fn checksums(directory: &Path, path_prefix: &str, sums: &mut String) -> Result<()> {
    for path in list(directory)? {
        let name = format!("{path_prefix}{}", crate::files::name_of(&path));
        if path.is_dir() {
            checksums(&path, &format!("{name}/"), sums)?;
        } else if name != CHECKSUMS_FILE {
            writeln!(sums, "{}  {name}", sha256(&read(&path)?))?;
        }
    }
    Ok(())
}

/// Converts the changelog to HTML. It has only headings, lists, bold text and code.
fn changes(text: &str) -> String {
    let mut page = String::from(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
         <title>Raftarium: what is new</title><style>:root{color-scheme:light dark}body{max-width:44em;margin:2em auto;\
         padding:0 1em;font:16px/1.5 system-ui,sans-serif}</style>\n",
    );
    let escaped = text.replace('&', "&amp;").replace('<', "&lt;");
    for block in escaped.split("\n\n") {
        let block = block.trim();
        if let Some((marks, title)) = block.split_once(' ').filter(|(marks, _)| marks.starts_with('#')) {
            let level = marks.len();
            page += &format!("<h{level}>{}</h{level}>\n", inline(title));
        } else if let Some(items) = block.strip_prefix("- ") {
            let items: Vec<_> = items
                .split("\n- ")
                .map(|item| format!("<li>{}", inline(item)))
                .collect();
            page += &format!("<ul>\n{}\n</ul>\n", items.join("\n"));
        } else if !block.is_empty() {
            page += &format!("<p>{}\n", inline(block));
        }
    }
    page
}

/// Converts `**bold**` and code.
fn inline(text: &str) -> String {
    let pairs = |text: &str, mark: &str, tag: &str| {
        let parts = text.split(mark).enumerate();
        parts.fold(String::new(), |all, (position, part)| match position {
            0 => part.to_owned(),
            _ if position % 2 == 1 => format!("{all}<{tag}>{part}"),
            _ => format!("{all}</{tag}>{part}"),
        })
    };
    pairs(&pairs(text, "**", "b"), "`", "code")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changelog_becomes_a_page_with_headings_and_lists() {
        let page = changes("# New\n\n- **The page**: `a < b`,\n  and more.\n- Two.\n\nText.\n");
        let expected = "<h1>New</h1>\n<ul>\n<li><b>The page</b>: <code>a &lt; b</code>,\n  and more.\n<li>Two.\n</ul>\n<p>Text.\n";
        assert!(page.ends_with(expected), "{page}");
    }

    #[test]
    fn checksums_include_files_in_subdirectories() {
        let directory = std::env::temp_dir().join(format!("publish-{}", std::process::id()));
        std::fs::create_dir_all(directory.join("inner")).unwrap();
        std::fs::write(directory.join("inner/abc"), "abc").unwrap();
        let mut sums = String::new();
        checksums(&directory, "", &mut sums).unwrap();
        std::fs::remove_dir_all(&directory).unwrap();
        let expected = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  inner/abc\n";
        assert_eq!(sums, expected);
    }
}
