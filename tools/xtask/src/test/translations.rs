//! The stage `translations`: lists the texts of the page that have no German yet. A release has none.

use anyhow::{Result, ensure};

use crate::shell::{cmd, sh};

const RUST_FILES: [&str; 5] = [
    "web/src/*.rs",
    "crates/raft-lab/src/*.rs",
    "crates/raft-narration/src/*.rs",
    "crates/raft-sim/src/*.rs",
    "crates/raft-lessons/src/*.rs",
];
const LESSON_FILES: [&str; 3] = [
    "crates/raft-lessons/chapters",
    "crates/raft-lessons/challenges",
    "web/cards.txt",
];
/// The keys of a lesson file whose values are read by people.
const TEXT_KEYS: &str =
    "answer ask done faq hint learned loop loss note say summary task title topic try why";

pub(super) fn check() -> Result<()> {
    let mut texts = list(&RUST_FILES, untranslated_in_rust)?;
    texts.extend(list(&LESSON_FILES, untranslated_in_lesson)?);
    for text in &texts {
        println!("{text}");
    }
    ensure!(
        texts.is_empty(),
        "texts without German: {}. See docs/translating.md",
        texts.len()
    );
    super::native::translated_events()
}

/// Returns file, number and content of each line that `find` reports. `find` counts lines from 0.
fn list(patterns: &[&str], find: fn(&str) -> Vec<usize>) -> Result<Vec<String>> {
    let mut found = Vec::new();
    for pattern in patterns {
        let files = cmd!("git ls-files --cached --others --exclude-standard -- {pattern}").read()?;
        ensure!(!files.is_empty(), "no file matches {pattern}");
        let is_source = |name: &&str| !name.ends_with("tests.rs") && !name.contains("/tests/");
        for name in files.lines().filter(is_source) {
            // Git also lists a file that was deleted, until that is staged.
            if !sh().path_exists(name) {
                continue;
            }
            let text = sh().read_file(name)?;
            let lines = Vec::from_iter(text.lines());
            for line in find(&text) {
                found.push(format!("{name}:{}: {}", line + 1, lines[line].trim()));
            }
        }
    }
    Ok(found)
}

fn untranslated_in_lesson(text: &str) -> Vec<usize> {
    // An indented line continues the one before it.
    let lines = (text.lines().enumerate()).filter(|(_, line)| !line.starts_with(char::is_whitespace));
    let keys = lines.filter_map(|(number, line)| Some((number, line.split_once(':')?.0.trim())));
    let keys = Vec::from_iter(keys.filter(|(_, key)| !key.starts_with('#')));
    let mut found = Vec::new();
    for (position, &(number, key)) in keys.iter().enumerate() {
        let is_text = TEXT_KEYS.split(' ').any(|known| known == key);
        let next = keys.get(position + 1).map(|(_, next)| *next);
        if is_text && next != Some(&format!("{key} de")) {
            found.push(number);
        }
    }
    found
}

/// Finds the calls that have an English text and no second text after it.
fn untranslated_in_rust(code: &str) -> Vec<usize> {
    let code = code.split("#[cfg(test)]\nmod tests {").next().unwrap_or(code);
    let mut found = Vec::new();
    for call in ["Text::english(", "english_word(", "say!("] {
        for (start, _) in code.match_indices(call) {
            let before = &code[..start];
            let arguments = &code[start + call.len()..];
            // Such as `include_str!(`.
            if before.ends_with(|char: char| char.is_alphanumeric() || char == '_') {
                continue;
            }
            // The macro calls itself with `$english`.
            let is_definition = before.ends_with("fn ") || arguments.starts_with('$');
            let is_translated = call.ends_with("!(") && has_second_text(arguments);
            if !is_definition && !is_translated {
                found.push(before.matches('\n').count());
            }
        }
    }
    found.sort_unstable();
    found
}

/// Returns true if the first string literal is directly followed by another one.
fn has_second_text(arguments: &str) -> bool {
    let mut chars = arguments.chars().skip_while(|char| *char != '"').skip(1);
    while let Some(char) = chars.next() {
        match char {
            '\\' => drop(chars.next()),
            '"' => break,
            _ => {}
        }
    }
    chars.filter(|char| !char.is_whitespace()).take(2).eq([',', '"'])
}

#[test]
fn rust_texts_without_german_are_found() {
    let code = r#"Text::new("Stop", "Stopp");
        Text::english("Stop");
        say!("a \", \"b", "c");
        say!("a \", \"b");
        say!(language,
            "term {}",
            "Term {}", term);
        say!(language, "term {}", term);
        include_str!("file");
        const fn english_word(name: &str) {}
        english_word("log", "5.3", "A list."),"#;
    assert_eq!(untranslated_in_rust(code), [1, 3, 7, 10]);
}

#[test]
fn lesson_lines_without_german_are_found() {
    let lesson = "title: A\n# Why: because.\ntitle de: A\nstop: one\nsay: B\nfaq: C\nfaq: D\nfaq de: D\nnote: E | 2\nsay: F\n  G: H\nsay de: F";
    assert_eq!(untranslated_in_lesson(lesson), [4, 5, 8]);
}
