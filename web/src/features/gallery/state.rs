//! What the buttons of Break Raft do.

use crate::features::gallery::made::made_now;
use crate::features::gallery::view::{CardDialog, Gallery, GalleryAction, card_view, without_cards};
use crate::features::page::Page;
use crate::features::request::Reply;
use raft_lab::modes::place::{Place, Step};
use raft_lab::modes::presentation::Section;
use raft_lab::visit::{Cards, Visit};
use std::rc::Rc;
use yew::prelude::*;

pub fn update(action: GalleryAction, visit: &mut Visit) -> Reply {
    match action {
        GalleryAction::ShowAll => visit.open(Section::Gallery),
        GalleryAction::Fetch => visit.fetch_cards(),
        GalleryAction::Begin(card) => visit.open(Place::Card(Step {
            lesson: card.name.clone(),
            stop: None,
        })),
        GalleryAction::Compare(card) => {
            visit.runs.replace(&mut visit.lab, |lab| lab.compare_card(&card));
            visit.layout.reveal_stage();
        }
    }
    Reply::RENDER
}

/// The page with all cards, below an invitation.
pub fn list(page: &Page, cards: &Cards, invitation: Html, onpress: Callback<GalleryAction>) -> Html {
    html! { <Gallery cache={cards.clone()} {invitation} {onpress} onclose={page.onleave()} /> }
}

/// The card with this name, as the list shows it. `None` if there is none.
pub fn single(cards: &Cards, name: Option<&str>, onpress: &Callback<GalleryAction>) -> Option<Html> {
    let name = name?;
    let Cards::Loaded(cards) = cards else {
        return Some(without_cards(cards, onpress));
    };
    let card = cards.iter().find(|card| card.name == name)?;
    Some(html! { <ol class="cards">{ card_view(card, made_now(card).as_deref(), onpress) }</ol> })
}

/// The dialog about the rule of the open card.
pub fn dialog(page: &Page, onpress: Callback<GalleryAction>) -> Option<Html> {
    let card = Rc::clone(page.lab.modes().card()?.card());
    Some(html! { <CardDialog {card} {onpress} onclose={page.onclose()} /> })
}
