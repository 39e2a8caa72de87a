//! Rewrites a condition from a program in our names.

use super::super::parse::Parsed;
use super::super::tokens::our_spelling;
use super::super::{Name, Problem, RuleName};
use super::aliases::{self, Owner};
use super::is_among;
use super::path::{Path, split_word};
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

/// Methods, with the operator that does the same.
const METHODS: &[(&str, &str)] = &[("isnone", " == none"), ("issome", " != none"), ("equals", " == ")];

/// Functions that leave a whole number or a node as it is.
const CONVERSIONS: &str = "int int32 int64 uint64 some mathfloor";

pub(super) struct Translation<'a> {
    rule: RuleName,
    typed: &'a str,
    /// How much of `typed` is translated, in bytes.
    done: usize,
    pub(super) text: String,
    /// For each byte of `text`, the place in `typed` that it comes from.
    origins: Vec<Range<usize>>,
    /// What the program calls the node, and the message.
    receivers: [Option<String>; 2],
    /// The first word without a receiver that was taken for the node's value, and for the message's, although the
    /// other has such a value too.
    assumed: [Option<Range<usize>>; 2],
}

impl<'a> Translation<'a> {
    pub(super) fn of(rule: RuleName, typed: &'a str) -> Parsed<Self> {
        let condition = condition(rule, typed);
        let mut translation = Self {
            rule,
            typed,
            done: condition.start,
            text: String::new(),
            origins: Vec::new(),
            receivers: [None, None],
            assumed: [None, None],
        };
        translation.translate_until(condition.end)?;
        // Next to `args.LastLogTerm`, a plain `lastLogIndex` is often a variable that holds the node's value.
        for (receiver, assumed) in translation.receivers.iter().zip(&translation.assumed) {
            if let (Some(_), Some(span)) = (receiver, assumed) {
                return Err((Problem::WhoseValue, span.clone()));
            }
        }
        Ok(translation)
    }

    /// Returns the place in the typed text that a place in the translation comes from.
    pub(super) fn origin(&self, span: &Range<usize>) -> Range<usize> {
        let origins = self.origins.get(span.clone()).unwrap_or_default();
        let ends = origins.first().zip(origins.last());
        ends.map_or(self.done..self.done, |(first, last)| first.start..last.end)
    }

    pub(super) fn has_changed(&self, span: &Range<usize>) -> bool {
        self.text.get(span.clone()) != self.typed.get(self.origin(span))
    }

    /// Writes `ours` for the next `length` bytes of the typed text.
    fn write(&mut self, ours: &str, length: usize) {
        self.text += ours;
        self.origins
            .resize(self.text.len(), self.done..self.done + length);
        self.done += length;
    }

    fn translate_until(&mut self, end: usize) -> Parsed<()> {
        while let Some(text) = self.typed.get(self.done..end)
            && let Some(first) = text.chars().next()
        {
            let follows_vote = self.text.trim_end_matches([' ', '=', '!']).ends_with("votedFor");
            if first.is_alphabetic() || first == '_' {
                self.translate_path(text)?;
            } else if follows_vote && is_among(text.get(..2).unwrap_or_default(), "-1 \"\" ''") {
                self.write("none", 2);
            } else if text.starts_with("===") || text.starts_with("!==") {
                self.write(if first == '!' { "!=" } else { "==" }, 3);
            } else {
                // A number or a field is copied whole, so that no name is found inside it.
                let mut rest = text.get(first.len_utf8()..).unwrap_or_default();
                if first == '.' || first.is_numeric() {
                    rest = split_word(rest).1;
                }
                let piece = before(text, rest);
                self.write(our_spelling(piece).unwrap_or(piece), piece.len());
            }
        }
        Ok(())
    }

