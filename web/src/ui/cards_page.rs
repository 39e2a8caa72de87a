//! Full-width page below the header. Used for Break Raft, the challenges, traces and strips.
//!
//! The page is a dialog element, but not a modal one, because the buttons in the header must still work.

use crate::browser::listen::Listener;
use crate::browser::window;
use crate::i18n;
use crate::ui::focus::focused;
use crate::ui::icons::Icon;
use crate::ui::translation::{self, translatable};
use web_sys::{Element, HtmlDialogElement, KeyboardEvent};
use yew::prelude::*;

/// CSS selector of the elements that can still be used while the page is open.
const INTERACTIVE_SELECTOR: &str = "header, .notices, dialog, [aria-live]";

#[derive(Properties, PartialEq)]
pub struct CardsPageProps {
    /// Value of the element's `data-dialog` attribute.
    pub name: &'static str,
    pub title: AttrValue,
    /// One sentence below the heading.
    pub says: AttrValue,
    /// Value of `data-occurs`, on the page that answers whether logs can occur.
    #[prop_or_default]
    pub occurs: Option<&'static str>,
    pub onclose: Callback<()>,
    pub children: Html,
}

#[component]
pub fn CardsPage(props: &CardsPageProps) -> Html {
    let dialog = use_node_ref();
    {
        let (dialog, onclose) = (dialog.clone(), props.onclose.clone());
        use_effect_with((), move |()| {
            let shown = dialog.cast::<HtmlDialogElement>();
            let covered = shown.as_ref().map(cover).unwrap_or_default();
            let previous_focus = focused();
            if let Some(dialog) = &shown {
                dialog.show();
                let _ = dialog.focus();
            }
            let listener = close_on_escape(onclose);
            move || {
                drop(listener);
                for element in covered {
                    let _ = element.remove_attribute("inert");
                }
                let Some(dialog) = shown else { return };
                dialog.close();
                // That should return the focus, but Chromium 148 leaves it in a dialog that is not modal.
                let keeps_focus = focused().is_some_and(|element| dialog.contains(Some(&element)));
                if let Some(element) = previous_focus.filter(|_| keeps_focus) {
                    let _ = element.focus();
                }
            }
        });
    }
    let onclick = props.onclose.reform(|_: MouseEvent| ());
    let title = format!("{}-title", props.name);
    let translate = translation::attribute(matches!(props.name, "chapters" | "gallery" | "challenges"));
    translatable(html! {
        <dialog ref={dialog} class="cards-page" data-dialog={props.name} {translate} data-occurs={props.occurs} aria-labelledby={title.clone()} tabindex="-1">
            <div class="cards-body">
                <header>
                    <h2 id={title}>{ &props.title }</h2>
                    <button type="button" class="button bare" data-command="close" aria-label={i18n::CLOSE.now()} {onclick}>{ Icon::Close.html() }</button>
                    <p>{ &props.says }</p>
                </header>
                { props.children.clone() }
            </div>
        </dialog>
    })
}

/// Makes everything behind the page inert, except for the elements in `INTERACTIVE_SELECTOR`. Returns the inert
/// elements.
fn cover(dialog: &HtmlDialogElement) -> Vec<Element> {
    let parent = dialog.parent_element();
    let mut next = parent.and_then(|parent| parent.first_element_child());
    let mut covered = Vec::new();
    while let Some(element) = next {
        next = element.next_element_sibling();
        let stays_interactive =
            element.matches(INTERACTIVE_SELECTOR).unwrap_or(true) || element.has_attribute("inert");
        if !stays_interactive && element.set_attribute("inert", "").is_ok() {
            covered.push(element);
        }
    }
    covered
}

fn close_on_escape(onclose: Callback<()>) -> Listener<KeyboardEvent> {
    Listener::new(&window(), "keydown", move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            onclose.emit(());
        }
    })
}
