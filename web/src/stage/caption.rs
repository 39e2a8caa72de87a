//! The two lines below the stage: what happens, and why.

use crate::stage::nouns;
use raft_narration::story::caption::Caption;
use yew::prelude::*;

/// `buttons` follow the second line.
pub fn view(caption: &Caption, buttons: Html) -> Html {
    html! { <div class="caption" data-caption="">{ lines(caption, buttons) }</div> }
}

/// Renders the content of [`view`].
pub fn lines(caption: &Caption, buttons: Html) -> Html {
    html! { <>
        <p class="caption-says">{ nouns::sentence(&caption.marked[0]) }</p>
        <p class="caption-why">{ nouns::sentence(&caption.marked[1]) }{ buttons }</p>
    </> }
}
