//! Reads a chain of fields as programs write it: `rf.lastLog().Term`, `msg["term"]`, `len(self.votes)`.

use super::super::tokens::folded;
use super::is_among;
use alloc::string::String;
use alloc::vec::Vec;

/// Fields that only lead to other fields.
const CONTAINERS: &str = "state raftstate persistent persiststate persistentstate volatile body unwrap";

#[derive(Default)]
pub(super) struct Path {
    /// In lower case, without underscores and without the `get` of a getter.
    pub(super) fields: Vec<String>,
    pub(super) is_call: bool,
    /// `len(…)`, `.size()` and the like, which are not among the fields.
    pub(super) is_length: bool,
}

impl Path {
    /// Returns the path at the start of `text`, and the text after it.
    pub(super) fn read(text: &str) -> (Self, &str) {
        if let Some(inner) = text.strip_prefix("len(")
            && let (mut path, rest) = Self::read_fields(inner.trim_start())
            && let Some(rest) = rest.trim_start().strip_prefix(')')
        {
            path.is_length = true;
            return (path, rest);
        }
        Self::read_fields(text)
    }

    fn read_fields(text: &str) -> (Self, &str) {
        let (mut path, (first, rest)) = (Self::default(), split_word(text));
        path.push(first);
        let rest = path.extend(rest);
        (path, rest)
    }

    /// Adds the fields that `text` begins with, and returns the text after them.
    pub(super) fn extend<'a>(&mut self, mut text: &'a str) -> &'a str {
        loop {
            if let Some(rest) = text.strip_prefix("()") {
                (self.is_call, text) = (true, rest);
            } else if let Some((field, rest)) = next_field(text) {
                self.push(field);
                text = rest;
            } else {
                return text;
            }
        }
    }

    fn push(&mut self, word: &str) {
        let word: String = folded(word).collect();
        let field = word.strip_prefix("get").filter(|field| !field.is_empty());
        let (field, is_first) = (field.unwrap_or(&word), self.fields.is_empty());
        if !is_first && is_among(field, "len length size") {
            self.is_length = true;
        } else if is_first || !is_among(field, CONTAINERS) {
            self.fields.push(match field.strip_suffix("idx") {
                Some(start) => String::from(start) + "index",
                None => field.into(),
            });
        }
    }

    /// The fields from this position on as one word, which ends in `#` for a length.
    pub(super) fn joined(&self, from: usize) -> String {
        let mut word = String::new();
        for field in self.fields.iter().skip(from) {
            word += field;
        }
        word + if self.is_length { "#" } else { "" }
    }
}

fn next_field(text: &str) -> Option<(&str, &str)> {
    const AROUND: [(&str, &str); 6] = [
        (".get(\"", "\")"),
        (".", ""),
        ("->", ""),
        ("::", ""),
        ("[\"", "\"]"),
        ("['", "']"),
    ];
    AROUND.iter().find_map(|(before, after)| {
        let (field, rest) = split_word(text.strip_prefix(before)?);
        Some((field, rest.strip_prefix(after)?)).filter(|_| !field.is_empty())
    })
}

/// Splits `text` after its leading letters, digits and underscores.
pub(super) fn split_word(text: &str) -> (&str, &str) {
    let rest = text.trim_start_matches(|ch: char| ch.is_alphanumeric() || ch == '_');
    (text.get(..text.len() - rest.len()).unwrap_or_default(), rest)
}
