//! The dialog that ends the tour: what it has shown, and where to go next.

use crate::features::gallery::texts::GALLERY;
use crate::features::rules::view as rules;
use crate::features::tour::texts::{self, CHALLENGES, LAB};
use crate::features::tour::view::{Press, invitations};
use crate::i18n::Text;
use crate::ui::dialogs::Dialog;
use yew::prelude::*;

const NEXT_STEPS: [(&str, Text, Text, Press); 4] = [
    ("extras", texts::EXTRAS, texts::EXTRAS_HELP, Press::Chapters),
    ("gallery", GALLERY, texts::RECAP_GALLERY, Press::Gallery),
    (
        "challenges",
        CHALLENGES,
        texts::RECAP_CHALLENGES,
        Press::Challenges,
    ),
    ("lab", LAB, texts::RECAP_LAB, Press::Lab),
];

pub fn recap(onpress: &Callback<Press>, onclose: Callback<()>) -> Html {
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
            { rules::invitation() }
            <div class="recap-next">{ for NEXT_STEPS.map(card) }</div>
        </Dialog>
    }
}
