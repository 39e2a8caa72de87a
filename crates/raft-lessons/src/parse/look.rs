//! Parses the `look` and `zoom` settings of a tour step: the parts of the page to highlight or zoom to.

use super::suggest;
use super::words::Words;
use crate::look::{Family, Look};

/// Words that a `look` line can contain. They are suggested if a word is misspelt.
const LOOK_KEYWORDS: [&str; 11] = [
    "client",
    "link",
    "logs",
    "timers",
    "messages",
    "votes",
    "appends",
    "heartbeats",
    "snapshots",
    "leader",
    "follower",
];

/// Parses the value of `look`: `logs`, `client`, `timers`, `messages`, a group of messages, `link A B`, or
/// nodes.
pub(super) fn read(words: &mut Words<'_>) -> Result<Vec<Look>, String> {
    let mut looks = Vec::new();
    while !words.is_done() {
        let family = Family::WRITTEN.iter().find(|(written, _)| words.take(written));
        looks.push(if let Some((_, family)) = family {
            Look::Messages(Some(*family))
        } else if words.take("messages") {
            Look::Messages(None)
        } else if words.take("logs") {
            Look::Logs
        } else if words.take("timers") {
            Look::Timers
        } else if let Some(target) = target(words)? {
            target
        } else {
            let word = words.next();
            let suggestion = suggest::closest(word, LOOK_KEYWORDS);
            let fallback_hint = "write nodes, `link A B`, `client`, `logs`, `timers`, `messages`, `votes`, `appends`, `heartbeats` or `snapshots`";
            return Err(format!("cannot look at \"{word}\"{}", suggest::did_you_mean(suggestion, fallback_hint)));
        });
    }
    Ok(looks)
}

/// Parses the value of `zoom`: nodes, `link A B` or `client`.
pub(super) fn camera(words: &mut Words<'_>) -> Result<Vec<Look>, String> {
    let mut looks = Vec::new();
    while !words.is_done() {
        let Some(target) = target(words)? else {
            let word = words.next();
            return Err(format!(
                "cannot zoom to \"{word}\": write nodes, `link A B` or `client`"
            ));
        };
        looks.push(target);
    }
    Ok(looks)
}

/// Parses `client`, `link A B` or a node. Returns `None` if the next word is something else.
fn target(words: &mut Words<'_>) -> Result<Option<Look>, String> {
    Ok(if words.take("client") {
        Some(Look::Client)
    } else if words.take("link") {
        Some(Look::Link(words.node_ref()?, words.node_ref()?))
    } else {
        words.optional_node_ref()?.map(Look::Node)
    })
}