    fn translate_path(&mut self, text: &'a str) -> Parsed<()> {
        let (mut path, mut rest) = Path::read(text);
        let (rule, spelled) = (self.rule, before(text, rest));
        let span = self.done..self.done + spelled.len();
        let method = METHODS
            .iter()
            .find(|(method, _)| matches!(&path.fields[..], [_, .., last] if last == method));
        if method.is_some() {
            path.fields.pop();
            path.is_call = false;
        }
        let (owner, word) = self.owner_and_word(&path);
        if self.translate_entry(owner, &word, spelled, rest)? {
            return Ok(());
        }
        let is_function = rest.starts_with('(');
        let ours = if rule.names().any(|name| name.text() == spelled) {
            spelled
        } else if let Some(word) = our_spelling(spelled) {
            word
        } else if is_function && is_among(&word, CONVERSIONS) {
            ""
        } else if is_function && is_among(&word, "mathmin stdmin cmpmin stdcmpmin") {
            "min"
        } else if is_function && is_among(&word, "mathmax stdmax cmpmax stdcmpmax") {
            "max"
        } else if rule == RuleName::Commit && is_among(&word, "n i index") && self.is_subscript(spelled) {
            "N"
        } else if word == "peers#" && path.fields.first().is_some_and(|first| first == "rf") {
            // In MIT's lab, `rf.peers` includes the node itself. Elsewhere, peers are often the others.
            "nodes"
        } else if is_log(owner, &word, "log# logs#")
            && let Some(after) = self.after_minus_one(rest)
        {
            rest = after;
            "myLastLogIndex"
        } else if let Some(name) = aliases::name(rule, owner, &word) {
            name.text()
        } else {
            let field = path.joined(path.fields.len().saturating_sub(1));
            let word = if owner == Owner::Unknown { &field } else { &word };
            return Err((aliases::question(rule, owner, word), span));
        };
        if owner == Owner::Nobody {
            self.note_assumption(&word, span);
        }
        let ours = String::from(ours) + method.map_or("", |(_, operator)| operator);
        self.write(&ours, text.len() - rest.len());
        Ok(())
    }

    /// Splits off the receiver, if it is a known one.
    fn owner_and_word(&mut self, path: &Path) -> (Owner, String) {
        let owner = match &path.fields[..] {
            [first, _, ..] if is_among(first, "log logs") => Owner::Node,
            [first, _, ..] => {
                let owner = Owner::of_receiver(first);
                let known = &mut self.receivers[usize::from(owner == Owner::Message)];
                // With both `args` and `reply`, only one is the message that the rule decides about.
                if owner != Owner::Unknown && known.get_or_insert_with(|| first.clone()) == first {
                    return (owner, path.joined(1));
                }
                Owner::Unknown
            }
            // Java leaves out `this`.
            _ if path.is_call && !path.is_length => Owner::Node,
            _ => Owner::Nobody,
        };
        (owner, path.joined(0))
    }

    fn note_assumption(&mut self, word: &str, span: Range<usize>) {
        if is_among(word, "commitindex term lastlogindex lastlogterm")
            && let Some(name) = aliases::name(self.rule, Owner::Nobody, word)
            && !aliases::pair(self.rule, name).is_empty()
        {
            self.assumed[usize::from(name != Name::CommitIndex)].get_or_insert(span);
        }
    }

    /// Translates `log[…].term` and its like, where `spelled` is the part before the bracket. Returns `false` if the
    /// text is something else.
    fn translate_entry(&mut self, owner: Owner, word: &str, spelled: &str, rest: &str) -> Parsed<bool> {
        let Some((index, rest)) = bracketed(rest) else {
            return Ok(false);
        };
        let mut tail = Path::default();
        let closing = 1 + rest.len() - tail.extend(rest).len();
        let (field, length) = (tail.joined(0), spelled.len() + 1 + index.len() + closing);
        let is_sent = word == "entries" && matches!(owner, Owner::Message | Owner::Nobody);
        if is_sent && self.rule == RuleName::Delete && field == "term" && is_among(index, "i j k idx index") {
            self.write("entry.term", length);
            return Ok(true);
        }
        let is_entry = is_log(owner, word, "log logs logget logsget logat entryat");
        let is_term = is_entry && field == "term"
            || field.is_empty() && is_log(owner, word, "termat logterm logtermat");
        if !(is_term || is_entry && field == "index") {
            return Ok(false);
        }
        let (start, written) = (self.done, self.text.len());
        self.write("log[", spelled.len() + 1);
        if self.rule == RuleName::Delete && is_place_of_sent_entry(index) {
            self.write("index", index.len());
        } else {
            self.translate_until(self.done + index.len())?;
        }
        let is_last = match self.text.get(written..).unwrap_or_default() {
            "log[myLastLogIndex" => index != "myLastLogIndex",
            ours => ours == "log[-1",
        };
        if is_last {
            self.text.truncate(written);
            self.origins.truncate(written);
            self.done = start;
            self.write(
                if is_term {
                    "myLastLogTerm"
                } else {
                    "myLastLogIndex"
                },
                length,
            );
        } else if is_term {
            self.write("].term", closing);
        } else {
            return Err((Problem::LogStart, start..start + length));
        }
        Ok(true)
    }

