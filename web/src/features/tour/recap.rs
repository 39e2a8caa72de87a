//! The dialog that ends the tour: what it has shown, and where to go next.

use crate::features::tour::texts;
use crate::features::tour::view::{Press, invitations};
use crate::i18n::Text;
use crate::ui::dialogs::Dialog;
use raft_lab::command::Command;
use raft_lab::modes::presentation::Section;
use yew::prelude::*;

fn next_steps() -> [(&'static str, Text, Text, Press); 4] {
    [
        ("extras", texts::EXTRAS, texts::EXTRAS_HELP, Press::Chapters),
        (
            "gallery",
            Command::Cards.label(),
            texts::RECAP_CARDS,
            Press::Section(Section::Cards),
        ),
        (
            "challenges",
            Command::Challenges.label(),
            texts::RECAP_CHALLENGES,
            Press::Section(Section::Challenge),
        ),
        (
            "lab",
            Command::Lab.label(),
            texts::RECAP_LAB,
            Press::Section(Section::Lab),
        ),
    ]
}

/// `invitation` is a further link to try next.
pub fn recap(invitation: Html, onpress: &Callback<Press>, onclose: Callback<()>) -> Html {
    let card = |(name, title, help, press): (&'static str, Text, Text, Press)| {
        html! {
            <button type="button" class="chapter-card" data-next={name} onclick={onpress.reform(move |_: MouseEvent| press)}>
                <b>{ title.now() }</b><span class="quiet">{ help.now() }</span>
            </button>
        }
    };
    html! {
        <Dialog name="recap" title={texts::RECAP_TITLE.now()} {onclose}>
            <ol class="recap-points">{ for texts::RECAP_POINTS.map(|point| html! { <li>{ point.now() }</li> }) }</ol>
            <h3>{ texts::RECAP_NEXT.now() }</h3>
            { invitations() }
            { invitation }
            <div class="recap-next">{ for next_steps().map(card) }</div>
        </Dialog>
    }
}
