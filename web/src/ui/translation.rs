//! Lets the browser translate the page.
//!
//! A translator replaces, merges and reorders text nodes, so yew must neither update one nor insert a node before
//! one. Each text therefore has an element of its own, which is replaced when the text changes. What a component
//! draws either passes through [`translatable`], or lies under `translate="no"`. Within a sentence, use only elements with
//! `display: inline`: Firefox cuts the sentence at any other.
//!
//! Names of nodes and commands in a caption are not to be translated, though Firefox may do so. Screen readers hear the
//! narration untranslated, because they would otherwise hear it twice. They may hear a notice in both languages.

use std::rc::Rc;
use yew::prelude::*;
use yew::virtual_dom::VList;

const TAG: &str = "raft-text";

/// Gives each text in `html` its own element. It cannot look into components.
pub fn translatable(mut html: Html) -> Html {
    wrap_texts(&mut html);
    html
}

fn wrap_texts(html: &mut Html) {
    match html {
        Html::VText(text) => *html = passage(&text.text.clone(), text.clone().into()),
        Html::VList(list) => Rc::make_mut(list).iter_mut().for_each(wrap_texts),
        Html::VTag(tag) => {
            let is_left = matches!(tag.tag(), TAG | "svg")
                || tag.attributes.iter().any(|(name, _)| name == "translate");
            if !is_left && let Some(children) = Rc::make_mut(tag).children_mut() {
                wrap_texts(children);
            }
        }
        _ => {}
    }
}

/// Draws `content`, which is translated as a whole. It gets a new element whenever `source` changes, so `source` must
/// determine all texts and elements in it. Those must be `display: inline`, or Firefox cuts the sentence at them.
pub fn passage(source: &str, content: Html) -> Html {
    if source.is_empty() {
        return Html::default();
    }
    // A lone "A" is the name of a node, not an article.
    let translate = attribute(source.len() > 1);
    // Firefox translates an element as a whole once its box is in sight, unless it contains one that is not inline.
    // So `raft-inline` gives the content a box, and the empty element keeps Firefox from taking more than that. A
    // space gets no box, because a flex or grid layout would give it a gap.
    let content = match source.trim() {
        "" => content,
        _ => html! { <><raft-inline>{ content }</raft-inline><raft-text /></> },
    };
    // In a list of its own, the key cannot equal that of a sibling.
    VList::from(html! { <raft-text key={source} {translate}>{ content }</raft-text> }).into()
}

/// The value of the attribute `translate`.
pub fn attribute(is_translatable: bool) -> Option<&'static str> {
    (!is_translatable).then_some("no")
}
