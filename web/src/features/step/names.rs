//! Links the names of Figure 2 in a step to the glossary.

use crate::features::layout::Overlay;
use crate::features::page::Page;
use crate::features::request::Request;
use crate::i18n::language;
use crate::ui::keys::target;
use crate::ui::translation::passage;
use raft_lessons::{GLOSSARY, Word};
use yew::prelude::*;

/// Names that the entry of another word explains.
const EXPLAINED_UNDER: [(&str, &str); 8] = [
    ("N", "commit"),
    ("copies", "commit"),
    ("nodes", "majority"),
    ("votes", "majority"),
    ("candidateId", "candidate"),
    ("voteGranted", "vote"),
    ("myLastLogIndex", "lastlogindex"),
    ("myLastLogTerm", "lastlogterm"),
];

fn is_identifier(name: &str) -> bool {
    name.chars().skip(1).any(char::is_uppercase)
}

/// Plain words such as "term" have no link: a step would be full of them.
fn word_of(name: &str) -> Option<&'static Word> {
    let other = EXPLAINED_UNDER.iter().find(|(known, _)| *known == name);
    GLOSSARY.iter().find(|word| match other {
        Some((_, under)) => word.name == *under,
        None => is_identifier(name) && word.name.eq_ignore_ascii_case(name),
    })
}

/// Marks the names in the clause of a rule.
pub(super) fn linked_formula(text: &str) -> Html {
    marked(text, word_of)
}

/// Marks only names such as `votedFor`, because the text may have a user's key, such as `votes`.
pub(super) fn linked(text: &str) -> Html {
    marked(text, |name| word_of(name).filter(|_| is_identifier(name)))
}

/// Like [`linked`], for a sentence that a browser may translate. The names of nodes, variables and keys stay.
pub(super) fn sentence(text: &str) -> Html {
    let words = text.split_inclusive(' ').map(|word| {
        let name = word.trim_matches(|char: char| !char.is_alphanumeric());
        let is_node = name.len() == 1 && name.chars().all(char::is_uppercase);
        if is_node || is_identifier(name) || word.contains('=') {
            html! { <span translate="no">{ linked(word) }</span> }
        } else {
            word.into()
        }
    });
    passage(text, words.collect())
}

/// The names take no focus, because a step has dozens. The keyboard finds them in the search.
fn marked(text: &str, word_of: fn(&str) -> Option<&'static Word>) -> Html {
    let mut pieces = Vec::new();
    let mut plain = String::new();
    let is_separator = |char: char| !char.is_alphanumeric();
    for piece in text.split_inclusive(is_separator) {
        let name = piece.trim_end_matches(is_separator);
        let Some(word) = word_of(name) else {
            plain += piece;
            continue;
        };
        let before = std::mem::replace(&mut plain, piece[name.len()..].to_owned());
        pieces.push(before.into());
        pieces.push(html! { <dfn data-word={word.name} title={word.means(language())}>{ name }</dfn> });
    }
    pieces.push(plain.into());
    pieces.into_iter().collect()
}

/// Returns the handler that opens the glossary at a marked name.
pub(super) fn onclick(page: &Page) -> Callback<MouseEvent> {
    let open = page.on(|name| Request::Open(Overlay::Glossary(Some(name))));
    Callback::from(move |event: MouseEvent| {
        let name = target(&event).and_then(|clicked| clicked.get_attribute("data-word"));
        if let Some(word) = GLOSSARY.iter().find(|word| Some(word.name) == name.as_deref()) {
            open.emit(word.name);
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::edits::RuleName;

    #[test]
    fn every_name_in_the_rules_of_the_paper_is_in_the_glossary() {
        const PLAIN: [&str; 8] = ["and", "or", "min", "none", "term", "log", "index", "entry"];
        for rule in RuleName::ALL {
            let names = rule.paper_text().split(|char: char| !char.is_alphabetic());
            for name in names.filter(|name| !name.is_empty() && !PLAIN.contains(name)) {
                assert!(word_of(name).is_some(), "{name}");
            }
        }
    }
}