    /// Whether the text has `log[variable]` or `log.get(variable)`, which shows that the variable is an index.
    fn is_subscript(&self, variable: &str) -> bool {
        let mut places = self
            .typed
            .char_indices()
            .filter_map(|(at, _)| self.typed.get(at..));
        places.any(|text| {
            let (path, rest) = Path::read(text);
            is_among(&path.joined(0), "log logs logget logsget termat logterm")
                && bracketed(rest).is_some_and(|(index, _)| split_word(index).0 == variable)
        })
    }

    /// `len(log) - 1` is the last position of a list, with or without a dummy entry. Returns the text after `- 1`,
    /// unless another operator takes one of the two operands.
    fn after_minus_one(&self, rest: &'a str) -> Option<&'a str> {
        let (number, rest) = split_word(rest.trim_start().strip_prefix('-')?.trim_start());
        let is_split =
            self.text.trim_end().ends_with(['-', '*', '/']) || rest.trim_start().starts_with(['*', '/']);
        (number == "1" && !is_split).then_some(rest)
    }
}

fn is_log(owner: Owner, word: &str, words: &str) -> bool {
    matches!(owner, Owner::Node | Owner::Nobody) && is_among(word, words)
}

/// Recognises `prevLogIndex + 1 + i`, in any order.
fn is_place_of_sent_entry(sum: &str) -> bool {
    let has = |words| {
        sum.split('+').any(|summand| {
            let (path, rest) = Path::read(summand.trim());
            rest.is_empty() && path.fields.last().is_some_and(|last| is_among(last, words))
        })
    };
    sum.split('+').count() == 3 && has("prevlogindex previndex") && has("1") && has("i j k index offset")
}

/// Returns the part of `text` before `rest`, which is its end.
fn before<'a>(text: &'a str, rest: &str) -> &'a str {
    text.strip_suffix(rest).unwrap_or(text)
}

/// If `text` begins with a bracket or parenthesis, returns what is in it and what follows it.
fn bracketed(text: &str) -> Option<(&str, &str)> {
    let closing = if text.starts_with('[') { ']' } else { ')' };
    let (inner, mut depth) = (text.strip_prefix(['[', '('])?, 1);
    let end = inner.bytes().position(|byte| {
        depth += i32::from(matches!(byte, b'[' | b'(')) - i32::from(matches!(byte, b']' | b')'));
        depth == 0
    })?;
    Some((inner.get(..end)?, inner.get(end..)?.strip_prefix(closing)?))
}

/// Returns the place of the expression in a statement such as `if … {` or `rf.commitIndex = …;`.
fn condition(rule: RuleName, typed: &str) -> Range<usize> {
    let mut text = typed;
    while let (word, rest) = split_word(text.trim_start().trim_start_matches(['}', ' ']))
        && is_among(word, "if else elif return")
    {
        text = rest.trim_start();
    }
    if rule == RuleName::Follow
        && let (path, rest) = Path::read(text.trim_start())
        && path.fields.last().is_some_and(|field| field == "commitindex")
        && let Some(value) = rest.trim_start().strip_prefix('=')
    {
        text = value.trim_start();
    }
    let start = typed.len() - text.len();
    let expression = text.trim_end().strip_suffix(['{', ':', ';']);
    start..start + expression.map_or(text, str::trim_end).len()
}
