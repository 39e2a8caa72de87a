//! Splits a file into lines with a key, a language and a value.

use crate::faults::Fault;

/// A line, joined with the indented lines below it.
#[derive(Debug, PartialEq, Eq)]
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

/// Returns the first key that is `chapter` or `challenge`. It determines the type of the file.
pub(crate) fn first_key(text: &str) -> Option<&'static str> {
    text.lines().find_map(|line| {
        let (key, _) = line.trim_start_matches('\u{feff}').split_once(':')?;
        let mut kinds = KEYWORDS.iter().take(2);
        kinds.find(|kind| kind.eq_ignore_ascii_case(key.trim())).copied()
    })
}

/// Converts a known word to lower case, because some editors and phones capitalise the first word of a line.
fn known(word: &str) -> &str {
    let same = |known: &&&str| known.eq_ignore_ascii_case(word);
    KEYWORDS.iter().find(same).copied().unwrap_or(word)
}

fn shortened(line: &str) -> String {
    line.trim().chars().take(40).collect()
}
