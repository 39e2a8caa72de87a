//! Splits a file into lines with a key, a language and a value.

use super::suggest;
use crate::faults::Fault;

/// A line, joined with the indented lines below it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line<'a> {
    pub(super) number: usize,
    pub(super) key: &'a str,
    /// The word between the key and the colon, as in `say de:`.
    pub(super) language: Option<&'a str>,
    pub(super) value: String,
}

pub(super) fn lines<'a>(text: &'a str, faults: &mut Vec<Fault>) -> Vec<Line<'a>> {
    let mut lines: Vec<Line<'a>> = Vec::new();
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines()) {
        let trimmed = line.trim_start();
        // Skip Markdown code fences, which remain if a lesson is copied from a chat or a document.
        if trimmed.is_empty() || trimmed.starts_with('#') || trimmed.starts_with("```") {
            continue;
        }
        if line.starts_with([' ', '\t']) {
            match lines.last_mut() {
                Some(before) => {
                    if !before.value.is_empty() {
                        before.value.push(' ');
                    }
                    before.value.push_str(line.trim());
                }
                None => faults.push(Fault {
                    line: number,
                    what: "this line is indented to continue the one above, but there is none".into(),
                }),
            }
            continue;
        }
        let Some((key, value)) = line.split_once(':') else {
            faults.push(Fault {
                line: number,
                what: format!("\"{}\" has no colon: a line is `key: value`", shortened(line)),
            });
            continue;
        };
        let (key, language) = match key.trim().split_once(char::is_whitespace) {
            Some((key, language)) => (key, Some(known(language.trim()))),
            None => (key.trim(), None),
        };
        let key = known(key);
        lines.push(Line {
            number,
            key,
            language,
            value: value.trim().to_owned(),
        });
    }
    lines
}

/// The keys of chapters and challenges, and the languages that can follow them. The first two keys tell the
/// two types of file apart.
const KEYWORDS: &[&str] = &[
    "chapter",
    "challenge",
    "title",
    "summary",
    "task",
    "learned",
    "nodes",
    "seed",
    "speed",
    "cluster",
    "run",
    "log",
    "stop",
    "say",
    "call",
    "do",
    "wait",
    "done",
    "look",
    "zoom",
    "loop",
    "note",
    "draw",
    "hide",
    "reveal",
    "prepare",
    "always",
    "finally",
    "faq",
    "step",
    "ask",
    "answer",
    "try",
    "until",
    "hint",
    "show",
    "after",
    "allowed",
    "goal",
    "never",
    "par",
    "then",
    "solve",
    "de",
];

/// Returns the type of the file: the first key that is `chapter` or `challenge`. Without one, a misspelt first
/// key or the other keys tell what the author meant.
pub(crate) fn file_kind(text: &str) -> Option<&'static str> {
    let keys = text
        .trim_start_matches('\u{feff}')
        .lines()
        .filter_map(|line| Some(line.split_once(':')?.0.trim()));
    let keys: Vec<&str> = keys
        .filter(|key| key.starts_with(|first: char| first.is_ascii_alphabetic()))
        .map(known)
        .collect();
    let kinds = || KEYWORDS.iter().take(2).copied();
    let has = |pair: [&str; 2]| pair.iter().all(|key| keys.contains(key));
    keys.iter()
        .find_map(|key| kinds().find(|kind| kind == key))
        .or_else(|| suggest::closest(keys.first()?, kinds()))
        .or_else(|| has(["stop", "say"]).then_some("chapter"))
        .or_else(|| has(["goal", "solve"]).then_some("challenge"))
}

/// Converts a known word to lower case, because some editors and phones capitalise the first word of a line.
fn known(word: &str) -> &str {
    let same = |known: &&&str| known.eq_ignore_ascii_case(word);
    KEYWORDS.iter().find(same).copied().unwrap_or(word)
}

fn shortened(line: &str) -> String {
    line.trim().chars().take(40).collect()
}
