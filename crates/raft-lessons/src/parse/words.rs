//! Splits the value of a `key: value` line in a lesson file into words, and parses them.

use super::suggest;
use crate::node_ref::NodeRef;
use raft_sim::{Micros, NodeId, letter};

pub(super) struct Words<'a> {
    words: Vec<&'a str>,
    at: usize,
    called: &'a [String],
    nodes: u32,
}

impl<'a> Words<'a> {
    pub(super) fn new(text: &'a str, called: &'a [String], nodes: u32) -> Self {
        Self {
            words: text.split_whitespace().collect(),
            at: 0,
            called,
            nodes,
        }
    }

    fn remaining(&self) -> &[&'a str] {
        self.words.get(self.at..).unwrap_or_default()
    }

    pub(super) fn is_done(&self) -> bool {
        self.remaining().is_empty()
    }

    /// Reads all remaining words, and returns them as one text.
    pub(super) fn rest(&mut self) -> String {
        let rest = self.remaining().join(" ");
        self.at = self.words.len();
        rest
    }

    /// If these words come next, skips them and returns `true`.
    pub(super) fn take(&mut self, written: &str) -> bool {
        let count = written.split(' ').count();
        let fits = self.remaining().len() >= count
            && written
                .split(' ')
                .eq(self.remaining().iter().copied().take(count));
        if fits {
            self.at += count;
        }
        fits
    }

    /// Returns whether a `call` line has given a node this name.
    pub(super) fn is_called(&self, name: &str) -> bool {
        self.called.iter().any(|called| called == name)
    }

    /// Reads a node reference, such as `B` or `follower 2`.
    pub(super) fn node_ref(&mut self) -> Result<NodeRef, String> {
        match NodeRef::read(self.remaining(), self.called) {
            Some((node_ref, rest)) => {
                let taken = self.remaining().len() - rest.len();
                self.at += taken;
                if let NodeRef::Node(node) = &node_ref
                    && node.0 > self.nodes
                {
                    return Err(format!(
                        "there is no node {node_ref}: the last one is {}",
                        letter(NodeId(self.nodes))
                    ));
                }
                Ok(node_ref)
            }
            None => Err(unknown_node(self.next(), self.called)),
        }
    }

    /// Reads a node reference. Returns `None` if the next word is something else.
    pub(super) fn optional_node_ref(&mut self) -> Result<Option<NodeRef>, String> {
        if NodeRef::read(self.remaining(), self.called).is_some() {
            self.node_ref().map(Some)
        } else {
            Ok(None)
        }
    }

    /// Returns the next word without skipping it, or an empty string at the end.
    pub(super) fn next(&self) -> &'a str {
        self.remaining().first().copied().unwrap_or_default()
    }

    /// Reads a number. Returns `None` if the next word is something else.
    pub(super) fn number(&mut self) -> Option<u64> {
        let number = self.remaining().first()?.parse().ok()?;
        self.at += 1;
        Some(number)
    }

    /// Reads a duration in whole milliseconds or seconds: `20ms`, `2s`.
    pub(super) fn duration(&mut self) -> Result<Micros, String> {
        self.duration_up_to(600)
    }

    pub(super) fn duration_up_to(&mut self, seconds_max: u64) -> Result<Micros, String> {
        let word = self.next();
        let read = |number: &str, unit: u64| number.parse::<u64>().ok()?.checked_mul(unit);
        let millis = match word.strip_suffix("ms") {
            Some(number) => read(number, 1),
            None => word.strip_suffix('s').and_then(|number| read(number, 1_000)),
        };
        match millis.filter(|millis| *millis <= seconds_max * 1_000) {
            Some(millis) => {
                self.at += 1;
                Ok(Micros::from_millis(millis))
            }
            None => Err(format!(
                "\"{word}\" is not a duration: write `20ms` or `2s`, at most `{seconds_max}s`"
            )),
        }
    }

    /// Reads a percentage such as `10%`, and returns it in millionths.
    pub(super) fn percentage(&mut self) -> Result<u32, String> {
        let word = self.next();
        match word
            .strip_suffix('%')
            .and_then(|number| number.parse::<u32>().ok())
        {
            Some(percent) if percent <= 100 => {
                self.at += 1;
                Ok(percent * 10_000)
            }
            _ => Err(format!(
                "\"{word}\" is not a percentage: write `10%`, at most `100%`"
            )),
        }
    }

    /// Fails if there are more words.
    pub(super) fn end(&mut self) -> Result<(), String> {
        if self.is_done() {
            Ok(())
        } else {
            Err(format!("unexpected \"{}\" at the end", self.rest()))
        }
    }
}

/// Returns the error message for a word that is not a node.
pub(super) fn unknown_node(word: &str, called: &[String]) -> String {
    const NODE_SYNTAX_HINT: &str = "write `A`, `leader`, `follower 2` or a name from `call`";
    if word.is_empty() {
        return format!("a node is missing: {NODE_SYNTAX_HINT}");
    }
    let known = ["leader", "follower"]
        .into_iter()
        .chain(called.iter().map(String::as_str));
    let suggestion = suggest::closest(word, known);
    format!(
        "unknown node \"{word}\"{}",
        suggest::did_you_mean(suggestion, NODE_SYNTAX_HINT)
    )
}
