//! Marks the words of a sentence that name a node or a command, so that the page can draw them as the stage does.
//!
//! A marked text has control characters around each noun. Keys, labels and lessons cannot contain those, so a user's own
//! text never becomes a mark.

use crate::i18n::language;
use raft_sim::NodeId;
use raft_sim::story::and;

/// The maximum length of a write's key in a sentence, in characters. The write keeps its value.
pub(crate) const KEY_CHARS_MAX: usize = 16;

const OPEN: char = '\u{1}';
/// Ends the number of a node. A command has none.
const SEPARATOR: char = '\u{2}';
const CLOSE: char = '\u{3}';

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Noun {
    Node(NodeId),
    Command,
}

/// A text with marks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marked(String);

impl Marked {
    /// Takes the marks out of a text, and keeps them. Those that it has stay if the text is still theirs.
    pub(crate) fn take_from(&mut self, text: &mut String) {
        if text.contains(OPEN) || self.plain() != *text {
            self.0 = std::mem::take(text);
            *text = self.plain();
        }
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    fn plain(&self) -> String {
        self.pieces().map(|(text, _)| text).collect()
    }

    /// Returns the nouns and the texts between them, in order.
    pub fn pieces(&self) -> impl Iterator<Item = (&str, Option<Noun>)> {
        let pieces = self.0.split([OPEN, CLOSE]).filter(|piece| !piece.is_empty());
        pieces.map(|piece| match piece.split_once(SEPARATOR) {
            None => (piece, None),
            Some((number, text)) => (
                text,
                Some(
                    number
                        .parse()
                        .map_or(Noun::Command, |number| Noun::Node(NodeId(number))),
                ),
            ),
        })
    }
}

pub(crate) fn plain(text: &str) -> String {
    Marked(text.to_owned()).plain()
}

pub fn node_name(node: NodeId) -> String {
    format!("{OPEN}{}{SEPARATOR}{}{CLOSE}", node.0, raft_sim::node_name(node))
}

/// Marks each word that is the name of one of the first `nodes` nodes. The text must not be the user's.
pub(crate) fn with_nodes(text: &str, nodes: u32) -> String {
    let is_separator = |letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric();
    let mut marked = String::new();
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        let node = (1..=nodes)
            .map(NodeId)
            .find(|node| raft_sim::node_name(*node).to_string() == word);
        marked += &node.map_or_else(|| word.to_owned(), node_name);
        marked += &piece[word.len()..];
    }
    // A name such as "(f)" includes separators.
    for node in (1..=nodes).map(NodeId) {
        let name = raft_sim::node_name(node).to_string();
        if name.starts_with('(') {
            marked = marked.replace(&name, &node_name(node));
        }
    }
    marked
}

/// Returns a list such as "A, C and E".
pub fn names(nodes: &[NodeId]) -> String {
    list(nodes, node_name)
}

pub fn plain_names(nodes: &[NodeId]) -> String {
    list(nodes, |node| raft_sim::node_name(node).to_string())
}

fn list(nodes: &[NodeId], name: fn(NodeId) -> String) -> String {
    let mut nodes = nodes.to_vec();
    nodes.sort_unstable();
    and(language(), &Vec::from_iter(nodes.into_iter().map(name)))
}

/// `text` is the command as the log board writes it.
pub fn command(text: &str) -> String {
    format!("{OPEN}{SEPARATOR}{}{CLOSE}", text.replace(char::is_control, " "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::given::Table;
    use raft_sim::kv::ClientRequest;

    #[test]
    fn only_marked_words_are_nouns() {
        let (node, write) = (node_name(NodeId(1)), command("x=3"));
        let (mut text, mut marked) = (
            format!("A second client sends {write} to {node}."),
            Marked::default(),
        );
        for _ in 0..2 {
            marked.take_from(&mut text);
            assert_eq!(text, "A second client sends x=3 to A.");
            let nouns = Vec::from_iter(marked.pieces().filter_map(|(text, noun)| Some((text, noun?))));
            assert_eq!(nouns, [("x=3", Noun::Command), ("A", Noun::Node(NodeId(1)))]);
        }
        marked.take_from(&mut "A is new.".to_owned());
        assert_eq!(Vec::from_iter(marked.pieces()), [("A is new.", None)]);
    }

    #[test]
    fn text_of_a_user_cannot_contain_a_mark() {
        let forged = node_name(NodeId(1));
        assert!(ClientRequest::parse(&format!("get {forged}")).is_err());
        let table = Table::parse(&format!("{forged}: 1 1\nb: 1"));
        assert!(table.is_err() || table.is_ok_and(|table| !table.to_string().contains(SEPARATOR)));
        assert_eq!(Marked(command(&forged)).pieces().count(), 1);
    }
}
