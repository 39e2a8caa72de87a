//! What the buttons of Break Raft do.

use crate::features::cards::made::made_now;
use crate::features::cards::view::{CardList, CardsAction, card_view, place_of, without_cards};
use crate::features::page::Page;
use crate::features::request::Reply;
use raft_lab::modes::presentation::Section;
use raft_lab::visit::{Cards, Visit};
use std::rc::Rc;
use yew::prelude::*;

pub fn update(action: CardsAction, visit: &mut Visit) -> Reply {
    match action {
        CardsAction::Fetch => visit.fetch_cards(),
        CardsAction::Begin(card) => visit.open(place_of(&card)),
    }
    Reply::RENDER
}

pub fn open_next(visit: &mut Visit) {
    match visit.next_card() {
        Some(card) => visit.open(place_of(card)),
        None => visit.open(Section::Cards),
    }
}

pub fn compare(visit: &mut Visit) {
    if let Some(card) = visit.lab.modes().card().map(|open| Rc::clone(open.card())) {
        visit.runs.replace(&mut visit.lab, |lab| lab.compare_card(&card));
        visit.layout.reveal_stage();
    }
}

/// The page with all cards, below an invitation.
pub fn list(page: &Page, cards: &Cards, invitation: Html, onpress: Callback<CardsAction>) -> Html {
    html! { <CardList cache={cards.clone()} {invitation} address_of={page.address_of.clone()} {onpress} onclose={page.onleave()} /> }
}

/// The card with this name, as the list shows it. `None` if there is none.
pub fn single(
    page: &Page,
    cards: &Cards,
    name: Option<&str>,
    onpress: &Callback<CardsAction>,
) -> Option<Html> {
    let name = name?;
    let Cards::Loaded(cards) = cards else {
        return Some(without_cards(cards, onpress));
    };
    let card = cards.iter().find(|card| card.name == name)?;
    Some(
        html! { <ol class="cards">{ card_view(card, made_now(card).as_deref(), &page.address_of, onpress) }</ol> },
    )
}
