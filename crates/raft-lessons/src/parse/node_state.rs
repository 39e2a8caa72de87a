//! Parses conditions on one node's term, vote, log and values, such as `A has x=5 at 2`.

use super::words::Words;
use crate::condition::node_state::{NodeState, Property};
use raft_sim::kv::Command;

/// The first words after the node, for suggestions.
pub(super) const FIRST_WORDS: [&str; 8] = [
    "is in term",
    "voted for",
    "has term",
    "stores",
    "matches",
    "has nextIndex",
    "has matchIndex",
    "is voter for",
];

/// Returns `None` if the text is a condition of another kind.
pub(super) fn read(text: &str, node_names: &[String], nodes: u32) -> Result<Option<NodeState>, String> {
    let words = &mut Words::new(text, node_names, nodes);
    let is_negated = words.take("not");
    let mut committed = Words::new(text, node_names, nodes);
    committed.take("not");
    let index = committed.take("entry").then(|| committed.number()).flatten();
    let (node, property) = if let Some(index) = index {
        let node = committed.take("of").then(|| committed.node_ref()).transpose()?;
        match (node, &committed.rest()[..]) {
            (Some(node), "is committed") => (node, Property::Committed(index)),
            (Some(node), "is safe") => (node, Property::Safe(index)),
            _ => return Err("write the whole condition: `entry 2 of A is committed`".into()),
        }
    } else {
        let Some(node) = words.optional_node_ref()? else {
            return Ok(None);
        };
        let Some(property) = property(words)? else {
            return Ok(None);
        };
        words.end()?;
        (node, property)
    };
    Ok(Some(NodeState {
        node,
        property,
        is_negated,
    }))
}

fn property(words: &mut Words<'_>) -> Result<Option<Property>, String> {
    let number = |words: &mut Words<'_>, example: &str| {
        let number = words.number();
        number.ok_or_else(|| format!("a number is missing: `A {example}`"))
    };
    let index = |words: &mut Words<'_>| {
        let index = words.take("at").then(|| words.number()).flatten();
        index.ok_or("the index is missing: `A has x=5 at 2`")
    };
    Ok(Some(if words.take("is in term") {
        Property::InTerm(number(words, "is in term 2")?)
    } else if words.take("voted for") {
        Property::VotedFor(words.node_ref()?)
    } else if words.take("is voter for") {
        Property::VoterFor(words.node_ref()?)
    } else if words.take("matches") {
        Property::LogMatches(words.node_ref()?)
    } else if words.take("has nextIndex") {
        Property::NextIndex(number(words, "has nextIndex 3")?)
    } else if words.take("has matchIndex") {
        Property::MatchIndex(number(words, "has matchIndex 3")?)
    } else if words.take("has term") {
        let term = number(words, "has term 1 at 2")?;
        Property::EntryTerm(index(words)?, term)
    } else if words.take("has start") {
        Property::Entry(index(words)?, None)
    } else if words.take("stores") {
        let Some(Command::Set { key, value }) = command(words) else {
            return Err("`stores` needs a key and a value: `A stores x=5`".into());
        };
        Property::StoresValue(key, value)
    } else if words.take("has")
        && let Some(command) = command(words)
    {
        Property::Entry(index(words)?, Some(command))
    } else {
        return Ok(None);
    }))
}

/// Reads a command as the log board shows it: `x=5` or `x+1`.
fn command(words: &mut Words<'_>) -> Option<Command> {
    let word = words.next();
    let set = word.split_once('=').map(|parts| ("set", parts));
    let (verb, (key, number)) = set.or_else(|| Some(("add", word.split_once('+')?)))?;
    words.take(word);
    Command::parse(&format!("{verb} {key} {number}")).ok()
}
