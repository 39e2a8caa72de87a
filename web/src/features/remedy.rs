//! The button beside a sentence that performs what the sentence suggests.

use crate::browser;
use crate::features::page::Page;
use crate::features::request::Request;
use crate::i18n::CONTINUE;
use crate::ui::widgets::focus;
use raft_narration::story::caption::Remedy;
use yew::prelude::*;

pub fn remedy(page: &Page, remedy: Option<&Remedy>) -> Html {
    let Some(Remedy { label, actions }) = remedy.cloned() else {
        return Html::default();
    };
    let onclick = page.on(move |_: MouseEvent| {
        focus_stage();
        Request::Act(actions.clone())
    });
    html! { <>{ " " }<button type="button" class="button remedy" data-command="remedy" {onclick}>{ label }</button></> }
}

pub fn continue_button(page: &Page) -> Html {
    let onclick = page.on(|_: MouseEvent| {
        focus_stage();
        Request::Play(true)
    });
    html! { <>{ " " }<button type="button" class="button strong remedy" data-command="continue" {onclick}>{ CONTINUE.now() }</button></> }
}

/// A button that disappears when it is pressed passes the focus on.
pub fn focus_stage() {
    browser::element("#stage").inspect(focus);
}
